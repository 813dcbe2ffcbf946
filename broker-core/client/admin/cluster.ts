import { clientSoftware } from '../../kafka/wire/client-software.ts'
import { apiVersions } from '../../kafka/protocol/messages/18-api-versions.ts'
import { describeQuorum as describeQuorumApi } from '../../kafka/protocol/messages/55-describe-quorum.ts'
import { unregisterBroker as unregisterBrokerApi } from '../../kafka/protocol/messages/64-unregister-broker.ts'
import { describeCluster as describeClusterApi } from '../../kafka/protocol/messages/60-describe-cluster.ts'
import { unregisterController as unregisterControllerApi } from '../../kafka/protocol/messages/94-unregister-controller.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { type Outcome, outcomeOf, throwOnError } from '../client-error.ts'
import { isOtherCluster } from '../connections/cluster-guard.ts'
import type { Destination, KafkaClient, RetryOptions } from '../kafka-client.ts'
import type { BrokerNode } from '../metadata/cluster-metadata.ts'
import { controllerCall, signalOf } from './controller-call.ts'

export interface ClusterDescription {
  readonly clusterId: string | null
  readonly controllerId: number
  readonly brokers: readonly (BrokerNode & { readonly isFenced: boolean })[]
}

/**
 * Brokers sorted by id, including fenced ones if the cluster reports them. For older clusters, the result comes from the
 * metadata.
 */
export async function describeCluster(client: KafkaClient, options: RetryOptions = {}): Promise<ClusterDescription> {
  const supportedVersions = await client.retry(() => client.versionsOf(describeClusterApi, { to: 'any' }), options)
  if (supportedVersions === undefined) return describeFromMetadata(client, options)
  return client.retry(async () => {
    const body = (version: number) => ({ ...describeClusterApi.request.zero, includeFencedBrokers: version >= 2 })
    const reply = await client.send(describeClusterApi, body, { to: 'any' }, signalOf(options))
    throwOnError(reply.errorCode, { api: describeClusterApi.name }, reply.errorMessage)
    const brokers = reply.brokers.map(({ brokerId, ...rest }) => ({ nodeId: brokerId, ...rest }))
    return { clusterId: reply.clusterId, controllerId: reply.controllerId, brokers: sortById(brokers) }
  }, options)
}

const loopback = /^(?:localhost|127(?:\.\d+){3}|::1)$/i

/**
 * Rejects with INCONSISTENT_CLUSTER_ID if an advertised broker address leads to another cluster. A caller that only ever talks to the
 * bootstrap address would not notice that. Only loopback addresses are checked: they are the usual mistake, and respond or fail at once.
 */
export async function checkLocalBrokers(client: KafkaClient): Promise<void> {
  const localBrokers = [...client.cluster().brokers.values()].filter(({ host }) => loopback.test(host))
  const bootstrapAddresses = client.identity()?.givenBy ?? []
  const isBootstrapAddress = (broker: BrokerNode) =>
    bootstrapAddresses.some(({ host, port }) => port === broker.port && loopback.test(host))
  // One of these addresses is already known to lead to this cluster.
  if (localBrokers.some(isBootstrapAddress)) return
  // Opening a connection verifies the cluster id.
  const results = await Promise.allSettled(
    localBrokers.map(endpoint => client.versionsOf(apiVersions, { to: 'address', endpoint })),
  )
  for (const result of results) if (result.status === 'rejected' && isOtherCluster(result.reason)) throw result.reason
}

async function describeFromMetadata(client: KafkaClient, options: RetryOptions): Promise<ClusterDescription> {
  // The empty list requests only the brokers, and no topics.
  const { clusterId, controllerId, brokers } = await client.refresh([], options)
  return { clusterId, controllerId, brokers: sortById([...brokers.values()].map(it => ({ ...it, isFenced: false }))) }
}

const sortById = <T extends { readonly nodeId: number }>(nodes: readonly T[]): readonly T[] =>
  [...nodes].sort((a, b) => a.nodeId - b.nodeId)

