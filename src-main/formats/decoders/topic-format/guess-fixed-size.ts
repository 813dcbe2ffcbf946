import type { DecoderName } from '../../../contract/decoders.ts'
import { digitsOf, float32, float64Decoder, hex, int16Decoder, int32Decoder, int64Decoder, uuidDecoder } from '../binary.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { separatedText } from '../text.ts'
import { shortestFloat32 } from '../value-text.ts'
import { type Guess, isMarkup, isOtherBinary, isSelfDescribing, isTextName, type SampledValue, shareOf } from './guess.ts'
import { guessEncoding } from './guess-encoding.ts'

/** The sizes of what Kafka's serializers write for numbers, and of a UUID. */
export const fixedSizes = [2, 4, 8, 16] as const
export type FixedSize = (typeof fixedSizes)[number]

const integers = { 2: int16Decoder, 4: int32Decoder, 8: int64Decoder, 16: uuidDecoder } as const

/** With fewer distinct values, a pattern may be a coincidence. */
const convincingCount = 6
/** Western words, or pairs of bytes as in Chinese and Korean. Few numbers look like this. */
const wordPattern = /^[\w .,:;!?'/\xc0-\xff-]+$|^(?:[\xa1-\xfe]{2})+$/

/** Decides what the distinct values of one size are. `others` are the sample's values of other sizes. */
export function guessFixedSize(size: FixedSize, values: readonly SampledValue[], others: readonly SampledValue[]): Guess {
  if (shareOf(values, ({ bytes, format }) => isSelfDescribing(format) || (size > 4 && isMarkup(bytes))) >= 0.9) return {}
  const isAmongText = others.filter(isText).length >= values.length
  if (isAmongText && values.every(isText)) return {}
  const recognise = (bytes: Uint8Array) => (bytes.length === size ? separatedText.recognise(bytes, true) : undefined)
  if (isAmongText && values.every(value => isText(value) || recognise(value.bytes) !== undefined))
    return { decoder: { ...separatedText, recognise } }
  // In binary data of varying size, some values have the size of a number.
  const binary = others.filter(it => isOtherBinary(it) && !isSelfDescribing(it.format) && !(it.bytes.length in integers))
  if (binary.length >= convincingCount && binary.length > values.length) return { decoder: forTopic(hex, size, () => false) }
  const bare = values.filter(({ format }) => !isSelfDescribing(format)).map(({ bytes }) => bytes)
  const guess = size === 16 ? guessUuid(bare) : guessNumber(size, bare)
  return guessWords(values, guess) ?? guess
}

const isText = ({ format, isEncodedText }: SampledValue): boolean => isEncodedText || isTextName(format)

/** Returns undefined unless all values are words. Their encoding is then decided like that of any other text. */
function guessWords(values: readonly SampledValue[], { decoder = hex, doubt }: Guess): Guess | undefined {
  const isWord = ({ bytes, format }: SampledValue) =>
    isTextName(format) || (format === 'hex' && bytes.length === 16) || wordPattern.test(bytes.toString('latin1'))
  if (!values.every(isText) || !(values.length >= 4 * convincingCount || values.every(isWord))) return undefined
  const current = guessEncoding(
    values.filter(it => it.isEncodedText),
    [],
  ).decoder?.name
  if (current === undefined) return undefined
  return values.length >= convincingCount || decoder.name === 'hex'
    ? {}
    : { doubt: { current, others: [decoder.name, ...(doubt?.others ?? [])] } }
}

function guessUuid(values: readonly Buffer[]): Guess {
  const isUuid = (bytes: Uint8Array) => uuidDecoder.recognise(bytes, true) !== undefined
  return { decoder: shareOf(values, isUuid) > 0.5 ? forTopic(uuidDecoder, 16, isUuid) : forTopic(hex, 16, () => false) }
}

function guessNumber(size: 2 | 4 | 8, values: readonly Buffer[]): Guess {
  const integer = integers[size]
  const float = size === 4 ? float32 : float64Decoder
  // Small integers never look like another format. Beside them, a value that does is a stray record.
  const hasLarge = size === 2 || shareOf(values, isSmall) < 0.9
  const asIntegers = forTopic(integer, size, bytes => hasLarge || isSmall(bytes))
  const asFloats = forTopic(float, size, bytes => isOrdinary(readFloat(bytes)))
  const between = (decoder: Decoder, other: DecoderName) => ({ decoder, doubt: { current: decoder.name, others: [other] } })
  switch (size === 2 ? 'no' : weighFloats(values)) {
    case 'certain':
      return { decoder: asFloats }
    case 'likely':
      return between(asFloats, integer.name)
    case 'possible':
      return between(asIntegers, float.name)
    case 'no':
      // This is the tag of an integer in the first field.
      return values.every(bytes => bytes[0] === 0x08) ? between(asIntegers, 'protobuf') : { decoder: asIntegers }
  }
}

const isSmall = (bytes: Uint8Array): boolean => bytes[0] === 0 || bytes[0] === 0xff

/** Takes all values of this size, except those that describe themselves. If one `fits` the sample, that is a coincidence, unless it is JSON. */
function forTopic(decoder: Decoder, size: number, fits: (bytes: Uint8Array) => boolean): Decoder {
  const reason = `${size} bytes, like other records of this topic`
  return {
    ...decoder,
    recognise(bytes) {
      if (bytes.length !== size) return undefined
      const isFitting = fits(bytes)
      if (isFitting && bytes[0] !== 0x7b && bytes[0] !== 0x5b) return reason
      const format = detectDecoder(bytes)
      if (format === 'json' || (size === 16 && isMarkup(bytes)) || (format === 'protobuf' && decoder === hex)) return undefined
      return isFitting || !isSelfDescribing(format) ? reason : undefined
    },
  }
}

function readFloat(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return bytes.length === 4 ? view.getFloat32(0) : view.getFloat64(0)
}

/** A quarter of all 32-bit integers, and 3% of 64-bit ones, are floats of such a magnitude. Counters and current timestamps are not. */
const isOrdinary = (value: number): boolean => Math.abs(value) >= 1e-7 && Math.abs(value) < 1e13

/** Whether the float has as few digits as people write. This is true of 1% of random 32-bit values, and of no 64-bit ones. */
function isRound(bytes: Buffer): boolean {
  const value = readFloat(bytes)
  if (!Number.isFinite(value)) return bytes.subarray(2).every(byte => byte === 0)
  if (isSmall(bytes) || value === 0) return false
  return bytes.length === 4 ? digitsOf(shortestFloat32(value)) <= 5 : digitsOf(value) <= 12
}

/** Returns how much speaks for floats rather than integers. */
function weighFloats(values: readonly Buffer[]): 'certain' | 'likely' | 'possible' | 'no' {
  const isFloat32 = values[0]?.length === 4
  const round = shareOf(values, isRound)
  const ordinary = shareOf(values, bytes => isOrdinary(readFloat(bytes)) || isRound(bytes))
  if (round >= 0.9)
    return values.length > 1 || !isFloat32 || values.every(it => isOrdinary(readFloat(it))) ? 'certain' : 'possible'
  if (ordinary < 0.9) return ordinary >= 0.5 || round >= 0.2 ? 'possible' : 'no'
  if (areClose(values)) return 'possible'
  if (!isFloat32) return values.length > 1 ? 'certain' : 'likely'
  // These are also the epoch seconds of 2011 to 2015.
  if (values.every(bytes => readFloat(bytes) >= 1e9)) return 'possible'
  if (values.length === 1) return float32.recognise(values[0] as Buffer, true) === undefined ? 'possible' : 'likely'
  // Ids around a billion have the same bytes as floats, but no negative ones beside them.
  const hasBothSigns = new Set(values.map(bytes => readFloat(bytes) < 0)).size > 1
  return hasBothSigns && values.length >= convincingCount ? 'certain' : 'likely'
}

/** Whether neighbours differ as ids do. As floats, they would differ only in their last digits. */
function areClose(values: readonly Buffer[]): boolean {
  const sorted = values.toSorted(Buffer.compare).map(bytes => BigInt(`0x${bytes.toString('hex')}`))
  const gaps = sorted.slice(1).map((value, index) => value - (sorted[index] as bigint))
  return shareOf(gaps, gap => gap <= 16n) > 0.5 || (gaps.length > 0 && gaps.reduce((sum, gap) => sum + gap) < 8_192n)
}
