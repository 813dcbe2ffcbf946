// Maintains the group epoch and the task assignment of a streams group (KIP-1071). A heartbeat calls three steps in order:
// `refreshStreamsEpoch`, `updateStreamsTarget` and `reconcileStreamsMember`. A target is the assignment that a member should end up with.
// The steps change a draft, which is a working copy of the group: `draft.emit` applies a change to `draft.group`, and collects it for
// the coordinator's log. `draft.setInMemory` is for state that is not persisted.

import { listItemsOf } from '../../../../kafka/model/config-value.ts'
import { listTopologyTopics } from '../../../../kafka/protocol/streams-group-parts.ts'
import { type GroupContext, streamsSetting } from '../common/context.ts'
import { noTarget, type TopicIdPartitions } from '../common/members.ts'
import { hashTopicMetadata } from '../common/metadata-hash.ts'
import { reconcile, sameTarget } from '../common/reconcile.ts'
import { assignTasks } from './assignor.ts'
import type { StreamsDraft } from './draft.ts'
import type { StreamsGroup, StreamsMember } from './streams-group.ts'
import { subtopologyInKey, taskKey, taskRoles } from './tasks.ts'
import { type ResolvedTopology, resolveTopology, type Topology } from './topology.ts'

const noValidTopologyEpoch = -1

/** STR-08: the client tags that every member should have. */
export function listRequiredTags({ metadata, settings }: GroupContext, groupId: string): readonly string[] {
  const groupValue = metadata.groupConfig(groupId).get('streams.rack.aware.assignment.tags')
  return groupValue === undefined ? settings.streamsRackAwareTags : listItemsOf(groupValue)
}

function listAssignmentConfigs(context: GroupContext, groupId: string): { key: string; value: string }[] {
  const standbyConfig = { key: 'num.standby.replicas', value: String(streamsSetting(context, groupId, 'num.standby.replicas')) }
  const tags = listRequiredTags(context, groupId).join()
  return tags === '' ? [standbyConfig] : [standbyConfig, { key: 'rack.aware.assignment.tags', value: tags }]
}

/**
 * STR-05: increases the group epoch if the assignment may have to change. Returns the resolved topology, that is, the topology
 * with the task counts that follow from the partition counts of its topics.
 */
export function refreshStreamsEpoch(
  draft: StreamsDraft,
  { topology, hasChangedMember }: { readonly topology: Topology; readonly hasChangedMember: boolean },
  nowMs: number,
  context: GroupContext,
): ResolvedTopology {
  const { group } = draft
  const { metadataHash, resolved } = resolveWithCurrentMetadata(draft, topology, context)
  const validatedTopologyEpoch = resolved.problem === undefined ? topology.epoch : noValidTopologyEpoch
  const assignmentConfigs = listAssignmentConfigs(context, group.groupId)
  const isOutdated =
    hasChangedMember ||
    metadataHash !== group.metadataHash ||
    validatedTopologyEpoch !== group.validatedTopologyEpoch ||
    JSON.stringify(assignmentConfigs) !== JSON.stringify(group.lastAssignmentConfigs)
  if (isOutdated) draft.bumpEpoch(nowMs, { metadataHash, validatedTopologyEpoch, lastAssignmentConfigs: assignmentConfigs })
  return resolved
}

/** Returns the hash of the topics' metadata, and the resolved topology. Both are cached in the group until a topic changes. */
function resolveWithCurrentMetadata(draft: StreamsDraft, topology: Topology, context: GroupContext) {
  const { group } = draft
  const resolve = () => resolveTopology(topology, name => context.metadata.topic(name)?.partitionCount)
  const metadataVersion = context.metadataVersion()
  if (metadataVersion === group.checkedMetadataVersion)
    return { metadataHash: group.metadataHash, resolved: group.resolved ?? resolve() }
  const metadataHash = hashTopicMetadata(listTopologyTopics(topology.subtopologies), context)
  const cachedTopology = metadataHash === group.metadataHash ? group.resolved : undefined
  const resolved = cachedTopology ?? resolve()
  draft.setInMemory({ resolved, checkedMetadataVersion: metadataVersion })
  return { metadataHash, resolved }
}

