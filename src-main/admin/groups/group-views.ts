// Builds what the UI and the CLI show of a group: its configs, a summary for lists, and the details with every member and partition.
// The sampler polls every group in the background, and keeps each group's latest lag in a `GroupLagTracker`. Summaries use those
// values. For the details, the offsets are fetched from the brokers.
import { describeGroup, type GroupDescription } from '../../../broker-core/client/admin/describe-group.ts'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { type TopicPartition, comparePartitions, partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { GroupDetail, GroupMember, GroupPartition, GroupSummary, Stall, GroupSetting } from '../../contract/views/groups.ts'
import { reasonOf, toClientError } from '../../base/failures.ts'
import { findHighestAgeMs, type GroupLagTracker } from '../../sampling/groups/group-lag.ts'
import { estimateLagMs, type SampledAges } from './lag-age.ts'
import { summarizePastEnd } from '../../sampling/groups/partition-lag.ts'
import { fetchShareOffsets } from '../../sampling/polling/kafka-probe.ts'
import {
  toPartitionKey,
  type Committed,
  type DescribedMember,
  type ProbedGroup,
  type SampledGroup,
} from '../../sampling/polling/probe.ts'
import { alterConfigs, type ConfigChange, describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { knownRecords, secondsToCatchUp, sumLags, toPartitionLag, unknownLag } from '../../contract/lag.ts'
import { formatList } from '../../shared/text/lists.ts'

/** The timeout of ListOffsets grows with the number of partitions, so that a very large response can arrive over a slow link. */
const timeoutMsPerPartition = 0.3

/** Reads a group's configs, including those that only apply to other group types. */
export async function fetchGroupSettings(client: KafkaClient, group: string, signal: AbortSignal): Promise<GroupSetting[]> {
  const [described] = await describeConfigs(client, [{ type: 'group', name: group }], { signal, timeoutMs: 10_000 })
  if (described !== undefined && described.error !== 'NONE')
    throw toClientError(described.error, described.message, { api: 'DescribeConfigs', group })
  return (described?.configs ?? []).map(({ name, value, source }) => ({ name, value, isOwn: source === 'group' }))
}

export async function changeGroupSetting(
  client: KafkaClient,
  { group, name, value }: ParsedOf<'groups.changeSetting'>,
  signal: AbortSignal,
): Promise<null> {
  const change: ConfigChange = { name, value, operation: value === null ? 'remove' : 'set' }
  const { error, message } = await alterConfigs(client, { type: 'group', name: group }, [change], { signal, timeoutMs: 10_000 })
  if (error !== 'NONE') throw toClientError(error, message, { api: 'IncrementalAlterConfigs', group })
  return null
}

/** Summarizes a group for lists, from the sampler's last poll. */
export function summarizeGroup(
  group: ProbedGroup & Pick<SampledGroup, 'topics'>,
  lagTracker: GroupLagTracker | undefined,
  memberCount: number | null = null,
): GroupSummary {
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
    totalLag: knownRecords(totalLag),
    ...(uncommittedCount > 0 && { uncommittedPartitions: uncommittedCount }),
    worstLag:
      worstPartition === undefined
        ? null
        : { topic: worstPartition.topic, partition: worstPartition.partition, lag: worstPartition.lag ?? 0 },
    lagGrowthPerSecond: lastSample?.growthPerSecond ?? null,
    lagMs: lastSample?.lagMs ?? null,
    secondsToCatchUp: lastSample?.secondsToCatchUp ?? null,
    committedPerSecond: lastSample?.committedPerSecond ?? null,
    pastEnd: lastSample?.pastEnd ?? null,
    removed: lastSample?.removed ?? 0,
  }
}

export interface GroupSources extends Pick<SampledAges, 'findHistory'> {
  readonly client: KafkaClient
  readonly lagTracker: GroupLagTracker | undefined
  /** The partitions in which the group is stuck, by partition key. */
  readonly stalls: ReadonlyMap<string, Stall>
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** Fetches a group's members, its committed offsets, and the end offsets of the partitions that it consumes or is assigned. */
export async function fetchGroupDetail(group: string, sources: GroupSources): Promise<GroupDetail> {
  const { client, signal } = sources
  const options = { signal, timeoutMs: 10_000 }
  const { description, committed } = await describeWithOffsets(client, group, options)
  const assigned = description.members.flatMap(member => member.assignment)
  const committedOrAssigned = sortDistinct([...committed, ...assigned])
  // The other partitions of the same topics are listed too, so that a partition that nobody consumes is not overlooked.
  const partitionsOfTopics = await fetchPartitionsOfTopics(client, committedOrAssigned, options)
  const partitionsOfGroup = sortDistinct([...committedOrAssigned, ...partitionsOfTopics])
  // The UI lists the offsets that could not be fetched in a banner.
  const missing: string[] = []
  const reportMissing = (description: string) => missing.push(description)
  const [startOffsets, endOffsets] = await Promise.all([
    fetchLogOffsets(sources, partitionsOfGroup, 'earliest', reportMissing),
    fetchLogOffsets(sources, partitionsOfGroup, 'latest', reportMissing),
  ])
  const commitsByPartition = new Map(committed.map(it => [toPartitionKey(it.topic, it.partition), it]))
  const ages = { sample: sources.lagTracker?.now, findHistory: sources.findHistory, nowMs: sources.nowMs() }
  const owners = indexOwners(description)
  const partitions = partitionsOfGroup.map(({ topic, partition }): GroupPartition => {
    const key = toPartitionKey(topic, partition)
    const state = {
      commit: commitsByPartition.get(key),
      startOffset: startOffsets.get(key) ?? null,
      endOffset: endOffsets.get(key) ?? null,
      memberId: owners.get(key) ?? null,
      stall: sources.stalls.get(key),
    }
    return toGroupPartition({ topic, partition }, state, ages)
  })
  return {
    summary: summarizeFreshGroup(description, partitions, sources.lagTracker),
    asOfMs: sources.nowMs(),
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
): Promise<{ readonly description: GroupDescription; readonly committed: readonly Committed[] }> {
  const committed = committedOffsets(client, group, options)
  // This promise is not awaited for a share group, and must not cause an unhandled rejection.
  committed.catch(() => undefined)
  const description = await describeGroup(client, group, options)
  return { description, committed: await (description.type === 'share' ? fetchShareOffsets(client, group, options) : committed) }
}

/** Lists every partition of the topics that occur in `partitions`. A topic is left out if its metadata cannot be fetched. */
async function fetchPartitionsOfTopics(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options: RetryOptions = {},
): Promise<TopicPartition[]> {
  const names = [...new Set(partitions.map(it => it.topic))]
  const cachedCluster = client.cluster()
  const uncachedTopics = names.filter(it => !cachedCluster.topics.has(it))
  const { topics } =
    uncachedTopics.length === 0 ? cachedCluster : await client.refresh(uncachedTopics, options).catch(() => cachedCluster)
  return names.flatMap(topic => topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [])
}

/** Returns the start or end offsets by partition key, and calls `reportMissing` with a description of those that failed. */
async function fetchLogOffsets(
  { client, signal }: GroupSources,
  partitions: readonly TopicPartition[],
  at: 'earliest' | 'latest',
  reportMissing: (description: string) => void,
): Promise<ReadonlyMap<string, number>> {
  if (partitions.length === 0) return new Map()
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at }))
  const offsetsLabel = `${at === 'latest' ? 'end' : 'start'} offsets`
  const timeoutMs = 3_000 + Math.round(queries.length * timeoutMsPerPartition)
  const results = await listOffsets(client, queries, { signal, timeoutMs }).catch((error: unknown) => {
    reportMissing(`${offsetsLabel} (${reasonOf(error)})`)
    return []
  })
  const failed = results.filter(it => it.error !== 'NONE')
  const failedNames = formatList(failed.map(it => partitionName(it.topic, it.partition)))
  // A partition usually fails both requests, so it is reported only for the end offsets.
  if (failed[0] !== undefined && at === 'latest') reportMissing(`${offsetsLabel} of ${failedNames} (${failed[0].error})`)
  return new Map(results.filter(it => it.error === 'NONE').map(it => [toPartitionKey(it.topic, it.partition), it.offset]))
}

