import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { errorName, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import type { metadata } from '../../kafka/protocol/messages/03-metadata.ts'

export interface BrokerNode {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

export interface PartitionMetadata {
  readonly partition: number
  /** -1 if there is no leader. */
  readonly leaderId: number
  /** -1 if unknown. */
  readonly leaderEpoch: number
  /** In order of preference. The first one is the preferred leader. */
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly offlineReplicas: readonly number[]
  /** For example LEADER_NOT_AVAILABLE. */
  readonly error: KafkaErrorName
}

/** Whether the partition is on another broker. This occurs when a log directory is opened, which has only its own broker's partitions. */
export const isElsewhere = ({ leaderId, error }: PartitionMetadata): boolean => leaderId < 0 && error === 'REPLICA_NOT_AVAILABLE'

export interface TopicMetadata {
  readonly name: string
  /** The zero UUID if the broker does not support topic ids. */
  readonly topicId: string
  readonly isInternal: boolean
  readonly error: KafkaErrorName
  /** Sorted by number, without gaps. */
  readonly partitions: readonly PartitionMetadata[]
}

/** The client's metadata of the cluster. Immutable: a refresh creates a new object. */
export interface ClusterMetadata {
  readonly clusterId: string | null
  /** -1 if unknown. A KRaft cluster names any broker, which forwards to the controller. */
  readonly controllerId: number
  readonly brokers: ReadonlyMap<number, BrokerNode>
  readonly topics: ReadonlyMap<string, TopicMetadata>
}

export const noMetadata: ClusterMetadata = { clusterId: null, controllerId: -1, brokers: new Map(), topics: new Map() }

type Reply = ResponseOf<typeof metadata>
type ReplyTopic = Reply['topics'][number]
type ReplyPartition = ReplyTopic['partitions'][number]

/** Collects the topics of a response, each merged with what is known about it. */
export class RepliedTopics {
  readonly byName = new Map<string, TopicMetadata>()
  readonly #shareIds = createIdSharing()

  add(known: ClusterMetadata, topic: ReplyTopic): void {
    if (topic.name !== null && topic.name !== '')
      this.byName.set(topic.name, mergeTopic(known.topics.get(topic.name), topic, this.#shareIds))
  }
}

/**
 * Applies a response to the metadata. `requested` are the requested topics, or null for all. Other topics stay unchanged.
 * Requested topics that no longer exist are removed.
 *
 * A topic that has not changed keeps its identity, and so does the map of all topics, so that callers can skip their work.
 * `replied` may have further topics of the response.
 */
export function withReply(
  known: ClusterMetadata,
  reply: Reply,
  requested: readonly string[] | null,
  replied = new RepliedTopics(),
): ClusterMetadata {
  for (const topic of reply.topics) replied.add(known, topic)
  return {
    clusterId: reply.clusterId ?? known.clusterId,
    controllerId: reply.controllerId,
    brokers: reply.brokers.length === 0 ? known.brokers : new Map(reply.brokers.map(node => [node.nodeId, node])),
    topics: mergeTopics(known.topics, replied.byName, requested),
  }
}

type Topics = ClusterMetadata['topics']

function mergeTopics(known: Topics, replied: Topics, requested: readonly string[] | null): Topics {
  const hasRemoved = (requested ?? [...known.keys()]).some(name => known.has(name) && !replied.has(name))
  const hasChanged = [...replied.values()].some(topic => known.get(topic.name) !== topic)
  if (!hasRemoved && !hasChanged) return known
  if (requested === null) return replied
  const topics = new Map(known)
  for (const name of requested) topics.delete(name)
  for (const [name, topic] of replied) topics.set(name, topic)
  return topics
}

type ShareIds = (brokerIds: readonly number[]) => readonly number[]

/** Equal lists of brokers share one array, because a large cluster has 300,000 lists but few different ones. */
function createIdSharing(): ShareIds {
  /** A node of a trie, which has one level for each broker id in a list. */
  interface Prefix {
    ids?: readonly number[]
    readonly longer: Map<number, Prefix>
  }
  const empty: Prefix = { longer: new Map() }
  return brokerIds => {
    let prefix = empty
    for (const brokerId of brokerIds) {
      if (!prefix.longer.has(brokerId)) prefix.longer.set(brokerId, { longer: new Map() })
      prefix = prefix.longer.get(brokerId) as Prefix
    }
    prefix.ids ??= brokerIds
    return prefix.ids
  }
}

function mergeTopic(known: TopicMetadata | undefined, topic: ReplyTopic, shareIds: ShareIds): TopicMetadata {
  const before = known?.topicId === topic.topicId ? known : undefined
  const partitions = topic.partitions.map((replied): PartitionMetadata => {
    const previous = before?.partitions[replied.partitionIndex]
    // An outdated broker may name an older leader than the known one. The higher epoch of the same topic wins (KIP-320).
    const isOutdated = previous !== undefined && previous.leaderEpoch > replied.leaderEpoch && topic.topicId !== zeroUuid
    if (previous !== undefined && (isOutdated || isSamePartition(previous, replied))) return previous
    return {
      partition: replied.partitionIndex,
      leaderId: replied.leaderId,
      leaderEpoch: replied.leaderEpoch,
      replicas: shareIds(replied.replicaNodes),
      isr: shareIds(replied.isrNodes),
      offlineReplicas: shareIds(replied.offlineReplicas),
      error: errorName(replied.errorCode),
    }
  })
  partitions.sort((a, b) => a.partition - b.partition)
  const error = errorName(topic.errorCode)
  if (before?.error === error && before.isInternal === topic.isInternal && haveSameItems(before.partitions, partitions))
    return before
  return { name: topic.name ?? '', topicId: topic.topicId, isInternal: topic.isInternal, error, partitions }
}

const isSamePartition = (known: PartitionMetadata, replied: ReplyPartition): boolean =>
  known.leaderId === replied.leaderId &&
  known.leaderEpoch === replied.leaderEpoch &&
  known.error === errorName(replied.errorCode) &&
  haveSameItems(known.replicas, replied.replicaNodes) &&
  haveSameItems(known.isr, replied.isrNodes) &&
  haveSameItems(known.offlineReplicas, replied.offlineReplicas)

const haveSameItems = <T>(left: readonly T[], right: readonly T[]): boolean =>
  left.length === right.length && left.every((item, index) => item === right[index])

/**
 * Applies a leader that a Produce or Fetch response named (KIP-951). Returns the same object if the known leader is not older.
 */
export function withLeader(
  known: ClusterMetadata,
  at: { readonly topic: string; readonly partition: number },
  leader: { readonly leaderId: number; readonly leaderEpoch: number },
  nodes: readonly BrokerNode[],
): ClusterMetadata {
  const topic = known.topics.get(at.topic)
  const before = topic?.partitions[at.partition]
  if (topic === undefined || before === undefined || before.leaderEpoch >= leader.leaderEpoch || leader.leaderId < 0) return known
  const brokers = new Map(known.brokers)
  for (const node of nodes) brokers.set(node.nodeId, node)
  if (!brokers.has(leader.leaderId)) return known
  const partitions = topic.partitions.map(it => (it === before ? { ...it, ...leader } : it))
  return { ...known, brokers, topics: new Map(known.topics).set(at.topic, { ...topic, partitions }) }
}
