import type { StateStore, Subtopology } from '../../../../src-main/contract/views/topology.ts'

export type GraphNode = { readonly id: string } & (
  | { readonly kind: 'topic'; readonly topic: string }
  | { readonly kind: 'subtopology'; readonly subtopology: Subtopology }
  | { readonly kind: 'dynamic-sink' }
  | { readonly kind: 'store'; readonly store: StateStore }
)

export interface GraphEdge {
  readonly from: GraphNode
  readonly to: GraphNode
  readonly isGuess: boolean
}

export interface Graph {
  /** An edge never stays within a column. */
  readonly columns: ReadonlyMap<GraphNode, number>
  readonly edges: readonly GraphEdge[]
}

/** The most subtopologies in one drawing. */
const drawnMax = 8

export const compareIds = new Intl.Collator('en', { numeric: true }).compare

const listTopics = ({ sources, sinks }: Subtopology): string[] => [...sources, ...sinks.map(it => it.topic)]

/** Chooses the subtopologies to draw: the selected one, those nearest to it, and then the following ones. */
export function chooseDrawn(all: readonly Subtopology[], selected: string | undefined): Subtopology[] {
  const sorted = all.toSorted((one, other) => compareIds(one.id, other.id))
  const selectedIndex = sorted.findIndex(({ id }) => id === selected)
  const start = Math.max(0, selectedIndex)
  const chosen = new Set<Subtopology>()
  const candidates = [...sorted.slice(start), ...sorted.slice(0, start).reverse()]
  for (const first of candidates) {
    // A set's iterator also visits what is added meanwhile, which makes this a breadth-first search.
    const reached = new Set([first])
    for (const next of reached) {
      if (chosen.size === drawnMax) break
      chosen.add(next)
      const topics = new Set(listTopics(next))
      for (const other of sorted) if (listTopics(other).some(topic => topics.has(topic))) reached.add(other)
    }
  }
  return sorted.filter(it => chosen.has(it))
}

/** Orders each step after those that feed it, as far as cycles allow. */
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
  const nodes = new Map<string, GraphNode>()
  // Nodes are compared by identity, so all edges of a topic or global store must use the same object.
  const share = (node: GraphNode): GraphNode => {
    const shared = nodes.get(node.id) ?? node
    nodes.set(node.id, shared)
    return shared
  }
  const shareTopic = (topic: string) => share(toTopicNode(topic))
  const steps: GraphNode[] = []
  const edges: GraphEdge[] = []
  const feeds = (from: Subtopology, to: Subtopology) => from.sinks.some(sink => to.sources.includes(sink.topic))
  for (const subtopology of sortByFlow(subtopologies, feeds)) {
    const { id, sources, sinks, stores, hasDynamicSink } = subtopology
    const node: GraphNode = { id: `subtopology ${id}`, kind: 'subtopology', subtopology }
    steps.push(node)
    for (const topic of sources) edges.push({ from: shareTopic(topic), to: node, isGuess: false })
    for (const { name, isGuess } of subtopology.globalStores ?? []) {
      const store = globalStores.find(it => it.name === name)
      if (store !== undefined) edges.push({ from: share(toStoreNode(store, 'other')), to: node, isGuess })
    }
    for (const { topic, isGuess } of sinks) edges.push({ from: node, to: shareTopic(topic), isGuess })
    if (hasDynamicSink === true) edges.push({ from: node, to: { id: `dynamic ${id}`, kind: 'dynamic-sink' }, isGuess: false })
    for (const store of stores) edges.push({ from: node, to: toStoreNode(store, id), isGuess: store.isGuess })
  }
  return { columns: assignColumns(sortNodes(steps, edges), edges), edges }
}

/** Puts the other boxes between the subtopologies, so that as few arrows as possible point backwards. */
function sortNodes(steps: readonly GraphNode[], edges: readonly GraphEdge[]): GraphNode[] {
  const nodes = new Set([...steps, ...edges.flatMap(it => [it.from, it.to])])
  return [...nodes]
    .map(node => ({ node, rank: rankNode(node, steps, edges) }))
    .sort((one, other) => one.rank - other.rank)
    .map(it => it.node)
}

/** A subtopology's rank is its index in `steps`. Any other box ranks half a step before or after a subtopology. */
function rankNode(node: GraphNode, steps: readonly GraphNode[], edges: readonly GraphEdge[]): number {
  if (node.kind === 'subtopology') return steps.indexOf(node)
  const producers = edges.filter(({ to }) => to === node).map(({ from }) => steps.indexOf(from))
  const consumers = edges.filter(({ from }) => from === node).map(({ to }) => steps.indexOf(to))
  const firstConsumer = Math.min(...consumers)
  const earlierProducers = producers.filter(rank => rank < firstConsumer)
  if (earlierProducers.length > 0) return Math.max(...earlierProducers) + 0.5
  const closesCycle = producers.some(rank => rank > firstConsumer)
  return closesCycle ? firstConsumer + 0.5 : firstConsumer - 0.5
}

function listNeighbors(node: GraphNode, edges: readonly GraphEdge[]): GraphNode[] {
  return edges.filter(({ from, to }) => from === node || to === node).map(({ from, to }) => (from === node ? to : from))
}

/** Puts each box one column to the right of its earlier neighbors. Then moves each pure input next to its first consumer. */
function assignColumns(sorted: readonly GraphNode[], edges: readonly GraphEdge[]): Map<GraphNode, number> {
  const columns = new Map<GraphNode, number>()
  for (const node of sorted) {
    const earlierColumns = listNeighbors(node, edges).map(neighbor => columns.get(neighbor) ?? -1)
    columns.set(node, Math.max(-1, ...earlierColumns) + 1)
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

export const toStoreNode = (store: StateStore, owner: string): GraphNode => ({
  id: `store ${owner} ${store.name}`,
  kind: 'store',
  store,
})
