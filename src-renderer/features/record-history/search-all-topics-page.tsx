import { useMemo, useState, type CSSProperties } from 'react'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { positionName } from '../../common/topics/partition-name.ts'
import type { RouteOf } from '../../navigation/pages.ts'
import { openRecordHistory } from '../../navigation/record-history.ts'
import { openPage } from '../../navigation/tabs.ts'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { HistoryView, RecordHistoryLoader } from './history-view.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { Bar, Page, Scroll, Title } from '../../widgets/layout/layout.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { Banner, EmptyState, FailureState } from '../../widgets/display/states.tsx'
import { texts } from './texts.ts'
import {
  findQueryKey,
  parsePosition,
  searchToQuery,
  toSearchInput,
  type SearchTimeRange,
  type AllTopicsSearch,
  countRecordsRead,
  noSearchResults,
  applySearchItem,
  type SearchResults,
} from './search-state.ts'
import styles from './search.module.css'
import type { TracedRecord } from '../../../src-main/contract/views/search.ts'
import { Chip, partitionColour } from '../../widgets/display/marks.tsx'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { findSlowestStep, buildMatchSteps, type MatchStep } from './match-steps.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useMayBeLimited } from '../../common/cluster/connections.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { createGap } from '../../../src-main/contract/coverage.ts'
import { CoverageNotice } from '../../common/records/coverage-notice.tsx'
import { QueryBox } from '../../common/query-box/query-box.tsx'
import { draftToFilter, emptyDraft } from '../../common/query-box/query-draft.ts'
import { QueryHints } from '../../common/query-box/query-hints.tsx'

const ranges: readonly SearchTimeRange[] = ['quarter', 'hour', 'day', 'week', 'all']

const allTopics = '*'

type SearchRoute = RouteOf<'trace'>

function toRequest({ search }: SearchRoute): AllTopicsSearch {
  const aroundMs = search?.aroundMs ?? null
  const query = search === undefined ? emptyDraft : searchToQuery(search)
  return { query, range: aroundMs === null ? 'hour' : 'around', aroundMs, nowMs: Date.now() }
}

/** Holds the submitted search and the query box's text. Both follow the route, but a typed search is kept while a record is open. */
function useRequest(route: SearchRoute) {
  const [request, setRequest] = useState(() => toRequest(route))
  const [draft, setDraft] = useState(emptyDraft)
  const [appliedRoute, setAppliedRoute] = useState<Pick<SearchRoute, 'search' | 'record'>>()
  if (appliedRoute === undefined || appliedRoute.search !== route.search || appliedRoute.record !== route.record) {
    const next = route.search === undefined ? request : toRequest(route)
    setAppliedRoute(route)
    setRequest(next)
    setDraft(route.record === undefined ? next.query : { ...emptyDraft, text: positionName(route.record) })
  }
  const submit = (change: Partial<AllTopicsSearch>) => {
    const next = { ...request, query: draft, ...change, nowMs: Date.now() }
    const position = parsePosition(next.query.text)
    if (position !== undefined) return openRecordHistory(route.connection, position)
    setDraft(next.query)
    setRequest(next)
    if (route.record !== undefined || route.search !== undefined) openPage({ kind: 'trace', connection: route.connection })
  }
  return { request, draft, setDraft, submit }
}

/** Finds records in all topics, and shows the history of one of them, or of the route's offset. */
export function SearchAllTopicsPage(route: SearchRoute) {
  const { connection, record } = route
  const timeZone = useTimeZone()
  const topics = useTopicSummaries(connection) ?? []
  const { request, draft, setDraft, submit } = useRequest(route)
  const input = useMemo(() => toSearchInput(connection, request, timeZone), [connection, request, timeZone])
  const run = useSearchRun(record === undefined ? input : null)
  const isPosition = parsePosition(draft.text) !== undefined
  const offeredRanges = request.aroundMs === null ? ranges : (['around', ...ranges] as const)
  return (
    <Page label={texts.title}>
      <Bar>
        <Title>{texts.title}</Title>
        <QueryBox
          label={texts.title}
          placeholder={texts.placeholder}
          value={draft}
          onChange={setDraft}
          onSubmit={() => submit({})}
          rows={run.state.found.map(({ row }) => row)}
        />
        {!isPosition && (
          <>
            <SearchSelect
              label={texts.topic(request.topic ?? texts.allTopics)}
              className={styles.topicSelect}
              value={request.topic ?? allTopics}
              shown={request.topic ?? texts.allTopics}
              options={() => [
                { value: allTopics, label: texts.allTopics },
                ...topics.map(({ name }) => ({ value: name, label: name })),
              ]}
              onChange={topic => submit({ topic: topic === allTopics ? undefined : topic })}
              placeholder={texts.findTopic}
              nothing={texts.noTopic}
            />
            <Select
              label={texts.range}
              value={request.range}
              options={offeredRanges.map(value => ({ value, label: texts.ranges[value] }))}
              onChange={range => submit({ range })}
            />
          </>
        )}
        {run.phase === 'reading' ? (
          <Button onClick={run.stop}>{texts.stop}</Button>
        ) : (
          <Button tone="primary" disabled={draftToFilter(draft) === null} onClick={() => submit({})}>
            {texts.follow}
          </Button>
        )}
      </Bar>
      {record === undefined ? (
        <Outcome connection={connection} run={run} request={request} onChange={change => submit({ ...request, ...change })} />
      ) : (
        <Scroll>
          <RecordHistoryLoader key={JSON.stringify(record)} connection={connection} target={record} />
        </Scroll>
      )}
    </Page>
  )
}

