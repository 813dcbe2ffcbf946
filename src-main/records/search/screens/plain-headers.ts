// A search skips a record whose raw bytes lack the search text (the "needle"). That is safe only if the record is "plain", which means
// that decoding it cannot reveal the needle. This file checks the headers. Each must be plain text, or else a "harmless" schema header.
// A schema header names the schema of the key or value. It is binary, but it is the same in all records with that schema. So it is
// decoded only once, and it is harmless if the decoded text lacks the needle.
// An "envelope" is how a key or value names its schema: by a prefix, by schema headers, or by both.
import type { RecordCursor } from '../../../../broker-core/kafka/records/record-reader.ts'
import { CorruptRecords, VarintReader } from '../../../../broker-core/kafka/records/record-varint.ts'
import { withoutEscapes } from '../../../shared/text/text-search.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import type { KnownEnvelope } from '../../../formats/decoders/schemas/known-envelopes.ts'
import { Needles } from '../../../formats/fields/needles.ts'
import { hasBytes } from '../../../formats/json/json-bytes.ts'
import type { Needle } from './needle-search.ts'
import type { RecordFields } from '../record-fields.ts'
import type { IsPlain } from './plain-records.ts'

/**
 * The test is built in three stages: call this once per search, its result once per batch, and the result of that once per record. The
 * last function tests the record at the batch's `cursor`. `isPlain` tells whether a byte range of the batch is plain text.
 */
export function compilePlainHeadersTest(
  needle: Needle,
  fields: RecordFields,
): (cursor: RecordCursor, isPlain: IsPlain) => () => boolean {
  const listHarmlessHeaders = createHarmlessHeaderLookup(needle, fields.decoding)
  return (cursor, isPlain) => {
    const varints = new VarintReader(cursor.bytes, 0, cursor.bytes.length)
    const isHarmlessHeader: IsHarmlessHeader = (nameAt, nameEnd, valueAt, valueEnd) =>
      hasHeader(listHarmlessHeaders(fields.value.findEnvelope(cursor)), cursor.bytes, nameAt, nameEnd, valueAt, valueEnd) ||
      hasHeader(listHarmlessHeaders(fields.key.findEnvelope(cursor)), cursor.bytes, nameAt, nameEnd, valueAt, valueEnd)
    return () => areHeadersPlain(cursor, varints, isPlain, isHarmlessHeader)
  }
}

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
    const valueAt = skipHeaderPart(varints, cursor.end)
    const valueEnd = varints.at
    if (!isPlain(valueAt, valueEnd) && !isHarmlessHeader(nameAt, nameEnd, valueAt, valueEnd)) return false
  }
  return true
}

/** Moves the reader past a header's length-prefixed name or value, and returns the position at which its bytes begin. */
function skipHeaderPart(varints: VarintReader, end: number): number {
  // A null value has the length -1, and no bytes.
  const length = Math.max(0, varints.next())
  if (varints.at + length > end) throw new CorruptRecords('header exceeds its record')
  varints.at += length
  return varints.at - length
}

/** Whether a header is known not to show the needle once it is decoded. The arguments are the byte ranges of its name and its value. */
type IsHarmlessHeader = (nameAt: number, nameEnd: number, valueAt: number, valueEnd: number) => boolean

interface RawHeader {
  readonly name: Uint8Array
  readonly value: Uint8Array
}

const noHeaders: readonly RawHeader[] = []

/** Returns a function that lists the harmless schema headers of an envelope, and caches the result. */
function createHarmlessHeaderLookup(
  { bytes }: Needle,
  decoding: Decoding,
): (envelope: KnownEnvelope | undefined) => readonly RawHeader[] {
  const needles = new Needles()
  // `add` returns 0 for a text that it cannot search for. No header counts as harmless then.
  const canSearchNeedle = needles.add(Buffer.from(bytes).toString()) !== 0
  const containsNeedle = (text: string) => needles.findIn(text) !== 0
  const headersByEnvelope = new Map<KnownEnvelope, readonly RawHeader[]>()
  const lacksNeedle = (value: Uint8Array) => {
    // The needle must be in neither the full text nor the table's preview, whether or not JSON escapes are resolved.
    const { text, failure } = decoding.whole('header', value)
    const shownText = `${decoding.preview('header', value).text} ${text}`
    return failure === null && canSearchNeedle && !containsNeedle(`${shownText} ${withoutEscapes(shownText)}`)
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

function hasHeader(
  headers: readonly RawHeader[],
  bytes: Uint8Array,
  nameAt: number,
  nameEnd: number,
  valueAt: number,
  valueEnd: number,
) {
  for (const { name, value } of headers)
    if (hasBytes(bytes, valueAt, valueEnd, value) && hasBytes(bytes, nameAt, nameEnd, name)) return true
  return false
}
