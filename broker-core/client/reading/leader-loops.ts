// Keeps track of background loops, at most one for each leader, so that their owner can wait until one of them ends.
import type { Timers } from '../../kafka/env/clock.ts'
import { type CancelSignal, pause } from '../cancel.ts'

export class LeaderLoops {
  /** The running loops, by the id of their leader. These promises never reject, because errors go to `#failures`. */
  readonly #loops = new Map<number, Promise<void>>()
  readonly #failures: unknown[] = []
  /** Ends the current `waitForAnyEnd`. Racing the loops' own promises instead would leak a handler on each of them with every wait. */
  #onLoopEnded = (): void => {}

  isRunning(leaderId: number): boolean {
    return this.#loops.has(leaderId)
  }

  /** Adds a loop that has just been started. It is removed when it ends. */
  add(leaderId: number, loop: Promise<void>): void {
    const ended = loop
      .catch((error: unknown) => this.#failures.push(error))
      .then(() => {
        this.#loops.delete(leaderId)
        this.#onLoopEnded()
      })
    this.#loops.set(leaderId, ended)
  }

  /** Resolves when any loop ends, or after `timeoutMs`. Rejects if the signal aborts first. */
  waitForAnyEnd(timers: Timers, timeoutMs: number, signal: CancelSignal): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      this.#onLoopEnded = resolve
      pause(timers, timeoutMs, signal).then(resolve, reject)
    })
  }

  waitForAll(): Promise<unknown> {
    return Promise.all(this.#loops.values())
  }

  hasFailed(): boolean {
    return this.#failures.length > 0
  }

  /** Throws the error of the first loop that has failed, if there is one. */
  throwIfFailed(): void {
    if (this.hasFailed()) throw this.#failures[0]
  }
}
