/** Partial results are sent after this time, so that the UI shows something quickly. */
const sendAfterMs = 60

/**
 * Tracks the results of a scan that is repeated, such as the sizes of all replicas on disk, so that only the differences are sent to the
 * UI. A scan calls `add` for every item, sends the result of `take` whenever `isDue`, and calls `gone` at its end.
 */
export class Changes<T> {
  /** The latest value of each item, as JSON. */
  readonly #jsonByKey = new Map<string, string>()
  #keysInThisScan = new Set<string>()
  #unsentChanges: T[] = []
  #lastTakenMs = performance.now()

  add(key: string, value: T): void {
    const text = JSON.stringify(value)
    if (this.#jsonByKey.get(key) !== text) this.#unsentChanges.push(value)
    this.#jsonByKey.set(key, text)
    this.#keysInThisScan.add(key)
  }

  /** Whether it is time to send the changes so far. */
  isDue(): boolean {
    return performance.now() - this.#lastTakenMs >= sendAfterMs
  }

  /** Returns the items that are new or have changed since the last call. */
  take(): readonly T[] {
    const taken = this.#unsentChanges
    this.#unsentChanges = []
    this.#lastTakenMs = performance.now()
    return taken
  }

  /** Call this after a complete scan. Returns the keys that have disappeared. */
  gone(): readonly string[] {
    const gone = [...this.#jsonByKey.keys()].filter(key => !this.#keysInThisScan.has(key))
    for (const key of gone) this.#jsonByKey.delete(key)
    this.#keysInThisScan = new Set()
    return gone
  }
}

const pauseMinMs = 5_000
/** The pause between scans is this multiple of the scan time, so that large directories use little CPU. */
const pauseFactor = 30

/** Returns how long to wait before the next scan, given how long the last one took. */
export const pauseAfterMs = (scanMs: number): number => Math.max(pauseMinMs, scanMs * pauseFactor)
