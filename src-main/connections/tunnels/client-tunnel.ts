import { type AddressMapping, mappedNetwork } from '../../../broker-core/kafka/env/address-mapping.ts'
import type { Network } from '../../../broker-core/kafka/env/network.ts'
import { dialledNetwork, nodeNetwork } from '../../../broker-core/kafka/env/node/network/network.ts'
import { dialRelay, type RelayAddress } from './relay.ts'

/** What a client needs to use its connection's tunnel and mappings. Plain data, so that it can be sent to worker processes. */
export interface ClientTunnel {
  /** These translate the addresses that brokers advertise to addresses that this computer can reach. */
  readonly mappings: readonly AddressMapping[]
  /** The local socket through which all clients of the connection share its tunnel, such as SSH. Null without a tunnel. */
  readonly relay: RelayAddress | null
}

/** Returns the network for everything that talks to the brokers of a connection. Without a tunnel or mappings, it connects directly. */
export function tunneledNetwork(tunnel: ClientTunnel | undefined): Network {
  if (tunnel === undefined) return nodeNetwork
  const { relay, mappings } = tunnel
  const network = relay === null ? nodeNetwork : dialledNetwork((endpoint, timeoutMs) => dialRelay(relay, endpoint, timeoutMs))
  return mappedNetwork(network, mappings)
}
