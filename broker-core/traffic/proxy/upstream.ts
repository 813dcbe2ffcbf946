import { setNewest } from '../../kafka/base/newest-entries.ts'
import { endpointText } from '../../kafka/env/address-mapping.ts'
import type { Env } from '../../kafka/env/env.ts'
import { type Endpoint, isSameEndpoint, type TlsOptions } from '../../kafka/env/network.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { ClosedAtFirstRequest, ConnectionLost } from '../../kafka/wire/connection-errors.ts'
import { openConnection } from '../../kafka/wire/outbound-connection.ts'
import type { SaslCredentials } from '../../kafka/wire/sasl-client.ts'
import type { BrokerAddress } from './addresses.ts'
import { BrokerLink, proxyClientId } from './broker-link.ts'
import type { FrameBudget } from './frame-budget.ts'

/** How the proxy reaches its cluster. Mappings and tunnels are part of the network. */
export interface UpstreamOptions {
  readonly bootstrap: readonly Endpoint[]
  readonly tls?: TlsOptions | (() => Promise<TlsOptions>) | undefined
  /** With it, the proxy signs in for its clients. Without it, their own sign-in is passed on. */
  readonly sasl?: SaslCredentials | undefined
}

export type ProxyEnv = Pick<Env, 'clock' | 'timers' | 'random' | 'digest' | 'network' | 'compression' | 'crc32c'>
type Metadata = ResponseOf<typeof metadata>

/** Stands for whichever broker answers, on the first port of the proxy. */
export const anyBroker = -1
export const brokersMax = 1_000
const timeoutMs = 10_000
/** Connections that are opened within this time share one question to an address. */
const answerValidMs = 1_000

/** The broker has closed the connection at the first request after ApiVersions. */
class SignInRequired extends ConnectionLost {}

/** The cluster behind the proxy: where its brokers are, and connections to them. */
export class Upstream {
  readonly #options: UpstreamOptions
  readonly #env: ProxyEnv
  readonly #budget: FrameBudget
  readonly #addresses = new Map<number, Endpoint>()
  readonly #answers = new Map<string, { readonly answer: Promise<Metadata>; untilMs: number }>()
  /** Undefined if only the clients can sign in, so that the proxy cannot ask anything. */
  #clusterId: string | null | undefined

  constructor(options: UpstreamOptions, budget: FrameBudget, env: ProxyEnv) {
    this.#options = options
    this.#budget = budget
    this.#env = env
  }

