// A broker's listener: it accepts connections on one port, and passes their requests to a `Dispatch`, which handles them.
// A connection that exceeds a limit, such as `max.connections`, is *held*: it is read, but not served. Its first request shows whether it
// comes from a broker of this cluster, which is admitted despite the limits. Any other held connection is delayed or closed.
import type { Env } from '../../kafka/env/env.ts'
import type { Dialled, Endpoint, ServerIdentity, Socket } from '../../kafka/env/network.ts'
import type { ListenerSecurity } from '../security/broker-security.ts'
import type { ConnectedClient } from '../security/usage.ts'
import { hostOf } from '../server/address-bytes.ts'
import type { Dispatch } from '../server/dispatch.ts'
import { clientIdOf, type ConnectionLimits, type ConnectionVerdict } from '../server/quotas/connection-limits.ts'
import { serveSocket, type InboundConnection } from '../../kafka/wire/inbound-connection.ts'

interface ListenerOptions {
  readonly name: string
  readonly endpoint: Endpoint
  /** `socket.request.max.bytes`. */
  readonly frameBytesMax: number
  /** `connections.max.idle.ms`. */
  readonly idleMs: number
  /** Without it, the listener uses PLAINTEXT and does not authenticate clients. */
  readonly security?: ListenerSecurity
  /** Returns the entry of `advertised.host.aliases` through which the client connected, so that responses can advertise that host. */
  hostAliasOf?(dialled: Dialled): string | undefined
}

/** `verdict` decides about a new connection. `letPast` admits a broker beyond the limits, and `wentPast` reports that it has left. */
type Limits = Pick<ConnectionLimits, 'verdict' | 'opened' | 'closed' | 'letPast' | 'wentPast'>

/** A bound port. Requests wait until `serve` is called. */
export interface OpenListener {
  readonly name: string
  /** The address that it is bound to. */
  readonly host: string
  readonly port: number
  /** From now on requests are answered, and surplus connections are refused (QUO-08). */
  serve(dispatch: Dispatch, limits?: Limits): void
  /** Closes the open connections, and lets this dispatch answer new ones. */
  switchTo(dispatch: Dispatch): void
  /** Only for TLS listeners. New connections get this certificate. */
  renew?(identity: ServerIdentity): void
  connections(): Iterable<InboundConnection>
  /** One entry for each connection that has sent a request. */
  clients(): readonly ConnectedClient[]
  /** Accepts no more connections and closes the open ones; responses in progress are dropped. */
  close(): Promise<void>
}

/** While this many connections are held, further ones that exceed a limit are closed at once. */
const heldConnectionsMax = 1_000
/** Longer client ids are truncated, because they come from clients that may not be authenticated. */
const clientIdLengthMax = 200

/** Rejects with NetworkError if the port cannot be bound. */
export async function openListener(options: ListenerOptions, env: Env): Promise<OpenListener> {
  const bound = new BoundListener(options, env)
  const listener = await env.network.listen(options.endpoint, socket => bound.take(socket), options.security?.tls)
  return {
    name: options.name,
    host: options.endpoint.host,
    port: listener.port,
    ...(listener.renew === undefined ? {} : { renew: listener.renew }),
    serve: (dispatch, limits) => bound.serve(dispatch, limits),
    switchTo: dispatch => bound.switchTo(dispatch),
    connections: () => bound.open,
    clients: () => [...bound.clientIds].map(([{ remoteAddress }, clientId]) => ({ host: hostOf(remoteAddress), clientId })),
    async close() {
      bound.close()
      await listener.close()
    },
  }
}

interface HeldConnection {
  /** Admits the connection if the request comes from a broker. Otherwise closes it if its verdict was `refused`. */
  judge(frame: Uint8Array): void
  /** Resolves when the connection has been admitted or closed. */
  readonly admitted: Promise<void>
  /** Cancels the timer, and resolves `admitted`. */
  end(): void
}

/** All listeners of a node, which has one `Env`, share a counter, because quotas need connection ids that are unique in the node. */
const lastConnectionIds = new WeakMap<Env, number>()

class BoundListener {
  /** The admitted connections. */
  readonly open = new Set<InboundConnection>()
  /** The client id in the first request of each connection. */
  readonly clientIds = new Map<InboundConnection, string>()
  readonly #options: ListenerOptions
  readonly #env: Env
  readonly #held = new Map<InboundConnection, HeldConnection>()
  /** Brokers' connections that were accepted beyond the limits, with the broker's id. */
  readonly #brokerIdsBeyondLimits = new Map<InboundConnection, number>()
  /** Resolves when `serve` is called. */
  readonly #serving: Promise<void>
  #startServing: () => void = () => {}
  #isClosed = false
  #dispatch: Dispatch | undefined
  #limits: Limits | undefined

