// Checks the ACLs for the APIs that commit, delete and fetch a group's offsets. Each needs a permission on the group and on every topic.
// Example: a user who may read `orders` but not `payments` commits offsets for both topics. Only `orders` is passed to `next`, the API's
// handler, and TOPIC_AUTHORIZATION_FAILED for `payments` is added to the handler's response.
// `access` checks the permissions of the request's principal, and records each denial. `image` returns the current cluster metadata.

import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { offsetCommit } from '../../../kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../../kafka/protocol/messages/09-offset-fetch.ts'
import { offsetDelete } from '../../../kafka/protocol/messages/47-offset-delete.ts'
import type { MetadataImage } from '../../controller/image.ts'
import type { Access } from '../../server/access.ts'
import {
  type CheckedRequest,
  errorResponse,
  groupAuthorizationFailed,
  mapResponse,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  topicAuthorizationFailed,
  topicNameOf,
} from './permission-check.ts'

/** Newer versions of a request identify a topic by id, older ones by name. */
interface TopicAddress {
  readonly name: string
  readonly topicId: string
}

const topicDeniedCode = errorCode(topicAuthorizationFailed)
const groupDeniedCode = errorCode(groupAuthorizationFailed)

/** A topic with an unknown id passes the check, because the handler returns UNKNOWN_TOPIC_ID for it. */
function mayAccessTopic(access: Access, operation: number, image: MetadataImage, topic: TopicAddress): boolean {
  const name = topicNameOf(image, topic)
  return name === undefined || access.may(operation, aclResource.topic, name)
}

/** Whether a topic may appear in a list of all offsets. A topic that is left out of such a list is not recorded as a denial. */
function isTopicVisible(access: Access, name: string): boolean {
  const isQuiet = true
  return access.may(aclOperation.describe, aclResource.topic, name, isQuiet)
}

const offsetCommitCheck = permissionCheck(offsetCommit, ({ access, image, next, request }) => {
  const toErrorTopics = (topics: typeof request.topics, error: number) =>
    topics.map(({ name, partitions, topicId }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })),
    }))
  if (!access.may(aclOperation.read, aclResource.group, request.groupId))
    return { throttleTimeMs: 0, topics: toErrorTopics(request.topics, groupDeniedCode) }
  const { allowed, refused } = splitByPermission(request.topics, topic =>
    mayAccessTopic(access, aclOperation.read, image(), topic),
  )
  if (refused.length === 0) return next(request)
  const errorTopics = toErrorTopics(refused, topicDeniedCode)
  if (allowed.length === 0) return { throttleTimeMs: 0, topics: errorTopics }
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...errorTopics],
  }))
})

const offsetDeleteCheck = permissionCheck(offsetDelete, ({ access, next, request }) => {
  if (!access.may(aclOperation.delete, aclResource.group, request.groupId))
    return errorResponse(offsetDelete, groupAuthorizationFailed)
  const { allowed, refused } = splitByPermission(request.topics, ({ name }) =>
    access.may(aclOperation.read, aclResource.topic, name),
  )
  if (refused.length === 0) return next(request)
  const errorTopics = refused.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: topicDeniedCode })),
  }))
  return mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...errorTopics],
  }))
})

type RequestedGroup = RequestOf<typeof offsetFetch>['groups'][number]
type FetchedTopic = ResponseOf<typeof offsetFetch>['groups'][number]['topics'][number]

/** An OffsetFetch response with default values in all fields. */
const emptyResponse = offsetFetch.response.zero

const toPartitionError = (partitionIndex: number, error: number) => ({
  partitionIndex,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode: error,
})

/**
 * Each requested group or topic that the user may not describe gets an error. If a request asks for all offsets of a group (`topics` is
 * null), the topics that the user may not describe are left out of the response instead.
 */
const offsetFetchCheck = permissionCheck(offsetFetch, async checked => {
  const { access, context, image, next, request } = checked
  if (context.apiVersion < 8) return await checkSingleGroupOffsetFetch(checked)
  const { allowed, refused } = splitByPermission(request.groups, ({ groupId }) =>
    access.may(aclOperation.describe, aclResource.group, groupId),
  )
  const { groups, errorTopicsByGroup } = removeDeniedTopics(allowed, access, image())
  const response = groups.length === 0 ? undefined : await next({ ...request, groups })
  const fetchedGroups = (response?.groups ?? []).map(group => {
    const requestsAllTopics = request.groups.some(({ groupId, topics }) => groupId === group.groupId && topics === null)
    const visibleTopics = requestsAllTopics
      ? group.topics.filter(topic => isTopicVisible(access, topicNameOf(image(), topic) ?? ''))
      : group.topics
    const errorTopics = errorTopicsByGroup.get(group.groupId) ?? []
    return { ...group, topics: [...visibleTopics, ...errorTopics] }
  })
  const errors = refused.map(({ groupId }) => ({ groupId, topics: [], errorCode: groupDeniedCode }))
  return { ...(response ?? emptyResponse), groups: [...fetchedGroups, ...errors] }
})

/** Returns the groups of an OffsetFetch without the topics that the user may not describe, and the errors for those topics. */
function removeDeniedTopics(requestedGroups: readonly RequestedGroup[], access: Access, image: MetadataImage) {
  const errorTopicsByGroup = new Map<string, FetchedTopic[]>()
  const groups = requestedGroups.map(group => {
    // A request for all topics names none that could be denied. Its response is filtered instead.
    if (group.topics === null) return group
    const { allowed, refused } = splitByPermission(group.topics, topic =>
      mayAccessTopic(access, aclOperation.describe, image, topic),
    )
    if (refused.length === 0) return group
    const errorTopics = refused.map(({ name, partitionIndexes, topicId }) => ({
      name,
      topicId,
      partitions: partitionIndexes.map(index => toPartitionError(index, topicDeniedCode)),
    }))
    errorTopicsByGroup.set(group.groupId, errorTopics)
    return { ...group, topics: allowed }
  })
  return { groups, errorTopicsByGroup }
}

/** Before v8, an OffsetFetch request has only one group. */
async function checkSingleGroupOffsetFetch({ access, context, next, request }: CheckedRequest<typeof offsetFetch>) {
  const { groupId, topics } = request
  if (!access.may(aclOperation.describe, aclResource.group, groupId)) {
    if (context.apiVersion >= 2) return { ...emptyResponse, errorCode: groupDeniedCode, topics: [] }
    // Before v2 there is no error for the whole group.
    const errorTopics = (topics ?? []).map(topic => toSingleGroupTopicError(topic, groupDeniedCode))
    return { ...emptyResponse, errorCode: 0, topics: errorTopics }
  }
  const requestsAllTopics = topics === null
  if (requestsAllTopics)
    return await mapResponse(next(request), response => ({
      ...response,
      topics: response.topics.filter(({ name }) => isTopicVisible(access, name)),
    }))
  const { allowed, refused } = splitByPermission(topics, ({ name }) => access.may(aclOperation.describe, aclResource.topic, name))
  if (refused.length === 0) return await next(request)
  const errors = refused.map(topic => toSingleGroupTopicError(topic, topicDeniedCode))
  return await mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...errors],
  }))
}

const toSingleGroupTopicError = (
  topic: { readonly name: string; readonly partitionIndexes: readonly number[] },
  error: number,
) => ({
  name: topic.name,
  partitions: topic.partitionIndexes.map(index => toPartitionError(index, error)),
})

export const committedOffsetChecks: readonly PermissionCheck[] = [offsetCommitCheck, offsetDeleteCheck, offsetFetchCheck]
