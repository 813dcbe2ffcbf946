import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { shareGroupHeartbeat } from '../../../kafka/protocol/messages/76-share-group-heartbeat.ts'
import { groupCaller } from '../group-caller.ts'
import { handler, type Handler } from '../handler.ts'

/** ShareGroupHeartbeat v1 (KIP-932): a member joins, stays in or leaves a share group, and gets its assignment (SH-01, SH-08..10). */
export function shareGroupHeartbeatHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'shareHeartbeat'>
}): Handler<typeof shareGroupHeartbeat> {
  return handler(shareGroupHeartbeat, async (request, context) => {
    const reply = await deps.groups.shareHeartbeat({ ...request, caller: groupCaller(context) })
    return {
      throttleTimeMs: 0,
      errorCode: errorCode(reply.error),
      errorMessage: reply.message,
      memberId: reply.error === 'NONE' ? reply.memberId : null,
      memberEpoch: reply.memberEpoch,
      heartbeatIntervalMs: reply.heartbeatIntervalMs,
      assignment: reply.assignment && { topicPartitions: reply.assignment },
    }
  })
}
