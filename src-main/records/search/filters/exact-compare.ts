// Parses, compares and formats decimal numbers without rounding them. A double cannot hold 9007199254740993, for example.

/** A decimal number in JSON or JavaScript. It captures the sign, the whole part, the fraction and the exponent. */
const decimalPattern = /^\s*(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?\s*$/
/** A double holds this many decimal digits exactly. */
const exactDigitsMax = 15
/** A number that is short enough for a double to hold all its digits. */
const shortDecimalPattern = /^(?=.{1,15}$)-?\d+(?:\.\d+)?$/
/** Numbers with a larger exponent are compared as floating-point numbers. */
const exponentMax = 400

/** True when a number in text has more digits than a JavaScript number can keep. */
export function losesDigits(text: string): boolean {
  const match = decimalPattern.exec(text)
  if (match === null) return false
  const [, _sign, whole, fraction = ''] = match
  const significantDigits = `${whole}${fraction}`.replace(/^0+/, '')
  return significantDigits.length > exactDigitsMax
}

/** Compares two decimal numbers: negative, zero or positive. Undefined when one of them cannot be compared exactly. */
export function compareDecimals(left: string, right: string): number | undefined {
  if (shortDecimalPattern.test(left) && shortDecimalPattern.test(right)) return Math.sign(Number(left) - Number(right))
  const a = parseExactDecimal(left)
  const b = parseExactDecimal(right)
  if (a === undefined || b === undefined) return undefined
  const scale = Math.max(a.scale, b.scale)
  const difference = a.digits * 10n ** BigInt(scale - a.scale) - b.digits * 10n ** BigInt(scale - b.scale)
  if (difference === 0n) return 0
  return difference < 0n ? -1 : 1
}

/** The number `digits / 10^scale`. */
export interface Decimal {
  readonly digits: bigint
  readonly scale: number
}

/** Formats a number without an exponent or trailing zeros. */
export function formatExactDecimal({ digits, scale }: Decimal): string {
  const sign = digits < 0n ? '-' : ''
  const text = String(digits < 0n ? -digits : digits).padStart(scale + 1, '0')
  const pointAt = text.length - scale
  const whole = text.slice(0, pointAt)
  const fraction = text.slice(pointAt).replace(/0+$/, '')
  return fraction === '' ? `${sign}${whole}` : `${sign}${whole}.${fraction}`
}

/** Returns undefined if the text is not a number, or has an extreme exponent. */
export function parseExactDecimal(text: string): Decimal | undefined {
  const match = decimalPattern.exec(text)
  if (match === null) return undefined
  const [, sign, whole, fraction = '', exponent = '0'] = match
  const scale = fraction.length - Number(exponent)
  if (Math.abs(scale) > exponentMax || fraction.length > exponentMax) return undefined
  const digits = BigInt(`${sign}${whole}${fraction}`)
  return scale < 0 ? { digits: digits * 10n ** BigInt(-scale), scale: 0 } : { digits, scale }
}
