// The masking section of the form that takes a slice, which is an extract of a cluster's topics. Masking replaces all values with
// pseudonyms, except in the fields that the user chooses to keep.
import { useState } from 'react'
import { leftOutText } from '../../../src-main/shared/wording/copy-text.ts'
import { useCall } from '../../bridge/use-call.ts'
import { anonymizeTexts } from '../../common/masking/anonymize.ts'
import { KeepSafeField, KeptFields, retryMaskingCalls, TreatmentFields } from '../../common/masking/kept-fields.tsx'
import { NameActions } from '../../common/masking/name-review.tsx'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { RetryableFailure } from '../../widgets/display/states.tsx'
import { useLastDefined } from '../../widgets/use-debounced.ts'
import { Line } from './form-fields.tsx'
import { RecordCards, type SliceSide } from './record-cards.tsx'
import { selectFields } from './preview-fields.ts'
import { buildMasking, type ChosenRecords, type SliceForm, type SliceRequest } from './slice-form.ts'
import styles from './slices.module.css'
import { texts } from './texts.ts'

const maskingTexts = texts.masking
const previewedFieldsMax = 40

interface MaskingSectionProps {
  readonly form: SliceForm
  readonly onChange: (changed: Partial<SliceForm>) => void
  /** Which records the slice takes. Null while that selection is invalid. */
  readonly records: ChosenRecords | null
  /** Null while the form is invalid. */
  readonly request: SliceRequest | null
  /** The heading of the previewed record before masking: the cluster that it comes from. */
  readonly source: SliceSide
  /** The heading of the record after masking: the local topic or the bundle file that it goes to. */
  readonly targetOf: (topic: string) => SliceSide
}

/** Selects the fields to keep in each topic, and previews a record before and after masking. */
export function MaskingSection({ form, onChange, records, request, source, targetOf }: MaskingSectionProps) {
  const { connection, topics, isMasked, keptFields } = form
  // Null while masking is turned off.
  const maskingOptions = buildMasking(form)
  const [chosenTopic, setChosenTopic] = useState('')
  const previewedTopic = topics.includes(chosenTopic) ? chosenTopic : topics[0]
  if (previewedTopic === undefined) return null
  const keepSafeField = <KeepSafeField checked={form.keepSafe} onChange={keepSafe => onChange({ keepSafe })} />
  return (
    <section className={styles.masking} aria-label={maskingTexts.title}>
      <div className={styles.tags}>
        <Checkbox label={<b>{anonymizeTexts.label}</b>} checked={isMasked} onChange={isOn => onChange({ isMasked: isOn })} />
        <span className="muted grow">{anonymizeTexts.hint}</span>
        {topics.length > 1 && <span className="muted">{maskingTexts.preview}</span>}
        {topics.length > 1 && (
          <Select
            label={maskingTexts.preview}
            value={previewedTopic}
            options={topics.map(value => ({ value, label: value }))}
            onChange={setChosenTopic}
          />
        )}
      </div>
      {maskingOptions !== null && topics.length > 1 && <Line name={maskingTexts.keep}>{keepSafeField}</Line>}
      {maskingOptions !== null &&
        topics.map(topic => (
          <Line key={`${connection} ${topic}`} name={topics.length === 1 ? maskingTexts.keep : maskingTexts.keepIn}>
            <KeptFields
              sample={records && { connection, topic, span: records.span }}
              kept={keptFields.get(topic) ?? []}
              onChange={fields => onChange({ keptFields: new Map(keptFields).set(topic, fields) })}
              keepSafe={form.keepSafe}
              listsSafeValues
            >
              {topics.length === 1 ? keepSafeField : <b className={styles.keptTopic}>{topic}</b>}
            </KeptFields>
          </Line>
        ))}
      {maskingOptions !== null && (
        <Line name={maskingTexts.names}>
          <NameActions selection={request && { ...request, masking: maskingOptions }} />
        </Line>
      )}
      {/* The treatment says whether times are shifted, and what happens to records that cannot be masked. */}
      {maskingOptions !== null && <TreatmentFields value={form.treatment} onChange={treatment => onChange({ treatment })} />}
      <Preview
        key={`${connection} ${previewedTopic}`}
        form={form}
        topic={previewedTopic}
        slice={records}
        source={source}
        target={targetOf(previewedTopic)}
      />
    </section>
  )
}

/** Shows one record of the topic before and after masking, with warnings about private data and dropped records. */
function Preview({
  form,
  topic,
  slice,
  ...sourceAndTarget
}: {
  readonly form: SliceForm
  readonly topic: string
  readonly slice: ChosenRecords | null
  readonly source: SliceSide
  readonly target: SliceSide
}) {
  const otherTopics = form.topics.filter(it => it !== topic)
  const input = slice && { connection: form.connection, topic, otherTopics, masking: buildMasking(form), records: 1, slice }
  const { data, failure } = useCall('masking.preview', input)
  // The previous preview stays on screen while the next one is loading.
  const preview = useLastDefined(data)
  if (failure !== undefined) return <RetryableFailure failure={failure} onRetry={retryMaskingCalls} />
  if (preview === undefined) return null
  const [record] = preview.records
  const privateFieldWarnings = preview.looksPrivate.map(it => maskingTexts.looksPrivate(it.field, it.reason))
  const droppedRecordWarnings = preview.leftOut.map(leftOutText)
  const warnings = [...privateFieldWarnings, ...droppedRecordWarnings, ...preview.warnings]
  return (
    <>
      {warnings.map(warning => (
        <p key={warning} className="warn">
          {warning}
        </p>
      ))}
      {record !== undefined && preview.isInSlice === false && <p className="muted">{maskingTexts.notInSlice}</p>}
      {record !== undefined && <RecordCards {...sourceAndTarget} fields={selectFields(record.fields, previewedFieldsMax)} />}
    </>
  )
}
