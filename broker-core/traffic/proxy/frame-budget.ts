import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'

/** Memory reserved for one large frame (a request or response) in the proxy, from when its size is read until it has been forwarded. */
export interface Reservation {
  readonly isGranted: boolean
  /** Also cancels a reservation that is still waiting. Safe to call again. */
  release(): void
}

export interface ReservationOwner {
  /** Called when a reservation that had to wait is granted. */
  granted(): void
  /** Must close the connection, because its reservation is being revoked. */
  evicted(): void
}

interface TrackedReservation extends Reservation {
  isGranted: boolean
  readonly sizeBytes: number
  readonly owner: ReservationOwner
}

/** When a frame has waited this long for memory, the connection with the oldest reservation is closed. */
export const evictAfterMs = 20_000

/**
 * Limits the memory used by large frames in one direction. A frame gets its whole reservation or nothing, so that partly read frames
 * cannot deadlock. Smaller frames may overtake one that does not fit yet.
 */
export class FrameBudget {
  readonly #timers: Timers
  // Both sets are ordered oldest first.
  readonly #granted = new Set<TrackedReservation>()
  readonly #waiting = new Set<TrackedReservation>()
  #freeBytes: number
  /** Runs for the reservation that has waited longest. */
  #evictionTimer: { readonly claim: TrackedReservation; readonly cancel: CancelTimer } | undefined

  constructor(sizeBytes: number, timers: Timers) {
    this.#freeBytes = sizeBytes
    this.#timers = timers
  }

  /** Returns a reservation, which is granted at once or waits. `sizeBytes` must fit into the whole budget. This allocates no buffer. */
  claim(sizeBytes: number, owner: ReservationOwner): Reservation {
    const claim: TrackedReservation = { sizeBytes, owner, isGranted: false, release: () => this.#release(claim) }
    if (!this.#tryGrant(claim)) this.#waiting.add(claim)
    this.#updateEvictionTimer()
    return claim
  }

  #tryGrant(claim: TrackedReservation): boolean {
    if (claim.sizeBytes > this.#freeBytes) return false
    this.#freeBytes -= claim.sizeBytes
    this.#waiting.delete(claim)
    this.#granted.add(claim)
    claim.isGranted = true
    return true
  }

  #release(claim: TrackedReservation): void {
    this.#waiting.delete(claim)
    if (this.#granted.delete(claim)) {
      this.#freeBytes += claim.sizeBytes
      for (const next of this.#waiting) if (this.#tryGrant(next)) next.owner.granted()
    }
    this.#updateEvictionTimer()
  }

  /** Restarts the timer if another reservation is now first in line, and stops it if none is waiting. */
  #updateEvictionTimer(): void {
    const [oldestWaiting] = this.#waiting
    if (oldestWaiting === this.#evictionTimer?.claim) return
    this.#evictionTimer?.cancel()
    this.#evictionTimer = oldestWaiting && {
      claim: oldestWaiting,
      cancel: this.#timers.after(evictAfterMs, () => this.#evictOldestGranted()),
    }
  }

  #evictOldestGranted(): void {
    const [oldest] = this.#granted
    this.#evictionTimer = undefined
    oldest?.owner.evicted()
    oldest?.release()
  }
}
