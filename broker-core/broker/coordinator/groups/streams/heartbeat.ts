import { encodeRecordValue } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import { streamsGroupTopologyRecord } from '../../../../kafka/protocol/persisted/group/streams-group.ts'
import { bytes } from '../../../../kafka/protocol/schema/primitives.ts'
import { answer } from '../../runtime/machine.ts'
import { type GroupContext, streamsSetting } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { checkMember, type Rejection } from '../common/member-checks.ts'
import { freshProgress, joinEpoch, noTarget, staticLeaveEpoch } from '../common/members.ts'
import { groupTombstones, isEmptyGroup } from '../group-view.ts'
import type { Group } from '../state.ts'
import type { StreamsHeartbeat, StreamsHeartbeatCommand } from './commands.ts'
import { StreamsDraft } from './draft.ts'
import { acceptHeartbeat, acceptLeave, rejectHeartbeat } from './response.ts'
import {
  emptyStreamsGroup,
  findInstance,
  type StreamsMember,
  type StreamsMemberMetadata,
  type TaskOffsets,
} from './streams-group.ts'
import { advanceStreamsMember, refreshStreamsEpoch, updateStreamsTarget } from './target.ts'
import { keyTasks, type TaskLists } from './tasks.ts'
import { type ResolvedTopology, sortSubtopologies, type Topology } from './topology.ts'

type ReportedTasks = ReturnType<typeof keyTasks> | null

/** StreamsGroupHeartbeat: STR-01 to STR-09. A rejection drops the draft, so it changes nothing. */
export function decideStreamsHeartbeat(
  present: Group | undefined,
  command: StreamsHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const { groupId, memberEpoch, ticket } = command
  const reject = (rejection: Rejection): GroupDecision => answer(ticket, rejectHeartbeat(rejection))
  const draft = startDraft(present, command)
  if (draft === undefined) return reject(describeMissingGroup(groupId, present))
  const reported = command.activeTasks === null ? null : keyTasks(command as TaskLists)
  const holder = findInstance(draft.group, command.instanceId)
  const sizeMax = memberEpoch === joinEpoch ? context.settings.streamsGroupSizeMax : Number.POSITIVE_INFINITY
  const rejection = checkMember({ members: draft.group.members, holder, sizeMax }, { ...command, ownedPartitions: reported })
  if (rejection !== undefined) return reject(rejection)
  if (command.shutdownApplication && draft.group.shutdownMemberId === undefined)
    draft.remember({ shutdownMemberId: command.memberId })
  if (memberEpoch < 0) leave(draft, command, nowMs, context)
  else {
    const invalid = joinOrRenew(draft, command, { reported, nowMs }, context)
    if (invalid !== undefined) return reject(invalid)
  }
  return draft.decision()
}

/** GRP-17: a joining member creates the group, or takes over an empty classic group with its offsets. */
function startDraft(present: Group | undefined, { groupId, memberEpoch }: StreamsHeartbeat): StreamsDraft | undefined {
  if (present?.type === 'streams') return new StreamsDraft(present)
  const isFree = present === undefined || (present.type === 'classic' && isEmptyGroup(present))
  if (!isFree || memberEpoch !== joinEpoch) return undefined
  const draft = new StreamsDraft(emptyStreamsGroup(groupId))
  if (present !== undefined) draft.include({ facts: groupTombstones(present), replies: [], timers: [] })
  return draft
}

function describeMissingGroup(groupId: string, present: Group | undefined): Rejection {
  const error = 'GROUP_ID_NOT_FOUND'
  if (present === undefined) return { error, message: `Group ${groupId} does not exist.` }
  const advice = present.type === 'classic' ? ' It can become one when all its members have left.' : ''
  return { error, message: `Group ${groupId} is not a streams group, but a ${present.type} group.${advice}` }
}

function leave(draft: StreamsDraft, command: StreamsHeartbeatCommand, nowMs: number, context: GroupContext): void {
  const { groupId, memberId } = command
  if (command.memberEpoch === staticLeaveEpoch) {
    const { assigned, epoch } = draft.member(memberId)
    draft.putProgress(memberId, { ...freshProgress, epoch: staticLeaveEpoch, previousEpoch: epoch, assigned })
    draft.sessionTimer(memberId, streamsSetting(context, groupId, 'session.timeout.ms'))
  } else {
    draft.fence(memberId, nowMs)
  }
  draft.reply(command.ticket, acceptLeave(command))
}

/** A heartbeat of a member that joins or is in the group. */
function joinOrRenew(
  draft: StreamsDraft,
  command: StreamsHeartbeatCommand,
  { reported, nowMs }: { readonly reported: ReportedTasks; readonly nowMs: number },
  context: GroupContext,
): Rejection | undefined {
  const { groupId, memberId } = command
  const topology = draft.group.topology ?? command.topology
  if (topology === null) return { error: 'UNKNOWN_MEMBER_ID', message: 'The group has no topology. Join it again.' }
  if (command.topology !== null && isTopologyChange(topology, command.topology)) return topologyChanged(groupId)
  if (draft.group.topology === undefined) draft.emit({ kind: 'streams-topology', groupId, topology })
  if (draft.group.members.size === 0) draft.remember({ delayedSinceMs: nowMs })
  const before = draft.group.members.get(memberId)
  const hasChangedMember = updateMember(draft, command)
  updateOffsets(draft, command, topology)
  const resolved = refreshStreamsEpoch(draft, { topology, hasChangedMember }, nowMs, context)
  const invalid = checkTasks(resolved, reported)
  if (invalid !== undefined) return invalid
  const delayedBy = updateStreamsTarget(draft, resolved, nowMs, context)
  advanceStreamsMember(draft, memberId, reported)
  const timeoutMs = streamsSetting(context, groupId, 'session.timeout.ms')
  if (before === undefined) draft.sessionTimer(memberId, timeoutMs)
  else draft.renewSession(memberId, timeoutMs)
  const outcome = { group: draft.group, member: draft.member(memberId), before, reported, topology, resolved, delayedBy }
  draft.reply(command.ticket, acceptHeartbeat(command, outcome, context))
  return undefined
}

