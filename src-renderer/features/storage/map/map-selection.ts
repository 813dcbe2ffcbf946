import type { StoragePart } from '../../../navigation/storage-part.ts'
import type { Layer, LayerName } from './map-layers.ts'
import { fitView, type StripItem, type StripView } from './strip-layout.ts'
import type { SeekExplanation } from '../../../../src-main/contract/views/storage.ts'

/**
 * Selection and zooming in the storage map, which draws a partition's files along one axis of bytes.
 * - A part names something in the partition, at one of four levels: partition, segment, batch or record. For example,
 *   `{ partition: 0, segment: 500, batch: 4096 }` is the batch at byte 4,096 of the segment with the base offset 500.
 * - A layer holds the loaded parts of one level. Its items are their byte ranges on the axis.
 * - A view is the visible byte range, and `whole` is the view of the entire partition.
 * - A seek is the broker's lookup of an offset, which scans from an index entry to the batch.
 */

/** The range that a lookup scans, in positions relative to the partition. */
export interface SeekPath {
  /** Where the scan started: an index entry's position, or the start of the segment. */
  readonly from: number
  /** The start of the batch that was found. `end` is its end. */
  readonly to: number
  readonly end: number
  readonly scannedBytes: number
  readonly scannedBatches: number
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
  const to = segmentItem.start + batch.position
  const scannedRange = { from: segmentItem.start + offsetIndex.position, to, end: to + batch.sizeBytes }
  return { ...scannedRange, scannedBytes, scannedBatches, segment, position: batch.position }
}

/** The fraction of the width that the scanned range fills. */
const seekShare = 0.8

/** Returns the view for a batch that a lookup has just found, including the range scanned from the index entry. */
export function viewOfSeek(path: SeekPath | undefined, part: StoragePart, whole: StripView): ZoomTarget | undefined {
  if (path === undefined || part.segment !== path.segment || part.batch !== path.position) return undefined
  return { view: fitView({ start: path.from, size: path.end - path.from }, whole, seekShare), isFinal: true, part }
}

/** Returns the partition, and its broker if one is selected, that a part belongs to. */
export const toPartitionPart = ({
  partition,
  broker,
}: {
  readonly partition: number
  readonly broker?: number | undefined
}): StoragePart => (broker === undefined ? { partition } : { partition, broker })

/** Returns the part that contains this one, or undefined for a partition. */
export function parentPart(part: StoragePart): StoragePart | undefined {
  const { record, ...inBatch } = part
  if (record !== undefined) return inBatch
  const { batch, ...inSegment } = inBatch
  if (batch !== undefined) return inSegment
  const { segment, ...inPartition } = inSegment
  return segment === undefined ? undefined : inPartition
}

/** Returns the path from the partition down to this part. */
export function pathToPart(part: StoragePart): StoragePart[] {
  const parent = parentPart(part)
  return parent === undefined ? [part] : [...pathToPart(parent), part]
}

function findLayerName({ batch, record }: StoragePart): LayerName {
  if (record !== undefined) return 'records'
  return batch === undefined ? 'segments' : 'batches'
}

function findChildLayerName({ segment, batch }: StoragePart): LayerName {
  if (batch !== undefined) return 'records'
  return segment === undefined ? 'segments' : 'batches'
}

const listPartsInLayer = (layers: readonly Layer[], name: LayerName): StoragePart[] =>
  layers.filter(layer => layer.name === name).flatMap(({ items, partOf }) => items.map((_, index) => partOf(index)))

/** Returns the loaded part that is `step` positions away on the same level. */
export function adjacentPart(layers: readonly Layer[], part: StoragePart, step: number): StoragePart | undefined {
  const partsOnLevel = listPartsInLayer(layers, findLayerName(part))
  const index = partsOnLevel.findIndex(candidate => isSamePart(candidate, part))
  if (index === -1) return step > 0 ? partsOnLevel[0] : partsOnLevel.at(-1)
  return partsOnLevel[Math.max(0, Math.min(partsOnLevel.length - 1, index + step))]
}

/** Returns the first loaded part inside this one. */
export function firstChildPart(layers: readonly Layer[], part: StoragePart): StoragePart | undefined {
  if (part.record !== undefined) return undefined
  return listPartsInLayer(layers, findChildLayerName(part)).find(candidate => {
    const parent = parentPart(candidate)
    return parent !== undefined && isSamePart(parent, part)
  })
}

