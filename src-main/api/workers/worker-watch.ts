import { availableParallelism, loadavg } from 'node:os'
import type { FromWorker } from './messages.ts'
import type { WorkerProcess } from './worker-process.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { repeatEvery } from '../../base/scheduling/time.ts'

/** A worker has exited, or was killed because it stopped responding. Its pending calls will get no response. */
export class WorkerLost extends Error {
  override readonly name = 'WorkerLost'
  readonly isStuck: boolean

  constructor(reason: string, isStuck: boolean) {
    super(reason)
    this.isStuck = isStuck
  }
}

export interface WatchLimits {
  readonly pingEveryMs: number
  /** A worker that does not respond for this long is stuck in a step that will probably never end. */
  readonly stuckAfterMs: number
  /** The limit for starting, which may take long on a busy machine. */
  readonly startWithinMs: number
  /** How many processes share a core. The timeouts are multiplied by this, because a worker gets only its share of CPU time. */
  readonly perCore?: () => number
}

const perCoreMax = 5

/** Always 1 on Windows, which reports no load average. */
const measureLoadPerCore = (): number => Math.min(perCoreMax, Math.max(1, (loadavg()[0] ?? 0) / availableParallelism()))

export const fixedLimits: WatchLimits = { pingEveryMs: 500, stuckAfterMs: 3_000, startWithinMs: 30_000 }

/**
 * Timeouts that grow with the machine's load, for workers that run only our own code. A user's filter may never return, so it gets the
 * fixed timeouts.
 */
export const loadScaledLimits: WatchLimits = { ...fixedLimits, perCore: measureLoadPerCore }

export interface Watching {
  readonly timers: Timers
  readonly limits?: WatchLimits | undefined
  /** While this returns false, no call is waiting for the worker, and it is not pinged. */
  readonly isBusy?: () => boolean
}

/**
 * Pings a worker, and calls `onLost` when it stops responding or exits. It counts pings instead of measuring time, so that a sleeping or
 * busy computer does not make the worker look stuck. Returns a function that stops watching.
 */
export function watchWorker(
  worker: WorkerProcess,
  onLost: (error: WorkerLost) => void,
  { timers, limits = fixedLimits, isBusy = () => true }: Watching,
): () => void {
  const { pingEveryMs, stuckAfterMs, startWithinMs, perCore: getLoadFactor = () => 1 } = limits
  let missedPings = 0
  // The limit for starting applies until the worker's first message.
  let missedPingsMax = Math.ceil(startWithinMs / pingEveryMs)
  const stopPinging = repeatEvery(timers, pingEveryMs, () => {
    if (!isBusy()) {
      missedPings = 0
      return
    }
    missedPings += 1
    const allowedMissedPings = missedPingsMax * getLoadFactor()
    const timeoutSeconds = Math.round((allowedMissedPings * pingEveryMs) / 1_000)
    if (missedPings > allowedMissedPings) reportLost(new WorkerLost(`its process did not respond for ${timeoutSeconds} s`, true))
    else worker.post({ kind: 'ping' })
  })
  const unsubscribers = [
    worker.onMessage(raw => {
      const message = raw as FromWorker
      missedPings = 0
      // A worker can announce a long step, during which it cannot respond to pings.
      const announcedMs = message.kind === 'busy' ? message.forMs : 0
      missedPingsMax = Math.ceil((stuckAfterMs + announcedMs) / pingEveryMs)
    }),
    worker.onGone(reason => reportLost(new WorkerLost(reason, false))),
  ]
  function stop(): void {
    stopPinging()
    for (const unsubscribe of unsubscribers) unsubscribe()
  }
  function reportLost(error: WorkerLost): void {
    stop()
    onLost(error)
  }
  return stop
}
