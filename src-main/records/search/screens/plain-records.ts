// A search first looks for its text (the "needle") in the raw bytes of a record. If the bytes lack it, the record can be skipped, but
// only if the record is "plain": decoding it cannot reveal the needle. This file decides that, for every record of a scan.
// Examples, for the needle `42`: the text `{"id":7}` is plain. The bytes 00 00 00 2a are not, because they may be shown as the integer 42.
//
// A record is plain if its key and its value (its "parts") and its headers are. A part can be plain in two ways:
// - It has an Avro or Protobuf schema, and a scan of its fields shows that none of them can reveal the needle.
// - It is text that is shown as it is stored.
import type { RecordCursor } from '../../../../broker-core/kafka/records/record-reader.ts'
import { createPlainTextTest } from '../../../formats/decoders/text.ts'
import type { PayloadPart } from '../../reading/missing-schemas.ts'
import type { Needle } from './needle-search.ts'
import { compilePlainHeadersTest } from './plain-headers.ts'
import { createPlainJsonTest } from './plain-json.ts'
import type { PartFields, RecordFields } from '../record-fields.ts'
import { listLookalikes } from './lookalikes.ts'

/** Whether the bytes of the batch in this range are plain. */
export type IsPlain = (from: number, to: number) => boolean

/** Whether the record at which the batch's cursor currently points is plain. */
type RecordTest = () => boolean

/**
 * The test is built in three stages, so that no work is repeated: call this once per search, its result once per batch, and the result of
 * that once per record.
 */
export function compilePlainRecordTest(needle: Needle, fields: RecordFields): (cursor: RecordCursor) => RecordTest {
  // `decodedParts` lists where the search also looks at the decoded text: in the key, the value or the headers.
  const { bytes, decodedParts } = needle
  // If the search looks only at raw bytes, every record is plain.
  if (decodedParts.length === 0) return () => () => true
  const { decoding } = fields
  const key = preparePartCheck('key', needle, fields)
  const value = preparePartCheck('value', needle, fields)
  // Headers matter even if they are not searched: one may name the schema of a key or value that merely looks like text.
  const checksHeaders = decoding.needsSchemas || decodedParts.includes('header')
  const createHeadersTest = compilePlainHeadersTest(needle, fields)
  const { mayBeInNumber } = classifyNeedle(needle, Buffer.from(bytes).toString('latin1'))
  const createValueTextTest = compilePlainValueTextTest(needle)
  // The bytes of a binary number may look like text by chance. That matters only if the needle could occur in the number's digits.
  const findNumberSizes = ({ part, isSearched }: PartCheck): NumberSizes =>
    isSearched && mayBeInNumber ? decoding.numberSizes(part) : noNumberSizes

  return cursor => {
    const isPlainText = createPlainTextTest(cursor.bytes)
    const isPlainValueText = createValueTextTest(cursor.bytes, isPlainText)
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

/** Returns a function that creates the test for values without a schema. `isPlainText` is the general test for the same bytes. */
export function compilePlainValueTextTest(needle: Needle): (bytes: Uint8Array, isPlainText: IsPlain) => IsPlain {
  const needleText = Buffer.from(needle.bytes).toString('latin1')
  const { mayBeInHexDump } = classifyNeedle(needle, needleText)
  const lookalikes = needle.caseSensitive ? [] : listLookalikes(needleText)
  // The test for JSON is quicker, but may accept a binary value that only starts like JSON. Such a value is shown as a hex dump.
  return (bytes, isPlainText) => (mayBeInHexDump ? isPlainText : createPlainJsonTest(bytes, isPlainText, needleText, lookalikes))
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

/** Binary data is shown as a hex dump or as a number. This tells whether the needle could be found there, although the bytes lack it. */
export function classifyNeedle({ isJsonName }: Needle, needleText: string): { mayBeInHexDump: boolean; mayBeInNumber: boolean } {
  // A search for the name of a JSON field can match only in JSON.
  if (isJsonName === true) return { mayBeInHexDump: false, mayBeInNumber: false }
  // A hex dump shows a dot for each unprintable byte.
  const hasDot = needleText.includes('.')
  return {
    mayBeInHexDump: hasDot || onlyHexDigitsAndSigns.test(needleText) || outsideVisibleAscii.test(needleText),
    mayBeInNumber: onlyNumberCharacters.test(needleText),
  }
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
    if (hasKnownSchema(key, cursor)) {
      if (!doFieldsLackNeedle(key, cursor)) return false
      // A key can also match when it is read without its schema, for example as the integer 42 for the needle `42`.
      const matchesInOtherFormat = needle.matchesKey?.(cursor.key()) === true
      return !matchesInOtherFormat
    }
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
