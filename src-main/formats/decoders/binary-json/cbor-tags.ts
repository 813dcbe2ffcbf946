// Formats tagged CBOR items (RFC 8949, section 3.4) as JSON. A tag gives its content a meaning: tag 1 makes the number 0 the time
// 1970-01-01T00:00:00.000Z. The content has already been converted to JSON. If it is not what its tag requires, both are shown as they are.
import { decimalText, formatInstant } from '../value-text.ts'

export const tags = {
  dateText: 0,
  epochTime: 1,
  bignum: 2,
  negativeBignum: 3,
  decimal: 4,
  bigfloat: 5,
  selfDescribed: 55_799,
} as const

/** Larger integers are shown as bytes, because converting them to decimal is slow. */
const bignumBytesMax = 8_192
/** Limits exponents of two, since a few bytes can stand for a number with a billion digits. */
const exponentMax = 256
/** The content of a number or time tag is never longer than this. */
const contentCharsMax = bignumBytesMax * 3

/**
 * Applies a tag to its content, both as JSON. Tags for numbers and times change how the content is shown; all others are shown next to it.
 */
export function formatTagged(tag: number | bigint, contentJson: string): string {
  if (tag === tags.dateText || tag === tags.selfDescribed) return contentJson
  const readable = contentJson.length > contentCharsMax ? undefined : formatNumberOrTime(tag, contentJson)
  return readable ?? `{"$tag":${tag},"value":${contentJson}}`
}

function formatNumberOrTime(tag: number | bigint, contentJson: string): string | undefined {
  if (tag === tags.epochTime) return formatEpochTime(contentJson)
  if (tag === tags.bignum || tag === tags.negativeBignum) return formatBignum(tag, contentJson)
  return tag === tags.decimal || tag === tags.bigfloat ? formatScaledNumber(tag, contentJson) : undefined
}

/** The content is the seconds since 1970, such as `1723542120.5`. Digits beyond nanoseconds are dropped. */
function formatEpochTime(contentJson: string): string | undefined {
  const groups = /^(?<sign>-?)(?<whole>\d{1,15})(?:\.(?<fraction>\d{1,9})\d*)?$/.exec(contentJson)?.groups
  if (groups === undefined) return undefined
  const { sign, whole, fraction = '' } = groups
  const seconds = sign === '-' ? -Number(whole) : Number(whole)
  const nanos = Number(fraction.padEnd(9, '0'))
  // `formatInstant` takes no negative nanoseconds, so -1.25 s becomes -2 s plus 0.75 s.
  const hasNegativeFraction = sign === '-' && nanos > 0
  const text = hasNegativeFraction ? formatInstant(seconds - 1, 1_000_000_000 - nanos) : formatInstant(seconds, nanos)
  return text === undefined ? undefined : JSON.stringify(text)
}

/** The content is the bytes of an unsigned integer n, such as `"0x0100"`. A negative bignum means -1 - n. */
function formatBignum(tag: typeof tags.bignum | typeof tags.negativeBignum, contentJson: string): string | undefined {
  const digits = /^"0x(?<digits>[0-9a-f]*)"$/.exec(contentJson)?.groups?.digits
  if (digits === undefined || digits.length > bignumBytesMax * 2) return undefined
  const magnitude = BigInt(`0x${digits === '' ? '0' : digits}`)
  return String(tag === tags.bignum ? magnitude : -1n - magnitude)
}

/** The content is `[exponent, mantissa]`. The base is ten for a decimal, and two for a bigfloat: `[-2,1999]` is the decimal 19.99. */
function formatScaledNumber(tag: typeof tags.decimal | typeof tags.bigfloat, contentJson: string): string | undefined {
  const groups = /^\[(?<exponent>-?\d{1,15}),(?<mantissa>-?\d+)\]$/.exec(contentJson)?.groups
  if (groups === undefined) return undefined
  const exponent = Number(groups.exponent)
  const mantissa = BigInt(groups.mantissa ?? 0)
  if (tag === tags.decimal) return decimalText(mantissa, exponent)
  if (Math.abs(exponent) > exponentMax) return undefined
  if (exponent >= 0) return String(mantissa * 2n ** BigInt(exponent))
  // Dividing by 2^n is the same as multiplying by 5^n and dividing by 10^n, which gives an exact decimal: 3 / 2 is 15 / 10.
  return decimalText(mantissa * 5n ** BigInt(-exponent), exponent)
}
