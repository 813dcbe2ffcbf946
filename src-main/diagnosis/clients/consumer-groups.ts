// Checks the members of consumer groups for differing subscriptions, late polls and missed heartbeats. The input is the `activity` that the
// brokers have observed. It consists of tables, such as `members`, and `rowsOfClient` selects one client's rows of a table.
// Each check returns drafts of findings. In a draft:
// - `of` tells findings of one kind apart, and `cure` is the suggested fix.
// - `harm` is the damage that was observed, and `harmless` tells the user when the finding can be ignored.
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { GroupIncidents } from '../../../broker-core/traffic/groups/group-incidents.ts'
import type { Count } from '../../../broker-core/traffic/tally.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import { clientName, identifyLibrary, type Library } from '../libraries.ts'
import { Harm } from '../harm.ts'
import * as settings from '../library-settings.ts'
import { distinct, formatTimes } from '../wording.ts'
import {
  clientDraft,
  type Check,
  type ClientContext,
  doubleTimeout,
  findConsumedTopic,
  rowsOfClient,
  toOccurrences,
} from './client-context.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Draft } from '../finding.ts'
import { formatList } from '../../shared/text/lists.ts'
import { type DifferingPair, findDifferingPair, isOneApplication, type SubscribedMember } from './differing-subscriptions.ts'
import { findEvictionEndMs, findEvictionStartMs, findLatest } from './recovery.ts'
import { wasIdleForPollInterval } from '../../../broker-core/traffic/groups/late-polls.ts'

/** Reports a group whose members subscribe to different topics, unless that may be due to a rolling deployment. */
export const mixedSubscriptions: Check = context => {
  const subscribers = context.activity.members.flatMap(({ topics, ...member }) => {
    const isActive = member.assigned !== null && member.counts.heartbeats.total > 0
    if (!isActive || topics === null || topics.length === 0) return []
    return { ...member, topics, subscription: topics.toSorted().join(', ') }
  })
  return [...groupedBy(subscribers, it => it.groupId).values()].flatMap(members => {
    const pair = findDifferingPair(members)
    return pair === undefined ? [] : (describeMismatch(context, members, pair) ?? [])
  })
}

/** The member `older` has subscribed to its topics first, and `newer` to other topics at `newer.topicsSinceMs`. */
function describeMismatch(
  context: ClientContext,
  groupMembers: readonly SubscribedMember[],
  { older, newer }: DifferingPair,
): Draft | undefined {
  const { groupId } = older
  const currentMembers = groupMembers.filter(it => it.lastMs >= newer.topicsSinceMs)
  const unassigned = countUnassigned(context, currentMembers)
  if (unassigned.length === 0 && isOneApplication(context, currentMembers)) return undefined
  const unassignedCount = unassigned.reduce((sum, it) => sum + it.partitionCount, 0)
  const describe = (it: SubscribedMember) => `${clientName(context.clientOf(it))} subscribes to ${formatList(it.topics)}`
  const bothSubscriptions = `${describe(older)}; ${describe(newer)}.`
  const clients = [context.clientOf(older), context.clientOf(newer)]
  const cure = 'Give each subscription its own group id, and set the offsets of a new group before it starts.'
  const commonFields = {
    of: groupId,
    groups: [groupId],
    topics: distinct([...older.topics, ...newer.topics]),
    cure,
    sinceMs: newer.topicsSinceMs,
  }
  if (unassigned.length === 0)
    return clientDraft(clients, {
      ...commonFields,
      id: 'mixed-subscriptions',
      harmless: 'This is harmless if they are listeners of one application, or two versions of it during a deployment.',
      sentence: `The members of ${groupId} subscribe to different topics.`,
      evidence: `${bothSubscriptions} They share their rebalances, and when one of them stops, the group looks alive while a topic may have no consumer.`,
    })
  return clientDraft(clients, {
    ...commonFields,
    id: 'unread-subscription',
    harm: Harm.fromState('records-unreachable', unassigned),
    sentence: `No member of ${groupId} consumes ${plural(unassignedCount, 'partition')} of ${formatList(unassigned.map(it => it.topic))}.`,
    evidence: `The members subscribe to different topics: ${bothSubscriptions} Those partitions were assigned to no member that subscribes to them.`,
  })
}

interface UnassignedPartitions {
  readonly topic: string
  readonly partitionCount: number
}

