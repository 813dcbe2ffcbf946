import type { StoragePart } from '../../../navigation/storage-part.ts'
import type { Layer, LayerName } from './map-layers.ts'
import { fitView, type StripItem, type StripView } from './strip-layout.ts'
import type { SeekExplanation } from '../../../../src-main/contract/views/storage.ts'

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
  const item = findItemOfPart(layers, { ...partition, segment })
  if (item === undefined) return undefined
  const to = item.start + batch.position
  const found = { from: item.start + offsetIndex.position, to, end: to + batch.sizeBytes }
  return { ...found, scannedBytes, scannedBatches, segment, position: batch.position }
}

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
  const outer = parentPart(part)
  return outer === undefined ? [part] : [...pathToPart(outer), part]
}

function findLayerName({ batch, record }: StoragePart): LayerName {
  if (record !== undefined) return 'records'
  return batch === undefined ? 'segments' : 'batches'
}

const partsIn = (layers: readonly Layer[], name: LayerName): StoragePart[] =>
  layers.filter(layer => layer.name === name).flatMap(({ items, partOf }) => items.map((_, index) => partOf(index)))

/** Returns the loaded part that is `step` positions away on the same level. */
export function adjacentPart(layers: readonly Layer[], part: StoragePart, step: number): StoragePart | undefined {
  const all = partsIn(layers, findLayerName(part))
  const at = all.findIndex(one => isSamePart(one, part))
  if (at === -1) return step > 0 ? all[0] : all.at(-1)
  return all[Math.max(0, Math.min(all.length - 1, at + step))]
}

/** Returns the first loaded part inside this one. */
export function firstChildPart(layers: readonly Layer[], part: StoragePart): StoragePart | undefined {
  if (part.record !== undefined) return undefined
  const name = part.batch !== undefined ? 'records' : part.segment !== undefined ? 'batches' : 'segments'
  return partsIn(layers, name).find(one => {
    const outer = parentPart(one)
    return outer !== undefined && isSamePart(outer, part)
  })
}

export const isSamePart = (a: StoragePart, b: StoragePart): boolean =>
  (['partition', 'broker', 'segment', 'batch', 'record'] as const).every(name => a[name] === b[name])

/** Returns a part's position on the map, or undefined if it has not been loaded. */
export function findItemOfPart(layers: readonly Layer[], part: StoragePart): StripItem | undefined {
  const name = part.record !== undefined ? 'records' : part.batch !== undefined ? 'batches' : 'segments'
  if (part.segment === undefined) return undefined
  for (const layer of layers.filter(it => it.name === name)) {
    const index = layer.items.findIndex((_, at) => isSamePart(layer.partOf(at), part))
    if (index !== -1) return layer.items[index]
  }
  return undefined
}

const visibleShareMin = 0.003

/**
 * Returns the selection after the user has zoomed or panned. The current selection stays while it is visible. Otherwise, the smallest
 * part that fills the view is selected.
 */
export function selectAfterZoom(layers: readonly Layer[], part: StoragePart, view: StripView): StoragePart {
  const length = view.to - view.from
  const item = findItemOfPart(layers, part)
  const inside = partAround(layers, part, view)
  const isVisible =
    item !== undefined && item.start < view.to && item.start + item.size > view.from && item.size >= length * visibleShareMin
  return isVisible && countLevels(part) >= countLevels(inside) ? part : inside
}

const countLevels = ({ segment, batch, record }: StoragePart): number =>
  [segment, batch, record].filter(it => it !== undefined).length

function partAround(layers: readonly Layer[], part: StoragePart, view: StripView): StoragePart {
  let found = toPartitionPart(part)
  for (const { name, items, partOf } of layers) {
    if (name === 'fields') continue
    const index = items.findIndex(({ start, size }) => start <= view.from && start + size >= view.to)
    // If a partition has only one segment, it always fills the view, so it is selected only after zooming in.
    if (index !== -1 && !(name === 'segments' && items.length === 1 && (items[0]?.size ?? 0) <= view.to - view.from))
      found = partOf(index)
  }
  return found
}

/** The fraction of the width that a selected part fills when the map zooms to it. */
const shares = { segment: 1, batch: 0.4, record: 0.6, openBatch: 0.9 }
/** Roughly the size of a few batches. */
const surroundingBytes = 65_536

export interface ZoomTarget {
  readonly view: StripView
  /** False if the part has to be loaded first. */
  readonly isFinal: boolean
  /** The part to select. Differs from the requested one if retention has deleted its segment. */
  readonly part: StoragePart
}

/** Returns the view that shows the part or, if it isn't loaded yet, a nearby view that triggers loading it. */
export function viewOfPart(layers: readonly Layer[], part: StoragePart, whole: StripView): ZoomTarget {
  const { record, batch, ...segment } = part
  const item = findItemOfPart(layers, part)
  const share = record !== undefined ? shares.record : batch !== undefined ? shares.batch : shares.segment
  if (item !== undefined) return { view: fitView(item, whole, share), isFinal: true, part }
  const inSegment = findItemOfPart(layers, segment)
  if (inSegment === undefined || batch === undefined) return { view: whole, isFinal: true, part: toPartitionPart(part) }
  const inBatch = record === undefined ? undefined : findItemOfPart(layers, { ...segment, batch })
  if (inBatch !== undefined) return { view: fitView(inBatch, whole, shares.openBatch), isFinal: false, part }
  return { view: fitView({ start: inSegment.start + batch, size: surroundingBytes }, whole, 1), isFinal: false, part }
}
