// A record is plain if decoding it cannot reveal a search text that its raw bytes lack. Only plain records can be ruled out by their bytes.
import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { CorruptRecords, VarintReader } from '../../../broker-core/kafka/records/record-varint.ts'
import { withoutEscapes } from '../../shared/text/text-search.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { KnownEnvelope } from '../../formats/decoders/schemas/known-envelopes.ts'
import { createPlainTextTest } from '../../formats/decoders/text.ts'
import { Needles } from '../../formats/fields/needles.ts'
import { hasBytes } from '../../formats/json/json-bytes.ts'
import type { Needle } from './needle-search.ts'
import type { RecordFields } from './record-fields.ts'

type IsPlain = (from: number, to: number) => boolean

/** Matches search texts that could be found in decoded binary data although the raw bytes do not contain them, such as hex digits. */
const mayBeBinary = /^[\da-f+-]*$|[^!-~]|\./i

/** For testing whether the chosen decoder shows text as text. Five bytes are never taken for a number. */
const someText = new TextEncoder().encode('plain')

/** Creates a check that the decoded parts of the record at the cursor can show the needle only if their bytes contain it. */
export function plainRecords(needle: Needle, fields: RecordFields): (cursor: RecordCursor) => () => boolean {
  const { bytes, decodedParts, isName = false } = needle
  if (decodedParts.length === 0) return () => () => true
  const { decoding } = fields
  const checksKey = decodedParts.includes('key')
  const checksValue = decodedParts.includes('value')
  // A header that names the schema of a key or value is never text.
  const checksHeaders = decoding.needsSchemas || decodedParts.includes('header')
  const text = Buffer.from(bytes).toString('latin1')
  const isWord = isName || !mayBeBinary.test(text)
  const mayBeNumber = !isName && /^[\de.+-]*$/i.test(text)
  const mayKeyBeText = !decoding.isBinary('key', someText)
  const mayValueBeText = !decoding.isBinary('value', someText)
  const keyBit = checksKey && !isName ? fields.key.addNeedle(Buffer.from(bytes).toString()) : 0
  const valueBit = checksValue && !isName ? fields.value.addNeedle(Buffer.from(bytes).toString()) : 0
  const listSilentHeaders = createSilentHeaders(needle, decoding)
  return cursor => {
    const isPlain = createPlainTextTest(cursor.bytes)
    const isPlainInValue = isWord ? plainJson(cursor.bytes, isPlain, text.includes('/')) : isPlain
    const numbers = new VarintReader(cursor.bytes, 0, cursor.bytes.length)
    // The bytes of a number may be printable by chance.
    const keySizes = checksKey && mayBeNumber ? decoding.numberSizes('key') : 0
    const valueSizes = checksValue && mayBeNumber ? decoding.numberSizes('value') : 0
    function isKeyPlain({ keyAt, keyLength }: RecordCursor): boolean {
      if (fields.key.findEnvelope(cursor) !== undefined)
        return fields.key.readEnveloped(cursor) && !fields.key.mayShow(keyBit) && needle.isKey?.(cursor.key()) !== true
      if (!mayKeyBeText || hasSize(keySizes, keyLength)) return false
      return keyLength === 0 || isPlain(keyAt, keyAt + keyLength)
    }
    function isValuePlain({ valueAt, valueLength }: RecordCursor): boolean {
      if (fields.value.findEnvelope(cursor) !== undefined)
        return fields.value.readEnveloped(cursor) && !fields.value.mayShow(valueBit)
      if (!mayValueBeText || hasSize(valueSizes, valueLength)) return false
      return valueLength === 0 || isPlainInValue(valueAt, valueAt + valueLength)
    }
    const isSilent: IsSilent = (nameAt, nameEnd, from, to) =>
      hasHeader(listSilentHeaders(fields.value.findEnvelope(cursor)), cursor.bytes, nameAt, nameEnd, from, to) ||
      hasHeader(listSilentHeaders(fields.key.findEnvelope(cursor)), cursor.bytes, nameAt, nameEnd, from, to)
    return () => {
      if (checksKey && cursor.keyLength >= 0 && !isKeyPlain(cursor)) return false
      if (checksValue && cursor.valueLength >= 0 && !isValuePlain(cursor)) return false
      return !checksHeaders || cursor.headerCount === 0 || areHeadersPlain(cursor, numbers, isPlain, isSilent)
    }
  }
}

