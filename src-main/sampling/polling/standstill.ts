// Timeouts that only expire while nothing is being transferred, so that a large response can cross a slow link.
import { setMaxListeners } from 'node:events'
import { onCancel } from '../../../broker-core/client/cancel.ts'
import type { CancelTimer, Timers } from '../../../broker-core/kafka/env/clock.ts'
import { inBackground } from '../../base/scheduling/time.ts'

/** Less traffic than this is made up of requests and small responses, so no large response is crossing a slow link. */
const progressBytesPerMs = 4

interface StandstillTimeout {
  readonly timers: Timers
  readonly timeoutMs: number
  readonly countBytes: () => number
}

/** Calls `callback` after the timeout. If at least `bytesMin` were transferred in that time, the timeout starts again. */
export function afterStandstill(
  { timers, timeoutMs, countBytes }: StandstillTimeout,
  bytesMin: number,
  callback: () => void,
): CancelTimer {
  let bytesBefore = countBytes()
  let cancel = timers.after(timeoutMs, check, inBackground)
  function check(): void {
    const bytes = countBytes() - bytesBefore
    bytesBefore += bytes
    if (bytes < bytesMin) callback()
    else cancel = timers.after(timeoutMs, check, inBackground)
  }
  return () => cancel()
}

/** Runs the work with a signal that aborts with `parent`, or when next to nothing has been transferred for the length of the timeout. */
export async function untilStandstill<T>(
  timeout: StandstillTimeout,
  parent: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController()
  // Every request adds a listener. This disables Node's warning about a leak.
  setMaxListeners(0, controller.signal)
  if (parent.aborted) controller.abort(parent.reason)
  const stopFollowing = onCancel(parent, () => controller.abort(parent.reason))
  const cancelTimer = afterStandstill(timeout, progressBytesPerMs * timeout.timeoutMs, () => controller.abort())
  try {
    return await work(controller.signal)
  } finally {
    cancelTimer()
    stopFollowing()
  }
}
