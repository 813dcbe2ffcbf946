// Draws the partition map on a canvas. The map shows a partition's log files as one horizontal strip of bytes, which the user can pan and
// zoom. Each row divides the same bytes more finely: into segments, batches, records, fields and single bytes. A `Layer` has the items of
// one row. Their positions are in bytes, and `toX` converts them to pixels.
import { computeByteTicks } from '../batch/byte-ticks.ts'
import { drawIndexes } from '../batch/index-entries.ts'
import { type Layer, type LayerName, type OpenBytes, mapRows, type MapRow } from './map-layers.ts'
import { drawBox, drawOutline, drawText, drawFirstThatFits, isHatched, type Box, type Paint } from './paint.ts'
import type { SeekPath } from './seek-path.ts'
import { pixelScale, layoutStripPieces, type StripItem, type StripPiece, type StripView } from './strip-layout.ts'
import { texts } from '../texts.ts'
import type { VisibleBatches } from '../use-batches.ts'

const words = texts.map

export interface MapPicture {
  readonly layers: readonly Layer[]
  readonly batches: VisibleBatches
  /** The content of the record or batch header whose fields and bytes are shown. */
  readonly bytes: OpenBytes | undefined
  /** The visible range, in bytes. */
  readonly view: StripView
  /** The selected segment, batch and record. An entry is undefined if it has not been loaded. */
  readonly selected: readonly (StripItem | undefined)[]
  readonly hovered: { readonly name: LayerName; readonly item: StripItem } | null
  /** The bytes that a broker would scan for the offset or time that the user has looked up. */
  readonly seek: SeekPath | undefined
  /** The position that the scale labels as 0: the start of the selected segment, or else of the partition. */
  readonly zero: number
}

/** Boxes are clipped this far outside the canvas, so that their cut edges are not visible. */
const overhangPx = 4
/** The row of each entry in `MapPicture.selected`. */
const selectionRows = ['segments', 'batches', 'records'] as const
/** Narrower boxes get no label. */
const labelledBoxMinPx = 20

export function drawMap(paint: Paint, picture: MapPicture): void {
  const { layers, view, selected, hovered } = picture
  const toX = pixelScale(view, paint.widthPx)
  drawScale(paint, picture, toX)
  const innermost = selected.at(-1)
  if (innermost !== undefined) shadeSelection(paint, toX(innermost.start), toX(innermost.start + innermost.size))
  for (const layer of layers) drawLayer(paint, layer, view)
  drawEmptyRows(paint, picture)
  drawIndexes(paint, picture.batches, toX)
  drawSeek(paint, picture.seek, toX)
  if (picture.bytes !== undefined) drawBytes(paint, picture.bytes, toX)
  const toBox = ({ start, size }: StripItem, row: MapRow): Box => {
    const from = Math.max(-overhangPx, toX(start))
    const to = Math.min(paint.widthPx + overhangPx, toX(start + size))
    return { ...mapRows[row], x: from, width: Math.max(3, to - from - 1) }
  }
  if (hovered !== null) drawOutline(paint, toBox(hovered.item, hovered.name), 'text', 1)
  if (hovered?.name === 'fields') drawOutline(paint, toBox(hovered.item, 'bytes'), 'text', 1)
  const isVisible = ({ start, size }: StripItem) => toX(start + size) >= 0 && toX(start) <= paint.widthPx
  for (const [index, item] of selected.entries())
    if (item !== undefined && isVisible(item)) drawOutline(paint, toBox(item, selectionRows[index] ?? 'records'), 'accent', 2)
}

type ToX = (byte: number) => number

function drawScale(paint: Paint, { view, zero }: MapPicture, toX: ToX): void {
  for (const { at, text } of computeByteTicks(view, paint.widthPx, zero)) {
    paint.context.fillStyle = paint.colour('grid')
    paint.context.fillRect(Math.round(toX(at)), 0, 1, mapRows.fields.y)
    drawFirstThatFits(paint, [text], { x: toX(at) + 4, y: 8, width: paint.widthPx - toX(at) - 4 }, { colour: 'faint' })
  }
}

