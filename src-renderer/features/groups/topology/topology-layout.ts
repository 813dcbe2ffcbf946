import { gapPx, meanOf, neededPx, nodeMinPx, stackColumn } from '../../../charts/flow/flow-layout.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import type { Graph, GraphEdge, GraphNode } from './topology-graph.ts'

/** A box, or the gap through which a long arrow crosses a column. */
export interface Slot {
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

/** Lays out each connected part below the previous one. The layout does not depend on rates or lag, so nothing moves when they change. */
export function layoutTopology({ columns, edges }: Graph): TopologyLayout {
  const boxes = new Map([...columns].map(([node, column]): [GraphNode, Slot] => [node, { node, column }]))
  const routes = edges.map(edge => {
    const from = boxes.get(edge.from) as Slot
    const to = boxes.get(edge.to) as Slot
    const gaps = Array.from({ length: Math.abs(to.column - from.column) - 1 }, (_, at) => ({
      node: undefined,
      column: from.column + (at + 1) * Math.sign(to.column - from.column),
    }))
    return { edge, slots: [from, ...gaps, to] }
  })
  const neighbors = new Map<Slot, Slot[]>()
  for (const { slots } of routes)
    for (const [at, slot] of slots.entries())
      neighbors.set(slot, [...(neighbors.get(slot) ?? []), ...slots.filter((_, other) => Math.abs(other - at) === 1)])
  const centers = new Map<Slot, number>()
  let topPx = 0
  for (const first of boxes.values()) {
    if (centers.has(first)) continue
    const part = new Set([first])
    for (const slot of part) for (const other of neighbors.get(slot) ?? []) part.add(other)
    const { positions, heightPx } = layoutPart([...part], neighbors)
    for (const [slot, centerPx] of positions) centers.set(slot, topPx + centerPx)
    topPx += heightPx + gapPx
  }
  return { centers, routes, columnCount: 1 + Math.max(0, ...columns.values()), heightPx: Math.max(0, topPx - gapPx) }
}

/** A drawing that does not fit with the narrowest boxes scrolls sideways. */
const subtopologyPx = 116
const boxMinPx = 156
const boxMaxPx = 220
const arrowMinPx = 28
const arrowMaxPx = 88

export interface ColumnBounds {
  readonly leftPx: number
  readonly widthPx: number
}

/** Gives the width to the columns of topics and stores, whose names are long. */
export function sizeColumns({ centers, columnCount }: TopologyLayout, framePx: number): ColumnBounds[] {
  const wide = new Set([...centers.keys()].filter(it => it.node && it.node.kind !== 'subtopology').map(it => it.column))
  const freePx = framePx - (columnCount - wide.size) * subtopologyPx
  const clamp = (px: number, minPx: number, maxPx: number) => Math.floor(Math.min(maxPx, Math.max(minPx, px)))
  const boxPx = clamp((freePx - (columnCount - 1) * arrowMinPx) / Math.max(1, wide.size), boxMinPx, boxMaxPx)
  const arrowPx = clamp((freePx - wide.size * boxPx) / Math.max(1, columnCount - 1), arrowMinPx, arrowMaxPx)
  let nextPx = 0
  return Array.from({ length: columnCount }, (_, column) => {
    const bounds = { leftPx: nextPx, widthPx: wide.has(column) ? boxPx : subtopologyPx }
    nextPx += bounds.widthPx + arrowPx
    return bounds
  })
}

const heightOf = ({ node }: Slot): number => (node === undefined ? 0 : nodeMinPx)

/** Sweeps right, left and right again, and moves each slot towards the mean of its neighbors in the previous column. */
function layoutPart(part: readonly Slot[], neighbors: ReadonlyMap<Slot, readonly Slot[]>) {
  const sorted = part.toSorted((one, other) => one.column - other.column)
  const columns = [...groupedBy(sorted, it => it.column).values()]
  const heightPx = Math.max(...columns.map(column => neededPx(column.map(heightOf))))
  const positions = new Map<Slot, number>()
  for (const step of [1, -1, 1])
    for (const column of step === 1 ? columns : columns.toReversed()) {
      const idealCenterOf = (slot: Slot) => {
        const previous = neighbors.get(slot)?.filter(it => it.column === slot.column - step) ?? []
        return previous.length > 0 ? meanOf(previous, positions) : (positions.get(slot) ?? heightPx / 2)
      }
      column.sort((one, other) => idealCenterOf(one) - idealCenterOf(other))
      for (const it of stackColumn(column, { heightOf, idealCenterOf, heightPx }))
        positions.set(it.node, it.topPx + it.heightPx / 2)
    }
  return { positions: columns.flat().map(slot => [slot, positions.get(slot) ?? 0] as const), heightPx }
}
