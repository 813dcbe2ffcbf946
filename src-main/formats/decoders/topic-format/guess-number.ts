// Guesses from a sample of a topic whether its keys or values of 2, 4 or 8 bytes are integers or floats. The guess has two parts:
// - A decoder for that size. It accepts the values that resemble the sample, but leaves stray values in another format to other decoders.
//   For example, if nearly all values are small int64s, a single value that reads as the double 19.99 is shown as a double.
// - Optionally, an alternative: another format that fits the sample too, and that is offered to the user.
import { float32, float64Decoder, int16Decoder, int32Decoder, int64Decoder, uuidDecoder } from '../binary.ts'
import type { Decoder } from '../decoder.ts'
import {
  estimateFloatLikelihood,
  estimateForKeys,
  favoursFloats,
  hasEverydayMagnitude,
  isScientificDouble,
  isFloatWithFewDigits,
  isSmallInteger,
  readFloat,
} from './float-likelihood.ts'
import { type Guess, measureFraction, nearlyAll, recogniseWhole, type SampledValue } from './guess.ts'
import { type Alternative, findLittleEndian, findProtobuf, findSchemaId, findUtf16 } from './number-alternatives.ts'
import { restrictDecoderToSize } from './size-decoder.ts'

export type NumberSize = 2 | 4 | 8
type Part = 'key' | 'value'

/** The decoder for each size in bytes. For 16 bytes, a UUID takes the place of an integer. */
export const integerDecoders = { 2: int16Decoder, 4: int32Decoder, 8: int64Decoder, 16: uuidDecoder } as const

/** `values` are the distinct sampled values of this size. The sampled values of other sizes serve as context. */
export function guessNumber(
  size: NumberSize,
  values: readonly Buffer[],
  otherSizeValues: readonly SampledValue[],
  part: Part,
): Guess {
  const estimate = part === 'key' ? estimateForKeys : estimateFloatLikelihood
  // The likelihood of floats is `certain`, `likely`, `possible` or `no`. Kafka has no serializer for floats of 2 bytes.
  const floatLikelihood = size === 2 ? 'no' : estimate(values)
  if (favoursFloats(floatLikelihood)) {
    const integerAlternative = floatLikelihood === 'certain' ? undefined : toAlternative(integerDecoders[size])
    return toGuess(createFloatDecoder(size), findUtf16(values) ?? integerAlternative)
  }
  const floatAlternative = floatLikelihood === 'possible' ? toAlternative(selectFloatDecoder(size)) : undefined
  // Each `find` function returns its format as an alternative if the values fit it. Only the first one is offered to the user.
  const alternative =
    findUtf16(values) ??
    findSchemaId(values, otherSizeValues) ??
    findLittleEndian(size, values) ??
    floatAlternative ??
    findProtobuf(values)
  return toGuess(createIntegerDecoder(size, values, part), alternative)
}

const toAlternative = ({ name }: Decoder): Alternative => ({ others: [name] })

const selectFloatDecoder = (size: NumberSize): Decoder => (size === 4 ? float32 : float64Decoder)

const toGuess = (decoder: Decoder, alternative: Alternative | undefined): Guess =>
  alternative === undefined ? { decoder } : { decoder, ambiguity: { current: decoder.name, ...alternative } }

/** `restrictDecoderToSize` limits a decoder to values of one size. It also skips those that are not typical and fit another format. */
function createFloatDecoder(size: NumberSize): Decoder {
  const isTypical = (bytes: Uint8Array) => hasEverydayMagnitude(readFloat(bytes)) || isScientificDouble(bytes)
  return restrictDecoderToSize(selectFloatDecoder(size), size, { isTypical, fitsOtherFormat: isIntegerOnItsOwn })
}

function createIntegerDecoder(size: NumberSize, values: readonly Buffer[], part: Part): Decoder {
  const isFloat = (bytes: Uint8Array) => isFloatOnItsOwn(bytes, part)
  const integers = values.filter(bytes => !isFloat(bytes))
  // An integer is small if its first byte is 0x00 or 0xff. If nearly all sampled integers are small, a large one may be a stray value
  // in another format. This does not apply to 2 bytes, where every integer counts as typical.
  const areOnlySmallOnesTypical = size !== 2 && measureFraction(integers, isSmallInteger) >= nearlyAll
  const isTypical = (bytes: Uint8Array) => (areOnlySmallOnesTypical ? isSmallInteger(bytes) : true)
  return restrictDecoderToSize(integerDecoders[size], size, { isTypical, fitsOtherFormat: isFloat })
}

/**
 * Whether a key or value is shown as a float even if the others are small integers. A float "with few digits" is one that a person might
 * write, such as 19.99. Keys are usually ids, so they need stronger evidence than values.
 */
function isFloatOnItsOwn(bytes: Uint8Array, part: Part): boolean {
  if (bytes.length === 8) return looksLike(float64Decoder, bytes) && (part === 'value' || isFloatWithFewDigits(bytes))
  // One in a hundred 32-bit ids looks like a float with few digits, so a key of that size never counts as a float.
  if (part === 'key') return false
  return looksLike(float32, bytes) && isFloatWithFewDigits(bytes)
}

const looksLike = (decoder: Decoder, bytes: Uint8Array): boolean => recogniseWhole(decoder, bytes) !== undefined

/**
 * Whether a value is shown as an integer even if the others are floats. That is the case for a small integer, because it would be a tiny
 * or huge float, or NaN. Zero stays a float, and so does anything that is a float with few digits.
 */
const isIntegerOnItsOwn = (bytes: Uint8Array): boolean =>
  isSmallInteger(bytes) && !isFloatWithFewDigits(bytes) && readFloat(bytes) !== 0
