// The geometry of flow diagrams, whose nodes are stacked in columns and connected by curved arrows.
/** The minimum height of a node. */
export const nodeMinHeightPx = 48
/** The vertical gap between two nodes. */
export const nodeGapPx = 14
/** The length of an arrowhead. */
export const arrowheadPx = 7

export interface StackedNode<Node> {
  readonly node: Node
  readonly topPx: number
  readonly heightPx: number
}

/** The height of a column whose nodes have these heights. */
export const measureStackPx = (heights: readonly number[]): number =>
  Math.max(
    0,
    // The sum starts at `-gapPx`, because the last node has no gap after it.
    heights.reduce((sum, px) => sum + px + nodeGapPx, -nodeGapPx),
  )

/** The average position of these nodes. */
export const meanPosition = <Node>(nodes: readonly Node[], positions: ReadonlyMap<Node, number>): number =>
  nodes.reduce((sum, node) => sum + (positions.get(node) ?? 0), 0) / Math.max(1, nodes.length)

interface Stacking<Node> {
  readonly heightOf: (node: Node) => number
  /** The ideal vertical center of a node. */
  readonly idealCenterOf: (node: Node) => number
  /** The height of the whole column. */
  readonly heightPx: number
}

/** Stacks a column, placing each node as close to its ideal position as its neighbors allow. */
export function stackColumn<Node>(
  column: readonly Node[],
  { heightOf, idealCenterOf, heightPx: columnHeightPx }: Stacking<Node>,
): StackedNode<Node>[] {
  let topMinPx = 0
  return column.map((node, index) => {
    // A node starts below the previous one, and leaves room for those that follow.
    const topMaxPx = columnHeightPx - measureStackPx(column.slice(index).map(heightOf))
    const topPx = Math.round(Math.min(topMaxPx, Math.max(topMinPx, idealCenterOf(node) - heightOf(node) / 2)))
    topMinPx = topPx + heightOf(node) + nodeGapPx
    return { node, topPx, heightPx: heightOf(node) }
  })
}

/** An SVG curve that begins and ends horizontally. */
export const curve = (fromX: number, fromY: number, toX: number, toY: number): string =>
  `C${(fromX + toX) / 2} ${fromY} ${(fromX + toX) / 2} ${toY} ${toX} ${toY}`
