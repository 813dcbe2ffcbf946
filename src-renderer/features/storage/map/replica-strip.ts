// Draws one replica on a canvas as a *strip*: a horizontal bar that is as long as the replica's size in bytes, and divided into its
// segments. A replica reports its segments as `runs`. A run is normally one segment, but if there are very many, it joins `count` of them.
import type { ReplicaStorage } from '../../../../src-main/contract/views/storage.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { drawBox, drawFirstThatFits, type Paint } from './paint.ts'
import { layoutStripPieces, type StripItem } from './strip-layout.ts'
import { texts } from '../texts.ts'
import { runItems } from './topic-rows.ts'

/** Where a strip is drawn, in pixels. */
export interface ReplicaStripArea {
  readonly x: number
  readonly y: number
  readonly height: number
  /** All strips share one scale: a replica of `fullWidthBytes` bytes is `fullWidth` pixels long. */
  readonly fullWidth: number
  readonly fullWidthBytes: number
}

/** Thinner strips have no labels. */
const labelledHeightMinPx = 18

/** Draws a box for each run, or one box for several narrow runs. A box that shows a single segment is labelled with its base offset. */
export function drawReplicaStrip(paint: Paint, replica: ReplicaStorage, area: ReplicaStripArea): void {
  if (replica.runs.length === 0) return
  const { y, height } = area
  const pieces = layoutStripPieces(getCachedItems(replica), { from: 0, to: area.fullWidthBytes }, area.fullWidth)
  for (const { x, width, tone, main } of pieces) {
    const gapPx = width > 4 ? 1 : 0.5
    const box = { x: area.x + x, y, width: Math.max(1.5, width - gapPx), height }
    drawBox(paint, box, tone)
    // `main` is the index of the run that fills the box, if one does.
    const run = main === undefined ? undefined : replica.runs[main]
    if (height < labelledHeightMinPx || run?.count !== 1) continue
    const labelArea = { x: box.x + 8, y: y + height / 2 + 0.5, width: width - 12 }
    const labels = [texts.map.offset(run.baseOffset), formatCount(run.baseOffset)]
    drawFirstThatFits(paint, labels, labelArea, { colour: 'text', mono: true, sizePx: 12 })
  }
}

const cache = new WeakMap<ReplicaStorage, readonly StripItem[]>()

/** Returns each run's position, size and colour. They are cached per replica, because every frame needs them. */
function getCachedItems(replica: ReplicaStorage): readonly StripItem[] {
  const items = cache.get(replica) ?? runItems(replica)
  cache.set(replica, items)
  return items
}
