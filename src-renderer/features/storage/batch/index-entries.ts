// Draws the entries of the offset index and the time index on the storage map. The map lays out a partition's segments along one axis of
// bytes, with a row for each index above the row of batches. A tick is an index entry with its batch, and a pin is a tick as it is drawn.
import type { BatchView } from '../../../../src-main/contract/views/storage.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import type { StripItem } from '../map/strip-layout.ts'
import { texts } from '../texts.ts'
import type { LoadedBatches, VisibleBatches } from '../use-batches.ts'
import { mapRows } from '../map/map-layers.ts'
import { drawText, drawFirstThatFits, type Paint } from '../map/paint.ts'

/** Converts a byte position on the map's axis to a pixel. */
type ToX = (byte: number) => number
type IndexRow = 'offsets' | 'times'

const colours: Readonly<Record<IndexRow, string>> = { offsets: 'info', times: 'number' }

/** Draws each index entry as a pin, with its head in the index's row and its tip on the batch that the entry points to. */
export function drawIndexes(paint: Paint, { loaded, estimate }: VisibleBatches, toX: ToX): void {
  const ticks = getIndexTicks(loaded)
  const offsetPins = listPins(paint, ticks.offsets, toX)
  const timePins = listPins(paint, ticks.times, toX)
  // `estimate` is set if too many batches are visible to load them.
  if (estimate !== null && loaded.length === 0) drawHint(paint, texts.map.zoomForEntries)
  else if (loaded.length > 0 && ticks.offsets.length + ticks.times.length === 0) drawHint(paint, texts.map.noEntries)
  drawPins(paint, offsetPins, 'offsets')
  drawPins(paint, timePins, 'times')
  // Both rows of labels avoid the offset index's pins, because those also cross the time index's row.
  drawLabels(paint, offsetPins, offsetPins, 'offsets')
  drawLabels(paint, timePins, offsetPins, 'times')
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
  let previousX = Number.NEGATIVE_INFINITY
  for (const { batch, label } of ticks) {
    const x = toX(batch.start)
    if (x < 0 || x > widthPx || x - previousX < pinGapPx) continue
    previousX = x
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
  const headY = y + 4
  const tipY = isLong ? mapRows.batches.y - 1 : y + height
  context.fillStyle = colour(colours[row])
  for (const { x } of pins) {
    context.fillRect(x, headY, 1, tipY - headY)
    context.beginPath()
    context.arc(Math.max(2.5, x + 0.5), headY, 2.5, 0, 2 * Math.PI)
    // A long pin ends in an arrowhead.
    if (isLong) {
      context.moveTo(x - 2.5, tipY - 4)
      context.lineTo(x + 3.5, tipY - 4)
      context.lineTo(x + 0.5, tipY)
    }
    context.fill()
  }
}

const labelMarginPx = 7

/** Draws each label to the right of its pin, if it fits before the next of `pins` and `crossingPins`. Both are sorted by `x`. */
function drawLabels(paint: Paint, pins: readonly Pin[], crossingPins: readonly Pin[], row: IndexRow): void {
  const { y, height } = mapRows[row]
  let nextCrossing = 0
  for (const [index, { x, label }] of pins.entries()) {
    while ((crossingPins[nextCrossing]?.x ?? Number.POSITIVE_INFINITY) <= x) nextCrossing += 1
    const nextPinX = Math.min(pins[index + 1]?.x ?? paint.widthPx, crossingPins[nextCrossing]?.x ?? paint.widthPx)
    const width = nextPinX - x - 2 * labelMarginPx
    const labelBox = { x: x + labelMarginPx, y: y + height / 2 - 1, width }
    if (width > 12) drawFirstThatFits(paint, [label], labelBox, { colour: 'muted', mono: true, sizePx: 9.5, background: 'panel' })
  }
}

const mapTexts = texts.map

/** An index entry, and the batch that it points to. */
export interface IndexTick {
  /** The batch's byte range on the map's axis. */
  readonly batch: StripItem
  /** The base offset of the batch's segment. */
  readonly segment: number
  /** The batch's byte position within its segment. */
  readonly position: number
  readonly label: string
  /** The title of the tooltip. */
  readonly title: string
  /** Returns the text of the tooltip, given a function that formats times. */
  readonly lineOf: (timeText: (ms: number) => string) => string
}

export interface IndexTicks {
  readonly offsets: readonly IndexTick[]
  readonly times: readonly IndexTick[]
}

const cache = new WeakMap<LoadedBatches, IndexTicks>()

/** Returns the index entries for the loaded batches. They are cached, because every frame needs them. */
export function getIndexTicks(loaded: readonly LoadedBatches[]): IndexTicks {
  const all = loaded.map(loadedBatches => {
    const ticks = cache.get(loadedBatches) ?? buildIndexTicks(loadedBatches)
    cache.set(loadedBatches, ticks)
    return ticks
  })
  return { offsets: all.flatMap(({ offsets }) => offsets), times: all.flatMap(({ times }) => times) }
}

function buildIndexTicks({ segment, start, window: { batches, offsetEntries, timeEntries } }: LoadedBatches): IndexTicks {
  const locateTick = (batch: BatchView | undefined, position: number): Pick<IndexTick, 'batch' | 'segment' | 'position'> => ({
    batch: { start: start + position, size: batch?.sizeBytes ?? 0, tone: '' },
    segment,
    position,
  })
  return {
    offsets: offsetEntries.map(({ entry, offset, position }) => ({
      ...locateTick(
        findFirstBatch(batches, it => it.position >= position),
        position,
      ),
      label: formatCount(offset),
      title: mapTexts.offsetEntry(entry),
      lineOf: () => mapTexts.offsetLeads(offset, position),
    })),
    // A time index entry points to an offset, which in turn identifies a batch.
    times: timeEntries.flatMap(({ entry, offset, timestampMs }) => {
      const batch = findFirstBatch(batches, it => it.lastOffset >= offset)
      if (batch === undefined) return []
      return [
        {
          ...locateTick(batch, batch.position),
          label: `→ ${formatCount(offset)}`,
          title: mapTexts.timeEntry(entry),
          lineOf: timeText => mapTexts.timeLeads(timeText(timestampMs), offset),
        },
      ]
    }),
  }
}

/** Binary search for the first batch that satisfies `predicate`, which must also hold for all later batches. */
function findFirstBatch(batches: readonly BatchView[], predicate: (batch: BatchView) => boolean): BatchView | undefined {
  let low = 0
  let high = batches.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (predicate(batches[middle] as BatchView)) high = middle
    else low = middle + 1
  }
  return batches[low]
}

const pointerDistanceMaxPx = 12

/** Returns the entry whose tick is closest to the pointer. */
export function findTickAt(ticks: readonly IndexTick[], x: number, toX: (byte: number) => number): IndexTick | undefined {
  let nearest: IndexTick | undefined
  let nearestDistancePx = pointerDistanceMaxPx
  for (const tick of ticks) {
    const distancePx = Math.abs(toX(tick.batch.start) - x)
    if (distancePx >= nearestDistancePx) continue
    nearestDistancePx = distancePx
    nearest = tick
  }
  return nearest
}

/** Returns the address that opens the tick's batch on the storage page. */
export const partOfTick = ({ segment, position }: IndexTick, partition: StoragePart): StoragePart => ({
  ...partition,
  segment,
  batch: position,
})
