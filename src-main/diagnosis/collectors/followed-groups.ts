// Looks for obstacles that are not a group's fault: an open transaction, or a lag that consists only of transaction markers. The time
// that a partition spends behind an obstacle does not count as a stall.
// Example: a group has had a lag of 1 for a minute. A fetch shows that this offset is a commit marker, so the group is not stuck.
// Each round of the diagnosis calls `checkObstacles`, and then `restartBlockedWaits`.
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { abortAfter } from '../../base/scheduling/abort-after.ts'
import type { ClusterSample } from '../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import type { PartitionLag } from '../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { indexByPartition } from '../groups/partition-index.ts'
import type { GroupProgress } from '../../sampling/progress/progress.ts'
import { minStallThresholdMs } from '../../sampling/progress/stall-rule.ts'
import { GroupObstacles, markersMax } from './group-obstacles.ts'

type Sources = Pick<ConnectionMonitor, 'polling' | 'denials' | 'sampler'>

/** Checking for obstacles costs requests, so it waits until records have been uncommitted for longer than the usual 5 s. */
const obstacleCheckAfterMs = 7_000
export const obstacleFetchesPerRound = 32
const obstacleTimeoutMs = 1_500
/** In a large cluster, a group may not be examined again for minutes, so its obstacles are worth waiting for. */
const largeClusterTimeoutMs = 10_000
/** The traffic per partition of the two ListOffsets requests that reveal open transactions. */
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

export class FollowedGroups {
  readonly obstacles: GroupObstacles
  readonly #sources: Sources

  constructor(sources: Sources, nowMs: () => number) {
    const { polling, denials, sampler } = sources
    this.#sources = sources
    this.obstacles = new GroupObstacles({
      // The requests are charged to the traffic budget for the diagnosis.
      client: sampler.budget.meter(polling, 'findings'),
      denials,
      endOffset: sampler.end,
      nowMs,
      fetchesMax: obstacleFetchesPerRound,
    })
  }

  /** Estimates what `checkObstacles` would request for this group. */
  estimateCheck(group: SampledGroup): CheckCost {
    const partitionsToCheck = this.#listPartitionsToCheck(group)
    const { topics } = this.#sources.sampler.now.value.cluster
    // Open transactions are looked for in all partitions of the affected topics.
    const affectedTopics = [...new Set(partitionsToCheck.map(it => it.topic))]
    const partitionCount = affectedTopics.reduce((sum, name) => sum + (topics.get(name)?.partitions.length ?? 0), 0)
    // Only a small lag can consist of markers, so only that is fetched.
    const withSmallLag = partitionsToCheck.filter(it => (it.endOffset ?? 0) - it.offset <= markersMax)
    return { bytes: partitionCount * checkBytesPerPartition, fetches: withSmallLag.length }
  }

