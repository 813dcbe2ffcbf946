import { firstNonAscii } from '../ascii.ts'

/** The lengths of a text and its pseudonym are stored in one byte each. */
const textBytesMax = 255
const lengthBytes = 2
/** What an entry takes in the hash table: a slot has 8 bytes, and the table is at most half full. */
const slotBytes = 16

/** No entry starts at position 0. */
export const notCached = 0

/** Scratch space for one text and its pseudonym. UTF-8 takes at most three bytes for each code. */
const encoded = Buffer.allocUnsafeSlow(3 * 2 * textBytesMax)

/**
 * Maps texts to their pseudonyms, which can be found by the bytes of a record. It is a hash table over one buffer: a Map would need a
 * string for each lookup, and five memory reads instead of two.
 */
export class PseudonymCache {
  /** Each entry has the text and the pseudonym, each after its length. Position 0 is unused. */
  bytes = Buffer.allocUnsafeSlow(64)
  #sizeBytes = 1
  /** Pairs of a hash and the position of its entry, or zeros. */
  #slots = new Int32Array(8)
  #count = 0

  /** Returns the position of the pseudonym in `bytes`, or `notCached`. */
  find(text: Buffer, from: number, to: number): number {
    const hash = hashBytes(text, from, to)
    const { bytes } = this
    const slots = this.#slots
    const mask = slots.length - 2
    for (let slot = hash & mask; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      const entry = slots[slot + 1] as number
      if (slots[slot] !== hash || bytes[entry] !== to - from) continue
      let at = from
      let cachedAt = entry + 1
      while (at < to && text[at] === bytes[cachedAt]) {
        at += 1
        cachedAt += 1
      }
      // The pseudonym follows its length.
      if (at === to) return cachedAt + 1
    }
    return notCached
  }

  /** Returns the end of the pseudonym that `find` has found. */
  findEnd(position: number): number {
    return position + (this.bytes[position - 1] as number)
  }

  get(text: string): string | undefined {
    const length = encode(text, 0)
    if (length === undefined) return undefined
    const position = this.find(encoded, 0, length)
    return position === notCached ? undefined : this.bytes.toString('utf8', position, this.findEnd(position))
  }

  /** The text must not be in the cache yet. Returns the number of bytes that it takes, which is 0 if it cannot be cached. */
  set(text: string, pseudonym: string): number {
    const textBytes = encode(text, 1)
    if (textBytes === undefined) return 0
    const pseudonymBytes = encode(pseudonym, textBytes + lengthBytes)
    if (pseudonymBytes === undefined) return 0
    encoded[0] = textBytes
    encoded[textBytes + 1] = pseudonymBytes
    const entryBytes = lengthBytes + textBytes + pseudonymBytes
    const entry = this.#sizeBytes
    this.#sizeBytes += entryBytes
    if (this.#sizeBytes > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * this.#sizeBytes)
    const { bytes } = this
    for (let at = 0; at < entryBytes; at += 1) bytes[entry + at] = encoded[at] as number
    this.#count += 1
    const slotCount = this.#slots.length / 2
    if (this.#count > slotCount / 2) this.#grow()
    this.#insert(hashBytes(encoded, 1, textBytes + 1), entry)
    return entryBytes + slotBytes
  }

  #insert(hash: number, entry: number): void {
    const slots = this.#slots
    const mask = slots.length - 2
    let slot = hash & mask
    while (slots[slot + 1] !== 0) slot = (slot + 2) & mask
    slots[slot] = hash
    slots[slot + 1] = entry
  }

  #grow(): void {
    const old = this.#slots
    this.#slots = new Int32Array(old.length * 2)
    for (let slot = 0; slot < old.length; slot += 2)
      if (old[slot + 1] !== 0) this.#insert(old[slot] as number, old[slot + 1] as number)
  }
}

/** FNV-1a with a final mix. The result has 30 bits, so that V8 never allocates it. */
function hashBytes(bytes: Buffer, from: number, to: number): number {
  let hash = 0x811c9dc5 | 0
  for (let at = from; at < to; at += 1) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d)
  return (hash ^ (hash >>> 15)) >> 2
}

/** Writes a text into `encoded`, and returns its length there. Undefined if it is too long, or UTF-8 cannot represent it. */
function encode(text: string, at: number): number | undefined {
  if (text.length > textBytesMax) return undefined
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index)
    if (code >= firstNonAscii) {
      const length = encoded.write(text, at)
      return length > textBytesMax || /\p{Cs}/u.test(text) ? undefined : length
    }
    encoded[at + index] = code
  }
  return text.length
}
