import type { Disk, ReadableDisk } from '../../kafka/env/disk.ts'
import { readWhole } from '../../kafka/env/whole-file.ts'
import { baseOffsetsIn, parseCheckpointFileName, segmentFileName } from '../../kafka/model/file-names.ts'
import { batchLastOffset, batchLeaderEpoch } from '../../kafka/records/batch-header.ts'
import { batchStarts } from '../../kafka/records/batch-iterator.ts'
import type { OffsetAndEpoch } from '../consensus/ports.ts'

/**
 * Where the metadata log in the directory `log` ends, without opening or changing it. Undefined if the log is gone, or lacks the
 * snapshot or a segment that its last records depend on.
 */
export function findStoredLogEnd(log: string, disk: ReadableDisk): OffsetAndEpoch | undefined {
  const names = disk.exists(log) ? disk.list(log) : []
  const snapshots = names.flatMap(name => parseCheckpointFileName(name) ?? [])
  const snapshot = snapshots.toSorted((a, b) => b.endOffset - a.endOffset)[0]
  const bases = baseOffsetsIn(names, '.log')
  // A freshly formatted node has only a snapshot. It creates a segment before `quorum-state`, so that file alone means a lost log.
  if (bases.length === 0) return names.includes('quorum-state') ? undefined : snapshot
  let end: OffsetAndEpoch = snapshot ?? { endOffset: 0, epoch: 0 }
  for (const [index, base] of bases.entries()) {
    if (base > end.endOffset) return undefined
    const isInSnapshot = (bases[index + 1] ?? Number.POSITIVE_INFINITY) <= end.endOffset
    if (!isInSnapshot) end = extendBySegment(end, readWhole(`${log}/${segmentFileName(base, '.log')}`, disk))
  }
  return end
}

/** Whether the metadata log in the directory `log` has any record or snapshot of records. Reads no file. */
export function hasStoredRecords(log: string, disk: ReadableDisk & Pick<Disk, 'sizeOf'>): boolean {
  const hasRecords = (name: string) =>
    name.endsWith('.log') ? disk.sizeOf(`${log}/${name}`) > 0 : (parseCheckpointFileName(name)?.endOffset ?? 0) > 0
  return disk.list(log).some(hasRecords)
}

function extendBySegment(end: OffsetAndEpoch, segment: Uint8Array): OffsetAndEpoch {
  let last: number | undefined
  for (const at of batchStarts(segment)) last = at
  if (last === undefined || batchLastOffset(segment, last) < end.endOffset) return end
  return { endOffset: batchLastOffset(segment, last) + 1, epoch: batchLeaderEpoch(segment, last) }
}
