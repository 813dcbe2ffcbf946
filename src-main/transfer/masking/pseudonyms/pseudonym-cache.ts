import { firstNonAscii } from '../ascii.ts'

/** The lengths of a text and its pseudonym are stored in one byte each. */
const textBytesMax = 255
const lengthBytesPerEntry = 2
/** What an entry takes in the hash table: a slot has 8 bytes, and the table is at most half full. */
const slotBytes = 16

/** No entry starts at position 0. */
export const notCached = 0

/** Scratch space for one text and its pseudonym. UTF-8 takes at most three bytes for each code. */
const scratch = Buffer.allocUnsafeSlow(3 * 2 * textBytesMax)

/**
 * Maps texts to their pseudonyms. A text can be looked up directly by its bytes in a record. A Map would need a string for each
 * lookup, and five memory reads instead of two, so this is a hash table with linear probing over one buffer.
 *
 * An entry in `bytes` is: text length, text, pseudonym length, pseudonym. For `ab` → `xyz`, that is `2 a b 3 x y z`.
 */
export class PseudonymCache {
  /** The entries, back to back. Position 0 is unused. */
  bytes = Buffer.allocUnsafeSlow(64)
  #sizeBytes = 1
  /** Each slot is two integers: the hash of a text, and the position of its entry. The position is 0 in an empty slot. */
  #slots = new Int32Array(8)
  #count = 0

  /** Returns the position of the pseudonym in `bytes`, or `notCached`. */
  find(text: Buffer, from: number, to: number): number {
    const hash = hashBytes(text, from, to)
    const { bytes } = this
    const slots = this.#slots
    const evenIndexMask = slots.length - 2
    for (let slot = hash & evenIndexMask; slots[slot + 1] !== 0; slot = (slot + 2) & evenIndexMask) {
      const entry = slots[slot + 1] as number
      const hasSameHashAndLength = slots[slot] === hash && bytes[entry] === to - from
      if (!hasSameHashAndLength) continue
      let at = from
      let cachedAt = entry + 1
      while (at < to && text[at] === bytes[cachedAt]) {
        at += 1
        cachedAt += 1
      }
      // The whole text matched, so `cachedAt` is at the length of the pseudonym, which precedes the pseudonym itself.
      if (at === to) return cachedAt + 1
    }
    return notCached
  }

  /** Returns the end of the pseudonym that `find` has found. */
  findEnd(position: number): number {
    return position + (this.bytes[position - 1] as number)
  }

  get(text: string): string | undefined {
    const length = encodeIntoScratch(text, 0)
    if (length === undefined) return undefined
    const position = this.find(scratch, 0, length)
    return position === notCached ? undefined : this.bytes.toString('utf8', position, this.findEnd(position))
  }

  /** The text must not be in the cache yet. Returns the number of bytes that it takes, which is 0 if it cannot be cached. */
  set(text: string, pseudonym: string): number {
    // The entry is assembled in `scratch` first. The text starts at 1, after its length.
    const textBytes = encodeIntoScratch(text, 1)
    if (textBytes === undefined) return 0
    const pseudonymBytes = encodeIntoScratch(pseudonym, textBytes + lengthBytesPerEntry)
    if (pseudonymBytes === undefined) return 0
    scratch[0] = textBytes
    scratch[textBytes + 1] = pseudonymBytes
    const entryBytes = lengthBytesPerEntry + textBytes + pseudonymBytes
    const entry = this.#sizeBytes
    this.#sizeBytes += entryBytes
    if (this.#sizeBytes > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * this.#sizeBytes)
    const { bytes } = this
    for (let at = 0; at < entryBytes; at += 1) bytes[entry + at] = scratch[at] as number
    this.#count += 1
    const slotCount = this.#slots.length / 2
    if (this.#count > slotCount / 2) this.#grow()
    this.#insert(hashBytes(scratch, 1, textBytes + 1), entry)
    return entryBytes + slotBytes
  }

  #insert(hash: number, entry: number): void {
    const slots = this.#slots
    const evenIndexMask = slots.length - 2
    let slot = hash & evenIndexMask
    while (slots[slot + 1] !== 0) slot = (slot + 2) & evenIndexMask
    slots[slot] = hash
    slots[slot + 1] = entry
  }

  #grow(): void {
    const oldSlots = this.#slots
    this.#slots = new Int32Array(oldSlots.length * 2)
    for (let slot = 0; slot < oldSlots.length; slot += 2)
      if (oldSlots[slot + 1] !== 0) this.#insert(oldSlots[slot] as number, oldSlots[slot + 1] as number)
  }
}

/** FNV-1a with a final mix. The result has only 30 bits, so that V8 stores it as a small integer instead of on the heap. */
function hashBytes(bytes: Buffer, from: number, to: number): number {
  let hash = 0x811c9dc5 | 0
  for (let at = from; at < to; at += 1) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d)
  return (hash ^ (hash >>> 15)) >> 2
}

const loneSurrogatePattern = /\p{Cs}/u

/** Writes a text into `scratch` at `at`, and returns its size in bytes. Undefined if it is too long, or UTF-8 cannot represent it. */
function encodeIntoScratch(text: string, at: number): number | undefined {
  if (text.length > textBytesMax) return undefined
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index)
    if (code >= firstNonAscii) {
      const length = scratch.write(text, at)
      return length > textBytesMax || loneSurrogatePattern.test(text) ? undefined : length
    }
    scratch[at + index] = code
  }
  return text.length
}
