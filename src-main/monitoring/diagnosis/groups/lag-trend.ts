import type { GroupDiagnosis } from '../../../contract/views/findings.ts'
import type { GroupList, GroupSummary, LagTrend } from '../../../contract/views/groups.ts'

/** Most clients commit every 5 s, so younger records are merely awaiting the next commit. */
const normalLagMs = 5_500
/** Lag counts as steady if it changes by fewer records per second than this, or by less than `steadyShare` of its size. */
const steadyPerSecond = 0.5
const steadyShare = 0.0002

export const isAwaitingCommit = ({ lagMs }: Pick<GroupSummary, 'lagMs'>): boolean => lagMs !== null && lagMs < normalLagMs

type ListedTrend = Pick<GroupList['groups'][number], 'trend' | 'trendPerSecond'>

/** The trend of a group's diagnosis. Without one it is not guessed from the raw growth, which is positive between any two commits. */
export function toListedTrend(group: Pick<GroupSummary, 'lag' | 'lagMs'>, diagnosis: GroupDiagnosis | undefined): ListedTrend {
  if (diagnosis === undefined) return { trend: judgeTrend(group, null), trendPerSecond: null }
  const { trend, readPerSecond: consumed, writtenPerSecond: produced } = diagnosis
  return { trend, trendPerSecond: consumed === null || produced === null ? null : produced - consumed }
}

/** A lower bound has no trend, because the missing partitions may be doing the opposite. */
export function judgeTrend(group: Pick<GroupSummary, 'lag' | 'lagMs'>, growthPerSecond: number | null): LagTrend {
  const { lag } = group
  if (lag.kind !== 'exact') return 'unknown'
  if (lag.records === 0) return 'caught-up'
  if (isAwaitingCommit(group)) return 'keeping-up'
  if (growthPerSecond === null) return 'unknown'
  if (Math.abs(growthPerSecond) < Math.max(steadyPerSecond, lag.records * steadyShare)) return 'steady'
  return growthPerSecond > 0 ? 'growing' : 'shrinking'
}
