// Begins a group's history with its recent commits, so that trouble is judged and dated as if it had been watched.
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import { isComplete, knownLagMs, knownRecords, toLag } from '../../contract/lag.ts'
import { liveHistoryMs } from '../../contract/limits.ts'
import type { ListedSampledGroup } from '../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { fallingBehindLagMs, type GroupLag } from '../../sampling/groups/group-lag.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { GroupProgress } from '../../sampling/progress/progress.ts'
import { knownIntervalCommitsMin } from '../../sampling/progress/stall-rule.ts'
import { isShareGroup } from '../../shared/wording/member-name.ts'
import { loadGroupPast } from '../../sampling/past-lag/commits/commit-log.ts'
import { createWitnessSource } from '../../sampling/past-lag/commits/witnesses.ts'
import { computeSamples } from '../../sampling/past-lag/compute-samples.ts'
import { getEndOffsetLookup } from '../../sampling/past-lag/past-lag.ts'
import { examinePeriod } from '../../sampling/past-lag/rebuild-period.ts'
import { listOpenStalls, listPastSamples, type OpenStall } from '../../sampling/past-lag/replay-progress.ts'
import type { LagTotal } from '../groups/trend/lag-points.ts'
import { findLoadStartMs } from '../groups/partition-load.ts'
import { type PastEnds, selectPastEnds } from './earlier-ends.ts'

/** The other groups are read in later rounds. */
const backgroundReadsMax = 2
/** Sampling needs this long to tell a stall from a long commit interval. */
export const settlingMs = 180_000

interface PastRead {
  /** The past is read again after a gap in sampling. */
  readonly watchedSinceMs: number
  readonly finished: Promise<void>
  /** Undefined while it is being read, and if its last minutes are unknown. */
  totals?: readonly LagTotal[] | undefined
  ends?: PastEnds
}

/** Whether records have been waiting for longer than a healthy group usually needs. `undated` decides for those of unknown age. */
export const hasOldRecords = ({ lags }: GroupLag, { undated }: { readonly undated: boolean }): boolean =>
  lags.list().some(it => it.isBehind && ((knownLagMs(it) ?? 0) >= fallingBehindLagMs || (undated && it.lagMs === null)))

/** Without committed offsets, nothing tells how far a group's consumers have got. */
export const hasNeverCommitted = ({ state, protocolType }: SampledGroup, { asOfMs, lags }: GroupLag): boolean =>
  state === 'Stable' && protocolType === 'consumer' && asOfMs !== null && lags.partitions.length === 0

export class GroupPasts {
  readonly #monitor: ConnectionMonitor
  readonly #reads = new WeakMap<GroupProgress, PastRead>()
  #runningCount = 0

  constructor(monitor: ConnectionMonitor) {
    this.#monitor = monitor
  }

  /** Whether the past could tell more about the group than its samples do. */
  isNeeded(group: ListedSampledGroup, options: { readonly undated: boolean }): boolean {
    const { now } = group.lag
    if (now.asOfMs === null || isShareGroup(group) || !hasOldRecords(now, options)) return false
    const { watchedSinceMs = 0, commits = 0 } = this.#monitor.sampler.group(group.group)?.ensureProgress() ?? {}
    const watchedMs = now.asOfMs - watchedSinceMs
    return (knownLagMs(now) ?? Infinity) > watchedMs || (commits < knownIntervalCommitsMin && watchedMs < liveHistoryMs)
  }

