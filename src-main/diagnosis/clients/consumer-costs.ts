// Hints about consumers that work correctly but wastefully: eager rebalances, a commit per record, and fetching in a busy loop.
//
// The input is the client activity that the brokers have observed: tables with one row per client and group or topic. A row's `counts`
// are counters. Each has a `total`, the number of `seconds` in which it increased, and the times of its first and last increase.
//
// Each check returns drafts of findings. In a draft, `cure` is the fix, and `settings` are the client settings for it. `cost` compares a
// rate `now` with the rate after the fix (`cured`). Drafts with the same `sharedCause` are merged into one finding, and `of` keeps apart
// several findings about one client.
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { GroupIncidents } from '../../../broker-core/traffic/groups/group-incidents.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { OffsetActivity } from '../../../broker-core/traffic/groups/offsets.ts'
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import { perActiveSecond } from '../../../broker-core/traffic/tally.ts'
import { formatCount, formatDuration, formatRate, plural } from '../../shared/text/numbers.ts'
import { clientName, isTool, identifyLibrary } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { joinSentences } from '../wording.ts'
import { clientDraft, type Check, findConsumedTopic, listGroupOffsets, rowsOfGroup } from './client-context.ts'

const eagerRebalancesMin = 2
/** A rate counts only if it was measured in at least this many seconds. */
const activeSecondsMin = 3

export const eagerRebalances: Check = ({ clientOf, activity }) =>
  activity.groupIncidents.flatMap(incidents => {
    const { counts, groupId } = incidents
    const { stops: eagerRevocations, stoppedMs: timeWithoutPartitionsMs } = counts
    if (eagerRevocations.total < eagerRebalancesMin) return []
    const library = identifyLibrary(clientOf(incidents))?.library
    // There is no fix to suggest for these libraries: they support neither the consumer protocol nor static membership.
    if (library === 'kafkajs' || library === 'kafka-go') return []
    const members = rowsOfGroup(activity.members, groupId)
    if (!wasInterruptedByRestart(incidents, members)) return []
    const isStatic = members.every(it => it.instanceId !== null)
    return clientDraft([clientOf(incidents)], {
      id: 'eager-rebalances',
      sharedCause: groupId,
      groups: [groupId],
      sentence: `All members of ${groupId} stop whenever one of them restarts.`,
      evidence: `${clientName(clientOf(incidents))} revoked all its partitions ${plural(eagerRevocations.total, 'time')}, and waited ${formatDuration(timeWithoutPartitionsMs.total)} in total for new ones.`,
      cure: joinSentences(
        'Use the consumer protocol of Kafka 4, which moves only the partitions that must move.',
        isStatic
          ? 'Or let its static members stop without leaving the group.'
          : 'Or use static membership, so that a restart within the session timeout moves none.',
      ),
      sinceMs: eagerRevocations.firstMs,
      settings: isStatic ? settings.consumerProtocol : settings.fewerRebalances,
    })
  })

/**
 * Whether another member has restarted (it left, and a new one joined), and this client had to rejoin the group meanwhile. A member's
 * `firstMs` and `lastMs` are when it was first and last seen.
 */
function wasInterruptedByRestart(
  { client, counts: { stops: eagerRevocations } }: GroupIncidents,
  members: readonly ObservedMember[],
): boolean {
  const leaveTimesMs = members.flatMap(it => (it.end?.how === 'left' ? it.end.atMs : []))
  if (leaveTimesMs.length === 0) return false
  const firstLeaveMs = Math.min(...leaveTimesMs)
  const lastRevocationMs = eagerRevocations.lastMs
  const hasJoinedInBetween = (member: ObservedMember) => member.firstMs > firstLeaveMs && member.firstMs <= lastRevocationMs
  const hasStayedThroughout = (member: ObservedMember) => member.firstMs < firstLeaveMs && member.lastMs >= lastRevocationMs
  const hasRejoined = (member: ObservedMember) => member.counts.joins.total > 1
  const ownMembers = members.filter(it => it.client === client)
  return members.some(hasJoinedInBetween) && ownMembers.some(it => hasStayedThroughout(it) && hasRejoined(it))
}

const singleCommitsMin = 50
const singleCommitsPerSecondMin = 10
const singleCommitsShareMin = 0.8
const commitsPerFetchMin = 3
/** The rate of automatic commits at their default interval of 5 s. */
const autoCommitsPerSecond = 0.2

