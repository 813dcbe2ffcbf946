// Shows a "seek", a broker's lookup of an offset, on the storage map. The broker finds the nearest entry in the segment's offset index,
// and scans the log from there to the batch that contains the offset.
// The map draws a partition's bytes as a zoomable strip, with `layers` for its segments, batches and records. A `StoragePart` identifies
// a partition, or one of these items in it.
import type { SeekExplanation } from '../../../../src-main/contract/views/storage.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import type { Layer } from './map-layers.ts'
import { findItemOfPart, type ZoomTarget } from './map-selection.ts'
import { fitView, type StripView } from './strip-layout.ts'

/** The range that a lookup scans. `from`, `to` and `end` count bytes from the start of the partition's first segment. */
export interface SeekPath {
  /** Where the scan started: an index entry's position, or the start of the segment. */
  readonly from: number
  /** The start of the batch that was found. */
  readonly to: number
  /** The end of that batch. */
  readonly end: number
  readonly scannedBytes: number
  readonly scannedBatches: number
  /** The base offset of the segment. */
  readonly segment: number
  /** The position of the batch within its segment. */
  readonly position: number
}

/** Returns undefined if nothing was found, or if the segment has since been deleted. */
export function computeSeekPath(
  layers: readonly Layer[],
  partition: StoragePart,
  seek: SeekExplanation | null,
): SeekPath | undefined {
  if (seek === null || seek.segment === null || seek.offsetIndex === null || seek.batch === null) return undefined
  const { segment, batch, offsetIndex, scannedBytes, scannedBatches } = seek
  const segmentItem = findItemOfPart(layers, { ...partition, segment })
  if (segmentItem === undefined) return undefined
  const batchStart = segmentItem.start + batch.position
  const scannedRange = { from: segmentItem.start + offsetIndex.position, to: batchStart, end: batchStart + batch.sizeBytes }
  return { ...scannedRange, scannedBytes, scannedBatches, segment, position: batch.position }
}

/** The fraction of the width that the scanned range fills. */
const scannedWidthFraction = 0.8

/** If `part` is the batch that the lookup has found, returns a zoom that shows the whole scanned range. */
export function viewOfSeek(path: SeekPath | undefined, part: StoragePart, wholeView: StripView): ZoomTarget | undefined {
  if (path === undefined) return undefined
  // A part identifies its batch by the position in the segment.
  const isFoundBatch = part.segment === path.segment && part.batch === path.position
  if (!isFoundBatch) return undefined
  const view = fitView({ start: path.from, size: path.end - path.from }, wholeView, scannedWidthFraction)
  // `isFinal` tells the map that it need not zoom again after loading the part.
  return { view, isFinal: true, part }
}
