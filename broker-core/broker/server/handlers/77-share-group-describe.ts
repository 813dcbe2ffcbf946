import { listPartitions } from '../../coordinator/groups/common/reconcile.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { shareAssignorName } from '../../coordinator/groups/share/assignor.ts'
import { type ShareMember, shareGroupState } from '../../coordinator/groups/share/share-group.ts'
import type { CoordinatorMetadata } from '../../coordinator/ports.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { shareGroupDescribe } from '../../../kafka/protocol/messages/77-share-group-describe.ts'
import { groupOperations, operationsNotRequested } from '../authorized-operations.ts'
import { handler, type Handler } from '../handler.ts'
import { shareErrorFields } from './share-errors.ts'

type GroupResponse = ResponseOf<typeof shareGroupDescribe>['groups'][number]
type Topics = Pick<CoordinatorMetadata, 'topicById'>

/** The remaining fields of a group that is reported with an error. */
const emptyGroupFields = {
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
  authorizedOperations: operationsNotRequested,
}

/** ShareGroupDescribe v1 (KIP-932). */
export function shareGroupDescribeHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'describeShareGroup'>
  readonly topics: Topics
}): Handler<typeof shareGroupDescribe> {
  return handler(shareGroupDescribe, async request => {
    const describeGroup = async (groupId: string): Promise<GroupResponse> => {
      const group = await deps.groups.describeShareGroup(groupId)
      if ('error' in group) return { ...emptyGroupFields, groupId, ...shareErrorFields(group) }
      return {
        errorCode: 0,
        errorMessage: null,
        groupId,
        groupState: shareGroupState(group),
        groupEpoch: group.epoch,
        assignmentEpoch: group.targetEpoch,
        assignorName: shareAssignorName,
        members: [...group.members.values()].map(member => describeMember(member, deps.topics)),
        authorizedOperations: request.includeAuthorizedOperations ? groupOperations : operationsNotRequested,
      }
    }
    return { throttleTimeMs: 0, groups: await Promise.all(request.groupIds.map(describeGroup)) }
  })
}

function describeMember(member: ShareMember, topics: Topics): GroupResponse['members'][number] {
  const { memberId, rackId, clientId, clientHost } = member
  const topicPartitions = listPartitions(member.assigned).flatMap(assigned => {
    const topic = topics.topicById(assigned.topicId)
    return topic === undefined ? [] : [{ ...assigned, topicName: topic.name }]
  })
  return {
    memberId,
    rackId,
    memberEpoch: member.epoch,
    clientId,
    clientHost,
    subscribedTopicNames: member.subscribedTopics,
    assignment: { topicPartitions },
  }
}
