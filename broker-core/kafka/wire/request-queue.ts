import type { CancelTimer, Timers } from '../env/clock.ts'
import type { Socket } from '../env/network.ts'
import { correlationIdOf } from '../protocol/frames.ts'
import { WireFormatError } from '../base/bytes/wire-format-error.ts'
import { ConnectionBusy, ConnectionLost, RequestTimeout } from './connection-errors.ts'

interface Question<T> {
  readonly timeoutMs: number
  /** The request's name in errors. */
  label(): string
  /** Goes before all waiting requests, and is sent even while the queue is held. */
  readonly isUrgent?: boolean
  encode(correlationId: number): readonly Uint8Array[]
  decode(frame: Uint8Array): T
}

/** The requests of one connection: sent and answered in order, with limits for those in flight and those waiting. */
export interface RequestQueue {
  ask<T>(question: Question<T>): Promise<T>
  /** Sends a request without a response, after all waiting ones. */
  send(encode: Question<unknown>['encode']): void
  /** Takes a frame from the peer. Throws WireFormatError when it does not answer the oldest request. */
  answer(frame: Uint8Array): void
  drained(): void
  /** From now on only urgent requests are sent; the returned function ends this. */
  hold(): () => void
  isOpen(): boolean
  rejectAll(reason: ConnectionLost): void
}

interface Entry {
  readonly correlationId: number
  readonly chunks: readonly Uint8Array[]
  readonly isUrgent: boolean
  /** Undefined when there will be no response. */
  readonly expected: ExpectedReply | undefined
}

interface ExpectedReply {
  decode(frame: Uint8Array): void
  reject(reason: Error): void
  readonly cancelTimer: CancelTimer
}

/** `giveUp` closes the connection: a response is overdue, or a frame is not a valid response. */
export function createRequestQueue(
  socket: Socket,
  limits: { readonly inFlightMax: number; readonly waitingMax: number },
  timers: Timers,
  giveUp: (reason: Error) => void,
): RequestQueue {
  const inFlight: Entry[] = []
  let waiting: Entry[] = []
  let lastCorrelationId = -1
  let isWritable = true
  let isHeld = false
  let lost: ConnectionLost | undefined

  function takeTurn(): number {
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
    for (; count < waiting.length && maySend(waiting[count] as Entry); count++) sendNow(waiting[count] as Entry)
    if (count > 0) waiting = waiting.slice(count)
  }

  return {
    ask: question =>
      new Promise((resolve, reject) => {
        const correlationId = takeTurn()
        const chunks = question.encode(correlationId)
        const decode = (frame: Uint8Array): void => resolve(question.decode(frame))
        const cancelTimer = deadline(timers, question, [reject, giveUp])
        enqueue({ correlationId, chunks, isUrgent: question.isUrgent ?? false, expected: { decode, reject, cancelTimer } })
      }),
    send(encode) {
      const correlationId = takeTurn()
      enqueue({ correlationId, chunks: encode(correlationId), isUrgent: false, expected: undefined })
    },
    answer(frame) {
      answerFirst(inFlight, frame)
      sendWaiting()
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

/** The entry stays in the list when the frame does not answer it. */
function answerFirst(inFlight: Entry[], frame: Uint8Array): void {
  const entry = inFlight[0]
  checkCorrelation(entry, correlationIdOf(frame))
  entry?.expected?.decode(frame)
  entry?.expected?.cancelTimer()
  inFlight.shift()
}

function deadline(timers: Timers, question: Question<unknown>, callbacks: readonly ((late: Error) => void)[]): CancelTimer {
  return timers.after(question.timeoutMs, () => {
    const late = overdue(question)
    for (const send of callbacks) send(late)
  })
}

function rejectEntries(entries: readonly Entry[], reason: ConnectionLost): void {
  for (const { expected } of entries) {
    expected?.cancelTimer()
    expected?.reject(reason)
  }
}

const overdue = ({ label, timeoutMs }: Question<unknown>): RequestTimeout =>
  new RequestTimeout(`${label()}: no answer within ${timeoutMs} ms`)

function checkCorrelation(entry: Entry | undefined, correlationId: number): void {
  if (entry?.correlationId === correlationId) return
  throw new WireFormatError(`a response to request ${correlationId} instead of ${entry?.correlationId ?? 'none'}`)
}
