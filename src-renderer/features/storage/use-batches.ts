// Loads the record batches that the storage map shows. The map draws a partition's segments side by side, as one strip of bytes.
// `items[i]` has the start and size of `segments[i]` in that strip, and `view` is the range of bytes that the user has zoomed in on.
import { useEffect, useState } from 'react'
import type { BatchWindow } from '../../../src-main/contract/views/storage.ts'
import { bridge } from '../../bridge/bridge.ts'
import { firstInView, type StripItem, type StripView } from './map/strip-layout.ts'

/** Identifies the replica whose files are shown, as every storage call requires. */
export interface Replica {
  readonly connection: string
  readonly topic: string
  readonly partition: number
  readonly broker: number
}

/** A run of consecutive batches in a segment. */
export interface LoadedBatches {
  /** The base offset of the segment. */
  readonly segment: number
  /** The byte at which the segment starts in the strip. */
  readonly start: number
  readonly window: BatchWindow
}

export interface VisibleBatches {
  readonly loaded: readonly LoadedBatches[]
  /** The estimated number of visible batches, if there are too many to load. */
  readonly estimate: number | null
}

/** A wide screen cannot show more batches than this. */
const batchesMax = 1_500
/** With a higher estimate, no batches are shown at all. The margin allows for the estimate being too high. */
const estimateMax = 2 * batchesMax
const batchesPerCall = 500
/** Small segments return few batches per call. The estimate is then trusted after this many calls. */
const callsForEstimate = 3

const noBatches: VisibleBatches = { loaded: [], estimate: null }

/** Loads the batches in a partition's visible range, unless there are too many. The previous ones stay until the new ones have loaded. */
export function useBatches(
  replica: Replica,
  { segments, items }: { readonly segments: readonly { readonly baseOffset: number }[]; readonly items: readonly StripItem[] },
  view: StripView,
): VisibleBatches {
  const [batches, setBatches] = useState(noBatches)
  // The effect depends on this text instead of the two objects, so that it reruns only when their content changes.
  const requestJson = JSON.stringify([replica, view])
  useEffect(() => {
    const abort = new AbortController()
    const [requestedReplica, requestedView] = JSON.parse(requestJson) as [Replica, StripView]
    const load = async () => {
      const read = (segment: number, at: number) =>
        bridge.call('storage.batches', { ...requestedReplica, segment, at, count: batchesPerCall }, abort.signal)
      const next = await loadVisibleBatches(segments, items, requestedView, read, loaded => {
        // Show partial results only once they exceed what is already on screen.
        if (!abort.signal.aborted)
          setBatches(before => (before.loaded.length < loaded.length ? { loaded, estimate: null } : before))
      })
      if (!abort.signal.aborted) setBatches(next)
    }
    // A segment can be deleted while it is being read. The segment list is refreshed soon, which reruns this effect.
    load().catch(() => undefined)
    return () => abort.abort()
  }, [requestJson, segments, items])
  return batches
}

/**
 * Reads the visible batches from left to right. It stops early in two cases, and then returns an estimate of their number: without any
 * batches if the first ones show that there are far too many, and with those loaded so far once they reach `batchesMax`.
 */
export async function loadVisibleBatches(
  segments: readonly { readonly baseOffset: number }[],
  items: readonly StripItem[],
  view: StripView,
  read: (segment: number, at: number) => Promise<BatchWindow>,
  onProgress: (loaded: readonly LoadedBatches[]) => void = () => undefined,
): Promise<VisibleBatches> {
  const loaded: LoadedBatches[] = []
  let loadedBatchCount = 0
  let loadedBytes = 0
  for (let index = firstInView(items, view); index < items.length; index += 1) {
    const { start, size } = items[index] as StripItem
    const segment = segments[index]?.baseOffset ?? 0
    // The visible part of the segment, as positions in its file.
    const visibleFrom = Math.max(0, view.from - start)
    const visibleTo = Math.min(size, view.to - start)
    let position = visibleFrom
    while (position < visibleTo) {
      const window = await read(segment, Math.floor(position))
      const firstBatch = window.batches[0]
      const lastBatch = window.batches.at(-1)
      if (firstBatch === undefined || lastBatch === undefined) break
      const windowEnd = lastBatch.position + lastBatch.sizeBytes
      loaded.push({ segment, start, window })
      loadedBatchCount += window.batches.length
      loadedBytes += windowEnd - firstBatch.position

      const estimate = estimateVisibleBatches(items, view, loadedBatchCount, loadedBytes)
      const isEstimateReliable = loadedBatchCount >= batchesPerCall || loaded.length >= callsForEstimate
      const hasFarTooMany = isEstimateReliable && estimate > estimateMax
      if (hasFarTooMany) return { loaded: [], estimate }
      if (loadedBatchCount >= batchesMax) return { loaded, estimate }
      onProgress([...loaded])
      position = windowEnd
    }
    const isLastVisibleSegment = start + size >= view.to
    if (isLastVisibleSegment) break
  }
  return { loaded, estimate: null }
}

/** Extrapolates from the loaded batches: if 500 of them take up 1 MB, and 8 MB are visible, the estimate is 4,000. */
function estimateVisibleBatches(
  items: readonly StripItem[],
  view: StripView,
  loadedBatchCount: number,
  loadedBytes: number,
): number {
  // The view may extend past the last segment.
  const visibleBytes = Math.min(view.to, findStripEnd(items)) - view.from
  return Math.round((loadedBatchCount * visibleBytes) / Math.max(1, loadedBytes))
}

const findStripEnd = (items: readonly StripItem[]): number => {
  const last = items.at(-1)
  return last === undefined ? 0 : last.start + last.size
}