/** Whether the header with this name and value is known not to show the needle once it is decoded. */
type IsSilent = (nameAt: number, nameEnd: number, from: number, to: number) => boolean

interface RawHeader {
  readonly name: Uint8Array
  readonly value: Uint8Array
}

const noHeaders: readonly RawHeader[] = []

/** Lists the headers of an envelope that don't show the needle. They are the same in all its records, so they are decoded once. */
function createSilentHeaders(
  { bytes }: Needle,
  decoding: Decoding,
): (envelope: KnownEnvelope | undefined) => readonly RawHeader[] {
  const needles = new Needles()
  const bit = needles.add(Buffer.from(bytes).toString())
  const known = new Map<KnownEnvelope, readonly RawHeader[]>()
  const isSilent = (value: Uint8Array) => {
    const { text, failure } = decoding.whole('header', value)
    const shown = `${decoding.preview('header', value).text} ${text}`
    return failure === null && bit !== 0 && needles.findIn(`${shown} ${withoutEscapes(shown)}`) === 0
  }
  return envelope => {
    if (envelope === undefined) return noHeaders
    let silent = known.get(envelope)
    if (silent !== undefined) return silent
    silent = envelope.headers.flatMap(({ name, value }) =>
      value !== null && isSilent(value) ? [{ name: Buffer.from(name), value }] : [],
    )
    known.set(envelope, silent)
    return silent
  }
}

function hasHeader(headers: readonly RawHeader[], bytes: Uint8Array, nameAt: number, nameEnd: number, from: number, to: number) {
  for (const { name, value } of headers)
    if (hasBytes(bytes, from, to, value) && hasBytes(bytes, nameAt, nameEnd, name)) return true
  return false
}

/** `sizes` has one bit for each length, in bytes, at which a part may be decoded as a number. */
const hasSize = (sizes: number, length: number): boolean => length <= 8 && ((sizes >> length) & 1) === 1

function areHeadersPlain(cursor: RecordCursor, numbers: VarintReader, isPlain: IsPlain, isSilent: IsSilent): boolean {
  numbers.at = cursor.headersAt
  for (let index = 0; index < cursor.headerCount; index += 1) {
    const nameAt = skipHeaderPart(numbers, cursor.end)
    const nameEnd = numbers.at
    if (!isPlain(nameAt, nameEnd)) return false
    const from = skipHeaderPart(numbers, cursor.end)
    if (!isPlain(from, numbers.at) && !isSilent(nameAt, nameEnd, from, numbers.at)) return false
  }
  return true
}

/** Returns where the name or value begins. */
function skipHeaderPart(numbers: VarintReader, end: number): number {
  const length = Math.max(0, numbers.next())
  if (numbers.at + length > end) throw new CorruptRecords('header exceeds its record')
  numbers.at += length
  return numbers.at - length
}

const openBrace = 0x7b
const openBracket = 0x5b
const backslash = 0x5c
const slash = 0x2f
const letterU = 0x75
/** A value that starts with a bracket and this many text characters can't be in any auto-detected binary format. */
const startBytes = 16

/**
 * A faster test for values that start like JSON. They are shown as text or in hex, so only their start and their escapes need
 * checking.
 */
function plainJson(bytes: Uint8Array, isPlain: IsPlain, hasSlash: boolean): IsPlain {
  // Much faster than the same method of the Uint8Array.
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const escapeFrom = (from: number) => {
    const next = buffer.indexOf(backslash, from)
    return next === -1 ? bytes.length : next
  }
  let escapeAt = -1
  return (from, to) => {
    const first = bytes[from]
    if ((first !== openBrace && first !== openBracket) || to - from < startBytes) return isPlain(from, to)
    if (escapeAt < from) escapeAt = escapeFrom(from)
    for (; escapeAt < to; escapeAt = escapeFrom(escapeAt + 1)) {
      // The escapes `\/` and `\uXXXX` may hide a character of the needle.
      const kind = bytes[escapeAt + 1]
      if (kind === slash && hasSlash) return false
      if (kind === letterU && mayBeAscii.test(buffer.toString('latin1', escapeAt + 2, escapeAt + 6))) return false
    }
    return isPlain(from, from + startBytes)
  }
}

/** Matches the escape codes of ASCII characters, and of letters that equal one when case is ignored. */
const mayBeAscii = /^(?:00[0-7].|0130|017f|212a)/i
