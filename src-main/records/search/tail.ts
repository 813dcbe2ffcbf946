// A "tail" is the live view of a topic: it follows the end of every partition, and streams the new records that match a filter.
// `followTopic` fetches in the background and adds the matches to a shared state. Every 100 ms, `tail` takes them out and yields one item.
// Example: 5,000 records arrive within one interval, and the limit is 100 → an item with 100 rows, `seen: 5000` and a gap for the others.
import { setMaxListeners } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { replacementOf } from '../../../broker-core/client/connections/cluster-guard.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TailBatches } from '../../../broker-core/client/reading/topic-tail.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { type Coverage, createGap, formatPartitions, type Gap, listGaps } from '../../contract/coverage.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { Cut, RecordRow } from '../../contract/views/records.ts'
import type { Explained, TailItem } from '../../contract/views/search.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { endOf, type LogRecord } from '../../formats/log-record.ts'
import { recordRow } from '../messages/record-row.ts'
import { rowColumns } from '../messages/row-columns.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { TopicReader } from '../reading/topic-reader.ts'
import type { RecordSearch } from './record-search.ts'
import { formatTermShare, listHintMessages } from '../../shared/query/explanation.ts'
import { createSearch } from './record-selection.ts'
import { newTailState, type TailSnapshot, type TailState } from './tail-state.ts'

const sendIntervalMs = 100

type TailRequest = ParsedOf<'records.tail'>

export interface TailContext {
  readonly client: KafkaClient
  readonly request: TailRequest
  readonly signal: AbortSignal
  readonly decoding: Decoding
  /** For each partition, the offset at which an earlier tail stopped, or null to start with new records. */
  readonly from?: Cut | null
}

/**
 * Emits new records as they arrive. If there are too many to show, the others are only counted; `records.page` can still read them, between
 * the offsets of two items. Only the rows of the next item are kept in memory.
 */
export async function* tail(context: TailContext): AsyncGenerator<TailItem, void> {
  const { client, request, signal, decoding } = context
  const search = createSearch({ ...request, start: { kind: 'oldest' }, untilMs: null }, context, keyAndValue)
  const columns = rowColumns(request, decoding)
  const reader = new TopicReader(client, request)
  const { partitions, startOffsets, latePartitions } = await resolveTailStart(reader, context)
  const unstartedPartitions = new Set(latePartitions)
  yield { kind: 'ready', partitions, from: startOffsets }
  let previous: TailPosition = { partitions, next: startOffsets }
  const rowsPerItemMax = Math.max(1, Math.ceil((request.rowsPerSecondMax * sendIntervalMs) / 1_000))
  const state = newTailState(partitions, startOffsets, rowsPerItemMax)
  const newPartitions = request.partitions === null
  const follower = followInBackground({ reader, search, state, unstarted: unstartedPartitions, newPartitions, signal })
  // More records can always arrive.
  const isDone = false
  let notShownCount = 0
  let sentNotices = ''
  try {
    while (!signal.aborted) {
      await state.changed(signal)
      follower.throwIfFailed()
      const failure = state.takeFailure()
      if (failure !== undefined) yield failure
      const snapshot = state.take()
      if (snapshot.partitions.length > previous.partitions.length) yield announceNewPartitions(snapshot, previous)
      previous = snapshot
      const { shown: shownRecords, settled: endedTransactionRecords, seen, seenTotal, next, heldBytes } = snapshot
      notShownCount += seen - shownRecords.length
      const startedLate = latePartitions.filter(partition => !unstartedPartitions.has(partition))
      const coverage = reader.coverage(search.gaps(), describeLimits(notShownCount, startedLate))
      const hints = search.explain(isDone)
      const notices = formatNotices(coverage, hints)
      const hasNews = seen > 0 || endedTransactionRecords.length > 0 || notices !== sentNotices
      if (hasNews) {
        sentNotices = notices
        if (shownRecords.length > 0) await decoding.loadUsualFormats()
        const rows = shownRecords.map(({ partition, record }) => recordRow(partition, record, decoding, columns)).sort(byTime)
        yield { kind: 'rows', rows, seen, seenTotal, next, heldBytes, settled: endedTransactionRecords, coverage, ...hints }
      }
      await setTimeout(sendIntervalMs)
    }
  } finally {
    follower.stop()
    client.closeConnections(state.connectionName)
  }
}

interface TailStart {
  readonly partitions: number[]
  readonly startOffsets: Cut
  /** These have no known end offset yet, so they start wherever their log ends when the leader responds. */
  readonly latePartitions: readonly number[]
}

async function resolveTailStart(reader: TopicReader, { request, signal, from = null }: TailContext): Promise<TailStart> {
  const start = await reader.resolveStart({ partitions: request.partitions, start: { kind: 'newest' }, signal })
  const partitions = start.partitions.map(it => it.partition)
  // A partition whose end offset could not be listed is still followed, so the result must not report that failure.
  for (const partition of partitions) reader.ignoreFailedLookup(partition)
  if (from === null) return { partitions, startOffsets: start.anchor, latePartitions: [...start.unreadable.keys()] }
  // Partitions that were added since the earlier tail stopped are read from their beginning.
  return { partitions, startOffsets: partitions.map((_, index) => from[index] ?? 0), latePartitions: [] }
}

