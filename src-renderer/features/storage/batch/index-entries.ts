import type { BatchView } from '../../../../src-main/contract/views/storage.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import type { StripItem } from '../map/strip-layout.ts'
import { texts } from '../texts.ts'
import type { LoadedBatches, VisibleBatches } from '../use-batches.ts'
import { mapRows } from '../map/map-layers.ts'
import { drawText, drawFirstThatFits, type Paint } from '../map/paint.ts'

type ToX = (byte: number) => number
type IndexRow = 'offsets' | 'times'

const colours: Readonly<Record<IndexRow, string>> = { offsets: 'info', times: 'number' }

/** Draws each index entry as a pin, with its head in the index's row and its tip on the batch that the entry points to. */
export function drawIndexes(paint: Paint, { loaded, estimate }: VisibleBatches, toX: ToX): void {
  const ticks = getIndexTicks(loaded)
  const offsets = listPins(paint, ticks.offsets, toX)
  const times = listPins(paint, ticks.times, toX)
  if (estimate !== null && loaded.length === 0) drawHint(paint, texts.map.zoomForEntries)
  else if (loaded.length > 0 && ticks.offsets.length + ticks.times.length === 0) drawHint(paint, texts.map.noEntries)
  drawPins(paint, offsets, 'offsets')
  drawPins(paint, times, 'times')
  // Both rows of labels avoid the offset index's pins, because those also cross the time index's row.
  drawLabels(paint, offsets, offsets, 'offsets')
  drawLabels(paint, times, offsets, 'times')
}

const drawHint = (paint: Paint, text: string): void =>
  drawText(
    paint,
    text,
    { x: 8, y: mapRows.offsets.y + mapRows.offsets.height / 2, width: paint.widthPx - 8 },
    { colour: 'faint', background: 'panel' },
  )

interface Pin {
  readonly x: number
  readonly label: string
}

const pinGapPx = 3

/** Returns the visible entries, skipping those that are too close to the previous one to distinguish. */
function listPins({ widthPx }: Paint, ticks: readonly IndexTick[], toX: ToX): Pin[] {
  const pins: Pin[] = []
  let behind = Number.NEGATIVE_INFINITY
  for (const { batch, label } of ticks) {
    const x = toX(batch.start)
    if (x < 0 || x > widthPx || x - behind < pinGapPx) continue
    behind = x
    pins.push({ x: Math.round(x), label })
  }
  return pins
}

/** With less space than this per pin, pins stay within their row, because they would otherwise hide everything behind them. */
const longPinPx = 14

function drawPins(paint: Paint, pins: readonly Pin[], row: IndexRow): void {
  const { context, colour } = paint
  const { y, height } = mapRows[row]
  const isLong = pins.length * longPinPx <= paint.widthPx
  const head = y + 4
  const end = isLong ? mapRows.batches.y - 1 : y + height
  context.fillStyle = colour(colours[row])
  for (const { x } of pins) {
    context.fillRect(x, head, 1, end - head)
    context.beginPath()
    context.arc(Math.max(2.5, x + 0.5), head, 2.5, 0, 2 * Math.PI)
    if (isLong) {
      context.moveTo(x - 2.5, end - 4)
      context.lineTo(x + 3.5, end - 4)
      context.lineTo(x + 0.5, end)
    }
    context.fill()
  }
}

function drawLabels(paint: Paint, pins: readonly Pin[], passing: readonly Pin[], row: IndexRow): void {
  const { y, height } = mapRows[row]
  let behind = 0
  for (const [index, { x, label }] of pins.entries()) {
    while ((passing[behind]?.x ?? Number.POSITIVE_INFINITY) <= x) behind += 1
    const width = Math.min(pins[index + 1]?.x ?? paint.widthPx, passing[behind]?.x ?? paint.widthPx) - x - 14
    const room = { x: x + 7, y: y + height / 2 - 1, width }
    if (width > 12) drawFirstThatFits(paint, [label], room, { colour: 'muted', mono: true, sizePx: 9.5, background: 'panel' })
  }
}

const words = texts.map

/** An index entry, and the batch that it points to. */
export interface IndexTick {
  readonly batch: StripItem
  readonly segment: number
  readonly position: number
  readonly label: string
  readonly title: string
  readonly lineOf: (timeText: (ms: number) => string) => string
}

export interface IndexTicks {
  readonly offsets: readonly IndexTick[]
  readonly times: readonly IndexTick[]
}

const cache = new WeakMap<LoadedBatches, IndexTicks>()

/** Returns the index entries for the loaded batches. They are cached, because every frame needs them. */
export function getIndexTicks(loaded: readonly LoadedBatches[]): IndexTicks {
  const all = loaded.map(one => {
    const ticks = cache.get(one) ?? buildIndexTicks(one)
    cache.set(one, ticks)
    return ticks
  })
  return { offsets: all.flatMap(({ offsets }) => offsets), times: all.flatMap(({ times }) => times) }
}

function buildIndexTicks({ segment, start, window: { batches, offsetEntries, timeEntries } }: LoadedBatches): IndexTicks {
  const tickTo = (batch: BatchView | undefined, position: number): Pick<IndexTick, 'batch' | 'segment' | 'position'> => ({
    batch: { start: start + position, size: batch?.sizeBytes ?? 0, tone: '' },
    segment,
    position,
  })
  return {
    offsets: offsetEntries.map(({ entry, offset, position }) => ({
      ...tickTo(
        firstBatch(batches, it => it.position >= position),
        position,
      ),
      label: formatCount(offset),
      title: words.offsetEntry(entry),
      lineOf: () => words.offsetLeads(offset, position),
    })),
    // A time index entry points to an offset, which in turn identifies a batch.
    times: timeEntries.flatMap(({ entry, offset, timestampMs }) => {
      const batch = firstBatch(batches, it => it.lastOffset >= offset)
      if (batch === undefined) return []
      return [
        {
          ...tickTo(batch, batch.position),
          label: `→ ${formatCount(offset)}`,
          title: words.timeEntry(entry),
          lineOf: timeText => words.timeLeads(timeText(timestampMs), offset),
        },
      ]
    }),
  }
}

/** Binary search for the first batch that satisfies `predicate`, which must also hold for all later batches. */
function firstBatch(batches: readonly BatchView[], predicate: (batch: BatchView) => boolean): BatchView | undefined {
  let low = 0
  let high = batches.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (predicate(batches[middle] as BatchView)) high = middle
    else low = middle + 1
  }
  return batches[low]
}

const nearPx = 12

/** Returns the entry whose tick is closest to the pointer. */
export function findTickAt(ticks: readonly IndexTick[], x: number, toX: (byte: number) => number): IndexTick | undefined {
  let nearest: IndexTick | undefined
  let distance = nearPx
  for (const tick of ticks) {
    const away = Math.abs(toX(tick.batch.start) - x)
    if (away >= distance) continue
    distance = away
    nearest = tick
  }
  return nearest
}

export const partOfTick = ({ segment, position }: IndexTick, partition: StoragePart): StoragePart => ({
  ...partition,
  segment,
  batch: position,
})
