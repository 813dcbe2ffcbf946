import type { Transport } from '../../contract/calls/common.ts'

/** Long enough to reload a window, or to switch to another cluster and back. */
const windowLeaseMs = 60_000
/** A script has no window that stays open, yet rates and findings need the polls between its calls. */
const scriptLeaseMs = 900_000

/**
 * Tracks which connections are in use, so that unused remote clusters need not be polled. Each API call or stream holds a lease
 * on its connection. After the last one has ended, the lease lasts a while longer.
 */
export class PollingLeases {
  readonly #nowMs: () => number
  readonly #leases = new Map<string, { holders: number; untilMs: number }>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** `transport` says where the call comes from, such as the UI or the CLI. Returns a function that releases the lease. */
  hold(connection: string, transport: Transport): () => void {
    for (const known of this.#leases.keys()) if (!this.isHeld(known)) this.#leases.delete(known)
    const lease = this.#leases.get(connection) ?? { holders: 0, untilMs: 0 }
    this.#leases.set(connection, lease)
    lease.holders += 1
    return () => {
      lease.holders -= 1
      lease.untilMs = Math.max(lease.untilMs, this.#nowMs() + (transport === 'ui' ? windowLeaseMs : scriptLeaseMs))
    }
  }

  isHeld(connection: string): boolean {
    const lease = this.#leases.get(connection)
    return lease !== undefined && (lease.holders > 0 || this.#nowMs() < lease.untilMs)
  }
}
