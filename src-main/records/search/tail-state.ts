// What a tail has received from one topic. The fetch loops add the matches, and at intervals the oldest of them are taken for an item.
import type { OffsetRange, SettledRecord } from '../../contract/views/search.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { MergedRecord } from '../reading/merge.ts'
import type { TailQueue } from './tail-queue.ts'

/** Limits the remembered records of open transactions. The UI keeps no more rows than this. */
const openRecordsMax = 10_000

/** What a tail has received, but not sent yet. */
export interface TailState {
  /** Adds a partition's new matches, and advances its position. */
  arrived(partition: number, records: readonly LogRecord[], nextOffset: number, highWatermark: number): void
  /** Called for the marker that ends a producer's transaction. `transaction` is null if it was committed. */
  ended(partition: number, producerId: number, transaction: 'aborted' | null): void
  /** Removes and returns the content of the next item. */
  take(rowsMax?: number): TailSnapshot
}

interface TailSnapshot {
  readonly shown: readonly MergedRecord[]
  /** The offsets of the matches between the previous snapshot and `shown`. */
  readonly skipped: readonly OffsetRange[]
  /** Records of earlier snapshots whose transaction has now been committed or aborted. */
  readonly settled: readonly SettledRecord[]
  /** The number of shown and skipped matches. */
  readonly seen: number
  /** The partitions that have advanced since the start. */
  readonly partitions: readonly number[]
  /** Where another tail would continue after this snapshot, in the order of `partitions`. */
  readonly next: readonly number[]
  /** The size of the `shown` records, and of those still waiting. */
  readonly heldBytes: number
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

export function newTailState(queue: TailQueue): TailState {
  const nextOffsets = new Map<number, number>()
  /** The records that were shown while their transaction was open. */
  let openRecords: OpenRecord[] = []
  let settled: SettledRecord[] = []
  return {
    arrived(partition, records, nextOffset, highWatermark) {
      nextOffsets.set(partition, nextOffset)
      queue.add(partition, records, Math.max(0, highWatermark - nextOffset))
    },
    ended(partition, producerId, transaction) {
      const isInEndedTransaction = (it: OpenRecord) => it.partition === partition && it.producerId === producerId
      for (const { offset } of openRecords.filter(isInEndedTransaction)) settled.push({ partition, offset, transaction })
      openRecords = openRecords.filter(it => !isInEndedTransaction(it))
      // Records that have not been taken yet get the outcome directly.
      for (const queued of queue.records) {
        const { record } = queued
        if (record.transaction === 'open' && queued.partition === partition && record.batch?.producerId === producerId)
          queued.record = { ...record, transaction }
      }
    },
    take(rowsMax) {
      const taken = queue.take(rowsMax)
      openRecords = [...openRecords, ...listOpenRecords(taken.shown)].slice(-openRecordsMax)
      // If this worker crashes, the next one must fetch the waiting records again.
      const next = new Map(nextOffsets)
      for (const { partition, record } of queue.records) next.set(partition, Math.min(record.offset, next.get(partition) ?? 0))
      const snapshot = { ...taken, settled, partitions: [...next.keys()], next: [...next.values()] }
      settled = []
      return snapshot
    },
  }
}
