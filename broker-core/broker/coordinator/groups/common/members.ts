// Member epochs and assignments, for the group types whose partitions the coordinator assigns: consumer, share and streams.

export interface TopicIdPartitions {
  readonly topicId: string
  readonly partitions: readonly number[]
}

/**
 * The reconciliation states of KIP-848. An `unrevoked` member must still give up partitions. An `unreleased` member is waiting
 * for partitions that other members have not given up yet. A state's index in this list is the number that Kafka stores for it.
 */
export const memberStates = ['stable', 'unrevoked', 'unreleased'] as const

export type MemberState = (typeof memberStates)[number]

/** A member's partitions: topic id → partition → the member epoch in which the partition was assigned. */
export type Owned = ReadonlyMap<string, ReadonlyMap<number, number>>

/** Partitions by topic id. */
export type TargetAssignment = ReadonlyMap<string, ReadonlySet<number>>

/** How far a member has come in reconciling its partitions with its target assignment. */
export interface MemberProgress {
  readonly epoch: number
  /** A heartbeat with this epoch is still accepted, in case the response with the new epoch was lost (CG-07). */
  readonly previousEpoch: number
  readonly state: MemberState
  readonly assigned: Owned
  readonly pendingRevocation: Owned
}

/** Member epochs with a special meaning in a heartbeat: join, leave, and a static member's temporary leave (CG-01). */
export const joinEpoch = 0
export const leaveEpoch = -1
export const staticLeaveEpoch = -2

export const nothingOwned: Owned = new Map()

export const noTarget: TargetAssignment = new Map()

export const initialProgress: MemberProgress = {
  epoch: joinEpoch,
  previousEpoch: -1,
  state: 'stable',
  assigned: nothingOwned,
  pendingRevocation: nothingOwned,
}

export type AssignmentState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable'

/**
 * CG-12: a group's state is derived from its epochs and members, and is never set directly. The group's `epoch` rises when its members or
 * their subscriptions change. `targetEpoch` is the group epoch for which the target assignment was last computed.
 */
export function computeAssignmentState(group: {
  readonly epoch: number
  readonly targetEpoch: number
  readonly members: ReadonlyMap<string, MemberProgress>
}): AssignmentState {
  if (group.members.size === 0) return 'Empty'
  if (group.epoch > group.targetEpoch) return 'Assigning'
  for (const member of group.members.values()) {
    if (member.state !== 'stable' || member.epoch !== group.targetEpoch) return 'Reconciling'
  }
  return 'Stable'
}

/** CG-06: what the coordinator is told when a member's session timeout or its timeout for revoking partitions expires. */
export type MemberTimeoutCommand = { readonly groupId: string; readonly memberId: string } & (
  | { readonly kind: 'member-session-expired' }
  /** `memberEpoch` is the epoch in which the member was told to revoke partitions. */
  | { readonly kind: 'member-revocation-expired'; readonly memberEpoch: number }
)
