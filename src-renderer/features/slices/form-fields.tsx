// Form fields for the dialogs about slices. A slice is an excerpt of another cluster, imported into the local one or saved as a file.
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
  /** The values of the selected options. */
  readonly chosen: readonly string[]
  readonly options: readonly SearchOption[]
  /** The label of the dropdown that adds an option. */
  readonly add: string
  readonly onChange: (chosen: readonly string[]) => void
}

/** A multi-select that shows the selected options as removable tags. */
export function Tags({ chosen, options, add: addLabel, onChange }: TagsProps) {
  const [visibleValues, moreButton] = usePaged(chosen)
  const chosenValues = new Set(chosen)
  return (
    <>
      {visibleValues.map(value => {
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
          label={addLabel}
          shown={`+ ${addLabel}`}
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

/** The path of the file to save to, and whether it may be overwritten. */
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
  /** The local name of each topic, by its name in the source cluster. */
  readonly names: Readonly<Record<string, string>>
  readonly onChange: (topic: string, name: string) => void
}

/** Lets the user rename the topics whose names are already taken in the local cluster. */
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
