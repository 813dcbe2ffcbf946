// Decides which groups and topics ("items") to sample next. A small cluster is read completely in each poll. A large one
// (`budget.isLimited`) has a traffic budget, and is read in three ways:
// - Each poll reads the items on screen, and every few seconds also the groups with the highest lag (`PollSelection`).
// - At first, background batches give every item the two samples that a rate needs, regardless of the budget (`WarmUp`).
// - After that, the background batches take the items that have waited longest (`listLongestWaiting`).
// Those three list the candidates, most urgent first. This file fills a *batch*, the items that are read together, with as many as the
// budget allows. The budget has an account of bytes for each `Purpose`: 'onScreen', 'highestLag' and 'backgroundOffsets' are used here.
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import { estimateMetadataBytes } from '../topics/all-topics.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import { listLongestWaiting } from './background-selection.ts'
import {
  type Batch,
  PollBatchBuilder,
  estimateCommittedBytes,
  type GroupOrTopic,
  listOffsetsBytesPerPartition,
} from './batch-builder.ts'
import type { OnScreen } from './on-screen.ts'
import { PollSelection } from './poll-selection.ts'
import type { PollingBudget, Purpose } from './polling-budget.ts'
import type { TrackedGroups } from '../groups/tracked-groups.ts'
import { WarmUp } from './warm-up.ts'

/** A cluster whose complete poll is smaller than this is read completely each time. */
const completePollBytesMax = 500_000
/** A large cluster only counts as small again below this size, so that it does not switch back and forth. */
const smallAgainBytes = 400_000
/** A group or topic with more partitions than this is only sampled in the background, because it would delay everything on screen. */
export const foregroundOffsetsMax = 4_000

/**
 * Recomputing the cluster's totals, such as the lag of all groups, visits every item. So a larger cluster recomputes them less often: with
 * 10,000 items, every 5 s. That keeps the cost at about 1% of a CPU core.
 */
const itemsPerMs = 2
const totalsIntervalMaxMs = 12_000

/** Smaller batches would spend most of the budget on the overhead of their requests. */
const backgroundBatchBytesMin = 500_000
/** The size of a background batch until all groups and topics have the two samples that a rate needs. */
const warmUpBatchBytes = 1_500_000
/** If this many groups appear at once, for example because a broker missed the first listing, the warm-up starts again. */
const manyNewGroups = 500

export interface ScheduleSources {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly onScreen: OnScreen
  readonly budget: PollingBudget
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export class Schedule {
  readonly #sources: ScheduleSources
  readonly #pollSelection: PollSelection
  readonly #warmUp: WarmUp
  #brokerCount = 1
  #previousGroupCount = 0

  constructor(sources: ScheduleSources) {
    this.#sources = sources
    this.#pollSelection = new PollSelection(sources, foregroundOffsetsMax)
    this.#warmUp = new WarmUp(sources)
  }

  /** True until every item of a large cluster has two samples. The budget is ignored meanwhile, because the user is waiting for them. */
  get isWarmingUp(): boolean {
    return this.#warmUp.isActive
  }

  /** The time between two polls that recompute the totals. 0 in a small cluster, where every poll does that. */
  get totalsIntervalMs(): number {
    const { budget, groups, offsets } = this.#sources
    return budget.isLimited ? Math.min(totalsIntervalMaxMs, (groups.all.length + offsets.topics.size) / itemsPerMs) : 0
  }

  /** Decides whether the cluster counts as large, and sets `budget.isLimited` accordingly. Starts the warm-up if it is needed. */
  adaptTo(cluster: ClusterMetadata): void {
    const { budget, groups } = this.#sources
    this.#brokerCount = Math.max(1, cluster.brokers.size)
    const wasLimited = budget.isLimited
    budget.isLimited = this.#doesCompletePollExceed(cluster, wasLimited ? smallAgainBytes : completePollBytesMax)
    const hasManyNewGroups = groups.all.length - this.#previousGroupCount >= manyNewGroups
    this.#previousGroupCount = groups.all.length
    const needsWarmUp = !wasLimited || hasManyNewGroups
    if (!budget.isLimited) this.#warmUp.cancel()
    else if (needsWarmUp) this.#warmUp.start()
    this.#warmUp.dropFinishedItems()
  }

  /** Returns what the next poll reads. `renewsTotals` is true every few seconds, when the poll also recomputes the cluster's totals. */
  planPoll(renewsTotals: boolean): Batch {
    const { budget, groups, offsets } = this.#sources
    if (!budget.isLimited) return { groups: groups.all, topics: [...offsets.topics.keys()] }
    const batch = new PollBatchBuilder(offsets, this.#brokerCount)
    this.#addWithinBudget(batch, 'onScreen', this.#pollSelection.listDueOnScreen())
    if (renewsTotals) this.#addWithinBudget(batch, 'highestLag', this.#pollSelection.listDueLagging())
    return batch.finish()
  }

  /** Undefined if nothing is due, or if the budget is spent. */
  planBackgroundBatch(): Batch | undefined {
    const { budget, offsets } = this.#sources
    // The warm-up overdraws the budget. That debt is cancelled, so that it does not delay later batches.
    if (this.isWarmingUp) budget.forgive('backgroundOffsets')
    this.#warmUp.dropFinishedItems()
    const bytesMax = this.isWarmingUp ? warmUpBatchBytes : budget.available('backgroundOffsets')
    if (!budget.isLimited || bytesMax < backgroundBatchBytesMin) return undefined
    const batch = new PollBatchBuilder(offsets, this.#brokerCount)
    batch.addUpTo(bytesMax, this.isWarmingUp ? this.#warmUp.listDueItems() : listLongestWaiting(this.#sources))
    return batch.isEmpty ? undefined : batch.finish()
  }

  /**
   * The measured traffic of all offset requests is charged to the account 'backgroundOffsets', whatever they were sent for. This corrects
   * that for requests with another purpose: it moves their estimated `bytes` from that account to their own.
   */
  moveCharge(purpose: Purpose, bytes: number): void {
    this.#sources.budget.charge(purpose, bytes)
    this.#sources.budget.charge('backgroundOffsets', -bytes)
  }

  #doesCompletePollExceed(cluster: ClusterMetadata, bytesMax: number): boolean {
    const metadata = estimateMetadataBytes(cluster.topics)
    let bytes = metadata.bytes + metadata.partitions * listOffsetsBytesPerPartition
    for (const group of this.#sources.groups.all) {
      if (bytes > bytesMax) break
      bytes += estimateCommittedBytes(group)
    }
    return bytes > bytesMax
  }

  #addWithinBudget(batch: PollBatchBuilder, purpose: Purpose, items: readonly GroupOrTopic[]): void {
    const addedBytes = batch.addUpTo(this.#sources.budget.available(purpose), items)
    this.moveCharge(purpose, addedBytes)
  }
}
