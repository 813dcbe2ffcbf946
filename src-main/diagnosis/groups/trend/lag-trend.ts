// Names the trend of a group's lag, from the samples of its total lag: caught-up, keeping-up, growing, shrinking, steady or unknown.
// Example: a lag of 400 records that are at most 3 s old is `keeping-up`, because they are only awaiting the next commit. If they
// are a minute old and each commit leaves more lag than the previous one, it is `growing`.
// `totals` are those samples, oldest first. `points` are the totals whose lag is exact, each with its change since the previous point.
// A lag has a size in records, and an age (`lagMs`), which is that of the oldest unconsumed record.
import { secondsToCatchUp, type LagTrend } from '../../../contract/lag.ts'
import type { GroupDiagnosis } from '../../../contract/views/findings.ts'
import type { GroupSummary, DiagnosedGroupSummary } from '../../../contract/views/groups.ts'
import type { GroupLagTracker } from '../../../sampling/groups/group-lag.ts'
import { findLowestPossibleChange, growsThroughout, type LagChange, measureLagChange } from './lag-change.ts'
import { assumedCommitIntervalMs, computeDurationMs, type LagPoint, type LagTotal, toLagPoints } from './lag-points.ts'

/** Most clients commit every 5 s, so younger records are merely awaiting the next commit. */
const normalLagMs = 5_500
/** Rates within this factor count as equal. */
const sameRateFactor = 1.05

/** The one judgement that a group's headline, arrow, rate and time to catch up are derived from. */
export interface TrendVerdict {
  readonly trend: LagTrend
  /** Positive if the trend is `growing`, negative if it is `shrinking`, null if it is `unknown`, and otherwise 0. */
  readonly trendPerSecond: number | null
}

/** What the diagnosis of the group's members and commits can add to the totals. */
interface TrendClues {
  /** The group's commits are on schedule, and each one covers the records that were waiting. */
  readonly isKeepingUp?: boolean
  /** The group has no consumer, or one of its commits is overdue. */
  readonly hasStopped?: boolean
  /** Records per second, from commit to commit. */
  readonly consumeRate?: number | null
  readonly produceRate?: number | null
}

type CurrentLag = Pick<GroupSummary, 'lag' | 'lagMs'>

const unknownTrend: TrendVerdict = { trend: 'unknown', trendPerSecond: null }

/** Whether even the oldest unconsumed record is young. */
export const isAwaitingCommit = ({ lagMs }: Pick<GroupSummary, 'lagMs'>): boolean => lagMs !== null && lagMs < normalLagMs

export const isClearlyFaster = (rate: number, other: number): boolean => rate > other * sameRateFactor

export function judgeTrend(group: CurrentLag, totals: readonly LagTotal[], clues: TrendClues = {}): TrendVerdict {
  // A lag that is only a lower bound has no trend, because the missing partitions may have the opposite one.
  if (group.lag.kind !== 'exact') return unknownTrend
  if (group.lag.records === 0) return { trend: 'caught-up', trendPerSecond: 0 }
  const points = toLagPoints(totals)
  if (clues.isKeepingUp === true || isAwaitingCommit(group)) return judgeNormalLag(points)

  const hasSamples = totals.length > 0
  const isTooEarlyToTell = clues.hasStopped !== true && hasSamples && mayAllLieBetweenCommits(points)
  if (isTooEarlyToTell) return unknownTrend

  // Rates are imprecise, so they are used only if there are no samples, or if the group is consuming nothing at all.
  const consumesNothing = clues.hasStopped === true && clues.consumeRate === 0
  const canUseRates = !hasSamples || consumesNothing
  const growthPerSecond = measureLagChange(points) ?? (canUseRates ? estimateGrowthFromRates(clues) : null)
  return growthPerSecond === null ? unknownTrend : { trend: nameTrend(growthPerSecond), trendPerSecond: growthPerSecond }
}

/** A lag that is only awaiting the next commit counts as keeping up, unless it has been creeping up during all samples. */
function judgeNormalLag(points: readonly LagPoint[]): TrendVerdict {
  const growthPerSecond = growsThroughout(points) ? measureLagChange(points) : null
  const isGrowing = growthPerSecond !== null && growthPerSecond > 0
  return isGrowing ? { trend: 'growing', trendPerSecond: growthPerSecond } : { trend: 'keeping-up', trendPerSecond: 0 }
}

function nameTrend(perSecond: number): LagTrend {
  if (perSecond > 0) return 'growing'
  return perSecond < 0 ? 'shrinking' : 'steady'
}

/** Even a healthy lag rises between two commits, so samples from within one commit interval show no trend. */
function mayAllLieBetweenCommits(points: readonly LagPoint[]): boolean {
  const hasCommit = points.some(it => it.lagDelta < 0 || (it.total.committedPerSecond ?? 0) > 0)
  return !hasCommit && computeDurationMs(points) < assumedCommitIntervalMs
}

