// Predicts when the log cleaner will next compact a replica if no more records arrive, and which segments it will include.
// `decideCompaction` is the broker's own rule. For a log at a given time, it says whether a compaction is due, and which offsets it would
// cover: those from `firstDirtyOffset`, where the last compaction ended, up to `firstUncleanableOffset`.
import { type CleanableLog, decideCompaction } from '../../../broker-core/broker/storage/compaction/cleanable.ts'
import type { LogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import type { CompactionOutlook, SegmentForecast } from '../../contract/views/forecast.ts'
import type { ReplicaLog } from './stored-replica.ts'

/** Combines a log with the settings that the cleaner's decision depends on. */
export const toCleanableLog = (log: ReplicaLog, config: LogConfig): CleanableLog => ({
  ...log,
  minCompactionLagMs: config.minCompactionLagMs,
  maxCompactionLagMs: config.maxCompactionLagMs,
  minCleanableDirtyRatio: config.minCleanableDirtyRatio,
})

/** Determines whether a compaction is due, and if not, when it will be. */
export function forecastNextCompaction(log: CleanableLog, nowMs: number): CompactionOutlook {
  const { firstUncleanableOffset, ...cleanerDecision } = decideCompaction(log, nowMs)
  return {
    ...cleanerDecision,
    dirtyRatioMin: log.minCleanableDirtyRatio,
    endOffset: firstUncleanableOffset,
    dueMs: cleanerDecision.isDue ? nowMs : findNextDueMs(log, nowMs),
  }
}

/**
 * Returns when compaction becomes due without new records, or null if it never does. The cleaner's decision can only change when a segment
 * reaches min.compaction.lag.ms or exceeds max.compaction.lag.ms. Once compaction is due it stays due, which allows a binary search.
 */
function findNextDueMs(log: CleanableLog, nowMs: number): number | null {
  const { segments, minCompactionLagMs, maxCompactionLagMs } = log
  const candidateTimes = [
    ...(minCompactionLagMs > 0 ? segments.map(segment => Math.ceil(segment.newestMs + minCompactionLagMs)) : []),
    ...(isLimited(maxCompactionLagMs) ? segments.map(segment => segment.firstBatchTimestampMs + maxCompactionLagMs + 1) : []),
  ]
    .filter(time => time > nowMs && isLimited(time))
    .sort((a, b) => a - b)
  let low = 0
  let high = candidateTimes.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (decideCompaction(log, candidateTimes[middle] as number).isDue) high = middle
    else low = middle + 1
  }
  return candidateTimes[low] ?? null
}

/** False for the largest value, which in Kafka means that there is no limit. */
const isLimited = (ms: number): boolean => ms < Number.MAX_SAFE_INTEGER

export const hasMaxCompactionLag = (config: LogConfig): boolean => isLimited(config.maxCompactionLagMs)

type SegmentOutlook = Pick<SegmentForecast, 'compaction' | 'cleanableMs'>

/**
 * Classifies each segment. A `clean` one has been compacted, and a `dirty` one will be compacted next. The others have to wait:
 * - `active` waits until it rolls.
 * - `open` waits for a transaction to end, or for replication.
 * - `young` waits for min.compaction.lag.ms, until `cleanableMs`.
 */
export function forecastSegmentCompactions(log: CleanableLog, nowMs: number): SegmentOutlook[] {
  const current = decideCompaction(log, nowMs)
  // A segment that cannot be cleaned even without the minimum lag is `open`, not `young`.
  const withoutLag = decideCompaction({ ...log, minCompactionLagMs: 0 }, nowMs)
  let latestCleanableMs = 0
  return log.segments.map((segment, index): SegmentOutlook => {
    const next = log.segments[index + 1]
    const isActive = next === undefined
    const withState = (compaction: SegmentOutlook['compaction']) => ({ compaction, cleanableMs: null })
    if (!isActive && next.baseOffset <= current.firstDirtyOffset) return withState('clean')
    if (segment.baseOffset < current.firstUncleanableOffset) return withState('dirty')
    if (isActive) return withState('active')
    if (segment.baseOffset >= withoutLag.firstUncleanableOffset) return withState('open')
    // Compaction stops at the first young segment, so a segment also waits for all young segments before it.
    latestCleanableMs = Math.max(latestCleanableMs, Math.ceil(segment.newestMs + log.minCompactionLagMs))
    return { compaction: 'young', cleanableMs: latestCleanableMs }
  })
}
