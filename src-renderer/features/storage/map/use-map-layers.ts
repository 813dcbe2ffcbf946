// Loads the data for the storage map, a zoomable strip that shows the bytes of one partition from left to right. It has a layer for each
// level of detail: segments, batches, records and fields. The `view` is the visible byte range, and a `StoragePart` names a partition,
// segment, batch or record. One batch, and one record or header in it, can be "open", which means that its contents are shown.
import { useMemo } from 'react'
import type { PartitionStorage } from '../../../../src-main/contract/views/storage.ts'
import { useCall } from '../../../bridge/use-call.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { useLastDefined, useDebounced } from '../../../widgets/use-debounced.ts'
import {
  buildBatchLayer,
  buildFieldLayer,
  headerBytes,
  layOutRecordBytes,
  buildRecordLayer,
  buildSegmentLayer,
  type Layer,
  type OpenBatch,
  type OpenBytes,
} from './map-layers.ts'
import { type Replica, useBatches, type LoadedBatches, type VisibleBatches } from '../use-batches.ts'
import { toPartitionPart } from './map-selection.ts'
import type { StripItem, StripView } from './strip-layout.ts'

const debounceMs = 90
/** An item's contents are loaded once it is this wide. The threshold is lower for the selected item. */
const openWidthMinPx = { selected: 60, other: 160 }
const recordsPerCall = 200

export interface MapLayers {
  readonly layers: readonly Layer[]
  readonly batches: VisibleBatches
  readonly bytes: OpenBytes | undefined
}

export interface MapSubject {
  readonly replica: Replica
  readonly storage: PartitionStorage
  /** The segments, as laid out on the strip. */
  readonly items: readonly StripItem[]
  /** What the user has selected. */
  readonly part: StoragePart
}

/** Loads whatever is large enough to see: batches, then one batch's records, then the bytes of one record or header. */
export function useMapLayers({ replica, storage, items, part }: MapSubject, view: StripView, widthPx: number): MapLayers {
  // While the user is zooming or panning, keep the last view that stayed unchanged for a moment, to avoid a load for every frame.
  const settledView = useLastDefined(useDebounced(view, debounceMs) ?? undefined) ?? view
  const { partition, broker } = part
  const wholePartition = useMemo(() => toPartitionPart({ partition, broker }), [partition, broker])
  const batches = useBatches(replica, { segments: storage.segments, items }, settledView)
  const openBatch = useOpenBatch(replica, batches.loaded, part, { view: settledView, widthPx })
  const bytes = useOpenBytes(replica, openBatch, part, { view: settledView, widthPx })
  const layers = useMemo(
    () => [
      buildSegmentLayer(storage, items, wholePartition),
      ...batches.loaded.map(loaded => buildBatchLayer(loaded, wholePartition)),
      ...(openBatch === undefined ? [] : [buildRecordLayer(openBatch, wholePartition)]),
      ...(bytes === undefined ? [] : [buildFieldLayer(bytes)]),
    ],
    [storage, items, wholePartition, batches, openBatch, bytes],
  )
  return { layers, batches, bytes }
}

interface Screen {
  readonly view: StripView
  readonly widthPx: number
}

/** A batch or record that could be opened. `start` and `size` are in bytes along the strip. */
interface Candidate {
  readonly start: number
  readonly size: number
  readonly isSelected: boolean
}

/** Returns the selected item if it is wide enough, or else the one in the center if that is. */
export function itemToOpen<Item extends Candidate>(items: readonly Item[], screen: Screen): Item | undefined {
  const center = findCenter(screen.view)
  const isAtCenter = ({ start, size }: Item) => start <= center && center < start + size
  const selectedItem = items.find(item => item.isSelected && measureVisiblePx(item, screen) >= openWidthMinPx.selected)
  return selectedItem ?? items.find(item => isAtCenter(item) && measureVisiblePx(item, screen) >= openWidthMinPx.other)
}

const findCenter = (view: StripView): number => (view.from + view.to) / 2

