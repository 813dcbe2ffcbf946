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
  all: readonly GroupPartition[],
): ReadonlyMap<string, TopologyTopicState> {
  const partitions = groupedBy(all, it => it.topic)
  const consumed = new Set(subtopologies.flatMap(it => it.sources))
  const sumLag = (topic: string) => sumLags(partitions.get(topic)?.map(toPartitionLag) ?? [])
  return new Map(topics.map(it => [it.name, { ...it, lag: consumed.has(it.name) ? sumLag(it.name) : undefined }]))
}

/** Returns the second line of a box. Without tasks, an input shows its partition count, which can be what keeps a join from starting. */
export function describeTopic(topology: StreamsTopology, state: TopologyTopicState | undefined, store?: StateStore): string {
  if (state === undefined) return texts.rate(null)
  const rate = state.isMissing ? texts.notFound : texts.rate(state.perSecond)
  const candidates = topology.unattributed?.find(it => it.topic === state.name)?.candidates
  if (candidates !== undefined && state.lag === undefined) return `${rate} · ${texts.candidates(candidates)}`
  if (store !== undefined) return !topology.isInferred && topology.otherStores.includes(store) ? `${state.name} · ${rate}` : rate
  if (state.isMissing || state.lag === undefined) return rate
  const count = topology.tasks.length === 0 ? state.partitionCount : null
  return `${count === null ? rate : texts.partitions(count)} · ${texts.lag(state.lag)}`
}

/** Lists what belongs to the application, but has no known arrow. */
export function listLooseBoxes(topology: StreamsTopology): { readonly title: string; readonly nodes: readonly GraphNode[] }[] {
  const { subtopologies, otherStores, isInferred, repartitionTopics, unattributed = [], globalTopics = [] } = topology
  const connected = new Set(subtopologies.flatMap(it => it.globalStores ?? []).map(it => it.name))
  const stores = otherStores.filter(it => !connected.has(it.name)).map(it => toStoreNode(it, 'other'))
  const isOutput = (topic: string) => !repartitionTopics.includes(topic) && !otherStores.some(it => it.changelog === topic)
  const outputs = unattributed.map(it => it.topic).filter(isOutput)
  return [
    { title: texts.otherOutputs, nodes: outputs.map(toTopicNode) },
    { title: texts.otherStores, nodes: isInferred ? stores : [] },
    { title: texts.globalStores, nodes: isInferred ? globalTopics.map(toTopicNode) : stores },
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
  const consumed = new Set(topology.subtopologies.flatMap(it => it.sources))
  const isSource = (topic: string) => consumed.has(topic) && !topology.repartitionTopics.includes(topic)
  const topics = topology.topics.filter(it => it.isMissing && isSource(it.name)).map(it => it.name)
  if (topics.length === 0) return undefined
  return { tone: 'bad', ...texts.missing(topics), topics, subtopologies: findConsumers(topology, topics) }
}

/** Streams commits every 30 s by default, and the diagnosis needs several commits to learn that. */
const usualLagMs = 35_000

/** A subtopology stands out if its records have waited this many times as long as those of any other. */
const standOutFactor = 2

/**
 * Compares how long records have waited, because a busy topic can have the highest lag while it keeps up. A slow task delays all tasks of
 * its thread, so nothing is marked among subtopologies that lag about equally.
 */
export function findBottleneck(
  topology: StreamsTopology,
  partitions: readonly GroupPartition[],
  keepingUp: readonly string[],
): Trouble | undefined {
  const awaitingCommit = new Set(keepingUp)
  const lagging = partitions.filter(it => it.memberId !== null && (it.lag ?? 0) > 0 && !awaitingCommit.has(partitionName(it)))
  const overdue = lagging.filter(it => it.lagMs === null || it.lagMs > usualLagMs)
  const by = overdue.every(it => it.lagMs !== null) ? 'lagMs' : 'lag'
  const [worst] = overdue.sort((one, other) => (other[by] ?? 0) - (one[by] ?? 0))
  if (worst === undefined) return undefined
  const rivals = (by === 'lag' ? overdue : lagging).filter(it => standOutFactor * (it[by] ?? 0) > (worst[by] ?? 0))
  const topics = [...new Set(rivals.map(it => it.topic))]
  const subtopologies = findConsumers(topology, topics)
  const [id] = subtopologies
  if (id === undefined) return undefined
  if (subtopologies.length === 1) return { tone: 'warn', ...texts.bottleneck(id, worst), topics, subtopologies }
  const isOneThread = rivals.every(it => it.memberId === worst.memberId)
  return { tone: 'warn', ...texts.evenLag(subtopologies, worst, isOneThread), topics: [], subtopologies: [] }
}
