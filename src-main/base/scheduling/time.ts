import { pause } from '../../../broker-core/client/cancel.ts'
import type { CancelTimer, TimerOptions, Timers } from '../../../broker-core/kafka/env/clock.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'

/** A clock and timers, which tests can replace. The `env` of every Kafka client is one. */
export type Time = Pick<Env, 'clock' | 'timers'>

/** For a timer that does not keep the process alive. */
export const inBackground: TimerOptions = { isBackground: true }

/** Calls `callback` every `intervalMs` until it is cancelled. Does not keep the process alive. */
export function repeatEvery(timers: Timers, intervalMs: number, callback: () => void): CancelTimer {
  let cancel = timers.after(intervalMs, repeat, inBackground)
  function repeat(): void {
    // The next run is scheduled first, so that the callback can cancel it.
    cancel = timers.after(intervalMs, repeat, inBackground)
    callback()
  }
  return () => cancel()
}

/** Resolves with undefined if the call fails, or takes longer than the timeout. The call itself is not cancelled. */
export async function resultWithin<T>(timers: Timers, timeoutMs: number, call: Promise<T> | undefined): Promise<T | undefined> {
  let cancel: CancelTimer | undefined
  const timeout = new Promise<undefined>(resolve => {
    cancel = timers.after(timeoutMs, () => resolve(undefined), inBackground)
  })
  return await Promise.race([call?.catch(() => undefined), timeout]).finally(cancel)
}

/** Waits for the delay. If the signal aborts, it resolves early instead of rejecting. */
export const pauseUnlessAborted = (timers: Timers, delayMs: number, signal: AbortSignal): Promise<void> =>
  pause(timers, delayMs, signal).catch(() => undefined)

interface RestartableTimer {
  restart(): void
  cancel(): void
}

/** Calls `callback` once `delayMs` have passed since the last restart. A cancelled timer cannot be restarted. */
export function startRestartableTimer(timers: Timers, delayMs: number, callback: () => void): RestartableTimer {
  let cancelTimer: CancelTimer | undefined = timers.after(delayMs, callback)
  return {
    restart(): void {
      if (cancelTimer === undefined) return
      cancelTimer()
      cancelTimer = timers.after(delayMs, callback)
    },
    cancel(): void {
      cancelTimer?.()
      cancelTimer = undefined
    },
  }
}
