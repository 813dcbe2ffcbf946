import { pannedRange, rangeWithin, zoomedRange, type AxisLimits, type AxisRange } from '../../../charts/axis-range.ts'

/** An item in a strip, drawn to scale. There are no gaps between items. */
export interface StripItem {
  readonly start: number
  readonly size: number
  readonly tone: string
}

/** The visible range of the strip, in bytes. */
export type StripView = AxisRange

/** One item, or several adjacent ones that would be too narrow on their own. */
export interface StripPiece {
  readonly first: number
  readonly last: number
  /** The item that makes up almost all of the piece. Undefined if several have a similar size. */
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

export function layoutStripPieces(items: readonly StripItem[], view: StripView, widthPx: number): StripPiece[] {
  const scale = widthPx / Math.max(1, view.to - view.from)
  const pieces: StripPiece[] = []
  let first = Math.min(firstInView(items, view), items.length - 1)
  for (let index = Math.max(0, first); index < items.length; index += 1) {
    const item = items[index] as StripItem
    if (item.start >= view.to && item.size > 0 && pieces.length > 0) break
    const x = ((items[first] as StripItem).start - view.from) * scale
    const width = (item.start + item.size - view.from) * scale - x
    if (width < pieceWidthMin && index < items.length - 1) continue
    const joined = items.slice(first, index + 1)
    const main = mainItem(joined)
    pieces.push({
      first,
      last: index,
      main: main === undefined ? undefined : first + main,
      ...visible(x, width, widthPx),
      tone: mostBytes(joined),
    })
    first = index + 1
  }
  return pieces
}

/** Returns the first item that ends in or after the visible range. Uses binary search, because there can be tens of thousands. */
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
const visible = (x: number, width: number, widthPx: number): Pick<StripPiece, 'x' | 'width'> =>
  width >= pieceWidthMin ? { x, width } : { x: Math.min(x, widthPx - pieceWidthMin), width: pieceWidthMin }

const mainShare = 0.9

function mainItem(items: readonly StripItem[]): number | undefined {
  if (items.length === 1) return 0
  const sum = items.reduce((bytes, { size }) => bytes + size, 0)
  const found = items.findIndex(({ size }) => size > 0 && size >= sum * mainShare)
  return found === -1 ? undefined : found
}

function mostBytes(items: readonly StripItem[]): string {
  if (items.length === 1) return items[0]?.tone ?? ''
  const sizes = new Map<string, number>()
  for (const { tone, size } of items) sizes.set(tone, (sizes.get(tone) ?? 0) + size)
  return [...sizes].reduce((largest, next) => (next[1] > largest[1] ? next : largest))[0]
}

export const wholeView = (items: readonly StripItem[]): StripView => {
  const last = items.at(-1)
  return { from: items[0]?.start ?? 0, to: Math.max((last?.start ?? 0) + (last?.size ?? 0), (items[0]?.start ?? 0) + 1) }
}

const toAxisLimits = (whole: StripView): AxisLimits => ({ ...whole, shortest: viewBytesMin })

/** A `factor` below 1 zooms in. The byte at `around` keeps its screen position. */
export const zoomView = (view: StripView, whole: StripView, factor: number, around?: number): StripView =>
  zoomedRange(view, toAxisLimits(whole), factor, around)

export const panView = (view: StripView, whole: StripView, bytes: number): StripView =>
  pannedRange(view, toAxisLimits(whole), bytes)

/** Returns the view in which the item fills this fraction of the width. */
export function fitView({ start, size }: Omit<StripItem, 'tone'>, whole: StripView, share: number): StripView {
  const length = Math.max(viewBytesMin, size / share)
  return rangeWithin({ from: start + size / 2 - length / 2, to: start + size / 2 + length / 2 }, toAxisLimits(whole))
}

/** Moves the view just enough to contain the item. */
export function revealItem(view: StripView, whole: StripView, { start, size }: StripItem): StripView {
  if (start >= view.from && start + size <= view.to) return view
  if (size >= view.to - view.from) return rangeWithin({ from: start, to: start + size }, toAxisLimits(whole))
  return panView(view, whole, start < view.from ? start - view.from : start + size - view.to)
}
