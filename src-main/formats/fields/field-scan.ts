// A scan needs only two things from most records: the values at a few field paths, and whether the decoded text may contain the
// words of the search (the needles). A walk finds both in the encoded bytes, without building that text. It gives up on anything
// unusual, and the record then goes to the plain decoder in `../decoders`, which builds the whole text.
// This file has the state and the helpers that the walks for Avro, Protobuf and JSON share. Sets of needles are bit masks.
// Example: for the path `id` and the needle "42", walking an Avro record with id 42 gives `values` = [[42]], and sets the
// needle's bit in `foundNeedles`, because the digits appear only in the decoded text.
import { collectExactValues, type JsonToken, type PathTree } from '../json/json-path.ts'
import { Needles } from './needles.ts'

/** Walks one key or value, and fills in the scan. Returns false if only the plain decoder can tell what it contains. */
export type FieldWalk = (scan: FieldScan, from: number) => boolean

/** The position that a walk returns when it gives up. It is beyond the end of any value, so one comparison checks for both. */
export const giveUpPosition = 0x3000_0000
/** Deeper values are left to the plain decoders, which have limits of their own. */
export const walkDepthMax = 64

/** The most characters that a number and its punctuation take in the decoded text. */
export const memberChars = 40
/** The most characters that one level of indentation adds. */
export const indentChars = 4

/** In a varint, this bit is set in every byte but the last. The other seven bits hold the value, lowest first. */
const continuationBit = 0x80
const varintBytesMax = 10

const scratch = new DataView(new ArrayBuffer(8))

/** Whether a string has a control character. JSON shows those as escapes such as `\n`, whose letters may complete a needle. */
export function hasControls(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to; at += 1) if ((bytes[at] as number) < 0x20) return true
  return false
}

/** Returns the position after a varint, or `giveUpPosition`. */
export function afterVarint(bytes: Uint8Array, from: number, to: number): number {
  const end = Math.min(to, from + varintBytesMax)
  for (let at = from; at < end; at += 1) if ((bytes[at] as number) < continuationBit) return at + 1
  return giveUpPosition
}

/** Little-endian. */
export function readDouble(bytes: Uint8Array, from: number): number {
  scratch.setInt32(0, readInt32(bytes, from), true)
  scratch.setInt32(4, readInt32(bytes, from + 4), true)
  return scratch.getFloat64(0, true)
}

const readInt32 = (bytes: Uint8Array, at: number): number =>
  (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)

/** The state of one pass over a key or value. It is reused for every record. */
export class FieldScan {
  bytes: Uint8Array = new Uint8Array(0)
  /** The start and end of the key or value in `bytes`. */
  from = 0
  to = 0
  /** The position after the number that was read last. */
  at = 0
  /** The values at each path. */
  readonly values: JsonToken[][] = []
  readonly needles = new Needles()
  /** The needles that the decoded text may contain, although the bytes don't. */
  foundNeedles = 0
  /**
   * How much decoded text and how many elements the value may still have before the walk gives up. Both are far below the limits
   * of the plain decoders, so that a walk never accepts a value that they would reject as too large.
   */
  charsLeft = 0
  elementsLeft = 0
  #buffer: Buffer | undefined
  #view: DataView | undefined
  readonly #strings = new RecentTokens((from, to) => JSON.stringify(this.readText(from, to)))
  readonly #jsonTokens = new RecentTokens((from, to) => this.readText(from, to))

  begin(bytes: Uint8Array, from: number, to: number): void {
    if (bytes !== this.bytes) {
      this.#buffer = undefined
      this.#view = undefined
      this.bytes = bytes
    }
    this.from = from
    this.to = to
    this.foundNeedles = 0
    this.charsLeft = Math.min(500_000 + 500 * (to - from), 32_000_000)
    this.elementsLeft = to - from
    // Empties the lists with `pop`, because setting their length to 0 would free their memory.
    for (let pathIndex = 0; pathIndex < this.values.length; pathIndex += 1) {
      const values = this.values[pathIndex] as JsonToken[]
      while (values.length > 0) values.pop()
    }
  }

  get buffer(): Buffer {
    const { bytes } = this
    this.#buffer ??= Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    return this.#buffer
  }

  get view(): DataView {
    const { bytes } = this
    this.#view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    return this.#view
  }

  /** Records the value that was found at a node of the path tree, and the values of the paths that continue inside it. */
  emit(path: PathTree, token: JsonToken): void {
    if (typeof token === 'string' && path.children.size > 0) return this.#collect(path, token)
    // `ends` has the indexes of the paths that end at this node.
    const { ends } = path
    for (let at = 0; at < ends.length; at += 1) (this.values[ends[at] as number] as JsonToken[]).push(token)
  }

