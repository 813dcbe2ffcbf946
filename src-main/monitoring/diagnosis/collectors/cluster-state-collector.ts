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

/** No request may delay a diagnosis for longer, because it is needed most when requests hang. */
const waitMs = 300
/** If the last sample is older, the sampler is waiting for a broker or backing off from a slow cluster. */
const sampleFreshMs = 2_500
/** Longer than the sampler's longest pause. */
const groupsFreshMs = 35_000
/** A large cluster's topics are rebuilt when their metadata changes, and this often for their configs and reassignments. */
const topicsFreshMs = 30_000
const noPermissions = { learning: [], isComplete: true, used: [], refused: [] }

const checkReplicas = oncePer((topics: ClusterMetadata['topics']) => ({
  isInSync: [...topics.values()].every(topic => topic.partitions.every(it => it.isr.length >= it.replicas.length)),
}))

/** Collects the state of a cluster, mostly from existing samples and caches. */
export class ClusterStateCollector {
  readonly #sources: DiagnosisSources
  /** Returns why a metadata request fails, or null. */
  readonly #probe: () => Promise<string | null>
  readonly #refreshConfigs: () => Promise<unknown>
  /** The replicas that reassignments are adding, by partition key. */
  readonly #addingReplicas: () => Promise<ReadonlyMap<string, readonly number[]>>
  readonly #connectors: () => Promise<ClusterState['connectors']>
  readonly #permissions: () => Promise<PermissionReport | undefined>
  #brokerStates: string | undefined
  #lastTopics:
    | { readonly metadata: ClusterMetadata['topics']; readonly atMs: number; readonly states: readonly TopicState[] }
    | undefined

