// Lays out the retention forecast. Each retention setting that is being compared gets a lane: a horizontal bar with a partition's
// segments, oldest first. A segment ends at the time at which it will be deleted. Positions and widths are in pixels.
import type { ReplicaForecast } from '../../../../src-main/contract/views/forecast.ts'
import { forecastDeletionTimes } from './deletion-times.ts'

/**
 * The scale shared by the lanes of all compared settings. Left of `nowX` are the segments that the next retention check deletes, scaled
 * by size. Right of it is a time axis from now (`asOfMs`) to the last deletion (`endMs`).
 */
export interface LaneScale {
  readonly widthPx: number
  readonly nowX: number
  readonly asOfMs: number
  readonly endMs: number
  readonly pxPerDeletedByte: number
}

/**
 * - `deleted`: the next retention check deletes it.
 * - `later`: it has a deletion time in the future.
 * - `active`: the same, for the active segment.
 * - `kept`: no deletion time is known.
 */
type PieceKind = 'deleted' | 'later' | 'active' | 'kept'

/** One segment, or several adjacent ones that would be too narrow on their own. */
export interface LanePiece {
  /** The indexes of the piece's first and last segment. */
  readonly first: number
  readonly last: number
  readonly x: number
  readonly width: number
  readonly kind: PieceKind
}

type Forecast = Pick<ReplicaForecast, 'segments' | 'roll' | 'deletion'>

const pieceWidthMin = 4
/** The limits for the fraction of the width that lies left of `nowX`. */
const deletedWidthShare = { least: 0.12, most: 0.6 }
const timeSpanMinMs = 60_000

/** Avoids a division by zero. */
const toDivisor = (bytes: number): number => Math.max(1, bytes)

export function computeLaneScale(forecasts: readonly Forecast[], asOfMs: number, widthPx: number): LaneScale {
  // The lane that deletes the most fills the space left of `nowX`.
  const deletedBytes = Math.max(...forecasts.map(({ deletion }) => deletion.bytes))
  const nowX = deletedBytes === 0 ? 0 : Math.round(widthPx * chooseDeletedWidthShare(deletedBytes, forecasts))
  const deletionTimesMs = forecasts.flatMap(forecast => forecastDeletionTimes(forecast, asOfMs).flatMap(({ atMs }) => atMs ?? []))
  const earliestEndMs = asOfMs + timeSpanMinMs
  const endMs = deletionTimesMs.reduce((latest, atMs) => Math.max(latest, atMs), earliestEndMs)
  return { widthPx, nowX, asOfMs, endMs, pxPerDeletedByte: nowX / toDivisor(deletedBytes) }
}

/** Deleting 30% of the log takes 30% of the width. The limits leave both sides of `nowX` wide enough to read. */
function chooseDeletedWidthShare(deletedBytes: number, forecasts: readonly Forecast[]): number {
  const logBytes = Math.max(...forecasts.map(({ segments }) => sumBytes(segments)))
  const deletedShare = deletedBytes / toDivisor(logBytes)
  return Math.min(deletedWidthShare.most, Math.max(deletedWidthShare.least, deletedShare))
}

/** Returns the left edge of a lane's first segment. It is chosen so that the segments that the next check deletes end at `nowX`. */
const findLaneStartX = ({ deletion }: Forecast, scale: LaneScale): number => scale.nowX - deletion.bytes * scale.pxPerDeletedByte

export const laneX = ({ widthPx, nowX, asOfMs, endMs }: LaneScale, atMs: number): number =>
  nowX + ((atMs - asOfMs) / (endMs - asOfMs)) * (widthPx - nowX)

/** Lays out one lane's segments from left to right. Each ends at its deletion time. */
export function layoutLanePieces(forecast: Forecast, scale: LaneScale): LanePiece[] {
  const ends = computeSegmentEnds(forecast, scale)
  const pieces: LanePiece[] = []
  let first = 0
  let x = findLaneStartX(forecast, scale)
  for (const [index, { end, kind }] of ends.entries()) {
    const mergesWithNext = end - x < pieceWidthMin && ends[index + 1]?.kind === kind
    if (mergesWithNext) continue
    // The last piece of a kind may be narrower than the minimum. It then slightly overlaps the previous piece.
    const width = Math.max(pieceWidthMin, end - x)
    if (end > x) pieces.push({ first, last: index, x: end - width, width, kind })
    first = index + 1
    x = end
  }
  return pieces
}

/** Returns the x position at which each segment ends. */
function computeSegmentEnds(forecast: Forecast, scale: LaneScale): { readonly end: number; readonly kind: PieceKind }[] {
  const { segments } = forecast
  const times = forecastDeletionTimes(forecast, scale.asOfMs)
  const keptBytes = toDivisor(sumBytes(segments.filter((_, index) => times[index]?.atMs === null)))
  // `end` moves to the right with each segment.
  let end = findLaneStartX(forecast, scale)
  let keptStartX: number | undefined
  return segments.map(({ sizeBytes, isDeleted }, index) => {
    const atMs = times[index]?.atMs ?? null
    const kind = classifyPiece(isDeleted, atMs, index === segments.length - 1)
    if (isDeleted) {
      // Left of `nowX`, the width of a segment shows its size.
      end += sizeBytes * scale.pxPerDeletedByte
    } else if (atMs !== null) {
      // On the time axis, a segment ends at its deletion time, or at `nowX` if that time has passed.
      end = Math.max(scale.nowX, laneX(scale, atMs))
    } else {
      // Segments without a deletion time share the rest of the lane in proportion to their sizes.
      keptStartX ??= Math.max(scale.nowX, end)
      const remainingWidthPx = scale.widthPx - keptStartX
      const startX = Math.max(end, keptStartX)
      end = startX + (sizeBytes / keptBytes) * remainingWidthPx
    }
    return { end, kind }
  })
}

function classifyPiece(isDeleted: boolean, atMs: number | null, isLast: boolean): PieceKind {
  if (isDeleted) return 'deleted'
  if (atMs === null) return 'kept'
  return isLast ? 'active' : 'later'
}

const sumBytes = (segments: readonly { readonly sizeBytes: number }[]): number =>
  segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
