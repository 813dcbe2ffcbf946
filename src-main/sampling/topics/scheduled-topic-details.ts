// Reads the details of a large cluster's topics (configs, sizes and start offsets) within the traffic budget. The topics on screen
// are read every 10 to 20 s. For the others, a background loop repeatedly reads whatever is the most outdated: the configs of some
// topics, the sizes of all replicas on one broker, or the start offsets of some topics. After connecting, it reads them in that order.
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import { countReplicas } from './replica-counts.ts'
import { listedOffsetBytes } from '../polling/schedule.ts'
import { describeDeniedConfigs, findConfig, type SampledLogDirectory, type TopicDetails, type Topics } from './topic-details.ts'
import { type DetailsSources, TopicDetailsReader, type TopicEntry } from './topic-details-reader.ts'

/** Nothing is requested more often, whatever the budget allows. */
const intervalMinMs = 10_000
/** The rows of a list, including the sidebar, are read less often than a topic whose page is open. */
const listedIntervalMs = 20_000
/** How often the producers of a topic on screen are described, to learn whether it has transactions. */
const producersIntervalMs = 300_000
const retryAfterMs = 30_000
/** The details of the topics on screen earn this much traffic per second, and can save up to `onScreenBytesMax`. */
const onScreenBytesPerSecond = 15_000
const onScreenBytesMax = 300_000
/** Smaller batches would spend the budget on framing. */
const backgroundBytesMin = 30_000
const backgroundTopicsMax = 500
/** The age of a topic's configs is multiplied by this if a finding (a diagnosed problem) depends on them. */
const priorityWeight = 8
/** The age of a value that was never requested. It is finite, so that weights still apply. */
const unreadAgeMs = 2 ** 45

/** The sizes on the wire, request and response together. They only size the batches. */
const replicaSizeBytes = 26
const configsBytesWithoutName = 150
const estimateConfigBytes = ({ metadata }: TopicEntry): number => configsBytesWithoutName + 2 * metadata.name.length

interface BackgroundRead {
  /** The age of its most overdue value, or 0 if nothing is due. */
  readonly ageMs: number
  readonly read: () => Promise<unknown>
}

/** A token bucket for the traffic of the topics on screen. It starts full, and may be overdrawn. */
class OnScreenBudget {
  /** When the balance was zero, on the monotonic clock. This is in the future while it is overdrawn. */
  #emptyAtMs = Number.NEGATIVE_INFINITY