/** STR-02: a member with an older epoch may have any topology. It gets the status STALE_TOPOLOGY. */
function isTopologyChange(present: Topology, sent: Topology): boolean {
  const encode = (topology: Topology): Uint8Array =>
    encodeRecordValue(streamsGroupTopologyRecord, { epoch: topology.epoch, subtopologies: sortSubtopologies(topology) })
  return sent !== present && sent.epoch >= present.epoch && !bytes.equals(encode(present), encode(sent))
}

const topologyChanged = (groupId: string): Rejection => ({
  error: 'INVALID_REQUEST',
  message: `The topology differs from that of group ${groupId}, and a streams group cannot change its topology. Use a new application.id, or delete the group.`,
})

function checkTasks({ problem, subtopologies }: ResolvedTopology, reported: ReportedTasks): Rejection | undefined {
  if (problem?.status === 'INVALID') return { error: 'STREAMS_INVALID_TOPOLOGY', message: problem.detail }
  if (problem !== undefined) return undefined
  for (const { subtopologyId, partitions } of reported ?? []) {
    const taskCount = subtopologies.get(subtopologyId)?.taskCount ?? 0
    const unknown = partitions.find(partition => partition < 0 || partition >= taskCount)
    if (unknown !== undefined)
      return { error: 'INVALID_REQUEST', message: `The topology has no task ${subtopologyId.slice(0, 100)}_${unknown}.` }
  }
  return undefined
}

/** Stores what the heartbeat says about its member. Returns true when the group needs a new assignment. */
function updateMember(draft: StreamsDraft, command: StreamsHeartbeat): boolean {
  const { groupId, memberId } = command
  const own = draft.group.members.get(memberId)
  const before = findInstance(draft.group, command.instanceId) ?? own
  const member = mergeMetadata(before, command)
  const differs = (name: keyof StreamsMemberMetadata): boolean => JSON.stringify(before?.[name]) !== JSON.stringify(member[name])
  const changed = (Object.keys(member) as (keyof StreamsMemberMetadata)[]).filter(differs)
  if (before !== undefined && before !== own) {
    replaceInstance(draft, before, memberId, member)
    // The member was already in the group, so the group has lost one member.
    if (own !== undefined) return true
  } else {
    if (changed.length > 0) draft.emit({ kind: 'streams-member', groupId, memberId, member })
    // A member that joins again has given up its tasks.
    if (own !== undefined && command.memberEpoch === joinEpoch) draft.putProgress(memberId, freshProgress)
  }
  return member.instanceId === null ? changed.length > 0 : changed.some(name => assignmentInputs.includes(name))
}

/** The fields that the assignment depends on. A static member can change all others without causing a rebalance. */
const assignmentInputs: readonly (keyof StreamsMemberMetadata)[] = ['topologyEpoch', 'rackId', 'clientTags', 'processId']

function mergeMetadata(before: StreamsMember | undefined, command: StreamsHeartbeat): StreamsMemberMetadata {
  const isJoining = command.memberEpoch === joinEpoch
  return {
    instanceId: command.instanceId ?? before?.instanceId ?? null,
    rackId: command.rackId ?? before?.rackId ?? null,
    clientId: command.caller.clientId,
    clientHost: command.caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs < 0 ? (before?.rebalanceTimeoutMs ?? -1) : command.rebalanceTimeoutMs,
    topologyEpoch: command.topology?.epoch ?? before?.topologyEpoch ?? -1,
    processId: command.processId ?? before?.processId ?? '',
    userEndpoint: command.userEndpoint ?? (isJoining ? null : (before?.userEndpoint ?? null)),
    clientTags: command.clientTags?.toSorted((a, b) => (a.key < b.key ? -1 : 1)) ?? before?.clientTags ?? [],
  }
}

/** CG-09: a replacement takes over the tasks and the target of the instance that left. */
function replaceInstance(draft: StreamsDraft, holder: StreamsMember, memberId: string, member: StreamsMemberMetadata): void {
  const { groupId, targets, shutdownMemberId } = draft.group
  draft.removeMember(holder.memberId)
  draft.emit({ kind: 'streams-member', groupId, memberId, member })
  draft.emit({ kind: 'streams-target', groupId, memberId, target: targets.get(holder.memberId) ?? noTarget })
  draft.putProgress(memberId, { ...freshProgress, assigned: holder.assigned })
  // Removing the last member clears a shutdown request, which must survive a replacement.
  draft.remember({ shutdownMemberId })
}

function updateOffsets(draft: StreamsDraft, { groupId, memberId, ...sent }: StreamsHeartbeat, topology: Topology): void {
  if (sent.taskOffsets === null && sent.taskEndOffsets === null) return
  const ids = new Set(topology.subtopologies.map(it => it.subtopologyId))
  const merge = (name: 'taskOffsets' | 'taskEndOffsets'): TaskOffsets =>
    sent[name]?.filter(it => ids.has(it.subtopologyId)) ?? draft.member(memberId)[name]
  const offsets = { taskOffsets: merge('taskOffsets'), taskEndOffsets: merge('taskEndOffsets') }
  draft.emit({ kind: 'streams-offsets', groupId, memberId, offsets })
}
