import type { CancelSignal } from './cancel.ts'

/** A minimal AbortController. The client uses only standard JavaScript, and AbortController is an API of Node and of browsers. */
export class Canceller {
  readonly #listeners = new Set<() => void>()
  #isAborted = false
  readonly signal: CancelSignal

  constructor() {
    const isAborted = (): boolean => this.#isAborted
    const listeners = this.#listeners
    this.signal = {
      get aborted() {
        return isAborted()
      },
      addEventListener: (_, listener) => void listeners.add(listener),
      removeEventListener: (_, listener) => void listeners.delete(listener),
    }
  }

  /** Aborts the signal. Further calls do nothing. */
  abort(): void {
    if (this.#isAborted) return
    this.#isAborted = true
    const waiting = [...this.#listeners]
    this.#listeners.clear()
    for (const listener of waiting) listener()
  }
}
