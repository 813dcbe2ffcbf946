// Fetches the first metadata when the proxy starts. This uses a connection of our regular Kafka client, unlike the proxy's later
// connections, because its errors explain wrong TLS or SASL settings. It cannot loop back to the proxy, which is not listening yet.
import { endpointText } from '../../kafka/env/address-mapping.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { ClosedAtFirstRequest, ConnectionLost } from '../../kafka/wire/connection-errors.ts'
import { openConnection } from '../../kafka/wire/outbound-connection.ts'
import { loadUpstreamTls, type UpstreamSecurity, upstreamTimeoutMs } from './broker-dialer.ts'
import { metadataRequest, type MetadataTopics, proxyClientId } from './broker-link.ts'
import type { ClusterIdCheck } from './cluster-id-check.ts'

/** The broker has closed the connection at the first request after ApiVersions, as it does if it requires SASL. */
export class AuthenticationRequired extends ConnectionLost {}

const noTopics: MetadataTopics = []

/** Returns the brokers and the cluster id. Rejects if the address leads to another cluster than the expected one. */
export async function fetchFirstMetadata(
  endpoint: Endpoint,
  security: UpstreamSecurity,
  clusterId: ClusterIdCheck,
  env: Pick<Env, 'network' | 'timers' | 'random' | 'digest'>,
): Promise<ResponseOf<typeof metadata>> {
  clusterId.rejectKnownMismatch(endpoint)
  const { sasl } = security
  const options = {
    clientId: proxyClientId,
    requestTimeoutMs: upstreamTimeoutMs,
    ...(await loadUpstreamTls(security)),
    ...(sasl && { sasl }),
  }
  // If the broker closes the connection at ApiVersions, version 0 of that request is tried.
  const connection = await openConnection(endpoint, options, env).catch((error: unknown) => {
    if (!(error instanceof ClosedAtFirstRequest)) throw error
    return openConnection(endpoint, { ...options, firstVersion: 0 }, env)
  })
  try {
    const version = connection.negotiatedVersion(metadata)
    if (version === undefined) throw new Error(`${endpointText(endpoint)} is a controller: name a broker`)
    const response = await connection.call(metadata, version, metadataRequest(version, noTopics))
    const hasAuthenticated = sasl !== undefined
    clusterId.verify(endpoint, response, hasAuthenticated)
    return response
  } catch (error) {
    throw error instanceof ConnectionLost ? new AuthenticationRequired(error.message, { cause: error }) : error
  } finally {
    connection.close()
  }
}
