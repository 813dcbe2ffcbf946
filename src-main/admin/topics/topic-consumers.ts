// Derives the consumers of a topic, and their lag, from what the *sampler* has polled in the background. The sampler keeps a *lag tracker*
// for each group, whose `now` is the group's latest sample. In a large cluster (`budget.isLimited`), each poll reads only some groups,
// so a sample can be old or missing. The *figures* of a group are its totals for one topic, such as its lag and its worst partition.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { oncePer } from '../../base/once.ts'
import { toSentence } from '../../contract/coverage.ts'
import { formatCount, formatDuration, plural } from '../../shared/text/numbers.ts'
import type { RecordClients } from '../../contract/views/applications.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { ConsumerRow, MissingGroups, TopicConsumer, GroupLagOnTopic } from '../../contract/views/topics.ts'
import { type Lag, knownRecords } from '../../contract/lag.ts'
import type { ListedSampledGroup } from '../../sampling/cluster-sample.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import type { GroupLag, GroupLagTracker } from '../../sampling/groups/group-lag.ts'
import { type PartitionLag, sumGroupLag } from '../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'

/** Older committed offsets may no longer tell whether a group has passed a record. */
const recentMs = 30_000

export interface ConsumersSample<Group extends SampledGroup = SampledGroup> {
  readonly groups: readonly Group[]
  lagTracker(group: string): Pick<GroupLagTracker, 'now'> | undefined
  /** True in a large cluster, where each group's figures have their own age. */
  readonly isSampledInTurns?: boolean
}

/** Selects the groups that are known to consume a topic, or all groups. */
export const selectConsumers = (sampler: ClusterSampler, topic?: string): ConsumersSample<ListedSampledGroup> => ({
  groups: topic === undefined ? sampler.now.value.groups : sampler.groupsOf(topic),
  lagTracker: sampler.group,
  isSampledInTurns: sampler.budget.isLimited,
})

/** Whether the sampler knows the topics of a group, or that the user may not see them. */
export function isGroupRead(sampler: ClusterSampler, group: string): boolean {
  const groupSample = sampler.group(group)?.now
  if (groupSample === undefined || groupSample.asOfMs === null) return false
  const wasLastReadSuccessful = !groupSample.isStale
  const hasKnownTopics = groupSample.topics.length > 0
  // `error` says why the group's offsets could not be read, for example because the user is not authorized.
  return wasLastReadSuccessful || hasKnownTopics || sampler.listed(group)?.error !== null
}

/** Says why the sampler may not know every consumer of a topic. */
export function describeMissingGroups(sampler: ClusterSampler): MissingGroups {
  const { asOfMs, groups, groupsFailure } = sampler.now.value
  if (asOfMs === 0) return { incomplete: 'The groups have not been read yet.' }
  if (!sampler.budget.isLimited) return {}
  const unreadCount = groups.filter(it => !isGroupRead(sampler, it.group)).length
  if (unreadCount > 0) return { incomplete: `Not checked yet: ${formatCount(unreadCount)} of ${plural(groups.length, 'group')}.` }
  return groupsFailure === null ? {} : { incomplete: toSentence(`Groups may be missing: ${groupsFailure.message}`) }
}

/** Says how old the committed offsets of these groups are, unless all are recent. */
export function describeOldOffsets({ groups, lagTracker, isSampledInTurns }: ConsumersSample, nowMs: number): MissingGroups {
  const ageMs = groups.reduce((maxAgeMs, { group }) => Math.max(maxAgeMs, nowMs - (lagTracker(group)?.now.asOfMs ?? nowMs)), 0)
  return isSampledInTurns === true && ageMs >= recentMs
    ? { incomplete: `The committed offsets are up to ${formatDuration(ageMs)} old.` }
    : {}
}

const byLag = (a: ConsumerRow, b: ConsumerRow): number =>
  (knownRecords(b.lag) ?? -1) - (knownRecords(a.lag) ?? -1) || (a.group < b.group ? -1 : 1)

/** Lists the groups with committed offsets for the topic, highest lag first. */
export async function listConsumerRows(
  topic: string,
  consumersSample: ConsumersSample,
  pauseIfDue: () => Promise<void>,
): Promise<ConsumerRow[]> {
  const rows: ConsumerRow[] = []
  for (const { group, state, type } of consumersSample.groups) {
    const groupSample = consumersSample.lagTracker(group)?.now
    if (groupSample === undefined) continue
    const figures = getFigures(topic, groupSample)
    if (figures.partitionCount > 0)
      rows.push({
        group,
        state: state === '' ? 'Unknown' : state,
        type,
        ...figures,
        ...findSampleTime(groupSample, consumersSample),
      })
    await pauseIfDue()
  }
  return rows.sort(byLag)
}

