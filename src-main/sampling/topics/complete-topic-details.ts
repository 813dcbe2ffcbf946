// The details of a small cluster's topics: their start offsets, sizes and configs. `refresh` reads them for all topics at once, and the
// other methods return the cached values.
import { describeLogDirectories, type DescribedLogDir } from '../../../broker-core/client/admin/log-directories.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { reasonOf } from '../../base/failures.ts'
import { resultWithin, type Time } from '../../base/scheduling/time.ts'
import {
  describeDeniedConfigs,
  fetchConfigs,
  findConfig,
  type SampledLogDirectory,
  sumDirectory,
  type TopicConfigs,
  type TopicDetails,
  type Topics,
} from './topic-details.ts'
import type { TransactionalTopics } from './transactional-topics.ts'

/** Values are cached for at least 19 times as long as their requests took, so that requests are running at most 5% of the time. */
const pauseFactor = 19
const requestTimeoutMs = 5_000

export interface CompleteDetailsSources extends Time {
  readonly client: KafkaClient
  /** Finds out which topics have been written to with transactions. */
  readonly transactional: TransactionalTopics
  /** False if the connection is a log directory opened from disk, which has no topic configs. */
  readonly hasConfigs: boolean
}

/** Numbers by topic name and partition. All are looked up after each poll, which would be slower with keys such as `orders-3`. */
type ByPartition = Map<string, number[]>

export class CompleteTopicDetails implements TopicDetails {
  /** Describes the details that could not be read, each with the reason. */
  missing: readonly string[] = []
  readonly #sources: CompleteDetailsSources
  #starts: ByPartition = new Map()
  #sizesByBroker = new Map<number, ByPartition>()
  #configs = new Map<string, TopicConfigs>()
  #directories: readonly SampledLogDirectory[] | undefined
  #responseCount = 0
  #lastDurationMs = 0
  #refreshedAtMs = Number.NEGATIVE_INFINITY
  #running: Promise<void> | undefined

  constructor(sources: CompleteDetailsSources) {
    this.#sources = sources
  }

  startOffset(topic: string, partition: number): number | undefined {
    return this.#starts.get(topic)?.[partition]
  }

  sizeBytes(topic: string, partition: number, leaderId: number): number | undefined {
    return this.#sizesByBroker.get(leaderId)?.get(topic)?.[partition]
  }

  config(topic: string, name: string): string | null | undefined {
    return findConfig(this.#configs.get(topic), name)
  }

  directories(): readonly SampledLogDirectory[] | undefined {
    return this.#directories
  }

  mayHaveTransactions(topic: TopicMetadata): boolean {
    return this.#sources.transactional.has(topic)
  }

  /** Returns no time, because all values are recent, so the UI need not show their age. */
  asOfMs(): undefined {
    return undefined
  }

  /** Returns a number that changes with every response, and when the topic turns out to be transactional. */
  revision(topic: TopicMetadata): number {
    return this.#responseCount + Number(this.mayHaveTransactions(topic))
  }

  /** Reads all details again if they are older than `maxAgeMs`, or if a topic is new. Waits for the result for at most `withinMs`. */
  async refresh(topics: Topics, maxAgeMs: number, withinMs: number): Promise<void> {
    const { clock, timers } = this.#sources
    const hasNewTopic = [...topics.keys()].some(name => !this.#configs.has(name))
    const cacheForMs = Math.max(maxAgeMs, this.#lastDurationMs * pauseFactor)
    const isFresh = clock.nowMs() - this.#refreshedAtMs <= cacheForMs
    if (isFresh && !hasNewTopic) return
    this.#running ??= this.#readAllDetails([...topics.values()]).finally(() => (this.#running = undefined))
    await resultWithin(timers, withinMs, this.#running)
  }

  /** Makes the next `refresh` read the details again. */
  expire(): void {
    this.#refreshedAtMs = Number.NEGATIVE_INFINITY
  }

  async #readAllDetails(topics: readonly TopicMetadata[]): Promise<void> {
    const { client, clock, transactional, hasConfigs } = this.#sources
    const startMs = clock.monotonicMs()
    const problems: string[] = []
    // Checks which topics have transactions. This is not awaited, so that an unresponsive leader does not delay the other details.
    void transactional.poll(client, topics)
    /** Runs one request. A failure is added to `problems`, so that the other details are still shown. */
    const readDetail = async (what: string, action: () => Promise<void>) => {
      await action().catch((error: unknown) => problems.push(`${what} (${reasonOf(error)})`))
      this.#responseCount += 1
    }
    await Promise.all([
      readDetail('start offsets', async () => {
        this.#starts = await fetchStarts(client, topics)
      }),
      readDetail('sizes', async () => {
        const directories = await describeLogDirectories(client, { timeoutMs: requestTimeoutMs })
        this.#directories = directories.map(sumDirectory)
        this.#sizesByBroker = indexSizes(directories)
      }),
      readDetail('configurations', async () => {
        if (!hasConfigs) return
        this.#configs = await fetchConfigs(client, topics)
        const deniedTopics = [...this.#configs].filter(([, configs]) => configs.isDenied).map(([name]) => name)
        problems.push(...describeDeniedConfigs(deniedTopics))
      }),
    ])
    this.missing = problems
    this.#lastDurationMs = clock.monotonicMs() - startMs
    this.#refreshedAtMs = clock.nowMs()
  }
}

function setValue(numbers: ByPartition, { topic, partition }: TopicPartition, value: number): void {
  const topicValues = numbers.get(topic) ?? []
  topicValues[partition] = value
  numbers.set(topic, topicValues)
}

async function fetchStarts(client: KafkaClient, topics: readonly TopicMetadata[]): Promise<ByPartition> {
  const queries = topics.flatMap(topic =>
    topic.partitions
      .filter(it => it.leaderId >= 0)
      .map(it => ({ topic: topic.name, partition: it.partition, at: 'earliest' as const })),
  )
  if (queries.length === 0) return new Map()
  const results = await listOffsets(client, queries, { timeoutMs: requestTimeoutMs })
  const starts: ByPartition = new Map()
  for (const result of results) if (result.error === 'NONE') setValue(starts, result, result.offset)
  return starts
}

function indexSizes(directories: readonly DescribedLogDir[]): Map<number, ByPartition> {
  const sizes = new Map<number, ByPartition>()
  for (const { brokerId, replicas } of directories) {
    const brokerSizes = sizes.get(brokerId) ?? new Map<string, number[]>()
    sizes.set(brokerId, brokerSizes)
    for (const replica of replicas) if (!replica.isFuture) setValue(brokerSizes, replica, replica.sizeBytes)
  }
  return sizes
}
