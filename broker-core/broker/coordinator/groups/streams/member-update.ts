// Stores what a StreamsGroupHeartbeat (KIP-1071) says about its sender. The changes are made on a *draft*, a working copy of the group.
// `draft.emit` applies one change, and `draft.putProgress` stores a member's epoch and its current tasks.

import { initialProgress, joinEpoch, noTarget } from '../common/members.ts'
import type { StreamsHeartbeat } from './commands.ts'
import type { StreamsDraft } from './draft.ts'
import { findInstance, type StreamsMember, type StreamsMemberMetadata } from './streams-group.ts'
import type { Topology } from './topology.ts'

type MetadataField = keyof StreamsMemberMetadata

/** The fields that the assignment depends on. A static member can change all others without causing a rebalance. */
const assignmentInputs: readonly MetadataField[] = ['topologyEpoch', 'rackId', 'clientTags', 'processId']

/** Stores the sender's client details. The result says whether the group needs a new assignment because of them. */
export function updateStreamsMember(draft: StreamsDraft, command: StreamsHeartbeat): { readonly needsAssignment: boolean } {
  const { groupId, memberId } = command
  const memberWithSameId = draft.group.members.get(memberId)
  // A static member that has restarted sends a new member id, but is recognized by its instance id.
  const instanceHolder = findInstance(draft.group, command.instanceId)
  const previousMember = instanceHolder ?? memberWithSameId
  const metadata = mergeMetadata(previousMember, command)
  const changedFields = listChangedFields(previousMember, metadata)
  const needsAssignment = affectsAssignment(metadata, changedFields)

  if (instanceHolder !== undefined && instanceHolder !== memberWithSameId) {
    replaceInstance(draft, instanceHolder, memberId, metadata)
    // If the sender's member id was in the group too, two members have now become one.
    const hasGroupShrunk = memberWithSameId !== undefined
    return { needsAssignment: needsAssignment || hasGroupShrunk }
  }
  if (changedFields.length > 0) draft.emit({ kind: 'streams-member', groupId, memberId, member: metadata })
  // A member that joins again has given up its tasks.
  const isRejoining = memberWithSameId !== undefined && command.memberEpoch === joinEpoch
  if (isRejoining) draft.putProgress(memberId, initialProgress)
  return { needsAssignment }
}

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

/** For a new member, every field counts as changed. */
function listChangedFields(previousMember: StreamsMember | undefined, metadata: StreamsMemberMetadata): MetadataField[] {
  const fields = Object.keys(metadata) as MetadataField[]
  return fields.filter(name => JSON.stringify(previousMember?.[name]) !== JSON.stringify(metadata[name]))
}

function affectsAssignment({ instanceId }: StreamsMemberMetadata, changedFields: readonly MetadataField[]): boolean {
  const isStaticMember = instanceId !== null
  return isStaticMember ? changedFields.some(name => assignmentInputs.includes(name)) : changedFields.length > 0
}

/** CG-09: the member `memberId` takes over the tasks and the target assignment of the member that held its instance id. */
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
export function updateTaskOffsets(draft: StreamsDraft, command: StreamsHeartbeat, topology: Topology): void {
  const { groupId, memberId, taskOffsets, taskEndOffsets } = command
  if (taskOffsets === null && taskEndOffsets === null) return
  const subtopologyIds = new Set(topology.subtopologies.map(it => it.subtopologyId))
  const isInTopology = (task: { readonly subtopologyId: string }): boolean => subtopologyIds.has(task.subtopologyId)
  const member = draft.member(memberId)
  const offsets = {
    taskOffsets: taskOffsets?.filter(isInTopology) ?? member.taskOffsets,
    taskEndOffsets: taskEndOffsets?.filter(isInTopology) ?? member.taskEndOffsets,
  }
  draft.emit({ kind: 'streams-offsets', groupId, memberId, offsets })
}
