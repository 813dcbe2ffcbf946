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

/** STR-08: the client tags that every member should have. */
export function listRequiredTags({ metadata, settings }: GroupContext, groupId: string): readonly string[] {
  const own = metadata.groupConfig(groupId).get('streams.rack.aware.assignment.tags')
  return own === undefined ? settings.streamsRackAwareTags : listItemsOf(own)
}

function listAssignmentConfigs(context: GroupContext, groupId: string): { key: string; value: string }[] {
  const standbys = { key: 'num.standby.replicas', value: String(streamsSetting(context, groupId, 'num.standby.replicas')) }
  const tags = listRequiredTags(context, groupId).join()
  return tags === '' ? [standbys] : [standbys, { key: 'rack.aware.assignment.tags', value: tags }]
}

/** STR-05: resolves the topology again if its topics have changed, and starts a new epoch if the assignment may have to change. */
export function refreshStreamsEpoch(
  draft: StreamsDraft,
  { topology, hasChangedMember }: { readonly topology: Topology; readonly hasChangedMember: boolean },
  nowMs: number,
  context: GroupContext,
): ResolvedTopology {
  const { group } = draft
  const seenVersion = context.metadataVersion()
  const metadataHash =
    seenVersion === group.seenVersion
      ? group.metadataHash
      : hashTopicMetadata(listTopologyTopics(topology.subtopologies), context)
  const known = metadataHash === group.metadataHash ? group.resolved : undefined
  const resolved = known ?? resolveTopology(topology, name => context.metadata.topic(name)?.partitionCount)
  if (seenVersion !== group.seenVersion) draft.remember({ resolved, seenVersion })
  const validatedTopologyEpoch = resolved.problem === undefined ? topology.epoch : -1
  const lastAssignmentConfigs = listAssignmentConfigs(context, group.groupId)
  const isOutdated =
    hasChangedMember ||
    metadataHash !== group.metadataHash ||
    validatedTopologyEpoch !== group.validatedTopologyEpoch ||
    JSON.stringify(lastAssignmentConfigs) !== JSON.stringify(group.lastAssignmentConfigs)
  if (isOutdated) draft.bumpEpoch(nowMs, { metadataHash, validatedTopologyEpoch, lastAssignmentConfigs })
  return resolved
}

/** STR-06, STR-07: computes the target for the group's epoch. If that has to wait, returns the setting that delays it. */
export function updateStreamsTarget(
  draft: StreamsDraft,
  resolved: ResolvedTopology,
  nowMs: number,
  context: GroupContext,
): string | undefined {
  const { groupId, epoch, targetEpoch, targetSinceMs, delayedSinceMs, members, targets } = draft.group
  if (epoch <= targetEpoch) return undefined
  // A time in the future means that the clock was set back. The group must not wait until it has caught up.
  const isWaiting = (name: 'initial.rebalance.delay.ms' | 'assignment.interval.ms', sinceMs = 0): boolean =>
    sinceMs > 0 && sinceMs <= nowMs && nowMs < sinceMs + streamsSetting(context, groupId, name)
  if (isWaiting('initial.rebalance.delay.ms', delayedSinceMs)) return 'streams.initial.rebalance.delay.ms'
  if (isWaiting('assignment.interval.ms', targetSinceMs)) return 'streams.assignment.interval.ms'
  const threads = [...members.values()].map(member => ({ ...member, present: targets.get(member.memberId) ?? noTarget }))
  const subtopologies = [...resolved.subtopologies.values()].map(subtopology => ({
    ...subtopology,
    isStateful: subtopology.stateChangelogTopics.length > 0,
  }))
  const standbyCount = streamsSetting(context, groupId, 'num.standby.replicas')
  for (const [memberId, target] of assignTasks(threads, subtopologies, standbyCount))
    if (!sameTarget(targets.get(memberId), target)) draft.emit({ kind: 'streams-target', groupId, memberId, target })
  draft.emit({ kind: 'streams-target-epoch', groupId, epoch, timestampMs: nowMs })
  if (delayedSinceMs !== undefined) draft.remember({ delayedSinceMs: undefined })
  return undefined
}

/** STR-07: the member's next step towards its target, after it reported its tasks (null: it did not). */
export function advanceStreamsMember(draft: StreamsDraft, memberId: string, reported: readonly TopicIdPartitions[] | null): void {
  const { group } = draft
  const member = draft.member(memberId)
  const next = reconcile({
    progress: member,
    target: group.targets.get(memberId) ?? noTarget,
    targetEpoch: group.targetEpoch,
    reported,
    hasNewSubscription: false,
    isTaken: (key, partition) => isTaken(group, member, key, partition),
  })
  if (next !== member) draft.putProgress(memberId, next)
}

/** A task is active in one member only. The threads of a process share a state directory, so only one of them can have it at all. */
function isTaken(group: StreamsGroup, member: StreamsMember, key: string, partition: number): boolean {
  const allKeys = taskRoles.map(role => taskKey(role, subtopologyInKey(key)))
  const exclusiveKeys = key.startsWith('activeTasks') ? [key] : []
  for (const other of group.members.values()) {
    if (other === member) continue
    const conflictingKeys = other.processId === member.processId ? allKeys : exclusiveKeys
    for (const held of conflictingKeys)
      if (other.assigned.get(held)?.has(partition) || other.pendingRevocation.get(held)?.has(partition)) return true
  }
  return false
}
