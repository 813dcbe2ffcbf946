// A search first looks for its text (the "needle") in the raw bytes of a record. If the bytes lack it, the record can be skipped, but
// only if the record is "plain": decoding it cannot reveal the needle. This file decides that, for every record of a scan.
// Examples, for the needle `42`: the text `{"id":7}` is plain. The bytes 00 00 00 2a are not, because they may be shown as the integer 42.
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { CorruptRecords, VarintReader } from '../../../broker-core/kafka/records/record-varint.ts'
import { withoutEscapes } from '../../shared/text/text-search.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { KnownEnvelope } from '../../formats/decoders/schemas/known-envelopes.ts'
import { createPlainTextTest } from '../../formats/decoders/text.ts'
import { Needles } from '../../formats/fields/needles.ts'
import { hasBytes } from '../../formats/json/json-bytes.ts'
import type { PayloadPart } from '../reading/missing-schemas.ts'
import type { Needle } from './needle-search.ts'
import type { PartFields, RecordFields } from './record-fields.ts'

/** Whether the bytes of the batch in this range are plain. */
type IsPlain = (from: number, to: number) => boolean

/** Matches search texts that could be found in decoded binary data although the raw bytes do not contain them, such as hex digits. */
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
  readonly reader: PartFields
  /** Identifies the needle to `reader`. */
  readonly needleBit: number
}

/** For this bit, the reader always says that a decoded field may contain the needle. */
const unregisteredNeedleBit = 0

function preparePartCheck(part: PayloadPart, { bytes, decodedParts, isName }: Needle, fields: RecordFields): PartCheck {
  const reader = fields[part]
  const isSearched = decodedParts.includes(part)
  const mayBeText = !fields.decoding.isBinary(part, sampleText)
  const needleBit = isSearched && isName !== true ? reader.addNeedle(Buffer.from(bytes).toString()) : unregisteredNeedleBit
  return { part, isSearched, mayBeText, reader, needleBit }
}

/** Prepares the check in three stages: for a needle, then for the cursor of a batch, and finally for the record at that cursor. */
export function compilePlainRecordTest(needle: Needle, fields: RecordFields): (cursor: RecordCursor) => () => boolean {
  const { bytes, decodedParts, isName: isJsonName = false } = needle
  // If no part is decoded for the search, the needle is only compared with raw bytes, so every record is plain.
  if (decodedParts.length === 0) return () => () => true
  const { decoding } = fields
  const key = preparePartCheck('key', needle, fields)
  const value = preparePartCheck('value', needle, fields)
  // A header may name the schema of the key or value. Such a header is binary, so checking the headers detects those records too.
  const checksHeaders = decoding.needsSchemas || decodedParts.includes('header')
  const text = Buffer.from(bytes).toString('latin1')
  const occursOnlyInText = isJsonName || !mayOccurInBinary.test(text)
  // The bytes of a number may be printable by chance. That matters only if the needle could be a part of that number.
  const mayBeInNumber = !isJsonName && /^[\de.+-]*$/i.test(text)
  const findNumberSizes = ({ part, isSearched }: PartCheck) => (isSearched && mayBeInNumber ? decoding.numberSizes(part) : 0)
  const listHarmlessHeaders = createHarmlessHeaderLookup(needle, decoding)
  return cursor => {
    const isPlain = createPlainTextTest(cursor.bytes)
    const isPlainInValue = occursOnlyInText ? createPlainJsonTest(cursor.bytes, isPlain, text) : isPlain
    const isKeyPlain = createKeyTest(key, needle, findNumberSizes(key), isPlain)
    const isValuePlain = createValueTest(value, findNumberSizes(value), isPlainInValue)
    const varints = new VarintReader(cursor.bytes, 0, cursor.bytes.length)
    // The headers that name a schema are binary, but their decoded form is known.
    const isHarmlessHeader: IsHarmlessHeader = (nameAt, nameEnd, from, to) =>
      hasHeader(listHarmlessHeaders(fields.value.findEnvelope(cursor)), cursor.bytes, nameAt, nameEnd, from, to) ||
      hasHeader(listHarmlessHeaders(fields.key.findEnvelope(cursor)), cursor.bytes, nameAt, nameEnd, from, to)
    return () => {
      if (key.isSearched && cursor.keyLength >= 0 && !isKeyPlain(cursor)) return false
      if (value.isSearched && cursor.valueLength >= 0 && !isValuePlain(cursor)) return false
      return !checksHeaders || cursor.headerCount === 0 || areHeadersPlain(cursor, varints, isPlain, isHarmlessHeader)
    }
  }
}

