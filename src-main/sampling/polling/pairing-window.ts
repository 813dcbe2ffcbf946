// A lag is an end offset minus a committed offset. If the end offset is read much later, the lag wrongly includes everything that
// was produced in between. The sampler polls groups in batches: it requests their committed offsets, and then the end offsets.
// It only uses end offsets that arrive within a *window* of 5 s after the first request.
// A large batch needs several rounds of ListOffsets requests, and this class tells which of them are in time.
// Example: the first round ends after 2 s, so a second one may start. That one ends after 4 s and is still in time, but less than
// half of the window is left, so there is no third round.
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'

/** The length of the window, which is the usual commit interval. */
const windowMs = 5_000
/** A late first round is still accepted if it takes at most this many times as long as the first round of the previous batch. */
const slowdownMax = 1.5

/** Decides which end offsets are close enough in time to the committed offsets of a batch. It serves one batch at a time. */
export class PairingWindow {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #openedAtMs = 0
  #isFirstRound = true
  /** How long the previous batch took until the end of its first round. */
  #previousFirstRoundMs = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Call this just before requesting the committed offsets. */
  open(): void {
    this.#openedAtMs = this.#clock.monotonicMs()
    this.#isFirstRound = true
  }

  /** Whether another round of end offsets is likely to finish in time. */
  get hasTimeForRound(): boolean {
    return this.#isFirstRound || this.#elapsedMs <= windowMs / 2
  }

  /**
   * Call this after each round. Returns whether it was in time, which normally means that it ended within the window.
   * There is one exception, for clusters that are always slow. A late first round is accepted if the first round of the previous batch
   * was about as slow, because a retry would be no faster.
   */
  finishRound(): boolean {
    const elapsedMs = this.#elapsedMs
    if (!this.#isFirstRound) return elapsedMs <= windowMs
    const limitMs = Math.max(windowMs, slowdownMax * this.#previousFirstRoundMs)
    this.#isFirstRound = false
    this.#previousFirstRoundMs = elapsedMs
    return elapsedMs <= limitMs
  }

  get #elapsedMs(): number {
    return this.#clock.monotonicMs() - this.#openedAtMs
  }
}
