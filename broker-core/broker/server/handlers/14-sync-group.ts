import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { syncGroup } from '../../../kafka/protocol/messages/14-sync-group.ts'
import { handler, type Handler } from '../handler.ts'

const firstVersionWithProtocol = 5

/** SyncGroup v0-5: GRP-07, GRP-09, GRP-13. */
export function syncGroupHandler(deps: { readonly groups: Pick<GroupCoordinator, 'syncGroup'> }): Handler<typeof syncGroup> {
  return handler(syncGroup, async (request, { apiVersion }) => {
    // KIP-559: from v5 on, a request must name its protocol type and protocol.
    if (apiVersion >= firstVersionWithProtocol && (request.protocolType === null || request.protocolName === null)) {
      return { ...syncGroup.response.zero, errorCode: errorCode('INCONSISTENT_GROUP_PROTOCOL') }
    }
    // The assignments are views into the request's buffer. They are copied, or else the group would keep that whole buffer in memory.
    const assignments = request.assignments.map(({ memberId, assignment }) => ({ memberId, assignment: assignment.slice() }))
    const { error, protocolType, protocolName, assignment } = await deps.groups.syncGroup({ ...request, assignments })
    return { throttleTimeMs: 0, errorCode: errorCode(error), protocolType, protocolName, assignment }
  })
}
