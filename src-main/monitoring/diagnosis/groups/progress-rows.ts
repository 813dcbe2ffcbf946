// Stores the commit history of each partition of a group as rows of numbers, because a group may have 100,000 partitions.
// A "wait" runs from the first sample in which a partition has lag at its committed offset, until the next commit.
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { PartitionRows } from '../../../sampling/groups/partition-rows.ts'

/** How the committed offset of one partition has moved. */
export interface PartitionProgress {
  offset: number
  /** The offset plus the lag. */
  end: number
  isEndKnown: boolean
  /** When records began waiting at the current offset; null if there is no lag. */
  waitingSinceMs: number | null
  /** The end offset when that wait began. */
  endAtWaitStart: number
  /** True if the waiting offset is known to be a record rather than a transaction marker. */
  isRecordConfirmed: boolean
  /** True if the group was found to be unable to consume from this offset. */
  wasBlocked: boolean
  /** How long records waited for each of the last commits. */
  waits: readonly Wait[]
  /** When a commit last advanced the offset. */
  lastCommitMs: number | null
  /** When the end offset last grew. */
  producedMs: number | null
  /** Since when each commit has left records behind that were already waiting at the previous commit; null if the last one did not. */
  backlogSinceMs: number | null
  /** The time of the last commit that left such a backlog. */
  lastBacklogCommitMs: number | null
}

/** The time for which records waited for one commit. */
export interface Wait {
  readonly fromMs: number
  readonly untilMs: number
}

export const noWaits: readonly Wait[] = []

const column = {
  offset: 0,
  end: 1,
  waitingSinceMs: 2,
  endAtWaitStart: 3,
  lastCommitMs: 4,
  producedMs: 5,
  backlogSinceMs: 6,
  lastBacklogCommitMs: 7,
  flags: 8,
} as const
type Column = (typeof column)[keyof typeof column]
const columnCount = Object.keys(column).length
const flag = { isEndKnown: 1, isRecordConfirmed: 2, wasBlocked: 4 } as const

/** The progress of a group's partitions, stored compactly. Reading one returns a copy. */
export class ProgressRows {
  readonly #rows: PartitionRows<Column>
  readonly #waits: (readonly Wait[] | undefined)[] = []

  /** The partitions must be sorted. */
  constructor(partitions: readonly TopicPartition[]) {
    this.#rows = new PartitionRows(partitions, columnCount)
  }

  get size(): number {
    return this.#rows.partitions.length
  }

  /** `likelyRow` is tried first, which saves a search if the partitions are the same as in the previous sample. */
  find(partition: TopicPartition, likelyRow?: number): PartitionProgress | undefined {
    const row = this.#rows.find(partition, likelyRow)
    return row === -1 ? undefined : this.#read(row)
  }

  update(partition: TopicPartition, change: (progress: PartitionProgress) => PartitionProgress): void {
    const row = this.#rows.find(partition)
    if (row !== -1) this.write(row, change(this.#read(row)))
  }

  write(row: number, progress: PartitionProgress): void {
    const rows = this.#rows
    const { isEndKnown, isRecordConfirmed, wasBlocked, waits } = progress
    rows.set(row, column.offset, progress.offset)
    rows.set(row, column.end, progress.end)
    rows.set(row, column.waitingSinceMs, progress.waitingSinceMs)
    rows.set(row, column.endAtWaitStart, progress.endAtWaitStart)
    rows.set(row, column.lastCommitMs, progress.lastCommitMs)
    rows.set(row, column.producedMs, progress.producedMs)
    rows.set(row, column.backlogSinceMs, progress.backlogSinceMs)
    rows.set(row, column.lastBacklogCommitMs, progress.lastBacklogCommitMs)
    rows.set(
      row,
      column.flags,
      (isEndKnown ? flag.isEndKnown : 0) | (isRecordConfirmed ? flag.isRecordConfirmed : 0) | (wasBlocked ? flag.wasBlocked : 0),
    )
    if (waits.length > 0) this.#waits[row] = waits
  }

  #read(row: number): PartitionProgress {
    const rows = this.#rows
    const flags = rows.get(row, column.flags) ?? 0
    return {
      offset: rows.get(row, column.offset) as number,
      end: rows.get(row, column.end) as number,
      isEndKnown: (flags & flag.isEndKnown) !== 0,
      waitingSinceMs: rows.get(row, column.waitingSinceMs),
      endAtWaitStart: rows.get(row, column.endAtWaitStart) as number,
      isRecordConfirmed: (flags & flag.isRecordConfirmed) !== 0,
      wasBlocked: (flags & flag.wasBlocked) !== 0,
      waits: this.#waits[row] ?? noWaits,
      lastCommitMs: rows.get(row, column.lastCommitMs),
      producedMs: rows.get(row, column.producedMs),
      backlogSinceMs: rows.get(row, column.backlogSinceMs),
      lastBacklogCommitMs: rows.get(row, column.lastBacklogCommitMs),
    }
  }
}
