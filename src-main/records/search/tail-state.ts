// A tail follows a topic live. A background task fetches new records and adds the matches to this state. At intervals, the caller takes
// what has accumulated and sends it to the UI as one item. If many records arrive in between, only the newest are shown.
import { toFailure } from '../../base/failures.ts'
import type { SettledRecord, TailItem } from '../../contract/views/search.ts'
import { sizeOf, type LogRecord } from '../../formats/log-record.ts'
import type { MergedRecord } from '../reading/merge.ts'

/** Limits the records that wait to be shown. The newest one is always kept. */
const heldBytesMax = 67_108_864
/** Limits the remembered records of open transactions. The UI keeps no more rows than this. */
const openRecordsMax = 10_000
/** How often `changed` resolves while nothing arrives, so that the caller notices a partition that has gone silent. */
const idleCheckMs = 1_000

/** What a tail has received since its last item. */
export interface TailState {
  /** Each tail uses its own connection, because a long-polling fetch delays all later requests on the same connection. */
  readonly connectionName: string
  /** The next offset to fetch in each partition. */
  positions(): readonly { readonly partition: number; readonly offset: number }[]
  /** Called when the topic was deleted, so that a recreated topic is read from the beginning. */
  restart(): void
  /** Adds a partition's new matches, and advances its position. The partition may have been added since the start. */
  arrived(partition: number, records: readonly LogRecord[], nextOffset: number, matchCount: number): void
  /** Called for the marker that ends a producer's transaction. `transaction` is null if it was committed. */
  ended(partition: number, producerId: number, transaction: 'aborted' | null): void
  failed(error: unknown): void
  /** Resolves when there is something to take, or at the latest after `idleCheckMs`. */
  changed(signal: AbortSignal): Promise<void>
  /** Returns what has accumulated, and clears it. */
  take(): TailSnapshot
  takeFailure(): TailItem | undefined
}

export interface TailSnapshot {
  /** The newest matches since the previous snapshot. */
  readonly shown: readonly MergedRecord[]
  /** Records of earlier snapshots whose transaction has now been committed or aborted. */
  readonly settled: readonly SettledRecord[]
  /** The number of matches since the previous snapshot, shown or not. `seenTotal` counts from the start. */
  readonly seen: number
  readonly seenTotal: number
  readonly partitions: readonly number[]
  /** The next offset of each partition, in the order of `partitions`. */
  readonly next: readonly number[]
  /** The size of the `shown` records. */
  readonly heldBytes: number
}

let tailCount = 0

/** Copies the record's bytes, so that the whole response that contained them can be freed. */
const detachRecord = (record: LogRecord): LogRecord => ({
  ...record,
  key: copyOf(record.key),
  value: copyOf(record.value),
  headers: record.headers.map(({ name, value }) => ({ name, value: copyOf(value) })),
})

const copyOf = (bytes: Uint8Array | null): Uint8Array | null => (bytes === null ? null : Uint8Array.from(bytes))

/** Returns the newest records that fit into `bytesMax`, but at least one. */
function keepNewestWithin(arrived: readonly MergedRecord[], bytesMax: number): MergedRecord[] {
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

/** Returns the records whose transaction is still open. */
const listOpenRecords = (records: readonly MergedRecord[]): OpenRecord[] =>
  records.flatMap(({ partition, record: { offset, transaction, batch } }) =>
    transaction === 'open' ? [{ partition, offset, producerId: batch?.producerId }] : [],
  )

export function newTailState(partitions: readonly number[], startOffsets: readonly number[], shownMax: number): TailState {
  const nextOffsets = new Map(partitions.map((partition, index) => [partition, startOffsets[index] ?? 0]))
  let shown: MergedRecord[] = []
  /** The records that were shown while their transaction was open. */
  let openRecords: OpenRecord[] = []
  let settled: SettledRecord[] = []
  let seen = 0
  let seenTotal = 0
  let failure: TailItem | undefined
  /** Resolves the pending call of `changed`. */
  let wake = () => {}
  tailCount += 1
  return {
    connectionName: `tail-${tailCount}`,
    positions: () => [...nextOffsets].map(([partition, offset]) => ({ partition, offset })),
    restart() {
      for (const partition of nextOffsets.keys()) nextOffsets.set(partition, 0)
    },
    arrived(partition, records, nextOffset, matchCount) {
      nextOffsets.set(partition, nextOffset)
      seen += matchCount
      seenTotal += matchCount
      for (const record of records.slice(-shownMax)) shown.push({ partition, record: detachRecord(record) })
      if (shown.length > shownMax) shown = shown.slice(-shownMax)
      shown = keepNewestWithin(shown, heldBytesMax)
      if (matchCount > 0) wake()
    },
    ended(partition, producerId, transaction) {
      const isInEndedTransaction = (it: OpenRecord) => it.partition === partition && it.producerId === producerId
      for (const { offset } of openRecords.filter(isInEndedTransaction)) settled.push({ partition, offset, transaction })
      openRecords = openRecords.filter(it => !isInEndedTransaction(it))
      // Records that have not been taken yet get the outcome directly.
      const isAffected = (it: MergedRecord) => listOpenRecords([it]).some(isInEndedTransaction)
      shown = shown.map(it => (isAffected(it) ? { partition, record: { ...it.record, transaction } } : it))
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
      openRecords = [...openRecords, ...listOpenRecords(shown)].slice(-openRecordsMax)
      const position = { partitions: [...nextOffsets.keys()], next: [...nextOffsets.values()] }
      const taken = { shown, settled, seen, seenTotal, ...position, heldBytes }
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
