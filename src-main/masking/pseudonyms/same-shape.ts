// Generates pseudonyms that look like their originals. A "shape" is the set of all texts that look like an original:
// - The shape of a number is a range. For `4711`, it is 1000 to 9999.
// - The shape of other text has an alphabet for each position. For `A-7`, these are `A…Z`, `-` and `0…9`, which gives 260 texts.
//
// This file offers "candidates" from the shape, one after another, until the caller accepts one. It picks them in one of two ways:
// - *Permuting* gives each text of the shape an index, and applies a secret permutation to the original's index. Different originals thus
//   get different first candidates. A small shape is permuted with a shuffled table, and a large one with FF1, a format-preserving cipher.
// - *Drawing* builds a candidate from pseudorandom bytes. It works for a shape of any size, but two originals may get the same candidate.
import { firstNonAscii, isDigitCode, isLowercaseCode, isUppercaseCode } from '../ascii.ts'
import { drawFromAlphabets, formatInAlphabets } from './alphabet-numbers.ts'
import { ff1SizeMin, type DomainKey } from './keyed.ts'
import { findMagnitudeRange } from './magnitude-range.ts'

/** The shape of one original, which may be a number or other text. */
export interface TextShape {
  /** The number of texts in the shape. */
  readonly size: number
  /** Tells shapes of the same size apart, so that they get different permutations. */
  name(): string
  /** The index of the original among the texts of the shape. It is exact only if `size` is below 2^53. */
  index(): number
  textAt(index: number): string
  /** Draws a text from pseudorandom bytes. Later candidates differ only at the end. */
  draw(random: (bytes: number) => Buffer): Candidates
}

/** Yields the possible pseudonyms of one value, in an order that depends on the secret. */
export type Candidates = () => string

/** A shape up to this size is always permuted, because shuffling a table of this size is cheap. */
const smallSizeMax = 20_000

/** Whether `createCandidates` permutes a shape with FF1, which is about 20 times slower than drawing. */
export const usesFf1 = ({ size }: TextShape, mustBeUnique: boolean): boolean =>
  mustBeUnique && size >= ff1SizeMin && size <= Number.MAX_SAFE_INTEGER

/**
 * Returns the candidates for the original `text`. They are permuted for a small shape, and drawn for a larger one. If different originals
 * need different pseudonyms (`mustBeUnique`), all shapes of fewer than 2^53 texts are permuted. Beyond that, collisions are improbable.
 */
export function createCandidates(shape: TextShape, text: string, secretKey: DomainKey, mustBeUnique: boolean): Candidates {
  const permutedSizeMax = mustBeUnique ? Number.MAX_SAFE_INTEGER : smallSizeMax
  if (shape.size > permutedSizeMax) return shape.draw(bytes => secretKey.random(text, bytes))
  // A tweak is an extra input of FF1 that selects a different permutation. Smaller shapes use a shuffled table, which takes none.
  const tweak = shape.size < ff1SizeMin ? '' : shape.name()
  const permute = secretKey.permutation(shape.size, tweak)
  let index = shape.index()
  // Each further candidate applies the permutation again.
  return () => {
    index = permute(index)
    return shape.textAt(index)
  }
}

// The shapes of numbers.

/** A draw uses far more bytes than the size of its range needs, so that all remainders are about equally likely. */
const surplusRandomBytes = 8

/** Creates the shape of the integers from `low` to `high`, inclusive. `value` is the original. */
export function createRangeShape(
  value: bigint,
  low: bigint,
  high: bigint,
  format: (value: bigint) => string = String,
): TextShape {
  const size = high - low + 1n
  return {
    size: Number(size),
    name: () => String(low),
    index: () => Number(value - low),
    textAt: index => format(low + BigInt(index)),
    draw(random) {
      // Start at a random number in the range, and count upwards from there.
      const byteCount = String(size).length + surplusRandomBytes
      let counter = BigInt(`0x${random(byteCount).toString('hex', 0, byteCount)}`)
      return () => {
        const candidate = format(low + (counter % size))
        counter += 1n
        return candidate
      }
    },
  }
}

export const integerPattern = /^(?:0|-?[1-9]\d{0,39})$/
const decimalPattern = /^(?<sign>-?)(?<whole>0|[1-9]\d{0,39})\.(?<fraction>\d{1,40})$/

/** Numbers keep their sign and their number of digits. Undefined for any other text. */
export const createNumberShape = (text: string): TextShape | undefined =>
  integerPattern.test(text) ? createIntegerShape(BigInt(text)) : createDecimalShape(text)

