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
  /** Undefined if several items are drawn as one. */
  readonly part: StoragePart | undefined
  readonly title: string
  readonly lines: readonly string[]
}

export interface RenderedMap {
  readonly layers: readonly Layer[]
  readonly loaded: readonly LoadedBatches[]
  readonly partition: StoragePart
  readonly view: StripView
  readonly widthPx: number
  readonly timeText: (ms: number) => string
}

export function hitTest(rendered: RenderedMap, { x, y }: Point): MapHit | undefined {
  const entry = entryAt(rendered, { x, y })
  if (entry !== undefined) return entry
  const { layers, view, widthPx } = rendered
  for (const layer of layers) {
    // A point in the bytes row hits the field above it.
    if (!isInRow(layer.name, y) && !(layer.name === 'fields' && isInRow('bytes', y))) continue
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

function entryAt({ loaded, partition, view, widthPx, timeText }: RenderedMap, { x, y }: Point): MapHit | undefined {
  const row = (['offsets', 'times'] as const).find(name => isInRow(name, y))
  if (row === undefined) return undefined
  const tick = findTickAt(getIndexTicks(loaded)[row], x, pixelScale(view, widthPx))
  if (tick === undefined) return undefined
  const { batch: item, title, lineOf } = tick
  return { name: 'batches', item, part: partOfTick(tick, partition), title, lines: [lineOf(timeText), texts.map.clickForBatch] }
}
