import { assignmentIntervalMs, type GroupContext } from '../common/context.ts'
import { noTarget } from '../common/members.ts'
import { hashTopicMetadata } from '../common/metadata-hash.ts'
import { sameTarget } from '../common/reconcile.ts'
import { type AssignableMember, type AssignableTopic, assign, type ServerAssignorName, assignorNames } from './assignors.ts'
import type { TopicViewer } from './commands.ts'
import { subscribedTopicsIn, topicsOfMember } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'
import { PatternError, topicPattern } from './topic-pattern.ts'

export const seesAllTopics: TopicViewer = { maySee: () => true, version: 0 }

/**
 * CG-03: compares the topics again after they or a member's subscription changed, and increases the group epoch if the result
 * differs. Patterns match only what the user may see, so they are resolved only for a heartbeat, which has a `viewer`.
 */
export function refreshEpoch(
  draft: ConsumerDraft,
  context: GroupContext,
  nowMs: number,
  hasChangedMembers: boolean,
  viewer?: TopicViewer,
): void {
  const isStale = draft.group.seenVersion !== versionFor(draft, context, viewer)
  if (!isStale && !hasChangedMembers) return
  const due = pruneRegexes(draft).filter(regex => isStale || !draft.group.regexes.has(regex))
  if (viewer !== undefined) resolveRegexes(draft, due, { ...context, viewer }, nowMs)
  const hash = hashTopicMetadata(subscribedTopicsIn(draft.group), context)
  if (hasChangedMembers || hash !== draft.group.metadataHash) draft.bumpEpoch(hash)
  // Without a viewer the patterns stay outdated, so that the next heartbeat resolves them.
  if (viewer === undefined && draft.group.regexes.size > 0) return
  const version = versionFor(draft, context, viewer)
  if (version !== draft.group.seenVersion) draft.emit({ kind: 'consumer-seen', groupId: draft.group.groupId, version })
}

/** A number that increases when topics change. For a group with patterns, it also increases when permissions do. */
function versionFor({ group }: ConsumerDraft, context: GroupContext, viewer: TopicViewer | undefined): number {
  const permissionsVersion = group.regexes.size > 0 && viewer !== undefined ? viewer.version : 0
  return context.metadataVersion() + permissionsVersion
}

/** CG-10: returns the patterns of the members, and forgets all others. */
function pruneRegexes(draft: ConsumerDraft): readonly string[] {
  const { groupId } = draft.group
  const used = new Set<string>()
  for (const { subscribedRegex } of draft.group.members.values()) if (subscribedRegex) used.add(subscribedRegex)
  for (const regex of draft.group.regexes.keys()) {
    if (!used.has(regex)) draft.emit({ kind: 'consumer-regex', groupId, regex, resolved: undefined })
  }
  return [...used]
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
    const present = draft.group.regexes.get(regex)
    const topics = matchingTopics(regex, metadata).filter(name => viewer.maySee(name))
    const isSame =
      present !== undefined && present.topics.length === topics.length && topics.every((name, at) => name === present.topics[at])
    if (isSame) continue
    draft.emit({
      kind: 'consumer-regex',
      groupId,
      regex,
      resolved: { topics, version: (present?.version ?? 0) + 1, timestampMs: nowMs },
    })
  }
}

/** A pattern that another coordinator accepted may be invalid here. It then matches nothing, so that the other members can continue. */
function matchingTopics(regex: string, metadata: GroupContext['metadata']): readonly string[] {
  try {
    const pattern = topicPattern(regex)
    return [...metadata.topicNames()].filter(name => pattern.matches(name)).toSorted()
  } catch (error) {
    if (error instanceof PatternError) return []
    throw error
  }
}

/**
 * CG-04: computes a target for all members in the group's epoch. A heartbeat that comes too soon after the last target leaves
 * this to a later one.
 */
export function updateTarget(draft: ConsumerDraft, context: GroupContext, nowMs: number): void {
  const { group } = draft
  if (group.epoch <= group.targetEpoch) return
  // A negative value means that the clock was set back. The group must not wait until it has caught up.
  const elapsedMs = nowMs - group.targetSinceMs
  const isSoon = elapsedMs >= 0 && elapsedMs < assignmentIntervalMs(context, group.groupId)
  if (isSoon && group.targets.size > 0) return
  const topics = new Map<string, AssignableTopic>()
  const members: AssignableMember[] = []
  for (const member of group.members.values()) {
    const own = new Set<string>()
    for (const name of topicsOfMember(group, member)) {
      const topic = context.metadata.topic(name)
      if (topic === undefined) continue
      own.add(topic.topicId)
      topics.set(topic.topicId, topic)
    }
    const present = group.targets.get(member.memberId) ?? noTarget
    members.push({ memberId: member.memberId, instanceId: member.instanceId, topics: own, present })
  }
  const { groupId } = group
  const targets = assign(preferredAssignor(draft, context), members, topics)
  for (const { memberId } of members) {
    const target = targets.get(memberId) ?? noTarget
    if (!sameTarget(group.targets.get(memberId), target)) draft.emit({ kind: 'consumer-target', groupId, memberId, target })
  }
  draft.emit({ kind: 'consumer-target-epoch', groupId, epoch: group.epoch, timestampMs: nowMs })
}

/** The assignor that most members request, otherwise the broker's first one. */
export function preferredAssignor({ group }: Pick<ConsumerDraft, 'group'>, { settings }: GroupContext): ServerAssignorName {
  const votes = new Map<string, number>()
  for (const { serverAssignor } of group.members.values()) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1)
  }
  const mostVotesFirst = [...votes].map(([name, count]) => ({ name, count })).toSorted((a, b) => b.count - a.count)
  const wanted = mostVotesFirst[0]?.name ?? settings.consumerAssignors[0]
  return assignorNames.find(name => name === wanted) ?? 'uniform'
}
