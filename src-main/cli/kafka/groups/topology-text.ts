// Formats the topology of a Kafka Streams application as text, for `streams-groups --describe --topology`.
import type { TopologyDescription } from '../../../../broker-core/client/admin/streams-group.ts'
import { topologyNodeType } from '../../../../broker-core/kafka/protocol/streams-group-parts.ts'
import type { StreamsTopology } from '../../../contract/views/topology.ts'

type TopologyNode = TopologyDescription['subtopologies'][number]['nodes'][number]

/** The format of `Topology.describe()` in Kafka Streams, which tools that draw topologies can read. */
export function formatTopology({ subtopologies, globalStores }: TopologyDescription): string {
  // Kafka Streams numbers subtopologies and global stores in one sequence from 0, but the description has ids only for subtopologies.
  // So the global stores have the remaining ids.
  const allIds = Array.from({ length: subtopologies.length + globalStores.length }, (_, id) => String(id))
  const subtopologyIds = new Set(subtopologies.map(it => it.subtopologyId))
  const globalStoreIds = allIds.filter(id => !subtopologyIds.has(id))
  const sections = [
    ...subtopologies.map(({ subtopologyId, nodes }) => formatSection(subtopologyId, nodes)),
    ...globalStores.map(({ source, processor }, index) =>
      formatSection(`${globalStoreIds[index]} for global store (will not generate tasks)`, [source, processor]),
    ),
  ]
  return `Topologies:\n${sections.join('')}\n`
}

/**
 * An application on the classic group protocol does not report its processors, so this lists only the topics and stores of each
 * subtopology. `unattributed` has the topics for which it is not known which subtopology produces to them.
 */
export function formatInferredTopology({ subtopologies, unattributed = [] }: Omit<StreamsTopology, 'topics'>): string {
  const formatGuessMark = (isGuess: boolean) => (isGuess ? ' (inferred)' : '')
  const lines = [
    'Topologies:',
    ...subtopologies.flatMap(({ id, sources, stores, sinks }) => [
      `   Sub-topology: ${id}`,
      ...sources.map(topic => `    Source: ${topic}`),
      ...stores.map(it => `    Store: ${it.name}${formatGuessMark(it.isGuess)}`),
      ...sinks.map(it => `    Sink: ${it.topic}${formatGuessMark(it.isGuess)}`),
      '',
    ]),
    ...unattributed.map(it => `   Producer unknown: ${it.topic} (candidates: ${it.candidates.join(', ')})`),
  ]
  return `${lines.join('\n')}\n`
}

const formatSection = (title: string, nodes: readonly TopologyNode[]): string =>
  `   Sub-topology: ${title}\n${nodes.map(node => `    ${formatNode(node, nodes)}\n`).join('')}\n`

const joinSorted = (names: readonly string[]): string => names.toSorted().join(', ')

function formatNode(node: TopologyNode, allNodes: readonly TopologyNode[]): string {
  const predecessors = allNodes.filter(other => other.successors.includes(node.name)).map(other => other.name)
  const successorLine = `\n      --> ${joinSorted(node.successors) || 'none'}`
  const predecessorLine = `\n      <-- ${joinSorted(predecessors) || 'none'}`
  if (node.nodeType === topologyNodeType.source)
    return `Source: ${node.name} (topics: [${joinSorted(node.sourceTopics)}])${successorLine}`
  if (node.nodeType === topologyNodeType.sink) return `Sink: ${node.name} (topic: ${node.sinkTopic})${predecessorLine}`
  return `Processor: ${node.name} (stores: [${joinSorted(node.stores)}])${successorLine}${predecessorLine}`
}