const gapsShownMax = 5

interface OutcomeProps {
  readonly connection: string
  readonly run: SearchRun
  readonly request: AllTopicsSearch
  readonly onChange: (change: Partial<AllTopicsSearch>) => void
}

function Outcome(props: OutcomeProps) {
  const { connection, run, request, onChange } = props
  const { state, phase, failure } = run
  if (phase === 'idle') return <EmptyState title={texts.what}>{texts.how}</EmptyState>
  if (failure !== undefined) return <FailureState failure={failure} />
  const unlisted = state.gaps.length - gapsShownMax
  const limits: string[] = []
  if (unlisted > 0) limits.push(texts.moreGaps(unlisted))
  if (state.isFull) limits.push(texts.full(state.found.length))
  const gaps = [...state.gaps.slice(0, gapsShownMax), ...limits.map(detail => createGap('limit', { detail }))]
  return (
    <>
      {phase === 'done' && (
        <QueryHints explanation={state.explanation} query={request.query} onFix={query => onChange({ query })} />
      )}
      <CoverageNotice connection={connection} coverage={{ gaps }} onRetry={() => onChange({})} />
      <p className={styles.progress} role="status">
        {progressText(run)}
      </p>
      {phase === 'done' && <Unmatched {...props} />}
      {state.found.length > 0 && (
        <Scroll>
          <StepList connection={connection} records={state.found} isSearching={phase === 'reading'} />
        </Scroll>
      )}
    </>
  )
}

/** Explains what the search could not find: records before its time range, and those that a broker rejected. */
function Unmatched({ connection, run: { state }, request, onChange }: OutcomeProps) {
  const { query, range, topic, nowMs } = request
  const mayBeLimited = useMayBeLimited(connection)
  const filter = draftToFilter(query, { timeZone: useTimeZone(), nowMs })
  const isEmpty = state.found.length === 0
  const findRecordToExplain = () => {
    const key = findQueryKey(query.text)
    if (key !== undefined) return { kind: 'key', key } as const
    return isEmpty && filter !== null ? ({ kind: 'filter', filter } as const) : undefined
  }
  const record = findRecordToExplain()
  // The call may scan the whole topic. On another cluster, that load needs the user's consent.
  const mayScan = topic !== undefined && (connection === 'local' || range === 'all')
  const { data: history } = useCall('records.explain', mayScan && record ? { connection, topic, record } : null)
  if (!isEmpty)
    return history?.outcome === 'rejected' && <Banner tone="bad">{`${texts.newerRejected} ${history.headline.rest}`}</Banner>
  const searchAll = range !== 'all' && <Button onClick={() => onChange({ range: 'all' })}>{texts.searchAll}</Button>
  const searched = texts.searched(texts.ranges[range])
  if (history !== undefined && history.events.length > 0)
    return (
      <Scroll>
        <Banner tone="info" actions={searchAll}>{`${texts.nothing}. ${searched}`}</Banner>
        <HistoryView connection={connection} history={history} />
      </Scroll>
    )
  const hints = [searched]
  if (topic === undefined) hints.push(mayBeLimited ? texts.skippedTopics : '', texts.chooseTopic)
  return (
    <EmptyState title={texts.nothing} actions={searchAll}>
      {hints.join(' ')}
    </EmptyState>
  )
}

function progressText({ state, phase }: SearchRun): string {
  const records = countRecordsRead(state)
  if (phase === 'done') return texts.done(state.topicsRead, records)
  const reading = texts.reading(state.topicsRead, state.topics ?? 0, records)
  return phase === 'stopped' ? `${texts.stopped} ${reading}` : reading
}

