// The sampler polls a cluster in the background, and a "sample" is the result of one poll. This file builds the same view of a group as
// the call `groups.detail`, but from the group's last sample, without sending a request.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { memberView, summarizeGroup } from '../../admin/groups/group-views.ts'
import type { GroupDetail, GroupPartition } from '../../contract/views/groups.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import type { GroupLagTracker } from '../../sampling/groups/group-lag.ts'
import { findPartitionIndex } from '../../sampling/groups/partition-rows.ts'
import { type DescribedMember, toPartitionKey, type SampledGroup } from '../../sampling/polling/probe.ts'

/** A `GroupPartition` whose owner can still be filled in. */
type PartitionRow = { -readonly [Field in keyof GroupPartition]: GroupPartition[Field] }

/** Both know offsets of partitions. `topicDetails` is a cache that is refreshed less often than the samples. */
type OffsetSources = Pick<ConnectionMonitor, 'topicDetails' | 'sampler'>

/** `tracker.now` has the lags that were computed from the group's last sample. The assignor and the epoch are left out. */
export function buildSampledDetail(
  offsetSources: OffsetSources,
  group: Omit<SampledGroup, 'committed'>,
  tracker: GroupLagTracker,
  members: readonly DescribedMember[],
): GroupDetail {
  // The members of a share group share its partitions, so none of them is the owner.
  const owners = group.type === 'share' ? [] : members
  const partitions = listPartitionRows(offsetSources, tracker, owners)
  return {
    summary: summarizeGroup(group, tracker, members.length),
    asOfMs: tracker.now.asOfMs ?? 0,
    assignor: null,
    epoch: null,
    members: members.map(memberView),
    partitions,
    missing: [],
  }
}

/** Returns a row for each partition that has a committed offset, is known to lack one, or is assigned to one of the `owners`. */
function listPartitionRows(sources: OffsetSources, tracker: GroupLagTracker, owners: readonly DescribedMember[]): PartitionRow[] {
  const { lags, uncommitted } = tracker.now
  const committedRows = lags
    .list()
    .map(({ topic, partition, offset, endOffset, lag, lagMs, lagMsAtLeast }) =>
      Object.assign(createRow(sources, topic, partition), { committed: offset, endOffset, lag, lagMs, lagMsAtLeast }),
    )
  // `committedRows` is in the same order as `lags.partitions`.
  const findCommittedRow = (partition: TopicPartition): PartitionRow | undefined => {
    const index = findPartitionIndex(lags.partitions, partition)
    return index === -1 ? undefined : committedRows[index]
  }
  const uncommittedRows = new Map(
    uncommitted.map(({ topic, partition }) => [toPartitionKey(topic, partition), createRow(sources, topic, partition)]),
  )
  // Fills in the owner of each assigned partition. One without a committed offset gets a new row, which replaces any earlier one.
  for (const { memberId, assignment } of owners)
    for (const assigned of assignment) {
      const { topic, partition } = assigned
      const committedRow = findCommittedRow(assigned)
      if (committedRow !== undefined) committedRow.memberId = memberId
      else uncommittedRows.set(toPartitionKey(topic, partition), { ...createRow(sources, topic, partition), memberId })
    }
  return [...committedRows, ...uncommittedRows.values()]
}

/** Creates a row that has only the partition's start and end offsets. */
const createRow = ({ topicDetails, sampler }: OffsetSources, topic: string, partition: number): PartitionRow => ({
  topic,
  partition,
  startOffset: sampler.topic(topic)?.start(partition) ?? topicDetails.startOffset(topic, partition) ?? 0,
  endOffset: sampler.currentEnd(topic, partition) ?? null,
  committed: null,
  lag: null,
  lagMs: null,
  memberId: null,
  metadata: null,
})