/** Removes a permanently stopped broker from the cluster. BROKER_ID_NOT_REGISTERED means that this has already happened. */
export async function unregisterBroker(client: KafkaClient, brokerId: number, options: RetryOptions = {}): Promise<Outcome> {
  const reply = await controllerCall(client, unregisterBrokerApi, { brokerId }, it => [it.errorCode], options)
  return outcomeOf(reply.errorCode, reply.errorMessage)
}

export async function unregisterController(client: KafkaClient, controllerId: number): Promise<Outcome> {
  const reply = await controllerCall(client, unregisterControllerApi, { controllerId }, it => [it.errorCode], {})
  return outcomeOf(reply.errorCode, reply.errorMessage)
}

interface QuorumReplica {
  readonly nodeId: number
  readonly logEndOffset: number
  /** Time by the clock of the leader; -1 if unknown. */
  readonly lastFetchTimestampMs: number
  readonly lastCaughtUpTimestampMs: number
}

export interface QuorumDescription {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly highWatermark: number
  readonly voters: readonly QuorumReplica[]
  readonly observers: readonly QuorumReplica[]
}

/** The metadata quorum (KIP-595). Throws UNSUPPORTED_VERSION on clusters without one. */
export async function describeQuorum(client: KafkaClient, options: RetryOptions = {}): Promise<QuorumDescription> {
  const body = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }
  // The request gets a connection of its own. The broker forwards it to the controller, and if that is stalled, it would block all
  // later requests on a shared connection.
  const sendOptions = { connectionName: 'quorum', ...signalOf(options) }
  return client.retry(async () => {
    const reply = await client.send(describeQuorumApi, body, { to: 'controller' }, sendOptions)
    const context = { api: describeQuorumApi.name }
    throwOnError(reply.errorCode, context, reply.errorMessage)
    const quorum = reply.topics[0]?.partitions[0]
    throwOnError(quorum?.errorCode ?? -1, context, quorum?.errorMessage)
    const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = quorum as NonNullable<typeof quorum>
    return {
      leaderId,
      leaderEpoch,
      highWatermark,
      voters: currentVoters.map(toQuorumReplica),
      observers: observers.map(toQuorumReplica),
    }
  }, options)
}

type Replica = ResponseOf<typeof describeQuorumApi>['topics'][number]['partitions'][number]['observers'][number]

const toQuorumReplica = (replica: Replica): QuorumReplica => ({
  nodeId: replica.replicaId,
  logEndOffset: replica.logEndOffset,
  lastFetchTimestampMs: replica.lastFetchTimestamp,
  lastCaughtUpTimestampMs: replica.lastCaughtUpTimestamp,
})

export interface BrokerFeatures {
  readonly apis: readonly { readonly key: number; readonly versions: readonly [min: number, max: number] }[]
  /** Finalized feature levels of the cluster (`metadata.version`, `kraft.version`, …). */
  readonly finalized: ReadonlyMap<string, number>
  /** Levels with a higher epoch are newer. -1 if the broker does not report it. */
  readonly finalizedEpoch: number
  /** The levels that this broker supports. Brokers that only support ApiVersions 3 leave out ranges that start at 0. */
  readonly supported: ReadonlyMap<string, { readonly min: number; readonly max: number }>
}

/** The APIs and features that a broker supports. */
export async function describeFeatures(
  client: KafkaClient,
  destination: Destination = { to: 'any' },
  options: RetryOptions = {},
): Promise<BrokerFeatures> {
  const body = { ...apiVersions.request.zero, ...clientSoftware }
  return client.retry(async () => {
    const reply = await client.send(apiVersions, body, destination, { versionMax: 4, ...signalOf(options) })
    throwOnError(reply.errorCode, { api: apiVersions.name })
    return {
      apis: reply.apiKeys.map(it => ({ key: it.apiKey, versions: [it.minVersion, it.maxVersion] as const })),
      finalized: new Map(reply.finalizedFeatures.map(it => [it.name, it.maxVersionLevel])),
      finalizedEpoch: reply.finalizedFeaturesEpoch,
      supported: new Map(reply.supportedFeatures.map(it => [it.name, { min: it.minVersion, max: it.maxVersion }])),
    }
  }, options)
}
