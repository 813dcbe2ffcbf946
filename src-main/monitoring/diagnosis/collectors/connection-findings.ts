// Runs the diagnosis of one connection: collects the cluster's state, runs the checks of clients and groups, and caches the result.
// Checks return drafts, which are then ranked and worded as findings. Client activity is only known for the local cluster
// (`host`) or behind Brokerbench's proxy. Its scope is `recent` for the UI, or `all` (since the last reset) for tests.
// The monitor's `sampler` polls metadata and offsets in the background; each poll gives one sample.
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
import type { SampledGroup } from '../../../sampling/polling/probe.ts'
import { fetchAllTopics } from '../../../sampling/topics/all-topics.ts'
import { type Draft, toDraftKey } from '../finding.ts'

const hintHeldMs = 20_000

/** Hints depend on rates that fluctuate around their thresholds. Each hint is held for a while, so that it does not flap. */
export class SteadyHints {
  readonly #heldHints = new Map<string, { readonly hint: Draft; readonly atMs: number }>()

  /** Returns the current findings, with the hints in the order in which they first appeared. */
  of(findings: readonly Draft[], nowMs: number): Draft[] {
    for (const hint of findings) if (hint.level === 'hint') this.#heldHints.set(toDraftKey(hint), { hint, atMs: nowMs })
    for (const [key, { atMs }] of this.#heldHints) if (Math.abs(nowMs - atMs) >= hintHeldMs) this.#heldHints.delete(key)
    const hints = [...this.#heldHints.values()].map(({ hint }) => hint)
    return [...findings.filter(it => it.level !== 'hint'), ...hints]
  }
}

/** One evaluation of a cluster, shared by its own diagnosis and those of its topics. */
interface Evaluation extends OtherFindings {
  readonly uncheckedGroups: number
  readonly cluster: ClusterState
  readonly diagnosis: Diagnosis
}

/** All callers within this time share one evaluation. */
const freshMs = 900
/** A large cluster is evaluated rarely, because that takes long. While a group's page is open, it is evaluated at least this often. */
const openGroupFreshMs = 3_000
/** How long the cumulative client activity (scope `all`) is cached. It is expensive to read, and its older part hardly changes. */
const cumulativeFreshMs = 10_000
/** How long `all()` waits for a fresh sample. */
const sampledWithinMs = 3_000
/** The shorter wait while a broker is down. A killed broker delays a poll for seconds, and client activity is known without it. */
const sampledWithoutBrokerMs = 750
/** How long to wait for records to be inspected. The UI gets a late result with its next refresh, but a test calls only once. */
const inspectedWithinMs: Readonly<Record<Scope, number>> = { recent: 300, all: 5_000 }

const topicDetailsMaxAgeMs = 10_000
const topicDetailsTimeoutMs = 1_000

/** Waits for two polls, because the one in progress may have started before this call. */
async function waitForFreshSample({ client, sampler }: DiagnosisSources['monitor'], withinMs: number): Promise<void> {
  const { clock } = client.env
  const endMs = clock.monotonicMs() + withinMs
  for (let round = 0; round < 2 && clock.monotonicMs() < endMs; round += 1) {
    sampler.sampleNow()
    await sampler.nextRound(endMs - clock.monotonicMs())
  }
}

/** The diagnosis of one connection, computed on demand. */
export class ConnectionFindings {
  /** The last result of `now`, whoever has caused it. */
  readonly latest = watched<Diagnosis | undefined>(undefined)
  readonly #sources: DiagnosisSources
  readonly #proxyTraffic: () => HostTraffic | undefined
  readonly #clusterCollector: ClusterStateCollector
  readonly #groupFindings: GroupFindings
  readonly #shareGroupCollector: ShareGroupCollector | undefined
  readonly #recordInspector: RecordInspector | undefined
  #hintState = { sinceMs: 0, steady: new SteadyHints() }
  #cumulative: ClientContext | undefined
  #lastEvaluation: { readonly atMs: number; readonly availability: string; readonly evaluation: Promise<Evaluation> } | undefined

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

  /** The verdict is null for a topic that is not known yet. */
  async ofTopic(name: string): Promise<Diagnosis> {
    const { sampler } = this.#sources.monitor
    sampler.show({ topics: [name] })
    const evaluation = await this.#evaluateRecent()
    const { cluster } = evaluation
    const topic = cluster.topics.find(it => it.name === name)
    if (topic === undefined) return { asOfMs: cluster.nowMs, findings: [], alarmCount: 0, adviceCount: 0, verdict: null }
    const hasUncheckedGroups =
      (sampler.now.value.progress?.unreadGroups ?? 0) > 0 ||
      (evaluation.uncheckedGroups > 0 && !sampler.groupsOf(name).every(it => this.isChecked(it)))
    const activity = await this.#clusterCollector.collectTopicActivity(topic, cluster)
    return diagnoseTopic(cluster, { ...activity, hasUncheckedGroups }, evaluation)
  }

  #evaluateRecent(maxAgeMs = Number.POSITIVE_INFINITY): Promise<Evaluation> {
    const { sampler } = this.#sources.monitor
    const { asOfMs, cluster, failure } = sampler.now.value
    const atMs = this.#sources.nowMs()
    // `surveyIntervalMs` is how often a large cluster's totals are renewed. It is 0 for a small cluster.
    const intervalMs = Math.max(freshMs, 1.5 * sampler.surveyIntervalMs())
    // This string changes when an outage begins or ends, which is then evaluated without waiting for the interval.
    const availability = `${asOfMs > 0} ${failure === null} ${cluster.brokers.size}`
    const limitMs = Math.min(maxAgeMs, availability === this.#lastEvaluation?.availability ? intervalMs : freshMs)
    if (this.#lastEvaluation === undefined || Math.abs(atMs - this.#lastEvaluation.atMs) >= limitMs)
      this.#lastEvaluation = { atMs, availability, evaluation: this.#evaluate('recent') }
    return this.#lastEvaluation.evaluation
  }

  /** The findings from a fresh sample and from all client activity since the last reset. */
  async all(): Promise<readonly Finding[]> {
    const { host, monitor } = this.#sources
    const areAllRunning = host?.view.value.brokers.every(it => it.state === 'running') ?? true
    await waitForFreshSample(monitor, areAllRunning ? sampledWithinMs : sampledWithoutBrokerMs)
    host?.traffic.expire()
    this.#proxyTraffic()?.expire()
    return (await this.#evaluate('all')).diagnosis.findings
  }

  async ofGroup(group: string): Promise<GroupDiagnosis | null> {
    const refresh = (isNeeded: boolean) => {
      const maxAgeMs = isNeeded ? 0 : openGroupFreshMs
      return this.#evaluateRecent(maxAgeMs)
    }
    return await this.#groupFindings.of(group, refresh)
  }

  lastOfGroup(group: string): GroupDiagnosis | undefined {
    return this.#groupFindings.last(group)
  }

  /** False if the group may have findings that nobody has looked for yet. */
  isChecked(group: SampledGroup): boolean {
    return this.#groupFindings.isChecked(group)
  }

  /** Null if the clients of this connection cannot be observed. */
  async coverage(): Promise<DiagnosisScope | null> {
    const activity = await (this.#sources.host?.traffic ?? this.#proxyTraffic())?.activity('all')
    return activity === undefined ? null : summarizeScope(activity)
  }

  async #evaluate(scope: Scope): Promise<Evaluation> {
    const localActivity = await this.#sources.host?.traffic.activity(scope)
    // A proxy sees only some of the clients, so nothing about groups or the cluster follows from it.
    const proxy = localActivity === undefined ? this.#proxyTraffic() : undefined
    const activity = localActivity ?? (await proxy?.activity(scope).catch(() => undefined))
    const pauseIfDue = createTimeSlicer(this.#sources.monitor.client.env)
    const [cluster, currentDrafts] = await Promise.all([
      this.#clusterCollector.collect(scope, localActivity),
      this.#checkClients(scope, activity),
    ])
    const steadyDrafts = scope === 'recent' && activity !== undefined ? this.#holdHints(currentDrafts, activity) : currentDrafts
    // The cluster's own finding names a missing permission, so the client's less precise authorization error is left out.
    const deniedClientIds = new Set(cluster.access?.refused.map(it => it.clientId))
    const isKnownDenial = ({ error, role, clients: clientIds }: Draft) =>
      role === 'error' && error?.name.endsWith('_AUTHORIZATION_FAILED') && clientIds?.every(id => deniedClientIds.has(id))
    const clientDrafts = steadyDrafts.filter(it => !isKnownDenial(it))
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

  /** If a group is stuck at a record with an unexpected format (an "odd" record), adds that to the group's draft. */
  async #explainStuck(scope: Scope, drafts: readonly Draft[]): Promise<Draft[]> {
    const listStuckRecords = ({ id, about }: Draft) =>
      id === 'member-stuck' && about.kind === 'group' ? (about.records ?? []) : []
    await this.#recordInspector?.inspect(drafts.flatMap(listStuckRecords), inspectedWithinMs[scope])
    return drafts.map(draft => {
      const [oddRecord] = listStuckRecords(draft).flatMap(it => this.#recordInspector?.at(it) ?? [])
      return oddRecord
        ? { ...draft, evidence: `${draft.evidence} ${oddRecord.sentence}`, cure: `${oddRecord.fix} ${draft.cure}` }
        : draft
    })
  }

  /** Resetting the client activity also clears the held hints. */
  #holdHints(drafts: readonly Draft[], { asOfMs, sinceMs }: ClientActivity): Draft[] {
    if (sinceMs !== this.#hintState.sinceMs) this.#hintState = { sinceMs, steady: new SteadyHints() }
    return this.#hintState.steady.of(drafts, asOfMs)
  }

  async #checkClients(scope: Scope, activity: ClientActivity | undefined): Promise<Draft[]> {
    if (activity === undefined) return []
    const topics = await this.#describeTopics(activity)
    const { host, nowMs } = this.#sources
    const oddRecords = this.#recordInspector ?? noOddRecords
    const context = createClientContext(activity, { topics, seesAllClients: host !== undefined, oddRecords })
    // The positions at which consumers keep retrying or have disconnected. Their records are read, to look for odd ones.
    const stops = [...findRetryLoops(context), ...findExits(context)]
    await this.#recordInspector?.inspect(stops, inspectedWithinMs[scope])
    const oddAtStops = stops.flatMap(it => oddRecords.at(it) ?? [])
    const pauseIfDue = createTimeSlicer(this.#sources.monitor.client.env)
    const draftLists = [checkRegistry(host?.traffic.registry.activity(scope, nowMs()) ?? [], topics, oddAtStops)]
    const cumulative = scope === 'recent' ? await this.#loadCumulative(context) : undefined
    for (const drafts of checkClients({ ...context, cumulative })) {
      draftLists.push(drafts)
      await pauseIfDue()
    }
    return draftLists.flat()
  }

  /** All activity since the last reset. Only the check of topics that an application joins by key needs it. */
  async #loadCumulative(recentContext: ClientContext): Promise<ClientContext | undefined> {
    if (listJoins(recentContext).length === 0) {
      this.#cumulative = undefined
      return undefined
    }
    const { asOfMs, sinceMs } = recentContext.activity
    const cachedActivity = this.#cumulative?.activity
    if (cachedActivity?.sinceMs === sinceMs && Math.abs(asOfMs - cachedActivity.asOfMs) < cumulativeFreshMs)
      return this.#cumulative
    const allActivity = await (this.#sources.host?.traffic ?? this.#proxyTraffic())?.activity('all').catch(() => undefined)
    this.#cumulative = allActivity && createClientContext(allActivity, recentContext)
    return this.#cumulative
  }

  /** Describes the topics from the last sample. Fetches new metadata if a topic that is being produced to is not in the sample yet. */
  async #describeTopics({ produced, consumed }: ClientActivity): Promise<ReadonlyMap<string, TopicShape>> {
    const { client, facts: details, sampler } = this.#sources.monitor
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
