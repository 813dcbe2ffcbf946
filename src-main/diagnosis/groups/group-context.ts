// Turns the inputs of a group's diagnosis into the state of each partition and member, which all checks share.
// The inputs are the latest sample (`detail`), the history of its committed offsets (`progress`) and, only for the local cluster,
// the client activity that the brokers have observed.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { isShareGroup, memberName } from '../../shared/wording/member-name.ts'
import type { GroupDetail, GroupMember } from '../../contract/views/groups.ts'
import type { HeldPartition } from '../../contract/views/transactions.ts'
import { oncePer } from '../../base/once.ts'
import { computeAverageRates, listEarlierRebalances } from './earlier-history.ts'
import type { GroupInput, Rebalance } from './group-input.ts'
import type { TrendVerdict } from './trend/lag-trend.ts'
import { indexByPartition } from './partition-index.ts'
import { GroupProgress, type OffsetSample } from '../../sampling/progress/progress.ts'
import { getActivityIndex, type MemberActivity } from './activity-index.ts'
import { buildPartitionState, clampLag, type PartitionState, sumWaitingRecords } from './partition-state.ts'
import { buildCommitter, type Committer } from './commit-interval.ts'

export type { MemberActivity }

/** The inputs of a group's diagnosis, organized by partition and by member. */
export interface GroupDiagnosisContext extends GroupInput {
  readonly progress: GroupProgress
  readonly name: string
  readonly nowMs: number
  readonly partitions: readonly PartitionState[]
  readonly members: readonly MemberContext[]
  /** The partitions that no member owns, and how often they are committed. In a share group or an empty group, no member owns any. */
  readonly unassigned: Committer
  /** Whether the brokers see a consumer that uses the group's offsets without being a member. */
  readonly hasStandaloneConsumer: boolean
  /** The sum of `waitingRecords` over all partitions. */
  readonly waitingRecords: number
  /** Records per second. */
  readonly consumeRate: number | null
  readonly produceRate: number | null
}

/** The lag's trend is computed once and added to the context, so that no finding contradicts the trend arrow in the UI. */
export interface ContextWithTrend extends GroupDiagnosisContext, TrendVerdict {}

/** One member of the group. As a `Committer`, it has the partitions that it commits, and its commit interval. */
export interface MemberContext extends Committer {
  readonly member: GroupMember
  readonly name: string
  readonly activity: MemberActivity | undefined
}

/** Until a group has been sampled for this long, its rates come from the client activity. */
export const ratesKnownAfterMs = 5_000

/** Returns a lookup for the partitions in which an open transaction blocks consumers. It is built only once for each list. */
const indexOpenTransactions = oncePer((blockedPartitions: readonly HeldPartition[]) => indexByPartition(blockedPartitions))

export function buildGroupContext(rawInput: GroupInput): GroupDiagnosisContext {
  const { detail, clientActivity } = rawInput
  const name = detail.summary.group
  const progress = rawInput.progress ?? buildProgress(rawInput)
  const input = { ...rawInput, rebalances: listAllRebalances(rawInput, progress) }

  const activityIndex = clientActivity && getActivityIndex(clientActivity)
  const activityByMember = new Map(detail.members.map(it => [it.memberId, activityIndex?.member(name, it.memberId)]))
  const standaloneConsumer = detail.members.length === 0 ? activityIndex?.standalone(detail.summary) : undefined

  const blockedPartitions = rawInput.held ?? []
  const findOpenTransactions = indexOpenTransactions(blockedPartitions)
  const partitions = detail.partitions.map(partition => {
    const ownerActivity = activityByMember.get(partition.memberId ?? '')
    return buildPartitionState(partition, input, progress, ownerActivity, findOpenTransactions)
  })

  const partitionsByMember = groupedBy(partitions, it => it.memberId)
  const members = detail.members.map((member): MemberContext => {
    const activity = activityByMember.get(member.memberId)
    const committer = buildCommitter(partitionsByMember.get(member.memberId) ?? [], activity, input)
    return { ...committer, member, name: memberName(detail.members, member.memberId), activity }
  })
  const unassignedPartitions = partitionsByMember.get(null) ?? []

  return {
    ...input,
    progress,
    name,
    nowMs: detail.asOfMs,
    partitions,
    members,
    unassigned: buildCommitter(unassignedPartitions, standaloneConsumer, input),
    hasStandaloneConsumer: standaloneConsumer !== undefined,
    waitingRecords: sumWaitingRecords(partitions),
    ...chooseRates(input, progress),
  }
}

