// Publishes the outcome of each poll of a cluster to the rest of the app, in three forms:
// - `now` is the latest `ClusterSample`: the brokers, topics and groups, and the *totals*, such as the lag of all groups.
// - `rates` gets one point per poll, for the charts.
// - `events` gets the differences from the previous sample, such as a broker that has gone down.
import type { Feed, Watched } from '../../base/scheduling/watch.ts'
import type { Failure } from '../../contract/failure.ts'
import { type Lag, unknownLag } from '../../contract/lag.ts'
import type { ClusterEvent, RateSample } from '../../contract/views/cluster.ts'
import { diffCluster } from '../cluster-changes.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import { type ClusterSample, describeProgress, sumClusterLag, sumReadRate } from '../cluster-sample.ts'
import { isSamplingGap } from '../groups/group-lag.ts'
import type { TrackedGroups } from '../groups/tracked-groups.ts'
import { MissedPollFilter } from '../missed-polls.ts'
import type { PollingBudget } from './polling-budget.ts'
import { type ListedTopics, unknownControllerId } from './probe.ts'
import type { Schedule } from './schedule.ts'

/** The `asOfMs` of a cluster's sample before the first successful poll. */
export const neverPolledAtMs = 0

export interface PollResult {
  readonly atMs: number
  readonly cluster: ListedTopics
  /** The leader of the KRaft quorum. Undefined if there is no quorum, and `unknownControllerId` if the user may not describe it. */
  readonly controllerId: number | undefined
  /** Why the groups may be incomplete, or null if they are complete. */
  readonly groupsFailure: Failure | null
  readonly hidesStoppedGroups: boolean
  /** If false, the totals of the previous poll are repeated. A large cluster recomputes them only every few seconds. */
  readonly renewsTotals: boolean
  /** False if reading the offsets took too long. */
  readonly hasOffsets: boolean
}

interface PublisherSources {
  readonly now: Watched<ClusterSample>
  readonly rates: Feed<RateSample>
  readonly events: Feed<ClusterEvent>
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly schedule: Pick<Schedule, 'isWarmingUp'>
  /** `isLimited` is true for a large cluster, whose groups are not all read in each poll. */
  readonly budget: Pick<PollingBudget, 'isLimited'>
  /** Passes the new samples of the groups, and the lag of all groups, to the sampler's listeners. It is called before `now` changes. */
  readonly notifyListeners: (atMs: number, totalLag: Lag) => void
}

type BrokerRates = RateSample['brokers']
type Totals = Pick<RateSample, 'brokers'> &
  Pick<ClusterSample, 'lag' | 'recordsInPerSecond' | 'progress' | 'recordsReadPerSecond'>

export class SamplePublisher {
  readonly #sources: PublisherSources
  readonly #missedPolls = new MissedPollFilter()
  /** The partitions of all groups that were missed when the totals were last computed. */
  #missedPartitions = 0

  constructor(sources: PublisherSources) {
    this.#sources = sources
  }

  /** Publishes a part of the first poll, which is slow with thousands of topics or groups. Does nothing during later polls. */
  publishEarly(part: Partial<ClusterSample>): void {
    const { now } = this.#sources
    if (now.value.asOfMs === neverPolledAtMs && now.value.failure === null) now.set({ ...now.value, ...part })
  }

