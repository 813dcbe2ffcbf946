import { useId } from 'react'
import type { ConnectionView } from '../../../../src-main/contract/views/app.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Checkbox, TextField } from '../../../widgets/fields.tsx'
import { Select } from '../../../widgets/select.tsx'
import { filterText } from '../scan/filter-draft.ts'
import { isWholeTopic, rangeText } from '../scan/scan-range.ts'
import type { CopyForm, CopyOrigin } from './copy-form.ts'
import { texts } from './texts.ts'
import styles from './transfer.module.css'

const words = texts.copy

interface FieldsProps {
  readonly form: CopyForm
  readonly onChange: (change: Partial<CopyForm>) => void
}

/** Asks which records to copy. */
export function CopiedRecords({ origin, form, onChange }: FieldsProps & { readonly origin: CopyOrigin }) {
  const { context, scanFilter, selected = [] } = origin
  const range = rangeText(context, useTimeZone())
  const choice = (part: CopyForm['part'], text: string) => (
    <label className={styles.choice}>
      <input type="radio" name="part" checked={form.part === part} onChange={() => onChange({ part })} />
      <span>{text}</span>
    </label>
  )
  const number = (name: 'partition' | 'firstOffset' | 'lastOffset') => (
    <TextField
      {...words.offsetFields[name]}
      value={form[name]}
      onChange={text => onChange({ [name]: text })}
      inputMode="numeric"
      mono
    />
  )
  return (
    <fieldset className={styles.choices}>
      <legend>{texts.transfer.records}</legend>
      {selected.length > 0 && choice('selected', words.selected(selected))}
      {scanFilter !== null && choice('scan', texts.transfer.scanned(filterText(scanFilter), range))}
      {!isWholeTopic(context) && choice('view', texts.transfer.asTable(range))}
      {choice('all', texts.transfer.all)}
      {choice('offsets', words.offsets)}
      {form.part === 'offsets' && (
        <div className={styles.offsets}>
          {number('partition')}
          {number('firstOffset')}
          {number('lastOffset')}
        </div>
      )}
    </fieldset>
  )
}

/** Asks where the records go, and how fast. */
export function CopyTarget({ targets, form, onChange }: FieldsProps & { readonly targets: readonly ConnectionView[] }) {
  const list = useId()
  const { connection } = form
  const { data } = useCall('topics.list', connection === undefined ? null : { connection })
  if (connection === undefined) return <p className="warn">{words.noConnection}</p>
  const options = targets.map(({ id, name }) => ({ value: id, label: name }))
  return (
    <div className={styles.target}>
      <div className={styles.labelled}>
        <span className="muted">{words.connection}</span>
        <Select label={words.connection} value={connection} options={options} onChange={id => onChange({ connection: id })} />
      </div>
      <TextField
        label={words.topic}
        placeholder={words.topicHint}
        value={form.topic}
        onChange={topic => onChange({ topic })}
        list={list}
        mono
        autoFocus
      />
      <TextField
        label={words.rate}
        placeholder={words.noRate}
        value={form.rate}
        onChange={rate => onChange({ rate })}
        inputMode="numeric"
        mono
      />
      <datalist id={list}>
        {data?.topics
          .filter(it => !it.internal && it.name.includes(form.topic))
          .slice(0, 50)
          .map(({ name }) => (
            <option key={name} value={name} />
          ))}
      </datalist>
    </div>
  )
}

export function CopyOptions({ form, onChange, hasRefused }: FieldsProps & { readonly hasRefused: boolean }) {
  const option = (name: keyof typeof words.options) => (
    <Checkbox label={words.options[name]} checked={form[name]} onChange={checked => onChange({ [name]: checked })} />
  )
  return (
    <div className={styles.choiceRow}>
      {option('keepPartition')}
      {option('keepTimestamp')}
      {option('withSchemas')}
      {(hasRefused || form.skipsRefused) && option('skipsRefused')}
    </div>
  )
}
