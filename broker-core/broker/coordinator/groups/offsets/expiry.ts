import { zeroUuid } from '../../../../kafka/base/bytes/uuid.ts'
import type { GroupContext } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { GroupFact } from '../facts.ts'
import { groupTombstones, isDeserted, maySubscribeTo } from '../group-view.ts'
import type { GroupSettings } from '../settings.ts'
import { forgottenTopics } from '../share/decide.ts'
import type { Group, GroupsState } from '../state.ts'
import { offsetTombstones } from './deletion.ts'
import type { StoredOffset } from './offset-store.ts'

// Removes committed offsets that have expired or whose topic was deleted, and then the groups that are empty and have no offsets left.
// The functions return *facts*, which are the records to write: here, tombstones. Ids such as OFF-05 refer to docs/rules.

/** The most tombstones that one run writes; the next run continues. */
const expiredPerRunMax = 10_000

/** OFF-05: the start of an offset's retention time; undefined when it does not expire now. */
function findRetentionStartMs(group: Group, topic: string, stored: StoredOffset): number | undefined {
  if (group.type !== 'classic') {
    const emptySinceMs = group.type === 'streams' ? group.epochSinceMs : group.targetSinceMs
    if (group.members.size === 0) return Math.max(emptySinceMs, stored.commitTimestampMs)
    return maySubscribeTo(group, topic) ? undefined : stored.commitTimestampMs
  }
  if (group.protocolType === null) return stored.commitTimestampMs
  if (group.state === 'Empty') {
    // Groups stored by old brokers do not say since when they have been empty.
    return group.stateSinceMs < 0 ? stored.commitTimestampMs : Math.max(group.stateSinceMs, stored.commitTimestampMs)
  }
  return group.state === 'Stable' && !maySubscribeTo(group, topic) ? stored.commitTimestampMs : undefined
}

function isExpired(group: Group, topic: string, stored: StoredOffset, nowMs: number, retentionMs: number): boolean {
  const retentionStartMs = findRetentionStartMs(group, topic, stored)
  if (retentionStartMs === undefined) return false
  if (stored.expireTimestampMs >= 0) return nowMs >= stored.expireTimestampMs
  return nowMs - retentionStartMs >= retentionMs
}

/**
 * OFF-05: tombstones for expired offsets, and for groups that have nothing left. OFF-06: also for offsets of topics that were
 * deleted while no coordinator could record it.
 */
export function decideExpireOffsets(
  state: GroupsState,
  nowMs: number,
  { metadata, settings }: Pick<GroupContext, 'metadata' | 'settings'>,
): GroupDecision {
  const facts: GroupFact[] = []
  const shouldRemove = (group: Group, topic: string, stored: StoredOffset): boolean => {
    const isDeleted = stored.topicId !== zeroUuid && metadata.topicById(stored.topicId) === undefined
    return isDeleted || isExpired(group, topic, stored, nowMs, settings.offsetsRetentionMs)
  }
  for (const group of state.groups.values()) {
    if (facts.length >= expiredPerRunMax) break
    // SH-09: a share group does not expire.
    if (group.type === 'share') facts.push(...forgottenTopics(group, topicId => metadata.topicById(topicId) === undefined))
    else expireGroup(state, group, shouldRemove, facts)
  }
  const timers = [expiryTimer(settings)]
  return { facts, replies: [], timers, effects: [] }
}

/** Adds to `facts` the tombstones for a group's offsets, and for the group itself if nothing is left of it. */
function expireGroup(
  state: GroupsState,
  group: Group,
  shouldRemove: (group: Group, topic: string, stored: StoredOffset) => boolean,
  facts: GroupFact[],
): void {
  const { groupId } = group
  let keptOffsetCount = 0
  for (const topic of state.offsets.topicsOf(groupId)) {
    for (const [partition, stored] of state.offsets.partitionsOf(groupId, topic)) {
      const isInOpenTransaction = state.offsets.isPending(groupId, topic, partition)
      if (isInOpenTransaction || !shouldRemove(group, topic, stored)) keptOffsetCount++
      else facts.push({ kind: 'offset', groupId, topic, partition, offset: undefined })
    }
  }
  if (isDeserted(group) && keptOffsetCount === 0 && !state.offsets.hasPending(groupId)) facts.push(...groupTombstones(group))
}

export const expiryTimer = (settings: GroupSettings) =>
  ({
    key: 'expire-offsets',
    delayMs: settings.offsetsRetentionCheckIntervalMs,
    command: { kind: 'expire-offsets' },
  }) as const

/**
 * OFF-06: removes the offsets of deleted topics. A new topic may have the same name, and its offsets stay. Offsets committed
 * without a topic id belong to the deleted one.
 */
export function decideTopicsDeleted(
  state: GroupsState,
  topics: readonly { readonly name: string; readonly topicId: string }[],
): GroupDecision {
  const deletedIdsByName = new Map(topics.map(topic => [topic.name, topic.topicId]))
  const groupIds = new Set([...state.offsets.groupIds(), ...state.groups.keys()])
  const isDeleted = (topic: string, topicId: string): boolean =>
    deletedIdsByName.has(topic) && (topicId === zeroUuid || topicId === deletedIdsByName.get(topic))
  const facts = [...groupIds].flatMap(groupId => offsetTombstones(state, groupId, isDeleted))
  for (const group of state.groups.values()) {
    if (group.type === 'share') facts.push(...forgottenTopics(group, id => topics.some(({ topicId }) => topicId === id)))
  }
  return { facts, replies: [], timers: [], effects: [] }
}
