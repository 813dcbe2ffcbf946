// The proxy's end of one client connection. It splits the incoming bytes into requests, passes them to a `ClientServer`, and writes the
// replies. A request is *waiting* until it is started, and then *in flight* until its reply has been written.
// All connections share a memory budget for large frames. A large request or response holds a `Reservation` until it has been passed on.
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { Fifo } from '../../kafka/base/fifo.ts'
import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'
import { NetworkError, type Socket } from '../../kafka/env/network.ts'
import { frameBytesMaxDefault } from '../../kafka/wire/frame-splitter.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { ConnectionEnd } from '../../kafka/wire/inbound-connection.ts'
import { frameMemory, recycleFrame, recycleReply } from '../../kafka/wire/inbound-memory.ts'
import { resetSocket, lingerMs } from './broker-link.ts'
import type { FrameBudget, Reservation } from './frame-budget.ts'
import { FrameReader } from './frame-reader.ts'
import { detectOtherProtocol, type OtherProtocol } from './other-protocols.ts'

/** Handles the requests of one client connection. */
export interface ClientServer {
  /** Throwing or rejecting closes the connection. Reservations passed to `keep` are released when the reply has been sent. */
  serve(frame: Uint8Array, keep: (reservation: Reservation) => void): ReplyChunks | Promise<ReplyChunks>
  /** While this is true, a request is started only after all earlier ones have been answered. */
  isOneAtATime(): boolean
  /** Reports whether the client is reading its responses. */
  reading(isReading: boolean): void
  /** Reports that the proxy is closing the connection, for a reason that the user should see. */
  refused(reason: string): void
  /** Called once, after the client has disconnected and its requests have been forwarded. `closeError` is set for an unclean close. */
  ended(end: ConnectionEnd, closeError: Error | undefined): void
}

interface PendingRequest {
  readonly frame: Uint8Array
  /** Undefined for a small request. */
  readonly reservation: Reservation | undefined
  /** The reservations for the response. */
  replyReservations?: readonly Reservation[]
  /** Set when the server has finished with the request. */
  outcome?: { readonly reply: ReplyChunks } | { readonly error: unknown }
}

/**
 * - `client-left`: the client has disconnected. Its last requests are still being forwarded, and their replies are discarded.
 * - `closing`: the proxy is ending the connection. No further request is read, but the replies to earlier ones are still sent.
 */
type LinkState = 'open' | 'client-left' | 'closing' | 'closed'

// At either limit, no further request is started, and the client's socket is paused.
const inFlightMax = 64
const inFlightBytesMax = 8 * 1024 * 1024
/** A connection that sends no request is closed after this time. After the first request, the broker's idle timeout applies. */
const firstRequestTimeoutMs = 600_000

/** One client connection. Requests are pipelined, and replies are sent in request order. */
export class ClientLink {
  readonly #socket: Socket
  readonly #server: ClientServer
  readonly #timers: Timers
  readonly #reader: FrameReader
  /** Requests that have been received, but not started. */
  readonly #waiting = new Fifo<PendingRequest>()
  readonly #inFlight = new Fifo<PendingRequest>()
  /** The reservations of responses that have not been sent yet. */
  readonly #replyReservations = new Set<Reservation>()
  #inFlightBytes = 0
  #isWritable = true
  #isFirstRead = true
  #state: LinkState = 'open'
  #endCause: ConnectionEnd = { by: 'client' }
  /** Cancels the timeout for the first request, or later the one for closing the connection. */
  #cancelTimer: CancelTimer

