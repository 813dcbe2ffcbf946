import { endpointText } from '../../kafka/env/address-mapping.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import type { BrokerLink } from './broker-link.ts'

/** The usual names of this computer: localhost, *.localhost, 127.0.0.1, 0.0.0.0, ::1 and so on. `intercept` catches all others. */
const ownHost = /^((.+\.)?localhost\.?|(::ffff:)?127\.0\.0\.1|127\.1|0\.0\.0\.0|::1?)$/i
/** In a request, the correlation id follows the API key and version. */
const correlationIdAt = 4
const correlationIdBytes = 4

/** Thrown if a broker's address leads back to the proxy. */
export class OwnAddress extends Error {
  constructor(endpoint: Endpoint) {
    const address = endpointText(endpoint)
    super(
      `${address} leads to a port of the proxy itself. Choose another --port, or map the address to the real broker: --map ${address}=HOST:PORT`,
    )
  }
}

interface OwnPortsOptions {
  /** The ports on which the proxy listens. */
  ports(): readonly number[]
  /** Returns where a connection to this address goes, after mappings. Undefined if it goes through a tunnel. */
  dialled(endpoint: Endpoint): Endpoint | undefined
}

/**
 * Keeps the proxy from connecting to itself, which would loop forever. `refuse` rejects addresses that obviously do. For the others, each
 * connection to a broker (a `BrokerLink`) starts with a request that has a random correlation id, `firstOwnId`. If a request with that id
 * arrives at one of the proxy's own ports, `intercept` recognizes it.
 */
export class OwnPorts {
  readonly #options: OwnPortsOptions
  /** The connections that are being opened, by the correlation id of their first request. */
  readonly #openingLinks = new Map<number, BrokerLink>()

  constructor(options: OwnPortsOptions) {
    this.#options = options
  }

  /** Returns the port of this computer that a connection to the address would reach, if that is evident from the address. */
  localPortOf(endpoint: Endpoint): number | undefined {
    const destination = this.#options.dialled(endpoint)
    return destination !== undefined && ownHost.test(destination.host) ? destination.port : undefined
  }

  /** Throws OwnAddress if the address is evidently one of the proxy's. */
  refuse(endpoint: Endpoint): void {
    const port = this.localPortOf(endpoint)
    if (port !== undefined && this.#options.ports().includes(port)) throw new OwnAddress(endpoint)
  }

  /** Watches the proxy's ports for the first request of this connection, until the returned function is called. */
  watch(link: BrokerLink): () => void {
    this.#openingLinks.set(link.firstOwnId, link)
    return () => void this.#openingLinks.delete(link.firstOwnId)
  }

  /**
   * Returns true if the proxy has sent this request itself, and then fails the connection that it was sent on. Host names, tunnels
   * and port forwarding can all lead back to the proxy without the address showing it.
   */
  intercept(frame: Uint8Array): boolean {
    if (this.#openingLinks.size === 0 || frame.length < correlationIdAt + correlationIdBytes) return false
    const link = this.#openingLinks.get(new DataView(frame.buffer, frame.byteOffset).getInt32(correlationIdAt))
    link?.giveUp(new OwnAddress(link.endpoint))
    return link !== undefined
  }
}