/** Extends the selected item's highlight through the rows below, which show its contents. */
function shadeSelection({ context, colour, widthPx, heightPx }: Paint, from: number, to: number): void {
  if (from > widthPx || to < 0 || to - from > widthPx * 2) return
  context.globalAlpha = 0.07
  context.fillStyle = colour('accent')
  context.fillRect(from, mapRows.segments.y, Math.max(1, to - from), heightPx)
  context.globalAlpha = 1
}

/** Returns a layer's visible pieces. A piece is one box: a single item, or several adjacent ones that would be too narrow on their own. */
export function visiblePieces({ items }: Layer, view: StripView, widthPx: number): StripPiece[] {
  const first = items[0]
  const last = items.at(-1)
  if (first === undefined || last === undefined || first.start >= view.to || last.start + last.size < view.from) return []
  return layoutStripPieces(items, view, widthPx)
}

function drawLayer(paint: Paint, layer: Layer, view: StripView): void {
  const { y, height } = mapRows[layer.name]
  for (const piece of visiblePieces(layer, view, paint.widthPx)) {
    // A piece is labelled only if one item makes up almost all of it.
    const { x, width, tone, main: mainItemIndex } = piece
    const gap = width > 6 ? 1.5 : 0.5
    const left = Math.max(-overhangPx, x)
    const box = { x: left, y, height, width: Math.min(paint.widthPx + overhangPx, x + width - gap) - left }
    if (box.width <= 0) continue
    drawBox(paint, box, tone)
    if (mainItemIndex !== undefined && box.width > labelledBoxMinPx) drawLabel(paint, layer, mainItemIndex, { ...box, tone })
  }
}

/** Keeps the label in view while its item is only partly visible. */
function drawLabel(
  paint: Paint,
  { name, textOf }: Layer,
  index: number,
  { x, y, width, height, tone }: Box & { readonly tone: string },
): void {
  const { labels, notes } = textOf(index)
  const left = Math.max(0, x) + 8
  const textArea = { x: left, width: Math.min(x + width, paint.widthPx) - left - 5 }
  const isMono = name !== 'fields'
  const middle = y + height / 2 + 0.5
  const style = { colour: 'text', mono: isMono, sizePx: isMono ? 12 : 11 }
  // Give the label a background, or the lines of a hatched item would run through it.
  const background = isHatched(tone) ? { background: `tone-${tone}` } : {}
  // Field names are still recognizable when truncated; numbers are not.
  if (name === 'fields') drawText(paint, labels[0] ?? '', { ...textArea, y: middle }, style)
  else drawFirstThatFits(paint, labels, { ...textArea, y: notes === undefined ? middle : y + 16 }, { ...style, ...background })
  if (notes !== undefined) drawFirstThatFits(paint, notes, { ...textArea, y: y + 32 }, { colour: 'muted' })
}

function drawHint(paint: Paint, row: MapRow, text: string): void {
  const { y, height } = mapRows[row]
  drawBox(paint, { x: 0, y, width: paint.widthPx, height }, 'empty')
  drawText(paint, text, { x: 8, y: y + height / 2 + 0.5, width: paint.widthPx }, { colour: 'faint' })
}

/** Says how many visible batches are not loaded. Otherwise the log would look empty after the last loaded batch. */
function drawMissingBatches(paint: Paint, { batches: { loaded: loadedRuns, estimate }, view }: MapPicture): void {
  // Batches are loaded in consecutive runs. `estimate` is the number of visible batches, and null unless there are too many to load.
  const lastRun = loadedRuns.at(-1)
  const lastBatch = lastRun?.window.batches.at(-1)
  const missing = (estimate ?? 0) - loadedRuns.reduce((count, { window }) => count + window.batches.length, 0)
  if (lastRun === undefined || lastBatch === undefined || missing <= 0) return
  const end = lastRun.start + lastBatch.position + lastBatch.sizeBytes
  const x = ((end - view.from) / (view.to - view.from)) * paint.widthPx + 8
  const { y, height } = mapRows.batches
  drawText(paint, words.moreBatches(missing), { x, y: y + height / 2, width: paint.widthPx - x }, { colour: 'muted' })
}