  /** Undefined if the cluster asks for a sign-in that the proxy does not have. Rejects if no bootstrap address answers. */
  async discover(): Promise<readonly BrokerAddress[] | undefined> {
    try {
      const { clusterId, brokers } = await this.#firstAnswer(this.#options.bootstrap)
      this.#clusterId = clusterId
      return brokers
    } catch (error) {
      if (error instanceof SignInRequired && this.#options.sasl === undefined) return undefined
      throw error
    }
  }

  learn(brokers: readonly BrokerAddress[]): void {
    for (const { nodeId, host, port } of brokers) setNewest(this.#addresses, nodeId, { host, port }, brokersMax)
  }

  addresses(): Endpoint[] {
    return [...this.#options.bootstrap, ...this.#addresses.values()]
  }

  /** A connection to this broker, and never to another one. It is signed in if the proxy does that. */
  async open(nodeId: number): Promise<BrokerLink> {
    if (nodeId === anyBroker) return await this.#openAny()
    const known = this.#addressOf(nodeId)
    try {
      return await this.#checkedLink(nodeId)
    } catch (error) {
      await this.#lookAgain().catch(() => undefined)
      if (isSameEndpoint(this.#addressOf(nodeId), known) && !(error instanceof OtherCluster)) throw error
      return await this.#checkedLink(nodeId)
    }
  }

  /** A cluster may advertise an address at which another one listens, such as `localhost:9092`. Rejects unless its own broker answers. */
  async check(endpoint: Endpoint): Promise<void> {
    if (this.#clusterId === undefined) return
    const { clusterId, brokers } = await this.#answerOf(endpoint)
    if (clusterId !== this.#clusterId) throw new OtherCluster(`another cluster answers at ${endpointText(endpoint)}`)
    this.learn(brokers)
  }

  /** Undefined if the proxy cannot ask. */
  async topics(topics: NonNullable<RequestOf<typeof metadata>['topics']>): Promise<Metadata | undefined> {
    if (this.#clusterId === undefined) return undefined
    return await this.#ask(await this.#answering(), topics)
  }

  #addressOf(nodeId: number): Endpoint {
    const address = this.#addresses.get(nodeId)
    if (address === undefined) throw new Error(`the address of broker ${nodeId} is not known`)
    return address
  }

  async #checkedLink(nodeId: number): Promise<BrokerLink> {
    const before = this.#addressOf(nodeId)
    await this.check(before)
    // Another broker of the cluster may have that address by now, and has then told the new one.
    const address = this.#addressOf(nodeId)
    if (!isSameEndpoint(address, before)) await this.check(address)
    return await this.#link(address)
  }

  async #openAny(): Promise<BrokerLink> {
    if (this.#clusterId !== undefined) return await this.#link(await this.#answering())
    let failure: unknown
    for (const endpoint of this.addresses()) {
      const link = await this.#link(endpoint).catch((error: unknown) => void (failure ??= error))
      if (link !== undefined) return link
    }
    throw failure
  }

  /** A bootstrap address, or else a broker that is known. */
  async #answering(): Promise<Endpoint> {
    try {
      return await this.#askBootstrap()
    } catch (error) {
      const checked = [...this.#addresses.values()].map(endpoint => this.check(endpoint).then(() => endpoint))
      return await Promise.any(checked).catch(() => Promise.reject(error as Error))
    }
  }

  async #lookAgain(): Promise<void> {
    if (this.#clusterId !== undefined) await this.#answering()
  }

  /** The user has named these addresses, so a cluster that was created again at them is the one that is meant. */
  async #askBootstrap(): Promise<Endpoint> {
    const { clusterId, brokers, endpoint } = await this.#firstAnswer(this.#options.bootstrap)
    this.#clusterId = clusterId
    this.learn(brokers)
    return endpoint
  }

  async #firstAnswer(endpoints: readonly Endpoint[]): Promise<Metadata & { readonly endpoint: Endpoint }> {
    const answers = endpoints.map(async endpoint => ({ ...(await this.#answerOf(endpoint)), endpoint }))
    return await Promise.any(answers).catch(({ errors }: { errors: Error[] }) =>
      Promise.reject(errors.find(it => it instanceof SignInRequired) ?? (errors[0] as Error)),
    )
  }

  /** A failure is not remembered, so that a broker that is back is used at once. */
  #answerOf(endpoint: Endpoint): Promise<Metadata> {
    const { clock } = this.#env
    const key = endpointText(endpoint)
    const known = this.#answers.get(key)
    if (known !== undefined && clock.monotonicMs() < known.untilMs) return known.answer
    const asked = { answer: this.#ask(endpoint, []), untilMs: Number.POSITIVE_INFINITY }
    setNewest(this.#answers, key, asked, brokersMax)
    asked.answer.then(
      () => (asked.untilMs = clock.monotonicMs() + answerValidMs),
      () => (asked.untilMs = Number.NEGATIVE_INFINITY),
    )
    return asked.answer
  }

  /** On a connection of its own, so that the broker sees nothing but the client on the client's. */
  async #ask(endpoint: Endpoint, topics: RequestOf<typeof metadata>['topics']): Promise<Metadata> {
    const { sasl } = this.#options
    const options = { clientId: proxyClientId, requestTimeoutMs: timeoutMs, ...(await this.#tls()), ...(sasl && { sasl }) }
    const connection = await openConnection(endpoint, options, this.#env).catch((error: unknown) => {
      if (!(error instanceof ClosedAtFirstRequest)) throw error
      return openConnection(endpoint, { ...options, firstVersion: 0 }, this.#env)
    })
    try {
      const version = connection.negotiatedVersion(metadata)
      if (version === undefined) throw new Error(`${endpointText(endpoint)} is a controller: name a broker`)
      return await connection.call(metadata, version, { ...metadata.request.zero, topics, allowAutoTopicCreation: version < 4 })
    } catch (error) {
      throw error instanceof ConnectionLost ? new SignInRequired(error.message, { cause: error }) : error
    } finally {
      connection.close()
    }
  }

  async #link(endpoint: Endpoint): Promise<BrokerLink> {
    const socket = await this.#env.network.connect(endpoint, { timeoutMs, lendsBytes: 'until-returned', ...(await this.#tls()) })
    const link = new BrokerLink(socket, endpoint, this.#budget, this.#env)
    if (this.#options.sasl === undefined) return link
    const cancel = this.#env.timers.after(3 * timeoutMs, () => link.giveUp(new Error('the sign-in has taken too long')))
    try {
      await link.signIn(this.#options.sasl)
      return link
    } catch (error) {
      link.giveUp(error as Error)
      throw error
    } finally {
      cancel()
    }
  }

  async #tls(): Promise<{ readonly tls?: TlsOptions }> {
    const { tls } = this.#options
    return tls === undefined ? {} : { tls: typeof tls === 'function' ? await tls() : tls }
  }
}

class OtherCluster extends Error {}
