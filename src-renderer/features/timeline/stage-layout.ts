import type { TimelineKind } from '../../../src-main/contract/views/timeline.ts'
import { timelineKinds } from '../../common/timeline-kinds.ts'
import type { AxisItem } from '../../timeline/track-marks.ts'

/** The events of one kind, which share a line of the picture. */
export interface Track {
  readonly kind: TimelineKind
  readonly items: readonly AxisItem[]
}

export const timesPx = 24
/** After the present: room for the newest mark, and for the values of the lag. */
export const endPx = 58

/** One track for each kind that has events, causes above effects. */
export function tracksOf(items: readonly AxisItem[]): readonly Track[] {
  const byKind = new Map<TimelineKind, AxisItem[]>()
  for (const item of items) {
    const known = byKind.get(item.kind)
    if (known === undefined) byKind.set(item.kind, [item])
    else known.push(item)
  }
  return timelineKinds.flatMap(kind => {
    const own = byKind.get(kind)
    return own === undefined ? [] : [{ kind, items: own }]
  })
}

/** From top to bottom: the tracks, the lag, the times. */
export interface StageLayout {
  readonly trackPx: number
  readonly lagY: number
  readonly timesY: number
  readonly heightPx: number
}

/** The picture takes about the same share of any window, and the lag gets what the tracks leave. */
export function stageLayout(trackCount: number, windowPx: number): StageLayout {
  const roomPx = Math.round(windowPx * 0.7) - 270
  const trackPx = Math.max(22, Math.min(32, Math.floor((roomPx * 0.6) / Math.max(1, trackCount))))
  const lagY = trackCount * trackPx
  const timesY = lagY + Math.max(64, Math.min(240, roomPx - lagY))
  return { trackPx, lagY, timesY, heightPx: timesY + timesPx }
}
