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

/** The most tombstones that one run writes; the next run continues. */
const expiredPerRunMax = 10_000

/** OFF-05: the start of an offset's retention time; undefined when it does not expire now. */
function retentionBaseMs(group: Group, topic: string, stored: StoredOffset): number | undefined {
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
  const baseMs = retentionBaseMs(group, topic, stored)
  if (baseMs === undefined) return false
  if (stored.expireTimestampMs >= 0) return nowMs >= stored.expireTimestampMs
  return nowMs - baseMs >= retentionMs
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
  const isOver = (group: Group, topic: string, stored: StoredOffset): boolean => {
    const isDeleted = stored.topicId !== zeroUuid && metadata.topicById(stored.topicId) === undefined
    return isDeleted || isExpired(group, topic, stored, nowMs, settings.offsetsRetentionMs)
  }
  for (const group of state.groups.values()) {
    if (facts.length >= expiredPerRunMax) break
    // SH-09: a share group does not expire.
    if (group.type === 'share') facts.push(...forgottenTopics(group, topicId => metadata.topicById(topicId) === undefined))
    else expireGroup(state, group, isOver, facts)
  }
  const timers = [expiryTimer(settings)]
  return { facts, replies: [], timers, effects: [] }
}

function expireGroup(
  state: GroupsState,
  group: Group,
  isOver: (group: Group, topic: string, stored: StoredOffset) => boolean,
  facts: GroupFact[],
): void {
  const { groupId } = group
  let kept = 0
  for (const topic of state.offsets.topicsOf(groupId)) {
    for (const [partition, stored] of state.offsets.partitionsOf(groupId, topic)) {
      const isOpen = state.offsets.isPending(groupId, topic, partition)
      if (isOpen || !isOver(group, topic, stored)) kept++
      else facts.push({ kind: 'offset', groupId, topic, partition, offset: undefined })
    }
  }
  if (isDeserted(group) && kept === 0 && !state.offsets.hasPending(groupId)) facts.push(...groupTombstones(group))
}

export const expiryTimer = (settings: GroupSettings) =>
  ({
    key: 'expire-offsets',
    delayMs: settings.offsetsRetentionCheckIntervalMs,
    command: { kind: 'expire-offsets' },
  }) as const

/**
 * OFF-06. A new topic may have the same name, and its offsets stay. Offsets committed without a topic id belong to the deleted
 * one.
 */
export function decideTopicsDeleted(
  state: GroupsState,
  topics: readonly { readonly name: string; readonly topicId: string }[],
): GroupDecision {
  const deleted = new Map(topics.map(topic => [topic.name, topic.topicId]))
  const groupIds = new Set([...state.offsets.groupIds(), ...state.groups.keys()])
  const isDeleted = (topic: string, topicId: string): boolean =>
    deleted.has(topic) && (topicId === zeroUuid || topicId === deleted.get(topic))
  const facts = [...groupIds].flatMap(groupId => offsetTombstones(state, groupId, isDeleted))
  for (const group of state.groups.values()) {
    if (group.type === 'share') facts.push(...forgottenTopics(group, id => topics.some(({ topicId }) => topicId === id)))
  }
  return { facts, replies: [], timers: [], effects: [] }
}
