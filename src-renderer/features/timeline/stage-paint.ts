// Paints the canvas of the cluster's timeline. From top to bottom, it has one track of height `trackPx` per category of events, the lag
// chart from `lagY`, and the time axis from `timesY`. `scale` maps times to x positions, with the present at the right edge.
import { firstAtOrAfter, type TimeRange } from '../../charts/series.ts'
import { formatChartCount, ticksThatFit, valueTicks, axisTicks } from '../../charts/ticks.ts'
import type { TimelineBrush } from '../../timeline/paint.ts'
import { xOfTime, type TrackScale } from '../../timeline/track-marks.ts'
import { nearbyWindowMs } from './nearby-events.ts'
import type { LagPoints } from './lag-points.ts'
import { rightMarginPx, timeAxisHeightPx, type StageLayout } from './stage-layout.ts'

interface Frame extends StageLayout {
  readonly scale: TrackScale
}

const tickSpacePx = 120
/** The minimum distance between two points of the lag line. */
const pointPx = 2
/** The padding above the highest lag value. */
const lagGapPx = 16

/** Paints the track separators and the time axis. The time before the first recorded event is gray. */
export function paintBackground(
  { context, colour }: TimelineBrush,
  frame: Frame,
  { oldestMs, timeZone }: { readonly oldestMs: number | null; readonly timeZone: string },
): void {
  const { scale, trackPx, lagY, timesY } = frame
  const { widthPx } = scale
  const x = (atMs: number) => xOfTime(atMs, scale)
  context.fillStyle = colour('--raised')
  if (oldestMs !== null) context.fillRect(0, 0, Math.max(0, Math.min(widthPx, x(oldestMs))), timesY)
  context.fillStyle = colour('--grid')
  for (let y = trackPx; y <= lagY; y += trackPx) context.fillRect(0, y, widthPx, 1)
  context.fillStyle = colour('--line-strong')
  context.fillRect(0, timesY, widthPx, 1)
  const ticks = axisTicks(scale.range, timeZone, Math.max(2, widthPx / tickSpacePx))
  const getTickLabel = (atMs: number) => ticks.get(atMs) ?? ''
  const visibleTicks = ticksThatFit([...ticks.keys()], getTickLabel, { xOf: x, widthPx })
  for (const atMs of visibleTicks) context.fillRect(Math.round(x(atMs)), timesY, 1, 4)
  context.fillStyle = colour('--faint')
  context.textAlign = 'center'
  for (const atMs of visibleTicks) context.fillText(getTickLabel(atMs), x(atMs), timesY + timeAxisHeightPx / 2 + 2)
  context.textAlign = 'start'
}

/** Highlights the period that the user has selected. */
export function paintPeriod({ context, colour }: TimelineBrush, { scale, heightPx }: Frame, { fromMs, toMs }: TimeRange): void {
  const left = xOfTime(fromMs, scale)
  const right = xOfTime(toMs, scale)
  context.fillStyle = colour('--accent')
  context.globalAlpha = 0.12
  context.fillRect(left, 0, right - left, heightPx)
  context.globalAlpha = 1
  for (const x of [left, right - 1]) context.fillRect(x, 0, 1, heightPx)
}

/** Highlights the selected moment, and the surrounding period whose events are listed as possible causes and effects. */
export function paintSelected({ context, colour }: TimelineBrush, { scale, timesY }: Frame, atMs: number): void {
  const left = xOfTime(atMs - nearbyWindowMs, scale)
  const right = Math.min(scale.widthPx, xOfTime(atMs + nearbyWindowMs, scale))
  context.fillStyle = colour('--accent')
  context.globalAlpha = 0.06
  context.fillRect(left, 0, Math.max(0, right - left), timesY)
  context.globalAlpha = 1
  context.fillRect(Math.round(xOfTime(atMs, scale)), 0, 1, timesY)
}

/** Paints the lag as an area chart, with its axis labels in the right margin. Each of the `stretches` between gaps is a separate line. */
export function paintLag(brush: TimelineBrush, { scale, lagY, timesY }: Frame, stretches: readonly LagPoints[]): void {
  const { context, colour } = brush
  const lines = stretches.map(stretch => toVisiblePoints(stretch, scale)).filter(line => line.length > 0)
  if (lines.length === 0) return
  const highestLag = lines.flat().reduce((highest, { lag }) => Math.max(highest, lag), 1)
  const axisMax = valueTicks(highestLag).at(-1) ?? 1
  const toY = (lag: number) => timesY - (lag / axisMax) * (timesY - lagY - lagGapPx)
  const gridValues = Number.isInteger(axisMax / 2) ? [axisMax / 2, axisMax] : [axisMax]
  context.fillStyle = colour('--grid')
  for (const lag of gridValues) context.fillRect(0, Math.round(toY(lag)), scale.widthPx, 1)
  for (const line of lines)
    paintLagLine(
      brush,
      line.map(({ x, lag }) => [x, toY(lag)]),
      timesY,
    )
  // Erase any part of a line that reaches into the margin.
  context.clearRect(scale.widthPx, lagY, rightMarginPx, timesY - lagY + 1)
  context.fillStyle = colour('--faint')
  for (const lag of [0, ...gridValues]) context.fillText(formatChartCount(lag, axisMax), scale.widthPx + 8, toY(lag))
}

/** Returns the visible part of the line. Of points less than two pixels apart, only the highest is kept. */
function toVisiblePoints(points: LagPoints, scale: TrackScale): readonly { readonly x: number; readonly lag: number }[] {
  const line: { x: number; lag: number }[] = []
  if ((points.at(-1)?.atMs ?? 0) < scale.range.fromMs) return line
  // One point on each side of the range is included, so that the line reaches the edges.
  const first = Math.max(0, firstAtOrAfter(points, scale.range.fromMs) - 1)
  for (let at = first; at < points.length; at += 1) {
    const { atMs, value } = points[at] as LagPoints[number]
    if (at === 0 && atMs > scale.range.toMs) break
    const x = xOfTime(atMs, scale)
    const lag = value ?? 0
    const last = line.at(-1)
    if (last !== undefined && x - last.x < pointPx) last.lag = Math.max(last.lag, lag)
    else line.push({ x, lag })
    if (atMs > scale.range.toMs) break
  }
  return line
}

/** A thick line with more points than this takes longer than one frame to draw. */
const thickLinePointsMax = 250

function paintLagLine(
  { context, colour }: TimelineBrush,
  points: readonly (readonly [number, number])[],
  baselineY: number,
): void {
  context.beginPath()
  for (const [x, y] of points) context.lineTo(x, y)
  context.strokeStyle = colour('--behind')
  context.lineWidth = points.length > thickLinePointsMax ? 1 : 2
  context.lineJoin = 'round'
  context.stroke()
  context.lineTo(points.at(-1)?.[0] ?? 0, baselineY)
  context.lineTo(points[0]?.[0] ?? 0, baselineY)
  context.fillStyle = colour('--behind')
  context.globalAlpha = 0.16
  context.fill()
  context.globalAlpha = 1
}
