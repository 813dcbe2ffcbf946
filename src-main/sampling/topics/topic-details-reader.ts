// Sends the requests for the details of a large cluster's topics (configs, sizes, start offsets and producers), and stores the
// results. `ScheduledTopicDetails` and `BackgroundDetails` decide what to read when.
// The details are read at two rates: often for the few topics that the user has on screen, and slowly in the background for the others.
import { describeLogDirectories, type DescribedLogDir } from '../../../broker-core/client/admin/log-directories.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { reasonOf } from '../../base/failures.ts'
import { withSend } from '../../base/with-send.ts'
import type { ClusterSampler } from '../cluster-sampler.ts'
import type { CompleteDetailsSources } from './complete-topic-details.ts'
import { listOffsetsBytesPerPartition } from '../polling/batch-builder.ts'
import { fetchConfigs, type SampledLogDirectory, sumDirectory, type TopicConfigs, type Topics } from './topic-details.ts'

const requestTimeoutMs = 5_000
/** The sizes of all replicas of a broker may take this long to cross a slow link. */
const brokerTimeoutMs = 120_000
/** What a topic's entry in a request or response needs besides its name. */
const topicFramingBytes = 4
/** The time of a value that has not been read yet. */
export const neverMs = Number.NEGATIVE_INFINITY

export interface DetailsSources extends CompleteDetailsSources {
  readonly sampler: ClusterSampler
}

/**
 * The app limits its own traffic by charging the bytes of each request to the budget of a purpose: 'onScreen' for the topics on screen,
 * and 'topicDetails' for those that are read in the background.
 */
type Purpose = 'onScreen' | 'topicDetails'

/** What is known about a topic of a large cluster. Its log start offsets are kept by the `ClusterSampler`, which polls all offsets. */
export class TopicEntry {
  metadata: TopicMetadata
  /** Increases whenever one of the details has been read. */
  revision = 0
  configs: TopicConfigs | undefined
  /** The size in bytes of each partition's leader replica, and when it was read. The index is the partition's number. */
  readonly sizes: number[] = []
  readonly sizesAtMs: number[] = []
  /** When the configs, start offsets and producers were last requested, even if the response had an error for this topic. */
  configsAtMs = neverMs
  startsAtMs = neverMs
  producersAtMs = neverMs
  /** When all details were last requested together, which happens while the topic is on screen. */
  readForScreenAtMs = neverMs

  constructor(metadata: TopicMetadata) {
    this.metadata = metadata
  }
}

/** The read methods never reject. Those that resolve to a boolean tell whether their request has succeeded. */
export class TopicDetailsReader {
  readonly entries = new Map<string, TopicEntry>()
  /** The reason why the last request for the sizes or configurations failed. */
  readonly failures = new Map<'sizes' | 'configurations', string>()
  /** The topics whose configs the user may not describe. */
  readonly denied = new Set<string>()
  readonly #sources: DetailsSources
  readonly #clients: Readonly<Record<Purpose, KafkaClient>>
  #topics: Topics | undefined
  /** The state and free space of all brokers' log directories. Their lists of replicas are empty. */
  #logDirectories: readonly DescribedLogDir[] | undefined
  /** Each broker's log directories with the total size of their replicas, and when that was read. */
  readonly #diskUsageByBroker = new Map<number, { readonly atMs: number; readonly directories: readonly SampledLogDirectory[] }>()

