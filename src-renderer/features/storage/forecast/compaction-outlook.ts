import type { CompactionOutlook, ReplicaForecast, SegmentForecast } from '../../../../src-main/contract/views/forecast.ts'
import { formatBytes, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { texts } from './texts.ts'

/** The fractions of a replica that are clean, dirty, or not yet eligible for compaction. They add up to 1. */
interface GaugeShares {
  readonly clean: number
  readonly dirty: number
  readonly waiting: number
  /** A compaction pass is due once the dirty part starts to the left of this. */
  readonly limit: number
}

export function computeGaugeShares({ cleanBytes, dirtyBytes, dirtyRatioMin }: CompactionOutlook, sizeBytes: number): GaugeShares {
  const compactable = cleanBytes + dirtyBytes
  const all = Math.max(1, sizeBytes, compactable)
  return {
    clean: cleanBytes / all,
    dirty: dirtyBytes / all,
    waiting: 1 - compactable / all,
    limit: ((1 - dirtyRatioMin) * compactable) / all,
  }
}

/** Returns how many more bytes in sealed segments would trigger a pass, or null if one is already due or no amount would. */
export function bytesUntilDue({ cleanBytes, dirtyBytes, dirtyRatioMin, isDue }: CompactionOutlook): number | null {
  if (isDue || dirtyRatioMin >= 1) return null
  return Math.max(0, Math.ceil((dirtyRatioMin * cleanBytes) / (1 - dirtyRatioMin) - dirtyBytes))
}

const compactionTexts = texts.compaction

/** Describes when the next compaction pass runs, and why. Empty if the topic is not compacted. */
export function describeNextPass(
  { compaction, segments }: Pick<ReplicaForecast, 'compaction' | 'segments'>,
  asOfMs: number,
  cleanerEveryMs: number | null,
): string {
  if (compaction === null) return ''
  const held = describeCompactionBlockers(segments, asOfMs)
  if (compaction.dirtyBytes === 0) {
    if (held !== null) return `${compactionTexts.nothingYet} ${held}`
    return compaction.cleanBytes > 0 ? compactionTexts.nothingDirty : compactionTexts.neverCompacted
  }
  return [describeDueTime(compaction, asOfMs, cleanerEveryMs), held].filter(text => text !== null).join(' ')
}

function describeDueTime(outlook: CompactionOutlook, asOfMs: number, cleanerEveryMs: number | null): string {
  const ratio = compactionTexts.ratio(outlook.dirtyRatio, outlook.dirtyRatioMin)
  if (outlook.isDue) return `${ratio} ${compactionTexts.due(cleanerEveryMs === null ? null : formatDuration(cleanerEveryMs))}`
  const missing = bytesUntilDue(outlook)
  const latest = outlook.dueMs === null ? null : formatDuration(Math.max(0, outlook.dueMs - asOfMs))
  return `${ratio} ${compactionTexts.later(missing === null ? null : formatBytes(missing), latest)}`
}

/** Describes what prevents sealed segments from being compacted, or returns null if nothing does. */
export function describeCompactionBlockers(segments: readonly SegmentForecast[], asOfMs: number): string | null {
  const young = segments.filter(it => it.compaction === 'young')
  const open = segments.filter(it => it.compaction === 'open')
  const reasons = [
    ...(young.length === 0
      ? []
      : [compactionTexts.young(young.length, formatDuration(Math.max(0, (young[0]?.cleanableMs ?? asOfMs) - asOfMs)))]),
    ...(open.length === 0 ? [] : [compactionTexts.open(open.length)]),
  ]
  return reasons.length === 0 ? null : reasons.join(' ')
}
