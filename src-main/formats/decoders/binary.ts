// Decoders for binary values without a schema: the hex dump, UUIDs, and big-endian numbers as Kafka's serializers write them.
// `recognise` returns why the bytes look like the format, or undefined if they don't.
import { dashedUuid, hexOf } from '../../base/hex.ts'
import { previewCharsMax } from '../../contract/limits.ts'
import { DecodeError, checkShownChars, type Decoder } from './decoder.ts'
import { hasControlBytes } from './text.ts'
import { shortestFloat32 } from './value-text.ts'

const bytesPerLine = 16
/**
 * The columns of a line of the hex dump. `lineChars` includes the line break.
 *
 *     00000000  48 65 6c 6c 6f 2c 20 4b 61 66 6b 61 21 00 01 02  Hello, Kafka!...
 */
const offsetChars = 8
const hexColumn = 10
const asciiColumn = 59
const lineChars = 76
/** Two digits and a space. */
const charsPerByte = 3

/** A hex dump: offset, sixteen bytes and their ASCII characters on each line. */
export const hex: Decoder = {
  name: 'hex',
  language: 'plaintext',
  recognise: bytes =>
    hasControlBytes(bytes.subarray(0, 1_024)) ? 'binary data' : 'binary data, or text in another encoding than UTF-8',
  decode: hexDump,
  decodeStart: (bytes, charsMax) => hexDump(bytes.subarray(0, Math.ceil(charsMax / lineChars) * bytesPerLine)),
  preview: bytes => spacedHex(bytes.subarray(0, previewCharsMax)),
}

/** Returns the digits of a hex dump, without its offsets, spaces and characters. */
export const extractHex = (dump: string): string =>
  dump
    .split('\n')
    .map(line => line.slice(hexColumn, asciiColumn).replaceAll(' ', ''))
    .join('')

export const uuidDecoder: Decoder = {
  name: 'uuid',
  language: 'plaintext',
  recognise(bytes) {
    // RFC 9562: the high four bits of byte 6 are the version, and the high two bits of byte 8 are the variant, binary 10.
    const version = (bytes[6] ?? 0) >> 4
    const hasVariant = ((bytes[8] ?? 0) & 0xc0) === 0x80
    return bytes.length === 16 && hasVariant && version >= 1 && version <= 8 ? `16 bytes, UUID version ${version}` : undefined
  },
  decode(bytes) {
    if (bytes.length !== 16) throw new DecodeError(`a UUID has 16 bytes, not ${bytes.length}`)
    return dashedUuid(bytes)
  },
  preview: bytes => uuidDecoder.decode(bytes),
}

/** Any two bytes could be an int16, so it is never detected from one value. It can only be guessed from a sample of the topic. */
export const int16Decoder: Decoder = {
  ...createNumberDecoder('int16', 2, view => String(view.getInt16(0))),
  recognise: () => undefined,
}
export const int32Decoder = createNumberDecoder('int32', 4, view => String(view.getInt32(0)))
export const int64Decoder = createNumberDecoder('int64', 8, view => String(view.getBigInt64(0)))
export const float32: Decoder = {
  ...createNumberDecoder('float32', 4, view => floatText(shortestFloat32(view.getFloat32(0)))),
  recognise: bytes =>
    bytes.length === 4 && looksLikeFloat32(toDataView(bytes)) ? '4 bytes, a short number as a float' : undefined,
}
export const float64Decoder: Decoder = {
  ...createNumberDecoder('float64', 8, view => floatText(view.getFloat64(0))),
  recognise: bytes =>
    bytes.length === 8 && looksLikeFloat64(toDataView(bytes)) ? '8 bytes, a common number as a float' : undefined,
}

function createNumberDecoder(name: Decoder['name'], size: number, read: (view: DataView) => string): Decoder {
  const decode = (bytes: Uint8Array) => {
    if (bytes.length !== size) throw new DecodeError(`${name} has ${size} bytes, not ${bytes.length}`)
    return read(toDataView(bytes))
  }
  return {
    name,
    language: 'plaintext',
    recognise: bytes => (bytes.length === size ? `${size} bytes, big-endian integer` : undefined),
    decode,
    preview: decode,
  }
}

const toDataView = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
const floatText = (value: number): string => (Object.is(value, -0) ? '-0' : String(value))

