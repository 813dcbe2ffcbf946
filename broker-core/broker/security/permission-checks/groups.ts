// Checks the ACLs for the group APIs. A check passes the allowed part of a request to `next`, the API's handler, and adds an
// authorization error for the rest to its response. `separated` splits a list into these two parts, `changedAnswer` edits a
// response that may be a promise, and `refusedWhole` creates a response that has only an error.
import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../../../kafka/protocol/api.ts'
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
import type { Access } from '../../server/access.ts'
import { operationsNotRequested } from '../../server/authorized-operations.ts'
import {
  clusterRefused,
  mayWithCluster,
  type Asked,
  groupRefused,
  refusalOf,
  refusedWhole,
  type PermissionCheck,
  permissionCheck,
  separated,
  changedAnswer,
  topicNameOf,
  topicRefused,
  transactionRefused,
} from './permission-check.ts'

const topicErrorCode = errorCode(topicRefused)
const groupErrorCode = errorCode(groupRefused)

export const mayRead = (access: Access, group: string): boolean => access.may(aclOperation.read, aclResource.group, group)

/** For filtering a list. Unlike a denied request, a resource that is left out is not recorded as a denial. */
const isVisible = (access: Access, resourceType: number, name: string): boolean =>
  access.may(aclOperation.describe, resourceType, name, true)

/** A request of a member needs the permission to read its group. */
const createMemberCheck = <A extends Api<{ groupId: string }>>(api: A): PermissionCheck =>
  permissionCheck(api, ({ access, next, request }: Asked<A>) =>
    mayRead(access, (request as { groupId: string }).groupId) ? next(request) : refusedWhole(api, groupRefused),
  )

const offsetCommitCheck = permissionCheck(offsetCommit, ({ access, image, next, request }) => {
  const toErrorTopics = (topics: typeof request.topics, error: number) =>
    topics.map(({ name, partitions, topicId }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: error })),
    }))
  if (!mayRead(access, request.groupId)) return { throttleTimeMs: 0, topics: toErrorTopics(request.topics, groupErrorCode) }
  const { allowed, refused } = separated(request.topics, topic => {
    const name = topicNameOf(image(), topic)
    return name === undefined || access.may(aclOperation.read, aclResource.topic, name)
  })
  if (refused.length === 0) return next(request)
  const topics = toErrorTopics(refused, topicErrorCode)
  if (allowed.length === 0) return { throttleTimeMs: 0, topics }
  return changedAnswer(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...topics],
  }))
})

type FetchedTopic = ResponseOf<typeof offsetFetch>['groups'][number]['topics'][number]

const noOffset = (partitionIndex: number, error: number) => ({
  partitionIndex,
  committedOffset: -1,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode: error,
})

/** Each group and topic that the user may not describe gets an error. A request for all offsets leaves such topics out instead. */
const offsetFetchCheck = permissionCheck(offsetFetch, async asked => {
  const { access, context, image, next, request } = asked
  if (context.apiVersion < 8) return await checkSingleGroupOffsetFetch(asked)
  const { allowed, refused } = separated(request.groups, ({ groupId }) =>
    access.may(aclOperation.describe, aclResource.group, groupId),
  )
  const mayDescribe = (topic: { name: string; topicId: string }): boolean => {
    const name = topicNameOf(image(), topic)
    return name === undefined || access.may(aclOperation.describe, aclResource.topic, name)
  }
  const errorTopicsByGroup = new Map<string, FetchedTopic[]>()
  const groups = allowed.map(group => {
    const topics = separated(group.topics ?? [], mayDescribe)
    if (topics.refused.length === 0) return group
    errorTopicsByGroup.set(
      group.groupId,
      topics.refused.map(({ name, partitionIndexes, topicId }) => ({
        name,
        topicId,
        partitions: partitionIndexes.map(index => noOffset(index, topicErrorCode)),
      })),
    )
    return { ...group, topics: topics.allowed }
  })
  const response = groups.length === 0 ? undefined : await next({ ...request, groups })
  const requestsAllTopics = (groupId: string) => request.groups.some(group => group.groupId === groupId && group.topics === null)
  const isTopicVisible = (topic: { name: string; topicId: string }) =>
    isVisible(access, aclResource.topic, topicNameOf(image(), topic) ?? '')
  const fetchedGroups = (response?.groups ?? []).map(group => ({
    ...group,
    topics: [
      ...(requestsAllTopics(group.groupId) ? group.topics.filter(isTopicVisible) : group.topics),
      ...(errorTopicsByGroup.get(group.groupId) ?? []),
    ],
  }))
  const errors = refused.map(({ groupId }) => ({ groupId, topics: [], errorCode: groupErrorCode }))
  return { ...(response ?? offsetFetch.response.zero), groups: [...fetchedGroups, ...errors] }
})

/** Before v8, an OffsetFetch request has only one group. */
async function checkSingleGroupOffsetFetch({ access, context, next, request }: Asked<typeof offsetFetch>) {
  const { groupId, topics } = request
  const emptyResponse = offsetFetch.response.zero
  if (!access.may(aclOperation.describe, aclResource.group, groupId)) {
    if (context.apiVersion >= 2) return { ...emptyResponse, errorCode: groupErrorCode, topics: [] }
    // Before v2 there is no error for the whole group.
    const errorTopics = (topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map(index => noOffset(index, groupErrorCode)),
    }))
    return { ...emptyResponse, errorCode: 0, topics: errorTopics }
  }
  if (topics === null)
    return await changedAnswer(next(request), response => ({
      ...response,
      topics: response.topics.filter(({ name }) => isVisible(access, aclResource.topic, name)),
    }))
  const { allowed, refused } = separated(topics, ({ name }) => access.may(aclOperation.describe, aclResource.topic, name))
  if (refused.length === 0) return await next(request)
  const errors = refused.map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map(index => noOffset(index, topicErrorCode)),
  }))
  return await changedAnswer(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...errors],
  }))
}

