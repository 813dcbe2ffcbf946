// The partitions of a tail whose topics come and go. Unlike `TailPositions`, it never makes a fetch wait for metadata or for a retry: a
// partition that fails is *suspended*, and the others are fetched without it.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { CancelSignal } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import { findClusterReplacedError } from '../connections/cluster-guard.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ClusterMetadata, TopicMetadata } from '../metadata/cluster-metadata.ts'
import type { TailedPartitions, TailedPosition } from './tail-positions.ts'

interface TopicStart {
  readonly topic: string
  readonly topicId: string | null
  /** By partition. Null means the end, of one partition or of all. Further partitions start at offset 0. */
  readonly offsets: readonly (number | null)[] | null
}

export interface Subscription {
  /** Other topics start at offset 0. */
  readonly starts: readonly TopicStart[]
  /** The partitions to fetch of each topic. Null means all, including those that are added later. */
  readonly partitions: readonly number[] | null
  /** Refreshes the client's metadata, and returns the topics to follow. */
  listTopics(): Promise<readonly string[]>
  /** Called before a topic is first fetched, and again if it has been recreated. */
  onStart(start: TopicStart, isRecreated: boolean): void
  /** Called when a topic is missing or denied, and with undefined when it is back. */
  onTopicError(topic: string, error: KafkaClientError | undefined): void
}

interface SubscriptionOptions {
  readonly signal: CancelSignal
  readonly onUnreadable?: (partition: TopicPartition, error: KafkaClientError) => void
}

interface SubscribedTopic {
  start: TopicStart
  /** In the order of the next request. */
  readonly positions: Set<TailedPosition>
  /** How many partitions the topic is known to have, including those that are not fetched. */
  partitionCount?: number
  /** Undefined while the topic has an error. */
  metadata?: TopicMetadata | undefined
  error?: TopicMetadata['error']
  /** The id before the topic was recreated, which a lagging broker may still report. */
  previousId?: string | null
}

/** A broker logs each denied request. */
const retryDeniedAfterMs = 30_000

// Requests cost in proportion to their partitions, so their intervals grow likewise. New records still end a long poll at once.
const clamp = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value))
const computeRefreshIntervalMs = (partitionCount: number): number => clamp(partitionCount * 3, 1_000, 60_000)
export const computeFetchWaitMs = (partitionCount: number): number => clamp(partitionCount * 15, 500, 20_000)
const computeFetchIntervalMs = (partitionCount: number): number => Math.min(partitionCount / 5, 3_000)

export class TailSubscription implements TailedPartitions {
  readonly #client: KafkaClient
  readonly #subscription: Subscription
  readonly #options: SubscriptionOptions
  readonly #onError: (error: KafkaClientError) => void
  /** In the order of the next request. */
  readonly #topics = new Map<string, SubscribedTopic>()
  /** With the earliest time of the next attempt. */
  readonly #suspended = new Map<TailedPosition, number>()
  #appliedMetadata: ClusterMetadata['topics'] | undefined
  #byLeader: Map<number, TailedPosition[]> | undefined
  #partitionCount = 0
  #discoverAtMs = 0
  #resumeAtMs = 0

  /** The client must already have the metadata of `subscription.starts`. */
  constructor(
    client: KafkaClient,
    subscription: Subscription,
    options: SubscriptionOptions,
    onError: (error: KafkaClientError) => void,
  ) {
    this.#client = client
    this.#subscription = subscription
    this.#options = options
    this.#onError = onError
    for (const start of subscription.starts) this.#topics.set(start.topic, { start, positions: new Set() })
    this.#scheduleDiscovery()
  }

