// The group coordinator's entry points for the requests of consumer groups (KIP-848).
// A *shard* is the state machine for a group's partition of `__consumer_offsets`. `ask` sends it a command, whose `ticket` identifies the
// waiting request, and `query` only reads. Their last argument builds the response for an error of the shard, such as NOT_COORDINATOR.

import { uuidFromRandom } from '../../../../kafka/base/bytes/uuid.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { CoordinatorPorts } from '../../ports.ts'
import type { Ticket } from '../../runtime/machine.ts'
import type { GroupContext } from '../common/context.ts'
import { type GroupHeartbeatReply, refusedHeartbeat } from '../common/heartbeat-reply.ts'
import type { GroupShards } from '../machine.ts'
import type { GroupSettings } from '../settings.ts'
import { consumerGroupIn } from '../state.ts'
import type { ConsumerHeartbeatCommand } from './commands.ts'
import { type DescribedConsumerGroup, describeConsumerGroup } from './describe.ts'
import { validateConsumerHeartbeat } from './heartbeat.ts'

/** The command without the fields that the coordinator adds. `freshId` is a random id, which is used if the sender needs a member id. */
type HeartbeatRequest = Omit<ConsumerHeartbeatCommand, 'kind' | 'ticket' | 'freshId'>

export interface ConsumerGroupRequests {
  consumerHeartbeat(request: HeartbeatRequest): Promise<GroupHeartbeatReply>
  /** Undefined when there is no such consumer group. */
  describeConsumerGroup(groupId: string): Promise<DescribedConsumerGroup | KafkaErrorName | undefined>
}

/** The consumer protocol exists from this level of the feature `group.version` on. */
const consumerProtocolSince = 1

export function createConsumerGroupRequests(
  shards: GroupShards,
  ports: CoordinatorPorts,
  context: GroupContext,
): ConsumerGroupRequests {
  return {
    consumerHeartbeat(request) {
      const errorReply =
        checkConsumerProtocolEnabled(ports, context.settings) ??
        validateConsumerHeartbeat(request, context.settings.consumerAssignors)
      if (errorReply !== undefined) return Promise.resolve(errorReply)
      const freshId = uuidFromRandom(ports.random.bytes(16))
      return shards.ask(
        request.groupId,
        (ticket: Ticket<GroupHeartbeatReply>) => ({ ...request, kind: 'consumer-heartbeat', ticket, freshId }),
        refusedHeartbeat,
      )
    },
    describeConsumerGroup: groupId =>
      shards.query<DescribedConsumerGroup | KafkaErrorName | undefined>(
        groupId,
        state => {
          const group = consumerGroupIn(state, groupId)
          return group && describeConsumerGroup(group, context)
        },
        error => error,
      ),
  }
}

/** META-11: returns an error response if an operator has switched the protocol off. */
function checkConsumerProtocolEnabled({ metadata }: CoordinatorPorts, settings: GroupSettings): GroupHeartbeatReply | undefined {
  if (metadata.featureLevel('group.version') < consumerProtocolSince)
    return refusedHeartbeat('UNSUPPORTED_VERSION', 'The feature group.version is below 1.')
  if (!settings.hasConsumerProtocol)
    return refusedHeartbeat('UNSUPPORTED_VERSION', 'group.coordinator.rebalance.protocols of the broker has no consumer.')
  return undefined
}
