// One timer for all the acquisition locks of a share partition. It is always set for the earliest expiry that it has been told of.
// Example: locks expire at 30 s and at 40 s. The timer fires at 30 s, and its callback has to schedule the expiry at 40 s again.
// An acknowledgement does not cancel the timer, so the callback may find that no lock has expired.
import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'

interface TimePorts {
  readonly clock: Clock
  readonly timers: Timers
}

export class LockTimer {
  readonly #ports: TimePorts
  readonly #onExpiry: () => void
  /** When the timer fires, on the monotonic clock. Infinity while it is not set. */
  #firesAtMs = Number.POSITIVE_INFINITY
  #cancel: CancelTimer | undefined
  #isStopped = false

  constructor(ports: TimePorts, onExpiry: () => void) {
    this.#ports = ports
    this.#onExpiry = onExpiry
  }

  /** Sets the timer for `atMs`, unless it is going to fire by then anyway. Infinity is ignored. */
  schedule(atMs: number): void {
    if (this.#isStopped || atMs >= this.#firesAtMs) return
    this.#cancel?.()
    const delayMs = Math.max(1, Math.ceil(atMs - this.#ports.clock.monotonicMs()))
    this.#firesAtMs = atMs
    this.#cancel = this.#ports.timers.after(delayMs, () => {
      this.#firesAtMs = Number.POSITIVE_INFINITY
      this.#cancel = undefined
      this.#onExpiry()
    })
  }

  /** Cancels the timer for good. */
  stop(): void {
    this.#isStopped = true
    this.#cancel?.()
  }
}
