import type { ReplicaForecast } from '../../../../src-main/contract/views/forecast.ts'
import { forecastDeletionTimes } from './deletion-times.ts'

/**
 * The scale shared by the lanes of all compared settings. Left of `nowX` is what the next check deletes, scaled by size. Right of it is
 * future time.
 */
export interface LaneScale {
  readonly widthPx: number
  readonly nowX: number
  readonly asOfMs: number
  readonly endMs: number
  readonly pxPerDeletedByte: number
}

/** `kept` means that no deletion time is known. */
type PieceKind = 'deleted' | 'later' | 'active' | 'kept'

/** One segment, or several adjacent ones that would be too narrow on their own. */
export interface LanePiece {
  readonly first: number
  readonly last: number
  readonly x: number
  readonly width: number
  readonly kind: PieceKind
}

type Forecast = Pick<ReplicaForecast, 'segments' | 'roll' | 'deletion'>

const pieceWidthMin = 4
const deletedShare = { least: 0.12, most: 0.6 }
const shortestMs = 60_000

export function computeLaneScale(forecasts: readonly Forecast[], asOfMs: number, widthPx: number): LaneScale {
  const deletedBytes = Math.max(...forecasts.map(({ deletion }) => deletion.bytes))
  const allBytes = Math.max(1, ...forecasts.map(({ segments }) => sumBytes(segments)))
  const share = Math.min(deletedShare.most, Math.max(deletedShare.least, deletedBytes / allBytes))
  const nowX = deletedBytes === 0 ? 0 : Math.round(widthPx * share)
  const times = forecasts.flatMap(forecast => forecastDeletionTimes(forecast, asOfMs).map(({ atMs }) => atMs ?? asOfMs))
  const endMs = times.reduce((latest, atMs) => Math.max(latest, atMs), asOfMs + shortestMs)
  return { widthPx, nowX, asOfMs, endMs, pxPerDeletedByte: nowX / Math.max(1, deletedBytes) }
}

export const laneX = ({ widthPx, nowX, asOfMs, endMs }: LaneScale, atMs: number): number =>
  nowX + ((atMs - asOfMs) / (endMs - asOfMs)) * (widthPx - nowX)

/** Lays out one lane's segments from left to right. Each ends at its deletion time. */
export function layoutLanePieces(forecast: Forecast, scale: LaneScale): LanePiece[] {
  const ends = segmentEnds(forecast, scale)
  const pieces: LanePiece[] = []
  let first = 0
  let x = scale.nowX - forecast.deletion.bytes * scale.pxPerDeletedByte
  for (const [index, { end, kind }] of ends.entries()) {
    if (end - x < pieceWidthMin && ends[index + 1]?.kind === kind) continue
    // The last piece of a kind may be narrower than the minimum. It then slightly overlaps the previous piece.
    const width = Math.max(pieceWidthMin, end - x)
    if (end > x) pieces.push({ first, last: index, x: end - width, width, kind })
    first = index + 1
    x = end
  }
  return pieces
}

function segmentEnds(forecast: Forecast, scale: LaneScale): { readonly end: number; readonly kind: PieceKind }[] {
  const { segments, deletion } = forecast
  const times = forecastDeletionTimes(forecast, scale.asOfMs)
  const keptBytes = Math.max(1, sumBytes(segments.filter((_, index) => times[index]?.atMs === null)))
  let end = scale.nowX - deletion.bytes * scale.pxPerDeletedByte
  let keptFrom: number | undefined
  return segments.map(({ sizeBytes, isDeleted }, index) => {
    const atMs = times[index]?.atMs ?? null
    if (isDeleted) end += sizeBytes * scale.pxPerDeletedByte
    else if (atMs !== null) end = Math.max(scale.nowX, laneX(scale, atMs))
    else {
      // Segments without a deletion time fill the rest of the lane, so only their order and relative sizes are meaningful.
      keptFrom ??= Math.max(scale.nowX, end)
      end = Math.max(end, keptFrom) + (sizeBytes / keptBytes) * (scale.widthPx - keptFrom)
    }
    return { end, kind: classifyPiece(isDeleted, atMs, index === segments.length - 1) }
  })
}

function classifyPiece(isDeleted: boolean, atMs: number | null, isLast: boolean): PieceKind {
  if (isDeleted) return 'deleted'
  if (atMs === null) return 'kept'
  return isLast ? 'active' : 'later'
}

const sumBytes = (segments: readonly { readonly sizeBytes: number }[]): number =>
  segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
