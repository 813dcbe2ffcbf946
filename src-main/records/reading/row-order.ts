import type { LogRecord } from '../../formats/log-record.ts'

/*
 * Defines the order of rows, and which of them a page contains.
 *
 * Records of one partition are always in offset order. Across partitions they are merged by timestamp. A partition that was copied from
 * elsewhere or has long been idle has only old timestamps, and would never appear among the newest records. So the last 50 of a session's
 * first 200 rows are reserved for partitions that have no row yet. If there are more than 50 such partitions, each gets one row, and the
 * remaining ones come first on the following pages.
 *
 * An outlier timestamp doesn't hold back the records after it: a record that is newer than most of the next few in its partition is
 * sorted as if it had the oldest timestamp among them.
 */

/** The number of rows at the start of a session that are ordered by timestamp alone. */
export const rowsByTime = 150
/** The number of rows after `rowsByTime` that are reserved for partitions without a row. */
const reservedRows = 50

/** Returns the number of reserved rows for each partition that hasn't been shown yet. */
export const countReservedRows = (unseen: number): number => Math.max(1, Math.floor(reservedRows / Math.max(1, unseen)))

/** The number of following records with which a timestamp is compared. Fewer than half of them may be outliers too. */
export const lookAhead = 9

type Timed = Pick<LogRecord, 'timestampMs'>

/** 1 for reading forward, -1 for reading backward. */
export type ReadingSign = 1 | -1

/**
 * Returns the sort key of the record at `at`, which ascends in the read direction. If fewer than `lookAhead` records follow, the
 * partition is assumed to end there.
 */
export function sortKeyAt(records: readonly Timed[], at: number, sign: ReadingSign): number {
  const own = (records[at] as Timed).timestampMs * sign
  const following: number[] = []
  for (let step = 1; step <= lookAhead; step += 1) {
    const record = records[at + step * sign]
    if (record === undefined) break
    following.push(record.timestampMs * sign)
  }
  const earlier = following.filter(time => time < own).length
  // If only one following record is older, that record may be the outlier instead.
  return earlier > 1 && earlier * 2 > following.length ? Math.min(...following) : own
}
