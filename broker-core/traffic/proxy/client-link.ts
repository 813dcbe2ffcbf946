// The proxy's end of one client connection. It splits the incoming bytes into requests, passes them to a `ClientServer`, and writes the
// replies. A request is *waiting* until it is started, and then *in flight* until its reply has been written.
// All connections share a memory budget for large frames. A large request or response holds a `Reservation` until it has been passed on.
//
// A connection ends in one of three ways. Each of them leads to `#tearDown`, which runs once.
// 1. In order, if a request fails or `finish` is called. The replies to the earlier requests are sent, and then `#closeAfterFailure` closes
//    the proxy's side of the socket. The link is torn down when the socket reports that it has closed.
// 2. At once, if `close` is called or the socket fails. Unsent replies are lost.
// 3. The client disconnects cleanly. The link is torn down as soon as the waiting requests have been passed to the server.
// If the socket does not close in case 1, or the requests cannot be started in case 3, a timer falls back on case 2.
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { Fifo } from '../../kafka/base/fifo.ts'
import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'
import { NetworkError, type Socket } from '../../kafka/env/network.ts'
import { frameBytesMaxDefault } from '../../kafka/wire/frame-splitter.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { ConnectionEnd } from '../../kafka/wire/inbound-connection.ts'
import { frameMemory, recycleFrame, recycleReply } from '../../kafka/wire/inbound-memory.ts'
import { resetSocket, closeTimeoutMs } from './broker-link.ts'
import type { FrameBudget, Reservation } from './frame-budget.ts'
import { FrameReader } from './frame-reader.ts'
import { detectOtherProtocol, type OtherProtocol } from './other-protocols.ts'

/** Handles the requests of one client connection. */
export interface ClientServer {
  /** Throwing or rejecting closes the connection. Reservations passed to `keep` are released when the reply has been sent. */
  serve(frame: Uint8Array, keep: (reservation: Reservation) => void): ReplyChunks | Promise<ReplyChunks>
  /** While this is true, a request is started only after all earlier ones have been answered. */
  isOneAtATime(): boolean
  /** Called with false when the socket's send buffer is full because the client is not reading, and with true when that is over. */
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
  /** False while the socket's send buffer is full. No request is started then. */
  #isWritable = true
  #isFirstRead = true
  #state: LinkState = 'open'
  /** Who has ended the connection: the client, unless the proxy has closed it. To its clients, the proxy is the `broker`. */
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

  /** Closes the connection in order: the requests in flight still get their replies, and the waiting ones are dropped. */
  finish(error: unknown): void {
    // A client that has left needs no replies.
    if (this.#state === 'client-left') return this.#tearDown(undefined)
    if (this.#state !== 'open') return
    this.#stopTakingRequests()
    this.#state = 'closing'
    // `#sendReplies` closes the connection when it reaches a failed request. So an empty one is queued behind the real requests.
    const failedPlaceholder: PendingRequest = { frame: new Uint8Array(0), reservation: undefined, outcome: { error } }
    this.#inFlight.push(failedPlaceholder)
    this.#advance()
  }

  /** Closes the connection at once, without sending any more replies. */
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
    const areAllRequestsStarted = this.#waiting.length === 0
    // `want(false)` pauses the socket, so more bytes are read only while no request is waiting.
    if (this.#state === 'open') this.#reader.want(areAllRequestsStarted)
    else if (this.#state === 'client-left' && areAllRequestsStarted) this.#tearDown(undefined)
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

  /** Passes the request to the server, and stores its outcome. `#sendReplies` acts on that once the earlier requests are answered. */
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
      if ('error' in request.outcome) return this.#closeAfterFailure(request.outcome.error)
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

  /**
   * Called when a failed request is next in line for its reply. Closes the proxy's side of the socket, and drops all later requests.
   * If a broker has reset its connection, the client gets a TCP reset too, unless that would discard unsent replies.
   */
  #closeAfterFailure(error: unknown): void {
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
    // If the connection was already ending, the close is expected, and so does not count as an error.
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

  /** Limits how long a connection may take to end. */
  #scheduleForcedClose(): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#timers.after(closeTimeoutMs, () => this.close('it did not end in time'))
  }

  /** Releases all memory and timers, and tells the server. It does not close the socket. `closeError` is undefined for a clean close. */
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
