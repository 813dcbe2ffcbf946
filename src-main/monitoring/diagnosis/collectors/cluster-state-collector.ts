// Collects the state of a cluster for its diagnosis: brokers, topics, groups, connectors and rejected clients.
// Most of it comes from the connection's monitor without a request. Its `sampler` polls metadata and offsets in the background,
// and its `facts` cache topic configs and log directories. `host` is Brokerbench's own local cluster. The connection's `kind` is
// `foreign` for a remote cluster, and `directory` for log files that were opened without a broker.
import { listReassignments } from '../../../../broker-core/client/admin/reassignments.ts'
import {
  type ClusterMetadata,
  isElsewhere,
  type TopicMetadata,
} from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import type { Scope } from '../../../../broker-core/traffic/tally.ts'
import { mergeAccess } from '../../../local-cluster/security/host-security.ts'
import type { PermissionReport } from '../../../../broker-core/broker/security/usage.ts'
import { reasonOf } from '../../../base/failures.ts'
import type { ConnectionView } from '../../../contract/views/app.ts'
import type { RecordSources } from './record-inspector.ts'
import { rejectionWindowMs } from '../cluster/access.ts'
import type { ClusterState, GroupStatus, TopicState } from '../cluster/cluster-state.ts'
import { judgeLatestSample } from '../groups/lag-trend.ts'
import type { TopicActivity } from '../cluster/verdicts.ts'
import type { ClusterHost } from '../../../local-cluster/cluster-host.ts'
import type { ConnectionMonitor } from '../../../sampling/connection-monitor.ts'
import { oncePer } from '../../../base/once.ts'
import { unknownLag } from '../../../contract/lag.ts'
import { fetchAllTopics } from '../../../sampling/topics/all-topics.ts'
import { findSecurityFault } from '../../../../broker-core/traffic/faults/fault-list.ts'
import { toLocalPermissions } from '../../../admin/brokers/permissions.ts'
import { toPartitionKey, type SampledGroup } from '../../../sampling/polling/probe.ts'
import { listConsumerRows, selectConsumers } from '../../../admin/topics/topic-consumers.ts'
import { resultWithin, type Time } from '../../../base/scheduling/time.ts'
import { createTimeSlicer } from '../../../base/scheduling/time-slicer.ts'

/** The data sources for one connection. */
export interface DiagnosisSources {
  readonly kind: ConnectionView['kind']
  readonly monitor: ConnectionMonitor
  /** Undefined for remote clusters, whose processes and clients cannot be observed. */
  readonly host: ClusterHost | undefined
  readonly connectors: (signal: AbortSignal) => Promise<ClusterState['connectors']>
  /** Without it, no records are read. */
  readonly records?: RecordSources
  readonly nowMs: () => number
}

/** A request may delay a diagnosis by at most this long, because a diagnosis is needed most when requests hang. */
const requestWaitMaxMs = 300
/** If the last sample is older, the sampler is waiting for a broker or backing off from a slow cluster. */
const sampleFreshMs = 2_500
/** Longer than the sampler's longest pause. */
const groupsFreshMs = 35_000
/** A large cluster's topics are rebuilt when their metadata changes, and this often for their configs and reassignments. */
const topicsFreshMs = 30_000
const probeTimeoutMs = 10_000
const configsMaxAgeMs = 10_000
const configsTimeoutMs = 10_000
const noPermissions = { learning: [], isComplete: true, used: [], refused: [] }

/** Whether all replicas are in sync. The result is cached for each version of the metadata. */
const checkReplicas = oncePer((topics: ClusterMetadata['topics']) => ({
  isInSync: [...topics.values()].every(topic => topic.partitions.every(it => it.isr.length >= it.replicas.length)),
}))

/** Collects the state of a cluster, mostly from existing samples and caches. */
export class ClusterStateCollector {
  readonly #sources: DiagnosisSources
  /** Returns why a metadata request fails, or null. */
  readonly #probeMetadata: () => Promise<string | null>
  readonly #refreshConfigs: () => Promise<unknown>
  /** The replicas that reassignments are adding, by partition key. */
  readonly #addingReplicas: () => Promise<ReadonlyMap<string, readonly number[]>>
  readonly #connectors: () => Promise<ClusterState['connectors']>
  readonly #permissions: () => Promise<PermissionReport | undefined>
  /** The states of the local brokers at the last collection, joined into one text. */
  #brokerStates: string | undefined
  #lastTopics:
    | { readonly metadata: ClusterMetadata['topics']; readonly atMs: number; readonly states: readonly TopicState[] }
    | undefined

