import { Fifo } from '../base/fifo.ts'
import type { Env } from '../env/env.ts'
import { type Socket, speaksHttp } from '../env/network.ts'
import { createFrameSplitter, frameBytesMaxDefault, speaksTls } from './frame-splitter.ts'
import { frameMemory, giveBackFrame, giveBackReply, isProduce } from './inbound-memory.ts'
import { createReplySlots, type ReplyChunks } from './reply-slots.ts'

/** How long a peer may take to read its last responses after we decided to close. */
const lingerMs = 10_000

interface IdleWatch {
  active(): void
  /** Limits the time that is left after the decision to close. */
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
  /** The host that responses give for all brokers, if it is not the advertised one. */
  readonly hostAlias?: string | undefined
  /** Unique within the broker. */
  readonly connectionId: number
  /**
   * Takes a frame without its size and returns the response, immediately if possible. An error or rejection closes the
   * connection. The frame of a Produce request is only lent until its response exists.
   */
  dispatch(frame: Uint8Array, connection: InboundConnection): ReplyChunks | Promise<ReplyChunks>
  /** Pipelined Produce requests in progress at a time. Default 64. */
  readonly inFlightMax?: number
  /** Default 100 MiB (`socket.request.max.bytes`, WIRE-01). */
  readonly frameBytesMax?: number
  /**
   * The connection is closed after so long without a complete request, unless one is in progress (`connections.max.idle.ms`).
   * Default 10 minutes.
   */
  readonly idleMs?: number
  /** Undefined where nobody signs in. Otherwise the connection is closed when its client has not signed in after so long. */
  readonly signInMs?: number | undefined
  /** The user by the client's certificate; default `User:ANONYMOUS`. */
  readonly principal?: string | undefined
  /** The client speaks TLS or HTTP, or did not sign in in time. `isSilent`: it has sent nothing at all. */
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
  /** Whether the client signed in with a delegation token. */
  readonly isByToken: boolean
  /** See `Socket.isInternal`. False before the first request. */
  readonly isInternal?: boolean
  /** From now on the client is this user. */
  signedIn(principal: string, isByToken: boolean): void
  /** Closes the connection after the responses to all requests so far. */
  finish(reason: string): void
  /** True after the peer has disconnected, so that waiting requests may stop early. */
  isClosed(): boolean
  /** Calls the listener when the connection ends, or at once if it has. Listeners stay until then. */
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
 * Reading pauses when about 64 KiB of requests wait, or when the peer does not read its responses. A connection therefore holds no
 * more than that, one read, and one response beyond the socket's high water mark. Below the limit reading continues, because only
 * then a disconnect is noticed.
 *
 * The connection ends after an invalid frame (WIRE-01), an error of `dispatch`, or `idleMs` without a complete request. Responses
 * to earlier requests are sent first.
 */
export function serveSocket(socket: Socket, options: InboundOptions, env: InboundEnv): InboundConnection {
  const splitter = createFrameSplitter(options.frameBytesMax ?? frameBytesMaxDefault, frameMemory)
  const counts = { requests: 0, bytesIn: 0, bytesOut: 0 }
  const waiting = createWaitingFrames()
  let isWritable = true

  const reading = createReading(socket)
  const slots = createReplySlots({
    inFlightMax: options.inFlightMax ?? 64,
    run: frame => options.dispatch(frame, connection),
    answered: giveBackFrame,
    send(chunks) {
      idle.active()
      for (const chunk of chunks) counts.bytesOut += chunk.length
      isWritable = socket.write(chunks, giveBackReply)
    },
    progressed: startWaiting,
    failed: closeAfterReplies,
  })
  const idle = createIdleWatch(options.idleMs ?? idleMsDefault, env, slots.isIdle, () => connection.closeFor({ by: 'idle' }))
  const endSignIn = limitSignIn(socket, options, counts, env)
  const finish = (reason: string) => slots.endAfterReplies(new Error(reason))
  const connection = describe(socket, options, counts, { signedIn: endSignIn, finish })

  function take(bytes: Uint8Array): void {
    counts.bytesIn += bytes.length
    if (slots.isEnding()) return
    let refusal: { readonly error: unknown } | undefined
    try {
      splitter.push(bytes, waiting.add)
    } catch (error) {
      refusal = { error }
    }
    startWaiting()
    if (refusal !== undefined) slots.endAfterReplies(refusal.error)
  }
  function startWaiting(): void {
    slots.hold()
    for (let frame = waiting.first(); frame !== undefined; frame = waiting.first()) {
      if (!isWritable || connection.isClosed() || !slots.mayStart(isProduce(frame))) break
      waiting.dropFirst()
      counts.requests++
      idle.active()
      slots.start(frame, isProduce(frame))
    }
    slots.release()
    if (!connection.isClosed()) reading.keep(waiting.sizeBytes() <= readAheadBytesMax)
  }
  function closeAfterReplies(error: unknown): void {
    if (connection.isClosed()) return
    logClosing(textOf(error), socket, options, env)
    waiting.clear()
    connection.endFor(textOf(error))
    idle.linger()
  }

  socket.setHandlers({
    borrowsBytes: true,
    data: take,
    drained() {
      isWritable = true
      startWaiting()
    },
    closed() {
      connection.markClosed()
      idle.stop()
      endSignIn()
      waiting.clear()
      options.closed?.(connection)
    },
  })
  return connection
}

/** Closes the connection of a client that does not sign in. The returned function ends the limit. */
function limitSignIn(socket: Socket, options: InboundOptions, counts: ConnectionCounts, env: InboundEnv): () => void {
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

/** Pauses and resumes the socket only on a change. */
function createReading(socket: Socket): { keep(isWanted: boolean): void } {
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

interface Effects {
  signedIn(): void
  finish(reason: string): void
}

interface OwnConnection extends InboundConnection {
  /** Ends it after what was written. The first cause is the one that is told. */
  endFor(reason: string): void
  closeFor(cause: ConnectionEnd): void
  markClosed(): void
}

function describe(socket: Socket, options: InboundOptions, counts: ConnectionCounts, effects: Effects): OwnConnection {
  let isClosed = false
  let end: ConnectionEnd | undefined
  const listeners: ((end: ConnectionEnd) => void)[] = []
  const tellEnd = () => {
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
      effects.signedIn()
    },
    finish: effects.finish,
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
      if (isClosed) tellEnd()
    },
    markClosed() {
      isClosed = true
      tellEnd()
    },
  }
}

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
