// Computes the shape of one arrow in the topology drawing. An arrow starts at a box and ends at a box in another column. In each column
// between them, it runs through a gap between that column's boxes. These boxes and gaps are the arrow's *slots*.
// Example: an arrow from column 0 to column 2 curves from its first box to a gap, crosses the gap horizontally, and curves to its last box.
import { curve, arrowheadPx } from '../../../charts/flow/flow-layout.ts'
import type { ColumnBounds } from './topology-layout.ts'

/** The left edge, the width and the vertical center (`y`) of a box or a gap. */
type SlotBounds = ColumnBounds & { readonly y: number }

/** Where an arrow enters and leaves a slot, and at which height. */
interface Crossing {
  readonly entryX: number
  readonly exitX: number
  readonly y: number
}

/** An arrow ends in a straight piece of this length, so that its head is horizontal. */
const straightEndPx = 2

/** Builds the SVG path of an arrow. `slots` are in the order in which the arrow passes them. */
export function buildTopologyArrowPath(slots: readonly SlotBounds[]): string {
  const pointsRight = (slots[1]?.leftPx ?? 0) > (slots[0]?.leftPx ?? 0)
  const direction = pointsRight ? 1 : -1
  const crossings = pointsRight ? crossRightwards(slots) : crossLeftwards(slots)
  // In an SVG path, `M` moves to a point, `H` draws a horizontal line to an x position, and `h` draws one of a given length.
  const segments = crossings.map(({ entryX, exitX, y }, index) => {
    const previous = crossings[index - 1]
    if (previous === undefined) return `M${exitX} ${y}`
    const isGap = index < crossings.length - 1
    if (isGap) return `${curve(previous.exitX, previous.y, entryX, y)}H${exitX}`
    const curveEndX = entryX - direction * (arrowheadPx + straightEndPx)
    return `${curve(previous.exitX, previous.y, curveEndX, y)}h${straightEndPx * direction}`
  })
  return segments.join('')
}

const crossRightwards = (slots: readonly SlotBounds[]): Crossing[] =>
  slots.map(({ leftPx, widthPx, y }) => ({ entryX: leftPx, exitX: leftPx + widthPx, y }))

/** Arrows that point right meet a box in the middle. To avoid them, an arrow that points left starts and ends a little higher or lower. */
function crossLeftwards(slots: readonly SlotBounds[]): Crossing[] {
  return slots.map(({ leftPx, widthPx, y }, index) => {
    const crossing = { entryX: leftPx + widthPx, exitX: leftPx, y }
    if (index === 0) return shiftTowards(crossing, slots[index + 1])
    if (index === slots.length - 1) return shiftTowards(crossing, slots[index - 1])
    return crossing
  })
}

const shiftPx = 13

/** Moves one end of an arrow up if the arrow's adjacent slot is higher, and otherwise down. */
function shiftTowards(end: Crossing, adjacentSlot: SlotBounds | undefined): Crossing {
  if (adjacentSlot === undefined) return end
  return { ...end, y: adjacentSlot.y < end.y ? end.y - shiftPx : end.y + shiftPx }
}
