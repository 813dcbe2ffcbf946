// Maintains the group epoch and the target assignment of a consumer group (KIP-848). Changes are recorded in a *draft*, a working copy
// of the group: `draft.emit` updates `draft.group`. Example: a subscribed topic grows from 3 to 6 partitions. On the next heartbeat,
// `refreshEpoch` finds a different metadata hash and increases the group epoch. `updateTarget` then sees that the target
// assignment is from an older epoch, and runs the assignor.
// A regex subscription matches only the topics that the sender of the heartbeat is authorized to see. A *viewer* has those permissions.

import { assignmentIntervalMs, type GroupContext } from '../common/context.ts'
import { noTarget } from '../common/members.ts'
import { hashTopicMetadata } from '../common/metadata-hash.ts'
import { sameTarget } from '../common/reconcile.ts'
import { type AssignableMember, type AssignableTopic, assign, type ServerAssignorName, assignorNames } from './assignors.ts'
import type { TopicViewer } from './commands.ts'
import { type ConsumerGroup, subscribedTopicsIn, topicsOfMember } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'
import { PatternError, topicPattern } from './topic-pattern.ts'

/** The permissions of a client that is authorized to see every topic. */
export const seesAllTopics: TopicViewer = { maySee: () => true, version: 0 }

interface RefreshOptions {
  /** A member has joined, left or changed its subscription, so the epoch increases in any case. */
  readonly hasChangedMembers: boolean
  /** Tells which topics the sender of a heartbeat is authorized to see. Regex subscriptions are only resolved if it is given. */
  readonly viewer?: TopicViewer
}

/** CG-03: increases the group epoch if the members or the metadata of the subscribed topics have changed. */
export function refreshEpoch(
  draft: ConsumerDraft,
  context: GroupContext,
  nowMs: number,
  { hasChangedMembers, viewer }: RefreshOptions,
): void {
  // `checkedMetadataVersion` is the result of `computeTopicsVersion` when the group's topics were last checked.
  const mayTopicsHaveChanged = draft.group.checkedMetadataVersion !== computeTopicsVersion(draft, context, viewer)
  if (!mayTopicsHaveChanged && !hasChangedMembers) return
  const usedRegexes = pruneRegexes(draft)
  // `group.regexes` holds the matching topics of each regex. If no topic has changed, only new regexes need to be resolved.
  const regexesToResolve = usedRegexes.filter(regex => mayTopicsHaveChanged || !draft.group.regexes.has(regex))
  if (viewer !== undefined) resolveRegexes(draft, regexesToResolve, { ...context, viewer }, nowMs)
  const hash = hashTopicMetadata(subscribedTopicsIn(draft.group), context)
  if (hasChangedMembers || hash !== draft.group.metadataHash) draft.bumpEpoch(hash)
  markTopicsAsChecked(draft, context, viewer)
}

function markTopicsAsChecked(draft: ConsumerDraft, context: GroupContext, viewer: TopicViewer | undefined): void {
  // Regexes are not resolved without a viewer. The check must then stay due, so that the next heartbeat resolves them.
  if (viewer === undefined && draft.group.regexes.size > 0) return
  const version = computeTopicsVersion(draft, context, viewer)
  if (version !== draft.group.checkedMetadataVersion)
    draft.emit({ kind: 'consumer-metadata-checked', groupId: draft.group.groupId, version })
}

/**
 * Returns a number that increases when topics change. For a group with regex subscriptions, it also increases when permissions
 * change: it is the sum of the two counters. While it stays the same, heartbeats need not compute the metadata hash.
 */
function computeTopicsVersion({ group }: ConsumerDraft, context: GroupContext, viewer: TopicViewer | undefined): number {
  const permissionsVersion = group.regexes.size > 0 && viewer !== undefined ? viewer.version : 0
  return context.metadataVersion() + permissionsVersion
}

/** CG-10: removes the resolved regexes that no member uses any more. Returns the regexes that are in use. */
function pruneRegexes(draft: ConsumerDraft): readonly string[] {
  const { groupId } = draft.group
  const usedRegexes = new Set<string>()
  for (const { subscribedRegex } of draft.group.members.values()) if (subscribedRegex) usedRegexes.add(subscribedRegex)
  for (const regex of draft.group.regexes.keys()) {
    if (!usedRegexes.has(regex)) draft.emit({ kind: 'consumer-regex', groupId, regex, resolved: undefined })
  }
  return [...usedRegexes]
}