export const isSamePart = (a: StoragePart, b: StoragePart): boolean =>
  (['partition', 'broker', 'segment', 'batch', 'record'] as const).every(name => a[name] === b[name])

/** Returns a part's position on the map, or undefined if it has not been loaded. */
export function findItemOfPart(layers: readonly Layer[], part: StoragePart): StripItem | undefined {
  const name = findLayerName(part)
  if (part.segment === undefined) return undefined
  for (const layer of layers.filter(it => it.name === name)) {
    const index = layer.items.findIndex((_, at) => isSamePart(layer.partOf(at), part))
    if (index !== -1) return layer.items[index]
  }
  return undefined
}

/** A part that takes up less than this fraction of the view counts as invisible. */
const visibleShareMin = 0.003

/**
 * Returns the selection after the user has zoomed or panned. That is the smallest part that fills the view, unless the current
 * selection is still visible and is on the same or a deeper level.
 */
export function selectAfterZoom(layers: readonly Layer[], part: StoragePart, view: StripView): StoragePart {
  const viewBytes = view.to - view.from
  const item = findItemOfPart(layers, part)
  const enclosingPart = findEnclosingPart(layers, part, view)
  const overlapsView = item !== undefined && item.start < view.to && item.start + item.size > view.from
  const isVisible = overlapsView && item.size >= viewBytes * visibleShareMin
  return isVisible && countLevels(part) >= countLevels(enclosingPart) ? part : enclosingPart
}

const countLevels = ({ segment, batch, record }: StoragePart): number =>
  [segment, batch, record].filter(it => it !== undefined).length

/** Returns the smallest part that fills the whole view, or else the partition. */
function findEnclosingPart(layers: readonly Layer[], part: StoragePart, view: StripView): StoragePart {
  let enclosingPart = toPartitionPart(part)
  for (const { name, items, partOf } of layers) {
    if (name === 'fields') continue
    const index = items.findIndex(({ start, size }) => start <= view.from && start + size >= view.to)
    // If a partition has only one segment, it always fills the view, so it is selected only after zooming in.
    const isOnlySegment = name === 'segments' && items.length === 1
    const isZoomedIntoFirstItem = (items[0]?.size ?? 0) > view.to - view.from
    if (index !== -1 && (!isOnlySegment || isZoomedIntoFirstItem)) enclosingPart = partOf(index)
  }
  return enclosingPart
}

/** The fraction of the width that a selected part fills when the map zooms to it. */
const widthShares = { segment: 1, batch: 0.4, record: 0.6, openBatch: 0.9, surroundings: 1 }
/** Roughly the size of a few batches. */
const surroundingBytes = 65_536

export interface ZoomTarget {
  readonly view: StripView
  /** False if the part has to be loaded first. */
  readonly isFinal: boolean
  /** The part to select. Differs from the requested one if retention has deleted its segment. */
  readonly part: StoragePart
}

function chooseWidthShare({ record, batch }: StoragePart): number {
  if (record !== undefined) return widthShares.record
  return batch === undefined ? widthShares.segment : widthShares.batch
}

/** Returns the view that shows the part or, if it isn't loaded yet, a nearby view that triggers loading it. */
export function viewOfPart(layers: readonly Layer[], part: StoragePart, whole: StripView): ZoomTarget {
  const { record, batch, ...segmentPart } = part
  const item = findItemOfPart(layers, part)
  if (item !== undefined) return { view: fitView(item, whole, chooseWidthShare(part)), isFinal: true, part }
  const segmentItem = findItemOfPart(layers, segmentPart)
  if (segmentItem === undefined || batch === undefined) return { view: whole, isFinal: true, part: toPartitionPart(part) }
  // A record is loaded by zooming into its batch, and a batch by zooming to its position in the segment.
  const batchItem = record === undefined ? undefined : findItemOfPart(layers, { ...segmentPart, batch })
  if (batchItem !== undefined) return { view: fitView(batchItem, whole, widthShares.openBatch), isFinal: false, part }
  return {
    view: fitView({ start: segmentItem.start + batch, size: surroundingBytes }, whole, widthShares.surroundings),
    isFinal: false,
    part,
  }
}
