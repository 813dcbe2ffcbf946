import type { CommandIo } from './io.ts'

const flushAtBytes = 65_536
const keptBytesMax = 8 * 1024 * 1024

/** Collects many small pieces of output and writes them together. The caller should `flush` once `isFull` is true. */
export class OutputBuffer {
  readonly #write: CommandIo['write']
  #bytes: Buffer = Buffer.allocUnsafe(flushAtBytes * 2)
  /** The buffer of the last flush, which is reused because large buffers are expensive to create. */
  #spare: Buffer | undefined
  #length = 0
  /** Where `openSource` has put its copy of the source in `#bytes`. */
  #sourceAt = 0

  constructor(io: Pick<CommandIo, 'write'>) {
    this.#write = data => io.write(data)
  }

  get isFull(): boolean {
    return this.#length >= flushAtBytes
  }

  add(piece: Uint8Array): void {
    this.#makeRoom(piece.length)
    // For a single byte, such as a separator, an assignment is faster than `set`.
    if (piece.length === 1) this.#bytes[this.#length] = piece[0] as number
    else this.#bytes.set(piece, this.#length)
    this.#length += piece.length
  }

  /**
   * A fast path for printing many pieces of one source in order, such as the values in a record batch. The whole source is copied into
   * the unused part of the buffer, and `addFromSource` then moves each piece to the end of the output. A gap of `betweenBytes` keeps the
   * output from overwriting the copy, so calls of `add` between the pieces must not add more than that in total.
   */
  openSource(source: Uint8Array, betweenBytes: number): void {
    this.#makeRoom(betweenBytes + source.length)
    this.#sourceAt = this.#length + betweenBytes
    this.#bytes.set(source, this.#sourceAt)
  }

  /** Adds `length` bytes from the position `at` of the open source. */
  addFromSource(at: number, length: number): void {
    const from = this.#sourceAt + at
    this.#bytes.copyWithin(this.#length, from, from + length)
    this.#length += length
  }

  addText(text: string): void {
    // A UTF-16 code unit takes at most 3 bytes in UTF-8.
    this.#makeRoom(text.length * 3)
    this.#length += this.#bytes.write(text, this.#length, 'utf8')
  }

  /** Runs `addPieces`, and removes its output if it throws, so that no partial line is printed. */
  addWhole(addPieces: () => void): void {
    const length = this.#length
    try {
      addPieces()
    } catch (error) {
      this.#length = length
      throw error
    }
  }

  async flush(): Promise<void> {
    if (this.#length === 0) return
    const full = this.#bytes
    const length = this.#length
    this.#bytes = this.#spare ?? Buffer.allocUnsafe(flushAtBytes * 2)
    this.#spare = undefined
    this.#length = 0
    await this.#write(full.subarray(0, length))
    // The stream has finished using the buffer. The buffer of a very large record is not kept.
    if (full.length <= keptBytesMax) this.#spare = full
  }

  #makeRoom(bytes: number): void {
    if (this.#length + bytes <= this.#bytes.length) return
    const larger = Buffer.allocUnsafe(Math.max(this.#bytes.length * 2, this.#length + bytes))
    larger.set(this.#bytes.subarray(0, this.#length))
    this.#bytes = larger
  }
}
