import { LongNumber } from './avro-json.ts'
import type { AvroJson } from './avro-json.ts'

/** Decimal numbers of Avro: a big-endian integer in two's complement, whose last `scale` digits are after the decimal point. */

/** Longer numbers are shown as bytes, because converting them to decimal takes quadratic time. */
const decimalBytesMax = 4_096
const digitsMax = 10_000

/** Undefined for empty bytes, and for a number with more digits than `precision`. */
export function avroDecimalText(bytes: Buffer, scale: number, precision: number): string | undefined {
  const number = wholeNumber(bytes)
  if (number === undefined) return undefined
  const isNegative = number < 0
  const digits = String(isNegative ? -number : number)
  if (digits.length > precision) return undefined
  const padded = digits.padStart(scale + 1, '0')
  const point = padded.length - scale
  return `${isNegative ? '-' : ''}${padded.slice(0, point)}${scale === 0 ? '' : `.${padded.slice(point)}`}`
}

function wholeNumber(bytes: Buffer): number | bigint | undefined {
  if (bytes.length === 0 || bytes.length > decimalBytesMax) return undefined
  if (bytes.length <= 6) return bytes.readIntBE(0, bytes.length)
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
}

/** A decimal number: all its digits as an integer, of which the last `scale` are after the decimal point. */
export interface DecimalDigits {
  readonly digits: bigint
  readonly scale: number
}

/** Reads a number, or text that is one; undefined for anything else. */
export function decimalDigits(json: AvroJson): DecimalDigits | undefined {
  const text = json instanceof LongNumber ? json.text : typeof json === 'number' || typeof json === 'string' ? String(json) : ''
  const match = /^([+-]?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,5}))?$/.exec(text.length > digitsMax ? '' : text)
  if (match === null) return undefined
  const [, sign = '', whole = '', behind = '', exponent = '0'] = match
  const digits = BigInt(`${whole}${behind}`) * (sign === '-' ? -1n : 1n)
  const scale = behind.length - Number(exponent)
  if (scale >= 0) return { digits, scale }
  return -scale > digitsMax ? undefined : { digits: digits * 10n ** BigInt(-scale), scale: 0 }
}

/** The same number with `scale` decimal places. Throws if it would lose digits, or if `precision` is too small. */
export function atScale(written: DecimalDigits, scale: number, precision: number): bigint {
  const missing = BigInt(scale - written.scale)
  const divisor = missing < 0n ? 10n ** -missing : 1n
  if (written.digits % divisor !== 0n) throw new Error(`has more than ${scale} decimal places`)
  const number = missing < 0n ? written.digits / divisor : written.digits * 10n ** missing
  if (String(number < 0n ? -number : number).length > precision) throw new Error(`has more than ${precision} digits`)
  return number
}

/** Uses as few bytes as possible, or `sizeBytes`. Throws if these are too few. */
export function decimalBytes(number: bigint, sizeBytes?: number): Buffer {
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
