// Guesses whether sampled keys or values of 2, 4, 8 or 16 bytes are numbers, UUIDs, short text or other binary data. One value rarely
// tells: 50 41 49 44 is both the text "PAID" and the integer 1346455876. So `guessFixedSize` tests all sampled values of a size together.
//
// Each `SampledValue` is a distinct value, with the `format` that was detected from its bytes alone. A format is *self-describing* if one
// value is normally enough to recognise it, as with plain text, JSON or CBOR.
//
// The resulting `Guess` has a `decoder` if one should be used for the values of this size. If the guess is doubtful, it has an
// `ambiguity`: the UI shows the `current` format, and offers the `others`.
import { hex, uuidDecoder } from '../binary.ts'
import { textWithSeparators } from '../text.ts'
import {
  convincingCount,
  countRecords,
  type Guess,
  isMarkup,
  isOtherBinary,
  isSelfDescribing,
  isTextName,
  measureFraction,
  nearlyAll,
  recogniseWhole,
  type SampledValue,
} from './guess.ts'
import { guessEncoding } from './guess-encoding.ts'
import { guessNumber, integerDecoders } from './guess-number.ts'
import { applyHexToSize, restrictDecoderToSize } from './size-decoder.ts'

/** The sizes of what Kafka's serializers write for numbers, and of a UUID. */
export const fixedSizes = [2, 4, 8, 16] as const
export type FixedSize = (typeof fixedSizes)[number]

/** The guess that no decoder applies to the whole size, so that the format of each value is detected on its own. */
const detectEachValue: Guess = {}

/** Whether a value was detected as text, or could be text in an encoding other than UTF-8. */
const isText = ({ format, isEncodedText }: SampledValue): boolean => isEncodedText || isTextName(format)

/** Decides what the distinct sampled values of one size are. The sampled values of other sizes serve as context. */
export function guessFixedSize(
  size: FixedSize,
  values: readonly SampledValue[],
  otherSizeValues: readonly SampledValue[],
  part: 'key' | 'value' = 'value',
): Guess {
  // 1. Values that reveal their own format need no guess. Up to four bytes may start like XML or JSON (markup) by chance.
  const isRecognisable = ({ bytes, format }: SampledValue) => isSelfDescribing(format) || (size > 4 && isMarkup(bytes))
  if (measureFraction(values, isRecognisable) >= nearlyAll) return detectEachValue

  // 2. If the topic has text or binary data of many sizes, these values are more of the same, and have their size only by chance.
  const textGuess = guessTextAmongText(size, values, otherSizeValues)
  if (textGuess !== undefined) return textGuess
  if (isVariableSizeBinary(values, otherSizeValues)) return { decoder: applyHexToSize(size) }

  // 3. The size is no coincidence, so the default guess is numbers or UUIDs.
  const unrecognisedValues = values.filter(({ format }) => !isSelfDescribing(format)).map(({ bytes }) => bytes)
  const binaryGuess = size === 16 ? guessUuid(unrecognisedValues) : guessNumber(size, unrecognisedValues, otherSizeValues, part)

  // 4. Two kinds of text fail step 1, and override that default: words that are not in UTF-8, and text with binary outliers.
  return guessEncodedWords(values, binaryGuess) ?? guessTextWithOutliers(size, values) ?? binaryGuess
}

/**
 * In a topic of text, some values have the size of a number by chance, such as "paid" beside "shipped". Returns a guess if these values
 * are such text, possibly with control characters as field separators, and undefined otherwise.
 */
function guessTextAmongText(
  size: FixedSize,
  values: readonly SampledValue[],
  otherSizeValues: readonly SampledValue[],
): Guess | undefined {
  const isAmongText = otherSizeValues.filter(isText).length >= values.length
  if (!isAmongText) return undefined
  if (values.every(isText)) return detectEachValue
  // A decoder's `recognise` returns undefined for the values that it does not apply to.
  const recognise = (bytes: Uint8Array) => (bytes.length === size ? recogniseWhole(textWithSeparators, bytes) : undefined)
  const areTextWithSeparators = values.every(value => isText(value) || recognise(value.bytes) !== undefined)
  return areTextWithSeparators ? { decoder: { ...textWithSeparators, recognise } } : undefined
}

/** Whether the topic mostly has binary data of varying size, so that these values have the size of a number only by chance. */
function isVariableSizeBinary(values: readonly SampledValue[], otherSizeValues: readonly SampledValue[]): boolean {
  const hasFixedSize = ({ bytes }: SampledValue) => fixedSizes.includes(bytes.length as FixedSize)
  const binaryValues = otherSizeValues.filter(it => isOtherBinary(it) && !isSelfDescribing(it.format) && !hasFixedSize(it))
  return binaryValues.length >= convincingCount && binaryValues.length > values.length
}

