// Lists the groups that consume a topic, with their lag. Nothing is requested here: the values come from the sampler, which polls the
// cluster in the background and keeps the latest sample of each group. In a large cluster, each poll reads only some of the groups,
// so a group's sample can be old or missing.
import { hiddenGroupsText } from '../../shared/wording/lag-text.ts'
import { toSentence } from '../../contract/coverage.ts'
import { formatCount, formatDuration, plural } from '../../shared/text/numbers.ts'
import type { RecordClients } from '../../contract/views/applications.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { ConsumerRow, MissingGroups, TopicConsumer, GroupLagOnTopic } from '../../contract/views/topics.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ListedSampledGroup } from '../../sampling/cluster-sample.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import type { GroupLag, GroupLagTracker } from '../../sampling/groups/group-lag.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { getTopicTotals, sumTopicLag } from './topic-totals.ts'

/** Older committed offsets may no longer tell whether a group has passed a record. */
const recentOffsetsMaxAgeMs = 30_000

/** Some groups from the sampler's list, with access to their lag. */
export interface ConsumersSample<Group extends SampledGroup = SampledGroup> {
  readonly groups: readonly Group[]
  /** Returns the object that follows a group's lag over time. Its `now` is the latest sample of the group. */
  lagTracker(group: string): Pick<GroupLagTracker, 'now'> | undefined
  /** True in a large cluster, where the groups are sampled at different times. */
  readonly isLargeCluster?: boolean
}

/** Selects the groups that are known to consume a topic, or all groups. */
export const selectConsumers = (sampler: ClusterSampler, topic?: string): ConsumersSample<ListedSampledGroup> => ({
  groups: topic === undefined ? sampler.now.value.groups : sampler.groupsOf(topic),
  lagTracker: sampler.group,
  isLargeCluster: sampler.budget.isLimited,
})

/** Keeps the groups that are known to have members. A state is '' if the broker does not report it. */
export const selectActiveGroups = (sample: ConsumersSample): ConsumersSample => ({
  ...sample,
  groups: sample.groups.filter(({ state }) => state !== '' && state !== 'Empty' && state !== 'Dead'),
})

/** Whether the sampler has a result for the group: its topics, an error such as a failed authorization, or that the group is gone. */
export function isGroupRead(sampler: ClusterSampler, group: string): boolean {
  const groupSample = sampler.group(group)?.now
  if (groupSample === undefined || groupSample.asOfMs === null) return false
  const wasLastReadSuccessful = !groupSample.isStale
  const hasKnownTopics = groupSample.topics.length > 0
  const listedGroup = sampler.listed(group)
  const isNoLongerListed = listedGroup === undefined
  return wasLastReadSuccessful || hasKnownTopics || isNoLongerListed || listedGroup.error !== null
}

/** Says why the sampler may not know every consumer of a topic. The result is empty if there is no such reason. */
export function describeMissingGroups(sampler: ClusterSampler): MissingGroups {
  const { asOfMs, groups, groupsFailure } = sampler.now.value
  const isBeforeFirstPoll = asOfMs === 0
  if (isBeforeFirstPoll) return { incomplete: 'The groups have not been read yet.' }
  if (sampler.now.value.hidesStoppedGroups === true) return { incomplete: hiddenGroupsText }
  const isLargeCluster = sampler.budget.isLimited
  if (!isLargeCluster) return {}
  const unreadCount = groups.filter(it => !isGroupRead(sampler, it.group)).length
  if (unreadCount > 0) return { incomplete: `Not checked yet: ${formatCount(unreadCount)} of ${plural(groups.length, 'group')}.` }
  return groupsFailure === null ? {} : { incomplete: toSentence(`Groups may be missing: ${groupsFailure.message}`) }
}

/** Says how old the committed offsets of these groups are, unless all are recent. */
export function describeOldOffsets({ groups, lagTracker, isLargeCluster }: ConsumersSample, nowMs: number): MissingGroups {
  const sampleTimesMs = groups.flatMap(({ group }) => lagTracker(group)?.now.asOfMs ?? [])
  const oldestSampleMs = sampleTimesMs.reduce((oldestMs, timeMs) => Math.min(oldestMs, timeMs), nowMs)
  const ageMs = nowMs - oldestSampleMs
  return isLargeCluster === true && ageMs >= recentOffsetsMaxAgeMs
    ? { incomplete: `The committed offsets are up to ${formatDuration(ageMs)} old.` }
    : {}
}

/** Sorts the highest lag first and an unknown lag last, and equal lags by group id. */
const byLag = (a: ConsumerRow, b: ConsumerRow): number =>
  (knownRecords(b.lag) ?? -1) - (knownRecords(a.lag) ?? -1) || (a.group < b.group ? -1 : 1)

