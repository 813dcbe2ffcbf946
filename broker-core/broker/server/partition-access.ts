import type { MetadataImage, PartitionImage } from '../controller/image.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { Partition } from '../replication/partition.ts'
import type { Replicas } from '../replication/replicas.ts'
import type { RequestContext } from './handler.ts'

/** Where request handlers look up a partition: this broker's replicas, and its current image of the cluster metadata. */
export interface PartitionDirectory {
  readonly replicas: Replicas
  image(): MetadataImage
}

/** How a request names a partition: by topic id since Fetch v13 and Produce v13 (KIP-516), and by topic name in older versions. */
export interface PartitionAddress {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly byId: boolean
}

/** Returns this broker's replica of the partition, or the error to respond with if it has none (PROD-10, FETCH-08, DISK-38). */
export function findReplica(directory: PartitionDirectory, address: PartitionAddress): Partition | KafkaErrorName {
  const { replicas } = directory
  const replica = address.byId
    ? replicas.getById(address.topicId, address.partition)
    : replicas.get(address.topic, address.partition)
  if (replica !== undefined) return replica
  const image = directory.image()
  const topic = address.byId ? image.topicsById.get(address.topicId) : image.topicsByName.get(address.topic)
  // The replica belongs on this broker, but its log could not be opened.
  if (topic !== undefined && replicas.isUnopenable(topic.topicId, address.partition)) return 'KAFKA_STORAGE_ERROR'
  if (topic === undefined) return address.byId ? 'UNKNOWN_TOPIC_ID' : 'UNKNOWN_TOPIC_OR_PARTITION'
  return findPartitionImage(image, topic.topicId, address.partition) === undefined
    ? 'UNKNOWN_TOPIC_OR_PARTITION'
    : 'NOT_LEADER_OR_FOLLOWER'
}

function findPartitionImage(image: MetadataImage, topicId: string, partition: number): PartitionImage | undefined {
  return image.topicsById.get(topicId)?.partitions[partition]
}

interface LeaderHint {
  readonly leaderId: number
  readonly leaderEpoch: number
}

export const noLeaderHint: LeaderHint = { leaderId: -1, leaderEpoch: -1 }

/** Returns the current leader, for a client that sent its request to the wrong broker (KIP-951). */
export function leaderHint(directory: PartitionDirectory, address: PartitionAddress): LeaderHint {
  const image = directory.image()
  const topic = address.byId ? image.topicsById.get(address.topicId) : image.topicsByName.get(address.topic)
  const partition = topic?.partitions[address.partition]
  return partition === undefined ? noLeaderHint : { leaderId: partition.leader, leaderEpoch: partition.leaderEpoch }
}

interface NodeEndpoint {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

/**
 * Returns the endpoints of `nodeIds` on the listener of the request (META-03). Nodes without one are left out. `hostAlias` is set if
 * this client reaches all brokers by another host than the advertised one.
 */
export function nodeEndpoints(
  image: MetadataImage,
  nodeIds: Iterable<number>,
  { hostAlias, listener }: RequestContext,
): NodeEndpoint[] {
  const endpoints: NodeEndpoint[] = []
  for (const nodeId of new Set(nodeIds)) {
    const broker = image.brokers.get(nodeId)
    const endpoint = broker?.endpoints.find(candidate => candidate.listener === listener)
    if (broker === undefined || endpoint === undefined) continue
    endpoints.push({ nodeId, host: hostAlias ?? endpoint.host, port: endpoint.port, rack: broker.rack })
  }
  return endpoints
}
