// When a wait for a commit becomes a stall. Findings, stored stalls and rebuilt ones all go by this rule.

/** Most clients commit every 5 s, so a shorter pause means nothing. */
export const minStallThresholdMs = 15_000
/** Until a consumer's commit interval is known, allow for applications that commit only every minute or two. */
export const defaultStallThresholdMs = 150_000
/** A commit interval counts as known after this many commits. */
export const knownIntervalCommitsMin = 3
/** It is the longest of this many waits. */
export const recentWaitsMax = 8
/** A commit is overdue after two commit intervals plus this margin. */
export const commitMarginMs = 5_000

export interface CommitInterval {
  /** The longest time that records have recently waited for a commit; null if no commit was seen. */
  readonly commitIntervalMs: number | null
  /** Whether enough commits were seen to tell when one is overdue. */
  readonly isCommitIntervalKnown: boolean
}

/** How long records may wait for a consumer with this commit interval, before their commit is overdue. */
export const overdueForIntervalMs = (commitIntervalMs: number | null): number =>
  Math.max(minStallThresholdMs, 2 * (commitIntervalMs ?? 0) + commitMarginMs)

/** The same, but longer while the commit interval is only a first estimate. */
export function overdueAfterMs({ commitIntervalMs, isCommitIntervalKnown }: CommitInterval): number {
  const limitMs = overdueForIntervalMs(commitIntervalMs)
  return isCommitIntervalKnown ? limitMs : Math.max(defaultStallThresholdMs, limitMs)
}

export const isStall = (waitedMs: number, recentWaitsMs: readonly number[]): boolean =>
  waitedMs >=
  overdueAfterMs({
    commitIntervalMs: Math.max(0, ...recentWaitsMs),
    isCommitIntervalKnown: recentWaitsMs.length >= knownIntervalCommitsMin,
  })
