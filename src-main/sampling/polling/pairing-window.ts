import type { Clock } from '../../../broker-core/kafka/env/clock.ts'

/** The usual commit interval. A lag includes what is produced between reading the committed offsets and the end offsets. */
const windowMs = 5_000
/** A first lookup that is this much slower than that of the previous batch was held up, for example by a new connection. */
const outlierFactor = 1.5

/** Decides which end offsets are close enough in time to the committed offsets of a batch. Batches must not overlap. */
export class PairingWindow {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  #openedAtMs = 0
  #isFirstLookup = true
  /** How long the previous batch took until the end of its first lookup. */
  #previousMs = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Call this just before requesting the committed offsets. */
  open(): void {
    this.#openedAtMs = this.#clock.monotonicMs()
    this.#isFirstLookup = true
  }

  /** Whether another lookup of end offsets is likely to finish in time. */
  get hasRoom(): boolean {
    return this.#isFirstLookup || this.#elapsedMs <= windowMs / 2
  }

  /** Returns whether the lookup was in time. If the cluster is always too slow, first lookups pass, because a retry would be no better. */
  finishLookup(): boolean {
    const elapsedMs = this.#elapsedMs
    if (!this.#isFirstLookup) return elapsedMs <= windowMs
    const limitMs = Math.max(windowMs, outlierFactor * this.#previousMs)
    this.#isFirstLookup = false
    this.#previousMs = elapsedMs
    return elapsedMs <= limitMs
  }

  get #elapsedMs(): number {
    return this.#clock.monotonicMs() - this.#openedAtMs
  }
}
