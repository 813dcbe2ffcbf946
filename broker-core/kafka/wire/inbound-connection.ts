// The server side of one client connection. This file has the connection's identity and its lifetime: who the client is, and when and
// why the connection ends. inbound-requests.ts reads the requests and sends the responses.
// The broker closes a connection in one of two ways:
// - Gracefully, which first sends the responses to earlier requests: after an invalid frame, an error of `dispatch`, or `finish`.
// - At once, which drops those responses: after the idle timeout, the authentication timeout, or `close`.
// Whichever side has closed it, `#onSocketClosed` cleans up afterwards.
import type { Env } from '../env/env.ts'
import { type Socket, speaksHttp } from '../env/network.ts'
import { frameBytesMaxDefault, speaksTls } from './frame-splitter.ts'
import { createIdleWatch, type IdleWatch } from './idle-watch.ts'
import { InboundRequests } from './inbound-requests.ts'
import type { ReplyChunks } from './reply-slots.ts'

export interface InboundOptions {
  /** Name of the listener that accepted the connection. */
  readonly listener: string
  /** If set, responses name this host for all brokers, instead of their advertised ones. */
  readonly hostAlias?: string | undefined
  /** Unique within the broker. */
  readonly connectionId: number
  /**
   * Takes a frame without its size prefix and returns the response, immediately if possible. An error or rejection closes the
   * connection. The memory of a Produce frame is reused as soon as its response exists, so no view on it may be kept.
   */
  dispatch(frame: Uint8Array, connection: InboundConnection): ReplyChunks | Promise<ReplyChunks>
  /** How many pipelined Produce requests may be in progress at a time. Default 64. */
  readonly inFlightMax?: number
  /** Default 100 MiB (`socket.request.max.bytes`, WIRE-01). */
  readonly frameBytesMax?: number
  /**
   * The connection is closed after so long without a complete request, unless one is in progress (`connections.max.idle.ms`).
   * Default 10 minutes.
   */
  readonly idleMs?: number
  /** The connection is closed if its client has not authenticated within this time. Undefined if no authentication is required. */
  readonly signInMs?: number | undefined
  /** The principal from the client's certificate. Default `User:ANONYMOUS`. */
  readonly principal?: string | undefined
  /** Called if the client unexpectedly uses TLS or HTTP, or does not authenticate in time. `isSilent` means that it has sent nothing. */
  refused?(reason: string, isSilent: boolean): void
  /** Called once when the connection has ended. */
  closed?(connection: InboundConnection): void
}

/** Who has ended a connection. `idle` means that the broker has closed it after `idleMs`. */
export type ConnectionEnd = { readonly by: 'client' | 'idle' } | { readonly by: 'broker'; readonly reason: string }

export interface InboundConnection {
  readonly connectionId: number
  readonly listener: string
  readonly hostAlias?: string | undefined
  readonly remoteAddress: string
  /** `User:ANONYMOUS` without authentication. */
  readonly principal: string
  /** Whether the client has authenticated with a delegation token. */
  readonly isByToken: boolean
  /** Whether the client is another part of the same test cluster, such as its schema registry. False until it has sent something. */
  readonly isInternal?: boolean
  /** Call this after authentication. It sets the principal, and cancels the authentication timeout. */
  signedIn(principal: string, isByToken: boolean): void
  /** Closes the connection gracefully: no further request starts, and those in progress still get their responses. */
  finish(reason: string): void
  /** True once the socket has closed, so that waiting requests may stop early. */
  isClosed(): boolean
  /** Calls back when the connection ends, or at once if it has already ended. A callback cannot be removed. */
  whenClosed(callback: (end: ConnectionEnd) => void): void
  counts(): ConnectionCounts
  /** Closes the connection now; responses in progress are dropped. Safe to call again. */
  close(): void
}

interface ConnectionCounts {
  readonly requests: number
  readonly bytesIn: number
  readonly bytesOut: number
}

const idleMsDefault = 600_000
const inFlightMaxDefault = 64

type InboundEnv = Pick<Env, 'clock' | 'timers' | 'logger'>

/** Starts reading the socket's requests and responding to them, until the connection ends. */
export function serveSocket(socket: Socket, options: InboundOptions, env: InboundEnv): InboundConnection {
  return new ServedConnection(socket, options, env)
}

/** The public methods are arrow functions, because callers pass them on without the connection. */
class ServedConnection implements InboundConnection {
  readonly connectionId: number
  readonly listener: string
  readonly hostAlias: string | undefined
  readonly remoteAddress: string
  principal: string
  isByToken = false
  readonly #socket: Socket
  readonly #options: InboundOptions
  readonly #env: InboundEnv
  readonly #requests: InboundRequests
  readonly #idleWatch: IdleWatch
  readonly #cancelAuthTimeout: () => void
  readonly #closeCallbacks: ((end: ConnectionEnd) => void)[] = []
  /** The first cause that the broker has recorded for closing the connection. Without one, the end is attributed to the client. */
  #endCause: ConnectionEnd | undefined
  #hasSocketClosed = false

