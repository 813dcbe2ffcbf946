// Queues the requests of one connection. A request is sent at once if the in-flight limit and the socket allow it, and otherwise waits.
// Kafka responds in order, so each response belongs to the oldest request in flight. A timeout closes the whole connection.

import type { CancelTimer, Timers } from '../env/clock.ts'
import type { Socket } from '../env/network.ts'
import { correlationIdOf } from '../protocol/frames.ts'
import { WireFormatError } from '../base/bytes/wire-format-error.ts'
import { ConnectionBusy, ConnectionLost, RequestTimeout } from './connection-errors.ts'

/** Gets the size of a request, and of each piece of its response as it arrives. */
export type OnBytes = (bytes: number, direction: 'sent' | 'received') => void

interface PendingRequest<T> {
  readonly timeoutMs: number
  /** The request's name in errors. */
  label(): string
  /** Goes before all waiting requests, and is sent even while the queue is held. */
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

/** The totals of a connection. */
interface Received {
  readonly bytes: number
  readonly responses: number
}

/**
 * The lowest receive rate that restarts a timeout, so that a trickle of bytes cannot keep a request waiting forever. It is low because
 * many connections may share one slow network link.
 */
const progressBytesPerMs = 0.25

/** Correlation ids are non-negative int32 values, and wrap around to 0. */
const correlationIdCount = 2 ** 31

/** Closes the connection: a response is overdue, or a frame is not a valid response. */
type Disconnect = (reason: Error) => void

export function createRequestQueue(socket: Socket, limits: Limits, timers: Timers, disconnect: Disconnect): RequestQueue {
  const inFlight: Entry[] = []
  let waitingEntries: Entry[] = []
  let requestCount = 0
  let isWritable = true
  let isHeld = false
  let closeReason: ConnectionLost | undefined
  const receivedTotals = { bytes: 0, responses: 0 }

  /** Throws if the queue cannot accept another request. */
  function reserveCorrelationId(): number {
    if (closeReason !== undefined) throw closeReason
    if (waitingEntries.length >= limits.waitingMax) throw new ConnectionBusy(`${waitingEntries.length} calls are already waiting`)
    return requestCount++ % correlationIdCount
  }
  function enqueue(entry: Entry): void {
    if (waitingEntries.length === 0 && maySend(entry)) return sendNow(entry)
    if (entry.isUrgent) waitingEntries.unshift(entry)
    else waitingEntries.push(entry)
    sendWaiting()
  }
  const acceptsNonUrgent = (): boolean => !isHeld && inFlight.length < limits.inFlightMax
  const maySend = (entry: Entry): boolean => isWritable && closeReason === undefined && (entry.isUrgent || acceptsNonUrgent())
  function sendNow(entry: Entry): void {
    if (entry.expectedReply !== undefined) inFlight.push(entry)
    isWritable = socket.write(entry.chunks)
  }
  function sendWaiting(): void {
    let count = 0
    while (count < waitingEntries.length && maySend(waitingEntries[count] as Entry)) {
      sendNow(waitingEntries[count] as Entry)
      count += 1
    }
    if (count > 0) waitingEntries = waitingEntries.slice(count)
  }

  return {
    call: request =>
      new Promise((resolve, reject) => {
        const entry = encodeEntry(reserveCorrelationId(), request)
        const cancelTimer = startTimeout(timers, request, receivedTotals, reject, disconnect)
        const complete = (frame: Uint8Array) => resolve(request.decode(frame))
        entry.expectedReply = { complete, reject, cancelTimer, onBytes: request.onBytes }
        enqueue(entry)
      }),
    send: encode => enqueue(encodeEntry(reserveCorrelationId(), { encode })),
    handleResponse(frame) {
      completeOldest(inFlight, frame)
      receivedTotals.responses += 1
      sendWaiting()
    },
    noteReceived(bytes) {
      receivedTotals.bytes += bytes
      inFlight[0]?.expectedReply?.onBytes?.(bytes, 'received')
    },
    drained() {
      isWritable = true
      sendWaiting()
    },
    hold() {
      isHeld = true
      return () => {
        isHeld = false
        sendWaiting()
      }
    },
    isOpen: () => closeReason === undefined,
    rejectAll(reason) {
      closeReason ??= reason
      rejectEntries([...inFlight.splice(0), ...waitingEntries.splice(0)], reason)
    },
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

/** Resolves the oldest request with this frame. If the frame is invalid, it throws, and leaves the entry for `rejectAll`. */
function completeOldest(inFlight: Entry[], frame: Uint8Array): void {
  const entry = inFlight[0]
  checkCorrelation(entry, correlationIdOf(frame))
  entry?.expectedReply?.complete(frame)
  entry?.expectedReply?.cancelTimer()
  inFlight.shift()
}

/** On a timeout, rejects the request and closes the connection, because later responses would have to wait behind this one. */
function startTimeout(
  timers: Timers,
  request: PendingRequest<unknown>,
  receivedTotals: Received,
  reject: (reason: Error) => void,
  disconnect: Disconnect,
): CancelTimer {
  let receivedAtStart = { ...receivedTotals }
  let cancel = timers.after(request.timeoutMs, expire)
  function expire(): void {
    // Responses to earlier requests count as progress too, because on a slow broker they can take longer than this request's timeout.
    const hasOtherResponses = receivedTotals.responses > receivedAtStart.responses
    const isArriving = receivedTotals.bytes - receivedAtStart.bytes >= progressBytesPerMs * request.timeoutMs
    if (request.waitsWhileReceiving === true && (hasOtherResponses || isArriving)) {
      receivedAtStart = { ...receivedTotals }
      cancel = timers.after(request.timeoutMs, expire)
      return
    }
    const error = createTimeoutError(request)
    reject(error)
    disconnect(error)
  }
  return () => cancel()
}

function rejectEntries(entries: readonly Entry[], reason: ConnectionLost): void {
  for (const { expectedReply } of entries) {
    expectedReply?.cancelTimer()
    expectedReply?.reject(reason)
  }
}

const createTimeoutError = ({ label, timeoutMs }: PendingRequest<unknown>): RequestTimeout =>
  new RequestTimeout(`${label()}: no answer within ${Math.round(timeoutMs)} ms`)

function checkCorrelation(entry: Entry | undefined, correlationId: number): void {
  if (entry?.correlationId === correlationId) return
  throw new WireFormatError(`a response to request ${correlationId} instead of ${entry?.correlationId ?? 'none'}`)
}
