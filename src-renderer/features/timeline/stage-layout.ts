// The layout of the Timeline page's chart, which is called the stage. It has one row (a track) for each family of events, with the
// lag chart and the time axis below them.
import type { ShownKind } from '../../../src-main/contract/views/timeline.ts'
import { kindsOfTracks, type TrackName } from '../../common/monitoring/timeline-kinds.ts'
import type { AxisItem } from '../../timeline/track-marks.ts'

/** Events of related kinds, which share one row of the chart. */
export interface Track {
  readonly name: TrackName
  readonly kinds: readonly ShownKind[]
  readonly items: readonly AxisItem[]
}

/** The height of the time axis. */
export const timeAxisHeightPx = 24
/** The margin to the right of the present, for the newest mark and the lag axis labels. */
export const rightMarginPx = 58

/** Groups the items into tracks, omitting empty ones. */
export const buildTracks = (items: readonly AxisItem[]): readonly Track[] =>
  (Object.keys(kindsOfTracks) as TrackName[]).flatMap(name => {
    const kinds: readonly ShownKind[] = kindsOfTracks[name]
    const trackItems = items.filter(({ kind }) => kinds.includes(kind))
    return trackItems.length === 0 ? [] : [{ name, kinds, items: trackItems }]
  })

/** Whether a filter selects exactly this track's event kinds. */
export const isOnlyTrack = (track: Track, kinds: readonly ShownKind[] | null | undefined): boolean =>
  kinds?.length === track.kinds.length && kinds.every(kind => track.kinds.includes(kind))

/** From top to bottom: the tracks, the lag chart and the time axis. */
export interface StageLayout {
  /** The height of one track. */
  readonly trackPx: number
  /** The top of the lag chart. */
  readonly lagY: number
  /** The top of the time axis. */
  readonly timesY: number
  readonly heightPx: number
}

const windowShare = 0.7
/** Left free for the rest of the page. */
const reservedPx = 250
/** The part of the available height that the tracks share. */
const tracksShare = 0.6
const trackHeightLimits = { minPx: 22, maxPx: 32 }
const lagHeightLimits = { minPx: 64, maxPx: 240 }

const clamp = (px: number, { minPx, maxPx }: { readonly minPx: number; readonly maxPx: number }): number =>
  Math.max(minPx, Math.min(maxPx, px))

/** The chart takes roughly the same share of any window height, and the lag gets the space that the tracks leave. */
export function layoutStage(trackCount: number, windowHeightPx: number): StageLayout {
  const availablePx = Math.round(windowHeightPx * windowShare) - reservedPx
  const trackPx = clamp(Math.floor((availablePx * tracksShare) / Math.max(1, trackCount)), trackHeightLimits)
  const lagY = trackCount * trackPx
  const timesY = lagY + clamp(availablePx - lagY, lagHeightLimits)
  return { trackPx, lagY, timesY, heightPx: timesY + timeAxisHeightPx }
}
