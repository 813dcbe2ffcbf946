// A "tail" is the live view of a topic: it follows the end of every partition, and streams the new records that match a filter.
// `followTopic` fetches in the background and adds the matches to a shared state. Every 100 ms, `tail` takes them out and yields one item.
// A `Cut` is a list with one offset per partition. A "gap" is a note that some records are not shown, and "coverage" is the list of gaps.
// Example: 5,000 records arrive within one interval, and the limit is 100 → an item with 100 rows, `seen: 5000` and a gap for the others.
import { setMaxListeners } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { replacementOf } from '../../../broker-core/client/connections/cluster-guard.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TailBatches } from '../../../broker-core/client/reading/topic-tail.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { createGap, formatPartitions, type Gap, listGaps } from '../../contract/coverage.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { Cut, RecordRow } from '../../contract/views/records.ts'
import type { TailItem } from '../../contract/views/search.ts'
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
  /** The offsets at which an earlier tail stopped, or null to start with new records. */
  readonly from?: Cut | null
}

/**
 * Emits new records as they arrive. If there are too many to show, the others are only counted; `records.page` can still read them, between
 * the offsets of two items. Only the rows of the next item are kept in memory.
 */
export async function* tail(context: TailContext): AsyncGenerator<TailItem, void> {
  const { client, request, signal, decoding, from = null } = context
  const search = createSearch({ ...request, start: { kind: 'oldest' }, untilMs: null }, context, keyAndValue)
  const columns = rowColumns(request, decoding)
  const reader = new TopicReader(client, request)
  const start = await reader.resolveStart({ partitions: request.partitions, start: { kind: 'newest' }, signal })
  const partitions = start.partitions.map(it => it.partition)
  // A partition whose end offset could not be listed is still followed, so that failure is no lasting gap.
  for (const partition of partitions) reader.ignoreFailedLookup(partition)
  // Partitions that were added since the earlier tail stopped are read from their beginning.
  const startOffsets = from === null ? start.anchor : partitions.map((_, index) => from[index] ?? 0)
  // These partitions have no known end offset yet, so they start wherever their log ends when the leader responds.
  const latePartitions = from === null ? [...start.unreadable.keys()] : []
  // `followTopic` removes a partition from this set when its leader first responds.
  const unstartedPartitions = new Set(latePartitions)
  yield { kind: 'ready', partitions, from: startOffsets }
  let previous: Pick<TailSnapshot, 'partitions' | 'next'> = { partitions, next: startOffsets }
  const rowsPerItemMax = Math.max(1, Math.ceil((request.rowsPerSecondMax * sendIntervalMs) / 1_000))
  const state = newTailState(partitions, startOffsets, rowsPerItemMax)
  const stop = new AbortController()
  const tailSignal = AbortSignal.any([signal, stop.signal])
  // Every request adds a listener. This disables Node's warning about a leak.
  setMaxListeners(0, tailSignal)
  const fatalErrors: unknown[] = []
  followTopic({
    reader,
    search,
    state,
    unstarted: unstartedPartitions,
    newPartitions: request.partitions === null,
    signal: tailSignal,
  }).catch((error: unknown) => {
    fatalErrors.push(error)
    state.failed(error)
  })
  // More records can always arrive.
  const isDone = false
  let notShownCount = 0
  let sentNotices = ''
  try {
    while (!signal.aborted) {
      await state.changed(signal)
      if (fatalErrors.length > 0) throw fatalErrors[0]
      const failure = state.takeFailure()
      if (failure !== undefined) yield failure
      const snapshot = state.take()
      if (snapshot.partitions.length > previous.partitions.length)
        yield {
          kind: 'ready',
          partitions: snapshot.partitions,
          from: snapshot.partitions.map((_, index) => previous.next[index] ?? 0),
        }
      previous = snapshot
      // `settled` are earlier records whose transaction has ended since.
      const { shown: shownRecords, settled, seen, seenTotal, next, heldBytes } = snapshot
      notShownCount += seen - shownRecords.length
      const startedLate = latePartitions.filter(partition => !unstartedPartitions.has(partition))
      const coverage = reader.coverage(search.gaps(), describeLimits(notShownCount, startedLate))
      const hints = search.explain(isDone)
      // Even without new rows, an item is sent if a gap or a hint has changed.
      const notices = [
        ...listGaps(coverage),
        ...listHintMessages(hints.explanation),
        ...hints.explanation.terms.map(formatTermShare),
      ].join()
      if (seen > 0 || settled.length > 0 || notices !== sentNotices) {
        sentNotices = notices
        if (shownRecords.length > 0) await decoding.loadUsualFormats()
        const rows = shownRecords.map(({ partition, record }) => recordRow(partition, record, decoding, columns)).sort(byTime)
        yield { kind: 'rows', rows, seen, seenTotal, next, heldBytes, settled, coverage, ...hints }
      }
      await setTimeout(sendIntervalMs)
    }
  } finally {
    stop.abort()
    client.closeConnections(state.connectionName)
  }
}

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
