// Decides what each box in the drawing of a Kafka Streams topology shows, and what a click on it does. A box stands for a node:
// - a subtopology, with its number of active tasks. A click selects it.
// - a topic. A click opens its messages.
// - a state store. A click opens the keys of its changelog topic.
// - a dynamic sink, which chooses the output topic for each record. It cannot be clicked.
import { Database, Shuffle } from 'lucide-react'
import type { StateStore, StreamsTopology, Subtopology } from '../../../../src-main/contract/views/topology.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { shortenRepartitionTopic, shortenStoreName } from './short-names.ts'
import { texts } from './texts.ts'
import type { GraphNode } from './topology-graph.ts'
import { describeTopic, type TopologyTopicState, type TopologyProblem } from './topology-state.ts'

export interface TopologyBoxContext {
  readonly connection: string
  readonly group: string
  readonly topology: StreamsTopology
  readonly topics: ReadonlyMap<string, TopologyTopicState>
  /** The subtopologies and topics to highlight, because they are lagging or a source topic is missing. */
  readonly problem: TopologyProblem | undefined
  /** The id of the selected subtopology. */
  readonly selected: string | undefined
  /** Called with undefined to clear the selection. */
  readonly onSelect: (id: string | undefined) => void
}

/** Returns the props of a node's `FlowBox`. `isTopic` selects the style of a topic, which stores and dynamic sinks share. */
export function describeTopologyBox(node: GraphNode, context: TopologyBoxContext) {
  const fullName = formatTopologyNode(node)
  switch (node.kind) {
    case 'subtopology':
      return { ...describeSubtopologyBox(node.subtopology, context), name: fullName, fullName, isTopic: false }
    case 'dynamic-sink':
      return { ...texts.dynamicSink, fullName, isTopic: true, onOpen: undefined }
    case 'store':
      return { ...describeStoreBox(node.store, context), fullName, isTopic: true }
    case 'topic':
      return { ...describeTopicBox(node.topic, context), fullName, isTopic: true }
  }
}

export function formatTopologyNode(node: GraphNode): string {
  if (node.kind === 'subtopology') return texts.subtopology(node.subtopology.id)
  if (node.kind === 'dynamic-sink') return texts.dynamicSink.name
  return node.kind === 'topic' ? `Topic ${node.topic}` : `Store ${node.store.name}`
}

function describeSubtopologyBox({ id }: Subtopology, { topology, problem, selected, onSelect }: TopologyBoxContext) {
  const tone = problem?.subtopologies.includes(id) === true ? problem.tone : undefined
  const taskCount = topology.tasks.filter(task => task.subtopology === id && task.role === 'active').length
  const status = tone === undefined ? texts.activeTasks(taskCount) : texts.problemLabels[tone]
  // If the subtopologies are unknown, one with an empty id stands for the whole application.
  const isWholeApplication = id === ''
  return {
    note: isWholeApplication ? texts.noSubtopologies : status,
    isSelected: selected === id,
    tone,
    onOpen: () => onSelect(selected === id ? undefined : id),
  }
}

function describeStoreBox(store: StateStore, { connection, topology, topics }: TopologyBoxContext) {
  const changelog = store.changelog === null ? undefined : topics.get(store.changelog)
  return {
    name: shortenStoreName(store.name),
    note: store.changelog === null ? texts.noChangelog : describeTopic(topology, changelog, store),
    icon: <Database size={12} aria-hidden />,
    onOpen: createTopicOpener(connection, changelog, 'keys'),
  }
}

function describeTopicBox(topic: string, { connection, group, topology, topics, problem }: TopologyBoxContext) {
  const state = topics.get(topic)
  const isRepartition = topology.repartitionTopics.includes(topic)
  return {
    name: isRepartition ? shortenRepartitionTopic(group, topic) : topic,
    note: describeTopic(topology, state),
    icon: isRepartition && <Shuffle size={12} aria-hidden />,
    tone: problem?.topics.includes(topic) === true ? problem.tone : undefined,
    onOpen: createTopicOpener(connection, state, 'messages'),
  }
}

/** Returns the click handler that opens a topic, or undefined if the topic is unknown or does not exist. */
function createTopicOpener(connection: string, state: TopologyTopicState | undefined, view: 'keys' | 'messages') {
  if (state === undefined || state.isMissing) return undefined
  return () => openPage({ kind: 'topic', connection, topic: state.name, view })
}
