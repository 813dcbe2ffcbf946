// Computes the positions in the drawing of a Kafka Streams topology. Each node (a topic, a subtopology or a state store) is a box, and
// has already been assigned to a column.
// A column is a stack of slots. An arrow from a box in column 0 to a box in column 2 has a route of three slots: the two boxes,
// and a gap in column 1 that keeps other boxes out of its way.
import { nodeGapPx, meanPosition, measureStackPx, nodeMinHeightPx, stackColumn } from '../../../charts/flow/flow-layout.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import type { Graph, GraphEdge, GraphNode } from './topology-graph.ts'

/** A box, or the gap through which a long arrow crosses a column. */
export interface Slot {
  /** Undefined for a gap. */
  readonly node: GraphNode | undefined
  readonly column: number
}

export interface TopologyLayout {
  /** The vertical center of each slot, in reading order. */
  readonly centers: ReadonlyMap<Slot, number>
  /** Each route has one slot in every column from its start to its end. */
  readonly routes: readonly { readonly edge: GraphEdge; readonly slots: readonly Slot[] }[]
  readonly columnCount: number
  readonly heightPx: number
}

/**
 * Lays out each connected component of the graph below the previous one. The layout does not depend on rates or lag, so nothing moves when
 * they change.
 */
export function layoutTopology({ columns, edges }: Graph): TopologyLayout {
  const boxes = new Map([...columns].map(([node, column]): [GraphNode, Slot] => [node, { node, column }]))
  const routes = edges.map(edge => ({ edge, slots: listSlots(boxes.get(edge.from) as Slot, boxes.get(edge.to) as Slot) }))
  const neighbors = indexNeighbors(routes)
  const centers = new Map<Slot, number>()
  let topPx = 0
  for (const first of boxes.values()) {
    if (centers.has(first)) continue
    const { positions, heightPx } = layoutComponent(findConnected(first, neighbors), neighbors)
    for (const [slot, centerPx] of positions) centers.set(slot, topPx + centerPx)
    topPx += heightPx + nodeGapPx
  }
  return { centers, routes, columnCount: 1 + Math.max(0, ...columns.values()), heightPx: Math.max(0, topPx - nodeGapPx) }
}

/** Returns the two boxes of an arrow, with a gap in each column between them. */
function listSlots(from: Slot, to: Slot): Slot[] {
  const direction = Math.sign(to.column - from.column)
  const gapCount = Math.abs(to.column - from.column) - 1
  const gaps = Array.from({ length: gapCount }, (_, at) => ({ node: undefined, column: from.column + (at + 1) * direction }))
  return [from, ...gaps, to]
}

type Neighbors = ReadonlyMap<Slot, readonly Slot[]>

/** Maps each slot to the slots directly before and after it on any route. */
function indexNeighbors(routes: TopologyLayout['routes']): Neighbors {
  const neighbors = new Map<Slot, Slot[]>()
  for (const { slots } of routes) {
    for (const [at, slot] of slots.entries()) {
      const adjacent = [slots[at - 1], slots[at + 1]].filter(other => other !== undefined)
      neighbors.set(slot, [...(neighbors.get(slot) ?? []), ...adjacent])
    }
  }
  return neighbors
}

function findConnected(first: Slot, neighbors: Neighbors): Slot[] {
  const connected = new Set([first])
  // A set's iterator also visits what is added meanwhile.
  for (const slot of connected) for (const other of neighbors.get(slot) ?? []) connected.add(other)
  return [...connected]
}

/**
 * The widths of columns. One that has only subtopologies is narrow and fixed; the others and the arrows between them stretch. If the
 * minimum widths do not fit, the drawing scrolls sideways.
 */
const subtopologyPx = 116
const boxMinPx = 156
const boxMaxPx = 220
const arrowMinPx = 28
const arrowMaxPx = 88

export interface ColumnBounds {
  readonly leftPx: number
  readonly widthPx: number
}

/** Spare width goes to the columns of topics and stores first, because their names are long, and then to the arrows. */
export function sizeColumns({ centers, columnCount }: TopologyLayout, availablePx: number): ColumnBounds[] {
  const wideSlots = [...centers.keys()].filter(({ node }) => node !== undefined && node.kind !== 'subtopology')
  const wideColumns = new Set(wideSlots.map(slot => slot.column))
  const arrowCount = columnCount - 1
  const narrowColumnCount = columnCount - wideColumns.size
  const freePx = availablePx - narrowColumnCount * subtopologyPx
  const clamp = (px: number, minPx: number, maxPx: number) => Math.floor(Math.min(maxPx, Math.max(minPx, px)))
  const boxPx = clamp((freePx - arrowCount * arrowMinPx) / Math.max(1, wideColumns.size), boxMinPx, boxMaxPx)
  const arrowPx = clamp((freePx - wideColumns.size * boxPx) / Math.max(1, arrowCount), arrowMinPx, arrowMaxPx)
  let nextLeftPx = 0
  return Array.from({ length: columnCount }, (_, column) => {
    const bounds = { leftPx: nextLeftPx, widthPx: wideColumns.has(column) ? boxPx : subtopologyPx }
    nextLeftPx += bounds.widthPx + arrowPx
    return bounds
  })
}

const getHeightPx = ({ node }: Slot): number => (node === undefined ? 0 : nodeMinHeightPx)

type Sweep = 'rightwards' | 'leftwards'
const sweeps: readonly Sweep[] = ['rightwards', 'leftwards', 'rightwards']

/**
 * Returns the vertical center of each slot, and the total height. To reduce crossings, it sweeps over the columns three times, and
 * moves each slot towards its neighbors in the column that was arranged just before (the barycenter heuristic).
 */
function layoutComponent(slots: readonly Slot[], neighbors: Neighbors) {
  const sortedSlots = slots.toSorted((one, other) => one.column - other.column)
  const columns = [...groupedBy(sortedSlots, it => it.column).values()]
  const heightPx = Math.max(...columns.map(column => measureStackPx(column.map(getHeightPx))))
  const positions = new Map<Slot, number>()

  const findIdealCenter = (slot: Slot, sweep: Sweep): number => {
    const previousColumn = sweep === 'rightwards' ? slot.column - 1 : slot.column + 1
    const previousNeighbors = neighbors.get(slot)?.filter(it => it.column === previousColumn) ?? []
    if (previousNeighbors.length > 0) return meanPosition(previousNeighbors, positions)
    return positions.get(slot) ?? heightPx / 2
  }
  const arrangeColumn = (column: Slot[], sweep: Sweep): void => {
    const idealCenterOf = (slot: Slot) => findIdealCenter(slot, sweep)
    column.sort((one, other) => idealCenterOf(one) - idealCenterOf(other))
    const stackedBoxes = stackColumn(column, { heightOf: getHeightPx, idealCenterOf, heightPx })
    for (const box of stackedBoxes) positions.set(box.node, box.topPx + box.heightPx / 2)
  }

  for (const sweep of sweeps) {
    const columnsInOrder = sweep === 'rightwards' ? columns : columns.toReversed()
    for (const column of columnsInOrder) arrangeColumn(column, sweep)
  }
  return { positions: columns.flat().map(slot => [slot, positions.get(slot) ?? 0] as const), heightPx }
}
