import { otherEncodings } from '../../shared/text/decode-text.ts'
import { extractHex } from './binary.ts'
import { writeEncodedText } from './encoded-text.ts'
import { shortestFloat32 } from './value-text.ts'

/** Returns the bytes that a serializer may have written for a key that a user has typed, other than its UTF-8. */
export function listKeyEncodings(text: string): Buffer[] {
  const numbers = [...encodeInteger(text), ...encodeFloat(text)]
  // The key "21" is also the short 12849, but among ids written as text it is clearly another id.
  const plausible = numbers.filter(bytes => !/^\d+$/.test(bytes.toString('latin1')))
  return [...plausible, ...encodeHex(text), ...(numbers.length > 0 ? [] : encodeText(text))]
}

/** Big-endian, signed or unsigned. */
function encodeInteger(text: string): Buffer[] {
  if (!/^(?:0|-?[1-9]\d{0,19})$/.test(text)) return []
  const value = BigInt(text)
  const toHex = (bits: number) => BigInt.asUintN(bits, value).toString(16)
  return [16, 32, 64]
    .filter(bits => BigInt.asIntN(bits, value) === value || BigInt.asUintN(bits, value) === value)
    .map(bits => Buffer.from(toHex(bits).padStart(bits / 4, '0'), 'hex'))
}

function encodeFloat(text: string): Buffer[] {
  if (!/^(?:-?(?:(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|Infinity)|NaN)$/.test(text)) return []
  const value = Number(text)
  // A long id must not find the double to which it is rounded.
  if (/^-?\d{16,}$/.test(text) && String(value) !== text) return []
  const double = Buffer.alloc(8)
  double.writeDoubleBE(value)
  const float = Buffer.alloc(4)
  float.writeFloatBE(value)
  const widened = float.readFloatBE()
  return Object.is(widened, value) || shortestFloat32(widened) === value ? [float, double] : [double]
}

const prefixedHex = /^0x(?:[\da-f]{2})+$/i
const spacedHex = /^[\da-f]{2}(?: [\da-f]{2})+$/i
const uuid = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i
const hexDumpStart = '00000000  '

/** A UUID, or hex as the app and the CLI show it. */
function encodeHex(text: string): Buffer[] {
  const digits = extractDigits(text)
  return /^(?:[\da-f]{2})+$/i.test(digits) ? [Buffer.from(digits, 'hex')] : []
}

function extractDigits(text: string): string {
  if (prefixedHex.test(text) || spacedHex.test(text) || uuid.test(text)) return text.replace(/^0x|[ -]/gi, '')
  return text.startsWith(hexDumpStart) ? extractHex(text) : ''
}

function encodeText(text: string): Buffer[] {
  const isAscii = /^\p{ASCII}*$/u.test(text)
  return otherEncodings
    .filter(name => text !== '' && (!isAscii || name.startsWith('utf-16')))
    .flatMap(name => {
      try {
        return [Buffer.from(writeEncodedText(name, text))]
      } catch {
        // The encoding lacks one of the characters.
        return []
      }
    })
}
