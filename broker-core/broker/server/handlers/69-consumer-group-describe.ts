import type { DescribedConsumerGroup } from '../../coordinator/groups/consumer/describe.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { consumerGroupDescribe } from '../../../kafka/protocol/messages/69-consumer-group-describe.ts'
import { groupOperations, operationsNotRequested } from '../authorized-operations.ts'
import { handler, type Handler } from '../handler.ts'

type GroupResponse = ResponseOf<typeof consumerGroupDescribe>['groups'][number]

/** The values of `memberType`, which says since version 1 which protocol a member uses (KIP-1099). */
const memberTypes = { classic: 0, consumer: 1 } as const

/** ConsumerGroupDescribe v0-1 describes groups that use the consumer protocol of KIP-848 (CG-12). */
export function consumerGroupDescribeHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'describeConsumerGroup'>
}): Handler<typeof consumerGroupDescribe> {
  return handler(consumerGroupDescribe, async request => {
    const authorizedOperations = request.includeAuthorizedOperations ? groupOperations : operationsNotRequested
    const describe = async (groupId: string): Promise<GroupResponse> => {
      const described = groupId === '' ? 'INVALID_GROUP_ID' : await deps.groups.describeConsumerGroup(groupId)
      const group = toGroupResponse(groupId, described)
      return group.errorCode === 0 ? { ...group, authorizedOperations } : group
    }
    return { throttleTimeMs: 0, groups: await Promise.all(request.groupIds.map(describe)) }
  })
}

const emptyGroupResponse = {
  errorMessage: null,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
  authorizedOperations: operationsNotRequested,
}

/** `group` is the description, an error name, or undefined if there is no consumer group with this id. */
function toGroupResponse(groupId: string, group: DescribedConsumerGroup | KafkaErrorName | undefined): GroupResponse {
  if (typeof group === 'string') return { ...emptyGroupResponse, groupId, errorCode: errorCode(group) }
  if (group === undefined) {
    const errorMessage = `Group ${groupId} is not a consumer group.`
    return { ...emptyGroupResponse, groupId, errorCode: errorCode('GROUP_ID_NOT_FOUND'), errorMessage }
  }
  return {
    ...emptyGroupResponse,
    errorCode: 0,
    groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName: group.assignor,
    members: group.members.map(member => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      rackId: member.rackId,
      memberEpoch: member.epoch,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: member.subscribedTopics,
      subscribedTopicRegex: member.subscribedRegex,
      assignment: { topicPartitions: member.assigned },
      targetAssignment: { topicPartitions: member.target },
      memberType: member.isClassic ? memberTypes.classic : memberTypes.consumer,
    })),
  }
}
