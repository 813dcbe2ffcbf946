// Stores the commit history of each partition of a group as rows of numbers, because a group may have 100,000 partitions.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { PartitionRows } from '../groups/partition-rows.ts'

/** How the committed offset of one partition has moved. */
export interface PartitionProgress {
  /** The committed offset. */
  offset: number
  /** The end offset: the committed offset plus the lag. */
  end: number
  isEndKnown: boolean
  /** When records began waiting at the current offset; null if there is no lag. */
  waitingSinceMs: number | null
  /** The first and last sample in which a record waited at this offset. Unlike a wait, that outlasts rebalances and obstacles. */
  unmovedSinceMs: number | null
  unmovedUntilMs: number | null
  /** The end offset when the wait began. */
  endAtWaitStart: number
  /** The end offset one auto-commit interval into that wait. A later poll would have committed. */
  endAtLastPoll: number
  /** True if the lag is known to include a real record, and not only a transaction marker. */
  isRecordConfirmed: boolean
  /** True if the group was unable to consume at this offset for a while, for example because of an open transaction. */
  wasBlocked: boolean
  /** The most recent waits that have ended. */
  waits: readonly SampledWait[]
  /** When a commit last advanced the offset. */
  lastCommitMs: number | null
  /** When the end offset last grew. */
  producedMs: number | null
  /**
   * Since when the group has had a backlog; null if it has none. A commit leaves a backlog if it does not reach `endAtWaitStart`,
   * so that some records have to wait for more than one commit.
   */
  backlogSinceMs: number | null
  /** The time of the last commit that left such a backlog. */
  lastBacklogCommitMs: number | null
}

export interface Wait {
  readonly fromMs: number
  readonly untilMs: number
}

export interface SampledWait extends Wait {
  /** The rate at which the committed records must at least have been processed. */
  readonly recordsPerMs: number
}

export const noWaits: readonly SampledWait[] = []

const column = {
  offset: 0,
  end: 1,
  waitingSinceMs: 2,
  endAtWaitStart: 3,
  lastCommitMs: 4,
  producedMs: 5,
  backlogSinceMs: 6,
  lastBacklogCommitMs: 7,
  endAtLastPoll: 8,
  flags: 9,
  unmovedSinceMs: 10,
  unmovedUntilMs: 11,
} as const
type Column = (typeof column)[keyof typeof column]
const columnCount = Object.keys(column).length

/** The three booleans share the column `flags`, with one bit each. */
const flag = { isEndKnown: 0b001, isRecordConfirmed: 0b010, wasBlocked: 0b100 } as const

const packFlags = ({ isEndKnown, isRecordConfirmed, wasBlocked }: PartitionProgress): number =>
  (isEndKnown ? flag.isEndKnown : 0) | (isRecordConfirmed ? flag.isRecordConfirmed : 0) | (wasBlocked ? flag.wasBlocked : 0)

/** The progress of a group's partitions, stored compactly. Reading one returns a copy. */
export class ProgressRows {
  readonly #rows: PartitionRows<Column>
  /** By row. These are not numbers, so they are stored separately. A row without waits has no entry. */
  readonly #waits: (readonly SampledWait[] | undefined)[] = []

  /** The partitions must be sorted. */
  constructor(partitions: readonly TopicPartition[]) {
    this.#rows = new PartitionRows(partitions, columnCount)
  }

  get partitions(): readonly TopicPartition[] {
    return this.#rows.partitions
  }

  /** `likelyRow` is the caller's guess at the partition's row. If it is right, no search is needed. */
  find(partition: TopicPartition, likelyRow?: number): PartitionProgress | undefined {
    const row = this.#rows.find(partition, likelyRow)
    return row === -1 ? undefined : this.#read(row)
  }

  update(partition: TopicPartition, change: (progress: PartitionProgress) => PartitionProgress): void {
    const row = this.#rows.find(partition)
    if (row !== -1) this.write(row, change(this.#read(row)))
  }

  /** `row` is the partition's index in the list that was given to the constructor. */
  write(row: number, progress: PartitionProgress): void {
    const rows = this.#rows
    rows.set(row, column.offset, progress.offset)
    rows.set(row, column.end, progress.end)
    rows.set(row, column.waitingSinceMs, progress.waitingSinceMs)
    rows.set(row, column.unmovedSinceMs, progress.unmovedSinceMs)
    rows.set(row, column.unmovedUntilMs, progress.unmovedUntilMs)
    rows.set(row, column.endAtWaitStart, progress.endAtWaitStart)
    rows.set(row, column.endAtLastPoll, progress.endAtLastPoll)
    rows.set(row, column.lastCommitMs, progress.lastCommitMs)
    rows.set(row, column.producedMs, progress.producedMs)
    rows.set(row, column.backlogSinceMs, progress.backlogSinceMs)
    rows.set(row, column.lastBacklogCommitMs, progress.lastBacklogCommitMs)
    rows.set(row, column.flags, packFlags(progress))
    if (progress.waits.length > 0) this.#waits[row] = progress.waits
  }

  #read(row: number): PartitionProgress {
    const rows = this.#rows
    const flags = rows.get(row, column.flags) ?? 0
    return {
      offset: rows.get(row, column.offset) as number,
      end: rows.get(row, column.end) as number,
      isEndKnown: (flags & flag.isEndKnown) !== 0,
      waitingSinceMs: rows.get(row, column.waitingSinceMs),
      unmovedSinceMs: rows.get(row, column.unmovedSinceMs),
      unmovedUntilMs: rows.get(row, column.unmovedUntilMs),
      endAtWaitStart: rows.get(row, column.endAtWaitStart) as number,
      endAtLastPoll: rows.get(row, column.endAtLastPoll) as number,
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
