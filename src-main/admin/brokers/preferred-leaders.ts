import { isStoredOnOtherBroker, type ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { LocalClusterView } from '../../contract/views/local-cluster.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { electPreferred } from '../topics/reassignments.ts'

/**
 * When the whole cluster starts, the first brokers to come up lead every partition. The controller would rebalance that after five
 * minutes; this elects the preferred replicas as soon as they have caught up. It does nothing after a single broker restarts, so that
 * users can see Kafka's own behaviour.
 */
export async function rebalanceLeadersAfterStart(
  { view }: Pick<ClusterHost, 'view'>,
  { sampler, client }: Pick<ConnectionMonitor, 'sampler' | 'client'>,
): Promise<void> {
  // When the last broker came up in the most recent cluster start that has been rebalanced.
  let rebalancedStartMs = 0
  // The sampler yields the cluster's metadata after each poll.
  for await (const { asOfMs, failure, cluster } of sampler.now.read(sampler.stopped)) {
    const startTimes = brokerStartTimes(view.value)
    if (failure !== null || startTimes === undefined) continue
    const haveAllRestarted = startTimes.firstMs > rebalancedStartMs
    const isPollAfterStart = asOfMs > startTimes.lastMs
    if (!haveAllRestarted || !isPollAfterStart) continue
    const nextStep = nextBalanceStep(cluster)
    if (nextStep === 'done') rebalancedStartMs = startTimes.lastMs
    // `topics: null` selects all topics. A failed election is retried after the next poll.
    else if (nextStep === 'elect') await electPreferred(client, { topics: null }, sampler.stopped).catch(() => undefined)
  }
}

/** When the first and the last broker started; undefined unless all are running. */
export function brokerStartTimes({
  brokers,
}: Pick<LocalClusterView, 'brokers'>): { firstMs: number; lastMs: number } | undefined {
  const times = brokers.flatMap(({ state, startedAtMs }) => (state === 'running' && startedAtMs !== null ? startedAtMs : []))
  if (times.length < brokers.length || times.length === 0) return undefined
  return { firstMs: Math.min(...times), lastMs: Math.max(...times) }
}

/** Returns `done` if all partitions are led by their preferred replica, `elect` if such a replica is ready to take over, or else `wait`. */
export function nextBalanceStep({ topics }: Pick<ClusterMetadata, 'topics'>): 'elect' | 'wait' | 'done' {
  const ledByOtherReplica = [...topics.values()]
    .flatMap(topic => topic.partitions)
    .filter(it => !isStoredOnOtherBroker(it) && it.leaderId !== it.replicas[0])
  if (ledByOtherReplica.length === 0) return 'done'
  return ledByOtherReplica.some(({ isr, replicas }) => isr.includes(replicas[0] ?? -1)) ? 'elect' : 'wait'
}
