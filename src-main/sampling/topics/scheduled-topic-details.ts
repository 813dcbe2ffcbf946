// The details of a large cluster's topics: their configs, sizes and start offsets. `refresh` reads those of the topics on screen every 10
// to 20 s, within a traffic limit, and starts `BackgroundDetails`, which reads the others. The other methods return the cached values.
// The `sampler` polls the cluster. It has the list of topics, knows which of them are on screen, and stores the start offsets.
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import { BackgroundDetails } from './background-details.ts'
import { estimateAllDetailsBytes, findOldestPartitionMs, intervalMinMs, measureAgeMs, takeUpTo } from './details-planning.ts'
import { describeDeniedConfigs, findConfig, type SampledLogDirectory, type TopicDetails, type Topics } from './topic-details.ts'
import { type DetailsSources, neverMs, TopicDetailsReader, type TopicEntry } from './topic-details-reader.ts'

/** The rows of a list, including the sidebar, are read less often than a topic whose page is open. */
const listedIntervalMs = 20_000
/** How often the producers of a topic on screen are described, to learn whether it has transactions. */
const producersIntervalMs = 300_000
/** The details of the topics on screen earn this much traffic per second, and can save up to `onScreenBytesMax`. */
const onScreenBytesPerSecond = 15_000
const onScreenBytesMax = 300_000

/**
 * A token bucket for the traffic of the topics on screen. It starts full, and may be overdrawn. Instead of a balance that would have to be
 * refilled, it stores the time from which the balance has been growing.
 */
class OnScreenBudget {
  /** When the balance was zero, on the monotonic clock. While it is overdrawn, this is when it will be zero again. */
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
  /** Sends the requests, and caches the results in `entries`, one for each topic. A time in an entry is `neverMs` until the first read. */
  readonly #reader: TopicDetailsReader
  readonly #background: BackgroundDetails
  readonly #onScreenBudget = new OnScreenBudget()
  #logDirectoriesAtMs = neverMs
  #readingLogDirectories: Promise<void> | undefined

  constructor(sources: DetailsSources) {
    this.#sources = sources
    this.#reader = new TopicDetailsReader(sources)
    this.#background = new BackgroundDetails(sources, this.#reader)
  }

  /** Describes the details that could not be read, for the user. */
  get missing(): readonly string[] {
    const { failures, denied } = this.#reader
    const failedRequests = [...failures].map(([what, reason]) => `${what} (${reason})`)
    return [...failedRequests, ...describeDeniedConfigs([...denied])]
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

  /** Whether the topic has had transactional producers. Also true until its producers have been checked. */
  mayHaveTransactions(topic: TopicMetadata): boolean {
    const producersAtMs = this.#reader.entries.get(topic.name)?.producersAtMs ?? neverMs
    const wasChecked = producersAtMs !== neverMs
    return !wasChecked || this.#sources.transactional.has(topic)
  }

  /** Returns when the oldest of the topic's start offsets and sizes was read. */
  asOfMs({ name, partitions }: TopicMetadata): number | undefined {
    const sampledTopic = this.#sources.sampler.topic(name)
    const sizesAtMs = this.#reader.entries.get(name)?.sizesAtMs
    const oldestStartMs = findOldestPartitionMs(partitions.length, partition => sampledTopic?.startAsOfMs(partition))
    const oldestSizeMs = findOldestPartitionMs(partitions.length, partition => sizesAtMs?.[partition])
    // A time is not finite if some partition has never been read. The UI shows no such total for the topic, so its age does not count.
    const times = [oldestStartMs, oldestSizeMs].filter(Number.isFinite)
    return times.length === 0 ? undefined : Math.min(...times)
  }

  /** Returns a number that changes whenever a detail of the topic may have changed. */
  revision(topic: TopicMetadata): number {
    const entryRevision = this.#reader.entries.get(topic.name)?.revision ?? 0
    // Finding transactions in the topic counts as one more change.
    return entryRevision + (this.#sources.transactional.has(topic) ? 1 : 0)
  }

  /** Reads the configs of these topics before those of others. */
  prioritize(topics: Iterable<string>): void {
    this.#background.prioritizeConfigs(this.#findEntries(topics))
  }

  /**
   * Reads the details that are older than `maxAgeMs`, and waits for them at most `withinMs`. `_topics` is part of the interface,
   * but this class uses the sampler's topics instead.
   */
  async refresh(_topics: Topics, maxAgeMs: number, withinMs: number): Promise<void> {
    const { sampler, timers } = this.#sources
    const { cluster, failure, asOfMs } = sampler.now.value
    const hasBeenPolled = asOfMs !== 0
    if (failure !== null || !hasBeenPolled) return
    this.#reader.setTopics(cluster.topics)
    const intervalMs = Math.max(intervalMinMs, maxAgeMs)
    const reading = Promise.all([this.#readLogDirectories(intervalMs), this.#readOnScreen(intervalMs)])
    this.#background.start()
    await resultWithin(timers, withinMs, reading)
  }

  /** Makes the next refresh read the log directories and the topics on screen again. */
  expire(): void {
    this.#logDirectoriesAtMs = neverMs
    for (const entry of this.#findEntries(this.#sources.sampler.onScreen.topics.list())) entry.readForScreenAtMs = neverMs
  }

  #findEntries(topics: Iterable<string>): TopicEntry[] {
    return [...topics].flatMap(name => this.#reader.entries.get(name) ?? [])
  }

  #ageMs(atMs: number): number {
    return measureAgeMs(this.#sources.clock.nowMs(), atMs)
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

  /** Reads the details of as many due topics as the traffic budget allows. */
  async #readOnScreen(intervalMs: number): Promise<void> {
    const { clock } = this.#sources
    const reader = this.#reader
    const dueEntries = this.#listDueOnScreen(intervalMs)
    const balance = this.#onScreenBudget.findBalance(clock.monotonicMs())
    const { entries, bytes } = takeUpTo(balance, dueEntries, entry => estimateAllDetailsBytes(entry, reader))
    if (entries.length === 0) return
    this.#onScreenBudget.setBalance(balance - bytes, clock.monotonicMs())
    for (const entry of entries) entry.readForScreenAtMs = clock.nowMs()
    // `onScreen` marks this traffic, so that it is not charged to the budget of the background reads.
    await Promise.all([
      reader.readConfigs(entries, 'onScreen'),
      reader.readStarts(entries, 'onScreen'),
      reader.readSizes(entries),
      reader.readProducers(entries.filter(entry => this.#ageMs(entry.producersAtMs) >= producersIntervalMs)),
    ])
  }
}