/** `rebalances` has only those that polling has detected. Earlier ones are reconstructed from the client activity. */
function listAllRebalances({ detail, clientActivity, rebalances = [] }: GroupInput, progress: GroupProgress): Rebalance[] {
  if (!clientActivity) return [...rebalances]
  const firstSampleMs = progress.startedMs ?? 0
  const firstDetectedRebalanceMs = rebalances[0]?.atMs ?? Number.POSITIVE_INFINITY
  const historyStartMs = Math.min(firstSampleMs, firstDetectedRebalanceMs)
  const findClientId = getActivityIndex(clientActivity).clientId
  return [...listEarlierRebalances(detail.summary.group, clientActivity, historyStartMs, findClientId), ...rebalances]
}

/** Builds the history for a caller that keeps none, from the latest sample and an optional `earlier` one. */
function buildProgress({ earlier, detail }: GroupInput): GroupProgress {
  const progress = new GroupProgress()
  if (earlier !== undefined) progress.add(toOffsetSample(earlier))
  progress.add(toOffsetSample(detail))
  return progress
}

export function toOffsetSample({ asOfMs: atMs, summary, partitions }: GroupDetail): OffsetSample {
  const committed = partitions
    .filter(it => it.committed !== null)
    .map(it => ({
      topic: it.topic,
      partition: it.partition,
      offset: it.committed ?? 0,
      lag: it.lag === null ? null : clampLag(it),
    }))
  return { atMs, state: summary.state, coordinatorId: summary.coordinatorId, partitions: committed }
}

/** Chooses the best source for each rate. Right after sampling has begun, only the client activity covers enough time. */
function chooseRates(
  { detail, clientActivity }: GroupInput,
  progress: GroupProgress,
): Pick<GroupDiagnosisContext, 'consumeRate' | 'produceRate'> {
  const hasSamplingJustBegun = detail.asOfMs - (progress.startedMs ?? 0) < ratesKnownAfterMs
  const averages = hasSamplingJustBegun && clientActivity ? computeAverageRates(detail, clientActivity) : undefined
  if (averages !== undefined) return { consumeRate: roundRate(averages.consumed), produceRate: roundRate(averages.produced) }
  // Each rate is available from two sources: measured between two of the group's commits, and in the sampler's `summary`.
  const commitToCommit = progress.rates()
  return {
    consumeRate: roundRate(chooseConsumeRate(detail.summary, commitToCommit?.consumed ?? null)),
    produceRate: roundRate(chooseProduceRate(detail.summary, commitToCommit?.produced ?? null)),
  }
}

/**
 * Prefers the rate between commits, except for a share group. A share group has no commits, so that rate is measured from its start
 * offset. But one unacknowledged record keeps the start offset in place while the members consume later records.
 */
function chooseConsumeRate(summary: GroupDetail['summary'], commitToCommitRate: number | null): number | null {
  return isShareGroup(summary) ? (summary.committedPerSecond ?? commitToCommitRate) : commitToCommitRate
}

/** Prefers the sampler's rates, which show the end of a burst sooner. Each produced record is either committed or adds to the lag. */
function chooseProduceRate(summary: GroupDetail['summary'], commitToCommitRate: number | null): number | null {
  const { committedPerSecond = null, lagGrowthPerSecond } = summary
  if (committedPerSecond === null || lagGrowthPerSecond === null) return commitToCommitRate
  return committedPerSecond + lagGrowthPerSecond
}

const roundRate = (rate: number | null): number | null => (rate === null ? null : Math.max(0, Math.round(rate * 10) / 10))