/** STR-06, STR-07: computes the target for the group's epoch. If that has to wait, returns the setting that delays it. */
export function updateStreamsTarget(
  draft: StreamsDraft,
  resolved: ResolvedTopology,
  nowMs: number,
  context: GroupContext,
): string | undefined {
  const { groupId, epoch, targetEpoch, initialDelaySinceMs, members, targets } = draft.group
  const isTargetCurrent = epoch <= targetEpoch
  if (isTargetCurrent) return undefined
  const delayingSetting = findDelayingSetting(draft.group, nowMs, context)
  if (delayingSetting !== undefined) return delayingSetting
  // Each member is one stream thread of the application.
  const streamThreads = [...members.values()].map(member => ({
    ...member,
    previousTarget: targets.get(member.memberId) ?? noTarget,
  }))
  const subtopologies = [...resolved.subtopologies.values()].map(subtopology => ({
    ...subtopology,
    isStateful: subtopology.stateChangelogTopics.length > 0,
  }))
  const standbyCount = streamsSetting(context, groupId, 'num.standby.replicas')
  for (const [memberId, target] of assignTasks(streamThreads, subtopologies, standbyCount))
    if (!sameTarget(targets.get(memberId), target)) draft.emit({ kind: 'streams-target', groupId, memberId, target })
  draft.emit({ kind: 'streams-target-epoch', groupId, epoch, timestampMs: nowMs })
  if (initialDelaySinceMs !== undefined) draft.setInMemory({ initialDelaySinceMs: undefined })
  return undefined
}

function findDelayingSetting(group: StreamsGroup, nowMs: number, context: GroupContext): string | undefined {
  const isDelayRunning = (
    setting: 'initial.rebalance.delay.ms' | 'assignment.interval.ms',
    sinceMs: number | undefined,
  ): boolean => {
    // A delay that has not started has no time, or the time 0 in the case of `targetSinceMs`.
    const hasStarted = sinceMs !== undefined && sinceMs > 0
    // A start in the future means that the clock was set back. That must not prolong the wait.
    return hasStarted && sinceMs <= nowMs && nowMs < sinceMs + streamsSetting(context, group.groupId, setting)
  }
  if (isDelayRunning('initial.rebalance.delay.ms', group.initialDelaySinceMs)) return 'streams.initial.rebalance.delay.ms'
  if (isDelayRunning('assignment.interval.ms', group.targetSinceMs)) return 'streams.assignment.interval.ms'
  return undefined
}

/** STR-07: moves a member one step towards its target assignment. `reportedTasks` is null if its heartbeat omits them. */
export function reconcileStreamsMember(
  draft: StreamsDraft,
  memberId: string,
  reportedTasks: readonly TopicIdPartitions[] | null,
): void {
  const { group } = draft
  const member = draft.member(memberId)
  // `reconcile` is shared with consumer groups, so it works with topic ids and partitions. Here, a "key" of a role and a subtopology takes
  // the place of the topic id: the active task 0_2 is partition 2 of the key `activeTasks:0`.
  // It returns the member's next epoch and tasks (its "progress"), or the member itself if nothing changes.
  const nextProgress = reconcile({
    progress: member,
    target: group.targets.get(memberId) ?? noTarget,
    targetEpoch: group.targetEpoch,
    reported: reportedTasks,
    hasNewSubscription: false,
    isTaken: (key, partition) => isTaken(group, member, key, partition),
  })
  if (nextProgress !== member) draft.putProgress(memberId, nextProgress)
}

/**
 * Whether another member's tasks prevent `member` from getting this task. A task can be active in only one member of the group.
 * The threads of one process share a state directory, so only one of them can have the task in any role.
 */
function isTaken(group: StreamsGroup, member: StreamsMember, key: string, partition: number): boolean {
  const conflictsInSameProcess = taskRoles.map(role => taskKey(role, subtopologyInKey(key)))
  const conflictsInOtherProcesses = key.startsWith('activeTasks') ? [key] : []
  for (const other of group.members.values()) {
    if (other === member) continue
    const conflictingKeys = other.processId === member.processId ? conflictsInSameProcess : conflictsInOtherProcesses
    for (const conflictingKey of conflictingKeys)
      if (other.assigned.get(conflictingKey)?.has(partition) || other.pendingRevocation.get(conflictingKey)?.has(partition))
        return true
  }
  return false
}
