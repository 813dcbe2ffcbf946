// The ACL checks for the APIs of streams groups (KIP-1071). A check runs in front of its API's handler: it calls the handler (`next`) with
// the part of the request that the user is authorized for, and responds to the rest with authorization errors.
import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { streamsGroupHeartbeat } from '../../../kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsGroupDescribe } from '../../../kafka/protocol/messages/89-streams-group-describe.ts'
import { streamsGroupTopologyDescriptionUpdate } from '../../../kafka/protocol/messages/93-streams-group-topology-description-update.ts'
import { listTopologyTopics } from '../../../kafka/protocol/streams-group-parts.ts'
import { undescribedStreamsGroup } from '../../server/handlers/89-streams-group-describe.ts'
import { hiddenTopicsMessage, mayRead, withAuthorizedOperations } from './groups.ts'
import {
  mapResponse,
  groupAuthorizationFailed,
  permissionCheck,
  errorResponse,
  splitByPermission,
  topicAuthorizationFailed,
} from './permission-check.ts'

type DescribedGroup = ResponseOf<typeof streamsGroupDescribe>['groups'][number]

/** Lists all topics of a group. Output topics and the topics of global stores appear only in `topologyDescription`, not in `topology`. */
function listGroupTopics({ topology, topologyDescription }: DescribedGroup): readonly string[] {
  const nodes = [
    ...(topologyDescription?.subtopologies.flatMap(it => it.nodes) ?? []),
    ...(topologyDescription?.globalStores.flatMap(it => [it.source, it.processor]) ?? []),
  ]
  const nodeTopics = nodes.flatMap(({ sourceTopics, sinkTopic }) =>
    sinkTopic === null ? sourceTopics : [...sourceTopics, sinkTopic],
  )
  return [...listTopologyTopics(topology?.subtopologies ?? []), ...nodeTopics]
}

const heartbeatCheck = permissionCheck(streamsGroupHeartbeat, ({ access, next, request }) => {
  if (!mayRead(access, request.groupId)) return errorResponse(streamsGroupHeartbeat, groupAuthorizationFailed)
  const topics = [...listTopologyTopics(request.topology?.subtopologies ?? [])]
  const { refused } = splitByPermission(topics, name => access.may(aclOperation.describe, aclResource.topic, name))
  return refused.length > 0 ? errorResponse(streamsGroupHeartbeat, topicAuthorizationFailed) : next(request)
})

const descriptionUpdateCheck = permissionCheck(streamsGroupTopologyDescriptionUpdate, ({ access, next, request }) =>
  mayRead(access, request.groupId)
    ? next(request)
    : errorResponse(streamsGroupTopologyDescriptionUpdate, groupAuthorizationFailed),
)

export const streamsGroupDescribeCheck = permissionCheck(streamsGroupDescribe, ({ access, next, request }) => {
  const { describe } = aclOperation
  const { allowed, refused } = splitByPermission(request.groupIds, groupId => access.may(describe, aclResource.group, groupId))
  // A group is described only if the user may describe all of its topics. `withAuthorizedOperations` fills in `authorizedOperations`.
  const hideIfUnauthorized = (group: DescribedGroup): DescribedGroup =>
    listGroupTopics(group).every(topic => access.may(describe, aclResource.topic, topic))
      ? withAuthorizedOperations(access, group)
      : { ...undescribedStreamsGroup(group.groupId, topicAuthorizationFailed), errorMessage: hiddenTopicsMessage }
  return mapResponse(next({ ...request, groupIds: allowed }), response => ({
    ...response,
    groups: [
      ...response.groups.map(hideIfUnauthorized),
      ...refused.map(groupId => undescribedStreamsGroup(groupId, groupAuthorizationFailed)),
    ],
  }))
})

export const streamsGroupChecks = [heartbeatCheck, streamsGroupDescribeCheck, descriptionUpdateCheck]
