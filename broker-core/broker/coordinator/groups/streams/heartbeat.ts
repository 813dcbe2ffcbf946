// Handles StreamsGroupHeartbeat (KIP-1071). It validates the sender and its topology, stores the member's details, updates the group
// epoch and the target assignment, and moves the member one step towards its target.
// Nothing is written here. The steps work on a `draft`, which is a working copy of the group. `draft.emit` applies a change, called a
// fact, to that copy. `draft.setInMemory` does the same for state that is never written to `__consumer_offsets`.
// The result is a decision for the coordinator to carry out: the facts, the timers to set, and the response. A `ticket` identifies the
// request that the response belongs to.

import { replyWithoutChange } from '../../runtime/machine.ts'
import { type GroupContext, streamsSetting } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { checkMember, type Rejection } from '../common/member-checks.ts'
import { initialProgress, joinEpoch, staticLeaveEpoch } from '../common/members.ts'
import { groupTombstones, isEmptyGroup } from '../group-view.ts'
import type { Group } from '../state.ts'
import type { StreamsHeartbeat, StreamsHeartbeatCommand } from './commands.ts'
import { StreamsDraft } from './draft.ts'
import { updateStreamsMember, updateTaskOffsets } from './member-update.ts'
import { acceptHeartbeat, acceptLeave, rejectHeartbeat } from './response.ts'
import { emptyStreamsGroup, findInstance } from './streams-group.ts'
import { reconcileStreamsMember, refreshStreamsEpoch, updateStreamsTarget } from './target.ts'
import { toKeyedTasks, type TaskLists } from './tasks.ts'
import { checkReportedTasks, checkTopologyUnchanged } from './topology-checks.ts'

/** The tasks that a member says it owns; null if the heartbeat omits them. */
type ReportedTasks = ReturnType<typeof toKeyedTasks> | null

/** Implements STR-01 to STR-09 in docs/rules. A rejection drops the draft, so it changes nothing. */
export function decideStreamsHeartbeat(
  existingGroup: Group | undefined,
  command: StreamsHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const reject = (rejection: Rejection): GroupDecision => replyWithoutChange(command.ticket, rejectHeartbeat(rejection))
  const draft = startDraft(existingGroup, command)
  if (draft === undefined) return reject(describeMissingGroup(command.groupId, existingGroup))
  // A request has all three lists of tasks (active, standby and warm-up) or none of them. They are converted to the form of a consumer's
  // partitions, so that both types of group can share checks and reconciliation.
  const reportedTasks = command.activeTasks === null ? null : toKeyedTasks(command as TaskLists)
  const senderRejection = checkSender(draft, command, reportedTasks, context)
  if (senderRejection !== undefined) return reject(senderRejection)

  // A member can ask all members to shut down. The group remembers which member asked first.
  if (command.shutdownApplication && draft.group.shutdownMemberId === undefined)
    draft.setInMemory({ shutdownMemberId: command.memberId })
  // A member leaves by sending the epoch -1, or -2 if it is a static member that will return.
  if (command.memberEpoch < 0) {
    leave(draft, command, nowMs, context)
    return draft.decision()
  }
  const rejection = handleJoinOrHeartbeat(draft, command, { reportedTasks, nowMs }, context)
  return rejection === undefined ? draft.decision() : reject(rejection)
}

/**
 * Returns a draft of the streams group, or undefined if there is none and this heartbeat cannot create one. GRP-17: a joining member
 * creates the group, or takes over an empty classic group with its offsets.
 */
function startDraft(existingGroup: Group | undefined, { groupId, memberEpoch }: StreamsHeartbeat): StreamsDraft | undefined {
  if (existingGroup?.type === 'streams') return new StreamsDraft(existingGroup)
  const isGroupIdAvailable = existingGroup === undefined || (existingGroup.type === 'classic' && isEmptyGroup(existingGroup))
  const mayCreateGroup = isGroupIdAvailable && memberEpoch === joinEpoch
  if (!mayCreateGroup) return undefined
  const draft = new StreamsDraft(emptyStreamsGroup(groupId))
  if (existingGroup !== undefined) {
    // The first records of the new group are the tombstones that delete the classic one.
    draft.include({ facts: groupTombstones(existingGroup), replies: [], timers: [] })
  }
  return draft
}

