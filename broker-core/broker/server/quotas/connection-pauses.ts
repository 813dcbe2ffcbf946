// Pauses the connections of throttled clients, as Kafka does by muting their channel (QUO-04). A client that gets a throttle time of
// 300 ms is expected to wait that long. If it sends another request after 100 ms anyway, that request is held for the remaining 200 ms.
import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import type { Dispatch } from '../dispatch.ts'

/** When more connections than this have a pause on record, the pauses that have ended are removed. */
const pausesMax = 1000

export class ConnectionPauses {
  readonly #clock: Clock
  readonly #timers: Timers
  /** The end of each pause on the monotonic clock, by connection id. */
  readonly #pausedUntilMs = new Map<number, number>()

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock
    this.#timers = timers
  }

  /** Pauses the connection for the throttle time, unless that is 0. */
  pause(connectionId: number, throttleTimeMs: number): void {
    if (throttleTimeMs <= 0) return
    const nowMs = this.#clock.monotonicMs()
    if (this.#pausedUntilMs.size > pausesMax) {
      for (const [id, untilMs] of this.#pausedUntilMs) if (untilMs <= nowMs) this.#pausedUntilMs.delete(id)
    }
    this.#pausedUntilMs.set(connectionId, nowMs + throttleTimeMs)
  }

  /** Wraps a request dispatcher, so that a request waits while its connection is paused. It is dropped if the connection closes. */
  delayRequests(dispatch: Dispatch): Dispatch {
    return {
      served: dispatch.served,
      handle: (frame, caller) => {
        const pauseMs = this.#getRemainingMs(caller.connectionId)
        if (pauseMs <= 0) return dispatch.handle(frame, caller)
        const pauseEnded = new Promise<void>(resolve => this.#timers.after(pauseMs, resolve))
        return pauseEnded.then(() => (caller.isClosed() ? undefined : dispatch.handle(frame, caller)))
      },
    }
  }

  /** Returns 0 or less if the connection is not paused, and removes a pause that has ended. */
  #getRemainingMs(connectionId: number): number {
    if (this.#pausedUntilMs.size === 0) return 0
    const remainingMs = (this.#pausedUntilMs.get(connectionId) ?? 0) - this.#clock.monotonicMs()
    if (remainingMs <= 0) this.#pausedUntilMs.delete(connectionId)
    return remainingMs
  }
}