/**
 * Tells a float from an int32. Read as an integer, a typical float has 9 or 10 digits, as many ids do. Read as a float, however, most ids
 * have more than the six significant digits that people write. For example, 3f c0 00 00 is the float 1.5 rather than the id 1069547520.
 */
function looksLikeFloat32(view: DataView): boolean {
  const value = shortestFloat32(view.getFloat32(0))
  const isLargeAsInteger = Math.abs(view.getInt32(0)) >= 1e8
  return isLargeAsInteger && hasMagnitude(value, 1e-5, 1e8) && countSignificantDigits(value) <= 6
}

/** The bits of Java's `Double.NaN`. Other NaN patterns are more likely integers. */
const javaNaNBits = 0x7ff8000000000000n

/**
 * Tells a double from an int64. Read as an integer, a typical double has 19 digits: 1.5 is 4609434218613702656. So do random ids, but only
 * one in fifty of them is a double of ordinary magnitude. Timestamps, counters and time-based ids never are.
 */
function looksLikeFloat64(view: DataView): boolean {
  const value = view.getFloat64(0)
  const isSmallAsInteger = Math.abs(Number(view.getBigInt64(0))) < 1e17
  if (isSmallAsInteger) return false
  if (Number.isNaN(value)) return view.getBigUint64(0) === javaNaNBits
  if (!Number.isFinite(value)) return true
  // -0 has the same bits as Java's `Long.MIN_VALUE`, which is more likely.
  if (Object.is(value, -0)) return false
  // The more unusual the magnitude is, the fewer digits the number may have.
  if (hasMagnitude(value, 1e-3, 1e9)) return true
  const digitsMax = hasMagnitude(value, 1e-12, 1e18) ? 15 : 6
  return countSignificantDigits(value) <= digitsMax
}

const hasMagnitude = (value: number, from: number, to: number): boolean => Math.abs(value) >= from && Math.abs(value) < to

/** Ignores the sign, the exponent, and leading and trailing zeros: 0.0120 and 1200 both have 2. */
export const countSignificantDigits = (value: number): number =>
  String(value)
    .replace(/e.*$|[-.]/g, '')
    .replace(/^0+|0+$/g, '').length

const hexDigits = new TextEncoder().encode('0123456789abcdef')
const space = 0x20
const lineBreak = 0x0a
const dot = 0x2e
const deleteCharacter = 0x7f

/** Writes into a buffer, which is a hundred times faster than joining strings. */
function hexDump(bytes: Uint8Array): string {
  if (bytes.length === 0) return ''
  const lastLine = Math.floor((bytes.length - 1) / bytesPerLine)
  const bytesInLastLine = bytes.length - lastLine * bytesPerLine
  const chars = lastLine * lineChars + asciiColumn + bytesInLastLine
  checkShownChars(chars)
  const out = Buffer.alloc(chars, space)
  for (let line = 0; line <= lastLine; line += 1) {
    const lineStart = line * lineChars
    const firstByte = line * bytesPerLine
    if (line > 0) out[lineStart - 1] = lineBreak
    writeOffset(out, lineStart, firstByte)
    const byteCount = Math.min(bytesPerLine, bytes.length - firstByte)
    for (let column = 0; column < byteCount; column += 1) writeByte(out, lineStart, column, bytes[firstByte + column] as number)
  }
  return out.toString('latin1')
}

/** Writes the offset in hex, from its last digit to its first. */
function writeOffset(out: Buffer, lineStart: number, offset: number): void {
  let remaining = offset
  for (let position = offsetChars - 1; position >= 0; position -= 1) {
    out[lineStart + position] = hexDigits[remaining % 16] as number
    remaining = Math.floor(remaining / 16)
  }
}

/** Writes one byte twice: as two hex digits, and as a character at the end of the line. */
function writeByte(out: Buffer, lineStart: number, column: number, byte: number): void {
  const digitsAt = lineStart + hexColumn + column * charsPerByte
  out[digitsAt] = hexDigits[byte >> 4] as number
  out[digitsAt + 1] = hexDigits[byte & 0x0f] as number
  const isPrintable = byte >= space && byte < deleteCharacter
  out[lineStart + asciiColumn + column] = isPrintable ? byte : dot
}

/** For example `48 65 6c`. */
const spacedHex = (bytes: Uint8Array): string => hexOf(bytes).replace(/..(?!$)/g, '$& ')
