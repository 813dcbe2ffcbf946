import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import type { Count } from '../../../../broker-core/traffic/tally.ts'
import type { GroupDetail, GroupPartition } from '../../../contract/views/groups.ts'
import { rowsOfGroup, rowsOfTopic, sumOf } from '../clients/client-context.ts'
import type { Rebalance } from './group-input.ts'
import type { PartitionProgress } from './progress.ts'

// The sampler starts with the first diagnosis. These functions reconstruct the time before it from what the brokers have observed, so
// that a single call at the end of a test suite finds what continuous sampling would have found.

/** Records that waited this long for a commit, and were still left behind by it, are a backlog. */
const backlogMs = 10_000

/** Extends the wait of a partition that already had lag in the first sample. */
export function withEarlierProgress(
  progress: Readonly<PartitionProgress>,
  partition: GroupPartition,
  { asOfMs, summary }: GroupDetail,
  activity: ClientActivity,
): PartitionProgress {
  const isHere = (it: { readonly partition: number }) => it.partition === partition.partition
  const rows = rowsOfGroup(activity.offsets, summary.group).filter(it => it.topic === partition.topic)
  const commits = rows.flatMap(row => row.partitions.filter(it => isHere(it) && it.offset === partition.committed))
  const produced = rowsOfTopic(activity.produced, partition.topic).flatMap(it => it.sample.partitions.filter(isHere))
  if (partition.lagMs === null || progress.waitingSinceMs === null) return progress
  const { firstMs, lastMs } = sumOf(produced, it => it.count)
  // The application may set older timestamps, so a record cannot have waited for longer than the partition has been produced to.
  const producedMs = Math.max(asOfMs - partition.lagMs, firstMs, activity.sinceMs, activity.resumedMs)
  const committedMs = commits.length === 0 ? null : Math.min(...commits.map(it => it.sinceMs))
  const hasCommitted = committedMs !== null && rows.some(it => it.counts.steps.lastMs >= committedMs)
  const hasBacklog = hasCommitted && committedMs - producedMs >= backlogMs
  return {
    ...progress,
    waitingSinceMs: Math.min(progress.waitingSinceMs, Math.max(producedMs, committedMs ?? 0)),
    movedMs: hasCommitted ? committedMs : null,
    producedMs: progress.producedMs ?? (lastMs > (committedMs ?? 0) + backlogMs ? lastMs : null),
    behindSinceMs: hasBacklog ? producedMs : null,
    workedOffMs: hasBacklog ? committedMs : null,
  }
}

/** The average rates since the start, in records per second. Undefined until the group has committed for a while. */
export function averageRates({ summary }: GroupDetail, activity: ClientActivity) {
  const offsets = rowsOfGroup(activity.offsets, summary.group)
  const consumed = sumOf(offsets, it => it.counts.records)
  const topics = [...new Set(offsets.map(it => it.topic))]
  const produced = sumOf(
    topics.flatMap(topic => rowsOfTopic(activity.produced, topic)),
    it => it.counts.records,
  )
  if (consumed.lastMs - consumed.firstMs < backlogMs) return undefined
  const rateOf = ({ total, firstMs }: Count) => (total * 1_000) / Math.max(1_000, activity.asOfMs - firstMs)
  return { consumed: rateOf(consumed), produced: activity.asOfMs - produced.lastMs < backlogMs ? rateOf(produced) : 0 }
}

/** The joins and departures of a group's members before a given time, oldest first. */
export function earlierRebalances(
  group: string,
  activity: ClientActivity,
  beforeMs: number,
  clientIdOf: (key: string) => string,
): Rebalance[] {
  const events = rowsOfGroup(activity.members, group)
    .filter(it => it.counts.joins.lastMs > 0)
    .flatMap(({ client, memberId, firstMs, end, disconnectedMs }) => {
      const member = { memberId, clientId: clientIdOf(client), host: '' }
      const leftMs = end?.atMs ?? disconnectedMs
      const joined = { atMs: firstMs, reason: `${member.clientId} joined`, joined: [member], left: [] }
      return leftMs === null
        ? [joined]
        : [joined, { atMs: leftMs, reason: `${member.clientId} left`, joined: [], left: [member] }]
    })
  let members = 0
  return events
    .filter(it => it.atMs < beforeMs)
    .sort((one, other) => one.atMs - other.atMs)
    .map(it => ({ ...it, membersAfter: (members += it.joined.length - it.left.length) }))
}
