// Tells when a group committed past the record whose history is being explained. Brokers don't remember each commit, but merge consecutive
// ones: if a member commits 150 and then 200 while its group is at 100, that is one series from 100 to 200.
import type { ClientIdentity } from '../../../broker-core/traffic/record-history/authors.ts'
import type { OffsetMove } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import { locateOffsetInRun, type Period, type Run } from '../../../broker-core/traffic/record-history/offset-runs.ts'

/** What OffsetFetch returns if the group has no committed offset. */
export const noCommittedOffset = -1
/** The member id in a commit by a client that has not joined the group: an admin tool, or a consumer that calls `assign()`. */
export const nonMemberId = ''

/** Consecutive commits by one client. */
export interface CommitSeries {
  readonly groupId: string
  readonly client: ClientIdentity
  /** Null if the series has no commits, and only records the offset that an OffsetFetch request returned. */
  readonly memberId: string | null
  /** The group's committed offset before the series; null if it is unknown. */
  readonly previousOffset: number | null
  /** Where the series starts. It is below `previousOffset` if the first commit moved the offset back. */
  readonly firstOffset: number
  /** The offset that was committed last. */
  readonly finalOffset: number
  readonly firstMs: number
  readonly lastMs: number
  /** The broker's own data, from which `findCommitPast` reads the times of the commits. */
  readonly run: Run<OffsetMove>
}

/** The commit that moved a group's offset past a record. */
export interface PassingCommit extends CommitSeries {
  readonly time: Period
  readonly committedOffset: number
}

export function toCommitSeries(run: Run<OffsetMove>): CommitSeries {
  const { source, firstOffset, endOffset, lastMs } = run
  const { groupId, client, memberId, previous, atMs } = source
  return { groupId, client, memberId, previousOffset: previous, firstOffset, finalOffset: endOffset, firstMs: atMs, lastMs, run }
}

/** Returns the commit with which the series passed this offset, or undefined if it did not. */
export function findCommitPast(series: CommitSeries, offset: number): PassingCommit | undefined {
  // A run is divided into spans, which are ranges of offsets that were committed at about the same time.
  const span = locateOffsetInRun(series.run, offset)
  return span && { ...series, time: span.time, committedOffset: span.endOffset }
}

/** A committed offset names the next record to consume, so it is past a record only if it is greater. An unknown offset is not past it. */
export const isPast = (committedOffset: number | null | undefined, recordOffset: number): boolean =>
  (committedOffset ?? noCommittedOffset) > recordOffset

/** When the group's first series of commits that ends past the record began. Infinity if there is none. */
export const findFirstSeriesPastMs = (commitSeries: readonly CommitSeries[], recordOffset: number): number =>
  commitSeries.find(it => it.finalOffset > recordOffset)?.firstMs ?? Infinity