/** The matching records on a time axis. The bar before each record shows the time since the record that caused it. */
function StepList(props: {
  readonly connection: string
  readonly records: readonly TracedRecord[]
  readonly isSearching: boolean
}) {
  const { connection, records } = props
  const steps = useMemo(() => buildMatchSteps(records), [records])
  const [chosen, setChosen] = useState<string | null>(null)
  const startMs = steps[0]?.record.row.timestampMs ?? 0
  const totalMs = (steps.at(-1)?.record.row.timestampMs ?? 0) - startMs
  const topics = [...new Set(steps.map(step => step.record.topic))]
  const slowest = findSlowestStep(steps)
  // The newest match keeps changing during the search, and each history costs requests.
  const selected = steps.find(step => step.key === chosen) ?? (props.isSearching ? undefined : steps.at(-1))
  const target = selected && {
    topic: selected.record.topic,
    partition: selected.record.row.partition,
    offset: selected.record.row.offset,
  }
  return (
    <>
      <div className={styles.matches}>
        <p className={styles.summary}>
          {texts.summary(steps.length, topics.length, formatDuration(totalMs))}
          {slowest !== null && slowestText(steps, slowest)}
        </p>
        <ol className={styles.steps} aria-label={texts.steps}>
          {steps.map(step => (
            <Step
              key={step.key}
              step={step}
              cause={step.cause === null ? undefined : steps[step.cause]}
              startMs={startMs}
              totalMs={totalMs}
              colour={partitionColour(topics.indexOf(step.record.topic))}
              isSlowest={step === slowest}
              isSelected={step === selected}
              onSelect={() => setChosen(step.key)}
            />
          ))}
        </ol>
      </div>
      {target && <RecordHistoryLoader key={selected.key} connection={connection} target={target} />}
    </>
  )
}

function slowestText(steps: readonly MatchStep[], { cause, record, tookMs }: MatchStep): string {
  const from = cause === null ? undefined : steps[cause]?.record.topic
  return texts.slowest(formatDuration(tookMs), from ?? '', record.topic)
}

interface StepProps {
  readonly step: MatchStep
  readonly cause: MatchStep | undefined
  readonly startMs: number
  readonly totalMs: number
  readonly colour: string
  readonly isSlowest: boolean
  readonly isSelected: boolean
  readonly onSelect: () => void
}

function scrollIntoView(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' })
}

function Step({ step, cause, startMs, totalMs, colour, isSlowest, isSelected, onSelect }: StepProps) {
  const { topic, row } = step.record
  const percent = (atMs: number) => (totalMs === 0 ? 0 : ((atMs - startMs) / totalMs) * 100)
  const to = percent(row.timestampMs)
  const from = cause === undefined ? to : percent(cause.record.row.timestampMs)
  const took = formatDuration(step.tookMs)
  return (
    <li>
      <button
        type="button"
        className={styles.step}
        aria-pressed={isSelected}
        ref={isSelected ? scrollIntoView : undefined}
        onClick={onSelect}
        style={{ '--topic': colour } as CSSProperties}
      >
        <span className={styles.topic}>{topic}</span>
        <span className={styles.axis}>
          <span
            className={styles.wait}
            data-named={step.isNamed}
            data-slowest={isSlowest}
            style={{ left: `${from}%`, width: `${to - from}%` }}
          />
          <span className={styles.dot} style={{ left: `${to}%` }} />
        </span>
        <span className={styles.took} data-slowest={isSlowest} title={cause && (step.isNamed ? texts.named : texts.byTime)}>
          {cause === undefined ? '' : `+${took}`}
        </span>
        <span className={styles.value}>
          {row.transaction !== null && <Chip>{texts.transaction[row.transaction]}</Chip>} {row.value?.text ?? texts.tombstone}
        </span>
      </button>
    </li>
  )
}

interface SearchRun {
  readonly state: SearchResults
  readonly phase: 'idle' | 'reading' | 'done' | 'stopped'
  readonly failure: Failure | undefined
  /** Stops the search, but keeps its results. */
  stop(): void
}

/** Searches until all topics are read, even while the tab is hidden. Does nothing if `input` is null. */
function useSearchRun(input: InputOf<'trace.follow'> | null): SearchRun {
  const [state, setState] = useState(noSearchResults)
  const [stopped, setStopped] = useState<InputOf<'trace.follow'> | null>(null)
  const isStopped = input !== null && stopped === input
  const { failure, isEnded } = useStream(
    'trace.follow',
    isStopped ? null : input,
    item => setState(before => applySearchItem(before, item)),
    () => setState(noSearchResults),
    { whileHidden: true },
  )
  const findPhase = (): SearchRun['phase'] => {
    if (input === null) return 'idle'
    if (isStopped) return 'stopped'
    return isEnded ? 'done' : 'reading'
  }
  return { state, phase: findPhase(), failure, stop: () => setStopped(input) }
}
