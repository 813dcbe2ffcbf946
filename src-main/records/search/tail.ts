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
  for (const partition of partitions) reader.ignoreFailedLookup(partition)
  // Partitions that were added after an earlier worker was lost are read from their beginning.
  const anchor = from === null ? start.anchor : partitions.map((_, index) => from[index] ?? 0)
  // These partitions have no known end offset yet, so they start wherever their log ends when the leader responds.
  const late = from === null ? [...start.unreadable.keys()] : []
  const unstarted = new Set(late)
  yield { kind: 'ready', partitions, from: anchor }
  let known: Pick<TailSnapshot, 'partitions' | 'next'> = { partitions, next: anchor }
  const rowsPerItemMax = Math.max(1, Math.ceil((request.rowsPerSecondMax * sendIntervalMs) / 1_000))
  const state = newTailState(partitions, anchor, rowsPerItemMax)
  const stop = new AbortController()
  const both = AbortSignal.any([signal, stop.signal])
  setMaxListeners(0, both)
  const fatalErrors: unknown[] = []
  followTopic({ reader, search, state, unstarted, newPartitions: request.partitions === null, signal: both }).catch(
    (error: unknown) => {
      fatalErrors.push(error)
      state.failed(error)
    },
  )
  let notShown = 0
  let sentNotices = ''
  try {
    while (!signal.aborted) {
      await state.changed(signal)
      if (fatalErrors.length > 0) throw fatalErrors[0]
      const failure = state.takeFailure()
      if (failure !== undefined) yield failure
      const taken = state.take()
      if (taken.partitions.length > known.partitions.length)
        yield { kind: 'ready', partitions: taken.partitions, from: taken.partitions.map((_, index) => known.next[index] ?? 0) }
      known = taken
      const { shown, settled, seen, seenTotal, next, heldBytes } = taken
      notShown += seen - shown.length
      const started = late.filter(partition => !unstarted.has(partition))
      const coverage = reader.coverage(search.gaps(), describeLimits(notShown, started))
      const hints = search.explain(false)
      // Even without new rows, an item is sent if a gap or a hint has changed.
      const notices = [
        ...listGaps(coverage),
        ...listHintMessages(hints.explanation),
        ...hints.explanation.terms.map(formatTermShare),
      ].join()
      if (seen > 0 || settled.length > 0 || notices !== sentNotices) {
        sentNotices = notices
        if (shown.length > 0) await decoding.loadUsualFormats()
        const rows = shown.map(({ partition, record }) => recordRow(partition, record, decoding, columns)).sort(byTime)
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

/** `late` are the partitions that became readable only after the tail had started. */
function describeLimits(notShown: number, late: readonly number[]): Gap[] {
  const tooFast = `${plural(notShown, 'record')} arrived too fast to be shown`
  const unread = `records that arrived in ${formatPartitions(late)} before the leader responded are not shown`
  return [
    ...(notShown === 0 ? [] : [createGap('limit', { records: notShown, detail: tooFast })]),
    ...(late.length === 0 ? [] : [createGap('limit', { partitions: late, detail: unread })]),
  ]
}

const retryDelayMs = 1_000

interface FollowContext {
  readonly reader: TopicReader
  readonly search: RecordSearch
  readonly state: TailState
  /** The partitions whose end offset is still unknown. Each is removed with its first response. */
  readonly unstarted: Set<number>
  readonly newPartitions: boolean
  readonly signal: AbortSignal
}

/**
 * Adds new records to the state until the signal aborts. If the topic is deleted, waits until it exists again and reads it from the
 * beginning. Rejects if the cluster is replaced, because this client will never reach the new one.
 */
export async function followTopic(context: FollowContext): Promise<void> {
  const { reader, state, unstarted, newPartitions, signal } = context
  while (!signal.aborted) {
    const positions = state.positions().map(it => ({ ...it, startsAtEnd: unstarted.has(it.partition) }))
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
      if (error instanceof KafkaClientError && goneErrors.has(error.code)) {
        state.restart()
        unstarted.clear()
      }
    }
    await setTimeout(retryDelayMs, undefined, { signal }).catch(() => undefined)
  }
}

const goneErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'])

async function receive({ search, state, unstarted }: FollowContext, arrived: TailBatches): Promise<void> {
  const { partition, batches, fromOffset: from } = arrived
  unstarted.delete(partition)
  search.filter.refreshFormats()
  let next = from
  const found: LogRecord[] = []
  const flush = () => {
    state.arrived(partition, found, next, found.length)
    found.length = 0
    return true
  }
  await search.read(
    { partition, from, to: Number.POSITIVE_INFINITY, batches, bytes: 0 },
    {
      found(record) {
        found.push(record)
        next = endOf(record)
      },
      marker: ({ header, outcome }) => state.ended(partition, header.producerId, outcome === 'aborted' ? 'aborted' : null),
      flush,
    },
  )
  next = (batches.at(-1)?.lastOffset ?? from - 1) + 1
  flush()
}