/** Like `listConsumerRows`, with the partitions of each group. */
export async function listTopicConsumers(
  topic: string,
  consumersSample: ConsumersSample,
  pauseIfDue: () => Promise<void>,
): Promise<TopicConsumer[]> {
  // A new sample may arrive while `pauseIfDue` yields to the event loop. The samples are fixed here, so that partitions and totals agree.
  const samplesByGroup = new Map(consumersSample.groups.map(({ group }) => [group, consumersSample.lagTracker(group)?.now]))
  const getFrozenTracker = (group: string) => {
    const groupSample = samplesByGroup.get(group)
    return groupSample && { now: groupSample }
  }
  const consumers: TopicConsumer[] = []
  for (const row of await listConsumerRows(topic, { ...consumersSample, lagTracker: getFrozenTracker }, pauseIfDue)) {
    const { partitionCount: _count, worstPartition: _worst, ...totals } = row
    const partitions = (samplesByGroup.get(row.group)?.lags.listTopic(topic) ?? []).map(
      ({ partition, offset, endOffset, lag, lagMs }) => ({ partition, committed: offset, endOffset, lag, lagMs }),
    )
    consumers.push({ ...totals, totalLag: knownRecords(row.lag), partitions })
    await pauseIfDue()
  }
  return consumers
}

type Figures = Omit<ConsumerRow, 'group' | 'state' | 'type' | 'asOfMs'>

/**
 * Caches the figures per sample. The page of a topic requests the figures of all its groups every few seconds, but few of them have a new sample.
 */
const lastFigures = new WeakMap<GroupLag, { readonly topic: string; readonly figures: Figures }>()

function getFigures(topic: string, groupSample: GroupLag): Figures {
  const cachedEntry = lastFigures.get(groupSample)
  if (cachedEntry?.topic === topic) return cachedEntry.figures
  const partitionLags = groupSample.lags.listTopic(topic)
  const totalLag = sumTopicLag(topic, partitionLags, groupSample)
  const worstLag = partitionLags.reduce<number | null>(
    (worst, { lag }) => (lag === null ? worst : Math.max(worst ?? 0, lag)),
    null,
  )
  const figures = {
    lag: totalLag,
    worstLag,
    worstPartition: partitionLags.find(({ lag }) => lag !== null && lag === worstLag)?.partition ?? null,
    lagMs: totalLag.kind === 'unknown' ? null : findHighestLagMs(partitionLags),
    partitionCount: partitionLags.length,
  }
  lastFigures.set(groupSample, { topic, figures })
  return figures
}

const findSampleTime = ({ asOfMs }: GroupLag, { isSampledInTurns }: ConsumersSample): { readonly asOfMs?: number } =>
  isSampledInTurns === true && asOfMs !== null ? { asOfMs } : {}

/** A group may consume thousands of topics, so its partitions are not searched again for each. */
const groupByTopic = oncePer((partitions: readonly TopicPartition[]) => groupedBy(partitions, it => it.topic))

/** `uncommitted` lists the non-empty partitions for which the group has no committed offset. */
const sumTopicLag = (topic: string, partitionLags: readonly PartitionLag[], { uncommitted }: GroupLag): Lag =>
  sumGroupLag(partitionLags, uncommitted.length === 0 ? [] : (groupByTopic(uncommitted).get(topic) ?? []))

export function toGroupLagOnTopic(
  group: string,
  topic: string,
  groupSample: GroupLag,
  consumersSample: ConsumersSample,
): GroupLagOnTopic {
  const partitionLags = groupSample.lags.listTopic(topic)
  const totalLag = sumTopicLag(topic, partitionLags, groupSample)
  const lagMs = totalLag.kind === 'unknown' ? null : findHighestLagMs(partitionLags)
  return { group, total: totalLag, lag: knownRecords(totalLag), lagMs, ...findSampleTime(groupSample, consumersSample) }
}

/** Returns the highest time lag of the partitions, or null if one is unknown. */
const findHighestLagMs = (partitionLags: readonly PartitionLag[]): number | null =>
  partitionLags.reduce<number | null>(
    (oldest, { lagMs }) => (oldest === null || lagMs === null ? null : Math.max(oldest, lagMs)),
    0,
  )

/** The progress of one group on one topic. */
export interface GroupTopicProgress extends GroupLagOnTopic {
  readonly topic: string
  /** The consume rate, derived from commits; null while unknown. */
  readonly perSecond: number | null
}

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
 * Lists which groups have committed past a record. Offsets past the end of the partition are ignored, and so is a share group's start
 * offset for the records after it.
 */
export function commitsOfRecord(
  record: PartitionPosition,
  { groups, lagTracker }: ConsumersSample,
): Omit<RecordClients, 'author'> {
  const committedBy: string[] = []
  const notCommittedBy: string[] = []
  for (const { group, type } of groups) {
    const partitionLag = lagTracker(group)?.now.lags.find(record)
    if (partitionLag === undefined || partitionLag.recordsPastEnd > 0) continue
    if (partitionLag.offset > record.offset) committedBy.push(group)
    else if (type !== 'share') notCommittedBy.push(group)
  }
  return { committedBy, notCommittedBy }
}
