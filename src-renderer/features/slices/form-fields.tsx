import { X } from 'lucide-react'
import type { ReactNode } from 'react'
import { Checkbox, TextField } from '../../widgets/controls/fields.tsx'
import type { SearchOption } from '../../widgets/controls/search-options.ts'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { usePaged } from '../../widgets/layout/use-paged.tsx'
import type { FileTarget } from './slice-form.ts'
import styles from './slices.module.css'
import { texts } from './texts.ts'

const words = texts.slice

/** A form row with its label on the left. */
export const Line = ({ name, children }: { readonly name: string; readonly children: ReactNode }) => (
  <div className={styles.line} role="group" aria-label={name}>
    <span className="muted cut" title={name}>
      {name}
    </span>
    <div>{children}</div>
  </div>
)

const Tag = ({ label, hint, children }: Omit<SearchOption, 'value'> & { readonly children?: ReactNode }) => (
  <span className={styles.tag}>
    <span className="cut" title={hint ?? label}>
      {label}
    </span>
    {children}
  </span>
)

interface TagsProps {
  readonly chosen: readonly string[]
  readonly options: readonly SearchOption[]
  readonly add: string
  readonly onChange: (chosen: readonly string[]) => void
}

/** A multi-select that shows the selected options as removable tags. */
export function Tags({ chosen, options, add, onChange }: TagsProps) {
  const [shown, moreButton] = usePaged(chosen)
  const chosenValues = new Set(chosen)
  return (
    <>
      {shown.map(value => {
        const option = options.find(it => it.value === value) ?? { label: value }
        return (
          <Tag key={value} {...option}>
            <button
              type="button"
              aria-label={words.remove(option.label)}
              onClick={() => onChange(chosen.filter(it => it !== value))}
            >
              <X size={12} aria-hidden />
            </button>
          </Tag>
        )
      })}
      {moreButton}
      {options.some(it => !chosenValues.has(it.value)) && (
        <SearchSelect
          label={add}
          shown={`+ ${add}`}
          value=""
          isPlain
          isWide
          className={styles.add}
          options={() => options.filter(it => !chosenValues.has(it.value))}
          onChange={value => onChange([...new Set([...chosen, value])])}
          placeholder={words.search}
          nothing={words.nothingFound}
        />
      )}
    </>
  )
}

export const FileFields = ({ file, onChange }: { readonly file: FileTarget; readonly onChange: (file: FileTarget) => void }) => (
  <div className={styles.column}>
    <TextField
      label={texts.file.label}
      hint={texts.file.hint}
      mono
      value={file.path}
      onChange={path => onChange({ ...file, path })}
    />
    <Checkbox label={texts.file.overwrite} checked={file.overwrite} onChange={overwrite => onChange({ ...file, overwrite })} />
  </div>
)

interface LocalNamesProps {
  readonly names: Readonly<Record<string, string>>
  readonly onChange: (topic: string, name: string) => void
}

export const LocalNames = ({ names, onChange }: LocalNamesProps) =>
  Object.keys(names).length > 0 && (
    <div className={styles.column}>
      {Object.entries(names).map(([topic, name]) => (
        <TextField
          key={topic}
          label={words.localName(topic)}
          hint={words.taken(topic)}
          mono
          value={name}
          onChange={it => onChange(topic, it)}
        />
      ))}
    </div>
  )
