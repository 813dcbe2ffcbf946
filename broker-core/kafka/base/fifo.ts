/** A first-in, first-out queue in which `push` and `shift` take amortized constant time, unlike `shift` on a large array. */
export class Fifo<T> {
  #items: T[] = []
  /** Items before this index have been taken. */
  #next = 0

  get length(): number {
    return this.#items.length - this.#next
  }

  push(item: T): void {
    this.#items.push(item)
  }

  first(): T | undefined {
    return this.#items[this.#next]
  }

  shift(): T | undefined {
    const item = this.#items[this.#next]
    if (this.#next >= this.#items.length) return undefined
    // Drop the taken items once they fill more than half of the array.
    if (++this.#next * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#next)
      this.#next = 0
    }
    return item
  }

  /** Empties the queue, and returns its items. */
  clear(): readonly T[] {
    const all = this.#items.slice(this.#next)
    this.#items = []
    this.#next = 0
    return all
  }
}
