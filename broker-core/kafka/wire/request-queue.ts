// Queues the requests of one connection. A request is sent at once if the in-flight limit and the socket allow it, and otherwise waits.
// Kafka responds in order, so each response belongs to the oldest request in flight. A timeout closes the whole connection.

import type { CancelTimer, Timers } from '../env/clock.ts'
import type { Socket } from '../env/network.ts'
import { correlationIdOf } from '../protocol/frames.ts'
import { WireFormatError } from '../base/bytes/wire-format-error.ts'
import { ConnectionBusy, type ConnectionLost } from './connection-errors.ts'
import { startRequestTimeout } from './request-timeout.ts'

/** Gets the size of a request, and of each piece of its response as it arrives. */
export type OnBytes = (bytes: number, direction: 'sent' | 'received') => void

interface PendingRequest<T> {
  readonly timeoutMs: number
  /** The request's name in errors. */
  label(): string
  /** Goes before all waiting requests, and is sent even beyond the in-flight limit, or while `hold` has paused the queue. */
  readonly isUrgent?: boolean
  readonly onBytes?: OnBytes | undefined
  /** Restarts the timeout as long as data keeps arriving on the connection. */
  readonly waitsWhileReceiving?: boolean | undefined
  encode(correlationId: number): readonly Uint8Array[]
  decode(frame: Uint8Array): T
}

export interface RequestQueue {
  /** Sends a request, now or when its turn comes, and resolves with its decoded response. */
  call<T>(request: PendingRequest<T>): Promise<T>
  /** Sends a request without a response, after all waiting ones. */
  send(encode: PendingRequest<unknown>['encode']): void
  /** Handles a frame from the peer. Throws WireFormatError unless it is a valid response to the oldest request. */
  handleResponse(frame: Uint8Array): void
  /** Call this for all data from the peer, before it is split into frames. */
  noteReceived(bytes: number): void
  /** Call this when the socket accepts data again, after its write buffer was full. */
  drained(): void
  /** Pauses all requests that are not urgent, for example during re-authentication. Returns a function that resumes them. */
  hold(): () => void
  isOpen(): boolean
  /** Closes the queue, and rejects all requests that are in flight or waiting. */
  rejectAll(reason: ConnectionLost): void
}

interface Limits {
  readonly inFlightMax: number
  readonly waitingMax: number
}

interface Entry {
  readonly correlationId: number
  readonly chunks: readonly Uint8Array[]
  readonly isUrgent: boolean
  /** Undefined for a request that gets no response, such as Produce with acks=0. */
  expectedReply: ExpectedReply | undefined
}

interface ExpectedReply {
  /** Decodes the response, and resolves the caller's promise with it. */
  complete(frame: Uint8Array): void
  reject(reason: Error): void
  readonly cancelTimer: CancelTimer
  readonly onBytes: PendingRequest<unknown>['onBytes']
}

/** Correlation ids are non-negative int32 values, and wrap around to 0. */
const correlationIdCount = 2 ** 31

/** Closes the connection. The queue calls it when a response is overdue. */
type Disconnect = (reason: Error) => void

export function createRequestQueue(socket: Socket, limits: Limits, timers: Timers, disconnect: Disconnect): RequestQueue {
  return new SocketRequestQueue(socket, limits, timers, disconnect)
}

class SocketRequestQueue implements RequestQueue {
  readonly #socket: Socket
  readonly #limits: Limits
  readonly #timers: Timers
  readonly #disconnect: Disconnect
  /** The requests that were sent and await their responses, oldest first. */
  readonly #inFlight: Entry[] = []
  /** The requests that have not been sent yet. */
  #waiting: Entry[] = []
  #requestCount = 0
  /** The totals of the connection, which tell a timeout whether data is still arriving. */
  readonly #received = { bytes: 0, responses: 0 }
  /** False while the socket's write buffer is full. */
  #isWritable = true
  #isHeld = false
  #closeReason: ConnectionLost | undefined

  constructor(socket: Socket, limits: Limits, timers: Timers, disconnect: Disconnect) {
    this.#socket = socket
    this.#limits = limits
    this.#timers = timers
    this.#disconnect = disconnect
  }

