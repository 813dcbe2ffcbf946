// The commands that the group coordinator's state machine handles for share groups (KIP-932).
// The delivery state of each partition is stored by the share coordinators, so initializing or deleting it takes three steps:
// `share-plan` records the intent in the group and returns a plan, the caller sends it to the share coordinators, and `share-done`
// reports the outcome. A `ticket` identifies the waiting request that gets a command's response.
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { GroupCaller } from '../common/context.ts'
import type { GroupHeartbeatReply } from '../common/heartbeat-reply.ts'

/** A ShareGroupHeartbeat request. A null field is unchanged since the member's previous heartbeat. */
export interface ShareHeartbeat {
  readonly caller: GroupCaller
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
  readonly rackId: string | null
  readonly subscribedTopicNames: readonly string[] | null
}

export interface ShareHeartbeatReply extends GroupHeartbeatReply {
  /** Partitions are missing from the assignment, because their state is being initialized. */
  readonly isIncomplete?: boolean
}

export interface NamedPartition {
  readonly topicId: string
  readonly name: string
  readonly partition: number
}

export interface StartOfPartition extends NamedPartition {
  /** If omitted, the partition's leader chooses the start offset. */
  readonly startOffset?: number
}

/** Why the state of share partitions needs to change. All but `catch-up` are admin requests. */
export type StatePurpose =
  /** Initializes newly subscribed partitions, and finishes work that failed or was interrupted. */
  | { readonly kind: 'catch-up' }
  | { readonly kind: 'alter-offsets'; readonly partitions: readonly StartOfPartition[] }
  | { readonly kind: 'delete-offsets'; readonly topicIds: readonly string[] }
  | { readonly kind: 'delete-group' }

/** The work to request from the share coordinators. The group has already recorded it as pending. */
export interface StatePlan {
  readonly error: 'NONE'
  /** The group epoch, which fences older writes of the partitions' state. */
  readonly stateEpoch: number
  readonly toInitialize: readonly StartOfPartition[]
  readonly toDelete: readonly NamedPartition[]
}

export interface ShareRefusal {
  readonly error: Exclude<KafkaErrorName, 'NONE'>
  readonly message?: string
}

/** The part of a plan that the share coordinators have completed. */
export interface StateOutcome {
  readonly initialized: readonly NamedPartition[]
  readonly deletedTopicIds: readonly string[]
  readonly hasFailures: boolean
}

export type ShareCommand = { readonly groupId: string } & (
  | (ShareHeartbeat & { readonly kind: 'share-heartbeat'; readonly ticket: Ticket<ShareHeartbeatReply> })
  | { readonly kind: 'share-session-expired'; readonly memberId: string }
  | { readonly kind: 'share-plan'; readonly ticket: Ticket<StatePlan | ShareRefusal>; readonly purpose: StatePurpose }
  | { readonly kind: 'share-done'; readonly ticket: Ticket<KafkaErrorName>; readonly outcome: StateOutcome }
  /** Sent by a timer, to resume pending work after a failure. */
  | { readonly kind: 'share-retry' }
)

export const isShareCommand = (command: { readonly kind: string }): command is ShareCommand => command.kind.startsWith('share-')
