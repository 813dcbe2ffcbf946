import type { RequestOf, ResponseOf } from '../../../../kafka/protocol/api.ts'
import type { streamsGroupHeartbeat } from '../../../../kafka/protocol/messages/88-streams-group-heartbeat.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { GroupCaller } from '../common/context.ts'
import type { Rejection } from '../common/member-checks.ts'
import type { InternalTopic, Topology } from './topology.ts'

export type StreamsHeartbeat = RequestOf<typeof streamsGroupHeartbeat> & { readonly caller: GroupCaller }

export interface StreamsHeartbeatReply {
  readonly response: ResponseOf<typeof streamsGroupHeartbeat>
  /** STR-04: the handler creates them, because it knows the user's permissions. */
  readonly missingTopics: readonly InternalTopic[]
  /** Set only if the member is in the group. */
  readonly topology?: Topology
}

export interface StreamsHeartbeatCommand extends StreamsHeartbeat {
  readonly kind: 'streams-heartbeat'
  readonly ticket: Ticket<StreamsHeartbeatReply>
}

export interface DescriptionCommand {
  readonly kind: 'streams-description'
  readonly ticket: Ticket<Rejection | undefined>
  readonly groupId: string
  readonly memberId: string
  readonly topologyEpoch: number
  /** Encoded, as it is stored. */
  readonly description: Uint8Array
}
