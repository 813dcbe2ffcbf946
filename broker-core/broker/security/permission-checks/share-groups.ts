import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { shareGroupHeartbeat } from '../../../kafka/protocol/messages/76-share-group-heartbeat.ts'
import { shareGroupDescribe } from '../../../kafka/protocol/messages/77-share-group-describe.ts'
import { describeShareGroupOffsets } from '../../../kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { alterShareGroupOffsets } from '../../../kafka/protocol/messages/91-alter-share-group-offsets.ts'
import { deleteShareGroupOffsets } from '../../../kafka/protocol/messages/92-delete-share-group-offsets.ts'
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { hiddenTopicsMessage, toDeniedGroupDescription, withOperations } from './groups.ts'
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
const { group: ofGroup, topic: ofTopic } = aclResource

const heartbeatCheck = permissionCheck(shareGroupHeartbeat, ({ access, next, request }) => {
  if (!access.may(read, ofGroup, request.groupId)) return errorResponse(shareGroupHeartbeat, groupAuthorizationFailed)
  const { refused } = splitByPermission(request.subscribedTopicNames ?? [], name => access.may(describe, ofTopic, name))
  return refused.length > 0 ? errorResponse(shareGroupHeartbeat, topicAuthorizationFailed) : next(request)
})

type DescribedGroup = ResponseOf<typeof shareGroupDescribe>['groups'][number]

const describeCheck = permissionCheck(shareGroupDescribe, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.groupIds, groupId => access.may(describe, ofGroup, groupId))
  const seen = (group: DescribedGroup): DescribedGroup => {
    const topics = group.members.flatMap(member => member.assignment.topicPartitions)
    if (topics.every(({ topicName }) => access.may(describe, ofTopic, topicName))) return withOperations(access, group)
    return {
      ...toDeniedGroupDescription(group.groupId),
      ...errorFields(topicAuthorizationFailed),
      errorMessage: hiddenTopicsMessage,
    }
  }
  return mapResponse(next({ ...request, groupIds: allowed }), response => ({
    ...response,
    groups: [...response.groups.map(seen), ...refused.map(toDeniedGroupDescription)],
  }))
})

/** A topic that the user may not describe gets an error. A request for all offsets leaves such topics out instead. */
const describeOffsetsCheck = permissionCheck(describeShareGroupOffsets, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.groups, ({ groupId }) => access.may(describe, ofGroup, groupId))
  const named = allowed.map(group =>
    splitByPermission(group.topics ?? [], ({ topicName }) => access.may(describe, ofTopic, topicName)),
  )
  const groups = allowed.map((group, at) => ({ ...group, topics: group.topics && (named[at]?.allowed ?? []) }))
  const unknown = { startOffset: -1, leaderEpoch: 0, lag: -1, ...errorFields(topicAuthorizationFailed) }
  const errorsAt = (at: number) =>
    (named[at]?.refused ?? []).map(({ topicName, partitions }) => ({
      topicName,
      topicId: zeroUuid,
      partitions: partitions.map(partitionIndex => ({ partitionIndex, ...unknown })),
    }))
  return mapResponse(next({ groups }), response => {
    // The handler answers in the order of the request.
    const answered = response.groups.map((group, at) => ({
      ...group,
      topics: [...group.topics.filter(({ topicName }) => access.may(describe, ofTopic, topicName, true)), ...errorsAt(at)],
    }))
    const errors = refused.map(({ groupId }) => ({ groupId, topics: [], ...errorFields(groupAuthorizationFailed) }))
    return { ...response, groups: [...answered, ...errors] }
  })
})

const alterOffsetsCheck = permissionCheck(alterShareGroupOffsets, ({ access, next, request }) => {
  if (!access.may(read, ofGroup, request.groupId)) return errorResponse(alterShareGroupOffsets, groupAuthorizationFailed)
  const { allowed, refused } = splitByPermission(request.topics, ({ topicName }) => access.may(read, ofTopic, topicName))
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
  if (!access.may(aclOperation.delete, ofGroup, request.groupId))
    return errorResponse(deleteShareGroupOffsets, groupAuthorizationFailed)
  const { allowed, refused } = splitByPermission(request.topics, ({ topicName }) => access.may(read, ofTopic, topicName))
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
