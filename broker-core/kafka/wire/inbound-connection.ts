// The server side of one client connection. Received bytes are split into frames, each of which is one request. Frames wait in a queue
// until the response pipeline lets them start. The pipeline runs each request, and sends the responses in the order of the requests.
import { Fifo } from '../base/fifo.ts'
import type { Env } from '../env/env.ts'
import { type Socket, speaksHttp } from '../env/network.ts'
import { createFrameSplitter, frameBytesMaxDefault, speaksTls } from './frame-splitter.ts'
import { frameMemory, giveBackFrame as recycleFrame, giveBackReply as recycleReply, isProduce } from './inbound-memory.ts'
import { createReplySlots, type ReplyChunks } from './reply-slots.ts'

/** How long a peer may take to read its last responses after we decided to close. */
const lingerMs = 10_000

interface IdleWatch {
  /** Restarts the idle time. */
  active(): void
  /** Replaces the idle timeout with `lingerMs`, once the broker has decided to close the connection. */
  linger(): void
  stop(): void
}

/** Calls `close` after `idleMs` without activity, unless a request is in progress. */
function createIdleWatch(
  idleMs: number,
  env: Pick<Env, 'clock' | 'timers'>,
  isIdle: () => boolean,
  close: () => void,
): IdleWatch {
  let lastActiveMs = env.clock.monotonicMs()
  let cancel = env.timers.after(idleMs, check)

  function check(): void {
    const leftMs = isIdle() ? lastActiveMs + idleMs - env.clock.monotonicMs() : idleMs
    if (leftMs > 0) cancel = env.timers.after(leftMs, check)
    else close()
  }
  return {
    active() {
      lastActiveMs = env.clock.monotonicMs()
    },
    linger() {
      cancel()
      cancel = env.timers.after(lingerMs, close)
    },
    stop: () => cancel(),
  }
}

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

/** Who has ended a connection. `idle`: the broker, after `idleMs`. */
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
/** When waiting requests exceed this size, reading pauses. */
const readAheadBytesMax = 64 * 1024

type InboundEnv = Pick<Env, 'clock' | 'timers' | 'logger'>

/**
 * Serves one client.
 *
 * Responses leave in request order (WIRE-07). One request is in progress at a time, except that a Produce may start while earlier
 * ones wait for replication. Later requests wait.
 *
 * No request starts while the peer is not reading its responses, and reading pauses when about 64 KiB of requests are waiting. This
 * bounds the memory of a connection. Below that limit, reading continues, because a paused socket would not notice a disconnect.
 *
 * The connection ends after an invalid frame (WIRE-01), an error of `dispatch`, or `idleMs` without a complete request. Responses
 * to earlier requests are sent first.
 */