/** `findMagnitudeRange` returns the numbers with as many digits that also fit the same integer types, such as 128 to 255 for 200. */
function createIntegerShape(value: bigint): TextShape {
  if (value < 0n) {
    const { low, high } = findMagnitudeRange(-value, 'negative integer')
    return createRangeShape(value, -high, -low)
  }
  if (value < 10n) return createRangeShape(value, 0n, 9n)
  const { low, high } = findMagnitudeRange(value, 'positive integer')
  return createRangeShape(value, low, high)
}

/**
 * A decimal is treated as the integer of all its digits, so `12.5` is 125. It may be a latitude, so its whole part stays between 10 and 89.
 * Its shape is therefore the range 100 to 899, which means `10.0` to `89.9`.
 */
function createDecimalShape(text: string): TextShape | undefined {
  const match = decimalPattern.exec(text)
  if (match === null) return undefined
  const { sign, whole, fraction } = match.groups as Record<'sign' | 'whole' | 'fraction', string>
  const scale = 10n ** BigInt(fraction.length)
  const { low: lowWhole, high: highWhole } = whole === '0' ? { low: 0n, high: 0n } : findMagnitudeRange(BigInt(whole), 'decimal')
  const format = (unscaled: bigint) => `${sign}${unscaled / scale}.${String(unscaled % scale).padStart(fraction.length, '0')}`
  return createRangeShape(BigInt(whole + fraction), lowWhole * scale, (highWhole + 1n) * scale - 1n, format)
}

// The shapes of other text, and their alphabets.

const digits = '0123456789'
export const lowercase = 'abcdefghijklmnopqrstuvwxyz'
const uppercase = lowercase.toUpperCase()
const hexLetterCount = 6
const hexDigits = `${digits}abcdef`

/** `alphabets` has the possible characters for each position of the text. */
export function createTextShape(text: string, alphabets: readonly string[]): TextShape {
  let size = 1
  for (const { length } of alphabets) size *= length
  return {
    size,
    // The last character identifies an alphabet, so the shape of `A-7` is named `Z-9`.
    name: () => alphabets.map(alphabet => alphabet.at(-1)).join(''),
    // The text is read as a number in which each position has its own base. `textAt` is the inverse.
    index: () => alphabets.reduce((sum, alphabet, at) => sum * alphabet.length + alphabet.indexOf(text.charAt(at)), 0),
    textAt: index => formatInAlphabets(alphabets, 0, index),
    draw: random => drawFromAlphabets(alphabets, random(alphabets.length)),
  }
}

/** Returns each position's alphabet. Letters stay letters, digits stay digits, non-ASCII characters become letters, and the rest stays. */
export function listPlainAlphabets(text: string): string[] {
  const alphabets: string[] = []
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    if (isDigitCode(code)) alphabets.push(chooseDigits(text, at))
    else if (isUppercaseCode(code)) alphabets.push(uppercase)
    else if (isLowercaseCode(code) || code >= firstNonAscii) alphabets.push(lowercase)
    else alphabets.push(text.charAt(at))
  }
  return alphabets
}

/** Returns the alphabet for the digit at this position. A phone number or postcode neither gains nor loses its leading zero. */
function chooseDigits(text: string, at: number): string {
  const isFirstOfSeveral = at === 0 && text.length > 1
  const followsSign = at === 1 && /^[+-]/.test(text)
  if (!isFirstOfSeveral && !followsSign) return digits
  return text.charAt(at) === '0' ? '0' : '123456789'
}

/** For short hexadecimal text such as `0x1f`. Digits stay digits, letters stay within A to F, and the `x` is unchanged. */
export const listShortHexAlphabets = (text: string): string[] =>
  listPlainAlphabets(text).map((alphabet, at) => {
    if (text.charAt(at) === 'x') return 'x'
    return alphabet === lowercase || alphabet === uppercase ? alphabet.slice(0, hexLetterCount) : alphabet
  })

export const dashedUuidPattern = /^[\da-f]{8}-[\da-f]{4}-[\da-f]{4}-[\da-f]{4}-[\da-f]{12}$/i

const uuidChars = 36
const uuidVersionAt = 14
const uuidVariantAt = 19

/** For hexadecimal text, in which any hex digit may become any other. `-` and `:` stay, and a UUID keeps its version and variant. */
export function listHexAlphabets(text: string): string[] {
  const isUpper = /[A-F]/.test(text)
  const alphabet = isUpper ? hexDigits.toUpperCase() : hexDigits
  const alphabets: string[] = []
  for (const character of text) alphabets.push(character === '-' || character === ':' ? character : alphabet)
  const isUuid = text.length === uuidChars && dashedUuidPattern.test(text)
  if (!isUuid) return alphabets
  alphabets[uuidVersionAt] = text.charAt(uuidVersionAt)
  const hasStandardVariant = '89abAB'.includes(text.charAt(uuidVariantAt))
  if (hasStandardVariant) alphabets[uuidVariantAt] = isUpper ? '89AB' : '89ab'
  return alphabets
}
