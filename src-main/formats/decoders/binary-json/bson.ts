// Decodes BSON, MongoDB's binary format. A document is its length, its fields and a zero byte. Each field is a type byte, a
// zero-terminated name and a value. All numbers are little-endian.
// For example, `{"a":1}` is 0c 00 00 00 (12 bytes), 10 (int32), 61 00 (the name), 01 00 00 00 (the value) and 00.
import { dashedUuid, hexOf } from '../../../base/hex.ts'
import { DecodeError } from '../decoder.ts'
import { decimalText, formatInstant, bytesJson, numberText } from '../value-text.ts'
import { ByteReader } from '../byte-reader.ts'
import { recordSpans, type SpanRecorder } from '../spans/span-tree.ts'
import { structuredDecoder } from '../structured.ts'

/** Guards against a stack overflow. MongoDB itself allows only 100 levels. */
const depthMax = 500

const littleEndian = true
const documentType = 0x03
const arrayType = 0x04

/** The length of a document without fields. */
const emptyDocumentBytes = 5

export const bson = structuredDecoder({
  name: 'bson',
  recognise(bytes) {
    if (bytes.length <= emptyDocumentBytes) return undefined
    // A document begins with its own length, which other formats hardly ever match.
    if (new DataView(bytes.buffer, bytes.byteOffset).getInt32(0, littleEndian) !== bytes.length) return undefined
    const { text, fields } = readBson(bytes)
    return { reason: `BSON document with ${fields} fields`, text }
  },
  read: bytes => readBson(bytes).text,
  spans: bytes => recordSpans(bytes, readBson),
})

export interface ReadBson {
  /** Compact JSON. */
  readonly text: string
  /** The number of fields of the outermost document. */
  readonly fields: number
}

/**
 * Converts a BSON document to JSON. Object ids, dates, decimals and bytes are shown as simple values, as in the simplified JSON of
 * MongoDB's Kafka connector. Types without a simple form are shown as in MongoDB's Extended JSON. Throws DecodeError.
 * `spans`, if given, records the byte range of each field, so that the UI can highlight it.
 */
function readBson(bytes: Uint8Array, spans?: SpanRecorder): ReadBson {
  const reader = new BsonReader(bytes, spans)
  const rootDepth = 0
  const document = reader.document(rootDepth)
  if (!reader.isAtEnd()) throw new DecodeError(`${bytes.length - reader.at} bytes follow the document`)
  return document
}

/**
 * Reads values as JSON. `this.at` is the read position, which these inherited methods advance by `n` bytes: `uint(n)` returns an integer,
 * `part(n)` the bytes, `text(n)` a string, and `take(n)` the position at which the bytes begin.
 */
class BsonReader extends ByteReader {
  /** `begin` and `end` record the byte range of a value. `element` and `member` then attach it to the enclosing array or document. */
  readonly #spans: SpanRecorder | undefined

  constructor(bytes: Uint8Array, spans: SpanRecorder | undefined) {
    super(bytes)
    this.#spans = spans
  }

  /** Also reads arrays, which BSON encodes as documents whose field names are the indexes. */
  document(depth: number, isArray = false): ReadBson {
    if (depth >= depthMax) throw new DecodeError('nested too deeply')
    this.#spans?.begin(this.at)
    const end = this.at + this.#readInt32()
    let text = ''
    let fields = 0
    for (let type = this.uint(1); type !== 0; type = this.uint(1)) {
      const typeAt = this.at - 1
      const name = this.#readCString()
      const separator = fields === 0 ? '' : ','
      const key = isArray ? '' : `${JSON.stringify(name)}:`
      text += `${separator}${key}${this.#readValue(type, depth)}`
      if (isArray) this.#spans?.element(typeAt)
      else this.#spans?.member(name, typeAt)
      fields += 1
    }
    if (this.at !== end) throw new DecodeError(`a document ends ${Math.abs(this.at - end)} bytes from where it claims to end`)
    this.#spans?.end(this.at)
    return { text: isArray ? `[${text}]` : `{${text}}`, fields }
  }

