// For a file with records of several topics: whose records the open topic gets, and which other topics get their own records back.
import { useEffect } from 'react'
import type { SourceTopicChoice } from '../../../../src-main/contract/views/transfer.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { RetryableFailure } from '../../../widgets/display/states.tsx'
import { buildOtherRequest, type ImportForm, type PreviewInput, type ShownPreview } from './import-form.ts'
import { ImportSummary } from './import-preview.tsx'
import { texts } from './texts.ts'
import styles from './transfer.module.css'

const words = texts.import.topics

export interface ImportTopicsProps {
  /** The request for the open topic. */
  readonly request: PreviewInput
  readonly topics: SourceTopicChoice
  readonly form: ImportForm
  readonly onForm: (form: ImportForm) => void
  /** Reports the preview for a ticked topic. It is undefined while that is loading. */
  readonly onOtherPreview: (topic: string, preview: ShownPreview | undefined) => void
}

/** A topic's option has a prefix, because a topic may be called "all" or "none". */
const topicPrefix = 'topic '

export function ImportTopics({
  request,
  topics: { counts, isWhole, selected },
  form,
  onForm,
  onOtherPreview,
}: ImportTopicsProps) {
  const names = counts.map(it => it.topic)
  // The open topic's records may be in the part of the file that has not been read.
  const sources = isWhole || names.includes(request.topic) ? names : [...names, request.topic]
  const selectedValue = selected === null ? 'all' : `${topicPrefix}${selected}`
  const selectSource = (value: string) => {
    if (value === 'none') onForm({ ...form, skipsOpenTopic: true })
    else onForm({ ...form, skipsOpenTopic: false, sourceTopic: value === 'all' ? null : value.slice(topicPrefix.length) })
  }
  const tick = (topic: string, isTicked: boolean) =>
    onForm({ ...form, otherTopics: isTicked ? [...form.otherTopics, topic] : form.otherTopics.filter(it => it !== topic) })
  return (
    <fieldset className={styles.choices}>
      <legend>{words.found(names, isWhole)}</legend>
      <div className={styles.choiceRow}>
        <div className={styles.field}>
          <span className="muted" aria-hidden>
            {words.source(request.topic)}
          </span>
          <Select
            label={words.source(request.topic)}
            value={selected === undefined || form.skipsOpenTopic ? 'none' : selectedValue}
            options={[
              { value: 'none', label: words.none },
              ...sources.map(topic => ({ value: `${topicPrefix}${topic}`, label: words.recordsOf(topic) })),
              { value: 'all', label: words.all },
            ]}
            onChange={selectSource}
          />
        </div>
        {(!isWhole || form.readsAll) && (
          <Checkbox label={words.readAll} checked={form.readsAll} onChange={readsAll => onForm({ ...form, readsAll })} />
        )}
      </div>
      <div className={styles.otherTopics}>
        {counts
          .filter(({ topic }) => topic !== '' && topic !== request.topic)
          .map(({ topic, records }) => (
            <div key={topic}>
              <Checkbox
                label={words.other(topic, records, isWhole)}
                checked={form.otherTopics.includes(topic)}
                onChange={isTicked => tick(topic, isTicked)}
              />
              {form.otherTopics.includes(topic) && (
                <OtherPreview request={buildOtherRequest(request, topic)} onPreview={onOtherPreview} />
              )}
            </div>
          ))}
      </div>
    </fieldset>
  )
}

interface OtherPreviewProps {
  readonly request: PreviewInput
  readonly onPreview: ImportTopicsProps['onOtherPreview']
}

/** Checks a ticked topic's records against that topic, which may be missing, or have fewer partitions or another format. */
function OtherPreview({ request, onPreview }: OtherPreviewProps) {
  const { topic } = request
  const { data, failure, reload } = useCall('transfer.preview', request)
  useEffect(() => {
    onPreview(topic, { data, failure })
    return () => onPreview(topic, undefined)
  }, [onPreview, topic, data, failure])
  return (
    <div className={styles.otherPreview}>
      {failure !== undefined && <RetryableFailure failure={failure} readsFile onRetry={() => void reload()} />}
      {failure === undefined && data !== undefined && <ImportSummary preview={data} onRetry={() => void reload()} />}
    </div>
  )
}
