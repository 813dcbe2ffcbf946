import type { Timers } from '../../../kafka/env/clock.ts'

/** Provides the delays between retries. `close` ends all pending waits at once, and makes later ones resolve immediately. */
export class Pauses {
  readonly #timers: Timers
  /** A function for each pending wait, which ends that wait. */
  readonly #pendingWaits = new Set<() => void>()
  #isClosed = false

  constructor(timers: Timers) {
    this.#timers = timers
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  wait(delayMs: number): Promise<void> {
    if (this.#isClosed) return Promise.resolve()
    return new Promise(resolve => {
      const endWait = (): void => {
        cancelTimer()
        this.#pendingWaits.delete(endWait)
        resolve()
      }
      const cancelTimer = this.#timers.after(delayMs, endWait)
      this.#pendingWaits.add(endWait)
    })
  }

  close(): void {
    this.#isClosed = true
    for (const endWait of this.#pendingWaits) endWait()
  }
}
