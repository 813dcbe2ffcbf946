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
const producersIntervalMs = 300_000
const retryAfterMs = 30_000
/** The topics on screen may use this much of the budget for `shown`, and save up for a few screens. The rest is for their end offsets. */
const shownBytesPerSecond = 15_000
const shownBytesMax = 300_000
/** Smaller batches would spend the budget on framing. */
const turnBytesMin = 30_000
const turnTopicsMax = 500
/** The configs that a finding depends on get their turn this many times as often. */
const priorityWeight = 8
/** The age of a value that was never requested. It is finite, so that weights still apply. */
const unreadAgeMs = 2 ** 45

/** The sizes on the wire, request and response together. They only size the batches. */
const replicaSizeBytes = 26
const estimateConfigBytes = ({ metadata }: TopicEntry): number => 150 + 2 * metadata.name.length

interface Turn {
  /** The age of its most overdue value. */
  readonly ageMs: number
  readonly read: () => Promise<unknown>
}

/**
 * Reads the details of a large cluster's topics within the budget. Those on screen are read every few seconds. The others take turns,
 * oldest first, starting with all configs, then the sizes broker by broker, then the start offsets.
 */
export class ScheduledTopicDetails implements TopicDetails {
  readonly #sources: DetailsSources
  readonly #reader: TopicDetailsReader
  readonly #prioritized = new WeakSet<TopicEntry>()
  /** When a request last failed: for the configs, or for a broker's sizes. */
  readonly #failedAtMs = new Map<'configs' | number, number>()
  /** The time on the monotonic clock up to which the share of the topics on screen is spent. */
  #shownSpentUntilMs = Number.NEGATIVE_INFINITY
  #volumesAtMs = Number.NEGATIVE_INFINITY
  #readingVolumes: Promise<void> | undefined
  #isTakingTurns = false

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

