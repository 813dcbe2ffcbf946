// Collects the state of a cluster for its diagnosis: brokers, topics, groups, connectors and rejected clients.
// Most of it comes from the connection's monitor, which polls metadata and offsets in the background and caches topic configs.
// The monitor's `sampler` does the polling, and `sampler.now.value` is its latest sample, taken at `asOfMs` (0 before the first poll).
// The rest is requested here, cached, and awaited only briefly, so that a hanging broker does not hold up the diagnosis.
import { listReassignments } from '../../../../broker-core/client/admin/reassignments.ts'
import {
  type ClusterMetadata,
  isStoredOnOtherBroker,
  type TopicMetadata,
} from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import type { Scope } from '../../../../broker-core/traffic/tally.ts'
import { mergeAccess } from '../../../local-cluster/security/merge-reports.ts'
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
  /** `foreign` is a remote cluster, and `directory` is log files that were opened without a broker. */
  readonly kind: ConnectionView['kind']
  readonly monitor: ConnectionMonitor
  /** Brokerbench's own local cluster. Undefined for remote clusters, whose processes and clients cannot be observed. */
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
/** The groups of an older sample count as unknown. This is longer than the sampler's longest pause between polls. */
const groupsFreshMs = 35_000
/** In a large cluster, the states of the topics are reused for this long, unless the metadata changes. */
const topicsFreshMs = 30_000
const probeTimeoutMs = 10_000
const configsMaxAgeMs = 10_000
const configsTimeoutMs = 10_000
const emptyPermissionReport = { learning: [], isComplete: true, used: [], refused: [] }

/** Checks whether all replicas are in sync, once for each version of the metadata. The result is an object because `oncePer` needs one. */
const checkReplicas = oncePer((topics: ClusterMetadata['topics']) => ({
  isInSync: [...topics.values()].every(topic => topic.partitions.every(it => it.isr.length >= it.replicas.length)),
}))

/** Collects the state of a cluster, mostly from existing samples and caches. */
export class ClusterStateCollector {
  readonly #sources: DiagnosisSources
  /** Sends a metadata request. Returns the reason if it fails, and otherwise null. */
  readonly #probeMetadata: () => Promise<string | null>
  readonly #refreshConfigs: () => Promise<unknown>
  /** The replicas that reassignments are adding, by partition key. */
  readonly #fetchAddingReplicas: () => Promise<ReadonlyMap<string, readonly number[]>>
  readonly #fetchConnectors: () => Promise<ClusterState['connectors']>
  readonly #fetchPermissions: () => Promise<PermissionReport | undefined>
  /** The states of the local brokers at the last collection, joined into one text. */
  #brokerStates: string | undefined
  /** The last result of `#collectTopics`, and the metadata that it was built from. */
  #lastTopics:
    | { readonly metadata: ClusterMetadata['topics']; readonly atMs: number; readonly states: readonly TopicState[] }
    | undefined

