// Opens the proxy's connections to the real cluster, and keeps the addresses of its brokers. The proxy is pinned to one cluster id, and
// rejects any address at which another cluster responds. It works in one of two modes:
// - Normally it can send requests of its own, and checks the cluster id with a Metadata request before it hands a connection to a client.
// - If the cluster requires authentication and only the clients have credentials, the check waits until the client has authenticated.
// A connection to a broker is called a link (`BrokerLink`).

import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { Env } from '../../kafka/env/env.ts'
import { type Endpoint, isSameEndpoint, type TlsOptions } from '../../kafka/env/network.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import type { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import {
  describeClusterId,
  type ClusterPin,
  ClusterReplacedError,
  createInMemoryClusterPin,
  type Mismatch,
} from '../../kafka/wire/cluster-pin.ts'
import type { SaslCredentials } from '../../kafka/wire/sasl-client.ts'
import type { BrokerAddress } from './addresses.ts'
import { BrokerDialer } from './broker-dialer.ts'
import type { BrokerLink, MetadataTopics } from './broker-link.ts'
import { ClusterIdCheck } from './cluster-id-check.ts'
import { AuthenticationRequired, fetchFirstMetadata } from './first-contact.ts'
import type { FrameBudget } from './frame-budget.ts'
import type { OwnPorts } from './own-ports.ts'
import { RecentMetadata } from './recent-metadata.ts'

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
export const bootstrapNodeId = -1
export const proxiedBrokersMax = 1_000
/** A Metadata request for no topics returns only the brokers and the cluster id. */
const noTopics: MetadataTopics = []

/** Another cluster has responded at a broker's address. At a bootstrap address, that is a ClusterReplacedError instead. */
export class OtherClusterError extends Error {}

/** Tracks the brokers of the cluster behind the proxy, and opens connections to them. The cluster id is checked on each connection. */
export class Upstream {
  readonly #options: UpstreamOptions
  readonly #env: ProxyEnv
  /** The brokers' addresses, by node id. */
  readonly #addresses = new Map<number, Endpoint>()
  readonly #clusterId: ClusterIdCheck
  /** Connects and authenticates, and makes sure that the proxy never connects to one of its own ports. */
  readonly #dialer: BrokerDialer
  /** Caches the metadata from each address for a moment, so that new connections share one request. */
  readonly #recentMetadata: RecentMetadata
  /** Set by `discover`. It stays false if the cluster requires authentication and only the clients have credentials. */
  #canSendOwnRequests = false

