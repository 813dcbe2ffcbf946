// Checks the members of consumer groups: differing subscriptions, late polls and missed heartbeats.
import type { GroupIncidents } from '../../../../broker-core/traffic/group-incidents.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import { formatDuration, plural } from '../../../shared/text/numbers.ts'
import { clientName } from '../libraries.ts'
import { Harm } from '../harm.ts'
import * as settings from '../library-settings.ts'
import { distinct, formatTimes } from '../wording.ts'
import { clientDraft, type Check, type ClientContext, raiseLimit, rowsOfClient, toOccurrences } from './client-context.ts'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { Draft } from '../finding.ts'
import { formatList } from '../../../shared/text/lists.ts'

type Subscriber = ObservedMember & { readonly topics: readonly string[]; readonly subscription: string }

/** How long the subscriptions of two members must have differed. */
const settledMs = 3_000
/** The longer threshold for members that may be the old and new version of one application. */
const deploymentMs = 120_000
/** Members that subscribe within this time were started together. */
const togetherMs = 1_000
/** In larger groups, each subscription is represented by its most recently active members. */
const comparedMax = 200

export const mixedSubscriptions: Check = context => {
  const subscribers = context.activity.members.flatMap(({ topics, ...member }) => {
    const isActive = member.assigned !== null && member.counts.heartbeats.total > 0
    if (!isActive || !topics?.length) return []
    return { ...member, topics, subscription: topics.toSorted().join(', ') }
  })
  return [...groupedBy(subscribers, it => it.groupId).values()].flatMap(members => {
    const pair = findDifferingPair(members)
    return pair === undefined ? [] : describeMismatch(context, members, pair)
  })
}

function findDifferingPair(members: readonly Subscriber[]): readonly [Subscriber, Subscriber] | undefined {
  if (members.every(it => it.subscription === members[0]?.subscription)) return undefined
  const compared = selectCompared(members)
  const oldestFirst = compared.toSorted((one, other) => one.topicsSinceMs - other.topicsSinceMs)
  for (const [index, older] of oldestFirst.entries())
    for (const newer of oldestFirst.slice(index + 1)) {
      const sideBySideMs = Math.min(older.lastMs, newer.lastMs) - newer.topicsSinceMs
      if (older.subscription === newer.subscription || sideBySideMs < settledMs) continue
      if (sideBySideMs >= deploymentMs || !mayBeDeployment(older, newer, compared)) return [older, newer]
    }
  return undefined
}

/** Limits the members of a large group, because they are compared in pairs. */
function selectCompared(members: readonly Subscriber[]): Subscriber[] {
  const mostRecentFirst = (one: Subscriber, other: Subscriber) => other.lastMs - one.lastMs
  const bySubscription = groupedBy(members.toSorted(mostRecentFirst), it => it.subscription)
  const perSubscription = members.length <= comparedMax ? comparedMax : Math.ceil(comparedMax / bySubscription.size)
  return [...bySubscription.values()].flatMap(subscribers => subscribers.slice(0, perSubscription)).sort(mostRecentFirst)
}

/** A new version starts later than the old one, and either keeps some of its topics or replaces one of its members. */
function mayBeDeployment(older: Subscriber, newer: Subscriber, members: readonly Subscriber[]): boolean {
  if (newer.topicsSinceMs - older.topicsSinceMs < togetherMs) return false
  if (newer.topics.some(topic => older.topics.includes(topic))) return true
  const oldVersion = members.filter(it => it.subscription === older.subscription)
  const stopped = oldVersion.filter(it => it.end !== null || it.disconnectedMs !== null)
  return stopped.some(it => it.lastMs < older.lastMs - togetherMs && it.lastMs > newer.firstMs - deploymentMs)
}

function describeMismatch(context: ClientContext, all: readonly Subscriber[], pair: readonly [Subscriber, Subscriber]): Draft {
  const [older, newer] = pair
  const { groupId } = older
  const members = all.filter(it => it.lastMs >= newer.topicsSinceMs)
  const unread = findUnassigned(context, members)
  const describe = (it: Subscriber) => `${clientName(context.clientOf(it))} subscribes to ${formatList(it.topics)}`
  const both = `${describe(older)}; ${describe(newer)}.`
  const clients = pair.map(it => context.clientOf(it))
  const cure = 'Give each application its own group id, and set the offsets of a new group before it starts.'
  const common = {
    of: groupId,
    groups: [groupId],
    topics: distinct(pair.flatMap(it => it.topics)),
    cure,
    sinceMs: newer.topicsSinceMs,
  }
  if (unread.length === 0)
    return clientDraft(clients, {
      ...common,
      id: 'mixed-subscriptions',
      level: 'risk',
      harmless: 'This is harmless during a long deployment.',
      sentence: `The members of ${groupId} subscribe to different topics.`,
      evidence: `${both} They share their rebalances, and when one of them stops, the group looks alive while a topic may have no consumer.`,
    })
  return clientDraft(clients, {
    ...common,
    id: 'unread-subscription',
    harm: Harm.fromState('records-unreachable', unread),
    sentence: `No member of ${groupId} consumes ${plural(unread.length, 'partition')} of ${formatList(distinct(unread.map(it => it.topic)))}.`,
    evidence: `The members subscribe to different topics: ${both} Those partitions were assigned to no member that subscribes to them.`,
  })
}

