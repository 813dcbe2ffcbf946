// Keeps a `Connection` for each client that is connected to a broker or proxy, with what has been learned from its requests. The server's
// own handle for a connection is a `Peer`. Connections from other nodes of the cluster are only marked, because they are not observed.
import type { Clock } from '../kafka/env/clock.ts'
import type { RequestOf } from '../kafka/protocol/api.ts'
import type { apiVersions } from '../kafka/protocol/messages/18-api-versions.ts'
import type { ConnectionEnd } from '../kafka/wire/inbound-connection.ts'
import { truncateText } from './activity-table.ts'
import type { ClientTracker } from './clients.ts'
import type { Connection, Peer } from './exchange.ts'

/** Is stored in place of a `Connection` for a peer that is another node, so that its client id is checked only once. */
export const nodeConnection = null

interface ConnectionsOptions {
  readonly clock: Clock
  /** True for the client ids of other cluster nodes. */
  isNode(clientId: string): boolean
}

export class ObservedConnections {
  readonly #connections = new WeakMap<Peer, Connection | typeof nodeConnection>()
  readonly #options: ConnectionsOptions
  readonly #clients: ClientTracker

  /** `clients` is told when a connection closes. */
  constructor(options: ConnectionsOptions, clients: ClientTracker) {
    this.#options = options
    this.#clients = clients
  }

  /** Returns undefined before the peer's first request. */
  find(peer: Peer): Connection | typeof nodeConnection | undefined {
    return this.#connections.get(peer)
  }

  /** The client id of the peer's first request decides whether it is a node. */
  findOrAdd(peer: Peer, clientId: string | null): Connection | typeof nodeConnection {
    const knownConnection = this.#connections.get(peer)
    if (knownConnection !== undefined) return knownConnection
    const connection = this.#options.isNode(clientId ?? '') ? nodeConnection : newConnection(peer, this.#options.clock.nowMs())
    this.#connections.set(peer, connection)
    if (connection !== nodeConnection) peer.whenClosed?.(end => this.#onClosed(connection, peer, end))
    return connection
  }

  #onClosed(connection: Connection, peer: Peer, end: ConnectionEnd): void {
    const nowMs = this.#options.clock.nowMs()
    connection.closedMs = nowMs
    connection.fetches.closedMs = nowMs
    const client = this.#clients.identify(connection, connection.clientId, peer, nowMs)
    client.countClosedConnection(connection, end, nowMs)
  }
}

/** Stores the client library from ApiVersions on the connection, unless its client has already been identified. */
export function recordClientSoftware(connection: Connection, request: unknown, clientId: string | null): void {
  if (connection.client !== undefined) return
  const { clientSoftwareName: name, clientSoftwareVersion: version } = request as RequestOf<typeof apiVersions>
  connection.clientId = clientId
  if (name !== '') connection.software = { name: truncateText(name), version: truncateText(version) }
}

const newConnection = ({ connectionId, principal }: Peer, nowMs: number): Connection => ({
  id: connectionId,
  openedMs: nowMs,
  software: null,
  client: undefined,
  clientId: null,
  principal,
  requestsInFlight: 0,
  requests: 0,
  assignments: 0,
  lastRequestMs: nowMs,
  lastFetchMs: 0,
  emptyFetchSecondStartMs: 0,
  closedMs: null,
  faultedRequest: null,
  fetches: { id: connectionId, count: 0, closedMs: null },
})