  mayHaveTransactions(topic: TopicMetadata): boolean {
    const wasChecked = Number.isFinite(this.#reader.entries.get(topic.name)?.producersAtMs)
    return !wasChecked || this.#sources.transactional.has(topic)
  }

  asOfMs({ name, partitions }: TopicMetadata): number | undefined {
    const sampled = this.#sources.sampler.topic(name)
    const sizesAtMs = this.#reader.entries.get(name)?.sizesAtMs
    // A total with a missing partition is not shown, so its age does not count.
    const times = [
      findOldestMs(partitions.length, partition => sampled?.startAsOfMs(partition)),
      findOldestMs(partitions.length, partition => sizesAtMs?.[partition]),
    ].filter(Number.isFinite)
    return times.length === 0 ? undefined : Math.min(...times)
  }

  revision(topic: TopicMetadata): number {
    return (this.#reader.entries.get(topic.name)?.revision ?? 0) + Number(this.#sources.transactional.has(topic))
  }

  /** Reads the configs of these topics before those of others. */
  prioritize(topics: Iterable<string>): void {
    for (const entry of this.#findEntries(topics)) this.#prioritized.add(entry)
  }

  /** Follows the sampler's topics, because the start offsets are stored with them. */
  async refresh(_topics: Topics, maxAgeMs: number, withinMs: number): Promise<void> {
    const { sampler, timers } = this.#sources
    const { cluster, failure, asOfMs } = sampler.now.value
    if (failure !== null || asOfMs === 0) return
    this.#reader.setTopics(cluster.topics)
    const intervalMs = Math.max(intervalMinMs, maxAgeMs)
    const reading = Promise.all([this.#readVolumes(intervalMs), this.#readShown(intervalMs)])
    if (!this.#isTakingTurns) {
      this.#isTakingTurns = true
      void this.#takeTurns().finally(() => (this.#isTakingTurns = false))
    }
    await resultWithin(timers, withinMs, reading)
  }

  expire(): void {
    this.#volumesAtMs = Number.NEGATIVE_INFINITY
    for (const entry of this.#findEntries(this.#sources.sampler.onScreen.topics.list()))
      entry.shownAtMs = Number.NEGATIVE_INFINITY
  }

  #findEntries(topics: Iterable<string>): TopicEntry[] {
    return [...topics].flatMap(name => this.#reader.entries.get(name) ?? [])
  }

  #ageMs(atMs = Number.NEGATIVE_INFINITY): number {
    return Math.min(unreadAgeMs, Math.abs(this.#sources.clock.nowMs() - atMs))
  }

  async #readVolumes(intervalMs: number): Promise<void> {
    if (this.#readingVolumes !== undefined || this.#ageMs(this.#volumesAtMs) < intervalMs) return
    this.#volumesAtMs = this.#sources.clock.nowMs()
    this.#readingVolumes = this.#reader.readVolumes().finally(() => (this.#readingVolumes = undefined))
    await this.#readingVolumes
  }

  async #readShown(intervalMs: number): Promise<void> {
    const { clock, sampler } = this.#sources
    const reader = this.#reader
    const shown = sampler.onScreen.topics
    const isDue = ({ metadata, shownAtMs }: TopicEntry) => {
      const dueAfterMs = shown.isOpen(metadata.name) ? intervalMs : Math.max(intervalMs, listedIntervalMs)
      return this.#ageMs(shownAtMs) >= dueAfterMs
    }
    const due = this.#findEntries(shown.list())
      .filter(isDue)
      .sort((a, b) => this.#ageMs(b.shownAtMs) - this.#ageMs(a.shownAtMs))
    const savedBytes = ((clock.monotonicMs() - this.#shownSpentUntilMs) * shownBytesPerSecond) / 1_000
    const bytesMax = Math.min(shownBytesMax, savedBytes)
    const { entries, bytes } = takeUpTo(bytesMax, due, entry => {
      const sizeBytes = reader.estimateNameBytes(entry) + entry.metadata.partitions.length * replicaSizeBytes
      return this.#estimateStartBytes(entry) + sizeBytes + estimateConfigBytes(entry)
    })
    if (entries.length === 0) return
    const unspentBytes = bytesMax - bytes
    this.#shownSpentUntilMs = clock.monotonicMs() - (1_000 * unspentBytes) / shownBytesPerSecond
    for (const entry of entries) entry.shownAtMs = clock.nowMs()
    await Promise.all([
      reader.readConfigs(entries, 'shown'),
      reader.readStarts(entries, 'shown'),
      reader.readSizes(entries),
      reader.readProducers(entries.filter(entry => this.#ageMs(entry.producersAtMs) >= producersIntervalMs)),
    ])
  }

  async #takeTurns(): Promise<void> {
    const { budget, now, stopped } = this.#sources.sampler
    while (budget.isLimited && !stopped.aborted && now.value.failure === null) {
      const bytesMax = budget.available('details')
      if (bytesMax < turnBytesMin) return
      const turns = [this.#planConfigs(bytesMax), this.#planBroker(), this.#planStarts(bytesMax)]
      const [turn] = takeHighest(turns, 1, it => it?.ageMs ?? 0)
      if (turn === undefined) return
      await turn.read()
    }
  }

  #planConfigs(bytesMax: number): Turn | undefined {
    if (this.#hasJustFailed('configs')) return undefined
    // Whether an under-replicated partition still accepts records depends on its min.insync.replicas.
    const underReplicated = new Set(countReplicas(this.#sources.sampler.now.value.cluster.topics).underReplicatedTopics)
    const { entries, ageMs } = this.#takeOldest(bytesMax, estimateConfigBytes, entry => {
      const weight = this.#prioritized.has(entry) || underReplicated.has(entry.metadata) ? priorityWeight : 1
      return weight * this.#findDueAgeMs(entry.configsAtMs)
    })
    const read = async () => {
      for (const entry of entries) this.#prioritized.delete(entry)
      const hasSucceeded = await this.#reader.readConfigs(entries, 'details')
      if (!hasSucceeded) this.#failedAtMs.set('configs', this.#sources.clock.nowMs())
    }
    return { ageMs, read }
  }

  #planBroker(): Turn | undefined {
    const brokers = this.#reader.listBrokers().filter(it => !this.#hasJustFailed(it.brokerId))
    const [broker] = takeHighest(brokers, 1, it => this.#findDueAgeMs(it.atMs))
    if (broker === undefined) return undefined
    const read = async () => {
      const hasSucceeded = await this.#reader.readBroker(broker.brokerId)
      if (!hasSucceeded) this.#failedAtMs.set(broker.brokerId, this.#sources.clock.nowMs())
    }
    return { ageMs: this.#findDueAgeMs(broker.atMs), read }
  }

  /** The sampler renews the start offsets that a lag depends on, so those topics need no turn. */
  #planStarts(bytesMax: number): Turn {
    const measureAgeMs = ({ metadata, startsAtMs }: TopicEntry) => {
      const sampled = this.#sources.sampler.topic(metadata.name)
      const sampledAtMs = findOldestMs(metadata.partitions.length, partition => sampled?.startAsOfMs(partition))
      return Math.min(this.#findDueAgeMs(startsAtMs), this.#findDueAgeMs(sampledAtMs))
    }
    const { entries, ageMs } = this.#takeOldest(bytesMax, entry => this.#estimateStartBytes(entry), measureAgeMs)
    return { ageMs, read: () => this.#reader.readStarts(entries, 'details') }
  }

  #takeOldest(bytesMax: number, estimateBytes: (entry: TopicEntry) => number, measureAgeMs: (entry: TopicEntry) => number) {
    const oldest = takeHighest(this.#reader.entries.values(), turnTopicsMax, measureAgeMs)
    const { entries } = takeUpTo(bytesMax, oldest, estimateBytes)
    return { entries, ageMs: entries[0] === undefined ? 0 : measureAgeMs(entries[0]) }
  }

  /** 0 if the value is too recent for a turn. */
  #findDueAgeMs(atMs: number): number {
    const ageMs = this.#ageMs(atMs)
    return ageMs < intervalMinMs ? 0 : ageMs
  }

  #hasJustFailed(request: 'configs' | number): boolean {
    return this.#ageMs(this.#failedAtMs.get(request)) < retryAfterMs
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