interface PartitionState extends Pick<GroupPartition, 'startOffset' | 'endOffset' | 'memberId'> {
  readonly commit: Committed | undefined
  /** Set if the sampler's last poll found the group stuck at an offset of this partition. The group may have moved on since. */
  readonly stall: Stall | undefined
}

function toGroupPartition({ topic, partition }: TopicPartition, state: PartitionState, ages: SampledAges): GroupPartition {
  const { commit, startOffset, endOffset, memberId, stall } = state
  const committed = commit === undefined || commit.offset < 0 ? null : commit.offset
  const resumeOffset = findResumeOffset({ committed, startOffset })
  const lag = committed === null ? null : countLag(resumeOffset, state)
  const hasLag = lag !== null && lag > 0
  const estimatedLagMs = hasLag ? estimateLagMs({ topic, partition, nextOffset: resumeOffset, endOffset }, ages) : null
  const isStillStalled = hasLag && stall !== undefined && stall.offset === committed
  return {
    topic,
    partition,
    committed,
    startOffset,
    endOffset,
    lag,
    lagMs: lag === 0 ? 0 : estimatedLagMs,
    memberId,
    metadata: commit === undefined || commit.metadata === '' ? null : commit.metadata,
    stoodSinceMs: isStillStalled ? stall.fromMs : null,
  }
}

