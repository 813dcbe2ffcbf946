// Explains why a group is lagging, for the `lag` command. If the cluster runs in the app, the app has the best diagnosis, because
// its brokers see the members' requests. For other clusters, this process samples the group's offsets and diagnoses it with the same code.
import { setTimeout } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import type { Finding, GroupDiagnosis, Verdict } from '../../../contract/views/findings.ts'
import type { GroupDetail } from '../../../contract/views/groups.ts'
import type { Lag } from '../../../contract/lag.ts'
import { GroupObstacles } from '../../../monitoring/diagnosis/collectors/group-obstacles.ts'
import { createDenialCache } from '../../../sampling/polling/denial-cache.ts'
import { diagnoseGroup } from '../../../monitoring/diagnosis/groups/diagnose-group.ts'
import { GroupProgress } from '../../../sampling/progress/progress.ts'
import { toOffsetSample } from '../../../monitoring/diagnosis/groups/group-context.ts'
import { fetchGroupDetail } from '../../../admin/groups/group-views.ts'
import { fetchCleanupPolicies } from '../../../admin/topics/cleanup-policies.ts'
import type { AppCalls } from '../../connection/running-cluster.ts'
import type { TopicOffsets } from '../../../sampling/topics/topic-offsets.ts'
import { fetchDetailFromApp, type GroupReader } from './group-source.ts'
import { TimeLags } from './time-lags.ts'
import { WatchedTotals } from './watched-totals.ts'

/** The limits of the check for causes of lag in the log itself, such as an open transaction. */
const logCheckFetchesMax = 64
const logCheckTimeoutMs = 3_000
/** The limits of the wait for the app's next poll. */
const appAttemptsMax = 8
const appRetryAfterMs = 400

/** The verdict is the part of a diagnosis that the user sees: a main sentence, and its details. */
export const formatVerdict = ({ main, rest }: Pick<Verdict, 'main' | 'rest'>): string => `${main} ${rest}`.trim()

/** Keeps the samples that it has taken, so the diagnosis of a group gets more specific with each call. */
export class GroupDiagnoses {
  readonly #reader: GroupReader
  readonly #runningApp: AppCalls | undefined
  /** By group: the samples that this process has taken. `progress` tracks each partition's commits, and `totals` the total lag. */
  readonly #historyByGroup = new Map<
    string,
    { readonly progress: GroupProgress; readonly totals: WatchedTotals; readonly topics: Map<string, TopicOffsets> }
  >()
  #timeLags: TimeLags | undefined
  /** Undefined for a topic whose policy could not be read. */
  readonly #cleanupPolicies = new Map<string, string | undefined>()

  constructor(reader: GroupReader, runningApp: AppCalls | undefined) {
    this.#reader = reader
    this.#runningApp = runningApp
  }

  /**
   * Returns a diagnosis that does not contradict the lag that the caller displays. The app diagnoses its last poll, which may be older, so
   * this retries until the app has polled again. If it does not, the offsets are sampled here.
   */
  async diagnoseSince(
    group: string,
    displayedLag: { readonly atMs: number; readonly lag: Lag },
    signal: AbortSignal,
  ): Promise<GroupDiagnosis> {
    for (let attempt = 0; attempt < appAttemptsMax; attempt += 1) {
      const diagnosis = await this.#diagnose(group, signal)
      const isUpToDate = diagnosis.asOfMs >= displayedLag.atMs || isDeepStrictEqual(diagnosis.lag, displayedLag.lag)
      if (isUpToDate) return diagnosis
      await setTimeout(appRetryAfterMs, undefined, { signal })
    }
    return await this.#diagnoseFromOffsets(group, signal)
  }

