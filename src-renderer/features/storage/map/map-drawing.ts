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
  readonly bytes: OpenBytes | undefined
  readonly view: StripView
  /** The selected segment, batch and record. An entry is undefined if it has not been loaded. */
  readonly selected: readonly (StripItem | undefined)[]
  readonly hovered: { readonly name: LayerName; readonly item: StripItem } | null
  readonly seek: SeekPath | undefined
  /** The origin of the positions on the scale. */
  readonly zero: number
}

export function drawMap(paint: Paint, picture: MapPicture): void {
  const { layers, view, selected, hovered } = picture
  const toX = pixelScale(view, paint.widthPx)
  drawScale(paint, picture, toX)
  const innermost = selected.at(-1)
  if (innermost !== undefined) drawBelow(paint, toX(innermost.start), toX(innermost.start + innermost.size))
  for (const layer of layers) drawLayer(paint, layer, view)
  drawEmptyRows(paint, picture)
  drawIndexes(paint, picture.batches, toX)
  drawSeek(paint, picture.seek, toX)
  if (picture.bytes !== undefined) drawBytes(paint, picture.bytes, toX)
  const toBox = ({ start, size }: StripItem, row: MapRow): Box => {
    const from = Math.max(-4, toX(start))
    const to = Math.min(paint.widthPx + 4, toX(start + size))
    return { ...mapRows[row], x: from, width: Math.max(3, to - from - 1) }
  }
  if (hovered !== null) drawOutline(paint, toBox(hovered.item, hovered.name), 'text', 1)
  if (hovered?.name === 'fields') drawOutline(paint, toBox(hovered.item, 'bytes'), 'text', 1)
  for (const [index, item] of selected.entries())
    if (item !== undefined && toX(item.start + item.size) >= 0 && toX(item.start) <= paint.widthPx)
      drawOutline(paint, toBox(item, rowNames[index] ?? 'records'), 'accent', 2)
}

const rowNames = ['segments', 'batches', 'records'] as const

type ToX = (byte: number) => number

function drawScale(paint: Paint, { view, zero }: MapPicture, toX: ToX): void {
  for (const { at, text } of computeByteTicks(view, paint.widthPx, zero)) {
    paint.context.fillStyle = paint.colour('grid')
    paint.context.fillRect(Math.round(toX(at)), 0, 1, mapRows.fields.y)
    drawFirstThatFits(paint, [text], { x: toX(at) + 4, y: 8, width: paint.widthPx - toX(at) - 4 }, { colour: 'faint' })
  }
}

/** Extends the selected item's highlight through the rows below, which show its contents. */
function drawBelow({ context, colour, widthPx, heightPx }: Paint, from: number, to: number): void {
  if (from > widthPx || to < 0 || to - from > widthPx * 2) return
  context.globalAlpha = 0.07
  context.fillStyle = colour('accent')
  context.fillRect(from, mapRows.segments.y, Math.max(1, to - from), heightPx)
  context.globalAlpha = 1
}

/** Returns a layer's visible pieces. */
export function visiblePieces({ items }: Layer, view: StripView, widthPx: number): StripPiece[] {
  const first = items[0]
  const last = items.at(-1)
  if (first === undefined || last === undefined || first.start >= view.to || last.start + last.size < view.from) return []
  return layoutStripPieces(items, view, widthPx)
}

function drawLayer(paint: Paint, layer: Layer, view: StripView): void {
  const { y, height } = mapRows[layer.name]
  for (const piece of visiblePieces(layer, view, paint.widthPx)) {
    const { x, width, tone, main } = piece
    const gap = width > 6 ? 1.5 : 0.5
    const left = Math.max(-4, x)
    const box = { x: left, y, height, width: Math.min(paint.widthPx + 4, x + width - gap) - left }
    if (box.width <= 0) continue
    drawBox(paint, box, tone)
    if (main !== undefined && box.width > labelledPx) drawLabel(paint, layer, main, { ...box, tone })
  }
}

const labelledPx = 20

/** Keeps the label in view while its item is only partly visible. */
function drawLabel(
  paint: Paint,
  { name, textOf }: Layer,
  index: number,
  { x, y, width, height, tone }: Box & { readonly tone: string },
): void {
  const { labels, notes } = textOf(index)
  const left = Math.max(0, x) + 8
  const room = { x: left, width: Math.min(x + width, paint.widthPx) - left - 5 }
  const isMono = name !== 'fields'
  const middle = y + height / 2 + 0.5
  const style = { colour: 'text', mono: isMono, sizePx: isMono ? 12 : 11 }
  // Give the label a background, or the lines of a hatched item would run through it.
  const background = isHatched(tone) ? { background: `tone-${tone}` } : {}
  // Field names are still recognizable when truncated; numbers are not.
  if (name === 'fields') drawText(paint, labels[0] ?? '', { ...room, y: middle }, style)
  else drawFirstThatFits(paint, labels, { ...room, y: notes === undefined ? middle : y + 16 }, { ...style, ...background })
  if (notes !== undefined) drawFirstThatFits(paint, notes, { ...room, y: y + 32 }, { colour: 'muted' })
}

