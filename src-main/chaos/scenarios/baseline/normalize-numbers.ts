// Rewrites numbers so that results can be compared as text, although floating-point sums depend on the order of their terms.
// Examples: `1.50` → `1.5`, `1e3` → `1000`, `0.30000000000000004` → `0.3`, `5.551115123125783e-17` → `0`. Ids such as `007` are unchanged.

/** Such as `0`, `42` or `1.50`. An id with leading zeros, such as `007`, does not match. */
const plainNumber = String.raw`(?:0|[1-9]\d*)(?:\.\d+)?`
/** Such as `1e3` or `5.5e-17`. Programs print a single digit before the point, so an id such as `12e3` does not match. */
const scientificNumber = String.raw`[1-9](?:\.\d+)?e[+-]?\d{1,3}`
const numberPattern = new RegExp(`^-?(?:${plainNumber}|${scientificNumber})$`, 'i')
/**
 * A float that is a word of its own within a text, such as `0.25` or `3.0`. Programs print no other trailing zeros, so `1.10` is taken
 * for a version and does not match. Nor does any part of `1.2.3` or `v1.2`.
 */
const floatInText = /(?<![\w.-])-?(?:0|[1-9]\d*)\.(?:0|\d*[1-9])(?![\w.-])/g

/** A double holds this many digits exactly. */
const exactDigits = 15
/** A number with at least this many decimals is assumed to have a rounding error. */
const noisyDecimals = 9
/** A number with rounding errors is rounded to this many significant digits, or to more if that is needed to keep its cents. */
const comparedDigits = 12
/** The relative error that a sum of very many terms can have. */
const relativeTolerance = 1e-13
/** Amounts of money have up to this many decimals, and are never rounded. */
const centDecimals = 2
/** The most significant digits that a number is rounded to. */
const precisionMax = 21
/** Only a value closer to zero than this can be what remains when terms cancel out. */
const residueMax = 1e-6

/**
 * Gives equal numbers the same spelling. A text that is a single number is rewritten as a whole. In any other text, only the floats are
 * rewritten. A JSON string (`isString`) never counts as a single number, because it may be an id or a version.
 */
export const normalizeNumbers = (text: string, isString: boolean): string =>
  !isString && numberPattern.test(text) ? normalizeNumber(text) : text.replace(floatInText, normalizeNumber)

/** Removes padding, exponents and rounding errors from one number. Integers and amounts of money keep every digit. */
function normalizeNumber(text: string): string {
  const value = Number(text)
  if (!Number.isFinite(value)) return text
  const mantissa = removeTrailingZeros(text.replace(/e.*/i, ''))
  const digits = countDigits(value, mantissa)
  const hasExponent = /e/i.test(text)
  // A long number, such as an id, is kept as text, because a double would lose its last digits.
  if (!hasExponent && digits.beforePoint >= exactDigits) return mantissa
  if (value === 0 || digits.afterPoint <= centDecimals) return String(value)
  return isRoundingResidue(value, digits) ? '0' : String(removeRoundingError(value, digits))
}

const removeTrailingZeros = (mantissa: string): string => (mantissa.includes('.') ? mantissa.replace(/\.?0*$/, '') : mantissa)

interface DigitCounts {
  /** 5 for 12.345, and 1 for 0.001. */
  readonly significant: number
  /** 2 for 12.345. Zeros directly after the point make it negative: -2 for 0.001. */
  readonly beforePoint: number
  /** 3 for both 12.345 and 0.001. */
  readonly afterPoint: number
}

const signLeadingZerosAndPoint = /^[-0.]+|\./g

function countDigits(value: number, mantissa: string): DigitCounts {
  const significant = mantissa.replace(signLeadingZerosAndPoint, '').length
  const beforePoint = Math.floor(Math.log10(Math.abs(value))) + 1
  return { significant, beforePoint, afterPoint: significant - beforePoint }
}

/**
 * Whether a value is what remains when terms cancel out, as in 0.1 + 0.2 - 0.3. It is printed with many digits, but unlike a tiny
 * measurement it has only a few significant bits, so converting it to a 32-bit float (`fround`) does not change it.
 */
const isRoundingResidue = (value: number, digits: DigitCounts): boolean =>
  digits.significant >= exactDigits && Math.abs(value) < residueMax && Math.fround(value) === value

/** Rounds a value whose last digits look like a rounding error, and returns any other value unchanged. */
function removeRoundingError(value: number, digits: DigitCounts): number {
  const digitsDownToCents = digits.beforePoint + centDecimals
  const precision = Math.min(Math.max(comparedDigits, digitsDownToCents), precisionMax)
  const rounded = Number(value.toPrecision(precision))
  const hasTooManyDigits = digits.significant > exactDigits || digits.afterPoint >= noisyDecimals
  const isWithinTolerance = Math.abs(rounded - value) <= relativeTolerance * Math.abs(value)
  return hasTooManyDigits || isWithinTolerance ? rounded : value
}
