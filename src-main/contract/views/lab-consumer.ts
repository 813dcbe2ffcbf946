/**
 * One update from the consumer lab, in which the user starts, slows down and kills the members of a group to watch it rebalance.
 * All times are in milliseconds since the start of the run.
 */
export interface ConsumerLabItem {
  readonly atMs: number
  readonly members: readonly LabMemberView[]
  /** In the order of the partition numbers. */
  readonly partitions: readonly LabPartitionView[]
  /** Partitions whose owner has changed since the previous item. */
  readonly changes: readonly OwnerChange[]
  /** Events since the previous item. */
  readonly news: readonly TimedConsumerLabEvent[]
}

export type LabMemberState = 'joining' | 'running' | 'paused' | 'stopping' | 'stopped' | 'killed'

export interface LabMemberView {
  /** Starts at 1. A number is only reused when all others are taken. */
  readonly member: number
  readonly state: LabMemberState
  readonly isSlow: boolean
  /** The partitions that the group has assigned to this member. */
  readonly partitions: readonly number[]
  /** The number of records that it has processed. */
  readonly processed: number
  /** The generation of a classic group, or otherwise the epoch of the member. -1 before it has joined. */
  readonly generation: number
  /** When the group will remove the member unless it returns. Null while nothing is wrong. */
  readonly givenUpAtMs: number | null
}

interface LabPartitionView {
  /** Records that were produced, but not processed yet. */
  readonly lag: number
  /** Records that were processed again. */
  readonly repeated: number
  /** Records that were skipped. */
  readonly missed: number
}

export interface OwnerChange {
  readonly atMs: number
  readonly partition: number
  /** Null if the partition is unassigned. */
  readonly member: number | null
}

export type TimedConsumerLabEvent = { readonly atMs: number } & ConsumerLabEvent

export type ConsumerLabEvent =
  /** `hastened`: a slow member is back at normal speed. `resumed` follows a pause, and `returned` a restart. */
  | { readonly kind: 'joined' | 'left' | 'resumed' | 'slowed' | 'hastened' | 'returned'; readonly member: number }
  /** The member has stopped consuming without leaving the group, which will only remove it after `limitMs`. */
  | { readonly kind: 'killed' | 'stoppedForNow' | 'paused'; readonly member: number; readonly limitMs: number }
  /** The group has removed a member that was killed or stopped. */
  | { readonly kind: 'noticed'; readonly member: number; readonly afterMs: number }
  /** The member left the group because it had not polled for too long. */
  | { readonly kind: 'absent'; readonly member: number; readonly limitMs: number }
  | { readonly kind: 'commitRefused'; readonly member: number }
  /** A rebalance has finished. */
  | ({ readonly kind: 'shared' } & RebalanceEffects)
  /** A member resumed at an offset before the one where its predecessor had stopped. */
  | { readonly kind: 'repeated'; readonly records: number }
  /** Records whose offset was committed although they have not been processed. */
  | { readonly kind: 'missed'; readonly records: number }
  /** Missed records that a member has processed after all. */
  | { readonly kind: 'late'; readonly records: number }

/** The effects of a rebalance. */
export interface RebalanceEffects {
  /** True for the group's first assignment. */
  readonly isFirst: boolean
  /** The number of partitions that moved to another member. */
  readonly moved: number
  /** The number of partitions that returned to the same member after being unassigned. */
  readonly interrupted: number
  /** How many of the `moved` partitions were unassigned for long enough to notice. */
  readonly unread: number
  /** The longest time that a moved partition was unassigned. */
  readonly gapMs: number
  /** The longest time that an `interrupted` partition was unassigned. */
  readonly pauseMs: number
  /** The number of members without partitions. */
  readonly idle: number
}
