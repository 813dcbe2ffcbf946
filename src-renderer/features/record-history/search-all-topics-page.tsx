// The page that searches all topics. Its query box takes either a query, whose matches are listed in time order, or a position
// such as `orders-3 @ 512`, which opens the history of that record. A history says what happened to a record, such as who produced it.
// A link to this page can carry a query or a position too, in the route's `search` or `record`.
import { useMemo, useState } from 'react'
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
import { StepList } from './step-list.tsx'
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

/** How far back to search. `quarter` is a quarter of an hour. */
const timeRanges: readonly SearchTimeRange[] = ['quarter', 'hour', 'day', 'week', 'all']

const allTopics = '*'

/** In routes and calls, this search is named `trace`. */
type SearchRoute = RouteOf<'trace'>

/** Finds records in all topics, and shows the history of one of them, or of the route's offset. */
export function SearchAllTopicsPage(route: SearchRoute) {
  const { connection, record } = route
  const timeZone = useTimeZone()
  const topics = useTopicSummaries(connection) ?? []
  // `request` is the submitted search, and `draft` is the text in the query box. `submit(change)` searches with the draft and the change.
  const { request, draft, setDraft, submit } = useRequest(route)
  const submitDraft = () => submit({})
  const input = useMemo(() => toSearchInput(connection, request, timeZone), [connection, request, timeZone])
  const showsHistory = record !== undefined
  const run = useSearchRun(showsHistory ? null : input)
  const isPosition = parsePosition(draft.text) !== undefined
  const offeredRanges = request.aroundMs === null ? timeRanges : (['around', ...timeRanges] as const)
  return (
    <Page label={texts.title}>
      <Bar>
        <Title>{texts.title}</Title>
        <QueryBox
          label={texts.title}
          placeholder={texts.placeholder}
          value={draft}
          onChange={setDraft}
          onSubmit={submitDraft}
          rows={run.results.found.map(({ row }) => row)}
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
          <Button tone="primary" disabled={draftToFilter(draft) === null} onClick={submitDraft}>
            {texts.search}
          </Button>
        )}
      </Bar>
      {record === undefined ? (
        <SearchOutcome
          connection={connection}
          run={run}
          request={request}
          onChange={change => submit({ ...request, ...change })}
        />
      ) : (
        <Scroll>
          <RecordHistoryLoader key={JSON.stringify(record)} connection={connection} target={record} />
        </Scroll>
      )}
    </Page>
  )
}

function toRequest({ search }: SearchRoute): AllTopicsSearch {
  // A route can limit the search to the period around a given time.
  const aroundMs = search?.aroundMs ?? null
  const query = search === undefined ? emptyDraft : searchToQuery(search)
  return { query, range: aroundMs === null ? 'hour' : 'around', aroundMs, nowMs: Date.now() }
}

/**
 * Holds the submitted search and the query box's text. A route with a `search` replaces both. A route with a `record` puts its position
 * into the box, but keeps the submitted search, so that the user can go back to it.
 */
function useRequest(route: SearchRoute) {
  const [request, setRequest] = useState(() => toRequest(route))
  const [draft, setDraft] = useState(emptyDraft)
  const [appliedRoute, setAppliedRoute] = useState<Pick<SearchRoute, 'search' | 'record'>>()
  const hasRouteChanged =
    appliedRoute === undefined || appliedRoute.search !== route.search || appliedRoute.record !== route.record
  if (hasRouteChanged) {
    const nextRequest = route.search === undefined ? request : toRequest(route)
    setAppliedRoute(route)
    setRequest(nextRequest)
    setDraft(route.record === undefined ? nextRequest.query : { ...emptyDraft, text: positionName(route.record) })
  }
  const submit = (change: Partial<AllTopicsSearch>) => {
    const nextRequest = { ...request, query: draft, ...change, nowMs: Date.now() }
    const position = parsePosition(nextRequest.query.text)
    if (position !== undefined) return openRecordHistory(route.connection, position)
    setDraft(nextRequest.query)
    setRequest(nextRequest)
    // The route's search or record is now outdated, so it is removed from the route.
    if (route.record !== undefined || route.search !== undefined) openPage({ kind: 'trace', connection: route.connection })
  }
  return { request, draft, setDraft, submit }
}

/** A gap is a part of the cluster's records that the search did not cover. */
const gapsShownMax = 5

interface SearchOutcomeProps {
  readonly connection: string
  readonly run: SearchRun
  readonly request: AllTopicsSearch
  readonly onChange: (change: Partial<AllTopicsSearch>) => void
}

function SearchOutcome(props: SearchOutcomeProps) {
  const { connection, run, request, onChange } = props
  const { results, phase, failure } = run
  if (phase === 'idle') return <EmptyState title={texts.introTitle}>{texts.intro}</EmptyState>
  if (failure !== undefined) return <FailureState failure={failure} />
  const searchAgain = () => onChange({})
  return (
    <>
      {phase === 'done' && (
        <QueryHints explanation={results.explanation} query={request.query} onFix={query => onChange({ query })} />
      )}
      <CoverageNotice connection={connection} coverage={{ gaps: listShownGaps(results) }} onRetry={searchAgain} />
      <p className={styles.progress} role="status">
        {progressText(run)}
      </p>
      {phase === 'done' && <MissingRecordNotes {...props} />}
      {results.found.length > 0 && (
        <Scroll>
          <StepList connection={connection} records={results.found} isSearching={phase === 'reading'} />
        </Scroll>
      )}
    </>
  )
}

