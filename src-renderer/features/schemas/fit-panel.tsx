import { type ReactNode, useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { RecordsFit } from '../../../src-main/contract/views/registry.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { formatCount } from '../../widgets/format.ts'
import { SearchSelect } from '../../widgets/search-select.tsx'
import { Select } from '../../widgets/select.tsx'
import { FailureText } from '../../widgets/states.tsx'
import { useSubjectTopic } from './subject-head.tsx'
import { texts } from './texts.ts'
import styles from './subject.module.css'

const words = texts.fit
const counts = ['100', '1000', '10000'] as const

/** Tries a draft on the newest records of the subject's topic, or of a chosen one. A null `draft` reads nothing. */
export function useFit(connection: string, subject: string, draft: InputOf<'registry.judge'> | null) {
  const topics = useTopicSummaries(connection)?.map(({ name }) => name) ?? []
  const use = useSubjectTopic(connection, subject)
  const [chosen, setTopic] = useState<string | undefined>()
  const [count, setCount] = useState<(typeof counts)[number]>('1000')
  const topic = chosen ?? use?.topic
  const part = topic === use?.topic ? (use?.part ?? null) : null
  const request = draft === null || topic === undefined ? null : { ...draft, topic, part, count: Number(count) }
  return { state: useCall('registry.fit', request), topics, topic, setTopic, count, setCount }
}

type Fit = ReturnType<typeof useFit>

interface FitPanelProps {
  readonly connection: string
  readonly fit: Fit
  readonly isInvalid: boolean
  /** Stands at the end. */
  readonly children: ReactNode
}

/** Shows which real records a draft cannot read, and why. */
export function FitPanel({ connection, fit, isInvalid, children }: FitPanelProps) {
  const { state, topic } = fit
  const waiting = topic === undefined ? words.noneChosen : isInvalid ? words.invalid : words.reading
  return (
    <aside className={styles.real} aria-label={words.title}>
      <h2 aria-live="polite">{state.data === undefined ? words.title : fitTitle(state.data)}</h2>
      <Choices fit={fit} />
      <div className={styles.found}>
        {state.failure !== undefined && <FailureText failure={state.failure} />}
        {state.failure === undefined && state.data === undefined && <p className="muted">{waiting}</p>}
        {state.data !== undefined && topic !== undefined && <Found connection={connection} topic={topic} fit={state.data} />}
      </div>
      {children}
    </aside>
  )
}

function fitTitle({ records, checked, misfits, unchecked }: RecordsFit): string {
  if (checked > 0) return words.result(misfits, checked)
  return unchecked !== undefined ? words.title : records === 0 ? words.noRecords : words.noneOfSubject(records)
}

const Choices = ({ fit: { count, setCount, topic, topics, setTopic } }: { readonly fit: Fit }) => (
  <div className={styles.actions}>
    <Select
      label={words.count}
      value={count}
      options={counts.map(value => ({ value, label: words.newest(formatCount(Number(value))) }))}
      onChange={setCount}
    />
    <SearchSelect
      label={words.topic(topic ?? words.chooseTopic)}
      value={topic ?? ''}
      shown={topic ?? words.chooseTopic}
      options={() => topics.map(name => ({ value: name, label: name }))}
      onChange={setTopic}
      placeholder={words.searchTopic}
      nothing={words.noTopic}
    />
  </div>
)

interface FoundProps {
  readonly connection: string
  readonly topic: string
  readonly fit: RecordsFit
}

const Found = ({ connection, topic, fit: { checked, unchecked, causes, examples, missing } }: FoundProps) => (
  <>
    {unchecked !== undefined && <p className="warn">{words.unchecked(unchecked.records, unchecked.reason)}</p>}
    {missing.length > 0 && <p className="warn">{words.missing(missing.join(' · '))}</p>}
    <ul className={styles.causes} aria-label={words.causes}>
      {causes.map(({ cause, records }) => (
        <li key={cause}>
          <span>{cause}</span> <i style={{ width: `${(100 * records) / checked}%` }} />{' '}
          <span className="number">{formatCount(records)}</span>
        </li>
      ))}
    </ul>
    <ul className={styles.examples} aria-label={words.examples}>
      {examples.map(({ partition, offset, problem, cause, preview }) => (
        <li key={`${partition} ${offset} ${problem}`}>
          <PageLink route={{ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } }}>
            {words.record({ topic, partition }, offset)}
          </PageLink>
          <span className="cut" title={problem}>
            {cause}
          </span>
          <span className="mono muted cut">{preview}</span>
        </li>
      ))}
    </ul>
  </>
)
