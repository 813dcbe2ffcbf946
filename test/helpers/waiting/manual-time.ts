import type { Clock, Timers } from '../../../broker-core/kafka/env/clock.ts'

/** Time that stands still until a test moves it. */
export class ManualTime implements Clock, Timers {
  #now = 1_700_000_000_000
  #sequence = 0
  readonly #due: { readonly at: number; readonly sequence: number; readonly run: () => void }[] = []

  nowMs(): number {
    return this.#now
  }

  monotonicMs(): number {
    return this.#now
  }

  after(delayMs: number, callback: () => void): () => void {
    const timer = { at: this.#now + delayMs, sequence: this.#sequence++, run: callback }
    this.#due.push(timer)
    return () => {
      const index = this.#due.indexOf(timer)
      if (index >= 0) this.#due.splice(index, 1)
    }
  }

  soon(callback: () => void): () => void {
    return this.after(0, callback)
  }

  /** Runs what is due now and everything that follows from it, until nothing moves. */
  async settle(): Promise<void> {
    for (let quiet = 0; quiet < 3; ) {
      await new Promise(resolve => setImmediate(resolve))
      quiet = this.#runDue() ? 0 : quiet + 1
    }
  }

  async advance(byMs: number): Promise<void> {
    await this.settle()
    const until = this.#now + byMs
    for (;;) {
      const next = this.#due.toSorted((a, b) => a.at - b.at || a.sequence - b.sequence)[0]
      if (next === undefined || next.at > until) break
      this.#now = Math.max(this.#now, next.at)
      await this.settle()
    }
    this.#now = until
    await this.settle()
  }

  /** Like `advance`, but no promise settles in between. */
  advanceSync(byMs: number): void {
    const until = this.#now + byMs
    for (let next = this.#nextDueAt(); next <= until; next = this.#nextDueAt()) {
      this.#now = Math.max(this.#now, next)
      this.#runDue()
    }
    this.#now = until
  }

  get timerCount(): number {
    return this.#due.length
  }

  #nextDueAt(): number {
    return Math.min(...this.#due.map(timer => timer.at))
  }

  #runDue(): boolean {
    const due = this.#due.filter(timer => timer.at <= this.#now).toSorted((a, b) => a.at - b.at || a.sequence - b.sequence)
    for (const timer of due) {
      const index = this.#due.indexOf(timer)
      if (index < 0) continue
      this.#due.splice(index, 1)
      timer.run()
    }
    return due.length > 0
  }
}
