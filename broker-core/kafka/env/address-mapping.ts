import { type Endpoint, type Network, NetworkError } from './network.ts'

/** One side of a mapping. An advertised address without a port matches every port, and a reachable one without a port keeps the port. */
interface MappedAddress {
  readonly host: string
  readonly port: number | undefined
}

/** Tells where to connect if a broker advertises an address that this computer cannot reach, such as one inside Docker. */
export interface AddressMapping {
  readonly advertised: MappedAddress
  readonly reachable: MappedAddress
}

/** Reads `ADVERTISED=REACHABLE`, such as `kafka:9092=localhost:29092` or `kafka=localhost`. Throws TypeError. */
export function parseAddressMapping(text: string): AddressMapping {
  const [advertised, reachable, ...extraSides] = text.split('=').map(side => parseSide(side.trim()))
  if (advertised === undefined || reachable === undefined || extraSides.length > 0)
    throw new TypeError(
      `${JSON.stringify(text)} is not a mapping: write ADVERTISED=REACHABLE, such as kafka:9092=localhost:29092`,
    )
  return { advertised, reachable }
}

function parseSide(text: string): MappedAddress | undefined {
  // Either an IPv6 address in brackets or a host name, and then an optional port.
  const [, ipv6Address, name, portText] = /^(?:\[([\dA-Fa-f:.]+)\]|([^\s:,/=[\]]+))(?::(\d{1,5}))?$/.exec(text) ?? []
  const host = ipv6Address ?? name
  const port = portText === undefined ? undefined : Number(portText)
  const isPortInvalid = port !== undefined && (port === 0 || port > 65_535)
  return host === undefined || isPortInvalid ? undefined : { host, port }
}

/** An address as people write it, with an IPv6 address in brackets. */
export const endpointText = ({ host, port }: Endpoint): string => `${host.includes(':') ? `[${host}]` : host}:${port}`

/** A mapping that names the port wins over one for the whole host. The result is not mapped again. */
export function reachableEndpoint(mappings: readonly AddressMapping[], endpoint: Endpoint): Endpoint {
  const hostMappings = mappings.filter(({ advertised }) => advertised.host.toLowerCase() === endpoint.host.toLowerCase())
  const mapping =
    hostMappings.find(it => it.advertised.port === endpoint.port) ?? hostMappings.find(it => it.advertised.port === undefined)
  return mapping === undefined ? endpoint : { host: mapping.reachable.host, port: mapping.reachable.port ?? endpoint.port }
}

/** Connects to the reachable address in place of the advertised one. TLS still asks for the advertised name, and checks it. */
export function mappedNetwork(network: Network, mappings: readonly AddressMapping[]): Network {
  if (mappings.length === 0) return network
  return {
    listen: (...args) => network.listen(...args),
    async connect(endpoint, options) {
      const reachable = reachableEndpoint(mappings, endpoint)
      if (reachable === endpoint) return await network.connect(endpoint, options)
      try {
        return await network.connect(reachable, { advertised: endpoint, ...options })
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error
        throw new NetworkError(error.kind, `${error.detail} (${endpointText(endpoint)} is mapped to ${endpointText(reachable)})`)
      }
    },
  }
}
