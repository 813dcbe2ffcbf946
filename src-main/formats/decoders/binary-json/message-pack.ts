// Decodes MessagePack to JSON. The first byte of each value, its *format byte*, gives the type. For small values, that byte also holds
// the number or the length: `92 01 a1 78` is an array of two elements (92), the integer 1 (01), and a string of one byte (a1), "x".
import { decodeBudget, DecodeError } from '../decoder.ts'
import { shortestFloat32, bytesJson, memberNameJson, numberText, formatInstant } from '../value-text.ts'
import { ByteReader } from '../byte-reader.ts'
import { recordSpans, type SpanRecorder } from '../spans/span-tree.ts'
import { structuredDecoder } from '../structured.ts'

/** Deeper than real data, and far from a stack overflow. */
const depthMax = 500
const timestampExtensionType = -1
/** The formats bin, ext and str each have three consecutive format bytes, which are followed by a length of this many bytes. */
const lengthFieldBytes = [1, 2, 4] as const

interface DecodedValue {
  /** Compact JSON. */
  readonly text: string
  /** The keys of the outermost map; undefined when the value is not a map. */
  readonly names: readonly string[] | undefined
}

/**
 * Converts MessagePack directly to JSON, without allocating memory on the basis of untrusted lengths. Distinguishes 32-bit from 64-bit
 * floats, and accepts any value as a key. Throws DecodeError. `spans` records the byte range of each field, for highlighting in the UI.
 */
function readMessagePack(bytes: Uint8Array, spans?: SpanRecorder): DecodedValue {
  const reader = new MessagePackReader(bytes, spans)
  const text = reader.value(0)
  if (!reader.isAtEnd()) throw new DecodeError(`${bytes.length - reader.at} bytes follow the value`)
  return { text, names: reader.names }
}

class MessagePackReader extends ByteReader {
  /** The keys of the outermost map, collected while it is read. */
  names: string[] | undefined
  /** Limits the total number of elements to what the bytes can hold. */
  readonly #elementBudget = decodeBudget(this.bytes.length)
  readonly #spans: SpanRecorder | undefined

  constructor(bytes: Uint8Array, spans: SpanRecorder | undefined) {
    super(bytes)
    this.#spans = spans
  }

  /** Reads the next value, and returns its JSON. `this.at` is the read position. */
  value(depth: number): string {
    this.#spans?.begin(this.at)
    const text = this.#readJson(depth)
    this.#spans?.end(this.at)
    return text
  }

