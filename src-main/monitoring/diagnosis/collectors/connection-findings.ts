// Runs the diagnosis of one connection, and caches the result. One evaluation has these steps:
// 1. Read the activity of the clients. It is only known for the local cluster (`host`), or behind Brokerbench's proxy.
// 2. Collect the state of the cluster, and run the checks of clients.
// 3. Run the checks of groups, on the offsets that the sampler polls in the background.
// 4. Merge and rank the drafts (preliminary findings) that all checks have returned, and turn them into findings.
// The UI evaluates the recent activity (scope `recent`), and tests evaluate everything since the last reset (scope `all`).
import { isDeepStrictEqual } from 'node:util'
import type { Scope } from '../../../../broker-core/traffic/tally.ts'
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import type { DiagnosisScope, Diagnosis, Finding, GroupDiagnosis } from '../../../contract/views/findings.ts'
import type { ClusterState } from '../cluster/cluster-state.ts'
import { diagnoseCluster, diagnoseTopic, type OtherFindings } from '../cluster/verdicts.ts'
import type { ClientContext, TopicShape } from '../clients/client-context.ts'
import { checkClients, summarizeScope, createClientContext } from '../clients/diagnose-clients.ts'
import { findExits } from '../clients/consumer-exits.ts'
import { listJoins } from '../clients/joined-topics.ts'
import { findRetryLoops } from '../clients/retry-loops.ts'
import { checkRegistry } from '../clients/registry-checks.ts'
import { noOddRecords } from '../records/odd-records.ts'
import { RecordInspector } from './record-inspector.ts'
import type { HostTraffic } from '../../../local-cluster/host-traffic.ts'
import { ClusterStateCollector, type DiagnosisSources } from './cluster-state-collector.ts'
import { GroupFindings, findRetentionMs } from './group-findings.ts'
import { createTimeSlicer } from '../../../base/scheduling/time-slicer.ts'
import { watched } from '../../../base/scheduling/watch.ts'
import { ShareGroupCollector } from './share-group-collector.ts'
import type { ClusterSample } from '../../../sampling/cluster-sample.ts'
import type { SampledGroup } from '../../../sampling/polling/probe.ts'
import { fetchAllTopics } from '../../../sampling/topics/all-topics.ts'
import type { Draft } from '../finding.ts'
import { SteadyHints } from './steady-hints.ts'

/** One evaluation of a cluster, shared by its own diagnosis and those of its topics. */
interface Evaluation extends OtherFindings {
  readonly uncheckedGroups: number
  readonly cluster: ClusterState
  readonly diagnosis: Diagnosis
}

/** The properties of a sample that change when an outage begins or ends. */
interface Availability {
  readonly hasBeenSampled: boolean
  readonly isReachable: boolean
  readonly brokerCount: number
}

/** All callers within this time share one evaluation. */
const freshMs = 900
/** A large cluster is evaluated rarely, because that takes long. While a group's page is open, it is evaluated at least this often. */
const openGroupFreshMs = 3_000
/** How long the cumulative client activity (scope `all`) is cached. It is expensive to read, and its older part hardly changes. */
const cumulativeFreshMs = 10_000
/** How long `all()` waits for a fresh sample. */
const sampleTimeoutMs = 3_000
/** The shorter wait while a broker is down. A killed broker delays a poll for seconds, and client activity is known without it. */
const sampleTimeoutWhileDownMs = 750
/** How long to wait for records to be inspected. The UI gets a late result with its next refresh, but a test calls only once. */
const inspectionTimeoutMs: Readonly<Record<Scope, number>> = { recent: 300, all: 5_000 }

const topicDetailsMaxAgeMs = 10_000
const topicDetailsTimeoutMs = 1_000

/** The diagnosis of one connection, computed on demand. */
export class ConnectionFindings {
  /** The result of the last evaluation of recent activity. */
  readonly latest = watched<Diagnosis | undefined>(undefined)
  readonly #sources: DiagnosisSources
  readonly #proxyTraffic: () => HostTraffic | undefined
  readonly #clusterCollector: ClusterStateCollector
  readonly #groupFindings: GroupFindings
  readonly #shareGroupCollector: ShareGroupCollector | undefined
  readonly #recordInspector: RecordInspector | undefined
  /** The hints that `#holdHints` keeps reporting, and the time of the last reset of the client activity. */
  #hintState = { sinceMs: 0, steady: new SteadyHints() }
  /** The cached result of `#loadCumulative`. */
  #cumulative: ClientContext | undefined
  #lastEvaluation:
    | { readonly atMs: number; readonly availability: Availability; readonly evaluation: Promise<Evaluation> }
    | undefined

