// Caches the client's cluster metadata, and refreshes it. Metadata that is marked as stale stays readable until a refresh replaces it.
// The cache has no size limit, because `cluster()` must return every topic that the client knows.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import type { Clock, Timers } from '../../kafka/env/clock.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { KafkaClientError } from '../client-error.ts'
import type { ClientSettings } from '../client-options.ts'
import type { BrokerPool } from '../connections/broker-pool.ts'
import { type BrokerNode, type ClusterMetadata, noMetadata, RepliedTopics, withLeader, withReply } from './cluster-metadata.ts'
import { LargeReply } from './large-reply.ts'
import { MetadataRequester, type SendMetadataRequest } from './metadata-requester.ts'

type MetadataResponse = ResponseOf<typeof metadata>

interface DecodedResponse {
  readonly response: MetadataResponse
  /**
   * The topics of a very large response are decoded in steps and collected here, and `response.topics` is then empty. Otherwise the
   * topics are in `response.topics`, and this starts out empty.
   */
  readonly repliedTopics: RepliedTopics
}

type Pool = Pick<BrokerPool, 'failedRecently' | 'recheckWrongClusterAddresses' | 'noteUnresponsive'>

export class MetadataCache {
  readonly #settings: Pick<ClientSettings, 'bootstrap' | 'createsTopics'>
  /** Sends a Metadata request to whichever broker responds. */
  readonly #requester: MetadataRequester
  readonly #pool: Pool
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #timers: Timers
  readonly #listeners = new Set<(cluster: ClusterMetadata) => void>()
  /** The key is the list of requested topics as JSON, or `*` for all topics. */
  readonly #runningRefreshes = new Map<string, Promise<ClusterMetadata>>()
  /** A topic without an entry is stale. */
  readonly #topicRefreshedAtMs = new Map<string, number>()
  /** The topics that `refreshTopic` has collected for its next request. */
  #pendingTopicBatch: { readonly names: Set<string>; readonly refreshed: Promise<ClusterMetadata> } | undefined
  #cluster = noMetadata
  #lastRefreshAtMs = Number.NEGATIVE_INFINITY
  #brokersAreStale = true

