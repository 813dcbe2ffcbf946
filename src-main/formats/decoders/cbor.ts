// Decodes CBOR (RFC 8949) to JSON. The first byte of an item has its major type in the upper three bits, and "additional information"
// in the lower five. That gives the item's `count`: its value, length or tag number. `spans` records which bytes belong to which item.
import { decodeBudget, DecodeError } from './decoder.ts'
import { shortestFloat32, bytesJson, memberNameJson, numberText, formatInstant } from './value-text.ts'
import { ByteReader } from './byte-reader.ts'
import { recordSpans, type SpanRecorder } from './spans/span-tree.ts'
import { structuredDecoder } from './structured.ts'

const majorTypes = { unsigned: 0, negative: 1, bytes: 2, text: 3, array: 4, map: 5, tag: 6, simpleOrFloat: 7 } as const
const tags = { dateText: 0, epochTime: 1, bignum: 2, negativeBignum: 3, decimal: 4, bigfloat: 5, selfDescribed: 55_799 } as const

/** Larger integers are shown as bytes, because converting them to decimal is slow. */
const bignumBytesMax = 8_192
/** Limits exponents of two, since a few bytes can stand for a number with a billion digits. */
const exponentMax = 256
/** The content of a number or time tag is never longer than this. */
const contentCharsMax = bignumBytesMax * 3

/**
 * Applies a tag to its content, both as JSON. Tags for numbers and times change how the content is shown; all others are shown next to it.
 */
function taggedText(tag: number | bigint, content: string): string {
  if (tag === tags.dateText || tag === tags.selfDescribed) return content
  const readable = content.length > contentCharsMax ? undefined : formatNumberOrTime(tag, content)
  return readable ?? `{"$tag":${tag},"value":${content}}`
}

function formatNumberOrTime(tag: number | bigint, content: string): string | undefined {
  if (tag === tags.epochTime) return epochTime(content)
  if (tag === tags.bignum || tag === tags.negativeBignum) return bignum(tag, content)
  return tag === tags.decimal || tag === tags.bigfloat ? fraction(tag, content) : undefined
}

/** Seconds since 1970, which may have a fraction. */
function epochTime(content: string): string | undefined {
  const match = /^(-?)(\d{1,15})(?:\.(\d{1,9})\d*)?$/.exec(content)
  if (match === null) return undefined
  const [, sign, whole = '', fraction = ''] = match
  const nanos = Number(fraction.padEnd(9, '0'))
  // Nanoseconds are never negative, so -1.25 s becomes -2 s plus 0.75 s.
  const borrowsSecond = sign === '-' && nanos > 0
  const seconds = (sign === '-' ? -1 : 1) * Number(whole) - (borrowsSecond ? 1 : 0)
  const text = formatInstant(seconds, borrowsSecond ? 1_000_000_000 - nanos : nanos)
  return text === undefined ? undefined : JSON.stringify(text)
}

function bignum(tag: typeof tags.bignum | typeof tags.negativeBignum, content: string): string | undefined {
  const digits = /^"0x([0-9a-f]*)"$/.exec(content)?.[1]
  if (digits === undefined || digits.length > bignumBytesMax * 2) return undefined
  const size = BigInt(`0x${digits === '' ? '0' : digits}`)
  return String(tag === tags.bignum ? size : -1n - size)
}

/** An exponent of ten or two, and a mantissa. */
function fraction(tag: typeof tags.decimal | typeof tags.bigfloat, content: string): string | undefined {
  const match = /^\[(-?\d{1,15}),(-?\d+)\]$/.exec(content)
  if (match === null) return undefined
  const exponent = Number(match[1])
  const mantissa = BigInt(match[2] ?? 0)
  if (tag === tags.decimal) return decimalText(mantissa, exponent)
  if (Math.abs(exponent) > exponentMax) return undefined
  // 2^-n is 5^n / 10^n.
  return exponent >= 0 ? String(mantissa << BigInt(exponent)) : decimalText(mantissa * 5n ** BigInt(-exponent), exponent)
}

