// Implements `KafkaClient`, whose methods are documented in kafka-client.ts. A request takes these steps:
// 1. The router turns its destination, such as "the leader of orders-0", into an address.
// 2. The pool provides a connection to that address, and a version of the API is chosen.
// 3. If the request changes the cluster, the write guard has to admit it. This is what enforces read-only connections.
// 4. The request is sent, and the write guard is told the outcome of a change.
import { type Endpoint, isSameEndpoint } from '../kafka/env/network.ts'
import { type Api, oldestRequestVersion } from '../kafka/protocol/api.ts'
import { findCoordinator } from '../kafka/protocol/messages/10-find-coordinator.ts'
import { isReadRequest } from '../kafka/protocol/read-requests.ts'
import type { OutboundConnection } from '../kafka/wire/outbound-connection.ts'
import { orCancelled } from './cancel.ts'
import { type ErrorContext, KafkaClientError } from './client-error.ts'
import { type ClientEnv, type ClientOptions, clientSettings } from './client-options.ts'
import { BrokerPool, sharedConnection } from './connections/broker-pool.ts'
import { CoordinatorCache, coordinatorContext } from './connections/coordinator-cache.ts'
import { isOtherCluster } from './connections/cluster-guard.ts'
import { asClientError } from './connections/as-client-error.ts'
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
import { deferringMetadata as metadataApi } from './metadata/large-reply.ts'
import { MetadataCache } from './metadata/metadata-cache.ts'
import { retrying } from './retry.ts'
import { Router } from './router.ts'
import { unsupportedApi } from './unsupported-api.ts'
import { type Warn, warnings } from './warnings.ts'
import { findResponseError, listResources } from './write-guard.ts'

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
    this.#metadata = new MetadataCache(
      this.settings,
      env,
      // The cache sends its Metadata requests through this function.
      (endpoint, body, options) =>
        this.#request(metadataApi, body, endpoint, noErrorContext, { ...options, versionMin: metadataVersionMin }),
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
      const response = this.#request(api, body, endpoint, toErrorContext(destination), options)
      // Requests share one connection per broker, unless they name one of their own. The pending requests on that shared connection are
      // counted, so that the router can choose the least loaded broker.
      const usesSharedConnection = options.connectionName === undefined
      return usesSharedConnection ? this.#pool.trackPending(endpoint, response) : response
    })
  }

  /**
   * Calls `use` with the destination's address. If the broker there turns out to belong to another cluster, the cached address may be
   * out of date, so this refreshes the metadata and tries once more.
   */
  async #withEndpoint<T>(destination: Destination, { signal }: SendOptions, use: (endpoint: Endpoint) => Promise<T>): Promise<T> {
    for (let isFirstAttempt = true; ; isFirstAttempt = false) {
      const endpoint = await orCancelled(this.#router.endpointOf(destination), signal)
      try {
        return await orCancelled(use(endpoint), signal)
      } catch (error) {
        const shouldRetry = isFirstAttempt && isOtherCluster(error)
        if (!shouldRetry) throw error
        this.#metadata.markAllStale()
        await orCancelled(this.#metadata.refresh(onlyBrokers), signal)
      }
    }
  }

  retry<T>(attempt: (number: number) => Promise<T>, options: RetryOptions = {}): Promise<T> {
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

  noteLeader(...args: Parameters<KafkaClient['noteLeader']>): void {
    this.#metadata.noteLeader(...args)
  }

  async coordinator(of: CoordinatorType, key: string, options: SendOptions = {}): Promise<number> {
    const node = await orCancelled(this.#coordinators.find(of, key), options.signal)
    return node.nodeId
  }

  /** Returns the range of versions that both this client and the broker support. */
  async versionsOf(api: Api, destination: Destination): Promise<readonly [min: number, max: number] | undefined> {
    const connection = await this.#withEndpoint(destination, {}, endpoint =>
      this.#getConnection(endpoint, sharedConnection, { broker: this.#describeBroker(endpoint) }),
    )
    const brokerRange = connection.apiRanges.byKey.get(api.key)
    if (brokerRange === undefined) return undefined
    const [brokerMin, brokerMax] = brokerRange
    const [, clientMax] = api.versions
    const min = Math.max(brokerMin, oldestRequestVersion(api))
    const max = Math.min(brokerMax, clientMax)
    return min <= max ? [min, max] : undefined
  }

  closeConnections(connectionName: string): void {
    this.#pool.closeNamed(connectionName)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#pool.close()
  }

  async sendOneWay<Req>(
    api: Api<Req, unknown>,
    body: RequestBody<Req>,
    destination: Destination,
    options: SendOptions = {},
  ): Promise<void> {
    const call = await this.#withEndpoint(destination, options, endpoint =>
      this.#prepareRequest(api, body, endpoint, toErrorContext(destination), options),
    )
    call.connection.send(api, call.version, call.request)
    // There is no response, and so no error to report.
    call.reportToWriteGuard?.(undefined)
  }

  async #request<Req, Res>(
    api: Api<Req, Res>,
    body: RequestBody<Req>,
    endpoint: Endpoint,
    destinationContext: ErrorContext,
    options: SendOptions,
  ): Promise<Res> {
    const { connection, version, request, context, reportToWriteGuard } = await this.#prepareRequest(
      api,
      body,
      endpoint,
      destinationContext,
      options,
    )
    const { timeoutMs = this.settings.requestTimeoutMs, onBytes } = options
    // By default, a read keeps waiting while data is arriving. A timeout would close the connection, and all its requests would
    // start over, although the broker is only slow.
    const waitsWhileReceiving = options.waitsWhileReceiving ?? (options.timeoutMs === undefined && isReadRequest(api, request))
    try {
      const response = (await connection.call(api, version, request, { timeoutMs, onBytes, waitsWhileReceiving })) as Res
      this.#pool.noteResponse(endpoint, options.connectionName ?? sharedConnection, readThrottleTime(response))
      reportToWriteGuard?.(findResponseError(response))
      return response
    } catch (error) {
      reportToWriteGuard?.({ message: 'no response: the change may have been made', kafkaError: null })
      throw this.#isClosed ? new KafkaClientError('CLOSED') : asClientError(error, context)
    }
  }

  /** Every request passes through here, so none can bypass the write guard. */
  async #prepareRequest<Req>(
    api: Api<Req, unknown>,
    body: RequestBody<Req>,
    endpoint: Endpoint,
    destinationContext: ErrorContext,
    options: SendOptions,
  ) {
    const context: ErrorContext = { ...destinationContext, api: api.name, broker: this.#describeBroker(endpoint) }
    const connection = await this.#getConnection(endpoint, options.connectionName ?? sharedConnection, context)
    const version = chooseVersion(connection, api, options, context)
    // `body` is either the request, or a function that builds it for the chosen version.
    const request = typeof body === 'function' ? (body as (version: number) => Req)(version) : body
    // `admit` throws if the change is not allowed. Otherwise it may return a function to call with the request's error, if any.
    const reportToWriteGuard = isReadRequest(api, request)
      ? undefined
      : this.settings.writeGuard.admit({ operation: api.name, listResources: () => listResources(request) })
    return { connection, version, context, reportToWriteGuard, request: request as Parameters<OutboundConnection['call']>[2] }
  }

  async #getConnection(endpoint: Endpoint, connectionName: string, context: ErrorContext): Promise<OutboundConnection> {
    try {
      return await this.#pool.connection(endpoint, connectionName, context)
    } catch (error) {
      // The broker is unreachable, so its coordinators will move and have to be looked up again. Leaders are updated with the metadata.
      this.#coordinators.forgetNode(endpoint)
      throw error
    }
  }

  /** Marks whatever the error casts doubt on as stale, so that the next attempt looks it up again. */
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

  #describeBroker(endpoint: Endpoint): string {
    for (const node of this.cluster().brokers.values()) {
      if (isSameEndpoint(node, endpoint)) return `broker ${node.nodeId} at ${node.host}:${node.port}`
    }
    return `${endpoint.host}:${endpoint.port}`
  }
}