/** Returns the width of the part of an item that is in view. It is negative for an item outside the view. */
function measureVisiblePx({ start, size }: Candidate, { view, widthPx }: Screen): number {
  const visibleFrom = Math.max(start, view.from)
  const visibleTo = Math.min(start + size, view.to)
  const viewBytes = Math.max(1, view.to - view.from)
  return ((visibleTo - visibleFrom) * widthPx) / viewBytes
}

/** Chooses the batch to open, and loads its records. `useCall` makes no call while its request is null. */
function useOpenBatch(
  replica: Replica,
  loaded: readonly LoadedBatches[],
  part: StoragePart,
  screen: Screen,
): OpenBatch | undefined {
  const candidates = loaded.flatMap(({ segment, start, window }) =>
    window.batches
      .filter(({ header }) => header !== null)
      .map(({ position, sizeBytes, header }) => ({
        segment,
        position,
        start: start + position,
        size: sizeBytes,
        recordCount: header?.recordCount ?? 0,
        isSelected: part.segment === segment && part.batch === position,
      })),
  )
  const target = itemToOpen(candidates, screen)
  const fromRecord =
    target === undefined ? 0 : firstRecordToLoad(target, target.isSelected ? part.record : undefined, screen.view)
  const { data } = useCall(
    'storage.batch',
    target === undefined ? null : { ...replica, segment: target.segment, position: target.position, fromRecord },
  )
  const segment = target?.segment
  const start = target?.start
  const loadedBatch = useMemo(
    () => (data === undefined || segment === undefined || start === undefined ? undefined : { segment, start, detail: data }),
    [data, segment, start],
  )
  // Keep showing the batch while another page of its records is loading, but never show it in place of another batch.
  const lastLoadedBatch = useLastDefined(loadedBatch)
  return lastLoadedBatch?.start === start ? lastLoadedBatch : undefined
}

/**
 * Large batches are loaded in pages. Returns the first record of the page around the selected record, or else around the center of the
 * view. The record at the center is estimated, assuming that all records have a similar size.
 */
export function firstRecordToLoad(
  { start, size, recordCount }: { readonly start: number; readonly size: number; readonly recordCount: number },
  selectedRecord: number | undefined,
  view: StripView,
): number {
  if (recordCount <= recordsPerCall) return 0
  const centerFraction = (findCenter(view) - start) / Math.max(1, size)
  const centerRecord = selectedRecord ?? Math.round(centerFraction * recordCount)
  const halfPage = recordsPerCall / 2
  // Pages start at multiples of half a page, so that a small movement needs no new call. For example, the records 400 to 499
  // all get the page from 300 to 499.
  const pageStart = Math.floor(centerRecord / halfPage) * halfPage - halfPage
  const lastPageStart = recordCount - recordsPerCall
  return Math.max(0, Math.min(pageStart, lastPageStart))
}

/** Returns the bytes of the open item in the open batch. An item without a `record` index is the batch header, which needs no call. */
function useOpenBytes(replica: Replica, batch: OpenBatch | undefined, part: StoragePart, screen: Screen): OpenBytes | undefined {
  const { partition, broker } = part
  const wholePartition = useMemo(() => toPartitionPart({ partition, broker }), [partition, broker])
  const isBatchSelected = batch !== undefined && part.segment === batch.segment && part.batch === batch.detail.position
  const candidates = useMemo(() => {
    if (batch === undefined) return []
    const { items, partOf } = buildRecordLayer(batch, wholePartition)
    return items.map(({ start, size }, index) => ({ start, size, record: partOf(index).record }))
  }, [batch, wholePartition])
  const target = itemToOpen(
    candidates.map(it => ({ ...it, isSelected: isBatchSelected && it.record === part.record })),
    screen,
  )
  const record = target?.record
  const { data } = useCall(
    'storage.record',
    batch === undefined || record === undefined
      ? null
      : { ...replica, segment: batch.segment, position: batch.detail.position, record },
  )
  const hasItemToOpen = target !== undefined
  return useMemo(() => {
    if (batch === undefined || !hasItemToOpen) return undefined
    if (record === undefined) return headerBytes(batch, wholePartition)
    return data === undefined ? undefined : layOutRecordBytes(batch, record, data, wholePartition)
  }, [batch, hasItemToOpen, record, data, wholePartition])
}
