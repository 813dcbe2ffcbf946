// The commands of the group coordinator's state machine. Each is a client's request, an expired timer, or a notice from another part of
// the broker. A command's `ticket` identifies the waiting request, and the ticket's type parameter is the type of the response.
import type { ProducerIdAndEpoch, TopicPartition } from '../../../kafka/model/ids.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Ticket } from '../runtime/machine.ts'
import type { ClassicProtocol, JoinReply, SyncReply } from './classic/classic-group.ts'
import type { MemberTimeoutCommand } from './common/members.ts'
import type { ConsumerHeartbeatCommand } from './consumer/commands.ts'
import type { ShareCommand } from './share/commands.ts'
import type { DescriptionCommand, StreamsHeartbeatCommand } from './streams/commands.ts'
import type { GroupCaller } from './common/context.ts'

export interface MemberIdentity {
  readonly memberId: string
  readonly groupInstanceId: string | null
}

export interface JoinCommand extends MemberIdentity {
  readonly kind: 'join'
  readonly ticket: Ticket<JoinReply>
  readonly caller: GroupCaller
  readonly groupId: string
  /** A random suffix, which is used if the coordinator has to generate a member id. */
  readonly freshId: string
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  readonly protocolType: string
  readonly protocols: readonly ClassicProtocol[]
  /** Why the member is joining, as free text from the client (KIP-800). */
  readonly reason?: string | null
}

export interface SyncCommand extends MemberIdentity {
  readonly kind: 'sync'
  readonly ticket: Ticket<SyncReply>
  readonly groupId: string
  readonly generationId: number
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[]
}

export interface HeartbeatCommand extends MemberIdentity {
  readonly kind: 'heartbeat'
  readonly ticket: Ticket<KafkaErrorName>
  readonly groupId: string
  readonly generationId: number
}

export interface LeaveReply {
  readonly error: KafkaErrorName
  readonly members: readonly (MemberIdentity & { readonly error: KafkaErrorName })[]
}

export interface LeaveCommand {
  readonly kind: 'leave'
  readonly ticket: Ticket<LeaveReply>
  readonly groupId: string
  readonly members: readonly (MemberIdentity & { readonly reason?: string | null })[]
}

/** An offset as a client commits it. */
export interface OffsetInCommit {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
}

export interface CommitOffsetsCommand extends MemberIdentity {
  readonly kind: 'commit-offsets'
  readonly ticket: Ticket<CommitReply>
  readonly apiVersion: number
  readonly groupId: string
  readonly generationIdOrMemberEpoch: number
  /** How long to keep the offsets. Only OffsetCommit v2 to v4 can set this; -1 means the broker's default. */
  readonly retentionTimeMs: number
  readonly offsets: readonly OffsetInCommit[]
  /** The producer's id and epoch. Only set for TxnOffsetCommit, whose offsets are pending until the transaction ends (TXN-08). */
  readonly producer?: ProducerIdAndEpoch
}

/** One error code for the whole request, or one for each partition in the order of the request. */
export type CommitReply = KafkaErrorName | readonly KafkaErrorName[]

export interface DeleteOffsetsCommand {
  readonly kind: 'delete-offsets'
  readonly ticket: Ticket<CommitReply>
  readonly groupId: string
  readonly partitions: readonly TopicPartition[]
}

export interface DeleteGroupCommand {
  readonly kind: 'delete-group'
  /** `has-share-state` means that this is a share group whose state in the share coordinator has to be deleted first. */
  readonly ticket: Ticket<KafkaErrorName | 'has-share-state'>
  readonly groupId: string
}

/** A transaction marker (WriteTxnMarkers), which commits or discards the producer's pending offsets. */
export interface CompleteTransactionCommand {
  readonly kind: 'complete-transaction'
  readonly ticket: Ticket<KafkaErrorName>
  readonly producer: ProducerIdAndEpoch
  readonly coordinatorEpoch: number
  readonly committed: boolean
  /** From transaction version 2 on (KIP-890), the marker's producer epoch must be greater than that of the transaction (TXN-12). */
  readonly transactionVersion: number
}

/** The timers of a group on the classic protocol. */
type ClassicTimerCommand =
  | { readonly kind: 'session-expired'; readonly groupId: string; readonly memberId: string }
  | { readonly kind: 'join-timeout'; readonly groupId: string }
  | { readonly kind: 'initial-delay'; readonly groupId: string; readonly delayMs: number; readonly remainingMs: number }
  | { readonly kind: 'sync-timeout'; readonly groupId: string; readonly generationId: number }

type HousekeepingCommand =
  | { readonly kind: 'expire-offsets' }
  | { readonly kind: 'topics-deleted'; readonly topics: readonly { readonly name: string; readonly topicId: string }[] }

export type GroupCommand =
  | JoinCommand
  | SyncCommand
  | HeartbeatCommand
  | LeaveCommand
  | CommitOffsetsCommand
  | DeleteOffsetsCommand
  | DeleteGroupCommand
  | CompleteTransactionCommand
  | ClassicTimerCommand
  | HousekeepingCommand
  | ConsumerHeartbeatCommand
  | MemberTimeoutCommand
  | ShareCommand
  | StreamsHeartbeatCommand
  | DescriptionCommand
