// The proxy's end of one client connection. It splits the incoming bytes into requests, passes them to a `ClientServer`, and writes the
// replies. All connections share a memory budget for large frames: each such frame holds a reservation until it has been forwarded.
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { Fifo } from '../../kafka/base/fifo.ts'
import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'
import { NetworkError, type Socket } from '../../kafka/env/network.ts'
import { frameBytesMaxDefault, speaksTls } from '../../kafka/wire/frame-splitter.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { ConnectionEnd } from '../../kafka/wire/inbound-connection.ts'
import { frameMemory, giveBackFrame, giveBackReply } from '../../kafka/wire/inbound-memory.ts'
import { resetSocket, lingerMs } from './broker-link.ts'
import type { FrameBudget, Reservation } from './frame-budget.ts'
import { FrameReader } from './frame-reader.ts'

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
  readonly reservation: Reservation | undefined
  /** The reservations for the response. */
  replyReservations?: readonly Reservation[]
  outcome?: { readonly reply: ReplyChunks } | { readonly error: unknown }
}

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
  readonly #reservations = new Set<Reservation>()
  #inFlightBytes = 0
  #isWritable = true
  #isFirstRead = true
  /** `left`: the client has disconnected, and its last requests are still being forwarded. `ending`: the proxy is closing the link. */
  #state: 'open' | 'left' | 'ending' | 'closed' = 'open'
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
    if (this.#state === 'left') this.#tearDown(undefined)
    if (this.#state !== 'open') return
    this.#stopReading()
    this.#state = 'ending'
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
    try {
      if (otherProtocol?.reply !== undefined) this.#socket.write([otherProtocol.reply])
      if (otherProtocol !== undefined) throw new WireFormatError(otherProtocol.reason)
      this.#reader.push(bytes)
      this.#advance()
    } catch (error) {
      if (!(error instanceof WireFormatError)) throw error
      this.#server.refused(error.message)
      this.finish(error)
    }
  }

  /** Sends the replies that are ready, and starts as many requests as possible. */
  #advance(): void {
    do this.#sendReplies()
    while (this.#tryStartNext())
    // More bytes are read only while no request is waiting.
    if (this.#state === 'open') this.#reader.want(this.#waiting.length === 0)
    else if (this.#state === 'left' && this.#waiting.length === 0) this.#tearDown(undefined)
  }

  #tryStartNext(): boolean {
    if (this.#waiting.length === 0 || !this.#isWritable) return false
    const inFlightCount = this.#inFlight.length
    const isAtLimit = inFlightCount >= inFlightMax || this.#inFlightBytes >= inFlightBytesMax
    if (inFlightCount > 0 && (isAtLimit || this.#server.isOneAtATime())) return false
    const request = this.#waiting.shift() as PendingRequest
    if (this.#state === 'open') this.#cancelTimer()
    this.#inFlight.push(request)
    this.#inFlightBytes += request.frame.length
    this.#serve(request)
    return true
  }

  #serve(request: PendingRequest): void {
    const onReply = (reply: ReplyChunks) => void (request.outcome = { reply })
    const onError = (error: unknown): void => {
      request.outcome = { error }
      // Later requests must not take effect without this one.
      if (this.#state === 'open') this.#state = 'ending'
      this.#stopReading()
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
    this.#reservations.add(reservation)
    request.replyReservations = [...(request.replyReservations ?? []), reservation]
  }

  #sendReplies(): void {
    for (let request = this.#inFlight.first(); request?.outcome !== undefined; request = this.#inFlight.first()) {
      if ('error' in request.outcome) return this.#fail(request.outcome.error)
      this.#inFlight.shift()
      this.#inFlightBytes -= request.frame.length
      request.reservation?.release()
      // Returns the frame's buffer to its pool.
      giveBackFrame(request.frame)
      this.#send(request.outcome.reply, request.replyReservations)
    }
  }

  #send(reply: ReplyChunks, reservations: readonly Reservation[] | undefined): void {
    const onSent = (): void => {
      giveBackReply(reply ?? [])
      for (const reservation of reservations ?? []) if (this.#reservations.delete(reservation)) reservation.release()
    }
    if (reply === undefined || this.#state === 'left') onSent()
    else if (!this.#socket.write(reply, onSent)) this.#setWritable(false)
  }

  #setWritable(isWritable: boolean): void {
    this.#isWritable = isWritable
    this.#server.reading(isWritable)
    if (isWritable) this.#advance()
  }

  /** Closes the connection after a failed request. A broker's TCP reset is passed on, unless that would discard unsent replies. */
  #fail(error: unknown): void {
    if (this.#state === 'left') return this.#tearDown(undefined)
    this.#endCause = { by: 'broker', reason: error instanceof Error ? error.message : String(error) }
    this.#state = 'ending'
    this.#stopReading()
    this.#dropInFlight()
    if (isReset(error) && this.#socket.bufferedBytes() === 0) resetSocket(this.#socket)
    else this.#socket.end()
    this.#scheduleForcedClose()
  }

  #onSocketClosed(error: NetworkError | undefined): void {
    if (this.#state !== 'open') return this.#tearDown(undefined)
    if (error !== undefined) return this.#tearDown(error)
    // A producer with `acks=0` can disconnect right after writing, and its last requests must still reach the broker.
    this.#state = 'left'
    this.#reader.stop()
    this.#releaseReservations()
    this.#scheduleForcedClose()
    // Replies are discarded from now on, so a full socket must no longer hold up the waiting requests.
    this.#setWritable(true)
  }

  #scheduleForcedClose(): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#timers.after(lingerMs, () => this.close('it did not end in time'))
  }

  #tearDown(closeError: Error | undefined): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#cancelTimer()
    this.#stopReading()
    this.#dropInFlight()
    this.#releaseReservations()
    this.#server.ended(this.#endCause, closeError)
  }

  #stopReading(): void {
    this.#reader.stop()
    this.#dropWaiting()
  }

  #dropWaiting(): void {
    for (const request of this.#waiting.clear()) request.reservation?.release()
  }

  #dropInFlight(): void {
    for (const request of this.#inFlight.clear()) request.reservation?.release()
  }

  #releaseReservations(): void {
    for (const reservation of this.#reservations) reservation.release()
    this.#reservations.clear()
  }
}

const isReset = (error: unknown): boolean =>
  error instanceof NetworkError ? error.kind === 'reset' : error instanceof Error && isReset(error.cause)

interface OtherProtocol {
  readonly reason: string
  /** An error message in the client's own protocol. */
  readonly reply?: Uint8Array
}

const httpText = 'This port is a proxy of Brokerbench for Kafka clients. It does not speak HTTP.\n'
const httpHeaders = ['Content-Type: text/plain', `Content-Length: ${httpText.length}`, 'Connection: close']
const httpReply = new TextEncoder().encode(['HTTP/1.1 400 Bad Request', ...httpHeaders, '', httpText].join('\r\n'))

/** Detects TLS and HTTP from the first bytes of a connection. As a frame size, each of these prefixes would mean hundreds of megabytes. */
function detectOtherProtocol(bytes: Uint8Array): OtherProtocol | undefined {
  // A TLS handshake record starts with its type, 0x16, and the major version 3.
  if (bytes[0] === 0x16 && bytes[1] === 0x03) return { reason: speaksTls }
  if (!/^(GET |POST|PUT |HEAD|DELE|OPTI|PATC|CONN|PRI )/.test(String.fromCharCode(...bytes.subarray(0, 4)))) return undefined
  return { reason: 'the client speaks HTTP, and this port is for Kafka clients', reply: httpReply }
}
