// Finds what is under the pointer on the storage map, which draws a partition's bytes as rows of segments, batches, records and fields.
// Two more rows have a tick for each entry of the offset index and of the time index.
import type { Point } from '../../../charts/axis-pointer.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { getIndexTicks, partOfTick, findTickAt } from '../batch/index-entries.ts'
import { visiblePieces } from './map-drawing.ts'
import { type Layer, type LayerName, isInRow } from './map-layers.ts'
import { pixelScale, type StripItem, type StripView } from './strip-layout.ts'
import { texts } from '../texts.ts'
import type { LoadedBatches } from '../use-batches.ts'

/** The result of a hit test on the map. */
export interface MapHit {
  /** The row of the item to highlight. For an index entry, this is the row of the batch that it points to. */
  readonly name: LayerName
  readonly item: StripItem
  /** What a click selects. Undefined if several items are drawn as one. */
  readonly part: StoragePart | undefined
  /** The title and the lines of the tooltip. */
  readonly title: string
  readonly lines: readonly string[]
}

export interface RenderedMap {
  /** The rows of segments, batches, records and fields. */
  readonly layers: readonly Layer[]
  /** The batches that are currently loaded, with their index entries. */
  readonly loaded: readonly LoadedBatches[]
  readonly partition: StoragePart
  readonly view: StripView
  readonly widthPx: number
  readonly timeText: (ms: number) => string
}

export function hitTest(rendered: RenderedMap, { x, y }: Point): MapHit | undefined {
  const indexHit = hitTestIndexRows(rendered, { x, y })
  if (indexHit !== undefined) return indexHit
  const { layers, view, widthPx } = rendered
  for (const layer of layers) {
    // The row of raw bytes has no layer of its own. A point in it hits the field above it.
    const isOnBytesOfField = layer.name === 'fields' && isInRow('bytes', y)
    if (!isInRow(layer.name, y) && !isOnBytesOfField) continue
    // A piece is one drawn box. It covers the items from `first` to `last`, and has a `main` item if one of them nearly fills it.
    const piece = visiblePieces(layer, view, widthPx).find(it => x >= it.x && x < it.x + it.width)
    const first = layer.items[piece?.first ?? -1]
    const last = layer.items[piece?.last ?? -1]
    if (piece === undefined || first === undefined || last === undefined) continue
    const item = { start: first.start, size: last.start + last.size - first.start, tone: first.tone }
    const base = { name: layer.name, item }
    if (piece.main !== undefined) {
      const { title, lines } = layer.textOf(piece.main)
      return { ...base, part: layer.partOf(piece.main), title, lines }
    }
    const count = formatCount(piece.last - piece.first + 1)
    return { ...base, part: undefined, title: texts.map.together(count, layer.name), lines: [texts.map.clickToSeparate] }
  }
  return undefined
}

function hitTestIndexRows({ loaded, partition, view, widthPx, timeText }: RenderedMap, { x, y }: Point): MapHit | undefined {
  const row = (['offsets', 'times'] as const).find(name => isInRow(name, y))
  if (row === undefined) return undefined
  const tick = findTickAt(getIndexTicks(loaded)[row], x, pixelScale(view, widthPx))
  if (tick === undefined) return undefined
  const { batch: item, title, lineOf } = tick
  return { name: 'batches', item, part: partOfTick(tick, partition), title, lines: [lineOf(timeText), texts.map.clickForBatch] }
}
