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
import { drawEmptyRows, drawRowHint } from './row-hints.ts'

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

type ToX = (byte: number) => number

/** Boxes are clipped this far outside the canvas, so that their cut edges are not visible. */
const overhangPx = 4

/** Draws the whole map, from back to front. */
export function drawMap(paint: Paint, picture: MapPicture): void {
  const { layers, view, selected } = picture
  const toX = pixelScale(view, paint.widthPx)
  drawScale(paint, picture, toX)
  const innermost = selected.at(-1)
  if (innermost !== undefined) shadeSelection(paint, toX(innermost.start), toX(innermost.start + innermost.size))
  for (const layer of layers) drawLayer(paint, layer, view)
  drawEmptyRows(paint, picture)
  // The entries of the offset index and the time index have rows of their own, above the batches.
  drawIndexes(paint, picture.batches, toX)
  drawSeek(paint, picture.seek, toX)
  if (picture.bytes !== undefined) drawBytes(paint, picture.bytes, toX)
  outlineHovered(paint, picture, toX)
  outlineSelected(paint, picture, toX)
}

function drawScale(paint: Paint, { view, zero }: MapPicture, toX: ToX): void {
  for (const { at, text } of computeByteTicks(view, paint.widthPx, zero)) {
    paint.context.fillStyle = paint.colour('grid')
    paint.context.fillRect(Math.round(toX(at)), 0, 1, mapRows.fields.y)
    drawFirstThatFits(paint, [text], { x: toX(at) + 4, y: 8, width: paint.widthPx - toX(at) - 4 }, { colour: 'faint' })
  }
}

