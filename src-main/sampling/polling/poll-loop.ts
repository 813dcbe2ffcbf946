// Repeats a poll until it is stopped, with a pause after each one. Other code can wait for the next poll, or cut the pause short.
// Example: the user creates a topic while the loop is in a pause of 900 ms. `wakeUp` starts the next poll at once, so the topic appears.
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import type { Time } from '../../base/scheduling/time.ts'

export interface PollTiming {
  readonly tookMs: number
  readonly isFirst: boolean
  /** Whether a fault was active when the poll started or ended. */
  readonly hadFaults: boolean
}

interface LoopOptions extends Time {
  readonly poll: () => Promise<void>
  /** Returns the length of the pause after a poll. */
  readonly choosePauseMs: (poll: PollTiming) => number
  /** Whether the user is injecting a fault into the cluster, such as a delay. */
  readonly hasFaults: () => boolean
  /** Replaces the timer for the pause. It must resolve early if the signal aborts. */
  readonly pause: ((ms: number, wakeUp: AbortSignal) => Promise<void>) | undefined
}

export class PollLoop {
  readonly #options: LoopOptions
  /** One-shot callbacks for the end of the next poll. */
  readonly #pollWaiters = new Set<() => void>()
  /** Aborts to end the pause that follows the latest poll. */
  #wakeUp = new AbortController()

  constructor(options: LoopOptions) {
    this.#options = options
  }

  /** Polls until `stopped` aborts. The loop only notices that after its pause, so call `wakeUp` too. */
  async run(stopped: AbortSignal): Promise<void> {
    const { clock, timers, poll, choosePauseMs, hasFaults } = this.#options
    const pause = this.#options.pause ?? ((ms: number, wakeUp: AbortSignal) => pauseUntilWoken(timers, ms, wakeUp))
    for (let isFirst = true; !stopped.aborted; isFirst = false) {
      this.#wakeUp = new AbortController()
      const startMs = clock.monotonicMs()
      const hadFaultsAtStart = hasFaults()
      await poll()
      for (const notify of [...this.#pollWaiters]) notify()
      const tookMs = clock.monotonicMs() - startMs
      const pauseMs = choosePauseMs({ tookMs, isFirst, hadFaults: hadFaultsAtStart || hasFaults() })
      await pause(pauseMs, this.#wakeUp.signal)
    }
  }

  /** Ends the current pause. If a poll is running, the pause after it is skipped. */
  wakeUp(): void {
    this.#wakeUp.abort()
  }

  /** Resolves when the next poll has ended, or after `withinMs` at the latest. */
  waitForPoll(withinMs: number): Promise<void> {
    const pollWaiters = this.#pollWaiters
    return new Promise(resolve => {
      const cancelTimer = this.#options.timers.after(withinMs, done)
      pollWaiters.add(done)
      function done() {
        cancelTimer()
        pollWaiters.delete(done)
        resolve()
      }
    })
  }
}

/** Always yields to the event loop, even if the signal has already aborted. */
function pauseUntilWoken(timers: Timers, ms: number, signal: AbortSignal): Promise<void> {
  return new Promise(resolve => {
    const cancelTimer = timers.after(signal.aborted ? 0 : ms, done)
    signal.addEventListener('abort', done, { once: true })
    function done() {
      cancelTimer()
      signal.removeEventListener('abort', done)
      resolve()
    }
  })
}
