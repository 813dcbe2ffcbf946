import { Popover } from 'radix-ui'
import { placeholders } from '../../../src-main/shared/placeholders.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { hasPlaceholders, type ProduceForm } from './produce-form.ts'
import { texts } from './texts.ts'
import controls from '../../widgets/controls/controls.module.css'
import styles from './produce.module.css'

const placeholderTexts = texts.placeholders

/** Lists the placeholders, such as `{{uuid}}`. `{{line}}` is only listed where records can be produced from a file. */
export const PlaceholderList = ({ hasFile }: { readonly hasFile: boolean }) => (
  <dl className={styles.placeholders}>
    {placeholders
      .filter(({ name }) => hasFile || name !== 'line')
      .map(({ name, usage, help }) => [
        <dt key={name} className="mono">{`{{${usage}}}`}</dt>,
        <dd key={`${name} help`} className="muted">
          {help}
        </dd>,
      ])}
  </dl>
)

interface PlaceholderLineProps {
  readonly form: ProduceForm
  readonly onChange: (form: ProduceForm) => void
}

/**
 * The line below the form for a single record. It shows a hint about placeholders, and a button that lists them. Once the record contains
 * a placeholder, the hint gives way to a checkbox that decides whether placeholders are filled in or sent as they are.
 */
export const PlaceholderLine = ({ form, onChange }: PlaceholderLineProps) => (
  <div className={styles.placeholderLine}>
    {hasPlaceholders(form) ? (
      <Checkbox
        label={placeholderTexts.fill}
        checked={form.fillPlaceholders}
        onChange={fillPlaceholders => onChange({ ...form, fillPlaceholders })}
      />
    ) : (
      <span className="muted">{placeholderTexts.hint}</span>
    )}
    <Popover.Root>
      <Popover.Trigger asChild>
        <Button tone="quiet">{placeholderTexts.all}</Button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className={classes(controls.popup, styles.placeholderPopup)}
          side="top"
          align="end"
          sideOffset={4}
          collisionPadding={8}
          aria-label={placeholderTexts.title}
        >
          <PlaceholderList hasFile={false} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  </div>
)
