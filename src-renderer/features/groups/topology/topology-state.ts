// Derives what the drawing of a Streams topology says about its topics and subtopologies: rates, lags, and the one problem to highlight.
// With the classic group protocol, the brokers report no topology. It is then inferred, and the producer of some topics is unknown.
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

/** Returns the second line of the box for a topic, or for a store with this changelog topic, such as `12/s · lag 40`. */
export function describeTopic(topology: StreamsTopology, state: TopologyTopicState | undefined, store?: StateStore): string {
  if (state === undefined) return texts.rate(null)
  const rate = state.isMissing ? texts.notFound : texts.rate(state.perSecond)
  // `unattributed` lists the topics whose producing subtopology is unknown, each with the candidates.
  const possibleProducers = topology.unattributed?.find(it => it.topic === state.name)?.candidates
  const isConsumed = state.lag !== undefined
  if (possibleProducers !== undefined && !isConsumed) return `${rate} · ${texts.candidates(possibleProducers)}`
  if (store === undefined) return describeRateAndLag(topology, state, rate)
  // A global store is fed by an ordinary topic instead of a changelog of its own, so the topic's name is shown too.
  return isGlobalStore(topology, store) ? `${state.name} · ${rate}` : rate
}

/** Adds the lag to the rate, if the topic exists and the application consumes it. */
function describeRateAndLag(
  { tasks }: StreamsTopology,
  { isMissing, lag, partitionCount }: TopologyTopicState,
  rate: string,
): string {
  if (isMissing || lag === undefined) return rate
  // While the application has no tasks, the partition count is more useful than the rate: unequal counts keep a join from starting.
  const showsPartitionCount = tasks.length === 0 && partitionCount !== null
  return `${showsPartitionCount ? texts.partitions(partitionCount) : rate} · ${texts.lag(lag)}`
}

/** In a reported topology, `otherStores` are the global stores. In an inferred one, they are the stores whose subtopology is unknown. */
const isGlobalStore = ({ isInferred, otherStores }: StreamsTopology, store: StateStore): boolean =>
  !isInferred && otherStores.includes(store)

/** Lists the topics and stores that belong to the application, but whose connections in the drawing are unknown. */
export function listUnconnectedNodes(
  topology: StreamsTopology,
): { readonly title: string; readonly nodes: readonly GraphNode[] }[] {
  const { subtopologies, otherStores, isInferred, repartitionTopics, unattributed = [], globalTopics = [] } = topology
  const connectedStoreNames = new Set(subtopologies.flatMap(it => it.globalStores ?? []).map(it => it.name))
  const unconnectedStores = otherStores.filter(it => !connectedStoreNames.has(it.name)).map(it => toStoreNode(it, 'other'))
  const isOutput = (topic: string) => !repartitionTopics.includes(topic) && !otherStores.some(it => it.changelog === topic)
  const outputs = unattributed.map(it => it.topic).filter(isOutput)
  return [
    { title: texts.otherOutputs, nodes: outputs.map(toTopicNode) },
    { title: texts.otherStores, nodes: isInferred ? unconnectedStores : [] },
    { title: texts.globalStores, nodes: isInferred ? globalTopics.map(toTopicNode) : unconnectedStores },
  ].filter(it => it.nodes.length > 0)
}

/** A headline (`main`) with a note below it, and the subtopologies and input topics to highlight. */
export interface TopologyProblem {
  readonly tone: 'bad' | 'warn'
  readonly main: string
  readonly note: string
  readonly subtopologies: readonly string[]
  readonly topics: readonly string[]
}

const findConsumingSubtopologies = ({ subtopologies }: StreamsTopology, topics: readonly string[]): string[] =>
  subtopologies
    .filter(it => it.sources.some(topic => topics.includes(topic)))
    .map(it => it.id)
    .sort(compareIds)

/** Finds missing source topics. Repartition topics are ignored, because Streams creates them only once all source topics exist. */
export function findMissingSources(topology: StreamsTopology): TopologyProblem | undefined {
  const consumedTopics = new Set(topology.subtopologies.flatMap(it => it.sources))
  const isSource = (topic: string) => consumedTopics.has(topic) && !topology.repartitionTopics.includes(topic)
  const topics = topology.topics.filter(it => it.isMissing && isSource(it.name)).map(it => it.name)
  if (topics.length === 0) return undefined
  return { tone: 'bad', ...texts.missing(topics), topics, subtopologies: findConsumingSubtopologies(topology, topics) }
}

/** A time lag up to this is normal, because Streams commits every 30 s by default. The real interval may not be known yet. */
const usualLagMs = 35_000

/** A subtopology stands out if its records have waited this many times as long as those of any other. */
const standOutFactor = 2

/**
 * Finds the subtopology that is lagging the most. With time lags of 5 min and 1 min, the first subtopology is highlighted. With 5 min and
 * 4 min, the lag is reported, but neither is highlighted. Either may be the cause, because a slow task delays all tasks of its thread.
 * `keepingUp` names the partitions whose lag only comes from a commit that is not due yet.
 */
export function findBottleneck(
  topology: StreamsTopology,
  partitions: readonly GroupPartition[],
  keepingUp: readonly string[],
): TopologyProblem | undefined {
  const awaitingCommit = new Set(keepingUp)
  const isLagging = (partition: GroupPartition) =>
    partition.memberId !== null && (partition.lag ?? 0) > 0 && !awaitingCommit.has(partitionName(partition))
  const highestLag = findHighestLag(partitions.filter(isLagging))
  if (highestLag === undefined) return undefined
  const { worstPartition, similarPartitions } = highestLag
  const topics = [...new Set(similarPartitions.map(it => it.topic))]
  const subtopologies = findConsumingSubtopologies(topology, topics)
  const [id] = subtopologies
  if (id === undefined) return undefined
  if (subtopologies.length === 1) return { tone: 'warn', ...texts.bottleneck(id, worstPartition), topics, subtopologies }
  const isOneThread = similarPartitions.every(it => it.memberId === worstPartition.memberId)
  return { tone: 'warn', ...texts.evenLag(subtopologies, worstPartition, isOneThread), topics: [], subtopologies: [] }
}

/**
 * Returns the worst partition, and all whose lag is similar, including itself. Undefined if no lag is unusual.
 * Time lags (`lagMs`) are compared if all are known, and otherwise lags in records (`lag`). Time is the better measure, because a busy
 * topic can have the highest lag in records while it keeps up.
 */
function findHighestLag(laggingPartitions: readonly GroupPartition[]) {
  const overduePartitions = laggingPartitions.filter(({ lagMs }) => lagMs === null || lagMs > usualLagMs)
  const areTimeLagsKnown = overduePartitions.every(({ lagMs }) => lagMs !== null)
  const measureLag = ({ lag, lagMs }: GroupPartition) => (areTimeLagsKnown ? lagMs : lag) ?? 0
  const [worstPartition] = overduePartitions.sort((one, other) => measureLag(other) - measureLag(one))
  if (worstPartition === undefined) return undefined
  // When records are compared, a busy partition with a usual time lag must not count as similar.
  const candidates = areTimeLagsKnown ? laggingPartitions : overduePartitions
  const similarPartitions = candidates.filter(partition => standOutFactor * measureLag(partition) > measureLag(worstPartition))
  return { worstPartition, similarPartitions }
}
