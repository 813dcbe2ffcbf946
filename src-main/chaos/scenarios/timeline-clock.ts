import { setTimeout as pause } from 'node:timers/promises'

/**
 * A chaos scenario schedules its faults on a timeline, in milliseconds from the start. This clock tells the run's position on it. The
 * position follows real time, except that it stands still while the run is waiting for something (`stopDuring`).
 */
export class TimelineClock {
  readonly startMs = Date.now()
  /** The scenario's runner sets this once the timeline has reached its length and every fault has ended. */
  areFaultsOver = false
  /** The runner sets this once the timeline is over, including the final wait for the application, or has failed. */
  hasEnded = false
  readonly #signal: AbortSignal
  #waitedMs = 0
  #stoppedPositionMs: number | undefined

  constructor(signal: AbortSignal) {
    this.#signal = signal
  }

  /** Real time, including all waiting. */
  get elapsedMs(): number {
    return Date.now() - this.startMs
  }

  get positionMs(): number {
    return this.#stoppedPositionMs ?? this.elapsedMs - this.#waitedMs
  }

  get isWaiting(): boolean {
    return this.#stoppedPositionMs !== undefined
  }

  /** Sleeps until the clock has reached this position. */
  async reach(positionMs: number): Promise<void> {
    this.#signal.throwIfAborted()
    while (this.positionMs < positionMs) await pause(positionMs - this.positionMs, undefined, { signal: this.#signal })
  }

  /** Stops the clock until `work` has finished. Calls must not overlap. */
  async stopDuring(work: () => Promise<void>): Promise<void> {
    const { positionMs } = this
    this.#stoppedPositionMs = positionMs
    try {
      await work()
    } finally {
      this.#waitedMs = this.elapsedMs - positionMs
      this.#stoppedPositionMs = undefined
    }
  }
}
