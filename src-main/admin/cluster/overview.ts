import { describeCluster, describeQuorum } from '../../../broker-core/client/admin/cluster.ts'
import type { ClusterDescription, QuorumDescription } from '../../../broker-core/client/admin/cluster.ts'
import type { DescribedLogDir } from '../../../broker-core/client/admin/log-directories.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isElsewhere, type PartitionMetadata, type TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { ConnectionView } from '../../contract/views/app.ts'
import type { BrokerView, ClusterHealth, ClusterOverview, QuorumView } from '../../contract/views/cluster.ts'
import { reasonOf } from '../../base/failures.ts'
import { isUnsupported } from '../../../broker-core/client/unsupported-api.ts'
import type { TopicDetailsCache } from '../../sampling/topic-details-cache.ts'
import { isInternal } from '../../base/internal-topics.ts'

const cacheMaxAgeMs = 5_000

export interface OverviewSources {
  readonly connection: ConnectionView
  readonly client: KafkaClient
  readonly facts: TopicDetailsCache
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** Reads the current state of the cluster. Throws only if it cannot be reached at all. */
export async function fetchClusterOverview(sources: OverviewSources): Promise<ClusterOverview> {
  const { client, facts, signal } = sources
  const missing: string[] = []
  let isControllerIdReliable = sources.connection.kind === 'directory'
  const [metadata, described, quorum] = await Promise.all([
    client.refresh(null, { signal, timeoutMs: 10_000 }),
    describeCluster(client, { signal, timeoutMs: 10_000 }),
    describeQuorum(client, { signal, timeoutMs: 3_000 }).catch((error: unknown) => {
      if (sources.connection.kind !== 'directory' && !isUnsupported(error)) missing.push(`quorum (${reasonOf(error)})`)
      // Only a cluster with ZooKeeper names the real controller in its metadata.
      isControllerIdReliable ||= isUnsupported(error)
      return null
    }),
  ])
  const topics = [...metadata.topics.values()]
  await facts.refresh(topics, cacheMaxAgeMs, 1_000)
  const partitions = topics.flatMap(topic => topic.partitions)
  // In KRaft, the cluster metadata names any broker as the controller. Only the quorum knows the real one.
  const controllerId = quorum?.leaderId ?? (isControllerIdReliable ? described.controllerId : -1)
  return {
    connection: sources.connection.id,
    asOfMs: sources.nowMs(),
    clusterId: described.clusterId,
    controllerId,
    bootstrap: sources.connection.bootstrap.join(','),
    brokers: brokerViews(described, { controllerId, partitions, directories: facts.directories() ?? [] }),
    quorum: quorum === null ? null : quorumView(quorum),
    health: computeClusterHealth(topics, facts),
    topicCount: topics.filter(topic => !isInternal(topic)).length,
    internalTopicCount: topics.filter(isInternal).length,
    partitionCount: partitions.length,
    missing: [...missing, ...facts.missing],
  }
}

interface BrokerViewContext {
  readonly controllerId: number
  readonly partitions: readonly PartitionMetadata[]
  readonly directories: readonly DescribedLogDir[]
}

/** The brokers of the cluster, and those that are down but still listed as replicas. */
function brokerViews(described: ClusterDescription, context: BrokerViewContext): BrokerView[] {
  const known = new Map(described.brokers.map(broker => [broker.nodeId, broker]))
  const held = new Set(context.partitions.flatMap(it => it.replicas))
  const ids = [...new Set([...known.keys(), ...held])].sort((a, b) => a - b)
  return ids.map(brokerId => {
    const broker = known.get(brokerId)
    const replicas = context.partitions.filter(it => it.replicas.includes(brokerId))
    return {
      brokerId,
      host: broker?.host ?? '',
      port: broker?.port ?? -1,
      rack: broker?.rack ?? null,
      up: broker !== undefined && !broker.isFenced,
      isController: brokerId === context.controllerId,
      leaderCount: context.partitions.filter(it => it.leaderId === brokerId).length,
      soleLeaderCount: context.partitions.filter(it => it.leaderId === brokerId && it.isr.length < 2).length,
      replicaCount: replicas.length,
      inSyncCount: replicas.filter(it => it.isr.includes(brokerId)).length,
      ...diskOf(context.directories.filter(directory => directory.brokerId === brokerId && directory.error === 'NONE')),
      failedDirectories: failedOf(context.directories, brokerId),
      software: null,
    }
  })
}

const failedOf = (directories: readonly DescribedLogDir[], brokerId: number): string[] =>
  directories.filter(directory => directory.brokerId === brokerId && directory.error !== 'NONE').map(({ path }) => path)

function diskOf(directories: readonly DescribedLogDir[]): Pick<BrokerView, 'logBytes' | 'volumeTotalBytes' | 'volumeFreeBytes'> {
  if (directories.length === 0) return { logBytes: null, volumeTotalBytes: null, volumeFreeBytes: null }
  const sum = (of: (directory: DescribedLogDir) => number) => directories.reduce((total, directory) => total + of(directory), 0)
  const knownBytes = (bytes: number) => (bytes < 0 ? null : bytes)
  return {
    logBytes: sum(directory => directory.replicas.reduce((total, replica) => total + replica.sizeBytes, 0)),
    volumeTotalBytes: knownBytes(sum(directory => directory.totalBytes)),
    volumeFreeBytes: knownBytes(sum(directory => directory.usableBytes)),
  }
}

function quorumView(quorum: QuorumDescription): QuorumView {
  const end = Math.max(0, ...quorum.voters.map(voter => voter.logEndOffset))
  const member = (it: QuorumDescription['voters'][number]) => ({
    nodeId: it.nodeId,
    logEndOffset: it.logEndOffset,
    lag: it.logEndOffset < 0 ? -1 : Math.max(0, end - it.logEndOffset),
    lastCaughtUpAtMs: it.lastCaughtUpTimestampMs < 0 ? null : it.lastCaughtUpTimestampMs,
  })
  const { leaderId, leaderEpoch, highWatermark } = quorum
  return { leaderId, leaderEpoch, highWatermark, voters: quorum.voters.map(member), observers: quorum.observers.map(member) }
}

export function computeClusterHealth(topics: Iterable<TopicMetadata>, facts: Pick<TopicDetailsCache, 'config'>): ClusterHealth {
  const health = { underReplicated: 0, underMinIsr: 0, offline: 0, notPreferred: 0 }
  for (const topic of topics) {
    const minIsr = Number(facts.config(topic.name, 'min.insync.replicas') ?? 1)
    for (const it of topic.partitions) {
      if (isElsewhere(it)) continue
      if (it.isr.length < it.replicas.length) health.underReplicated += 1
      // Brokers cap min.insync.replicas at the replication factor (PROD-08).
      if (it.isr.length < Math.min(minIsr, it.replicas.length)) health.underMinIsr += 1
      if (it.leaderId < 0) health.offline += 1
      else if (it.leaderId !== it.replicas[0]) health.notPreferred += 1
    }
  }
  return health
}
