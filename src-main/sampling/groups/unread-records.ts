// Sends the requests from which `OffsetHistory` learns how old a backlog is, and whether it contains any records.
// Lookups by time cost a few bytes each. A fetch may download a megabyte, so it only settles what they leave open.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import type { Backlog, OffsetHistory } from '../offset-history.ts'
import type { Probe } from '../polling/probe.ts'
import { likelyMarkersMax, markersMax, type RecordTimes } from '../record-times.ts'
import type { TrackedGroup } from './tracked-groups.ts'

/** The limits of one call. The next one continues where it has stopped. */
const backlogsMax = 2_000
const roundsMax = 24
const lookupsPerRound = 512
const fetchesMax = 32
/** A request can name a partition only once, so each further lookup in it takes another request. */
const lookupsPerPartition = 4
const lookupRetryMs = 10_000
/** For a topic whose budget for background fetches is exhausted. */
const fetchRetryMs = 60_000
/** A moving group's records are dated in advance: a quarter of its lag, or what it consumes in two of the usual commit intervals. */
const aheadPerLag = 1 / 4
const aheadSeconds = 12

interface TrackedBacklog extends Backlog, TopicPartition {
  readonly history: OffsetHistory
  /** How many further offsets to date, so that the next commit finds its age known. */
  readonly offsetsAhead: number
}

interface ReadOptions<Subject> {
  readonly atMs: number
  readonly probe: Pick<Probe, 'offsetsByTime' | 'timeOfNext'>
  readonly signal: AbortSignal
  readonly concurrency: number
  /** Whether the traffic budget allows a request. */
  readonly mayRead: (subject: Subject) => boolean
  /** A small lag that is younger than this is not checked for transaction markers. */
  readonly markersAfterMs: number
}

export class UnreadRecords {
  readonly #offsets: ClusterOffsets

  constructor(offsets: ClusterOffsets) {
    this.#offsets = offsets
  }

  /** `groups` has the most important ones first. */
  async readTimestamps(request: ReadOptions<TrackedGroup> & { readonly groups: readonly TrackedGroup[] }): Promise<void> {
    const backlogs: (TrackedBacklog & { readonly group: TrackedGroup; readonly isDated: boolean })[] = []
    for (const group of request.groups.filter(request.mayRead)) {
      const open = this.#listBacklogs(group).filter(it => planLookup(it, request) !== undefined || needsFetch(it, request))
      group.needsTimestamps = open.length > 0
      if (backlogs.push(...open.slice(0, backlogsMax - backlogs.length)) === backlogsMax) break
    }
    const undatedFirst = backlogs.toSorted((a, b) => Number(a.isDated) - Number(b.isDated))
    const fetched = await dateBacklogs(undatedFirst, { ...request, mayRead: it => request.mayRead(it.group) })
    const newlyDated = backlogs.filter(it => !it.isDated && it.history.measureTimeLag(it, request.atMs).lagMs !== null)
    // A time lag is only computed when its group is sampled.
    for (const { group } of [...fetched, ...newlyDated]) group.needsSampleForLagAge = true
  }

  #listBacklogs(group: TrackedGroup) {
    const { lags, committedPerSecond } = group.lag.now
    const lagging = lags.list().filter(it => it.isBehind)
    const consumedSoon = ((committedPerSecond ?? 0) * aheadSeconds) / lagging.length
    const mayMove = consumedSoon > 0 || group.state !== 'Empty'
    return lagging.flatMap(({ topic, partition, offset, removed, endOffset, lag, lagMs }) => {
      const history = this.#offsets.topics.get(topic)?.history
      if (history === undefined || endOffset === null) return []
      const offsetsAhead = mayMove ? Math.max(consumedSoon, (lag ?? 0) * aheadPerLag) : 0
      return { group, topic, partition, offset: offset + removed, endOffset, history, offsetsAhead, isDated: lagMs !== null }
    })
  }
}

/** Stores what it learns in each backlog's `history`, and returns the backlogs in which it has fetched. Never throws. */
async function dateBacklogs<T extends TrackedBacklog>(backlogs: readonly T[], options: ReadOptions<T>): Promise<T[]> {
  let open = backlogs
  for (let round = 0; round < roundsMax && open.length > 0; round++) open = await lookUp(open.filter(options.mayRead), options)
  const toFetch = backlogs.filter(it => options.mayRead(it) && needsFetch(it, options)).slice(0, fetchesMax)
  const fetched: T[] = []
  await mapConcurrently(toFetch, options.concurrency, async backlog => {
    if (!options.mayRead(backlog)) return
    // Another group may have been at the same offset.
    if (needsFetch(backlog, options)) await fetchNextRecord(backlog, options)
    fetched.push(backlog)
  })
  return fetched
}

