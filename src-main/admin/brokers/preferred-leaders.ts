import { isElsewhere, type ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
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
  let balancedUpToMs = 0
  for await (const { asOfMs, failure, cluster } of sampler.now.read(sampler.stopped)) {
    const started = brokerStartTimes(view.value)
    if (failure !== null || started === undefined || started.firstMs <= balancedUpToMs || asOfMs <= started.lastMs) continue
    const next = nextBalanceStep(cluster)
    if (next === 'done') balancedUpToMs = started.lastMs
    // A failed election is retried after the next poll.
    else if (next === 'elect') await electPreferred(client, { topics: null }, sampler.stopped).catch(() => undefined)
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

/** `wait`: the preferred replicas have not caught up yet. */
export function nextBalanceStep({ topics }: Pick<ClusterMetadata, 'topics'>): 'elect' | 'wait' | 'done' {
  const misplaced = [...topics.values()]
    .flatMap(topic => topic.partitions)
    .filter(it => !isElsewhere(it) && it.leaderId !== it.replicas[0])
  if (misplaced.length === 0) return 'done'
  return misplaced.some(({ isr, replicas }) => isr.includes(replicas[0] ?? -1)) ? 'elect' : 'wait'
}
