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
  /** Repeats the timeout for as long as responses keep arriving on the connection. */
  readonly waitsWhileReceiving?: boolean | undefined
  encode(correlationId: number): readonly Uint8Array[]
  decode(frame: Uint8Array): T
}

/** The requests of one connection: sent and answered in order, with limits for those in flight and those waiting. */
export interface RequestQueue {
  /** Sends a request, now or when its turn comes, and resolves with its decoded response. */
  ask<T>(request: PendingRequest<T>): Promise<T>
  /** Sends a request without a response, after all waiting ones. */
  send(encode: PendingRequest<unknown>['encode']): void
  /** Takes a frame from the peer. Throws WireFormatError when it does not answer the oldest request. */
  answer(frame: Uint8Array): void
  /** Call this for all data from the peer, before it is split into frames. */
  noteReceived(bytes: number): void
  /** Call this when the socket accepts data again, after its write buffer was full. */
  drained(): void
  /** From now on only urgent requests are sent; the returned function ends this. */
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
  /** Undefined when there will be no response. */
  expectedReply: ExpectedReply | undefined
}

interface ExpectedReply {
  decode(frame: Uint8Array): void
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
 * The lowest rate that counts as progress, so that a trickle cannot keep a request waiting forever. Many connections may share a slow link.
 */
const progressBytesPerMs = 0.25

/** Correlation ids wrap around to 0 after this. */
const int32Max = 0x7fffffff

/** Closes the connection: a response is overdue, or a frame is not a valid response. */
type GiveUp = (reason: Error) => void

export function createRequestQueue(socket: Socket, limits: Limits, timers: Timers, giveUp: GiveUp): RequestQueue {
  const inFlight: Entry[] = []
  let waitingEntries: Entry[] = []
  let lastCorrelationId = -1
  let isWritable = true
  let isHeld = false
  let closeReason: ConnectionLost | undefined
  const receivedTotals = { bytes: 0, responses: 0 }

  function reserveCorrelationId(): number {
    if (closeReason !== undefined) throw closeReason
    if (waitingEntries.length >= limits.waitingMax) throw new ConnectionBusy(`${waitingEntries.length} calls are already waiting`)
    lastCorrelationId = (lastCorrelationId + 1) & int32Max
    return lastCorrelationId
  }
  function enqueue(entry: Entry): void {
    if (waitingEntries.length === 0 && maySend(entry)) return sendNow(entry)
    if (entry.isUrgent) waitingEntries.unshift(entry)
    else waitingEntries.push(entry)
    sendWaiting()
  }
  const maySend = (entry: Entry): boolean =>
    isWritable && closeReason === undefined && (entry.isUrgent || (!isHeld && inFlight.length < limits.inFlightMax))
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
    ask: request =>
      new Promise((resolve, reject) => {
        const entry = encodeEntry(reserveCorrelationId(), request)
        const cancelTimer = startTimeout(timers, request, receivedTotals, reject, giveUp)
        entry.expectedReply = { decode: frame => resolve(request.decode(frame)), reject, cancelTimer, onBytes: request.onBytes }
        enqueue(entry)
      }),
    send: encode => enqueue(encodeEntry(reserveCorrelationId(), { encode })),
    answer(frame) {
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
  entry?.expectedReply?.decode(frame)
  entry?.expectedReply?.cancelTimer()
  inFlight.shift()
}

/** On a timeout, rejects the request and closes the connection, because later responses would have to wait behind this one. */
function startTimeout(
  timers: Timers,
  request: PendingRequest<unknown>,
  receivedTotals: Received,
  reject: (reason: Error) => void,
  giveUp: GiveUp,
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
    giveUp(error)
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
