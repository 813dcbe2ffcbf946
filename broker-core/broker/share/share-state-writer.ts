// Batches the writes of one share partition's state to the share coordinator. Only one write is in progress at a time, and all callers
// that arrive during it share the next one. If sixteen members acknowledge records during a write, one more write stores them all.
import type { StoreAnswer } from '../coordinator/share-state/store.ts'

export class ShareStateWriter {
  readonly #write: () => Promise<StoreAnswer>
  #writeInProgress: Promise<StoreAnswer> | undefined
  /** The write that has been requested, but has not begun yet. */
  #queuedWrite: Promise<StoreAnswer> | undefined

  /** `write` stores the state as it is when it is called. */
  constructor(write: () => Promise<StoreAnswer>) {
    this.#write = write
  }

  get isBusy(): boolean {
    return this.#writeInProgress !== undefined || this.#queuedWrite !== undefined
  }

  /** Resolves with the result of a write that begins after this call, and after the caller's synchronous work. */
  flush(): Promise<StoreAnswer> {
    if (this.#queuedWrite !== undefined) return this.#queuedWrite
    const previousWrite: Promise<unknown> = this.#writeInProgress ?? Promise.resolve()
    const begin = (): Promise<StoreAnswer> => this.#beginQueuedWrite()
    // The queued write begins whether the previous one succeeds or fails.
    this.#queuedWrite = previousWrite.then(begin, begin)
    return this.#queuedWrite
  }

  async #beginQueuedWrite(): Promise<StoreAnswer> {
    this.#queuedWrite = undefined
    this.#writeInProgress = this.#write()
    try {
      return await this.#writeInProgress
    } finally {
      this.#writeInProgress = undefined
    }
  }
}
