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
import { findLoops } from '../clients/redeliveries.ts'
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
  readonly #found = new Map<string, { readonly hint: Draft; readonly atMs: number }>()

  /** Returns the current findings, with the hints in the order in which they first appeared. */
  of(findings: readonly Draft[], nowMs: number): Draft[] {
    for (const hint of findings) if (hint.level === 'hint') this.#found.set(toDraftKey(hint), { hint, atMs: nowMs })
    for (const [key, { atMs }] of this.#found) if (Math.abs(nowMs - atMs) >= hintHeldMs) this.#found.delete(key)
    const hints = [...this.#found.values()].map(({ hint }) => hint)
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
/** Old key samples hardly change, and reading all activity is expensive. */
const cumulativeFreshMs = 10_000
/** How long `all` waits for a fresh sample. */
const sampledWithinMs = 3_000
/** A broker that was just killed delays a poll for seconds. Client activity is known without the poll. */
const sampledWithoutBrokerMs = 750
/** How long to wait for records to be inspected. The UI gets a late result with its next refresh, but a test calls only once. */
const inspectedWithinMs: Readonly<Record<Scope, number>> = { recent: 300, all: 5_000 }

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
  readonly #cluster: ClusterStateCollector
  readonly #groups: GroupFindings
  readonly #shareGroups: ShareGroupCollector | undefined
  readonly #records: RecordInspector | undefined
  #hints = { sinceMs: 0, steady: new SteadyHints() }
  #cumulative: ClientContext | undefined
  #last: { readonly atMs: number; readonly availability: string; readonly evaluation: Promise<Evaluation> } | undefined

  constructor(sources: DiagnosisSources, proxyTraffic: () => HostTraffic | undefined = () => undefined) {
    this.#proxyTraffic = proxyTraffic
    this.#sources = sources
    this.#cluster = new ClusterStateCollector(sources)
    this.#groups = new GroupFindings(sources.monitor, sources.nowMs)
    this.#shareGroups = sources.host && new ShareGroupCollector(sources.host.traffic, sources.nowMs)
    this.#records =
      sources.host && sources.records && new RecordInspector(sources.records, sources.host, sources.monitor.client.env)
  }

  /** Diagnoses the current state and the recent client activity. */
  async now(): Promise<Diagnosis> {
    return (await this.#recent()).diagnosis
  }

  /** The verdict is null for a topic that is not known yet. */
  async ofTopic(name: string): Promise<Diagnosis> {
    const { sampler } = this.#sources.monitor
    sampler.show({ topics: [name] })
    const evaluation = await this.#recent()
    const { cluster } = evaluation
    const topic = cluster.topics.find(it => it.name === name)
    if (topic === undefined) return { asOfMs: cluster.nowMs, findings: [], alarmCount: 0, adviceCount: 0, verdict: null }
    const hasUncheckedGroups =
      (sampler.now.value.progress?.unreadGroups ?? 0) > 0 ||
      (evaluation.uncheckedGroups > 0 && !sampler.groupsOf(name).every(it => this.isChecked(it)))
    const activity = await this.#cluster.collectTopicActivity(topic, cluster)
    return diagnoseTopic(cluster, { ...activity, hasUncheckedGroups }, evaluation)
  }

  #recent(maxAgeMs = Number.POSITIVE_INFINITY): Promise<Evaluation> {
    const { sampler } = this.#sources.monitor
    const { asOfMs, cluster, failure } = sampler.now.value
    const atMs = this.#sources.nowMs()
    const intervalMs = Math.max(freshMs, 1.5 * sampler.surveyIntervalMs())
    // The beginning or end of an outage is evaluated without waiting for the interval.
    const availability = `${asOfMs > 0} ${failure === null} ${cluster.brokers.size}`
    const limitMs = Math.min(maxAgeMs, availability === this.#last?.availability ? intervalMs : freshMs)
    if (this.#last === undefined || Math.abs(atMs - this.#last.atMs) >= limitMs)
      this.#last = { atMs, availability, evaluation: this.#evaluate('recent') }
    return this.#last.evaluation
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
    return await this.#groups.of(group, isNeeded => this.#recent(isNeeded ? 0 : openGroupFreshMs))
  }

  lastOfGroup(group: string): GroupDiagnosis | undefined {
    return this.#groups.last(group)
  }

  /** False if the group may have findings that nobody has looked for yet. */
  isChecked(group: SampledGroup): boolean {
    return this.#groups.isChecked(group)
  }

  /** Null if the clients of this connection cannot be observed. */
  async coverage(): Promise<DiagnosisScope | null> {
    const activity = await (this.#sources.host?.traffic ?? this.#proxyTraffic())?.activity('all')
    return activity === undefined ? null : summarizeScope(activity)
  }

  async #evaluate(scope: Scope): Promise<Evaluation> {
    const local = await this.#sources.host?.traffic.activity(scope)
    // A proxy sees only some of the clients, so nothing about groups or the cluster follows from it.
    const proxy = local === undefined ? this.#proxyTraffic() : undefined
    const activity = local ?? (await proxy?.activity(scope).catch(() => undefined))
    const pauseIfDue = createTimeSlicer(this.#sources.monitor.client.env)
    const [cluster, found] = await Promise.all([this.#cluster.collect(scope, local), this.#checkClients(scope, activity)])
    const steady = scope === 'recent' && activity !== undefined ? this.#holdHints(found, activity) : found
    // While a permission is still missing, the cluster's own finding says which one.
    const denied = new Set(cluster.access?.refused.map(it => it.clientId))
    const isKnownDenial = ({ error, role, clients: clientIds }: Draft) =>
      role === 'error' && error?.name.endsWith('_AUTHORIZATION_FAILED') && clientIds?.every(id => denied.has(id))
    const clients = steady.filter(it => !isKnownDenial(it))
    await pauseIfDue()
    const groups = await this.#checkGroups(scope, local, clients)
    await pauseIfDue()
    const others = { groups, clients, uncheckedGroups: this.#groups.countUnchecked() }
    const diagnosis = diagnoseCluster(cluster, others)
    if (scope === 'recent') this.latest.set(diagnosis)
    return { cluster, ...others, diagnosis }
  }

  async #checkGroups(scope: Scope, activity: ClientActivity | undefined, ofClients: readonly Draft[]): Promise<Draft[]> {
    const hasShareGroups = this.#sources.monitor.sampler.now.value.groups.some(isShareGroup)
    const shareGroups = hasShareGroups ? await this.#shareGroups?.now(scope === 'all' ? activity?.sinceMs : undefined) : undefined
    return await this.#explainStuck(scope, await this.#groups.all(activity, shareGroups, ofClients))
  }

  /** Adds what is odd about the records at which groups are stuck. */
  async #explainStuck(scope: Scope, drafts: readonly Draft[]): Promise<Draft[]> {
    const listStuckRecords = ({ id, about }: Draft) =>
      id === 'member-stuck' && about.kind === 'group' ? (about.records ?? []) : []
    await this.#records?.inspect(drafts.flatMap(listStuckRecords), inspectedWithinMs[scope])
    return drafts.map(draft => {
      const [odd] = listStuckRecords(draft).flatMap(it => this.#records?.at(it) ?? [])
      return odd ? { ...draft, evidence: `${draft.evidence} ${odd.sentence}`, cure: `${odd.fix} ${draft.cure}` } : draft
    })
  }

  /** Resetting the client activity also clears the held hints. */
  #holdHints(drafts: readonly Draft[], { asOfMs, sinceMs }: ClientActivity): Draft[] {
    if (sinceMs !== this.#hints.sinceMs) this.#hints = { sinceMs, steady: new SteadyHints() }
    return this.#hints.steady.of(drafts, asOfMs)
  }

  async #checkClients(scope: Scope, activity: ClientActivity | undefined): Promise<Draft[]> {
    if (activity === undefined) return []
    const topics = await this.#describeTopics(activity)
    const { host, nowMs } = this.#sources
    const oddRecords = this.#records ?? noOddRecords
    const context = createClientContext(activity, { topics, seesAllClients: host !== undefined, oddRecords })
    const stops = [...findLoops(context), ...findExits(context)]
    await this.#records?.inspect(stops, inspectedWithinMs[scope])
    const odd = stops.flatMap(it => oddRecords.at(it) ?? [])
    const pauseIfDue = createTimeSlicer(this.#sources.monitor.client.env)
    const found = [checkRegistry(host?.traffic.registry.activity(scope, nowMs()) ?? [], topics, odd)]
    const cumulative = scope === 'recent' ? await this.#loadCumulative(context) : undefined
    for (const drafts of checkClients({ ...context, cumulative })) {
      found.push(drafts)
      await pauseIfDue()
    }
    return found.flat()
  }

  /** All activity since the start. Only the check of joins needs it. */
  async #loadCumulative(recent: ClientContext): Promise<ClientContext | undefined> {
    if (listJoins(recent).length === 0) {
      this.#cumulative = undefined
      return undefined
    }
    const { asOfMs, sinceMs } = recent.activity
    const known = this.#cumulative?.activity
    if (known?.sinceMs === sinceMs && Math.abs(asOfMs - known.asOfMs) < cumulativeFreshMs) return this.#cumulative
    const all = await (this.#sources.host?.traffic ?? this.#proxyTraffic())?.activity('all').catch(() => undefined)
    this.#cumulative = all && createClientContext(all, recent)
    return this.#cumulative
  }

  /** The sampler may not know a topic yet that was created a moment ago. */
  async #describeTopics({ produced, consumed }: ClientActivity): Promise<ReadonlyMap<string, TopicShape>> {
    const { client, facts: details, sampler } = this.#sources.monitor
    const sampled = sampler.now.value.cluster
    const missing = [...new Set(produced.map(it => it.topic))].filter(topic => !sampled.topics.has(topic))
    const fetchTopics = () => fetchAllTopics(client, { current: missing, timeoutMs: 1_000 }).catch(() => sampled)
    const { topics } = missing.length === 0 ? sampled : await fetchTopics()
    const hasStartAtEnd = consumed.some(it => it.positions.some(position => position.startAtEnd !== null))
    if (hasStartAtEnd || produced.some(it => it.oldestBatch !== null)) await details.refresh(topics, 10_000, 1_000)
    const toShape = (name: string, partitions: readonly { readonly replicas: readonly number[] }[]): TopicShape => ({
      partitions: partitions.length,
      replicas: partitions[0]?.replicas.length ?? 1,
      retentionMs: findRetentionMs(details, name),
      startOffset: partition => details.startOffset(name, partition),
    })
    return new Map([...topics].map(([name, { partitions }]) => [name, toShape(name, partitions)]))
  }
}