/**
 * Returns the topic of each partition that is assigned to no subscriber. Empty if a rebalance may be incomplete, or members may be
 * hidden.
 */
function findUnassigned({ seesAllClients, topics }: ClientContext, members: readonly Subscriber[]): { readonly topic: string }[] {
  if (!seesAllClients) return []
  if (members.some(it => it.protocol !== 'classic' || it.joiningSinceMs !== null || it.heartbeatMs === null)) return []
  return [...new Set(members.flatMap(it => it.topics))].flatMap(topic => {
    const subscribers = members.filter(it => it.topics.includes(topic))
    const owned = subscribers.flatMap(it => it.assigned ?? []).filter(it => it.topic === topic)
    const missing = (topics.get(topic)?.partitions ?? 0) - new Set(owned.map(it => it.partition)).size
    return Array.from({ length: Math.max(0, missing) }, () => ({ topic }))
  })
}

export const latePoll: Check = context =>
  context.activity.groupIncidents.flatMap(incidents => {
    const { absences, latePolls } = incidents.counts
    const isReported = latePolls.total > 0
    if (!isReported && !hasRefetched(context, incidents)) return []
    const client = context.clientOf(incidents)
    const count = isReported ? latePolls : absences
    const member = rowsOfClient(context.activity.members, incidents.client).find(it => it.groupId === incidents.groupId)
    const limitMs = incidents.limitMs || member?.rebalanceTimeoutMs
    const limit = limitMs ? formatDuration(limitMs) : 'too long'
    return clientDraft([client], {
      id: 'late-poll',
      of: incidents.groupId,
      role: 'cause',
      harm: Harm.fromCounter([incidents], 'latePolls'),
      harmless: 'It may also have left and rejoined on purpose.',
      groups: [incidents.groupId],
      sentence: `${clientName(client)} ${isReported ? '' : 'probably '}polls too late and drops out of ${incidents.groupId}.`,
      evidence: isReported
        ? `It left ${formatTimes(count.total)} because it had not polled for ${limit}. Uncommitted records are processed again.`
        : `It left ${formatTimes(count.total)} after a whole poll interval without commits, rejoined, and fetched the same records again. Its maximum poll interval is ${limit}.`,
      cure: 'Process fewer records per poll, or allow more time between polls. A member that hangs is then noticed later.',
      ...toOccurrences(count),
      settings: settings.pollInterval(limitMs ? raiseLimit(limitMs) : 600_000),
    })
  })

function hasRefetched({ activity }: ClientContext, { client, counts: { absences }, groupId }: GroupIncidents): boolean {
  if (absences.total === 0) return false
  const topics = new Set(
    rowsOfClient(activity.offsets, client)
      .filter(it => it.groupId === groupId)
      .map(it => it.topic),
  )
  return rowsOfClient(activity.consumed, client).some(it => topics.has(it.topic) && it.counts.repeats.lastMs >= absences.firstMs)
}

export const blockedHeartbeat: Check = ({ clientOf, activity }) =>
  activity.groupIncidents
    .filter(({ counts }) => counts.silences.total > 0)
    .map(incidents => {
      return clientDraft([clientOf(incidents)], {
        id: 'blocked-heartbeat',
        of: incidents.groupId,
        role: 'cause',
        harm: Harm.fromCounter([incidents], 'silences'),
        groups: [incidents.groupId],
        sentence: `${clientName(clientOf(incidents))} missed its heartbeats and was removed from ${incidents.groupId}.`,
        evidence: `It stayed connected but sent no heartbeat for ${formatDuration(incidents.silentMs)}, and its session timeout is ${formatDuration(incidents.limitMs)}. This happened ${formatTimes(incidents.counts.silences.total)}. Uncommitted records are processed again.`,
        cure: 'Find what blocks the consumer: a long handler, a blocked event loop or a paused process. A longer session helps too, but a crash is then noticed later.',
        ...toOccurrences(incidents.counts.silences),
        settings: settings.sessionTimeout(raiseLimit(incidents.silentMs)),
      })
    })