/** CG-10: resolves patterns against the existing topics that the viewer may see. */
function resolveRegexes(
  draft: ConsumerDraft,
  regexes: readonly string[],
  { metadata, viewer }: GroupContext & { readonly viewer: TopicViewer },
  nowMs: number,
): void {
  const { groupId } = draft.group
  for (const regex of regexes) {
    const previousResult = draft.group.regexes.get(regex)
    const topics = findMatchingTopics(regex, metadata).filter(name => viewer.maySee(name))
    const isUnchanged =
      previousResult !== undefined &&
      previousResult.topics.length === topics.length &&
      topics.every((name, index) => name === previousResult.topics[index])
    if (isUnchanged) continue
    draft.emit({
      kind: 'consumer-regex',
      groupId,
      regex,
      resolved: { topics, version: (previousResult?.version ?? 0) + 1, timestampMs: nowMs },
    })
  }
}

/** A pattern that another coordinator accepted may be invalid here. It then matches nothing, so that the other members can continue. */
function findMatchingTopics(regex: string, metadata: GroupContext['metadata']): readonly string[] {
  try {
    const pattern = topicPattern(regex)
    return [...metadata.topicNames()].filter(name => pattern.matches(name)).toSorted()
  } catch (error) {
    if (error instanceof PatternError) return []
    throw error
  }
}

/**
 * CG-04: computes the target assignment if it is older than the group epoch. Within the assignment interval after the previous
 * target, it does nothing, and a later heartbeat computes the target. A group without any target does not have to wait.
 */
export function updateTarget(draft: ConsumerDraft, context: GroupContext, nowMs: number): void {
  const { group } = draft
  if (group.epoch <= group.targetEpoch) return
  const hasTargets = group.targets.size > 0
  if (isWithinAssignmentInterval(group, context, nowMs) && hasTargets) return
  const { groupId } = group
  const { members, topics } = collectAssignorInput(group, context)
  const targets = assign(preferredAssignor(draft, context), members, topics)
  for (const { memberId } of members) {
    const target = targets.get(memberId) ?? noTarget
    if (!sameTarget(group.targets.get(memberId), target)) draft.emit({ kind: 'consumer-target', groupId, memberId, target })
  }
  draft.emit({ kind: 'consumer-target-epoch', groupId, epoch: group.epoch, timestampMs: nowMs })
}

function isWithinAssignmentInterval(group: ConsumerGroup, context: GroupContext, nowMs: number): boolean {
  const elapsedMs = nowMs - group.targetSinceMs
  // A negative value means that the clock was set back. That must not prolong the wait.
  return elapsedMs >= 0 && elapsedMs < assignmentIntervalMs(context, group.groupId)
}

/** Returns the members and the topics that they subscribe to, by topic id. Topics that do not exist are left out. */
function collectAssignorInput(group: ConsumerGroup, context: GroupContext) {
  const topics = new Map<string, AssignableTopic>()
  const members: AssignableMember[] = []
  for (const member of group.members.values()) {
    const subscribedTopicIds = new Set<string>()
    for (const name of topicsOfMember(group, member)) {
      const topic = context.metadata.topic(name)
      if (topic === undefined) continue
      subscribedTopicIds.add(topic.topicId)
      topics.set(topic.topicId, topic)
    }
    const previousTarget = group.targets.get(member.memberId) ?? noTarget
    members.push({
      memberId: member.memberId,
      instanceId: member.instanceId,
      topics: subscribedTopicIds,
      previousTarget,
    })
  }
  return { members, topics }
}

/** The assignor that most members request, otherwise the broker's first one. */
export function preferredAssignor({ group }: Pick<ConsumerDraft, 'group'>, { settings }: GroupContext): ServerAssignorName {
  const votes = new Map<string, number>()
  for (const { serverAssignor } of group.members.values()) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1)
  }
  const mostVotesFirst = [...votes].map(([name, count]) => ({ name, count })).toSorted((a, b) => b.count - a.count)
  const assignorName = mostVotesFirst[0]?.name ?? settings.consumerAssignors[0]
  return assignorNames.find(name => name === assignorName) ?? 'uniform'
}
