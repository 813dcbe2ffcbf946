// Keeps the end offsets that the sampler polls from a cluster, and derives the produce rates from their growth.
// Example: a partition's end offset rises from 100 to 160 in 2 s → 30 records/s for its topic, its leader and the cluster.
// In a large cluster, a poll covers only some topics, so each topic has its own sample time.
import type { ClusterMetadata } from '../../broker-core/client/metadata/cluster-metadata.ts'
import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import type { RateSample } from '../contract/views/cluster.ts'
import type { TopicRates } from '../contract/views/topics.ts'
import { RateWindow } from './rate-window.ts'
import { TopicOffsets } from './topics/topic-offsets.ts'
import { TopicRateLines } from './topics/topic-rate-lines.ts'

/** The end offsets of some topics, from one request to each of their leaders. */
export interface EndsResponse {
  readonly atMs: number
  readonly monotonicMs: number
  /** From `nextRequestNumber`. A response is dropped if the response to a later request has arrived first. */
  readonly requestNumber: number
  /** The offsets of each topic by partition, with NaN for those without a response. */
  readonly ends: ReadonlyMap<string, readonly number[]>
  /**
   * A long interval between two samples of a topic normally means that polling was interrupted, so the topic's rate starts over. In a large
   * cluster, the topic may only have been waiting for its turn. This returns true in that case, and the rate then continues.
   */
  readonly wasQueuedSince?: (previousSampleMs: number) => boolean
}

export interface ProduceRates {
  /** Records per second; null while unknown. */
  readonly total: number | null
  /** Without the brokers whose rate is unknown. */
  readonly brokers: RateSample['brokers']
}

const rateWindowMs = 3_000

/** The start and end offsets of all partitions, and the rates at which they grow. */
export class ClusterOffsets {
  readonly topics = new Map<string, TopicOffsets>()
  #cluster: ClusterMetadata | undefined
  #requestCount = 0
  /** The brokers that reported no partition in their last response. */
  readonly #unresponsiveBrokers = new Set<number>()
  /** Tells whether the recent polls span enough time for a rate. It gets only their times and no counters, since each topic has its own. */
  readonly #pollTimes = new RateWindow(rateWindowMs)
  /** The rate of each topic over the last minutes, for charts. */
  readonly #rateHistory = new TopicRateLines()
  /** The topics whose growth is left out of the rates because of an import. Each entry lasts for this many more samples of its topic. */
  readonly #ignoredTopics = new Map<string, { samplesLeft: number }>()

  /**
   * Adds the new topics and drops the deleted ones. `lastFullListingMs` is the time of the previous metadata, if that listed all topics.
   * It shows that a new topic was created after that time.
   */
  setMetadata(cluster: ClusterMetadata, lastFullListingMs?: number): void {
    // The client reuses its map of topics for as long as none of them changes.
    const haveTopicsChanged = cluster.topics !== this.#cluster?.topics
    this.#cluster = cluster
    if (!haveTopicsChanged) return
    for (const name of this.topics.keys()) if (!cluster.topics.has(name)) this.topics.delete(name)
    for (const [name, metadata] of cluster.topics) {
      const knownTopic = this.topics.get(name)
      // A topic that was recreated has a new id, and starts over.
      if (knownTopic?.metadata.topicId === metadata.topicId) knownTopic.metadata = metadata
      else this.topics.set(name, new TopicOffsets(metadata, lastFullListingMs))
    }
  }

  nextRequestNumber(): number {
    this.#requestCount += 1
    return this.#requestCount
  }

