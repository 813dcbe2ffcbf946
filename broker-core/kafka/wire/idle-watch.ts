// Closes a connection that has been inactive for too long, like Kafka's `connections.max.idle.ms`. Activity only updates a timestamp,
// which is cheaper than restarting a timer for each request. When the timer fires, it is set again for the time that remains.
import type { Env } from '../env/env.ts'

/** How long a peer may take to read its last responses after the broker has decided to close the connection. */
const lingerMs = 10_000

export interface IdleWatch {
  /** Restarts the idle time. */
  noteActivity(): void
  /** Replaces the idle timeout with `lingerMs`, which activity does not extend. */
  startLinger(): void
  stop(): void
}

interface IdleOptions {
  readonly idleMs: number
  /** Whether a request is in progress. The connection does not count as idle then, however long the request takes. */
  readonly isBusy: () => boolean
  readonly close: () => void
}

export function createIdleWatch(env: Pick<Env, 'clock' | 'timers'>, { idleMs, isBusy, close }: IdleOptions): IdleWatch {
  let lastActiveMs = env.clock.monotonicMs()
  let cancelTimer = env.timers.after(idleMs, closeIfIdle)

  function closeIfIdle(): void {
    const leftMs = isBusy() ? idleMs : lastActiveMs + idleMs - env.clock.monotonicMs()
    if (leftMs > 0) cancelTimer = env.timers.after(leftMs, closeIfIdle)
    else close()
  }
  return {
    noteActivity() {
      lastActiveMs = env.clock.monotonicMs()
    },
    startLinger() {
      cancelTimer()
      cancelTimer = env.timers.after(lingerMs, close)
    },
    stop: () => cancelTimer(),
  }
}