  #readJson(depth: number): string {
    const format = this.uint(1)
    if (format < 0x80) return String(format) // positive fixint
    if (format < 0x90) return this.#readMap(format & 0x0f, depth) // fixmap
    if (format < 0xa0) return this.#readArray(format & 0x0f, depth) // fixarray
    if (format < 0xc0) return JSON.stringify(this.text(format & 0x1f)) // fixstr
    if (format >= 0xe0) return String(format - 0x100) // negative fixint
    if (format < 0xca) return this.#readConstantOrBytes(format)
    if (format < 0xd4) return this.#readNumber(format)
    return this.#readSizedValue(format, depth)
  }

  /** Reads nil, a boolean, binary data (c4 to c6) or an extension (c7 to c9). */
  #readConstantOrBytes(format: number): string {
    if (format === 0xc0) return 'null'
    if (format === 0xc2) return 'false'
    if (format === 0xc3) return 'true'
    if (format >= 0xc7) return this.#readExtension(this.uint(lengthFieldBytes[format - 0xc7] as 1 | 2 | 4))
    if (format >= 0xc4) return bytesJson(this.part(this.uint(lengthFieldBytes[format - 0xc4] as 1 | 2 | 4)))
    throw new DecodeError('it contains the invalid byte c1')
  }

  /** `take` advances by a number of bytes, and returns the position at which they begin. */
  #readNumber(format: number): string {
    switch (format) {
      case 0xca:
        return numberText(shortestFloat32(this.view.getFloat32(this.take(4))))
      case 0xcb:
        return numberText(this.view.getFloat64(this.take(8)))
      case 0xcf:
        return String(this.view.getBigUint64(this.take(8)))
      case 0xd0:
        return String(this.view.getInt8(this.take(1)))
      case 0xd1:
        return String(this.view.getInt16(this.take(2)))
      case 0xd2:
        return String(this.view.getInt32(this.take(4)))
      case 0xd3:
        return String(this.view.getBigInt64(this.take(8)))
      default:
        // cc, cd and ce are unsigned integers of 1, 2 and 4 bytes.
        return String(this.uint((1 << (format - 0xcc)) as 1 | 2 | 4))
    }
  }

  #readSizedValue(format: number, depth: number): string {
    // d4 to d8 are extensions of 1, 2, 4, 8 and 16 bytes.
    if (format < 0xd9) return this.#readExtension(1 << (format - 0xd4))
    // d9 to db are strings.
    if (format < 0xdc) return JSON.stringify(this.text(this.uint(lengthFieldBytes[format - 0xd9] as 1 | 2 | 4)))
    // dc and dd are arrays, de and df are maps. The even format of each pair has a 2-byte count, and the odd one a 4-byte count.
    const count = this.uint(format % 2 === 0 ? 2 : 4)
    return format < 0xde ? this.#readArray(count, depth) : this.#readMap(count, depth)
  }

  #readArray(count: number, depth: number): string {
    this.#checkContainerLimits(count, depth)
    let text = '['
    for (let index = 0; index < count; index += 1) {
      text += index === 0 ? this.value(depth + 1) : `,${this.value(depth + 1)}`
      this.#spans?.element()
    }
    return `${text}]`
  }

  #readMap(count: number, depth: number): string {
    this.#checkContainerLimits(count * 2, depth)
    const names: string[] | undefined = depth === 0 ? [] : undefined
    this.names ??= names
    let text = '{'
    for (let index = 0; index < count; index += 1) {
      const keyFrom = this.at
      const name = memberNameJson(this.value(depth + 1))
      names?.push(name)
      text += `${index === 0 ? '' : ','}${name}:${this.value(depth + 1)}`
      this.#spans?.member(JSON.parse(name) as string, keyFrom)
    }
    return `${text}}`
  }

  #checkContainerLimits(elements: number, depth: number): void {
    if (depth >= depthMax) throw new DecodeError('nested too deeply')
    this.#elementBudget.claim(elements)
  }

  /** Shows a timestamp as text, and any other extension by its type and bytes. */
  #readExtension(size: number): string {
    const type = this.view.getInt8(this.take(1))
    const data = this.part(size)
    const time = type === timestampExtensionType ? formatTimestamp(data) : undefined
    return time === undefined ? `{"$extension":${type},"data":${bytesJson(data)}}` : JSON.stringify(time)
  }
}

/**
 * The size tells the layout. 4 bytes: seconds. 8 bytes: 30 bits of nanoseconds, then 34 bits of seconds. 12 bytes: 32 bits of
 * nanoseconds, then 64 bits of seconds. Returns undefined for an invalid time.
 */
function formatTimestamp(data: Uint8Array): string | undefined {
  const view = new DataView(data.buffer, data.byteOffset, data.length)
  if (data.length === 4) return formatInstant(view.getUint32(0), 0)
  if (data.length === 8) return formatInstant((view.getUint32(0) & 3) * 2 ** 32 + view.getUint32(4), view.getUint32(0) >>> 2)
  return data.length === 12 ? formatInstant(Number(view.getBigInt64(4)), view.getUint32(0)) : undefined
}

/** Matches an ordinary field name, including the quotes that JSON puts around it. */
const ordinaryFieldName = /^"[\p{L}\p{N}_.$@: /-]{1,100}"$/u

export const messagePack = structuredDecoder({
  name: 'msgpack',
  // Automatic detection accepts only an array, or a map with ordinary field names, because almost any byte is a valid scalar.
  recognise(bytes) {
    const format = bytes[0] as number
    const isMap = (format >= 0x81 && format <= 0x8f) || format === 0xde || format === 0xdf
    const isArray = (format >= 0x91 && format <= 0x9f) || format === 0xdc || format === 0xdd
    if ((!isMap && !isArray) || bytes.length < 3) return undefined
    // Throws if any bytes are left over.
    const { text, names } = readMessagePack(bytes)
    if (names === undefined) return { reason: 'MessagePack array', text }
    return names.every(name => ordinaryFieldName.test(name))
      ? { reason: `MessagePack map with ${names.length} fields`, text }
      : undefined
  },
  read: bytes => readMessagePack(bytes).text,
  spans: bytes => recordSpans(bytes, readMessagePack),
})
