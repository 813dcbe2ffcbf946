// Idle timeouts. They only expire when the traffic has come to a standstill, so that a large response can cross a slow link.
import { setMaxListeners } from 'node:events'
import { onCancel } from '../../../broker-core/client/cancel.ts'
import type { CancelTimer, Timers } from '../../../broker-core/kafka/env/clock.ts'
import { inBackground } from '../../base/scheduling/time.ts'

/** Requests and small responses always cause some traffic. Only a higher rate than this shows that a large response is arriving. */
const progressBytesPerMs = 4

interface IdleTimeout {
  readonly timers: Timers
  readonly timeoutMs: number
  /** Returns the total of the bytes that have been transferred so far. */
  readonly countBytes: () => number
}

/** Calls `callback` after the timeout. If at least `bytesMin` were transferred in that time, the timeout starts again. */
export function startIdleTimeout(
  { timers, timeoutMs, countBytes }: IdleTimeout,
  bytesMin: number,
  callback: () => void,
): CancelTimer {
  let bytesBefore = countBytes()
  let cancel = timers.after(timeoutMs, check, inBackground)
  function check(): void {
    const bytesNow = countBytes()
    const isIdle = bytesNow - bytesBefore < bytesMin
    bytesBefore = bytesNow
    if (isIdle) callback()
    else cancel = timers.after(timeoutMs, check, inBackground)
  }
  return () => cancel()
}

/** Runs the work with a signal that aborts with `parent`, or when next to nothing has been transferred for the length of the timeout. */
export async function runWithIdleTimeout<T>(
  timeout: IdleTimeout,
  parent: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController()
  // Every request adds a listener. This disables Node's warning about a leak.
  setMaxListeners(0, controller.signal)
  if (parent.aborted) controller.abort(parent.reason)
  const stopFollowing = onCancel(parent, () => controller.abort(parent.reason))
  const cancelTimer = startIdleTimeout(timeout, progressBytesPerMs * timeout.timeoutMs, () => controller.abort())
  try {
    return await work(controller.signal)
  } finally {
    cancelTimer()
    stopFollowing()
  }
}
