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
  /** Whether the sampler has been serving others since a sample at this time. */
  readonly wasQueuedSince?: (asOfMs: number) => boolean
}

export interface ProduceRates {
  /** Records per second; null while unknown. */
  readonly total: number | null
  /** Without the brokers whose rate is unknown. */
  readonly brokers: RateSample['brokers']
}

/** The start and end offsets of all partitions, and the rates at which they grow. */
export class ClusterOffsets {
  readonly topics = new Map<string, TopicOffsets>()
  #cluster: ClusterMetadata | undefined
  #requestCount = 0
  /** The brokers that reported no partition in their last response. */
  readonly #silentBrokers = new Set<number>()
  /** Counts nothing: it only tells whether the polls span enough time for a rate. */
  readonly #polls = new RateWindow(3_000)
  readonly #lines = new TopicRateLines()
  /** The topics whose growth is ignored. Each entry lasts for the given number of further samples of its topic. */
  readonly #ignored = new Map<string, { samplesLeft: number }>()

  /** `previousMs` is the time of the previous metadata, if that listed all topics. */
  setMetadata(cluster: ClusterMetadata, previousMs?: number): void {
    const isChanged = cluster.topics !== this.#cluster?.topics
    this.#cluster = cluster
    if (!isChanged) return
    for (const name of this.topics.keys()) if (!cluster.topics.has(name)) this.topics.delete(name)
    for (const [name, metadata] of cluster.topics) {
      const known = this.topics.get(name)
      if (known?.metadata.topicId === metadata.topicId) known.metadata = metadata
      else this.topics.set(name, new TopicOffsets(metadata, previousMs))
    }
  }

  nextRequestNumber(): number {
    this.#requestCount += 1
    return this.#requestCount
  }

  addEnds({ atMs, monotonicMs, requestNumber, ends, wasQueuedSince }: EndsResponse): void {
    const responding = new Set<number>()
    const missing = new Set<number>()
    for (const [name, offsets] of ends) {
      const topic = this.topics.get(name)
      if (topic === undefined || topic.requestNumber > requestNumber) continue
      topic.requestNumber = requestNumber
      topic.sampledAtMs = monotonicMs
      const wasQueued = topic.asOfMs !== null && wasQueuedSince?.(topic.asOfMs) === true
      topic.add({ atMs, ends: offsets, wasQueued, isGrowthIgnored: this.#isGrowthIgnored(name) })
      for (const { partition, leaderId } of topic.metadata.partitions) {
        if (topic.end(partition) === undefined) missing.add(leaderId)
        else responding.add(leaderId)
      }
    }
    for (const brokerId of missing) this.#silentBrokers.add(brokerId)
    for (const brokerId of responding) this.#silentBrokers.delete(brokerId)
  }

  /** Sums up the last known rate of each topic. Call it once per poll. */
  sumRates(atMs: number): ProduceRates {
    this.#polls.add(atMs, [0])
    this.#lines.add(atMs, this.topics)
    if (this.#polls.perSecond(0) === null) return { total: null, brokers: [] }
    const byBroker = new Map([...(this.#cluster?.brokers.keys() ?? [])].map(brokerId => [brokerId, 0]))
    let total = 0
    for (const { metadata, partitionRates, rate } of this.topics.values()) {
      // Offset commits and transaction states are records too, but not application traffic.
      if (metadata.isInternal || rate === 0) continue
      for (let partition = 0; partition < partitionRates.length; partition++) {
        const perSecond = partitionRates[partition] as number
        const leaderId = metadata.partitions[partition]?.leaderId ?? -1
        const sum = byBroker.get(leaderId)
        if (sum !== undefined) byBroker.set(leaderId, sum + perSecond)
        total += perSecond
      }
    }
    const responding = [...byBroker].filter(([brokerId]) => !this.#silentBrokers.has(brokerId))
    return {
      total,
      brokers: responding.map(([brokerId, recordsInPerSecond]) => ({ brokerId, recordsInPerSecond, bytesInPerSecond: null })),
    }
  }

  /** The rates of the last five minutes, for these topics or for all. */
  listRateLines(topics?: Iterable<string>): TopicRates {
    return this.#lines.list(topics)
  }

  /** Keeps these topics out of all rates until the returned function is called: an imported slice jumps to the offsets of its source. */
  ignoreGrowth(topics: readonly string[]): () => void {
    const entries = topics.map(topic => ({ topic, samplesLeft: Number.POSITIVE_INFINITY }))
    for (const entry of entries) this.#ignored.set(entry.topic, entry)
    return () => {
      // A poll that is already running may not see the last offsets, so the one after it is skipped too.
      for (const entry of entries) entry.samplesLeft = 2
    }
  }

  hasAnyEnd(): boolean {
    for (const topic of this.topics.values())
      if (topic.metadata.partitions.some(it => topic.end(it.partition) !== undefined)) return true
    return false
  }

  /** Undefined unless the topic's last sample has it. */
  end({ topic, partition }: TopicPartition): number | undefined {
    return this.topics.get(topic)?.end(partition)
  }

  /** Returns the one object that all groups and members use for this partition. */
  share({ topic, partition }: TopicPartition): TopicPartition {
    const known = this.topics.get(topic)
    return known !== undefined && partition >= 0 && partition < known.metadata.partitions.length
      ? known.partition(partition)
      : { topic, partition }
  }

  #isGrowthIgnored(topic: string): boolean {
    const entry = this.#ignored.get(topic)
    if (entry === undefined) return false
    entry.samplesLeft -= 1
    if (entry.samplesLeft <= 0) this.#ignored.delete(topic)
    return true
  }
}