  call<T>(request: PendingRequest<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const entry = encodeEntry(this.#reserveCorrelationId(), request)
      const cancelTimer = startRequestTimeout(this.#timers, request, this.#received, error => {
        reject(error)
        // Later responses would have to wait behind the overdue one, so the connection is of no more use.
        this.#disconnect(error)
      })
      const complete = (frame: Uint8Array): void => resolve(request.decode(frame))
      entry.expectedReply = { complete, reject, cancelTimer, onBytes: request.onBytes }
      this.#enqueue(entry)
    })
  }

  send(encode: PendingRequest<unknown>['encode']): void {
    this.#enqueue(encodeEntry(this.#reserveCorrelationId(), { encode }))
  }

  noteReceived(bytes: number): void {
    this.#received.bytes += bytes
    this.#inFlight[0]?.expectedReply?.onBytes?.(bytes, 'received')
  }

  /** If the frame is invalid, the oldest request stays in flight, so that `rejectAll` rejects it. */
  readonly handleResponse = (frame: Uint8Array): void => {
    const oldest = this.#inFlight[0]
    const correlationId = correlationIdOf(frame)
    if (oldest === undefined || oldest.correlationId !== correlationId)
      throw new WireFormatError(`a response to request ${correlationId} instead of ${oldest?.correlationId ?? 'none'}`)
    oldest.expectedReply?.complete(frame)
    oldest.expectedReply?.cancelTimer()
    this.#inFlight.shift()
    this.#received.responses += 1
    this.#sendWaiting()
  }

  drained(): void {
    this.#isWritable = true
    this.#sendWaiting()
  }

  hold(): () => void {
    this.#isHeld = true
    return () => {
      this.#isHeld = false
      this.#sendWaiting()
    }
  }

  isOpen(): boolean {
    return this.#closeReason === undefined
  }

  rejectAll(reason: ConnectionLost): void {
    this.#closeReason ??= reason
    const entries = [...this.#inFlight.splice(0), ...this.#waiting.splice(0)]
    for (const { expectedReply } of entries) {
      expectedReply?.cancelTimer()
      expectedReply?.reject(reason)
    }
  }

  /** Throws if the queue cannot accept another request. */
  #reserveCorrelationId(): number {
    if (this.#closeReason !== undefined) throw this.#closeReason
    if (this.#waiting.length >= this.#limits.waitingMax)
      throw new ConnectionBusy(`${this.#waiting.length} calls are already waiting`)
    return this.#requestCount++ % correlationIdCount
  }

  #enqueue(entry: Entry): void {
    if (this.#waiting.length === 0 && this.#maySend(entry)) return this.#sendNow(entry)
    if (entry.isUrgent) this.#waiting.unshift(entry)
    else this.#waiting.push(entry)
    this.#sendWaiting()
  }

  #maySend(entry: Entry): boolean {
    if (!this.#isWritable || !this.isOpen()) return false
    return entry.isUrgent || (!this.#isHeld && this.#inFlight.length < this.#limits.inFlightMax)
  }

  #sendNow(entry: Entry): void {
    if (entry.expectedReply !== undefined) this.#inFlight.push(entry)
    this.#isWritable = this.#socket.write(entry.chunks)
  }

  #sendWaiting(): void {
    let sentCount = 0
    while (sentCount < this.#waiting.length && this.#maySend(this.#waiting[sentCount] as Entry)) {
      this.#sendNow(this.#waiting[sentCount] as Entry)
      sentCount += 1
    }
    if (sentCount > 0) this.#waiting = this.#waiting.slice(sentCount)
  }
}

function encodeEntry(correlationId: number, request: Pick<PendingRequest<unknown>, 'encode' | 'isUrgent' | 'onBytes'>): Entry {
  const chunks = request.encode(correlationId)
  request.onBytes?.(
    chunks.reduce((bytes, chunk) => bytes + chunk.length, 0),
    'sent',
  )
  return { correlationId, chunks, isUrgent: request.isUrgent ?? false, expectedReply: undefined }
}
