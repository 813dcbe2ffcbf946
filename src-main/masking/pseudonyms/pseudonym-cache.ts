// Caches the pseudonyms of masked values, because creating one takes cryptographic work and most values repeat.
import { firstNonAscii } from '../ascii.ts'

/** The lengths of a text and its pseudonym are stored in one byte each. */
const textBytesMax = 255
const lengthBytesPerEntry = 2
/** What an entry takes in the hash table: a slot has 8 bytes, and the table is at most half full. */
const slotBytes = 16

/** The position that stands for "not found", and that marks an empty slot. No entry starts there. */
export const notCached = 0

/** Scratch space for one text and its pseudonym. UTF-8 takes at most three bytes for each UTF-16 code unit. */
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
  /** The hash table; see `Slots`. */
  #slots: Slots = new Int32Array(8)
  #count = 0

  /** Looks up the text between `from` and `to`. Returns the position of its pseudonym in `bytes`, or `notCached`. */
  find(text: Buffer, from: number, to: number): number {
    const hash = hashBytes(text, from, to)
    const { bytes } = this
    const slots = this.#slots
    for (let slot = findFirstSlot(slots, hash); !isEmptySlot(slots, slot); slot = findNextSlot(slots, slot)) {
      const entryAt = readEntryPosition(slots, slot)
      if (readHash(slots, slot) === hash && entryHasText(bytes, entryAt, text, from, to))
        return entryAt + lengthBytesPerEntry + (to - from)
    }
    return notCached
  }

  /** Returns the end of the pseudonym that `find` has found. Its length is in the byte before it. */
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
    // The entry is assembled in `scratch` first.
    const textAt = 1
    const textBytes = encodeIntoScratch(text, textAt)
    if (textBytes === undefined) return 0
    const textEnd = textAt + textBytes
    const pseudonymBytes = encodeIntoScratch(pseudonym, textEnd + 1)
    if (pseudonymBytes === undefined) return 0
    scratch[0] = textBytes
    scratch[textEnd] = pseudonymBytes

    const entryBytes = lengthBytesPerEntry + textBytes + pseudonymBytes
    const entryAt = this.#appendFromScratch(entryBytes)
    this.#count += 1
    const slotCount = this.#slots.length / integersPerSlot
    if (this.#count > slotCount / 2) this.#slots = doubleSlots(this.#slots)
    insertSlot(this.#slots, hashBytes(scratch, textAt, textEnd), entryAt)
    return entryBytes + slotBytes
  }

  /** Returns the position of the new entry. */
  #appendFromScratch(entryBytes: number): number {
    const entryAt = this.#sizeBytes
    this.#sizeBytes += entryBytes
    if (this.#sizeBytes > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * this.#sizeBytes)
    const { bytes } = this
    for (let at = 0; at < entryBytes; at += 1) bytes[entryAt + at] = scratch[at] as number
    return entryAt
  }
}

function entryHasText(entries: Buffer, entryAt: number, text: Buffer, from: number, to: number): boolean {
  const length = entries[entryAt] as number
  if (length !== to - from) return false
  const cachedTextAt = entryAt + 1
  for (let index = 0; index < length; index += 1) if (entries[cachedTextAt + index] !== text[from + index]) return false
  return true
}

/** Pairs of integers: the hash of a text, and the position of its entry. A slot is the index of a pair's first integer. */
type Slots = Int32Array
const integersPerSlot = 2

const readHash = (slots: Slots, slot: number): number => slots[slot] as number
const readEntryPosition = (slots: Slots, slot: number): number => slots[slot + 1] as number
const isEmptySlot = (slots: Slots, slot: number): boolean => readEntryPosition(slots, slot) === notCached

/** The length is a power of two, so this mask turns any number into an even index within the table. */
const findFirstSlot = (slots: Slots, hash: number): number => hash & (slots.length - integersPerSlot)
/** After the last slot comes the first. */
const findNextSlot = (slots: Slots, slot: number): number => (slot + integersPerSlot) & (slots.length - integersPerSlot)

function insertSlot(slots: Slots, hash: number, entryAt: number): void {
  let slot = findFirstSlot(slots, hash)
  while (!isEmptySlot(slots, slot)) slot = findNextSlot(slots, slot)
  slots[slot] = hash
  slots[slot + 1] = entryAt
}

function doubleSlots(oldSlots: Slots): Slots {
  const slots = new Int32Array(oldSlots.length * 2)
  for (let slot = 0; slot < oldSlots.length; slot += integersPerSlot)
    if (!isEmptySlot(oldSlots, slot)) insertSlot(slots, readHash(oldSlots, slot), readEntryPosition(oldSlots, slot))
  return slots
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
