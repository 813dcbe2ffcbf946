// Lists the partitions that have no leader, too few replicas, or one that is down or out of sync, and tells these conditions apart.
// A cluster needs a few seconds to notice a crashed broker, so the brokers that are known to be down are taken into account too.
// Example: broker 2 has just crashed, and the metadata still has the ISR 1 and 2 for orders-0. The partition is listed with the live ISR 1.
import { countRequiredInSync } from '../../sampling/topics/min-isr.ts'
import type { ReplicaState, TopicState } from './cluster-state.ts'

export interface UnhealthyPartition extends ReplicaState {
  readonly topic: TopicState
  /** The ISR without brokers that are down, which the cluster may not have removed yet. */
  readonly liveIsr: readonly number[]
}

/** The last result for each list of topics, and the brokers that were down at that time. */
const unhealthyCache = new WeakMap<
  readonly TopicState[],
  { readonly downBrokersKey: string; readonly partitions: UnhealthyPartition[] }
>()

/** Cached, because there may be 100,000 partitions to check. */
export function listUnhealthyPartitions(topics: readonly TopicState[], downBrokers: readonly number[]): UnhealthyPartition[] {
  const downBrokersKey = downBrokers.join()
  const cached = unhealthyCache.get(topics)
  if (cached?.downBrokersKey === downBrokersKey) return cached.partitions
  const isUnhealthy = (topic: TopicState, { leaderId, replicas, isr }: ReplicaState) =>
    leaderId < 0 ||
    isr.length < countRequiredInSync(topic, replicas.length) ||
    replicas.some(id => downBrokers.includes(id) || !isr.includes(id))
  const partitions = topics.flatMap(topic =>
    topic.partitions
      .filter(it => isUnhealthy(topic, it))
      .map(({ partition, leaderId, replicas, isr }) => ({
        partition,
        leaderId,
        replicas,
        isr,
        topic,
        liveIsr: isr.filter(id => !downBrokers.includes(id)),
      })),
  )
  unhealthyCache.set(topics, { downBrokersKey, partitions })
  return partitions
}

/** True also if all in-sync replicas are down, because a crashed broker remains the leader until its heartbeats time out. */
export const isLeaderless = ({ leaderId, liveIsr }: UnhealthyPartition): boolean => leaderId < 0 || liveIsr.length === 0

/** Whether the live ISR is below min.insync.replicas. False if that setting is unknown. */
export const hasTooFewInSync = ({ topic, liveIsr, replicas }: UnhealthyPartition): boolean =>
  liveIsr.length < countRequiredInSync(topic, replicas.length)

/** Lists the replicas outside the ISR, except those on failed brokers, which are down or have lost a disk. */
export const listLaggingReplicas = ({ replicas, isr }: UnhealthyPartition, failedBrokers: ReadonlySet<number>): number[] =>
  replicas.filter(id => !isr.includes(id) && !failedBrokers.has(id))
