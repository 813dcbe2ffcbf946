// Turns the subtopologies of a Kafka Streams application into a graph, and assigns each node to a column of the drawing.
// Nodes are drawn as boxes and edges as arrows. For example, if subtopology 0 reads `orders` and writes `by-city`, which
// subtopology 1 reads, the columns from left to right are: `orders`, subtopology 0, `by-city`, subtopology 1.
import type { StateStore, Subtopology } from '../../../../src-main/contract/views/topology.ts'

export type GraphNode = { readonly id: string } & (
  | { readonly kind: 'topic'; readonly topic: string }
  | { readonly kind: 'subtopology'; readonly subtopology: Subtopology }
  /** A sink whose topic is chosen for each record, and so is unknown. */
  | { readonly kind: 'dynamic-sink' }
  | { readonly kind: 'store'; readonly store: StateStore }
)

export interface GraphEdge {
  readonly from: GraphNode
  readonly to: GraphNode
  /** True if the edge was inferred instead of reported. */
  readonly isGuess: boolean
}

export interface Graph {
  /** The column of each node, counted from 0. The two nodes of an edge are never in the same column. */
  readonly columns: ReadonlyMap<GraphNode, number>
  readonly edges: readonly GraphEdge[]
}

/** The most subtopologies in one drawing. */
const drawnMax = 8

export const compareIds = new Intl.Collator('en', { numeric: true }).compare

const listTopics = ({ sources, sinks }: Subtopology): string[] => [...sources, ...sinks.map(it => it.topic)]

/**
 * Chooses the subtopologies to draw: the selected one, then those that are connected to it by topics, nearest first. If there is
 * still room, it continues with the following ids, and then the preceding ones.
 */
export function chooseDrawn(subtopologies: readonly Subtopology[], selectedId: string | undefined): Subtopology[] {
  const sortedById = subtopologies.toSorted((one, other) => compareIds(one.id, other.id))
  const selectedIndex = sortedById.findIndex(({ id }) => id === selectedId)
  // Without a selection, start with the first one.
  const start = Math.max(0, selectedIndex)
  const chosenSubtopologies = new Set<Subtopology>()
  const candidates = [...sortedById.slice(start), ...sortedById.slice(0, start).reverse()]
  for (const origin of candidates) {
    for (const subtopology of walkConnected(origin, sortedById)) {
      if (chosenSubtopologies.size === drawnMax) break
      chosenSubtopologies.add(subtopology)
    }
  }
  return sortedById.filter(it => chosenSubtopologies.has(it))
}

/** Yields `origin` and the subtopologies that are connected to it by topics, nearest first. */
function* walkConnected(origin: Subtopology, subtopologies: readonly Subtopology[]): Generator<Subtopology, void> {
  // A set's iterator also visits what is added meanwhile, which makes this a breadth-first search.
  const queue = new Set([origin])
  for (const subtopology of queue) {
    yield subtopology
    const topics = new Set(listTopics(subtopology))
    for (const other of subtopologies) if (listTopics(other).some(topic => topics.has(topic))) queue.add(other)
  }
}

/** Sorts topologically: each step comes after those that feed records to it, as far as cycles allow. */
export function sortByFlow<Step>(steps: readonly Step[], feeds: (from: Step, to: Step) => boolean): Step[] {
  const visited = new Set<Step>()
  const sorted: Step[] = []
  const visit = (next: Step) => {
    if (visited.has(next)) return
    visited.add(next)
    for (const other of steps) if (feeds(other, next)) visit(other)
    sorted.push(next)
  }
  for (const next of steps) visit(next)
  return sorted
}