/**
 * Estimates the growth of the lag as the produce rate minus the consume rate. This is imprecise, because the measured consume rate
 * depends on where in the commit interval each sample fell. Similar rates give null, since the lag may still be growing slowly.
 */
function estimateGrowthFromRates({ consumeRate = null, produceRate = null }: TrendClues): LagChange {
  if (consumeRate === null || produceRate === null) return null
  const areDifferent = isClearlyFaster(consumeRate, produceRate) || isClearlyFaster(produceRate, consumeRate)
  return areDifferent ? produceRate - consumeRate : null
}

/**
 * Whether a group whose trend is unknown may be catching up. A consume rate above the produce rate is not enough, because it varies
 * with the timing of the samples. The samples of the lag must also be consistent with a falling lag.
 */
export function mayBeCatchingUp(totals: readonly LagTotal[], consumeRate: number, produceRate: number): boolean {
  if (isWorkingOffBurst(totals, consumeRate, produceRate)) return true
  if (!isClearlyFaster(consumeRate, produceRate)) return false
  // If the samples allow the lag to be falling by up to 20 records/s while 100 are produced, the group consumes at most 120.
  const fastestPossibleDecline = -findLowestPossibleChange(toLagPoints(totals))
  const highestPossibleConsumeRate = produceRate + fastestPossibleDecline
  return isClearlyFaster(highestPossibleConsumeRate, produceRate)
}

/** The usual produce rate is the median of this many samples. A burst affects at most two of them, so it doesn't raise the median. */
const medianSamples = 5

/**
 * Whether the produce rate exceeds the consume rate only because its average still includes a past burst. That is assumed if the group
 * is consuming more than twice as fast as records usually arrive.
 */
export function isWorkingOffBurst(totals: readonly LagTotal[], consumeRate: number, produceRate: number): boolean {
  const rates = totals.slice(-medianSamples).flatMap(it => it.appendedPerSecond ?? [])
  const usualProduceRate = rates.sort((one, other) => one - other)[Math.floor(medianSamples / 2)]
  if (usualProduceRate === undefined || rates.length < medianSamples) return false
  return isClearlyFaster(produceRate, consumeRate) && consumeRate > 2 * usualProduceRate
}

/** A tracker keeps the samples of one group's lag. */
type TotalsSource = Pick<GroupLagTracker, 'jumps' | 'latest' | 'listTotals'>

/** Returns the totals since the group's offsets were last reset, because a reset would pass for a commit or a burst. */
export function listTrendTotals(tracker: TotalsSource | undefined): readonly LagTotal[] {
  const totals = tracker?.listTotals() ?? []
  // A jump is a change of the offsets that was not consumption. It counts as a reset unless it was caused by deleting records.
  const lastReset = tracker?.jumps.findLast(it => it.cause !== 'deletion')
  // This is the time of the first sample after the reset.
  const resetMs = lastReset?.toMs
  if (resetMs === undefined) return totals
  const lastIndexBeforeReset = totals.findLastIndex(it => it.atMs < resetMs)
  // A reset that is later than all totals is ignored: the system clock has been set back since it was made.
  const isResetWithinTotals = lastIndexBeforeReset !== -1 && lastIndexBeforeReset !== totals.length - 1
  return isResetWithinTotals ? totals.slice(lastIndexBeforeReset + 1) : totals
}

type ListedTrend = Pick<DiagnosedGroupSummary, 'trend' | 'trendPerSecond' | 'secondsToCatchUp'>

/** A cache, because thousands of groups are listed every few seconds, but most are sampled less often. */
const verdictsBySample = new WeakMap<LagTotal, TrendVerdict>()

/** The trend for the list of groups: that of the group's diagnosis, or else that of its latest sample. */
export function toListedTrend(
  group: CurrentLag,
  diagnosis: GroupDiagnosis | undefined,
  tracker: TotalsSource | undefined,
): ListedTrend {
  const { trend, trendPerSecond = null } = diagnosis ?? judgeLatestSample(tracker)
  const hasStoppedPartition = diagnosis !== undefined && diagnosis.standing.length + diagnosis.held.length > 0
  return { trend, trendPerSecond, secondsToCatchUp: hasStoppedPartition ? null : secondsToCatchUp(group.lag, trendPerSecond) }
}

export function judgeLatestSample(tracker: TotalsSource | undefined): TrendVerdict {
  const latest = tracker?.latest
  if (latest === undefined) return unknownTrend
  const cached = verdictsBySample.get(latest)
  if (cached !== undefined) return cached
  const verdict = judgeTrend(latest, listTrendTotals(tracker))
  verdictsBySample.set(latest, verdict)
  return verdict
}
