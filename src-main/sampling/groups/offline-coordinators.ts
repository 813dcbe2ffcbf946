import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'

export const offsetsTopic = '__consumer_offsets'

/**
 * The brokers that store a partition of the offsets topic that has no leader. No broker lists the groups of such a partition. Each has a
 * description that completes "the broker …", because it may still be running: while it shuts down, or after a disk has failed.
 */
export function findOfflineCoordinators({ brokers, topics }: ClusterMetadata): Map<number, string> {
  const offline = topics.get(offsetsTopic)?.partitions.filter(it => it.leaderId < 0) ?? []
  return new Map(
    offline.flatMap(({ replicas }) => {
      const absent = replicas.filter(brokerId => !brokers.has(brokerId))
      return absent.length > 0
        ? absent.map(brokerId => [brokerId, 'is offline'])
        : replicas.map(brokerId => [brokerId, 'has an offline partition of __consumer_offsets'])
    }),
  )
}