/** Fills empty rows with a hint about what appears there when zooming in. */
function drawEmptyRows(paint: Paint, picture: MapPicture): void {
  const { layers, bytes } = picture
  const hint = (row: MapRow, text: string) => drawHint(paint, row, text)
  const has = (name: LayerName) => layers.some(layer => layer.name === name && layer.items.length > 0)
  if (!has('batches')) hint('batches', explainEmptyBatchRow(picture))
  else drawMissingBatches(paint, picture)
  if (!has('records')) hint('records', has('batches') ? words.zoomForRecords : '')
  if (bytes !== undefined) return
  hint('fields', has('records') ? words.zoomForFields : '')
  hint('bytes', '')
}

function explainEmptyBatchRow({ layers, batches: { estimate, loaded } }: MapPicture): string {
  const isLogEmpty = layers.every(({ items }) => items.every(({ size }) => size === 0))
  if (isLogEmpty) return words.noRecords
  const areTooManyToLoad = estimate !== null && loaded.length === 0
  return areTooManyToLoad ? words.tooMany(estimate) : ''
}

/** The minimum byte width that fits two hex digits. The font grows with the width, up to its normal size. */
const hexByteMinPx = 12
const hexSizePx = 11.5

/** Draws the bytes in hex with their characters below, once there is room. */
function drawBytes(paint: Paint, { start, scale, hex, fields }: OpenBytes, toX: ToX): void {
  const { y } = mapRows.bytes
  const bytePx = toX(start + scale) - toX(start)
  if (bytePx < hexByteMinPx) return drawHint(paint, 'bytes', words.zoomForBytes)
  const sizePx = Math.min(hexSizePx, bytePx * 0.66)
  const first = Math.max(0, Math.floor(-toX(start) / bytePx))
  const last = Math.min(hex.length / 2, first + Math.ceil(paint.widthPx / bytePx) + 1)
  const findFieldIndex = (at: number) => fields.findIndex(field => at >= field.at && at < field.at + field.length)
  for (let at = first; at < last; at += 1) {
    const textArea = { x: toX(start + at * scale), width: bytePx }
    const field = findFieldIndex(at)
    const digits = hex.slice(at * 2, at * 2 + 2)
    const code = Number.parseInt(digits, 16)
    // The fields cycle through the palette colours `p0` to `p5`.
    const colour = field === -1 ? 'muted' : `p${field % 6}`
    drawText(paint, digits, { ...textArea, y: y + 9 }, { colour, mono: true, align: 'center', sizePx })
    const isVisibleAscii = code > 32 && code < 127
    const character = isVisibleAscii ? String.fromCharCode(code) : '·'
    drawText(paint, character, { ...textArea, y: y + 25 }, { colour: 'faint', mono: true, align: 'center', sizePx })
  }
}

/** Highlights what a broker scans in a lookup: from the index entry, drawn as a thicker pin, up to the batch. */
function drawSeek(paint: Paint, path: SeekPath | undefined, toX: ToX): void {
  if (path === undefined) return
  const from = toX(path.from)
  const to = toX(path.to)
  if (to < 0 || from > paint.widthPx) return
  const { context, colour } = paint
  const { y, height } = mapRows.batches
  const pinHeadY = mapRows.offsets.y + 4
  context.fillStyle = colour('accent')
  context.fillRect(from - 0.5, pinHeadY, 2, y + height + 3 - pinHeadY)
  context.fillRect(from - 0.5, y + height + 1.5, Math.max(3, to - from), 3)
  context.beginPath()
  context.arc(Math.max(3.5, from + 0.5), pinHeadY, 3.5, 0, 2 * Math.PI)
  context.fill()
  const { scannedBytes, scannedBatches } = path
  const textArea = { x: Math.max(0, from) + 9, y: mapRows.times.y + mapRows.times.height / 2, width: 260 }
  const text = scannedBytes === 0 ? texts.segment.found : texts.segment.scanned(scannedBytes, scannedBatches)
  drawText(paint, text, textArea, { colour: 'accent', sizePx: 10.5, background: 'panel' })
}
