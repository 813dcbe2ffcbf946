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
  const start = Math.max(
    0,
    sorted.findIndex(it => it.id === selected),
  )
  const chosen = new Set<Subtopology>()
  for (const first of [...sorted.slice(start), ...sorted.slice(0, start).reverse()]) {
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
  const share = (node: GraphNode): GraphNode => {
    const shared = nodes.get(node.id) ?? node
    nodes.set(node.id, shared)
    return shared
  }
  const shareTopic = (topic: string) => share(toTopicNode(topic))
  const steps: GraphNode[] = []
  const edges: GraphEdge[] = []
  for (const subtopology of sortByFlow(subtopologies, (from, to) => from.sinks.some(it => to.sources.includes(it.topic)))) {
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
  const findRank = (node: GraphNode): number => {
    if (node.kind === 'subtopology') return steps.indexOf(node)
    const producers = edges.filter(it => it.to === node).map(it => steps.indexOf(it.from))
    const firstConsumer = Math.min(...edges.filter(it => it.from === node).map(it => steps.indexOf(it.to)))
    const earlier = producers.filter(it => it < firstConsumer)
    if (earlier.length > 0) return Math.max(...earlier) + 0.5
    return firstConsumer + (producers.some(it => it > firstConsumer) ? 0.5 : -0.5)
  }
  const nodes = new Set([...steps, ...edges.flatMap(it => [it.from, it.to])])
  return [...nodes]
    .map(node => ({ node, rank: findRank(node) }))
    .sort((one, other) => one.rank - other.rank)
    .map(it => it.node)
}

/** Each box is one column right of its earlier neighbors. An input without any moves up to its consumer. */
function assignColumns(sorted: readonly GraphNode[], edges: readonly GraphEdge[]): Map<GraphNode, number> {
  const listNeighbors = (node: GraphNode) => edges.flatMap(({ from, to }) => (from === node ? [to] : to === node ? [from] : []))
  const columns = new Map<GraphNode, number>()
  for (const node of sorted) columns.set(node, 1 + Math.max(-1, ...listNeighbors(node).map(it => columns.get(it) ?? -1)))
  for (const node of sorted)
    if (node.kind !== 'subtopology' && columns.get(node) === 0)
      columns.set(node, Math.min(...listNeighbors(node).map(it => columns.get(it) ?? 1)) - 1)
  return columns
}

export const toTopicNode = (topic: string): GraphNode => ({ id: `topic ${topic}`, kind: 'topic', topic })

export const toStoreNode = (store: StateStore, owner: string): GraphNode => ({
  id: `store ${owner} ${store.name}`,
  kind: 'store',
  store,
})
