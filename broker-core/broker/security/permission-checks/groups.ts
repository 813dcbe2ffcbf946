// Checks the ACLs for the group APIs: being a member of a group, and describing, listing and deleting groups. Each check passes the
// allowed part of a request to `next`, the API's handler, and adds authorization errors for the rest to the handler's response.
// `access` checks the permissions of the request's principal, and records each denial.

import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../../../kafka/protocol/api.ts'
import { joinGroup } from '../../../kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../../kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../../kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../../../kafka/protocol/messages/14-sync-group.ts'
import { describeGroups } from '../../../kafka/protocol/messages/15-describe-groups.ts'
import { listGroups } from '../../../kafka/protocol/messages/16-list-groups.ts'
import { deleteGroups } from '../../../kafka/protocol/messages/42-delete-groups.ts'
import { consumerGroupHeartbeat } from '../../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import { consumerGroupDescribe } from '../../../kafka/protocol/messages/69-consumer-group-describe.ts'
import type { Access } from '../../server/access.ts'
import { operationsNotRequested } from '../../server/authorized-operations.ts'
import { committedOffsetChecks } from './committed-offsets.ts'
import { findCoordinatorCheck } from './find-coordinator.ts'
import {
  type CheckedRequest,
  groupAuthorizationFailed,
  errorFields,
  errorResponse,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  mapResponse,
  topicAuthorizationFailed,
} from './permission-check.ts'

const topicDeniedCode = errorCode(topicAuthorizationFailed)

export const mayRead = (access: Access, group: string): boolean => access.may(aclOperation.read, aclResource.group, group)

/** For the requests of group members, which only need READ on the group. */
const createMemberCheck = <A extends Api<{ groupId: string }>>(api: A): PermissionCheck =>
  permissionCheck(api, ({ access, next, request }: CheckedRequest<A>) =>
    mayRead(access, (request as { groupId: string }).groupId) ? next(request) : errorResponse(api, groupAuthorizationFailed),
  )

const joinGroupCheck = permissionCheck(joinGroup, ({ access, context, next, request }) => {
  if (mayRead(access, request.groupId)) return next(request)
  // The protocol name is nullable only from v7 on.
  return { ...errorResponse(joinGroup, groupAuthorizationFailed), protocolName: context.apiVersion < 7 ? '' : null }
})

/** A member must be allowed to describe the topics that it names. Those that a pattern matches are filtered by the coordinator. */
const consumerHeartbeatCheck = permissionCheck(consumerGroupHeartbeat, ({ access, next, request }) => {
  if (!mayRead(access, request.groupId)) return errorResponse(consumerGroupHeartbeat, groupAuthorizationFailed)
  const names = request.subscribedTopicNames ?? []
  // Every topic is checked, so that each denial is recorded.
  const deniedNames = names.filter(name => !access.may(aclOperation.describe, aclResource.topic, name))
  return deniedNames.length > 0 ? errorResponse(consumerGroupHeartbeat, topicAuthorizationFailed) : next(request)
})

/** Fills in the operations that the user may perform on a group, if the request asked for them (KIP-430). */
export function withAuthorizedOperations<G extends { groupId: string; errorCode: number; authorizedOperations: number }>(
  access: Access,
  group: G,
): G {
  const { authorizedOperations, errorCode: error, groupId } = group
  if (authorizedOperations === operationsNotRequested || error !== 0) return group
  return { ...group, authorizedOperations: access.operations(aclResource.group, groupId) }
}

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
    groups: [...response.groups.map(group => withAuthorizedOperations(access, group)), ...errors],
  }))
})

/** Whether a resource may appear in a list. Unlike a denied request, a resource that is left out is not recorded as a denial. */
function isVisible(access: Access, resourceType: number, name: string): boolean {
  const isQuiet = true
  return access.may(aclOperation.describe, resourceType, name, isQuiet)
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
  return mapResponse(next({ ...request, groupIds: allowed }), response => ({
    ...response,
    groups: [...response.groups.map(group => checkAssignedTopics(access, group)), ...errors],
  }))
})

/** The description of a group names its assigned topics. Unless the user may describe all of them, it is replaced with an error. */
function checkAssignedTopics(access: Access, group: DescribedGroup): DescribedGroup {
  const topics = group.members.flatMap(({ assignment, targetAssignment }) => [
    ...assignment.topicPartitions,
    ...targetAssignment.topicPartitions,
  ])
  const hasHiddenTopic = topics.some(({ topicName }) => !access.may(aclOperation.describe, aclResource.topic, topicName))
  if (!hasHiddenTopic) return withAuthorizedOperations(access, group)
  return { ...toDeniedGroupDescription(group.groupId), errorCode: topicDeniedCode, errorMessage: hiddenTopicsMessage }
}

export const groupChecks: readonly PermissionCheck[] = [
  ...committedOffsetChecks,
  findCoordinatorCheck,
  describeGroupsCheck,
  listGroupsCheck,
  deleteGroupsCheck,
  consumerHeartbeatCheck,
  consumerDescribeCheck,
  joinGroupCheck,
  createMemberCheck(heartbeat),
  createMemberCheck(leaveGroup),
  createMemberCheck(syncGroup),
]
