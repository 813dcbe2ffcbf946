// Reads the requests of one client connection, and decides when each may start. Received bytes are split into frames, each of which is one
// request. Frames wait in a queue until the pipeline accepts them. The pipeline runs one request at a time, except that a Produce may
// start while earlier ones wait for replication. It sends the responses in request order (WIRE-07).
// Two rules bound the memory of a connection: no request starts while the peer is not reading its responses, and reading from the socket
// pauses while too many requests are waiting.
import { Fifo } from '../base/fifo.ts'
import type { Socket } from '../env/network.ts'
import { createFrameSplitter } from './frame-splitter.ts'
import { frameMemory, recycleFrame, recycleReply, isProduce } from './inbound-memory.ts'
import { createReplySlots, type ReplyChunks } from './reply-slots.ts'

interface RequestOptions {
  readonly frameBytesMax: number
  /** How many Produce requests may be in progress at a time. */
  readonly inFlightMax: number
  /** Handles a request, and returns its response. */
  readonly dispatch: (frame: Uint8Array) => ReplyChunks | Promise<ReplyChunks>
  isClosed(): boolean
  /** Called whenever a request starts or responses are sent. */
  onActivity(): void
  /** Called after an invalid frame or an error of `dispatch`, once all earlier responses are written. It should close the connection. */
  onFailure(error: unknown): void
}

/** When waiting requests exceed this size, reading pauses. Up to then it continues, because a paused socket cannot notice a disconnect. */
const readAheadBytesMax = 64 * 1024
/** Counted for each waiting frame in addition to its bytes, so that empty frames are limited too. */
const frameOverheadBytes = 64

export class InboundRequests {
  readonly counts = { requests: 0, bytesIn: 0, bytesOut: 0 }
  readonly #socket: Socket
  readonly #options: RequestOptions
  readonly #splitter: ReturnType<typeof createFrameSplitter>
  readonly #pipeline: ReturnType<typeof createReplySlots>
  readonly #waitingFrames = new Fifo<Uint8Array>()
  #waitingBytes = 0
  /** False while the socket's write buffer is full. */
  #isWritable = true
  #isReadingPaused = false

  constructor(socket: Socket, options: RequestOptions) {
    this.#socket = socket
    this.#options = options
    // Frames and responses use pooled buffers, which are recycled when they are no longer needed.
    this.#splitter = createFrameSplitter(options.frameBytesMax, frameMemory)
    this.#pipeline = createReplySlots({
      inFlightMax: options.inFlightMax,
      run: options.dispatch,
      answered: recycleFrame,
      send: chunks => this.#send(chunks),
      progressed: () => this.#startWaitingFrames(),
      failed: error => this.#reportFailure(error),
    })
  }

  receive(bytes: Uint8Array): void {
    this.counts.bytesIn += bytes.length
    // After a failure, no further request is accepted.
    if (this.#pipeline.isEnding()) return
    try {
      this.#splitter.push(bytes, this.#addWaitingFrame)
    } catch (error) {
      // A frame is invalid. The frames before it still get their chance to start.
      this.#startWaitingFrames()
      return this.failAfterResponses(error)
    }
    this.#startWaitingFrames()
  }

  /** Call this when the socket accepts data again, after its write buffer was full. */
  onSocketDrained(): void {
    this.#isWritable = true
    this.#startWaitingFrames()
  }

  hasRequestInProgress(): boolean {
    return !this.#pipeline.isIdle()
  }

  /** Starts no further request, and calls `onFailure` after the responses to the requests in progress. */
  failAfterResponses(error: unknown): void {
    this.#pipeline.endAfterReplies(error)
  }

  dropWaiting(): void {
    this.#waitingFrames.clear()
    this.#waitingBytes = 0
  }

  readonly #addWaitingFrame = (frame: Uint8Array): void => {
    this.#waitingFrames.push(frame)
    this.#waitingBytes += frame.length + frameOverheadBytes
  }

  #startWaitingFrames(): void {
    // Responses between `hold` and `release` are sent in one write.
    this.#pipeline.hold()
    let frame = this.#waitingFrames.first()
    while (frame !== undefined && this.#mayStart(frame)) {
      this.#waitingFrames.shift()
      this.#waitingBytes -= frame.length + frameOverheadBytes
      this.counts.requests++
      this.#options.onActivity()
      this.#pipeline.start(frame, isProduce(frame))
      frame = this.#waitingFrames.first()
    }
    this.#pipeline.release()
    if (!this.#options.isClosed()) this.#pauseOrResumeReading()
  }

  #mayStart(frame: Uint8Array): boolean {
    return this.#isWritable && !this.#options.isClosed() && this.#pipeline.mayStart(isProduce(frame))
  }

  #pauseOrResumeReading(): void {
    const shouldPause = this.#waitingBytes > readAheadBytesMax
    if (shouldPause === this.#isReadingPaused) return
    this.#isReadingPaused = shouldPause
    if (shouldPause) this.#socket.pause()
    else this.#socket.resume()
  }

  #send(chunks: readonly Uint8Array[]): void {
    this.#options.onActivity()
    for (const chunk of chunks) this.counts.bytesOut += chunk.length
    this.#isWritable = this.#socket.write(chunks, recycleReply)
  }

  #reportFailure(error: unknown): void {
    if (this.#options.isClosed()) return
    this.dropWaiting()
    this.#options.onFailure(error)
  }
}