  /** Skips the groups that were abandoned long ago, of which a cluster may have many, unless their page is open. */
  readInBackground(groups: readonly ListedSampledGroup[]): void {
    for (const group of groups) {
      if (this.#runningCount >= backgroundReadsMax) return
      const isAbandoned = group.state === 'Empty' && (knownLagMs(group.lag.now) ?? 0) > liveHistoryMs
      const isWanted = !isAbandoned || this.#monitor.sampler.onScreen.groups.isOpen(group.group)
      if (isWanted && this.isNeeded(group, { undated: false })) void this.read(group)
    }
  }

  /** Never fails. Without its past, a group is judged by its samples alone. */
  read(group: ListedSampledGroup): Promise<void> {
    const progress = this.#monitor.sampler.group(group.group)?.ensureProgress()
    if (progress === undefined) return Promise.resolve()
    const earlier = this.#findRead(progress)
    if (earlier !== undefined) return earlier.finished
    this.#runningCount += 1
    const read: PastRead = {
      watchedSinceMs: progress.watchedSinceMs,
      finished: this.#replay(group, progress)
        .then(totals => void (read.totals = totals))
        .catch(() => undefined)
        .finally(() => (this.#runningCount -= 1)),
    }
    this.#reads.set(progress, read)
    return read.finished
  }

  /** The totals of the lag before the past was read. Undefined unless that has succeeded. */
  findTotals(progress: GroupProgress): readonly LagTotal[] | undefined {
    return this.#findRead(progress)?.totals
  }

  findEnds(progress: GroupProgress): PastEnds | undefined {
    return this.#findRead(progress)?.ends
  }

  #findRead(progress: GroupProgress): PastRead | undefined {
    const read = this.#reads.get(progress)
    return read?.watchedSinceMs === progress.watchedSinceMs ? read : undefined
  }

  async #replay(listed: ListedSampledGroup, progress: GroupProgress): Promise<readonly LagTotal[] | undefined> {
    const monitor = this.#monitor
    const { group, topics, coordinatorId } = listed
    const { watchedSinceMs } = progress
    const signal = monitor.sampler.stopped
    const toMs = Math.floor(progress.lastMs ?? 0)
    const period = { fromMs: Math.max(0, toMs - liveHistoryMs), toMs }
    const isEmpty = listed.state === 'Empty'
    const readCommits = (range: typeof period) => loadGroupPast(monitor, { ...range, group, bytesMax: null, signal })
    const past = await readCommits(period)
    if (!past.partitions.some(it => it.steps.some(step => typeof step.offset === 'number'))) return undefined
    const sampled = monitor.sampler.group(group)?.history ?? { group, partitions: [], samples: [], restartsAtMs: [] }
    const request = { group, topics, range: period, period, commits: Promise.resolve(past), readCommits, sampled, signal }
    const witnessSource = createWitnessSource(monitor, signal)
    const checked = await examinePeriod(getEndOffsetLookup(monitor), { ...request, witnessSource })

    const estimate = new GroupProgress()
    const yieldIfBusy = createTimeSlicer(monitor.client.env)
    for (const sample of listPastSamples(checked, past.events, { isEmpty, coordinatorId })) {
      estimate.add(sample)
      await yieldIfBusy()
    }
    if (progress.watchedSinceMs !== watchedSinceMs || estimate.lastMs === undefined) return undefined
    const stalls = listOpenStalls(group, checked, past.events, estimate)
    const certainStalls = stalls.filter(it => it.isProbable !== true)
    applyStalls(estimate, stalls)
    applyStalls(progress, certainStalls)
    // An outage counts from when the last member left.
    for (const stall of certainStalls.filter(it => isEmpty && it.members === 'changed'))
      progress.dateWait(stall, Math.max(stall.fromMs, past.events.at(-1)?.atMs ?? 0))
    monitor.sampler.group(group)?.beginWith(estimate)
    const read = this.#findRead(progress)
    if (read !== undefined) read.ends = selectPastEnds(checked, findLoadStartMs(listed.lag.now, toMs))

    const { samples, omissions } = computeSamples(checked)
    const isRecentlyUnknown = [...past.omissions, ...omissions].some(
      it => it.reason !== 'uncommitted' && it.toMs > toMs - settlingMs,
    )
    if (isRecentlyUnknown && stalls.length === 0) return undefined
    const resetMs = past.events.findLast(it => it.kind === 'reset')?.atMs ?? 0
    return samples
      .filter(it => it.atMs > resetMs && isComplete(it.lag))
      .map(({ atMs, lag, lagMs, committedPerSecond, appendedPerSecond }) => ({
        atMs,
        lag: toLag(knownRecords(lag)),
        lagMs,
        committedPerSecond,
        appendedPerSecond,
      }))
  }
}

function applyStalls(progress: GroupProgress, stalls: readonly OpenStall[]): void {
  progress.reopenStalls(stalls.filter(it => it.members === 'evicted'))
  for (const stall of stalls) {
    if (stall.members === 'same') progress.dateWait(stall, stall.fromMs)
    if (stall.isStartBound) progress.noteBound(stall.fromMs)
  }
}
