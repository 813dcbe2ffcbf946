import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { GroupCaller } from '../common/context.ts'
import type { GroupHeartbeatReply } from '../common/heartbeat-reply.ts'

/** Null means "unchanged". */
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
  /** Without it, the leader of the partition chooses it. */
  readonly startOffset?: number
}

/** Why the state of share partitions is to change. */
export type StatePurpose =
  /** For the subscriptions of members, and to finish what failed or was interrupted. */
  | { readonly kind: 'catch-up' }
  | { readonly kind: 'alter-offsets'; readonly partitions: readonly StartOfPartition[] }
  | { readonly kind: 'delete-offsets'; readonly topicIds: readonly string[] }
  | { readonly kind: 'delete-group' }

/** What the share coordinators are to do. The ledger of the group already says so. */
export interface StatePlan {
  readonly error: 'NONE'
  readonly stateEpoch: number
  readonly toInitialize: readonly StartOfPartition[]
  readonly toDelete: readonly NamedPartition[]
}

export interface ShareRefusal {
  readonly error: Exclude<KafkaErrorName, 'NONE'>
  readonly message?: string
}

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
  | { readonly kind: 'share-retry' }
)

export const isShareCommand = (command: { readonly kind: string }): command is ShareCommand => command.kind.startsWith('share-')