/** Builds the boxes and arrows. Each topic appears once, so an arrow that closes a cycle points left. */
export function buildGraph(subtopologies: readonly Subtopology[], globalStores: readonly StateStore[] = []): Graph {
  const nodesById = new Map<string, GraphNode>()
  // Nodes are compared by identity, so all edges of a topic or global store must use the same object.
  const internNode = (node: GraphNode): GraphNode => {
    const existingNode = nodesById.get(node.id) ?? node
    nodesById.set(node.id, existingNode)
    return existingNode
  }
  const internTopic = (topic: string) => internNode(toTopicNode(topic))
  const subtopologyNodes: GraphNode[] = []
  const edges: GraphEdge[] = []
  const feeds = (from: Subtopology, to: Subtopology) => from.sinks.some(sink => to.sources.includes(sink.topic))
  for (const subtopology of sortByFlow(subtopologies, feeds)) {
    const { id, sources, sinks, stores, hasDynamicSink } = subtopology
    const node: GraphNode = { id: `subtopology ${id}`, kind: 'subtopology', subtopology }
    subtopologyNodes.push(node)
    for (const topic of sources) edges.push({ from: internTopic(topic), to: node, isGuess: false })
    for (const { name, isGuess } of subtopology.globalStores ?? []) {
      const store = globalStores.find(it => it.name === name)
      if (store !== undefined) edges.push({ from: internNode(toStoreNode(store, 'other')), to: node, isGuess })
    }
    for (const { topic, isGuess } of sinks) edges.push({ from: node, to: internTopic(topic), isGuess })
    if (hasDynamicSink === true) edges.push({ from: node, to: { id: `dynamic ${id}`, kind: 'dynamic-sink' }, isGuess: false })
    for (const store of stores) edges.push({ from: node, to: toStoreNode(store, id), isGuess: store.isGuess })
  }
  return { columns: assignColumns(sortNodes(subtopologyNodes, edges), edges), edges }
}

/** Puts the other boxes between the subtopologies, so that as few arrows as possible point backwards. */
function sortNodes(subtopologyNodes: readonly GraphNode[], edges: readonly GraphEdge[]): GraphNode[] {
  const nodes = new Set([...subtopologyNodes, ...edges.flatMap(it => [it.from, it.to])])
  return [...nodes]
    .map(node => ({ node, rank: rankNode(node, subtopologyNodes, edges) }))
    .sort((one, other) => one.rank - other.rank)
    .map(it => it.node)
}

/** Returns a number by which to sort nodes from left to right. A subtopology's rank is its index. Other nodes rank between them. */
function rankNode(node: GraphNode, subtopologyNodes: readonly GraphNode[], edges: readonly GraphEdge[]): number {
  if (node.kind === 'subtopology') return subtopologyNodes.indexOf(node)
  const producerRanks = edges.filter(({ to }) => to === node).map(({ from }) => subtopologyNodes.indexOf(from))
  const consumerRanks = edges.filter(({ from }) => from === node).map(({ to }) => subtopologyNodes.indexOf(to))
  // A node goes right after the last of the producers that come before its first consumer.
  // `firstConsumerRank` is Infinity for a node without consumers, so that all its producers count.
  const firstConsumerRank = Math.min(...consumerRanks)
  const earlierProducerRanks = producerRanks.filter(rank => rank < firstConsumerRank)
  if (earlierProducerRanks.length > 0) return justAfter(Math.max(...earlierProducerRanks))
  // No producer comes before the first consumer. If one comes after it, the topic closes a cycle. It then goes between that consumer and
  // that producer, and both of its arrows point left. Otherwise it is an input, and goes before its first consumer.
  const closesCycle = producerRanks.some(rank => rank > firstConsumerRank)
  return closesCycle ? justAfter(firstConsumerRank) : justBefore(firstConsumerRank)
}

const justAfter = (rank: number): number => rank + 0.5
const justBefore = (rank: number): number => rank - 0.5

function listNeighbors(node: GraphNode, edges: readonly GraphEdge[]): GraphNode[] {
  return edges.filter(({ from, to }) => from === node || to === node).map(({ from, to }) => (from === node ? to : from))
}

/**
 * Puts each node one column to the right of its neighbors that come earlier in `sorted`. A topic or store that ends up in the
 * first column is then moved right, next to its first consumer.
 */
function assignColumns(sorted: readonly GraphNode[], edges: readonly GraphEdge[]): Map<GraphNode, number> {
  const columns = new Map<GraphNode, number>()
  for (const node of sorted) {
    const earlierColumns = listNeighbors(node, edges).flatMap(neighbor => columns.get(neighbor) ?? [])
    columns.set(node, earlierColumns.length === 0 ? 0 : Math.max(...earlierColumns) + 1)
  }
  for (const node of sorted) {
    const isInput = node.kind !== 'subtopology' && columns.get(node) === 0
    if (!isInput) continue
    const consumerColumns = listNeighbors(node, edges).map(neighbor => columns.get(neighbor) ?? 1)
    columns.set(node, Math.min(...consumerColumns) - 1)
  }
  return columns
}

export const toTopicNode = (topic: string): GraphNode => ({ id: `topic ${topic}`, kind: 'topic', topic })

/** `owner` is the id of the store's subtopology, or `other` for a store that belongs to none. */
export const toStoreNode = (store: StateStore, owner: string): GraphNode => ({
  id: `store ${owner} ${store.name}`,
  kind: 'store',
  store,
})
