// Guesses whether sampled keys or values of 2, 4, 8 or 16 bytes are integers, floats, UUIDs, short text or other binary data.
// One value rarely tells: 41 9f eb 85 is both the float 19.99 and the integer 1100999557. It is taken for a float if the other
// values of its size are floats with few decimal digits too. Values that are self-describing, such as JSON or CBOR, need no guess.
import { openBrace, openBracket } from '../../json/json-bytes.ts'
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

type NumberSize = Exclude<FixedSize, 16>
type Part = 'key' | 'value'

/** A UUID counts as the integer of 16 bytes. */
const integerDecoders = { 2: int16Decoder, 4: int32Decoder, 8: int64Decoder, 16: uuidDecoder } as const

/** How likely it is that values are floats rather than integers. */
type FloatLikelihood = 'certain' | 'likely' | 'possible' | 'no'

/** The guess that no decoder applies to the whole size, so that the format of each value is detected on its own. */
const detectEachValue: Guess = {}

/** The fraction of the values that counts as nearly all. It allows for a few stray records. */
const nearlyAll = 0.9
/** The first byte of a Protobuf message whose field 1 is an integer. */
const protobufFirstTag = 0x08
/** Confluent's header is a zero byte and a schema id of four bytes. */
const confluentHeaderBytes = 5

