import type { StoragePart } from '../../../navigation/storage-part.ts'
import type { Layer, LayerName } from './map-layers.ts'
import { fitView, type StripItem, type StripView } from './strip-layout.ts'

/**
 * Selection and zooming in the storage map, which draws a partition's files along one axis of bytes, with a layer each for the
 * segments, batches and records that have been loaded. The view is the visible byte range.
 * The selection is a `StoragePart`: a partition, segment, batch or record. For example, `{ partition: 0, segment: 500, batch: 4096 }`
 * is the batch at byte 4,096 of the segment with the base offset 500.
 * A layer's `items` are byte ranges on the axis, and `partOf(index)` returns the part that an item stands for.
 */

/** Returns the partition that a part belongs to. It keeps `broker`, which says whose replica is shown. */
export const toPartitionPart = ({
  partition,
  broker,
}: {
  readonly partition: number
  readonly broker?: number | undefined
}): StoragePart => (broker === undefined ? { partition } : { partition, broker })

/** Returns the part that contains this one, or undefined for a partition. */
export function parentPart(part: StoragePart): StoragePart | undefined {
  const { record, ...batchPart } = part
  if (record !== undefined) return batchPart
  const { batch, ...segmentPart } = batchPart
  if (batch !== undefined) return segmentPart
  const { segment, ...partitionPart } = segmentPart
  return segment === undefined ? undefined : partitionPart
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

/** Returns the part that is `step` positions away on the same level. If `part` is not loaded, it returns the first or the last one. */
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

/** Returns a part's byte range on the map, or undefined if it has not been loaded. */
export function findItemOfPart(layers: readonly Layer[], part: StoragePart): StripItem | undefined {
  const name = findLayerName(part)
  if (part.segment === undefined) return undefined
  for (const layer of layers.filter(it => it.name === name)) {
    const index = layer.items.findIndex((_, candidate) => isSamePart(layer.partOf(candidate), part))
    if (index !== -1) return layer.items[index]
  }
  return undefined
}

/** A part that takes up less than this fraction of the view counts as invisible. */
const visibleShareMin = 0.003

/**
 * Returns the selection after the user has zoomed or panned. Normally that is the smallest part that fills the view. But the selected
 * `part` stays if it is still visible and at least as deep: if a batch fills the view, a record stays selected, and a segment does not.
 */
export function selectAfterZoom(layers: readonly Layer[], part: StoragePart, view: StripView): StoragePart {
  const viewBytes = view.to - view.from
  const item = findItemOfPart(layers, part)
  const enclosingPart = findEnclosingPart(layers, part, view)
  const overlapsView = item !== undefined && item.start < view.to && item.start + item.size > view.from
  const isVisible = overlapsView && item.size >= viewBytes * visibleShareMin
  return isVisible && findDepth(part) >= findDepth(enclosingPart) ? part : enclosingPart
}

/** A partition has the depth 0, a segment 1, a batch 2 and a record 3. */
const findDepth = ({ segment, batch, record }: StoragePart): number =>
  [segment, batch, record].filter(it => it !== undefined).length

/** Returns the smallest part that fills the whole view, or else the partition. */
function findEnclosingPart(layers: readonly Layer[], part: StoragePart, view: StripView): StoragePart {
  let enclosingPart = toPartitionPart(part)
  // The layers go from large parts to small ones, so the last match wins.
  for (const { name, items, partOf } of layers) {
    // The map also draws the fields of a record, but they cannot be selected.
    if (name === 'fields') continue
    const index = items.findIndex(({ start, size }) => start <= view.from && start + size >= view.to)
    const item = items[index]
    if (item === undefined) continue
    // If a partition has only one segment, it always fills the view, so it is selected only after zooming in.
    const isOnlySegment = name === 'segments' && items.length === 1
    const isZoomedIn = item.size > view.to - view.from
    if (!isOnlySegment || isZoomedIn) enclosingPart = partOf(index)
  }
  return enclosingPart
}

/** The fraction of the width that a selected part fills when the map zooms to it. */
const widthShares = { segment: 1, batch: 0.4, record: 0.6, batchOfUnloadedRecord: 0.9, surroundings: 1 }
/** How much is shown at the position of a batch that has not been loaded yet. It is roughly the size of a few batches. */
const surroundingBytes = 65_536

export interface ZoomTarget {
  readonly view: StripView
  /** False if this view only triggers loading the part, so that the map has to zoom again afterwards. */
  readonly isFinal: boolean
  /** The part to select. Differs from the requested one if retention has deleted its segment. */
  readonly part: StoragePart
}

function chooseWidthShare({ record, batch }: StoragePart): number {
  if (record !== undefined) return widthShares.record
  return batch === undefined ? widthShares.segment : widthShares.batch
}

/** Returns the view that shows the part or, if it isn't loaded yet, a nearby view that triggers loading it. */
export function viewOfPart(layers: readonly Layer[], part: StoragePart, wholeView: StripView): ZoomTarget {
  const item = findItemOfPart(layers, part)
  if (item !== undefined) return { view: fitView(item, wholeView, chooseWidthShare(part)), isFinal: true, part }
  const loadingView = findViewThatLoads(layers, part, wholeView)
  if (loadingView !== undefined) return { view: loadingView, isFinal: false, part }
  // The part is the partition itself, or its segment no longer exists.
  return { view: wholeView, isFinal: true, part: toPartitionPart(part) }
}

/** The map loads batches and records when the view comes close to them. Returns undefined for other parts, or if the segment is gone. */
function findViewThatLoads(layers: readonly Layer[], part: StoragePart, wholeView: StripView): StripView | undefined {
  const { record, batch: batchPosition, ...segmentPart } = part
  const segmentItem = findItemOfPart(layers, segmentPart)
  if (segmentItem === undefined || batchPosition === undefined) return undefined
  // A record is loaded by zooming into its batch.
  const batchItem = record === undefined ? undefined : findItemOfPart(layers, { ...segmentPart, batch: batchPosition })
  if (batchItem !== undefined) return fitView(batchItem, wholeView, widthShares.batchOfUnloadedRecord)
  // A batch is loaded by zooming to its position in the segment.
  const surroundings = { start: segmentItem.start + batchPosition, size: surroundingBytes }
  return fitView(surroundings, wholeView, widthShares.surroundings)
}
