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
  readonly segment: number
  /** The segment's position in the partition. */
  readonly start: number
  readonly window: BatchWindow
}

export interface VisibleBatches {
  readonly loaded: readonly LoadedBatches[]
  /** The estimated number of visible batches, if there are too many to load. */
  readonly estimate: number | null
}

/** As many as a wide screen can show. */
const batchesMax = 1_500
const perCall = 500
/** If segments are small, the batch count is estimated after reading this many. */
const segmentsTried = 3

const nothing: VisibleBatches = { loaded: [], estimate: null }

/** Loads the batches in a partition's visible range, unless there are too many. The previous ones stay until the new ones have loaded. */
export function useBatches(
  replica: Replica,
  { segments, items }: { readonly segments: readonly { readonly baseOffset: number }[]; readonly items: readonly StripItem[] },
  view: StripView,
): VisibleBatches {
  const [batches, setBatches] = useState(nothing)
  const key = JSON.stringify([replica, view])
  useEffect(() => {
    const abort = new AbortController()
    const [of, part] = JSON.parse(key) as [Replica, StripView]
    const load = async () => {
      const read = (segment: number, at: number) =>
        bridge.call('storage.batches', { ...of, segment, at, count: perCall }, abort.signal)
      const next = await loadVisibleBatches(segments, items, part, read, loaded => {
        // Show partial results only once they exceed what is already on screen.
        if (!abort.signal.aborted)
          setBatches(before => (before.loaded.length < loaded.length ? { loaded, estimate: null } : before))
      })
      if (!abort.signal.aborted) setBatches(next)
    }
    // A segment can be deleted while it is being read. The segment list is refreshed soon, which reruns this effect.
    load().catch(() => undefined)
    return () => abort.abort()
  }, [key, segments, items])
  return batches
}

/** Reads from left to right, and stops once the first batches show that there are too many. */
export async function loadVisibleBatches(
  segments: readonly { readonly baseOffset: number }[],
  items: readonly StripItem[],
  view: StripView,
  read: (segment: number, at: number) => Promise<BatchWindow>,
  onProgress: (loaded: readonly LoadedBatches[]) => void = () => undefined,
): Promise<VisibleBatches> {
  const loaded: LoadedBatches[] = []
  let count = 0
  let bytes = 0
  for (let index = firstInView(items, view); index < items.length; index += 1) {
    const { start, size } = items[index] as StripItem
    const segment = segments[index]?.baseOffset ?? 0
    const end = Math.min(size, view.to - start)
    for (let at = Math.max(0, view.from - start); at < end; ) {
      const window = await read(segment, Math.floor(at))
      const last = window.batches.at(-1)
      if (last === undefined) break
      loaded.push({ segment, start, window })
      count += window.batches.length
      bytes += last.position + last.sizeBytes - (window.batches[0]?.position ?? 0)
      const estimate = Math.round((count * (Math.min(view.to, wholeEnd(items)) - view.from)) / Math.max(1, bytes))
      if (estimate > batchesMax * 2 && (count >= perCall || loaded.length >= segmentsTried)) return { loaded: [], estimate }
      if (count >= batchesMax) return { loaded, estimate }
      onProgress([...loaded])
      at = last.position + last.sizeBytes
    }
    if (start + size >= view.to) break
  }
  return { loaded, estimate: null }
}

const wholeEnd = (items: readonly StripItem[]): number => {
  const last = items.at(-1)
  return last === undefined ? 0 : last.start + last.size
}
