import { dashedUuid, hexOf } from '../../base/hex.ts'
import { DecodeError, checkShownChars, type Decoder } from './decoder.ts'
import { hasControlBytes } from './text.ts'
import { shortestFloat32 } from './value-text.ts'

const bytesPerLine = 16
/** The layout of a line: offset, two spaces, the bytes separated by spaces, two spaces, the characters and a line break. */
const offsetChars = 8
const bytesAt = 10
const asciiAt = 59
const lineChars = 76

/** A hex dump: offset, sixteen bytes and their ASCII characters on each line. */
export const hex: Decoder = {
  name: 'hex',
  language: 'plaintext',
  recognise: bytes =>
    hasControlBytes(bytes.subarray(0, 1_024)) ? 'binary data' : 'binary data, or text in another encoding than UTF-8',
  decode: hexDump,
  decodeStart: (bytes, charsMax) => hexDump(bytes.subarray(0, Math.ceil(charsMax / lineChars) * bytesPerLine)),
  preview: bytes => spacedHex(bytes),
}

/** Returns the digits of a hex dump, without its offsets, spaces and characters. */
export const extractHex = (dump: string): string =>
  dump
    .split('\n')
    .map(line => line.slice(bytesAt, asciiAt).replaceAll(' ', ''))
    .join('')

export const uuidDecoder: Decoder = {
  name: 'uuid',
  language: 'plaintext',
  recognise(bytes) {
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

/** Two bytes say too little on their own, so only a topic's sample chooses this. */
export const int16Decoder: Decoder = { ...fixedNumber('int16', 2, view => String(view.getInt16(0))), recognise: () => undefined }
export const int32Decoder = fixedNumber('int32', 4, view => String(view.getInt32(0)))
export const int64Decoder = fixedNumber('int64', 8, view => String(view.getBigInt64(0)))
export const float32: Decoder = {
  ...fixedNumber('float32', 4, view => floatText(shortestFloat32(view.getFloat32(0)))),
  recognise: bytes => (bytes.length === 4 && isFloat32(toDataView(bytes)) ? '4 bytes, a short number as a float' : undefined),
}
export const float64Decoder: Decoder = {
  ...fixedNumber('float64', 8, view => floatText(view.getFloat64(0))),
  recognise: bytes => (bytes.length === 8 && isFloat64(toDataView(bytes)) ? '8 bytes, a common number as a float' : undefined),
}

function fixedNumber(name: Decoder['name'], size: number, read: (view: DataView) => string): Decoder {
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
 * Read as an integer, a typical float has 9 or 10 digits, as many ids do. Read as a float, however, most ids have more than the six
 * significant digits that people write.
 */
function isFloat32(view: DataView): boolean {
  const value = shortestFloat32(view.getFloat32(0))
  return Math.abs(view.getInt32(0)) >= 1e8 && isWithin(value, 1e-5, 1e8) && countSignificantDigits(value) <= 6
}

/**
 * Read as an integer, a typical double has 19 digits. So do random ids, but only one in fifty of them is a double of ordinary magnitude.
 * Timestamps, counters and time-based ids never are.
 */
function isFloat64(view: DataView): boolean {
  const value = view.getFloat64(0)
  if (Math.abs(Number(view.getBigInt64(0))) < 1e17) return false
  // Only the NaN that Java writes counts.
  if (Number.isNaN(value)) return view.getBigUint64(0) === 0x7ff8000000000000n
  if (!Number.isFinite(value) || value === 0) return !Object.is(value, -0)
  return (
    isWithin(value, 1e-3, 1e9) ||
    (isWithin(value, 1e-12, 1e18) && countSignificantDigits(value) <= 15) ||
    countSignificantDigits(value) <= 6
  )
}

const isWithin = (value: number, from: number, to: number): boolean => Math.abs(value) >= from && Math.abs(value) < to

/** Counts the significant digits. */
export const countSignificantDigits = (value: number): number =>
  String(value)
    .replace(/e.*$|[-.]/g, '')
    .replace(/^0+|0+$/g, '').length

const digits = new TextEncoder().encode('0123456789abcdef')
const blank = 0x20
const lineBreak = 0x0a
const dot = 0x2e

/** Writes into a buffer, which is a hundred times faster than joining strings. */
function hexDump(bytes: Uint8Array): string {
  if (bytes.length === 0) return ''
  const lastLine = Math.floor((bytes.length - 1) / bytesPerLine)
  const chars = lastLine * lineChars + asciiAt + bytes.length - lastLine * bytesPerLine
  checkShownChars(chars)
  const out = Buffer.alloc(chars, blank)
  for (let line = 0; line <= lastLine; line += 1) {
    const start = line * lineChars
    for (let at = 0, rest = line * bytesPerLine; at < offsetChars; at += 1, rest = Math.floor(rest / 16))
      out[start + offsetChars - 1 - at] = digits[rest % 16] as number
    if (line > 0) out[start - 1] = lineBreak
    const from = line * bytesPerLine
    const count = Math.min(bytesPerLine, bytes.length - from)
    for (let at = 0; at < count; at += 1) {
      const byte = bytes[from + at] as number
      out[start + bytesAt + at * 3] = digits[byte >> 4] as number
      out[start + bytesAt + at * 3 + 1] = digits[byte & 15] as number
      out[start + asciiAt + at] = byte >= 0x20 && byte < 0x7f ? byte : dot
    }
  }
  return out.toString('latin1')
}

const spacedHex = (bytes: Uint8Array): string => hexOf(bytes).replace(/..(?!$)/g, '$& ')