  /** The groups for which a local cluster has findings, even if they have no lag. */
  async listGroupsWithFindings(): Promise<ReadonlySet<string>> {
    const findings =
      (await this.#runningApp?.call('findings.recent', { connection: this.#runningApp.connection }).catch(() => undefined)) ?? []
    return new Set(findings.flatMap(listAffectedGroups))
  }

  async #diagnose(group: string, signal: AbortSignal): Promise<GroupDiagnosis> {
    const app = this.#runningApp
    const appDiagnosis = await app?.call('findings.group', { connection: app.connection, group }, { signal }).catch(() => null)
    // On a remote cluster, the app may not have sampled this group yet.
    const isUndiagnosed = appDiagnosis?.topicLags === undefined && app?.connection !== 'local'
    return (isUndiagnosed ? undefined : appDiagnosis) ?? (await this.#diagnoseFromOffsets(group, signal))
  }

  async #diagnoseFromOffsets(group: string, signal: AbortSignal): Promise<GroupDiagnosis> {
    const { client, app } = this.#reader
    if (app !== undefined) return diagnoseGroup({ detail: await fetchDetailFromApp(app, group, signal) })
    this.#timeLags ??= new TimeLags(client)
    const undatedDetail = await fetchGroupDetail(group, {
      client,
      // Only the app has a history of the lag, and knows of earlier stalls.
      lagTracker: undefined,
      nowMs: Date.now,
      signal,
    })
    const earlierHistory = this.#historyByGroup.get(group)
    const history = earlierHistory ?? { progress: new GroupProgress(), totals: new WatchedTotals(), topics: new Map() }
    const { progress, totals, topics } = history
    this.#historyByGroup.set(group, history)
    const detail = await this.#timeLags.addTo(undatedDetail, topics, signal)
    progress.add(toOffsetSample(detail))
    totals.add(detail)
    await this.#loadCleanupPolicies(client, detail, signal)
    return diagnoseGroup({
      detail,
      // A single sample shows no progress, so none is passed on the first call.
      progress: earlierHistory?.progress,
      totals: totals.list(),
      cleanupPolicy: topic => this.#cleanupPolicies.get(topic),
      ...(await this.#findCausesInLog(client, detail, progress, signal)),
    })
  }

  async #loadCleanupPolicies(client: KafkaClient, detail: GroupDetail, signal: AbortSignal): Promise<void> {
    const topics = [...new Set(listLaggingPartitions(detail).map(it => it.topic))].filter(it => !this.#cleanupPolicies.has(it))
    const policies = await fetchCleanupPolicies(client, topics, signal)
    for (const topic of topics) this.#cleanupPolicies.set(topic, policies.get(topic))
  }

  /** Forgets all other groups. */
  keepOnly(groups: ReadonlySet<string>): void {
    for (const group of this.#historyByGroup.keys()) if (!groups.has(group)) this.#historyByGroup.delete(group)
  }

  /**
   * Checks for two causes of lag that lie in the log, which `GroupObstacles` finds:
   * - `held` lists the partitions in which an open transaction holds back read_committed consumers.
   * - `hasRecordsFrom` is false for a partition whose lag consists only of transaction markers, and undefined if that is unknown.
   * Failures are ignored, so that a user who lacks the permissions still gets a diagnosis.
   */
  async #findCausesInLog(
    client: KafkaClient,
    detail: GroupDetail,
    { commits: commitCount }: GroupProgress,
    cancelSignal: AbortSignal,
  ) {
    const partitionsWithLag = listLaggingPartitions(detail)
    const laggingByName = new Map(partitionsWithLag.map(it => [toPartitionName(it), it]))
    const obstacles = new GroupObstacles({
      client,
      denials: createDenialCache(Date.now),
      endOffset: (topic, partition) => laggingByName.get(partitionName(topic, partition))?.endOffset ?? undefined,
      nowMs: Date.now,
      fetchesMax: logCheckFetchesMax,
    })
    const signal = AbortSignal.any([cancelSignal, AbortSignal.timeout(logCheckTimeoutMs)])
    // The check expects a sample of a whole cluster, so it gets one with only this group.
    const clusterSample = {
      cluster: client.cluster(),
      groups: [{ ...detail.summary, committed: partitionsWithLag, error: null }],
    }
    // Consumers that assign partitions themselves commit without being members.
    const hasConsumers = detail.members.length > 0 || commitCount > 0
    // An open transaction explains nothing if nobody is consuming.
    const partitionsThatMayWait = hasConsumers ? partitionsWithLag : []
    await Promise.all([
      obstacles.checkRecords(partitionsWithLag, signal),
      obstacles.checkTransactions(clusterSample, partitionsThatMayWait, signal),
    ])
    const hasRecordsFrom = (topicPartition: TopicPartition) => {
      const laggingPartition = laggingByName.get(toPartitionName(topicPartition))
      return laggingPartition && obstacles.hasRecordsFrom(laggingPartition)
    }
    return { held: obstacles.held, hasRecordsFrom }
  }
}

/** Returns the group that a finding is about. A finding about something else counts for its related groups, unless it is only a hint. */
function listAffectedGroups({ about, groups, level }: Finding): readonly string[] {
  if (about.kind === 'group') return [about.group]
  // An app of an earlier release sends no groups.
  return level === 'hint' ? [] : (groups ?? [])
}

const toPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

/** Returns the partitions with lag. Their `offset` is where the group would resume. */
const listLaggingPartitions = ({ partitions }: GroupDetail) =>
  partitions.filter(it => (it.lag ?? 0) > 0).map(it => ({ ...it, offset: Math.max(it.committed ?? 0, it.startOffset ?? 0) }))
