// A search first looks for its text (the "needle") in the raw bytes of a record. If the bytes lack it, the record can be skipped, but
// only if the record is "plain": decoding it cannot reveal the needle. This file decides that, for every record of a scan.
// Examples, for the needle `42`: the text `{"id":7}` is plain. The bytes 00 00 00 2a are not, because they may be shown as the integer 42.
// A "part" is a record's key or value. An Avro or Protobuf part is plain if none of its fields can show the needle. Any other part is
// plain if it is text that is shown as it is stored.
import type { RecordCursor } from '../../../../broker-core/kafka/records/record-reader.ts'
import { createPlainTextTest } from '../../../formats/decoders/text.ts'
import type { PayloadPart } from '../../reading/missing-schemas.ts'
import type { Needle } from './needle-search.ts'
import { compilePlainHeadersTest } from './plain-headers.ts'
import { createPlainJsonTest } from './plain-json.ts'
import type { PartFields, RecordFields } from '../record-fields.ts'

/** Whether the bytes of the batch in this range are plain. */
export type IsPlain = (from: number, to: number) => boolean

/** Whether the record at which the batch's cursor currently points is plain. */
type RecordTest = () => boolean

/** Prepares what depends only on the needle. The returned function is called once per batch, and creates the test for its records. */
export function compilePlainRecordTest(needle: Needle, fields: RecordFields): (cursor: RecordCursor) => RecordTest {
  // `decodedParts` lists where the search also looks at the decoded text: in the key, the value or the headers.
  const { bytes, decodedParts } = needle
  // If the search looks only at raw bytes, every record is plain.
  if (decodedParts.length === 0) return () => () => true
  const { decoding } = fields
  const key = preparePartCheck('key', needle, fields)
  const value = preparePartCheck('value', needle, fields)
  // A header may hold the schema id of a key or value that looks like text. Such a header is binary, so it makes the record not plain.
  const checksHeaders = decoding.needsSchemas || decodedParts.includes('header')
  const createHeadersTest = compilePlainHeadersTest(needle, fields)
  const needleText = Buffer.from(bytes).toString('latin1')
  // A search for the name of a JSON field never matches in a hex dump or a number.
  const isJsonName = needle.isJsonName === true
  const occursOnlyInText = isJsonName || !mayOccurInDisplayOfBinary(needleText)
  // The bytes of a binary number may look like text by chance. That matters only if the needle could occur in the number's digits.
  const mayBeInNumber = !isJsonName && onlyNumberCharacters.test(needleText)
  const findNumberSizes = ({ part, isSearched }: PartCheck): NumberSizes =>
    isSearched && mayBeInNumber ? decoding.numberSizes(part) : noNumberSizes
  return cursor => {
    const isPlainText = createPlainTextTest(cursor.bytes)
    // The test for JSON is quicker, but it accepts values that may be shown in hex. So it needs a needle that occurs only in text.
    const isPlainValueText = occursOnlyInText ? createPlainJsonTest(cursor.bytes, isPlainText, needleText) : isPlainText
    const isKeyPlain = createKeyTest(key, needle, findNumberSizes(key), isPlainText)
    const isValuePlain = createValueTest(value, findNumberSizes(value), isPlainValueText)
    const areHeadersPlain = createHeadersTest(cursor, isPlainText)
    return () => {
      // A null key or value has a negative length.
      if (key.isSearched && cursor.keyLength >= 0 && !isKeyPlain(cursor)) return false
      if (value.isSearched && cursor.valueLength >= 0 && !isValuePlain(cursor)) return false
      return !checksHeaders || cursor.headerCount === 0 || areHeadersPlain()
    }
  }
}

/** The lengths at which a part may be shown as a number, as a bit mask. For example, bit 4 is set if four bytes may be an integer. */
type NumberSizes = number
const noNumberSizes: NumberSizes = 0
const numberBytesMax = 8

const isNumberSize = (sizes: NumberSizes, length: number): boolean => length <= numberBytesMax && ((sizes >> length) & 1) === 1

const onlyNumberCharacters = /^[\de.+-]*$/i
const onlyHexDigitsAndSigns = /^[\da-f+-]*$/i
/** Matches a space, a control character or a non-ASCII character. */
const outsideVisibleAscii = /[^!-~]/

/** Whether the needle could be found in a hex dump or a number, although the raw bytes lack it. */
function mayOccurInDisplayOfBinary(needleText: string): boolean {
  // A hex dump shows a dot for each unprintable byte.
  const hasDot = needleText.includes('.')
  return hasDot || onlyHexDigitsAndSigns.test(needleText) || outsideVisibleAscii.test(needleText)
}

/** For testing whether the chosen decoder shows text as text. It has five bytes, because no binary number has that size. */
const sampleText = new TextEncoder().encode('plain')

/** What is known about the key or the value before any record is read. */
interface PartCheck {
  readonly part: PayloadPart
  /** Whether the search looks at the decoded form at all. */
  readonly isSearched: boolean
  /** False if the chosen decoder treats even text as binary. */
  readonly mayBeText: boolean
  /** Scans a part that has a schema (Avro or Protobuf) field by field. */
  readonly reader: PartFields
  /** The id that `reader.addNeedle` has given this needle. The reader can look for several needles at once. */
  readonly needleBit: number
}

/** The id of a needle that was not added to the reader. With it, a part that has a schema never counts as plain. */
const unregisteredNeedleBit = 0

function preparePartCheck(part: PayloadPart, { bytes, decodedParts, isJsonName }: Needle, fields: RecordFields): PartCheck {
  const reader = fields[part]
  const isSearched = decodedParts.includes(part)
  const mayBeText = !fields.decoding.isBinary(part, sampleText)
  const needleBit = isSearched && isJsonName !== true ? reader.addNeedle(Buffer.from(bytes).toString()) : unregisteredNeedleBit
  return { part, isSearched, mayBeText, reader, needleBit }
}

const createKeyTest =
  (key: PartCheck, needle: Needle, numberSizes: NumberSizes, isPlain: IsPlain) =>
  (cursor: RecordCursor): boolean => {
    // `matchesKey` finds keys that match when they are decoded in another way, such as the integer 42 for the needle `42`.
    if (hasKnownSchema(key, cursor)) return doFieldsLackNeedle(key, cursor) && needle.matchesKey?.(cursor.key()) !== true
    const { keyAt, keyLength } = cursor
    if (!key.mayBeText || isNumberSize(numberSizes, keyLength)) return false
    return keyLength === 0 || isPlain(keyAt, keyAt + keyLength)
  }

const createValueTest =
  (value: PartCheck, numberSizes: NumberSizes, isPlain: IsPlain) =>
  (cursor: RecordCursor): boolean => {
    if (hasKnownSchema(value, cursor)) return doFieldsLackNeedle(value, cursor)
    const { valueAt, valueLength } = cursor
    if (!value.mayBeText || isNumberSize(numberSizes, valueLength)) return false
    return valueLength === 0 || isPlain(valueAt, valueAt + valueLength)
  }

/** An envelope is the prefix or header that names an Avro or Protobuf schema. */
const hasKnownSchema = ({ reader }: PartCheck, cursor: RecordCursor): boolean => reader.findEnvelope(cursor) !== undefined

/** Scans a key or value field by field. False if that fails, or if a decoded field may contain the needle. */
const doFieldsLackNeedle = ({ reader, needleBit }: PartCheck, cursor: RecordCursor): boolean =>
  reader.readIfEnveloped(cursor) && !reader.mayContainWhenDecoded(needleBit)
