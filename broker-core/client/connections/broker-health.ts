// Tracks which brokers are unreachable, unresponsive or busy, so that a request which any broker can serve goes to another one.
// Example: a connection to broker 1 is refused. For the next 5 s, `failedRecently` is true for it, unless a new attempt succeeds.

import type { Clock } from '../../kafka/env/clock.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import { addressOf } from './cluster-guard.ts'

/** How long other brokers are preferred after a failed attempt to connect. */
const avoidUnreachableMs = 5_000
/** How long other brokers are preferred to one that has left a metadata request unanswered. */
const avoidUnresponsiveMs = 30_000

/** All maps are by `host:port`. */
export class BrokerHealth {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** When the last attempt to connect failed. A successful one removes the entry. */
  readonly #unreachableAtMs = new Map<string, number>()
  /** When a broker was found to be unresponsive. Its next response removes the entry. */
  readonly #unresponsiveAtMs = new Map<string, number>()
  readonly #pendingCounts = new Map<string, number>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** True for some seconds after a broker was unreachable or unresponsive. */
  failedRecently(endpoint: Endpoint): boolean {
    const address = addressOf(endpoint)
    return (
      this.#isWithin(avoidUnreachableMs, this.#unreachableAtMs.get(address)) ||
      this.#isWithin(avoidUnresponsiveMs, this.#unresponsiveAtMs.get(address))
    )
  }

  #isWithin(periodMs: number, eventAtMs: number | undefined): boolean {
    return eventAtMs !== undefined && this.#clock.monotonicMs() - eventAtMs < periodMs
  }

  noteUnreachable(endpoint: Endpoint): void {
    this.#unreachableAtMs.set(addressOf(endpoint), this.#clock.monotonicMs())
  }

  noteConnected(endpoint: Endpoint): void {
    this.#unreachableAtMs.delete(addressOf(endpoint))
  }

  noteUnresponsive(endpoint: Endpoint): void {
    this.#unresponsiveAtMs.set(addressOf(endpoint), this.#clock.monotonicMs())
  }

  noteResponse(endpoint: Endpoint): void {
    // This runs for every response, so the address is only formatted if there is an entry that it could remove.
    if (this.#unresponsiveAtMs.size > 0) this.#unresponsiveAtMs.delete(addressOf(endpoint))
  }

  /** Returns how many of the requests that were passed to `trackPending` have not settled yet. */
  countPending(endpoint: Endpoint): number {
    return this.#pendingCounts.get(addressOf(endpoint)) ?? 0
  }

  /** Counts a request until it settles, and passes on its result. */
  async trackPending<T>(endpoint: Endpoint, request: Promise<T>): Promise<T> {
    const address = addressOf(endpoint)
    this.#pendingCounts.set(address, this.countPending(endpoint) + 1)
    try {
      return await request
    } finally {
      const remainingCount = this.countPending(endpoint) - 1
      if (remainingCount > 0) this.#pendingCounts.set(address, remainingCount)
      else this.#pendingCounts.delete(address)
    }
  }
}
