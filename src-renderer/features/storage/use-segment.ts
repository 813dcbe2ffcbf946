import { useMemo } from 'react'
import type { BatchWindow, SegmentStorage } from '../../../src-main/contract/views/storage.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useLast } from '../../widgets/use-settled.ts'
import type { Replica } from './replica.ts'

/** Sealed segments can change too, since compaction replaces them. */
const refreshMs = 5_000
const batchesShown = 500

interface ShownSegment {
  readonly segment: SegmentStorage
  readonly window: BatchWindow
}

/** A segment and its batches from a position on. The previous ones stay on screen until both are loaded. */
export function useSegment(replica: Replica, baseOffset: number, at: number) {
  const input = { ...replica, segment: baseOffset }
  const segment = useCall('storage.segment', input, { refreshMs })
  const window = useCall('storage.batches', { ...input, at, count: batchesShown }, { refreshMs })
  const ready = useMemo(
    () => (segment.data === undefined || window.data === undefined ? undefined : { segment: segment.data, window: window.data }),
    [segment.data, window.data],
  )
  return {
    data: useLast<ShownSegment>(ready),
    failure: segment.failure ?? window.failure,
    asOfMs: Math.min(segment.asOfMs, window.asOfMs),
    reload: () => {
      void segment.reload()
      void window.reload()
    },
  }
}