  #collect(path: PathTree, json: string): void {
    // A double backslash may be an escape in JSON that is embedded in a string. Such escapes can spell any needle.
    if (json.includes('\\\\')) this.foundNeedles = this.needles.all
    collectExactValues(json, path, this.values)
  }

  /** Looks for some of the needles in a part of the decoded text. */
  search(token: JsonToken, needles: number): void {
    this.foundNeedles |= this.needles.findIn(String(token), needles)
  }

  /** Looks for needles in the escaped form of a string. A string without control characters needs no check: its bytes are its text. */
  searchEscapes(from: number, to: number, needles: number): void {
    if (hasControls(this.bytes, from, to)) this.search(JSON.stringify(this.readText(from, to)), needles)
  }

  readText(from: number, to: number): string {
    return this.buffer.toString('utf8', from, to)
  }

  /** Returns UTF-8 as a JSON string. */
  readString(from: number, to: number): string {
    return this.#strings.read(this.bytes, from, to)
  }

  readJson(from: number, to: number): string {
    return this.#jsonTokens.read(this.bytes, from, to)
  }

  /** Reads a varint of up to four bytes, and sets `at`. Returns `giveUpPosition` for a longer one. */
  readShortVarint(from: number): number {
    // Most varints have one byte. The longer ones have their own method, so that V8 can inline this one.
    const first = from < this.to ? (this.bytes[from] as number) : continuationBit
    if (first >= continuationBit) return this.#readLongerVarint(from)
    this.at = from + 1
    return first
  }

  #readLongerVarint(from: number): number {
    const { bytes, to } = this
    let value = 0
    for (let at = from, shift = 0; at < to && shift < 28; at += 1, shift += 7) {
      const byte = bytes[at] as number
      value |= (byte & 0x7f) << shift
      if (byte >= continuationBit) continue
      this.at = at + 1
      return value
    }
    this.at = giveUpPosition
    return giveUpPosition
  }

  /** Reads a varint of up to seven bytes, which a double holds exactly. */
  readVarint(from: number, to: number): number {
    let value = 0
    for (let at = to - 1; at >= from; at -= 1) value = value * 128 + ((this.bytes[at] as number) & 0x7f)
    return value
  }

  skipVarint(from: number): number {
    return afterVarint(this.bytes, from, this.to)
  }
}

const slotCount = 1_024
const slotBytes = 32

/**
 * A hash table that caches the strings made from short byte ranges, with one string per slot. Most fields have few distinct
 * values, and finding one here is faster than building and hashing its string again.
 */
class RecentTokens {
  readonly #create: (from: number, to: number) => string
  /** Each slot has one byte for the length, followed by the bytes. The initial length is too large to match anything. */
  readonly #keys = new Uint8Array(slotCount * slotBytes).fill(slotBytes)
  readonly #tokens = Array<string>(slotCount).fill('')

  constructor(create: (from: number, to: number) => string) {
    this.#create = create
  }

  read(bytes: Uint8Array, from: number, to: number): string {
    const length = to - from
    if (length >= slotBytes) return this.#create(from, to)
    let slot = 0
    for (let at = from; at < to; at += 1) slot = (slot * 31 + (bytes[at] as number)) & (slotCount - 1)
    const keys = this.#keys
    const keyAt = slot * slotBytes + 1
    let matchedBytes = 0
    while (matchedBytes < length && keys[keyAt + matchedBytes] === bytes[from + matchedBytes]) matchedBytes += 1
    if (matchedBytes === length && keys[keyAt - 1] === length) return this.#tokens[slot] as string
    // On a miss, the new value replaces the slot's old one.
    keys[keyAt - 1] = length
    for (; matchedBytes < length; matchedBytes += 1) keys[keyAt + matchedBytes] = bytes[from + matchedBytes] as number
    const token = this.#create(from, to)
    this.#tokens[slot] = token
    return token
  }
}

/** Remembers what has been compiled for a type at a node of the paths, so that recursive types end and shared ones compile once. */
export class CompiledTypes<Type, Compiled> {
  readonly #byPath = new Map<PathTree | undefined, Map<Type, Compiled>>()

  get(type: Type, path: PathTree | undefined): Compiled | undefined {
    return this.#byPath.get(path)?.get(type)
  }

  set(type: Type, path: PathTree | undefined, compiled: Compiled): void {
    const byType = this.#byPath.get(path) ?? new Map<Type, Compiled>()
    byType.set(type, compiled)
    this.#byPath.set(path, byType)
  }
}
