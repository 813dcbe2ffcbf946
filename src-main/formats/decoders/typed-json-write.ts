// Encodes the JSON that a user has typed as MessagePack or CBOR. What JSON cannot express is written in the way that the decoders show it:
// `{"$extension": 5, "data": "0x2a"}` for a MessagePack extension, and `{"$tag": 37, "value": "0x…"}` for a CBOR tag.
// In parsed `ExactJson`, objects are Maps, and a `LongNumber` keeps the text of a number so that no digit is lost.
import { encode as encodeMessagePack, ExtData } from '@msgpack/msgpack'
import { encode as encodeCbor, Tagged } from 'cborg'
import { bytesOfHexLiteral } from '../../base/hex.ts'
import { LongNumber, parseExactJson, type ExactJson } from '../json/exact-json.ts'

export const writeMessagePack = (text: string): Uint8Array =>
  encodeMessagePack(toMessagePackValue(parseExactJson(text)), { useBigInt64: true })

/** The library sorts the keys of maps by default. Treating them all as equal keeps their order. */
const keepKeyOrder = () => 0

export const writeCbor = (text: string): Uint8Array => encodeCbor(toCborValue(parseExactJson(text)), { mapSorter: keepKeyOrder })

type Fields = ReadonlyMap<string, ExactJson>

function toMessagePackValue(json: ExactJson): unknown {
  if (json instanceof LongNumber || typeof json === 'number') {
    const number = toExactNumber(json)
    const exceeds64Bits = typeof number === 'bigint' && (number < -(2n ** 63n) || number >= 2n ** 64n)
    if (exceeds64Bits) return toLosslessFloat(number)
    // The library would write integers of more than 32 bits as floats.
    const needs64Bits = Number.isSafeInteger(number) && (number > 0xffffffff || number < -(2 ** 31))
    return needs64Bits ? BigInt(number) : number
  }
  if (json instanceof Map) return parseExtension(json as Fields) ?? toPlainObject(json as Fields, toMessagePackValue)
  return Array.isArray(json) ? json.map(toMessagePackValue) : json
}

function toCborValue(json: ExactJson): unknown {
  if (json instanceof LongNumber || typeof json === 'number') {
    const number = toExactNumber(json)
    const needsBignum = typeof number === 'bigint' && (number < -(2n ** 64n) || number >= 2n ** 64n)
    return needsBignum ? toBignum(number) : number
  }
  if (json instanceof Map)
    return parseTag(json as Fields) ?? new Map([...(json as Fields)].map(([key, value]) => [key, toCborValue(value)]))
  return Array.isArray(json) ? json.map(toCborValue) : json
}

/** Returns a bigint for an integer that a JavaScript number would round. */
function toExactNumber(json: LongNumber | number): number | bigint {
  if (typeof json === 'number') return json
  return /^-?\d+$/.test(json.text) && !Number.isSafeInteger(Number(json.text)) ? BigInt(json.text) : Number(json.text)
}

/**
 * Converts an integer that is too large for MessagePack to a float, and throws if that would lose digits. Such an integer may be a large
 * float, which the decoder shows without an exponent.
 */
function toLosslessFloat(number: bigint): number {
  const float = Number(number)
  if (BigInt(Number.isFinite(float) ? float : 0) === number || String(float) === String(number)) return float
  throw new Error(`${number} does not fit into 64 bits`)
}

/** CBOR stores a huge integer as big-endian bytes, with tag 2. A negative integer n is stored as -1 - n, with tag 3. */
const toBignum = (number: bigint): Tagged => {
  const digits = (number < 0n ? -1n - number : number).toString(16)
  const wholeBytesHex = digits.padStart(digits.length + (digits.length % 2), '0')
  return new Tagged(number < 0n ? 3 : 2, Buffer.from(wholeBytesHex, 'hex'))
}

const toPlainObject = (json: Fields, convert: (value: ExactJson) => unknown): Record<string, unknown> =>
  Object.fromEntries([...json].map(([key, value]) => [key, convert(value)]))

/** Parses `{"$extension": 5, "data": "0x2a"}`. */
function parseExtension(json: Fields): ExtData | undefined {
  const type = json.get('$extension')
  const data = bytesOfHexLiteral(json.get('data'))
  return typeof type === 'number' && data !== undefined && json.size === 2 ? new ExtData(type, data) : undefined
}

/** Parses `{"$tag": 37, "value": "0x…"}`. */
function parseTag(json: Fields): Tagged | undefined {
  const tag = json.get('$tag')
  const value = json.get('value')
  if (typeof tag !== 'number' || value === undefined || json.size !== 2) return undefined
  return new Tagged(tag, bytesOfHexLiteral(value) ?? toCborValue(value))
}
