import type { GroupReport } from '../../coordinator/groups/describe.ts'
import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeGroups } from '../../../kafka/protocol/messages/15-describe-groups.ts'
import { groupOperations, operationsNotRequested } from '../authorized-operations.ts'
import { handler, type Handler } from '../handler.ts'

type GroupResponse = ResponseOf<typeof describeGroups>['groups'][number]

/** From this version on, an unknown group is an error. Earlier versions only report it as Dead (KIP-1043). */
const firstVersionWithNotFound = 6

/** Handles DescribeGroups v0-6, which describes classic groups (GRP-14). */
export function describeGroupsHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'describeGroup'>
}): Handler<typeof describeGroups> {
  return handler(describeGroups, async (request, { apiVersion }) => {
    const authorizedOperations = request.includeAuthorizedOperations ? groupOperations : operationsNotRequested
    const describeGroup = async (groupId: string): Promise<GroupResponse> => {
      const result = await deps.groups.describeGroup(groupId)
      return { ...toGroupResponse(groupId, result, apiVersion), authorizedOperations }
    }
    return { throttleTimeMs: 0, groups: await Promise.all(request.groups.map(describeGroup)) }
  })
}

const emptyGroupResponse = {
  errorCode: 0,
  errorMessage: null,
  groupState: '',
  protocolType: '',
  protocolData: '',
  members: [],
  authorizedOperations: operationsNotRequested,
}

/** `group` is the coordinator's result: a description, the name of an error, or undefined if there is no such classic group. */
function toGroupResponse(groupId: string, group: GroupReport | KafkaErrorName | undefined, apiVersion: number): GroupResponse {
  if (typeof group === 'string') return { ...emptyGroupResponse, groupId, errorCode: errorCode(group) }
  if (group === undefined) {
    if (apiVersion < firstVersionWithNotFound) return { ...emptyGroupResponse, groupId, groupState: 'Dead' }
    const errorMessage = `Group ${groupId} is not a classic group.`
    return { ...emptyGroupResponse, groupId, groupState: 'Dead', errorCode: errorCode('GROUP_ID_NOT_FOUND'), errorMessage }
  }
  return {
    ...emptyGroupResponse,
    groupId,
    groupState: group.state,
    protocolType: group.protocolType,
    protocolData: group.protocolName,
    members: group.members.map(({ metadata, assignment, ...member }) => ({
      ...member,
      memberMetadata: metadata,
      memberAssignment: assignment,
    })),
  }
}