function describeMissingGroup(groupId: string, existingGroup: Group | undefined): Rejection {
  const error = 'GROUP_ID_NOT_FOUND'
  if (existingGroup === undefined) return { error, message: `Group ${groupId} does not exist.` }
  const advice = existingGroup.type === 'classic' ? ' It can become one when all its members have left.' : ''
  return { error, message: `Group ${groupId} is not a streams group, but a ${existingGroup.type} group.${advice}` }
}

/** Checks the group's size limit, the sender's instance id and its member epoch. */
function checkSender(
  { group }: StreamsDraft,
  command: StreamsHeartbeat,
  reportedTasks: ReportedTasks,
  { settings }: GroupContext,
): Rejection | undefined {
  // The static member that currently has the sender's `group.instance.id`, if any.
  const instanceHolder = findInstance(group, command.instanceId)
  // The size limit only applies to members that are joining.
  const sizeMax = command.memberEpoch === joinEpoch ? settings.streamsGroupSizeMax : Number.POSITIVE_INFINITY
  return checkMember({ members: group.members, instanceHolder, sizeMax }, { ...command, ownedPartitions: reportedTasks })
}

function leave(draft: StreamsDraft, command: StreamsHeartbeatCommand, nowMs: number, context: GroupContext): void {
  const { groupId, memberId } = command
  if (command.memberEpoch === staticLeaveEpoch) {
    // A static member that leaves temporarily keeps its tasks until its session expires. `putProgress` stores its epoch and its tasks.
    const { assigned, epoch } = draft.member(memberId)
    draft.putProgress(memberId, { ...initialProgress, epoch: staticLeaveEpoch, previousEpoch: epoch, assigned })
    draft.sessionTimer(memberId, streamsSetting(context, groupId, 'session.timeout.ms'))
  } else {
    // Fencing removes the member and bumps the group epoch.
    draft.fence(memberId, nowMs)
  }
  draft.reply(command.ticket, acceptLeave(command))
}

/** Applies the heartbeat to the draft and adds the response. Returns a rejection if its topology or its tasks are invalid. */
function handleJoinOrHeartbeat(
  draft: StreamsDraft,
  command: StreamsHeartbeatCommand,
  { reportedTasks, nowMs }: { readonly reportedTasks: ReportedTasks; readonly nowMs: number },
  context: GroupContext,
): Rejection | undefined {
  const { groupId, memberId } = command
  // A member sends its topology when it joins. The first member's topology becomes that of the group.
  const topology = draft.group.topology ?? command.topology
  if (topology === null) return { error: 'UNKNOWN_MEMBER_ID', message: 'The group has no topology. Join it again.' }
  const topologyRejection = command.topology === null ? undefined : checkTopologyUnchanged(groupId, topology, command.topology)
  if (topologyRejection !== undefined) return topologyRejection
  if (draft.group.topology === undefined) draft.emit({ kind: 'streams-topology', groupId, topology })

  // The first member starts the initial rebalance delay.
  if (draft.group.members.size === 0) draft.setInMemory({ initialDelaySinceMs: nowMs })
  const previousMember = draft.group.members.get(memberId)
  const { needsAssignment } = updateStreamsMember(draft, command)
  updateTaskOffsets(draft, command, topology)

  // Bumps the group epoch if necessary, and resolves the topology against the cluster's topics, which yields its task counts.
  const resolvedTopology = refreshStreamsEpoch(draft, { topology, hasChangedMember: needsAssignment }, nowMs, context)
  const taskRejection = checkReportedTasks(resolvedTopology, reportedTasks)
  if (taskRejection !== undefined) return taskRejection
  // Computes a new target assignment if one is due. If that has to wait, the result is the name of the setting that delays it.
  const delayedBy = updateStreamsTarget(draft, resolvedTopology, nowMs, context)
  reconcileStreamsMember(draft, memberId, reportedTasks)

  const timeoutMs = streamsSetting(context, groupId, 'session.timeout.ms')
  if (previousMember === undefined) draft.sessionTimer(memberId, timeoutMs)
  else draft.renewSession(memberId, timeoutMs)
  const outcome = {
    group: draft.group,
    member: draft.member(memberId),
    before: previousMember,
    reported: reportedTasks,
    topology,
    resolved: resolvedTopology,
    delayedBy,
  }
  draft.reply(command.ticket, acceptHeartbeat(command, outcome, context))
  return undefined
}
