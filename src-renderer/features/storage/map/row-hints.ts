// Writes hints into the rows of the partition map that have nothing to show. The map draws a partition's bytes in several rows: segments,
// batches, records, fields and single bytes. The finer rows stay empty until the user zooms in far enough.
import { type Layer, type LayerName, type OpenBytes, mapRows, type MapRow } from './map-layers.ts'
import { drawBox, drawText, type Paint } from './paint.ts'
import type { StripView } from './strip-layout.ts'
import { texts } from '../texts.ts'
import type { VisibleBatches } from '../use-batches.ts'

const words = texts.map

interface LoadedRows {
  /** The items of each row that has been loaded. */
  readonly layers: readonly Layer[]
  readonly batches: VisibleBatches
  /** The content for the rows of fields and bytes. Undefined if there is none. */
  readonly bytes: OpenBytes | undefined
  /** The visible range, in bytes. */
  readonly view: StripView
}

/** Fills the empty rows. Only the topmost of them gets a text, such as what will appear there when the user zooms in. */
export function drawEmptyRows(paint: Paint, rows: LoadedRows): void {
  const hasItems = (name: LayerName) => rows.layers.some(layer => layer.name === name && layer.items.length > 0)
  if (hasItems('batches')) drawMissingBatches(paint, rows)
  else drawRowHint(paint, 'batches', explainEmptyBatchRow(rows))
  if (!hasItems('records')) drawRowHint(paint, 'records', hasItems('batches') ? words.zoomForRecords : '')
  if (rows.bytes === undefined) {
    drawRowHint(paint, 'fields', hasItems('records') ? words.zoomForFields : '')
    drawRowHint(paint, 'bytes', '')
  }
}

/** Draws a row as one empty box with this text. */
export function drawRowHint(paint: Paint, row: MapRow, text: string): void {
  const { y, height } = mapRows[row]
  drawBox(paint, { x: 0, y, width: paint.widthPx, height }, 'empty')
  drawText(paint, text, { x: 8, y: y + height / 2 + 0.5, width: paint.widthPx }, { colour: 'faint' })
}

function explainEmptyBatchRow({ layers, batches: { estimate, loaded } }: LoadedRows): string {
  const isLogEmpty = layers.every(({ items }) => items.every(({ size }) => size === 0))
  if (isLogEmpty) return words.noRecords
  // `estimate` is the number of visible batches. It is null unless there are too many to load.
  const areTooManyToLoad = estimate !== null && loaded.length === 0
  return areTooManyToLoad ? words.tooMany(estimate) : ''
}

/** Says how many visible batches are not loaded. Otherwise the log would look empty after the last loaded batch. */
function drawMissingBatches(paint: Paint, { batches: { loaded: loadedRuns, estimate }, view }: LoadedRows): void {
  if (estimate === null) return
  // A run is a series of consecutive batches from the segment that begins at the run's `start`.
  const lastRun = loadedRuns.at(-1)
  const lastBatch = lastRun?.window.batches.at(-1)
  const loadedCount = loadedRuns.reduce((count, { window }) => count + window.batches.length, 0)
  const missingCount = estimate - loadedCount
  if (lastRun === undefined || lastBatch === undefined || missingCount <= 0) return
  const loadedEnd = lastRun.start + lastBatch.position + lastBatch.sizeBytes
  const x = ((loadedEnd - view.from) / (view.to - view.from)) * paint.widthPx + 8
  const { y, height } = mapRows.batches
  drawText(paint, words.moreBatches(missingCount), { x, y: y + height / 2, width: paint.widthPx - x }, { colour: 'muted' })
}
