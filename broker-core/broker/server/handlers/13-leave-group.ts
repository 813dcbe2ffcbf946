import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { leaveGroup } from '../../../kafka/protocol/messages/13-leave-group.ts'
import { handler, type Handler } from '../handler.ts'

const severalMembersSince = 3

/** LeaveGroup v0-5: GRP-08, GRP-10. */
export function leaveGroupHandler(deps: { readonly groups: Pick<GroupCoordinator, 'leaveGroup'> }): Handler<typeof leaveGroup> {
  return handler(leaveGroup, async ({ groupId, memberId, members }, { apiVersion }) => {
    const isSingleMemberVersion = apiVersion < severalMembersSince
    const leaving = isSingleMemberVersion ? [{ memberId, groupInstanceId: null }] : members
    const reply = await deps.groups.leaveGroup({ groupId, members: leaving })
    // Those versions have no list of members in the response, so the member's error becomes the top-level error.
    const error = isSingleMemberVersion && reply.error === 'NONE' ? (reply.members[0]?.error ?? 'NONE') : reply.error
    return {
      throttleTimeMs: 0,
      errorCode: errorCode(error),
      members: isSingleMemberVersion ? [] : reply.members.map(member => ({ ...member, errorCode: errorCode(member.error) })),
    }
  })
}
