// The producer lab lets the user simulate distant brokers. This file does that with fault injection: it adds a fault to the practice
// cluster that delays the Produce responses to one client, for example by 200 ms.
import type { RunTools } from '../../../local-cluster/run-tools.ts'

type Faults = RunTools['brokers']['faults']

export class NetworkLatency {
  readonly #faults: Faults
  readonly #stopWatching: () => void
  #target = { client: '', delayMs: 0 }
  #hasEnded = false

  /** Takes over `faults`: any other fault is removed. */
  constructor(faults: Faults) {
    this.#faults = faults
    // A fault lasts for an hour at most, but a lab may run longer. So the fault is added again when it expires.
    this.#stopWatching = faults.watch(({ ended }) => {
      if (ended?.by === 'time') queueMicrotask(() => void this.#apply().catch(() => undefined))
    })
  }

  /** Replaces the previous delay. `client` is a client id, and a `delayMs` of 0 only removes the fault. */
  async set(client: string, delayMs: number): Promise<void> {
    if (this.#hasEnded || (client === this.#target.client && delayMs === this.#target.delayMs)) return
    this.#target = { client, delayMs }
    await this.#apply()
  }

  async end(): Promise<void> {
    this.#hasEnded = true
    this.#stopWatching()
    await this.#faults.clear()
  }

  async #apply(): Promise<void> {
    const { client, delayMs } = this.#target
    // `clear` and `add` update the fault list synchronously. Nothing is awaited between them, so concurrent calls cannot leave two faults.
    const cleared = this.#faults.clear()
    const added = delayMs > 0 ? this.#faults.add({ client, api: 'Produce', delay: `${delayMs}ms`, for: '1h' }) : undefined
    await Promise.all([cleared, added])
  }
}
