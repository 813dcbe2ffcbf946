// Checks the ACLs for the group APIs. Each check passes the allowed part of a request to `next`, the API's handler, and adds
// authorization errors for the rest to the handler's response. `access` checks the permissions of the request's principal, and records
// each denial. `image` returns the current cluster metadata, and `response.zero` is a response with default values.

import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { offsetCommit } from '../../../kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../../kafka/protocol/messages/09-offset-fetch.ts'
import { findCoordinator } from '../../../kafka/protocol/messages/10-find-coordinator.ts'
import { joinGroup } from '../../../kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../../kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../../kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../../../kafka/protocol/messages/14-sync-group.ts'
import { describeGroups } from '../../../kafka/protocol/messages/15-describe-groups.ts'
import { listGroups } from '../../../kafka/protocol/messages/16-list-groups.ts'
import { deleteGroups } from '../../../kafka/protocol/messages/42-delete-groups.ts'
import { offsetDelete } from '../../../kafka/protocol/messages/47-offset-delete.ts'
import { consumerGroupHeartbeat } from '../../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import { consumerGroupDescribe } from '../../../kafka/protocol/messages/69-consumer-group-describe.ts'
import type { MetadataImage } from '../../controller/image.ts'
import type { Access } from '../../server/access.ts'
import { operationsNotRequested } from '../../server/authorized-operations.ts'
import {
  clusterAuthorizationFailed,
  mayOnCluster,
  type CheckedRequest,
  groupAuthorizationFailed,
  errorFields,
  errorResponse,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  mapResponse,
  topicNameOf,
  topicAuthorizationFailed,
  transactionalIdAuthorizationFailed,
} from './permission-check.ts'

/** Newer versions of a request identify a topic by id, older ones by name. */
interface TopicAddress {
  readonly name: string
  readonly topicId: string
}

const topicDeniedCode = errorCode(topicAuthorizationFailed)
const groupDeniedCode = errorCode(groupAuthorizationFailed)

export const mayRead = (access: Access, group: string): boolean => access.may(aclOperation.read, aclResource.group, group)

/** Whether a resource may appear in a list. Unlike a denied request, a resource that is left out is not recorded as a denial. */
function isVisible(access: Access, resourceType: number, name: string): boolean {
  const isQuiet = true
  return access.may(aclOperation.describe, resourceType, name, isQuiet)
}

/** A topic with an unknown id passes the check, because the handler returns UNKNOWN_TOPIC_ID for it. */
function mayAccessTopic(access: Access, operation: number, image: MetadataImage, topic: TopicAddress): boolean {
  const name = topicNameOf(image, topic)
  return name === undefined || access.may(operation, aclResource.topic, name)
}

/** For the requests of group members, which only need READ on the group. */
const createMemberCheck = <A extends Api<{ groupId: string }>>(api: A): PermissionCheck =>
  permissionCheck(api, ({ access, next, request }: CheckedRequest<A>) =>
    mayRead(access, (request as { groupId: string }).groupId) ? next(request) : errorResponse(api, groupAuthorizationFailed),
  )

const offsetCommitCheck = permissionCheck(offsetCommit, ({ access, image, next, request }) => {
  const toErrorTopics = (topics: typeof request.topics, error: number) =>
    topics.map(({ name, partitions, topicId }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })),
    }))
  if (!mayRead(access, request.groupId)) return { throttleTimeMs: 0, topics: toErrorTopics(request.topics, groupDeniedCode) }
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

type RequestedGroup = RequestOf<typeof offsetFetch>['groups'][number]
type FetchedTopic = ResponseOf<typeof offsetFetch>['groups'][number]['topics'][number]

const toPartitionError = (partitionIndex: number, error: number) => ({
  partitionIndex,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode: error,
})

/**
 * Each requested group or topic that the user may not describe gets an error. If a request asks for all offsets of a group (`topics` is
 * null), such topics are silently left out of the response instead.
 */
