import { type Endpoint, type Network, NetworkError } from './network.ts'

/** An address of a mapping. Without a port, it stands for every port of the host, and the port stays as it is. */
interface MappedAddress {
  readonly host: string
  readonly port: number | undefined
}

/** Where this computer reaches a broker that advertises an address of another network. */
export interface AddressMapping {
  readonly advertised: MappedAddress
  readonly reachable: MappedAddress
}

/** Reads `ADVERTISED=REACHABLE`, such as `kafka:9092=localhost:29092` or `kafka=localhost`. Throws TypeError. */
export function parseAddressMapping(text: string): AddressMapping {
  const [advertised, reachable, ...more] = text.split('=').map(side => parseSide(side.trim()))
  if (advertised === undefined || reachable === undefined || more.length > 0)
    throw new TypeError(
      `${JSON.stringify(text)} is not a mapping: write ADVERTISED=REACHABLE, such as kafka:9092=localhost:29092`,
    )
  return { advertised, reachable }
}

function parseSide(text: string): MappedAddress | undefined {
  const [, inBrackets, name, digits] = /^(?:\[([\dA-Fa-f:.]+)\]|([^\s:,/=[\]]+))(?::(\d{1,5}))?$/.exec(text) ?? []
  const host = inBrackets ?? name
  const port = digits === undefined ? undefined : Number(digits)
  return host === undefined || port === 0 || (port ?? 0) > 65_535 ? undefined : { host, port }
}

/** An address as people write it, with an IPv6 address in brackets. */
export const endpointText = ({ host, port }: Endpoint): string => `${host.includes(':') ? `[${host}]` : host}:${port}`

/** A mapping that names the port wins over one for the whole host. The result is not mapped again. */
export function reachableEndpoint(mappings: readonly AddressMapping[], endpoint: Endpoint): Endpoint {
  const ofHost = mappings.filter(({ advertised }) => advertised.host.toLowerCase() === endpoint.host.toLowerCase())
  const found = ofHost.find(it => it.advertised.port === endpoint.port) ?? ofHost.find(it => it.advertised.port === undefined)
  return found === undefined ? endpoint : { host: found.reachable.host, port: found.reachable.port ?? endpoint.port }
}

/** Connects to the reachable address in place of the advertised one. TLS still asks for the advertised name, and checks it. */
export function mappedNetwork(network: Network, mappings: readonly AddressMapping[]): Network {
  if (mappings.length === 0) return network
  return {
    listen: (...given) => network.listen(...given),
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
