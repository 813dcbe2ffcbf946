// The group coordinator's entry points for the requests of the classic rebalance protocol.
// A *shard* is the state machine for a group's partition of `__consumer_offsets`. `ask` sends it a command, whose `ticket` identifies the
// waiting request, and `query` only reads. Their last argument builds the response for an error of the shard, such as NOT_COORDINATOR.

import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { CoordinatorPorts } from '../../ports.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { HeartbeatCommand, JoinCommand, LeaveCommand, LeaveReply, SyncCommand } from '../commands.ts'
import { describeClassicGroup, type GroupReport } from '../describe.ts'
import type { GroupShards } from '../machine.ts'
import type { JoinReply, SyncReply } from './classic-group.ts'
import { joinRefusal, syncRefusal } from './draft.ts'

/** A command without the fields that the coordinator adds. `freshId` is a random id, which is used if the sender needs a member id. */
type RequestFor<Command> = Omit<Command, 'kind' | 'ticket' | 'freshId'>

export interface ClassicGroupRequests {
  joinGroup(request: RequestFor<JoinCommand>): Promise<JoinReply>
  syncGroup(request: RequestFor<SyncCommand>): Promise<SyncReply>
  heartbeat(request: RequestFor<HeartbeatCommand>): Promise<KafkaErrorName>
  leaveGroup(request: RequestFor<LeaveCommand>): Promise<LeaveReply>
  /** Undefined when there is no such classic group. */
  describeGroup(groupId: string): Promise<GroupReport | KafkaErrorName | undefined>
}

export function createClassicGroupRequests(shards: GroupShards, ports: CoordinatorPorts): ClassicGroupRequests {
  return {
    joinGroup(request) {
      const toErrorReply = (error: KafkaErrorName): JoinReply => joinRefusal(error, request.memberId)
      if (request.groupId === '') return Promise.resolve(toErrorReply('INVALID_GROUP_ID'))
      const freshId = formatAsUuid(ports.random.bytes(16))
      return shards.ask(
        request.groupId,
        (ticket: Ticket<JoinReply>) => ({ ...request, kind: 'join', ticket, freshId }),
        toErrorReply,
      )
    },
    syncGroup(request) {
      if (request.groupId === '') return Promise.resolve(syncRefusal('INVALID_GROUP_ID'))
      return shards.ask(request.groupId, (ticket: Ticket<SyncReply>) => ({ ...request, kind: 'sync', ticket }), syncRefusal)
    },
    heartbeat(request) {
      if (request.groupId === '') return Promise.resolve<KafkaErrorName>('INVALID_GROUP_ID')
      // A group that is still loading accepts heartbeats, so that its members do not look for another coordinator.
      const toErrorReply = (error: KafkaErrorName): KafkaErrorName => (error === 'COORDINATOR_LOAD_IN_PROGRESS' ? 'NONE' : error)
      return shards.ask(
        request.groupId,
        (ticket: Ticket<KafkaErrorName>) => ({ ...request, kind: 'heartbeat', ticket }),
        toErrorReply,
      )
    },
    leaveGroup(request) {
      const toErrorReply = (error: KafkaErrorName): LeaveReply => ({ error, members: [] })
      if (request.groupId === '') return Promise.resolve(toErrorReply('INVALID_GROUP_ID'))
      return shards.ask(request.groupId, (ticket: Ticket<LeaveReply>) => ({ ...request, kind: 'leave', ticket }), toErrorReply)
    },
    describeGroup: groupId =>
      shards.query<GroupReport | KafkaErrorName | undefined>(
        groupId,
        state => describeClassicGroup(state, groupId),
        error => error,
      ),
  }
}

/** Formats 16 random bytes as a version 4 UUID with dashes. The member ids of classic groups end with one (GRP-02). */
function formatAsUuid(random: Uint8Array): string {
  const bytes = random.slice(0, 16)
  // RFC 4122: the high bits of byte 6 are the version (4), and those of byte 8 are the variant (binary 10).
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
  const hex = Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('')
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}
