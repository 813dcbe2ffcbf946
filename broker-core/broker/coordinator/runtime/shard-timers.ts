// A shard is the part of a coordinator that handles one partition of its internal topic. It runs commands one at a time, from a queue.
// A timer, such as a member's session timeout, adds its command to that queue when it fires.
import type { CancelTimer, Timers } from '../../../kafka/env/clock.ts'
import type { TimerChange } from './machine.ts'

/** A timer that has fired, and whose command is waiting in the queue. */
export interface FiredTimer<Command> {
  readonly key: string
  readonly command: Command
  /** Call it before running the command. Returns false if the timer has since been reset or cancelled; the command must then not run. */
  take(): boolean
}

/** The timers of one shard, by key. */
export class ShardTimers<Command> {
  readonly #timers: Timers
  readonly #onFired: (timer: FiredTimer<Command>) => void
  readonly #timersByKey = new Map<string, { readonly cancel: CancelTimer }>()

  constructor(timers: Timers, onFired: (timer: FiredTimer<Command>) => void) {
    this.#timers = timers
    this.#onFired = onFired
  }

  get size(): number {
    return this.#timersByKey.size
  }

  /** Sets or cancels a timer. Either replaces the earlier timer with the same key. */
  apply(change: TimerChange<Command>): void {
    this.#timersByKey.get(change.key)?.cancel()
    if ('cancel' in change) {
      this.#timersByKey.delete(change.key)
      return
    }
    const { key, command } = change
    // A fired timer stays in the map until it is taken, so a different entry shows that it was reset or cancelled in the meantime.
    const take = (): boolean => this.#timersByKey.get(key) === timer && this.#timersByKey.delete(key)
    const timer = { cancel: this.#timers.after(change.delayMs, () => this.#onFired({ key, command, take })) }
    this.#timersByKey.set(key, timer)
  }

  /** Queues a timer's command immediately. Unlike a timer that was set with `apply`, it cannot be cancelled. */
  fireNow({ key, command }: { readonly key: string; readonly command: Command }): void {
    this.#onFired({ key, command, take: () => true })
  }

  close(): void {
    for (const { cancel } of this.#timersByKey.values()) cancel()
    this.#timersByKey.clear()
  }
}
