// Names the trend of a group's lag: caught-up, keeping-up, growing, shrinking, steady or unknown. `totals` are the samples of the
// group's total lag, oldest first. `lagMs` is the age of the oldest unconsumed record.
// Example: a lag of 400 records that are at most 3 s old is `keeping-up`, because they are only awaiting the next commit. If they
// are a minute old and each commit leaves more lag than the previous one, it is `growing`.
import { oncePer } from '../../../base/once.ts'
import { secondsToCatchUp, type LagTrend } from '../../../contract/lag.ts'
import type { GroupDiagnosis } from '../../../contract/views/findings.ts'
import type { GroupSummary, ListedGroup } from '../../../contract/views/groups.ts'
import type { GroupLagTracker } from '../../../sampling/groups/group-lag.ts'
import { findLowestPossibleChange, growsThroughout, type LagChange, measureLagChange } from './lag-change.ts'
import { assumedCommitIntervalMs, computeSpanMs, type LagPoint, type LagTotal, toLagPoints } from './lag-points.ts'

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

/** What a diagnosis knows besides the totals. */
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

export const isAwaitingCommit = ({ lagMs }: Pick<GroupSummary, 'lagMs'>): boolean => lagMs !== null && lagMs < normalLagMs

export const isClearlyFaster = (rate: number, other: number): boolean => rate > other * sameRateFactor

/**
 * A lag that is only a lower bound has no trend, because the missing partitions may have the opposite one. `change` is the growth of
 * the lag in records per second, or null if it cannot be measured.
 */
export function judgeTrend(group: CurrentLag, totals: readonly LagTotal[], clues: TrendClues = {}): TrendVerdict {
  if (group.lag.kind !== 'exact') return unknownTrend
  if (group.lag.records === 0) return { trend: 'caught-up', trendPerSecond: 0 }
  const points = toLagPoints(totals)
  if (clues.isKeepingUp === true || isAwaitingCommit(group)) {
    const change = growsThroughout(points) ? (measureLagChange(points) ?? 0) : 0
    return change > 0 ? { trend: 'growing', trendPerSecond: change } : { trend: 'keeping-up', trendPerSecond: 0 }
  }
  const isTooEarlyToTell = clues.hasStopped !== true && totals.length > 0 && mayCommitSoon(points)
  if (isTooEarlyToTell) return unknownTrend
  // Rates are imprecise, so they are used only if there are no samples, or if the group is consuming nothing at all.
  const canUseRates = totals.length === 0 || (clues.hasStopped === true && clues.consumeRate === 0)
  const change = measureLagChange(points) ?? (canUseRates ? compareRates(clues) : null)
  if (change === null) return unknownTrend
  return { trend: nameTrend(change), trendPerSecond: change }
}

function nameTrend(perSecond: number): LagTrend {
  if (perSecond > 0) return 'growing'
  return perSecond < 0 ? 'shrinking' : 'steady'
}

/** Whether the samples may all lie between two commits, where even a healthy lag rises. */
function mayCommitSoon(points: readonly LagPoint[]): boolean {
  const hasCommit = points.some(it => it.lagDelta < 0 || (it.total.committedPerSecond ?? 0) > 0)
  return !hasCommit && computeSpanMs(points) < assumedCommitIntervalMs
}

/**
 * A last resort, because the consume rate of a group that is committing depends on where in the commit interval each sample fell.
 * Equal rates never prove a steady lag, which may be growing slowly.
 */
function compareRates({ consumeRate = null, produceRate = null }: TrendClues): LagChange {
  if (consumeRate === null || produceRate === null) return null
  const areDifferent = isClearlyFaster(consumeRate, produceRate) || isClearlyFaster(produceRate, consumeRate)
  return areDifferent ? produceRate - consumeRate : null
}

/**
 * Whether a group whose trend is unknown may be catching up. Its consume rate varies with the timing of the samples, so a higher
 * one counts only if the samples of the lag allow such a decline.
 */
export function mayBeCatchingUp(totals: readonly LagTotal[], consumeRate: number, produceRate: number): boolean {
  if (isWorkingOffBurst(totals, consumeRate, produceRate)) return true
  if (!isClearlyFaster(consumeRate, produceRate)) return false
  const highestPossibleConsumeRate = produceRate - findLowestPossibleChange(toLagPoints(totals))
  return isClearlyFaster(highestPossibleConsumeRate, produceRate)
}

/** The usual produce rate is the median of this many samples. A burst raises the rate of at most two, so it doesn't move that. */
const medianSamples = 5

/** Whether the produce rate only exceeds the consume rate because it still includes a burst. */
export function isWorkingOffBurst(totals: readonly LagTotal[], consumeRate: number, produceRate: number): boolean {
  const rates = totals.slice(-medianSamples).flatMap(it => it.appendedPerSecond ?? [])
  const usualProduceRate = rates.sort((one, other) => one - other)[Math.floor(medianSamples / 2)]
  if (usualProduceRate === undefined || rates.length < medianSamples) return false
  return isClearlyFaster(produceRate, consumeRate) && consumeRate > 2 * usualProduceRate
}

type TotalsSource = Pick<GroupLagTracker, 'jumps' | 'latest' | 'listTotals'>

/** Returns the totals since the group's offsets were last reset, because a reset would pass for a commit or a burst. */
export function listTrendTotals(tracker: TotalsSource | undefined): readonly LagTotal[] {
  const totals = tracker?.listTotals() ?? []
  const resetMs = tracker?.jumps.findLast(it => it.cause !== 'deletion')?.toMs
  if (resetMs === undefined) return totals
  const lastIndexBeforeReset = totals.findLastIndex(it => it.atMs < resetMs)
  // A reset that is later than all totals was made before the clock went back, so it is ignored.
  const isResetWithinTotals = lastIndexBeforeReset !== -1 && lastIndexBeforeReset !== totals.length - 1
  return isResetWithinTotals ? totals.slice(lastIndexBeforeReset + 1) : totals
}

type ListedTrend = Pick<ListedGroup, 'trend' | 'trendPerSecond' | 'secondsToCatchUp'>

/** Returns the mutable cache entry of a sample. Thousands of groups are listed every few seconds, but most are sampled less often. */
const getCachedVerdict = oncePer((_sample: LagTotal): { verdict?: TrendVerdict } => ({}))

/** The trend for the list of groups: that of the group's diagnosis, or else that of its latest sample. */
export function toListedTrend(
  group: CurrentLag,
  diagnosis: GroupDiagnosis | undefined,
  tracker: TotalsSource | undefined,
): ListedTrend {
  const { trend, trendPerSecond = null } = diagnosis ?? judgeLatestSample(tracker)
  return { trend, trendPerSecond, secondsToCatchUp: secondsToCatchUp(group.lag, trendPerSecond) }
}

export function judgeLatestSample(tracker: TotalsSource | undefined): TrendVerdict {
  const latest = tracker?.latest
  if (latest === undefined) return unknownTrend
  const cache = getCachedVerdict(latest)
  cache.verdict ??= judgeTrend(latest, listTrendTotals(tracker))
  return cache.verdict
}