function planLookup(
  backlog: TrackedBacklog,
  { atMs }: ReadOptions<never>,
  offsetsAhead = backlog.offsetsAhead,
): number | undefined {
  const { history, partition, endOffset } = backlog
  const offset = history.skipMarkers(backlog)
  if (endOffset - offset <= likelyMarkersMax || history.appendedAtMs(partition, offset) !== undefined) return undefined
  const times = history.ensureRecordTimes(partition)
  const isEndKnown = history.findLastEnd(partition).offset >= endOffset
  if (!isEndKnown || times.nextLookupAtMs > atMs) return undefined
  return times.planLookup(offset, Math.min(offset + offsetsAhead, endOffset - 1), history.findSeenAtMs(partition, offset) ?? atMs)
}

/** Sends one round of lookups, and returns the backlogs that may need another. */
async function lookUp<T extends TrackedBacklog>(backlogs: readonly T[], options: ReadOptions<never>): Promise<T[]> {
  const open: T[] = []
  const queries = []
  const queriedTimes = new Map<RecordTimes, readonly number[]>()
  for (const backlog of backlogs) {
    const timestampMs = planLookup(backlog, options)
    if (timestampMs === undefined) continue
    open.push(backlog)
    const { topic, partition, history } = backlog
    const times = history.ensureRecordTimes(partition)
    const others = queriedTimes.get(times) ?? []
    if (queries.length === lookupsPerRound || others.length === lookupsPerPartition || others.includes(timestampMs)) continue
    queriedTimes.set(times, [...others, timestampMs])
    queries.push({ topic, partition, timestampMs, times, end: history.findLastEnd(partition) })
  }
  const results = queries.length === 0 ? [] : await options.probe.offsetsByTime(queries, options.signal).catch(() => [])
  for (const [index, { timestampMs: queriedMs, times, end }] of queries.entries()) {
    // If no record is that new, the next one that is appended will be.
    const found = results[index] === null ? { offset: end.offset, timestampMs: Math.max(queriedMs, end.atMs) } : results[index]
    if (found && found.timestampMs >= queriedMs) times.addAnchor({ queriedMs, ...found, isEnd: results[index] === null })
    else times.nextLookupAtMs = options.atMs + lookupRetryMs
  }
  return open
}

function needsFetch(backlog: TrackedBacklog, options: ReadOptions<never>): boolean {
  const { history, partition, endOffset, offsetsAhead } = backlog
  const { isBehind, lagMs } = history.measureTimeLag(backlog, options.atMs)
  const offset = history.skipMarkers(backlog)
  const mayBeOnlyMarkers = endOffset - offset <= markersMax && (lagMs ?? 0) >= options.markersAfterMs
  if (!isBehind || (!mayBeOnlyMarkers && history.appendedAtMs(partition, offset) !== undefined)) return false
  const times = history.ensureRecordTimes(partition)
  if (times.findFetched(offset) !== undefined || times.nextFetchAtMs > options.atMs) return false
  if (lagMs === null) return planLookup(backlog, options, 0) === undefined
  return mayBeOnlyMarkers || times.isDoubtful(offset, endOffset - offset, offsetsAhead > 0)
}

async function fetchNextRecord(backlog: TrackedBacklog, { probe, signal, atMs }: ReadOptions<never>): Promise<void> {
  const { history, topic, partition, endOffset } = backlog
  const offset = history.skipMarkers(backlog)
  const times = history.ensureRecordTimes(partition)
  try {
    const time = await probe.timeOfNext({ topic, partition, offset, endOffset }, signal)
    if (time === 'no record') times.addFetched(offset, { kind: 'only-markers', untilOffset: endOffset })
    else times.addFetched(offset, time === null ? { kind: 'unknown' } : { kind: 'record', timestampMs: time })
  } catch (error) {
    if (error instanceof BudgetExhausted) times.nextFetchAtMs = atMs + fetchRetryMs
    else times.addFetched(offset, { kind: 'unknown' })
  }
}
