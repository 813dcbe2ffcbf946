// The fetches that the leader of the metadata quorum holds back because it has nothing new for them, like Kafka's fetch purgatory.
// Each waits until its own condition is met, such as "the log has grown past my offset", or until its `maxWaitMs` has passed.
import type { Timers } from '../../kafka/env/clock.ts'

interface DelayedFetch {
  canComplete(): boolean
  complete(): void
}

const delayedFetchesMax = 64

export class DelayedFetches {
  readonly #timers: Timers
  readonly #byReplica = new Map<string, DelayedFetch>()

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** While this is true, further fetches must get their response at once. */
  get isFull(): boolean {
    return this.#byReplica.size >= delayedFetchesMax
  }

  /** Resolves after `maxWaitMs`, or earlier if `completeReady` finds that `canComplete` returns true. */
  wait(replica: string, maxWaitMs: number, canComplete: () => boolean): Promise<void> {
    return new Promise(resolve => {
      const complete = (): void => {
        if (this.#byReplica.get(replica) === delayed) this.#byReplica.delete(replica)
        cancelTimer()
        resolve()
      }
      const delayed: DelayedFetch = { canComplete, complete }
      const cancelTimer = this.#timers.after(maxWaitMs, complete)
      // Only a replica's latest fetch is tracked. An earlier one is checked one last time, and otherwise waits for its timeout.
      const earlier = this.#byReplica.get(replica)
      this.#byReplica.set(replica, delayed)
      if (earlier !== undefined && earlier.canComplete()) earlier.complete()
    })
  }

  /** Call this after anything that can change the result of a `canComplete`. */
  completeReady(): void {
    for (const delayed of [...this.#byReplica.values()]) if (delayed.canComplete()) delayed.complete()
  }
}
