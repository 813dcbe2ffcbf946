// Generates pseudonyms that look like their originals. A "shape" is the set of all texts that look like an original:
// - The shape of a number is a range. For `4711`, it is 1000 to 9999.
// - The shape of other text has an alphabet for each position. For `A-7`, these are `A…Z`, `-` and `0…9`, which gives 260 texts.
//
// This file offers "candidates" from the shape, one after another, until the caller accepts one. It picks them in one of two ways:
// - Permuting numbers the shape's texts, and applies a secret permutation to the original's index. Different originals thus get
//   different first candidates.
// - Drawing builds a candidate from pseudorandom bytes. It works for a shape of any size, but two originals may get the same candidate.
import { firstNonAscii, isDigitCode, isLowercaseCode, isUppercaseCode } from '../ascii.ts'
import { ff1SizeMin, remainder, type DomainKey } from './keyed.ts'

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

/** A shape up to this size is always permuted, because its permutation is just a shuffled table, which is cheap. */
const smallSizeMax = 20_000

/** Whether a shape is permuted with FF1, a format-preserving cipher for large shapes. That is about 20 times slower than drawing. */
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
  return () => {
    index = permute(index)
    return shape.textAt(index)
  }
}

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

/** The limits of the usual integer types. A pseudonym never crosses one, so it fits every type that its original fits. */
const typeLimits = [7n, 8n, 15n, 16n, 31n, 32n, 53n, 63n, 64n].map(bits => 2n ** bits)
/** The limits for the magnitude of a negative number. They are higher by 1: an int8 holds -128, but not 128. */
const negativeTypeLimits = typeLimits.map(limit => limit + 1n)
/** A decimal may be a latitude or a longitude. Its pseudonym never crosses these limits, so it stays valid. */
const degreeLimits = [90n, 180n]

/**
 * Returns the range of the numbers that have as many digits as this one, and lie between the same two limits. For 200 and
 * `typeLimits`, that is 128 to 255.
 */
function findBounds(magnitude: bigint, limits: readonly bigint[]): { readonly low: bigint; readonly high: bigint } {
  // `end` is exclusive. The range starts as all numbers with this many digits, and each limit inside of it narrows it.
  let end = 10n
  while (end <= magnitude) end *= 10n
  let low = end / 10n
  for (const limit of limits) {
    if (limit > low && limit <= magnitude) low = limit
    if (limit > magnitude && limit < end) end = limit
  }
  return { low, high: end - 1n }
}

export const integerPattern = /^(?:0|-?[1-9]\d{0,39})$/
const decimalPattern = /^(?<sign>-?)(?<whole>0|[1-9]\d{0,39})\.(?<fraction>\d{1,40})$/

/** Numbers keep their sign and their number of digits. Undefined for any other text. */
export const createNumberShape = (text: string): TextShape | undefined =>
  integerPattern.test(text) ? createIntegerShape(BigInt(text)) : createDecimalShape(text)

function createIntegerShape(value: bigint): TextShape {
  if (value < 0n) {
    const { low, high } = findBounds(-value, negativeTypeLimits)
    return createRangeShape(value, -high, -low)
  }
  if (value < 10n) return createRangeShape(value, 0n, 9n)
  const { low, high } = findBounds(value, typeLimits)
  return createRangeShape(value, low, high)
}

/** A decimal is treated as the integer of all its digits. For `12.5`, that is 125, and the range 100 to 899 means `10.0` to `89.9`. */
function createDecimalShape(text: string): TextShape | undefined {
  const match = decimalPattern.exec(text)
  if (match === null) return undefined
  const { sign, whole, fraction } = match.groups as Record<'sign' | 'whole' | 'fraction', string>
  const scale = 10n ** BigInt(fraction.length)
  const { low: lowWhole, high: highWhole } = whole === '0' ? { low: 0n, high: 0n } : findBounds(BigInt(whole), degreeLimits)
  const format = (unscaled: bigint) => `${sign}${unscaled / scale}.${String(unscaled % scale).padStart(fraction.length, '0')}`
  return createRangeShape(BigInt(whole + fraction), lowWhole * scale, (highWhole + 1n) * scale - 1n, format)
}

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
    // The text is read as a number in which each position has its own base. `formatIndex` is the inverse.
    index: () => alphabets.reduce((sum, alphabet, at) => sum * alphabet.length + alphabet.indexOf(text.charAt(at)), 0),
    textAt: index => formatIndex(alphabets, 0, index),
    draw: random => drawCandidates(alphabets, random(alphabets.length)),
  }
}

/** The counter at the end of a drawn candidate is long enough for this many combinations, unless the text is too short. */
const counterSizeMin = 2 ** 24

/**
 * `bytes` has one random byte for each position, which picks the first candidate's character there. A candidate consists of a fixed
 * front and a counter. Later candidates increase the counter like an odometer: `kq-19283719`, `kq-19283720`, and so on.
 */
function drawCandidates(alphabets: readonly string[], bytes: Buffer): Candidates {
  // Find where the counter starts, going back from the end, and take its initial value from the bytes there.
  let counterAt = alphabets.length
  let counter = 0
  let combinations = 1
  while (counterAt > 0 && combinations < counterSizeMin) {
    counterAt -= 1
    const radix = (alphabets[counterAt] as string).length
    counter += ((bytes[counterAt] as number) % radix) * combinations
    combinations *= radix
  }
  // Build the front. Its characters overwrite their bytes, which saves a buffer.
  for (let at = 0; at < counterAt; at += 1) {
    const alphabet = alphabets[at] as string
    bytes[at] = alphabet.charCodeAt((bytes[at] as number) % alphabet.length)
  }
  const front = bytes.toString('latin1', 0, counterAt)
  return () => {
    const candidate = front + formatIndex(alphabets, counterAt, counter)
    counter += 1
    return candidate
  }
}

/** Writes an index as a number whose digits come from the alphabets at `from` and after. With `a…z` and `0…9`, 12 is `b2`. */
function formatIndex(alphabets: readonly string[], from: number, index: number): string {
  let text = ''
  for (let at = alphabets.length - 1, remainingIndex = index; at >= from; at -= 1) {
    const alphabet = alphabets[at] as string
    const digit = remainder(remainingIndex, alphabet.length)
    text = alphabet.charAt(digit) + text
    remainingIndex = (remainingIndex - digit) / alphabet.length
  }
  return text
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

/** For short hexadecimal text such as `0x1f`. Digits stay digits, letters stay within A to F, and the `x` is unchanged. */
export const listShortHexAlphabets = (text: string): string[] =>
  listPlainAlphabets(text).map((alphabet, at) => {
    if (text.charAt(at) === 'x') return 'x'
    return alphabet === lowercase || alphabet === uppercase ? alphabet.slice(0, hexLetterCount) : alphabet
  })

/** A phone number or postcode neither gains nor loses its leading zero. */
function chooseDigits(text: string, at: number): string {
  const isFirstOfSeveral = at === 0 && text.length > 1
  const followsSign = at === 1 && /^[+-]/.test(text)
  if (!isFirstOfSeveral && !followsSign) return digits
  return text.charAt(at) === '0' ? '0' : '123456789'
}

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