  constructor(
    settings: Pick<ClientSettings, 'bootstrap' | 'createsTopics'>,
    { clock, timers }: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Timers },
    send: SendMetadataRequest,
    pool: Pool,
  ) {
    this.#settings = settings
    this.#clock = clock
    this.#timers = timers
    this.#requester = new MetadataRequester({
      bootstrap: settings.bootstrap,
      clock,
      timers,
      send,
      pool,
      cluster: () => this.#cluster,
    })
    this.#pool = pool
  }

  cluster(): ClusterMetadata {
    return this.#cluster
  }

  ageMs(): number {
    return this.#clock.monotonicMs() - this.#lastRefreshAtMs
  }

  transferredBytes(): number {
    return this.#requester.transferredBytes()
  }

  /**
   * Returns Infinity for a topic that is unknown, is marked as stale, or has an error. An error can go away at any moment, for example
   * when a missing permission is granted.
   */
  topicAgeMs(name: string): number {
    const isUsable = this.#cluster.topics.get(name)?.error === 'NONE'
    const refreshedAtMs = this.#topicRefreshedAtMs.get(name)
    if (!isUsable || refreshedAtMs === undefined) return Number.POSITIVE_INFINITY
    return this.#clock.monotonicMs() - refreshedAtMs
  }

  /** The topic is requested again the next time that it is needed. */
  markTopicStale(name: string): void {
    this.#topicRefreshedAtMs.delete(name)
  }

  markAllStale(): void {
    this.#topicRefreshedAtMs.clear()
    this.markBrokersStale()
  }

  /** Marks the list of brokers as stale, because one of them cannot be reached. */
  markBrokersStale(): void {
    this.#brokersAreStale = true
  }

  /** True until the next refresh if no broker is known or one of them cannot be reached. */
  brokersAreStale(): boolean {
    return this.#brokersAreStale
  }

  watch(listener: (cluster: ClusterMetadata) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Applies a leader change that was reported outside a metadata response. `nodes` has the addresses that came with it. */
  noteLeader(
    topicPartition: { readonly topic: string; readonly partition: number },
    leader: { readonly leaderId: number; readonly leaderEpoch: number },
    nodes: readonly BrokerNode[],
  ): void {
    this.#replace(withLeader(this.#cluster, topicPartition, leader, nodes))
  }

  /**
   * Requests metadata from the known brokers and then from the bootstrap addresses, until one responds. Null requests all topics.
   * Concurrent calls for the same topics share one request.
   */
  refresh(topics: readonly string[] | null): Promise<ClusterMetadata> {
    const key = topics === null ? '*' : JSON.stringify(topics)
    const runningRefresh = this.#runningRefreshes.get(key)
    if (runningRefresh !== undefined) return runningRefresh
    const newRefresh = this.#refreshFromAnyBroker(topics).finally(() => this.#runningRefreshes.delete(key))
    this.#runningRefreshes.set(key, newRefresh)
    return newRefresh
  }

  /** Topics that are requested in the same tick share one request: a group may have offsets in thousands of them. */
  refreshTopic(name: string): Promise<ClusterMetadata> {
    if (this.#pendingTopicBatch === undefined) {
      const names = new Set<string>()
      const refreshed = Promise.resolve().then(() => {
        this.#pendingTopicBatch = undefined
        return this.refresh([...names])
      })
      this.#pendingTopicBatch = { names, refreshed }
    }
    this.#pendingTopicBatch.names.add(name)
    return this.#pendingTopicBatch.refreshed
  }

  async #refreshFromAnyBroker(topics: readonly string[] | null): Promise<ClusterMetadata> {
    const body = {
      ...metadata.request.zero,
      topics: topics === null ? null : topics.map(name => ({ topicId: zeroUuid, name })),
      allowAutoTopicCreation: this.#settings.createsTopics,
    }
    const decoded = await this.#decode(await this.#requester.request(body))
    // A client belongs to one cluster id. This throws if a broker advertises an address at which another cluster has responded. The
    // whole refresh then fails, instead of just the later requests to that broker.
    await this.#pool.recheckWrongClusterAddresses(decoded.response.brokers)
    this.#update(decoded, topics)
    return this.#cluster
  }

  /**
   * A large response arrives undecoded, as a `LargeReply`, because decoding it in one step would block the thread. This decodes it
   * topic by topic, with pauses for other work. A small response has been decoded already.
   */
  async #decode(response: MetadataResponse | LargeReply): Promise<DecodedResponse> {
    const repliedTopics = new RepliedTopics()
    if (!(response instanceof LargeReply)) return { response, repliedTopics }
    try {
      const responseWithoutTopics = await response.decode(this.#timers, topic => repliedTopics.add(this.#cluster, topic))
      return { response: responseWithoutTopics, repliedTopics }
    } catch (error) {
      throw error instanceof WireFormatError
        ? new KafkaClientError('NOT_KAFKA', { api: metadata.name }, error.message, error)
        : error
    }
  }

  #update({ response, repliedTopics }: DecodedResponse, requestedTopics: readonly string[] | null): void {
    const nowMs = this.#clock.monotonicMs()
    this.#lastRefreshAtMs = nowMs
    this.#brokersAreStale = response.brokers.length === 0
    // All requested topics become stale here, and those that the response contains become fresh again below.
    if (requestedTopics === null) this.#topicRefreshedAtMs.clear()
    else for (const name of requestedTopics) this.#topicRefreshedAtMs.delete(name)
    // `withReply` merges the response into the metadata. It also adds `response.topics` to `repliedTopics`, which is then complete.
    const nextCluster = withReply(this.#cluster, response, requestedTopics, repliedTopics)
    for (const { name } of repliedTopics.byName.values()) this.#topicRefreshedAtMs.set(name, nowMs)
    this.#replace(nextCluster)
  }

  #replace(nextCluster: ClusterMetadata): void {
    if (nextCluster === this.#cluster) return
    this.#cluster = nextCluster
    for (const listener of this.#listeners) listener(nextCluster)
  }
}
