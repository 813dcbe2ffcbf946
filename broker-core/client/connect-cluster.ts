// Implements `KafkaClient`, whose methods are documented in kafka-client.ts. The client connects these parts:
// - The metadata cache and the coordinator cache know the brokers, the partition leaders and the coordinators.
// - The router uses those caches to turn a destination, such as "the leader of orders-0", into an address.
// - The sender sends a request to that address, on a connection from the pool. It also enforces read-only connections.
// `send` does not retry after Kafka's errors. Callers wrap it in `retry`, which marks cached entries as stale between the attempts.
import type { Endpoint } from '../kafka/env/network.ts'
import type { Api } from '../kafka/protocol/api.ts'
import { findCoordinator } from '../kafka/protocol/messages/10-find-coordinator.ts'
import { orCancelled } from './cancel.ts'
import { type ErrorContext, KafkaClientError } from './client-error.ts'
import { type ClientEnv, type ClientOptions, clientSettings } from './client-options.ts'
import { BrokerPool } from './connections/broker-pool.ts'
import { CoordinatorCache, coordinatorContext } from './connections/coordinator-cache.ts'
import { isOtherCluster } from './connections/cluster-guard.ts'
import { EndpointSender } from './connections/endpoint-sender.ts'
import { findCommonVersions } from './connections/version-choice.ts'
import type {
  CoordinatorType,
  Destination,
  KafkaClient,
  RequestBody,
  RetryOptions,
  SendOptions,
  TopicOptions,
} from './kafka-client.ts'
import type { TopicMetadata } from './metadata/cluster-metadata.ts'
// This variant of the Metadata API leaves a large response to be decoded later.
import { lazyMetadataApi } from './metadata/large-reply.ts'
import { MetadataCache } from './metadata/metadata-cache.ts'
import { retrying } from './retry.ts'
import { Router } from './router.ts'
import { type Warn, warnings } from './warnings.ts'

/** The list of topics for a metadata refresh that reads just the brokers. */
const onlyBrokers: readonly string[] = []

/**
 * Connects to a cluster and reads its brokers. Rejects with KafkaClientError if no bootstrap address responds within
 * `apiTimeoutMs`, and immediately for errors that waiting cannot fix (authentication, not a Kafka broker). Rejects with TypeError
 * for an invalid address.
 */
export async function connectCluster(options: ClientOptions, env: ClientEnv, retry: RetryOptions = {}): Promise<KafkaClient> {
  const client = createClient(options, env)
  try {
    await client.refresh(onlyBrokers, retry)
    return client
  } catch (error) {
    await client.close()
    throw error
  }
}

/** Creates a client that connects at the first call. */
export function createClient(options: ClientOptions, env: ClientEnv): KafkaClient {
  return new Client(options, env)
}

/** Before this version, a Metadata request cannot turn off the automatic creation of topics. */
const metadataVersionMin = 4
/** For a request that is not about a partition, group or transaction that its errors could name. */
const noErrorContext: ErrorContext = {}

class Client implements KafkaClient {
  readonly settings
  readonly env: ClientEnv
  readonly warn: Warn
  readonly #pool: BrokerPool
  readonly #sender: EndpointSender
  readonly #metadata: MetadataCache
  readonly #coordinators: CoordinatorCache
  readonly #router: Router
  #isClosed = false

