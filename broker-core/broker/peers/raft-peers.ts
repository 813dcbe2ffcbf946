import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { PeerFailure, type RaftPeers } from '../consensus/ports.ts'
import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { vote } from '../../kafka/protocol/messages/52-vote.ts'
import { beginQuorumEpoch } from '../../kafka/protocol/messages/53-begin-quorum-epoch.ts'
import { endQuorumEpoch } from '../../kafka/protocol/messages/54-end-quorum-epoch.ts'
import { fetchSnapshot } from '../../kafka/protocol/messages/59-fetch-snapshot.ts'
import { addRaftVoter } from '../../kafka/protocol/messages/80-add-raft-voter.ts'
import { removeRaftVoter } from '../../kafka/protocol/messages/81-remove-raft-voter.ts'
import { updateRaftVoter } from '../../kafka/protocol/messages/82-update-raft-voter.ts'
import { RequestTimeout } from '../../kafka/wire/connection-errors.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import type { ConnectToPeer } from './peer-connector.ts'

interface RaftPeersOptions {
  readonly nodeId: number
  /** Possible addresses of a node, best first. */
  endpointsOf(nodeId: number): readonly Endpoint[]
  /** controller.quorum.request.timeout.ms */
  readonly requestTimeoutMs: number
  readonly connect: ConnectToPeer
}

/**
 * There is one connection to each node per purpose, so that slow requests do not block the others. `fetch` is for fetches, which wait at
 * the leader. `join` is for adding and removing voters, which takes long. `vote` is for everything else.
 */
const purposes = ['fetch', 'vote', 'join'] as const
type Purpose = (typeof purposes)[number]

/** Sends the requests of the KRaft quorum to the controller listeners of other nodes. */
export function raftPeers(options: RaftPeersOptions): RaftPeers & { close(): void } {
  const connections = new PeerConnections(options)
  async function sendRequest<A extends Api>(
    nodeId: number,
    purpose: Purpose,
    api: A,
    request: RequestOf<A>,
  ): Promise<ResponseOf<A>> {
    try {
      const connection = await connections.getOrOpen(nodeId, purpose)
      const version = connection.negotiatedVersion(api)
      if (version === undefined) {
        // The voter's old address may by now belong to another broker's client listener, which does not serve the quorum's APIs.
        connections.misdirected(nodeId)
        throw new PeerFailure('disconnected', `node ${nodeId} does not serve ${api.name}`)
      }
      return await connection.call(api, version, request).catch((error: unknown) => {
        // A peer is too old if the request cannot be expressed in the negotiated version, and a newer version exists.
        const newestVersion = api.versions[1]
        const isPeerTooOld = error instanceof WireFormatError && version < newestVersion
        throw isPeerTooOld ? new PeerFailure('unsupported', `node ${nodeId}, ${api.name} ${version}: ${error.message}`) : error
      })
    } catch (error) {
      throw toPeerFailure(error)
    }
  }
  return {
    vote: (nodeId, request) => sendRequest(nodeId, 'vote', vote, request),
    beginQuorumEpoch: (nodeId, request) => sendRequest(nodeId, 'vote', beginQuorumEpoch, request),
    endQuorumEpoch: (nodeId, request) => sendRequest(nodeId, 'vote', endQuorumEpoch, request),
    fetch: (nodeId, request) => sendRequest(nodeId, 'fetch', fetch, request),
    fetchSnapshot: (nodeId, request) => sendRequest(nodeId, 'fetch', fetchSnapshot, request),
    updateRaftVoter: (nodeId, request) => sendRequest(nodeId, 'vote', updateRaftVoter, request),
    addRaftVoter: (nodeId, request) => sendRequest(nodeId, 'join', addRaftVoter, request),
    removeRaftVoter: (nodeId, request) => sendRequest(nodeId, 'join', removeRaftVoter, request),
    /** Returns the supported range of `kraft.version`, which a node reports in the ApiVersions exchange of a new connection. */
    async kraftVersionsAt(endpoint) {
      try {
        const connection = await connections.open(endpoint)
        connection.close()
        return connection.apiRanges.features.get('kraft.version')
      } catch (error) {
        throw toPeerFailure(error)
      }
    },
    misdirected: nodeId => connections.misdirected(nodeId),
    close: () => connections.close(),
  }
}

/**
 * Opens and reuses the connections to other nodes. A node may have several addresses, of which new connections use the *current* one.
 * When that address fails, the next one in the list becomes the current one.
 */
class PeerConnections {
  readonly #options: RaftPeersOptions
  /** The key consists of the node id and the purpose, as in `2-fetch`. */
  readonly #connections = new Map<string, { readonly endpoint: Endpoint; readonly opening: Promise<OutboundConnection> }>()
  /** By node id: the last address at which the node could not be reached. */
  readonly #lastFailedEndpoints = new Map<number, Endpoint>()
  #isClosed = false

