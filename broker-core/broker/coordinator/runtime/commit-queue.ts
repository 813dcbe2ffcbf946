import type { Timers, CancelTimer } from '../../../kafka/env/clock.ts'

/** A record that a coordinator has appended to its log at `offset`, with the work that waits until the high watermark has passed it. */
interface AwaitingCommit {
  readonly offset: number
  /** Sends the responses once the record is committed. Not called if the entry has expired. */
  release(): void
  /** Sends error responses instead, because the commit has timed out or the leadership has ended. */
  expire(): void
  /** Does the work that must follow the commit. Called even if the entry has expired. */
  perform(): void
}

/**
 * Holds back a coordinator's responses until their records are committed (replicated). Entries are in offset order. If an offset is not
 * committed within `timeoutMs`, its entry expires: the clients learn that the coordinator is not available, and try again.
 */
export class CommitQueue {
  readonly #timers: Timers
  readonly #timeoutMs: number
  /** `since` is the value of `#turn` when the entry was added. */
  #waiting: { readonly entry: AwaitingCommit; readonly since: number; expired: boolean }[] = []
  #highWatermark = -1
  /** How often the timer has fired. It fires at intervals of half the timeout. */
  #turn = 0
  #cancelTimer: CancelTimer | undefined

  constructor(timers: Timers, timeoutMs: number) {
    this.#timers = timers
    this.#timeoutMs = timeoutMs
  }

  get size(): number {
    return this.#waiting.length
  }

  push(entry: AwaitingCommit): void {
    this.#waiting.push({ entry, since: this.#turn, expired: false })
    this.advance(this.#highWatermark)
    this.#startExpiryTimer()
  }

  /** All offsets below `highWatermark` are committed. */
  advance(highWatermark: number): void {
    this.#highWatermark = Math.max(highWatermark, this.#highWatermark)
    let committedCount = 0
    while ((this.#waiting[committedCount]?.entry.offset ?? Infinity) < this.#highWatermark) committedCount++
    if (committedCount === 0) return
    for (const { entry, expired } of this.#waiting.splice(0, committedCount)) {
      if (!expired) entry.release()
      entry.perform()
    }
  }

  /** Leadership ended, so it will never be known whether these offsets are committed. */
  close(): void {
    this.#cancelTimer?.()
    const waiting = this.#waiting
    this.#waiting = []
    for (const { entry, expired } of waiting) if (!expired) entry.expire()
  }

  /** An entry expires when the timer fires for the second time, which is between half the timeout and the full timeout. */
  #startExpiryTimer(): void {
    if (this.#cancelTimer !== undefined || this.#waiting.length === 0) return
    this.#cancelTimer = this.#timers.after(this.#timeoutMs / 2, () => {
      this.#cancelTimer = undefined
      this.#turn++
      for (const waiting of this.#waiting) {
        if (waiting.expired || this.#turn - waiting.since < 2) continue
        waiting.expired = true
        waiting.entry.expire()
      }
      this.#startExpiryTimer()
    })
  }
}