/** With fewer distinct values, a pattern may be a coincidence. */
const convincingCount = 6
/** Western words, or pairs of bytes as in Chinese and Korean. Few numbers look like this. */
const wordPattern = /^[\w .,:;!?'/\xc0-\xff-]+$|^(?:[\xa1-\xfe]{2})+$/

/** Decides what the distinct sampled values of one size are. The sampled values of other sizes serve as context. */
export function guessFixedSize(
  size: FixedSize,
  values: readonly SampledValue[],
  otherSizeValues: readonly SampledValue[],
  part: Part = 'value',
): Guess {
  const isRecognisable = ({ bytes, format }: SampledValue) => isSelfDescribing(format) || (size > 4 && isMarkup(bytes))
  if (measureShare(values, isRecognisable) >= nearlyAll) return detectEachValue
  const textGuess = guessTextAmongText(size, values, otherSizeValues)
  if (textGuess !== undefined) return textGuess
  if (isVariableSizeBinary(values, otherSizeValues)) return { decoder: applyHexToSize(size) }
  const unrecognisedValues = values.filter(({ format }) => !isSelfDescribing(format)).map(({ bytes }) => bytes)
  const binaryGuess = size === 16 ? guessUuid(unrecognisedValues) : guessNumber(size, unrecognisedValues, otherSizeValues, part)
  return guessEncodedWords(values, binaryGuess) ?? guessTextWithOutliers(size, values) ?? binaryGuess
}

/** In a topic of text, some values have the size of a number, such as "paid" beside "shipped". */
function guessTextAmongText(
  size: FixedSize,
  values: readonly SampledValue[],
  otherSizeValues: readonly SampledValue[],
): Guess | undefined {
  const isAmongText = otherSizeValues.filter(isText).length >= values.length
  if (!isAmongText) return undefined
  if (values.every(isText)) return detectEachValue
  const recognise = (bytes: Uint8Array) => (bytes.length === size ? recogniseWhole(separatedText, bytes) : undefined)
  const areTextWithSeparators = values.every(value => isText(value) || recognise(value.bytes) !== undefined)
  return areTextWithSeparators ? { decoder: { ...separatedText, recognise } } : undefined
}

/** Whether the topic mostly has binary data of varying size, so that these values have the size of a number only by chance. */
function isVariableSizeBinary(values: readonly SampledValue[], otherSizeValues: readonly SampledValue[]): boolean {
  const binaryValues = otherSizeValues.filter(
    it => isOtherBinary(it) && !isSelfDescribing(it.format) && !(it.bytes.length in integerDecoders),
  )
  return binaryValues.length >= convincingCount && binaryValues.length > values.length
}

/** Returns why a complete value looks like the decoder's format, or undefined if it doesn't. */
const recogniseWhole = (decoder: Decoder, bytes: Uint8Array): string | undefined => decoder.recognise(bytes, true)

/**
 * Detects short codes such as "PAID" and "OPEN" among a few binary outliers. Returns undefined if the values are not mostly text.
 * Counts records rather than distinct values, because a topic of a few codes has no more distinct values than outliers.
 */
function guessTextWithOutliers(size: FixedSize, values: readonly SampledValue[]): Guess | undefined {
  const selfDescribingValues = values.filter(({ format }) => isSelfDescribing(format))
  const words = selfDescribingValues.filter(({ bytes }) => /^[\w.-]+$/.test(bytes.toString('latin1')))
  const recordCount = countRecords(values)
  const isMostlyText = countRecords(selfDescribingValues) >= 0.75 * recordCount || countRecords(words) > recordCount / 2
  if (!isMostlyText) return undefined
  const areRepeated = countRecords(selfDescribingValues) >= 3 * selfDescribingValues.length
  if (!areRepeated && isCounterThatLooksLikeText(size, values)) return undefined
  // The shorter a number is, the more easily it looks like text, so short values need more evidence.
  const isCertain = size > 4 || (areRepeated && (size === 4 || selfDescribingValues.length > 1))
  if (isCertain) return detectEachValue
  return { ambiguity: { current: selfDescribingValues[0]?.format ?? 'text', others: [integerDecoders[size].name] } }
}

/** A counter looks like text while its last byte is a printable character. Its other values differ from that text only in the last byte. */
function isCounterThatLooksLikeText(size: FixedSize, values: readonly SampledValue[]): boolean {
  const withoutLastByte = ({ bytes }: SampledValue) => bytes.toString('hex', 0, size - 1)
  const textPrefixes = new Set(values.filter(({ format }) => isSelfDescribing(format)).map(withoutLastByte))
  const outliers = values.filter(({ format }) => !isSelfDescribing(format))
  return measureShare(outliers, it => textPrefixes.has(withoutLastByte(it))) > 0.5
}

/** Whether a value was detected as text, or could be text in an encoding other than UTF-8. */
const isText = ({ format, isEncodedText }: SampledValue): boolean => isEncodedText || isTextName(format)

/**
 * Detects words that are not in UTF-8, such as "Köln" in Latin-1, and returns undefined for other values. The encoding is then
 * decided like that of any other text. With few values, the decoder of `binaryGuess` is offered as an alternative.
 */
function guessEncodedWords(values: readonly SampledValue[], binaryGuess: Guess): Guess | undefined {
  const { decoder = hex, ambiguity } = binaryGuess
  const isUnrecognisedUuidSize = ({ bytes, format }: SampledValue) => format === 'hex' && bytes.length === 16
  const isWord = (value: SampledValue) =>
    isTextName(value.format) || isUnrecognisedUuidSize(value) || wordPattern.test(value.bytes.toString('latin1'))
  if (!values.every(isText)) return undefined
  const isConvincing = values.length >= 4 * convincingCount || values.every(isWord)
  if (!isConvincing) return undefined
  const encodedTexts = values.filter(it => it.isEncodedText)
  const encoding = guessEncoding(encodedTexts, []).decoder?.name
  if (encoding === undefined) return undefined
  return values.length >= convincingCount || decoder.name === 'hex'
    ? detectEachValue
    : { ambiguity: { current: encoding, others: [decoder.name, ...(ambiguity?.others ?? [])] } }
}

function guessUuid(values: readonly Buffer[]): Guess {
  const isUuid = (bytes: Uint8Array) => recogniseWhole(uuidDecoder, bytes) !== undefined
  return {
    decoder: measureShare(values, isUuid) > 0.5 ? applyToSize(uuidDecoder, 16, isUuid) : applyHexToSize(16),
  }
}

function guessNumber(size: NumberSize, values: readonly Buffer[], otherSizeValues: readonly SampledValue[], part: Part): Guess {
  const estimate = part === 'key' ? estimateForKeys : estimateFloatLikelihood
  // Kafka has no serializer for floats of 2 bytes.
  const likelihood = size === 2 ? 'no' : estimate(values)
  if (favoursFloats(likelihood)) {
    const asIntegers = likelihood === 'certain' ? undefined : { others: [integerDecoders[size].name] }
    return toGuess(createFloatDecoder(size), findUtf16(values) ?? asIntegers)
  }
  const asFloats = likelihood === 'possible' ? { others: [selectFloatDecoder(size).name] } : undefined
  const alternative =
    findUtf16(values) ??
    findSchemaId(values, otherSizeValues) ??
    findLittleEndian(size, values) ??
    asFloats ??
    findProtobuf(values)
  return toGuess(createIntegerDecoder(size, values, part), alternative)
}

const favoursFloats = (likelihood: FloatLikelihood): boolean => likelihood === 'certain' || likelihood === 'likely'

const selectFloatDecoder = (size: NumberSize): Decoder => (size === 4 ? float32 : float64Decoder)

/** Another reading of the values, which is mentioned to the user. `others` are the decoders that are offered for it. */
type Alternative = Omit<Ambiguity, 'current'>

const toGuess = (decoder: Decoder, alternative: Alternative | undefined): Guess =>
  alternative === undefined ? { decoder } : { decoder, ambiguity: { current: decoder.name, ...alternative } }

function createFloatDecoder(size: NumberSize): Decoder {
  const isTypical = (bytes: Uint8Array) => hasEverydayMagnitude(readFloat(bytes)) || isScientificDouble(bytes)
  return applyToSize(selectFloatDecoder(size), size, isTypical, isIntegerOnItsOwn)
}

function createIntegerDecoder(size: NumberSize, values: readonly Buffer[], part: Part): Decoder {
  const isFloat = (bytes: Uint8Array) => isFloatOnItsOwn(bytes, part)
  const integers = values.filter(bytes => !isFloat(bytes))
  // If nearly all integers are small, a large one that also fits another format is more likely a stray record in that format.
  const areLargeIntegersTypical = size === 2 || measureShare(integers, isSmallInteger) < nearlyAll
  return applyToSize(integerDecoders[size], size, bytes => areLargeIntegersTypical || isSmallInteger(bytes), isFloat)
}

/** Estimates how likely it is that keys are floats. Keys are nearly always ids, so only floats with few digits count as certain. */
function estimateForKeys(keys: readonly Buffer[]): FloatLikelihood {
  const likelihood = estimateFloatLikelihood(keys)
  if (likelihood === 'no') return 'no'
  // A single key of 4 bytes may have few digits by chance.
  const hasEnoughEvidence = keys.length > 1 || keys[0]?.length === 8
  return keys.every(isShortFloat) && hasEnoughEvidence ? 'certain' : 'possible'
}

/**
 * Whether a value is shown as a float even if the others are small integers. A key of 4 bytes never is, because one in a hundred
 * 32-bit ids looks like a float with few digits.
 */
function isFloatOnItsOwn(bytes: Uint8Array, part: Part): boolean {
  if (bytes.length === 8) return recogniseWhole(float64Decoder, bytes) !== undefined && (part === 'value' || isShortFloat(bytes))
  return part === 'value' && recogniseWhole(float32, bytes) !== undefined && isShortFloat(bytes)
}

/** Whether a value is shown as an integer even if the others are floats. Read as a float, a small integer is tiny, huge or NaN. */
const isIntegerOnItsOwn = (bytes: Uint8Array): boolean => isSmallInteger(bytes) && !isShortFloat(bytes) && readFloat(bytes) !== 0

const findProtobuf = (values: readonly Buffer[]): Alternative | undefined =>
  values.every(bytes => bytes[0] === protobufFirstTag) ? { others: ['protobuf'] } : undefined

/** Without a byte order mark, short words in UTF-16 have the size of a number. */
function findUtf16(values: readonly Buffer[]): Alternative | undefined {
  const isAscii = (bytes: Buffer) => /^[ -~]{2,}$/.test(bytes.toString('utf16le'))
  if (measureShare(values, isAscii) >= nearlyAll) return { others: ['utf-16le'] }
  return measureShare(values, bytes => isAscii(Buffer.from(bytes).swap16())) >= nearlyAll ? { others: ['utf-16be'] } : undefined
}

/** Detects Avro that is taken for a long: Confluent's header and three bytes of Avro are eight bytes too. */
function findSchemaId(values: readonly Buffer[], otherSizeValues: readonly SampledValue[]): Alternative | undefined {
  const [first] = values
  if (first?.length !== 8 || first[0] !== 0) return undefined
  const id = first.readUInt32BE(1)
  const hasHeader = (bytes: Buffer) => bytes.subarray(0, confluentHeaderBytes).equals(first.subarray(0, confluentHeaderBytes))
  if (id === 0 || !values.every(hasHeader)) return undefined
  const isHeaderInOtherSizes = otherSizeValues.some(({ bytes }) => hasHeader(bytes))
  const isPlausibleId = id < 10_000
  const isLikely = isHeaderInOtherSizes || (isPlausibleId && endLikeAvro(values))
  return isLikely ? { others: [], unsupported: `Avro with schema id ${id}, which needs its registry or schema file` } : undefined
}

/** Whether values of 8 bytes end as Avro does. Fewer than four values may do so by chance. */
function endLikeAvro(values: readonly Buffer[]): boolean {
  const lastBytes = values.map(bytes => bytes.readUInt8(7))
  // Avro doubles positive integers, so close values that include odd ones are more likely a plain counter.
  const isCounter = areCloseAsIntegers(values) && lastBytes.some(byte => byte % 2 !== 0)
  // Avro's integers and ASCII strings end with a byte below 0x80.
  return values.length >= 4 && !isCounter && lastBytes.every(byte => byte < 0x80)
}

/** Detects little-endian numbers, such as 01 00 00 00, 02 00 00 00: their first byte varies, and their last byte hardly does. */
function findLittleEndian(size: NumberSize, values: readonly Buffer[]): Alternative | undefined {
  const isLastByteVaried = countDistinctBytes(values, size - 1) * 3 > values.length
  if (isLastByteVaried) return undefined
  const reversed = values.map(bytes => Buffer.from(bytes.toReversed()))
  const isFirstByteVaried = variesMostlyInFirstByte(size, values)
  const areFloats = size !== 2 && favoursFloats(estimateFloatLikelihood(reversed))
  if (areFloats && (isFirstByteVaried || reversed.every(isShortFloat)))
    return { others: ['hex'], unsupported: 'little-endian floats' }
  const areIntegers = isFirstByteVaried && measureShare(reversed, isSmallInteger) >= nearlyAll
  return areIntegers ? { others: ['hex'], unsupported: 'little-endian integers' } : undefined
}

const countDistinctBytes = (values: readonly Buffer[], at: number): number => new Set(values.map(bytes => bytes[at])).size

function variesMostlyInFirstByte(size: NumberSize, values: readonly Buffer[]): boolean {
  const firstByteVariety = countDistinctBytes(values, 0)
  // A byte has only 256 values, so the required variety stops growing with the sample.
  const requiredVariety = Math.min(values.length, 64) / 3
  return firstByteVariety > requiredVariety && firstByteVariety > countDistinctBytes(values, size - 1) + 1
}

/** Whether the first byte holds nothing but the sign of a big-endian integer. */
const isSmallInteger = (bytes: Uint8Array): boolean => bytes[0] === 0 || bytes[0] === 0xff

/**
 * Returns a decoder that claims the values of one size:
 * - A value that `isTypical` of the sample is claimed even if it happens to look like text.
 * - Any other value is claimed unless it is self-describing or `fitsOtherFormat`.
 * - JSON is never claimed.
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
      const mayBeJson = bytes[0] === openBrace || bytes[0] === openBracket
      if (matchesSample && !mayBeJson) return reason
      if (!matchesSample && fitsOtherFormat?.(bytes) === true) return undefined
      const format = detectDecoder(bytes)
      const hasBetterFormat = format === 'json' || (size === 16 && isMarkup(bytes)) || (format === 'protobuf' && decoder === hex)
      if (hasBetterFormat) return undefined
      return matchesSample || !isSelfDescribing(format) ? reason : undefined
    },
  }
}

/** Shows the values of one size in hex, except those that have a format of their own. No value counts as typical. */
const applyHexToSize = (size: number): Decoder => applyToSize(hex, size, () => false)

function readFloat(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return bytes.length === 4 ? view.getFloat32(0) : view.getFloat64(0)
}

/**
 * Whether a float has an everyday magnitude. Read as floats, a quarter of all 32-bit integers and 3% of all 64-bit integers have
 * one, but counters and current timestamps don't.
 */
const hasEverydayMagnitude = (value: number): boolean => Math.abs(value) >= 1e-7 && Math.abs(value) < 1e13

/** Whether a double is between 1e-40 and 1e40, like physical quantities. So are 13% of all 64-bit integers, read as doubles. */
const isScientificDouble = (bytes: Uint8Array): boolean =>
  bytes.length === 8 && Math.abs(Math.log10(Math.abs(readFloat(bytes)))) < 40

/**
 * Whether the float has as few digits as people write, like 19.99. This is true of 1% of random 32-bit values, and of practically
 * no 64-bit ones. The standard encodings of NaN and infinity count too.
 */
function isShortFloat(bytes: Uint8Array): boolean {
  const value = readFloat(bytes)
  if (!Number.isFinite(value)) return bytes.subarray(2).every(byte => byte === 0)
  if (isSmallInteger(bytes) || value === 0) return false
  return bytes.length === 4 ? countSignificantDigits(shortestFloat32(value)) <= 5 : countSignificantDigits(value) <= 12
}

/** Estimates how likely it is that the values are floats rather than integers. */
function estimateFloatLikelihood(values: readonly Buffer[]): FloatLikelihood {
  const isFloat32 = values[0]?.length === 4
  const shortFloatShare = measureShare(values, isShortFloat)
  if (shortFloatShare >= nearlyAll) {
    const mayBeChance = isFloat32 && values.length === 1 && !values.every(bytes => hasEverydayMagnitude(readFloat(bytes)))
    return mayBeChance ? 'possible' : 'certain'
  }
  const everydayShare = measureShare(values, bytes => hasEverydayMagnitude(readFloat(bytes)) || isShortFloat(bytes))
  if (everydayShare >= nearlyAll) return estimateForLongFloats(values, isFloat32)
  const areScientific = values.length > 1 && measureShare(values, isScientificDouble) >= nearlyAll && !areCloseAsIntegers(values)
  if (areScientific) return values.length >= convincingCount ? 'certain' : 'likely'
  return everydayShare >= 0.5 || shortFloatShare >= 0.2 ? 'possible' : 'no'
}

/** For values that are floats of an everyday magnitude, but have many digits. Large ids look like that too. */
function estimateForLongFloats(values: readonly Buffer[], isFloat32: boolean): FloatLikelihood {
  if (areCloseAsIntegers(values)) return isSteadyMeasurement(values) ? 'likely' : 'possible'
  if (isFloat32) return estimateForScatteredFloat32(values)
  return values.length > 1 ? 'certain' : 'likely'
}

/** Far more 32-bit integers than 64-bit ones look like everyday floats, so common kinds of integers are ruled out first. */
function estimateForScatteredFloat32(values: readonly Buffer[]): FloatLikelihood {
  if (areIdsInDecimalSteps(values)) return 'possible'
  // Floats from a billion upwards have the same bytes as the epoch seconds of 2011 to 2015.
  if (values.every(bytes => readFloat(bytes) >= 1e9)) return 'possible'
  if (values.length === 1) return recogniseWhole(float32, values[0] as Buffer) === undefined ? 'possible' : 'likely'
  // Ids around a billion look like positive floats. Negative floats beside them rule out ids.
  const hasBothSigns = new Set(values.map(bytes => readFloat(bytes) < 0)).size > 1
  return hasBothSigns && values.length >= convincingCount ? 'certain' : 'likely'
}

/** The gaps between ids are equal or random. A measurement that changes steadily is rounded to gaps that are nearly equal. */
function isSteadyMeasurement(values: readonly Buffer[]): boolean {
  if (values.length < convincingCount) return false
  const gaps = listDistinctGaps(values)
  const smallestGap = Math.min(...gaps)
  return gaps.length > 1 && smallestGap > 2 && Math.max(...gaps) < 2 * smallestGap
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
function areCloseAsIntegers(values: readonly Buffer[]): boolean {
  const gaps = computeGaps(values)
  if (measureShare(gaps, gap => gap <= 16n) > 0.5) return true
  const range = gaps.reduce((sum, gap) => sum + gap, 0n)
  return gaps.length > 0 && range < 8_192n
}