/** Counts the partitions that are assigned to no subscriber. Empty during a rebalance, or if some members may be unobserved. */
function countUnassigned(
  { seesAllClients, topics }: ClientContext,
  members: readonly SubscribedMember[],
): UnassignedPartitions[] {
  if (!seesAllClients) return []
  // A classic member has its whole assignment once it has finished joining and sent a heartbeat. Other protocols assign in steps.
  const hasFinalAssignment = (it: SubscribedMember) =>
    it.protocol === 'classic' && it.joiningSinceMs === null && it.heartbeatMs !== null
  if (!members.every(hasFinalAssignment)) return []
  return [...new Set(members.flatMap(it => it.topics))].flatMap(topic => {
    const subscribers = members.filter(it => it.topics.includes(topic))
    const assignedPartitions = subscribers.flatMap(it => it.assigned ?? []).filter(it => it.topic === topic)
    const partitionCount = (topics.get(topic)?.partitions ?? 0) - new Set(assignedPartitions.map(it => it.partition)).size
    return partitionCount > 0 ? [{ topic, partitionCount }] : []
  })
}

/** Suggested if the member's max.poll.interval.ms is unknown. It is twice the default. */
const fallbackPollIntervalMs = 600_000

const latePollFix = 'Process fewer records per poll, or allow more time between polls. A member that hangs is then noticed later.'

/** These libraries never leave a group because the application is slow. */
const librariesWithoutPollInterval = new Set<Library | undefined>(['kafkajs', 'sarama', 'kafka-go', 'franz-go'])
const lacksPollInterval = (client: ObservedClient): boolean => librariesWithoutPollInterval.has(identifyLibrary(client)?.library)

/** Reports a member that exceeded `max.poll.interval.ms`. Each `incidents` entry has the counters of one client in one group. */
export const latePoll: Check = context =>
  context.activity.groupIncidents.flatMap(incidents => {
    // Some libraries give the late poll as their reason for leaving the group. For the others, the brokers infer it: the member
    // left after a whole poll interval without commits, and rejoined later.
    const { latePolls: statedLatePolls, absences: inferredLatePolls } = incidents.counts
    const hasStatedReason = statedLatePolls.total > 0
    // An inferred late poll is only reported if the member then fetched the same records again.
    const isReported = hasStatedReason || hasRefetchedSince(context, incidents, inferredLatePolls)
    const client = context.clientOf(incidents)
    if (!isReported || lacksPollInterval(client)) return []
    const count = hasStatedReason ? statedLatePolls : inferredLatePolls
    const pollIntervalMs = findMaxPollIntervalMs(context, incidents)
    const limitText = pollIntervalMs === undefined ? 'too long' : formatDuration(pollIntervalMs)
    return clientDraft([client], {
      id: 'late-poll',
      of: incidents.groupId,
      harm: Harm.fromCounter([incidents], 'latePolls'),
      harmless: 'It may also have left and rejoined on purpose.',
      groups: [incidents.groupId],
      sentence: `${clientName(client)} ${hasStatedReason ? '' : 'probably '}polls too late and drops out of ${incidents.groupId}.`,
      evidence: hasStatedReason
        ? `It left ${formatTimes(count.total)} because it had not polled for ${limitText}. Uncommitted records are processed again.`
        : `It left ${formatTimes(count.total)} after a whole poll interval without commits, rejoined, and fetched the same records again. Its maximum poll interval is ${limitText}.`,
      cure: latePollFix,
      ...toOccurrences(count),
      endedMs: findEvictionEndMs(context, incidents, count.lastMs, 'rebalanceTimeoutMs'),
      sinceMs: findEvictionStartMs(context, incidents, count.firstMs),
      settings: settings.pollInterval(pollIntervalMs === undefined ? fallbackPollIntervalMs : doubleTimeout(pollIntervalMs)),
    })
  })

/** A consumer that is being closed disconnects within this time of leaving its group. */
const closedWithinMs = 2_500

/** A broker closes the idle connection of a consumer that hangs for long. Had it exited, it would have closed its other connections. */
const hasOnlyIdled = ({ connections, counts }: ObservedClient, disconnectedMs: number): boolean =>
  connections > 0 && counts.closedAsIdle.lastMs >= disconnectedMs && counts.closedByClient.lastMs < disconnectedMs