/** Returns the first gaps, followed by notes on the remaining ones and on the limit of matches. */
function listShownGaps({ gaps, isFull: hasReachedMatchLimit, found }: SearchResults) {
  const unlistedGapCount = gaps.length - gapsShownMax
  const limitNotes: string[] = []
  if (unlistedGapCount > 0) limitNotes.push(texts.moreGaps(unlistedGapCount))
  if (hasReachedMatchLimit) limitNotes.push(texts.full(found.length))
  return [...gaps.slice(0, gapsShownMax), ...limitNotes.map(detail => createGap('limit', { detail }))]
}

/**
 * Looks for a match that a search in one topic cannot find, because it is older than the time range or because a broker rejected it.
 * The call `records.explain` finds those too, and returns the history of the newest record with a given key or filter.
 */
function useNewestMatchHistory(connection: string, { query, range, topic, nowMs }: AllTopicsSearch, hasMatches: boolean) {
  const filter = draftToFilter(query, { timeZone: useTimeZone(), nowMs })
  const chooseLookup = () => {
    // A key is looked up even if it has matches, because a newer record with that key may have been rejected.
    const key = findQueryKey(query.text)
    if (key !== undefined) return { kind: 'key', key } as const
    // Any other query is looked up only if the search has found nothing.
    return hasMatches || filter === null ? undefined : ({ kind: 'filter', filter } as const)
  }
  const lookup = chooseLookup()
  // The call may scan the whole topic. On a remote cluster, that load is only acceptable if the user has searched all records anyway.
  const mayScanWholeTopic = connection === 'local' || range === 'all'
  const canLoad = topic !== undefined && lookup !== undefined && mayScanWholeTopic
  return useCall('records.explain', canLoad ? { connection, topic, record: lookup } : null).data
}

/** Explains what the search could not find: records before its time range, and those that a broker rejected. */
function MissingRecordNotes({ connection, run: { results }, request, onChange }: SearchOutcomeProps) {
  const { range, topic } = request
  // An external cluster omits the topics that the user may not describe.
  const mayHideTopics = useMayBeLimited(connection)
  const hasMatches = results.found.length > 0
  const history = useNewestMatchHistory(connection, request, hasMatches)
  if (hasMatches)
    return history?.outcome === 'rejected' && <Banner tone="bad">{`${texts.newerRejected} ${history.headline.rest}`}</Banner>
  const searchAllButton = range !== 'all' && <Button onClick={() => onChange({ range: 'all' })}>{texts.searchAll}</Button>
  const searchedRangeText = texts.searched(texts.ranges[range])
  if (history !== undefined && history.events.length > 0)
    return (
      <Scroll>
        <Banner tone="info" actions={searchAllButton}>{`${texts.nothing}. ${searchedRangeText}`}</Banner>
        <HistoryView connection={connection} history={history} />
      </Scroll>
    )
  const hints = [searchedRangeText]
  if (topic === undefined) hints.push(mayHideTopics ? texts.skippedTopics : '', texts.chooseTopic)
  return (
    <EmptyState title={texts.nothing} actions={searchAllButton}>
      {hints.join(' ')}
    </EmptyState>
  )
}

function progressText({ results, phase }: SearchRun): string {
  const records = countRecordsRead(results)
  if (phase === 'done') return texts.done(results.topicsRead, records)
  const reading = texts.reading(results.topicsRead, results.topics ?? 0, records)
  return phase === 'stopped' ? `${texts.stopped} ${reading}` : reading
}

interface SearchRun {
  readonly results: SearchResults
  readonly phase: 'idle' | 'reading' | 'done' | 'stopped'
  readonly failure: Failure | undefined
  /** Stops the search, but keeps its results. */
  stop(): void
}

/** Searches until all topics are read, even while the tab is hidden. Does nothing if `input` is null. */
function useSearchRun(input: InputOf<'trace.follow'> | null): SearchRun {
  const [results, setResults] = useState(noSearchResults)
  const [stoppedInput, setStoppedInput] = useState<InputOf<'trace.follow'> | null>(null)
  // Each submitted search has a new input object, so a later search is not stopped, even if its query is the same.
  const isStopped = input !== null && stoppedInput === input
  const clearResults = () => setResults(noSearchResults)
  const { failure, isEnded } = useStream(
    'trace.follow',
    isStopped ? null : input,
    item => setResults(previous => applySearchItem(previous, item)),
    clearResults,
    { whileHidden: true },
  )
  const findPhase = (): SearchRun['phase'] => {
    if (input === null) return 'idle'
    if (isStopped) return 'stopped'
    return isEnded ? 'done' : 'reading'
  }
  return { results, phase: findPhase(), failure, stop: () => setStoppedInput(input) }
}
