import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { memberView, summarizeGroup } from '../../../admin/groups/group-views.ts'
import type { GroupDetail, GroupPartition } from '../../../contract/views/groups.ts'
import type { ConnectionMonitor } from '../../../sampling/connection-monitor.ts'
import type { GroupLagTracker } from '../../../sampling/groups/group-lag.ts'
import { findPartitionIndex } from '../../../sampling/groups/partition-rows.ts'
import { type DescribedMember, toPartitionKey, type SampledGroup } from '../../../sampling/polling/probe.ts'

type PartitionRow = { -readonly [Field in keyof GroupPartition]: GroupPartition[Field] }

/**
 * Builds the same view of a group as the call `groups.detail`, but from the group's last sample, without a request. It has a row
 * for each partition that has a committed offset, is known to lack one, or is assigned to a member. A sample is the result of the
 * `sampler`'s periodic poll of the cluster, and `tracker.now` has the lags that were computed from the latest one.
 */
export function buildSampledDetail(
  { topicDetails, sampler }: Pick<ConnectionMonitor, 'topicDetails' | 'sampler'>,
  group: Omit<SampledGroup, 'committed'>,
  tracker: GroupLagTracker,
  members: readonly DescribedMember[],
): GroupDetail {
  const createRow = (topic: string, partition: number): PartitionRow => ({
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
  const committedRows = tracker.now.lags
    .list()
    .map(({ topic, partition, offset, endOffset, lag, lagMs }) =>
      Object.assign(createRow(topic, partition), { committed: offset, endOffset, lag, lagMs }),
    )
  const uncommittedRows = new Map(
    tracker.now.uncommitted.map(({ topic, partition }) => [toPartitionKey(topic, partition), createRow(topic, partition)]),
  )
  // The members of a share group share its partitions, so none of them is the owner.
  const owners = group.type === 'share' ? [] : members
  // `committedRows` is in the same order as `lags.partitions`.
  const findCommittedRow = (partition: TopicPartition): PartitionRow | undefined => {
    const index = findPartitionIndex(tracker.now.lags.partitions, partition)
    return index === -1 ? undefined : committedRows[index]
  }
  for (const { memberId, assignment } of owners)
    for (const assigned of assignment) {
      const { topic, partition } = assigned
      const committedRow = findCommittedRow(assigned)
      if (committedRow !== undefined) committedRow.memberId = memberId
      else uncommittedRows.set(toPartitionKey(topic, partition), { ...createRow(topic, partition), memberId })
    }
  return {
    summary: summarizeGroup(group, tracker, members.length),
    asOfMs: tracker.now.asOfMs ?? 0,
    assignor: null,
    epoch: null,
    members: members.map(memberView),
    partitions: [...committedRows, ...uncommittedRows.values()],
    missing: [],
  }
}