const createKeyTest =
  (key: PartCheck, needle: Needle, numberSizes: number, isPlain: IsPlain) =>
  (cursor: RecordCursor): boolean => {
    if (hasKnownSchema(key, cursor)) return doFieldsLackNeedle(key, cursor) && needle.isKey?.(cursor.key()) !== true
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

/** Whether a header is known not to show the needle once it is decoded. The arguments are the byte ranges of its name and its value. */
type IsHarmlessHeader = (nameAt: number, nameEnd: number, from: number, to: number) => boolean

interface RawHeader {
  readonly name: Uint8Array
  readonly value: Uint8Array
}

const noHeaders: readonly RawHeader[] = []

/** Lists the headers of an envelope that don't show the needle. They are the same in all its records, so they are decoded once. */
function createHarmlessHeaderLookup(
  { bytes }: Needle,
  decoding: Decoding,
): (envelope: KnownEnvelope | undefined) => readonly RawHeader[] {
  const needles = new Needles()
  const bit = needles.add(Buffer.from(bytes).toString())
  const headersByEnvelope = new Map<KnownEnvelope, readonly RawHeader[]>()
  const lacksNeedle = (value: Uint8Array) => {
    const { text, failure } = decoding.whole('header', value)
    const shownText = `${decoding.preview('header', value).text} ${text}`
    const canSearchNeedle = bit !== 0
    return failure === null && canSearchNeedle && needles.findIn(`${shownText} ${withoutEscapes(shownText)}`) === 0
  }
  return envelope => {
    if (envelope === undefined) return noHeaders
    let harmlessHeaders = headersByEnvelope.get(envelope)
    if (harmlessHeaders !== undefined) return harmlessHeaders
    harmlessHeaders = envelope.headers.flatMap(({ name, value }) =>
      value !== null && lacksNeedle(value) ? [{ name: Buffer.from(name), value }] : [],
    )
    headersByEnvelope.set(envelope, harmlessHeaders)
    return harmlessHeaders
  }
}

function hasHeader(headers: readonly RawHeader[], bytes: Uint8Array, nameAt: number, nameEnd: number, from: number, to: number) {
  for (const { name, value } of headers)
    if (hasBytes(bytes, from, to, value) && hasBytes(bytes, nameAt, nameEnd, name)) return true
  return false
}

const numberBytesMax = 8

/** Bit n of `sizes` is set if a part of n bytes may be decoded as a number. */
const isNumberSize = (sizes: number, length: number): boolean => length <= numberBytesMax && ((sizes >> length) & 1) === 1

function areHeadersPlain(
  cursor: RecordCursor,
  varints: VarintReader,
  isPlain: IsPlain,
  isHarmlessHeader: IsHarmlessHeader,
): boolean {
  varints.at = cursor.headersAt
  for (let index = 0; index < cursor.headerCount; index += 1) {
    const nameAt = skipHeaderPart(varints, cursor.end)
    const nameEnd = varints.at
    if (!isPlain(nameAt, nameEnd)) return false
    const from = skipHeaderPart(varints, cursor.end)
    if (!isPlain(from, varints.at) && !isHarmlessHeader(nameAt, nameEnd, from, varints.at)) return false
  }
  return true
}

/** Moves the reader past a header's length-prefixed name or value, and returns the position at which its bytes begin. */
function skipHeaderPart(varints: VarintReader, end: number): number {
  const length = Math.max(0, varints.next())
  if (varints.at + length > end) throw new CorruptRecords('header exceeds its record')
  varints.at += length
  return varints.at - length
}

const openBrace = 0x7b
const openBracket = 0x5b
const backslash = 0x5c
const slash = 0x2f
const letterU = 0x75
/** A value that starts with a bracket and this many text characters can't be in any auto-detected binary format. */
const startBytes = 16

/** A faster test for values that start like JSON. They are shown as text or in hex, so only their start and their escapes need checking. */
function createPlainJsonTest(bytes: Uint8Array, isPlain: IsPlain, needleText: string): IsPlain {
  const needleHasSlash = needleText.includes('/')
  // Much faster than the same method of the Uint8Array.
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const findEscape = (from: number) => {
    const next = buffer.indexOf(backslash, from)
    return next === -1 ? bytes.length : next
  }
  // The position of the next backslash is kept between records, so that the batch is searched only once.
  let escapeAt = -1
  return (from, to) => {
    const firstByte = bytes[from]
    const startsLikeJson = firstByte === openBrace || firstByte === openBracket
    if (!startsLikeJson || to - from < startBytes) return isPlain(from, to)
    if (escapeAt < from) escapeAt = findEscape(from)
    for (; escapeAt < to; escapeAt = findEscape(escapeAt + 1)) {
      // The escapes `\/` and `\uXXXX` may hide a character of the needle.
      const escapeLetter = bytes[escapeAt + 1]
      if (escapeLetter === slash && needleHasSlash) return false
      if (escapeLetter === letterU && asciiEscapeCode.test(buffer.toString('latin1', escapeAt + 2, escapeAt + 6))) return false
    }
    return isPlain(from, from + startBytes)
  }
}

/** Matches the escape codes of ASCII characters, and of letters that equal one when case is ignored. */
const asciiEscapeCode = /^(?:00[0-7].|0130|017f|212a)/i
