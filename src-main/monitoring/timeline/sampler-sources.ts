// Produces the timeline events of a remote cluster. The sampler, which polls metadata and offsets in the background, supplies the changes
// of leaders, ISRs, brokers and topics, and the rebalances. Configs, transactions and the controller quorum have polls of their own.
import { toSentence } from '../../contract/coverage.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import { createConfigPoll, topicsPerConfigPoll } from './config-poll.ts'
import { fromClusterChange } from './from-cluster-change.ts'
import { detectMissedElections, type ClusterSnapshot, createQuorumPoll } from './inferred-events.ts'
import { fromRebalance } from './group-events.ts'
import type { Timeline } from './timeline.ts'
import { reportSkipped, type TimelineReport } from './reported-event.ts'
import { reasonOf } from '../../base/failures.ts'
import { TransactionPoll } from './transaction-poll.ts'

const configsEveryMs = 30_000
const quorumEveryMs = 10_000
/** Topics and transactional ids are polled a few at a time. If one cycle through all of them takes longer than this, the UI says so. */
const slowCycleMs = 120_000

/** A remote cluster and its sampler. */
export interface SampledCluster {
  /** The client for background requests. */
  readonly polling: KafkaClient
  readonly sampler: ClusterSampler
}

export interface TimelineSources {
  /** Starts the polls whose interval has passed. They add their events to the timeline in the background. */
  read(): void
  /** Returns sentences that tell the user which events may be missing or late. */
  listGaps(): readonly string[]
}

/** Feeds a remote cluster's timeline with the sampler's events, and with changes to configs, transactions and the quorum. */
export function startSamplerSources(timeline: Timeline, cluster: SampledCluster, nowMs: () => number): TimelineSources {
  const { polling: client, sampler } = cluster
  const { stopped, now: latestSample } = sampler
  void followFeed(timeline, sampler.events.read(stopped), 'cluster change', fromClusterChange)
  void followFeed(timeline, sampler.rebalances.read(stopped), 'rebalance', it => [fromRebalance(it)])
  void followElections(timeline, sampler)
  const pollConfigs = createConfigPoll(client)
  const transactions = new TransactionPoll(client)
  const pollQuorum = createQuorumPoll(client)
  const polls = [
    createPoll(
      'Config changes',
      () => configsEveryMs,
      atMs => pollConfigs(latestSample.value.cluster, atMs, stopped),
    ),
    createPoll(
      'Transactions',
      () => transactions.intervalMs,
      atMs => transactions.run(atMs, stopped),
    ),
    createPoll(
      'Re-elections of the controller',
      () => quorumEveryMs,
      atMs => pollQuorum(atMs, stopped),
    ),
  ]
  return {
    read() {
      // `asOfMs` is the time of the last successful poll, and 0 before the first.
      const isClusterResponding = latestSample.value.asOfMs > 0 && latestSample.value.failure === null
      if (isClusterResponding) for (const poll of polls) poll.runIfDue(nowMs(), timeline)
    },
    listGaps() {
      const configCycleMs = Math.ceil(latestSample.value.cluster.topics.size / topicsPerConfigPoll) * configsEveryMs
      const { turnMs: transactionCycleMs } = transactions
      return [
        ...describeSlowCycle('topic’s configs are', configCycleMs),
        ...describeSlowCycle('transactional id is', transactionCycleMs),
        ...polls.flatMap(poll => poll.listGaps()),
      ]
    },
  }
}

const describeSlowCycle = (subject: string, cycleMs: number): string[] =>
  cycleMs > slowCycleMs ? [`Each ${subject} checked about every ${formatDuration(cycleMs)}.`] : []

/** Adds the sampler's events to the timeline. The sampler keeps only the newest, so a gap in their ids means that some were missed. */
async function followFeed<Item extends { readonly id: number; readonly atMs: number }>(
  timeline: Timeline,
  items: AsyncIterable<Item>,
  noun: string,
  toReports: (item: Item) => readonly TimelineReport[],
): Promise<void> {
  let lastId = 0
  for await (const item of items) {
    const missedCount = item.id - lastId - 1
    if (missedCount > 0) timeline.add(reportSkipped(plural(missedCount, noun), item.atMs))
    lastId = item.id
    timeline.add(...toReports(item))
  }
}

/** Adds the leader elections that happened between two samples and show only in the leader epochs. */
async function followElections(timeline: Timeline, { now: latestSample, stopped }: ClusterSampler): Promise<void> {
  let before: ClusterSnapshot | undefined
  for await (const sample of latestSample.read(stopped)) {
    const hasBeenPolled = sample.asOfMs !== 0
    const hasNewMetadata = hasBeenPolled && sample.cluster.topics !== before?.cluster.topics
    if (!hasNewMetadata) continue
    if (before !== undefined) for (const election of detectMissedElections(before, sample)) timeline.add(election)
    before = sample
  }
}

/** Runs the work at most once per interval, and never concurrently. `listGaps` describes a failure until a later run succeeds. */
function createPoll(subject: string, intervalMs: () => number, work: (atMs: number) => Promise<readonly TimelineReport[]>) {
  let isRunning = false
  let lastMs = Number.NEGATIVE_INFINITY
  let gaps: readonly string[] = []
  async function run(nowMs: number, timeline: Timeline): Promise<void> {
    try {
      for (const report of await work(nowMs)) timeline.add(report)
      gaps = []
    } catch (error) {
      gaps = [toSentence(`${subject} may be missing: ${reasonOf(error)}`)]
    }
    isRunning = false
  }
  return {
    listGaps: () => gaps,
    runIfDue(nowMs: number, timeline: Timeline): void {
      if (isRunning || nowMs - lastMs < intervalMs()) return
      isRunning = true
      lastMs = nowMs
      void run(nowMs, timeline)
    },
  }
}