/** Extends the selected item's highlight through the rows below, which show its contents. */
function shadeSelection({ context, colour, widthPx, heightPx }: Paint, from: number, to: number): void {
  const isOffScreen = from > widthPx || to < 0
  const isFarWiderThanCanvas = to - from > widthPx * 2
  if (isOffScreen || isFarWiderThanCanvas) return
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

/** Narrower boxes get no label. */
const labelledBoxMinPx = 20

function drawLayer(paint: Paint, layer: Layer, view: StripView): void {
  const { y, height } = mapRows[layer.name]
  for (const piece of visiblePieces(layer, view, paint.widthPx)) {
    // `tone` names the colour. `main` is set if one item makes up almost all of the piece, and only then does the piece get a label.
    const { x, width, tone, main: mainItemIndex } = piece
    const gapToNextPx = width > 6 ? 1.5 : 0.5
    const left = Math.max(-overhangPx, x)
    const right = Math.min(paint.widthPx + overhangPx, x + width - gapToNextPx)
    const box = { x: left, y, height, width: right - left }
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
  // `labels` are alternative texts, from the longest to the shortest. `notes` are alternatives for a second line, if the item has one.
  const { labels, notes } = textOf(index)
  const left = Math.max(0, x) + 8
  const textArea = { x: left, width: Math.min(x + width, paint.widthPx) - left - 5 }
  const middle = y + height / 2 + 0.5
  if (name === 'fields') {
    // A field's name may be truncated, because it stays recognizable. The other rows have numbers, which must be drawn in full.
    drawText(paint, labels[0] ?? '', { ...textArea, y: middle }, { colour: 'text', mono: false, sizePx: 11 })
  } else {
    const labelY = notes === undefined ? middle : y + 16
    // Give the label a background, or the lines of a hatched item would run through it.
    const background = isHatched(tone) ? { background: `tone-${tone}` } : {}
    drawFirstThatFits(paint, labels, { ...textArea, y: labelY }, { colour: 'text', mono: true, sizePx: 12, ...background })
  }
  if (notes !== undefined) drawFirstThatFits(paint, notes, { ...textArea, y: y + 32 }, { colour: 'muted' })
}

/** The minimum byte width that fits two hex digits. The font grows with the width, up to its normal size. */
const hexByteMinPx = 12
const hexSizePx = 11.5

/** Draws the bytes in hex with their characters below, once there is room. */
function drawBytes(paint: Paint, { start, scale, hex, fields }: OpenBytes, toX: ToX): void {
  const { y } = mapRows.bytes
  // `scale` is the number of file bytes per shown byte. It is below 1 for a compressed record, whose bytes are shown uncompressed.
  const bytePx = toX(start + scale) - toX(start)
  if (bytePx < hexByteMinPx) return drawRowHint(paint, 'bytes', texts.map.zoomForBytes)
  const sizePx = Math.min(hexSizePx, bytePx * 0.66)
  const firstVisible = Math.max(0, Math.floor(-toX(start) / bytePx))
  const visibleEnd = Math.min(hex.length / 2, firstVisible + Math.ceil(paint.widthPx / bytePx) + 1)
  const findFieldIndex = (at: number) => fields.findIndex(field => at >= field.at && at < field.at + field.length)
  for (let at = firstVisible; at < visibleEnd; at += 1) {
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

/** Shows how a broker looks up an offset or a time: it starts at an index entry (`path.from`), and scans up to the batch (`path.to`). */
function drawSeek(paint: Paint, path: SeekPath | undefined, toX: ToX): void {
  if (path === undefined) return
  const from = toX(path.from)
  const to = toX(path.to)
  if (to < 0 || from > paint.widthPx) return
  const { context, colour } = paint
  const { y, height } = mapRows.batches
  const pinHeadY = mapRows.offsets.y + 4
  context.fillStyle = colour('accent')
  // A vertical line marks the index entry, and a bar below the batches marks the scanned bytes.
  context.fillRect(from - 0.5, pinHeadY, 2, y + height + 3 - pinHeadY)
  context.fillRect(from - 0.5, y + height + 1.5, Math.max(3, to - from), 3)
  // A dot on top makes the line look like a pin.
  context.beginPath()
  context.arc(Math.max(3.5, from + 0.5), pinHeadY, 3.5, 0, 2 * Math.PI)
  context.fill()
  const { scannedBytes, scannedBatches } = path
  const textArea = { x: Math.max(0, from) + 9, y: mapRows.times.y + mapRows.times.height / 2, width: 260 }
  const text = scannedBytes === 0 ? texts.segment.found : texts.segment.scanned(scannedBytes, scannedBatches)
  drawText(paint, text, textArea, { colour: 'accent', sizePx: 10.5, background: 'panel' })
}

function outlineHovered(paint: Paint, { hovered }: MapPicture, toX: ToX): void {
  if (hovered === null) return
  drawOutline(paint, computeOutlineBox(paint, hovered.item, hovered.name, toX), 'text', 1)
  // A field's bytes are outlined too.
  if (hovered.name === 'fields') drawOutline(paint, computeOutlineBox(paint, hovered.item, 'bytes', toX), 'text', 1)
}

/** The row of each entry in `MapPicture.selected`. */
const selectionRows = ['segments', 'batches', 'records'] as const

function outlineSelected(paint: Paint, { selected }: MapPicture, toX: ToX): void {
  for (const [index, item] of selected.entries()) {
    if (item === undefined) continue
    const row = selectionRows[index] ?? 'records'
    const isVisible = toX(item.start + item.size) >= 0 && toX(item.start) <= paint.widthPx
    if (isVisible) drawOutline(paint, computeOutlineBox(paint, item, row, toX), 'accent', 2)
  }
}

/** Returns the box around an item in a row. It is at least 3 pixels wide, so that a tiny item can still be seen. */
function computeOutlineBox(paint: Paint, { start, size }: StripItem, row: MapRow, toX: ToX): Box {
  const left = Math.max(-overhangPx, toX(start))
  const right = Math.min(paint.widthPx + overhangPx, toX(start + size))
  return { ...mapRows[row], x: left, width: Math.max(3, right - left - 1) }
}