  #readValue(type: number, depth: number): string {
    if (type === documentType || type === arrayType) return this.document(depth + 1, type === arrayType).text
    this.#spans?.begin(this.at)
    // The first two methods return undefined, and read nothing, if the type is not one of theirs.
    const text = this.#readNumberType(type) ?? this.#readCommonType(type) ?? this.#readRareType(type, depth)
    this.#spans?.end(this.at)
    return text
  }

  #readNumberType(type: number): string | undefined {
    switch (type) {
      case 0x01: // double
        return numberText(this.view.getFloat64(this.take(8), littleEndian))
      case 0x10:
        return String(this.#readInt32())
      case 0x12:
        return String(this.#readInt64())
      case 0x13:
        return this.#readDecimal()
      default:
        return undefined
    }
  }

  #readCommonType(type: number): string | undefined {
    switch (type) {
      case 0x02: // string
      case 0x0e: // symbol
        return JSON.stringify(this.#readString())
      case 0x05:
        return this.#readBinary()
      case 0x06: // undefined
      case 0x0a: // null
        return 'null'
      case 0x07:
        return this.#readObjectId()
      case 0x08: // boolean
        return String(this.uint(1) !== 0)
      case 0x09:
        return this.#readDate()
      default:
        return undefined
    }
  }

  #readRareType(type: number, depth: number): string {
    switch (type) {
      case 0x0b: // regular expression, with its flags
        return JSON.stringify(`/${this.#readCString()}/${this.#readCString()}`)
      case 0x0c: // DBPointer
        return `{"$ref":${JSON.stringify(this.#readString())},"$id":${this.#readObjectId()}}`
      case 0x0d: // JavaScript code
        return `{"$code":${JSON.stringify(this.#readString())}}`
      case 0x0f: // JavaScript code with a scope, after their total length
        this.skip(4)
        return `{"$code":${JSON.stringify(this.#readString())},"$scope":${this.document(depth + 1).text}}`
      case 0x11: {
        // MongoDB's internal timestamp: a counter, followed by the seconds since 1970.
        const increment = this.view.getUint32(this.take(4), littleEndian)
        const seconds = this.view.getUint32(this.take(4), littleEndian)
        return `{"$timestamp":{"t":${seconds},"i":${increment}}}`
      }
      case 0x7f:
        return '{"$maxKey":1}'
      case 0xff:
        return '{"$minKey":1}'
      default:
        throw new DecodeError(`unknown type ${type}`)
    }
  }

  #readInt32(): number {
    return this.view.getInt32(this.take(4), littleEndian)
  }

  #readInt64(): bigint {
    return this.view.getBigInt64(this.take(8), littleEndian)
  }

  /** Reads text up to a zero byte, and skips that byte. */
  #readCString(): string {
    const text = this.text(this.bytes.indexOf(0, this.at) - this.at)
    this.skip(1)
    return text
  }

  /** Reads text that has both a length prefix and a terminating zero. The length includes that zero. */
  #readString(): string {
    const text = this.text(this.#readInt32() - 1)
    this.skip(1)
    return text
  }

  #readObjectId(): string {
    return `"${hexOf(this.part(12))}"`
  }

  #readBinary(): string {
    const size = this.#readInt32()
    const subtype = this.uint(1)
    const data = this.part(size)
    const isUuid = subtype === 4 && size === 16
    if (isUuid) return `"${dashedUuid(data)}"`
    // The deprecated subtype 2 repeats the length in its first four bytes.
    return bytesJson(subtype === 2 && size >= 4 ? data.subarray(4) : data)
  }

  /** Milliseconds since 1970. A date that cannot be formatted, because it is out of range, is shown as that number. */
  #readDate(): string {
    const ms = Number(this.#readInt64())
    const seconds = Math.floor(ms / 1_000)
    const nanos = (ms - seconds * 1_000) * 1_000_000
    const text = formatInstant(seconds, nanos)
    return text === undefined ? String(ms) : JSON.stringify(text)
  }

  #readDecimal(): string {
    const low = this.view.getBigUint64(this.take(8), littleEndian)
    const high = this.view.getBigUint64(this.take(8), littleEndian)
    return formatDecimal128(high, low)
  }
}

/** A coefficient with more than 34 digits is invalid, and is treated as 0. */
const coefficientLimit = 10n ** 34n
const exponentBias = 6176
const exponentMask = 0x3fffn
/** The lowest 49 bits of the high half belong to the coefficient. */
const highCoefficientMask = (1n << 49n) - 1n

/**
 * Formats an IEEE 754 decimal128, given as two halves of 64 bits. From the top, it has a sign bit, an exponent of 14 bits and a coefficient
 * of 113 bits. Its value is the coefficient times ten to the power of the exponent.
 */
function formatDecimal128(high: bigint, low: bigint): string {
  const sign = high >> 63n === 1n ? '-' : ''
  // Certain patterns of the five bits after the sign mark special cases.
  const bitsAfterSign = (high >> 58n) & 0b11111n
  if (bitsAfterSign === 0b11111n) return '"NaN"'
  if (bitsAfterSign === 0b11110n) return `"${sign}Infinity"`
  // If those bits start with 11, the exponent begins two bits later, and the coefficient is always too large to be valid.
  const isShifted = bitsAfterSign >= 0b11000n
  const exponent = Number((high >> (isShifted ? 47n : 49n)) & exponentMask) - exponentBias
  const coefficient = ((high & highCoefficientMask) << 64n) | low
  const isValid = !isShifted && coefficient < coefficientLimit
  return `${sign}${decimalText(isValid ? coefficient : 0n, exponent)}`
}
