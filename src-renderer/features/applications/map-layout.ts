import { gapPx, meanOf, neededPx, nodeMinPx, stackColumn, type StackedNode } from '../../charts/flow/flow-layout.ts'
import { compareNaturally, type CollapsedMap, type MapArrow, type MapNode, type MapSide } from './map-nodes.ts'

export type PositionedNode = StackedNode<MapNode>

/** Each arrow leaves its application on a separate line, which also holds its label. */
export interface PositionedArrow {
  readonly arrow: MapArrow
  readonly atApplicationPx: number
  readonly atTopicPx: number
}

export interface MapLayout {
  /** Column by column, top to bottom. */
  readonly nodes: readonly PositionedNode[]
  readonly arrows: readonly PositionedArrow[]
  readonly heightPx: number
}

/** The height of an arrow's label. */
export const linePx = 26
/** The spacing of arrows at a topic, where they have no labels. */
const portPx = 10
/** With more arrows than this, minimizing crossings is slow and no order is readable anyway. */
const optimizedArrowsMax = 60

type Positions = ReadonlyMap<MapNode, number>

/** Positions the nodes and arrows. The layout depends only on the topology, so nothing moves when rates change. */
export function layoutMap(map: CollapsedMap): MapLayout {
  const neighbors = new Map(map.nodes.map(node => [node, [] as MapNode[]]))
  for (const { application, topic } of map.arrows) {
    neighbors.get(application)?.push(topic)
    neighbors.get(topic)?.push(application)
  }
  const neighborsOf = (node: MapNode) => neighbors.get(node) ?? []
  const heightOf = (node: MapNode) => Math.max(nodeMinPx, node.side === 'topics' ? 0 : neighborsOf(node).length * linePx)
  const { writers, topics, readers } = minimizeCrossings(map, neighborsOf)
  const heightPx = Math.max(...[writers, topics, readers].map(column => neededPx(column.map(heightOf))))
  const stepPx = (heightPx + gapPx) / topics.length
  const middles = new Map(topics.map((node, at) => [node, Math.round((at + 0.5) * stepPx - gapPx / 2)]))
  const idealCenterOf = (node: MapNode) => middles.get(node) ?? meanOf(neighborsOf(node), middles)
  const nodes = [writers, topics, readers].flatMap(column => stackColumn(column, { heightOf, idealCenterOf, heightPx }))
  const positions = new Map(nodes.map(it => [it.node, it.topPx + it.heightPx / 2]))
  return { nodes, arrows: map.arrows.map(arrow => positionArrow(arrow, positions, neighborsOf)), heightPx }
}

type Columns = Readonly<Record<MapSide, readonly MapNode[]>>
type Neighbors = (node: MapNode) => readonly MapNode[]

const indexColumns = (...columns: (readonly MapNode[])[]): Positions =>
  new Map(columns.flatMap(column => column.map((node, at) => [node, at] as const)))

/**
 * Tries each topic in each position and keeps the order with the fewest crossings. Applications are sorted by the mean position of their
 * topics.
 */
function minimizeCrossings({ nodes, arrows }: CollapsedMap, neighborsOf: Neighbors): Columns {
  const named = (side: MapSide) =>
    nodes.filter(node => node.side === side).sort((one, other) => compareNaturally(one.name, other.name))
  const writers = named('writers')
  const readers = named('readers')
  const arrange = (topics: readonly MapNode[]): Columns => {
    const positions = indexColumns(topics)
    const byTopics = (one: MapNode, other: MapNode) => meanOf(neighborsOf(one), positions) - meanOf(neighborsOf(other), positions)
    return { writers: writers.toSorted(byTopics), topics, readers: readers.toSorted(byTopics) }
  }
  let best = arrange(named('topics'))
  if (arrows.length > optimizedArrowsMax) return best
  let fewest = countCrossings(arrows, best)
  for (const topic of [...best.topics, ...best.topics]) {
    const others = best.topics.filter(it => it !== topic)
    for (let at = 0; at <= others.length && fewest > 0; at += 1) {
      const tried = arrange(others.toSpliced(at, 0, topic))
      const count = countCrossings(arrows, tried)
      if (count < fewest) [best, fewest] = [tried, count]
    }
  }
  return best
}

function countCrossings(arrows: readonly MapArrow[], { writers, topics, readers }: Columns): number {
  const positions = indexColumns(writers, topics, readers)
  const ends = arrows.map(it => ({ does: it.does, from: positions.get(it.application) ?? 0, to: positions.get(it.topic) ?? 0 }))
  let count = 0
  for (const one of ends)
    for (const other of ends) if (one.does === other.does && one.from < other.from && one.to > other.to) count += 1
  return count
}

/** Orders the arrows at each node like the nodes at their other ends. */
function positionArrow(arrow: MapArrow, positions: Positions, neighborsOf: Neighbors): PositionedArrow {
  const positionOf = (node: MapNode) => positions.get(node) ?? 0
  const port = (node: MapNode, other: MapNode, stepPx: (count: number) => number) => {
    const all = neighborsOf(node).filter(it => it.side === other.side)
    const above = all.filter(it => positionOf(it) < positionOf(other)).length
    return positionOf(node) + (above - (all.length - 1) / 2) * stepPx(all.length)
  }
  return {
    arrow,
    atApplicationPx: port(arrow.application, arrow.topic, () => linePx),
    atTopicPx: port(arrow.topic, arrow.application, count => Math.min(portPx, (nodeMinPx - portPx) / count)),
  }
}
