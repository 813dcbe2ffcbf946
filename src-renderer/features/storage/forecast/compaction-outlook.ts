// Explains when the log cleaner will next compact a replica. Clean bytes have been compacted before, and dirty bytes have not. A pass is
// due once the dirty share of both reaches min.cleanable.dirty.ratio (`dirtyRatioMin`).
import type { CompactionOutlook, ReplicaForecast, SegmentForecast } from '../../../../src-main/contract/views/forecast.ts'
import { formatBytes, formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { texts } from './texts.ts'

/** The parts of a bar, from left to right: the clean, the dirty and the not yet compactable fraction of a replica. They add up to 1. */
interface GaugeShares {
  readonly clean: number
  readonly dirty: number
  readonly waiting: number
  /** The position of a mark on the bar, from 0 to 1. A compaction pass is due once the dirty part starts to the left of it. */
  readonly limit: number
}

export function computeGaugeShares({ cleanBytes, dirtyBytes, dirtyRatioMin }: CompactionOutlook, sizeBytes: number): GaugeShares {
  const compactableBytes = cleanBytes + dirtyBytes
  const totalBytes = Math.max(1, sizeBytes, compactableBytes)
  return {
    clean: cleanBytes / totalBytes,
    dirty: dirtyBytes / totalBytes,
    waiting: 1 - compactableBytes / totalBytes,
    limit: ((1 - dirtyRatioMin) * compactableBytes) / totalBytes,
  }
}

/** Returns how many more bytes in sealed segments would trigger a pass, or null if one is already due or no amount would. */
export function bytesUntilDue({ cleanBytes, dirtyBytes, dirtyRatioMin, isDue }: CompactionOutlook): number | null {
  if (isDue || dirtyRatioMin >= 1) return null
  // This solves dirty / (clean + dirty) = dirtyRatioMin for dirty.
  const dirtyBytesWhenDue = (dirtyRatioMin * cleanBytes) / (1 - dirtyRatioMin)
  return Math.max(0, Math.ceil(dirtyBytesWhenDue - dirtyBytes))
}

const compactionTexts = texts.compaction

/** Describes when the next compaction pass runs, and why. Empty if the topic is not compacted. */
export function describeNextPass(
  { compaction, segments }: Pick<ReplicaForecast, 'compaction' | 'segments'>,
  asOfMs: number,
  cleanerEveryMs: number | null,
): string {
  if (compaction === null) return ''
  const blockers = describeCompactionBlockers(segments, asOfMs)
  if (compaction.dirtyBytes === 0) {
    if (blockers !== null) return `${compactionTexts.nothingYet} ${blockers}`
    return compaction.cleanBytes > 0 ? compactionTexts.nothingDirty : compactionTexts.neverCompacted
  }
  return [describeDueTime(compaction, asOfMs, cleanerEveryMs), blockers].filter(text => text !== null).join(' ')
}

function describeDueTime(outlook: CompactionOutlook, asOfMs: number, cleanerEveryMs: number | null): string {
  const ratio = compactionTexts.ratio(outlook.dirtyRatio, outlook.dirtyRatioMin)
  if (outlook.isDue) return `${ratio} ${compactionTexts.due(cleanerEveryMs === null ? null : formatDuration(cleanerEveryMs))}`
  const missingBytes = bytesUntilDue(outlook)
  const timeUntilDue = outlook.dueMs === null ? null : formatDuration(Math.max(0, outlook.dueMs - asOfMs))
  return `${ratio} ${compactionTexts.later(missingBytes === null ? null : formatBytes(missingBytes), timeUntilDue)}`
}

/** Describes what prevents sealed segments from being compacted, or returns null if nothing does. */
export function describeCompactionBlockers(segments: readonly SegmentForecast[], asOfMs: number): string | null {
  // `young` segments are within min.compaction.lag.ms. `open` ones are waiting for a transaction to end, or for other replicas.
  const young = segments.filter(it => it.compaction === 'young')
  const open = segments.filter(it => it.compaction === 'open')
  const reasons: string[] = []
  if (young.length > 0) {
    const firstCleanableMs = young[0]?.cleanableMs ?? asOfMs
    reasons.push(compactionTexts.young(young.length, formatDuration(Math.max(0, firstCleanableMs - asOfMs))))
  }
  if (open.length > 0) reasons.push(compactionTexts.open(open.length))
  return reasons.length === 0 ? null : reasons.join(' ')
}
