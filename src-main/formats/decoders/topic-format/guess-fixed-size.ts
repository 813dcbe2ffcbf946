// Guesses whether values of 2, 4, 8 or 16 bytes are integers, floats, UUIDs, short text or other binary data.
import type { DecoderName } from '../../../contract/decoders.ts'
import {
  countSignificantDigits,
  float32,
  float64Decoder,
  hex,
  int16Decoder,
  int32Decoder,
  int64Decoder,
  uuidDecoder,
} from '../binary.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { separatedText } from '../text.ts'
import { shortestFloat32 } from '../value-text.ts'
import {
  type Ambiguity,
  countRecords,
  type Guess,
  isMarkup,
  isOtherBinary,
  isSelfDescribing,
  isTextName,
  type SampledValue,
  measureShare,
} from './guess.ts'
import { guessEncoding } from './guess-encoding.ts'

/** The sizes of what Kafka's serializers write for numbers, and of a UUID. */
export const fixedSizes = [2, 4, 8, 16] as const
export type FixedSize = (typeof fixedSizes)[number]

type Part = 'key' | 'value'

const integers = { 2: int16Decoder, 4: int32Decoder, 8: int64Decoder, 16: uuidDecoder } as const

/** With fewer distinct values, a pattern may be a coincidence. */
const convincingCount = 6
/** Western words, or pairs of bytes as in Chinese and Korean. Few numbers look like this. */
const wordPattern = /^[\w .,:;!?'/\xc0-\xff-]+$|^(?:[\xa1-\xfe]{2})+$/

/** Decides what the distinct values of one size are. `others` are the sample's values of other sizes. */
export function guessFixedSize(
  size: FixedSize,
  values: readonly SampledValue[],
  others: readonly SampledValue[],
  part: Part = 'value',
): Guess {
  if (measureShare(values, ({ bytes, format }) => isSelfDescribing(format) || (size > 4 && isMarkup(bytes))) >= 0.9) return {}
  const isAmongText = others.filter(isText).length >= values.length
  if (isAmongText && values.every(isText)) return {}
  const recognise = (bytes: Uint8Array) => (bytes.length === size ? separatedText.recognise(bytes, true) : undefined)
  if (isAmongText && values.every(value => isText(value) || recognise(value.bytes) !== undefined))
    return { decoder: { ...separatedText, recognise } }
  // In binary data of varying size, some values have the size of a number.
  const binary = others.filter(it => isOtherBinary(it) && !isSelfDescribing(it.format) && !(it.bytes.length in integers))
  if (binary.length >= convincingCount && binary.length > values.length) return { decoder: applyToSize(hex, size, () => false) }
  const bare = values.filter(({ format }) => !isSelfDescribing(format)).map(({ bytes }) => bytes)
  const guess = size === 16 ? guessUuid(bare) : guessNumber(size, bare, others, part)
  return guessWords(values, guess) ?? guessTextWithOutliers(size, values) ?? guess
}

/** Counts records rather than distinct values, because a topic of a few codes has no more distinct values than outliers. */
function guessTextWithOutliers(size: FixedSize, values: readonly SampledValue[]): Guess | undefined {
  const readable = values.filter(({ format }) => isSelfDescribing(format))
  const words = readable.filter(({ bytes }) => /^[\w.-]+$/.test(bytes.toString('latin1')))
  const total = countRecords(values)
  if (countRecords(readable) < 0.75 * total && countRecords(words) <= total / 2) return undefined
  const isRepeated = countRecords(readable) >= 3 * readable.length
  // The last byte of a counter passes through the printable characters.
  const prefixes = new Set(readable.map(({ bytes }) => bytes.toString('hex', 0, size - 1)))
  const outliers = values.filter(({ format }) => !isSelfDescribing(format))
  if (!isRepeated && measureShare(outliers, ({ bytes }) => prefixes.has(bytes.toString('hex', 0, size - 1))) > 0.5)
    return undefined
  const isClear = size > 4 || (isRepeated && (size === 4 || readable.length > 1))
  return isClear ? {} : { ambiguity: { current: readable[0]?.format ?? 'text', others: [integers[size].name] } }
}

const isText = ({ format, isEncodedText }: SampledValue): boolean => isEncodedText || isTextName(format)

/** Returns undefined unless all values are words. Their encoding is then decided like that of any other text. */
function guessWords(values: readonly SampledValue[], { decoder = hex, ambiguity }: Guess): Guess | undefined {
  const isWord = ({ bytes, format }: SampledValue) =>
    isTextName(format) || (format === 'hex' && bytes.length === 16) || wordPattern.test(bytes.toString('latin1'))
  if (!values.every(isText)) return undefined
  const isConvincing = values.length >= 4 * convincingCount || values.every(isWord)
  if (!isConvincing) return undefined
  const encodedTexts = values.filter(it => it.isEncodedText)
  const current = guessEncoding(encodedTexts, []).decoder?.name
  if (current === undefined) return undefined
  return values.length >= convincingCount || decoder.name === 'hex'
    ? {}
    : { ambiguity: { current, others: [decoder.name, ...(ambiguity?.others ?? [])] } }
}

function guessUuid(values: readonly Buffer[]): Guess {
  const isUuid = (bytes: Uint8Array) => uuidDecoder.recognise(bytes, true) !== undefined
  return {
    decoder: measureShare(values, isUuid) > 0.5 ? applyToSize(uuidDecoder, 16, isUuid) : applyToSize(hex, 16, () => false),
  }
}

function guessNumber(size: 2 | 4 | 8, values: readonly Buffer[], others: readonly SampledValue[], part: Part): Guess {
  const integer = integers[size]
  const float = size === 4 ? float32 : float64Decoder
  const isFloat = (bytes: Uint8Array) => isFloatOnItsOwn(bytes, part)
  const nonFloats = values.filter(bytes => !isFloat(bytes))
  // Small integers never look like another format. Beside them, a value that does is a stray record.
  const hasLarge = size === 2 || measureShare(nonFloats, isSmallInteger) < 0.9
  const asIntegers = applyToSize(integer, size, bytes => hasLarge || isSmallInteger(bytes), isFloat)
  const asFloats = applyToSize(float, size, bytes => isOrdinary(readFloat(bytes)) || isScientificDouble(bytes), isIntegerOnItsOwn)
  const ambiguous = (decoder: Decoder, other: DecoderName) => ({ decoder, ambiguity: { current: decoder.name, others: [other] } })
  const estimate = part === 'key' ? estimateForKeys : estimateFloatLikelihood
  const likelihood = size === 2 ? 'no' : estimate(values)
  const areFloats = likelihood === 'certain' || likelihood === 'likely'
  const decoder = areFloats ? asFloats : asIntegers
  let alternative = findUtf16(values)
  if (!areFloats) alternative ??= findSchemaId(values, others) ?? findLittleEndian(size, values)
  if (alternative !== undefined) return { decoder, ambiguity: { current: decoder.name, ...alternative } }
  switch (likelihood) {
    case 'certain':
      return { decoder: asFloats }
    case 'likely':
      return ambiguous(asFloats, integer.name)
    case 'possible':
      return ambiguous(asIntegers, float.name)
    case 'no':
      // A Protobuf message starts with 0x08 if its field 1 is an integer.
      return values.every(bytes => bytes[0] === 0x08) ? ambiguous(asIntegers, 'protobuf') : { decoder: asIntegers }
  }
}

/** Keys are nearly always ids, so they are integers unless that is out of the question. */
function estimateForKeys(keys: readonly Buffer[]): 'certain' | 'possible' | 'no' {
  const likelihood = estimateFloatLikelihood(keys)
  if (likelihood === 'no') return 'no'
  return keys.every(isRound) && (keys.length > 1 || keys[0]?.length === 8) ? 'certain' : 'possible'
}

/** Whether a value is a float even among small integers. One in a hundred 32-bit ids looks like a round float, so such keys never are. */
function isFloatOnItsOwn(bytes: Uint8Array, part: Part): boolean {
  if (bytes.length === 8) return float64Decoder.recognise(bytes, true) !== undefined && (part === 'value' || isRound(bytes))
  return part === 'value' && float32.recognise(bytes, true) !== undefined && isRound(bytes)
}

/** As floats, small integers are next to zero, next to infinity or invalid. */
const isIntegerOnItsOwn = (bytes: Uint8Array): boolean => isSmallInteger(bytes) && !isRound(bytes) && readFloat(bytes) !== 0

type Alternative = Omit<Ambiguity, 'current'>

/** Without a byte order mark, short words in UTF-16 have the size of a number. */
function findUtf16(values: readonly Buffer[]): Alternative | undefined {
  const isAscii = (bytes: Buffer) => /^[ -~]{2,}$/.test(bytes.toString('utf16le'))
  if (measureShare(values, isAscii) >= 0.9) return { others: ['utf-16le'] }
  return measureShare(values, bytes => isAscii(Buffer.from(bytes).swap16())) >= 0.9 ? { others: ['utf-16be'] } : undefined
}

/** Confluent's five-byte header and three bytes of Avro have the size of a long. */
function findSchemaId(values: readonly Buffer[], others: readonly SampledValue[]): Alternative | undefined {
  const [first] = values
  if (first?.length !== 8 || first[0] !== 0) return undefined
  const id = first.readUInt32BE(1)
  const hasHeader = (bytes: Buffer) => bytes.subarray(0, 5).equals(first.subarray(0, 5))
  if (id === 0 || !values.every(hasHeader)) return undefined
  // Avro's integers and ASCII strings end with a byte below 0x80, and its encoding doubles positive integers.
  const endsLikeAvro = values.every(bytes => bytes.readInt8(7) >= 0)
  const isCounter = areClose(values) && values.some(bytes => bytes.readInt8(7) % 2 !== 0)
  const isLikely =
    others.some(({ bytes }) => hasHeader(bytes)) || (id < 10_000 && values.length >= 4 && endsLikeAvro && !isCounter)
  return isLikely ? { others: [], unsupported: `Avro with schema id ${id}, which needs its registry or schema file` } : undefined
}

/** In little-endian numbers, the last byte is the most significant one, so it hardly varies. */
function findLittleEndian(size: 2 | 4 | 8, values: readonly Buffer[]): Alternative | undefined {
  const countDistinct = (at: number) => new Set(values.map(bytes => bytes[at])).size
  if (countDistinct(size - 1) * 3 > values.length) return undefined
  const reversed = values.map(bytes => Buffer.from(bytes.toReversed()))
  const isFirstByteVaried = countDistinct(0) > Math.max(countDistinct(size - 1) + 1, Math.min(values.length, 64) / 3)
  const likelihood = size === 2 ? 'no' : estimateFloatLikelihood(reversed)
  if ((likelihood === 'certain' || likelihood === 'likely') && (isFirstByteVaried || reversed.every(isRound)))
    return { others: ['hex'], unsupported: 'little-endian floats' }
  const areIntegers = isFirstByteVaried && measureShare(reversed, isSmallInteger) >= 0.9
  return areIntegers ? { others: ['hex'], unsupported: 'little-endian integers' } : undefined
}

/** Whether the first byte holds nothing but the sign of a big-endian integer. */
const isSmallInteger = (bytes: Uint8Array): boolean => bytes[0] === 0 || bytes[0] === 0xff

/**
 * Applies a decoder to all values of this size, except those that describe themselves. A value that is typical of the sample is decoded
 * even if it happens to look like text. JSON is always left as it is, and so is an untypical value that `fitsOtherFormat`.
 */
function applyToSize(
  decoder: Decoder,
  size: number,
  isTypical: (bytes: Uint8Array) => boolean,
  fitsOtherFormat?: (bytes: Uint8Array) => boolean,
): Decoder {
  const reason = `${size} bytes, like other records of this topic`
  return {
    ...decoder,
    recognise(bytes) {
      if (bytes.length !== size) return undefined
      const matchesSample = isTypical(bytes)
      if (matchesSample && bytes[0] !== 0x7b && bytes[0] !== 0x5b) return reason
      if (!matchesSample && fitsOtherFormat?.(bytes) === true) return undefined
      const format = detectDecoder(bytes)
      if (format === 'json' || (size === 16 && isMarkup(bytes)) || (format === 'protobuf' && decoder === hex)) return undefined
      return matchesSample || !isSelfDescribing(format) ? reason : undefined
    },
  }
}

function readFloat(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return bytes.length === 4 ? view.getFloat32(0) : view.getFloat64(0)
}

/** A quarter of all 32-bit integers, and 3% of 64-bit ones, are floats of such a magnitude. Counters and current timestamps are not. */
const isOrdinary = (value: number): boolean => Math.abs(value) >= 1e-7 && Math.abs(value) < 1e13

/** Physical quantities and probabilities have a wider range, which includes 13% of all 64-bit integers. */
const isScientificDouble = (bytes: Uint8Array): boolean =>
  bytes.length === 8 && Math.abs(Math.log10(Math.abs(readFloat(bytes)))) < 40

/** Whether the float has as few digits as people write. This is true of 1% of random 32-bit values, and of no 64-bit ones. */
function isRound(bytes: Uint8Array): boolean {
  const value = readFloat(bytes)
  if (!Number.isFinite(value)) return bytes.subarray(2).every(byte => byte === 0)
  if (isSmallInteger(bytes) || value === 0) return false
  return bytes.length === 4 ? countSignificantDigits(shortestFloat32(value)) <= 5 : countSignificantDigits(value) <= 12
}

/** Estimates how likely it is that the values are floats rather than integers. */
function estimateFloatLikelihood(values: readonly Buffer[]): 'certain' | 'likely' | 'possible' | 'no' {
  const isFloat32 = values[0]?.length === 4
  const roundShare = measureShare(values, isRound)
  if (roundShare >= 0.9) {
    const mayBeChance = isFloat32 && values.length === 1 && !values.every(bytes => isOrdinary(readFloat(bytes)))
    return mayBeChance ? 'possible' : 'certain'
  }
  const ordinaryShare = measureShare(values, bytes => isOrdinary(readFloat(bytes)) || isRound(bytes))
  if (ordinaryShare >= 0.9) return estimateForOrdinary(values, isFloat32)
  const areScientific = values.length > 1 && measureShare(values, isScientificDouble) >= 0.9 && !areClose(values)
  if (areScientific) return values.length >= convincingCount ? 'certain' : 'likely'
  return ordinaryShare >= 0.5 || roundShare >= 0.2 ? 'possible' : 'no'
}

/** For values that are floats of an ordinary magnitude, but have many digits. Large ids look like that too. */
function estimateForOrdinary(values: readonly Buffer[], isFloat32: boolean): 'certain' | 'likely' | 'possible' {
  const steps = values.length >= convincingCount ? [...new Set(computeGaps(values))].map(Number) : []
  // The gaps between ids are equal or random. A measurement that changes steadily is rounded to gaps that are nearly equal.
  const isSteady = steps.length > 1 && Math.min(...steps) > 2 && Math.max(...steps) < 2 * Math.min(...steps)
  if (areClose(values)) return isSteady ? 'likely' : 'possible'
  if (steps.length === 1 && isFloat32 && steps.every(step => step % 10 === 0)) return 'possible'
  if (!isFloat32) return values.length > 1 ? 'certain' : 'likely'
  // These are also the epoch seconds of 2011 to 2015.
  if (values.every(bytes => readFloat(bytes) >= 1e9)) return 'possible'
  if (values.length === 1) return float32.recognise(values[0] as Buffer, true) === undefined ? 'possible' : 'likely'
  // Ids around a billion have the same bytes as floats, but no negative ones beside them.
  const hasBothSigns = new Set(values.map(bytes => readFloat(bytes) < 0)).size > 1
  return hasBothSigns && values.length >= convincingCount ? 'certain' : 'likely'
}

/** Returns the differences between the sorted values, read as integers. */
function computeGaps(values: readonly Buffer[]): bigint[] {
  const sorted = values.toSorted(Buffer.compare).map(bytes => BigInt(`0x${bytes.toString('hex')}`))
  return sorted.slice(1).map((value, index) => value - (sorted[index] as bigint))
}

/** Whether neighbours differ as ids do. As floats, they would differ only in their last digits. */
function areClose(values: readonly Buffer[]): boolean {
  const gaps = computeGaps(values)
  return measureShare(gaps, gap => gap <= 16n) > 0.5 || (gaps.length > 0 && gaps.reduce((sum, gap) => sum + gap) < 8_192n)
}
