// Decodes CBOR (RFC 8949) to JSON. The first byte of an item has its major type in the upper three bits, and "additional information"
// in the lower five. For example, 18 64 is the major type 0 (unsigned) with the information 24 (one byte follows): the number 100.
import { decodeBudget, DecodeError } from '../decoder.ts'
import { shortestFloat32, bytesJson, memberNameJson, numberText } from '../value-text.ts'
import { ByteReader } from '../byte-reader.ts'
import { formatTagged, tags } from './cbor-tags.ts'
import { decodeFloat16 } from './float16.ts'
import { recordSpans, type SpanRecorder } from '../spans/span-tree.ts'
import { structuredDecoder } from '../structured.ts'

const majorTypes = { unsigned: 0, negative: 1, bytes: 2, text: 3, array: 4, map: 5, tag: 6, simpleOrFloat: 7 } as const

/** Additional information below 24 is the item's value or length itself. These values say how it is encoded instead. */
const lengthInfo = { oneByte: 24, twoBytes: 25, fourBytes: 26, eightBytes: 27, indefinite: 31 } as const
/** The additional information of the major type `simpleOrFloat`. */
const simpleInfo = { false: 20, true: 21, null: 22, undefined: 23, float16: 25, float32: 26, float64: 27 } as const

const readMajorType = (firstByte: number): number => firstByte >> 5
const readInfo = (firstByte: number): number => firstByte & 0x1f

function isFloat(firstByte: number): boolean {
  const info = readInfo(firstByte)
  return readMajorType(firstByte) === majorTypes.simpleOrFloat && info >= simpleInfo.float16 && info <= simpleInfo.float64
}

const depthMax = 500
/** Ends a string, array or map of indefinite length. */
const breakByte = 0xff

export const cbor = structuredDecoder({
  name: 'cbor',
  recognise(bytes) {
    const isSelfDescribed = startsWithSelfDescribedTag(bytes)
    // Many short values happen to be valid CBOR, so without that tag only maps are detected.
    if (!isSelfDescribed && !mayBeNonEmptyMap(bytes)) return undefined
    const { text, rootKeyCount } = readCbor(bytes)
    if (isSelfDescribed) return { reason: 'CBOR (has the tag 55799)', text }
    return rootKeyCount === undefined ? undefined : { reason: `CBOR map with ${rootKeyCount} fields`, text }
  },
  read: bytes => readCbor(bytes).text,
  spans: bytes => recordSpans(bytes, readCbor),
})

/** The tag 55799 only says that CBOR follows. */
const startsWithSelfDescribedTag = (bytes: Uint8Array): boolean => bytes[0] === 0xd9 && bytes[1] === 0xd9 && bytes[2] === 0xf7

/** The smallest such map has three bytes: its own first byte, a key and a value. */
function mayBeNonEmptyMap(bytes: Uint8Array): boolean {
  const firstByte = bytes[0] as number
  return bytes.length >= 3 && readMajorType(firstByte) === majorTypes.map && readInfo(firstByte) !== 0
}

interface DecodedCbor {
  /** Compact JSON. */
  readonly text: string
  /** For format detection: the number of keys, if the value is a map whose keys are all strings or numbers. Otherwise undefined. */
  readonly rootKeyCount: number | undefined
}

