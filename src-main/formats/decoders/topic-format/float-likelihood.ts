// Estimates whether sampled values of 4 or 8 bytes are floats or integers. Any such bytes are valid as both, so the more natural reading
// wins. Floats tend to have few digits or an everyday magnitude, whereas ids and counters lie close together or have equal gaps.
import { countSignificantDigits, float32 } from '../binary.ts'
import { shortestFloat32 } from '../value-text.ts'
import { convincingCount, measureFraction, nearlyAll, recogniseWhole } from './guess.ts'

/** How likely it is that values are floats rather than integers. */
type FloatLikelihood = 'certain' | 'likely' | 'possible' | 'no'

export const favoursFloats = (likelihood: FloatLikelihood): boolean => likelihood === 'certain' || likelihood === 'likely'

/**
 * Tries three signs of floats, from the strongest to the weakest: few digits (19.99), an everyday magnitude (0.73418236), and the
 * magnitude of a physical quantity (6.626e-34). A sign decides only if nearly all values show it.
 */
export function estimateFloatLikelihood(values: readonly Buffer[]): FloatLikelihood {
  const isFloat32 = values[0]?.length === 4
  const fewDigitsShare = measureFraction(values, isFloatWithFewDigits)
  if (fewDigitsShare >= nearlyAll) return estimateForFewDigits(values, isFloat32)
  const everydayShare = measureFraction(values, bytes => hasEverydayMagnitude(readFloat(bytes)) || isFloatWithFewDigits(bytes))
  if (everydayShare >= nearlyAll) return estimateForManyDigits(values, isFloat32)
  if (areScientificDoubles(values)) return values.length >= convincingCount ? 'certain' : 'likely'
  const someLookLikeFloats = everydayShare >= 0.5 || fewDigitsShare >= 0.2
  return someLookLikeFloats ? 'possible' : 'no'
}

/** Estimates how likely it is that keys are floats. Keys are nearly always ids, so only floats with few digits count as certain. */
export function estimateForKeys(keys: readonly Buffer[]): FloatLikelihood {
  const likelihood = estimateFloatLikelihood(keys)
  if (likelihood === 'no') return 'no'
  // A single key of 4 bytes may have few digits by chance.
  const hasEnoughEvidence = keys.length > 1 || keys[0]?.length === 8
  return keys.every(isFloatWithFewDigits) && hasEnoughEvidence ? 'certain' : 'possible'
}

/** Few digits are strong evidence, except in a single 4-byte value of an unusual magnitude. */
function estimateForFewDigits(values: readonly Buffer[], isFloat32: boolean): FloatLikelihood {
  const mayBeChance = isFloat32 && values.length === 1 && !hasEverydayMagnitude(readFloat(values[0] as Buffer))
  return mayBeChance ? 'possible' : 'certain'
}

const areScientificDoubles = (values: readonly Buffer[]): boolean =>
  values.length > 1 && measureFraction(values, isScientificDouble) >= nearlyAll && !areCloseAsIntegers(values)

/** For values that are floats of an everyday magnitude, but have many digits. Large ids look like that too. */
function estimateForManyDigits(values: readonly Buffer[], isFloat32: boolean): FloatLikelihood {
  if (areCloseAsIntegers(values)) return isSteadyMeasurement(values) ? 'likely' : 'possible'
  if (isFloat32) return estimateForScatteredFloat32(values)
  return values.length > 1 ? 'certain' : 'likely'
}

/** Far more 32-bit integers than 64-bit ones look like everyday floats, so common kinds of integers are ruled out first. */
function estimateForScatteredFloat32(values: readonly Buffer[]): FloatLikelihood {
  if (areIdsInDecimalSteps(values)) return 'possible'
  // Floats from a billion upwards have the same bytes as the epoch seconds of 2011 to 2015.
  if (values.every(bytes => readFloat(bytes) >= 1e9)) return 'possible'
  if (values.length === 1) return isPlausibleToFloatDecoder(values[0] as Buffer) ? 'likely' : 'possible'
  // Read as floats, ids around a billion are all positive. A mix of positive and negative floats therefore rules out such ids.
  const hasBothSigns = new Set(values.map(bytes => readFloat(bytes) < 0)).size > 1
  return hasBothSigns && values.length >= convincingCount ? 'certain' : 'likely'
}

