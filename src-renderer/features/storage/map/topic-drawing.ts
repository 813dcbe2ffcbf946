// Draws the storage map of a topic on a canvas. Each partition is a row, and each replica a "strip": a horizontal bar that is as long as
// its size in bytes, and divided into its segments. When the user opens a partition, the full ("large") map shrinks to a ("small")
// minimap, which shows only the leaders.
import type { ReplicaStorage } from '../../../../src-main/contract/views/storage.ts'
import { formatBytes, formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import { computeByteTicks } from '../batch/byte-ticks.ts'
import { drawBox, drawOutline, drawText, drawFirstThatFits, type Paint } from './paint.ts'
import { layoutStripPieces, type StripItem, type StripView } from './strip-layout.ts'
import { texts } from '../texts.ts'
import { runItems, type ReplicaRow } from './topic-rows.ts'

/** Each row has the leader's strip, then a thin strip per follower. With few partitions, the leader's strip is taller. */
const leaderStripPx = { min: 15, max: 46 }
const followerPx = 3
const gapPx = { betweenStrips: 1, betweenRows: 12, betweenSmallRows: 2 }
const smallRowPx = 9
const heightMax = { large: 460, small: 90 }
/** The height of the scale. The minimap has no scale, but needs room for the frame around its first row. */
const scalePx = { large: 18, small: 3 }
/** The margins for the partition's name on the left, and for its size on the right. */
const leftPx = 96
const rightPx = 140

export interface TopicGeometry {
  /** The height of a row, and of the leader's strip in it. */
  readonly rowPx: number
  readonly leaderPx: number
  readonly scrollPx: number
  /** The visible height, and the height of all content. */
  readonly heightPx: number
  readonly totalPx: number
  /** The height of the scale above the rows. */
  readonly topPx: number
  /** From 0 for the full map to 1 for the minimap. It takes the values in between during the animation. */
  readonly smallness: number
  /** The width of the longest strip. */
  readonly stripPx: number
  /** The size of the largest replica in bytes, which corresponds to `stripPx`. */
  readonly largest: number
}

export function computeTopicGeometry(input: {
  readonly rows: readonly ReplicaRow[]
  readonly widthPx: number
  readonly scrollPx: number
  readonly smallness: number
  readonly largest: number
}): TopicGeometry {
  const { rows, widthPx, scrollPx, smallness, largest } = input
  const interpolate = (large: number, small: number) => large + (small - large) * smallness
  const replicasMax = rows.reduce((most, row) => Math.max(most, row.replicas.length), 1)
  const belowLeaderPx = (replicasMax - 1) * (followerPx + gapPx.betweenStrips) + gapPx.betweenRows
  // In the full map, the leaders' strips are as tall as they can be without scrolling, within their limits.
  const fittingLeaderPx = Math.floor(heightMax.large / Math.max(1, rows.length)) - belowLeaderPx
  const largeLeaderPx = Math.max(leaderStripPx.min, Math.min(leaderStripPx.max, fittingLeaderPx))
  const rowPx = interpolate(largeLeaderPx + belowLeaderPx, smallRowPx)
  const leaderPx = interpolate(largeLeaderPx, smallRowPx - gapPx.betweenSmallRows)
  const topPx = interpolate(scalePx.large, scalePx.small)
  const totalPx = topPx + rows.length * rowPx + interpolate(0, scalePx.small - gapPx.betweenSmallRows)
  const heightPx = Math.min(totalPx, interpolate(heightMax.large, heightMax.small))
  return {
    rowPx,
    leaderPx,
    scrollPx,
    heightPx,
    totalPx,
    topPx,
    smallness,
    largest,
    stripPx: Math.max(1, widthPx - leftPx - rightPx),
  }
}

export function partitionAt({ topPx, scrollPx, rowPx }: TopicGeometry, y: number, count: number): number | undefined {
  const partition = Math.floor((y - topPx + scrollPx) / rowPx)
  return partition >= 0 && partition < count ? partition : undefined
}

export const byteAt = ({ stripPx, largest }: TopicGeometry, x: number): number =>
  Math.max(0, Math.min(largest, ((x - leftPx) / stripPx) * largest))

interface Highlights {
  /** The index of the selected row. */
  readonly current: number
  /** Whether the selected partition is open. */
  readonly isOpened: boolean
  /** The range of bytes that is visible in the open partition. */
  readonly view: StripView | null
}

/** Draws only the visible rows. */
export function drawTopic(paint: Paint, rows: readonly ReplicaRow[], geometry: TopicGeometry, highlights: Highlights): void {
  const { rowPx, topPx, scrollPx, heightPx } = geometry
  const first = Math.max(0, Math.floor(scrollPx / rowPx))
  const last = Math.min(rows.length - 1, Math.floor((scrollPx + heightPx) / rowPx))
  const hasScale = topPx > scalePx.large / 2
  if (hasScale) drawTickLines(paint, geometry, paint.heightPx)
  for (let index = first; index <= last; index += 1)
    drawRow(paint, rows[index] as ReplicaRow, {
      geometry,
      y: topPx + index * rowPx - scrollPx,
      isCurrent: index === highlights.current,
      highlights,
    })
  if (hasScale) drawScale(paint, geometry)
}

/** Drawn before the strips, so that the lines don't cross them. */
function drawTickLines(paint: Paint, { largest, stripPx }: TopicGeometry, heightPx: number): void {
  paint.context.fillStyle = paint.colour('grid')
  for (const { at } of computeByteTicks({ from: 0, to: largest }, stripPx))
    paint.context.fillRect(leftPx + (at / largest) * stripPx, 0, 1, heightPx)
}

/** Drawn after the strips, which may scroll under it. */
function drawScale(paint: Paint, geometry: TopicGeometry): void {
  const { largest, stripPx, topPx } = geometry
  paint.context.fillStyle = paint.colour('panel')
  paint.context.fillRect(0, 0, paint.widthPx, topPx)
  drawTickLines(paint, geometry, topPx)
  for (const { at, text } of computeByteTicks({ from: 0, to: largest }, stripPx)) {
    const x = leftPx + (at / largest) * stripPx
    drawText(paint, text, { x: x + 4, y: topPx / 2 - 1, width: 100 }, { colour: 'faint' })
  }
}

interface RowPosition {
  readonly geometry: TopicGeometry
  readonly y: number
  readonly isCurrent: boolean
  readonly highlights: Highlights
}

function drawRow(paint: Paint, { partition, replicas }: ReplicaRow, { geometry, y, isCurrent, highlights }: RowPosition): void {
  const { rowPx, smallness, stripPx, largest, leaderPx: height } = geometry
  const [leader, ...followers] = replicas
  const isSmall = smallness > 0.5
  const isHighlighted = isCurrent && (!isSmall || highlights.isOpened)
  if (isHighlighted) {
    paint.context.fillStyle = paint.colour('selected')
    paint.context.fillRect(0, y - (isSmall ? 1 : 4), paint.widthPx, rowPx)
  }
  const middle = y + height / 2
  if (!isSmall || isCurrent)
    drawText(
      paint,
      texts.topic.partition(partition),
      { x: 0, y: middle, width: leftPx - 4 },
      { colour: isSmall ? 'muted' : 'text', sizePx: isSmall ? 10 : 13 },
    )
  if (leader === undefined) return
  drawReplica(paint, leader, { geometry, y, height })
  if (isSmall) {
    if (isCurrent && highlights.isOpened) frameVisibleRange(paint, highlights.view, { geometry, y, height })
    return
  }
  // The followers fade out during the first half of the animation.
  paint.context.globalAlpha = 1 - smallness * 2
  for (const [index, replica] of followers.entries())
    drawReplica(paint, replica, {
      geometry,
      y: y + height + gapPx.betweenStrips + index * (followerPx + gapPx.betweenStrips),
      height: followerPx,
    })
  paint.context.globalAlpha = 1
  const size = leader.sizeBytes === 0 ? texts.topic.empty : formatBytes(leader.sizeBytes)
  const summary = leader.hasFiles ? `${size} · ${plural(leader.segmentCount, 'segment')}` : texts.topic.noFiles
  const x = leftPx + (leader.sizeBytes / largest) * stripPx + 8
  const background = isCurrent ? 'selected' : 'panel'
  drawText(paint, summary, { x, y: middle, width: rightPx - 8 }, { colour: 'muted', background })
}

interface StripPosition {
  readonly geometry: TopicGeometry
  readonly y: number
  readonly height: number
}

/**
 * A replica's `runs` are its segments; if there are very many, a run joins `count` neighbours. Each piece of the layout is one box, and
 * `main` is the index of the run that fills it, if one does. Only a box with a single segment is labelled, with its base offset.
 */
function drawReplica(paint: Paint, replica: ReplicaStorage, { geometry: { stripPx, largest }, y, height }: StripPosition): void {
  const view = { from: 0, to: largest }
  if (replica.runs.length === 0) return
  for (const { x, width, tone, main } of layoutStripPieces(getCachedItems(replica), view, stripPx)) {
    const box = { x: leftPx + x, y, width: Math.max(1.5, width - (width > 4 ? 1 : 0.5)), height }
    drawBox(paint, box, tone)
    const run = replica.runs[main ?? -1]
    if (height < labelledPx || run?.count !== 1) continue
    const labelArea = { x: box.x + 8, y: y + height / 2 + 0.5, width: width - 12 }
    const labels = [texts.map.offset(run.baseOffset), formatCount(run.baseOffset)]
    drawFirstThatFits(paint, labels, labelArea, { colour: 'text', mono: true, sizePx: 12 })
  }
}

/** Strips shorter than this have no segment labels. */
const labelledPx = 18

/** Frames the range that is visible in the open partition. */
function frameVisibleRange(
  paint: Paint,
  view: StripView | null,
  { geometry: { stripPx, largest }, y, height }: StripPosition,
): void {
  if (view === null) return
  const [from, to] = [view.from, view.to].map(byte => leftPx + (byte / largest) * stripPx) as [number, number]
  drawOutline(paint, { x: from - 1, y: y - 1, width: Math.max(4, to - from + 2), height: height + 2 }, 'accent')
}

const cache = new WeakMap<ReplicaStorage, readonly StripItem[]>()

/** Cached per replica, because every frame needs the items. */
function getCachedItems(replica: ReplicaStorage): readonly StripItem[] {
  const items = cache.get(replica) ?? runItems(replica)
  cache.set(replica, items)
  return items
}
