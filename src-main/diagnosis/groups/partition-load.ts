// Measures how the produced records are spread over a group's partitions, since its oldest waiting record arrived.
import { knownLagMs, type TimeLag } from '../../contract/lag.ts'
import { liveHistoryMs } from '../../contract/limits.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import type { PartitionState } from './partition-state.ts'

export interface Load {
  /** Between 0 and 1. */
  readonly share: number
  /** Whether that is clearly more than a fair share. */
  readonly isHigh: boolean
}

const windowMinMs = 30_000
const measuredMinMs = 10_000
/** Up to this multiple of a fair share, the load counts as even. */
const evenFactorMax = 1.25
/** With fewer records in a fair share, chance could hide an uneven load. */
const fairRecordsMin = 20
const deviationsMin = 4

export const findLoadStartMs = (timeLag: TimeLag, nowMs: number): number =>
  nowMs - Math.min(liveHistoryMs, Math.max(windowMinMs, knownLagMs(timeLag) ?? 0))

/** The load of `own` among `all`, which `sharerCount` partitions or members share. Undefined if too little has been measured. */
export function measureLoad(
  { detail, findEarlierEnd, nowMs }: GroupDiagnosisContext,
  own: readonly PartitionState[],
  all: readonly PartitionState[],
  sharerCount: number,
): Load | undefined {
  const startMs = findLoadStartMs(detail.summary, nowMs)
  const ownSet = new Set(own)
  let ownRate = 0
  let totalRate = 0
  let measuredMs = Infinity
  for (const partition of all) {
    const earlier = findEarlierEnd?.(partition, startMs)
    if (earlier === undefined || partition.endOffset === null || nowMs - earlier.atMs < measuredMinMs) return undefined
    // Rates, because the histories of several topics can begin at different times.
    const rate = Math.max(0, partition.endOffset - earlier.offset) / (nowMs - earlier.atMs)
    measuredMs = Math.min(measuredMs, nowMs - earlier.atMs)
    totalRate += rate
    if (ownSet.has(partition)) ownRate += rate
  }
  const records = ownRate * measuredMs
  const fairRecords = (totalRate * measuredMs) / sharerCount
  const isHigh = records > fairRecords * evenFactorMax
  const isCertain = isHigh
    ? records >= fairRecordsMin && records - fairRecords >= deviationsMin * Math.sqrt(fairRecords)
    : fairRecords >= fairRecordsMin
  return isCertain ? { share: ownRate / totalRate, isHigh } : undefined
}
