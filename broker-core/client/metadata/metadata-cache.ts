// Caches the client's cluster metadata, and refreshes it. If a broker is slow to respond to a refresh, the request is hedged: it also goes
// to the next broker, and the first response wins. Metadata that is marked as stale stays readable until a refresh replaces it.
// A client belongs to one cluster id. An address that *leads to another cluster* is one at which a broker reports a different id.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import type { Clock, Timers } from '../../kafka/env/clock.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { KafkaClientError } from '../client-error.ts'
import type { ClientSettings } from '../client-options.ts'
import type { SendOptions } from '../kafka-client.ts'
import type { BrokerPool } from '../connections/broker-pool.ts'
import { addressOf, isOtherCluster, findClusterReplacedError } from '../connections/cluster-guard.ts'
import { type BrokerNode, type ClusterMetadata, noMetadata, RepliedTopics, withLeader, withReply } from './cluster-metadata.ts'
import { sendHedged } from './hedged-request.ts'
import { LargeReply, largeReplyBytes } from './large-reply.ts'

type MetadataResponse = ResponseOf<typeof metadata>

/**
 * Sends a metadata request to one broker. Rejects with KafkaClientError. A large response is returned undecoded, as a `LargeReply`,
 * because decoding it in one step would block the thread.
 */
type SendRequest = (
  endpoint: Endpoint,
  body: RequestOf<typeof metadata>,
  options: SendOptions,
) => Promise<MetadataResponse | LargeReply>

interface DecodedResponse {
  /** For a large response, `response.topics` is empty. */
  readonly response: MetadataResponse
  /** The topics of a large response, already merged with the cached ones. For a small response, this starts out empty. */
  readonly repliedTopics: RepliedTopics
}

type Pool = Pick<BrokerPool, 'failedRecently' | 'recheckWrongClusterAddresses' | 'noteUnresponsive'>

/** A request is also sent to the next broker after this time, plus twice the duration of the last request. */
const hedgeDelayMs = 500
/** A second download of a large response would slow down the first, so it is a last resort. */
const largeHedgeDelayMs = 10_000

/** The cache has no size limit, because `cluster()` must return every topic that the client knows. */
export class MetadataCache {
  readonly #settings: Pick<ClientSettings, 'bootstrap' | 'createsTopics'>
  readonly #send: SendRequest
  readonly #pool: Pool
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #timers: Timers
  /** The duration of the last request of each kind. */
  readonly #lastDurationMs = { allTopics: 0, selectedTopics: 0 }
  readonly #listeners = new Set<(cluster: ClusterMetadata) => void>()
  readonly #runningRefreshes = new Map<string, Promise<ClusterMetadata>>()
  readonly #topicRefreshedAtMs = new Map<string, number>()
  /** The topics that `refreshTopic` has collected for its next request. */
  #pendingTopicBatch: { readonly names: Set<string>; readonly refreshed: Promise<ClusterMetadata> } | undefined
  #cluster = noMetadata
  #lastRefreshAtMs = Number.NEGATIVE_INFINITY
  #rotationCount = 0
  #brokersAreStale = true
  #transferredBytes = 0
  /** The size of the last response about all topics. */
  #allTopicsBytes = 0