const offsetFetchCheck = permissionCheck(offsetFetch, async checked => {
  const { access, context, image, next, request } = checked
  if (context.apiVersion < 8) return await checkSingleGroupOffsetFetch(checked)
  const { allowed, refused } = splitByPermission(request.groups, ({ groupId }) =>
    access.may(aclOperation.describe, aclResource.group, groupId),
  )
  const { groups, errorTopicsByGroup } = removeDeniedTopics(allowed, access, image())
  const response = groups.length === 0 ? undefined : await next({ ...request, groups })
  const requestsAllTopics = (groupId: string) => request.groups.some(group => group.groupId === groupId && group.topics === null)
  const isTopicVisible = (topic: TopicAddress) => isVisible(access, aclResource.topic, topicNameOf(image(), topic) ?? '')
  const fetchedGroups = (response?.groups ?? []).map(group => {
    const visibleTopics = requestsAllTopics(group.groupId) ? group.topics.filter(isTopicVisible) : group.topics
    const errorTopics = errorTopicsByGroup.get(group.groupId) ?? []
    return { ...group, topics: [...visibleTopics, ...errorTopics] }
  })
  const errors = refused.map(({ groupId }) => ({ groupId, topics: [], errorCode: groupDeniedCode }))
  return { ...(response ?? offsetFetch.response.zero), groups: [...fetchedGroups, ...errors] }
})

/** Returns the groups of an OffsetFetch without the topics that the user may not describe, and the errors for those topics. */
function removeDeniedTopics(requestedGroups: readonly RequestedGroup[], access: Access, image: MetadataImage) {
  const errorTopicsByGroup = new Map<string, FetchedTopic[]>()
  const groups = requestedGroups.map(group => {
    const { allowed, refused } = splitByPermission(group.topics ?? [], topic =>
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
  const emptyResponse = offsetFetch.response.zero
  if (!access.may(aclOperation.describe, aclResource.group, groupId)) {
    if (context.apiVersion >= 2) return { ...emptyResponse, errorCode: groupDeniedCode, topics: [] }
    // Before v2 there is no error for the whole group.
    const errorTopics = (topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map(index => toPartitionError(index, groupDeniedCode)),
    }))
    return { ...emptyResponse, errorCode: 0, topics: errorTopics }
  }
  const requestsAllTopics = topics === null
  if (requestsAllTopics)
    return await mapResponse(next(request), response => ({
      ...response,
      topics: response.topics.filter(({ name }) => isVisible(access, aclResource.topic, name)),
    }))
  const { allowed, refused } = splitByPermission(topics, ({ name }) => access.may(aclOperation.describe, aclResource.topic, name))
  if (refused.length === 0) return await next(request)
  const errors = refused.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map(index => toPartitionError(index, topicDeniedCode)),
  }))
  return await mapResponse(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...errors],
  }))
}

const coordinatorKeyTypes = { group: 0, transaction: 1, share: 2 } as const

/** Returns the permission check for the keys of a FindCoordinator request, and the error for a key that fails it. */
function selectCoordinatorRule(access: Access, keyType: number) {
  const mayDescribe = (resourceType: number) => (key: string) => access.may(aclOperation.describe, resourceType, key)
  switch (keyType) {
    case coordinatorKeyTypes.transaction:
      return { mayFind: mayDescribe(aclResource.transactionalId), error: errorFields(transactionalIdAuthorizationFailed) }
    case coordinatorKeyTypes.share:
      // Only brokers look for the coordinator of a share partition.
      return { mayFind: () => mayOnCluster(access, aclOperation.clusterAction), error: errorFields(clusterAuthorizationFailed) }
    default:
      return { mayFind: mayDescribe(aclResource.group), error: errorFields(groupAuthorizationFailed) }
  }
}

const findCoordinatorCheck = permissionCheck(findCoordinator, ({ access, context, next, request }) => {
  const { mayFind, error } = selectCoordinatorRule(access, request.keyType)
  const noNode = { nodeId: -1, host: '', port: -1 }
  // Before v4, a request has only one key.
  if (context.apiVersion < 4)
    return mayFind(request.key) ? next(request) : { ...findCoordinator.response.zero, ...error, ...noNode }
  const { allowed, refused } = splitByPermission(request.coordinatorKeys, mayFind)
  if (refused.length === 0) return next(request)
  const errors = refused.map(key => ({ key, ...noNode, ...error }))
  if (allowed.length === 0) return { ...findCoordinator.response.zero, coordinators: errors }
  return mapResponse(next({ ...request, coordinatorKeys: allowed }), response => ({
    ...response,
    coordinators: [...response.coordinators, ...errors],
  }))
})

const joinGroupCheck = permissionCheck(joinGroup, ({ access, context, next, request }) => {
  if (mayRead(access, request.groupId)) return next(request)
  // The protocol name is nullable only from v7 on.
  return { ...errorResponse(joinGroup, groupAuthorizationFailed), protocolName: context.apiVersion < 7 ? '' : null }
})

