// Paints the events of the timeline on a canvas. Each track (row) has marks, which stand for one event or for several that would overlap.
// A mark is either a bar as long as its event lasted, or a point mark of fixed width. A `MarkBox` is a mark with its position and label.
import { levelColours } from '../common/monitoring/timeline-kinds.ts'
import type { MarkBox, TrackMark } from './track-marks.ts'

/** Draws with the colours and the font of the page. */
export interface TimelineBrush {
  readonly context: CanvasRenderingContext2D
  /** The value of a colour token such as `--text`. */
  readonly colour: (token: string) => string
}

/** Create a new brush for each repaint, because colours change with the theme. */
export function createBrush(context: CanvasRenderingContext2D): TimelineBrush {
  const style = getComputedStyle(context.canvas)
  const known = new Map<string, string>()
  context.font = formatFont(style)
  context.textBaseline = 'middle'
  const colour = (token: string) => {
    const value = known.get(token) ?? style.getPropertyValue(token)
    known.set(token, value)
    return value
  }
  return { context, colour }
}

const formatFont = (style: CSSStyleDeclaration): string => `12px ${style.fontFamily}`

const cachedWidthsMax = 5_000

/** Returns a function that measures text in a canvas's font and caches the widths. */
export function textMeter(): (context: CanvasRenderingContext2D, text: string) => number {
  const widths = new Map<string, number>()
  // Widths measured before the font has loaded are those of the fallback font.
  void document.fonts.ready.then(() => widths.clear())
  return (context, text) => {
    const known = widths.get(text)
    if (known !== undefined) return known
    const width = Math.ceil(context.measureText(text).width)
    if (widths.size >= cachedWidthsMax) widths.clear()
    widths.set(text, width)
    return width
  }
}

/** Shortens a text to a width, without measuring each letter. */
function truncateToWidth(text: string, textPx: number, widthPx: number): string {
  if (textPx <= widthPx) return text
  return `${text.slice(0, Math.max(1, Math.floor((text.length * widthPx) / textPx) - 1)).trimEnd()}…`
}

/** The horizontal band that a track fills. */
export interface Band {
  readonly y: number
  readonly heightPx: number
}

const pointHeightMinPx = 8
const pointHeightMaxPx = 16
const barHeightPx = 18
const radiusPx = 3
/** If an event's exact time is unknown, an error bar starts at the earliest possible time (`sinceX`). The mark would hide a shorter one. */
const errorBarMinPx = 3

/** Fills a box except for its corner pixels. Rounded corners would take four times as long, which matters with a thousand marks. */
function fillBox(context: CanvasRenderingContext2D, box: { x: number; y: number; widthPx: number; heightPx: number }): void {
  const left = Math.round(box.x)
  const top = Math.round(box.y)
  const width = Math.max(3, Math.round(box.widthPx))
  const height = Math.round(box.heightPx)
  context.fillRect(left, top + 1, width, height - 2)
  context.fillRect(left + 1, top, width - 2, 1)
  context.fillRect(left + 1, top + height - 1, width - 2, 1)
}

/** Draws the bars, the point marks and the labels, in that order. Then outlines the marks that contain a `selected` event id. */
export function paintMarks(brush: TimelineBrush, boxes: readonly MarkBox[], band: Band, selected: ReadonlySet<number>): void {
  for (const box of boxes) if (box.mark.isBar) paintBar(brush, box, band)
  for (const box of boxes) if (!box.mark.isBar) paintPointMark(brush, box, band)
  for (const box of boxes) if (box.label !== null) paintLabel(brush, box, band)
  if (selected.size > 0) for (const box of boxes) if (hasEvent(box.mark, selected)) paintOutline(brush, box, band)
}

const markColour = ({ level }: TrackMark): string => levelColours[level]
const hasEvent = ({ items }: TrackMark, ids: ReadonlySet<number>): boolean =>
  items.some(({ event }) => event !== null && ids.has(event.id))

function paintBar({ context, colour }: TimelineBrush, { mark, x, widthPx }: MarkBox, band: Band): void {
  const y = band.y + (band.heightPx - barHeightPx) / 2
  context.fillStyle = colour(markColour(mark))
  context.globalAlpha = mark.level === 'info' ? 0.14 : 0.3
  fillBox(context, { x, y, widthPx, heightPx: barHeightPx })
  context.globalAlpha = 1
  // The translucent bar gets a solid left edge.
  context.fillRect(Math.round(x), Math.round(y) + 1, 3, barHeightPx - 2)
}

/** Problems are tallest. Other marks grow with the number of events that they represent. */
const computePointHeight = ({ count, level }: TrackMark): number =>
  level === 'info' ? Math.min(pointHeightMaxPx - 4, pointHeightMinPx + Math.log2(count)) : pointHeightMaxPx

function paintPointMark({ context, colour }: TimelineBrush, { mark, x, widthPx, sinceX }: MarkBox, band: Band): void {
  const heightPx = computePointHeight(mark)
  context.fillStyle = colour(markColour(mark))
  if (sinceX !== null && x - sinceX > errorBarMinPx) paintErrorBar(context, { fromX: sinceX, toX: x }, band)
  fillBox(context, { x, y: band.y + (band.heightPx - heightPx) / 2, widthPx, heightPx })
}

/** Draws a horizontal line up to the mark, with a vertical tick at its start. */
function paintErrorBar(context: CanvasRenderingContext2D, { fromX, toX }: { fromX: number; toX: number }, band: Band): void {
  const middle = Math.round(band.y + band.heightPx / 2)
  context.fillRect(Math.round(fromX), middle, Math.round(toX - fromX), 1)
  context.fillRect(Math.round(fromX), middle - 4, 1, 9)
}

function paintLabel({ context, colour }: TimelineBrush, { mark, label, x, widthPx }: MarkBox, band: Band): void {
  if (label === null) return
  const middle = band.y + band.heightPx / 2
  const isInside = mark.isBar && label.x >= x && label.x < x + widthPx
  if (!isInside) {
    // Hides the lines behind the text.
    context.fillStyle = colour('--panel')
    context.fillRect(label.x - 2, middle - 7, label.widthPx + 4, 14)
  }
  context.fillStyle = colour(mark.level === 'info' ? '--muted' : isInside ? '--text' : markColour(mark))
  context.fillText(truncateToWidth(label.text, label.textPx, label.widthPx), label.x, middle + 0.5)
}

function paintOutline({ context, colour }: TimelineBrush, { mark, x, widthPx }: MarkBox, band: Band): void {
  const heightPx = (mark.isBar ? barHeightPx : computePointHeight(mark)) + 4
  context.strokeStyle = colour('--accent')
  context.lineWidth = 2
  context.beginPath()
  context.roundRect(x - 2, band.y + (band.heightPx - heightPx) / 2, widthPx + 4, heightPx, radiusPx + 1)
  context.stroke()
}
