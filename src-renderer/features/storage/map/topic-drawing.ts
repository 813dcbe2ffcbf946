// Draws the storage map of a topic on a canvas. Each partition is a row, and each replica a "strip": a horizontal bar that is as long as
// its size in bytes, and divided into its segments. When the user opens a partition, the full ("large") map shrinks to a ("small")
// minimap, which shows only the leaders.
import type { ReplicaStorage } from '../../../../src-main/contract/views/storage.ts'
import { formatBytes, plural } from '../../../../src-main/shared/text/numbers.ts'
import { computeByteTicks } from '../batch/byte-ticks.ts'
import { drawOutline, drawText, type Paint } from './paint.ts'
import type { StripView } from './strip-layout.ts'
import { texts } from '../texts.ts'
import type { ReplicaRow } from './topic-rows.ts'
import { drawReplicaStrip, type ReplicaStripArea } from './replica-strip.ts'

/** Each row has the leader's strip, then a thin strip per follower. With few partitions, the leader's strip is taller. */
const leaderStripPx = { min: 15, max: 46 }
const followerPx = 3
const gapPx = { betweenStrips: 1, betweenRows: 12, betweenSmallRows: 2 }
const smallRowPx = 9
/** A map with more content than this many pixels scrolls. */
const heightMax = { large: 460, small: 90 }
/** The height of the scale, which labels the byte positions above the rows. The minimap has only a margin in its place. */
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
  // The minimap gets the same margin below its last row as above its first.
  const bottomPx = interpolate(0, scalePx.small - gapPx.betweenSmallRows)
  const totalPx = topPx + rows.length * rowPx + bottomPx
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

/** Returns the partition whose row is at `y`, or undefined if there is no row. `count` is the number of partitions. */
export function partitionAt({ topPx, scrollPx, rowPx }: TopicGeometry, y: number, count: number): number | undefined {
  const partition = Math.floor((y - topPx + scrollPx) / rowPx)
  return partition >= 0 && partition < count ? partition : undefined
}

const byteToX = ({ stripPx, largest }: TopicGeometry, byte: number): number => leftPx + (byte / largest) * stripPx

/** The inverse of `byteToX`, limited to the length of the longest strip. */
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
  // The scale disappears once the animation has shrunk it to half its height.
  const hasScale = topPx > scalePx.large / 2
  if (hasScale) drawTickLines(paint, geometry, paint.heightPx)
  for (let index = first; index <= last; index += 1) {
    const row = rows[index] as ReplicaRow
    const context = { geometry, y: topPx + index * rowPx - scrollPx, isSelected: index === highlights.current }
    // The rows change their style halfway through the animation.
    if (geometry.smallness > 0.5) drawSmallRow(paint, row, context, highlights)
    else drawLargeRow(paint, row, context)
  }
  if (hasScale) drawScale(paint, geometry)
}

/** Draws a vertical line at each tick of the scale. This happens before the strips are drawn, so that the lines don't cross them. */
function drawTickLines(paint: Paint, geometry: TopicGeometry, heightPx: number): void {
  const { largest, stripPx } = geometry
  paint.context.fillStyle = paint.colour('grid')
  for (const { at } of computeByteTicks({ from: 0, to: largest }, stripPx))
    paint.context.fillRect(byteToX(geometry, at), 0, 1, heightPx)
}

/** Draws the scale on an opaque background. This happens last, because the strips may scroll under it. */
function drawScale(paint: Paint, geometry: TopicGeometry): void {
  const { largest, stripPx, topPx } = geometry
  paint.context.fillStyle = paint.colour('panel')
  paint.context.fillRect(0, 0, paint.widthPx, topPx)
  drawTickLines(paint, geometry, topPx)
  for (const { at, text } of computeByteTicks({ from: 0, to: largest }, stripPx)) {
    const x = byteToX(geometry, at)
    drawText(paint, text, { x: x + 4, y: topPx / 2 - 1, width: 100 }, { colour: 'faint' })
  }
}

interface RowContext {
  readonly geometry: TopicGeometry
  /** The top of the row. */
  readonly y: number
  readonly isSelected: boolean
}

/** Draws the partition's name, a strip for each replica, and the leader's size. */
function drawLargeRow(paint: Paint, { partition, replicas }: ReplicaRow, { geometry, y, isSelected }: RowContext): void {
  const { rowPx, leaderPx, smallness } = geometry
  const middleY = y + leaderPx / 2
  if (isSelected) highlightRow(paint, y - 4, rowPx)
  drawText(paint, texts.topic.partition(partition), { x: 0, y: middleY, width: leftPx - 4 }, { colour: 'text', sizePx: 13 })
  const [leader, ...followers] = replicas
  if (leader === undefined) return
  drawReplicaStrip(paint, leader, toStripArea(geometry, y, leaderPx))
  // The followers fade out during the first half of the animation.
  paint.context.globalAlpha = 1 - smallness * 2
  for (const [index, follower] of followers.entries()) {
    const followerY = y + leaderPx + gapPx.betweenStrips + index * (followerPx + gapPx.betweenStrips)
    drawReplicaStrip(paint, follower, toStripArea(geometry, followerY, followerPx))
  }
  paint.context.globalAlpha = 1
  const summaryArea = { x: byteToX(geometry, leader.sizeBytes) + 8, y: middleY, width: rightPx - 8 }
  drawText(paint, summarizeReplica(leader), summaryArea, { colour: 'muted', background: isSelected ? 'selected' : 'panel' })
}

function summarizeReplica({ hasFiles, sizeBytes, segmentCount }: ReplicaStorage): string {
  if (!hasFiles) return texts.topic.noFiles
  const size = sizeBytes === 0 ? texts.topic.empty : formatBytes(sizeBytes)
  return `${size} · ${plural(segmentCount, 'segment')}`
}

/** Draws only the leader's strip. The selected row also has its name and, while its partition is open, a frame around the visible bytes. */
function drawSmallRow(paint: Paint, { partition, replicas }: ReplicaRow, context: RowContext, highlights: Highlights): void {
  const { geometry, y, isSelected } = context
  const { rowPx, leaderPx } = geometry
  const isOpen = isSelected && highlights.isOpened
  if (isOpen) highlightRow(paint, y - 1, rowPx)
  if (isSelected) {
    const nameArea = { x: 0, y: y + leaderPx / 2, width: leftPx - 4 }
    drawText(paint, texts.topic.partition(partition), nameArea, { colour: 'muted', sizePx: 10 })
  }
  const [leader] = replicas
  if (leader === undefined) return
  drawReplicaStrip(paint, leader, toStripArea(geometry, y, leaderPx))
  if (isOpen && highlights.view !== null) frameVisibleRange(paint, highlights.view, context)
}

function frameVisibleRange(paint: Paint, view: StripView, { geometry, y }: RowContext): void {
  const fromX = byteToX(geometry, view.from)
  const toX = byteToX(geometry, view.to)
  drawOutline(paint, { x: fromX - 1, y: y - 1, width: Math.max(4, toX - fromX + 2), height: geometry.leaderPx + 2 }, 'accent')
}

function highlightRow(paint: Paint, y: number, heightPx: number): void {
  paint.context.fillStyle = paint.colour('selected')
  paint.context.fillRect(0, y, paint.widthPx, heightPx)
}

function toStripArea({ stripPx, largest }: TopicGeometry, y: number, height: number): ReplicaStripArea {
  return { x: leftPx, y, height, fullWidth: stripPx, fullWidthBytes: largest }
}