/** Writes all digits, including zeros at the end. Uses an exponent if there would be many additional zeros. */
export function decimalText(mantissa: bigint, exponent: number): string {
  if (exponent === 0) return String(mantissa)
  const digits = String(mantissa < 0n ? -mantissa : mantissa)
  if (exponent > 0 || -exponent > digits.length + 6) return `${mantissa}e${exponent}`
  const padded = digits.padStart(1 - exponent, '0')
  return `${mantissa < 0n ? '-' : ''}${padded.slice(0, exponent)}.${padded.slice(exponent)}`
}

const depthMax = 500
const breakByte = 0xff

interface ReadCbor {
  /** Compact JSON. */
  readonly text: string
  /** The number of keys of the outermost map, if all of them are strings or integers. */
  readonly fields: number | undefined
}

/** Converts CBOR directly to JSON, without allocating memory on the basis of untrusted lengths. Throws DecodeError. */
function readCbor(bytes: Uint8Array, spans?: SpanRecorder): ReadCbor {
  const reader = new CborReader(bytes, spans)
  const text = reader.value(0)
  if (!reader.isAtEnd()) throw new DecodeError(`${bytes.length - reader.at} bytes follow the value`)
  return { text, fields: reader.fields }
}

/** Undefined for indefinite length, which ends with a break. */
type Count = number | bigint | undefined

class CborReader extends ByteReader {
  fields: number | undefined
  readonly #budget = decodeBudget(this.bytes.length)
  readonly #spans: SpanRecorder | undefined

  constructor(bytes: Uint8Array, spans: SpanRecorder | undefined) {
    super(bytes)
    this.#spans = spans
  }

  value(depth: number): string {
    this.#spans?.begin(this.at)
    const text = this.#json(depth)
    this.#spans?.end(this.at)
    return text
  }

  #json(depth: number): string {
    if (depth > depthMax) throw new DecodeError('nested too deeply')
    const first = this.uint(1)
    const major = first >> 5
    const count = this.#count(first)
    switch (major) {
      case majorTypes.unsigned:
        return String(count)
      case majorTypes.negative:
        return typeof count === 'number' ? String(-1 - count) : String(-1n - (count ?? 0n))
      case majorTypes.bytes:
        return bytesJson(this.#string(major, count))
      case majorTypes.text:
        return JSON.stringify(typeof count === 'number' ? this.text(count) : utf8.decode(this.#string(major, count)))
      case majorTypes.array:
        return this.#array(count, depth)
      case majorTypes.map:
        return this.#map(count, depth)
      case majorTypes.tag:
        return this.#tagged(count ?? 0, depth)
      default:
        return this.#simple(first & 0x1f, Number(count))
    }
  }

  /** Reads the length or value in the first byte, or in the bytes that follow it. The bytes of a float are not read. */
  #count(first: number): Count {
    const major = first >> 5
    const info = first & 0x1f
    // Below 24, the information is the count itself. 24 to 27 announce 1, 2, 4 or 8 further bytes, and 31 an indefinite length.
    if (info < 24) return info
    const isFloat = major === majorTypes.simpleOrFloat && info > 24 && info < 28
    if (isFloat) return 0
    if (info < 27) return this.uint((1 << (info - 24)) as 1 | 2 | 4)
    if (info === 27) return this.#uint64()
    if (info === 31 && major >= majorTypes.bytes && major <= majorTypes.map) return undefined
    throw new DecodeError(
      first === breakByte ? 'an unexpected break byte' : `no value can begin with the byte ${first.toString(16)}`,
    )
  }

  #uint64(): number | bigint {
    const count = this.view.getBigUint64(this.take(8))
    return count <= Number.MAX_SAFE_INTEGER ? Number(count) : count
  }

