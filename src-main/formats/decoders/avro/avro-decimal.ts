// Converts Avro decimals to and from text. A decimal is stored as its *unscaled* value, a big-endian two's complement integer. The *scale*
// is the number of digits after the decimal point, and the *precision* is the maximum number of digits in total. For example, the bytes
// 04 D2 are the unscaled value 1234, which means 12.34 at scale 2.
import { LongNumber, type ExactJson } from '../../json/exact-json.ts'

/** Longer numbers are shown as bytes, because converting them to decimal takes quadratic time. */
const decimalBytesMax = 4_096
/** Limits both the length of a parsed text and the number of zeros that its exponent may append. */
const digitsMax = 10_000
const scaleMax = 1_000
/** `Buffer.readIntBE` reads at most this many bytes. */
const smallIntegerBytesMax = 6

/** Whether a scale is small enough to format. A scale from a record is untrusted, and a scale of a billion means a billion digits. */
export const isScaleWithinLimit = (scale: number): boolean => Number.isInteger(scale) && Math.abs(scale) <= scaleMax

/** A negative `scale` appends zeros. Undefined for empty or overlong bytes, and for a number with more digits than `precision`. */
export function formatAvroDecimal(bytes: Buffer, scale: number, precision: number): string | undefined {
  const unscaled = toInteger(bytes)
  if (unscaled === undefined) return undefined
  const isNegative = unscaled < 0
  const digits = String(isNegative ? -unscaled : unscaled)
  if (digits.length > precision) return undefined
  if (scale < 0) return String(BigInt(unscaled) * 10n ** BigInt(-scale))
  // At least one digit must precede the point: 5 at scale 2 is padded to 005, and shown as 0.05.
  const paddedDigits = digits.padStart(scale + 1, '0')
  const pointIndex = paddedDigits.length - scale
  const sign = isNegative ? '-' : ''
  const fraction = scale === 0 ? '' : `.${paddedDigits.slice(pointIndex)}`
  return `${sign}${paddedDigits.slice(0, pointIndex)}${fraction}`
}

function toInteger(bytes: Buffer): number | bigint | undefined {
  if (bytes.length === 0 || bytes.length > decimalBytesMax) return undefined
  if (bytes.length <= smallIntegerBytesMax) return bytes.readIntBE(0, bytes.length)
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
}

/** A parsed decimal. `digits` is the unscaled value, including the sign. */
export interface DecimalDigits {
  readonly digits: bigint
  readonly scale: number
}

const decimalPattern = /^(?<sign>[+-]?)(?<whole>\d+)(?:\.(?<fractionDigits>\d+))?(?:[eE](?<exponent>[+-]?\d{1,5}))?$/

function toNumberText(json: ExactJson): string | undefined {
  if (json instanceof LongNumber) return json.text
  return typeof json === 'number' || typeof json === 'string' ? String(json) : undefined
}

/** Parses a number or numeric string; undefined for anything else. `12e2` has the scale -2. */
export function parseDecimalDigits(json: ExactJson): DecimalDigits | undefined {
  const text = toNumberText(json)
  if (text === undefined || text.length > digitsMax) return undefined
  const groups = decimalPattern.exec(text)?.groups
  if (groups === undefined) return undefined
  const { sign, whole, fractionDigits = '', exponent = '0' } = groups
  const digits = BigInt(`${whole}${fractionDigits}`) * (sign === '-' ? -1n : 1n)
  const scale = fractionDigits.length - Number(exponent)
  return -scale > digitsMax ? undefined : { digits, scale }
}

/** Returns the unscaled value at another scale: 1.5 at scale 3 gives 1500. Throws if digits would be lost, or exceed `precision`. */
export function rescale(decimal: DecimalDigits, scale: number, precision: number): bigint {
  const scaleIncrease = BigInt(scale - decimal.scale)
  const dropsDigits = scaleIncrease < 0n
  const divisor = dropsDigits ? 10n ** -scaleIncrease : 1n
  // Only trailing zeros may be dropped.
  if (decimal.digits % divisor !== 0n) throw new Error(`has more than ${scale} decimal places`)
  const unscaled = dropsDigits ? decimal.digits / divisor : decimal.digits * 10n ** scaleIncrease
  const digitCount = String(unscaled < 0n ? -unscaled : unscaled).length
  if (digitCount > precision) throw new Error(`has more than ${precision} digits`)
  return unscaled
}

/** Encodes an unscaled value in as few bytes as possible, or in exactly `sizeBytes`. Throws if it does not fit. */
export function encodeDecimal(unscaled: bigint, sizeBytes?: number): Buffer {
  let bytesNeeded = 1
  while (BigInt.asIntN(bytesNeeded * 8, unscaled) !== unscaled) bytesNeeded += 1
  const byteCount = sizeBytes ?? bytesNeeded
  if (bytesNeeded > byteCount) throw new Error(`does not fit into ${byteCount} bytes`)
  const twosComplement = BigInt.asUintN(byteCount * 8, unscaled)
  return Buffer.from(twosComplement.toString(16).padStart(byteCount * 2, '0'), 'hex')
}
