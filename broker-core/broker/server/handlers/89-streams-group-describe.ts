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

/** StreamsGroupDescribe v0-1: GRP-16. */
export function streamsGroupDescribeHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'describeStreamsGroup'>
}): Handler<typeof streamsGroupDescribe> {
  return handler(streamsGroupDescribe, async request => {
    const authorizedOperations = request.includeAuthorizedOperations ? groupOperations : operationsNotRequested
    const describe = async (groupId: string): Promise<GroupResponse> => {
      const group = groupId === '' ? 'INVALID_GROUP_ID' : await deps.groups.describeStreamsGroup(groupId)
      if (typeof group === 'string') return undescribedStreamsGroup(groupId, group)
      if (group === undefined) {
        const errorMessage = `Group ${groupId} does not exist or is not a streams group.`
        return { ...undescribedStreamsGroup(groupId, 'GROUP_ID_NOT_FOUND'), errorMessage }
      }
      return { ...toWire(group), authorizedOperations, ...(request.includeTopologyDescription ? readDescription(group) : {}) }
    }
    return { throttleTimeMs: 0, groups: await Promise.all(request.groupIds.map(describe)) }
  })
}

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

function toWire(group: StreamsGroup): GroupResponse {
  const { topology, resolved } = group
  // Until the group is ready, its internal topics have only the partition counts that the application declared.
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

function readDescription({ description }: StreamsGroup): Partial<GroupResponse> {
  if (description === undefined) return { topologyDescriptionStatus: descriptionStatus.notStored }
  const topologyDescription = decodeDescription(description) ?? null
  return { topologyDescription, topologyDescriptionStatus: descriptionStatus[topologyDescription ? 'available' : 'error'] }
}
