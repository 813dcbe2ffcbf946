import type { LogRecord } from '../../formats/log-record.ts'

/*
 * The rules for merging the records of several partitions into the rows of the message list.
 *
 * 1. Records of one partition stay in offset order. Across partitions, they are merged by timestamp.
 * 2. Every partition appears early. One that has long been idle has only old timestamps, and would never appear among the newest records.
 *    So after the first 150 rows, 50 rows are shared among the partitions that have no row yet. If there are more than 50 such
 *    partitions, each gets one row, which may continue on the following pages.
 * 3. An outlier timestamp doesn't hold back the records after it. With the timestamps 10, 9999, 12, 13, 14, the second record is sorted
 *    as if it had the timestamp 12.
 */

/** The number of rows at the start of the list that are ordered by timestamp alone. */
export const rowsByTime = 150
/** The number of rows after `rowsByTime` that are reserved for partitions without a row. */
const reservedRows = 50

/** Returns the number of reserved rows for each partition that hasn't been shown yet. */
export const countReservedRows = (unseenPartitions: number): number =>
  Math.max(1, Math.floor(reservedRows / Math.max(1, unseenPartitions)))

/** The number of following records with which a timestamp is compared. Fewer than half of them may be outliers too. */
export const lookAhead = 9

type Timestamped = Pick<LogRecord, 'timestampMs'>

/** 1 for reading forward, -1 for reading backward. */
export type ReadingSign = 1 | -1

/**
 * Returns the sort key of the record at `at`, which ascends in the read direction. If fewer than `lookAhead` records follow, the
 * partition is assumed to end there.
 */
export function sortKeyAt(records: readonly Timestamped[], at: number, sign: ReadingSign): number {
  const ownTime = (records[at] as Timestamped).timestampMs * sign
  const followingTimes: number[] = []
  for (let step = 1; step <= lookAhead; step += 1) {
    const record = records[at + step * sign]
    if (record === undefined) break
    followingTimes.push(record.timestampMs * sign)
  }
  const earlierCount = followingTimes.filter(time => time < ownTime).length
  // A record is an outlier if most of the following ones sort before it. One is not enough, because that one may be the outlier instead.
  const isOutlier = earlierCount > 1 && earlierCount * 2 > followingTimes.length
  return isOutlier ? Math.min(...followingTimes) : ownTime
}
