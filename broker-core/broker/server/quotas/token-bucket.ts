import { defaultWindow, type QuotaWindow, throttleMsMax } from './rate.ts'

/**
 * The token bucket of KIP-599, which is refilled at the quota's rate (`perSecond`). A client may take more tokens than the bucket has.
 * It is then in debt, and has to wait until the balance is back at zero.
 */
export class TokenBucket {
  readonly #burstSeconds: number
  /** The balance after the last `take`. Undefined before the first one, when the bucket is full. */
  #tokens: number | undefined
  #lastTakenAtMs = 0

  /** A full bucket holds the tokens of one whole quota window, which a client may use in a single burst. */
  constructor({ sampleMs, samplesMax }: QuotaWindow = defaultWindow) {
    this.#burstSeconds = (samplesMax * sampleMs) / 1000
  }

  isInDebt(perSecond: number, nowMs: number): boolean {
    return this.#countTokens(perSecond, nowMs) < 0
  }

  take(tokens: number, perSecond: number, nowMs: number): void {
    this.#tokens = this.#countTokens(perSecond, nowMs) - tokens
    this.#lastTakenAtMs = nowMs
  }

  /** Returns the throttle time: how long it takes to pay off the debt. */
  waitMs(perSecond: number, nowMs: number): number {
    const debt = Math.max(0, -this.#countTokens(perSecond, nowMs))
    return Math.min(Math.ceil((debt / perSecond) * 1000), throttleMsMax)
  }

  #countTokens(perSecond: number, nowMs: number): number {
    const capacity = perSecond * this.#burstSeconds
    if (this.#tokens === undefined) return capacity
    const refill = ((nowMs - this.#lastTakenAtMs) / 1000) * perSecond
    return Math.min(capacity, this.#tokens + refill)
  }
}