/**
 * Detects short codes such as "PAID" and "OPEN" among a few binary outliers. Returns undefined if the values are not mostly text.
 * It counts records rather than distinct values: two codes in 1,000 records are mostly text, even beside three different outliers.
 */
function guessTextWithOutliers(size: FixedSize, values: readonly SampledValue[]): Guess | undefined {
  // Values this short that are self-describing are practically always text, and not a format such as CBOR.
  const texts = values.filter(({ format }) => isSelfDescribing(format))
  if (!isMostlyText(values, texts)) return undefined
  // Codes recur: on average, each text is in at least three records.
  const areRepeated = countRecords(texts) >= 3 * texts.length
  if (!areRepeated && isCounterThatLooksLikeText(size, values)) return undefined
  if (isCertainlyText(size, texts.length, areRepeated)) return detectEachValue
  // The values are shown as text, and the user is offered integers instead.
  return { ambiguity: { current: texts[0]?.format ?? 'text', others: [integerDecoders[size].name] } }
}

/** Three quarters of the records must be text. More than half is enough if they are plain words, which numbers resemble less often. */
function isMostlyText(values: readonly SampledValue[], texts: readonly SampledValue[]): boolean {
  const words = texts.filter(({ bytes }) => /^[\w.-]+$/.test(bytes.toString('latin1')))
  const recordCount = countRecords(values)
  return countRecords(texts) >= 0.75 * recordCount || countRecords(words) > recordCount / 2
}

/** The shorter a number is, the more easily it looks like text, so short values need more evidence. */
function isCertainlyText(size: FixedSize, distinctTextCount: number, areRepeated: boolean): boolean {
  if (size === 2) return areRepeated && distinctTextCount > 1
  return size > 4 || areRepeated
}

/**
 * Detects a counter whose values sometimes happen to be printable: 41 7e looks like the text "A~", but the next value, 41 7f, does not.
 * In such a sample, most of the binary values differ from one of the texts only in their last byte.
 */
function isCounterThatLooksLikeText(size: FixedSize, values: readonly SampledValue[]): boolean {
  const withoutLastByte = ({ bytes }: SampledValue) => bytes.toString('hex', 0, size - 1)
  const textPrefixes = new Set(values.filter(({ format }) => isSelfDescribing(format)).map(withoutLastByte))
  const outliers = values.filter(({ format }) => !isSelfDescribing(format))
  return measureFraction(outliers, it => textPrefixes.has(withoutLastByte(it))) > 0.5
}

/**
 * Detects words that are not in UTF-8, such as "Köln" in Latin-1, and returns undefined for other values. Such words need no decoder for
 * their size, because they are treated like any other text. If there are only a few, they may still be numbers, so the user is offered
 * the decoder of `binaryGuess` as an alternative.
 */
function guessEncodedWords(values: readonly SampledValue[], binaryGuess: Guess): Guess | undefined {
  if (!values.every(isText)) return undefined
  // A few numbers may pass as encoded text by chance. So the sample must be large, or consist of words.
  const isConvincing = values.length >= 4 * convincingCount || values.every(looksLikeWord)
  if (!isConvincing) return undefined
  const encodedTexts = values.filter(it => it.isEncodedText)
  // `guessEncoding` weighs the texts against the binary values of the sample. Here, all values are text.
  const binaryValues: SampledValue[] = []
  const encoding = guessEncoding(encodedTexts, binaryValues).decoder?.name
  if (encoding === undefined) return undefined
  const binaryFormat = (binaryGuess.decoder ?? hex).name
  const mayBeNumbers = values.length < convincingCount && binaryFormat !== 'hex'
  if (!mayBeNumbers) return detectEachValue
  const otherBinaryFormats = binaryGuess.ambiguity?.others ?? []
  return { ambiguity: { current: encoding, others: [binaryFormat, ...otherBinaryFormats] } }
}

/** Matches words in a Western encoding, or the two-byte characters of Chinese and Korean encodings. Few numbers look like this. */
const wordPattern = /^[\w .,:;!?'/\xc0-\xff-]+$|^(?:[\xa1-\xfe]{2})+$/

function looksLikeWord({ bytes, format }: SampledValue): boolean {
  // No number has 16 bytes, and the format `hex` means that they were not detected as a UUID either. So any text counts as a word.
  const cannotBeNumber = format === 'hex' && bytes.length === 16
  return isTextName(format) || cannotBeNumber || wordPattern.test(bytes.toString('latin1'))
}

/** Guesses UUIDs if most of these values of 16 bytes look like one, and otherwise hex. */
function guessUuid(values: readonly Buffer[]): Guess {
  const isUuid = (bytes: Uint8Array) => recogniseWhole(uuidDecoder, bytes) !== undefined
  const areMostlyUuids = measureFraction(values, isUuid) > 0.5
  return { decoder: areMostlyUuids ? restrictDecoderToSize(uuidDecoder, 16, { isTypical: isUuid }) : applyHexToSize(16) }
}