  constructor(sources: DiagnosisSources) {
    const { client, topicDetails, polling: pollingClient, sampler } = sources.monitor
    const signal = sampler.stopped
    const cached = <T>(options: CacheOptions<T>, request: () => Promise<T>) => cachedRequest(options, client.env, request)
    this.#sources = sources
    this.#probeMetadata = cached({ maxAgeMs: 500, fallback: null }, () =>
      fetchAllTopics(client, { signal, timeoutMs: probeTimeoutMs }).then(() => null, reasonOf),
    )
    this.#refreshConfigs = cached({ maxAgeMs: 1_000, fallback: undefined }, () =>
      topicDetails.refresh(client.cluster().topics, configsMaxAgeMs, configsTimeoutMs),
    )
    this.#fetchConnectors = cached({ maxAgeMs: 5_000, fallback: [] }, () => sources.connectors(signal))
    this.#fetchPermissions = cached({ maxAgeMs: 0, fallback: undefined }, async () => await sources.host?.permissions())
    this.#fetchAddingReplicas = cached({ maxAgeMs: 2_000, fallback: new Map<string, readonly number[]>() }, async () => {
      const reassignments = await listReassignments(pollingClient, { signal, timeoutMs: 3_000 })
      return new Map(reassignments.map(it => [toPartitionKey(it.topic, it.partition), it.addingReplicas]))
    })
  }

  /** `activity` is what the local brokers have observed of their clients. `scope` selects its recent part, or all of it. */
  async collect(scope: Scope, activity: ClientActivity | undefined): Promise<ClusterState> {
    const { host, kind, monitor, nowMs } = this.#sources
    const { client, topicDetails, sampler } = monitor
    this.#sampleIfBrokersChanged()
    const canReadConfigs = sampler.now.value.failure === null && kind !== 'directory'
    const [failure, connectors, access] = await Promise.all([
      this.#findFailure(),
      this.#fetchConnectors(),
      this.#collectAccess(scope, activity),
      canReadConfigs && this.#refreshConfigs(),
    ])
    const cluster = client.cluster()
    const topics = await this.#collectTopics(cluster)
    const sample = sampler.now.value
    const areBrokersKnown = sample.asOfMs > 0 || sample.cluster.brokers.size > 0
    const areGroupsKnown = sample.failure === null && nowMs() - sample.asOfMs < groupsFreshMs
    // A user without Describe on the cluster cannot see its controller.
    const isControllerHidden = sample.controllerId < 0
    const isAnythingUnreadable = topicDetails.missing.length > 0 || isControllerHidden || sample.groupsFailure !== null
    return {
      nowMs: nowMs(),
      local: host === undefined ? null : { ...host.view.value, securityFault: findSecurityFault(host.faults) },
      failure,
      brokers: areBrokersKnown ? [...cluster.brokers.keys()] : null,
      topics,
      brokersWithLostDisk: this.#listBrokersWithLostDisk(cluster),
      // On a remote cluster, the user may lack the permission to see everything.
      isPartial: kind === 'foreign' && isAnythingUnreadable,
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
      // On a remote cluster, ACLs may hide some of the consumers.
      mayBeLimited: this.#sources.kind === 'foreign',
    }
  }

  /**
   * Returns the local brokers' clients, and the requests that they have denied. Returns null if no client was rejected in the scope,
   * which saves fetching the brokers' permission report. That report can be large.
   */
  async #collectAccess(scope: Scope, activity: ClientActivity | undefined): Promise<ClusterState['access']> {
    const { host, nowMs } = this.#sources
    if (host === undefined || activity === undefined) return null
    const sinceMs = scope === 'all' ? 0 : nowMs() - rejectionWindowMs
    // Each broker lists the clients that have tried to authenticate with it. This merges the lists into one entry per client.
    const mergedAccess = mergeAccess(activity.access, nowMs())
    const wasAnyClientRejected = mergedAccess.clients.some(({ refusal }) => refusal !== null && refusal.lastMs > sinceMs)
    if (!wasAnyClientRejected) return null
    const report = { ...((await this.#fetchPermissions()) ?? emptyPermissionReport), ...mergedAccess }
    // `isOwnClientId` only affects the list of plaintext clients, which is not used here.
    const context = { security: host.shape.security, injected: host.injectedFault(), isOwnClientId: () => false }
    const permissions = toLocalPermissions(report, context)
    // Resetting a test cluster clears its activity, but not the brokers' list of denied requests.
    const deniedSinceReset = permissions.refused.filter(it => it.lastMs >= activity.sinceMs)
    const { clients, rehearsal: lastInjectedFault } = permissions
    return { clients, refused: deniedSinceReset, rehearsal: lastInjectedFault, sinceMs }
  }

  #listBrokersWithLostDisk({ brokers }: ClusterMetadata): number[] {
    const logDirectories = this.#sources.monitor.topicDetails.directories() ?? []
    const failedDirectories = logDirectories.filter(it => it.error === 'KAFKA_STORAGE_ERROR' && brokers.has(it.brokerId))
    return [...new Set(failedDirectories.map(it => it.brokerId))]
  }

  /** Polls immediately when a broker's state changes. After a slow poll, the sampler would otherwise pause for up to 15 s. */
  #sampleIfBrokersChanged(): void {
    const { host, monitor } = this.#sources
    const states = host?.view.value.brokers.map(it => it.state).join()
    if (states !== this.#brokerStates) monitor.sampler.sampleNow()
    this.#brokerStates = states
  }

  /**
   * Returns why the cluster cannot be reached, or null. For a remote cluster, that is the error of the sampler's last poll. But a single
   * broker can make a poll fail, so the local cluster counts as unreachable only if a plain metadata request fails too.
   */
  async #findFailure(): Promise<string | null> {
    const { host, monitor, nowMs } = this.#sources
    const { asOfMs, failure } = monitor.sampler.now.value
    if (host === undefined) return failure?.message ?? null
    const hasPollFailed = failure !== null
    const isPollLate = nowMs() - asOfMs >= sampleFreshMs
    // If all local brokers are stopped, their states already explain why polls fail.
    const isAnyBrokerRunning = host.view.value.brokers.some(it => it.state === 'running')
    const needsProbe = isAnyBrokerRunning && (hasPollFailed || isPollLate)
    if (!needsProbe) return null
    // A poll that is only late does not count as a failure. The request is sent anyway, to refresh the metadata for the diagnosis.
    const probeFailure = await this.#probeMetadata()
    const isMetadataStale = monitor.client.metadataAgeMs() >= sampleFreshMs
    return hasPollFailed && isMetadataStale ? probeFailure : null
  }

  async #collectTopics({ topics }: ClusterMetadata): Promise<readonly TopicState[]> {
    const { kind, monitor, nowMs } = this.#sources
    const lastTopics = this.#lastTopics
    const isLargeCluster = monitor.sampler.budget.isLimited
    const isReusable = isLargeCluster && lastTopics?.metadata === topics && Math.abs(nowMs() - lastTopics.atMs) < topicsFreshMs
    if (isReusable) return lastTopics.states
    // A reassignment in progress has replicas that are out of sync. Without any, the request for reassignments is not needed.
    const mayBeReassigning = !checkReplicas(topics).isInSync && kind !== 'directory'
    const addingByPartition = mayBeReassigning ? await this.#fetchAddingReplicas() : undefined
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
    const minInSync = this.#sources.monitor.topicDetails.config(name, 'min.insync.replicas') ?? null
    // An opened log directory has only the partitions of its own broker.
    const presentPartitions = partitions.filter(it => !isStoredOnOtherBroker(it))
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

/** Caches the result of a request, with at most one in flight. If a refresh exceeds `requestWaitMaxMs`, returns the previous result. */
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
