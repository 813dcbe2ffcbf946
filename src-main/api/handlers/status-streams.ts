// The streams behind a cluster's status and its throughput chart. They send no requests: the connection's sampler polls the cluster in the
// background, and `read(signal)` yields its results until the signal aborts.
import type { ClusterStatus, RateSample } from '../../contract/views/cluster.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { computeClusterHealth } from '../../admin/cluster/overview.ts'
import { countReplicas } from '../../sampling/topics/replica-counts.ts'

/** Yields the status after each poll, including a failed one. `memoryBytes` returns the memory use of the app itself. */
export async function* watchClusterStatus(
  connection: string,
  monitor: ConnectionMonitor,
  memoryBytes: () => number,
  signal: AbortSignal,
): AsyncGenerator<ClusterStatus, void> {
  // A broker that is down is missing from the metadata, so the total counts every broker that was ever listed or had replicas.
  const seenBrokerIds = new Set<number>()
  for await (const sample of monitor.sampler.now.read(signal)) {
    // `asOfMs` is the time of the last successful poll, and `failure` is the error of the latest poll.
    const { cluster, failure, asOfMs, progress } = sample
    const isBeforeFirstPoll = asOfMs === 0 && failure === null
    if (isBeforeFirstPoll) continue
    for (const brokerId of cluster.brokers.keys()) seenBrokerIds.add(brokerId)
    for (const brokerId of countReplicas(cluster.topics).brokers.keys()) seenBrokerIds.add(brokerId)
    yield {
      connection,
      asOfMs,
      reachable: failure === null,
      failure,
      brokersUp: failure === null ? cluster.brokers.size : 0,
      brokersTotal: seenBrokerIds.size,
      health: computeClusterHealth(cluster.topics, monitor.topicDetails),
      controllerId: sample.controllerId,
      recordsInPerSecond: sample.recordsInPerSecond,
      recordsReadPerSecond: sample.recordsReadPerSecond,
      ...(progress !== null && { progress }),
      lag: sample.lag,
      memoryBytes: memoryBytes(),
    }
  }
}

/** Yields the rate samples so far as one item, and then each new sample. */
export async function* watchClusterRates(
  monitor: ConnectionMonitor,
  signal: AbortSignal,
): AsyncGenerator<readonly RateSample[], void> {
  const pastSamples = monitor.sampler.rates.items
  yield pastSamples
  let lastMs = pastSamples.at(-1)?.atMs ?? 0
  for await (const sample of monitor.sampler.rates.read(signal)) {
    const isAlreadySent = sample.atMs <= lastMs
    if (isAlreadySent) continue
    lastMs = sample.atMs
    yield [sample]
  }
}