  constructor(sources: DiagnosisSources, proxyTraffic: () => HostTraffic | undefined = () => undefined) {
    this.#proxyTraffic = proxyTraffic
    this.#sources = sources
    this.#clusterCollector = new ClusterStateCollector(sources)
    this.#groupFindings = new GroupFindings(sources.monitor, sources.nowMs)
    this.#shareGroupCollector = sources.host && new ShareGroupCollector(sources.host.traffic, sources.nowMs)
    this.#recordInspector =
      sources.host && sources.records && new RecordInspector(sources.records, sources.host, sources.monitor.client.env)
  }

  /** Diagnoses the current state and the recent client activity. */
  async now(): Promise<Diagnosis> {
    return (await this.#evaluateRecent()).diagnosis
  }

  /** Diagnoses one topic. The result is empty, with no verdict, for a topic that is not known yet. */
  async ofTopic(name: string): Promise<Diagnosis> {
    const { sampler } = this.#sources.monitor
    // Tell the sampler that the topic is on screen, so that it is sampled first.
    sampler.show({ topics: [name] })
    const evaluation = await this.#evaluateRecent()
    const { cluster } = evaluation
    const topic = cluster.topics.find(it => it.name === name)
    if (topic === undefined) return { asOfMs: cluster.nowMs, findings: [], alarmCount: 0, adviceCount: 0, verdict: null }
    const hasUncheckedGroups = this.#mayHaveUncheckedGroups(name, evaluation)
    const activity = await this.#clusterCollector.collectTopicActivity(topic, cluster)
    return diagnoseTopic(cluster, { ...activity, hasUncheckedGroups }, evaluation)
  }

  #mayHaveUncheckedGroups(topic: string, { uncheckedGroups }: Evaluation): boolean {
    const { sampler } = this.#sources.monitor
    // Any group whose offsets have not been read yet may be consuming the topic.
    const unreadGroups = sampler.now.value.progress?.unreadGroups ?? 0
    if (unreadGroups > 0) return true
    return uncheckedGroups > 0 && !sampler.groupsOf(topic).every(it => this.isChecked(it))
  }