/** The key type 1 stands for a transactional id, 0 for a group, and 2 for a share partition, which only brokers look for. */
const findCoordinatorCheck = permissionCheck(findCoordinator, ({ access, context, next, request }) => {
  const isTransaction = request.keyType === 1
  const type = isTransaction ? aclResource.transactionalId : aclResource.group
  const isShare = request.keyType === 2
  const resourceError = isTransaction ? transactionRefused : groupRefused
  const error = refusalOf(isShare ? clusterRefused : resourceError)
  const mayFind = (key: string) =>
    isShare ? mayWithCluster(access, aclOperation.clusterAction) : access.may(aclOperation.describe, type, key)
  const noNode = { nodeId: -1, host: '', port: -1 }
  // Before v4, a request has only one key.
  if (context.apiVersion < 4)
    return mayFind(request.key) ? next(request) : { ...findCoordinator.response.zero, ...error, ...noNode }
  const { allowed, refused } = separated(request.coordinatorKeys, mayFind)
  if (refused.length === 0) return next(request)
  const coordinators = refused.map(key => ({ key, ...noNode, ...error }))
  if (allowed.length === 0) return { ...findCoordinator.response.zero, coordinators }
  return changedAnswer(next({ ...request, coordinatorKeys: allowed }), response => ({
    ...response,
    coordinators: [...response.coordinators, ...coordinators],
  }))
})

const joinGroupCheck = permissionCheck(joinGroup, ({ access, context, next, request }) => {
  if (mayRead(access, request.groupId)) return next(request)
  // The protocol name is nullable only from v7 on.
  return { ...refusedWhole(joinGroup, groupRefused), protocolName: context.apiVersion < 7 ? '' : null }
})

const describeGroupsCheck = permissionCheck(describeGroups, ({ access, context, next, request }) => {
  const { allowed, refused } = separated(request.groups, group => access.may(aclOperation.describe, aclResource.group, group))
  const errors = refused.map(groupId => ({
    groupId,
    ...refusalOf(groupRefused),
    groupState: '',
    protocolType: '',
    ...(context.apiVersion < 6 ? { errorMessage: null } : {}),
    protocolData: '',
    members: [],
    authorizedOperations: operationsNotRequested,
  }))
  return changedAnswer(next({ ...request, groups: allowed }), response => ({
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
  if (isVisible(access, aclResource.cluster, clusterName)) return next(request)
  return changedAnswer(next(request), response => ({
    ...response,
    groups: response.groups.filter(({ groupId }) => isVisible(access, aclResource.group, groupId)),
  }))
})

const deleteGroupsCheck = permissionCheck(deleteGroups, ({ access, next, request }) => {
  const { allowed, refused } = separated(request.groupsNames, group => access.may(aclOperation.delete, aclResource.group, group))
  if (refused.length === 0) return next(request)
  const errors = refused.map(groupId => ({ groupId, ...refusalOf(groupRefused) }))
  return changedAnswer(next({ ...request, groupsNames: allowed }), response => ({
    ...response,
    results: [...response.results, ...errors],
  }))
})

const offsetDeleteCheck = permissionCheck(offsetDelete, ({ access, next, request }) => {
  if (!access.may(aclOperation.delete, aclResource.group, request.groupId)) return refusedWhole(offsetDelete, groupRefused)
  const { allowed, refused } = separated(request.topics, ({ name }) => access.may(aclOperation.read, aclResource.topic, name))
  if (refused.length === 0) return next(request)
  const topics = refused.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: topicErrorCode })),
  }))
  return changedAnswer(next({ ...request, topics: allowed }), response => ({
    ...response,
    topics: [...response.topics, ...topics],
  }))
})

/** A member must be allowed to describe the topics that it names. Those that a pattern matches are filtered by the coordinator. */
const consumerHeartbeatCheck = permissionCheck(consumerGroupHeartbeat, ({ access, next, request }) => {
  if (!mayRead(access, request.groupId)) return refusedWhole(consumerGroupHeartbeat, groupRefused)
  const names = request.subscribedTopicNames ?? []
  // Every topic is checked, so that each denial is recorded.
  const isRefused = names.filter(name => !access.may(aclOperation.describe, aclResource.topic, name)).length > 0
  return isRefused ? refusedWhole(consumerGroupHeartbeat, topicRefused) : next(request)
})

type DescribedGroup = ResponseOf<typeof consumerGroupDescribe>['groups'][number]

/** A consumer group or share group that the user may not describe. */
export const refusedDescription = (groupId: string) => ({
  groupId,
  ...refusalOf(groupRefused),
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: [],
  authorizedOperations: operationsNotRequested,
})

export const hiddenTopicsMessage = 'The group has described topic(s) that the client is not authorized to describe.'

const consumerDescribeCheck = permissionCheck(consumerGroupDescribe, ({ access, next, request }) => {
  const { allowed, refused } = separated(request.groupIds, group => access.may(aclOperation.describe, aclResource.group, group))
  const errors = refused.map(refusedDescription)
  const checkAssignedTopics = (group: DescribedGroup): DescribedGroup => {
    const topics = group.members.flatMap(it => [...it.assignment.topicPartitions, ...it.targetAssignment.topicPartitions])
    if (topics.every(({ topicName }) => access.may(aclOperation.describe, aclResource.topic, topicName)))
      return withOperations(access, group)
    return { ...refusedDescription(group.groupId), errorCode: topicErrorCode, errorMessage: hiddenTopicsMessage }
  }
  return changedAnswer(next({ ...request, groupIds: allowed }), response => ({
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