/** The decoder of 32-bit floats has its own check for a single value. It returns a reason if it recognizes the value. */
const isPlausibleToFloatDecoder = (bytes: Buffer): boolean => recogniseWhole(float32, bytes) !== undefined

/**
 * Whether the gaps between the values, read as integers, are similar but not equal, such as 41, 42, 42, 41. Rounding to floats causes this
 * pattern in a measurement that changes steadily. The gaps between ids are either equal or random.
 */
function isSteadyMeasurement(values: readonly Buffer[]): boolean {
  if (values.length < convincingCount) return false
  const gaps = listDistinctGaps(values)
  const smallestGap = Math.min(...gaps)
  const areSimilar = smallestGap > 2 && Math.max(...gaps) < 2 * smallestGap
  return gaps.length > 1 && areSimilar
}

/** For example, the ids 1100000000, 1100001000 and 1100002000. */
function areIdsInDecimalSteps(values: readonly Buffer[]): boolean {
  if (values.length < convincingCount) return false
  const gaps = listDistinctGaps(values)
  return gaps.length === 1 && gaps.every(gap => gap % 10 === 0)
}

const listDistinctGaps = (values: readonly Buffer[]): number[] => [...new Set(computeGaps(values))].map(Number)

/** Returns the differences between the sorted values, read as integers. */
function computeGaps(values: readonly Buffer[]): bigint[] {
  const sorted = values.toSorted(Buffer.compare).map(bytes => BigInt(`0x${bytes.toString('hex')}`))
  return sorted.slice(1).map((value, index) => value - (sorted[index] as bigint))
}

/**
 * Whether the values, read as integers, are as close together as ids: most gaps are at most 16, or the whole range is small. As
 * floats, they would differ only in their last digits.
 */
export function areCloseAsIntegers(values: readonly Buffer[]): boolean {
  const gaps = computeGaps(values)
  if (measureFraction(gaps, gap => gap <= 16n) > 0.5) return true
  const range = gaps.reduce((sum, gap) => sum + gap, 0n)
  return gaps.length > 0 && range < 8_192n
}

export function readFloat(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return bytes.length === 4 ? view.getFloat32(0) : view.getFloat64(0)
}

/**
 * Whether a float has an everyday magnitude. Read as floats, a quarter of all 32-bit integers and 3% of all 64-bit integers have
 * one, but counters and current timestamps don't.
 */
export const hasEverydayMagnitude = (value: number): boolean => Math.abs(value) >= 1e-7 && Math.abs(value) < 1e13

/** Whether a double is between 1e-40 and 1e40, like physical quantities. So are 13% of all 64-bit integers, read as doubles. */
export const isScientificDouble = (bytes: Uint8Array): boolean =>
  bytes.length === 8 && Math.abs(Math.log10(Math.abs(readFloat(bytes)))) < 40

/**
 * Whether the float has as few digits as people write, like 19.99. This is true of 1% of random 32-bit values, and of practically
 * no 64-bit ones. The standard encodings of NaN and infinity count too.
 */
export function isFloatWithFewDigits(bytes: Uint8Array): boolean {
  const value = readFloat(bytes)
  if (!Number.isFinite(value)) return isStandardNanOrInfinity(bytes)
  if (isSmallInteger(bytes) || value === 0) return false
  return bytes.length === 4 ? countSignificantDigits(shortestFloat32(value)) <= 5 : countSignificantDigits(value) <= 12
}

/** The standard encodings have only zeros after their first two bytes. For example, the 32-bit NaN is `7f c0 00 00`. */
const isStandardNanOrInfinity = (bytes: Uint8Array): boolean => bytes.subarray(2).every(byte => byte === 0)

/** Whether the bytes start like a small big-endian integer: with 0x00 if it is positive, or with 0xff if it is negative. */
export const isSmallInteger = (bytes: Uint8Array): boolean => bytes[0] === 0 || bytes[0] === 0xff