  publishResult(result: PollResult): void {
    const { now, rates, groups } = this.#sources
    const { atMs, cluster, controllerId, groupsFailure, renewsTotals } = result
    const lastBrokerRates = rates.items.at(-1)?.brokers ?? []
    const { brokers: brokerRates, ...renewedTotals } = renewsTotals ? this.#computeTotals(result) : { brokers: lastBrokerRates }
    if (renewsTotals) this.#missedPartitions = groups.all.reduce((sum, it) => sum + it.lag.now.missedPartitions, 0)
    this.#publish(atMs, brokerRates, {
      ...now.value,
      ...renewedTotals,
      asOfMs: atMs,
      failure: null,
      cluster,
      controllerId: controllerId ?? cluster.controllerId,
      groups: groups.all,
      groupsFailure,
      hidesStoppedGroups: result.hidesStoppedGroups,
    })
  }

  /** The sample keeps its `asOfMs`, brokers, topics and groups, but its lag and consume rates become unknown. */
  publishFailure(atMs: number, failure: Failure): void {
    const noBrokerRates: BrokerRates = []
    this.#publish(atMs, noBrokerRates, { ...this.#sources.now.value, failure, lag: unknownLag, recordsReadPerSecond: null })
  }

  #computeTotals({ atMs, cluster, controllerId, groupsFailure, hidesStoppedGroups, hasOffsets }: PollResult): Totals {
    const { offsets, schedule, budget } = this.#sources
    const groups = this.#sources.groups.all
    // A user who may not describe the quorum may not see any topics either, so an empty list then proves nothing.
    const mayHaveTopics = cluster.topics.size > 0 || controllerId === unknownControllerId
    const areEndOffsetsMissing = mayHaveTopics && !offsets.hasAnyEnd()
    // "Warming up" lasts until every topic and group has the two samples that a rate needs. Until then, the sums are incomplete.
    const isPartial = schedule.isWarmingUp || !hasOffsets
    const produced = areEndOffsetsMissing || isPartial ? { total: null, brokers: [] } : offsets.sumRates(atMs)
    const areAllGroupsListed = groupsFailure === null && !hidesStoppedGroups
    return {
      brokers: produced.brokers,
      lag: sumClusterLag(groups, areAllGroupsListed),
      recordsInPerSecond: produced.total,
      recordsReadPerSecond: isPartial ? null : sumReadRate(groups.map(it => it.lag.now)),
      progress: budget.isLimited ? describeProgress(groups, cluster.asOfMs ?? atMs) : null,
    }
  }

  #publish(atMs: number, brokerRates: BrokerRates, next: ClusterSample): void {
    const { now, notifyListeners } = this.#sources
    const previous = now.value
    // Failures before the first successful poll are not recorded.
    if (next.asOfMs > neverPolledAtMs) {
      const lag = this.#missedPolls.filter(atMs, next.lag, this.#missedPartitions)
      notifyListeners(atMs, lag)
      this.#addRatePoint(atMs, brokerRates, { ...next, lag })
    }
    // The first successful poll has nothing to compare with, so it creates no events.
    if (previous.asOfMs > neverPolledAtMs) this.#addEvents(atMs, previous, next)
    now.set(next)
  }

  #addRatePoint(atMs: number, brokers: BrokerRates, { lag, recordsReadPerSecond }: ClusterSample): void {
    const { rates } = this.#sources
    const { items } = rates
    const lastMs = items.at(-1)?.atMs ?? atMs
    const previousIntervalMs = lastMs - (items.at(-2)?.atMs ?? lastMs)
    // After an interruption, a point with unknown values is inserted, or charts would draw a line across the gap.
    if (isSamplingGap(atMs - lastMs, previousIntervalMs))
      rates.push({ atMs: lastMs + 1, lag: unknownLag, brokers: [], recordsReadPerSecond: null })
    rates.push({ atMs, lag, brokers, recordsReadPerSecond })
  }

  /** Each change has happened at some time between `sinceMs`, when the old state was last seen, and `atMs`. */
  #addEvents(atMs: number, previous: ClusterSample, next: ClusterSample): void {
    const { events } = this.#sources
    // Brokers are listed in every poll, but the topics of a large cluster less often.
    const topicsSeenAtMs = previous.progress?.topicsAsOfMs ?? previous.asOfMs
    for (const change of diffCluster(previous, next)) {
      const sinceMs = change.kind.startsWith('broker-') ? previous.asOfMs : topicsSeenAtMs
      events.push({ id: events.pushed + 1, atMs, sinceMs, ...change })
    }
  }
}
