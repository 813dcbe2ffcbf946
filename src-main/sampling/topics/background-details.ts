// Keeps the details of all topics in a large cluster up to date, as far as the traffic budget allows. A loop plans three possible reads
// (the configs of some topics, the sizes of all replicas on one broker, and the start offsets of some topics), and runs the one whose
// values are the oldest. After connecting, nothing has been read yet, so they run in that order.
// The `sampler` polls the cluster, and owns that budget. `budget.isLimited` means that it considers the cluster large.
// The budget is divided by purpose, and these reads are charged to the purpose `topicDetails`.
import { takeHighest } from '../../base/take-highest.ts'
import {
  estimateConfigBytes,
  estimateStartOffsetBytes,
  findOldestPartitionMs,
  intervalMinMs,
  measureAgeMs,
  takeUpTo,
} from './details-planning.ts'
import { countReplicas } from './replica-counts.ts'
import { type DetailsSources, neverMs, type TopicDetailsReader, type TopicEntry } from './topic-details-reader.ts'

/** A failed read of the configs, or of one broker's sizes, is not repeated for this long. */
const retryAfterMs = 30_000
/** The loop waits until the budget allows a batch of this size, because smaller ones would waste it on protocol overhead. */
const batchBytesMin = 30_000
const batchTopicsMax = 500
/** Configs that a health check is waiting for count as this many times older, so that they are read sooner. */
const priorityWeight = 8
/** The urgency of values that are still fresh. `takeHighest` never returns an item with this score. */
const notDue = 0

interface PlannedRead {
  /** The age of its oldest value in milliseconds, multiplied by any weight, or `notDue`. */
  readonly urgency: number
  readonly read: () => Promise<unknown>
}

export class BackgroundDetails {
  readonly #sources: DetailsSources
  readonly #reader: TopicDetailsReader
  readonly #prioritizedEntries = new WeakSet<TopicEntry>()
  #configsFailedAtMs = neverMs
  readonly #sizesFailedAtMsByBroker = new Map<number, number>()
  #isRunning = false

  constructor(sources: DetailsSources, reader: TopicDetailsReader) {
    this.#sources = sources
    this.#reader = reader
  }

  /** Starts the loop, unless it is running. It ends when nothing is due or the budget is spent. */
  start(): void {
    if (this.#isRunning) return
    this.#isRunning = true
    void this.#readWhileDue().finally(() => (this.#isRunning = false))
  }

  prioritizeConfigs(entries: readonly TopicEntry[]): void {
    for (const entry of entries) this.#prioritizedEntries.add(entry)
  }

  async #readWhileDue(): Promise<void> {
    const { budget, now: latestPoll, stopped } = this.#sources.sampler
    while (budget.isLimited && !stopped.aborted && latestPoll.value.failure === null) {
      const bytesMax = budget.available('topicDetails')
      if (bytesMax < batchBytesMin) return
      const possibleReads = [this.#planConfigs(bytesMax), this.#planBrokerSizes(), this.#planStartOffsets(bytesMax)]
      const [mostUrgent] = takeHighest(possibleReads, 1, it => it?.urgency ?? notDue)
      if (mostUrgent === undefined) return
      await mostUrgent.read()
    }
  }

  #planConfigs(bytesMax: number): PlannedRead | undefined {
    if (this.#ageMs(this.#configsFailedAtMs) < retryAfterMs) return undefined
    const { topics } = this.#sources.sampler.now.value.cluster
    // Whether an under-replicated partition still accepts records depends on its min.insync.replicas.
    const underReplicatedTopics = new Set(countReplicas(topics).underReplicatedTopics)
    const measureUrgency = (entry: TopicEntry) => {
      const hasPriority = this.#prioritizedEntries.has(entry) || underReplicatedTopics.has(entry.metadata)
      return (hasPriority ? priorityWeight : 1) * this.#toUrgency(entry.configsAtMs)
    }
    const { entries, urgency } = this.#takeMostUrgent(bytesMax, estimateConfigBytes, measureUrgency)
    const read = async () => {
      for (const entry of entries) this.#prioritizedEntries.delete(entry)
      const hasSucceeded = await this.#reader.readConfigs(entries, 'topicDetails')
      if (!hasSucceeded) this.#configsFailedAtMs = this.#sources.clock.nowMs()
    }
    return { urgency, read }
  }

  #planBrokerSizes(): PlannedRead | undefined {
    const hasRecentlyFailed = (brokerId: number) =>
      this.#ageMs(this.#sizesFailedAtMsByBroker.get(brokerId) ?? neverMs) < retryAfterMs
    const brokers = this.#reader.listBrokers().filter(it => !hasRecentlyFailed(it.brokerId))
    const [broker] = takeHighest(brokers, 1, it => this.#toUrgency(it.atMs))
    if (broker === undefined) return undefined
    const read = async () => {
      const hasSucceeded = await this.#reader.readBrokerSizes(broker.brokerId)
      if (!hasSucceeded) this.#sizesFailedAtMsByBroker.set(broker.brokerId, this.#sources.clock.nowMs())
    }
    return { urgency: this.#toUrgency(broker.atMs), read }
  }

  #planStartOffsets(bytesMax: number): PlannedRead {
    // The sampler also reads start offsets, wherever a lag depends on them. The more recent of the two reads counts.
    const measureUrgency = ({ metadata, startsAtMs }: TopicEntry) => {
      const sampledTopic = this.#sources.sampler.topic(metadata.name)
      const sampledAtMs = findOldestPartitionMs(metadata.partitions.length, partition => sampledTopic?.startAsOfMs(partition))
      return Math.min(this.#toUrgency(startsAtMs), this.#toUrgency(sampledAtMs))
    }
    const estimateBytes = (entry: TopicEntry) => estimateStartOffsetBytes(entry, this.#reader)
    const { entries, urgency } = this.#takeMostUrgent(bytesMax, estimateBytes, measureUrgency)
    return { urgency, read: () => this.#reader.readStarts(entries, 'topicDetails') }
  }

  /** Returns the most urgent topics that fit into `bytesMax`, and the urgency of the first. */
  #takeMostUrgent(bytesMax: number, estimateBytes: (entry: TopicEntry) => number, measureUrgency: (entry: TopicEntry) => number) {
    const candidates = takeHighest(this.#reader.entries.values(), batchTopicsMax, measureUrgency)
    const { entries } = takeUpTo(bytesMax, candidates, estimateBytes)
    const [first] = entries
    return { entries, urgency: first === undefined ? notDue : measureUrgency(first) }
  }

  /** A value is due once it is older than the shortest refresh interval. */
  #toUrgency(readAtMs: number): number {
    const ageMs = this.#ageMs(readAtMs)
    return ageMs < intervalMinMs ? notDue : ageMs
  }

  #ageMs(atMs: number): number {
    return measureAgeMs(this.#sources.clock.nowMs(), atMs)
  }
}
