// Counts the partitions, leaders and replicas in a cluster's metadata, in total and for each broker.
import {
  type ClusterMetadata,
  isStoredOnOtherBroker,
  type PartitionMetadata,
  type TopicMetadata,
} from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { isInternal } from '../../base/internal-topics.ts'
import { oncePer } from '../../base/once.ts'

interface BrokerCounts {
  leaderCount: number
  /** The partitions that the broker leads without another in-sync replica. */
  soleLeaderCount: number
  replicaCount: number
  inSyncCount: number
}

export const noReplicas: Readonly<BrokerCounts> = { leaderCount: 0, soleLeaderCount: 0, replicaCount: 0, inSyncCount: 0 }

export interface ReplicaCounts {
  /** Every broker that has a replica, even if it is down. */
  readonly brokers: ReadonlyMap<number, Readonly<BrokerCounts>>
  readonly topicCount: number
  readonly internalTopicCount: number
  readonly partitionCount: number
  readonly underReplicated: number
  readonly offline: number
  /** The partitions whose leader is not the preferred (first) replica. */
  readonly notPreferred: number
  readonly underReplicatedTopics: readonly TopicMetadata[]
}

/** The result is cached for as long as the client keeps the same map of topics, that is, until a topic changes. */
export const countReplicas = oncePer((topics: ClusterMetadata['topics']): ReplicaCounts => {
  const brokers = new Map<number, BrokerCounts>()
  const counts = { topicCount: 0, internalTopicCount: 0, partitionCount: 0, underReplicated: 0, offline: 0, notPreferred: 0 }
  const underReplicatedTopics: TopicMetadata[] = []
  for (const topic of topics.values()) {
    if (isInternal(topic)) counts.internalTopicCount += 1
    else counts.topicCount += 1
    counts.partitionCount += topic.partitions.length
    let isTopicUnderReplicated = false
    for (const partition of topic.partitions) {
      addToBrokers(brokers, partition)
      // The app can serve one broker's log directory as if it were a cluster. The partitions that are stored on other brokers are
      // "elsewhere", and are not counted as offline.
      if (isStoredOnOtherBroker(partition)) continue
      const { leaderId, replicas, isr } = partition
      if (isr.length < replicas.length) {
        counts.underReplicated += 1
        isTopicUnderReplicated = true
      }
      if (leaderId < 0) counts.offline += 1
      else if (leaderId !== replicas[0]) counts.notPreferred += 1
    }
    if (isTopicUnderReplicated) underReplicatedTopics.push(topic)
  }
  return { ...counts, brokers, underReplicatedTopics }
})

/** Increments the counts in `brokers` for each replica of the partition. */
function addToBrokers(brokers: Map<number, BrokerCounts>, { leaderId, replicas, isr }: PartitionMetadata): void {
  for (const brokerId of replicas) {
    let counts = brokers.get(brokerId)
    if (counts === undefined) {
      counts = { ...noReplicas }
      brokers.set(brokerId, counts)
    }
    counts.replicaCount += 1
    if (isr.includes(brokerId)) counts.inSyncCount += 1
    if (brokerId !== leaderId) continue
    counts.leaderCount += 1
    if (isr.length < 2) counts.soleLeaderCount += 1
  }
}
