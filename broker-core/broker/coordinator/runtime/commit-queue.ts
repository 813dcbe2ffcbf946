import type { Timers, CancelTimer } from '../../../kafka/env/clock.ts'

/** Work that starts when the high watermark has passed `offset`. */
interface AwaitingCommit {
  readonly offset: number
  /** Sends the responses. After the deadline `expire` is called instead; the rest of the work stays. */
  release(): void
  expire(): void
  /** What must follow the commit, however long it takes. */
  perform(): void
}

/**
 * Work in order of offsets. If an offset is not committed within `timeoutMs`, its entry expires: the clients learn that the
 * coordinator is not available and try again. Work that must follow the commit is still done.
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
    this.#arm()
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
  #arm(): void {
    if (this.#cancelTimer !== undefined || this.#waiting.length === 0) return
    this.#cancelTimer = this.#timers.after(this.#timeoutMs / 2, () => {
      this.#cancelTimer = undefined
      this.#turn++
      for (const waiting of this.#waiting) {
        if (waiting.expired || this.#turn - waiting.since < 2) continue
        waiting.expired = true
        waiting.entry.expire()
      }
      this.#arm()
    })
  }
}
