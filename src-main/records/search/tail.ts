import { setMaxListeners } from 'node:events'
import { setImmediate, setTimeout } from 'node:timers/promises'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { Cut, RecordRow } from '../../contract/views/records.ts'
import type { TailItem } from '../../contract/views/search.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { badInput, toFailure } from '../../base/failures.ts'
import { sizeOf, type LogRecord } from '../../formats/log-record.ts'
import { recordRow } from '../messages/record-row.ts'
import { rowColumns } from '../messages/row-columns.ts'
import type { MergedRecord } from '../reading/merge.ts'
import { resolvePartitions, resolveStart } from '../reading/start-offsets.ts'
import { recordFilter, type RecordFilter } from './record-filter.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { replacementOf } from '../../../broker-core/client/connections/cluster-guard.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { tailPartitions, type TailBatches } from '../../../broker-core/client/reading/topic-tail.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { recordsOfBatch } from '../reading/batch-records.ts'
import { toIsolationLevel } from '../reading/partition-source.ts'

const sendIntervalMs = 100
/** Limits the records that wait to be shown. The newest one is always kept. */
const heldBytesMax = 67_108_864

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
export async function* tail({ client, request, signal, decoding, from = null }: TailContext): AsyncGenerator<TailItem, void> {
  if (request.filter?.kind === 'javascript')
    throw badInput('JavaScript filters do not work in the live view: search the topic instead')
  const filter = request.filter === null ? undefined : recordFilter(request.filter, decoding)
  const columns = rowColumns(request, decoding)
  const topic = await client.topic(request.topic, { signal })
  const partitions = resolvePartitions(request.partitions, topic.partitions.length)
  const start = await resolveStart(client, { ...request, partitions, start: { kind: 'newest' }, signal })
  // Partitions that were added after an earlier worker was lost are read from their beginning.
  const anchor = from === null ? start.anchor : partitions.map((_, index) => from[index] ?? 0)
  yield { kind: 'ready', partitions, from: anchor }
  let known: Pick<TailSnapshot, 'partitions' | 'next'> = { partitions, next: anchor }
  const state = newTailState(partitions, anchor, Math.max(1, Math.ceil((request.rowsPerSecondMax * sendIntervalMs) / 1_000)))
  const stop = new AbortController()
  const both = AbortSignal.any([signal, stop.signal])
  setMaxListeners(0, both)
  const fatalErrors: unknown[] = []
  followTopic({ client, request, filter, state, signal: both }).catch((error: unknown) => {
    fatalErrors.push(error)
    state.failed(error)
  })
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
      if (taken.seen > 0) {
        await decoding.prepare(taken.shown.flatMap(({ record }) => (record.damage === undefined ? [record] : [])))
        const rows = taken.shown.map(({ partition, record }) => recordRow(partition, record, decoding, columns)).sort(byTime)
        yield { kind: 'rows', rows, seen: taken.seen, seenTotal: taken.seenTotal, next: taken.next, heldBytes: taken.heldBytes }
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

export interface TailState {
  /** Each tail uses its own connection, because a long-polling fetch delays all later requests on the same connection. */
  readonly connectionName: string
  positions(): readonly { readonly partition: number; readonly offset: number }[]
  /** Called when the topic was deleted, so that a recreated topic is read from the beginning. */
  restart(): void
  /** The partition may have been added since the start. */
  arrived(partition: number, records: readonly LogRecord[], next: number, seen: number): void
  failed(error: unknown): void
  changed(signal: AbortSignal): Promise<void>
  take(): TailSnapshot
  takeFailure(): TailItem | undefined
}

interface TailSnapshot {
  readonly shown: readonly MergedRecord[]
  readonly seen: number
  readonly seenTotal: number
  readonly partitions: readonly number[]
  /** The next offset of each partition, in the order of `partitions`. */
  readonly next: readonly number[]
  readonly heldBytes: number
}

let tails = 0

/** Copies the record's bytes, so that the whole response that contained them can be freed. */
const detachRecord = (record: LogRecord): LogRecord => ({
  ...record,
  key: copyOf(record.key),
  value: copyOf(record.value),
  headers: record.headers.map(({ name, value }) => ({ name, value: copyOf(value) })),
})

const copyOf = (bytes: Uint8Array | null): Uint8Array | null => (bytes === null ? null : Uint8Array.from(bytes))

/** Returns the newest records that fit into `bytesMax`, but at least one. */
function lastWithin(arrived: readonly MergedRecord[], bytesMax: number): MergedRecord[] {
  let from = arrived.length
  for (let bytes = 0; from > 0; from -= 1) {
    bytes += sizeOf((arrived[from - 1] as MergedRecord).record)
    if (bytes > bytesMax && from < arrived.length) break
  }
  return arrived.slice(from)
}

export function newTailState(chosen: readonly number[], anchor: readonly number[], shownMax: number): TailState {
  const next = new Map(chosen.map((partition, index) => [partition, anchor[index] ?? 0]))
  let shown: MergedRecord[] = []
  let seen = 0
  let seenTotal = 0
  let failure: TailItem | undefined
  let wake = () => {}
  tails += 1
  return {
    connectionName: `tail-${tails}`,
    positions: () => [...next].map(([partition, offset]) => ({ partition, offset })),
    restart() {
      for (const partition of next.keys()) next.set(partition, 0)
    },
    arrived(partition, records, nextOffset, count) {
      next.set(partition, nextOffset)
      seen += count
      seenTotal += count
      for (const record of records.slice(-shownMax)) shown.push({ partition, record: detachRecord(record) })
      if (shown.length > shownMax) shown = shown.slice(-shownMax)
      shown = lastWithin(shown, heldBytesMax)
      if (count > 0) wake()
    },
    failed(error) {
      const { message, retriable } = toFailure(error)
      failure = { kind: 'failure', message, retriable: retriable ?? false }
      wake()
    },
    changed: signal =>
      new Promise(resolve => {
        if (seen > 0 || failure !== undefined || signal.aborted) return resolve()
        wake = done
        signal.addEventListener('abort', done, { once: true })
        function done() {
          signal.removeEventListener('abort', done)
          resolve()
        }
      }),
    take() {
      const heldBytes = shown.reduce((sum, { record }) => sum + sizeOf(record), 0)
      const taken = { shown, seen, seenTotal, partitions: [...next.keys()], next: [...next.values()], heldBytes }
      shown = []
      seen = 0
      return taken
    },
    takeFailure() {
      const taken = failure
      failure = undefined
      return taken
    },
  }
}

const retryDelayMs = 1_000

interface FollowContext {
  readonly client: KafkaClient
  readonly request: TailRequest
  readonly filter: RecordFilter | undefined
  readonly state: TailState
  readonly signal: AbortSignal
}

/**
 * Adds new records to the state until the signal aborts. If the topic is deleted, waits until it exists again and reads it from the
 * beginning. Rejects if the cluster is replaced, because this client will never reach the new one.
 */
export async function followTopic(context: FollowContext): Promise<void> {
  const { client, request, state, signal } = context
  while (!signal.aborted) {
    const positions = state.positions().map(({ partition, offset }) => ({ topic: request.topic, partition, offset }))
    const options = {
      positions,
      isolation: toIsolationLevel(request.isolation),
      connectionName: state.connectionName,
      signal,
      newPartitions: request.partitions === null,
    }
    try {
      await tailPartitions(
        client,
        options,
        batches => receive(context, batches),
        error => state.failed(error),
      )
    } catch (error) {
      if (signal.aborted) return
      if (replacementOf(error) !== undefined) throw error
      state.failed(error)
      if (error instanceof KafkaClientError && goneErrors.has(error.code)) state.restart()
    }
    await setTimeout(retryDelayMs, undefined, { signal }).catch(() => undefined)
  }
}

const goneErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'])

async function receive({ client, request, filter, state }: FollowContext, arrived: TailBatches): Promise<void> {
  const { partition, batches, fromOffset } = arrived
  const reading = { compression: client.env.compression, from: fromOffset }
  for (const batch of batches) {
    const next = batch.lastOffset + 1
    state.arrived(partition, [], next, 0)
    if (!isDamaged(batch)) {
      if (batchIsControl(batch.bytes, 0) || (request.isolation === 'read-committed' && batch.outcome === 'aborted')) continue
    }
    for (const records of recordsOfBatch(batch, reading)) {
      const requested = records.filter(record => isWanted(filter, partition, record))
      state.arrived(partition, requested, next, requested.length)
      // A batch may have millions of records, so yield to the event loop in between.
      if (records.length > recordsAtOnce) await setImmediate()
    }
  }
}

const recordsAtOnce = 10_000

/** Damaged records always pass, because they may hide a match. */
function isWanted(filter: RecordFilter | undefined, partition: number, record: LogRecord): boolean {
  try {
    return filter === undefined || record.damage !== undefined || filter.matches(partition, record)
  } catch {
    // The record cannot be decoded as the filter requires, so it does not match.
    return false
  }
}
