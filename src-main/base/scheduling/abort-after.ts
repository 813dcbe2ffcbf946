import { onCancel } from '../../../broker-core/client/cancel.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { inBackground } from './time.ts'

/**
 * Returns a signal that aborts with `parent`, or after `timeoutMs`. Use it for repeated work under a long-lived signal: in Node 20,
 * `AbortSignal.any` leaves an entry in its sources for as long as they live.
 */
export function abortAfter(timers: Timers, timeoutMs: number, parent: AbortSignal): AbortSignal {
  if (parent.aborted) return parent
  const controller = new AbortController()
  const stopListeningToParent = onCancel(parent, () => controller.abort(parent.reason))
  const expire = () => {
    stopListeningToParent()
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'))
  }
  // A background timer does not keep the process alive.
  timers.after(timeoutMs, expire, inBackground)
  return controller.signal
}
