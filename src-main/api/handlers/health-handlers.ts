import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { emitted } from '../../base/calls/emitted.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import type { Failure } from '../../contract/failure.ts'
import type { ClusterFigures, ConnectionHealth } from '../../contract/views/cluster.ts'
import { knownRecords } from '../../contract/lag.ts'
import { listedBrief } from '../../monitoring/diagnosis/cluster/brief.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { computeClusterHealth } from '../../admin/cluster/overview.ts'
import type { Clusters } from '../../connections/clusters.ts'
import type { ConnectionMonitor, ConnectionMonitors } from '../../sampling/connection-monitor.ts'
import { localConnection } from '../../connections/connections.ts'
import type { ConnectionFindings } from '../../monitoring/diagnosis/collectors/connection-findings.ts'
import { summarizeGroup } from '../../admin/groups/group-views.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { fetchAllTopics } from '../../sampling/topics/all-topics.ts'
import { countReplicas } from '../../sampling/topics/replica-counts.ts'
import { describePollFailure } from '../../sampling/polling/poll-failure.ts'
import { pauseUnlessAborted } from '../../base/scheduling/time.ts'

const pollIntervalMs = 5_000
const timeoutMs = 8_000
/** How many samples are averaged into one point of the rate chart. */
const samplesPerPoint = 10

interface HealthSources {
  readonly timers: Timers
  readonly clusters: Pick<Clusters, 'client'>
  readonly monitors: Pick<ConnectionMonitors, 'find'>
  readonly host: ClusterHost | undefined
  readonly findingsOf: (connection: string) => Pick<ConnectionFindings, 'now'>
}

/**
 * Polls each cluster independently, with one Metadata request, so that a slow cluster delays no other. Rates and lag are only added if a
 * page has already started the sampler, which sends many more requests.
 */
export function healthHandlers(sources: HealthSources): Pick<Handlers, 'health.watch'> {
  return {
    'health.watch'({ connections }, { signal }) {
      const pollAll = async (emit: (item: HealthItem) => void, stop: AbortSignal) => {
        await Promise.all(connections.map(id => pollHealth(id, sources, health => emit([health]), stop)))
      }
      return emitted(signal, pollAll, mergeUnreadItems)
    },
  }
}

type HealthItem = readonly ConnectionHealth[]

/** Keeps only the newest health of each connection. */
function mergeUnreadItems(unreadItem: HealthItem, newItem: HealthItem): HealthItem {
  const byConnection = new Map([...unreadItem, ...newItem].map(it => [it.connection, it]))
  return [...byConnection.values()]
}

async function pollHealth(
  connection: string,
  sources: HealthSources,
  report: (health: ConnectionHealth) => void,
  signal: AbortSignal,
) {
  while (!signal.aborted) {
    const health = await checkHealth(connection, sources, signal)
    report(health)
    // Retrying a wrong password could lock the account.
    if (health.failure?.kafkaError === 'SASL_AUTHENTICATION_FAILED') return
    await pauseUnlessAborted(sources.timers, pollIntervalMs, signal)
  }
}

async function checkHealth(
  connection: string,
  { clusters, findingsOf, host, monitors }: HealthSources,
  signal: AbortSignal,
): Promise<ConnectionHealth> {
  try {
    const cluster = await fetchAllTopics(clusters.client(connection), { signal, timeoutMs })
    const monitor = monitors.find(connection)
    const figures = computeFigures(cluster, monitor)
    const localClusterView = connection === localConnection ? host?.view.value : undefined
    // The brief is the short summary of the cluster's state in the list of connections.
    const brief = listedBrief({ figures, local: localClusterView, diagnosis: monitor && (await findingsOf(connection).now()) })
    return { connection, failure: null, figures: { ...figures, brief } }
  } catch (error) {
    return { connection, failure: toShortFailure(error), figures: null }
  }
}

/** The failure as the list of connections shows it: a timeout does not name the request. */
function toShortFailure(error: unknown): Failure {
  const underlyingError = error instanceof KafkaClientError && error.cause instanceof KafkaClientError ? error.cause : error
  const isTimeout = underlyingError instanceof KafkaClientError && underlyingError.code === 'TIMED_OUT'
  return { ...describePollFailure(error), ...(isTimeout ? { message: 'does not answer' } : {}) }
}

function computeFigures(
  { brokers, topics }: ClusterMetadata,
  monitor: ConnectionMonitor | undefined,
): Omit<ClusterFigures, 'brief'> {
  const counts = countReplicas(topics)
  return {
    brokersUp: brokers.size,
    brokersTotal: new Set([...brokers.keys(), ...counts.brokers.keys()]).size,
    topicCount: counts.topicCount,
    health: computeClusterHealth(topics, monitor?.facts ?? { config: () => undefined }),
    sampled: monitor === undefined || monitor.sampler.now.value.asOfMs === 0 ? null : summarizeSamples(monitor),
  }
}

function summarizeSamples({ sampler }: ConnectionMonitor): ClusterFigures['sampled'] {
  const { groups, recordsInPerSecond } = sampler.now.value
  // A group without lag scores 0, which leaves it out. Any other scores at least 1, even if the age of its lag is unknown.
  const [slowestGroup] = takeHighest(groups, 1, ({ group }) => {
    const lagSample = sampler.group(group)?.now
    const hasLag = lagSample !== undefined && (knownRecords(lagSample.lag) ?? 0) > 0
    return hasLag ? 1 + (lagSample.lagMs ?? 0) : 0
  })
  const samples = sampler.rates.items
  const rates = Array.from({ length: Math.ceil(samples.length / samplesPerPoint) }, (_, point) => {
    const samplesOfPoint = samples.slice(point * samplesPerPoint, (point + 1) * samplesPerPoint)
    // Each sample has one rate per broker. A point is the average of the cluster's total rate.
    const sum = samplesOfPoint.flatMap(({ brokers }) => brokers).reduce((total, broker) => total + broker.recordsInPerSecond, 0)
    return { atMs: samplesOfPoint.at(-1)?.atMs ?? 0, perSecond: sum / samplesOfPoint.length }
  })
  return {
    recordsInPerSecond,
    rates,
    slowest: slowestGroup === undefined ? null : summarizeGroup(slowestGroup, sampler.group(slowestGroup.group)),
  }
}