/** The brokers infer a late poll only when the consumer rejoins. Until then, it is connected outside its group with uncommitted records. */
export const ongoingLatePoll: Check = context =>
  context.activity.members.flatMap(member => {
    const { activity } = context
    const { groupId, end, disconnectedMs, firstMs: joinedMs, rebalanceTimeoutMs: pollIntervalMs } = member
    if (end?.how !== 'left' || end.reason || pollIntervalMs === null) return []
    const client = context.clientOf(member)
    if (disconnectedMs !== null && !hasOnlyIdled(client, disconnectedMs)) return []
    if (activity.asOfMs - end.atMs < closedWithinMs || activity.resumedMs > end.atMs - pollIntervalMs) return []
    const listOwn = <Row extends { readonly client: string; readonly groupId: string }>(table: readonly Row[]) =>
      rowsOfClient(table, member.client).filter(it => it.groupId === groupId)
    const lastCommitMs = findLatest(listOwn(activity.commits).map(it => it.counts.commits.lastMs))
    const hasRejoined = listOwn(activity.members).some(it => it.firstMs >= end.atMs)
    if (hasRejoined || !wasIdleForPollInterval({ joinedMs, lastCommitMs, pollIntervalMs }, end.atMs)) return []
    const hasUncommittedRecords = listOwn(activity.offsets).some(row => {
      const committed = new Map(row.partitions.map(it => [it.partition, it.offset]))
      const delivered = findConsumedTopic(context, row)?.positions.filter(it => (it.deliveredMs ?? 0) >= joinedMs)
      return delivered?.some(
        it => (it.deliveredMs ?? 0) > lastCommitMs || it.deliveredEnd > (committed.get(it.partition) ?? Infinity),
      )
    })
    if (!hasUncommittedRecords || lacksPollInterval(client)) return []
    return clientDraft([client], {
      id: 'late-poll',
      of: groupId,
      harmless: 'It may also have unsubscribed on purpose.',
      groups: [groupId],
      sentence: `${clientName(client)} probably polls too late and drops out of ${groupId}.`,
      evidence: `It left after a whole poll interval without commits, and is still connected. Its maximum poll interval is ${formatDuration(pollIntervalMs)}.`,
      cure: latePollFix,
      sinceMs: member.lastMs,
      settings: settings.pollInterval(doubleTimeout(pollIntervalMs)),
    })
  })

/** Returns the member's `max.poll.interval.ms`, or undefined if it is unknown. */
function findMaxPollIntervalMs({ activity }: ClientContext, { client, groupId, limitMs }: GroupIncidents): number | undefined {
  // `limitMs` is the limit that the member exceeded, or 0 if that was not observed.
  if (limitMs !== 0) return limitMs
  // Clients send their max.poll.interval.ms as the rebalance timeout.
  const member = rowsOfClient(activity.members, client).find(it => it.groupId === groupId)
  return member?.rebalanceTimeoutMs || undefined
}

/** Whether the client has received records of the group's topics a second time, since the first of these late polls. */
function hasRefetchedSince({ activity }: ClientContext, { client, groupId }: GroupIncidents, latePolls: Count): boolean {
  if (latePolls.total === 0) return false
  const topics = new Set(
    rowsOfClient(activity.offsets, client)
      .filter(it => it.groupId === groupId)
      .map(it => it.topic),
  )
  const consumedTopics = rowsOfClient(activity.consumed, client).filter(it => topics.has(it.topic))
  return consumedTopics.some(({ counts: { repeats: redeliveries } }) => redeliveries.lastMs >= latePolls.firstMs)
}

/** Reports a member that stayed connected, but sent no heartbeat for longer than its session timeout. */
export const blockedHeartbeat: Check = context =>
  context.activity.groupIncidents
    .filter(({ counts }) => counts.silences.total > 0)
    .map(incidents => {
      const client = context.clientOf(incidents)
      return clientDraft([client], {
        id: 'blocked-heartbeat',
        of: incidents.groupId,
        harm: Harm.fromCounter([incidents], 'silences'),
        groups: [incidents.groupId],
        sentence: `${clientName(client)} missed its heartbeats and was removed from ${incidents.groupId}.`,
        evidence: `It stayed connected but sent no heartbeat for ${formatDuration(incidents.silentMs)}, and its session timeout is ${formatDuration(incidents.limitMs)}. This happened ${formatTimes(incidents.counts.silences.total)}. Uncommitted records are processed again.`,
        cure: 'Find what blocks the consumer: a long handler, a blocked event loop or a paused process. A longer session helps too, but a crash is then noticed later.',
        ...toOccurrences(incidents.counts.silences),
        endedMs: findEvictionEndMs(context, incidents, incidents.counts.silences.lastMs, 'sessionTimeoutMs'),
        sinceMs: findEvictionStartMs(context, incidents, incidents.counts.silences.firstMs),
        settings: settings.sessionTimeout(doubleTimeout(incidents.silentMs)),
      })
    })