const describeGroupsCheck = permissionCheck(describeGroups, ({ access, context, next, request }) => {
  const { allowed, refused } = splitByPermission(request.groups, group =>
    access.may(aclOperation.describe, aclResource.group, group),
  )
  const errors = refused.map(groupId => ({
    groupId,
    ...errorFields(groupAuthorizationFailed),
    groupState: '',
    protocolType: '',
    // The response has an error message only from v6 on.
    ...(context.apiVersion < 6 ? { errorMessage: null } : {}),
    protocolData: '',
    members: [],
    authorizedOperations: operationsNotRequested,
  }))
  return mapResponse(next({ ...request, groups: allowed }), response => ({
    ...response,
    groups: [...response.groups.map(group => withOperations(access, group)), ...errors],
  }))
})

/** Fills in the operations that the user may perform on a group, if the request asked for them. */
export function withOperations<G extends { groupId: string; errorCode: number; authorizedOperations: number }>(
  access: Access,
  group: G,
): G {
  const { authorizedOperations, errorCode: error, groupId } = group
  if (authorizedOperations === operationsNotRequested || error !== 0) return group
  return { ...group, authorizedOperations: access.operations(aclResource.group, groupId) }
}

const listGroupsCheck = permissionCheck(listGroups, ({ access, next, request }) => {
  // A user who may describe the cluster sees all groups.
  if (isVisible(access, aclResource.cluster, clusterName)) return next(request)
  return mapResponse(next(request), response => ({
    ...response,
    groups: response.groups.filter(({ groupId }) => isVisible(access, aclResource.group, groupId)),
  }))
})

const deleteGroupsCheck = permissionCheck(deleteGroups, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.groupsNames, group =>
    access.may(aclOperation.delete, aclResource.group, group),
  )
  if (refused.length === 0) return next(request)
  const errors = refused.map(groupId => ({ groupId, ...errorFields(groupAuthorizationFailed) }))
  return mapResponse(next({ ...request, groupsNames: allowed }), response => ({
    ...response,
    results: [...response.results, ...errors],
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

/** A member must be allowed to describe the topics that it names. Those that a pattern matches are filtered by the coordinator. */
const consumerHeartbeatCheck = permissionCheck(consumerGroupHeartbeat, ({ access, next, request }) => {
  if (!mayRead(access, request.groupId)) return errorResponse(consumerGroupHeartbeat, groupAuthorizationFailed)
  const names = request.subscribedTopicNames ?? []
  // Every topic is checked, so that each denial is recorded.
  const isRefused = names.filter(name => !access.may(aclOperation.describe, aclResource.topic, name)).length > 0
  return isRefused ? errorResponse(consumerGroupHeartbeat, topicAuthorizationFailed) : next(request)
})

type DescribedGroup = ResponseOf<typeof consumerGroupDescribe>['groups'][number]

/** Returns the response entry for a consumer group or share group that the user may not describe. */
export const toDeniedGroupDescription = (groupId: string) => ({
  groupId,
  ...errorFields(groupAuthorizationFailed),
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
  authorizedOperations: operationsNotRequested,
})

export const hiddenTopicsMessage = 'The group has described topic(s) that the client is not authorized to describe.'

const consumerDescribeCheck = permissionCheck(consumerGroupDescribe, ({ access, next, request }) => {
  const { allowed, refused } = splitByPermission(request.groupIds, group =>
    access.may(aclOperation.describe, aclResource.group, group),
  )
  const errors = refused.map(toDeniedGroupDescription)
  // The description of a group names its assigned topics, so the user must be allowed to describe all of them.
  const checkAssignedTopics = (group: DescribedGroup): DescribedGroup => {
    const topics = group.members.flatMap(it => [...it.assignment.topicPartitions, ...it.targetAssignment.topicPartitions])
    if (topics.every(({ topicName }) => access.may(aclOperation.describe, aclResource.topic, topicName)))
      return withOperations(access, group)
    return { ...toDeniedGroupDescription(group.groupId), errorCode: topicDeniedCode, errorMessage: hiddenTopicsMessage }
  }
  return mapResponse(next({ ...request, groupIds: allowed }), response => ({
    ...response,
    groups: [...response.groups.map(checkAssignedTopics), ...errors],
  }))
})

export const groupChecks: readonly PermissionCheck[] = [
  offsetCommitCheck,
  offsetFetchCheck,
  findCoordinatorCheck,
  describeGroupsCheck,
  listGroupsCheck,
  deleteGroupsCheck,
  offsetDeleteCheck,
  consumerHeartbeatCheck,
  consumerDescribeCheck,
  joinGroupCheck,
  createMemberCheck(heartbeat),
  createMemberCheck(leaveGroup),
  createMemberCheck(syncGroup),
]
