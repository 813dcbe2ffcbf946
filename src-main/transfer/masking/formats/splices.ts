// Builds a copy of some bytes in which ranges are replaced, without allocating a buffer for each record. For example, for the
// bytes `{"a":1}`, `put(5, 6, '42')` and then `result()` give `{"a":42}`.
import { quote } from '../../../formats/json/json-bytes.ts'
import { firstNonAscii, isVerbatimInJson } from '../ascii.ts'

/** Text is written as UTF-8. */
export type Piece = Uint8Array | string

/**
 * The slab is a shared buffer into which many results are written, one after the other. Each result reserves some room in it.
 * Callers keep their results, so a full slab is replaced instead of being overwritten.
 */
const slabBytes = 262_144
const slab = { bytes: Buffer.alloc(0), usedBytes: 0 }
/** A result reserves more room than it needs so far, because replacements may be longer than the originals. */
const roomFactor = 1.25
const extraRoomBytes = 64
/** A UTF-16 code unit takes at most three bytes in UTF-8. */
const utf8BytesPerUnitMax = 3
/** Up to this length, copying in a loop is faster than creating a view. */
const loopCopyBytesMax = 100

/** The ranges must be given in ascending order. */
export class Splices {
  readonly #bytes: Buffer
  /** The buffer that the result is written to, usually the slab. Undefined until the first replacement. */
  #output: Buffer | undefined
  #resultStart = 0
  #resultEnd = 0
  /** The result may grow up to this position without being moved. */
  #reservedEnd = 0
  /** The original bytes before this position have been copied or replaced. */
  #copiedTo = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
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
    const at = copyRange(this.#bytes, this.#copiedTo, from, output, this.#resultEnd)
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
      // The text needs escaping after all. `#resultEnd` has not moved yet, so this overwrites what the loop has written.
      if (!isVerbatimInJson(code)) return this.put(to, to, JSON.stringify(text))
      output[at++] = code
    }
    output[at++] = quote
    this.#resultEnd = at
  }

  /** Undefined if nothing was replaced. */
  result(): Buffer | undefined {
    if (this.#output === undefined) return undefined
    const output = this.#copyAndSkip(this.#bytes.length, this.#bytes.length)
    const isLastInSlab = output === slab.bytes && this.#reservedEnd === slab.usedBytes
    if (isLastInSlab) {
      // The next result can use the room that this one didn't need.
      this.#reservedEnd = this.#resultEnd
      slab.usedBytes = this.#resultEnd
    }
    return output.subarray(this.#resultStart, this.#resultEnd)
  }

  /** Copies the bytes before `from`, and continues after `to`. */
  #copyAndSkip(from: number, to: number): Buffer {
    const output = this.#reserve(from - this.#copiedTo)
    this.#resultEnd = copyRange(this.#bytes, this.#copiedTo, from, output, this.#resultEnd)
    this.#copiedTo = to
    return output
  }

  /** Returns the output buffer, with room for this many more bytes. */
  #reserve(sizeBytes: number): Buffer {
    return this.#output !== undefined && this.#resultEnd + sizeBytes <= this.#reservedEnd ? this.#output : this.#grow(sizeBytes)
  }

  /** Moves the result to a larger room: in the slab if it fits there, and otherwise in a buffer of its own. */
  #grow(sizeBytes: number): Buffer {
    const length = this.#resultEnd - this.#resultStart
    const roomBytes = Math.ceil(Math.max(length + sizeBytes, this.#bytes.length) * roomFactor) + extraRoomBytes
    const fitsInSlab = roomBytes <= slabBytes
    const start = fitsInSlab ? reserveInSlab(roomBytes) : 0
    const largerOutput = fitsInSlab ? slab.bytes : Buffer.allocUnsafeSlow(roomBytes)
    this.#output?.copy(largerOutput, start, this.#resultStart, this.#resultEnd)
    this.#output = largerOutput
    this.#resultStart = start
    this.#resultEnd = start + length
    this.#reservedEnd = start + roomBytes
    return largerOutput
  }
}

/** Returns the position of the room in `slab.bytes`, which may be a new buffer. */
function reserveInSlab(roomBytes: number): number {
  if (slab.usedBytes + roomBytes > slab.bytes.length) {
    slab.bytes = Buffer.allocUnsafeSlow(slabBytes)
    slab.usedBytes = 0
  }
  const start = slab.usedBytes
  slab.usedBytes += roomBytes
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
