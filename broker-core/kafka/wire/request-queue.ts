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
  ask<T>(request: PendingRequest<T>): Promise<T>
  /** Sends a request without a response, after all waiting ones. */
  send(encode: PendingRequest<unknown>['encode']): void
  /** Takes a frame from the peer. Throws WireFormatError when it does not answer the oldest request. */
  answer(frame: Uint8Array): void
  /** Call this for all data from the peer, before it is split into frames. */
  noteReceived(bytes: number): void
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
  expected: ExpectedReply | undefined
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
 * The lowest rate that counts as progress, so that a trickle cannot keep a request waiting forever. Many connections may share a
 * slow link.
 */
const progressBytesPerMs = 0.25

/** Closes the connection: a response is overdue, or a frame is not a valid response. */
type GiveUp = (reason: Error) => void

export function createRequestQueue(socket: Socket, limits: Limits, timers: Timers, giveUp: GiveUp): RequestQueue {
  const inFlight: Entry[] = []
  let waiting: Entry[] = []
  let lastCorrelationId = -1
  let isWritable = true
  let isHeld = false
  let lost: ConnectionLost | undefined
  const received = { bytes: 0, responses: 0 }

  function reserveCorrelationId(): number {
    if (lost !== undefined) throw lost
    if (waiting.length >= limits.waitingMax) throw new ConnectionBusy(`${waiting.length} calls are already waiting`)
    lastCorrelationId = (lastCorrelationId + 1) & 0x7fffffff
    return lastCorrelationId
  }
  function enqueue(entry: Entry): void {
    if (waiting.length === 0 && maySend(entry)) return sendNow(entry)
    if (entry.isUrgent) waiting.unshift(entry)
    else waiting.push(entry)
    sendWaiting()
  }
  const maySend = (entry: Entry): boolean =>
    isWritable && lost === undefined && (entry.isUrgent || (!isHeld && inFlight.length < limits.inFlightMax))
  function sendNow(entry: Entry): void {
    if (entry.expected !== undefined) inFlight.push(entry)
    isWritable = socket.write(entry.chunks)
  }
  function sendWaiting(): void {
    let count = 0
    while (count < waiting.length && maySend(waiting[count] as Entry)) {
      sendNow(waiting[count] as Entry)
      count += 1
    }
    if (count > 0) waiting = waiting.slice(count)
  }

  return {
    ask: request =>
      new Promise((resolve, reject) => {
        const entry = encodeEntry(reserveCorrelationId(), request)
        const cancelTimer = startTimeout(timers, request, received, reject, giveUp)
        entry.expected = { decode: frame => resolve(request.decode(frame)), reject, cancelTimer, onBytes: request.onBytes }
        enqueue(entry)
      }),
    send: encode => enqueue(encodeEntry(reserveCorrelationId(), { encode })),
    answer(frame) {
      completeOldest(inFlight, frame)
      received.responses += 1
      sendWaiting()
    },
    noteReceived(bytes) {
      received.bytes += bytes
      inFlight[0]?.expected?.onBytes?.(bytes, 'received')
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
    isOpen: () => lost === undefined,
    rejectAll(reason) {
      lost ??= reason
      rejectEntries([...inFlight.splice(0), ...waiting.splice(0)], reason)
    },
  }
}

function encodeEntry(correlationId: number, request: Pick<PendingRequest<unknown>, 'encode' | 'isUrgent' | 'onBytes'>): Entry {
  const chunks = request.encode(correlationId)
  request.onBytes?.(
    chunks.reduce((bytes, chunk) => bytes + chunk.length, 0),
    'sent',
  )
  return { correlationId, chunks, isUrgent: request.isUrgent ?? false, expected: undefined }
}

/** The entry stays in the list when the frame does not answer it. */
function completeOldest(inFlight: Entry[], frame: Uint8Array): void {
  const entry = inFlight[0]
  checkCorrelation(entry, correlationIdOf(frame))
  entry?.expected?.decode(frame)
  entry?.expected?.cancelTimer()
  inFlight.shift()
}

/** On a timeout, rejects the request and closes the connection, because later responses would have to wait behind this one. */
function startTimeout(
  timers: Timers,
  request: PendingRequest<unknown>,
  received: Received,
  reject: (reason: Error) => void,
  giveUp: GiveUp,
): CancelTimer {
  let before = { ...received }
  let cancel = timers.after(request.timeoutMs, expire)
  function expire(): void {
    // On a slow broker, a few small requests in front of this one take longer than its timeout.
    const hasAdvanced = received.responses > before.responses
    const isArriving = received.bytes - before.bytes >= progressBytesPerMs * request.timeoutMs
    if (request.waitsWhileReceiving === true && (hasAdvanced || isArriving)) {
      before = { ...received }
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
  for (const { expected } of entries) {
    expected?.cancelTimer()
    expected?.reject(reason)
  }
}

const createTimeoutError = ({ label, timeoutMs }: PendingRequest<unknown>): RequestTimeout =>
  new RequestTimeout(`${label()}: no answer within ${Math.round(timeoutMs)} ms`)

function checkCorrelation(entry: Entry | undefined, correlationId: number): void {
  if (entry?.correlationId === correlationId) return
  throw new WireFormatError(`a response to request ${correlationId} instead of ${entry?.correlationId ?? 'none'}`)
}
