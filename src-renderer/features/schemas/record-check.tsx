// Checks a schema draft against a topic's newest records, and shows which of them it cannot read. The registry's compatibility check
// only compares schemas; this one uses real data.
import { type ReactNode } from 'react'
import * as z from 'zod/mini'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { RecordsFit } from '../../../src-main/contract/views/registry.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { useSubjectTopic } from './subject-head.tsx'
import styles from './subject.module.css'
import { texts } from './texts.ts'
import { savedField, useTabState } from '../../tab-state/tab-state.ts'
import { PositionLink } from '../../navigation/position-link.tsx'

const recordCounts = ['100', '1000', '10000'] as const

const topicField = savedField('subject.checkedTopic', z.optional(z.string()), undefined)
const countField = savedField('subject.checkedRecords', z.enum(recordCounts), '1000')

/** Checks a draft (the schema that is being edited) against the subject's topic or a selected one. Does nothing if `draft` is null. */
export function useRecordCheck(connection: string, subject: string, draft: InputOf<'registry.judge'> | null) {
  const topics = useTopicSummaries(connection)?.map(({ name }) => name) ?? []
  // The topic that the subject is named after, such as `orders` for `orders-value`.
  const subjectTopic = useSubjectTopic(connection, subject)
  const [chosenTopic, setTopic] = useTabState(topicField)
  const [count, setCount] = useTabState(countField)
  const topic = chosenTopic ?? subjectTopic?.topic
  // For its own topic, the subject's name says whether the schema is for keys or values. For any other topic, that is left open (null).
  const isSubjectTopic = subjectTopic !== undefined && topic === subjectTopic.topic
  const keyOrValue = isSubjectTopic ? subjectTopic.part : null
  const request = draft === null || topic === undefined ? null : { ...draft, topic, part: keyOrValue, count: Number(count) }
  return { state: useCall('registry.fit', request), topics, topic, setTopic, count, setCount }
}

type RecordCheck = ReturnType<typeof useRecordCheck>

interface RecordCheckPanelProps {
  readonly connection: string
  readonly recordCheck: RecordCheck
  /** True if the draft is not a valid schema. */
  readonly isInvalid: boolean
  /** Rendered at the end of the panel. */
  readonly children: ReactNode
}

/** Shows which real records a draft cannot read, and why. */
export function RecordCheckPanel({ connection, recordCheck, isInvalid, children }: RecordCheckPanelProps) {
  const { state, topic } = recordCheck
  const pendingText = isInvalid ? texts.recordCheck.invalid : texts.recordCheck.reading
  const placeholder = topic === undefined ? texts.recordCheck.noneChosen : pendingText
  return (
    <aside className={styles.real} aria-label={texts.recordCheck.title}>
      <h2 aria-live="polite">{state.data === undefined ? texts.recordCheck.title : summarizeCheck(state.data)}</h2>
      <RecordCheckOptions recordCheck={recordCheck} />
      <div className={styles.found}>
        {state.failure !== undefined && <FailureText failure={state.failure} />}
        {state.failure === undefined && state.data === undefined && <p className="muted">{placeholder}</p>}
        {state.data !== undefined && topic !== undefined && (
          <RecordCheckResults connection={connection} topic={topic} result={state.data} />
        )}
      </div>
      {children}
    </aside>
  )
}

/**
 * Returns the panel's heading. Of the records that were read, only those with a schema of this subject are checked. `unchecked` is set if
 * some records could not be compared with the draft. The panel explains that below, so the heading then stays neutral.
 */
function summarizeCheck({
  records: readCount,
  checked: checkedCount,
  misfits: incompatibleCount,
  unchecked,
}: RecordsFit): string {
  if (checkedCount > 0) return texts.recordCheck.result(incompatibleCount, checkedCount)
  if (unchecked !== undefined) return texts.recordCheck.title
  return readCount === 0 ? texts.recordCheck.noRecords : texts.recordCheck.noneOfSubject(readCount)
}

const RecordCheckOptions = ({
  recordCheck: { count, setCount, topic, topics, setTopic },
}: {
  readonly recordCheck: RecordCheck
}) => (
  <div className={styles.actions}>
    <Select
      label={texts.recordCheck.count}
      value={count}
      options={recordCounts.map(value => ({ value, label: texts.recordCheck.newest(formatCount(Number(value))) }))}
      onChange={setCount}
    />
    <SearchSelect
      label={texts.recordCheck.topic(topic ?? texts.recordCheck.chooseTopic)}
      value={topic ?? ''}
      shown={topic ?? texts.recordCheck.chooseTopic}
      options={() => topics.map(name => ({ value: name, label: name }))}
      onChange={setTopic}
      placeholder={texts.recordCheck.searchTopic}
      nothing={texts.recordCheck.noTopic}
    />
  </div>
)

interface RecordCheckResultsProps {
  readonly connection: string
  readonly topic: string
  readonly result: RecordsFit
}

/** Shows a bar for each cause of incompatibility, and then links to some of the incompatible records. */
const RecordCheckResults = ({
  connection,
  topic,
  result: { checked: checkedCount, unchecked, causes, examples, missing: unreadableParts },
}: RecordCheckResultsProps) => (
  <>
    {unchecked !== undefined && <p className="warn">{texts.recordCheck.unchecked(unchecked.records, unchecked.reason)}</p>}
    {unreadableParts.length > 0 && <p className="warn">{texts.recordCheck.missing(unreadableParts.join(' · '))}</p>}
    <ul className={styles.causes} aria-label={texts.recordCheck.causes}>
      {causes.map(({ cause, records }) => (
        <li key={cause}>
          <span>{cause}</span> <i style={{ width: `${(100 * records) / checkedCount}%` }} />{' '}
          <span className="number">{formatCount(records)}</span>
        </li>
      ))}
    </ul>
    <ul className={styles.examples} aria-label={texts.recordCheck.examples}>
      {examples.map(({ partition, offset, problem, cause, preview }) => (
        <li key={`${partition} ${offset} ${problem}`}>
          <PositionLink connection={connection} position={{ topic, partition, offset }} />
          <span className="cut" title={problem}>
            {cause}
          </span>
          <span className="mono muted cut">{preview}</span>
        </li>
      ))}
    </ul>
  </>
)
