import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { streamsGroupDescribe } from '../../../kafka/protocol/messages/89-streams-group-describe.ts'
import { descriptionStatus } from '../../../kafka/protocol/streams-group-parts.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { noTarget } from '../../coordinator/groups/common/members.ts'
import { decodeDescription } from '../../coordinator/groups/streams/description.ts'
import { type StreamsGroup, streamsGroupState } from '../../coordinator/groups/streams/streams-group.ts'
import { listTasks } from '../../coordinator/groups/streams/tasks.ts'
import { groupOperations, operationsNotRequested } from '../authorized-operations.ts'
import { handler, type Handler } from '../handler.ts'

type GroupResponse = ResponseOf<typeof streamsGroupDescribe>['groups'][number]

/** StreamsGroupDescribe v0-1 (GRP-16): describes the state, topology, members and task assignments of streams groups (KIP-1071). */
export function streamsGroupDescribeHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'describeStreamsGroup'>
}): Handler<typeof streamsGroupDescribe> {
  return handler(streamsGroupDescribe, async request => {
    const authorizedOperations = request.includeAuthorizedOperations ? groupOperations : operationsNotRequested
    const describe = async (groupId: string): Promise<GroupResponse> => {
      const group = groupId === '' ? 'INVALID_GROUP_ID' : await deps.groups.describeStreamsGroup(groupId)
      // A string is the name of an error.
      if (typeof group === 'string') return undescribedStreamsGroup(groupId, group)
      if (group === undefined) {
        const errorMessage = `Group ${groupId} does not exist or is not a streams group.`
        return { ...undescribedStreamsGroup(groupId, 'GROUP_ID_NOT_FOUND'), errorMessage }
      }
      return {
        ...toGroupResponse(group),
        authorizedOperations,
        ...(request.includeTopologyDescription ? readDescription(group) : {}),
      }
    }
    return { throttleTimeMs: 0, groups: await Promise.all(request.groupIds.map(describe)) }
  })
}

/** The response entry of a group, with only its id and an error code. All other fields are empty. */
export const undescribedStreamsGroup = (groupId: string, error: KafkaErrorName): GroupResponse => ({
  groupId,
  errorCode: errorCode(error),
  errorMessage: null,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  topology: null,
  members: [],
  authorizedOperations: operationsNotRequested,
  topologyDescription: null,
  topologyDescriptionStatus: descriptionStatus.notRequested,
  assignorName: null,
})

function toGroupResponse(group: StreamsGroup): GroupResponse {
  const { topology, resolved } = group
  // `resolved` is the topology with the partition counts of all its topics. Until it is ready, the application's own version is sent.
  const isReady = resolved !== undefined && resolved.problem === undefined
  const subtopologies = isReady ? [...resolved.subtopologies.values()] : (topology?.subtopologies ?? [])
  return {
    ...undescribedStreamsGroup(group.groupId, 'NONE'),
    groupState: streamsGroupState(group),
    groupEpoch: group.epoch,
    assignmentEpoch: group.targetEpoch,
    topology: topology === undefined ? null : { epoch: topology.epoch, subtopologies },
    members: [...group.members.values()].map(member => ({
      ...member,
      memberEpoch: member.epoch,
      assignment: listTasks(member.assigned),
      targetAssignment: listTasks(group.targets.get(member.memberId) ?? noTarget),
      isClassic: false,
    })),
    assignorName: 'sticky',
  }
}

/** Decodes the description of the topology (its sources, processors and sinks), if the group has stored one. */
function readDescription({ description }: StreamsGroup): Partial<GroupResponse> {
  if (description === undefined) return { topologyDescriptionStatus: descriptionStatus.notStored }
  const topologyDescription = decodeDescription(description) ?? null
  return { topologyDescription, topologyDescriptionStatus: descriptionStatus[topologyDescription ? 'available' : 'error'] }
}
