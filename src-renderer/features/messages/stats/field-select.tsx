import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { SearchSelect } from '../../../widgets/controls/search-select.tsx'
import { suggestFields, toFullPath } from './stats-fields.ts'
import { texts } from './texts.ts'
import styles from './stats.module.css'

interface FieldSelectProps {
  readonly label: string
  /** Empty for no field. */
  readonly value: string
  /** The name of the option for no field, if there is one. */
  readonly none?: string
  readonly rows: readonly RecordRow[]
  readonly onChange: (field: string) => void
}

const toOption = (field: string) => ({ value: field, label: field })

export function FieldSelect({ label, value, none, rows, onChange }: FieldSelectProps) {
  return (
    <SearchSelect
      label={label}
      className={styles.field}
      value={value}
      shown={value || (none ?? '')}
      options={() => [...(none === undefined ? [] : [toOption(none)]), ...suggestFields(rows).map(toOption)]}
      typedOption={text => toOption(toFullPath(text))}
      onChange={field => onChange(field === none ? '' : field)}
      placeholder={texts.findField}
      nothing={texts.noField}
      isWide
      cutsStart
    />
  )
}
