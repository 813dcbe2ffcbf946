// The leader's rules for tracking its followers: when a follower is caught up, when it leaves or may join the ISR, and how far the
// watermarks can advance.

/** What the leader knows about one follower. */
export interface ReplicaProgress {
  readonly brokerId: number
  /** REPL-01: the follower's fetch offset; -1 until it has fetched in this leader epoch. */
  logEndOffset: number
  logStartOffset: number
  /** The last time, on the monotonic clock, at which the follower was known to have the leader's whole log. */
  lastCaughtUpMs: number
  lastFetchMs: number
  /** The leader's log end at `lastFetchMs`. */
  leaderEndAtLastFetch: number
  brokerEpoch: number
}

/** A follower's fetch, as the leader has received it. `brokerEpoch` is -1 if the request has none. */
export interface FetchSeen {
  readonly fetchOffset: number
  readonly logStartOffset: number
  readonly leaderLogEndOffset: number
  readonly nowMs: number
  readonly brokerEpoch: number
}

export function newProgress(brokerId: number, isInSync: boolean, nowMs: number): ReplicaProgress {
  return {
    brokerId,
    logEndOffset: -1,
    logStartOffset: -1,
    lastCaughtUpMs: isInSync ? nowMs : Number.NEGATIVE_INFINITY,
    lastFetchMs: nowMs,
    leaderEndAtLastFetch: Number.POSITIVE_INFINITY,
    brokerEpoch: -1,
  }
}

/** KIP-903: whether the fetch was sent before its broker restarted. It then says nothing about the broker's current log. */
export function isOfEarlierLife(progress: ReplicaProgress, followerFetch: FetchSeen): boolean {
  return followerFetch.brokerEpoch >= 0 && followerFetch.brokerEpoch < progress.brokerEpoch
}

/**
 * REPL-01, REPL-02: updates `progress` in place. A follower that fetches at the leader's log end is caught up now. One that has only
 * reached the log end of its previous fetch was caught up at the time of that fetch.
 */
export function noteFetch(progress: ReplicaProgress, followerFetch: FetchSeen): void {
  if (followerFetch.fetchOffset >= followerFetch.leaderLogEndOffset) {
    progress.lastCaughtUpMs = Math.max(progress.lastCaughtUpMs, followerFetch.nowMs)
  } else if (followerFetch.fetchOffset >= progress.leaderEndAtLastFetch) {
    progress.lastCaughtUpMs = Math.max(progress.lastCaughtUpMs, progress.lastFetchMs)
  }
  progress.logEndOffset = followerFetch.fetchOffset
  progress.logStartOffset = followerFetch.logStartOffset
  progress.leaderEndAtLastFetch = followerFetch.leaderLogEndOffset
  progress.lastFetchMs = followerFetch.nowMs
  progress.brokerEpoch = followerFetch.brokerEpoch
}

/** REPL-02: records that a follower is still at the leader's log end, and so is caught up now. */
export function noteStillThere(progress: ReplicaProgress, nowMs: number): void {
  progress.lastCaughtUpMs = Math.max(progress.lastCaughtUpMs, nowMs)
  progress.lastFetchMs = nowMs
  progress.leaderEndAtLastFetch = progress.logEndOffset
}

/**
 * For a replica that the controller has removed from the ISR, for example after a disk failure. If it still counted as caught up, it would
 * seem about to join the ISR, and would hold back the high watermark.
 */
export function forgetCaughtUp(progress: ReplicaProgress): void {
  progress.lastCaughtUpMs = Number.NEGATIVE_INFINITY
}

/** REPL-02: the follower is at the leader's end, or was there less than `lagMaxMs` ago. */
export function isReplicaCaughtUp(
  progress: ReplicaProgress,
  leaderLogEndOffset: number,
  nowMs: number,
  lagMaxMs: number,
): boolean {
  return progress.logEndOffset === leaderLogEndOffset || nowMs - progress.lastCaughtUpMs <= lagMaxMs
}

/** REPL-03: members of the ISR that must leave it. */
export function outOfSync(
  isr: readonly number[],
  progresses: ReadonlyMap<number, ReplicaProgress>,
  leader: { readonly brokerId: number; readonly logEndOffset: number; readonly nowMs: number; readonly lagMaxMs: number },
): number[] {
  return isr.filter(brokerId => {
    if (brokerId === leader.brokerId) return false
    const progress = progresses.get(brokerId)
    return progress === undefined || !isReplicaCaughtUp(progress, leader.logEndOffset, leader.nowMs, leader.lagMaxMs)
  })
}

/** REPL-04: whether a follower's log is long enough for it to join the ISR. The caller checks the other conditions. */
export function hasReached(progress: ReplicaProgress, highWatermark: number, epochStartOffset: number): boolean {
  return progress.logEndOffset >= highWatermark && progress.logEndOffset >= epochStartOffset
}

/**
 * REPL-07: returns the offset to which the high watermark can advance. It is the lowest log end of the replicas that are about to join
 * the ISR (`mayJoin`) or are in the maximal ISR, which includes the additions that the controller has not confirmed yet.
 */
export function replicatedUpTo(
  leaderLogEndOffset: number,
  maximalIsr: readonly number[],
  progresses: ReadonlyMap<number, ReplicaProgress>,
  mayJoin: (progress: ReplicaProgress) => boolean,
): number {
  let upTo = leaderLogEndOffset
  for (const progress of progresses.values()) {
    if (progress.logEndOffset >= upTo) continue
    if (maximalIsr.includes(progress.brokerId) || mayJoin(progress)) upTo = progress.logEndOffset
  }
  return upTo
}

/** REPL-09: the smallest log start of the leader and all live replicas. */
export function lowWatermarkOf(
  leaderLogStartOffset: number,
  progresses: ReadonlyMap<number, ReplicaProgress>,
  isAlive: (brokerId: number) => boolean,
): number {
  let low = leaderLogStartOffset
  for (const progress of progresses.values()) {
    if (isAlive(progress.brokerId)) low = Math.min(low, progress.logStartOffset)
  }
  return low
}
