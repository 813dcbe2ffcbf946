import type { ClusterMetadata } from '../../broker-core/client/metadata/cluster-metadata.ts'

/** The brokers that store a partition of the offsets topic that has no leader. No broker lists the groups of such a partition. */
export function findOfflineCoordinators({ brokers, topics }: ClusterMetadata): number[] {
  const offline = topics.get('__consumer_offsets')?.partitions.filter(it => it.leaderId < 0) ?? []
  return [...new Set(offline.flatMap(it => it.replicas))].filter(brokerId => !brokers.has(brokerId))
}