/** Converts CBOR directly to JSON, without allocating memory on the basis of untrusted lengths. Throws DecodeError. */
function readCbor(bytes: Uint8Array, spans?: SpanRecorder): DecodedCbor {
  const reader = new CborReader(bytes, spans)
  const rootDepth = 0
  const text = reader.readItem(rootDepth)
  if (!reader.isAtEnd()) throw new DecodeError(`${bytes.length - reader.at} bytes follow the value`)
  return { text, rootKeyCount: reader.rootKeyCount }
}

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })
const isStringOrNumber = (json: string): boolean => /^["\d-]/.test(json)
const createChunkError = (): DecodeError => new DecodeError('part of a string has the wrong type')

/** The number of bytes of a string, elements of an array, or entries of a map. */
type Length = number | bigint | 'indefinite'

/**
 * Reads items as JSON. `this.at` is the read position, which these inherited methods advance by `n` bytes: `uint(n)` returns an integer,
 * `part(n)` the bytes, `text(n)` a string, and `take(n)` the position at which the bytes begin.
 */
class CborReader extends ByteReader {
  /** Set once the outermost item has been read, if it is a map whose keys are all strings or numbers. */
  rootKeyCount: number | undefined
  /** Its `claim` throws if arrays and maps declare more elements than the bytes can hold. */
  readonly #elementBudget = decodeBudget(this.bytes.length)
  /**
   * A span is the range of bytes that belongs to one value of the JSON, so that the UI can highlight it. `begin` and `end` record the
   * span of an item. `element` and `member` then attach that span to the enclosing array or map.
   */
  readonly #spans: SpanRecorder | undefined

  constructor(bytes: Uint8Array, spans: SpanRecorder | undefined) {
    super(bytes)
    this.#spans = spans
  }

  readItem(depth: number): string {
    this.#spans?.begin(this.at)
    const text = this.#readByMajorType(depth)
    this.#spans?.end(this.at)
    return text
  }

  #readByMajorType(depth: number): string {
    if (depth > depthMax) throw new DecodeError('nested too deeply')
    const firstByte = this.uint(1)
    switch (readMajorType(firstByte)) {
      case majorTypes.unsigned:
        return String(this.#readArgument(firstByte))
      case majorTypes.negative: {
        // The argument n stands for the number -1 - n.
        const argument = this.#readArgument(firstByte)
        return String(typeof argument === 'number' ? -1 - argument : -1n - argument)
      }
      case majorTypes.bytes:
        return bytesJson(this.#readStringBytes(majorTypes.bytes, this.#readLength(firstByte)))
      case majorTypes.text:
        return JSON.stringify(this.#readText(this.#readLength(firstByte)))
      case majorTypes.array:
        return this.#readArray(this.#readLength(firstByte), depth)
      case majorTypes.map:
        return this.#readMap(this.#readLength(firstByte), depth)
      case majorTypes.tag:
        return this.#readTagged(this.#readArgument(firstByte), depth)
      default:
        return this.#readSimpleOrFloat(firstByte)
    }
  }

  /** Reads what the RFC calls an item's argument: its value, length or tag number, from the first byte or from the bytes that follow. */
  #readArgument(firstByte: number): number | bigint {
    const info = readInfo(firstByte)
    if (info < lengthInfo.oneByte) return info
    if (info === lengthInfo.oneByte) return this.uint(1)
    if (info === lengthInfo.twoBytes) return this.uint(2)
    if (info === lengthInfo.fourBytes) return this.uint(4)
    if (info === lengthInfo.eightBytes) return this.#readUint64()
    throw new DecodeError(
      firstByte === breakByte ? 'an unexpected break byte' : `no value can begin with the byte ${firstByte.toString(16)}`,
    )
  }

  /** Only strings, arrays and maps may have an indefinite length. For other types, `#readArgument` rejects that information. */
  #readLength(firstByte: number): Length {
    const majorType = readMajorType(firstByte)
    const isStringOrCollection = majorType >= majorTypes.bytes && majorType <= majorTypes.map
    return isStringOrCollection && readInfo(firstByte) === lengthInfo.indefinite ? 'indefinite' : this.#readArgument(firstByte)
  }

  /** Returns a bigint only if a number would lose digits. */
  #readUint64(): number | bigint {
    const value = this.view.getBigUint64(this.take(8))
    return value <= Number.MAX_SAFE_INTEGER ? Number(value) : value
  }

  #readText(length: Length): string {
    return typeof length === 'number' ? this.text(length) : utf8.decode(this.#readStringBytes(majorTypes.text, length))
  }

  /** A string of indefinite length consists of chunks, which have the same major type and a definite length. */
  #readStringBytes(majorType: number, length: Length): Uint8Array {
    if (length !== 'indefinite') return this.part(Number(length))
    const chunks: Uint8Array[] = []
    while (!this.#consumeBreak()) chunks.push(this.#readChunk(majorType))
    return Buffer.concat(chunks)
  }

  #readChunk(expectedMajorType: number): Uint8Array {
    const firstByte = this.uint(1)
    // A float is rejected first, because `#readLength` would mistake its bytes for a length.
    if (isFloat(firstByte)) throw createChunkError()
    const length = this.#readLength(firstByte)
    if (readMajorType(firstByte) !== expectedMajorType || length === 'indefinite') throw createChunkError()
    return this.part(Number(length))
  }

  /** Skips the break byte if it comes next, and returns whether it did. */
  #consumeBreak(): boolean {
    if (this.bytes[this.at] !== breakByte) return false
    this.at += 1
    return true
  }

  /** Returns false if the array or map ends after `readCount` elements. If a break byte ends it, that byte is consumed. */
  #advanceToNextElement(length: Length, readCount: number): boolean {
    return length === 'indefinite' ? !this.#consumeBreak() : readCount < length
  }

  #readArray(length: Length, depth: number): string {
    if (length !== 'indefinite') this.#elementBudget.claim(length)
    let text = '['
    for (let index = 0; this.#advanceToNextElement(length, index); index += 1) {
      text += index === 0 ? this.readItem(depth + 1) : `,${this.readItem(depth + 1)}`
      this.#spans?.element()
    }
    return `${text}]`
  }

  #readMap(length: Length, depth: number): string {
    // Each entry has two items.
    if (length !== 'indefinite') this.#elementBudget.claim(typeof length === 'number' ? length * 2 : length * 2n)
    let isRootWithPlainKeys = depth === 0
    let entryCount = 0
    let text = '{'
    for (; this.#advanceToNextElement(length, entryCount); entryCount += 1) {
      const keyStart = this.at
      const keyJson = this.readItem(depth + 1)
      isRootWithPlainKeys &&= isStringOrNumber(keyJson)
      // A key can be any item, but JSON needs a string.
      const nameJson = memberNameJson(keyJson)
      text += `${entryCount === 0 ? '' : ','}${nameJson}:${this.readItem(depth + 1)}`
      this.#spans?.member(JSON.parse(nameJson) as string, keyStart)
    }
    if (isRootWithPlainKeys) this.rootKeyCount = entryCount
    return `${text}}`
  }

  /** A tag gives a meaning to the item that follows it. For example, tag 1 marks a number as a time. */
  #readTagged(tag: number | bigint, depth: number): string {
    const contentJson = this.readItem(depth + 1)
    this.#adjustSpansToTag(tag)
    return formatTagged(tag, contentJson)
  }

  /** The spans must have the same structure as the JSON that `formatTagged` returns. */
  #adjustSpansToTag(tag: number | bigint): void {
    switch (tag) {
      case tags.dateText:
      case tags.epochTime:
      case tags.bignum:
      case tags.negativeBignum:
      case tags.selfDescribed:
        // The JSON shows only the content, without the tag.
        return this.#spans?.unwrap()
      case tags.decimal:
      case tags.bigfloat:
        // The exponent and the mantissa become one number, which has the span of the whole item.
        return
      default:
        // The JSON is `{"$tag": …, "value": …}`.
        return this.#spans?.member('value')
    }
  }

  #readSimpleOrFloat(firstByte: number): string {
    switch (readInfo(firstByte)) {
      case simpleInfo.false:
        return 'false'
      case simpleInfo.true:
        return 'true'
      case simpleInfo.null:
      case simpleInfo.undefined:
        return 'null'
      case simpleInfo.float16:
        return numberText(decodeFloat16(this.uint(2)))
      case simpleInfo.float32:
        return numberText(shortestFloat32(this.view.getFloat32(this.take(4))))
      case simpleInfo.float64:
        return numberText(this.view.getFloat64(this.take(8)))
      default:
        return `{"$simple":${this.#readArgument(firstByte)}}`
    }
  }
}
