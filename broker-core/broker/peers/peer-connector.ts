import type { Env } from '../../kafka/env/env.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import { type ConnectionOptions, openConnection, type OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import { type ConnectFailures, isRejection } from './connect-failures.ts'

type PeerSecurity = Pick<ConnectionOptions, 'tls' | 'sasl'>

/** Opens a connection to another node. An undefined endpoint means that the node does not advertise the listener. */
export type ConnectToPeer = (
  peer: { readonly nodeId: number | undefined; readonly endpoint: Endpoint | undefined },
  options: Omit<ConnectionOptions, keyof PeerSecurity>,
) => Promise<OutboundConnection>

interface PeerConnectorOptions {
  readonly env: Pick<Env, 'network' | 'timers' | 'random' | 'digest'>
  /** Logs the failed attempts to connect to each peer. */
  readonly failures: ConnectFailures
  /** Returns the TLS and SASL settings. Called for each new connection, because key stores and protocols can change at runtime. */
  security(): PeerSecurity
  /** Returns other settings to try if the peer rejects the TLS handshake or the authentication. */
  fallback?(): PeerSecurity | undefined
}

/** All requests to other nodes connect through this, so that they use the current key stores and their failures are logged. */
export function peerConnector({ env, failures, fallback, security }: PeerConnectorOptions): ConnectToPeer {
  const open = (endpoint: Endpoint | undefined, options: ConnectionOptions): Promise<OutboundConnection> => {
    if (endpoint === undefined) return Promise.reject(new Error('it does not advertise this listener'))
    const firstAttempt = openConnection(endpoint, { ...options, ...security() }, env)
    const fallbackSecurity = fallback?.()
    if (fallbackSecurity === undefined) return firstAttempt
    // If the fallback fails too, the caller gets the error of the first attempt.
    return firstAttempt.catch((error: unknown) =>
      isRejection(error)
        ? openConnection(endpoint, { ...options, ...fallbackSecurity }, env).catch(() => firstAttempt)
        : firstAttempt,
    )
  }
  return ({ endpoint, nodeId }, options) => {
    const peer = { nodeId, address: endpoint && `${endpoint.host}:${endpoint.port}` }
    const opening = open(endpoint, options)
    opening.then(
      () => failures.connected(peer),
      (error: unknown) => failures.failed(peer, error),
    )
    return opening
  }
}
