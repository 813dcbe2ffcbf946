import type { Failure } from '../failure.ts'

export interface GroupSummary {
  readonly group: string
  /** The state that the coordinator reports: `Stable`, `Empty`, `PreparingRebalance`, … */
  readonly state: string
  /** `classic`, `consumer`, `share`, `streams`. */
  readonly type: string
  /** `consumer`, `connect`, … */
  readonly protocolType: string
  readonly memberCount: number | null
  readonly coordinatorId: number | null
  readonly topics: readonly string[]
  readonly totalLag: number | null
  readonly worstLag: { readonly topic: string; readonly partition: number; readonly lag: number } | null
  /** Records per second. Positive if the group is falling behind; null while unknown. */
  readonly lagGrowthPerSecond: number | null
  /** The estimated age of the oldest unread record; null while unknown. */
  readonly lagMs: number | null
  /** At the current rates; null if unknown or if it will never catch up. */
  readonly secondsToCatchUp: number | null
  /** How fast its committed offsets move, including commits of programs that are not members; null while unknown. */
  readonly committedPerSecond?: number | null
  /** Null if no committed offset is past the end of its partition. */
  readonly pastEnd?: PastEnd | null
  /** Unread records that retention has removed, and that the lag therefore does not count. */
  readonly removed?: number
}

/**
 * Committed offsets past the end of their partitions, for example after a topic was recreated. A consumer that starts there gets
 * an out-of-range error and continues as `auto.offset.reset` defines.
 */
export interface PastEnd {
  /** The partition whose committed offset is farthest past the end. */
  readonly topic: string
  readonly partition: number
  readonly records: number
  readonly partitionCount: number
}

export interface GroupList {
  readonly asOfMs: number
  readonly groups: readonly GroupSummary[]
  readonly missing: readonly string[]
}

export interface GroupDetail {
  readonly summary: GroupSummary
  readonly asOfMs: number
  readonly assignor: string | null
  readonly epoch: number | null
  readonly members: readonly GroupMember[]
  readonly partitions: readonly GroupPartition[]
  readonly missing: readonly string[]
}

export interface GroupMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly rack: string | null
  readonly assigned: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
}

export interface GroupPartition {
  readonly topic: string
  readonly partition: number
  /** Null if nothing is committed. For a share group, the first record that is not finished. */
  readonly committed: number | null
  readonly startOffset: number | null
  readonly endOffset: number | null
  /** Unread records that still exist. Negative if the committed offset is past the end. */
  readonly lag: number | null
  /** The age of the next record to read; null if there is none or it is unknown. */
  readonly lagMs: number | null
  /** Null in a share group, where several members read a partition. */
  readonly memberId: string | null
  readonly metadata: string | null
  /** Since when records wait here while the committed offset does not move; null if it moves, or if nothing waits. */
  readonly stoodSinceMs?: number | null
}

export interface GroupSetting {
  readonly name: string
  readonly value: string | null
  /** It is set for this group, and not the default of the cluster. */
  readonly isOwn: boolean
}

/** One sample of one group. */
export interface LagSample {
  readonly atMs: number
  readonly totalLag: number
  readonly lagMs: number | null
  readonly committedPerSecond: number | null
  readonly appendedPerSecond: number | null
  /** In the order of `LagHistory.partitions`; null if nothing is committed. */
  readonly lags: readonly (number | null)[]
  /** Set after a gap: the group was not watched from then until this sample. */
  readonly gapSinceMs?: number
}

export interface LagHistory {
  readonly group: string
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
  readonly samples: readonly LagSample[]
  /** The times at which the app was restarted. */
  readonly restartsAtMs: readonly number[]
}

/** The lag of one group over time. The three lists have the same length. */
export interface GroupLagLine {
  readonly group: string
  readonly atMs: readonly number[]
  /** In records. Null where nobody watched the group. */
  readonly lags: readonly (number | null)[]
  /** The age of the oldest unread record; null if unknown. */
  readonly ages: readonly (number | null)[]
}

/** A partition in which records waited, while the committed offset of a group was seen not to move for 10 s or more, and for twice as long as is usual for it. */
export interface Stand {
  readonly group: string
  readonly topic: string
  readonly partition: number
  /** The record at which the group was stuck. */
  readonly offset: number
  readonly fromMs: number
  readonly untilMs: number
}

/**
 * `groups.lag` first sends the history, then each new sample. When the list of partitions changes, it sends the whole history
 * again.
 */
export type LagItem =
  | { readonly kind: 'history'; readonly history: LagHistory }
  | { readonly kind: 'sample'; readonly sample: LagSample }
  | { readonly kind: 'failure'; readonly failure: Failure; readonly atMs: number }

/**
 * A change of a group between two rounds of the sampler. `groups.rebalances` sends earlier ones first (the last 2,000 of all
 * groups are kept). Of those before the app started, only the time, the reason and the number of members are known; the rest is null or empty.
 */
export interface RebalanceEvent {
  readonly id: number
  readonly atMs: number
  readonly group: string
  readonly state: string | null
  /** The group epoch of the new protocol; null for classic groups. */
  readonly epoch: number | null
  /** The group epoch before. If it is lower by more than one, there were several rebalances. */
  readonly epochBefore: number | null
  /** The last time at which the group was seen without this change; null for a new group. */
  readonly sinceMs: number | null
  /** One sentence: `client-2 left (3 → 2 members)`. */
  readonly reason: string
  /** How long the rebalance was observed; null if it was too short for that. */
  readonly unsettledMs: number | null
  readonly membersBefore: number | null
  readonly membersAfter: number | null
  readonly joined: readonly RebalanceMember[]
  readonly left: readonly RebalanceMember[]
  /** Partitions that moved from one member (client id and member id) to another; the first 100. */
  readonly moved: readonly {
    readonly topic: string
    readonly partition: number
    readonly from: RebalanceMember | null
    readonly to: RebalanceMember | null
  }[]
  readonly movedTotal: number | null
}

export interface RebalanceMember {
  readonly memberId: string
  readonly clientId: string
  readonly host: string
}