  constructor(options: UpstreamOptions, budget: FrameBudget, ownPorts: OwnPorts, env: ProxyEnv) {
    this.#options = options
    this.#env = env
    const pin = options.pin ?? createInMemoryClusterPin('If this is intended, restart the proxy.')
    this.#clusterId = new ClusterIdCheck(pin, options, mismatch => toMismatchError(mismatch, pin))
    this.#dialer = new BrokerDialer({
      security: options,
      budget,
      ownPorts,
      clusterId: this.#clusterId,
      addressesMax: proxiedBrokersMax,
      env,
    })
    this.#recentMetadata = new RecentMetadata(endpoint => this.#fetchMetadata(endpoint, noTopics), proxiedBrokersMax, env.clock)
  }

  /**
   * Makes the first contact with the cluster, and returns its brokers. Returns undefined if the cluster requires credentials that the
   * proxy does not have. Rejects if no bootstrap address responds.
   */
  async discover(): Promise<readonly BrokerAddress[] | undefined> {
    try {
      const attempts = this.#options.bootstrap.map(endpoint =>
        fetchFirstMetadata(endpoint, this.#options, this.#clusterId, this.#env),
      )
      const { brokers } = await firstSuccess(attempts)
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
    this.#recentMetadata.clear()
  }

  learn(brokers: readonly BrokerAddress[]): void {
    for (const { nodeId, host, port } of brokers) setNewest(this.#addresses, nodeId, { host, port }, proxiedBrokersMax)
  }

  addresses(): Endpoint[] {
    return [...this.#options.bootstrap, ...this.#addresses.values()]
  }

  /** Opens a connection to exactly this broker, and authenticates it if the proxy has credentials. */
  async open(nodeId: number): Promise<BrokerLink> {
    if (nodeId === bootstrapNodeId) return await this.#openToAnyBroker()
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
    if (this.#canSendOwnRequests) await this.#recentMetadata.getOrFetch(endpoint)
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
    // Without requests of its own, the proxy can only try one address after the other.
    let firstError: unknown
    for (const endpoint of this.addresses()) {
      const link = await this.#openForClient(endpoint).catch((error: unknown) => {
        firstError ??= error
        return undefined
      })
      if (link !== undefined) return link
    }
    throw firstError
  }

  /** Returns a bootstrap address that responds, or else a known broker that does. */
  async #findResponsiveAddress(): Promise<Endpoint> {
    const findFirstToRespond = (endpoints: readonly Endpoint[]) =>
      firstSuccess(endpoints.map(it => this.#recentMetadata.getOrFetch(it).then(() => it)))
    try {
      return await findFirstToRespond(this.#options.bootstrap)
    } catch (bootstrapError) {
      return await findFirstToRespond([...this.#addresses.values()]).catch(() => Promise.reject(bootstrapError as Error))
    }
  }

  /** The search for a responsive address fetches metadata, which updates the addresses of the brokers. */
  async #refreshAddresses(): Promise<void> {
    if (this.#canSendOwnRequests) await this.#findResponsiveAddress()
  }

  /** Fetches metadata on a temporary link. */
  async #fetchMetadata(endpoint: Endpoint, topics: MetadataTopics): Promise<Metadata> {
    const link = await this.#dialer.connect(endpoint)
    const response = await this.#dialer.authenticateAndRun(link, () => this.#fetchVerifiedMetadata(link, topics))
    link.end()
    return response
  }

  /** Opens a link for a client. The cluster id is checked now if possible, and otherwise once the client has authenticated. */
  async #openForClient(endpoint: Endpoint): Promise<BrokerLink> {
    if (!this.#canSendOwnRequests) await this.#dialer.rejectLoopToProxy(endpoint)
    const link = await this.#dialer.connect(endpoint)
    const verifyCluster = () => this.#dialer.authenticateAndRun(link, () => this.#fetchVerifiedMetadata(link, noTopics))
    if (this.#canSendOwnRequests) await verifyCluster()
    else link.checkAfterAuthentication(verifyCluster)
    return link
  }

  /** Fetches metadata, and updates the addresses of the brokers from it. Throws if it does not come from the pinned cluster. */
  async #fetchVerifiedMetadata(link: BrokerLink, topics: MetadataTopics): Promise<Metadata> {
    // If the proxy cannot send its own requests, this runs only after the client has authenticated on the link.
    const hasAuthenticated = this.#options.sasl !== undefined || !this.#canSendOwnRequests
    const response = await link.requestMetadata(topics)
    this.#clusterId.verify(link.endpoint, response, hasAuthenticated)
    this.learn(response.brokers)
    return response
  }
}

/** `isReplacement` is set if the other cluster has responded at a bootstrap address. */
function toMismatchError({ address, expectedId, foundId, isReplacement }: Mismatch, { advice }: ClusterPin): Error {
  if (isReplacement) return new ClusterReplacedError(address, expectedId, foundId, advice)
  return new OtherClusterError(
    `another cluster answers at ${address}: ${describeClusterId(foundId)} instead of ${describeClusterId(expectedId)}`,
  )
}

/** Resolves with the first result. If all attempts fail, rejects with the most informative error. */
function firstSuccess<T>(attempts: readonly Promise<T>[]): Promise<T> {
  return Promise.any(attempts).catch(({ errors }: { errors: Error[] }) => {
    const informative =
      errors.find(it => it instanceof ClusterReplacedError) ?? errors.find(it => it instanceof AuthenticationRequired)
    throw informative ?? (errors[0] as Error)
  })
}