  constructor(sources: DiagnosisSources) {
    const { client, facts, polling, sampler } = sources.monitor
    const signal = sampler.stopped
    const cached = <T>(options: CacheOptions<T>, request: () => Promise<T>) => cachedRequest(options, client.env, request)
    this.#sources = sources
    this.#probeMetadata = cached({ maxAgeMs: 500, fallback: null }, () =>
      fetchAllTopics(client, { signal, timeoutMs: probeTimeoutMs }).then(() => null, reasonOf),
    )
    this.#refreshConfigs = cached({ maxAgeMs: 1_000, fallback: undefined }, () =>
      facts.refresh(client.cluster().topics, configsMaxAgeMs, configsTimeoutMs),
    )
    this.#connectors = cached({ maxAgeMs: 5_000, fallback: [] }, () => sources.connectors(signal))
    this.#permissions = cached({ maxAgeMs: 0, fallback: undefined }, async () => await sources.host?.permissions())
    this.#addingReplicas = cached({ maxAgeMs: 2_000, fallback: new Map<string, readonly number[]>() }, async () => {
      const moves = await listReassignments(polling, { signal, timeoutMs: 3_000 })
      return new Map(moves.map(it => [toPartitionKey(it.topic, it.partition), it.addingReplicas]))
    })
  }

  async collect(scope: Scope, activity: ClientActivity | undefined): Promise<ClusterState> {
    const { host, kind, monitor, nowMs } = this.#sources
    const { client, facts, sampler } = monitor
    this.#sampleIfBrokersChanged()
    const canReadConfigs = sampler.now.value.failure === null && kind !== 'directory'
    const [failure, connectors, access] = await Promise.all([
      this.#findFailure(),
      this.#connectors(),
      this.#collectAccess(scope, activity),
      canReadConfigs && this.#refreshConfigs(),
    ])
    const cluster = client.cluster()
    const topics = await this.#collectTopics(cluster)
    const sample = sampler.now.value
    const areBrokersKnown = sample.asOfMs > 0 || sample.cluster.brokers.size > 0
    const areGroupsKnown = sample.failure === null && nowMs() - sample.asOfMs < groupsFreshMs
    const lostDisks = facts.directories()?.filter(it => it.error === 'KAFKA_STORAGE_ERROR' && cluster.brokers.has(it.brokerId))
    return {
      nowMs: nowMs(),
      local: host === undefined ? null : { ...host.view.value, securityFault: findSecurityFault(host.faults) },
      failure,
      brokers: areBrokersKnown ? [...cluster.brokers.keys()] : null,
      topics,
      brokersWithLostDisk: [...new Set(lostDisks?.map(it => it.brokerId))],
      // Without Describe on the cluster, the controller is unknown.
      isPartial: kind === 'foreign' && (facts.missing.length > 0 || sample.controllerId < 0 || sample.groupsFailure !== null),
      groups: areGroupsKnown ? sample.groups.map(it => this.#toGroupStatus(it)) : null,
      connectors,
      access,
    }
  }

  async collectTopicActivity(topic: TopicState, { groups }: ClusterState): Promise<TopicActivity> {
    const { client, sampler } = this.#sources.monitor
    return {
      topic,
      consumers:
        groups && (await listConsumerRows(topic.name, selectConsumers(sampler, topic.name), createTimeSlicer(client.env))),
      isEmpty: topic.partitions.every(it => sampler.end(topic.name, it.partition) === 0),
      mayBeLimited: this.#sources.kind === 'foreign',
    }
  }

  /**
   * Returns the clients that the local brokers have rejected, or null if there are none in the scope. The brokers' permission
   * report can be large, so it is only fetched after a rejection.
   */
  async #collectAccess(scope: Scope, activity: ClientActivity | undefined): Promise<ClusterState['access']> {
    const { host, nowMs } = this.#sources
    if (host === undefined || activity === undefined) return null
    const sinceMs = scope === 'all' ? 0 : nowMs() - rejectionWindowMs
    const mergedAccess = mergeAccess(activity.access, nowMs())
    if (!mergedAccess.clients.some(({ refusal }) => refusal !== null && refusal.lastMs > sinceMs)) return null
    const report = { ...((await this.#permissions()) ?? noPermissions), ...mergedAccess }
    const context = { security: host.shape.security, injected: host.injectedFault(), isOwnClientId: () => false }
    const { clients, refused, rehearsal } = toLocalPermissions(report, context)
    // The reset of a test cluster clears the activity, but not the denials.
    return { clients, refused: refused.filter(it => it.lastMs >= activity.sinceMs), rehearsal, sinceMs }
  }

  /** Polls immediately when a broker's state changes. After a slow poll, the sampler would otherwise pause for up to 15 s. */
  #sampleIfBrokersChanged(): void {
    const { host, monitor } = this.#sources
    const states = host?.view.value.brokers.map(it => it.state).join()
    if (states !== this.#brokerStates) monitor.sampler.sampleNow()
    this.#brokerStates = states
  }

  /**
   * Returns why the cluster cannot be reached, or null. A single broker can make the sampler's poll fail or hang, so for the
   * local cluster that is confirmed with a plain metadata request.
   */
  async #findFailure(): Promise<string | null> {
    const { host, monitor, nowMs } = this.#sources
    const { asOfMs, failure } = monitor.sampler.now.value
    if (host === undefined) return failure?.message ?? null
    const isFresh = failure === null && nowMs() - asOfMs < sampleFreshMs
    if (isFresh || !host.view.value.brokers.some(it => it.state === 'running')) return null
    const reason = await this.#probeMetadata()
    const hasFreshMetadata = monitor.client.metadataAgeMs() < sampleFreshMs
    const hasPollFailed = failure !== null
    return hasPollFailed && !hasFreshMetadata ? reason : null
  }

  async #collectTopics({ topics }: ClusterMetadata): Promise<readonly TopicState[]> {
    const { kind, monitor, nowMs } = this.#sources
    const lastTopics = this.#lastTopics
    const isLargeCluster = monitor.sampler.budget.isLimited
    const isReusable = isLargeCluster && lastTopics?.metadata === topics && Math.abs(nowMs() - lastTopics.atMs) < topicsFreshMs
    if (isReusable) return lastTopics.states
    const mayBeReassigning = !checkReplicas(topics).isInSync && kind !== 'directory'
    const addingByPartition = mayBeReassigning ? await this.#addingReplicas() : undefined
    const states = [...topics.values()].map(topic => this.#toTopicState(topic, addingByPartition))
    this.#lastTopics = { metadata: topics, atMs: nowMs(), states }
    return states
  }

  #toGroupStatus({ group, state, protocolType, topics }: SampledGroup): GroupStatus {
    const tracker = this.#sources.monitor.sampler.group(group)
    const { lag = unknownLag, lagMs = null } = tracker?.now ?? {}
    return { group, state, protocolType, topics, lag, lagMs, isLagGrowing: judgeLatestSample(tracker).trend === 'growing' }
  }

  #toTopicState(
    { name, partitions }: TopicMetadata,
    addingByPartition: ReadonlyMap<string, readonly number[]> | undefined,
  ): TopicState {
    const minInSync = this.#sources.monitor.facts.config(name, 'min.insync.replicas') ?? null
    // An opened log directory has only the partitions of its own broker.
    const presentPartitions = partitions.filter(it => !isElsewhere(it))
    // A replica that is being added is not expected to be in sync yet.
    const withoutAddingReplicas = (state: (typeof presentPartitions)[number]) => {
      const addingIds = addingByPartition?.get(toPartitionKey(name, state.partition))
      return addingIds === undefined ? state : { ...state, replicas: state.replicas.filter(id => !addingIds.includes(id)) }
    }
    return {
      name,
      minInSync: minInSync === null ? null : Number(minInSync),
      partitions: presentPartitions.map(withoutAddingReplicas),
    }
  }
}

interface CacheOptions<T> {
  readonly maxAgeMs: number
  /** The result before the first response, and after a failure. */
  readonly fallback: T
}

/** Caches the result of a request, with at most one in flight. If a refresh takes over `requestWaitMaxMs`, the previous result is returned. */
function cachedRequest<T>(
  { maxAgeMs, fallback }: CacheOptions<T>,
  { clock, timers }: Time,
  request: () => Promise<T>,
): () => Promise<T> {
  let result = fallback
  let refreshedAtMs = Number.NEGATIVE_INFINITY
  let pending: Promise<unknown> | undefined
  return async () => {
    if (pending === undefined && Math.abs(clock.nowMs() - refreshedAtMs) >= maxAgeMs) {
      const refreshed = request()
        .catch(() => fallback)
        .then(response => {
          result = response
          refreshedAtMs = clock.nowMs()
          pending = undefined
        })
      pending = resultWithin(timers, requestWaitMaxMs, refreshed)
    }
    await pending
    return result
  }
}
