// Explains why a group is not catching up: one member or one partition has most of the lag, or else the whole group is too slow.
// Example: with 800 of 1,000 waiting records in orders-3, one of six partitions, it says "orders-3 has most of the lag of billing."
import { isShareGroup, consumerNames } from '../../shared/wording/member-name.ts'
import { formatRate, formatSlowRate, plural } from '../../shared/text/numbers.ts'
import { isClearlyFaster, isWorkingOffBurst, mayBeCatchingUp } from './trend/lag-trend.ts'
import { findHighestLag, type PartitionState, sumWaitingRecords } from './partition-state.ts'
import type { ContextWithTrend, GroupDiagnosisContext } from './group-context.ts'
import { describeLag, type GroupDraft, formatRecordRate, toPartitionPosition } from './group-draft.ts'
import { type Load, measureLoad } from './partition-load.ts'
import { joinSentences } from '../wording.ts'

/** A partition with at least this share of its member's lag is named instead of the member. */
const dominantPartitionShare = 0.9

/** Whether one of `count` members or partitions has most of the lag: 90% of it among two, 67% among three, and 50% among more. */
function hasMostOfLag(share: number, count: number): boolean {
  const twiceFairShare = 2 / count
  return count > 1 && share >= Math.max(0.5, Math.min(0.9, twiceFairShare))
}

const percent = (share: number): string => `${Math.round(share * 100)}%`

type Slowness = Pick<GroupDraft, 'sentence' | 'evidence' | 'cure' | 'members' | 'hotPartition'>

/** Returns undefined if the group is catching up, or may be. */
export function explainSlowness(context: ContextWithTrend): Slowness | undefined {
  const { members } = context
  const groupPace = describePace(context)
  const mostLagging = findHighestLag(context.partitions)
  if (groupPace === undefined || mostLagging === undefined) return undefined
  const canUseMoreMembers = members.length < context.partitions.length || isShareGroup(context.detail.summary)
  const cure = canUseMoreMembers
    ? 'Process records faster, or add members.'
    : 'Process records faster. More members would get no partition.'
  return findSlowMember(context, mostLagging) ?? findHotPartition(context, mostLagging) ?? { ...groupPace, cure, members }
}

/** Undefined unless the group is known not to be catching up. */
function describePace(context: ContextWithTrend): Pick<Slowness, 'sentence' | 'evidence'> | undefined {
  const { consumeRate, name, produceRate, trend, trendPerSecond } = context
  if (consumeRate === null || produceRate === null) return undefined
  const lag = describeLag(context)
  // `totals` is the recent history of the group's total lag.
  const totals = context.totals ?? []
  const isConsumingSlower = isClearlyFaster(produceRate, consumeRate)
  // For example, "It consumes 40 of 100 records/s".
  const slowerText = `It consumes ${formatRate(consumeRate).replace('/s', '')} of ${formatRecordRate(produceRate)}, with a lag of ${lag}.`
  const sameRateText = `It consumes only as fast as records arrive, ${formatRecordRate(consumeRate)}, with a lag of ${lag}.`
  switch (trend) {
    case 'growing':
      return {
        sentence: `${name} is falling behind.`,
        evidence: isConsumingSlower ? slowerText : `Its lag of ${lag} is growing by ${formatSlowRate(trendPerSecond ?? 0)}.`,
      }
    case 'steady':
      if (isWorkingOffBurst(totals, consumeRate, produceRate)) return undefined
      return { sentence: `${name} is not catching up.`, evidence: sameRateText }
    case 'unknown':
      if (mayBeCatchingUp(totals, consumeRate, produceRate)) return undefined
      return { sentence: `${name} is not catching up.`, evidence: isConsumingSlower ? slowerText : sameRateText }
    case 'caught-up':
    case 'keeping-up':
    case 'shrinking':
      return undefined
  }
}

const describeLoad = (load: Load | undefined, records: string): string | undefined =>
  load && `It receives ${percent(load.share)} of ${records}${load.isHigh ? '' : ', so the load does not explain its lag'}.`

function findSlowMember(context: GroupDiagnosisContext, mostLagging: PartitionState): Slowness | undefined {
  const { members, name, partitions, waitingRecords } = context
  const slowMember = members.find(it => hasMostOfLag(sumWaitingRecords(it.partitions) / waitingRecords, members.length))
  if (slowMember === undefined) return undefined
  const isCausedByOnePartition = mostLagging.waitingRecords >= sumWaitingRecords(slowMember.partitions) * dominantPartitionShare
  if (isCausedByOnePartition) return undefined
  const laggingPartitionCount = slowMember.partitions.filter(it => it.waitingRecords > 0).length
  const load = measureLoad(context, slowMember.partitions, partitions, members.filter(it => it.partitions.length > 0).length)
  const measuredCure = load?.isHigh
    ? 'Add members, or spread the busy partitions more evenly over them.'
    : 'This member is slower than the others. Check its host, and what its records take to process.'
  return {
    sentence: `${slowMember.name} has most of the lag of ${name}.`,
    evidence: joinSentences(
      `It has ${percent(sumWaitingRecords(slowMember.partitions) / waitingRecords)} of the lag, on ${plural(laggingPartitionCount, 'partition')}.`,
      describeLoad(load, 'the records'),
    ),
    cure: load === undefined ? 'Either this member is slower than the others, or its partitions get more records.' : measuredCure,
    members: [slowMember],
  }
}

function findHotPartition(context: GroupDiagnosisContext, mostLagging: PartitionState): Slowness | undefined {
  const { detail, name, partitions, members, waitingRecords } = context
  if (!hasMostOfLag(mostLagging.waitingRecords / waitingRecords, partitions.length)) return undefined
  const names = consumerNames(detail, mostLagging)
  const consumedBy = names.length === 1 ? `, and ${names[0]} consumes it` : `, and ${plural(names.length, 'member')} consume it`
  // Keys spread records only within a topic, and the group's idle topics would make any partition look busy.
  const siblings = partitions.filter(it => it.topic === mostLagging.topic)
  const hasSiblings = siblings.length > 1
  const peers = hasSiblings ? siblings : partitions
  const load = measureLoad(context, [mostLagging], peers, peers.length)
  return {
    sentence: `${mostLagging.name} has most of the lag of ${name}.`,
    evidence: joinSentences(
      `It has ${percent(mostLagging.waitingRecords / waitingRecords)} of the lag${names.length === 0 ? '' : consumedBy}.`,
      describeLoad(load, peers.length < partitions.length ? `the records of ${mostLagging.topic}` : 'the records'),
    ),
    cure: choosePartitionCure(load, hasSiblings),
    members: members.filter(it => it.member.memberId === mostLagging.memberId),
    ...(load?.isHigh && hasSiblings && { hotPartition: toPartitionPosition(mostLagging) }),
  }
}

function choosePartitionCure(load: Load | undefined, hasSiblings: boolean): string {
  if (load === undefined) return 'Either a few keys have most of the records, or its records take longer.'
  if (!load.isHigh) return 'Its records take longer to process, or its member is slower or busier than the others.'
  return hasSiblings
    ? 'Check its top keys, and choose a key that spreads the records more evenly.'
    : 'Add partitions to its topic, so that several members can share the records.'
}