  findBalance(nowMs: number): number {
    return Math.min(onScreenBytesMax, ((nowMs - this.#emptyAtMs) * onScreenBytesPerSecond) / 1_000)
  }

  setBalance(bytes: number, nowMs: number): void {
    this.#emptyAtMs = nowMs - (1_000 * bytes) / onScreenBytesPerSecond
  }
}

export class ScheduledTopicDetails implements TopicDetails {
  readonly #sources: DetailsSources
  readonly #reader: TopicDetailsReader
  readonly #prioritizedEntries = new WeakSet<TopicEntry>()
  /** When a request last failed: for the configs, or for a broker's sizes. */
  readonly #failedAtMs = new Map<'configs' | number, number>()
  readonly #onScreenBudget = new OnScreenBudget()
  #logDirectoriesAtMs = Number.NEGATIVE_INFINITY
  #readingLogDirectories: Promise<void> | undefined
  #isReadingInBackground = false

  constructor(sources: DetailsSources) {
    this.#sources = sources
    this.#reader = new TopicDetailsReader(sources)
  }

  get missing(): readonly string[] {
    const { failures, denied } = this.#reader
    return [...[...failures].map(([what, reason]) => `${what} (${reason})`), ...describeDeniedConfigs([...denied])]
  }

  startOffset(topic: string, partition: number): number | undefined {
    return this.#sources.sampler.topic(topic)?.start(partition)
  }

  sizeBytes(topic: string, partition: number): number | undefined {
    return this.#reader.entries.get(topic)?.sizes[partition]
  }

  config(topic: string, name: string): string | null | undefined {
    return findConfig(this.#reader.entries.get(topic)?.configs, name)
  }

  directories(): readonly SampledLogDirectory[] | undefined {
    return this.#reader.listDirectories()
  }

  /** Also true until the topic's producers have been checked. */
  mayHaveTransactions(topic: TopicMetadata): boolean {
    const wasChecked = Number.isFinite(this.#reader.entries.get(topic.name)?.producersAtMs)
    return !wasChecked || this.#sources.transactional.has(topic)
  }

  /** Returns when the oldest of the topic's start offsets and sizes was read. */
  asOfMs({ name, partitions }: TopicMetadata): number | undefined {
    const sampledTopic = this.#sources.sampler.topic(name)
    const sizesAtMs = this.#reader.entries.get(name)?.sizesAtMs
    // A total with a missing partition is not shown, so its age does not count.
    const times = [
      findOldestMs(partitions.length, partition => sampledTopic?.startAsOfMs(partition)),
      findOldestMs(partitions.length, partition => sizesAtMs?.[partition]),
    ].filter(Number.isFinite)
    return times.length === 0 ? undefined : Math.min(...times)
  }

  /** Returns a number that changes whenever a detail of the topic may have changed. */
  revision(topic: TopicMetadata): number {
    return (this.#reader.entries.get(topic.name)?.revision ?? 0) + Number(this.#sources.transactional.has(topic))
  }

  /** Reads the configs of these topics before those of others. */
  prioritize(topics: Iterable<string>): void {
    for (const entry of this.#findEntries(topics)) this.#prioritizedEntries.add(entry)
  }

  /** Uses the sampler's topics instead of the given ones, because the start offsets are stored with those. */
  async refresh(_topics: Topics, maxAgeMs: number, withinMs: number): Promise<void> {
    const { sampler, timers } = this.#sources
    const { cluster, failure, asOfMs } = sampler.now.value
    const hasBeenPolled = asOfMs !== 0
    if (failure !== null || !hasBeenPolled) return
    this.#reader.setTopics(cluster.topics)
    const intervalMs = Math.max(intervalMinMs, maxAgeMs)
    const reading = Promise.all([this.#readLogDirectories(intervalMs), this.#readOnScreen(intervalMs)])
    if (!this.#isReadingInBackground) {
      this.#isReadingInBackground = true
      void this.#readInBackground().finally(() => (this.#isReadingInBackground = false))
    }
    await resultWithin(timers, withinMs, reading)
  }

  /** Makes the next refresh read the log directories and the topics on screen again. */
  expire(): void {
    this.#logDirectoriesAtMs = Number.NEGATIVE_INFINITY
    for (const entry of this.#findEntries(this.#sources.sampler.onScreen.topics.list()))
      entry.readForScreenAtMs = Number.NEGATIVE_INFINITY
  }

  #findEntries(topics: Iterable<string>): TopicEntry[] {
    return [...topics].flatMap(name => this.#reader.entries.get(name) ?? [])
  }

  #ageMs(atMs = Number.NEGATIVE_INFINITY): number {
    return Math.min(unreadAgeMs, Math.abs(this.#sources.clock.nowMs() - atMs))
  }

  async #readLogDirectories(intervalMs: number): Promise<void> {
    if (this.#readingLogDirectories !== undefined || this.#ageMs(this.#logDirectoriesAtMs) < intervalMs) return
    this.#logDirectoriesAtMs = this.#sources.clock.nowMs()
    this.#readingLogDirectories = this.#reader.readLogDirectories().finally(() => (this.#readingLogDirectories = undefined))
    await this.#readingLogDirectories
  }

  /** Returns the topics on screen whose details are due, most outdated first. */
  #listDueOnScreen(intervalMs: number): TopicEntry[] {
    const topicsOnScreen = this.#sources.sampler.onScreen.topics
    const isDue = ({ metadata, readForScreenAtMs }: TopicEntry) => {
      const dueAfterMs = topicsOnScreen.isOpen(metadata.name) ? intervalMs : Math.max(intervalMs, listedIntervalMs)
      return this.#ageMs(readForScreenAtMs) >= dueAfterMs
    }
    return this.#findEntries(topicsOnScreen.list())
      .filter(isDue)
      .sort((a, b) => this.#ageMs(b.readForScreenAtMs) - this.#ageMs(a.readForScreenAtMs))
  }

  async #readOnScreen(intervalMs: number): Promise<void> {
    const { clock } = this.#sources
    const reader = this.#reader
    const dueEntries = this.#listDueOnScreen(intervalMs)
    const balance = this.#onScreenBudget.findBalance(clock.monotonicMs())
    const { entries, bytes } = takeUpTo(balance, dueEntries, entry => this.#estimateAllDetailsBytes(entry))
    if (entries.length === 0) return
    this.#onScreenBudget.setBalance(balance - bytes, clock.monotonicMs())
    for (const entry of entries) entry.readForScreenAtMs = clock.nowMs()
    await Promise.all([
      reader.readConfigs(entries, 'shown'),
      reader.readStarts(entries, 'shown'),
      reader.readSizes(entries),
      reader.readProducers(entries.filter(entry => this.#ageMs(entry.producersAtMs) >= producersIntervalMs)),
    ])
  }

  async #readInBackground(): Promise<void> {
    const { budget, now, stopped } = this.#sources.sampler
    while (budget.isLimited && !stopped.aborted && now.value.failure === null) {
      const bytesMax = budget.available('details')
      if (bytesMax < backgroundBytesMin) return
      const possibleReads = [this.#planConfigs(bytesMax), this.#planBrokerSizes(), this.#planStarts(bytesMax)]
      // `takeHighest` leaves out the reads with an age of 0.
      const [mostOverdue] = takeHighest(possibleReads, 1, it => it?.ageMs ?? 0)
      if (mostOverdue === undefined) return
      await mostOverdue.read()
    }
  }

  #planConfigs(bytesMax: number): BackgroundRead | undefined {
    if (this.#hasRecentlyFailed('configs')) return undefined
    // Whether an under-replicated partition still accepts records depends on its min.insync.replicas.
    const underReplicatedTopics = new Set(countReplicas(this.#sources.sampler.now.value.cluster.topics).underReplicatedTopics)
    const { entries, ageMs } = this.#takeOldest(bytesMax, estimateConfigBytes, entry => {
      const weight = this.#prioritizedEntries.has(entry) || underReplicatedTopics.has(entry.metadata) ? priorityWeight : 1
      return weight * this.#findDueAgeMs(entry.configsAtMs)
    })
    const read = async () => {
      for (const entry of entries) this.#prioritizedEntries.delete(entry)
      const hasSucceeded = await this.#reader.readConfigs(entries, 'details')
      if (!hasSucceeded) this.#failedAtMs.set('configs', this.#sources.clock.nowMs())
    }
    return { ageMs, read }
  }

  #planBrokerSizes(): BackgroundRead | undefined {
    const brokers = this.#reader.listBrokers().filter(it => !this.#hasRecentlyFailed(it.brokerId))
    const [broker] = takeHighest(brokers, 1, it => this.#findDueAgeMs(it.atMs))
    if (broker === undefined) return undefined
    const read = async () => {
      const hasSucceeded = await this.#reader.readBrokerSizes(broker.brokerId)
      if (!hasSucceeded) this.#failedAtMs.set(broker.brokerId, this.#sources.clock.nowMs())
    }
    return { ageMs: this.#findDueAgeMs(broker.atMs), read }
  }

  /** The sampler renews the start offsets that a lag depends on, so those topics need no background read. */
  #planStarts(bytesMax: number): BackgroundRead {
    const measureAgeMs = ({ metadata, startsAtMs }: TopicEntry) => {
      const sampledTopic = this.#sources.sampler.topic(metadata.name)
      const sampledAtMs = findOldestMs(metadata.partitions.length, partition => sampledTopic?.startAsOfMs(partition))
      return Math.min(this.#findDueAgeMs(startsAtMs), this.#findDueAgeMs(sampledAtMs))
    }
    const { entries, ageMs } = this.#takeOldest(bytesMax, entry => this.#estimateStartBytes(entry), measureAgeMs)
    return { ageMs, read: () => this.#reader.readStarts(entries, 'details') }
  }

  /** Returns the most outdated entries that fit into `bytesMax`, and the age of the first. */
  #takeOldest(bytesMax: number, estimateBytes: (entry: TopicEntry) => number, measureAgeMs: (entry: TopicEntry) => number) {
    const oldestEntries = takeHighest(this.#reader.entries.values(), backgroundTopicsMax, measureAgeMs)
    const { entries } = takeUpTo(bytesMax, oldestEntries, estimateBytes)
    return { entries, ageMs: entries[0] === undefined ? 0 : measureAgeMs(entries[0]) }
  }

  /** 0 if the value is too recent to be read again. */
  #findDueAgeMs(atMs: number): number {
    const ageMs = this.#ageMs(atMs)
    return ageMs < intervalMinMs ? 0 : ageMs
  }

  #hasRecentlyFailed(request: 'configs' | number): boolean {
    return this.#ageMs(this.#failedAtMs.get(request)) < retryAfterMs
  }

  #estimateAllDetailsBytes(entry: TopicEntry): number {
    const sizeBytes = this.#reader.estimateNameBytes(entry) + entry.metadata.partitions.length * replicaSizeBytes
    return this.#estimateStartBytes(entry) + sizeBytes + estimateConfigBytes(entry)
  }

  #estimateStartBytes(entry: TopicEntry): number {
    return this.#reader.estimateNameBytes(entry) + entry.metadata.partitions.length * listedOffsetBytes
  }
}

/** Returns -Infinity if a partition has no time. */
function findOldestMs(partitionCount: number, findAtMs: (partition: number) => number | undefined): number {
  let oldestMs = Number.POSITIVE_INFINITY
  for (let partition = 0; partition < partitionCount; partition++)
    oldestMs = Math.min(oldestMs, findAtMs(partition) ?? Number.NEGATIVE_INFINITY)
  return oldestMs
}

/** Takes entries until their traffic reaches `bytesMax`. The last one may exceed it. */
function takeUpTo(bytesMax: number, candidates: readonly TopicEntry[], estimateBytes: (entry: TopicEntry) => number) {
  const entries: TopicEntry[] = []
  let bytes = 0
  for (const entry of candidates) {
    if (bytes >= bytesMax) break
    entries.push(entry)
    bytes += estimateBytes(entry)
  }
  return { entries, bytes }
}