  /** Adds a sample to each topic of the response, and notes which brokers are unresponsive. */
  addEnds({ atMs, monotonicMs, requestNumber, ends, wasQueuedSince }: EndsResponse): void {
    const respondingBrokers = new Set<number>()
    const brokersWithMissingOffsets = new Set<number>()
    for (const [name, offsets] of ends) {
      const topic = this.topics.get(name)
      if (topic === undefined) continue
      const hasNewerSample = topic.requestNumber > requestNumber
      if (hasNewerSample) continue
      topic.requestNumber = requestNumber
      topic.sampledAtMs = monotonicMs
      const previousSampleMs = topic.asOfMs
      const wasQueued = previousSampleMs !== null && wasQueuedSince?.(previousSampleMs) === true
      topic.add({ atMs, ends: offsets, wasQueued, isGrowthIgnored: this.#takeIgnoredSample(name) })
      for (const { partition, leaderId } of topic.metadata.partitions) {
        if (topic.end(partition) === undefined) brokersWithMissingOffsets.add(leaderId)
        else respondingBrokers.add(leaderId)
      }
    }
    // A broker in both sets is added and then deleted again, so it is unresponsive only if it has reported none of its partitions.
    for (const brokerId of brokersWithMissingOffsets) this.#unresponsiveBrokers.add(brokerId)
    for (const brokerId of respondingBrokers) this.#unresponsiveBrokers.delete(brokerId)
  }

  /** Sums up the last known rate of each topic, and adds those rates to their history. Call it once per poll. */
  sumRates(atMs: number): ProduceRates {
    const noCounters: number[] = []
    this.#pollTimes.add(atMs, noCounters)
    this.#rateHistory.add(atMs, this.topics)
    if (!this.#pollTimes.hasEnoughSamples) return { total: null, brokers: [] }
    const { total, byLeader } = this.#sumPartitionRates()
    const brokers = [...byLeader]
      .filter(([brokerId]) => !this.#unresponsiveBrokers.has(brokerId))
      .map(([brokerId, recordsInPerSecond]) => ({ brokerId, recordsInPerSecond, bytesInPerSecond: null }))
    return { total, brokers }
  }

  /** Returns the records per second of the whole cluster, and of the partitions that each broker leads. */
  #sumPartitionRates(): { readonly total: number; readonly byLeader: ReadonlyMap<number, number> } {
    const brokerIds = [...(this.#cluster?.brokers.keys() ?? [])]
    const byLeader = new Map(brokerIds.map(brokerId => [brokerId, 0]))
    let total = 0
    for (const { metadata, partitionRates, rate } of this.topics.values()) {
      // Offset commits and transaction states are records too, but not application traffic.
      if (metadata.isInternal || rate === 0) continue
      for (let partition = 0; partition < partitionRates.length; partition++) {
        const perSecond = partitionRates[partition] as number
        total += perSecond
        const leaderId = metadata.partitions[partition]?.leaderId
        if (leaderId === undefined) continue
        const leaderSum = byLeader.get(leaderId)
        if (leaderSum !== undefined) byLeader.set(leaderId, leaderSum + perSecond)
      }
    }
    return { total, byLeader }
  }

  /** The rates of the last five minutes, for these topics or for all. */
  listRateLines(topics?: Iterable<string>): TopicRates {
    return this.#rateHistory.list(topics)
  }

  /**
   * Keeps these topics out of all rates until the returned function is called. An import that preserves the original offsets makes the
   * end offsets jump, which would look like a burst of records.
   */
  ignoreGrowth(topics: readonly string[]): () => void {
    const entries = topics.map(topic => ({ topic, samplesLeft: Number.POSITIVE_INFINITY }))
    for (const entry of entries) this.#ignoredTopics.set(entry.topic, entry)
    return () => {
      // Two more samples are ignored: a poll that is already running may miss the end of the import, and then the next one sees it.
      for (const entry of entries) entry.samplesLeft = 2
    }
  }

  hasAnyEnd(): boolean {
    for (const topic of this.topics.values())
      if (topic.metadata.partitions.some(it => topic.end(it.partition) !== undefined)) return true
    return false
  }

  /** Returns a partition's end offset, or undefined if the topic's last sample lacks it. */
  end({ topic, partition }: TopicPartition): number | undefined {
    return this.topics.get(topic)?.end(partition)
  }

  /** Returns an equal object that is shared by all groups and members that refer to this partition, which saves memory. */
  intern({ topic, partition }: TopicPartition): TopicPartition {
    const knownTopic = this.topics.get(topic)
    return knownTopic !== undefined && partition >= 0 && partition < knownTopic.metadata.partitions.length
      ? knownTopic.partition(partition)
      : { topic, partition }
  }

  /** Returns whether the growth in this sample of the topic is ignored, and counts the sample. */
  #takeIgnoredSample(topic: string): boolean {
    const entry = this.#ignoredTopics.get(topic)
    if (entry === undefined) return false
    entry.samplesLeft -= 1
    if (entry.samplesLeft <= 0) this.#ignoredTopics.delete(topic)
    return true
  }
}