  /** Reuses the last evaluation while it is fresh enough. */
  #evaluateRecent(maxAgeMs = Number.POSITIVE_INFINITY): Promise<Evaluation> {
    const availability = readAvailability(this.#sources.monitor.sampler.now.value)
    const atMs = this.#sources.nowMs()
    const limitMs = Math.min(maxAgeMs, this.#chooseEvaluationIntervalMs(availability))
    if (this.#lastEvaluation === undefined || Math.abs(atMs - this.#lastEvaluation.atMs) >= limitMs)
      this.#lastEvaluation = { atMs, availability, evaluation: this.#evaluate('recent') }
    return this.#lastEvaluation.evaluation
  }

  /** A large cluster is sampled slowly, and so is evaluated less often, except when an outage begins or ends. */
  #chooseEvaluationIntervalMs(availability: Availability): number {
    const hasAvailabilityChanged = !isDeepStrictEqual(availability, this.#lastEvaluation?.availability)
    if (hasAvailabilityChanged) return freshMs
    // This is how often the sampler recomputes its cluster-wide totals. It is 0 in a small cluster, where every poll does that.
    const totalsIntervalMs = this.#sources.monitor.sampler.surveyIntervalMs()
    return Math.max(freshMs, 1.5 * totalsIntervalMs)
  }

  /** The findings from a fresh sample and from all client activity since the last reset. */
  async all(): Promise<readonly Finding[]> {
    const { host, monitor } = this.#sources
    const areAllRunning = host?.view.value.brokers.every(it => it.state === 'running') ?? true
    await waitForFreshSample(monitor, areAllRunning ? sampleTimeoutMs : sampleTimeoutWhileDownMs)
    // Drop the cached client activity, so that it is read again.
    host?.traffic.expire()
    this.#proxyTraffic()?.expire()
    return (await this.#evaluate('all')).diagnosis.findings
  }

  async ofGroup(group: string): Promise<GroupDiagnosis | null> {
    // The checks of groups only run as part of an evaluation. `GroupFindings` calls this to start one, before it reads the group's result.
    const refresh = (isForced: boolean) => this.#evaluateRecent(/* maxAgeMs */ isForced ? 0 : openGroupFreshMs)
    return await this.#groupFindings.of(group, refresh)
  }

  lastOfGroup(group: string): GroupDiagnosis | undefined {
    return this.#groupFindings.last(group)
  }

  /** False if the group may have findings that nobody has looked for yet. */
  isChecked(group: SampledGroup): boolean {
    return this.#groupFindings.isChecked(group)
  }

  /** Summarizes which client activity has been observed. Null if the clients of this connection cannot be observed. */
  async coverage(): Promise<DiagnosisScope | null> {
    const activity = await this.#findTraffic()?.activity('all')
    return activity === undefined ? null : summarizeScope(activity)
  }

  #findTraffic(): HostTraffic | undefined {
    return this.#sources.host?.traffic ?? this.#proxyTraffic()
  }

  async #evaluate(scope: Scope): Promise<Evaluation> {
    const localActivity = await this.#sources.host?.traffic.activity(scope)
    // A proxy sees only some of the clients, so its activity is used for the checks of clients, but not of groups or the cluster.
    const proxy = localActivity === undefined ? this.#proxyTraffic() : undefined
    const activity = localActivity ?? (await proxy?.activity(scope).catch(() => undefined))
    const pauseIfDue = createTimeSlicer(this.#sources.monitor.client.env)
    const [cluster, currentDrafts] = await Promise.all([
      this.#clusterCollector.collect(scope, localActivity),
      this.#checkClients(scope, activity),
    ])
    const draftsWithHeldHints =
      scope === 'recent' && activity !== undefined ? this.#holdHints(currentDrafts, activity) : currentDrafts
    const clientDrafts = dropDuplicateDenials(draftsWithHeldHints, cluster)
    await pauseIfDue()
    const groupDrafts = await this.#checkGroups(scope, localActivity, clientDrafts)
    await pauseIfDue()
    const otherFindings = { groups: groupDrafts, clients: clientDrafts, uncheckedGroups: this.#groupFindings.countUnchecked() }
    const diagnosis = diagnoseCluster(cluster, otherFindings)
    if (scope === 'recent') this.latest.set(diagnosis)
    return { cluster, ...otherFindings, diagnosis }
  }

  async #checkGroups(scope: Scope, activity: ClientActivity | undefined, clientDrafts: readonly Draft[]): Promise<Draft[]> {
    const hasShareGroups = this.#sources.monitor.sampler.now.value.groups.some(isShareGroup)
    const sinceMs = scope === 'all' ? activity?.sinceMs : undefined
    const shareGroups = hasShareGroups ? await this.#shareGroupCollector?.now(sinceMs) : undefined
    const groupDrafts = await this.#groupFindings.all(activity, shareGroups, clientDrafts)
    return await this.#explainStuck(scope, groupDrafts)
  }

  /** If a group is stuck at a record with an unexpected format, adds that to the group's draft. */
  async #explainStuck(scope: Scope, drafts: readonly Draft[]): Promise<Draft[]> {
    const listStuckRecords = ({ id, about }: Draft) =>
      id === 'member-stuck' && about.kind === 'group' ? (about.records ?? []) : []
    await this.#recordInspector?.inspect(drafts.flatMap(listStuckRecords), inspectionTimeoutMs[scope])
    return drafts.map(draft => {
      const [oddRecord] = listStuckRecords(draft).flatMap(it => this.#recordInspector?.at(it) ?? [])
      return oddRecord
        ? { ...draft, evidence: `${draft.evidence} ${oddRecord.sentence}`, cure: `${oddRecord.fix} ${draft.cure}` }
        : draft
    })
  }

  /**
   * Keeps reporting hints, the findings of the lowest level, for a while after they were last detected, so that they don't flap.
   * Resetting the client activity changes `sinceMs`, and clears them.
   */
  #holdHints(drafts: readonly Draft[], { asOfMs, sinceMs }: ClientActivity): Draft[] {
    if (sinceMs !== this.#hintState.sinceMs) this.#hintState = { sinceMs, steady: new SteadyHints() }
    return this.#hintState.steady.update(drafts, asOfMs)
  }

  async #checkClients(scope: Scope, activity: ClientActivity | undefined): Promise<Draft[]> {
    if (activity === undefined) return []
    const topics = await this.#describeTopics(activity)
    const { host, nowMs } = this.#sources
    // An "odd" record has an unexpected format. The inspector knows those among the records that it has read.
    const oddRecords = this.#recordInspector ?? noOddRecords
    const context = createClientContext(activity, { topics, seesAllClients: host !== undefined, oddRecords })
    // The positions at which consumers keep retrying or have disconnected. Their records are read, in case one is malformed.
    const stopPositions = [...findRetryLoops(context), ...findExits(context)]
    await this.#recordInspector?.inspect(stopPositions, inspectionTimeoutMs[scope])
    const oddRecordsAtStops = stopPositions.flatMap(it => oddRecords.at(it) ?? [])
    const pauseIfDue = createTimeSlicer(this.#sources.monitor.client.env)
    const schemaRegistryActivity = host?.traffic.registry.activity(scope, nowMs()) ?? []
    const draftLists = [checkRegistry(schemaRegistryActivity, topics, oddRecordsAtStops)]
    const cumulative = scope === 'recent' ? await this.#loadCumulative(context) : undefined
    for (const drafts of checkClients({ ...context, cumulative })) {
      draftLists.push(drafts)
      await pauseIfDue()
    }
    return draftLists.flat()
  }

  /**
   * Returns a context like `recentContext`, but with all activity since the last reset. Only one check needs that: the one for
   * applications that join topics by key. Returns undefined if there is no such application.
   */
  async #loadCumulative(recentContext: ClientContext): Promise<ClientContext | undefined> {
    if (listJoins(recentContext).length === 0) {
      this.#cumulative = undefined
      return undefined
    }
    const { asOfMs, sinceMs } = recentContext.activity
    const cachedActivity = this.#cumulative?.activity
    // The cache is valid if there has been no reset since, which would change `sinceMs`, and if it is recent enough.
    if (cachedActivity?.sinceMs === sinceMs && Math.abs(asOfMs - cachedActivity.asOfMs) < cumulativeFreshMs)
      return this.#cumulative
    const allActivity = await this.#findTraffic()
      ?.activity('all')
      .catch(() => undefined)
    this.#cumulative = allActivity && createClientContext(allActivity, recentContext)
    return this.#cumulative
  }

  /** Describes the topics from the last sample. Fetches new metadata if a topic that is being produced to is not in the sample yet. */
  async #describeTopics({ produced, consumed }: ClientActivity): Promise<ReadonlyMap<string, TopicShape>> {
    const { client, topicDetails: details, sampler } = this.#sources.monitor
    const sampledCluster = sampler.now.value.cluster
    const unsampledTopics = [...new Set(produced.map(it => it.topic))].filter(topic => !sampledCluster.topics.has(topic))
    const fetchTopics = () => fetchAllTopics(client, { current: unsampledTopics, timeoutMs: 1_000 }).catch(() => sampledCluster)
    const { topics } = unsampledTopics.length === 0 ? sampledCluster : await fetchTopics()
    const hasStartAtEnd = consumed.some(it => it.positions.some(position => position.startAtEnd !== null))
    const hasOldBatches = produced.some(it => it.oldestBatch !== null)
    // Start offsets and retention times are needed only if a consumer has started at the end of a partition, or if a producer has sent
    // records with old timestamps.
    if (hasStartAtEnd || hasOldBatches) await details.refresh(topics, topicDetailsMaxAgeMs, topicDetailsTimeoutMs)
    const toShape = (name: string, partitions: readonly { readonly replicas: readonly number[] }[]): TopicShape => ({
      partitions: partitions.length,
      replicas: partitions[0]?.replicas.length ?? 1,
      retentionMs: findRetentionMs(details, name),
      startOffset: partition => details.startOffset(name, partition),
    })
    return new Map([...topics].map(([name, { partitions }]) => [name, toShape(name, partitions)]))
  }
}

