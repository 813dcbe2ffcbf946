// Handles the JoinGroup of a static member (KIP-345) that has restarted: it sends a known `group.instance.id`, but no member id.
// The member keeps its assignment under a new member id, and the old id is fenced (GRP-10 in docs/rules).
// The changes are made on a *draft*, a working copy of the group. A *ticket* identifies a request that is waiting for its response.

import { assert } from '../../../../kafka/base/assert.ts'
import type { JoinCommand } from '../commands.ts'
import type { GroupSettings } from '../settings.ts'
import { type ClassicGroup, type ClassicMember, type JoinReply, selectProtocol } from './classic-group.ts'
import { type ClassicDraft, joinedReply, memberList, withoutTickets } from './draft.ts'
import { rebalanceOrCompleteJoin } from './rebalance.ts'

/** KIP-814: from this version of JoinGroup on, a leader can be told to skip the assignment. */
const firstVersionSkippingAssignment = 9

interface Replacement {
  readonly command: JoinCommand
  /** The member as the request describes it, with its new member id and the request's ticket. */
  readonly newMember: ClassicMember
  readonly oldMemberId: string
}

/** A stable group does not rebalance, unless the restart changes which protocol (assignor) the group selects. */
export function replaceStaticMember(draft: ClassicDraft, replacement: Replacement, settings: GroupSettings): void {
  const formerLeaderId = draft.group.leaderId
  const storedMember = swapMembers(draft, replacement)
  const { group } = draft
  // A rebalance that is already collecting members will respond to this JoinGroup when it completes.
  if (group.state === 'PreparingRebalance') return
  const canSkipRebalance = group.state === 'Stable' && selectProtocol(group) === group.protocolName
  if (!canSkipRebalance) {
    rebalanceOrCompleteJoin(draft, settings)
    return
  }
  draft.reply(replacement.command.ticket, buildReplyWithoutRebalance(group, replacement, formerLeaderId))
  // The JoinGroup has its response, so the member gives up its ticket. The group is written to the log with the new member id.
  draft.putMember(withoutTickets(storedMember, 'join'))
  draft.store()
}

/** Removes the old member, and gives the new one its assignment and its role. Returns the new member as the group now has it. */
function swapMembers(draft: ClassicDraft, { newMember, oldMemberId }: Replacement): ClassicMember {
  const { memberId, sessionTimeoutMs } = newMember
  const oldMember = draft.group.members.get(oldMemberId)
  assert(oldMember !== undefined, 'an instance id stands for a member')
  const wasLeader = draft.group.leaderId === oldMemberId
  // `pendingSync` has the members whose SyncGroup the coordinator is still waiting for.
  const wasPendingSync = draft.group.pendingSync.has(oldMemberId)
  draft.removeMember(oldMemberId, 'FENCED_INSTANCE_ID')
  const storedMember: ClassicMember = { ...newMember, assignment: oldMember.assignment, isNew: false }
  draft.putMember(storedMember)
  if (wasLeader) draft.update({ leaderId: memberId })
  if (wasPendingSync) draft.update({ pendingSync: new Set(draft.group.pendingSync).add(memberId) })
  draft.sessionTimer(memberId, sessionTimeoutMs)
  return storedMember
}

/** The group keeps its assignment, so the response must stop a restarted leader from computing a new one. */
function buildReplyWithoutRebalance(
  group: ClassicGroup,
  { command, newMember, oldMemberId }: Replacement,
  formerLeaderId: string | null,
): JoinReply {
  const { memberId } = newMember
  // Older clients cannot be told to skip the assignment, so their response names the leader from before the restart. A restarted
  // leader does not recognize its old member id. It therefore acts as a follower, and computes no assignment.
  if (command.caller.apiVersion < firstVersionSkippingAssignment)
    return joinedReply(group, memberId, { leader: formerLeaderId ?? '', members: [] })
  const isLeader = formerLeaderId === oldMemberId
  return joinedReply(group, memberId, { skipAssignment: isLeader, members: isLeader ? memberList(group) : [] })
}