export function serveSocket(socket: Socket, options: InboundOptions, env: InboundEnv): InboundConnection {
  const splitter = createFrameSplitter(options.frameBytesMax ?? frameBytesMaxDefault, frameMemory)
  const counts = { requests: 0, bytesIn: 0, bytesOut: 0 }
  const waiting = createWaitingFrames()
  let isWritable = true

  const reading = createReadControl(socket)
  const pipeline = createReplySlots({
    inFlightMax: options.inFlightMax ?? 64,
    run: frame => options.dispatch(frame, connection),
    answered: recycleFrame,
    send(chunks) {
      idle.active()
      for (const chunk of chunks) counts.bytesOut += chunk.length
      isWritable = socket.write(chunks, recycleReply)
    },
    progressed: startWaitingFrames,
    failed: closeAfterReplies,
  })
  const idle = createIdleWatch(options.idleMs ?? idleMsDefault, env, pipeline.isIdle, () => connection.closeFor({ by: 'idle' }))
  const cancelAuthTimeout = startAuthTimeout(socket, options, counts, env)
  const finish = (reason: string) => pipeline.endAfterReplies(new Error(reason))
  const connection = createConnection(socket, options, counts, { signedIn: cancelAuthTimeout, finish })

  function receive(bytes: Uint8Array): void {
    counts.bytesIn += bytes.length
    if (pipeline.isEnding()) return
    let invalidFrame: { readonly error: unknown } | undefined
    try {
      splitter.push(bytes, waiting.add)
    } catch (error) {
      invalidFrame = { error }
    }
    startWaitingFrames()
    if (invalidFrame !== undefined) pipeline.endAfterReplies(invalidFrame.error)
  }
  function startWaitingFrames(): void {
    // Responses between `hold` and `release` are sent in one write.
    pipeline.hold()
    for (let frame = waiting.first(); frame !== undefined; frame = waiting.first()) {
      if (!isWritable || connection.isClosed() || !pipeline.mayStart(isProduce(frame))) break
      waiting.dropFirst()
      counts.requests++
      idle.active()
      pipeline.start(frame, isProduce(frame))
    }
    pipeline.release()
    if (!connection.isClosed()) reading.keep(waiting.sizeBytes() <= readAheadBytesMax)
  }
  function closeAfterReplies(error: unknown): void {
    if (connection.isClosed()) return
    logClosing(toMessage(error), socket, options, env)
    waiting.clear()
    connection.endFor(toMessage(error))
    idle.linger()
  }

  socket.setHandlers({
    borrowsBytes: true,
    data: receive,
    drained() {
      isWritable = true
      startWaitingFrames()
    },
    closed() {
      connection.markClosed()
      idle.stop()
      cancelAuthTimeout()
      waiting.clear()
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
    logClosing(reason, socket, options, env)
    options.refused?.(reason, counts.bytesIn === 0)
    socket.destroy()
  })
}

function logClosing(reason: string, socket: Socket, { listener, refused }: InboundOptions, env: InboundEnv): void {
  if (reason === speaksTls || reason === speaksHttp) refused?.(reason, false)
  env.logger.write('info', 'connection.closing', { peer: socket.remoteAddress, listener, reason })
}

interface WaitingFrames {
  add(frame: Uint8Array): void
  first(): Uint8Array | undefined
  dropFirst(): void
  sizeBytes(): number
  clear(): void
}

/** Counted for each frame in addition to its bytes, so that empty frames are limited too. */
const frameOverheadBytes = 64

function createWaitingFrames(): WaitingFrames {
  const frames = new Fifo<Uint8Array>()
  let sizeBytes = 0
  return {
    add(frame) {
      frames.push(frame)
      sizeBytes += frame.length + frameOverheadBytes
    },
    first: () => frames.first(),
    dropFirst() {
      sizeBytes -= (frames.shift()?.length ?? 0) + frameOverheadBytes
    },
    sizeBytes: () => sizeBytes,
    clear() {
      frames.clear()
      sizeBytes = 0
    },
  }
}

/** `keep(true)` keeps reading from the socket, and `keep(false)` pauses it. Nothing happens if it is in that state already. */
function createReadControl(socket: Socket): { keep(isWanted: boolean): void } {
  let isPaused = false
  return {
    keep(isWanted) {
      if (isWanted === !isPaused) return
      isPaused = !isWanted
      if (isPaused) socket.pause()
      else socket.resume()
    },
  }
}

interface ConnectionCallbacks {
  signedIn(): void
  finish(reason: string): void
}

/** A connection, with the methods that only this file uses. */
interface ManagedConnection extends InboundConnection {
  /** Closes the connection after everything written so far has been sent. Listeners get only the first reason to close. */
  endFor(reason: string): void
  /** Closes the connection at once. */
  closeFor(cause: ConnectionEnd): void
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
  let end: ConnectionEnd | undefined
  const listeners: ((end: ConnectionEnd) => void)[] = []
  const notifyListeners = () => {
    for (const listener of listeners.splice(0)) listener(end ?? { by: 'client' })
  }
  const closeFor = (cause: ConnectionEnd) => {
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
    close: () => closeFor({ by: 'broker', reason: 'the listener has closed it' }),
    closeFor,
    endFor(reason) {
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
