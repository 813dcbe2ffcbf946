import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import type { ConnectToPeer } from './peer-connector.ts'

export interface BrokerPeersOptions {
  readonly clientId: string
  readonly requestTimeoutMs: number
  readonly connect: ConnectToPeer
  /** Returns the broker's endpoint on the inter-broker listener, or undefined if the broker is not registered or is fenced. */
  endpointOf(nodeId: number): Endpoint | undefined
}

/** Sends the requests of a broker's coordinators to other brokers. Requests to the broker itself go over a connection too. */
export interface BrokerPeers {
  /** Sends a request in the newest common version, up to `versionMax`. Rejects if the broker cannot be reached or does not respond. */
  ask<A extends Api>(nodeId: number, api: A, request: RequestOf<A>, versionMax?: number): Promise<ResponseOf<A>>
  close(): void
}

/** Keeps one connection per broker. It is opened on demand, and dropped when it breaks or the broker has a new address. */
export function brokerPeers(options: BrokerPeersOptions): BrokerPeers {
  const { clientId, connect, requestTimeoutMs } = options
  const connections = new Map<number, { readonly endpoint: Endpoint; readonly opening: Promise<OutboundConnection> }>()
  let isClosed = false

  function getConnection(nodeId: number): Promise<OutboundConnection> {
    const endpoint = options.endpointOf(nodeId)
    if (endpoint === undefined || isClosed) return Promise.reject(new Error(`broker ${nodeId} has no endpoint`))
    const existing = connections.get(nodeId)
    if (existing !== undefined && isSameEndpoint(existing.endpoint, endpoint)) {
      return existing.opening
    }
    closeConnection(nodeId)
    const opening = connect({ nodeId, endpoint }, { clientId, requestTimeoutMs, inFlightMax: 100 })
    const entry = { endpoint, opening }
    connections.set(nodeId, entry)
    const forget = () => {
      if (connections.get(nodeId) === entry) connections.delete(nodeId)
    }
    // The entry is removed if connecting fails, or when the connection closes later.
    opening.then(connection => (isClosed ? connection.close() : connection.closed.then(forget)), forget)
    return opening
  }
  function closeConnection(nodeId: number): void {
    const entry = connections.get(nodeId)
    connections.delete(nodeId)
    entry?.opening.then(
      connection => connection.close(),
      () => undefined,
    )
  }

  return {
    async ask(nodeId, api, request, versionMax) {
      const connection = await getConnection(nodeId)
      const version = connection.negotiatedVersion(api, versionMax)
      if (version === undefined) throw new Error(`broker ${nodeId} does not serve ${api.name}`)
      return connection.call(api, version, request)
    },
    close() {
      isClosed = true
      for (const nodeId of [...connections.keys()]) closeConnection(nodeId)
    },
  }
}
