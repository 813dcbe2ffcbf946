// A broker's listener: it accepts connections on one port, and passes their requests to a `Dispatch`, which handles them.
// `ConnectionAdmission` enforces limits such as `max.connections`, and decides which connections are served.
import type { Env } from '../../../kafka/env/env.ts'
import type { Dialled, Endpoint, ServerIdentity, Socket } from '../../../kafka/env/network.ts'
import type { ListenerSecurity } from '../../security/broker-security.ts'
import type { ConnectedClient } from '../../security/usage.ts'
import { hostOf } from '../../server/address-bytes.ts'
import type { Dispatch, Reply } from '../../server/dispatch.ts'
import { clientIdOf } from '../../server/quotas/connection-limits.ts'
import { serveSocket, type InboundConnection } from '../../../kafka/wire/inbound-connection.ts'
import { type AdmissionLimits, ConnectionAdmission } from './connection-admission.ts'

interface ListenerOptions {
  readonly name: string
  readonly endpoint: Endpoint
  /** `socket.request.max.bytes`. */
  readonly frameBytesMax: number
  /** `connections.max.idle.ms`. */
  readonly idleMs: number
  /** Without it, the listener uses PLAINTEXT and does not authenticate clients. */
  readonly security?: ListenerSecurity
  /** Returns the entry of `advertised.host.aliases` for the address that the client dialled, so that responses can advertise that host. */
  hostAliasOf?(dialled: Dialled): string | undefined
}

/** A bound port. Requests wait until `serve` is called. */
export interface OpenListener {
  readonly name: string
  /** The address that it is bound to. */
  readonly host: string
  readonly port: number
  /** Starts to handle requests, and to enforce the connection limits (QUO-08). */
  serve(dispatch: Dispatch, limits?: AdmissionLimits): void
  /** Closes the open connections, and passes the requests of new ones to this dispatch. */
  switchTo(dispatch: Dispatch): void
  /** Only for TLS listeners. New connections get this certificate. */
  renew?(identity: ServerIdentity): void
  connections(): Iterable<InboundConnection>
  /** One entry for each connection that has sent a request. */
  clients(): readonly ConnectedClient[]
  /** Accepts no more connections and closes the open ones; responses in progress are dropped. */
  close(): Promise<void>
}

/** Longer client ids are truncated, because they come from clients that may not be authenticated. */
const clientIdLengthMax = 200

/** Rejects with NetworkError if the port cannot be bound. */
export async function openListener(options: ListenerOptions, env: Env): Promise<OpenListener> {
  const bound = new BoundListener(options, env)
  const listener = await env.network.listen(options.endpoint, socket => bound.accept(socket), options.security?.tls)
  return {
    name: options.name,
    host: options.endpoint.host,
    port: listener.port,
    ...(listener.renew === undefined ? {} : { renew: listener.renew }),
    serve: (dispatch, limits) => bound.serve(dispatch, limits),
    switchTo: dispatch => bound.switchTo(dispatch),
    connections: () => bound.admission.admitted,
    clients: () => [...bound.clientIds].map(([{ remoteAddress }, clientId]) => ({ host: hostOf(remoteAddress), clientId })),
    async close() {
      bound.close()
      await listener.close()
    },
  }
}

/** Quotas need connection ids that are unique in the node. Each node has its own `Env`, so its listeners share one counter. */
const lastConnectionIds = new WeakMap<Env, number>()

function allocateConnectionId(env: Env): number {
  const connectionId = (lastConnectionIds.get(env) ?? 0) + 1
  lastConnectionIds.set(env, connectionId)
  return connectionId
}

class BoundListener {
  readonly admission: ConnectionAdmission
  /** The client id in the first request of each connection. */
  readonly clientIds = new Map<InboundConnection, string>()
  readonly #options: ListenerOptions
  readonly #env: Env
  /** Resolves when `serve` is called. */
  readonly #serving: Promise<void>
  #startServing: () => void = () => {}
  #isClosed = false
  #dispatch: Dispatch | undefined

  constructor(options: ListenerOptions, env: Env) {
    this.#options = options
    this.#env = env
    this.admission = new ConnectionAdmission(env.timers)
    this.#serving = new Promise(resolve => (this.#startServing = resolve))
  }

  serve(dispatch: Dispatch, limits: AdmissionLimits | undefined): void {
    this.#dispatch = dispatch
    this.admission.enforce(limits)
    this.#startServing()
  }

  accept(socket: Socket): void {
    if (this.#isClosed) return socket.destroy()
    const verdict = this.admission.decide(socket.remoteAddress)
    if (!this.admission.hasRoomFor(verdict)) return socket.destroy()
    const { name, frameBytesMax, idleMs, security } = this.#options
    const connectionId = allocateConnectionId(this.#env)
    const connection = serveSocket(
      socket,
      {
        listener: name,
        hostAlias: socket.dialled && this.#options.hostAliasOf?.(socket.dialled),
        connectionId,
        frameBytesMax,
        idleMs,
        // How long the client has to authenticate, and how to report a connection that was closed before it began to.
        signInMs: security?.signInMs(),
        refused: (reason, isSilent) => security?.refused(socket.remoteAddress, reason, isSilent),
        principal: security?.principalOf(socket),
        dispatch: (frame, from) => this.#handleRequest(frame, from),
        closed: closed => this.#onClosed(closed),
      },
      this.#env,
    )
    this.admission.add(connection, verdict)
  }

  close(): void {
    this.#isClosed = true
    this.admission.closeAll()
  }

  switchTo(dispatch: Dispatch): void {
    // A listener that does not serve yet gets its dispatch from `serve`.
    if (this.#dispatch !== undefined) this.#dispatch = dispatch
    this.admission.closeAll()
  }

  #handleRequest(frame: Uint8Array, from: InboundConnection): Reply | Promise<Reply> {
    if (!this.clientIds.has(from) && !from.isClosed())
      this.clientIds.set(from, clientIdOf(frame)?.slice(0, clientIdLengthMax) ?? '')
    // A connection that exceeds a limit must wait until it is admitted or closed.
    const pendingAdmission = this.admission.screenRequest(from, frame)
    if (pendingAdmission !== undefined) return this.#handleWhenReady(frame, from, pendingAdmission)
    if (this.#dispatch === undefined) return this.#handleWhenReady(frame, from, this.#serving)
    return this.#dispatch.handle(frame, from)
  }

  async #handleWhenReady(frame: Uint8Array, from: InboundConnection, ready: Promise<void>): Promise<Reply> {
    await ready
    return from.isClosed() ? undefined : this.#dispatch?.handle(frame, from)
  }

  #onClosed(connection: InboundConnection): void {
    this.clientIds.delete(connection)
    this.admission.remove(connection)
  }
}
