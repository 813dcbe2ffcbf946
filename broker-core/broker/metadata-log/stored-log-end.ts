// Inspects the files of a KRaft metadata log (snapshots and segments) without starting a node on them.

import type { Disk, ReadableDisk } from '../../kafka/env/disk.ts'
import { readWhole } from '../../kafka/env/whole-file.ts'
import { baseOffsetsIn, parseCheckpointFileName, segmentFileName } from '../../kafka/model/file-names.ts'
import { batchLastOffset, batchLeaderEpoch } from '../../kafka/records/batch-header.ts'
import { batchStarts } from '../../kafka/records/batch-iterator.ts'
import type { OffsetAndEpoch } from '../consensus/ports.ts'

/**
 * Returns where the metadata log in `directory` ends, without opening or changing it. Returns undefined if the log is gone, or if
 * there is a gap between the latest snapshot and the last segment.
 */
export function findStoredLogEnd(directory: string, disk: ReadableDisk): OffsetAndEpoch | undefined {
  const names = disk.exists(directory) ? disk.list(directory) : []
  const snapshots = names.flatMap(name => parseCheckpointFileName(name) ?? [])
  const latestSnapshot = snapshots.toSorted((a, b) => b.endOffset - a.endOffset)[0]
  const baseOffsets = baseOffsetsIn(names, '.log')
  if (baseOffsets.length === 0) {
    // A freshly formatted node has only a snapshot. A node that has ever run also has `quorum-state`, and must have a segment.
    const isLogLost = names.includes('quorum-state')
    return isLogLost ? undefined : latestSnapshot
  }
  let end: OffsetAndEpoch = latestSnapshot ?? { endOffset: 0, epoch: 0 }
  for (const [index, baseOffset] of baseOffsets.entries()) {
    const followsGap = baseOffset > end.endOffset
    if (followsGap) return undefined
    const nextBaseOffset = baseOffsets[index + 1] ?? Number.POSITIVE_INFINITY
    const isCoveredBySnapshot = nextBaseOffset <= end.endOffset
    if (!isCoveredBySnapshot) end = extendBySegment(end, readWhole(`${directory}/${segmentFileName(baseOffset, '.log')}`, disk))
  }
  return end
}

/** Whether the metadata log in `directory` has any record, or a snapshot of records. Uses only file names and sizes. */
export function hasStoredRecords(directory: string, disk: ReadableDisk & Pick<Disk, 'sizeOf'>): boolean {
  const hasRecords = (name: string): boolean => {
    if (name.endsWith('.log')) return disk.sizeOf(`${directory}/${name}`) > 0
    // Formatting writes a snapshot at offset 0, which does not count.
    const snapshot = parseCheckpointFileName(name)
    return snapshot !== undefined && snapshot.endOffset > 0
  }
  return disk.list(directory).some(hasRecords)
}

/** Returns the end of the segment's last batch, or `end` if the segment does not reach beyond it. */
function extendBySegment(end: OffsetAndEpoch, segment: Uint8Array): OffsetAndEpoch {
  let lastBatchPosition: number | undefined
  for (const position of batchStarts(segment)) lastBatchPosition = position
  if (lastBatchPosition === undefined || batchLastOffset(segment, lastBatchPosition) < end.endOffset) return end
  return { endOffset: batchLastOffset(segment, lastBatchPosition) + 1, epoch: batchLeaderEpoch(segment, lastBatchPosition) }
}
