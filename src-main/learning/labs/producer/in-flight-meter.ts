// The producer lab animates a real producer. For each broker, its UI draws a row of slots for the requests that are in flight. Requests
// come and go too fast to show each one, so a slot shows for which fraction of the time it was occupied.
// Example: with one request in flight all the time, and a second one for half of the time, the result is [1, 0.5, 0, 0, 0].

const slotCount = 5

export class InFlightMeter {
  #requestCount = 0
  #changedAtMs: number
  /** For how long each slot was occupied since the last `take`. */
  #busyMs: number[] = Array.from({ length: slotCount }, () => 0)

  constructor(nowMs: number) {
    this.#changedAtMs = nowMs
  }

  /** `by` is 1 for a request that was sent, and -1 for one that has ended. */
  change(by: 1 | -1, nowMs: number): void {
    this.#accumulateTime(nowMs)
    this.#requestCount += by
  }

  /** Adds the time since the last change to each occupied slot. */
  #accumulateTime(nowMs: number): void {
    const elapsedMs = nowMs - this.#changedAtMs
    const occupiedCount = Math.min(this.#requestCount, slotCount)
    for (let slot = 0; slot < occupiedCount; slot++) this.#busyMs[slot] = (this.#busyMs[slot] ?? 0) + elapsedMs
    this.#changedAtMs = nowMs
  }

  /** Returns the fractions for the time since the last call, which was `tookMs` ago. */
  take(tookMs: number, nowMs: number): readonly number[] {
    this.#accumulateTime(nowMs)
    const fractions = this.#busyMs.map(ms => Math.min(1, ms / Math.max(1, tookMs)))
    this.#busyMs = fractions.map(() => 0)
    return fractions
  }
}
