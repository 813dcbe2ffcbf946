// Masking anonymizes records by replacing their values. In JSON without a schema, a property name may be a field name, which can stay, or
// personal data, as in `{ "alice@example.com": 3 }`. The app proposes which names stay, in groups, and the user can review that here.
import { useState } from 'react'
import type { Masking } from '../../../src-main/contract/masking.ts'
import { labelNameGroups } from '../../../src-main/shared/wording/mask-report.ts'
import { plural } from '../../../src-main/shared/text/numbers.ts'
import { formatRulesFile } from '../../../src-main/shared/wording/rules-file.ts'
import type { NameGroup } from '../../../src-main/contract/views/masking.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { downloadText } from '../files/file-transfer.ts'
import { rulesFileName, shortField } from './anonymize.ts'
import styles from './masking.module.css'

export interface NameChoice {
  /** The names that stay. Undefined until the user has confirmed them. */
  readonly confirmed: readonly string[] | undefined
  readonly onConfirm: (names: readonly string[]) => void
  /** All masking options, which the user can save as a rules file. */
  readonly masking: Masking
}

/** Lists the names in a topic's plain JSON, and lets the user confirm which of them stay. */
export function NameReview({ groups, confirmed, onConfirm, masking }: NameChoice & { readonly groups: readonly NameGroup[] }) {
  // The names that are checked during a review. While it is undefined, only a summary is shown.
  const [draft, setDraft] = useState<ReadonlySet<string>>()
  const proposed = groups.flatMap(group => (group.isKept ? group.names : []))
  if (draft === undefined)
    return (
      <div className={styles.kept}>
        {confirmed === undefined ? (
          <span className="muted">{plural(proposed.length, 'name stays', 'names stay')} without a review.</span>
        ) : (
          <span>{plural(confirmed.length, 'name is', 'names are')} confirmed. Any other name is replaced.</span>
        )}
        <Button onClick={() => setDraft(new Set(confirmed ?? proposed))}>Review names</Button>
        {confirmed !== undefined && (
          <Button onClick={() => downloadText(rulesFileName, formatRulesFile(masking), 'application/json')}>
            Save rules file
          </Button>
        )}
      </div>
    )
  const toggle = (name: string, stays: boolean) =>
    setDraft(new Set(stays ? [...draft, name] : [...draft].filter(it => it !== name)))
  const confirm = () => {
    onConfirm([...draft])
    setDraft(undefined)
  }
  return (
    <section className={styles.review} aria-label="Names">
      <div className={styles.kept}>
        <span className="muted grow">Checked names stay, and all others are replaced. This keeps no values.</span>
        <Button onClick={() => setDraft(undefined)}>Discard changes</Button>
        <Button onClick={confirm}>Confirm names</Button>
      </div>
      <div className={styles.names}>
        {labelNameGroups(groups).map(section => (
          <div key={section.label} role="group" aria-label={section.label}>
            <b>{section.label}</b>
            {section.groups.map(({ object: objectPath, names, hasMore }) => (
              <div key={`${objectPath} ${names[0]}`} className={styles.kept}>
                {objectPath !== null && <span className="muted">{shortField(objectPath)}</span>}
                {names.map(name => (
                  <Checkbox key={name} label={name} checked={draft.has(name)} onChange={stays => toggle(name, stays)} />
                ))}
                {hasMore && <span className="muted">and more</span>}
              </div>
            ))}
          </div>
        ))}
      </div>
    </section>
  )
}
