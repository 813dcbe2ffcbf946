// Loads one segment of a replica together with a *window* of its batches: a run of consecutive batches that starts at a byte position.
import { useMemo } from 'react'
import type { BatchWindow, SegmentStorage } from '../../../src-main/contract/views/storage.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useLastDefined } from '../../widgets/use-debounced.ts'
import type { Replica } from './use-batches.ts'

/** Even sealed segments are polled, because compaction replaces them. */
const refreshMs = 5_000
const batchesShown = 500

interface ShownSegment {
  readonly segment: SegmentStorage
  readonly window: BatchWindow
}

/**
 * Combines the two calls into the state of one. When `baseOffset` or `position` changes, `data` keeps the previous segment and window
 * until both new ones have loaded.
 */
export function useSegmentWithBatches(replica: Replica, baseOffset: number, position: number) {
  const input = { ...replica, segment: baseOffset }
  const segment = useCall('storage.segment', input, { refreshMs })
  const window = useCall('storage.batches', { ...input, at: position, count: batchesShown }, { refreshMs })
  const bothLoaded = useMemo(
    () => (segment.data === undefined || window.data === undefined ? undefined : { segment: segment.data, window: window.data }),
    [segment.data, window.data],
  )
  return {
    data: useLastDefined<ShownSegment>(bothLoaded),
    failure: segment.failure ?? window.failure,
    asOfMs: Math.min(segment.asOfMs, window.asOfMs),
    reload: () => {
      void segment.reload()
      void window.reload()
    },
  }
}