/** Returns the highest version within the bounds that client and broker share. Throws UNSUPPORTED_VERSION. */
function chooseVersion(
  connection: OutboundConnection,
  api: Api,
  { versionMin = 0, versionMax }: SendOptions,
  context: ErrorContext,
): number {
  const version = connection.negotiatedVersion(api, findNewestAllowedVersion(api, versionMax))
  if (version !== undefined && version >= versionMin) return version
  throw explainVersionMismatch(connection, api, versionMin, context)
}

function findNewestAllowedVersion(api: Api, versionMax: number | undefined): number {
  const [oldestKnown, newestKnown] = api.versions
  // The newest version of some APIs is not final yet, but test builds of brokers advertise it anyway.
  const newestStable = api.latestVersionUnstable === true ? newestKnown - 1 : newestKnown
  if (versionMax === undefined) return newestStable
  // If the only version of an API is unstable, a caller can still select it with `versionMax`.
  return Math.min(versionMax, Math.max(newestStable, oldestKnown))
}

function explainVersionMismatch(connection: OutboundConnection, api: Api, versionMin: number, context: ErrorContext) {
  const brokerRange = connection.apiRanges.byKey.get(api.key)
  // With version 0, the error says that the whole API is missing.
  if (brokerRange === undefined) return unsupportedApi(api.name, 0, context)
  const [brokerMin, brokerMax] = brokerRange
  const neededVersion = Math.max(versionMin, oldestRequestVersion(api))
  if (brokerMax < neededVersion) return unsupportedApi(api.name, neededVersion, context)
  const detail = `this broker supports only versions ${brokerMin} to ${brokerMax} of ${api.name}, which are too new for this request`
  return new KafkaClientError('UNSUPPORTED_VERSION', context, detail)
}

function toErrorContext(destination: Destination): ErrorContext {
  if (destination.to === 'leader') return { topic: destination.topic, partition: destination.partition }
  return destination.to === 'coordinator' ? coordinatorContext(destination.of, destination.key) : {}
}

/** Returns 0 for the few responses without a throttle time. */
function readThrottleTime(response: unknown): number {
  return (response as { readonly throttleTimeMs?: number }).throttleTimeMs ?? 0
}

function mayHaveNewCoordinator(error: KafkaClientError): boolean {
  return ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'NETWORK_EXCEPTION', 'CONNECTION_FAILED', 'REQUEST_TIMED_OUT'].includes(
    error.code,
  )
}