  constructor(
    settings: Pick<ClientSettings, 'bootstrap' | 'createsTopics'>,
    { clock, timers }: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Timers },
    send: SendRequest,
    pool: Pool,
  ) {
    this.#settings = settings
    this.#clock = clock
    this.#timers = timers
    this.#send = send
    this.#pool = pool
  }

  cluster(): ClusterMetadata {
    return this.#cluster
  }

  ageMs(): number {
    return this.#clock.monotonicMs() - this.#lastRefreshAtMs
  }

  transferredBytes(): number {
    return this.#transferredBytes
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
    const decoded = await this.#decode(await this.#requestFromAnyBroker(body))
    // This throws if a broker advertises an address that is known to lead to another cluster. The whole refresh then fails, instead of
    // just the later requests to that broker.
    await this.#pool.recheckWrongClusterAddresses(decoded.response.brokers)
    this.#update(decoded, topics)
    return this.#cluster
  }

  /** Decodes a large response topic by topic, with pauses for other work. A small one has been decoded already. */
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

  /**
   * Returns the first response of any broker. If one fails, the next is tried. That includes an address that leads to another cluster,
   * because the remaining addresses may still be right.
   */
  async #requestFromAnyBroker(body: RequestOf<typeof metadata>): Promise<MetadataResponse | LargeReply> {
    let failure = new KafkaClientError('CONNECTION_FAILED')
    const scope = body.topics === null ? 'allTopics' : 'selectedTopics'
    const baseDelayMs = this.#expectsLargeResponse(body) ? largeHedgeDelayMs : hedgeDelayMs
    let hasReceivedData = false
    const onReceived = () => {
      hasReceivedData = true
    }
    // Throwing fails the whole refresh, while returning undefined makes `sendHedged` try the next broker.
    const onBrokerError = (error: unknown) => {
      if (!(error instanceof KafkaClientError) || isSameAtEveryBroker(error)) throw error
      failure = chooseMoreHelpfulError(failure, error)
      return undefined
    }
    const firstResult = await sendHedged(this.#listCandidates(), {
      send: endpoint => this.#sendAndMeasure(endpoint, body, onReceived).catch(onBrokerError),
      // Hedge only when several brokers are known. The very first response decides which cluster the client belongs to, so the
      // bootstrap addresses are tried strictly in order.
      hedgeAfterMs: () => (this.#cluster.brokers.size > 1 ? baseDelayMs + 2 * this.#lastDurationMs[scope] : undefined),
      // A broker whose response is still arriving is not treated as slow.
      hasReceivedSinceLastCheck: () => {
        const hadReceivedData = hasReceivedData
        hasReceivedData = false
        return hadReceivedData
      },
      // Called for a broker that is still silent when a later one has responded.
      onOvertaken: endpoint => this.#pool.noteUnresponsive(endpoint),
      timers: this.#timers,
    })
    if (firstResult === undefined) throw failure
    this.#lastDurationMs[scope] = firstResult.tookMs
    return firstResult.response
  }

  #expectsLargeResponse({ topics }: RequestOf<typeof metadata>): boolean {
    return topics === null && this.#allTopicsBytes > largeReplyBytes
  }

  /** Returns the response and its duration, or undefined if the broker tells the client to go back to its bootstrap addresses. */
  async #sendAndMeasure(endpoint: Endpoint, body: RequestOf<typeof metadata>, onReceived: () => void) {
    const sentAtMs = this.#clock.monotonicMs()
    const isForAllTopics = body.topics === null
    let responseBytes = 0
    const response = await this.#send(endpoint, body, {
      // A large response gets a separate connection, so that it does not delay other responses.
      ...(this.#expectsLargeResponse(body) && { connectionName: 'all topics' }),
      waitsWhileReceiving: true,
      onBytes: (bytes, direction) => {
        this.#transferredBytes += bytes
        if (direction === 'sent') return
        responseBytes += bytes
        onReceived()
      },
    })
    if (isForAllTopics) this.#allTopicsBytes = responseBytes
    if (!(response instanceof LargeReply) && response.errorCode === errorCode('REBOOTSTRAP_REQUIRED')) return undefined
    return { response, tookMs: this.#clock.monotonicMs() - sentAtMs }
  }

  /**
   * Returns the addresses to try. The known brokers come first, in rotating order to spread the load. The bootstrap addresses
   * follow, because the whole cluster may have moved (KIP-899). Addresses that have failed recently are moved to the end.
   */
  #listCandidates(): readonly Endpoint[] {
    const distinctEndpoints = removeDuplicates([...this.#rotateBrokers(), ...this.#settings.bootstrap])
    return [
      ...distinctEndpoints.filter(it => !this.#pool.failedRecently(it)),
      ...distinctEndpoints.filter(it => this.#pool.failedRecently(it)),
    ]
  }

  /** Returns the known brokers, starting with a different one at each call. */
  #rotateBrokers(): readonly BrokerNode[] {
    const brokers = [...this.#cluster.brokers.values()]
    if (brokers.length === 0) return []
    const firstIndex = this.#rotationCount % brokers.length
    this.#rotationCount += 1
    return [...brokers.slice(firstIndex), ...brokers.slice(0, firstIndex)]
  }

  #update({ response, repliedTopics }: DecodedResponse, requestedTopics: readonly string[] | null): void {
    const nowMs = this.#clock.monotonicMs()
    this.#lastRefreshAtMs = nowMs
    this.#brokersAreStale = response.brokers.length === 0
    // Requested topics count as fresh only if the response contains them.
    if (requestedTopics === null) this.#topicRefreshedAtMs.clear()
    for (const name of requestedTopics ?? []) this.#topicRefreshedAtMs.delete(name)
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

/** True if another broker would return the same error. */
function isSameAtEveryBroker(error: KafkaClientError): boolean {
  return ['CLOSED', 'CANCELLED', 'INVALID_CONFIG', 'SASL_AUTHENTICATION_FAILED', 'UNSUPPORTED_VERSION'].includes(error.code)
}

/**
 * Chooses the error to report if every broker fails. In order of preference:
 * 1. The cluster was replaced: a bootstrap address leads to another cluster.
 * 2. Some other address leads to another cluster.
 * 3. The later error.
 */
function chooseMoreHelpfulError(earlierError: KafkaClientError, laterError: KafkaClientError): KafkaClientError {
  const wasClusterReplaced = findClusterReplacedError(laterError) !== undefined
  if (wasClusterReplaced) return laterError
  return isOtherCluster(earlierError) ? earlierError : laterError
}

function removeDuplicates(endpoints: readonly Endpoint[]): readonly Endpoint[] {
  const byAddress = new Map<string, Endpoint>()
  for (const endpoint of endpoints) if (!byAddress.has(addressOf(endpoint))) byAddress.set(addressOf(endpoint), endpoint)
  return [...byAddress.values()]
}
