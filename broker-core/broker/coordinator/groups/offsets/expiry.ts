// Removes committed offsets that have expired or whose topic was deleted, and then the groups that are empty and have no offsets left.
// The functions return *facts*, which are the records to write: here, tombstones.

import { zeroUuid } from '../../../../kafka/base/bytes/uuid.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { GroupContext } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { GroupFact } from '../facts.ts'
import { groupTombstones, hasNoMembersOrJoiners, maySubscribeTo } from '../group-view.ts'
import type { GroupSettings } from '../settings.ts'
import { removeDeletedTopicsFromLedger } from '../share/decide.ts'
import type { Group, GroupsState } from '../state.ts'
import { offsetTombstones } from './deletion.ts'
import type { StoredOffset } from './offset-store.ts'

/** A run stops after the group with which it reaches this many tombstones. The next run continues. */
const expiredPerRunMax = 10_000

/**
 * Writes tombstones for expired offsets and for groups that have nothing left (OFF-05). It also removes the offsets of topics that were
 * deleted while no coordinator was running (OFF-06).
 */
export function decideExpireOffsets(
  state: GroupsState,
  nowMs: number,
  { metadata, settings }: Pick<GroupContext, 'metadata' | 'settings'>,
): GroupDecision {
  const facts: GroupFact[] = []
  const retentionMs = settings.offsetsRetentionMs()
  const shouldRemove = (group: Group, topic: string, stored: StoredOffset): boolean => {
    const isDeleted = stored.topicId !== zeroUuid && metadata.topicById(stored.topicId) === undefined
    return isDeleted || isExpired(group, topic, stored, nowMs, retentionMs)
  }
  for (const group of state.groups.values()) {
    if (facts.length >= expiredPerRunMax) break
    // SH-09: a share group does not expire. Only deleted topics are removed from its ledger, the list of partitions with share state.
    if (group.type === 'share')
      facts.push(...removeDeletedTopicsFromLedger(group, topicId => metadata.topicById(topicId) === undefined))
    else for (const tombstone of listTombstones(state, group, shouldRemove)) facts.push(tombstone)
  }
  const timers = [expiryTimer(settings)]
  return { facts, replies: [], timers, effects: [] }
}

/** Returns the tombstones for a group's offsets, and for the group itself if nothing is left of it. */
function listTombstones(
  state: GroupsState,
  group: Group,
  shouldRemove: (group: Group, topic: string, stored: StoredOffset) => boolean,
): GroupFact[] {
  const { groupId } = group
  const tombstones: GroupFact[] = []
  let keptOffsetCount = 0
  for (const topic of state.offsets.topicsOf(groupId)) {
    for (const [partition, stored] of state.offsets.partitionsOf(groupId, topic)) {
      const isInOpenTransaction = state.offsets.isPending(groupId, topic, partition)
      if (isInOpenTransaction || !shouldRemove(group, topic, stored)) keptOffsetCount++
      else tombstones.push({ kind: 'offset', groupId, topic, partition, offset: undefined })
    }
  }
  // Pending offsets are those that an open transaction is committing.
  const isNothingLeft = hasNoMembersOrJoiners(group) && keptOffsetCount === 0 && !state.offsets.hasPending(groupId)
  if (isNothingLeft) tombstones.push(...groupTombstones(group))
  return tombstones
}

function isExpired(group: Group, topic: string, stored: StoredOffset, nowMs: number, retentionMs: number): boolean {
  const retentionStartMs = findRetentionStartMs(group, topic, stored)
  if (retentionStartMs === undefined) return false
  // Old versions of OffsetCommit can set an expiry time of their own.
  const hasOwnExpiry = stored.expireTimestampMs >= 0
  return hasOwnExpiry ? nowMs >= stored.expireTimestampMs : nowMs - retentionStartMs >= retentionMs
}

/**
 * OFF-05: returns when the retention of an offset began, or undefined while members may be consuming its topic. Retention normally
 * begins with the commit. In an empty group, it begins no earlier than when the last member left.
 */
function findRetentionStartMs(group: Group, topic: string, { commitTimestampMs }: StoredOffset): number | undefined {
  if (group.type === 'classic') return findClassicRetentionStartMs(group, topic, commitTimestampMs)
  if (group.members.size > 0) return maySubscribeTo(group, topic) ? undefined : commitTimestampMs
  // The group's epoch and target assignment last changed when its last member left, so their time is when the group became empty.
  const emptySinceMs = group.type === 'streams' ? group.epochSinceMs : group.targetSinceMs
  return Math.max(emptySinceMs, commitTimestampMs)
}

function findClassicRetentionStartMs(group: ClassicGroup, topic: string, commitTimestampMs: number): number | undefined {
  const hasNeverHadMembers = group.protocolType === null
  if (hasNeverHadMembers) return commitTimestampMs
  if (group.state === 'Empty') {
    // Groups stored by old brokers do not say since when they have been empty.
    return group.stateSinceMs < 0 ? commitTimestampMs : Math.max(group.stateSinceMs, commitTimestampMs)
  }
  // During a rebalance, the subscriptions are not settled, so nothing expires.
  const isTopicUnused = group.state === 'Stable' && !maySubscribeTo(group, topic)
  return isTopicUnused ? commitTimestampMs : undefined
}

export const expiryTimer = (settings: GroupSettings) =>
  ({
    key: 'expire-offsets',
    delayMs: settings.offsetsRetentionCheckIntervalMs,
    command: { kind: 'expire-offsets' },
  }) as const

/**
 * OFF-06: removes the offsets of deleted topics. If a topic has been recreated, the offsets with its new topic id stay. Offsets that
 * were committed without a topic id are assumed to belong to the deleted topic.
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
    if (group.type === 'share')
      facts.push(...removeDeletedTopicsFromLedger(group, id => topics.some(({ topicId }) => topicId === id)))
  }
  return { facts, replies: [], timers: [], effects: [] }
}