  constructor(socket: Socket, options: InboundOptions, env: InboundEnv) {
    this.connectionId = options.connectionId
    this.listener = options.listener
    this.hostAlias = options.hostAlias
    this.remoteAddress = socket.remoteAddress
    this.principal = options.principal ?? 'User:ANONYMOUS'
    this.#socket = socket
    this.#options = options
    this.#env = env
    this.#requests = new InboundRequests(socket, {
      frameBytesMax: options.frameBytesMax ?? frameBytesMaxDefault,
      inFlightMax: options.inFlightMax ?? inFlightMaxDefault,
      dispatch: frame => options.dispatch(frame, this),
      isClosed: () => this.#hasSocketClosed,
      onActivity: () => this.#idleWatch.noteActivity(),
      onFailure: error => this.#completeGracefulClose(toMessage(error)),
    })
    this.#idleWatch = createIdleWatch(env, {
      idleMs: options.idleMs ?? idleMsDefault,
      isBusy: () => this.#requests.hasRequestInProgress(),
      close: () => this.#closeAtOnce({ by: 'idle' }),
    })
    const { signInMs } = options
    this.#cancelAuthTimeout = signInMs === undefined ? () => {} : env.timers.after(signInMs, () => this.#onAuthTimeout(signInMs))
    socket.setHandlers({
      // Received bytes are copied into frames at once, so the socket may reuse its read buffer.
      borrowsBytes: true,
      data: bytes => this.#requests.receive(bytes),
      drained: () => this.#requests.onSocketDrained(),
      closed: () => this.#onSocketClosed(),
    })
  }

  get isInternal(): boolean {
    return this.#requests.counts.bytesIn > 0 && this.#socket.isInternal?.() === true
  }

  readonly counts = (): ConnectionCounts => this.#requests.counts

  readonly isClosed = (): boolean => this.#hasSocketClosed

  readonly signedIn = (principal: string, isByToken: boolean): void => {
    this.principal = principal
    this.isByToken = isByToken
    this.#cancelAuthTimeout()
  }

  readonly whenClosed = (callback: (end: ConnectionEnd) => void): void => {
    this.#closeCallbacks.push(callback)
    if (this.#hasSocketClosed) this.#runCloseCallbacks()
  }

  /**
   * The first half of a graceful close. `#requests` treats the reason like the error of a failed request: it writes the remaining
   * responses, and then calls `onFailure`, which leads to `#completeGracefulClose`.
   */
  readonly finish = (reason: string): void => this.#requests.failAfterResponses(new Error(reason))

  readonly close = (): void => this.#closeAtOnce({ by: 'broker', reason: 'the listener has closed it' })

  /** The second half of every graceful close. All responses have been written, but some may still be in the socket's buffer. */
  #completeGracefulClose(reason: string): void {
    const usesWrongProtocol = reason === speaksTls || reason === speaksHttp
    const isSilent = false
    if (usesWrongProtocol) this.#options.refused?.(reason, isSilent)
    this.#logClosing(reason)
    this.#endCause ??= { by: 'broker', reason }
    this.#socket.end()
    // `end` waits until the buffer is sent, which never happens if the client has stopped reading. This starts a short deadline, like
    // TCP's SO_LINGER, after which the idle watch closes the connection at once.
    this.#idleWatch.startLinger()
  }

  #closeAtOnce(cause: ConnectionEnd): void {
    this.#endCause ??= cause
    this.#socket.destroy()
  }

  #onAuthTimeout(timeoutMs: number): void {
    const reason = `no sign-in within ${timeoutMs / 1000} s`
    this.#logClosing(reason)
    const isSilent = this.#requests.counts.bytesIn === 0
    this.#options.refused?.(reason, isSilent)
    this.#socket.destroy()
  }

  #onSocketClosed(): void {
    this.#hasSocketClosed = true
    this.#runCloseCallbacks()
    this.#idleWatch.stop()
    this.#cancelAuthTimeout()
    this.#requests.dropWaiting()
    this.#options.closed?.(this)
  }

  #runCloseCallbacks(): void {
    for (const callback of this.#closeCallbacks.splice(0)) callback(this.#endCause ?? { by: 'client' })
  }

  #logClosing(reason: string): void {
    this.#env.logger.write('info', 'connection.closing', { peer: this.#socket.remoteAddress, listener: this.listener, reason })
  }
}

const toMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error))