  constructor(options: ClientOptions, env: ClientEnv) {
    this.settings = clientSettings(options)
    this.env = env
    this.warn = warnings(this.settings.logger, this.settings.clientId, env.clock)
    this.#pool = new BrokerPool(this.settings, env, {
      // Called when the addresses turn out to lead to a different cluster, for example a recreated one.
      onReplaced: () => {
        this.#metadata.markAllStale()
        this.#coordinators.forgetAll()
      },
    })
    this.#sender = new EndpointSender(this.settings, this.#pool, {
      cluster: () => this.#metadata.cluster(),
      isClosed: () => this.#isClosed,
      // The coordinators on an unreachable broker will move, and have to be looked up again. Leaders are updated with the metadata.
      onUnreachable: endpoint => this.#coordinators.forgetNode(endpoint),
    })
    this.#metadata = new MetadataCache(
      this.settings,
      env,
      // The cache sends its Metadata requests through this function.
      (endpoint, body, options) =>
        this.#sender.request(lazyMetadataApi, body, endpoint, noErrorContext, { ...options, versionMin: metadataVersionMin }),
      this.#pool,
    )
    this.#coordinators = new CoordinatorCache(body => this.send(findCoordinator, body, { to: 'any' }))
    const routingState = { pool: this.#pool, metadata: this.#metadata, coordinators: this.#coordinators }
    this.#router = new Router(this.settings, env.random, routingState)
  }

  cluster() {
    return this.#metadata.cluster()
  }

  identity() {
    return this.#pool.identity()
  }

  metadataAgeMs() {
    return this.#metadata.ageMs()
  }

  metadataBytes() {
    return this.#metadata.transferredBytes()
  }

  watch(listener: Parameters<KafkaClient['watch']>[0]) {
    return this.#metadata.watch(listener)
  }

  refresh(topics: readonly string[] | null, options: RetryOptions = {}) {
    return this.retry(() => this.#metadata.refresh(topics), options)
  }

  topic(name: string, options: TopicOptions = {}): Promise<TopicMetadata> {
    return this.retry(() => this.#router.freshTopic(name, options.metadataMaxAgeMs), options)
  }

  async send<Req, Res>(
    api: Api<Req, Res>,
    body: RequestBody<Req>,
    destination: Destination,
    options: SendOptions = {},
  ): Promise<Res> {
    if (this.#isClosed) throw new KafkaClientError('CLOSED')
    return this.#withEndpoint(destination, options, endpoint => {
      const response = this.#sender.request(api, body, endpoint, toErrorContext(destination), options)
      // Requests share one connection per broker, unless they name one of their own. The pending requests on that shared connection are
      // counted, so that the router can choose the least loaded broker.
      const usesSharedConnection = options.connectionName === undefined
      return usesSharedConnection ? this.#pool.trackPending(endpoint, response) : response
    })
  }

  async sendOneWay<Req>(
    api: Api<Req, unknown>,
    body: RequestBody<Req>,
    destination: Destination,
    options: SendOptions = {},
  ): Promise<void> {
    const { connection, version, request, reportToWriteGuard } = await this.#withEndpoint(destination, options, endpoint =>
      this.#sender.prepare(api, body, endpoint, toErrorContext(destination), options),
    )
    connection.send(api, version, request)
    // There is no response, and so no error to report.
    reportToWriteGuard?.(undefined)
  }

  /**
   * Calls `use` with the destination's address. If the broker there turns out to belong to another cluster, the cached address may be
   * out of date, so this refreshes the metadata and tries once more.
   */
  async #withEndpoint<T>(destination: Destination, { signal }: SendOptions, use: (endpoint: Endpoint) => Promise<T>): Promise<T> {
    const endpoint = await orCancelled(this.#router.endpointOf(destination), signal)
    try {
      return await orCancelled(use(endpoint), signal)
    } catch (error) {
      if (!isOtherCluster(error)) throw error
      this.#metadata.markAllStale()
      await orCancelled(this.#metadata.refresh(onlyBrokers), signal)
      const freshEndpoint = await orCancelled(this.#router.endpointOf(destination), signal)
      return await orCancelled(use(freshEndpoint), signal)
    }
  }

  retry<T>(attempt: (number: number) => Promise<T>, options: RetryOptions = {}): Promise<T> {
    // If retries are turned off, there is no time for further attempts.
    const timeoutMs = this.settings.retries ? (options.timeoutMs ?? this.settings.apiTimeoutMs) : 0
    const limits = { timeoutMs, signal: options.signal }
    const { clock, timers, random } = this.env
    return retrying(attempt, limits, {
      clock,
      timers,
      random,
      backoff: this.settings.backoff,
      onRetriable: error => this.noteFailure(error),
    })
  }

  /** Marks the cached metadata and coordinators that may have caused the error as stale, so that the next attempt looks them up again. */
  noteFailure(error: KafkaClientError): void {
    this.warn(error)
    const { topic, group, transactionalId } = error.context
    if (topic !== undefined) this.#metadata.markTopicStale(topic)
    if (group !== undefined && mayHaveNewCoordinator(error)) this.#coordinators.forget('group', group)
    if (transactionalId !== undefined && mayHaveNewCoordinator(error)) this.#coordinators.forget('transaction', transactionalId)
    // The broker may be down, so refresh the list of brokers before the next attempt chooses one.
    if (error.code === 'CONNECTION_FAILED' || error.code === 'NETWORK_EXCEPTION') this.#metadata.markBrokersStale()
    // With ZooKeeper, brokers do not forward requests, so the new controller has to be looked up.
    if (error.code === 'NOT_CONTROLLER') this.#metadata.markBrokersStale()
  }

  noteLeader(...args: Parameters<KafkaClient['noteLeader']>): void {
    this.#metadata.noteLeader(...args)
  }

  async coordinator(of: CoordinatorType, key: string, options: SendOptions = {}): Promise<number> {
    const node = await orCancelled(this.#coordinators.find(of, key), options.signal)
    return node.nodeId
  }

  /** Returns the range of versions that both this client and the broker support. */
  async versionsOf(api: Api, destination: Destination): Promise<readonly [min: number, max: number] | undefined> {
    const connection = await this.#withEndpoint(destination, {}, endpoint => this.#sender.getSharedConnection(endpoint))
    return findCommonVersions(connection, api)
  }

  closeConnections(connectionName: string): void {
    this.#pool.closeNamed(connectionName)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#pool.close()
  }
}

function toErrorContext(destination: Destination): ErrorContext {
  if (destination.to === 'leader') return { topic: destination.topic, partition: destination.partition }
  return destination.to === 'coordinator' ? coordinatorContext(destination.of, destination.key) : {}
}

function mayHaveNewCoordinator(error: KafkaClientError): boolean {
  return ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'NETWORK_EXCEPTION', 'CONNECTION_FAILED', 'REQUEST_TIMED_OUT'].includes(
    error.code,
  )
}
