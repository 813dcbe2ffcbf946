import type { TopicViewer } from '../../coordinator/groups/consumer/commands.ts'
import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { consumerGroupHeartbeat } from '../../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import type { Access } from '../access.ts'
import { groupCaller } from '../group-caller.ts'
import { handler, type Handler } from '../handler.ts'

/** ConsumerGroupHeartbeat v0-1 (KIP-848): CG-01..11. */
export function consumerGroupHeartbeatHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'consumerHeartbeat'>
}): Handler<typeof consumerGroupHeartbeat> {
  return handler(consumerGroupHeartbeat, async ({ topicPartitions, ...request }, context) => {
    const reply = await deps.groups.consumerHeartbeat({
      ...request,
      ownedPartitions: topicPartitions,
      caller: groupCaller(context),
      viewer: context.access && createTopicViewer(context.access),
    })
    const { assignment, error, message, ...rest } = reply
    return {
      throttleTimeMs: 0,
      errorCode: errorCode(error),
      errorMessage: message,
      ...rest,
      assignment: assignment && { topicPartitions: assignment },
    }
  })
}

/**
 * Tells the coordinator which topics the user may describe. The check is quiet: a hidden topic is not recorded as a denied request.
 * `version` increases whenever the permissions may have changed.
 */
const createTopicViewer = (access: Access): TopicViewer => ({
  maySee: topic => access.may(aclOperation.describe, aclResource.topic, topic, /* isQuiet */ true),
  version: access.version(),
})
