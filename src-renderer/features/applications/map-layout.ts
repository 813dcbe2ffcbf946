// Lays out the map of applications in three columns: producers (`writers`), topics and consumers (`readers`). Each arrow connects an
// application with a topic. All positions are vertical, in pixels from the top.
import {
  nodeGapPx,
  meanPosition,
  measureStackPx,
  nodeMinHeightPx,
  stackColumn,
  type StackedNode,
} from '../../charts/flow/flow-layout.ts'
import { compareNaturally, type CollapsedMap, type MapArrow, type MapNode, type MapSide } from './map-nodes.ts'

export type PositionedNode = StackedNode<MapNode>

/** Each arrow leaves its application on a separate line, which also holds its label. */
export interface PositionedArrow {
  readonly arrow: MapArrow
  /** Where the arrow touches the application's box. */
  readonly atApplicationPx: number
  /** Where the arrow touches the topic's box. */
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
const topicArrowSpacingPx = 10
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
  const heightOf = (node: MapNode) => Math.max(nodeMinHeightPx, node.side === 'topics' ? 0 : neighborsOf(node).length * linePx)
  const { writers, topics, readers } = minimizeCrossings(map, neighborsOf)
  const heightPx = Math.max(...[writers, topics, readers].map(column => measureStackPx(column.map(heightOf))))
  // The topics are spread evenly, and each application is placed as close as possible to the middle of its topics.
  const topicSpacingPx = (heightPx + nodeGapPx) / topics.length
  const topicCenters = new Map(topics.map((node, index) => [node, Math.round((index + 0.5) * topicSpacingPx - nodeGapPx / 2)]))
  const idealCenterOf = (node: MapNode) => topicCenters.get(node) ?? meanPosition(neighborsOf(node), topicCenters)
  const nodes = [writers, topics, readers].flatMap(column => stackColumn(column, { heightOf, idealCenterOf, heightPx }))
  const positions = new Map(nodes.map(it => [it.node, it.topPx + it.heightPx / 2]))
  return { nodes, arrows: map.arrows.map(arrow => positionArrow(arrow, positions, neighborsOf)), heightPx }
}

type Columns = Readonly<Record<MapSide, readonly MapNode[]>>
type Neighbors = (node: MapNode) => readonly MapNode[]

/** Maps each node to its index within its column. */
const indexColumns = (...columns: (readonly MapNode[])[]): Positions =>
  new Map(columns.flatMap(column => column.map((node, index) => [node, index] as const)))

/**
 * Tries each topic in each position and keeps the order with the fewest crossings. Applications are sorted by the mean position of their
 * topics.
 */
function minimizeCrossings({ nodes, arrows }: CollapsedMap, neighborsOf: Neighbors): Columns {
  const sortByName = (side: MapSide) =>
    nodes.filter(node => node.side === side).sort((one, other) => compareNaturally(one.name, other.name))
  const writers = sortByName('writers')
  const readers = sortByName('readers')
  const arrange = (topics: readonly MapNode[]): Columns => {
    const positions = indexColumns(topics)
    const byTopics = (one: MapNode, other: MapNode) =>
      meanPosition(neighborsOf(one), positions) - meanPosition(neighborsOf(other), positions)
    return { writers: writers.toSorted(byTopics), topics, readers: readers.toSorted(byTopics) }
  }
  let best = arrange(sortByName('topics'))
  if (arrows.length > optimizedArrowsMax) return best
  let fewestCrossings = countCrossings(arrows, best)
  // Each topic is tried twice, because moving one topic may change the best position of another.
  for (const topic of [...best.topics, ...best.topics]) {
    const others = best.topics.filter(it => it !== topic)
    for (let index = 0; index <= others.length && fewestCrossings > 0; index += 1) {
      const candidate = arrange(others.toSpliced(index, 0, topic))
      const count = countCrossings(arrows, candidate)
      if (count < fewestCrossings) [best, fewestCrossings] = [candidate, count]
    }
  }
  return best
}

function countCrossings(arrows: readonly MapArrow[], { writers, topics, readers }: Columns): number {
  const positions = indexColumns(writers, topics, readers)
  // Only arrows on the same side of the topics can cross. `does` is the side: `writes` or `reads`.
  const ends = arrows.map(it => ({ does: it.does, from: positions.get(it.application) ?? 0, to: positions.get(it.topic) ?? 0 }))
  let count = 0
  for (const one of ends)
    for (const other of ends) if (one.does === other.does && one.from < other.from && one.to > other.to) count += 1
  return count
}

/** Computes both ends of an arrow. A node's arrows are spread around its center, in the order of the nodes at their other ends. */
function positionArrow(arrow: MapArrow, positions: Positions, neighborsOf: Neighbors): PositionedArrow {
  const positionOf = (node: MapNode) => positions.get(node) ?? 0
  const positionEnd = (node: MapNode, otherEnd: MapNode, getSpacingPx: (arrowCount: number) => number) => {
    const neighbors = neighborsOf(node).filter(it => it.side === otherEnd.side)
    const arrowIndex = neighbors.filter(it => positionOf(it) < positionOf(otherEnd)).length
    const middleIndex = (neighbors.length - 1) / 2
    return positionOf(node) + (arrowIndex - middleIndex) * getSpacingPx(neighbors.length)
  }
  return {
    arrow,
    atApplicationPx: positionEnd(arrow.application, arrow.topic, () => linePx),
    atTopicPx: positionEnd(arrow.topic, arrow.application, count =>
      Math.min(topicArrowSpacingPx, (nodeMinHeightPx - topicArrowSpacingPx) / count),
    ),
  }
}