  constructor(sources: DiagnosisSources) {
    const { client, facts, polling, sampler } = sources.monitor
    const signal = sampler.stopped
    const cached = <T>(everyMs: number, fallback: T, request: () => Promise<T>) =>
      cachedRequest(everyMs, sources.monitor.client.env, fallback, request)
    this.#sources = sources
    this.#probe = cached(500, null, () => fetchAllTopics(client, { signal, timeoutMs: 10_000 }).then(() => null, reasonOf))
    this.#refreshConfigs = cached(1_000, undefined, () => facts.refresh(client.cluster().topics, 10_000, 10_000))
    this.#connectors = cached(5_000, [], () => sources.connectors(signal))
    this.#permissions = cached(0, undefined, async () => await sources.host?.permissions())
    this.#addingReplicas = cached(2_000, new Map<string, readonly number[]>(), async () => {
      const moves = await listReassignments(polling, { signal, timeoutMs: 3_000 })
      return new Map(moves.map(it => [toPartitionKey(it.topic, it.partition), it.addingReplicas]))
    })
  }

  async collect(scope: Scope, activity: ClientActivity | undefined): Promise<ClusterState> {
    const { host, kind, monitor, nowMs } = this.#sources
    const { client, facts, sampler } = monitor
    this.#followBrokers()
    const [failure, connectors, access] = await Promise.all([
      this.#failure(),
      this.#connectors(),
      this.#access(scope, activity),
      sampler.now.value.failure === null && kind !== 'directory' && this.#refreshConfigs(),
    ])
    const cluster = client.cluster()
    const topics = await this.#topics(cluster)
    const sample = sampler.now.value
    const isKnown = sample.asOfMs > 0 || sample.cluster.brokers.size > 0
    const areGroupsKnown = sample.failure === null && nowMs() - sample.asOfMs < groupsFreshMs
    const lostDisks = facts.directories()?.filter(it => it.error === 'KAFKA_STORAGE_ERROR' && cluster.brokers.has(it.brokerId))
    return {
      nowMs: nowMs(),
      local: host === undefined ? null : { ...host.view.value, securityFault: findSecurityFault(host.faults) },
      failure,
      brokers: isKnown ? [...cluster.brokers.keys()] : null,
      topics,
      brokersWithLostDisk: [...new Set(lostDisks?.map(it => it.brokerId))],
      // Without Describe on the cluster, the controller is unknown.
      isPartial: kind === 'foreign' && (facts.missing.length > 0 || sample.controllerId < 0 || sample.groupsFailure !== null),
      groups: areGroupsKnown ? sample.groups.map(it => this.#group(it)) : null,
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

  /** The brokers' permission report can be large, so it is only fetched after a rejection. */
  async #access(scope: Scope, activity: ClientActivity | undefined): Promise<ClusterState['access']> {
    const { host, nowMs } = this.#sources
    if (host === undefined || activity === undefined) return null
    const sinceMs = scope === 'all' ? 0 : nowMs() - rejectionWindowMs
    const merged = mergeAccess(activity.access, nowMs())
    if (!merged.clients.some(({ refusal }) => refusal !== null && refusal.lastMs > sinceMs)) return null
    const report = { ...((await this.#permissions()) ?? noPermissions), ...merged }
    const context = { security: host.shape.security, injected: host.injectedFault(), isOwnClientId: () => false }
    const { clients, refused, rehearsal } = toLocalPermissions(report, context)
    // The reset of a test cluster clears the activity, but not the denials.
    return { clients, refused: refused.filter(it => it.lastMs >= activity.sinceMs), rehearsal, sinceMs }
  }

  /** Polls immediately when a broker's state changes. After a slow poll, the sampler would otherwise pause for up to 15 s. */
  #followBrokers(): void {
    const { host, monitor } = this.#sources
    const states = host?.view.value.brokers.map(it => it.state).join()
    if (states !== this.#brokerStates) monitor.sampler.sampleNow()
    this.#brokerStates = states
  }

  /** Any one broker can make a poll fail or hang, so the local cluster is then probed with a metadata request alone. */
  async #failure(): Promise<string | null> {
    const { host, monitor, nowMs } = this.#sources
    const { asOfMs, failure } = monitor.sampler.now.value
    if (host === undefined) return failure?.message ?? null
    const isFresh = failure === null && nowMs() - asOfMs < sampleFreshMs
    if (isFresh || !host.view.value.brokers.some(it => it.state === 'running')) return null
    const reason = await this.#probe()
    const hasFreshMetadata = monitor.client.metadataAgeMs() < sampleFreshMs
    return failure === null || hasFreshMetadata ? null : reason
  }

  async #topics({ topics }: ClusterMetadata): Promise<readonly TopicState[]> {
    const { kind, monitor, nowMs } = this.#sources
    const last = this.#lastTopics
    const isReusable =
      monitor.sampler.budget.isLimited && last?.metadata === topics && Math.abs(nowMs() - last.atMs) < topicsFreshMs
    if (isReusable) return last.states
    const mayBeReassigning = !checkReplicas(topics).isInSync && kind !== 'directory'
    const adding = mayBeReassigning ? await this.#addingReplicas() : undefined
    const states = [...topics.values()].map(topic => this.#topic(topic, adding))
    this.#lastTopics = { metadata: topics, atMs: nowMs(), states }
    return states
  }

  #group({ group, state, protocolType, topics }: SampledGroup): GroupStatus {
    const tracker = this.#sources.monitor.sampler.group(group)
    const { lag = unknownLag, lagMs = null } = tracker?.now ?? {}
    return { group, state, protocolType, topics, lag, lagMs, isLagGrowing: judgeLatestSample(tracker).trend === 'growing' }
  }

  #topic({ name, partitions }: TopicMetadata, adding: ReadonlyMap<string, readonly number[]> | undefined): TopicState {
    const minInSync = this.#sources.monitor.facts.config(name, 'min.insync.replicas') ?? null
    const present = partitions.filter(it => !isElsewhere(it))
    // A replica that is being added is not expected to be in sync yet.
    const withoutAddingReplicas = (state: (typeof present)[number]) => {
      const added = adding?.get(toPartitionKey(name, state.partition))
      return added === undefined ? state : { ...state, replicas: state.replicas.filter(id => !added.includes(id)) }
    }
    return { name, minInSync: minInSync === null ? null : Number(minInSync), partitions: present.map(withoutAddingReplicas) }
  }
}

/**
 * Caches a result for `everyMs`, with at most one request in flight. If a refresh is slow, the previous result is returned. `fallback` is
 * returned before the first response and after a failure.
 */
function cachedRequest<T>(everyMs: number, { clock, timers }: Time, fallback: T, request: () => Promise<T>): () => Promise<T> {
  let result = fallback
  let refreshedAtMs = Number.NEGATIVE_INFINITY
  let pending: Promise<unknown> | undefined
  return async () => {
    if (pending === undefined && Math.abs(clock.nowMs() - refreshedAtMs) >= everyMs) {
      const refreshed = request()
        .catch(() => fallback)
        .then(response => {
          result = response
          refreshedAtMs = clock.nowMs()
          pending = undefined
        })
      pending = resultWithin(timers, waitMs, refreshed)
    }
    await pending
    return result
  }
}