/** The partitions that are followed, and the next offset of each. */
type TailPosition = Pick<TailSnapshot, 'partitions' | 'next'>

/** The new partitions start at offset 0, and the others continue where they were. */
const announceNewPartitions = ({ partitions }: TailPosition, previous: TailPosition): TailItem => ({
  kind: 'ready',
  partitions,
  from: partitions.map((_, index) => previous.next[index] ?? 0),
})

/** Joins the warnings and hints that the user sees into one text, to detect when any of them changes. */
const formatNotices = (coverage: Coverage, { explanation }: Explained): string =>
  [...listGaps(coverage), ...listHintMessages(explanation), ...explanation.terms.map(formatTermShare)].join()

const byTime = (a: RecordRow, b: RecordRow): number =>
  a.timestampMs - b.timestampMs || a.partition - b.partition || a.offset - b.offset

/** The partitions in `startedLate` became readable only after the tail had started. */
function describeLimits(notShownCount: number, startedLate: readonly number[]): Gap[] {
  const tooFastText = `${plural(notShownCount, 'record')} arrived too fast to be shown`
  const lateText = `records that arrived in ${formatPartitions(startedLate)} before the leader responded are not shown`
  return [
    ...(notShownCount === 0 ? [] : [createGap('limit', { records: notShownCount, detail: tooFastText })]),
    ...(startedLate.length === 0 ? [] : [createGap('limit', { partitions: startedLate, detail: lateText })]),
  ]
}

const retryDelayMs = 1_000

interface FollowContext {
  readonly reader: TopicReader
  readonly search: RecordSearch
  readonly state: TailState
  /** The partitions whose end offset is still unknown. Each is removed with its first response. */
  readonly unstarted: Set<number>
  /** Whether to follow partitions that are added to the topic later. */
  readonly newPartitions: boolean
  readonly signal: AbortSignal
}

interface Follower {
  /** Throws the error that has ended `followTopic`, if any. */
  throwIfFailed(): void
  stop(): void
}

function followInBackground(context: FollowContext): Follower {
  const controller = new AbortController()
  const signal = AbortSignal.any([context.signal, controller.signal])
  // Every request adds a listener. This disables Node's warning about a leak.
  setMaxListeners(0, signal)
  let fatalFailure: { readonly error: unknown } | undefined
  followTopic({ ...context, signal }).catch((error: unknown) => {
    fatalFailure = { error }
    // This wakes up the loop that waits for the state to change.
    context.state.failed(error)
  })
  return {
    throwIfFailed() {
      if (fatalFailure !== undefined) throw fatalFailure.error
    },
    stop: () => controller.abort(),
  }
}

/**
 * Adds new records to the state until the signal aborts. If the topic is deleted, waits until it exists again and reads it from the
 * beginning. Rejects if the cluster is replaced, because this client will never reach the new one.
 */
export async function followTopic(context: FollowContext): Promise<void> {
  const { reader, state, unstarted: unstartedPartitions, newPartitions, signal } = context
  while (!signal.aborted) {
    const positions = state.positions().map(it => ({ ...it, startsAtEnd: unstartedPartitions.has(it.partition) }))
    try {
      await reader.follow(
        { positions, connectionName: state.connectionName, signal, newPartitions },
        batches => receive(context, batches),
        error => state.failed(error),
      )
    } catch (error) {
      if (signal.aborted) return
      if (replacementOf(error) !== undefined) throw error
      state.failed(error)
      if (error instanceof KafkaClientError && topicDeletedErrors.has(error.code)) {
        state.restart()
        unstartedPartitions.clear()
      }
    }
    await setTimeout(retryDelayMs, undefined, { signal }).catch(() => undefined)
  }
}

const topicDeletedErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'])

/** Searches the batches that have arrived for one partition, and adds the matches to the state. */
async function receive({ search, state, unstarted: unstartedPartitions }: FollowContext, arrived: TailBatches): Promise<void> {
  const { partition, batches, fromOffset: from } = arrived
  unstartedPartitions.delete(partition)
  search.filter.refreshFormats()
  let nextOffset = from
  const matches: LogRecord[] = []
  const flush = () => {
    state.arrived(partition, matches, nextOffset, matches.length)
    matches.length = 0
    // The search continues.
    return true
  }
  await search.read(
    { partition, from, to: Number.POSITIVE_INFINITY, batches, bytes: 0 },
    {
      found(record) {
        matches.push(record)
        nextOffset = endOf(record)
      },
      marker: ({ header, outcome }) => state.ended(partition, header.producerId, outcome === 'aborted' ? 'aborted' : null),
      flush,
    },
  )
  // Advance past the records after the last match too.
  nextOffset = (batches.at(-1)?.lastOffset ?? from - 1) + 1
  flush()
}
