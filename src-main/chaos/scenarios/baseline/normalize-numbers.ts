// Rewrites numbers so that results can be compared as text, although floating-point sums depend on the order of their terms.
// Examples: `1.50` → `1.5`, `1e3` → `1000`, `0.30000000000000004` → `0.3`, `5.551115123125783e-17` → `0`. Ids such as `007` are unchanged.
/** A number as programs print it. Ids such as `007` and `12e3` don't match. */
const numberPattern = /^-?(?:(?:0|[1-9]\d*)(?:\.\d+)?|[1-9](?:\.\d+)?e[+-]?\d{1,3})$/i
/** A float as programs print it, without padding. The versions `1.10` and `1.2.3` don't match. */
const floatInText = /(?<![\w.-])-?(?:0|[1-9]\d*)\.(?:0|\d*[1-9])(?![\w.-])/g

/** A double holds this many digits exactly. */
const exactDigits = 15
/** Nobody writes this many decimals on purpose. */
const noisyDecimals = 9
/** A number with rounding errors is compared by this many digits, but at least down to its cents. */
const comparedDigits = 12
/** The relative error that a sum of very many terms can have. */
const tolerance = 1e-13
/** Amounts of money have up to this many decimals, and are never rounded. */
const centDecimals = 2
/** The most significant digits that a number is rounded to. */
const precisionMax = 21
/** Only a value closer to zero than this can be what remains when terms cancel out. */
const residueMax = 1e-6

/** Gives equal numbers the same spelling. `isString` says that the field is a string in JSON, and thus may be an id or a version. */
export const normalizeNumbers = (text: string, isString: boolean): string =>
  !isString && numberPattern.test(text) ? normalizeNumber(text) : text.replace(floatInText, normalizeNumber)

/**
 * Whether a value is what remains when terms cancel out, as in 0.1 + 0.2 - 0.3. Unlike a tiny measurement, it has only a few significant
 * bits, so converting it to a 32-bit float (`fround`) does not change it.
 */
const isRoundingResidue = (value: number): boolean => Math.abs(value) < residueMax && Math.fround(value) === value

/** The last digits of a floating-point sum depend on the order of its terms. Integers keep every digit. */
function normalizeNumber(text: string): string {
  const value = Number(text)
  if (!Number.isFinite(value)) return text
  const hasExponent = /e/i.test(text)
  const mantissa = removeTrailingZeros(text.replace(/e.*/i, ''))
  // The number of digits before the point. It is 0 or negative below 1, such as -2 for 0.001.
  const wholeDigits = Math.floor(Math.log10(Math.abs(value))) + 1
  // A double would lose the last digits of a long id.
  if (!hasExponent && wholeDigits >= exactDigits) return mantissa

  // Counts the digits without the sign, the leading zeros and the point.
  const significantDigits = mantissa.replace(/^[-0.]+|\./g, '').length
  const decimals = significantDigits - wholeDigits
  if (value === 0 || decimals <= centDecimals) return String(value)
  if (significantDigits >= exactDigits && isRoundingResidue(value)) return '0'

  const precision = Math.min(Math.max(comparedDigits, wholeDigits + centDecimals), precisionMax)
  const rounded = Number(value.toPrecision(precision))
  const isWithinTolerance = Math.abs(rounded - value) <= tolerance * Math.abs(value)
  const hasRoundingError = significantDigits > exactDigits || decimals >= noisyDecimals || isWithinTolerance
  return String(hasRoundingError ? rounded : value)
}

const removeTrailingZeros = (mantissa: string): string => (mantissa.includes('.') ? mantissa.replace(/\.?0*$/, '') : mantissa)
