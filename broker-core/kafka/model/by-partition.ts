/** A map by topic and partition. Unlike one with keys such as `topic:partition`, it builds no string for a look-up. */
export class ByPartition<T> {
  readonly #topics = new Map<string, Map<number, T>>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get(topic: string, partition: number): T | undefined {
    return this.#topics.get(topic)?.get(partition)
  }

  set(topic: string, partition: number, value: T): void {
    const partitions = this.#topics.get(topic) ?? new Map<number, T>()
    if (!partitions.has(partition)) this.#size++
    this.#topics.set(topic, partitions.set(partition, value))
  }

  /** Returns false when there was no such entry. */
  delete(topic: string, partition: number): boolean {
    const partitions = this.#topics.get(topic)
    if (partitions?.delete(partition) !== true) return false
    if (partitions.size === 0) this.#topics.delete(topic)
    this.#size--
    return true
  }

  clear(): void {
    this.#topics.clear()
    this.#size = 0
  }

  *values(): Generator<T> {
    for (const partitions of this.#topics.values()) yield* partitions.values()
  }
}
