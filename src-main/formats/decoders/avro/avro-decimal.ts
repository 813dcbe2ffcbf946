import { LongNumber, type ExactJson } from '../../json/exact-json.ts'

/** An Avro decimal is a big-endian two's complement integer whose last `scale` digits follow the decimal point. */

/** Longer numbers are shown as bytes, because converting them to decimal takes quadratic time. */
const decimalBytesMax = 4_096
const digitsMax = 10_000

/** Scales that come from a value or from Kafka Connect are limited, because each step adds a digit. */
export const isShownScale = (scale: number): boolean => Number.isInteger(scale) && Math.abs(scale) <= 1_000

/** A negative `scale` appends zeros. Undefined for empty bytes, and for a number with more digits than `precision`. */
export function formatAvroDecimal(bytes: Buffer, scale: number, precision: number): string | undefined {
  const number = toInteger(bytes)
  if (number === undefined) return undefined
  const isNegative = number < 0
  const digits = String(isNegative ? -number : number)
  if (digits.length > precision) return undefined
  if (scale < 0) return String(BigInt(number) * 10n ** BigInt(-scale))
  const padded = digits.padStart(scale + 1, '0')
  const point = padded.length - scale
  return `${isNegative ? '-' : ''}${padded.slice(0, point)}${scale === 0 ? '' : `.${padded.slice(point)}`}`
}

function toInteger(bytes: Buffer): number | bigint | undefined {
  if (bytes.length === 0 || bytes.length > decimalBytesMax) return undefined
  if (bytes.length <= 6) return bytes.readIntBE(0, bytes.length)
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
}

/** A decimal as an unscaled integer and a scale. */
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

/** Returns the unscaled value at another `scale`. Throws if digits would be lost, or if `precision` is too small. */
export function rescale(written: DecimalDigits, scale: number, precision: number): bigint {
  const missing = BigInt(scale - written.scale)
  const divisor = missing < 0n ? 10n ** -missing : 1n
  if (written.digits % divisor !== 0n) throw new Error(`has more than ${scale} decimal places`)
  const number = missing < 0n ? written.digits / divisor : written.digits * 10n ** missing
  if (String(number < 0n ? -number : number).length > precision) throw new Error(`has more than ${precision} digits`)
  return number
}

/** Encodes an unscaled value in as few bytes as possible, or in exactly `sizeBytes`. Throws if it does not fit. */
export function encodeDecimal(number: bigint, sizeBytes?: number): Buffer {
  let fits = 1
  while (BigInt.asIntN(fits * 8, number) !== number) fits += 1
  const size = sizeBytes ?? fits
  if (fits > size) throw new Error(`does not fit into ${size} bytes`)
  return Buffer.from(
    BigInt.asUintN(size * 8, number)
      .toString(16)
      .padStart(size * 2, '0'),
    'hex',
  )
}