  /** Reads a string in one piece, or in several pieces that end with a break. */
  #string(major: number, count: Count): Uint8Array {
    if (count !== undefined) return this.part(Number(count))
    const pieces: Uint8Array[] = []
    while (!this.#consumeBreak()) {
      const first = this.uint(1)
      const size = this.#count(first)
      if (first >> 5 !== major || size === undefined) throw new DecodeError('part of a string has the wrong type')
      pieces.push(this.part(Number(size)))
    }
    return Buffer.concat(pieces)
  }

  #consumeBreak(): boolean {
    if (this.bytes[this.at] !== breakByte) return false
    this.at += 1
    return true
  }

  #array(count: Count, depth: number): string {
    this.#budget.claim(count ?? 0)
    let text = '['
    for (let index = 0; count === undefined ? !this.#consumeBreak() : index < count; index += 1) {
      text += index === 0 ? this.value(depth + 1) : `,${this.value(depth + 1)}`
      this.#spans?.element()
    }
    return `${text}]`
  }

  #map(count: Count, depth: number): string {
    this.#budget.claim(typeof count === 'number' ? count * 2 : (count ?? 0n) * 2n)
    // Only the outermost map is counted, and only while all its keys are strings or numbers.
    let countsFields = depth === 0
    let index = 0
    let text = '{'
    for (; count === undefined ? !this.#consumeBreak() : index < count; index += 1) {
      const keyFrom = this.at
      const key = this.value(depth + 1)
      if (countsFields) countsFields = /^["\d-]/.test(key)
      text += `${index === 0 ? '' : ','}${memberNameJson(key)}:${this.value(depth + 1)}`
      this.#spans?.member(JSON.parse(memberNameJson(key)) as string, keyFrom)
    }
    if (countsFields) this.fields = index
    return `${text}}`
  }

  #tagged(tag: number | bigint, depth: number): string {
    const content = this.value(depth + 1)
    // Follows `taggedText`: tags 0 to 3 only change the form of their content, and the two parts of a fraction become one number.
    if (tag <= tags.negativeBignum || tag === tags.selfDescribed) this.#spans?.unwrap()
    else if (tag > tags.bigfloat) this.#spans?.member('value')
    return taggedText(tag, content)
  }

  /** Reads false (20), true (21), null (22), undefined (23), or a float of 16, 32 or 64 bits (25 to 27). */
  #simple(info: number, count: number): string {
    switch (info) {
      case 20:
        return 'false'
      case 21:
        return 'true'
      case 22:
      case 23:
        return 'null'
      case 25:
        return numberText(float16(this.uint(2)))
      case 26:
        return numberText(shortestFloat32(this.view.getFloat32(this.take(4))))
      case 27:
        return numberText(this.view.getFloat64(this.take(8)))
      default:
        return `{"$simple":${count}}`
    }
  }
}

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/** The shortest decimal number that identifies the 16-bit float with these bits. */
function float16(bits: number): number {
  const exponent = (bits >> 10) & 0x1f
  const mantissa = bits & 0x3ff
  const sign = bits >= 0x8000 ? -1 : 1
  if (exponent === 0x1f) return mantissa === 0 ? sign * Number.POSITIVE_INFINITY : Number.NaN
  const step = 2 ** (Math.max(exponent, 1) - 25)
  const size = (exponent === 0 ? mantissa : mantissa + 1024) * step
  if (Number.isInteger(size)) return sign * size
  // Below a power of two the neighbour is only half a step away.
  return sign * shortestWithin(size, mantissa === 0 ? step / 4 : step / 2)
}

function shortestWithin(size: number, distance: number): number {
  for (let digits = 1; digits <= 5; digits += 1) {
    const short = Number(size.toPrecision(digits))
    if (Math.abs(short - size) < distance) return short
  }
  return size
}

export const cbor = structuredDecoder({
  name: 'cbor',
  recognise(bytes) {
    const first = bytes[0] as number
    const isSelfDescribed = first === 0xd9 && bytes[1] === 0xd9 && bytes[2] === 0xf7
    const isMap = first >= 0xa1 && first <= 0xbf
    if (!isSelfDescribed && (!isMap || bytes.length < 3)) return undefined
    const { text, fields } = readCbor(bytes)
    if (isSelfDescribed) return { reason: 'CBOR (has the tag 55799)', text }
    return fields === undefined ? undefined : { reason: `CBOR map with ${fields} fields`, text }
  },
  read: bytes => readCbor(bytes).text,
  spans: bytes => recordSpans(bytes, readCbor),
})
