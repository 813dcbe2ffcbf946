// A strip is one row of the storage map. It draws items, such as a partition's segments or a segment's batches, side by side and as wide
// as their share of the bytes. This file lays out the visible part of a strip, and zooms and pans it.
import { pannedRange, rangeWithin, zoomedRange, type AxisLimits, type AxisRange } from '../../../charts/axis-range.ts'

/** `start` and `size` are in bytes. There are no gaps between items. */
export interface StripItem {
  readonly start: number
  readonly size: number
  /** The name of its colour. */
  readonly tone: string
}

/** The visible range of the strip, in bytes. */
export type StripView = AxisRange

/** One drawn box: a single item, or several adjacent ones that would be too narrow on their own. */
export interface StripPiece {
  /** The indexes of its first and last item. */
  readonly first: number
  readonly last: number
  /** The index of the item that makes up almost all of the piece. Undefined if several have a similar size. */
  readonly main: number | undefined
  readonly x: number
  readonly width: number
  /** The tone that covers the most bytes. */
  readonly tone: string
}

/** Returns a function that converts file positions to screen positions. */
export const pixelScale =
  ({ from, to }: StripView, widthPx: number) =>
  (byte: number): number =>
    ((byte - from) * widthPx) / Math.max(1, to - from)

/** Narrower items are merged, so that the number of pieces depends only on the width. */
const pieceWidthMin = 4
/** The smallest visible range. It is tiny because a few compressed bytes can expand to many. */
const viewBytesMin = 16

/** Walks through the visible items. Each piece takes items until it is at least `pieceWidthMin` pixels wide. */
export function layoutStripPieces(items: readonly StripItem[], view: StripView, widthPx: number): StripPiece[] {
  if (items.length === 0) return []
  const pixelsPerByte = widthPx / Math.max(1, view.to - view.from)
  const pieces: StripPiece[] = []
  const lastIndex = items.length - 1
  // The first item of the piece that is being collected. If the view lies beyond all items, the last one is drawn.
  let firstIndex = Math.min(firstInView(items, view), lastIndex)
  for (let index = firstIndex; index <= lastIndex; index += 1) {
    const item = items[index] as StripItem
    // An empty item at the right edge, such as a new segment, is still drawn.
    const isPastView = item.start >= view.to && item.size > 0
    if (isPastView && pieces.length > 0) break
    const x = ((items[firstIndex] as StripItem).start - view.from) * pixelsPerByte
    const endX = (item.start + item.size - view.from) * pixelsPerByte
    const width = endX - x
    const needsMoreItems = width < pieceWidthMin && index < lastIndex
    if (needsMoreItems) continue
    const pieceItems = items.slice(firstIndex, index + 1)
    const main = findMainItem(pieceItems)
    pieces.push({
      first: firstIndex,
      last: index,
      main: main === undefined ? undefined : firstIndex + main,
      ...withMinimumWidth(x, width, widthPx),
      tone: findDominantTone(pieceItems),
    })
    firstIndex = index + 1
  }
  return pieces
}

/** Returns the index of the first item that ends in or after the visible range. A strip can have tens of thousands of items. */
export function firstInView(items: readonly StripItem[], { from }: StripView): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const { start, size } = items[middle] as StripItem
    if (start >= from || start + size > from) high = middle
    else low = middle + 1
  }
  return low
}

/** Enforces a minimum width, so that an empty last item, such as a new segment, stays visible. */
const withMinimumWidth = (x: number, width: number, widthPx: number): Pick<StripPiece, 'x' | 'width'> =>
  width >= pieceWidthMin ? { x, width } : { x: Math.min(x, widthPx - pieceWidthMin), width: pieceWidthMin }

/** The main item has at least this fraction of its piece's bytes. */
const mainShare = 0.9

function findMainItem(items: readonly StripItem[]): number | undefined {
  if (items.length === 1) return 0
  const totalBytes = items.reduce((bytes, { size }) => bytes + size, 0)
  const found = items.findIndex(({ size }) => size > 0 && size >= totalBytes * mainShare)
  return found === -1 ? undefined : found
}

function findDominantTone(items: readonly StripItem[]): string {
  if (items.length === 1) return items[0]?.tone ?? ''
  const bytesByTone = new Map<string, number>()
  for (const { tone, size } of items) bytesByTone.set(tone, (bytesByTone.get(tone) ?? 0) + size)
  return [...bytesByTone].reduce((largest, next) => (next[1] > largest[1] ? next : largest))[0]
}

/** Returns the view of all items. It is at least one byte long, even if there are none or all are empty. */
export const wholeView = (items: readonly StripItem[]): StripView => {
  const from = items[0]?.start ?? 0
  const last = items.at(-1)
  const end = last === undefined ? from : last.start + last.size
  return { from, to: Math.max(end, from + 1) }
}

const toAxisLimits = (wholeStrip: StripView): AxisLimits => ({ ...wholeStrip, shortest: viewBytesMin })

/** A `factor` below 1 zooms in. The byte at `around` keeps its screen position. */
export const zoomView = (view: StripView, wholeStrip: StripView, factor: number, around?: number): StripView =>
  zoomedRange(view, toAxisLimits(wholeStrip), factor, around)

export const panView = (view: StripView, wholeStrip: StripView, bytes: number): StripView =>
  pannedRange(view, toAxisLimits(wholeStrip), bytes)

/** Returns the view in which the item fills this fraction of the width. */
export function fitView({ start, size }: Omit<StripItem, 'tone'>, wholeStrip: StripView, widthFraction: number): StripView {
  const length = Math.max(viewBytesMin, size / widthFraction)
  const middle = start + size / 2
  return rangeWithin({ from: middle - length / 2, to: middle + length / 2 }, toAxisLimits(wholeStrip))
}

/** Moves the view just enough to contain the item. */
export function revealItem(view: StripView, wholeStrip: StripView, { start, size }: StripItem): StripView {
  const end = start + size
  const isInView = start >= view.from && end <= view.to
  if (isInView) return view
  const needsWholeWidth = size >= view.to - view.from
  if (needsWholeWidth) return rangeWithin({ from: start, to: end }, toAxisLimits(wholeStrip))
  const startsLeftOfView = start < view.from
  return panView(view, wholeStrip, startsLeftOfView ? start - view.from : end - view.to)
}