  /** Looks for transaction markers and open transactions at these groups' offsets. The results replace the earlier ones in `obstacles`. */
  async checkObstacles(groups: readonly SampledGroup[]): Promise<void> {
    const { polling, sampler } = this.#sources
    const { isLimited: isLargeCluster } = sampler.budget
    const partitionsToCheck = groups.flatMap(group => this.#listPartitionsToCheck(group))
    // In a large cluster, each round checks different groups, so the cached transactions don't apply.
    if (isLargeCluster) this.obstacles.expire()
    const signal = abortAfter(polling.env.timers, isLargeCluster ? largeClusterTimeoutMs : obstacleTimeoutMs, sampler.stopped)
    await Promise.all([
      this.obstacles.checkRecords(
        partitionsToCheck,
        signal,
        groups.flatMap(it => this.#listStalls(it)),
      ),
      this.obstacles.checkTransactions({ cluster: sampler.now.value.cluster, groups }, partitionsToCheck, signal),
    ])
  }

  /** Restarts the wait of each partition that has an obstacle, has no leader, or whose Streams task is restoring its state. */
  restartBlockedWaits(groups: readonly SampledGroup[], sample: ClusterSample): void {
    const { held: openTransactions } = this.obstacles
    const findOpenTransactions = indexByPartition(openTransactions)
    const isBlockedByTransaction = (partition: TopicPartition, { group }: SampledGroup) =>
      findOpenTransactions(partition).at(-1)?.waitingGroups.includes(group) === true
    for (const group of groups) {
      for (const { partitionLag, progress } of this.#listLagging(group)) {
        // Whether real records follow the committed offset, and not only markers. Undefined until that has been checked with a fetch.
        const hasRecords = this.obstacles.hasRecordsFrom(partitionLag)
        if (hasRecords === true) progress.confirmRecord(partitionLag)
        const hasOnlyMarkers = hasRecords === false
        if (hasOnlyMarkers || !hasLeader(sample, partitionLag) || isBlockedByTransaction(partitionLag, group))
          progress.restartWait(partitionLag, sample.asOfMs)
      }
      for (const partition of this.#listRestoring(group))
        this.#sources.sampler.group(group.group)?.progress?.restartWait(partition, sample.asOfMs)
    }
  }

  /** Returns the partitions whose Streams task is restoring its state, and so cannot consume. */
  #listRestoring({ group, type }: SampledGroup): TopicPartition[] {
    if (type !== 'streams') return []
    const members = this.#sources.sampler.description(group)?.members ?? []
    return members.flatMap(it => it.restoring ?? [])
  }

  /** Returns the partitions with lag. Abandoned groups are skipped, because a cluster may have thousands of them. */
  #listLagging({ group, state }: SampledGroup): LaggingPartition[] {
    const progress = this.#sources.sampler.group(group)?.ensureProgress()
    // An empty group that still commits is not abandoned: its consumers assign their partitions themselves.
    const isAbandoned = state === 'Empty' && progress?.commits === 0
    if (progress === undefined || isAbandoned) return []
    const lags = this.#sources.sampler.group(group)?.now.lags.list() ?? []
    return lags.filter(it => (it.lag ?? 0) > 0).map(partitionLag => ({ partitionLag, progress }))
  }

  /** A stall's finding names the first record, which a marker may precede. A large cluster can afford that only for an open page. */
  #listStalls(group: SampledGroup): PartitionLag[] {
    const { sampler } = this.#sources
    if (sampler.budget.isLimited && !sampler.onScreen.groups.isOpen(group.group)) return []
    const isStalled = ({ partitionLag, progress }: LaggingPartition) => {
      const { topic, partition, lagMs } = partitionLag
      if ((progress.estimate ?? progress).openStalls.has(partitionName(topic, partition))) return true
      // A stall is about to open. Its very first finding must be right, because `doctor` does not wait for another.
      return progress.of(partitionLag)?.lastCommitMs === null && (lagMs ?? 0) >= minStallThresholdMs
    }
    return this.#listLagging(group)
      .filter(isStalled)
      .map(it => it.partitionLag)
  }

  #listPartitionsToCheck(group: SampledGroup): PartitionLag[] {
    return this.#listLagging(group)
      .filter(mayHaveObstacle)
      .map(it => it.partitionLag)
  }
}

/** True if no commit has been seen, if the partition had an obstacle before, or if its commit is late. */
function mayHaveObstacle({ partitionLag, progress }: LaggingPartition): boolean {
  const partitionProgress = progress.of(partitionLag)
  if (partitionProgress === undefined) return true
  const { lastCommitMs, wasBlocked, waitingSinceMs } = partitionProgress
  const latestSampleMs = progress.lastMs ?? 0
  const waitedMs = waitingSinceMs === null ? 0 : latestSampleMs - waitingSinceMs
  return lastCommitMs === null || wasBlocked || waitedMs >= obstacleCheckAfterMs
}

const hasLeader = ({ cluster }: ClusterSample, { topic, partition }: TopicPartition): boolean =>
  (cluster.topics.get(topic)?.partitions[partition]?.leaderId ?? -1) >= 0