const readAvailability = ({ asOfMs, cluster, failure }: ClusterSample): Availability => ({
  hasBeenSampled: asOfMs > 0,
  isReachable: failure === null,
  brokerCount: cluster.brokers.size,
})

/** Waits for two polls, because the one in progress may have started before this call. */
async function waitForFreshSample({ client, sampler }: DiagnosisSources['monitor'], withinMs: number): Promise<void> {
  const { clock } = client.env
  const endMs = clock.monotonicMs() + withinMs
  for (let round = 0; round < 2 && clock.monotonicMs() < endMs; round += 1) {
    sampler.sampleNow()
    await sampler.nextRound(endMs - clock.monotonicMs())
  }
}

/**
 * A denied request can lead to two findings: one about the cluster, which names the missing permission, and one about the client, which
 * only names the error code. This drops the second.
 */
function dropDuplicateDenials(drafts: readonly Draft[], { access }: ClusterState): Draft[] {
  const deniedClientIds = new Set(access?.refused.map(it => it.clientId))
  const isAuthorizationError = ({ error, role }: Draft) => role === 'error' && error?.name.endsWith('_AUTHORIZATION_FAILED')
  const isReportedByCluster = ({ clients }: Draft) => clients?.every(id => deniedClientIds.has(id))
  return drafts.filter(it => !(isAuthorizationError(it) && isReportedByCluster(it)))
}
