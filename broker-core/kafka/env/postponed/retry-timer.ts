// Schedules retries with exponential backoff: after 10 ms, 20 ms, 40 ms and so on, up to one second. At most one retry is scheduled.
import type { CancelTimer, Timers } from '../clock.ts'

const firstDelayMs = 10
const delayMsMax = 1_000

export class RetryTimer {
  readonly #timers: Timers
  readonly #retry: (waitedMs: number) => void
  /** Resolve the promises of `waitForNextRetry`. */
  readonly #waiters: ((waitedMs: number) => void)[] = []
  #nextDelayMs = firstDelayMs
  #cancelTimer: CancelTimer | undefined

  /** `retry` gets the delay that has preceded it. */
  constructor(timers: Timers, retry: (waitedMs: number) => void) {
    this.#timers = timers
    this.#retry = retry
  }

  get isScheduled(): boolean {
    return this.#cancelTimer !== undefined
  }

  /** Starts again with the shortest delay. A retry that is already scheduled keeps its time. */
  resetBackoff(): void {
    this.#nextDelayMs = firstDelayMs
  }

  schedule(): void {
    if (this.isScheduled) return
    const delayMs = this.#nextDelayMs
    this.#nextDelayMs = Math.min(delayMsMax, delayMs * 2)
    this.#cancelTimer = this.#timers.after(delayMs, () => {
      this.#cancelTimer = undefined
      this.#retry(delayMs)
      this.wakeWaiters(delayMs)
    })
  }

  /** Schedules a retry if there is none. Resolves after that retry, with its delay. */
  waitForNextRetry(): Promise<number> {
    this.schedule()
    return new Promise(resolve => this.#waiters.push(resolve))
  }

  wakeWaiters(waitedMs: number): void {
    for (const wake of this.#waiters.splice(0)) wake(waitedMs)
  }

  /** Cancels the scheduled retry, for a shutdown. */
  cancel(): void {
    this.#cancelTimer?.()
  }
}