  get pace() {
    return { waitMs: computeFetchWaitMs(this.#partitionCount), intervalMs: computeFetchIntervalMs(this.#partitionCount) }
  }

  async refresh(): Promise<void> {
    try {
      if (this.#nowMs >= this.#resumeAtMs) await this.#resumeDue()
      if (this.#nowMs >= this.#discoverAtMs) await this.#discover().finally(() => this.#scheduleDiscovery())
    } catch (error) {
      if (!isSurvivable(error)) throw error
      this.#onError(error)
    }
  }

  groupByLeader(): ReadonlyMap<number, readonly TailedPosition[]> {
    this.#applyMetadata()
    if (this.#byLeader !== undefined) return this.#byLeader
    const byLeader = new Map<number, TailedPosition[]>()
    this.#partitionCount = 0
    for (const { metadata, positions } of this.#topics.values()) {
      if (metadata === undefined) continue
      this.#partitionCount += positions.size
      for (const position of positions) {
        if (this.#suspended.has(position)) continue
        const leaderId = metadata.partitions[position.partition]?.leaderId ?? -1
        if (!byLeader.has(leaderId)) byLeader.set(leaderId, [])
        byLeader.get(leaderId)?.push(position)
      }
    }
    const leaderless = byLeader.get(-1)
    if (leaderless !== undefined) this.suspend(leaderless, new KafkaClientError('LEADER_NOT_AVAILABLE'))
    byLeader.delete(-1)
    this.#byLeader = byLeader
    return byLeader
  }

  has(position: TailedPosition): boolean {
    return this.#topics.get(position.topic)?.positions.has(position) === true
  }

  /** Moves their whole topics too, because a request lists a topic's partitions together. */
  moveToEnd(moved: ReadonlySet<TailedPosition>): void {
    for (const position of moved) {
      const topic = this.#topics.get(position.topic)
      if (topic === undefined || !topic.positions.delete(position)) continue
      topic.positions.add(position)
      this.#topics.delete(position.topic)
      this.#topics.set(position.topic, topic)
      this.#byLeader = undefined
    }
  }

  suspend(positions: readonly TailedPosition[], error: unknown): boolean {
    if (!isSurvivable(error)) return false
    const retryAtMs = this.#nowMs + (error.code === 'TOPIC_AUTHORIZATION_FAILED' ? retryDeniedAfterMs : 0)
    for (const position of positions.filter(it => this.has(it))) {
      position.hasFailed = true
      this.#suspended.set(position, retryAtMs)
      this.#options.onUnreadable?.(position, error)
    }
    this.#byLeader = undefined
    return true
  }

  get #nowMs(): number {
    return this.#client.env.clock.monotonicMs()
  }

  async #resumeDue(): Promise<void> {
    const nowMs = this.#nowMs
    const due = [...this.#suspended].filter(([, retryAtMs]) => retryAtMs <= nowMs).map(([position]) => position)
    if (due.length === 0) return
    this.#resumeAtMs = nowMs + computeRefreshIntervalMs(due.length)
    await this.#client.refresh([...new Set(due.map(it => it.topic))], { signal: this.#options.signal, timeoutMs: 0 })
    for (const position of due) this.#suspended.delete(position)
    this.#byLeader = undefined
  }

  async #discover(): Promise<void> {
    for (const topic of await this.#subscription.listTopics()) {
      if (this.#topics.has(topic)) continue
      this.#topics.set(topic, { start: { topic, topicId: null, offsets: [] }, positions: new Set() })
      this.#appliedMetadata = undefined
    }
  }

  /** Even a narrow pattern needs the metadata of the whole cluster. */
  #scheduleDiscovery(): void {
    const partitionCount = [...this.#client.cluster().topics.values()].reduce((sum, it) => sum + it.partitions.length, 0)
    this.#discoverAtMs = this.#nowMs + computeRefreshIntervalMs(partitionCount)
  }

  #applyMetadata(): void {
    const { topics } = this.#client.cluster()
    if (topics === this.#appliedMetadata) return
    this.#appliedMetadata = topics
    this.#byLeader = undefined
    for (const [name, topic] of this.#topics) {
      const metadata = topics.get(name)
      const isOutdated = metadata?.topicId === topic.previousId && topic.previousId !== zeroUuid
      const error = metadata === undefined || isOutdated ? 'UNKNOWN_TOPIC_OR_PARTITION' : metadata.error
      if (metadata === undefined || error !== 'NONE') topic.metadata = undefined
      else if (metadata !== topic.metadata) this.#updateTopic(topic, metadata)
      if (error !== topic.error)
        this.#subscription.onTopicError(name, error === 'NONE' ? undefined : new KafkaClientError(error, { topic: name }))
      topic.error = error
    }
  }

  #updateTopic(topic: SubscribedTopic, metadata: TopicMetadata): void {
    const { name, topicId, partitions } = metadata
    const { start, positions } = topic
    // Without topic ids, the only sign is that the topic has been missing.
    const isRecreated =
      start.topicId !== null && (topicId === zeroUuid ? topic.error === 'UNKNOWN_TOPIC_OR_PARTITION' : topicId !== start.topicId)
    if (isRecreated) {
      topic.previousId = start.topicId
      positions.clear()
    }
    topic.metadata = metadata
    const knownCount = isRecreated ? 0 : (topic.partitionCount ?? 0)
    topic.partitionCount = Math.max(knownCount, partitions.length)
    const isFetched = (partition: number) => this.#subscription.partitions?.includes(partition) ?? true
    if (knownCount === 0) {
      const known = isRecreated ? [] : (start.offsets ?? partitions.map(() => null))
      const offsets = [...known, ...partitions.slice(known.length).map(() => 0)]
      topic.start = { topic: name, topicId, offsets: offsets.map((offset, partition) => (isFetched(partition) ? offset : null)) }
      this.#subscription.onStart(topic.start, isRecreated)
    }
    for (const { partition } of partitions.slice(knownCount)) {
      if (!isFetched(partition)) continue
      const offset = topic.start.offsets?.[partition]
      positions.add({
        topic: name,
        partition,
        offset: offset ?? 0,
        startsAtEnd: offset === null,
        topicId,
        skippedFrom: undefined,
      })
    }
  }
}

const isSurvivable = (error: unknown): error is KafkaClientError =>
  error instanceof KafkaClientError &&
  error.code !== 'CANCELLED' &&
  error.code !== 'CLOSED' &&
  findClusterReplacedError(error) === undefined
