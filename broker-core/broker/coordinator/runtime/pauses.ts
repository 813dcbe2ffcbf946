import type { Timers } from '../../../kafka/env/clock.ts'

/** Pauses between attempts, which all end when their owner closes. */
export class Pauses {
  readonly #timers: Timers
  readonly #ends = new Set<() => void>()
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
      const end = (): void => {
        cancel()
        this.#ends.delete(end)
        resolve()
      }
      const cancel = this.#timers.after(delayMs, end)
      this.#ends.add(end)
    })
  }

  close(): void {
    this.#isClosed = true
    for (const end of this.#ends) end()
  }
}
