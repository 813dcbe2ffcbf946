// The timeout of one request to a broker. Normally it is a fixed deadline. With `waitsWhileReceiving`, it starts again for as long as the
// connection makes progress, so that a large response does not time out on a slow network.
import type { CancelTimer, Timers } from '../env/clock.ts'
import { RequestTimeout } from './connection-errors.ts'

interface TimedRequest {
  readonly timeoutMs: number
  readonly waitsWhileReceiving?: boolean | undefined
  /** The request's name in the error. */
  label(): string
}

/** How much a connection has received since it was opened. */
interface ReceivedTotals {
  readonly bytes: number
  readonly responses: number
}

/**
 * The lowest receive rate that counts as progress, so that a trickle of bytes cannot keep a request waiting forever. It is low because
 * many connections may share one slow network link.
 */
const progressBytesPerMs = 0.25

/** The caller keeps updating `received` as data arrives. */
export function startRequestTimeout(
  timers: Timers,
  request: TimedRequest,
  received: ReceivedTotals,
  onTimeout: (error: RequestTimeout) => void,
): CancelTimer {
  const { timeoutMs } = request
  let receivedAtStart = { ...received }
  let cancelTimer = timers.after(timeoutMs, expire)
  function expire(): void {
    const shouldRestart = request.waitsWhileReceiving === true && hasProgressed(receivedAtStart, received, timeoutMs)
    if (!shouldRestart) return onTimeout(new RequestTimeout(`${request.label()}: no answer within ${Math.round(timeoutMs)} ms`))
    receivedAtStart = { ...received }
    cancelTimer = timers.after(timeoutMs, expire)
  }
  return () => cancelTimer()
}

/** Responses to earlier requests count as progress too, because on a slow broker they can take longer than this request's timeout. */
const hasProgressed = (before: ReceivedTotals, now: ReceivedTotals, elapsedMs: number): boolean =>
  now.responses > before.responses || now.bytes - before.bytes >= progressBytesPerMs * elapsedMs
