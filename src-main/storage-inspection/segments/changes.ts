/** Partial results are sent after this time, so that the UI shows something quickly. */
const sendAfterMs = 60

/** Collects what has changed since it was last sent, for streams that rescan many files. */
export class Changes<T> {
  readonly #sent = new Map<string, string>()
  #seen = new Set<string>()
  #waiting: T[] = []
  #sinceMs = performance.now()

  add(key: string, value: T): void {
    const text = JSON.stringify(value)
    if (this.#sent.get(key) !== text) this.#waiting.push(value)
    this.#sent.set(key, text)
    this.#seen.add(key)
  }

  isDue(): boolean {
    return performance.now() - this.#sinceMs >= sendAfterMs
  }

  take(): readonly T[] {
    const taken = this.#waiting
    this.#waiting = []
    this.#sinceMs = performance.now()
    return taken
  }

  /** Call this after a complete scan. Returns the keys that have disappeared. */
  gone(): readonly string[] {
    const gone = [...this.#sent.keys()].filter(key => !this.#seen.has(key))
    for (const key of gone) this.#sent.delete(key)
    this.#seen = new Set()
    return gone
  }
}

const refreshAfterMs = 5_000
/** The pause between scans is this multiple of the scan time, so that large directories use little CPU. */
const pauseFactor = 30

export const pauseAfterMs = (readingMs: number): number => Math.max(refreshAfterMs, readingMs * pauseFactor)
