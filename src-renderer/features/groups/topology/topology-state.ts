// Derives what the drawing of a Streams topology says about its topics and subtopologies: rates, lags, and the one problem to highlight.
// With the classic group protocol, the brokers report no topology, so it is inferred (`isInferred`). A topic is `unattributed` if
// it is not known which subtopology produces to it; its `candidates` are those that might.
import { sumLags, toPartitionLag, type Lag } from '../../../../src-main/contract/lag.ts'
import type { GroupPartition } from '../../../../src-main/contract/views/groups.ts'
import type { StateStore, StreamsTopology, TopologyTopic } from '../../../../src-main/contract/views/topology.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { texts } from './texts.ts'
import { compareIds, toStoreNode, toTopicNode, type GraphNode } from './topology-graph.ts'

export interface TopologyTopicState extends TopologyTopic {
  /** Undefined for a topic that the application does not consume. */
  readonly lag: Lag | undefined
}

export function indexTopics(
  { topics, subtopologies }: StreamsTopology,
  groupPartitions: readonly GroupPartition[],
): ReadonlyMap<string, TopologyTopicState> {
  const partitionsByTopic = groupedBy(groupPartitions, it => it.topic)
  const consumedTopics = new Set(subtopologies.flatMap(it => it.sources))
  const sumLag = (topic: string) => sumLags(partitionsByTopic.get(topic)?.map(toPartitionLag) ?? [])
  return new Map(topics.map(it => [it.name, { ...it, lag: consumedTopics.has(it.name) ? sumLag(it.name) : undefined }]))
}

/**
 * Returns the second line of the box for a topic, or for a store with this changelog topic, such as `12/s · lag 40`. While the
 * application has no tasks, an input shows its partition count instead of its rate, because unequal counts keep a join from starting.
 */
export function describeTopic(topology: StreamsTopology, state: TopologyTopicState | undefined, store?: StateStore): string {
  if (state === undefined) return texts.rate(null)
  const rate = state.isMissing ? texts.notFound : texts.rate(state.perSecond)
  const candidates = topology.unattributed?.find(it => it.topic === state.name)?.candidates
  if (candidates !== undefined && state.lag === undefined) return `${rate} · ${texts.candidates(candidates)}`
  if (store !== undefined) {
    const isGlobalStore = !topology.isInferred && topology.otherStores.includes(store)
    return isGlobalStore ? `${state.name} · ${rate}` : rate
  }
  if (state.isMissing || state.lag === undefined) return rate
  const shownPartitionCount = topology.tasks.length === 0 ? state.partitionCount : null
  return `${shownPartitionCount === null ? rate : texts.partitions(shownPartitionCount)} · ${texts.lag(state.lag)}`
}

/** Lists what belongs to the application, but has no known arrow. */
export function listLooseBoxes(topology: StreamsTopology): { readonly title: string; readonly nodes: readonly GraphNode[] }[] {
  const { subtopologies, otherStores, isInferred, repartitionTopics, unattributed = [], globalTopics = [] } = topology
  const connectedStoreNames = new Set(subtopologies.flatMap(it => it.globalStores ?? []).map(it => it.name))
  const looseStores = otherStores.filter(it => !connectedStoreNames.has(it.name)).map(it => toStoreNode(it, 'other'))
  const isOutput = (topic: string) => !repartitionTopics.includes(topic) && !otherStores.some(it => it.changelog === topic)
  const outputs = unattributed.map(it => it.topic).filter(isOutput)
  return [
    { title: texts.otherOutputs, nodes: outputs.map(toTopicNode) },
    { title: texts.otherStores, nodes: isInferred ? looseStores : [] },
    { title: texts.globalStores, nodes: isInferred ? globalTopics.map(toTopicNode) : looseStores },
  ].filter(it => it.nodes.length > 0)
}

/** What stands out: a headline, and the subtopologies and input topics that it is about. */
export interface Trouble {
  readonly tone: 'bad' | 'warn'
  readonly main: string
  readonly note: string
  readonly subtopologies: readonly string[]
  readonly topics: readonly string[]
}

const findConsumers = ({ subtopologies }: StreamsTopology, topics: readonly string[]): string[] =>
  subtopologies
    .filter(it => it.sources.some(topic => topics.includes(topic)))
    .map(it => it.id)
    .sort(compareIds)

/** Repartition topics are created only once all source topics exist, so they are not the cause. */
export function findMissingSources(topology: StreamsTopology): Trouble | undefined {
  const consumedTopics = new Set(topology.subtopologies.flatMap(it => it.sources))
  const isSource = (topic: string) => consumedTopics.has(topic) && !topology.repartitionTopics.includes(topic)
  const topics = topology.topics.filter(it => it.isMissing && isSource(it.name)).map(it => it.name)
  if (topics.length === 0) return undefined
  return { tone: 'bad', ...texts.missing(topics), topics, subtopologies: findConsumers(topology, topics) }
}

/** A time lag up to this is normal: Streams commits every 30 s by default, which the diagnosis learns only after several commits. */
const usualLagMs = 35_000

/** A subtopology stands out if its records have waited this many times as long as those of any other. */
const standOutFactor = 2

/**
 * Finds the subtopology that is lagging the most. It compares how long records have waited, because a busy topic can have the
 * highest lag in records while it keeps up. Only if a time lag is unknown does it compare records.
 *
 * With time lags of 5 min and 1 min, the first subtopology is marked. With 5 min and 4 min, neither is, because a slow task
 * delays all tasks of its thread. `keepingUp` names the partitions whose lag only comes from a commit that is not due yet.
 */
export function findBottleneck(
  topology: StreamsTopology,
  partitions: readonly GroupPartition[],
  keepingUp: readonly string[],
): Trouble | undefined {
  const awaitingCommit = new Set(keepingUp)
  const isLagging = (partition: GroupPartition) =>
    partition.memberId !== null && (partition.lag ?? 0) > 0 && !awaitingCommit.has(partitionName(partition))
  const laggingPartitions = partitions.filter(isLagging)
  const overduePartitions = laggingPartitions.filter(({ lagMs }) => lagMs === null || lagMs > usualLagMs)
  const areAgesKnown = overduePartitions.every(({ lagMs }) => lagMs !== null)
  const measureLag = ({ lag, lagMs }: GroupPartition) => (areAgesKnown ? lagMs : lag) ?? 0
  const [worstPartition] = overduePartitions.sort((one, other) => measureLag(other) - measureLag(one))
  if (worstPartition === undefined) return undefined
  const comparablePartitions = areAgesKnown ? laggingPartitions : overduePartitions
  const similarlyLagging = comparablePartitions.filter(
    partition => standOutFactor * measureLag(partition) > measureLag(worstPartition),
  )
  const topics = [...new Set(similarlyLagging.map(it => it.topic))]
  const subtopologies = findConsumers(topology, topics)
  const [id] = subtopologies
  if (id === undefined) return undefined
  if (subtopologies.length === 1) return { tone: 'warn', ...texts.bottleneck(id, worstPartition), topics, subtopologies }
  const isOneThread = similarlyLagging.every(it => it.memberId === worstPartition.memberId)
  return { tone: 'warn', ...texts.evenLag(subtopologies, worstPartition, isOneThread), topics: [], subtopologies: [] }
}
