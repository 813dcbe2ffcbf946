import type { OffsetActivity } from '../../../../broker-core/traffic/offsets.ts'
import type { ConsumedTopic } from '../../../../broker-core/traffic/consumed-topics.ts'
import { perActiveSecond } from '../../../../broker-core/traffic/tally.ts'
import { formatCount, formatDuration, formatRate, plural } from '../../../shared/text/numbers.ts'
import { clientName, isTool, identifyLibrary } from '../libraries.ts'
import * as settings from '../library-settings.ts'
import { joinSentences } from '../wording.ts'
import { clientDraft, type Check, consumedTopicOf, offsetsOf, rowsOfGroup } from './client-context.ts'

export const eagerRebalances: Check = ({ clientOf, activity }) =>
  activity.groupIncidents.flatMap(incidents => {
    const { counts, groupId } = incidents
    // These libraries have neither another protocol nor static members.
    if (counts.stops.total < 2 || ['kafkajs', 'kafka-go'].includes(identifyLibrary(clientOf(incidents))?.library ?? '')) return []
    const members = rowsOfGroup(activity.members, groupId)
    const leftMs = Math.min(...members.flatMap(it => (it.end?.how === 'left' ? it.end.atMs : [])))
    const isRestart = members.some(it => it.firstMs > leftMs && it.firstMs <= counts.stops.lastMs)
    const stayed = members.some(
      it =>
        it.client === incidents.client && it.firstMs < leftMs && it.counts.joins.total >= 2 && it.lastMs >= counts.stops.lastMs,
    )
    if (!isRestart || !stayed) return []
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

const singleCommitsMin = 50
const singleCommitsPerSecondMin = 10

export const commitPerRecord: Check = context =>
  context.activity.offsets.flatMap(row => {
    const { clientOf } = context
    const { steps, stepsOfOne } = row.counts
    const now = perActiveSecond(steps)
    if (stepsOfOne.total < Math.max(singleCommitsMin, steps.total * 0.8) || now < singleCommitsPerSecondMin || steps.seconds < 3)
      return []
    const consumed = consumedTopicOf(context, row)
    if (consumed === undefined || !hadFetchedMore(row, consumed)) return []
    return clientDraft([clientOf(row)], {
      id: 'commit-per-record',
      of: `${row.topic} ${row.groupId}`,
      groups: [row.groupId],
      topics: [row.topic],
      role: 'advice',
      level: 'hint',
      sentence: `${clientName(clientOf(row))} commits after each record of ${row.topic}.`,
      evidence: `${formatCount(stepsOfOne.total)} of ${plural(steps.total, 'commit')} for ${row.groupId} advanced by one record, although it had fetched more. The cluster writes each of them to disk.`,
      cure: 'Commit once per poll, or every few seconds. After a crash, more records are then processed again.',
      cost: { unit: 'commits/s', now, cured: Math.max(0.2, consumed.counts.deliveries.total / steps.seconds) },
      sinceMs: stepsOfOne.firstMs,
      settings: settings.commitPerPoll,
    })
  })

/** A consumer that keeps up receives its records one by one, so committing them one by one is fine. */
const hadFetchedMore = (row: OffsetActivity, consumed: ConsumedTopic): boolean =>
  row.counts.steps.total >= consumed.counts.deliveries.total * 3

const emptyFetchesPerSecondMin = 20
/** With the usual wait of half a second. */
const usualFetchesPerSecond = 2

export const busyFetches: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const client = context.clientOf(consumed)
    const { emptyFetches, emptyFetchSeconds } = client.counts
    const hasShortWait = consumed.shareGroup === undefined && (consumed.maxWaitMs <= 20 || consumed.minBytes <= 0)
    const isBusy = emptyFetches.seconds >= 3 && emptyFetches.total >= emptyFetchSeconds.total * emptyFetchesPerSecondMin
    if (!hasShortWait || !isBusy || isTool(client)) return []
    const now = perActiveSecond(emptyFetches)
    return clientDraft([client], {
      id: 'busy-fetches',
      groups: offsetsOf(context, consumed).map(it => it.groupId),
      topics: [consumed.topic],
      role: 'advice',
      level: 'hint',
      sentence: `${clientName(client)} fetches in a busy loop.`,
      evidence: `Its fetches come back empty at ${formatRate(now)}, since ${consumed.minBytes <= 0 ? 'they ask for at least 0 bytes' : `they wait for at most ${consumed.maxWaitMs} ms`}.`,
      cure: 'Let the broker hold a fetch until there is a record. It still responds as soon as one arrives.',
      cost: { unit: 'requests/s', now, cured: usualFetchesPerSecond * Math.ceil(emptyFetchSeconds.total / emptyFetches.seconds) },
      sinceMs: emptyFetches.firstMs,
      settings: settings.fetchWait,
    })
  })
