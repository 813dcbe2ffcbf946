// The last step of a connection test. Clients use the bootstrap addresses only at first, and then connect to the addresses that the brokers
// advertise, which may belong to another network, as often with Docker. If those fail, this looks for mappings that would help. A mapping
// replaces an advertised address with one that this computer can reach, as in `kafka:9092=localhost:29092`.
import { isOtherCluster } from '../../broker-core/client/connections/cluster-guard.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { appendHint, NetworkError, type Endpoint } from '../../broker-core/kafka/env/network.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import type { TunnelSuggestion } from '../contract/views/tunnels.ts'
import { tunneledNetwork } from './tunnels/client-tunnel.ts'
import { findMappings, type MappingSearch } from './find-mappings.ts'
import { applyMappings, type ProbeContext, probeTcp } from './probe-network.ts'

/** The brokers are unreachable at their advertised addresses, but reachable with these mappings. */
export class MappingsNeeded extends Error {
  /** The UI offers to add these mappings to the connection. */
  readonly offer: TunnelSuggestion
  constructor(problem: string, mappings: readonly string[]) {
    super(problem)
    this.offer = { kind: 'mappings', mappings }
  }
}

/** Returns the advertised addresses if every broker accepts a TCP connection and responds to a request there. Otherwise throws. */
export async function testAdvertisedAddresses(client: KafkaClient, context: ProbeContext): Promise<string> {
  const { clusterId, brokers: byId } = client.cluster()
  const brokers = [...byId.values()]
  const [tcpResults, apiResults] = await Promise.all([
    Promise.allSettled(brokers.map(it => probeTcp(it, context))),
    Promise.allSettled(brokers.map(endpoint => client.versionsOf(metadata, { to: 'address', endpoint }))),
  ])
  const hasFailedTcp = (index: number): boolean => tcpResults[index]?.status === 'rejected'
  const failedBrokers = brokers.filter((_, index) => hasFailedTcp(index) || apiResults[index]?.status === 'rejected')
  if (failedBrokers.length === 0) return brokers.map(({ host, port }) => `${host}:${port}`).join(', ')
  const unreachableBrokers = brokers.filter((_, index) => hasFailedTcp(index))
  const errors = [...tcpResults, ...apiResults].flatMap(it => (it.status === 'rejected' ? [it.reason as Error] : []))
  const problem = explainErrors(errors, unreachableBrokers, context)
  // Without a cluster id, a broker that is found at another address could belong to any cluster.
  if (clusterId === null) throw problem
  const mappings = await findMappings(failedBrokers, createMappingSearch(context, clusterId, byId.size))
  throw mappings.length === 0 ? problem : new MappingsNeeded(problem.message, mappings)
}

/** Returns the one error to report. `unreachableBrokers` are those that did not accept a TCP connection. */
function explainErrors(
  errors: readonly Error[],
  unreachableBrokers: readonly (Endpoint & { readonly nodeId: number })[],
  { routing }: ProbeContext,
): Error {
  // The address works, but a broker of another cluster has responded there.
  const otherClusterError = errors.find(isOtherCluster)
  if (otherClusterError !== undefined) return otherClusterError
  const [firstError] = errors
  if (firstError !== undefined && unreachableBrokers.length === 0) return firstError
  const names = unreachableBrokers.map(({ nodeId, host, port }) => `broker ${nodeId} at ${host}:${port}`).join(', ')
  const usesTunnelOrMappings = routing !== undefined
  if (usesTunnelOrMappings && firstError instanceof NetworkError)
    return new Error(`the tunnel does not reach ${names}: ${firstError.detail}`)
  const hint = errors.map(({ cause }) => (cause instanceof NetworkError ? cause.hint : undefined)).find(it => it !== undefined)
  const text = `this computer cannot reach ${names}: advertised.listeners may name an address of another network`
  return new Error(appendHint(text, hint))
}

/** `findMappings` looks for the brokers on the bootstrap hosts. It connects through the tunnel, but without the existing mappings. */
function createMappingSearch(context: ProbeContext, clusterId: string, brokerCount: number): MappingSearch {
  const { endpoints, security, routing, env } = context
  const routingWithoutMappings = routing === undefined ? undefined : { ...routing, mappings: [] }
  return {
    typed: endpoints,
    reachable: endpoint => applyMappings(context, endpoint),
    security,
    env: { ...env, network: tunneledNetwork(routingWithoutMappings) },
    clusterId,
    brokerCount,
  }
}
