// Reconstructs a group's history from before its first sample, using the client activity that the local brokers have observed.
// Sampling starts only with the first diagnosis. This lets a single diagnosis, such as one at the end of a test, find the same problems
// as continuous sampling would. In the activity, a `Count` has a `total`, and the times of the first and last event (`firstMs`, `lastMs`).
// Example: the first sample shows a lag. The brokers saw the last commit 60 s ago, and the oldest waiting record 50 s ago, so the
// partition has already been waiting for 50 s rather than 0.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { Count } from '../../../broker-core/traffic/tally.ts'
import { oncePer } from '../../base/once.ts'
import type { GroupDetail, GroupPartition } from '../../contract/views/groups.ts'
import { rowsOfGroup, rowsOfTopic, sumCounts } from '../clients/client-context.ts'
import type { Rebalance } from './group-input.ts'
import type { PartitionProgress } from '../../sampling/progress/progress.ts'

/** A record counts as backlog if it was already this old at a commit that did not cover it. */
const backlogMs = 10_000
/** Rates need commits over at least this time. A topic without a new record for this long has a produce rate of 0. */
const rateWindowMs = 10_000

/** Fills in what has happened before the first sample, for a partition that already had lag in that sample. */
export function withEarlierProgress(
  progress: Readonly<PartitionProgress>,
  partition: GroupPartition,
  { asOfMs, summary }: GroupDetail,
  activity: ClientActivity,
): PartitionProgress {
  const { lagMs: oldestRecordAgeMs } = partition
  if (oldestRecordAgeMs === null || progress.waitingSinceMs === null) return progress
  const produced = countProduced(partition, activity)
  // Since when the oldest unconsumed record has been in the partition, and since when the group has been at its committed offset.
  const recordSinceMs = clampToObserved(asOfMs - oldestRecordAgeMs, produced, activity)
  const { atOffsetSinceMs, lastCommitMs } = findOffsetHistory(summary.group, partition, activity)

  // A commit has been due since both were true: the group was at this offset, and a record was waiting there.
  const commitDueSinceMs = Math.max(recordSinceMs, atOffsetSinceMs)
  const waitingSinceMs = Math.min(progress.waitingSinceMs, commitDueSinceMs)

  // `producedMs` is when the end offset last grew. If no sample has shown that, it is the time of the last observed produce, but only if
  // producing has continued well after the group got to its offset.
  const hasProducingContinued = produced.lastMs > atOffsetSinceMs + backlogMs
  const producedMs = progress.producedMs ?? (hasProducingContinued ? produced.lastMs : null)

  // The group has a backlog if its last commit did not cover a record that had long been there.
  const hasCommitLeftBacklog = lastCommitMs !== null && lastCommitMs - recordSinceMs >= backlogMs
  return {
    ...progress,
    waitingSinceMs,
    lastCommitMs,
    producedMs,
    backlogSinceMs: hasCommitLeftBacklog ? recordSinceMs : null,
    lastBacklogCommitMs: hasCommitLeftBacklog ? lastCommitMs : null,
  }
}

/**
 * Returns since when a record is known to have been waiting. That is its timestamp, but never earlier than:
 * - the first produce to the partition, because an application may set old timestamps;
 * - the start of the brokers' observation (`sinceMs`);
 * - the last time that the computer woke up from sleep (`resumedMs`).
 */
const clampToObserved = (timestampMs: number, produced: Count, { sinceMs, resumedMs }: ClientActivity): number =>
  Math.max(timestampMs, produced.firstMs, sinceMs, resumedMs)

function countProduced({ topic, partition }: GroupPartition, activity: ClientActivity): Count {
  const countsByProducer = indexProduced(rowsOfTopic(activity.produced, topic)).get(partition) ?? []
  return sumCounts(countsByProducer, it => it.count)
}

/** What the brokers have observed about a partition's current committed offset. */
interface OffsetHistory {
  /** When a client first committed this offset, or got it from OffsetFetch. 0 if none has. */
  readonly atOffsetSinceMs: number
  /** Equal to `atOffsetSinceMs` if the offset was committed at that time. Null if it was only fetched, or not observed at all. */
  readonly lastCommitMs: number | null
}

