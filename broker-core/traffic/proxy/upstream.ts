// Opens the proxy's connections to the real cluster, and keeps the addresses of its brokers. The proxy is pinned to one cluster id, and
// rejects any address at which another cluster responds. It works in one of two modes:
// - Normally it can send requests of its own, and checks the cluster id with a Metadata request before it hands a connection to a client.
// - If the cluster requires authentication and only the clients have credentials, the check waits until the client has authenticated.
// A connection to a broker is called a link (`BrokerLink`).

import { setNewest } from '../../kafka/base/newest-entries.ts'
import { endpointText } from '../../kafka/env/address-mapping.ts'
import type { Env } from '../../kafka/env/env.ts'
import { type Endpoint, isSameEndpoint, type TlsOptions } from '../../kafka/env/network.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import {
  describeClusterId,
  type ClusterPin,
  ClusterReplacedError,
  findMismatch,
  memoryPin,
  type Mismatch,
} from '../../kafka/wire/cluster-pin.ts'
import { ClosedAtFirstRequest, ConnectionLost } from '../../kafka/wire/connection-errors.ts'
import { openConnection } from '../../kafka/wire/outbound-connection.ts'
import type { SaslCredentials } from '../../kafka/wire/sasl-client.ts'
import type { BrokerAddress } from './addresses.ts'
import { BrokerLink, metadataRequest, type MetadataTopics, proxyClientId } from './broker-link.ts'
import type { FrameBudget } from './frame-budget.ts'
import type { OwnPorts } from './own-ports.ts'

/** How the proxy reaches its cluster. Address mappings and tunnels are not configured here, but in `env.network`. */
export interface UpstreamOptions {
  readonly bootstrap: readonly Endpoint[]
  readonly tls?: TlsOptions | (() => Promise<TlsOptions>) | undefined
  /** With credentials, the proxy authenticates on behalf of its clients. Otherwise it forwards their own SASL exchange. */
  readonly sasl?: SaslCredentials | undefined
  /** The cluster that the proxy has to stay on. Default: the first one that answers. */
  readonly pin?: ClusterPin | undefined
}

export type ProxyEnv = Pick<Env, 'clock' | 'timers' | 'random' | 'digest' | 'network' | 'compression' | 'crc32c'>
type Metadata = ResponseOf<typeof metadata>

/** The node id of the proxy's bootstrap port, which leads to whichever broker responds. */
export const anyBroker = -1
export const brokersMax = 1_000
const timeoutMs = 10_000
/** How long the Metadata response from an address is cached, so that new connections share one request. */
const metadataCacheMs = 1_000
/** A Metadata request for no topics returns only the brokers and the cluster id. */
const noTopics: MetadataTopics = []

/** The broker has closed the connection at the first request after ApiVersions. */
class AuthenticationRequired extends ConnectionLost {}

/** Another cluster has responded at a broker's address. At a bootstrap address, that is a ClusterReplacedError instead. */
export class OtherClusterError extends Error {}

/** Tracks the brokers of the cluster behind the proxy, and opens connections to them. The cluster id is checked on each connection. */
export class Upstream {
  readonly #options: UpstreamOptions
  readonly #env: ProxyEnv
  /** Limits the memory for large requests and responses, across all connections. */
  readonly #budget: FrameBudget
  readonly #addresses = new Map<number, Endpoint>()
  readonly #metadataCache = new Map<string, { readonly response: Promise<Metadata>; untilMs: number }>()
  readonly #pin: ClusterPin
  /** The ports on which the proxy is listening. It must never connect to one of them, which would be a loop. */
  readonly #ownPorts: OwnPorts
  /** Addresses that are known not to lead back to the proxy. Used only while the proxy cannot send its own requests. */
  readonly #loopFreeAddresses = new Map<string, true>()
  /** Set by `discover`. It stays false if the cluster requires authentication and only the clients have credentials. */
  #canSendOwnRequests = false

  constructor(options: UpstreamOptions, budget: FrameBudget, ownPorts: OwnPorts, env: ProxyEnv) {
    this.#options = options
    this.#budget = budget
    this.#ownPorts = ownPorts
    this.#env = env
    this.#pin = options.pin ?? memoryPin('If this is intended, restart the proxy.')
  }

