// The controls of the import dialog that correct how a file is parsed: its character encoding, its CSV dialect, and which of its fields
// become which part of a record. For example, the column `order_id` becomes the key, and the whole row becomes the value.
import type { ReactNode } from 'react'
import type { ImportPreview, ImportParseOptions } from '../../../../src-main/contract/views/transfer.ts'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { Select, type SelectOption } from '../../../widgets/controls/select.tsx'
import type { ImportFormat } from './file-names.ts'
import { texts } from './texts.ts'
import styles from './transfer.module.css'

const words = texts.import
const hints = words.encodingHints

interface ChoicesProps {
  readonly format: ImportFormat
  /** `preview.reading` holds the parse options in effect: the user's choices, completed by what was detected in the file. */
  readonly preview: ImportPreview
  /** Changes only the given options. An option that is set to null is detected from the file again. */
  readonly onChange: (choices: Partial<ImportParseOptions>) => void
}

/** Which field of the file becomes the key, value, headers, partition and timestamp of a record. */
type Fields = NonNullable<ImportParseOptions['fields']>

export function ImportChoices(props: ChoicesProps) {
  const { format, preview, onChange } = props
  const { fields, encoding } = preview.reading
  return (
    <div className={styles.choicesGrid}>
      <div className={styles.choiceRow}>
        {format !== 'text' && fields !== null && <FieldChoices {...props} fields={fields} />}
        {/* For CSV, the encoding is in the next row, among the other CSV options. */}
        {format !== 'csv' && <EncodingSelect encoding={encoding} onChange={onChange} />}
        <NotationSelect {...props} />
      </div>
      {format === 'csv' && <CsvChoices {...props} />}
      <RowOptions {...props} />
      {format === 'csv' && <MixedColumnsOption {...props} />}
    </div>
  )
}

const Labelled = ({ label, children }: { readonly label: string; readonly children: ReactNode }) => (
  <div className={styles.labelled}>
    <span className="muted" aria-hidden>
      {label}
    </span>
    {children}
  </div>
)

const notations = (['auto', 'avro', 'plain'] as const).map(value => ({ value, ...words.notations[value] }))

/** Appears if the file may or may not be in Avro's JSON encoding, and stays once the user has chosen. */
function NotationSelect({ preview: { reading, failure }, onChange }: ChoicesProps) {
  const { isAvroJson } = reading
  if (isAvroJson === undefined && failure?.reason !== 'AMBIGUOUS_NOTATION') return null
  const chosen = isAvroJson === true ? 'avro' : 'plain'
  return (
    <Labelled label={words.notation}>
      <Select
        label={words.notation}
        value={isAvroJson === undefined ? 'auto' : chosen}
        options={notations}
        onChange={notation => onChange({ isAvroJson: notation === 'auto' ? undefined : notation === 'avro' })}
      />
    </Labelled>
  )
}

const encodings: readonly SelectOption<NonNullable<ImportParseOptions['encoding']>>[] = [
  { value: 'utf-8', label: 'UTF-8' },
  { value: 'utf-16le', label: 'UTF-16', hint: hints.littleEndian },
  { value: 'utf-16be', label: 'UTF-16 BE', hint: hints.bigEndian },
  { value: 'windows-1252', label: 'Windows-1252', hint: hints.western },
  { value: 'windows-1250', label: 'Windows-1250', hint: hints.central },
  { value: 'windows-1251', label: 'Windows-1251', hint: hints.cyrillic },
  { value: 'gb18030', label: 'GB 18030', hint: hints.chinese },
  { value: 'big5', label: 'Big5', hint: hints.traditional },
  { value: 'shift_jis', label: 'Shift JIS', hint: hints.japanese },
  { value: 'euc-kr', label: 'EUC-KR', hint: hints.korean },
]

function withSample(option: (typeof encodings)[number], sample: readonly number[]): (typeof encodings)[number] {
  const text = new TextDecoder(option.value).decode(Uint8Array.from(sample), { stream: true })
  return text === '' ? option : { ...option, hint: text }
}

export const EncodingSelect = (props: {
  readonly encoding: ImportParseOptions['encoding']
  /** Bytes of the file, which each option then shows in its encoding. */
  readonly sample?: readonly number[] | undefined
  readonly onChange: ChoicesProps['onChange']
}) => (
  <Labelled label={words.encoding}>
    <Select
      label={words.encoding}
      value={props.encoding ?? 'utf-8'}
      options={encodings.map(option => withSample(option, props.sample ?? []))}
      onChange={encoding => props.onChange({ encoding })}
    />
  </Labelled>
)

const separators: readonly SelectOption<NonNullable<ImportParseOptions['separator']>>[] = [
  { value: ',', label: words.separators.commas },
  { value: ';', label: words.separators.semicolons },
  { value: '\t', label: words.separators.tabs },
  { value: '|', label: words.separators.bars },
]
const dateOrders: readonly SelectOption<'auto' | NonNullable<ImportParseOptions['dateOrder']>>[] = [
  { value: 'auto', label: words.dateOrders.auto },
  { value: 'day-first', label: words.dateOrders.dayFirst, hint: '31/12/2026' },
  { value: 'month-first', label: words.dateOrders.monthFirst, hint: '12/31/2026' },
]

/**
 * `hasNames` says whether the first row has the column names. A new separator resets `hasNames` and `fields` to null, so that they are
 * detected again. For the same reason, a change to `hasNames` resets `fields`.
 */
