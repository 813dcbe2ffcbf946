import type { LogConfig } from '../log-config.ts'
import type { Segment } from './segment.ts'

/** Whether the active segment must be rolled before this batch is appended (PROD-12). */
export function mustRoll(
  active: Segment,
  batch: { readonly sizeBytes: number; readonly timestampMs: number; readonly lastOffset: number },
  config: LogConfig,
  nowMs: number,
): boolean {
  // The indexes store offsets relative to the base offset, so an offset that is too far from it rolls even an empty segment.
  if (!active.canHold(batch.lastOffset)) return true
  if (active.sizeBytes === 0) return false
  if (active.sizeBytes + batch.sizeBytes > config.segmentBytes) return true
  if (active.isIndexFull(config.segmentIndexBytes)) return true
  // The age is measured by the timestamps of the batches. If the first batch has none (-1), the broker's clock is used.
  const firstTimestampMs = active.firstBatchTimestampMs() ?? -1
  const ageMs = firstTimestampMs >= 0 ? batch.timestampMs - firstTimestampMs : nowMs - active.createdAtMs
  return ageMs > rollAgeMs(config) - active.rollJitterMs
}

/** In compacted topics an active segment must not delay compaction for longer than `max.compaction.lag.ms`. */
export const rollAgeMs = (config: LogConfig): number =>
  config.compact ? Math.min(config.segmentMs, config.maxCompactionLagMs) : config.segmentMs
