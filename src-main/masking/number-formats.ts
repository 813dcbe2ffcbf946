// Detects topics whose keys or values are binary numbers, as Kafka's serializers write them, so that masking treats them as numbers.
// A single number may look like text by chance: the bytes 50 41 49 44 are both "PAID" and the integer 1346455876. So the format is
// guessed from many records, in the same way as the app does when it shows them.
import { detectDecoder } from '../formats/decoders/decode.ts'
import type { Decoder } from '../formats/decoders/decoder.ts'
import { guessFixedSize } from '../formats/decoders/topic-format/guess-fixed-size.ts'
import { decodeReadableText } from './formats/mask-json.ts'

/** Formats are guessed from this many keys or values. */
const guessedFromMax = 200
/** The sizes in bytes that Kafka's serializers write: for int and long, and for short, float and double. */
const integerSizes = [4, 8] as const
const shortOrFloatSizes = [2, 4, 8] as const

/** Returns the size of the keys in bytes if most of them are integers. */
export const detectIntegerKeySize = (keys: readonly Buffer[], hasNoSchema: (key: Buffer) => boolean): number | undefined =>
  integerSizes.find(size => areMostlyIntegers(keys, size, hasNoSchema))

function areMostlyIntegers(keys: readonly Buffer[], size: 4 | 8, hasNoSchema: (key: Buffer) => boolean): boolean {
  const isMajority = (someKeys: readonly Buffer[]) => someKeys.length > keys.length / 2
  const candidates = keys.filter(key => key.length === size && hasNoSchema(key))
  if (!isMajority(candidates)) return false
  const binaryKeys = candidates.filter(key => decodeReadableText(key) === undefined)
  if (isMajority(binaryKeys)) return true
  // Many of the keys are readable as text. The bytes of an integer can be too, so a guess from all of them decides.
  return guessFormat(size, candidates, 'key')?.name.startsWith('int') === true
}

/** Returns the decoder of the values if most of them are shorts, floats or doubles. */
export function detectShortsOrFloats(allValues: readonly Buffer[]): Decoder | undefined {
  const values = allValues.slice(0, guessedFromMax)
  const isUsualSize = (size: number) => values.filter(value => value.length === size).length > values.length / 2
  const usualSize = shortOrFloatSizes.find(isUsualSize)
  if (usualSize === undefined) return undefined
  const decoder = guessFormat(usualSize, values, 'value')
  const isShortOrFloat = decoder !== undefined && (decoder.name === 'int16' || decoder.name.startsWith('float'))
  return isShortOrFloat ? decoder : undefined
}

/** Guesses the format of the keys or values that have this size. */
function guessFormat(size: 2 | 4 | 8, payloads: readonly Buffer[], part: 'key' | 'value'): Decoder | undefined {
  const payloadsOfSize = payloads.filter(bytes => bytes.length === size).slice(0, guessedFromMax)
  const distinctPayloads = new Map(payloadsOfSize.map(bytes => [bytes.toString('hex'), bytes]))
  // Each distinct payload counts once, and has the format that its own bytes suggest.
  const sample = Array.from(distinctPayloads.values(), bytes => ({
    bytes,
    format: detectDecoder(bytes),
    // Text in other encodings than UTF-8 is not considered here.
    isEncodedText: false,
    count: 1,
  }))
  // The guess could take payloads of other sizes into account too, but is given none.
  const noOtherSizes: typeof sample = []
  return guessFixedSize(size, sample, noOtherSizes, part).decoder
}
