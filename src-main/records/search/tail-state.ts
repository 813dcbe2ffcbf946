import { toFailure } from '../../base/failures.ts'
import type { SettledRecord, TailItem } from '../../contract/views/search.ts'
import { sizeOf, type LogRecord } from '../../formats/log-record.ts'
import type { MergedRecord } from '../reading/merge.ts'

/** Limits the records that wait to be shown. The newest one is always kept. */
const heldBytesMax = 67_108_864
/** As many as a live view keeps. */
const openRecordsMax = 10_000
/** How often `changed` resolves while nothing arrives, so that the caller notices a partition that has gone silent. */
const idleCheckMs = 1_000

/** What a tail has received since its last item. */
export interface TailState {
  /** Each tail uses its own connection, because a long-polling fetch delays all later requests on the same connection. */
  readonly connectionName: string
  positions(): readonly { readonly partition: number; readonly offset: number }[]
  /** Called when the topic was deleted, so that a recreated topic is read from the beginning. */
  restart(): void
  /** The partition may have been added since the start. */
  arrived(partition: number, records: readonly LogRecord[], next: number, seen: number): void
  /** Called for the marker that ends a producer's transaction. */
  ended(partition: number, producerId: number, transaction: 'aborted' | null): void
  failed(error: unknown): void
  changed(signal: AbortSignal): Promise<void>
  take(): TailSnapshot
  takeFailure(): TailItem | undefined
}

export interface TailSnapshot {
  readonly shown: readonly MergedRecord[]
  readonly settled: readonly SettledRecord[]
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

interface OpenRecord {
  readonly partition: number
  readonly offset: number
  readonly producerId: number | undefined
}

const listOpen = (records: readonly MergedRecord[]): OpenRecord[] =>
  records.flatMap(({ partition, record: { offset, transaction, batch } }) =>
    transaction === 'open' ? [{ partition, offset, producerId: batch?.producerId }] : [],
  )

export function newTailState(chosen: readonly number[], anchor: readonly number[], shownMax: number): TailState {
  const next = new Map(chosen.map((partition, index) => [partition, anchor[index] ?? 0]))
  let shown: MergedRecord[] = []
  /** The records that were shown while their transaction was open. */
  let open: OpenRecord[] = []
  let settled: SettledRecord[] = []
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
    ended(partition, producerId, transaction) {
      const isOwn = (it: OpenRecord) => it.partition === partition && it.producerId === producerId
      for (const { offset } of open.filter(isOwn)) settled.push({ partition, offset, transaction })
      open = open.filter(it => !isOwn(it))
      shown = shown.map(it => (listOpen([it]).some(isOwn) ? { partition, record: { ...it.record, transaction } } : it))
      if (settled.length > 0) wake()
    },
    failed(error) {
      const { message, retriable } = toFailure(error)
      failure = { kind: 'failure', message, retriable: retriable ?? false }
      wake()
    },
    changed: signal =>
      new Promise(resolve => {
        if (seen > 0 || settled.length > 0 || failure !== undefined || signal.aborted) return resolve()
        wake = done
        const timer = setTimeout(done, idleCheckMs)
        signal.addEventListener('abort', done, { once: true })
        function done() {
          clearTimeout(timer)
          signal.removeEventListener('abort', done)
          resolve()
        }
      }),
    take() {
      const heldBytes = shown.reduce((sum, { record }) => sum + sizeOf(record), 0)
      open = [...open, ...listOpen(shown)].slice(-openRecordsMax)
      const taken = { shown, settled, seen, seenTotal, partitions: [...next.keys()], next: [...next.values()], heldBytes }
      shown = []
      settled = []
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