/** Lists the groups with committed offsets for the topic, highest lag first. `pauseIfDue` yields to the event loop now and then. */
export async function listConsumerRows(
  topic: string,
  consumersSample: ConsumersSample,
  pauseIfDue: () => Promise<void>,
): Promise<ConsumerRow[]> {
  const rows: ConsumerRow[] = []
  for (const { group, state, type } of consumersSample.groups) {
    const groupSample = consumersSample.lagTracker(group)?.now
    if (groupSample === undefined) continue
    const topicTotals = getTopicTotals(topic, groupSample)
    if (topicTotals.partitionCount > 0)
      rows.push({
        group,
        state: state === '' ? 'Unknown' : state,
        type,
        ...topicTotals,
        ...findSampleTime(groupSample, consumersSample),
      })
    await pauseIfDue()
  }
  return rows.sort(byLag)
}

/** The time of a sample is only reported in a large cluster, where it differs between groups. */
const findSampleTime = ({ asOfMs }: GroupLag, { isLargeCluster }: ConsumersSample): { readonly asOfMs?: number } =>
  isLargeCluster === true && asOfMs !== null ? { asOfMs } : {}

/** Like `listConsumerRows`, with the partitions of each group. */
export async function listTopicConsumers(
  topic: string,
  consumersSample: ConsumersSample,
  pauseIfDue: () => Promise<void>,
): Promise<TopicConsumer[]> {
  // A new sample may arrive while `pauseIfDue` yields to the event loop. The partitions must agree with the totals, so both use a copy.
  const frozenSample = freezeSamples(consumersSample)
  const consumers: TopicConsumer[] = []
  for (const row of await listConsumerRows(topic, frozenSample, pauseIfDue)) {
    const { partitionCount: _count, worstPartition: _worst, ...totals } = row
    const partitionLags = frozenSample.lagTracker(row.group)?.now.lags.listTopic(topic) ?? []
    const partitions = partitionLags.map(({ partition, offset, endOffset, lag, lagMs }) => ({
      partition,
      committed: offset,
      endOffset,
      lag,
      lagMs,
    }))
    consumers.push({ ...totals, partitions })
    await pauseIfDue()
  }
  return consumers
}

/** Returns a copy in which each group keeps its current sample. */
function freezeSamples(consumersSample: ConsumersSample): ConsumersSample {
  const frozenTrackers = new Map<string, Pick<GroupLagTracker, 'now'>>()
  for (const { group } of consumersSample.groups) {
    const groupSample = consumersSample.lagTracker(group)?.now
    if (groupSample !== undefined) frozenTrackers.set(group, { now: groupSample })
  }
  return { ...consumersSample, lagTracker: group => frozenTrackers.get(group) }
}

/** Returns a group's lag on one topic. */
export function toGroupLagOnTopic(
  group: string,
  topic: string,
  groupSample: GroupLag,
  consumersSample: ConsumersSample,
): GroupLagOnTopic {
  const { lag: total, ...timeLag } = sumTopicLag(topic, groupSample.lags.listTopic(topic), groupSample)
  return { group, total, ...timeLag, ...findSampleTime(groupSample, consumersSample) }
}

/** The progress of one group on one topic. */
export interface GroupTopicProgress extends GroupLagOnTopic {
  readonly topic: string
  /** The consume rate, derived from commits; null while unknown. */
  readonly perSecond: number | null
}

/** Returns one entry for each topic of each group. */
export const listGroupProgress = (consumersSample: ConsumersSample): GroupTopicProgress[] =>
  consumersSample.groups.flatMap(({ group }) => {
    const groupSample = consumersSample.lagTracker(group)?.now
    if (groupSample === undefined) return []
    return groupSample.topics.map((topic, index) => ({
      ...toGroupLagOnTopic(group, topic, groupSample, consumersSample),
      topic,
      perSecond: groupSample.topicRates[index] ?? null,
    }))
  })

/**
 * Lists the groups that have committed past a record, and those that have not. A group is in neither list if its offset is out of range.
 * A share group that has not passed the record is left out too, because it may have acknowledged the record out of order.
 */
export function commitsOfRecord(
  record: PartitionPosition,
  { groups, lagTracker }: ConsumersSample,
): Omit<RecordClients, 'author'> {
  const committedBy: string[] = []
  const notCommittedBy: string[] = []
  for (const { group, type } of groups) {
    const partitionLag = lagTracker(group)?.now.lags.find(record)
    // `recordsPastEnd` is how far the committed offset lies beyond the end offset.
    if (partitionLag === undefined || partitionLag.recordsPastEnd > 0) continue
    if (partitionLag.offset > record.offset) committedBy.push(group)
    else if (type !== 'share') notCommittedBy.push(group)
  }
  return { committedBy, notCommittedBy }
}
