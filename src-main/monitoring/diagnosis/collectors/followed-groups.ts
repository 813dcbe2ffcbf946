// Follows the committed offsets of groups from sample to sample, and finds out what keeps the stalled ones from consuming.
// An "obstacle" is a reason that is not the group's fault: an open transaction, or a lag that consists only of transaction
// markers. While a partition has an obstacle, the clock that measures its stall starts again.
// Example: a group has had a lag of 1 for a minute. A fetch shows that this offset is a commit marker, so the group is not stuck.
// A large cluster (`budget.isLimited`) has a budget for requests, so its groups are sampled and checked in turns.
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

/** Checking for obstacles costs requests, so it waits until records have been uncommitted for longer than the usual 5 s. */
const obstacleCheckAfterMs = 7_000
export const obstacleFetchesPerRound = 32
const obstacleTimeoutMs = 1_500
/** In a large cluster, a group may not be examined again for minutes, so its obstacles are worth waiting for. */
const limitedObstacleTimeoutMs = 10_000
/** Open transactions are found with two ListOffsets requests. */
const checkBytesPerPartition = 120

/** A partition with lag, and the progress of its group. */
interface LaggingPartition {
  readonly partitionLag: PartitionLag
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
      for (const [group, { now: lag }] of sampled) {
        const isUneventful =
          isKeepingUpInTurn(lag) && !isRebalancing(sampler.listed(group)?.state ?? '') && !sampler.onScreen.groups.has(group)
        if (isUneventful) this.#followed.delete(group)
        // `progress` adds the new sample to the group's history.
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
    const followedGroup = this.#followed.get(name) ?? { progress: new GroupProgress(), lag: undefined }
    this.#followed.set(name, followedGroup)
    const isNewSample = lag !== followedGroup.lag
    if (isNewSample && lag.asOfMs !== null && !lag.isStale)
      followedGroup.progress.add({
        atMs: lag.asOfMs,
        state: group.state,
        coordinatorId: group.coordinatorId,
        partitions: lag.lags.list(),
        partitionIds: lag.lags.partitions,
        isReset: lag.reset !== null,
        wasQueued: lag.wasQueued,
      })
    followedGroup.lag = lag
    return followedGroup.progress
  }

  /** Estimates what `checkObstacles` would request for this group. */
  estimateCheck(group: SampledGroup): CheckCost {
    const stalled = this.#listStalled(group)
    const { topics } = this.#sources.sampler.now.value.cluster
    const stalledTopics = [...new Set(stalled.map(it => it.topic))]
    return {
      bytes: stalledTopics.reduce(
        (bytes, name) => bytes + (topics.get(name)?.partitions.length ?? 0) * checkBytesPerPartition,
        0,
      ),
      // Only a small lag can consist of markers, so only that is fetched.
      fetches: stalled.filter(it => (it.endOffset ?? 0) - it.offset <= markersMax).length,
    }
  }

  /** Looks for transaction markers and open transactions in front of these groups. Afterwards, `obstacles` is about them only. */
  async checkObstacles(groups: readonly SampledGroup[]): Promise<void> {
    const { polling, sampler } = this.#sources
    const { isLimited } = sampler.budget
    const stalled = groups.flatMap(group => this.#listStalled(group))
    // In a large cluster, each round checks different groups, so the cached transactions don't apply.
    if (isLimited) this.obstacles.expire()
    const signal = abortAfter(polling.env.timers, isLimited ? limitedObstacleTimeoutMs : obstacleTimeoutMs, sampler.stopped)
    await Promise.all([
      this.obstacles.checkRecords(stalled, signal),
      this.obstacles.checkTransactions({ cluster: sampler.now.value.cluster, groups }, stalled, signal),
    ])
  }

  /** Restarts the stall clock of each partition that has an obstacle, has no leader, or whose Streams task is restoring its state. */
  restartWait(groups: readonly SampledGroup[], sample: ClusterSample): void {
    const blockedGroupsByPartition = new Map(
      this.obstacles.held.map(it => [toPartitionKey(it.topic, it.partition), it.waitingGroups]),
    )
    const isBlockedByTransaction = ({ topic, partition }: TopicPartition, group: string) =>
      blockedGroupsByPartition.size > 0 &&
      blockedGroupsByPartition.get(toPartitionKey(topic, partition))?.includes(group) === true
    for (const group of groups) {
      for (const { partitionLag, progress } of this.#listLagging(group)) {
        const hasRecords = this.obstacles.hasRecordsFrom(partitionLag)
        if (hasRecords === true) progress.confirmRecord(partitionLag)
        const hasOnlyMarkers = hasRecords === false
        if (hasOnlyMarkers || !hasLeader(sample, partitionLag) || isBlockedByTransaction(partitionLag, group.group))
          progress.restartWait(partitionLag, sample.asOfMs)
      }
      // A Streams task cannot consume while it is restoring its state.
      const members = group.type === 'streams' ? (this.#sources.sampler.description(group.group)?.members ?? []) : []
      for (const partition of members.flatMap(it => it.restoring ?? []))
        this.progress(group.group)?.restartWait(partition, sample.asOfMs)
    }
  }

  /** Returns the partitions with lag. An abandoned group has none here, because a cluster may have thousands of those. */
  #listLagging({ group, state }: SampledGroup): LaggingPartition[] {
    const progress = this.progress(group)
    const isAbandoned = state === 'Empty' && progress?.commits === 0
    if (progress === undefined || isAbandoned) return []
    const lags = this.#sources.sampler.group(group)?.now.lags.list() ?? []
    return lags.filter(it => (it.lag ?? 0) > 0).map(partitionLag => ({ partitionLag, progress }))
  }

  /** Returns the lagging partitions that may have an obstacle: no commit was seen, they had one before, or the commit is late. */
  #listStalled(group: SampledGroup): PartitionLag[] {
    const isStalled = ({ partitionLag, progress }: LaggingPartition) => {
      const partitionProgress = progress.of(partitionLag)
      if (partitionProgress === undefined || partitionProgress.lastCommitMs === null || partitionProgress.wasBlocked) return true
      const asOfMs = progress.lastMs ?? 0
      return asOfMs - (partitionProgress.waitingSinceMs ?? asOfMs) >= obstacleCheckAfterMs
    }
    return this.#listLagging(group)
      .filter(isStalled)
      .map(it => it.partitionLag)
  }
}

const hasLeader = ({ cluster }: ClusterSample, { topic, partition }: TopicPartition): boolean =>
  (cluster.topics.get(topic)?.partitions[partition]?.leaderId ?? -1) >= 0