  constructor(options: RaftPeersOptions) {
    this.#options = options
  }

  /** Opens a connection that is not reused automatically. A negative `peerId` means that the id is unknown, as for a bootstrap server. */
  open(endpoint: Endpoint, peerId = -1): Promise<OutboundConnection> {
    const { connect, nodeId, requestTimeoutMs } = this.#options
    const peer = { nodeId: peerId < 0 ? undefined : peerId, endpoint }
    return connect(peer, { clientId: `raft-client-${nodeId}`, requestTimeoutMs, inFlightMax: 5 })
  }

  /** Returns the connection to a node for this purpose, and opens it if necessary. */
  async getOrOpen(nodeId: number, purpose: Purpose): Promise<OutboundConnection> {
    const key = `${nodeId}-${purpose}`
    const endpoints = this.#options.endpointsOf(nodeId)
    const existing = this.#connections.get(key)
    if (existing !== undefined && endpoints.some(endpoint => isSameEndpoint(endpoint, existing.endpoint))) return existing.opening
    // If there is a connection, it leads to an address that the node no longer has.
    this.#disconnect(key)
    const endpoint = this.#findCurrentEndpoint(nodeId)
    if (endpoint === undefined || this.#isClosed) throw new PeerFailure('disconnected', `no endpoint of node ${nodeId}`)
    const opening = this.open(endpoint, nodeId)
    this.#connections.set(key, { endpoint, opening })
    // By the time this runs, a newer connection may have taken the key.
    const forget = () => {
      if (this.#connections.get(key)?.opening === opening) this.#connections.delete(key)
    }
    const onConnectFailure = () => {
      this.#markFailed(nodeId, endpoint)
      forget()
    }
    // `close` may have been called while the connection was being opened.
    const onConnected = (connection: OutboundConnection) => (this.#isClosed ? connection.close() : connection.closed.then(forget))
    opening.then(onConnected, onConnectFailure)
    return opening
  }

  /** Called when a different node has responded at this node's address. Disconnects, so that the next request tries another address. */
  misdirected(nodeId: number): void {
    const currentEndpoint = this.#findCurrentEndpoint(nodeId)
    // With only one address, there is no alternative to try.
    if (currentEndpoint === undefined || this.#options.endpointsOf(nodeId).length < 2) return
    const keys = purposes.map(purpose => `${nodeId}-${purpose}`)
    const connectedEndpoints = keys.flatMap(key => this.#connections.get(key)?.endpoint ?? [])
    // If no connection uses the current address, the wrong node has responded at an earlier address. The current one is then kept.
    const isCurrentEndpointInUse = connectedEndpoints.some(endpoint => isSameEndpoint(endpoint, currentEndpoint))
    if (isCurrentEndpointInUse) this.#markFailed(nodeId, currentEndpoint)
    for (const key of keys) this.#disconnect(key)
  }

  close(): void {
    this.#isClosed = true
    for (const key of [...this.#connections.keys()]) this.#disconnect(key)
  }

  /** Returns the node's first address, or else the one after the last that failed, wrapping around. */
  #findCurrentEndpoint(nodeId: number): Endpoint | undefined {
    const endpoints = this.#options.endpointsOf(nodeId)
    const lastFailed = this.#lastFailedEndpoints.get(nodeId)
    const nextIndex = lastFailed === undefined ? 0 : endpoints.findIndex(endpoint => isSameEndpoint(endpoint, lastFailed)) + 1
    return endpoints[nextIndex % Math.max(1, endpoints.length)]
  }

  /** Moves on to the next address, unless that has already happened. Otherwise two simultaneous failures could skip an address. */
  #markFailed(nodeId: number, endpoint: Endpoint): void {
    const currentEndpoint = this.#findCurrentEndpoint(nodeId)
    const isStillCurrent = currentEndpoint !== undefined && isSameEndpoint(currentEndpoint, endpoint)
    if (isStillCurrent) this.#lastFailedEndpoints.set(nodeId, endpoint)
  }

  #disconnect(key: string): void {
    const opening = this.#connections.get(key)?.opening
    this.#connections.delete(key)
    opening?.then(connection => connection.close()).catch(() => undefined)
  }
}

/** A WireFormatError is passed on unchanged: a request that cannot be encoded is a bug here, not a failure of the other node. */
function toPeerFailure(error: unknown): Error {
  if (error instanceof PeerFailure || error instanceof WireFormatError) return error
  const reason = error instanceof Error ? error.message : String(error)
  return new PeerFailure(error instanceof RequestTimeout ? 'timeout' : 'disconnected', reason)
}
