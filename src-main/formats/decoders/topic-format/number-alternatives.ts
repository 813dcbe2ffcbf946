// If the sampled values of a topic have 2, 4 or 8 bytes, they may be shown as numbers, although they are really something else. Each
// `find…` function tests the sample for one other format. It returns what to tell the user, or undefined if the sample doesn't match.
import {
  areCloseAsIntegers,
  estimateFloatLikelihood,
  favoursFloats,
  isFloatWithFewDigits,
  isSmallInteger,
} from './float-likelihood.ts'
import { type Ambiguity, measureFraction, nearlyAll, type SampledValue } from './guess.ts'
import type { NumberSize } from './guess-number.ts'

/** `others` are the decoders to offer. If no decoder can read the format, `unsupported` describes it. */
export type Alternative = Omit<Ambiguity, 'current'>

/** The first byte of a Protobuf message whose field 1 is an integer. */
const protobufFirstTag = 0x08
/** Confluent's header is a zero byte and a schema id of four bytes. */
const confluentHeaderBytes = 5

export const findProtobuf = (values: readonly Buffer[]): Alternative | undefined =>
  values.every(bytes => bytes[0] === protobufFirstTag) ? { others: ['protobuf'] } : undefined

/** Without a byte order mark, short words in UTF-16 have the size of a number. */
export function findUtf16(values: readonly Buffer[]): Alternative | undefined {
  const isAscii = (bytes: Buffer) => /^[ -~]{2,}$/.test(bytes.toString('utf16le'))
  if (measureFraction(values, isAscii) >= nearlyAll) return { others: ['utf-16le'] }
  return measureFraction(values, bytes => isAscii(Buffer.from(bytes).swap16())) >= nearlyAll
    ? { others: ['utf-16be'] }
    : undefined
}

/**
 * Detects Avro that is taken for a long: Confluent's header and three bytes of Avro are eight bytes too. `otherSizeValues` are the sampled
 * values that have another size.
 */
export function findSchemaId(values: readonly Buffer[], otherSizeValues: readonly SampledValue[]): Alternative | undefined {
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
  // Avro's zigzag encoding makes positive integers even. So close values that include odd ones are more likely a plain counter.
  const isCounter = areCloseAsIntegers(values) && lastBytes.some(byte => byte % 2 !== 0)
  // Avro's integers and ASCII strings end with a byte below 0x80.
  return values.length >= 4 && !isCounter && lastBytes.every(byte => byte < 0x80)
}

/** Detects little-endian numbers, such as 01 00 00 00, 02 00 00 00: their first byte varies, and their last byte hardly does. */
export function findLittleEndian(size: NumberSize, values: readonly Buffer[]): Alternative | undefined {
  // A byte counts as varied if it has more than one distinct value for every three samples.
  const isLastByteVaried = countDistinctBytes(values, size - 1) * 3 > values.length
  if (isLastByteVaried) return undefined
  const reversed = values.map(bytes => Buffer.from(bytes.toReversed()))
  const isFirstByteVaried = variesMostlyInFirstByte(size, values)
  const areFloats = size !== 2 && favoursFloats(estimateFloatLikelihood(reversed))
  if (areFloats && (isFirstByteVaried || reversed.every(isFloatWithFewDigits)))
    return { others: ['hex'], unsupported: 'little-endian floats' }
  const areIntegers = isFirstByteVaried && measureFraction(reversed, isSmallInteger) >= nearlyAll
  return areIntegers ? { others: ['hex'], unsupported: 'little-endian integers' } : undefined
}

const countDistinctBytes = (values: readonly Buffer[], at: number): number => new Set(values.map(bytes => bytes[at])).size

function variesMostlyInFirstByte(size: NumberSize, values: readonly Buffer[]): boolean {
  const firstByteVariety = countDistinctBytes(values, 0)
  // A byte has only 256 values, so the required variety stops growing with the sample.
  const requiredVariety = Math.min(values.length, 64) / 3
  return firstByteVariety > requiredVariety && firstByteVariety > countDistinctBytes(values, size - 1) + 1
}
