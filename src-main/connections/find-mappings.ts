// Helps when a bootstrap address works but the addresses that the brokers advertise do not, as often with Docker. It looks for those
// brokers elsewhere, and suggests address mappings of the form `ADVERTISED=ACTUAL`, such as `kafka:9092=localhost:29092`.
import { clusterIdOf } from '../../broker-core/client/connections/cluster-id.ts'
import { endpointText } from '../../broker-core/kafka/env/address-mapping.ts'
import type { Env } from '../../broker-core/kafka/env/env.ts'
import { type Endpoint, isSameEndpoint, type Network } from '../../broker-core/kafka/env/network.ts'
import { errorCode } from '../../broker-core/kafka/model/kafka-errors.ts'
import { apiVersions } from '../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { describeConfigs } from '../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { openConnection, type OutboundConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'
import { type ClientSecurity, securityOptions } from './authentication/credentials.ts'

interface Broker extends Endpoint {
  readonly nodeId: number
}

export interface MappingSearch {
  readonly clusterId: string
  readonly brokerCount: number
  /** The bootstrap addresses, as the user typed them. */
  readonly typed: readonly Endpoint[]
  /** Applies the connection's existing mappings to an address. */
  readonly reachable: (endpoint: Endpoint) => Endpoint
  readonly security: ClientSecurity
  /** Its network uses the connection's tunnel, but not its mappings. */
  readonly env: Env
}

const timeoutMs = 3_000
/** Further brokers and bootstrap addresses are not probed. */
const brokersMax = 20
const bootstrapAddressesMax = 10
/** The first version of ApiVersions that checks the cluster id and node id (KIP-1242). */
const idCheckMinVersion = 5
const brokerResourceType = 4

/**
 * Probes for each broker on the bootstrap hosts, at both the bootstrap port and the advertised one. Returns a mapping for each broker
 * that confirms its cluster id and node id there.
 */
export async function findMappings(brokers: readonly Broker[], search: MappingSearch): Promise<readonly string[]> {
  const bootstrapAddresses = search.typed.slice(0, bootstrapAddressesMax).map(search.reachable)
  const findMapping = async (broker: Broker) => {
    const atAdvertisedPort = [...new Set(bootstrapAddresses.map(it => it.host))].map(host => ({ host, port: broker.port }))
    const candidates = [
      ...bootstrapAddresses,
      ...atAdvertisedPort.filter(it => !bootstrapAddresses.some(known => isSameEndpoint(known, it))),
    ]
    const probeResults = await Promise.all(
      candidates.map((candidate, index) => {
        const isBootstrapAddress = index < bootstrapAddresses.length
        return isBrokerAt(candidate, broker, isBootstrapAddress, search)
      }),
    )
    const found = candidates[probeResults.indexOf(true)]
    return found === undefined ? [] : [`${endpointText(broker)}=${endpointText(found)}`]
  }
  // Skip a broker whose advertised address is also a bootstrap address, because its mapping would redirect the bootstrap address too.
  const mappableBrokers = brokers.filter(broker => !search.typed.some(it => isSameEndpoint(it, broker)))
  return (await Promise.all(mappableBrokers.slice(0, brokersMax).map(findMapping))).flat()
}

/**
 * Whether `broker` is reachable at `candidate`. SASL credentials are sent only to a bootstrap address, which the user entered. Any
 * other address has to identify itself without authentication.
 */
async function isBrokerAt(
  candidate: Endpoint,
  broker: Broker,
  isBootstrapAddress: boolean,
  search: MappingSearch,
): Promise<boolean> {
  const { tls, sasl } = securityOptions(search.security)
  const options = {
    clientId: 'brokerbench',
    requestTimeoutMs: timeoutMs,
    ...(tls && { tls }),
    ...(isBootstrapAddress && sasl && { sasl }),
  }
  const { env } = search
  // Connect as if to the broker's advertised address, which TLS checks the certificate against, but dial the candidate.
  const network: Network = {
    ...env.network,
    connect: (advertised, given) => env.network.connect(candidate, { ...given, advertised }),
  }
  let connection: OutboundConnection | undefined
  try {
    connection = await openConnection(broker, options, { ...env, network })
    if ((connection.negotiatedVersion(apiVersions) ?? 0) >= idCheckMinVersion)
      return await confirmsIds(connection, broker, search)
    if ((await clusterIdOf(connection)) !== search.clusterId) return false
    // If the cluster has only one broker, a bootstrap address can only lead to that one.
    return (isBootstrapAddress && search.brokerCount === 1) || (await hasNodeId(connection, broker))
  } catch {
    return false
  } finally {
    connection?.close()
  }
}

/** A broker responds to ApiVersions before authentication, and rejects the ids of another broker. */
async function confirmsIds(connection: OutboundConnection, { nodeId }: Broker, { clusterId }: MappingSearch): Promise<boolean> {
  const request = { clientSoftwareName: 'brokerbench', clientSoftwareVersion: 'test', clusterId, nodeId }
  return (await connection.call(apiVersions, idCheckMinVersion, request)).errorCode === errorCode('NONE')
}

/** Older brokers reveal their node id indirectly: they only describe their own broker configs. */
async function hasNodeId(connection: OutboundConnection, { nodeId }: Broker): Promise<boolean> {
  const version = connection.negotiatedVersion(describeConfigs)
  if (version === undefined) return false
  const resources = [
    { resourceType: brokerResourceType, resourceName: String(nodeId), configurationKeys: ['broker.id', 'node.id'] },
  ]
  const [result] = (await connection.call(describeConfigs, version, { ...describeConfigs.request.zero, resources })).results
  return result?.errorCode === errorCode('NONE') && result.configs.some(({ value }) => value === String(nodeId))
}
