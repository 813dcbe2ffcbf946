// Guesses from a sample of a topic whether its keys or values of 2, 4 or 8 bytes are integers or floats. The guess has a decoder for that
// size, and may name an alternative format, which is offered to the user. The decoder accepts values that are typical of the sample.
// It leaves other values to the remaining decoders if they fit another format, such as a stray float among small integers.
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
import { type Guess, measureShare, nearlyAll, recogniseWhole, type SampledValue } from './guess.ts'
import { type Alternative, findLittleEndian, findProtobuf, findSchemaId, findUtf16 } from './number-alternatives.ts'
import { applyToSize } from './size-decoder.ts'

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
  // Kafka has no serializer for floats of 2 bytes.
  const likelihood = size === 2 ? 'no' : estimate(values)
  if (favoursFloats(likelihood)) {
    const integerAlternative = likelihood === 'certain' ? undefined : { others: [integerDecoders[size].name] }
    return toGuess(createFloatDecoder(size), findUtf16(values) ?? integerAlternative)
  }
  const floatAlternative = likelihood === 'possible' ? { others: [selectFloatDecoder(size).name] } : undefined
  // Only the first alternative that fits is mentioned to the user.
  const alternative =
    findUtf16(values) ??
    findSchemaId(values, otherSizeValues) ??
    findLittleEndian(size, values) ??
    floatAlternative ??
    findProtobuf(values)
  return toGuess(createIntegerDecoder(size, values, part), alternative)
}

const selectFloatDecoder = (size: NumberSize): Decoder => (size === 4 ? float32 : float64Decoder)

const toGuess = (decoder: Decoder, alternative: Alternative | undefined): Guess =>
  alternative === undefined ? { decoder } : { decoder, ambiguity: { current: decoder.name, ...alternative } }

function createFloatDecoder(size: NumberSize): Decoder {
  const isTypical = (bytes: Uint8Array) => hasEverydayMagnitude(readFloat(bytes)) || isScientificDouble(bytes)
  return applyToSize(selectFloatDecoder(size), size, { isTypical, fitsOtherFormat: isIntegerOnItsOwn })
}

function createIntegerDecoder(size: NumberSize, values: readonly Buffer[], part: Part): Decoder {
  const isFloat = (bytes: Uint8Array) => isFloatOnItsOwn(bytes, part)
  const integers = values.filter(bytes => !isFloat(bytes))
  // If nearly all integers are small, a large one that also fits another format is more likely a stray record in that format.
  const areLargeIntegersTypical = size === 2 || measureShare(integers, isSmallInteger) < nearlyAll
  const isTypical = (bytes: Uint8Array) => areLargeIntegersTypical || isSmallInteger(bytes)
  return applyToSize(integerDecoders[size], size, { isTypical, fitsOtherFormat: isFloat })
}

/**
 * Whether a value is shown as a float even if the others are small integers. A key of 4 bytes never is, because one in a hundred
 * 32-bit ids looks like a float with few digits.
 */
function isFloatOnItsOwn(bytes: Uint8Array, part: Part): boolean {
  if (bytes.length !== 8) return part === 'value' && looksLike(float32, bytes) && isFloatWithFewDigits(bytes)
  const looksLikeDouble = looksLike(float64Decoder, bytes)
  return part === 'value' ? looksLikeDouble : looksLikeDouble && isFloatWithFewDigits(bytes)
}

const looksLike = (decoder: Decoder, bytes: Uint8Array): boolean => recogniseWhole(decoder, bytes) !== undefined

/** Whether a value is shown as an integer even if the others are floats. Read as a float, a small integer is tiny, huge or NaN. */
const isIntegerOnItsOwn = (bytes: Uint8Array): boolean =>
  isSmallInteger(bytes) && !isFloatWithFewDigits(bytes) && readFloat(bytes) !== 0
