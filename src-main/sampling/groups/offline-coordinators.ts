import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'

export const offsetsTopic = '__consumer_offsets'

/**
 * If a partition of the offsets topic has no leader, its groups have no coordinator, and ListGroups omits them. This returns the brokers
 * that store such a partition, by id, each with a text that completes "the broker …". Usually the broker is offline. But it may also be
 * running, while it shuts down or after a disk has failed.
 */
export function findOfflineCoordinators({ brokers, topics }: ClusterMetadata): Map<number, string> {
  const leaderlessPartitions = topics.get(offsetsTopic)?.partitions.filter(it => it.leaderId < 0) ?? []
  return new Map(
    leaderlessPartitions.flatMap(({ replicas }) => {
      const offlineBrokerIds = replicas.filter(brokerId => !brokers.has(brokerId))
      return offlineBrokerIds.length > 0
        ? offlineBrokerIds.map(brokerId => [brokerId, 'is offline'])
        : replicas.map(brokerId => [brokerId, 'has an offline partition of __consumer_offsets'])
    }),
  )
}