function drawHint(paint: Paint, row: MapRow, text: string): void {
  const { y, height } = mapRows[row]
  drawBox(paint, { x: 0, y, width: paint.widthPx, height }, 'empty')
  drawText(paint, text, { x: 8, y: y + height / 2 + 0.5, width: paint.widthPx }, { colour: 'faint' })
}

/** Without this hint, the log would look empty after the last loaded batch. */
function drawMissingBatches(paint: Paint, { batches: { loaded, estimate }, view }: MapPicture): void {
  const last = loaded.at(-1)
  const batch = last?.window.batches.at(-1)
  const missing = (estimate ?? 0) - loaded.reduce((count, { window }) => count + window.batches.length, 0)
  if (last === undefined || batch === undefined || missing <= 0) return
  const end = last.start + batch.position + batch.sizeBytes
  const x = ((end - view.from) / (view.to - view.from)) * paint.widthPx + 8
  const { y, height } = mapRows.batches
  drawText(paint, words.moreBatches(missing), { x, y: y + height / 2, width: paint.widthPx - x }, { colour: 'muted' })
}

/** Fills empty rows with a hint about what appears there when zooming in. */
function drawEmptyRows(paint: Paint, picture: MapPicture): void {
  const { layers, batches, bytes } = picture
  const { estimate, loaded } = batches
  const hint = (row: MapRow, text: string) => drawHint(paint, row, text)
  const has = (name: LayerName) => layers.some(layer => layer.name === name && layer.items.length > 0)
  const isEmpty = layers.every(({ items }) => items.every(({ size }) => size === 0))
  if (!has('batches'))
    hint('batches', isEmpty ? words.noRecords : estimate === null || loaded.length > 0 ? '' : words.tooMany(estimate))
  else drawMissingBatches(paint, picture)
  if (!has('records')) hint('records', has('batches') ? words.zoomForRecords : '')
  if (bytes !== undefined) return
  hint('fields', has('records') ? words.zoomForFields : '')
  hint('bytes', '')
}

/** The minimum byte width that fits two hex digits. The font grows with the width, up to its normal size. */
const hexFromPx = 12
const hexSizePx = 11.5

/** Draws the bytes in hex with their characters below, once there is room. */
function drawBytes(paint: Paint, { start, scale, hex, fields }: OpenBytes, toX: ToX): void {
  const { y } = mapRows.bytes
  const bytePx = toX(start + scale) - toX(start)
  if (bytePx < hexFromPx) return drawHint(paint, 'bytes', words.zoomForBytes)
  const sizePx = Math.min(hexSizePx, bytePx * 0.66)
  const first = Math.max(0, Math.floor(-toX(start) / bytePx))
  const last = Math.min(hex.length / 2, first + Math.ceil(paint.widthPx / bytePx) + 1)
  const findFieldIndex = (at: number) => fields.findIndex(field => at >= field.at && at < field.at + field.length)
  for (let at = first; at < last; at += 1) {
    const room = { x: toX(start + at * scale), width: bytePx }
    const field = findFieldIndex(at)
    const digits = hex.slice(at * 2, at * 2 + 2)
    const code = Number.parseInt(digits, 16)
    const colour = field === -1 ? 'muted' : `p${field % 6}`
    drawText(paint, digits, { ...room, y: y + 9 }, { colour, mono: true, align: 'center', sizePx })
    const character = code > 32 && code < 127 ? String.fromCharCode(code) : '·'
    drawText(paint, character, { ...room, y: y + 25 }, { colour: 'faint', mono: true, align: 'center', sizePx })
  }
}

/** Highlights what a broker scans in a lookup: from the index entry, drawn as a thicker pin, up to the batch. */
function drawSeek(paint: Paint, path: SeekPath | undefined, toX: (byte: number) => number): void {
  if (path === undefined) return
  const from = toX(path.from)
  const to = toX(path.to)
  if (to < 0 || from > paint.widthPx) return
  const { context, colour } = paint
  const { y, height } = mapRows.batches
  const head = mapRows.offsets.y + 4
  context.fillStyle = colour('accent')
  context.fillRect(from - 0.5, head, 2, y + height + 3 - head)
  context.fillRect(from - 0.5, y + height + 1.5, Math.max(3, to - from), 3)
  context.beginPath()
  context.arc(Math.max(3.5, from + 0.5), head, 3.5, 0, 2 * Math.PI)
  context.fill()
  const { scannedBytes, scannedBatches } = path
  const room = { x: Math.max(0, from) + 9, y: mapRows.times.y + mapRows.times.height / 2, width: 260 }
  const text = scannedBytes === 0 ? texts.segment.found : texts.segment.scanned(scannedBytes, scannedBatches)
  drawText(paint, text, room, { colour: 'accent', sizePx: 10.5, background: 'panel' })
}
