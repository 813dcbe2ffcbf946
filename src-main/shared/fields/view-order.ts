// What "by time" means for the Messages table, an export and `browse --view`. It also breaks the ties of a sort by another column.
import type { RecordRow } from '../../contract/views/records.ts'
import { compareTopicNames, inTopic, type PartitionInSet, toPartitionId } from '../../contract/topic-set.ts'

type TimedPosition = Pick<RecordRow, 'timestampMs' | 'topic' | 'partition' | 'offset'>

/** Oldest first. Newest first is the exact reverse. */
export const compareByTime = (a: TimedPosition, b: TimedPosition): number =>
  a.timestampMs - b.timestampMs || compareTopicNames(a, b) || a.partition - b.partition || a.offset - b.offset

/**
 * Returns the rows oldest first. With a query, they are ordered strictly by their timestamps. Without one, each partition must be in
 * offset order, and stays so. `RecordSorter` does the same with bounded memory.
 */
export function sortByTime<Row extends TimedPosition>(rows: readonly Row[], { hasQuery }: { readonly hasQuery: boolean }): Row[] {
  if (hasQuery) return rows.toSorted(compareByTime)
  const entries = rows.map(row => ({
    row,
    ...inTopic(row.topic),
    timestampMs: row.timestampMs,
    partition: row.partition,
    offset: row.offset,
  }))
  const merged: typeof entries = []
  const mergeTimes = new MergeTimeAssigner<(typeof entries)[number]>(entry => merged.push(entry))
  for (const entry of entries) mergeTimes.add(entry)
  mergeTimes.flush()
  return merged.sort(compareByTime).map(({ row }) => row)
}

/** The number of following records with which a timestamp is compared. Fewer than half of them may be outliers too. */
export const lookAhead = 9

type Timestamped = Pick<RecordRow, 'timestampMs'>

/** 1 for reading forward, -1 for reading backward. */
export type ReadingSign = 1 | -1

/**
 * Returns the sort key of the record at `at`, which ascends in the read direction. If fewer than `lookAhead` records follow, the
 * partition is assumed to end there.
 */
export function sortKeyAt(records: readonly Timestamped[], at: number, sign: ReadingSign): number {
  const ownTime = (records[at] as Timestamped).timestampMs * sign
  let followingCount = 0
  let earlierCount = 0
  let earliestTime = ownTime
  for (let step = 1; step <= lookAhead; step += 1) {
    const record = records[at + step * sign]
    if (record === undefined) break
    const time = record.timestampMs * sign
    followingCount += 1
    if (time < ownTime) earlierCount += 1
    if (time < earliestTime) earliestTime = time
  }
  // A record is an outlier if most of the following ones sort before it. One is not enough, because that one may be the outlier instead.
  const isOutlier = earlierCount > 1 && earlierCount * 2 > followingCount
  return isOutlier ? earliestTime : ownTime
}

interface PartitionState<Entry> {
  /** The entries that are held back, oldest first. */
  readonly pending: Entry[]
  /** The merge time of the last entry that was released. */
  mergeTimeMs: number
}

/**
 * Lets a sort by time keep each partition in offset order. Each entry's timestamp is replaced by its merge time: the highest in its
 * partition so far, so that 10, 30, 20, 40 become 10, 30, 30, 40. Outliers are ignored, because one would push back the rest of its
 * partition. Only the following records reveal them, so the newest few entries of each partition are held back.
 */
export class MergeTimeAssigner<Entry extends PartitionInSet & { timestampMs: number }> {
  readonly #onRelease: (entry: Entry) => void
  readonly #partitions = new Map<number | string, PartitionState<Entry>>()

  /** `onRelease` receives each entry once it has its merge time. */
  constructor(onRelease: (entry: Entry) => void) {
    this.#onRelease = onRelease
  }

  /** The entries of a partition must be added in offset order. */
  add(entry: Entry): void {
    const id = toPartitionId(entry)
    let state = this.#partitions.get(id)
    if (state === undefined) {
      state = { pending: [], mergeTimeMs: -Infinity }
      this.#partitions.set(id, state)
    }
    state.pending.push(entry)
    if (state.pending.length > lookAhead) this.#releaseOldest(state)
  }

  listPending(): Entry[] {
    return [...this.#partitions.values()].flatMap(state => state.pending)
  }

  /** Releases all entries. Call it after the last one has been added. */
  flush(): void {
    for (const state of this.#partitions.values()) while (state.pending.length > 0) this.#releaseOldest(state)
  }

  /** Like `flush`, for one partition, which is given by `toPartitionId`. */
  flushPartition(id: number | string): void {
    const state = this.#partitions.get(id)
    if (state === undefined) return
    while (state.pending.length > 0) this.#releaseOldest(state)
  }

  #releaseOldest(state: PartitionState<Entry>): void {
    state.mergeTimeMs = Math.max(state.mergeTimeMs, sortKeyAt(state.pending, 0, 1))
    const entry = state.pending.shift() as Entry
    entry.timestampMs = state.mergeTimeMs
    this.#onRelease(entry)
  }
}

/** Whether a range is read from its newest record backwards. */
export const readsFromNewest = (range: {
  readonly start: { readonly kind: string }
  readonly fromNewest?: boolean | undefined
}): boolean => range.start.kind === 'newest' || range.fromNewest === true
