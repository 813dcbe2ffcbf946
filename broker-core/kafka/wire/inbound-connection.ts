// The server side of one client connection. This file has the connection's identity and its lifetime: who the client is, and when and
// why the connection ends. inbound-requests.ts reads the requests and sends the responses.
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
  /** See `Socket.isInternal`. False before the first request. */
  readonly isInternal?: boolean
  /** Call this after authentication. It sets the principal, and cancels the authentication timeout. */
  signedIn(principal: string, isByToken: boolean): void
  /** Closes the connection after the responses to all requests so far. */
  finish(reason: string): void
  /** True after the peer has disconnected, so that waiting requests may stop early. */
  isClosed(): boolean
  /** Calls the listener when the connection ends, or at once if it has already ended. A listener cannot be removed. */
  whenClosed(listener: (end: ConnectionEnd) => void): void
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

/**
 * Serves one client. The connection ends after an invalid frame (WIRE-01), an error of `dispatch`, or `idleMs` without a complete
 * request. Responses to earlier requests are sent first.
 */
export function serveSocket(socket: Socket, options: InboundOptions, env: InboundEnv): InboundConnection {
  const requests: InboundRequests = new InboundRequests(socket, {
    frameBytesMax: options.frameBytesMax ?? frameBytesMaxDefault,
    inFlightMax: options.inFlightMax ?? inFlightMaxDefault,
    dispatch: frame => options.dispatch(frame, connection),
    isClosed: () => connection.isClosed(),
    onActivity: () => idleWatch.noteActivity(),
    onFailure(error) {
      const reason = toMessage(error)
      reportClosing(reason, socket, options, env)
      connection.closeAfterSending(reason)
      idleWatch.startLinger()
    },
  })
  const idleWatch: IdleWatch = createIdleWatch(env, {
    idleMs: options.idleMs ?? idleMsDefault,
    isBusy: () => requests.hasRequestInProgress(),
    close: () => connection.closeNow({ by: 'idle' }),
  })
  const cancelAuthTimeout = startAuthTimeout(socket, options, requests.counts, env)
  const connection: ManagedConnection = createConnection(socket, options, requests.counts, {
    signedIn: cancelAuthTimeout,
    finish: reason => requests.failAfterResponses(new Error(reason)),
  })

  socket.setHandlers({
    // Received bytes are copied into frames at once, so the socket may reuse its read buffer.
    borrowsBytes: true,
    data: bytes => requests.receive(bytes),
    drained: () => requests.onSocketDrained(),
    closed() {
      connection.markClosed()
      idleWatch.stop()
      cancelAuthTimeout()
      requests.dropWaiting()
      options.closed?.(connection)
    },
  })
  return connection
}

/** Closes the connection unless its client authenticates in time. The returned function cancels the timeout. */
function startAuthTimeout(socket: Socket, options: InboundOptions, counts: ConnectionCounts, env: InboundEnv): () => void {
  const { signInMs } = options
  if (signInMs === undefined) return () => {}
  return env.timers.after(signInMs, () => {
    const reason = `no sign-in within ${signInMs / 1000} s`
    reportClosing(reason, socket, options, env)
    const isSilent = counts.bytesIn === 0
    options.refused?.(reason, isSilent)
    socket.destroy()
  })
}

/** Logs why the broker is closing a connection. A client that uses the wrong protocol is also reported to `refused`. */
function reportClosing(reason: string, socket: Socket, { listener, refused }: InboundOptions, env: InboundEnv): void {
  const usesWrongProtocol = reason === speaksTls || reason === speaksHttp
  const isSilent = false
  if (usesWrongProtocol) refused?.(reason, isSilent)
  env.logger.write('info', 'connection.closing', { peer: socket.remoteAddress, listener, reason })
}

interface ConnectionCallbacks {
  signedIn(): void
  finish(reason: string): void
}

/** A connection, with the methods that only this file uses. */
interface ManagedConnection extends InboundConnection {
  /** Closes the connection after everything written so far has been sent. */
  closeAfterSending(reason: string): void
  closeNow(cause: ConnectionEnd): void
  /** Call this when the socket has closed. It notifies the listeners. */
  markClosed(): void
}

function createConnection(
  socket: Socket,
  options: InboundOptions,
  counts: ConnectionCounts,
  callbacks: ConnectionCallbacks,
): ManagedConnection {
  let isClosed = false
  // The broker's first reason to close the connection. If there is none, the client has closed it.
  let end: ConnectionEnd | undefined
  const listeners: ((end: ConnectionEnd) => void)[] = []
  const notifyListeners = () => {
    for (const listener of listeners.splice(0)) listener(end ?? { by: 'client' })
  }
  const closeNow = (cause: ConnectionEnd) => {
    end ??= cause
    socket.destroy()
  }
  let principal = options.principal ?? 'User:ANONYMOUS'
  let isByToken = false
  return {
    connectionId: options.connectionId,
    listener: options.listener,
    hostAlias: options.hostAlias,
    remoteAddress: socket.remoteAddress,
    get principal() {
      return principal
    },
    get isByToken() {
      return isByToken
    },
    get isInternal() {
      return counts.bytesIn > 0 && socket.isInternal?.() === true
    },
    signedIn(user, withToken) {
      principal = user
      isByToken = withToken
      callbacks.signedIn()
    },
    finish: callbacks.finish,
    isClosed: () => isClosed,
    counts: () => counts,
    close: () => closeNow({ by: 'broker', reason: 'the listener has closed it' }),
    closeNow,
    closeAfterSending(reason) {
      end ??= { by: 'broker', reason }
      socket.end()
    },
    whenClosed(listener) {
      listeners.push(listener)
      if (isClosed) notifyListeners()
    },
    markClosed() {
      isClosed = true
      notifyListeners()
    },
  }
}

const toMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error))
