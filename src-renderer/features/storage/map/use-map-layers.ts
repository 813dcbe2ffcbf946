import { useMemo } from 'react'
import type { PartitionStorage } from '../../../../src-main/contract/views/storage.ts'
import { useCall } from '../../../bridge/use-call.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { useLast, useDebounced } from '../../../widgets/use-debounced.ts'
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
const openedPx = { selected: 60, other: 160 }
const recordsPerCall = 200

export interface MapLayers {
  readonly layers: readonly Layer[]
  readonly batches: VisibleBatches
  readonly bytes: OpenBytes | undefined
}

export interface MapSubject {
  readonly replica: Replica
  readonly storage: PartitionStorage
  readonly items: readonly StripItem[]
  readonly part: StoragePart
}

/** Loads whatever is large enough to see: batches, then one batch's records, then the bytes of one record or header. */
export function useMapLayers({ replica, storage, items, part }: MapSubject, view: StripView, widthPx: number): MapLayers {
  const settled = useLast(useDebounced(view, debounceMs) ?? undefined) ?? view
  const { partition, broker } = part
  const whole = useMemo(() => toPartitionPart({ partition, broker }), [partition, broker])
  const batches = useBatches(replica, { segments: storage.segments, items }, settled)
  const open = useOpenBatch(replica, batches.loaded, part, { view: settled, widthPx })
  const bytes = useOpenBytes(replica, open, part, { view: settled, widthPx })
  const layers = useMemo(
    () => [
      buildSegmentLayer(storage, items, whole),
      ...batches.loaded.map(loaded => buildBatchLayer(loaded, whole)),
      ...(open === undefined ? [] : [buildRecordLayer(open, whole)]),
      ...(bytes === undefined ? [] : [buildFieldLayer(bytes)]),
    ],
    [storage, items, whole, batches, open, bytes],
  )
  return { layers, batches, bytes }
}

interface Screen {
  readonly view: StripView
  readonly widthPx: number
}

interface Candidate {
  readonly start: number
  readonly size: number
  readonly isSelected: boolean
}

/** Returns the selected item if it is wide enough, or else the one in the center. */
export function itemToOpen<Item extends Candidate>(items: readonly Item[], { view, widthPx }: Screen): Item | undefined {
  const measureVisiblePx = ({ start, size }: Item) =>
    ((Math.min(start + size, view.to) - Math.max(start, view.from)) * widthPx) / Math.max(1, view.to - view.from)
  const middle = (view.from + view.to) / 2
  const chosen = items.find(item => item.isSelected && measureVisiblePx(item) >= openedPx.selected)
  return (
    chosen ??
    items.find(item => item.start <= middle && item.start + item.size > middle && measureVisiblePx(item) >= openedPx.other)
  )
}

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
  const found = itemToOpen(candidates, screen)
  const fromRecord = found === undefined ? 0 : firstRecordToLoad(found, found.isSelected ? part.record : undefined, screen.view)
  const { data } = useCall(
    'storage.batch',
    found === undefined ? null : { ...replica, segment: found.segment, position: found.position, fromRecord },
  )
  const segment = found?.segment
  const start = found?.start
  const ready = useMemo(
    () => (data === undefined || segment === undefined || start === undefined ? undefined : { segment, start, detail: data }),
    [data, segment, start],
  )
  const last = useLast(ready)
  return last?.start === start ? last : undefined
}

/** Large batches are loaded in pages. Records mostly have a similar size, so the position approximates which ones are visible. */
export function firstRecordToLoad(
  { start, size, recordCount }: { readonly start: number; readonly size: number; readonly recordCount: number },
  selected: number | undefined,
  view: StripView,
): number {
  if (recordCount <= recordsPerCall) return 0
  const share = ((view.from + view.to) / 2 - start) / Math.max(1, size)
  const middle = selected ?? Math.round(share * recordCount)
  const half = recordsPerCall / 2
  return Math.max(0, Math.min(Math.floor(middle / half) * half - half, recordCount - recordsPerCall))
}

function useOpenBytes(replica: Replica, batch: OpenBatch | undefined, part: StoragePart, screen: Screen): OpenBytes | undefined {
  const { partition, broker } = part
  const whole = useMemo(() => toPartitionPart({ partition, broker }), [partition, broker])
  const isPart = batch !== undefined && part.segment === batch.segment && part.batch === batch.detail.position
  const candidates = useMemo(() => {
    if (batch === undefined) return []
    const { items, partOf } = buildRecordLayer(batch, whole)
    return items.map(({ start, size }, index) => ({ start, size, record: partOf(index).record }))
  }, [batch, whole])
  const found = itemToOpen(
    candidates.map(it => ({ ...it, isSelected: isPart && it.record === part.record })),
    screen,
  )
  const record = found?.record
  const { data } = useCall(
    'storage.record',
    batch === undefined || record === undefined
      ? null
      : { ...replica, segment: batch.segment, position: batch.detail.position, record },
  )
  const isFound = found !== undefined
  return useMemo(() => {
    if (batch === undefined || !isFound) return undefined
    if (record === undefined) return headerBytes(batch, whole)
    return data === undefined ? undefined : layOutRecordBytes(batch, record, data, whole)
  }, [batch, isFound, record, data, whole])
}
