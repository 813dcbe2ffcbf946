import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { abortAfter } from '../../../base/scheduling/abort-after.ts'
import type { ClusterSample } from '../../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../../sampling/connection-monitor.ts'
import { type GroupLag, isKeepingUpInTurn } from '../../../sampling/groups/group-lag.ts'
import type { PartitionLag } from '../../../sampling/groups/partition-lag.ts'
import { toPartitionKey, type SampledGroup } from '../../../sampling/polling/probe.ts'
import { GroupProgress, isRebalancing } from '../groups/progress.ts'
import { GroupObstacles, markersMax } from './group-obstacles.ts'

type Sources = Pick<ConnectionMonitor, 'polling' | 'refusals' | 'sampler'>

/** Obstacles, such as an open transaction, are only checked after this wait. A group that commits every 5 s has none, and checking costs requests. */
const obstacleCheckAfterMs = 7_000
export const obstacleFetchesPerRound = 32
const obstacleTimeoutMs = 1_500
/** In a large cluster, a group may not be examined again for minutes, so its obstacles are worth waiting for. */
const limitedObstacleTimeoutMs = 10_000
/** Open transactions are found with two ListOffsets requests. */
const checkBytesPerPartition = 120

/** A partition with lag, and the progress of its group. */
interface Waiting {
  readonly at: PartitionLag
  readonly progress: GroupProgress
}

export interface CheckCost {
  readonly bytes: number
  readonly fetches: number
}

/** Follows the progress of every group from sample to sample, and finds out what keeps the stalled ones from consuming. */
export class FollowedGroups {
  readonly obstacles: GroupObstacles
  readonly #sources: Sources
  readonly #followed = new Map<string, { readonly progress: GroupProgress; lag: GroupLag | undefined }>()

  constructor(sources: Sources, nowMs: () => number) {
    const { polling, refusals, sampler } = sources
    this.#sources = sources
    this.obstacles = new GroupObstacles({
      client: sampler.budget.meter(polling, 'findings'),
      denials: refusals,
      endOffset: sampler.end,
      nowMs,
      fetchesMax: obstacleFetchesPerRound,
    })
    sampler.onSample((_atMs, sampled, _total, removed) => {
      for (const group of removed) this.#followed.delete(group)
      for (const [group, { now }] of sampled) {
        const isUneventful =
          isKeepingUpInTurn(now) && !isRebalancing(sampler.listed(group)?.state ?? '') && !sampler.onScreen.groups.has(group)
        if (isUneventful) this.#followed.delete(group)
        else this.progress(group)
      }
    })
  }

  /** Returns a group's progress, after adding its last sample. Samples in which its offsets could not be read are skipped. */
  progress(name: string): GroupProgress | undefined {
    const { sampler } = this.#sources
    const group = sampler.listed(name)
    const lag = sampler.group(name)?.now
    if (group === undefined || lag === undefined) return undefined
    const known = this.#followed.get(name) ?? { progress: new GroupProgress(), lag: undefined }
    this.#followed.set(name, known)
    if (lag !== known.lag && lag.asOfMs !== null && !lag.isStale)
      known.progress.add({
        atMs: lag.asOfMs,
        state: group.state,
        coordinatorId: group.coordinatorId,
        partitions: lag.lags.list(),
        sortedList: lag.lags.partitions,
        isReset: lag.reset !== null,
        wasQueued: lag.wasQueued,
      })
    known.lag = lag
    return known.progress
  }

  /** Estimates what `checkObstacles` would request for this group. */
  estimateCheck(group: SampledGroup): CheckCost {
    const stalled = this.#listStalled(group)
    const { topics } = this.#sources.sampler.now.value.cluster
    const names = [...new Set(stalled.map(it => it.topic))]
    return {
      bytes: names.reduce((bytes, name) => bytes + (topics.get(name)?.partitions.length ?? 0) * checkBytesPerPartition, 0),
      fetches: stalled.filter(it => (it.endOffset ?? 0) - it.offset <= markersMax).length,
    }
  }

  /** Looks for transaction markers and open transactions in front of these groups. Afterwards, `obstacles` is about them only. */
  async checkObstacles(groups: readonly SampledGroup[]): Promise<void> {
    const { polling, sampler } = this.#sources
    const { isLimited } = sampler.budget
    const stalled = groups.flatMap(group => this.#listStalled(group))
    // Each round of a large cluster is about other groups.
    if (isLimited) this.obstacles.expire()
    const signal = abortAfter(polling.env.timers, isLimited ? limitedObstacleTimeoutMs : obstacleTimeoutMs, sampler.stopped)
    await Promise.all([
      this.obstacles.checkRecords(stalled, signal),
      this.obstacles.checkTransactions({ cluster: sampler.now.value.cluster, groups }, stalled, signal),
    ])
  }

  /** Restarts the wait of each blocked partition: time in which a group was unable to consume does not count as a stall of its members. */
  excuse(groups: readonly SampledGroup[], sample: ClusterSample): void {
    const held = new Map(this.obstacles.held.map(it => [toPartitionKey(it.topic, it.partition), it.waitingGroups]))
    const isHeld = (at: TopicPartition, group: string) =>
      held.size > 0 && held.get(toPartitionKey(at.topic, at.partition))?.includes(group) === true
    for (const group of groups) {
      for (const { at, progress } of this.#listWaiting(group)) {
        const hasRecords = this.obstacles.hasRecordsFrom(at)
        if (hasRecords === true) progress.confirmRecord(at)
        if (hasRecords === false || !hasLeader(sample, at) || isHeld(at, group.group)) progress.excuse(at, sample.asOfMs)
      }
      const members = group.type === 'streams' ? (this.#sources.sampler.description(group.group)?.members ?? []) : []
      for (const at of members.flatMap(it => it.restoring ?? [])) this.progress(group.group)?.excuse(at, sample.asOfMs)
    }
  }

  /** The partitions with lag, unless the group is abandoned, as thousands may be. */
  #listWaiting({ group, state }: SampledGroup): Waiting[] {
    const progress = this.progress(group)
    if (progress === undefined || (state === 'Empty' && progress.commits === 0)) return []
    const lags = this.#sources.sampler.group(group)?.now.lags.list() ?? []
    return lags.filter(at => (at.lag ?? 0) > 0).map(at => ({ at, progress }))
  }

  #listStalled(group: SampledGroup): PartitionLag[] {
    const isStalled = ({ at, progress }: Waiting) => {
      const known = progress.of(at)
      if (known === undefined || known.movedMs === null || known.wasExcused) return true
      const asOfMs = progress.lastMs ?? 0
      return asOfMs - (known.waitingSinceMs ?? asOfMs) >= obstacleCheckAfterMs
    }
    return this.#listWaiting(group)
      .filter(isStalled)
      .map(it => it.at)
  }
}

const hasLeader = ({ cluster }: ClusterSample, { topic, partition }: TopicPartition): boolean =>
  (cluster.topics.get(topic)?.partitions[partition]?.leaderId ?? -1) >= 0
