// Hints about consumers that work correctly but wastefully: eager rebalances, a commit per record, and fetching in a busy loop.
// Each check turns the client activity that the brokers have observed into drafts of findings. In that activity, a counter has a
// `total`, the number of distinct `seconds` in which it was incremented, and the times of its first and last increment.
import type { GroupIncidents } from '../../../../broker-core/traffic/group-incidents.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import type { OffsetActivity } from '../../../../broker-core/traffic/offsets.ts'
import type { ConsumedTopic } from '../../../../broker-core/traffic/consumed-topics.ts'
import { perActiveSecond } from '../../../../broker-core/traffic/tally.ts'
import { formatCount, formatDuration, formatRate, plural } from '../../../shared/text/numbers.ts'
import { clientName, isTool, identifyLibrary } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { joinSentences } from '../wording.ts'
import { clientDraft, type Check, findConsumedTopic, listGroupOffsets, rowsOfGroup } from './client-context.ts'

const stopsMin = 2
/** A rate counts only if it was measured in at least this many seconds. */
const activeSecondsMin = 3

export const eagerRebalances: Check = ({ clientOf, activity }) =>
  activity.groupIncidents.flatMap(incidents => {
    const { counts, groupId } = incidents
    // A stop is an eager rebalance, in which the member gave up all its partitions.
    if (counts.stops.total < stopsMin) return []
    const library = identifyLibrary(clientOf(incidents))?.library
    // These libraries have neither another protocol nor static members.
    if (library === 'kafkajs' || library === 'kafka-go') return []
    const members = rowsOfGroup(activity.members, groupId)
    if (!hasStoppedForRestart(incidents, members)) return []
    const isStatic = members.every(it => it.instanceId !== null)
    return clientDraft([clientOf(incidents)], {
      id: 'eager-rebalances',
      sharedCause: groupId,
      groups: [groupId],
      role: 'advice',
      level: 'hint',
      sentence: `All members of ${groupId} stop whenever one of them restarts.`,
      evidence: `${clientName(clientOf(incidents))} revoked all its partitions ${plural(counts.stops.total, 'time')}, and waited ${formatDuration(counts.stoppedMs.total)} in total for new ones.`,
      cure: joinSentences(
        'Use the consumer protocol of Kafka 4, which moves only the partitions that must move.',
        isStatic
          ? 'Or let its static members stop without leaving the group.'
          : 'Or use static membership, so that a restart within the session timeout moves none.',
      ),
      sinceMs: counts.stops.firstMs,
      settings: isStatic ? settings.consumerProtocol : settings.fewerRebalances,
    })
  })

/** True if a member left and a new one joined, while this client stayed in the group and had to rejoin it. */
function hasStoppedForRestart({ client, counts }: GroupIncidents, members: readonly ObservedMember[]): boolean {
  const firstLeaveMs = Math.min(...members.flatMap(it => (it.end?.how === 'left' ? it.end.atMs : [])))
  const lastStopMs = counts.stops.lastMs
  const isRestart = members.some(it => it.firstMs > firstLeaveMs && it.firstMs <= lastStopMs)
  const stayingMembers = members.filter(it => it.client === client && it.firstMs < firstLeaveMs && it.lastMs >= lastStopMs)
  const hasRejoined = stayingMembers.some(it => it.counts.joins.total > 1)
  return isRestart && hasRejoined
}

const singleCommitsMin = 50
const singleCommitsPerSecondMin = 10
const singleCommitsShareMin = 0.8
/** The rate of automatic commits at their default interval of 5 s. */
const autoCommitsPerSecond = 0.2

export const commitPerRecord: Check = context =>
  context.activity.offsets.flatMap(row => {
    const { clientOf } = context
    // Only commits that advanced the offsets are counted.
    const { steps: commits, stepsOfOne: singleRecordCommits } = row.counts
    const commitsPerSecond = perActiveSecond(commits)
    const isMostlySingle = singleRecordCommits.total >= Math.max(singleCommitsMin, commits.total * singleCommitsShareMin)
    if (!isMostlySingle || commitsPerSecond < singleCommitsPerSecondMin || commits.seconds < activeSecondsMin) return []
    const consumed = findConsumedTopic(context, row)
    if (consumed === undefined || !hadFetchedMore(row, consumed)) return []
    return clientDraft([clientOf(row)], {
      id: 'commit-per-record',
      of: `${row.topic} ${row.groupId}`,
      groups: [row.groupId],
      topics: [row.topic],
      role: 'advice',
      level: 'hint',
      sentence: `${clientName(clientOf(row))} commits after each record of ${row.topic}.`,
      evidence: `${formatCount(singleRecordCommits.total)} of ${plural(commits.total, 'commit')} for ${row.groupId} advanced by one record, although it had fetched more. The cluster writes each of them to disk.`,
      cure: 'Commit once per poll, or every few seconds. After a crash, more records are then processed again.',
      cost: {
        unit: 'commits/s',
        now: commitsPerSecond,
        cured: Math.max(autoCommitsPerSecond, consumed.counts.deliveries.total / commits.seconds),
      },
      sinceMs: singleRecordCommits.firstMs,
      settings: settings.commitPerPoll,
    })
  })

/**
 * Whether the consumer has committed at least three times per fetch response with records. A consumer that keeps up receives its
 * records one by one, so committing them one by one is fine.
 */
const hadFetchedMore = (row: OffsetActivity, consumed: ConsumedTopic): boolean =>
  row.counts.steps.total >= consumed.counts.deliveries.total * 3

const emptyFetchesPerSecondMin = 20
/** The rate of an idle consumer with the usual fetch wait of half a second. */
const usualFetchesPerSecond = 2
const shortFetchWaitMs = 20

export const busyFetches: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const client = context.clientOf(consumed)
    // `emptyFetchSeconds` adds up, over all connections, the seconds in which a connection had an empty fetch.
    const { emptyFetches, emptyFetchSeconds } = client.counts
    const hasShortWait = consumed.shareGroup === undefined && (consumed.maxWaitMs <= shortFetchWaitMs || consumed.minBytes <= 0)
    const isBusy =
      emptyFetches.seconds >= activeSecondsMin && emptyFetches.total >= emptyFetchSeconds.total * emptyFetchesPerSecondMin
    if (!hasShortWait || !isBusy || isTool(client)) return []
    const fetchesPerSecond = perActiveSecond(emptyFetches)
    const connectionCount = Math.ceil(emptyFetchSeconds.total / emptyFetches.seconds)
    const expectedPerSecond = usualFetchesPerSecond * connectionCount
    const reason = consumed.minBytes <= 0 ? 'they ask for at least 0 bytes' : `they wait for at most ${consumed.maxWaitMs} ms`
    return clientDraft([client], {
      id: 'busy-fetches',
      groups: listGroupOffsets(context, consumed).map(it => it.groupId),
      topics: [consumed.topic],
      role: 'advice',
      level: 'hint',
      sentence: `${clientName(client)} fetches in a busy loop.`,
      evidence: `Its fetches come back empty at ${formatRate(fetchesPerSecond)}, since ${reason}.`,
      cure: 'Let the broker hold a fetch until there is a record. It still responds as soon as one arrives.',
      cost: { unit: 'requests/s', now: fetchesPerSecond, cured: expectedPerSecond },
      sinceMs: emptyFetches.firstMs,
      settings: settings.fetchWait,
    })
  })
