// Handles StreamsGroupHeartbeat (KIP-1071). It validates the sender and its topology, stores the member's details, updates the group
// epoch and the target assignment, and moves the member one step towards its target.
// Nothing is written here. The steps work on a `draft`, which is a working copy of the group. `draft.emit` applies a change, called a
// fact, to that copy. `draft.setInMemory` does the same for state that is never written to `__consumer_offsets`.
// The result is a decision for the coordinator to carry out: the facts, the timers to set, and the response. A `ticket` identifies the
// request that the response belongs to.

import { encodeRecordValue } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import { streamsGroupTopologyRecord } from '../../../../kafka/protocol/persisted/group/streams-group.ts'
import { bytes } from '../../../../kafka/protocol/schema/primitives.ts'
import { answer as respondWithoutChange } from '../../runtime/machine.ts'
import { type GroupContext, streamsSetting } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { checkMember, type Rejection } from '../common/member-checks.ts'
import { initialProgress, joinEpoch, noTarget, staticLeaveEpoch } from '../common/members.ts'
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
import { reconcileStreamsMember, refreshStreamsEpoch, updateStreamsTarget } from './target.ts'
import { toKeyedTasks, type TaskLists } from './tasks.ts'
import { type ResolvedTopology, sortSubtopologies, type Topology } from './topology.ts'

/** An error message quotes at most this many characters of an id that the client has sent. */
const quotedIdLengthMax = 100

/** The tasks that a member says it owns; null if the heartbeat omits them. */
type ReportedTasks = ReturnType<typeof toKeyedTasks> | null

/** Implements STR-01 to STR-09 in docs/rules. A rejection drops the draft, so it changes nothing. */
export function decideStreamsHeartbeat(
  existingGroup: Group | undefined,
  command: StreamsHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const { groupId, memberEpoch, ticket } = command
  const reject = (rejection: Rejection): GroupDecision => respondWithoutChange(ticket, rejectHeartbeat(rejection))
  const draft = startDraft(existingGroup, command)
  if (draft === undefined) return reject(describeMissingGroup(groupId, existingGroup))
  // Tasks are converted to the form of a consumer's partitions, so that both types of group can share checks and reconciliation.
  const reportedTasks = command.activeTasks === null ? null : toKeyedTasks(command as TaskLists)
  // The static member that currently has the sender's `group.instance.id`, if any.
  const instanceHolder = findInstance(draft.group, command.instanceId)
  // The size limit only applies to members that are joining.
  const sizeMax = memberEpoch === joinEpoch ? context.settings.streamsGroupSizeMax : Number.POSITIVE_INFINITY
  const rejection = checkMember(
    { members: draft.group.members, instanceHolder, sizeMax },
    { ...command, ownedPartitions: reportedTasks },
  )
  if (rejection !== undefined) return reject(rejection)
  if (command.shutdownApplication && draft.group.shutdownMemberId === undefined)
    draft.setInMemory({ shutdownMemberId: command.memberId })
  // A member leaves by sending the epoch -1, or -2 if it is a static member that will return.
  const isLeaving = memberEpoch < 0
  if (isLeaving) leave(draft, command, nowMs, context)
  else {
    const contentRejection = handleJoinOrHeartbeat(draft, command, { reportedTasks, nowMs }, context)
    if (contentRejection !== undefined) return reject(contentRejection)
  }
  return draft.decision()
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
    const classicGroupDeletion = { facts: groupTombstones(existingGroup), replies: [], timers: [] }
    draft.include(classicGroupDeletion)
  }
  return draft
}

function describeMissingGroup(groupId: string, existingGroup: Group | undefined): Rejection {
  const error = 'GROUP_ID_NOT_FOUND'
  if (existingGroup === undefined) return { error, message: `Group ${groupId} does not exist.` }
  const advice = existingGroup.type === 'classic' ? ' It can become one when all its members have left.' : ''
  return { error, message: `Group ${groupId} is not a streams group, but a ${existingGroup.type} group.${advice}` }
}

