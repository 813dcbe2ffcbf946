// The ACL checks of the share group APIs (KIP-932). A check wraps the handler of one API. It passes the authorized parts of a request on
// with `next`, and adds authorization errors for the other parts to the response.
import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { shareGroupHeartbeat } from '../../../kafka/protocol/messages/76-share-group-heartbeat.ts'
import { shareGroupDescribe } from '../../../kafka/protocol/messages/77-share-group-describe.ts'
import { describeShareGroupOffsets } from '../../../kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { alterShareGroupOffsets } from '../../../kafka/protocol/messages/91-alter-share-group-offsets.ts'
import { deleteShareGroupOffsets } from '../../../kafka/protocol/messages/92-delete-share-group-offsets.ts'
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { hiddenTopicsMessage, toDeniedGroupDescription, withAuthorizedOperations } from './groups.ts'
import {
  mapResponse,
  groupAuthorizationFailed,
  type PermissionCheck,
  permissionCheck,
  errorFields,
  errorResponse,
  splitByPermission,
  topicAuthorizationFailed,
} from './permission-check.ts'

const { describe, read } = aclOperation
const { group: groupResource, topic: topicResource } = aclResource

const heartbeatCheck = permissionCheck(shareGroupHeartbeat, ({ access, next, request }) => {
  if (!access.may(read, groupResource, request.groupId)) return errorResponse(shareGroupHeartbeat, groupAuthorizationFailed)
  const { refused } = splitByPermission(request.subscribedTopicNames ?? [], name => access.may(describe, topicResource, name))
  return refused.length > 0 ? errorResponse(shareGroupHeartbeat, topicAuthorizationFailed) : next(request)
})

type DescribedGroup = ResponseOf<typeof shareGroupDescribe>['groups'][number]

const describeCheck = permissionCheck(shareGroupDescribe, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.groupIds, groupId => access.may(describe, groupResource, groupId))
  // A group is described only if the user may describe all its assigned topics.
  const hideIfTopicsDenied = (group: DescribedGroup): DescribedGroup => {
    const topics = group.members.flatMap(member => member.assignment.topicPartitions)
    if (topics.every(({ topicName }) => access.may(describe, topicResource, topicName)))
      return withAuthorizedOperations(access, group)
    return {
      ...toDeniedGroupDescription(group.groupId),
      ...errorFields(topicAuthorizationFailed),
      errorMessage: hiddenTopicsMessage,
    }
  }
  return mapResponse(next({ ...request, groupIds: allowed }), response => ({
    ...response,
    groups: [...response.groups.map(hideIfTopicsDenied), ...refused.map(toDeniedGroupDescription)],
  }))
})

const deniedPartitionFields = { startOffset: -1, leaderEpoch: 0, lag: -1, ...errorFields(topicAuthorizationFailed) }

/**
 * A request either names topics for a group, or asks for all its offsets with `topics: null`. A named topic that the user may not
 * describe gets an error. In the response for all offsets, such topics are silently left out.
 */
const describeOffsetsCheck = permissionCheck(describeShareGroupOffsets, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.groups, ({ groupId }) => access.may(describe, groupResource, groupId))
  const namedTopicsByGroupIndex = allowed.map(group =>
    splitByPermission(group.topics ?? [], ({ topicName }) => access.may(describe, topicResource, topicName)),
  )
  const groupsToForward = allowed.map((group, groupIndex) => ({
    ...group,
    topics: group.topics && (namedTopicsByGroupIndex[groupIndex]?.allowed ?? []),
  }))
  const listDeniedTopics = (groupIndex: number) =>
    (namedTopicsByGroupIndex[groupIndex]?.refused ?? []).map(({ topicName, partitions }) => ({
      topicName,
      topicId: zeroUuid,
      partitions: partitions.map(partitionIndex => ({ partitionIndex, ...deniedPartitionFields })),
    }))
  // Leaving out a topic that the request did not name is not a denial, so it is not logged as one.
  const skipsDenialLog = true
  const isVisible = (topicName: string) => access.may(describe, topicResource, topicName, skipsDenialLog)
  return mapResponse(next({ groups: groupsToForward }), response => {
    // The response lists the groups in the order of the request, so their indexes match.
    const allowedGroups = response.groups.map((group, groupIndex) => ({
      ...group,
      topics: [...group.topics.filter(({ topicName }) => isVisible(topicName)), ...listDeniedTopics(groupIndex)],
    }))
    const errors = refused.map(({ groupId }) => ({ groupId, topics: [], ...errorFields(groupAuthorizationFailed) }))
    return { ...response, groups: [...allowedGroups, ...errors] }
  })
})

const alterOffsetsCheck = permissionCheck(alterShareGroupOffsets, ({ access, next, request }) => {
  if (!access.may(read, groupResource, request.groupId)) return errorResponse(alterShareGroupOffsets, groupAuthorizationFailed)
  const { allowed, refused } = splitByPermission(request.topics, ({ topicName }) => access.may(read, topicResource, topicName))
  const errors = refused.map(({ topicName, partitions }) => ({
    topicName,
    topicId: zeroUuid,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...errorFields(topicAuthorizationFailed) })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    responses: [...response.responses, ...errors],
  }))
})

const deleteOffsetsCheck = permissionCheck(deleteShareGroupOffsets, ({ access, next, request }) => {
  if (!access.may(aclOperation.delete, groupResource, request.groupId))
    return errorResponse(deleteShareGroupOffsets, groupAuthorizationFailed)
  const { allowed, refused } = splitByPermission(request.topics, ({ topicName }) => access.may(read, topicResource, topicName))
  const errors = refused.map(({ topicName }) => ({ topicName, topicId: zeroUuid, ...errorFields(topicAuthorizationFailed) }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    responses: [...response.responses, ...errors],
  }))
})

export const shareGroupChecks: readonly PermissionCheck[] = [
  heartbeatCheck,
  describeCheck,
  describeOffsetsCheck,
  alterOffsetsCheck,
  deleteOffsetsCheck,
]