/**
 * The lag is negative if the committed offset is past the end offset. That cannot be an effect of timing, because the end offset was
 * fetched after the committed offset.
 */
function countLag(resumeOffset: number, { commit, endOffset }: PartitionState): number | null {
  if (endOffset === null) return null
  const offsetLag = endOffset - resumeOffset
  // The broker reports a share group's lag itself. It can be lower, because records are acknowledged out of order.
  return Math.min(offsetLag, commit?.shareLag ?? offsetLag)
}

/** Summarizes the group from the values that were just fetched. Only the rates, which need several polls, come from the sampler. */
function summarizeFreshGroup(
  description: GroupDescription,
  partitions: readonly GroupPartition[],
  lagTracker: GroupLagTracker | undefined,
): GroupSummary {
  const { groupId, state, type, protocolType, coordinatorId } = description
  // Most of its fields are replaced below, including `topics`.
  const sampledSummary = summarizeGroup({ group: groupId, state, type, protocolType, coordinatorId, topics: [] }, lagTracker)
  const partitionsWithKnownLag = partitions.filter(it => it.lag !== null)
  // An empty partition needs no commit, so it is not counted.
  const uncommittedCount = partitions.filter(it => it.committed === null && it.endOffset !== it.startOffset).length
  const hasAnyCommit = partitions.some(it => it.committed !== null)
  const lag = hasAnyCommit ? sumLags(partitions.map(toPartitionLag)) : unknownLag
  const partitionsWithinLog = partitionsWithKnownLag.filter(it => countOffsetsPastEnd(it) === 0)
  return {
    ...sampledSummary,
    ...(uncommittedCount > 0 && { uncommittedPartitions: uncommittedCount }),
    lagMs: lag.kind === 'unknown' ? null : findHighestAgeMs(partitionsWithinLog),
    secondsToCatchUp: secondsToCatchUp(lag, sampledSummary.lagGrowthPerSecond),
    pastEnd: summarizePastEnd(partitionsWithKnownLag.map(it => ({ ...it, recordsPastEnd: countOffsetsPastEnd(it) }))),
    removed: countRemovedRecords(partitionsWithKnownLag),
    memberCount: description.members.length,
    topics: [...new Set(partitions.map(it => it.topic))],
    lag,
    totalLag: knownRecords(lag),
    worstLag: findWorstLag(partitionsWithKnownLag),
  }
}

/** Returns by how much the committed offset exceeds the end offset, which shows as a negative lag. */
const countOffsetsPastEnd = ({ lag }: GroupPartition): number => (lag !== null && lag < 0 ? -lag : 0)

function findWorstLag(partitions: readonly GroupPartition[]): GroupSummary['worstLag'] {
  if (partitions.length === 0) return null
  // The highest lag so far keeps its sign in this comparison. So if it is negative, the next partition wins, even with a lag of 0.
  const worst = partitions.reduce((highest, next) => (nonNegativeLag(next) > (highest.lag ?? 0) ? next : highest))
  return { topic: worst.topic, partition: worst.partition, lag: nonNegativeLag(worst) }
}

/** Counts the records that retention deleted before the group consumed them. */
const countRemovedRecords = (partitions: readonly GroupPartition[]): number =>
  partitions.reduce((sum, it) => sum + Math.max(0, findResumeOffset(it) - (it.committed ?? 0)), 0)

/** A consumer resumes at the committed offset, or at the start of the log if retention has deleted the record at that offset. */
const findResumeOffset = ({ committed, startOffset }: Pick<GroupPartition, 'committed' | 'startOffset'>): number =>
  Math.max(committed ?? 0, startOffset ?? 0)

/** Counts a negative lag as 0, so that it does not hide the lag of other partitions. */
const nonNegativeLag = ({ lag }: GroupPartition): number => Math.max(0, lag ?? 0)

function sortDistinct(partitions: readonly TopicPartition[]): TopicPartition[] {
  const distinct = new Map(partitions.map(({ topic, partition }) => [toPartitionKey(topic, partition), { topic, partition }]))
  return [...distinct.values()].sort(comparePartitions)
}

/** Returns the member id that owns each partition, by partition key. The members of a share group own none. */
const indexOwners = (description: GroupDescription): Map<string, string> =>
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
