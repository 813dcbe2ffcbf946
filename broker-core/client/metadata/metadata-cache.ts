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
import { isOtherCluster, replacementOf } from '../connections/cluster-guard.ts'
import { type BrokerNode, type ClusterMetadata, noMetadata, RepliedTopics, withLeader, withReply } from './cluster-metadata.ts'
import { sendHedged } from './hedged-request.ts'
import { LargeReply, largeReplyBytes } from './large-reply.ts'

type Reply = ResponseOf<typeof metadata>

/** Sends a metadata request to one broker. Rejects with KafkaClientError. */
type SendRequest = (endpoint: Endpoint, body: RequestOf<typeof metadata>, options: SendOptions) => Promise<Reply | LargeReply>

type Pool = Pick<BrokerPool, 'failedRecently' | 'checkRefused' | 'noteSilent'>

/** A request is also sent to the next broker after this time, plus twice the duration of the last request. */
const hedgeDelayMs = 500
/** A second download of a large response would slow down the first, so it is a last resort. */
const largeHedgeDelayMs = 10_000

/** Keeps the latest metadata. Old topics are kept for `cluster()`, so their number is not limited. */
export class MetadataCache {
  readonly #settings: Pick<ClientSettings, 'bootstrap' | 'createsTopics'>
  readonly #send: SendRequest
  readonly #pool: Pool
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #timers: Timers
  /** The duration of the last request for all topics, and of the last one for selected topics. */
  readonly #tookMs = { all: 0, some: 0 }
  readonly #listeners = new Set<(cluster: ClusterMetadata) => void>()
  readonly #running = new Map<string, Promise<ClusterMetadata>>()
  readonly #topicAtMs = new Map<string, number>()
  #gathering: { readonly names: Set<string>; readonly refreshed: Promise<ClusterMetadata> } | undefined
  #cluster = noMetadata
  #confirmedAtMs = Number.NEGATIVE_INFINITY
  #requestCount = 0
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
    return this.#clock.monotonicMs() - this.#confirmedAtMs
  }

  transferredBytes(): number {
    return this.#transferredBytes
  }

  /** Infinity for a topic that is unknown, marked as stale, or came with an error: a permission can be given at any moment. */
  topicAgeMs(name: string): number {
    const atMs = this.#cluster.topics.get(name)?.error === 'NONE' ? this.#topicAtMs.get(name) : undefined
    return atMs === undefined ? Number.POSITIVE_INFINITY : this.#clock.monotonicMs() - atMs
  }

  /** Marks the topic as stale, so that it is requested again when it is needed. */
  forgetTopic(name: string): void {
    this.#topicAtMs.delete(name)
  }

  /** Marks all topics and brokers as stale. */
  forgetAll(): void {
    this.#topicAtMs.clear()
    this.forgetBrokers()
  }

  watch(listener: (cluster: ClusterMetadata) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  noteLeader(
    at: { readonly topic: string; readonly partition: number },
    leader: { readonly leaderId: number; readonly leaderEpoch: number },
    nodes: readonly BrokerNode[],
  ): void {
    this.#replace(withLeader(this.#cluster, at, leader, nodes))
  }

  /**
   * Requests metadata from the known brokers and then from the bootstrap addresses, until one responds. Calls for the same topics
   * share the request.
   */
  refresh(topics: readonly string[] | null): Promise<ClusterMetadata> {
    const key = topics === null ? '*' : JSON.stringify(topics)
    const running = this.#running.get(key)
    if (running !== undefined) return running
    const started = this.#refreshFromAnyBroker(topics).finally(() => this.#running.delete(key))
    this.#running.set(key, started)
    return started
  }

  /** Topics that are asked for in the same turn share one request: a group may have offsets in thousands of them. */
  refreshTopic(name: string): Promise<ClusterMetadata> {
    if (this.#gathering === undefined) {
      const names = new Set<string>()
      const refreshed = Promise.resolve().then(() => {
        this.#gathering = undefined
        return this.refresh([...names])
      })
      this.#gathering = { names, refreshed }
    }
    this.#gathering.names.add(name)
    return this.#gathering.refreshed
  }

  async #refreshFromAnyBroker(topics: readonly string[] | null): Promise<ClusterMetadata> {
    const body = {
      ...metadata.request.zero,
      topics: topics === null ? null : topics.map(name => ({ ...topicZero, name })),
      allowAutoTopicCreation: this.#settings.createsTopics,
    }
    const replied = new RepliedTopics()
    const reply = await this.#decode(await this.#firstReply(body), replied)
    // A cluster that advertises the address of another one is refused as a whole, not only when that broker has its turn.
    await this.#pool.checkRefused(reply.brokers)
    this.#update(reply, topics, replied)
    return this.#cluster
  }

  async #decode(reply: Reply | LargeReply, replied: RepliedTopics): Promise<Reply> {
    if (!(reply instanceof LargeReply)) return reply
    try {
      return await reply.decode(this.#timers, topic => replied.add(this.#cluster, topic))
    } catch (error) {
      throw error instanceof WireFormatError
        ? new KafkaClientError('NOT_KAFKA', { api: metadata.name }, error.message, error)
        : error
    }
  }

  /** An address that leads to another cluster does not end the search, because the broker may only have moved to a new one. */
  async #firstReply(body: RequestOf<typeof metadata>): Promise<Reply | LargeReply> {
    let failure: unknown = new KafkaClientError('CONNECTION_FAILED')
    const size = body.topics === null ? 'all' : 'some'
    const baseMs = size === 'all' && this.#allTopicsBytes > largeReplyBytes ? largeHedgeDelayMs : hedgeDelayMs
    let isArriving = false
    const first = await sendHedged(this.#candidates(), {
      send: endpoint =>
        this.#timedReply(endpoint, body, () => (isArriving = true)).catch((error: unknown) => {
          if (!(error instanceof KafkaClientError) || isFinal(error)) throw error
          // A wrong cluster explains more than later failures do, and a replaced cluster explains most.
          if (!isOtherCluster(failure) || replacementOf(error) !== undefined) failure = error
          return undefined
        }),
      // The first response decides which cluster the client belongs to, so the bootstrap addresses keep their order.
      hedgeAfterMs: () => (this.#cluster.brokers.size > 1 ? baseMs + 2 * this.#tookMs[size] : undefined),
      isArriving: () => {
        const wasArriving = isArriving
        isArriving = false
        return wasArriving
      },
      onOvertaken: endpoint => this.#pool.noteSilent(endpoint),
      timers: this.#timers,
    })
    if (first === undefined) throw failure
    this.#tookMs[size] = first.tookMs
    return first.reply
  }

  async #timedReply(endpoint: Endpoint, body: RequestOf<typeof metadata>, onReceived: () => void) {
    const sentAtMs = this.#clock.monotonicMs()
    const isAll = body.topics === null
    let replyBytes = 0
    const reply = await this.#send(endpoint, body, {
      ...(isAll && this.#allTopicsBytes > largeReplyBytes && { connectionName: 'all topics' }),
      waitsWhileReceiving: true,
      onBytes: (bytes, direction) => {
        this.#transferredBytes += bytes
        if (direction === 'sent') return
        replyBytes += bytes
        onReceived()
      },
    })
    if (isAll) this.#allTopicsBytes = replyBytes
    if (!(reply instanceof LargeReply) && reply.errorCode === errorCode('REBOOTSTRAP_REQUIRED')) return undefined
    return { reply, tookMs: this.#clock.monotonicMs() - sentAtMs }
  }

  /** Marks the list of brokers as stale, because one of them cannot be reached. */
  forgetBrokers(): void {
    this.#brokersAreStale = true
  }

  /** True until the next refresh if no broker is known or one of them cannot be reached. */
  brokersAreStale(): boolean {
    return this.#brokersAreStale
  }

  /**
   * The known brokers in turn, to spread the load, then the bootstrap addresses, because the whole cluster may have moved
   * (KIP-899).
   */
  #candidates(): readonly Endpoint[] {
    const known = [...this.#cluster.brokers.values()]
    const from = known.length === 0 ? 0 : this.#requestCount % known.length
    if (known.length > 0) this.#requestCount += 1
    const all = [...known.slice(from), ...known.slice(0, from), ...this.#settings.bootstrap]
    const seen = new Set<string>()
    const distinct: Endpoint[] = []
    for (const endpoint of all) {
      const address = `${endpoint.host}:${endpoint.port}`
      if (!seen.has(address)) distinct.push(endpoint)
      seen.add(address)
    }
    return [...distinct.filter(it => !this.#pool.failedRecently(it)), ...distinct.filter(it => this.#pool.failedRecently(it))]
  }

  #update(reply: Reply, topics: readonly string[] | null, replied: RepliedTopics): void {
    const nowMs = this.#clock.monotonicMs()
    this.#confirmedAtMs = nowMs
    this.#brokersAreStale = reply.brokers.length === 0
    if (topics === null) this.#topicAtMs.clear()
    for (const name of topics ?? []) this.#topicAtMs.delete(name)
    const next = withReply(this.#cluster, reply, topics, replied)
    for (const { name } of replied.byName.values()) this.#topicAtMs.set(name, nowMs)
    this.#replace(next)
  }

  #replace(next: ClusterMetadata): void {
    if (next === this.#cluster) return
    this.#cluster = next
    for (const listener of this.#listeners) listener(next)
  }
}

/** True if another broker would return the same error. */
function isFinal(error: KafkaClientError): boolean {
  return ['CLOSED', 'CANCELLED', 'INVALID_CONFIG', 'SASL_AUTHENTICATION_FAILED', 'UNSUPPORTED_VERSION'].includes(error.code)
}

const topicZero = { topicId: zeroUuid }
