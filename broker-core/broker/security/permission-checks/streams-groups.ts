import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { streamsGroupHeartbeat } from '../../../kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsGroupDescribe } from '../../../kafka/protocol/messages/89-streams-group-describe.ts'
import { streamsGroupTopologyDescriptionUpdate } from '../../../kafka/protocol/messages/93-streams-group-topology-description-update.ts'
import { listTopologyTopics } from '../../../kafka/protocol/streams-group-parts.ts'
import { undescribedStreamsGroup } from '../../server/handlers/89-streams-group-describe.ts'
import { hiddenTopicsMessage, mayRead, withOperations } from './groups.ts'
import {
  mapResponse,
  groupAuthorizationFailed,
  permissionCheck,
  errorResponse,
  splitByPermission,
  topicAuthorizationFailed,
} from './permission-check.ts'

type DescribedGroup = ResponseOf<typeof streamsGroupDescribe>['groups'][number]

/** Only the description names the output topics, and those of global stores. */
function topicsInTopology({ topology, topologyDescription }: DescribedGroup): readonly string[] {
  const nodes = [
    ...(topologyDescription?.subtopologies.flatMap(it => it.nodes) ?? []),
    ...(topologyDescription?.globalStores.flatMap(it => [it.source, it.processor]) ?? []),
  ]
  const described = nodes.flatMap(({ sourceTopics, sinkTopic }) =>
    sinkTopic === null ? sourceTopics : [...sourceTopics, sinkTopic],
  )
  return [...listTopologyTopics(topology?.subtopologies ?? []), ...described]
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
  const visible = (group: DescribedGroup): DescribedGroup =>
    topicsInTopology(group).every(topic => access.may(describe, aclResource.topic, topic))
      ? withOperations(access, group)
      : { ...undescribedStreamsGroup(group.groupId, topicAuthorizationFailed), errorMessage: hiddenTopicsMessage }
  return mapResponse(next({ ...request, groupIds: allowed }), response => ({
    ...response,
    groups: [
      ...response.groups.map(visible),
      ...refused.map(groupId => undescribedStreamsGroup(groupId, groupAuthorizationFailed)),
    ],
  }))
})

export const streamsGroupChecks = [heartbeatCheck, streamsGroupDescribeCheck, descriptionUpdateCheck]
