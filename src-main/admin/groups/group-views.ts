// Builds what the UI and the CLI show of a group: its configs, a summary for lists, and the details with every member and partition.
// The sampler polls every group in the background, and keeps each group's latest lag in a `GroupLagTracker`. Summaries use those
// values. For the details, the offsets are fetched from the brokers.
import { describeGroup, type GroupDetails } from '../../../broker-core/client/admin/describe-group.ts'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { type TopicPartition, comparePartitions } from '../../../broker-core/kafka/model/ids.ts'
import type { GroupDetail, GroupMember, GroupPartition, GroupSummary, GroupSetting } from '../../contract/views/groups.ts'
import { toClientError } from '../../base/failures.ts'
import type { GroupLagTracker } from '../../sampling/groups/group-lag.ts'
import type { OffsetHistory } from '../../sampling/offset-history.ts'
import { fetchShareOffsets } from '../../sampling/polling/kafka-probe.ts'
import {
  toPartitionKey,
  type Committed,
  type DescribedMember,
  type ProbedGroup,
  type SampledGroup,
} from '../../sampling/polling/probe.ts'
import { alterConfigs, type ConfigChange, type ConfigValue, describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { ChangeOf } from '../../contract/calls/changes.ts'
import { pickTimeLag, unknownLag } from '../../contract/lag.ts'
import { addTimeLag, sumUpGroupPartitions, toGroupPartition } from './group-partitions.ts'
import { fetchStartAndEndOffsets } from './start-and-end-offsets.ts'

/** Reads a group's configs, including those that only apply to other group types. */
export async function describeGroupConfigs(
  client: KafkaClient,
  group: string,
  signal: AbortSignal,
): Promise<readonly ConfigValue[]> {
  const [described] = await describeConfigs(client, [{ type: 'group', name: group }], { signal, timeoutMs: 10_000 })
  if (described !== undefined && described.error !== 'NONE')
    throw toClientError(described.error, described.message, { api: 'DescribeConfigs', group })
  return described?.configs ?? []
}

export async function fetchGroupSettings(client: KafkaClient, group: string, signal: AbortSignal): Promise<GroupSetting[]> {
  const configs = await describeGroupConfigs(client, group, signal)
  return configs.map(({ name, value, source }) => ({ name, value, isOwn: source === 'group' }))
}

export async function changeGroupSetting(
  client: KafkaClient,
  { group, name, value }: ChangeOf<'groups.changeSetting'>,
  signal: AbortSignal,
): Promise<void> {
  const change: ConfigChange = { name, value, operation: value === null ? 'remove' : 'set' }
  const { error, message } = await alterConfigs(client, { type: 'group', name: group }, [change], { signal, timeoutMs: 10_000 })
  if (error !== 'NONE') throw toClientError(error, message, { api: 'IncrementalAlterConfigs', group })
}

/** Summarizes a group for lists, from the sampler's last poll. */
export function summarizeGroup(
  group: ProbedGroup & Pick<SampledGroup, 'topics'>,
  lagTracker: GroupLagTracker | undefined,
  memberCount: number | null = null,
): GroupSummary {
  // The sample is missing for a group that has not been polled yet.
  const lastSample = lagTracker?.now
  const worstPartition = lastSample?.worst
  const uncommittedCount = lastSample?.uncommitted.length ?? 0
  const totalLag = lastSample?.lag ?? unknownLag
  return {
    group: group.group,
    state: group.state === '' ? 'Unknown' : group.state,
    type: group.type,
    protocolType: group.protocolType,
    memberCount,
    coordinatorId: group.coordinatorId,
    topics: group.topics,
    lag: totalLag,
    ...(uncommittedCount > 0 && { uncommittedPartitions: uncommittedCount }),
    worstLag:
      worstPartition === undefined
        ? null
        : { topic: worstPartition.topic, partition: worstPartition.partition, lag: worstPartition.lag ?? 0 },
    lagGrowthPerSecond: lastSample?.growthPerSecond ?? null,
    ...pickTimeLag(lastSample ?? { lagMs: null }),
    secondsToCatchUp: lastSample?.secondsToCatchUp ?? null,
    committedPerSecond: lastSample?.committedPerSecond ?? null,
    pastEnd: lastSample?.pastEnd ?? null,
    removed: lastSample?.removed ?? 0,
  }
}

export interface GroupSources {
  readonly findHistory?: (topic: string) => OffsetHistory | undefined
  readonly client: KafkaClient
  readonly lagTracker: GroupLagTracker | undefined
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** Fetches a group's members, its committed offsets, and the end offsets of the partitions that it consumes or is assigned. */
export async function fetchGroupDetail(group: string, sources: GroupSources): Promise<GroupDetail> {
  const { client, signal } = sources
  const options = { signal, timeoutMs: 10_000 }
  const { description, committed } = await describeWithOffsets(client, group, options)
  const assigned = description.members.flatMap(member => member.assignment)
  // The other partitions of the same topics are listed too, so that a partition that nobody consumes is not overlooked.
  const partitionsOfGroup = await expandToWholeTopics(client, [...committed, ...assigned], options)
  const { startOffsets, endOffsets, missing } = await fetchStartAndEndOffsets(client, partitionsOfGroup, signal)
  const commitsByPartition = new Map(committed.map(it => [toPartitionKey(it.topic, it.partition), it]))
  const asOfMs = sources.nowMs()
  const owners = indexOwners(description)
  const partitions = partitionsOfGroup.map(({ topic, partition }): GroupPartition => {
    const key = toPartitionKey(topic, partition)
    const state = {
      commit: commitsByPartition.get(key),
      startOffset: startOffsets.get(key) ?? null,
      endOffset: endOffsets.get(key) ?? null,
      memberId: owners.get(key) ?? null,
      progress: sources.lagTracker?.progress?.of({ topic, partition }),
    }
    return addTimeLag(toGroupPartition({ topic, partition }, state), sources.findHistory?.(topic), asOfMs)
  })
  return {
    summary: summarizeFreshGroup(description, partitions, sources.lagTracker),
    asOfMs,
    assignor: description.assignor === '' ? null : description.assignor,
    epoch: description.groupEpoch < 0 ? null : description.groupEpoch,
    members: description.members.map(memberView),
    partitions,
    missing,
  }
}

/** Fetches the description and the offsets in parallel. If the description reveals a share group, its offsets need a different request. */
async function describeWithOffsets(
  client: KafkaClient,
  group: string,
  options: RetryOptions,
): Promise<{ readonly description: GroupDetails; readonly committed: readonly Committed[] }> {
  const committed = committedOffsets(client, group, options)
  // This promise is not awaited for a share group, and must not cause an unhandled rejection.
  committed.catch(() => undefined)
  const description = await describeGroup(client, group, options)
  return { description, committed: await (description.type === 'share' ? fetchShareOffsets(client, group, options) : committed) }
}

/** Adds all other partitions of the same topics, and sorts the result. Nothing is added for a topic whose metadata cannot be fetched. */
async function expandToWholeTopics(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options: RetryOptions,
): Promise<TopicPartition[]> {
  const givenPartitions = sortDistinct(partitions)
  const names = [...new Set(givenPartitions.map(it => it.topic))]
  const cachedCluster = client.cluster()
  const uncachedTopics = names.filter(it => !cachedCluster.topics.has(it))
  const { topics } =
    uncachedTopics.length === 0 ? cachedCluster : await client.refresh(uncachedTopics, options).catch(() => cachedCluster)
  const partitionsOfTopics = names.flatMap(
    topic => topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
  )
  return sortDistinct([...givenPartitions, ...partitionsOfTopics])
}

function sortDistinct(partitions: readonly TopicPartition[]): TopicPartition[] {
  const distinct = new Map(partitions.map(({ topic, partition }) => [toPartitionKey(topic, partition), { topic, partition }]))
  return [...distinct.values()].sort(comparePartitions)
}

/** Summarizes the group from the values that were just fetched. Only the rates, which need several polls, come from the sampler. */
function summarizeFreshGroup(
  description: GroupDetails,
  partitions: readonly GroupPartition[],
  lagTracker: GroupLagTracker | undefined,
): GroupSummary {
  const { groupId, state, type, protocolType, coordinatorId, members } = description
  const topics = [...new Set(partitions.map(it => it.topic))]
  const { lagMsAtLeast: _outdated, ...sampledSummary } = summarizeGroup(
    { group: groupId, state, type, protocolType, coordinatorId, topics },
    lagTracker,
    members.length,
  )
  return { ...sampledSummary, ...sumUpGroupPartitions(partitions, sampledSummary.lagGrowthPerSecond) }
}

/** Returns the member id that owns each partition, by partition key. The members of a share group own none. */
const indexOwners = (description: GroupDetails): Map<string, string> =>
  new Map(
    (description.type === 'share' ? [] : description.members).flatMap(member =>
      member.assignment.map(it => [toPartitionKey(it.topic, it.partition), member.memberId]),
    ),
  )

export function memberView(member: DescribedMember & { readonly rackId?: string | null }): GroupMember {
  const byTopic = groupedBy(member.assignment, it => it.topic)
  return {
    memberId: member.memberId,
    instanceId: member.instanceId ?? null,
    clientId: member.clientId,
    host: member.host.replace(/^\//, ''),
    rack: member.rackId ?? null,
    assigned: [...byTopic].map(([topic, assigned]) => ({
      topic,
      partitions: assigned.map(it => it.partition).sort((a, b) => a - b),
    })),
  }
}
