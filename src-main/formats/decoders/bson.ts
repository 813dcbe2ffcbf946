import { dashedUuid, hexOf } from '../../base/hex.ts'
import { DecodeError } from './decoder.ts'
import { decimalText, formatInstant, bytesJson, numberText } from './value-text.ts'
import { ByteReader } from './byte-reader.ts'
import { recordSpans, type SpanRecorder } from './spans/span-tree.ts'
import { structuredDecoder } from './structured.ts'

/** MongoDB allows 100 levels. */
const depthMax = 500

export interface ReadBson {
  /** Compact JSON. */
  readonly text: string
  /** The number of fields of the outermost document. */
  readonly fields: number
}

/**
 * Converts a BSON document to JSON. Object ids, dates, decimals and bytes are shown as simple values, as MongoDB's Kafka connector does in its
 * simplified JSON; types without a simple form are shown as in MongoDB's Extended JSON. Throws DecodeError.
 */
function readBson(bytes: Uint8Array, spans?: SpanRecorder): ReadBson {
  const reader = new BsonReader(bytes, spans)
  const read = reader.document(0)
  if (!reader.isAtEnd()) throw new DecodeError(`${bytes.length - reader.at} bytes follow the document`)
  return read
}

class BsonReader extends ByteReader {
  readonly #spans: SpanRecorder | undefined

  constructor(bytes: Uint8Array, spans: SpanRecorder | undefined) {
    super(bytes)
    this.#spans = spans
  }

  /** Arrays are documents whose names are the indexes. */
  document(depth: number, isArray = false): ReadBson {
    if (depth >= depthMax) throw new DecodeError('nested too deeply')
    this.#spans?.begin(this.at)
    const end = this.at + this.#int32()
    let text = ''
    let fields = 0
    for (let type = this.uint(1); type !== 0; type = this.uint(1)) {
      const typeAt = this.at - 1
      const name = this.#zeroTerminated()
      text += `${fields === 0 ? '' : ','}${isArray ? '' : `${JSON.stringify(name)}:`}${this.#value(type, depth)}`
      if (isArray) this.#spans?.element(typeAt)
      else this.#spans?.member(name, typeAt)
      fields += 1
    }
    if (this.at !== end) throw new DecodeError(`a document ends ${Math.abs(this.at - end)} bytes from where it claims to end`)
    this.#spans?.end(this.at)
    return { text: isArray ? `[${text}]` : `{${text}}`, fields }
  }

  #value(type: number, depth: number): string {
    if (type === 0x03 || type === 0x04) return this.document(depth + 1, type === 0x04).text
    this.#spans?.begin(this.at)
    const text = this.#number(type) ?? this.#plain(type) ?? this.#rare(type, depth)
    this.#spans?.end(this.at)
    return text
  }

  #number(type: number): string | undefined {
    switch (type) {
      case 0x01:
        return numberText(this.view.getFloat64(this.take(8), true))
      case 0x10:
        return String(this.#int32())
      case 0x12:
        return String(this.#int64())
      case 0x13:
        return this.#decimal()
      default:
        return undefined
    }
  }

  #plain(type: number): string | undefined {
    switch (type) {
      case 0x02:
      case 0x0e:
        return JSON.stringify(this.#string())
      case 0x05:
        return this.#binary()
      case 0x06:
      case 0x0a:
        return 'null'
      case 0x07:
        return this.#objectId()
      case 0x08:
        return String(this.uint(1) !== 0)
      case 0x09:
        return this.#date()
      default:
        return undefined
    }
  }

  #rare(type: number, depth: number): string {
    switch (type) {
      case 0x0b:
        return JSON.stringify(`/${this.#zeroTerminated()}/${this.#zeroTerminated()}`)
      case 0x0c:
        return `{"$ref":${JSON.stringify(this.#string())},"$id":${this.#objectId()}}`
      case 0x0d:
        return `{"$code":${JSON.stringify(this.#string())}}`
      case 0x0f:
        this.skip(4)
        return `{"$code":${JSON.stringify(this.#string())},"$scope":${this.document(depth + 1).text}}`
      case 0x11: {
        const increment = this.view.getUint32(this.take(4), true)
        return `{"$timestamp":{"t":${this.view.getUint32(this.take(4), true)},"i":${increment}}}`
      }
      case 0x7f:
        return '{"$maxKey":1}'
      case 0xff:
        return '{"$minKey":1}'
      default:
        throw new DecodeError(`unknown type ${type}`)
    }
  }

  #int32(): number {
    return this.view.getInt32(this.take(4), true)
  }

  #int64(): bigint {
    return this.view.getBigInt64(this.take(8), true)
  }

  #zeroTerminated(): string {
    const text = this.text(this.bytes.indexOf(0, this.at) - this.at)
    this.skip(1)
    return text
  }

  /** The length includes the zero at the end. */
  #string(): string {
    const text = this.text(this.#int32() - 1)
    this.skip(1)
    return text
  }

  #objectId(): string {
    return `"${hexOf(this.part(12))}"`
  }

  #binary(): string {
    const size = this.#int32()
    const subtype = this.uint(1)
    const data = this.part(size)
    if (subtype === 4 && size === 16) return `"${dashedUuid(data)}"`
    // The old subtype repeats the length.
    return bytesJson(subtype === 2 && size >= 4 ? data.subarray(4) : data)
  }

  /** Milliseconds since 1970. Dates that JavaScript cannot represent are shown as the number. */
  #date(): string {
    const ms = Number(this.#int64())
    const seconds = Math.floor(ms / 1_000)
    const text = formatInstant(seconds, (ms - seconds * 1_000) * 1_000_000)
    return text === undefined ? String(ms) : JSON.stringify(text)
  }

  #decimal(): string {
    const low = this.view.getBigUint64(this.take(8), true)
    return decimal128Text(this.view.getBigUint64(this.take(8), true), low)
  }
}

const digitsMax = 10n ** 34n

/** IEEE 754 decimal128 in its binary integer form: a sign, an exponent of 14 bits, and a coefficient of up to 34 digits. */
function decimal128Text(high: bigint, low: bigint): string {
  const sign = high >> 63n === 1n ? '-' : ''
  const special = (high >> 58n) & 0x1fn
  if (special === 0x1fn) return '"NaN"'
  if (special === 0x1en) return `"${sign}Infinity"`
  // With the alternative exponent encoding, the coefficient is always too large, and is treated as 0.
  const isLarge = special >= 0x18n
  const exponent = Number((high >> (isLarge ? 47n : 49n)) & 0x3fffn) - 6176
  const coefficient = isLarge ? digitsMax : ((high & 0x1ffffffffffffn) << 64n) | low
  return `${sign}${decimalText(coefficient < digitsMax ? coefficient : 0n, exponent)}`
}

/** The length of a document without fields. */
const emptyBytes = 5

export const bson = structuredDecoder({
  name: 'bson',
  recognise(bytes) {
    if (bytes.length <= emptyBytes) return undefined
    // A document begins with its own length, which other formats hardly ever match.
    if (new DataView(bytes.buffer, bytes.byteOffset).getInt32(0, true) !== bytes.length) return undefined
    const { text, fields } = readBson(bytes)
    return { reason: `BSON document with ${fields} fields`, text }
  },
  read: bytes => readBson(bytes).text,
  spans: bytes => recordSpans(bytes, readBson),
})