  constructor(sources: DetailsSources) {
    this.#sources = sources
    this.#clients = {
      onScreen: createClient(sources, 'onScreen', 'topic shown'),
      topicDetails: createClient(sources, 'topicDetails', 'topic details'),
    }
  }

  /** Adds entries for new topics, and drops those of topics that were deleted or recreated. */
  setTopics(topics: Topics): void {
    if (topics === this.#topics) return
    this.#topics = topics
    for (const [name, { metadata }] of this.entries) {
      const isSameTopic = topics.get(name)?.topicId === metadata.topicId
      if (isSameTopic) continue
      this.entries.delete(name)
      this.denied.delete(name)
    }
    for (const [name, metadata] of topics) {
      const entry = this.entries.get(name) ?? new TopicEntry(metadata)
      entry.metadata = metadata
      this.entries.set(name, entry)
    }
  }

  /** Returns the log directories, or undefined until they have been read. `logBytes` is the size of their replicas, or null if unread. */
  listDirectories(): SampledLogDirectory[] | undefined {
    return this.#logDirectories?.map(({ replicas: _none, ...directory }) => {
      const usage = this.#diskUsageByBroker.get(directory.brokerId)
      const logBytes = usage?.directories.find(it => it.path === directory.path)?.logBytes ?? null
      if (usage === undefined || logBytes === null) return { ...directory, logBytes }
      return { ...directory, logBytes, logBytesAsOfMs: usage.atMs }
    })
  }

  /** Returns the brokers that have log directories. `atMs` is when the sizes of all their replicas were last read. */
  listBrokers(): { readonly brokerId: number; readonly atMs: number }[] {
    const brokerIds = new Set(this.#logDirectories?.map(it => it.brokerId))
    return [...brokerIds].map(brokerId => ({ brokerId, atMs: this.#diskUsageByBroker.get(brokerId)?.atMs ?? neverMs }))
  }

  /** Reads the state and free space of all log directories. That is cheap, because no replicas are listed. */
  async readLogDirectories(): Promise<void> {
    // With an empty list of partitions, DescribeLogDirs returns no replicas. Without a list, it would return all.
    const options = { partitions: [], timeoutMs: requestTimeoutMs, signal: this.#sources.sampler.stopped }
    const logDirectories = await this.#recordOutcome('sizes', describeLogDirectories(this.#clients.onScreen, options))
    if (logDirectories !== undefined) this.#logDirectories = logDirectories
  }

  /** Reads the sizes of all replicas of a broker with one request, so that its disk usage is never a partial sum. */
  async readBrokerSizes(brokerId: number): Promise<boolean> {
    const { clock, sampler } = this.#sources
    const options = { brokerIds: [brokerId], timeoutMs: brokerTimeoutMs, signal: sampler.stopped }
    const directories = await describeLogDirectories(this.#clients.topicDetails, options).catch(() => undefined)
    if (directories === undefined) return false
    this.#diskUsageByBroker.set(brokerId, { atMs: clock.nowMs(), directories: directories.map(sumDirectory) })
    this.#storeSizes(directories)
    return true
  }

  /** Reads the sizes of topics on screen from their leaders. */
  async readSizes(entries: readonly TopicEntry[]): Promise<void> {
    const options = { timeoutMs: requestTimeoutMs, signal: this.#sources.sampler.stopped }
    const partitionsByLeader = groupedBy(listPartitionsWithLeader(entries), it => it.leaderId)
    await Promise.all(
      [...partitionsByLeader].map(async ([leaderId, partitions]) => {
        const request = describeLogDirectories(this.#clients.onScreen, { ...options, brokerIds: [leaderId], partitions })
        this.#storeSizes(await request.catch(() => []))
      }),
    )
  }

  async readConfigs(entries: readonly TopicEntry[], purpose: Purpose): Promise<boolean> {
    const { clock, hasConfigs } = this.#sources
    // `hasConfigs` is false if the connection only browses a broker's files on disk. No topic is requested then.
    const topics = hasConfigs ? entries.map(it => it.metadata) : []
    const configsByTopic = await this.#recordOutcome('configurations', fetchConfigs(this.#clients[purpose], topics))
    if (configsByTopic === undefined) return false
    for (const entry of entries) {
      const { name } = entry.metadata
      entry.configs = configsByTopic.get(name)
      entry.configsAtMs = clock.nowMs()
      entry.revision += 1
      if (entry.configs?.isDenied === true) this.denied.add(name)
      else this.denied.delete(name)
    }
    return true
  }

  /** Reads the log start offsets of these topics into the sampler. */
  async readStarts(entries: readonly TopicEntry[], purpose: Purpose): Promise<void> {
    const { clock, sampler } = this.#sources
    const partitions = listPartitionsWithLeader(entries)
    this.#chargeStartOffsetsTo(purpose, entries, partitions.length)
    await sampler.readStarts(partitions)
    for (const entry of entries) {
      entry.startsAtMs = clock.nowMs()
      entry.revision += 1
    }
  }

  /** Charges the next `sampler.readStarts` to the budget of `purpose`. */
  #chargeStartOffsetsTo(purpose: Purpose, entries: readonly TopicEntry[], partitionCount: number): void {
    const { budget } = this.#sources.sampler
    const partitionBytes = partitionCount * listOffsetsBytesPerPartition
    const nameBytes = entries.reduce((sum, entry) => sum + this.estimateNameBytes(entry), 0)
    budget.charge(purpose, partitionBytes + nameBytes)
    // `readStarts` doesn't know the purpose. It will charge the partitions to 'topicDetails', and the topic names to the sampler's own
    // 'backgroundOffsets'. The negative amounts refund those two charges in advance.
    budget.charge('topicDetails', -partitionBytes)
    budget.charge('backgroundOffsets', -nameBytes)
  }

  /** Estimates the traffic for a topic's name, which appears in the request to each of its leaders, and again in the response. */
  estimateNameBytes({ metadata: { name, partitions } }: TopicEntry): number {
    return 2 * (name.length + topicFramingBytes) * Math.min(partitions.length, this.#sources.client.cluster().brokers.size)
  }

  /** Describes the producers of these topics, to learn which of them have transactions. */
  async readProducers(entries: readonly TopicEntry[]): Promise<void> {
    const { clock, transactional } = this.#sources
    await transactional.check(
      this.#clients.onScreen,
      entries.map(it => it.metadata),
    )
    for (const entry of entries) {
      entry.producersAtMs = clock.nowMs()
      entry.revision += 1
    }
  }

  #storeSizes(directories: readonly DescribedLogDir[]): void {
    const atMs = this.#sources.clock.nowMs()
    for (const { brokerId, replicas } of directories)
      for (const { topic, partition, sizeBytes, isFuture } of replicas) {
        const entry = this.entries.get(topic)
        if (entry === undefined) continue
        // A future replica is an incomplete copy that is being moved to another log directory.
        const isLeaderReplica = !isFuture && entry.metadata.partitions[partition]?.leaderId === brokerId
        if (!isLeaderReplica) continue
        entry.sizes[partition] = sizeBytes
        entry.sizesAtMs[partition] = atMs
        entry.revision += 1
      }
  }

  /** Awaits the request and updates `failures`. Returns undefined if it has failed. */
  async #recordOutcome<T>(what: 'sizes' | 'configurations', request: Promise<T>): Promise<T | undefined> {
    try {
      const result = await request
      this.failures.delete(what)
      return result
    } catch (error) {
      this.failures.set(what, reasonOf(error))
      return undefined
    }
  }
}

/**
 * Returns a client that charges its traffic to `purpose`, and sends every request on the named connection. Each purpose has its own
 * connections, so that a large response delays neither the sampler's polls nor what is on screen.
 */
function createClient({ sampler, client }: DetailsSources, purpose: Purpose, connectionName: string): KafkaClient {
  const metered = sampler.budget.meter(client, purpose)
  return withSend(metered, (api, body, to, options) => metered.send(api, body, to, { ...options, connectionName }))
}

const listPartitionsWithLeader = (entries: readonly TopicEntry[]) =>
  entries.flatMap(({ metadata: { name, partitions } }) =>
    partitions.filter(it => it.leaderId >= 0).map(({ partition, leaderId }) => ({ topic: name, partition, leaderId })),
  )