  /**
   * Makes the first contact with the cluster, and returns its brokers. Returns undefined if the cluster requires credentials that the
   * proxy does not have. Rejects if no bootstrap address responds.
   */
  async discover(): Promise<readonly BrokerAddress[] | undefined> {
    try {
      const { brokers } = await firstSuccess(this.#options.bootstrap.map(endpoint => this.#discoverAt(endpoint)))
      this.#canSendOwnRequests = true
      return brokers
    } catch (error) {
      if (error instanceof AuthenticationRequired && this.#options.sasl === undefined) return undefined
      throw error
    }
  }

  /** Forgets the brokers. Call it when the proxy has been pinned to another cluster. */
  forget(): void {
    this.#addresses.clear()
    this.#metadataCache.clear()
  }

  learn(brokers: readonly BrokerAddress[]): void {
    for (const { nodeId, host, port } of brokers) setNewest(this.#addresses, nodeId, { host, port }, brokersMax)
  }

  addresses(): Endpoint[] {
    return [...this.#options.bootstrap, ...this.#addresses.values()]
  }

  /** Opens a connection to exactly this broker, and authenticates it if the proxy has credentials. */
  async open(nodeId: number): Promise<BrokerLink> {
    if (nodeId === anyBroker) return await this.#openToAnyBroker()
    if (!this.#addresses.has(nodeId)) await this.#refreshAddresses()
    const triedAddress = this.#getAddress(nodeId)
    try {
      return await this.#openToBroker(nodeId)
    } catch (error) {
      // The address may be outdated, so refresh it. A failed refresh is ignored, unless it shows that the cluster has been replaced.
      await this.#refreshAddresses().catch((cause: unknown) => {
        if (cause instanceof ClusterReplacedError) throw cause
      })
      const hasMoved = !isSameEndpoint(this.#getAddress(nodeId), triedAddress)
      const shouldRetry = hasMoved || error instanceof OtherClusterError
      if (!shouldRetry) throw error
      return await this.#openToBroker(nodeId)
    }
  }

  /** Rejects unless a broker of this cluster responds. An advertised address such as `localhost:9092` may lead to another cluster. */
  async check(endpoint: Endpoint): Promise<void> {
    if (this.#canSendOwnRequests) await this.#getOrFetchMetadata(endpoint)
  }

  /** Fetches the metadata of some topics. Returns undefined if the proxy cannot send its own requests. */
  async topics(topics: NonNullable<MetadataTopics>): Promise<Metadata | undefined> {
    return this.#canSendOwnRequests ? await this.#fetchMetadata(await this.#findResponsiveAddress(), topics) : undefined
  }

  #getAddress(nodeId: number): Endpoint {
    const address = this.#addresses.get(nodeId)
    if (address === undefined) throw new Error(`the address of broker ${nodeId} is not known`)
    return address
  }

  async #openToBroker(nodeId: number): Promise<BrokerLink> {
    const dialedAddress = this.#getAddress(nodeId)
    const link = await this.#openForClient(dialedAddress)
    // The check of the cluster id also updates the addresses. If this broker has moved, the link leads to another broker, and is replaced.
    const address = this.#getAddress(nodeId)
    if (isSameEndpoint(address, dialedAddress)) return link
    link.end()
    return await this.#openForClient(address)
  }

  async #openToAnyBroker(): Promise<BrokerLink> {
    if (this.#canSendOwnRequests) return await this.#openForClient(await this.#findResponsiveAddress())
    let failure: unknown
    for (const endpoint of this.addresses()) {
      const link = await this.#openForClient(endpoint).catch((error: unknown) => {
        failure ??= error
        return undefined
      })
      if (link !== undefined) return link
    }
    throw failure
  }

  /** Returns a bootstrap address that responds, or else a known broker that does. */
  async #findResponsiveAddress(): Promise<Endpoint> {
    const findFirstToRespond = (endpoints: readonly Endpoint[]) =>
      firstSuccess(endpoints.map(it => this.#getOrFetchMetadata(it).then(() => it)))
    try {
      return await findFirstToRespond(this.#options.bootstrap)
    } catch (error) {
      return await findFirstToRespond([...this.#addresses.values()]).catch(() => Promise.reject(error as Error))
    }
  }

  /** The search for a responsive address fetches metadata, which updates the addresses of the brokers. */
  async #refreshAddresses(): Promise<void> {
    if (this.#canSendOwnRequests) await this.#findResponsiveAddress()
  }

  /** Returns recent metadata from this address, or fetches it. Failures are not cached, so that a broker is used as soon as it is back. */
  #getOrFetchMetadata(endpoint: Endpoint): Promise<Metadata> {
    const { clock } = this.#env
    const key = endpointText(endpoint)
    const cached = this.#metadataCache.get(key)
    if (cached !== undefined && clock.monotonicMs() < cached.untilMs) return cached.response
    // The entry stays valid while its request is in flight. Afterwards it expires soon, or at once if the request has failed.
    const entry = { response: this.#fetchMetadata(endpoint, noTopics), untilMs: Number.POSITIVE_INFINITY }
    setNewest(this.#metadataCache, key, entry, brokersMax)
    entry.response.then(
      () => (entry.untilMs = clock.monotonicMs() + metadataCacheMs),
      () => (entry.untilMs = Number.NEGATIVE_INFINITY),
    )
    return entry.response
  }

  /** Fetches metadata on a temporary link. */
  async #fetchMetadata(endpoint: Endpoint, topics: MetadataTopics): Promise<Metadata> {
    const link = await this.#connect(endpoint)
    const response = await this.#authenticateAndRun(link, () => this.#fetchVerifiedMetadata(link, topics))
    link.end()
    return response
  }

  /**
   * Fetches the first metadata. This uses our regular Kafka client's connection instead of a BrokerLink, because its errors explain
   * wrong TLS or SASL settings. A loop back to the proxy is impossible here, because the proxy is not listening yet.
   */
  async #discoverAt(endpoint: Endpoint): Promise<Metadata> {
    this.#rejectKnownMismatch(endpoint)
    const { sasl } = this.#options
    const options = {
      clientId: proxyClientId,
      requestTimeoutMs: timeoutMs,
      ...(await this.#loadTlsOptions()),
      ...(sasl && { sasl }),
    }
    // If the broker closes the connection at ApiVersions, version 0 of that request is tried.
    const connection = await openConnection(endpoint, options, this.#env).catch((error: unknown) => {
      if (!(error instanceof ClosedAtFirstRequest)) throw error
      return openConnection(endpoint, { ...options, firstVersion: 0 }, this.#env)
    })
    try {
      const version = connection.negotiatedVersion(metadata)
      if (version === undefined) throw new Error(`${endpointText(endpoint)} is a controller: name a broker`)
      const response = await connection.call(metadata, version, metadataRequest(version, noTopics))
      const hasAuthenticated = sasl !== undefined
      return this.#checkClusterId(endpoint, response, hasAuthenticated)
    } catch (error) {
      // A broker that requires SASL closes the connection at the first request after ApiVersions.
      throw error instanceof ConnectionLost ? new AuthenticationRequired(error.message, { cause: error }) : error
    } finally {
      connection.close()
    }
  }

  /** Opens a link for a client. The cluster id is checked now if possible, and otherwise once the client has authenticated. */
  async #openForClient(endpoint: Endpoint): Promise<BrokerLink> {
    if (!this.#canSendOwnRequests) await this.#rejectLoopToProxy(endpoint)
    const link = await this.#connect(endpoint)
    const verifyCluster = () => this.#authenticateAndRun(link, () => this.#fetchVerifiedMetadata(link, noTopics))
    if (this.#canSendOwnRequests) await verifyCluster()
    else link.checkAfterAuthentication(verifyCluster)
    return link
  }

  /**
   * Sends ApiVersions to the address, and rejects if that request arrives at the proxy itself. This needs a temporary link, because a
   * broker allows only one ApiVersions request before SASL, and the client will send its own.
   */
  async #rejectLoopToProxy(endpoint: Endpoint): Promise<void> {
    if (this.#loopFreeAddresses.has(endpointText(endpoint))) return
    const link = await this.#connect(endpoint)
    await this.#authenticateAndRun(link, () => link.apiRanges())
    link.end()
    setNewest(this.#loopFreeAddresses, endpointText(endpoint), true, brokersMax)
  }

  async #connect(endpoint: Endpoint): Promise<BrokerLink> {
    // Throws if the address is one of the proxy's own ports.
    this.#ownPorts.refuse(endpoint)
    this.#rejectKnownMismatch(endpoint)
    const socket = await this.#env.network.connect(endpoint, {
      timeoutMs,
      // The socket may reuse its buffer as soon as the data handler has returned.
      lendsBytes: 'until-returned',
      ...(await this.#loadTlsOptions()),
    })
    return new BrokerLink(socket, endpoint, this.#budget, this.#env)
  }

  /** Authenticates if the proxy has credentials, and then sends the proxy's own requests. Closes the connection if anything fails. */
  async #authenticateAndRun<T>(link: BrokerLink, request: () => Promise<T>): Promise<T> {
    const { sasl } = this.#options
    // Authentication takes several round trips.
    const limitMs = sasl === undefined ? timeoutMs : 3 * timeoutMs
    const stepName = sasl === undefined ? 'the response' : 'the sign-in'
    const cancel = this.#env.timers.after(limitMs, () => link.giveUp(new Error(`${stepName} has taken too long`)))
    // If a request on this link arrives at one of the proxy's own ports, the link is a loop, and the request fails.
    const stopWatching = this.#ownPorts.watch(link)
    try {
      if (sasl !== undefined) await link.signIn(sasl)
      return await request()
    } catch (error) {
      link.giveUp(error as Error)
      throw error
    } finally {
      cancel()
      stopWatching()
    }
  }

  async #fetchVerifiedMetadata(link: BrokerLink, topics: MetadataTopics): Promise<Metadata> {
    // If the proxy cannot send its own requests, this runs only after the client has authenticated on the link.
    const hasAuthenticated = this.#options.sasl !== undefined || !this.#canSendOwnRequests
    const response = this.#checkClusterId(link.endpoint, await link.requestMetadata(topics), hasAuthenticated)
    this.learn(response.brokers)
    return response
  }

  /** Throws unless the response comes from the pinned cluster. */
  #checkClusterId(endpoint: Endpoint, response: Metadata, hasAuthenticated: boolean): Metadata {
    if (response.errorCode !== 0) throw new Error(`Metadata: ${errorName(response.errorCode)}`)
    const foundId = response.clusterId || null
    // The first cluster id that is seen becomes the pinned one.
    const expectedId = this.#pin.learn(foundId)
    if (foundId === expectedId) return response
    // Another cluster at a bootstrap address means that the cluster has been replaced.
    const isReplacement = this.#options.bootstrap.some(it => isSameEndpoint(it, endpoint))
    const mismatch = { address: endpointText(endpoint), expectedId, foundId, isReplacement }
    // If credentials have gone to the wrong cluster, the mismatch is remembered, so that they are not sent there again.
    if (hasAuthenticated) this.#pin.mismatches?.add(mismatch)
    throw this.#toError(mismatch)
  }

  #rejectKnownMismatch(endpoint: Endpoint): void {
    const mismatch = findMismatch(this.#pin, endpointText(endpoint), this.#pin.expectedId())
    if (mismatch !== undefined) throw this.#toError(mismatch)
  }

  #toError({ address, expectedId, foundId, isReplacement }: Mismatch): Error {
    if (isReplacement) return new ClusterReplacedError(address, expectedId, foundId, this.#pin.advice)
    return new OtherClusterError(
      `another cluster answers at ${address}: ${describeClusterId(foundId)} instead of ${describeClusterId(expectedId)}`,
    )
  }

  async #loadTlsOptions(): Promise<{ readonly tls?: TlsOptions }> {
    const { tls } = this.#options
    return tls === undefined ? {} : { tls: typeof tls === 'function' ? await tls() : tls }
  }
}

/** Resolves with the first result. If all attempts fail, rejects with the most informative error. */
function firstSuccess<T>(attempts: readonly Promise<T>[]): Promise<T> {
  return Promise.any(attempts).catch(({ errors }: { errors: Error[] }) => {
    const informative =
      errors.find(it => it instanceof ClusterReplacedError) ?? errors.find(it => it instanceof AuthenticationRequired)
    throw informative ?? (errors[0] as Error)
  })
}