function leave(draft: StreamsDraft, command: StreamsHeartbeatCommand, nowMs: number, context: GroupContext): void {
  const { groupId, memberId } = command
  if (command.memberEpoch === staticLeaveEpoch) {
    // A static member that leaves temporarily keeps its tasks until its session expires. A member's *progress* is its epoch and its tasks.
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
  const topology = draft.group.topology ?? command.topology
  if (topology === null) return { error: 'UNKNOWN_MEMBER_ID', message: 'The group has no topology. Join it again.' }
  if (command.topology !== null && isTopologyChange(topology, command.topology)) return describeTopologyChange(groupId)
  if (draft.group.topology === undefined) draft.emit({ kind: 'streams-topology', groupId, topology })
  // The first member starts the initial rebalance delay.
  if (draft.group.members.size === 0) draft.setInMemory({ initialDelaySinceMs: nowMs })
  const previousMember = draft.group.members.get(memberId)
  const needsAssignment = updateMember(draft, command)
  updateTaskOffsets(draft, command, topology)
  // Bumps the group epoch if necessary, and resolves the topology against the cluster's topics, which yields its task counts.
  const resolvedTopology = refreshStreamsEpoch(draft, { topology, hasChangedMember: needsAssignment }, nowMs, context)
  const taskRejection = checkTasks(resolvedTopology, reportedTasks)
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

/**
 * STR-02: whether a member sends a different topology than the group's. One with an older topology epoch does not count: that
 * member is accepted, and gets the status STALE_TOPOLOGY.
 */
function isTopologyChange(groupTopology: Topology, sentTopology: Topology): boolean {
  const encode = (topology: Topology): Uint8Array =>
    encodeRecordValue(streamsGroupTopologyRecord, { epoch: topology.epoch, subtopologies: sortSubtopologies(topology) })
  if (sentTopology === groupTopology) return false
  return sentTopology.epoch >= groupTopology.epoch && !bytes.equals(encode(groupTopology), encode(sentTopology))
}

const describeTopologyChange = (groupId: string): Rejection => ({
  error: 'INVALID_REQUEST',
  message: `The topology differs from that of group ${groupId}, and a streams group cannot change its topology. Use a new application.id, or delete the group.`,
})

/** Rejects an invalid topology, and reported tasks that the topology does not have. */
function checkTasks({ problem, subtopologies }: ResolvedTopology, reportedTasks: ReportedTasks): Rejection | undefined {
  if (problem?.status === 'INVALID') return { error: 'STREAMS_INVALID_TOPOLOGY', message: problem.detail }
  // With any other problem, such as a missing source topic, the number of tasks is not known yet.
  if (problem !== undefined) return undefined
  for (const { subtopologyId, partitions } of reportedTasks ?? []) {
    const taskCount = subtopologies.get(subtopologyId)?.taskCount ?? 0
    const unknownPartition = partitions.find(partition => partition < 0 || partition >= taskCount)
    if (unknownPartition !== undefined)
      return {
        error: 'INVALID_REQUEST',
        message: `The topology has no task ${subtopologyId.slice(0, quotedIdLengthMax)}_${unknownPartition}.`,
      }
  }
  return undefined
}

/** Stores what the heartbeat says about its member. Returns true when the group needs a new assignment. */
function updateMember(draft: StreamsDraft, command: StreamsHeartbeat): boolean {
  const { groupId, memberId } = command
  const memberWithSameId = draft.group.members.get(memberId)
  // A static member that has restarted sends a new member id, but is recognized by its instance id.
  const previousMember = findInstance(draft.group, command.instanceId) ?? memberWithSameId
  const metadata = mergeMetadata(previousMember, command)
  const changedFields = listChangedFields(previousMember, metadata)
  const replacesOtherMember = previousMember !== undefined && previousMember !== memberWithSameId
  if (replacesOtherMember) {
    replaceInstance(draft, previousMember, memberId, metadata)
    // If the sender already had an entry of its own as well, the group now has one member fewer.
    const hasGroupShrunk = memberWithSameId !== undefined
    return hasGroupShrunk || needsNewAssignment(metadata, changedFields)
  }
  if (changedFields.length > 0) draft.emit({ kind: 'streams-member', groupId, memberId, member: metadata })
  // A member that joins again has given up its tasks.
  const isRejoining = memberWithSameId !== undefined && command.memberEpoch === joinEpoch
  if (isRejoining) draft.putProgress(memberId, initialProgress)
  return needsNewAssignment(metadata, changedFields)
}

type MetadataField = keyof StreamsMemberMetadata

function listChangedFields(previousMember: StreamsMember | undefined, metadata: StreamsMemberMetadata): MetadataField[] {
  const fields = Object.keys(metadata) as MetadataField[]
  return fields.filter(name => JSON.stringify(previousMember?.[name]) !== JSON.stringify(metadata[name]))
}

function needsNewAssignment({ instanceId }: StreamsMemberMetadata, changedFields: readonly MetadataField[]): boolean {
  const isStaticMember = instanceId !== null
  return isStaticMember ? changedFields.some(name => assignmentInputs.includes(name)) : changedFields.length > 0
}

/** The fields that the assignment depends on. A static member can change all others without causing a rebalance. */
const assignmentInputs: readonly MetadataField[] = ['topologyEpoch', 'rackId', 'clientTags', 'processId']

/** A heartbeat omits unchanged fields by sending null or -1. A joining member always sends its endpoint, so null then means none. */
function mergeMetadata(previousMember: StreamsMember | undefined, command: StreamsHeartbeat): StreamsMemberMetadata {
  const isJoining = command.memberEpoch === joinEpoch
  return {
    instanceId: command.instanceId ?? previousMember?.instanceId ?? null,
    rackId: command.rackId ?? previousMember?.rackId ?? null,
    clientId: command.caller.clientId,
    clientHost: command.caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs < 0 ? (previousMember?.rebalanceTimeoutMs ?? -1) : command.rebalanceTimeoutMs,
    topologyEpoch: command.topology?.epoch ?? previousMember?.topologyEpoch ?? -1,
    processId: command.processId ?? previousMember?.processId ?? '',
    userEndpoint: command.userEndpoint ?? (isJoining ? null : (previousMember?.userEndpoint ?? null)),
    clientTags: command.clientTags?.toSorted((a, b) => (a.key < b.key ? -1 : 1)) ?? previousMember?.clientTags ?? [],
  }
}

/** CG-09: a replacement takes over the tasks and the target of the instance that left. */
function replaceInstance(
  draft: StreamsDraft,
  instanceHolder: StreamsMember,
  memberId: string,
  member: StreamsMemberMetadata,
): void {
  const { groupId, targets, shutdownMemberId } = draft.group
  draft.removeMember(instanceHolder.memberId)
  draft.emit({ kind: 'streams-member', groupId, memberId, member })
  draft.emit({ kind: 'streams-target', groupId, memberId, target: targets.get(instanceHolder.memberId) ?? noTarget })
  draft.putProgress(memberId, { ...initialProgress, assigned: instanceHolder.assigned })
  // Restore the application's shutdown request, which `removeMember` clears if it removes the last member.
  draft.setInMemory({ shutdownMemberId })
}

/** Stores the changelog offsets that the member reports for its tasks. A list that the heartbeat omits (null) keeps its previous value. */
function updateTaskOffsets(draft: StreamsDraft, { groupId, memberId, ...request }: StreamsHeartbeat, topology: Topology): void {
  if (request.taskOffsets === null && request.taskEndOffsets === null) return
  const subtopologyIds = new Set(topology.subtopologies.map(it => it.subtopologyId))
  const merge = (name: 'taskOffsets' | 'taskEndOffsets'): TaskOffsets =>
    request[name]?.filter(it => subtopologyIds.has(it.subtopologyId)) ?? draft.member(memberId)[name]
  const offsets = { taskOffsets: merge('taskOffsets'), taskEndOffsets: merge('taskEndOffsets') }
  draft.emit({ kind: 'streams-offsets', groupId, memberId, offsets })
}