function CsvChoices({ preview: { reading }, onChange }: ChoicesProps) {
  return (
    <div className={styles.choiceRow}>
      <EncodingSelect encoding={reading.encoding} onChange={onChange} />
      <Labelled label={words.separator}>
        <Select
          label={words.separator}
          value={reading.separator ?? ','}
          options={separators}
          onChange={separator => onChange({ separator, hasNames: null, fields: null })}
        />
      </Labelled>
      <Labelled label={words.dates}>
        <Select
          label={words.dates}
          value={reading.dateOrder ?? 'auto'}
          options={dateOrders}
          onChange={order => onChange({ dateOrder: order === 'auto' ? null : order })}
        />
      </Labelled>
      <Checkbox
        label={words.hasNames}
        checked={reading.hasNames ?? true}
        onChange={hasNames => onChange({ hasNames, fields: null })}
      />
    </div>
  )
}

// Besides a field of the file, the user can choose nothing, or the whole row or object. The option values of fields have a prefix, so that
// a field called "none" or "whole" is not mistaken for these two.
const none = 'none'
const whole = 'whole'
const toOptionValue = (name: string): `field ${string}` => `field ${name}`
const toFieldName = (value: string): string => value.slice('field '.length)

/** Chooses a field of the file for each part of a record. */
function FieldChoices({ format, preview, onChange, fields }: ChoicesProps & { readonly fields: Fields }) {
  const options = preview.names.filter(name => name !== '').map(name => ({ value: toOptionValue(name), label: name }))
  const chooseValue = (value: Fields['value']) => onChange({ fields: { ...fields, value } })
  // Choosing another part would confirm the detected value as well.
  if (preview.needsValueChoice) return <ValueSelect format={format} options={options} chosen={null} onChange={chooseValue} />
  return (
    <>
      <PartSelect
        label={words.parts.key}
        options={options}
        chosen={fields.key}
        onChange={key => onChange({ fields: { ...fields, key } })}
      />
      <ValueSelect format={format} options={options} chosen={fields.value} onChange={chooseValue} />
      {(['headers', 'partition', 'timestamp'] as const).map(part => (
        <PartSelect
          key={part}
          label={words.parts[part]}
          options={options}
          chosen={fields[part]}
          onChange={name => onChange({ fields: { ...fields, [part]: name } })}
        />
      ))}
    </>
  )
}

interface PartSelectProps {
  readonly label: string
  readonly options: readonly SelectOption<string>[]
  /** The name of the field, or null for none. */
  readonly chosen: string | null
  readonly onChange: (name: string | null) => void
}

/** Chooses the field for one part of the record, such as its key. Shows `none` if the file does not have the chosen field. */
function PartSelect({ label, options, chosen, onChange }: PartSelectProps) {
  const chosenValue: string = chosen === null ? none : toOptionValue(chosen)
  const isInFile = options.some(option => option.value === chosenValue)
  return (
    <Labelled label={label}>
      <Select
        label={label}
        value={isInFile ? chosenValue : none}
        options={[{ value: none, label: words.none }, ...options]}
        onChange={next => onChange(next === none ? null : toFieldName(next))}
      />
    </Labelled>
  )
}

interface ValueSelectProps {
  readonly format: ImportFormat
  readonly options: readonly SelectOption<string>[]
  /** `whole`, `none`, or a field such as `{ field: 'payload' }`. */
  readonly chosen: Fields['value'] | null
  readonly onChange: (chosen: Fields['value']) => void
}

/** Chooses what becomes the record's value. Unlike the other parts, the value can be the whole row or object. */
function ValueSelect({ format, options, chosen, onChange }: ValueSelectProps) {
  const wholeOption = { value: whole, label: format === 'csv' ? words.wholeRow : words.wholeObject, hint: words.wholeHint }
  const noneOption = { value: none, label: words.none, hint: words.noneHint }
  return (
    <Labelled label={words.parts.value}>
      <Select
        label={words.parts.value}
        placeholder={words.choose}
        value={chosen === null || typeof chosen === 'string' ? chosen : toOptionValue(chosen.field)}
        options={[wholeOption, ...options, noneOption]}
        onChange={next => onChange(next === whole || next === none ? next : { field: toFieldName(next) })}
      />
    </Labelled>
  )
}

/**
 * Offers to undo two habits of spreadsheets: a last row with totals, and an apostrophe that keeps text such as `'=1+1` from being a
 * formula. `totalRowLine` and `apostropheLine` are the line numbers at which the preview has found them, or null if it has not.
 */
function RowOptions({ preview: { totalRowLine, apostropheLine, reading }, onChange }: ChoicesProps) {
  return (
    <>
      {totalRowLine !== null && (
        <Checkbox
          label={words.skipTotal(totalRowLine)}
          checked={reading.totalRow !== 'record'}
          onChange={isLeftOut => onChange({ totalRow: isLeftOut ? 'leave-out' : 'record' })}
        />
      )}
      {apostropheLine !== null && (
        <Checkbox
          label={words.removeApostrophe(apostropheLine)}
          checked={reading.apostrophes !== 'keep'}
          onChange={isRemoved => onChange({ apostrophes: isRemoved ? 'remove' : 'keep' })}
        />
      )}
    </>
  )
}

/** Also offered if the preview covers only the start of the file, because the import may find such a column later. */
function MixedColumnsOption({ preview: { failure, counts, reading }, onChange }: ChoicesProps) {
  const mayBeMixed = failure?.reason === 'MIXED_COLUMN' || (!counts.isWhole && reading.fields?.value === 'whole')
  if (!mayBeMixed && !reading.mixedAsText) return null
  return <Checkbox label={words.mixedAsText} checked={reading.mixedAsText} onChange={mixedAsText => onChange({ mixedAsText })} />
}
