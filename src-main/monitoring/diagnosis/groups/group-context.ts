// Turns the inputs of a group's diagnosis into the state of each partition and member, which all checks share.
// The inputs are the latest sample (`detail`), the history of its committed offsets (`progress`) and, only for the local cluster,
// the client activity that the brokers have observed.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { isShareGroup, memberName } from '../../../shared/wording/member-name.ts'
import type { GroupDetail, GroupMember } from '../../../contract/views/groups.ts'
import type { HeldPartition } from '../../../contract/views/transactions.ts'
import { oncePer } from '../../../base/once.ts'
import { averageRates, earlierRebalances } from './earlier-history.ts'
import type { GroupInput, Rebalance } from './group-input.ts'
import type { TrendVerdict } from './lag-trend.ts'
import { indexByPartition } from './partition-index.ts'
import { GroupProgress, type OffsetSample } from './progress.ts'
import { getActivityIndex, type MemberActivity } from './activity-index.ts'
import { buildPartitionState, clampLag, type PartitionState, sumWaitingRecords } from './partition-state.ts'
import { buildCommitter, type Committer } from './commit-interval.ts'

export type { MemberActivity }

/** The inputs of a group's diagnosis, organized by partition and by member. */
export interface GroupContext extends GroupInput {
  readonly progress: GroupProgress
  readonly name: string
  readonly nowMs: number
  readonly partitions: readonly PartitionState[]
  readonly members: readonly MemberContext[]
  /** The partitions of no single member, with their commit interval: all of them in a share group, or in a group without members. */
  readonly unassigned: Committer
  /** Whether the brokers see a consumer that uses the group's offsets without being a member. */
  readonly hasStandaloneConsumer: boolean
  /** The sum of `waitingRecords` over all partitions. */
  readonly waitingRecords: number
  /** Records per second. */
  readonly consumeRate: number | null
  readonly produceRate: number | null
}

/** Includes the lag's trend. Every sentence about the trend uses this one, so that none contradicts the trend arrow in the UI. */
export interface JudgedContext extends GroupContext, TrendVerdict {}

export interface MemberContext extends Committer {
  readonly member: GroupMember
  readonly name: string
  readonly activity: MemberActivity | undefined
}

/** Until a group has been sampled for this long, its rates come from the client activity. */
const ratesKnownAfterMs = 5_000

const indexHeld = oncePer((held: readonly HeldPartition[]) => indexByPartition(held))

export function buildGroupContext(rawInput: GroupInput): GroupContext {
  const { detail, clientActivity } = rawInput
  const name = detail.summary.group
  const progress = rawInput.progress ?? buildProgress(rawInput.earlier === undefined ? [detail] : [rawInput.earlier, detail])
  const activityIndex = clientActivity && getActivityIndex(clientActivity)
  const activityByMember = new Map(detail.members.map(it => [it.memberId, activityIndex?.member(name, it.memberId)]))
  const input = { ...rawInput, rebalances: listAllRebalances(rawInput, progress) }
  const findHeld = indexHeld(rawInput.held ?? [])
  const partitions = detail.partitions.map(it =>
    buildPartitionState(it, input, progress, activityByMember.get(it.memberId ?? ''), findHeld),
  )
  const standalone = detail.members.length === 0 ? activityIndex?.standalone(detail.summary) : undefined
  const partitionsByMember = groupedBy(partitions, it => it.memberId)
  return {
    ...input,
    progress,
    name,
    nowMs: detail.asOfMs,
    partitions,
    members: detail.members.map(member => ({
      ...buildCommitter(partitionsByMember.get(member.memberId) ?? [], activityByMember.get(member.memberId), input),
      member,
      name: memberName(detail.members, member.memberId),
      activity: activityByMember.get(member.memberId),
    })),
    unassigned: buildCommitter(partitionsByMember.get(null) ?? [], standalone, input),
    hasStandaloneConsumer: standalone !== undefined,
    waitingRecords: sumWaitingRecords(partitions),
    ...chooseRates(input, progress),
  }
}

/** Rebalances from before the sampled history are reconstructed from the client activity. */
function listAllRebalances({ detail, clientActivity, rebalances = [] }: GroupInput, progress: GroupProgress): Rebalance[] {
  if (!clientActivity) return [...rebalances]
  const historyStartMs = Math.min(progress.startedMs ?? 0, rebalances[0]?.atMs ?? Number.POSITIVE_INFINITY)
  const findClientId = getActivityIndex(clientActivity).clientId
  return [...earlierRebalances(detail.summary.group, clientActivity, historyStartMs, findClientId), ...rebalances]
}

function buildProgress(details: readonly GroupDetail[]): GroupProgress {
  const progress = new GroupProgress()
  for (const detail of details) progress.add(toOffsetSample(detail))
  return progress
}

export function toOffsetSample({ asOfMs: atMs, summary, partitions }: GroupDetail): OffsetSample {
  const committed = partitions
    .filter(it => it.committed !== null)
    .map(it => ({ topic: it.topic, partition: it.partition, offset: it.committed ?? 0, lag: it.lag && clampLag(it) }))
  return { atMs, state: summary.state, coordinatorId: summary.coordinatorId, partitions: committed }
}

/**
 * Chooses the best source for each rate:
 * - Right after sampling has begun, both are the averages from the client activity.
 * - The produce rate is the sampler's, which notices the end of a burst sooner than the rate from commit to commit.
 * - The consume rate is measured from commit to commit. A share group uses the sampler's, because it consumes past its start offset.
 */
function chooseRates(
  { detail, clientActivity }: GroupInput,
  progress: GroupProgress,
): Pick<GroupContext, 'consumeRate' | 'produceRate'> {
  const { summary } = detail
  const roundRate = (rate: number | null) => (rate === null ? null : Math.max(0, Math.round(rate * 10) / 10))
  const { committedPerSecond = null, lagGrowthPerSecond } = summary
  const sampledProduceRate =
    committedPerSecond === null || lagGrowthPerSecond === null ? null : committedPerSecond + lagGrowthPerSecond
  const isJustSampled = detail.asOfMs - (progress.startedMs ?? 0) < ratesKnownAfterMs
  const averagesSinceStart = isJustSampled && clientActivity ? averageRates(detail, clientActivity) : undefined
  if (averagesSinceStart !== undefined)
    return { consumeRate: roundRate(averagesSinceStart.consumed), produceRate: roundRate(averagesSinceStart.produced) }
  const commitToCommit = progress.rates()
  const consumeRate = isShareGroup(summary) ? (committedPerSecond ?? commitToCommit?.consumed) : commitToCommit?.consumed
  return {
    consumeRate: roundRate(consumeRate ?? null),
    produceRate: roundRate(sampledProduceRate ?? commitToCommit?.produced ?? null),
  }
}
