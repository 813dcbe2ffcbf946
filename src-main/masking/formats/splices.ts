// Builds a copy of some bytes in which ranges are replaced, without allocating a buffer for each record. For example, for the
// bytes `{"a":1}`, `put(5, 6, '42')` and then `result()` give `{"a":42}`.
import { quote } from '../../formats/json/json-bytes.ts'
import { firstNonAscii, isVerbatimInJson } from '../ascii.ts'

/** Text is written as UTF-8. */
export type Piece = Uint8Array | string

/**
 * The slab is a shared buffer into which many results are written, one after the other. Each result reserves a range of it.
 * Callers keep their results, so a full slab is replaced instead of being overwritten.
 */
const slabBytes = 262_144
const slab = { bytes: Buffer.alloc(0), usedBytes: 0 }
/** A result reserves more bytes than it needs so far, because replacements may be longer than the originals. */
const reserveFactor = 1.25
const reserveExtraBytes = 64
/** A UTF-16 code unit takes at most three bytes in UTF-8. */
const utf8BytesPerUnitMax = 3
/** Up to this length, copying in a loop is faster than creating a view. */
const loopCopyBytesMax = 100

/** Collects the replacements for one buffer. Each range (`from`, `to`) refers to the original bytes. The ranges must ascend. */
export class Splices {
  readonly #original: Buffer
  /** The buffer that the result is written to, usually the slab. Undefined until the first replacement. */
  #output: Buffer | undefined
  #resultStart = 0
  #resultEnd = 0
  /** The result may grow up to this position without being moved. */
  #reservedEnd = 0
  /** The original bytes before this position have been copied or replaced. */
  #copiedTo = 0

  constructor(bytes: Buffer) {
    this.#original = bytes
  }

  /** Replaces a range by the pieces. Without pieces, it removes the range. */
  put(from: number, to: number, ...pieces: readonly Piece[]): void {
    this.#copyAndSkip(from, to)
    for (const piece of pieces) {
      const output = this.#reserve(typeof piece === 'string' ? piece.length * utf8BytesPerUnitMax : piece.length)
      const at = this.#resultEnd
      this.#resultEnd = typeof piece === 'string' ? writeText(piece, output, at) : copyRange(piece, 0, piece.length, output, at)
    }
  }

  /** Replaces a range by a range of `source`, without allocating a view of it. */
  putRange(from: number, to: number, source: Buffer, sourceFrom: number, sourceTo: number): void {
    const output = this.#reserve(from - this.#copiedTo + sourceTo - sourceFrom)
    const at = copyRange(this.#original, this.#copiedTo, from, output, this.#resultEnd)
    this.#resultEnd = copyRange(source, sourceFrom, sourceTo, output, at)
    this.#copiedTo = to
  }

  /** Replaces a range by the text as a JSON string. */
  putJsonString(from: number, to: number, text: string): void {
    this.#copyAndSkip(from, to)
    const output = this.#reserve(text.length + '""'.length)
    let at = this.#resultEnd
    output[at++] = quote
    for (let index = 0; index < text.length; index += 1) {
      const code = text.charCodeAt(index)
      // If the text needs escaping, start over with `JSON.stringify`. The range is already removed, so `put` gets an empty one.
      // `#resultEnd` has not moved yet, so `put` overwrites what this loop has written.
      if (!isVerbatimInJson(code)) return this.put(to, to, JSON.stringify(text))
      output[at++] = code
    }
    output[at++] = quote
    this.#resultEnd = at
  }

  /** Undefined if nothing was replaced. */
  result(): Buffer | undefined {
    if (this.#output === undefined) return undefined
    // Copy the original bytes that follow the last replacement.
    const output = this.#copyAndSkip(this.#original.length, this.#original.length)
    const isLastInSlab = output === slab.bytes && this.#reservedEnd === slab.usedBytes
    if (isLastInSlab) {
      // The next result can use the reserved bytes that this one didn't need.
      this.#reservedEnd = this.#resultEnd
      slab.usedBytes = this.#resultEnd
    }
    return output.subarray(this.#resultStart, this.#resultEnd)
  }

  /** Copies the original bytes up to `from`, and skips those from there to `to`. Returns the output buffer. */
  #copyAndSkip(from: number, to: number): Buffer {
    const output = this.#reserve(from - this.#copiedTo)
    this.#resultEnd = copyRange(this.#original, this.#copiedTo, from, output, this.#resultEnd)
    this.#copiedTo = to
    return output
  }

  /** Returns the output buffer, with room for this many more bytes. */
  #reserve(sizeBytes: number): Buffer {
    return this.#output !== undefined && this.#resultEnd + sizeBytes <= this.#reservedEnd ? this.#output : this.#grow(sizeBytes)
  }

  /** Moves the result to a larger reservation: in the slab if it fits there, and otherwise in a buffer of its own. */
  #grow(sizeBytes: number): Buffer {
    const length = this.#resultEnd - this.#resultStart
    const reservedBytes = Math.ceil(Math.max(length + sizeBytes, this.#original.length) * reserveFactor) + reserveExtraBytes
    const fitsInSlab = reservedBytes <= slabBytes
    const start = fitsInSlab ? reserveInSlab(reservedBytes) : 0
    const largerOutput = fitsInSlab ? slab.bytes : Buffer.allocUnsafeSlow(reservedBytes)
    this.#output?.copy(largerOutput, start, this.#resultStart, this.#resultEnd)
    this.#output = largerOutput
    this.#resultStart = start
    this.#resultEnd = start + length
    this.#reservedEnd = start + reservedBytes
    return largerOutput
  }
}

/** Returns where the reserved range starts in `slab.bytes`. If the slab is too full, it is first replaced by a new buffer. */
function reserveInSlab(reservedBytes: number): number {
  if (slab.usedBytes + reservedBytes > slab.bytes.length) {
    slab.bytes = Buffer.allocUnsafeSlow(slabBytes)
    slab.usedBytes = 0
  }
  const start = slab.usedBytes
  slab.usedBytes += reservedBytes
  return start
}

/** Returns the position after the text. For ASCII, a loop is faster than a call into Node. */
export function writeText(text: string, target: Buffer, at: number): number {
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index)
    if (code >= firstNonAscii) return at + target.write(text, at)
    target[at + index] = code
  }
  return at + text.length
}

/** Returns the position after the copy. */
function copyRange(source: Uint8Array, from: number, to: number, target: Uint8Array, at: number): number {
  if (to - from > loopCopyBytesMax) target.set(new Uint8Array(source.buffer, source.byteOffset + from, to - from), at)
  else for (let index = from; index < to; index += 1) target[at + index - from] = source[index] as number
  return at + to - from
}
