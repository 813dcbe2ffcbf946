// A search first looks for its text (the "needle") in the raw bytes of a record. If the bytes lack it, the record can be skipped, but
// only if the record is "plain": decoding it cannot reveal the needle. This file decides that, for every record of a scan.
// Examples, for the needle `42`: the text `{"id":7}` is plain. The bytes 00 00 00 2a are not, because they may be shown as the integer 42.
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { createPlainTextTest } from '../../formats/decoders/text.ts'
import type { PayloadPart } from '../reading/missing-schemas.ts'
import type { Needle } from './needle-search.ts'
import { compilePlainHeadersTest } from './plain-headers.ts'
import { createPlainJsonTest } from './plain-json.ts'
import type { PartFields, RecordFields } from './record-fields.ts'

/** Whether the bytes of the batch in this range are plain. */
export type IsPlain = (from: number, to: number) => boolean

/** Returns a function that is called once per batch. Its result tests whether the record at the cursor is plain. */
export function compilePlainRecordTest(needle: Needle, fields: RecordFields): (cursor: RecordCursor) => () => boolean {
  const { bytes, decodedParts } = needle
  // If no part is decoded for the search, the needle is only compared with raw bytes, so every record is plain.
  if (decodedParts.length === 0) return () => () => true
  const { decoding } = fields
  const key = preparePartCheck('key', needle, fields)
  const value = preparePartCheck('value', needle, fields)
  // A header may name the schema of the key or value. Such a header is binary, so checking the headers detects those records too.
  const checksHeaders = decoding.needsSchemas || decodedParts.includes('header')
  const createHeadersTest = compilePlainHeadersTest(needle, fields)
  const needleText = Buffer.from(bytes).toString('latin1')
  // `isJsonName` means that the needle is a field name in JSON, which cannot be part of a hex dump or a number.
  const occursOnlyInText = needle.isJsonName === true || !mayOccurInBinary.test(needleText)
  // The bytes of a number may be printable by chance. That matters only if the needle could be a part of that number.
  const mayBeInNumber = needle.isJsonName !== true && numberCharacters.test(needleText)
  // The result is a bit mask of the lengths at which a part may be a binary number.
  const findNumberSizes = ({ part, isSearched }: PartCheck) =>
    isSearched && mayBeInNumber ? decoding.numberSizes(part) : noNumberSizes
  return cursor => {
    const isPlain = createPlainTextTest(cursor.bytes)
    // If the needle can occur only in text, a value that starts like JSON needs only a quicker test.
    const isPlainInValue = occursOnlyInText ? createPlainJsonTest(cursor.bytes, isPlain, needleText) : isPlain
    const isKeyPlain = createKeyTest(key, needle, findNumberSizes(key), isPlain)
    const isValuePlain = createValueTest(value, findNumberSizes(value), isPlainInValue)
    const areHeadersPlain = createHeadersTest(cursor, isPlain)
    return () => {
      // A null key or value has a negative length.
      if (key.isSearched && cursor.keyLength >= 0 && !isKeyPlain(cursor)) return false
      if (value.isSearched && cursor.valueLength >= 0 && !isValuePlain(cursor)) return false
      return !checksHeaders || cursor.headerCount === 0 || areHeadersPlain()
    }
  }
}

/** Matches texts that consist only of the characters of a decimal number. */
const numberCharacters = /^[\de.+-]*$/i

/**
 * Matches needles that could be found in the display of binary data, although the raw bytes lack them: those with only hex digits and
 * signs, with a space or another character outside of visible ASCII, or with a dot, which a hex dump shows for an unprintable byte.
 */
const mayOccurInBinary = /^[\da-f+-]*$|[^!-~]|\./i

/** For testing whether the chosen decoder shows text as text. Five bytes are never taken for a number. */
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

/** The id of a needle that was not added to the reader. For this id, the reader always says that a decoded field may contain it. */
const unregisteredNeedleBit = 0

function preparePartCheck(part: PayloadPart, { bytes, decodedParts, isJsonName }: Needle, fields: RecordFields): PartCheck {
  const reader = fields[part]
  const isSearched = decodedParts.includes(part)
  const mayBeText = !fields.decoding.isBinary(part, sampleText)
  const needleBit = isSearched && isJsonName !== true ? reader.addNeedle(Buffer.from(bytes).toString()) : unregisteredNeedleBit
  return { part, isSearched, mayBeText, reader, needleBit }
}

const createKeyTest =
  (key: PartCheck, needle: Needle, numberSizes: number, isPlain: IsPlain) =>
  (cursor: RecordCursor): boolean => {
    // `matchesKey` finds keys that match when they are decoded in another way, such as the integer 42 for the needle `42`.
    if (hasKnownSchema(key, cursor)) return doFieldsLackNeedle(key, cursor) && needle.matchesKey?.(cursor.key()) !== true
    const { keyAt, keyLength } = cursor
    if (!key.mayBeText || isNumberSize(numberSizes, keyLength)) return false
    return keyLength === 0 || isPlain(keyAt, keyAt + keyLength)
  }

const createValueTest =
  (value: PartCheck, numberSizes: number, isPlain: IsPlain) =>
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

const numberBytesMax = 8
const noNumberSizes = 0

/** Bit n of `sizes` is set if a part of n bytes may be decoded as a number. */
const isNumberSize = (sizes: number, length: number): boolean => length <= numberBytesMax && ((sizes >> length) & 1) === 1
