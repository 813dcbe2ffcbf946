// The client's immutable view of the cluster, and the functions that merge Metadata responses into it. Whatever has not changed
// keeps its object identity, so callers can compare with `===`. Example: a response reports a new leader for `orders-1`. That
// partition and its topic are new objects in the result, but `orders-0` and all other topics are the same objects as before.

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

/**
 * Whether a partition is unavailable because it is stored on another broker. That happens when the app opens a single broker's log
 * directory as if it were a whole cluster.
 */
export const isStoredOnOtherBroker = ({ leaderId, error }: PartitionMetadata): boolean =>
  leaderId < 0 && error === 'REPLICA_NOT_AVAILABLE'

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
  readonly #internIds = createIdInterner()

  add(cluster: ClusterMetadata, topic: ReplyTopic): void {
    if (topic.name !== null && topic.name !== '')
      this.byName.set(topic.name, mergeTopic(cluster.topics.get(topic.name), topic, this.#internIds))
  }
}

/**
 * Applies a response to the metadata. A requested topic that the response lacks is removed. Topics that were not requested stay unchanged.
 * `requestedTopics` is null if all topics were requested.
 * This function adds `reply.topics` to `repliedTopics`. The caller may have added topics already: it decodes a large response in steps,
 * and collects the topics in `repliedTopics` as it goes.
 */
export function withReply(
  cluster: ClusterMetadata,
  reply: Reply,
  requestedTopics: readonly string[] | null,
  repliedTopics = new RepliedTopics(),
): ClusterMetadata {
  for (const topic of reply.topics) repliedTopics.add(cluster, topic)
  return {
    clusterId: reply.clusterId ?? cluster.clusterId,
    controllerId: reply.controllerId,
    brokers: reply.brokers.length === 0 ? cluster.brokers : new Map(reply.brokers.map(node => [node.nodeId, node])),
    topics: mergeTopics(cluster.topics, repliedTopics.byName, requestedTopics),
  }
}

type Topics = ClusterMetadata['topics']

function mergeTopics(cachedTopics: Topics, repliedTopics: Topics, requestedTopics: readonly string[] | null): Topics {
  const expectedNames = requestedTopics ?? [...cachedTopics.keys()]
  const hasRemoved = expectedNames.some(name => cachedTopics.has(name) && !repliedTopics.has(name))
  const hasChanged = [...repliedTopics.values()].some(topic => cachedTopics.get(topic.name) !== topic)
  if (!hasRemoved && !hasChanged) return cachedTopics
  if (requestedTopics === null) return repliedTopics
  const topics = new Map(cachedTopics)
  for (const name of requestedTopics) topics.delete(name)
  for (const [name, topic] of repliedTopics) topics.set(name, topic)
  return topics
}

type InternIds = (brokerIds: readonly number[]) => readonly number[]

/** Returns a function that gives the same array for equal lists of broker ids. A large cluster has 300,000 lists, but few distinct ones. */
function createIdInterner(): InternIds {
  /** A node of a trie, which has one level for each broker id in a list. */
  interface TrieNode {
    ids?: readonly number[]
    readonly children: Map<number, TrieNode>
  }
  const root: TrieNode = { children: new Map() }
  return brokerIds => {
    let trieNode = root
    for (const brokerId of brokerIds) {
      if (!trieNode.children.has(brokerId)) trieNode.children.set(brokerId, { children: new Map() })
      trieNode = trieNode.children.get(brokerId) as TrieNode
    }
    trieNode.ids ??= brokerIds
    return trieNode.ids
  }
}

/** Returns the cached topic itself if nothing has changed. */
function mergeTopic(cachedTopic: TopicMetadata | undefined, topic: ReplyTopic, internIds: InternIds): TopicMetadata {
  // A different id means that the topic was recreated, so nothing that is cached applies to it.
  const previousTopic = cachedTopic?.topicId === topic.topicId ? cachedTopic : undefined
  const partitions = topic.partitions.map(repliedPartition => {
    const previousPartition = previousTopic?.partitions[repliedPartition.partitionIndex]
    if (previousPartition === undefined) return toPartitionMetadata(repliedPartition, internIds)
    const keepsPrevious =
      isOutdated(repliedPartition, previousPartition, topic) || isSamePartition(previousPartition, repliedPartition)
    return keepsPrevious ? previousPartition : toPartitionMetadata(repliedPartition, internIds)
  })
  partitions.sort((a, b) => a.partition - b.partition)
  const error = errorName(topic.errorCode)
  const mergedTopic = { name: topic.name ?? '', topicId: topic.topicId, isInternal: topic.isInternal, error, partitions }
  return previousTopic !== undefined && isSameTopic(previousTopic, mergedTopic) ? previousTopic : mergedTopic
}

const toPartitionMetadata = (repliedPartition: ReplyPartition, internIds: InternIds): PartitionMetadata => ({
  partition: repliedPartition.partitionIndex,
  leaderId: repliedPartition.leaderId,
  leaderEpoch: repliedPartition.leaderEpoch,
  replicas: internIds(repliedPartition.replicaNodes),
  isr: internIds(repliedPartition.isrNodes),
  offlineReplicas: internIds(repliedPartition.offlineReplicas),
  error: errorName(repliedPartition.errorCode),
})

/**
 * A lagging broker may report an older leader epoch than the cached one (KIP-320). Without topic ids, a lower epoch proves nothing,
 * because the topic may have been recreated.
 */
const isOutdated = (repliedPartition: ReplyPartition, cachedPartition: PartitionMetadata, { topicId }: ReplyTopic): boolean =>
  topicId !== zeroUuid && repliedPartition.leaderEpoch < cachedPartition.leaderEpoch

const isSameTopic = (left: TopicMetadata, right: TopicMetadata): boolean =>
  left.error === right.error && left.isInternal === right.isInternal && haveSameItems(left.partitions, right.partitions)

const isSamePartition = (cachedPartition: PartitionMetadata, repliedPartition: ReplyPartition): boolean =>
  cachedPartition.leaderId === repliedPartition.leaderId &&
  cachedPartition.leaderEpoch === repliedPartition.leaderEpoch &&
  cachedPartition.error === errorName(repliedPartition.errorCode) &&
  haveSameItems(cachedPartition.replicas, repliedPartition.replicaNodes) &&
  haveSameItems(cachedPartition.isr, repliedPartition.isrNodes) &&
  haveSameItems(cachedPartition.offlineReplicas, repliedPartition.offlineReplicas)

const haveSameItems = <T>(left: readonly T[], right: readonly T[]): boolean =>
  left.length === right.length && left.every((item, index) => item === right[index])

/**
 * Applies a leader that a Produce or Fetch response named (KIP-951). `nodes` are the broker addresses in that response.
 * Returns `cluster` unchanged if the cached leader is at least as new, or if the new leader's address is unknown.
 */
export function withLeader(
  cluster: ClusterMetadata,
  topicPartition: { readonly topic: string; readonly partition: number },
  leader: { readonly leaderId: number; readonly leaderEpoch: number },
  nodes: readonly BrokerNode[],
): ClusterMetadata {
  const topic = cluster.topics.get(topicPartition.topic)
  const previousPartition = topic?.partitions[topicPartition.partition]
  if (topic === undefined || previousPartition === undefined) return cluster
  const isNewerLeader = leader.leaderId >= 0 && leader.leaderEpoch > previousPartition.leaderEpoch
  if (!isNewerLeader) return cluster
  const brokers = new Map(cluster.brokers)
  for (const node of nodes) brokers.set(node.nodeId, node)
  if (!brokers.has(leader.leaderId)) return cluster
  const partitions = topic.partitions.map(it => (it === previousPartition ? { ...it, ...leader } : it))
  return { ...cluster, brokers, topics: new Map(cluster.topics).set(topicPartition.topic, { ...topic, partitions }) }
}
