// Groups the interleaved record batches of many partitions into pieces. A piece is a run of batches from one partition, and is the unit in
// which exported records are compressed and stored. Each partition has a buffer, which is stored as a piece when it is full.
/** At this size, zstd compresses a piece as well as it would the whole partition. A piece is larger only if a single batch is. */
const pieceBytesMax = 4_194_304
/** Above this total, the partition with the most buffered bytes is flushed early. */
const bufferedBytesMax = 33_554_432
/** The pool has at most this many reusable arrays, each with the size of a full piece. */
const pooledMax = 12
/** A partition gets an array from the pool only once it needs this many bytes. */
const pooledFromBytes = 65_536

/** Calling `release` lets the collector overwrite `bytes`. */
export type StorePiece = (topic: string, partition: number, bytes: Uint8Array, release: () => void) => Promise<void>

interface PartitionBuffer {
  readonly topic: string
  readonly partition: number
  memory: Uint8Array
  /** How much of `memory` is in use. */
  bytes: number
}

export class PieceCollector {
  readonly #store: StorePiece
  readonly #buffers = new Map<string, PartitionBuffer>()
  /** All reusable arrays, in use or not. Allocating one for each piece would keep the garbage collector busy for a third of the time. */
  readonly #pool = new Set<Uint8Array>()
  readonly #freePooled: Uint8Array[] = []
  #bufferedBytes = 0

  constructor(store: StorePiece) {
    this.#store = store
  }

  /** Copies each batch before taking the next from `batches`, so the caller may reuse its memory. */
  async add(topic: string, partition: number, batches: Iterable<Uint8Array>): Promise<void> {
    const key = `${topic}/${partition}`
    for (const batch of batches) {
      const previousBuffer = this.#buffers.get(key)
      if (previousBuffer !== undefined && previousBuffer.bytes + batch.length > pieceBytesMax)
        await this.#storePiece(previousBuffer)
      const buffer = this.#buffers.get(key) ?? { topic, partition, memory: new Uint8Array(), bytes: 0 }
      this.#buffers.set(key, buffer)
      this.#append(buffer, batch)
      while (this.#bufferedBytes > bufferedBytesMax)
        await this.#storePiece([...this.#buffers.values()].reduce((fullest, it) => (it.bytes > fullest.bytes ? it : fullest)))
    }
  }

  async storeAll(): Promise<void> {
    for (const buffer of this.#buffers.values()) await this.#storePiece(buffer)
  }

  #append(buffer: PartitionBuffer, batch: Uint8Array): void {
    const { memory, bytes } = buffer
    if (bytes + batch.length > memory.length) {
      buffer.memory = this.#allocate(bytes + batch.length)
      buffer.memory.set(memory.subarray(0, bytes))
    }
    buffer.memory.set(batch, bytes)
    buffer.bytes += batch.length
    this.#bufferedBytes += batch.length
  }

  /** Returns an array from the pool if possible, and otherwise a new one with room to grow. */
  #allocate(neededBytes: number): Uint8Array {
    const isPooled = neededBytes >= pooledFromBytes && neededBytes <= pieceBytesMax
    // Grow the pool if none of its arrays is free.
    if (isPooled && this.#freePooled.length === 0 && this.#pool.size < pooledMax) {
      const memory = new Uint8Array(pieceBytesMax)
      this.#pool.add(memory)
      return memory
    }
    const reusedMemory = isPooled ? this.#freePooled.pop() : undefined
    return reusedMemory ?? new Uint8Array(Math.max(neededBytes, Math.min(2 * neededBytes, pieceBytesMax)))
  }

  async #storePiece({ topic, partition, memory, bytes }: PartitionBuffer): Promise<void> {
    this.#buffers.delete(`${topic}/${partition}`)
    this.#bufferedBytes -= bytes
    await this.#store(topic, partition, memory.subarray(0, bytes), () => {
      if (this.#pool.has(memory)) this.#freePooled.push(memory)
    })
  }
}