export const commitPerRecord: Check = context =>
  context.activity.offsets.flatMap(offsets => {
    const { clientOf } = context
    const { steps: commits, stepsOfOne: singleRecordCommits } = offsets.counts
    const commitsPerSecond = perActiveSecond(commits)
    const commitsOften = commitsPerSecond >= singleCommitsPerSecondMin && commits.seconds >= activeSecondsMin
    const isMostlySingle = singleRecordCommits.total >= Math.max(singleCommitsMin, commits.total * singleCommitsShareMin)
    if (!commitsOften || !isMostlySingle) return []
    const consumed = findConsumedTopic(context, offsets)
    if (consumed === undefined || !commitsSeveralTimesPerFetch(offsets, consumed)) return []
    const { deliveries: nonEmptyFetches } = consumed.counts
    const oneCommitPerFetchRate = nonEmptyFetches.total / commits.seconds
    return clientDraft([clientOf(offsets)], {
      id: 'commit-per-record',
      of: `${offsets.topic} ${offsets.groupId}`,
      groups: [offsets.groupId],
      topics: [offsets.topic],
      sentence: `${clientName(clientOf(offsets))} commits after each record of ${offsets.topic}.`,
      evidence: `${formatCount(singleRecordCommits.total)} of ${plural(commits.total, 'commit')} for ${offsets.groupId} advanced by one record, although it had fetched more. The cluster writes each of them to disk.`,
      cure: 'Commit once per poll, or every few seconds. After a crash, more records are then processed again.',
      cost: {
        unit: 'commits/s',
        now: commitsPerSecond,
        cured: Math.max(autoCommitsPerSecond, oneCommitPerFetchRate),
      },
      sinceMs: singleRecordCommits.firstMs,
      settings: settings.commitPerPoll,
    })
  })

/** A consumer that keeps up receives its records one by one, so committing them one by one is fine. */
function commitsSeveralTimesPerFetch(offsets: OffsetActivity, consumed: ConsumedTopic): boolean {
  const commitCount = offsets.counts.steps.total
  const nonEmptyFetchCount = consumed.counts.deliveries.total
  return commitCount >= commitsPerFetchMin * nonEmptyFetchCount
}

const emptyFetchesPerSecondMin = 20
/** The rate of an idle consumer with the usual fetch wait of half a second. */
const usualFetchesPerSecond = 2
const shortFetchWaitMs = 20

export const busyFetches: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const client = context.clientOf(consumed)
    if (!hasShortFetchWait(consumed) || !getsManyEmptyFetches(client) || isTool(client)) return []
    const { emptyFetches } = client.counts
    const fetchesPerSecond = perActiveSecond(emptyFetches)
    const expectedPerSecond = usualFetchesPerSecond * estimateFetchConnections(client)
    const reason = consumed.minBytes <= 0 ? 'they ask for at least 0 bytes' : `they wait for at most ${consumed.maxWaitMs} ms`
    return clientDraft([client], {
      id: 'busy-fetches',
      groups: listGroupOffsets(context, consumed).map(it => it.groupId),
      topics: [consumed.topic],
      sentence: `${clientName(client)} fetches in a busy loop.`,
      evidence: `Its fetches come back empty at ${formatRate(fetchesPerSecond)}, since ${reason}.`,
      cure: 'Let the broker hold a fetch until there is a record. It still responds as soon as one arrives.',
      cost: { unit: 'requests/s', now: fetchesPerSecond, cured: expectedPerSecond },
      sinceMs: emptyFetches.firstMs,
      settings: settings.fetchWait,
    })
  })

const hasShortFetchWait = ({ shareGroup, maxWaitMs, minBytes }: ConsumedTopic): boolean =>
  shareGroup === undefined && (maxWaitMs <= shortFetchWaitMs || minBytes <= 0)

/**
 * The limit applies per connection, because a consumer fetches from each broker separately. So the fetches are compared with the
 * connection-seconds: each connection adds one for every second in which it had an empty fetch.
 */
function getsManyEmptyFetches({ counts }: ObservedClient): boolean {
  const { emptyFetches, emptyFetchSeconds: connectionSeconds } = counts
  return emptyFetches.seconds >= activeSecondsMin && emptyFetches.total >= connectionSeconds.total * emptyFetchesPerSecondMin
}

/** For example, 30 connection-seconds with empty fetches within 10 seconds mean 3 connections. */
function estimateFetchConnections({ counts }: ObservedClient): number {
  const { emptyFetches, emptyFetchSeconds: connectionSeconds } = counts
  return Math.ceil(connectionSeconds.total / emptyFetches.seconds)
}