  constructor(options: ListenerOptions, env: Env) {
    this.#options = options
    this.#env = env
    this.#serving = new Promise(resolve => (this.#startServing = resolve))
  }

  serve(dispatch: Dispatch, limits: Limits | undefined): void {
    this.#dispatch = dispatch
    this.#limits = limits
    for (const connection of this.open) limits?.opened(connection.remoteAddress)
    this.#startServing()
  }

  take(socket: Socket): void {
    if (this.#isClosed) return socket.destroy()
    const verdict: ConnectionVerdict = this.#limits?.verdict(socket.remoteAddress) ?? { kind: 'welcome' }
    if (verdict.kind !== 'welcome' && this.#held.size >= heldConnectionsMax) return socket.destroy()
    const { name, frameBytesMax, idleMs, security } = this.#options
    const connectionId = (lastConnectionIds.get(this.#env) ?? 0) + 1
    lastConnectionIds.set(this.#env, connectionId)
    const connection = serveSocket(
      socket,
      {
        listener: name,
        hostAlias: socket.dialled && this.#options.hostAliasOf?.(socket.dialled),
        connectionId,
        frameBytesMax,
        idleMs,
        signInMs: security?.signInMs(),
        refused: (reason, isSilent) => security?.refused(socket.remoteAddress, reason, isSilent),
        principal: security?.principalOf(socket),
        dispatch: (frame, from) => this.#handleRequest(frame, from),
        closed: closed => this.#onClosed(closed),
      },
      this.#env,
    )
    if (verdict.kind === 'welcome') this.#admit(connection)
    else this.#held.set(connection, this.#hold(connection, verdict))
  }

  close(): void {
    this.#isClosed = true
    this.#closeConnections()
  }

  switchTo(dispatch: Dispatch): void {
    // A listener that does not serve yet gets its dispatch from `serve`.
    if (this.#dispatch !== undefined) this.#dispatch = dispatch
    this.#closeConnections()
  }

  #closeConnections(): void {
    for (const connection of [...this.open, ...this.#held.keys()]) connection.close()
  }

  #handleRequest(frame: Uint8Array, from: InboundConnection) {
    if (!this.clientIds.has(from) && !from.isClosed())
      this.clientIds.set(from, clientIdOf(frame)?.slice(0, clientIdLengthMax) ?? '')
    const held = this.#held.get(from)
    held?.judge(frame)
    const isAdmitted = held === undefined || this.open.has(from)
    if (this.#dispatch !== undefined && isAdmitted) return this.#dispatch.handle(frame, from)
    return this.#handleWhenReady(frame, from, held?.admitted ?? this.#serving)
  }

  async #handleWhenReady(frame: Uint8Array, from: InboundConnection, ready: Promise<void>) {
    await ready
    return from.isClosed() ? undefined : this.#dispatch?.handle(frame, from)
  }

  #admit(connection: InboundConnection): void {
    this.#held.get(connection)?.end()
    this.#held.delete(connection)
    this.open.add(connection)
    this.#limits?.opened(connection.remoteAddress)
  }

  #onClosed(connection: InboundConnection): void {
    this.#held.get(connection)?.end()
    this.#held.delete(connection)
    this.clientIds.delete(connection)
    if (this.open.delete(connection)) this.#limits?.closed(connection.remoteAddress)
    const brokerId = this.#brokerIdsBeyondLimits.get(connection)
    if (this.#brokerIdsBeyondLimits.delete(connection) && brokerId !== undefined) this.#limits?.wentPast(brokerId)
  }

  /** Holds a connection for `verdict.forMs`. A delayed connection is then admitted, and any other is closed. */
  #hold(connection: InboundConnection, verdict: Exclude<ConnectionVerdict, { kind: 'welcome' }>): HeldConnection {
    let resolveAdmission: () => void = () => {}
    const admission = new Promise<void>(resolve => (resolveAdmission = resolve))
    const admit = () => {
      this.#admit(connection)
      resolveAdmission()
    }
    const cancelTimer = this.#env.timers.after(verdict.forMs, () => (verdict.kind === 'delayed' ? admit() : connection.close()))
    return {
      judge: frame => {
        if (connection.isInternal === true) return admit()
        const brokerId = this.open.has(connection) ? undefined : this.#limits?.letPast(frame, connection.remoteAddress)
        if (brokerId !== undefined) {
          this.#brokerIdsBeyondLimits.set(connection, brokerId)
          admit()
        } else if (verdict.kind === 'refused') connection.close()
      },
      admitted: admission,
      end: () => {
        cancelTimer()
        // This wakes the waiting requests, which then find the connection either closed or admitted.
        resolveAdmission()
      },
    }
  }
}