  constructor(socket: Socket, server: ClientServer, budget: FrameBudget, timers: Timers) {
    this.#socket = socket
    this.#server = server
    this.#timers = timers
    this.#cancelTimer = timers.after(firstRequestTimeoutMs, () => socket.destroy())
    this.#reader = new FrameReader(socket, {
      budget,
      frameBytesMax: frameBytesMaxDefault,
      allocate: frameMemory,
      take: (frame, reservation) => this.#waiting.push({ frame, reservation }),
      // The budget has revoked this connection's reservation.
      evicted: () => this.close('its large request has kept others waiting'),
    })
    socket.setHandlers({
      borrowsBytes: true,
      data: bytes => this.#read(bytes),
      drained: () => this.#setWritable(true),
      closed: error => this.#onSocketClosed(error),
    })
  }

  /** Closes the connection after replying to the requests in progress. */
  finish(error: unknown): void {
    if (this.#state === 'client-left') return this.#tearDown(undefined)
    if (this.#state !== 'open') return
    this.#stopTakingRequests()
    this.#state = 'closing'
    // A failed placeholder request at the end of the queue closes the connection once the earlier replies have been sent.
    this.#inFlight.push({ frame: new Uint8Array(0), reservation: undefined, outcome: { error } })
    this.#advance()
  }

  /** Closes the connection immediately. */
  close(reason: string): void {
    if (this.#endCause.by === 'client') this.#endCause = { by: 'broker', reason }
    this.#socket.destroy()
    this.#tearDown(new Error(reason))
  }

  #read(bytes: Uint8Array): void {
    if (this.#state !== 'open') return
    const otherProtocol = this.#isFirstRead ? detectOtherProtocol(bytes) : undefined
    this.#isFirstRead = false
    if (otherProtocol !== undefined) return this.#rejectOtherProtocol(otherProtocol)
    try {
      // The reader appends each complete frame to `#waiting`.
      this.#reader.push(bytes)
      this.#advance()
    } catch (error) {
      if (!(error instanceof WireFormatError)) throw error
      this.#rejectInput(error)
    }
  }

  /** Handles a client that speaks TLS or HTTP. */
  #rejectOtherProtocol({ reason, reply }: OtherProtocol): void {
    if (reply !== undefined) this.#socket.write([reply])
    this.#rejectInput(new WireFormatError(reason))
  }

  #rejectInput(error: WireFormatError): void {
    this.#server.refused(error.message)
    this.finish(error)
  }

  /** Sends the replies that are ready, and starts as many requests as possible. */
  #advance(): void {
    this.#sendReplies()
    while (this.#canStartNext()) {
      this.#startNext()
      this.#sendReplies()
    }
    // More bytes are read only while no request is waiting.
    if (this.#state === 'open') this.#reader.want(this.#waiting.length === 0)
    else if (this.#state === 'client-left' && this.#waiting.length === 0) this.#tearDown(undefined)
  }

  #canStartNext(): boolean {
    if (this.#waiting.length === 0 || !this.#isWritable) return false
    if (this.#inFlight.length === 0) return true
    const isAtLimit = this.#inFlight.length >= inFlightMax || this.#inFlightBytes >= inFlightBytesMax
    return !isAtLimit && !this.#server.isOneAtATime()
  }

  #startNext(): void {
    const request = this.#waiting.shift() as PendingRequest
    // While the connection is open, the timer is the one that waits for the first request.
    if (this.#state === 'open') this.#cancelTimer()
    this.#inFlight.push(request)
    this.#inFlightBytes += request.frame.length
    this.#serve(request)
  }

  /** Passes the request to the server, and stores its outcome. */
  #serve(request: PendingRequest): void {
    const onReply = (reply: ReplyChunks) => void (request.outcome = { reply })
    const onError = (error: unknown): void => {
      request.outcome = { error }
      // Later requests must not take effect without this one.
      if (this.#state === 'open') this.#state = 'closing'
      this.#stopTakingRequests()
    }
    try {
      const reply = this.#server.serve(request.frame, reservation => this.#keepUntilReplied(request, reservation))
      if (reply instanceof Promise) void reply.then(onReply, onError).then(() => this.#advance())
      else onReply(reply)
    } catch (error) {
      onError(error)
    }
  }

  #keepUntilReplied(request: PendingRequest, reservation: Reservation): void {
    if (this.#state === 'closed') return reservation.release()
    this.#replyReservations.add(reservation)
    request.replyReservations = [...(request.replyReservations ?? []), reservation]
  }

  /** Sends replies in request order, up to the first request that is unfinished or has failed. */
  #sendReplies(): void {
    for (let request = this.#inFlight.first(); request?.outcome !== undefined; request = this.#inFlight.first()) {
      if ('error' in request.outcome) return this.#fail(request.outcome.error)
      this.#inFlight.shift()
      this.#inFlightBytes -= request.frame.length
      request.reservation?.release()
      // `recycleFrame` and `recycleReply` return buffers to their pools.
      recycleFrame(request.frame)
      this.#send(request.outcome.reply, request.replyReservations)
    }
  }

  #send(reply: ReplyChunks, reservations: readonly Reservation[] | undefined): void {
    const onSent = (): void => {
      recycleReply(reply ?? [])
      for (const reservation of reservations ?? []) if (this.#replyReservations.delete(reservation)) reservation.release()
    }
    if (reply === undefined || this.#state === 'client-left') return onSent()
    const hasRoom = this.#socket.write(reply, onSent)
    if (!hasRoom) this.#setWritable(false)
  }

  #setWritable(isWritable: boolean): void {
    this.#isWritable = isWritable
    this.#server.reading(isWritable)
    if (isWritable) this.#advance()
  }

  /** Closes the connection after a failed request. A broker's TCP reset is passed on, unless that would discard unsent replies. */
  #fail(error: unknown): void {
    if (this.#state === 'client-left') return this.#tearDown(undefined)
    this.#endCause = { by: 'broker', reason: error instanceof Error ? error.message : String(error) }
    this.#state = 'closing'
    this.#stopTakingRequests()
    this.#dropInFlight()
    if (isReset(error) && this.#socket.bufferedBytes() === 0) resetSocket(this.#socket)
    else this.#socket.end()
    this.#scheduleForcedClose()
  }

  #onSocketClosed(error: NetworkError | undefined): void {
    if (this.#state !== 'open') return this.#tearDown(undefined)
    if (error !== undefined) return this.#tearDown(error)
    // A producer with `acks=0` can disconnect right after writing, and its last requests must still reach the broker.
    this.#state = 'client-left'
    this.#reader.stop()
    this.#releaseReplyReservations()
    this.#scheduleForcedClose()
    // Replies are discarded from now on, so a full socket must no longer hold up the waiting requests.
    this.#setWritable(true)
  }

  #scheduleForcedClose(): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#timers.after(lingerMs, () => this.close('it did not end in time'))
  }

  /** Releases everything, and tells the server. `closeError` is undefined for a clean close. */
  #tearDown(closeError: Error | undefined): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#cancelTimer()
    this.#stopTakingRequests()
    this.#dropInFlight()
    this.#releaseReplyReservations()
    this.#server.ended(this.#endCause, closeError)
  }

  #stopTakingRequests(): void {
    this.#reader.stop()
    for (const request of this.#waiting.clear()) request.reservation?.release()
  }

  #dropInFlight(): void {
    for (const request of this.#inFlight.clear()) request.reservation?.release()
  }

  #releaseReplyReservations(): void {
    for (const reservation of this.#replyReservations) reservation.release()
    this.#replyReservations.clear()
  }
}

/** Whether the error, or one of its causes, is a TCP reset. */
function isReset(error: unknown): boolean {
  if (error instanceof NetworkError) return error.kind === 'reset'
  return error instanceof Error && isReset(error.cause)
}
