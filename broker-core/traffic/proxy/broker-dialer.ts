// Connects the proxy to one address of the real cluster, with its TLS and SASL settings. The resulting connection is called a link.
// The address may lead back to the proxy, for example if a broker advertises `localhost:9092` and the proxy is listening there. Such a
// *loop* is rejected: before connecting if the address shows it, and otherwise when the link's first request arrives at the proxy.
import { setNewest } from '../../kafka/base/newest-entries.ts'
import { endpointText } from '../../kafka/env/address-mapping.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { Endpoint, TlsOptions } from '../../kafka/env/network.ts'
import type { SaslCredentials } from '../../kafka/wire/sasl-client.ts'
import { BrokerLink } from './broker-link.ts'
import type { ClusterIdCheck } from './cluster-id-check.ts'
import type { FrameBudget } from './frame-budget.ts'
import type { OwnPorts } from './own-ports.ts'

export interface UpstreamSecurity {
  readonly tls?: TlsOptions | (() => Promise<TlsOptions>) | undefined
  readonly sasl?: SaslCredentials | undefined
}

interface DialerParts {
  readonly security: UpstreamSecurity
  /** Limits the memory for large responses, across all links. */
  readonly budget: FrameBudget
  /** The ports on which the proxy is listening. */
  readonly ownPorts: OwnPorts
  readonly clusterId: ClusterIdCheck
  /** How many addresses are remembered as being free of loops. */
  readonly addressesMax: number
  readonly env: Pick<Env, 'network' | 'timers' | 'random' | 'digest'>
}

/** The timeout for connecting, and for each of the proxy's own requests. */
export const upstreamTimeoutMs = 10_000

export class BrokerDialer {
  readonly #parts: DialerParts
  /** The addresses that have passed `rejectLoopToProxy`. */
  readonly #loopFreeAddresses = new Map<string, true>()

  constructor(parts: DialerParts) {
    this.#parts = parts
  }

  async connect(endpoint: Endpoint): Promise<BrokerLink> {
    // Throws if the address is one of the proxy's own ports.
    this.#parts.ownPorts.refuse(endpoint)
    this.#parts.clusterId.rejectKnownMismatch(endpoint)
    const socket = await this.#parts.env.network.connect(endpoint, {
      timeoutMs: upstreamTimeoutMs,
      // The socket may reuse its buffer as soon as the data handler has returned.
      lendsBytes: 'until-returned',
      ...(await loadUpstreamTls(this.#parts.security)),
    })
    return new BrokerLink(socket, endpoint, this.#parts.budget, this.#parts.env)
  }

  /** Authenticates if the proxy has credentials, and then sends the proxy's own requests. Closes the connection if anything fails. */
  async authenticateAndRun<T>(link: BrokerLink, request: () => Promise<T>): Promise<T> {
    const { sasl } = this.#parts.security
    // Authentication takes several round trips.
    const limitMs = sasl === undefined ? upstreamTimeoutMs : 3 * upstreamTimeoutMs
    const stepName = sasl === undefined ? 'the response' : 'the sign-in'
    const cancel = this.#parts.env.timers.after(limitMs, () => link.giveUp(new Error(`${stepName} has taken too long`)))
    // If a request on this link arrives at one of the proxy's own ports, the link is a loop, and the request fails.
    const stopWatching = this.#parts.ownPorts.watch(link)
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

  /**
   * Sends ApiVersions to the address, and rejects if that request arrives at the proxy itself. This needs a temporary link, because a
   * broker allows only one ApiVersions request before SASL, and the client will send its own.
   */
  async rejectLoopToProxy(endpoint: Endpoint): Promise<void> {
    if (this.#loopFreeAddresses.has(endpointText(endpoint))) return
    const link = await this.connect(endpoint)
    await this.authenticateAndRun(link, () => link.apiRanges())
    link.end()
    setNewest(this.#loopFreeAddresses, endpointText(endpoint), true, this.#parts.addressesMax)
  }
}

/** Returns the `tls` option for a connection, or no option for plaintext. */
export async function loadUpstreamTls({ tls }: UpstreamSecurity): Promise<{ readonly tls?: TlsOptions }> {
  return tls === undefined ? {} : { tls: typeof tls === 'function' ? await tls() : tls }
}
