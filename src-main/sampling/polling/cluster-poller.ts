// Polls a cluster and publishes the results. Each poll reads the metadata and the list of groups, then the offsets, and then publishes a
// `ClusterSample`. In a small cluster, it reads all offsets and recomputes the "totals": figures for the whole cluster, such as the lag
// of all groups. A large cluster has a traffic budget: a poll reads little more than what is on screen, only some polls recompute the
// totals, and the other groups and topics are read in background batches. A "batch" is a set of groups and topics that are read together.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { pauseUnlessAborted, type Time } from '../../base/scheduling/time.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import { feed, watched } from '../../base/scheduling/watch.ts'
import type { Failure } from '../../contract/failure.ts'
import { knownRecords, type Lag, unknownLag } from '../../contract/lag.ts'
import type { ClusterEvent, RateSample } from '../../contract/views/cluster.ts'
import { type Batch, listOffsetsBytesPerPartition } from './batch-builder.ts'
import { BatchReader, type SampledBatch } from './batch-reader.ts'
import { clusterStopped, diffCluster } from '../cluster-changes.ts'
import { ClusterOffsets } from '../cluster-offsets.ts'
import {
  type ClusterSample,
  type ConsumeRates,
  describeProgress,
  emptySample,
  noConsumeRates,
  sumClusterLag,
  sumConsumeRates,
} from '../cluster-sample.ts'
import { FollowUps } from './follow-ups.ts'
import { type GroupLagTracker, isSamplingGap } from '../groups/group-lag.ts'
import { GroupLister } from './group-lister.ts'
import type { NoticedReset } from '../groups/offset-resets.ts'
import { type OnScreen, ShownNames } from './on-screen.ts'
import { describePollFailure, describeUnresponsiveCoordinators, pollTimeoutMs, pollTimeoutFailure } from './poll-failure.ts'
import { PollingBudget } from './polling-budget.ts'
import { type ListedTopics, type Probe, unknownControllerId } from './probe.ts'
import { certainGapMs } from '../rate-window.ts'
import { createRebalanceTracker } from '../groups/rebalance-tracker.ts'
import { foregroundOffsetsMax, Schedule } from './schedule.ts'
import { runWithIdleTimeout } from './idle-timeout.ts'
import { liveSamplesMax, pollIntervalMs, type TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'
import { UnreadRecords } from '../groups/unread-records.ts'

const eventsMax = 1_000
/** If the recent lag samples of all groups would hold more numbers than this, the groups that are not on screen keep fewer samples. */
const historyNumbersMax = 4_000_000
/** A sample holds one number for each partition. Its other fields take about as much memory as this many numbers. */
const sampleOverheadNumbers = 27
/** In a large cluster, each poll requests the metadata of a topic whose page is open, unless it has more partitions than this. */
const refreshedPartitionsMax = 200
/** The longest interval between polls while no page of a group or topic is open. It suffices for lists, and to notice a lost broker. */
const idleIntervalMaxMs = 6_000
/** After a background batch, listeners are notified of this many groups at a time. */
const groupsPerSlice = 50
/** A slow broker may take this long for its part of a background batch. */
const backgroundTimeoutMs = 60_000
/** The `asOfMs` of a cluster before its first successful poll. */
const neverPolledMs = 0

export interface PollerOptions extends Time {
  /** Sends the poller's requests to the cluster. */
  readonly probe: Probe
  /** The budget to which the probe charges its traffic. */
  readonly budget?: PollingBudget
  /** True while the user has stopped the cluster, so that its silence is expected. */
  readonly isStopped?: () => boolean
}

/** `sampled` has the groups with a new sample, `total` is the lag of all groups, and `removed` names the groups that no longer exist. */
export type OnSample = (
  atMs: number,
  sampled: ReadonlyMap<string, GroupLagTracker>,
  total: Lag,
  removed: readonly string[],
) => void

interface PollResult {
  readonly atMs: number
  readonly cluster: ListedTopics
  readonly controllerId: number | undefined
  readonly groupsFailure: Failure | null
  /** If false, the totals of the previous poll are repeated. */
  readonly renewsTotals: boolean
  /** False if reading the offsets took too long. */
  readonly hasOffsets: boolean
}

type OffsetsOutcome = Pick<PollResult, 'atMs' | 'hasOffsets' | 'groupsFailure'>

type Totals = Pick<RateSample, 'brokers'> & Pick<ClusterSample, 'lag' | 'recordsInPerSecond' | 'progress' | keyof ConsumeRates>

/** Owns everything that is known about a cluster's topics and groups, and updates it with each poll. */
export class ClusterPoller {
  /** The latest sample. Readers can watch it for changes. */
  readonly now = watched(emptySample)
  // A feed keeps its newest items, and streams new ones to its readers.
  readonly rates = feed<RateSample>(liveSamplesMax)
  readonly events = feed<ClusterEvent>(eventsMax)
  readonly resets = feed<NoticedReset>(eventsMax)
  readonly rebalances = createRebalanceTracker()
  readonly groups = new TrackedGroups()
  readonly offsets = new ClusterOffsets()
  readonly listeners = new Set<OnSample>()
  readonly onScreen: OnScreen
  readonly budget: PollingBudget
  readonly #offsetReader: BatchReader
  readonly #options: PollerOptions
  /** Aborts when polling ends for good. */
  readonly #stopped: AbortSignal
  readonly #schedule: Schedule
  readonly #groupLister: GroupLister
  /** The requests that follow a poll without delaying it: for the members of groups, and the timestamps of unconsumed records. */
  readonly #followUps: FollowUps
  #pollingWithoutGapSinceMs = 0
  #isShortOfHistoryMemory = false
  #isReadingInBackground = false
  #totalsRenewedAtMs = Number.NEGATIVE_INFINITY

  constructor(options: PollerOptions, stopped: AbortSignal) {
    const { probe, clock, timers, budget = new PollingBudget(clock) } = options
    const { groups, offsets, rebalances, resets } = this
    const onScreen = { groups: new ShownNames(clock), topics: new ShownNames(clock) }
    const unread = new UnreadRecords(offsets)
    this.#options = options
    this.#stopped = stopped
    this.onScreen = onScreen
    this.budget = budget
    this.#schedule = new Schedule({ groups, offsets, onScreen, budget, clock })
    this.#groupLister = new GroupLister(probe, groups, budget)
    this.#followUps = new FollowUps({ probe, budget, groups, offsets, onScreen, rebalances, unread, stopped, clock, timers })
    this.#offsetReader = new BatchReader({
      groups,
      offsets,
      unread,
      resets,
      clock,
      timers,
      wasQueuedSince: asOfMs => this.#wasQueuedSince(asOfMs),
      keepsFewerSamples: ({ group }) => this.#isShortOfHistoryMemory && !onScreen.groups.has(group),
    })
  }

  /** Whether the cluster is too large to be read completely in each poll. `#reassessClusterSize` may change this during a poll. */
  get #isLargeCluster(): boolean {
    return this.budget.isLimited
  }

  get totalsIntervalMs(): number {
    return this.#schedule.totalsIntervalMs
  }

  /** The shortest time between the starts of two polls. A large cluster needs frequent ones only for the page of a group or topic. */
  get intervalMs(): number {
    const { groups, topics } = this.onScreen
    const isPageOpen = groups.hasOpen || topics.hasOpen
    if (isPageOpen) return pollIntervalMs
    return Math.min(idleIntervalMaxMs, Math.max(pollIntervalMs, this.#schedule.totalsIntervalMs))
  }

  /** Polls the cluster once, and publishes the result or the failure. */
  async poll(): Promise<void> {
    await this.#runUntilIdleOrStopped(pollTimeoutMs, async signal => {
      try {
        await this.#readAndPublish(signal)
      } catch (error) {
        if (this.#stopped.aborted) return
        const isStopped = this.#options.isStopped?.() === true
        if (isStopped) this.#publishFailure(clusterStopped)
        else this.#publishFailure(signal.aborted ? pollTimeoutFailure : describePollFailure(error))
      }
    })
  }

  /** Reads log start offsets for a topic's details. */
  async readStarts(partitions: readonly TopicPartition[]): Promise<void> {
    const { probe } = this.#options
    // The traffic budget has an account for each purpose. The probe charges all offset requests to 'backgroundOffsets', so the
    // estimated cost of these is moved to 'topicDetails'.
    this.#schedule.moveCharge('topicDetails', partitions.length * listOffsetsBytesPerPartition)
    await this.#offsetReader.readStarts(partitions, {
      probe: this.#isLargeCluster ? probe.inBackground : probe,
      signal: this.#stopped,
    })
  }

  async #readAndPublish(signal: AbortSignal): Promise<void> {
    const wasLargeCluster = this.#isLargeCluster
    const [cluster, controllerId] = await this.#readMetadataAndGroups(signal)
    if (this.#isAfterGap()) this.#pollingWithoutGapSinceMs = this.#options.clock.nowMs()
    this.#storeMetadata(cluster, wasLargeCluster)

    const renewsTotals = this.#startTotalsIfDue()
    if (renewsTotals) this.#reassessClusterSize(cluster)
    if (wasLargeCluster) this.#groupLister.listInBackground(cluster, this.#stopped)

    const { batch, unreadable } = this.#splitOffUnreadable(this.#schedule.planPoll(renewsTotals))
    const sampled = signal.aborted ? undefined : await this.#readOffsets(batch, signal)
    const outcome = sampled === undefined ? this.#recordOffsetsTimeout(unreadable) : this.#recordOffsetsRead(sampled, unreadable)

    this.#publishSample({ ...outcome, cluster, controllerId, renewsTotals })
    this.#startBackgroundWork(outcome.atMs, renewsTotals)
  }

  /** Resolves to the metadata and the controller's id. In a small cluster, the groups are listed at the same time. */
  #readMetadataAndGroups(signal: AbortSignal) {
    const listsGroups = !this.#isLargeCluster
    const metadata = this.#readMetadata(signal)
    const publishFirstGroups = () => this.#publishEarly({ groups: this.groups.all })
    const listing = listsGroups ? this.#groupLister.list(metadata, signal, publishFirstGroups) : undefined
    return Promise.all([
      metadata,
      this.#options.probe.controllerId(signal),
      listing?.catch(error => this.#ignoreTimeout(error, signal)),
    ])
  }

  /** Rethrows any error but the poll's timeout. If the metadata has arrived, the cluster is reachable, and the poll must not fail. */
  #ignoreTimeout(error: unknown, pollSignal: AbortSignal): undefined {
    const isTimeout = pollSignal.aborted && !this.#stopped.aborted
    if (!isTimeout) throw error
  }

  /** Resolves to undefined if the poll times out. */
  #readOffsets(batch: Batch, signal: AbortSignal): Promise<SampledBatch | undefined> {
    const { probe } = this.#options
    const offsetsMax = this.#isLargeCluster ? foregroundOffsetsMax : Number.POSITIVE_INFINITY
    return this.#offsetReader.read(batch, { probe, signal, offsetsMax }).catch(error => this.#ignoreTimeout(error, signal))
  }

  #recordOffsetsRead({ atMs, unresponsiveCoordinators }: SampledBatch, unreadable: readonly TrackedGroup[]): OffsetsOutcome {
    this.#recordReadFailure(unreadable, atMs)
    return { atMs, hasOffsets: true, groupsFailure: this.#findGroupsFailure(unresponsiveCoordinators) }
  }

  #recordOffsetsTimeout(unreadable: readonly TrackedGroup[]): OffsetsOutcome {
    const atMs = this.#options.clock.nowMs()
    // In a large cluster, the groups keep their older figures, because the UI shows how old each one is.
    this.#recordReadFailure(this.#isLargeCluster ? unreadable : this.groups.all, atMs)
    return { atMs, hasOffsets: false, groupsFailure: pollTimeoutFailure }
  }

  /** Records in the lag history of each group that its offsets could not be read. */
  #recordReadFailure(groups: readonly TrackedGroup[], atMs: number): void {
    this.#offsetReader.fail(groups, atMs)
  }

  #storeMetadata(cluster: ListedTopics, wasLargeCluster: boolean): void {
    const { asOfMs: previousMs, failure: previousFailure } = this.now.value
    // If the previous poll listed all topics, any topic that it lacked has been created since then.
    const hadAllTopics = !wasLargeCluster && previousMs !== neverPolledMs && previousFailure === null
    const newTopicsCreatedAfterMs = hadAllTopics ? previousMs : undefined
    this.offsets.setMetadata(cluster, newTopicsCreatedAfterMs)
  }

  /** Starts reading the members of groups and the timestamps of records, and in a large cluster also the background batches. */
  #startBackgroundWork(atMs: number, renewsTotals: boolean): void {
    const canReadGroups = this.#groupLister.failure === null || this.#isLargeCluster
    if (canReadGroups) this.#followUps.start(atMs, { renewsTotals, isWarmingUp: this.#schedule.isWarmingUp })
    if (this.#isLargeCluster) this.#startBackgroundBatches()
  }

  /** Why the groups may be incomplete: their listing failed, or some coordinators did not respond to it or to OffsetFetch. */
  #findGroupsFailure(unresponsiveCoordinators: readonly number[]): Failure | null {
    if (this.#groupLister.failure !== null) return this.#groupLister.failure
    const reasonsByBroker = new Map(unresponsiveCoordinators.map(brokerId => [brokerId, 'it is silent']))
    for (const [brokerId, reason] of this.#groupLister.unresponsiveBrokers) reasonsByBroker.set(brokerId, reason)
    return describeUnresponsiveCoordinators(reasonsByBroker)
  }

  #startBackgroundBatches(): void {
    if (this.#isReadingInBackground) return
    this.#isReadingInBackground = true
    void this.#readBackgroundBatches().finally(() => (this.#isReadingInBackground = false))
  }

  async #readMetadata(signal: AbortSignal): Promise<ListedTopics> {
    const { groups, topics } = this.onScreen
    groups.expire()
    topics.expire()
    const countPartitions = (name: string) =>
      this.offsets.topics.get(name)?.metadata.partitions.length ?? Number.POSITIVE_INFINITY
    const topicsToRefresh = topics.list().filter(name => topics.isOpen(name) && countPartitions(name) <= refreshedPartitionsMax)
    const cluster = await this.#options.probe.metadata(signal, { isLimited: this.#isLargeCluster, current: topicsToRefresh })
    this.#publishEarly({ cluster })
    return cluster
  }

  /** Returns whether this poll renews the totals, and if so, restarts their interval. */
  #startTotalsIfDue(): boolean {
    const nowMs = this.#options.clock.monotonicMs()
    const { failure, groupsFailure } = this.now.value
    // Polls don't start exactly on time, so the totals may be renewed up to one poll early.
    const isDue = nowMs - this.#totalsRenewedAtMs >= this.#schedule.totalsIntervalMs - pollIntervalMs
    const hasLastPollFailed = failure !== null || groupsFailure === pollTimeoutFailure
    if (!isDue && !hasLastPollFailed) return false
    this.#totalsRenewedAtMs = nowMs
    return true
  }

  /** Decides whether the cluster counts as large, and whether the samples of its groups need too much memory. */
  #reassessClusterSize(cluster: ListedTopics): void {
    this.#schedule.adaptTo(cluster)
    const numbersPerPoll = this.groups.all.reduce((sum, group) => sum + sampleOverheadNumbers + (group.committedCount ?? 0), 0)
    this.#isShortOfHistoryMemory = numbersPerPoll * liveSamplesMax > historyNumbersMax
  }

  /** In a small cluster, the offsets of a group are not requested if this poll could not list the group. */
  #splitOffUnreadable(planned: Batch): { readonly batch: Batch; readonly unreadable: readonly TrackedGroup[] } {
    const { failure, unresponsiveBrokers } = this.#groupLister
    const isUnreadable = ({ coordinatorId }: TrackedGroup) => {
      if (this.#isLargeCluster) return false
      const isCoordinatorUnresponsive = coordinatorId !== null && unresponsiveBrokers.has(coordinatorId)
      return failure !== null || isCoordinatorUnresponsive
    }
    return {
      batch: { groups: planned.groups.filter(it => !isUnreadable(it)), topics: planned.topics },
      unreadable: planned.groups.filter(isUnreadable),
    }
  }

  /** Reads what is due in the background, batch by batch. The polls publish the results. */
  async #readBackgroundBatches(): Promise<void> {
    const { probe, clock, timers } = this.#options
    while (!this.#stopped.aborted && this.now.value.failure === null) {
      const batch = this.#schedule.planBackgroundBatch()
      if (batch === undefined) return
      const startMs = clock.monotonicMs()
      const read = (signal: AbortSignal) =>
        this.#offsetReader.read(batch, { probe: probe.inBackground, signal, isBackground: true })
      const result = await this.#runUntilIdleOrStopped(backgroundTimeoutMs, read).catch(() => undefined)
      // The polls report a cluster that cannot be reached. The batch is planned again after the next poll.
      if (result === undefined) return
      await this.#notifyInSlices()
      // Pausing for half as long as the batch took leaves a third of the bandwidth and of the CPU time to the user.
      await pauseUnlessAborted(timers, (clock.monotonicMs() - startMs) / 2, this.#stopped)
    }
  }

  /** Notifies the listeners of a few groups at a time. They do work for each partition, so a whole batch would block the process. */
  async #notifyInSlices(): Promise<void> {
    const pauseIfDue = createTimeSlicer(this.#options)
    while (this.groups.unreportedGroupCount > 0 && !this.#stopped.aborted) {
      await pauseIfDue()
      this.#notifyListeners(this.now.value.asOfMs, this.now.value.lag, groupsPerSlice)
    }
  }

  #notifyListeners(atMs: number, total: Lag, sampledMax?: number): void {
    const { sampled, removed } = this.groups.takeChanges(sampledMax)
    for (const listener of this.listeners) listener(atMs, sampled, total, removed)
  }

  /** Aborts the work if almost no bytes are transferred for `timeoutMs`. A large response on a slow link may thus take longer. */
  #runUntilIdleOrStopped<T>(timeoutMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { probe, timers } = this.#options
    return runWithIdleTimeout({ timers, timeoutMs, countBytes: () => probe.transferredBytes() }, this.#stopped, work)
  }

  /** Whether a group or topic that was last sampled at this time has merely been waiting for its turn, with no gap in polling since. */
  #wasQueuedSince(sampledAtMs: number): boolean {
    if (!this.#isLargeCluster) return false
    return sampledAtMs >= this.#pollingWithoutGapSinceMs && !this.#isAfterGap()
  }

  /** Whether the last successful poll is so long ago that the sampler has not been watching, for example during sleep. */
  #isAfterGap(): boolean {
    return Math.abs(this.#options.clock.nowMs() - this.now.value.asOfMs) > certainGapMs
  }

  /** The first poll is slow with thousands of topics or groups, so their names are published as soon as they arrive. */
  #publishEarly(part: Partial<ClusterSample>): void {
    const { value } = this.now
    if (value.asOfMs === neverPolledMs && value.failure === null) this.now.set({ ...value, ...part })
  }

  #publishSample(result: PollResult): void {
    const { atMs, cluster, controllerId, groupsFailure, renewsTotals } = result
    const lastBrokerRates = this.rates.items.at(-1)?.brokers ?? []
    const { brokers: brokerRates, ...totals } = renewsTotals ? this.#computeTotals(result) : { brokers: lastBrokerRates }
    // Without new totals, those of the previous sample stay.
    this.#publish(atMs, brokerRates, {
      ...this.now.value,
      ...totals,
      asOfMs: atMs,
      failure: null,
      cluster,
      controllerId: controllerId ?? cluster.controllerId,
      groups: this.groups.all,
      groupsFailure,
    })
  }

  #computeTotals({ atMs, cluster, controllerId, groupsFailure, hasOffsets }: PollResult): Totals {
    const groups = this.groups.all
    // A user who may not describe the controller may not see any topics either, so an empty list then proves nothing.
    const mayHaveTopics = cluster.topics.size > 0 || controllerId === unknownControllerId
    const areEndOffsetsMissing = mayHaveTopics && !this.offsets.hasAnyEnd()
    // "Warming up" lasts until every topic and group has the two samples that a rate needs. Until then, the sums are incomplete.
    const isPartial = this.#schedule.isWarmingUp || !hasOffsets
    const produced = areEndOffsetsMissing || isPartial ? { total: null, brokers: [] } : this.offsets.sumRates(atMs)
    const areAllGroupsListed = groupsFailure === null
    return {
      brokers: produced.brokers,
      lag: sumClusterLag(groups, areAllGroupsListed),
      recordsInPerSecond: produced.total,
      ...(isPartial ? noConsumeRates : sumConsumeRates(groups.map(it => it.lag.now))),
      progress: this.#isLargeCluster ? describeProgress(groups, cluster.asOfMs ?? atMs) : null,
    }
  }

  #publishFailure(failure: Failure): void {
    const atMs = this.#options.clock.nowMs()
    if (!this.#isLargeCluster) this.#recordReadFailure(this.groups.all, atMs)
    const noBrokerRates: RateSample['brokers'] = []
    this.#publish(atMs, noBrokerRates, { ...this.now.value, failure, lag: unknownLag, ...noConsumeRates })
  }

  #publish(atMs: number, brokers: RateSample['brokers'], next: ClusterSample): void {
    const before = this.now.value
    if (next.asOfMs > neverPolledMs) this.#recordTotals(atMs, brokers, next)
    // The first poll has nothing to compare with, so it creates no events.
    if (before.asOfMs > neverPolledMs) this.#emitChanges(atMs, before, next)
    this.now.set(next)
  }

  #emitChanges(atMs: number, before: ClusterSample, next: ClusterSample): void {
    for (const change of diffCluster(before, next)) {
      // Brokers are listed in every poll, but the topics of a large cluster less often.
      const sinceMs = change.kind.startsWith('broker-') ? before.asOfMs : (before.progress?.topicsAsOfMs ?? before.asOfMs)
      this.events.push({ id: this.events.pushed + 1, atMs, sinceMs, ...change })
    }
  }

  /** Passes the new group samples to the listeners, and adds the cluster's totals to `rates`. */
  #recordTotals(
    atMs: number,
    brokers: RateSample['brokers'],
    { lag, recordsOutPerSecond, recordsReadPerSecond }: ClusterSample,
  ): void {
    this.#notifyListeners(atMs, lag)
    const { items } = this.rates
    const lastMs = items.at(-1)?.atMs ?? atMs
    const previousIntervalMs = lastMs - (items.at(-2)?.atMs ?? lastMs)
    // After an interruption, a sample of unknown values is inserted, or charts would draw a line across the gap.
    if (isSamplingGap(atMs - lastMs, previousIntervalMs))
      this.rates.push({ atMs: lastMs + 1, lag: unknownLag, lagTotal: null, brokers: [], ...noConsumeRates })
    this.rates.push({ atMs, lag, lagTotal: knownRecords(lag), brokers, recordsOutPerSecond, recordsReadPerSecond })
  }
}
