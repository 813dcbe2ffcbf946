// The requests of streams groups (KIP-1071), as commands for the group coordinator's state machine. A command's `ticket` identifies the
// request that is waiting for the reply, and its type parameter is the type of that reply.
import type { RequestOf, ResponseOf } from '../../../../kafka/protocol/api.ts'
import type { streamsGroupHeartbeat } from '../../../../kafka/protocol/messages/88-streams-group-heartbeat.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { GroupCaller } from '../common/context.ts'
import type { Rejection } from '../common/member-checks.ts'
import type { InternalTopic, Topology } from './topology.ts'

export type StreamsHeartbeat = RequestOf<typeof streamsGroupHeartbeat> & { readonly caller: GroupCaller }

export interface StreamsHeartbeatReply {
  readonly response: ResponseOf<typeof streamsGroupHeartbeat>
  /** STR-04: internal topics that don't exist yet. The request handler creates them, because it knows the user's permissions. */
  readonly missingTopics: readonly InternalTopic[]
  /** The group's topology. Set only if the member is in the group. */
  readonly topology?: Topology
}

export interface StreamsHeartbeatCommand extends StreamsHeartbeat {
  readonly kind: 'streams-heartbeat'
  readonly ticket: Ticket<StreamsHeartbeatReply>
}

/** StreamsGroupTopologyDescriptionUpdate: a member sends the description of its topology. The reply is undefined on success. */
export interface DescriptionCommand {
  readonly kind: 'streams-description'
  readonly ticket: Ticket<Rejection | undefined>
  readonly groupId: string
  readonly memberId: string
  readonly topologyEpoch: number
  /** The topology description, already encoded in the format in which the coordinator stores it. */
  readonly description: Uint8Array
}
