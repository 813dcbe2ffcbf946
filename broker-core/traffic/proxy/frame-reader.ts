// Reads the frames (size-prefixed Kafka requests or responses) of one socket of the proxy. Large frames share a memory budget: once the
// size of such a frame is known, memory is reserved for it, and the socket is paused until the reservation is granted.
import { setInt32 } from '../../kafka/base/bytes/big-endian.ts'
import type { Socket } from '../../kafka/env/network.ts'
import { createFrameSplitter, sizeFieldBytes } from '../../kafka/wire/frame-splitter.ts'
import type { FrameBudget, Reservation, ReservationOwner } from './frame-budget.ts'

interface ReaderOptions {
  readonly budget: FrameBudget
  readonly frameBytesMax: number
  allocate(sizeBytes: number): Uint8Array
  /** Receives each complete frame, and must release its reservation, if it has one. */
  take(frame: Uint8Array, reservation: Reservation | undefined): void
  /** Must close the connection. Called when the budget revokes a reservation, because another frame has waited too long for memory. */
  evicted(): void
}

/** Smaller frames need no reservation, so that heartbeats and metadata never wait for a slow consumer. */
const smallFrameBytes = 64 * 1024

export class FrameReader {
  readonly #socket: Socket
  readonly #options: ReaderOptions
  readonly #splitter: ReturnType<typeof createFrameSplitter>
  readonly #reservationCallbacks: ReservationOwner
  /** The reservation for the incomplete frame. */
  #reservation: Reservation | undefined
  #isReceiverReady = true
  #isPaused = false

  constructor(socket: Socket, options: ReaderOptions) {
    this.#socket = socket
    this.#options = options
    this.#splitter = createFrameSplitter(options.frameBytesMax, size => options.allocate(size))
    this.#reservationCallbacks = { granted: () => this.#updatePauseState(), evicted: () => options.evicted() }
  }

  /** Processes bytes from the socket, which the caller may reuse afterwards. Throws WireFormatError if a frame exceeds `frameBytesMax`. */
  push(bytes: Uint8Array): void {
    this.#splitter.push(bytes, this.#onFrame)
    const incompleteFrameBytes = this.#splitter.announcedBytes()
    if (incompleteFrameBytes > smallFrameBytes)
      this.#reservation ??= this.#options.budget.claim(incompleteFrameBytes, this.#reservationCallbacks)
    this.#updatePauseState()
  }

  /** Applies backpressure: the receiver passes false while it cannot take more frames, which pauses the socket. */
  want(isWanted: boolean): void {
    this.#isReceiverReady = isWanted
    this.#updatePauseState()
  }

  /** Call this when no more bytes will be pushed. It resumes the socket, because a paused one would not notice that it has closed. */
  stop(): void {
    this.#reservation?.release()
    this.#reservation = undefined
    this.want(true)
  }

  readonly #onFrame = (frame: Uint8Array): void => {
    const reservation = this.#reservation
    this.#reservation = undefined
    this.#options.take(frame, reservation)
  }

  #updatePauseState(): void {
    const isPaused = !this.#isReceiverReady || this.#reservation?.isGranted === false
    if (isPaused === this.#isPaused) return
    this.#isPaused = isPaused
    if (isPaused) this.#socket.pause()
    else this.#socket.resume()
  }
}

/** Prefixes the frame with its size, without copying it. */
export function withSizePrefix(frame: Uint8Array): Uint8Array[] {
  const size = new Uint8Array(sizeFieldBytes)
  setInt32(size, 0, frame.length)
  return [size, frame]
}