function findOffsetHistory(
  group: string,
  { topic, partition, committed }: GroupPartition,
  activity: ClientActivity,
): OffsetHistory {
  const topicCommits = indexCommits(rowsOfGroup(activity.offsets, group)).get(topic)
  const allObservations = topicCommits?.byPartition.get(partition) ?? []
  const atCommitted = allObservations.filter(it => it.offset === committed)
  // The group may have committed between the sample and the reading of the activity. Its latest offset counts then.
  const observations =
    atCommitted.length > 0 ? atCommitted : allObservations.toSorted((one, other) => one.sinceMs - other.sinceMs).slice(-1)
  if (topicCommits === undefined || observations.length === 0) return { atOffsetSinceMs: 0, lastCommitMs: null }
  const atOffsetSinceMs = observations.reduce((first, it) => Math.min(first, it.sinceMs), Infinity)
  // If no commit has advanced an offset of the topic at that time or later, the client had only fetched the offset.
  const wasCommitted = topicCommits.lastAdvanceMs >= atOffsetSinceMs
  return { atOffsetSinceMs, lastCommitMs: wasCommitted ? atOffsetSinceMs : null }
}

/** The average rates since the start, in records per second. Undefined until the group has committed for a while. */
export function computeAverageRates(
  { summary }: GroupDetail,
  activity: ClientActivity,
): { readonly consumed: number; readonly produced: number } | undefined {
  const offsets = rowsOfGroup(activity.offsets, summary.group)
  // A record counts as consumed when a commit covers it, so `firstMs` and `lastMs` are the times of commits.
  const consumed = sumCounts(offsets, it => it.counts.records)
  const topics = [...new Set(offsets.map(it => it.topic))]
  const producedRows = topics.flatMap(topic => rowsOfTopic(activity.produced, topic))
  const produced = sumCounts(producedRows, it => it.counts.records)
  const commitSpanMs = consumed.lastMs - consumed.firstMs
  if (commitSpanMs < rateWindowMs) return undefined
  const toRatePerSecond = ({ total, firstMs }: Count) => (total * 1_000) / Math.max(1_000, activity.asOfMs - firstMs)
  const isStillProduced = activity.asOfMs - produced.lastMs < rateWindowMs
  return { consumed: toRatePerSecond(consumed), produced: isStillProduced ? toRatePerSecond(produced) : 0 }
}

/** The joins and departures of a group's members before a given time, oldest first. */
export function listEarlierRebalances(
  group: string,
  activity: ClientActivity,
  beforeMs: number,
  findClientId: (key: string) => string,
): Rebalance[] {
  const events = rowsOfGroup(activity.members, group)
    // A `lastMs` of 0 means that the member was never seen joining.
    .filter(it => it.counts.joins.lastMs > 0)
    .flatMap(({ client, memberId, firstMs, end, disconnectedMs }) => {
      const member = { memberId, clientId: findClientId(client), host: '' }
      const leftMs = end?.atMs ?? disconnectedMs
      const joinEvent = { atMs: firstMs, reason: `${member.clientId} joined`, joined: [member], left: [] }
      return leftMs === null
        ? [joinEvent]
        : [joinEvent, { atMs: leftMs, reason: `${member.clientId} left`, joined: [], left: [member] }]
    })
  const earlierEvents = events.filter(it => it.atMs < beforeMs).sort((one, other) => one.atMs - other.atMs)
  let membersAfter = 0
  return earlierEvents.map(event => {
    membersAfter += event.joined.length - event.left.length
    return { ...event, membersAfter }
  })
}

type Offsets = ClientActivity['offsets']

function indexTopicCommits(rows: Offsets) {
  const partitions = rows.flatMap(it => it.partitions)
  return {
    byPartition: groupedBy(partitions, it => it.partition),
    /** When a commit last advanced an offset of the topic. `steps` counts such commits. */
    lastAdvanceMs: rows.reduce((last, it) => Math.max(last, it.counts.steps.lastMs), 0),
  }
}

/** The indexes are cached for each list of rows, because they are needed for every partition. */
const indexCommits = oncePer((rows: Offsets) => {
  const byTopic = groupedBy(rows, it => it.topic)
  return new Map([...byTopic].map(([topic, topicRows]) => [topic, indexTopicCommits(topicRows)]))
})

const indexProduced = oncePer((rows: ClientActivity['produced']) => {
  const partitions = rows.flatMap(it => it.sample.partitions)
  return groupedBy(partitions, it => it.partition)
})
