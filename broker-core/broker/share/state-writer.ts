import type { StoreAnswer } from '../coordinator/share-state/store.ts'

/**
 * Writes the state of one share partition, one write at a time. Everybody who asks while a write is under way shares the next
 * one, so sixteen workers need hardly more writes than one.
 */
export class StateWriter {
  readonly #write: () => Promise<StoreAnswer>
  #current: Promise<StoreAnswer> | undefined
  #next: Promise<StoreAnswer> | undefined

  /** `write` stores the state as it is when it is called. */
  constructor(write: () => Promise<StoreAnswer>) {
    this.#write = write
  }

  get isBusy(): boolean {
    return this.#current !== undefined || this.#next !== undefined
  }

  /** Resolves with the answer to a write that begins after this call, and after the caller's synchronous work. */
  flush(): Promise<StoreAnswer> {
    const begin = () => this.#begin()
    this.#next ??= (this.#current ?? Promise.resolve()).then(begin, begin)
    return this.#next
  }

  async #begin(): Promise<StoreAnswer> {
    this.#next = undefined
    this.#current = this.#write()
    try {
      return await this.#current
    } finally {
      this.#current = undefined
    }
  }
}
