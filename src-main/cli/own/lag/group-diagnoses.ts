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
  readonly #running: RunningCluster | undefined
  readonly #watched = new Map<string, { readonly progress: GroupProgress; readonly totals: WatchedTotals }>()

  constructor(client: KafkaClient, running: RunningCluster | undefined) {
    this.#client = client
    this.#running = running
  }

  /** A local cluster diagnoses its last sample. If that is older than the lag that the caller has `read`, waits for the next one. */
  async diagnoseSince(
    group: string,
    read: { readonly atMs: number; readonly lag: Lag },
    signal: AbortSignal,
  ): Promise<GroupDiagnosis> {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      const diagnosis = await this.#diagnosis(group, signal)
      if (diagnosis.asOfMs >= read.atMs || isDeepStrictEqual(diagnosis.lag, read.lag)) return diagnosis
      await setTimeout(retryAfterMs, undefined, { signal })
    }
    return await this.#fromOffsets(group, signal)
  }

  /** For a one-off diagnosis. If one sample does not show how fast the members consume, waits a few seconds for a commit. */
  async watchedVerdictOn(group: string, signal: AbortSignal): Promise<Verdict> {
    for (let samples = 1; ; samples += 1) {
      const { verdict, members, readPerSecond } = await this.#diagnosis(group, signal)
      const isUndecided = verdict.tone === 'info' && members.length > 0 && readPerSecond === null
      if (!isUndecided || samples === samplesMax) return verdict
      await setTimeout(sampleIntervalMs, undefined, { signal })
    }
  }

  /** The groups for which a local cluster has findings, even if they have no lag. */
  async troubled(): Promise<ReadonlySet<string>> {
    const findings = (await this.#running?.call('findings.recent', { connection: 'local' }).catch(() => undefined)) ?? []
    return new Set(findings.flatMap(listTroubledGroups))
  }

  async #diagnosis(group: string, signal: AbortSignal): Promise<GroupDiagnosis> {
    const fromApp = await this.#running?.call('findings.group', { connection: 'local', group }).catch(() => null)
    return fromApp ?? (await this.#fromOffsets(group, signal))
  }

  async #fromOffsets(group: string, signal: AbortSignal): Promise<GroupDiagnosis> {
    const detail = await fetchGroupDetail(group, {
      client: this.#client,
      lagTracker: undefined,
      stalls: new Map(),
      nowMs: Date.now,
      signal,
    })
    const known = this.#watched.get(group)
    const watched = known ?? { progress: new GroupProgress(), totals: new WatchedTotals() }
    const { progress, totals } = watched
    this.#watched.set(group, watched)
    progress.add(toOffsetSample(detail))
    totals.add(detail)
    return diagnoseGroup({
      detail,
      progress: known?.progress,
      totals: totals.list(),
      ...(await this.#findObstacles(detail, progress, signal)),
    })
  }

  /** Forgets all other groups. */
  keepOnly(groups: ReadonlySet<string>): void {
    for (const group of this.#watched.keys()) if (!groups.has(group)) this.#watched.delete(group)
  }

  /** Ignores failures, so that a user who may not describe transactions or read records still gets a diagnosis. */
  async #findObstacles(detail: GroupDetail, { commits }: GroupProgress, stop: AbortSignal) {
    const client = this.#client
    const committed = laggingPartitions(detail)
    const lagging = new Map(committed.map(it => [toPartitionName(it), it]))
    const obstacles = new GroupObstacles({
      client,
      denials: createDenialCache(Date.now),
      endOffset: (topic, partition) => lagging.get(partitionName(topic, partition))?.endOffset ?? undefined,
      nowMs: Date.now,
      fetchesMax: obstacleFetchesMax,
    })
    const signal = AbortSignal.any([stop, AbortSignal.timeout(obstacleTimeoutMs)])
    const sample = { cluster: client.cluster(), groups: [{ ...detail.summary, committed, error: null }] }
    // A group without consumers is not waiting for any transaction.
    const blockable = detail.members.length > 0 || commits > 0 ? committed : []
    await Promise.all([obstacles.checkRecords(committed, signal), obstacles.checkTransactions(sample, blockable, signal)])
    const hasRecordsFrom = (at: TopicPartition) => {
      const next = lagging.get(toPartitionName(at))
      return next && obstacles.hasRecordsFrom(next)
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

const laggingPartitions = ({ partitions }: GroupDetail) =>
  partitions.filter(it => (it.lag ?? 0) > 0).map(it => ({ ...it, offset: Math.max(it.committed ?? 0, it.startOffset ?? 0) }))
