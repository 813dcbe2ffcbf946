/** Large enough for zstd to compress as well as it would the whole partition. Only a single batch makes a larger piece. */
const pieceBytes = 4_194_304
/** Above this total, the partition with the most buffered bytes is flushed early. */
const collectedBytesMax = 33_554_432
/** At most this many buffers of the size of a piece are reused, by the partitions that have at least `pooledFromBytes`. */
const pooledMax = 12
const pooledFromBytes = 65_536

/** Calling `release` lets the collector overwrite `bytes`. */
export type StorePiece = (topic: string, partition: number, bytes: Uint8Array, release: () => void) => Promise<void>

interface Collected {
  readonly topic: string
  readonly partition: number
  memory: Uint8Array
  bytes: number
}

/** Groups the interleaved batches of many partitions into pieces, each from one partition. */
export class PieceCollector {
  readonly #store: StorePiece
  readonly #partitions = new Map<string, Collected>()
  /** New memory for each piece would keep the garbage collector busy for a third of the time. */
  readonly #pool = new Set<Uint8Array>()
  readonly #released: Uint8Array[] = []
  #bytes = 0

  constructor(store: StorePiece) {
    this.#store = store
  }

  /** Copies each batch before it takes the next. */
  async add(topic: string, partition: number, batches: Iterable<Uint8Array>): Promise<void> {
    const key = `${topic}/${partition}`
    for (const batch of batches) {
      const before = this.#partitions.get(key)
      if (before !== undefined && before.bytes + batch.length > pieceBytes) await this.#storeOne(before)
      const collected = this.#partitions.get(key) ?? { topic, partition, memory: new Uint8Array(), bytes: 0 }
      this.#partitions.set(key, collected)
      this.#append(collected, batch)
      while (this.#bytes > collectedBytesMax)
        await this.#storeOne([...this.#partitions.values()].reduce((most, it) => (it.bytes > most.bytes ? it : most)))
    }
  }

  async storeAll(): Promise<void> {
    for (const collected of this.#partitions.values()) await this.#storeOne(collected)
  }

  #append(collected: Collected, batch: Uint8Array): void {
    const { memory, bytes } = collected
    if (bytes + batch.length > memory.length) {
      collected.memory = this.#allocate(bytes + batch.length)
      collected.memory.set(memory.subarray(0, bytes))
    }
    collected.memory.set(batch, bytes)
    collected.bytes += batch.length
    this.#bytes += batch.length
  }

  #allocate(neededBytes: number): Uint8Array {
    const isPooled = neededBytes >= pooledFromBytes && neededBytes <= pieceBytes
    if (isPooled && this.#released.length === 0 && this.#pool.size < pooledMax) {
      const memory = new Uint8Array(pieceBytes)
      this.#pool.add(memory)
      return memory
    }
    const released = isPooled ? this.#released.pop() : undefined
    return released ?? new Uint8Array(Math.max(neededBytes, Math.min(2 * neededBytes, pieceBytes)))
  }

  async #storeOne({ topic, partition, memory, bytes }: Collected): Promise<void> {
    this.#partitions.delete(`${topic}/${partition}`)
    this.#bytes -= bytes
    await this.#store(topic, partition, memory.subarray(0, bytes), () => {
      if (this.#pool.has(memory)) this.#released.push(memory)
    })
  }
}
