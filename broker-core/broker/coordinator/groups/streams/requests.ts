// The group coordinator's entry points for the requests of streams groups (KIP-1071). Each validates its request, and passes it to the
// group's shard: the state machine for its partition of `__consumer_offsets`. `ask` sends a command, whose `ticket` identifies the waiting
// caller, and `query` only reads. The last argument of both builds the response for an error of the shard, such as NOT_COORDINATOR.
import { errorMessage, type KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../../kafka/protocol/api.ts'
import type { streamsGroupTopologyDescriptionUpdate } from '../../../../kafka/protocol/messages/93-streams-group-topology-description-update.ts'
import type { CoordinatorMetadata } from '../../ports.ts'
import type { Rejection } from '../common/member-checks.ts'
import type { GroupShards } from '../machine.ts'
import type { GroupSettings } from '../settings.ts'
import { streamsGroupIn } from '../state.ts'
import type { StreamsHeartbeat, StreamsHeartbeatReply } from './commands.ts'
import { encodeDescription } from './description.ts'
import { checkHeartbeat } from './request-checks.ts'
import { rejectHeartbeat } from './response.ts'
import type { StreamsGroup } from './streams-group.ts'

export interface StreamsRequests {
  streamsHeartbeat(request: StreamsHeartbeat): Promise<StreamsHeartbeatReply>
  /** Resolves with undefined when the description is stored. */
  updateTopologyDescription(request: RequestOf<typeof streamsGroupTopologyDescriptionUpdate>): Promise<Rejection | undefined>
  /** Undefined when there is no such streams group. */
  describeStreamsGroup(groupId: string): Promise<StreamsGroup | KafkaErrorName | undefined>
}

const toRejection = (error: KafkaErrorName): Rejection => ({ error, message: errorMessage(error) })

export function streamsRequests(shards: GroupShards, metadata: CoordinatorMetadata, settings: GroupSettings): StreamsRequests {
  /** Returns an error if an operator has switched the streams protocol off (META-11). */
  function checkProtocol(): Rejection | undefined {
    const error = 'UNSUPPORTED_VERSION'
    if (metadata.featureLevel('streams.version') < 1) return { error, message: 'The feature streams.version is below 1.' }
    if (!settings.hasStreamsProtocol)
      return { error, message: 'group.coordinator.rebalance.protocols of the broker has no streams.' }
    return undefined
  }
  return {
    streamsHeartbeat(request) {
      const rejection = checkProtocol() ?? checkHeartbeat(request)
      if (rejection !== undefined) return Promise.resolve(rejectHeartbeat(rejection))
      return shards.ask<StreamsHeartbeatReply>(
        request.groupId,
        ticket => ({ ...request, kind: 'streams-heartbeat', ticket }),
        error => rejectHeartbeat(toRejection(error)),
      )
    },
    updateTopologyDescription({ topologyDescription, ...request }) {
      const rejection = checkProtocol()
      if (rejection !== undefined) return Promise.resolve(rejection)
      const blankField = (['memberId', 'groupId'] as const).find(name => request[name].trim() === '')
      if (blankField !== undefined)
        return Promise.resolve({ error: 'INVALID_REQUEST', message: `${blankField} must not be empty.` })
      const description = encodeDescription(topologyDescription)
      return shards.ask<Rejection | undefined>(
        request.groupId,
        ticket => ({ ...request, description, kind: 'streams-description', ticket }),
        toRejection,
      )
    },
    describeStreamsGroup(groupId) {
      const rejection = checkProtocol()
      if (rejection !== undefined) return Promise.resolve(rejection.error)
      return shards.query<StreamsGroup | KafkaErrorName | undefined>(
        groupId,
        state => streamsGroupIn(state, groupId),
        error => error,
      )
    },
  }
}
