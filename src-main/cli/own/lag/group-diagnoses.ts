// Explains for the `lag` command why a group is lagging. A *diagnosis* has a *verdict*, which is the sentence that the user sees. An
// *obstacle* is a cause that lies in the log: an open transaction that holds back a partition, or lag that consists only of markers.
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
import { GroupProgress } from '../../../monitoring/diagnosis/groups/progress.ts'
import { toOffsetSample } from '../../../monitoring/diagnosis/groups/group-context.ts'
import { fetchGroupDetail } from '../../../admin/groups/group-views.ts'
import type { RunningCluster } from '../../connection/running-cluster.ts'
import { WatchedTotals } from './watched-totals.ts'

const obstacleFetchesMax = 64
const obstacleTimeoutMs = 3_000
/** Four samples, two seconds apart, span the 5 s commit interval of most clients. */
const samplesMax = 4
const sampleIntervalMs = 2_000
const attemptsMax = 8
const retryAfterMs = 400

export const formatVerdict = ({ main, rest }: Pick<Verdict, 'main' | 'rest'>): string => `${main} ${rest}`.trim()

/**
 * Diagnoses groups with the same wording as the UI. A local cluster provides its own diagnosis, since its brokers see the members'
 * requests. For other clusters, the diagnosis gets more specific with each sample of the same group.
 */
export class GroupDiagnoses {
  readonly #client: KafkaClient
  /** The app that is running the cluster, if it is a local one. */
  readonly #runningApp: RunningCluster | undefined
  /** By group: the samples that this process has taken so far. */
  readonly #historyByGroup = new Map<string, { readonly progress: GroupProgress; readonly totals: WatchedTotals }>()

  constructor(client: KafkaClient, runningApp: RunningCluster | undefined) {
    this.#client = client
    this.#runningApp = runningApp
  }

  /** A local cluster diagnoses its last sample. If that is older than the lag that the caller displays, waits for the next one. */
  async diagnoseSince(
    group: string,
    displayedLag: { readonly atMs: number; readonly lag: Lag },
    signal: AbortSignal,
  ): Promise<GroupDiagnosis> {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const diagnosis = await this.#diagnose(group, signal)
      if (diagnosis.asOfMs >= displayedLag.atMs || isDeepStrictEqual(diagnosis.lag, displayedLag.lag)) return diagnosis
      await setTimeout(retryAfterMs, undefined, { signal })
    }
    return await this.#diagnoseFromOffsets(group, signal)
  }

  /** For a one-off diagnosis. If one sample does not show how fast the members consume, waits a few seconds for a commit. */
  async watchedVerdictOn(group: string, signal: AbortSignal): Promise<Verdict> {
    for (let sampleCount = 1; ; sampleCount += 1) {
      const { verdict, members, readPerSecond } = await this.#diagnose(group, signal)
      // The tone `info` is neither good nor bad, and the consume rate is unknown until a commit has been seen.
      const isUndecided = verdict.tone === 'info' && members.length > 0 && readPerSecond === null
      if (!isUndecided || sampleCount === samplesMax) return verdict
      await setTimeout(sampleIntervalMs, undefined, { signal })
    }
  }

  /** The groups for which a local cluster has findings, even if they have no lag. */
  async troubled(): Promise<ReadonlySet<string>> {
    const findings = (await this.#runningApp?.call('findings.recent', { connection: 'local' }).catch(() => undefined)) ?? []
    return new Set(findings.flatMap(listTroubledGroups))
  }

  async #diagnose(group: string, signal: AbortSignal): Promise<GroupDiagnosis> {
    const appDiagnosis = await this.#runningApp?.call('findings.group', { connection: 'local', group }).catch(() => null)
    return appDiagnosis ?? (await this.#diagnoseFromOffsets(group, signal))
  }

  async #diagnoseFromOffsets(group: string, signal: AbortSignal): Promise<GroupDiagnosis> {
    const detail = await fetchGroupDetail(group, {
      client: this.#client,
      lagTracker: undefined,
      stalls: new Map(),
      nowMs: Date.now,
      signal,
    })
    const earlierHistory = this.#historyByGroup.get(group)
    const history = earlierHistory ?? { progress: new GroupProgress(), totals: new WatchedTotals() }
    const { progress, totals } = history
    this.#historyByGroup.set(group, history)
    progress.add(toOffsetSample(detail))
    totals.add(detail)
    return diagnoseGroup({
      detail,
      // A single sample shows no progress, so none is passed on the first call.
      progress: earlierHistory?.progress,
      totals: totals.list(),
      ...(await this.#findObstacles(detail, progress, signal)),
    })
  }

  /** Forgets all other groups. */
  keepOnly(groups: ReadonlySet<string>): void {
    for (const group of this.#historyByGroup.keys()) if (!groups.has(group)) this.#historyByGroup.delete(group)
  }

  /** Ignores failures, so that a user who may not describe transactions or read records still gets a diagnosis. */
  async #findObstacles(detail: GroupDetail, { commits }: GroupProgress, cancelSignal: AbortSignal) {
    const client = this.#client
    const partitionsWithLag = listLaggingPartitions(detail)
    const laggingByName = new Map(partitionsWithLag.map(it => [toPartitionName(it), it]))
    const obstacles = new GroupObstacles({
      client,
      denials: createDenialCache(Date.now),
      endOffset: (topic, partition) => laggingByName.get(partitionName(topic, partition))?.endOffset ?? undefined,
      nowMs: Date.now,
      fetchesMax: obstacleFetchesMax,
    })
    const signal = AbortSignal.any([cancelSignal, AbortSignal.timeout(obstacleTimeoutMs)])
    const sample = { cluster: client.cluster(), groups: [{ ...detail.summary, committed: partitionsWithLag, error: null }] }
    // A group without consumers is not waiting for any transaction.
    const partitionsThatMayWait = detail.members.length > 0 || commits > 0 ? partitionsWithLag : []
    await Promise.all([
      obstacles.checkRecords(partitionsWithLag, signal),
      obstacles.checkTransactions(sample, partitionsThatMayWait, signal),
    ])
    const hasRecordsFrom = (topicPartition: TopicPartition) => {
      const laggingPartition = laggingByName.get(toPartitionName(topicPartition))
      return laggingPartition && obstacles.hasRecordsFrom(laggingPartition)
    }
    return { held: obstacles.held, hasRecordsFrom }
  }
}

/** A hint counts only if it is about the group itself. */
function listTroubledGroups({ about, groups, level }: Finding): readonly string[] {
  if (about.kind === 'group') return [about.group]
  // An app of an earlier release sends no groups.
  return level === 'hint' ? [] : (groups ?? [])
}

const toPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

/** Returns the partitions with lag. Their `offset` is where the group would resume. */
const listLaggingPartitions = ({ partitions }: GroupDetail) =>
  partitions.filter(it => (it.lag ?? 0) > 0).map(it => ({ ...it, offset: Math.max(it.committed ?? 0, it.startOffset ?? 0) }))
