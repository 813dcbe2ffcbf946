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
  const now = sampler.group(group)?.now
  if (now === undefined || now.asOfMs === null) return false
  return !now.isStale || now.topics.length > 0 || sampler.listed(group)?.error !== null
}

/** Says why the sampler may not know every consumer of a topic. */
export function describeMissingGroups(sampler: ClusterSampler): MissingGroups {
  const { asOfMs, groups, groupsFailure } = sampler.now.value
  if (asOfMs === 0) return { incomplete: 'The groups have not been read yet.' }
  if (!sampler.budget.isLimited) return {}
  const unread = groups.filter(it => !isGroupRead(sampler, it.group)).length
  if (unread > 0) return { incomplete: `Not checked yet: ${formatCount(unread)} of ${plural(groups.length, 'group')}.` }
  return groupsFailure === null ? {} : { incomplete: toSentence(`Groups may be missing: ${groupsFailure.message}`) }
}

/** Says how old the committed offsets of these groups are, unless all are recent. */
export function describeOldOffsets({ groups, lagTracker, isSampledInTurns }: ConsumersSample, nowMs: number): MissingGroups {
  const ageMs = groups.reduce((most, { group }) => Math.max(most, nowMs - (lagTracker(group)?.now.asOfMs ?? nowMs)), 0)
  return isSampledInTurns === true && ageMs >= recentMs
    ? { incomplete: `The committed offsets are up to ${formatDuration(ageMs)} old.` }
    : {}
}

const byLag = (a: ConsumerRow, b: ConsumerRow): number =>
  (knownRecords(b.lag) ?? -1) - (knownRecords(a.lag) ?? -1) || (a.group < b.group ? -1 : 1)

/** Lists the groups with committed offsets for the topic, highest lag first. */
export async function listConsumerRows(
  topic: string,
  sample: ConsumersSample,
  pauseIfDue: () => Promise<void>,
): Promise<ConsumerRow[]> {
  const rows: ConsumerRow[] = []
  for (const { group, state, type } of sample.groups) {
    const now = sample.lagTracker(group)?.now
    if (now === undefined) continue
    const figures = getFigures(topic, now)
    if (figures.partitionCount > 0)
      rows.push({ group, state: state === '' ? 'Unknown' : state, type, ...figures, ...findSampleTime(now, sample) })
    await pauseIfDue()
  }
  return rows.sort(byLag)
}

/** Like `listConsumerRows`, with the partitions of each group. */
export async function listTopicConsumers(
  topic: string,
  sample: ConsumersSample,
  pauseIfDue: () => Promise<void>,
): Promise<TopicConsumer[]> {
  // A new sample may arrive during a pause, and the partitions must add up to their total.
  const trackers = new Map(sample.groups.map(({ group }) => [group, sample.lagTracker(group)?.now]))
  const lagTracker = (group: string) => {
    const now = trackers.get(group)
    return now && { now }
  }
  const consumers: TopicConsumer[] = []
  for (const row of await listConsumerRows(topic, { ...sample, lagTracker }, pauseIfDue)) {
    const { partitionCount: _count, worstPartition: _worst, ...totals } = row
    const partitions = (trackers.get(row.group)?.lags.listTopic(topic) ?? []).map(
      ({ partition, offset, endOffset, lag, lagMs }) => ({ partition, committed: offset, endOffset, lag, lagMs }),
    )
    consumers.push({ ...totals, totalLag: knownRecords(row.lag), partitions })
    await pauseIfDue()
  }
  return consumers
}

type Figures = Omit<ConsumerRow, 'group' | 'state' | 'type' | 'asOfMs'>

/** The page of a topic requests the figures of all its groups every few seconds, but few of them have a new sample. */
const lastFigures = new WeakMap<GroupLag, { readonly topic: string; readonly figures: Figures }>()

function getFigures(topic: string, now: GroupLag): Figures {
  const last = lastFigures.get(now)
  if (last?.topic === topic) return last.figures
  const lags = now.lags.listTopic(topic)
  const total = sumTopicLag(topic, lags, now)
  const worstLag = lags.reduce<number | null>((worst, { lag }) => (lag === null ? worst : Math.max(worst ?? 0, lag)), null)
  const figures = {
    lag: total,
    worstLag,
    worstPartition: lags.find(({ lag }) => lag !== null && lag === worstLag)?.partition ?? null,
    lagMs: total.kind === 'unknown' ? null : findGreatestAgeMs(lags),
    partitionCount: lags.length,
  }
  lastFigures.set(now, { topic, figures })
  return figures
}

const findSampleTime = ({ asOfMs }: GroupLag, { isSampledInTurns }: ConsumersSample): { readonly asOfMs?: number } =>
  isSampledInTurns === true && asOfMs !== null ? { asOfMs } : {}

/** A group may consume thousands of topics, so its partitions are not searched again for each. */
const groupByTopic = oncePer((partitions: readonly TopicPartition[]) => groupedBy(partitions, it => it.topic))

const sumTopicLag = (topic: string, lags: readonly PartitionLag[], { uncommitted }: GroupLag): Lag =>
  sumGroupLag(lags, uncommitted.length === 0 ? [] : (groupByTopic(uncommitted).get(topic) ?? []))

export function toGroupLagOnTopic(group: string, topic: string, now: GroupLag, sample: ConsumersSample): GroupLagOnTopic {
  const lags = now.lags.listTopic(topic)
  const total = sumTopicLag(topic, lags, now)
  const lagMs = total.kind === 'unknown' ? null : findGreatestAgeMs(lags)
  return { group, total, lag: knownRecords(total), lagMs, ...findSampleTime(now, sample) }
}

/** The greatest age; null if one is unknown. */
const findGreatestAgeMs = (lags: readonly PartitionLag[]): number | null =>
  lags.reduce<number | null>((oldest, { lagMs }) => (oldest === null || lagMs === null ? null : Math.max(oldest, lagMs)), 0)

/** The progress of one group on one topic. */
export interface GroupTopicProgress extends GroupLagOnTopic {
  readonly topic: string
  /** The consume rate, derived from commits; null while unknown. */
  readonly perSecond: number | null
}

export const listGroupProgress = (sample: ConsumersSample): GroupTopicProgress[] =>
  sample.groups.flatMap(({ group }) => {
    const now = sample.lagTracker(group)?.now
    if (now === undefined) return []
    return now.topics.map((topic, index) => ({
      ...toGroupLagOnTopic(group, topic, now, sample),
      topic,
      perSecond: now.topicRates[index] ?? null,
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
    const at = lagTracker(group)?.now.lags.find(record)
    if (at === undefined || at.recordsPastEnd > 0) continue
    if (at.offset > record.offset) committedBy.push(group)
    else if (type !== 'share') notCommittedBy.push(group)
  }
  return { committedBy, notCommittedBy }
}
