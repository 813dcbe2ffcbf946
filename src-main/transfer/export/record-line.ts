// Formats one record as a line of an export. For a record with the key `A-1` and a JSON value, the formats give:
// - jsonl: `{"partition":0,"offset":7,"timestampMs":0,"key":"A-1","value":{"total":5},"headers":[]}`
// - csv: `0,7,1970-01-01T00:00:00.000Z,A-1,"{""total"":5}",,`
// - raw: like jsonl, but with all bytes in Base64.
// In jsonl and csv, only bytes that cannot be decoded are written in Base64. Decoded ones get a `LineDecoding`, which in csv is the last cell.
// A `Part` is a key, a value or a header value. The topic's `Decoding` turns its bytes into text, for example Avro into JSON.
import { isUtf8 } from 'node:buffer'
import { minifyJson, isJson } from '../../shared/json/json-scanner.ts'
import { detectOddTime } from '../../shared/time/record-time.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import { toBuffer } from '../../formats/decoders/value-text.ts'
import { isCompactJson } from '../../formats/json/json-bytes.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { describeLine, describePart, type PartDescription } from '../../records/browse/describe-line.ts'
import {
  detectEscapes,
  formatSpelling,
  losesDataWhenParsed,
  numberMarker,
  protectNumbers,
  type Spelling,
} from '../../records/browse/editable-json.ts'
import { base64Mark } from '../csv-text.ts'
import type { LineBuffer } from './line-buffer.ts'
import { csvText } from '../../shared/csv/csv-cell.ts'

/** `editable` is `jsonl` that survives a tool such as jq. */
export type LineFormat = 'jsonl' | 'editable' | 'csv' | 'raw'

const openBrace = 0x7b
const openBracket = 0x5b
const quote = 0x22
const dollar = 0x24
const backslash = 0x5c
const firstPrintable = 0x20
const lastPrintable = 0x7e

/** Spreadsheets need it to detect UTF-8. */
export const byteOrderMark = '\uFEFF'
export const csvHeader = `${byteOrderMark}partition,offset,timestamp,key,value,headers,decodedAs\n`
export const csvHeaderWithTopic = csvHeader.replace('partition', 'topic,partition')

/** Appends one record as a line, including the line break. */
export function writeRecordLine(
  out: LineBuffer,
  format: LineFormat,
  partition: number,
  record: LogRecord,
  decoding: Decoding,
  topicPrefix = '',
): void {
  if (format !== 'csv') out.byte(openBrace)
  if (topicPrefix !== '') out.text(topicPrefix)
  if (format === 'raw') writeRawLine(out, partition, record)
  else if (format === 'csv') out.text(formatCsvLine(partition, record, decoding))
  else writeJsonLine(out, partition, record, decoding, format)
}

/** Returns the first cell or member of each line in an export of several topics. */
export const formatTopicPrefix = (format: LineFormat, topic: string): string =>
  format === 'csv' ? `${csvText(topic)},` : `"topic":${JSON.stringify(topic)},`

/** Writes all bytes as Base64, so that an import restores them exactly. */
function writeRawLine(out: LineBuffer, partition: number, record: LogRecord): void {
  writePosition(out, partition, record)
  const headers = record.headers.map(({ name, value }) => `[${JSON.stringify(name)},${formatBase64(value)}]`).join(',')
  out.text(`,"keyBase64":${formatBase64(record.key)},"valueBase64":${formatBase64(record.value)},"headers":[${headers}]}\n`)
}

const formatBase64 = (bytes: Uint8Array | null): string => (bytes === null ? 'null' : `"${toBuffer(bytes).toString('base64')}"`)

function writePosition(out: LineBuffer, partition: number, { offset, timestampMs }: LogRecord): void {
  out.ascii('"partition":')
  out.integer(partition)
  out.ascii(',"offset":')
  out.integer(offset)
  out.ascii(',"timestampMs":')
  out.integer(timestampMs)
}

/** Writes JSON values as JSON with all digits, and other values as text. Bytes without a decoder become `{"$base64": …}`. */
function writeJsonLine(out: LineBuffer, partition: number, record: LogRecord, decoding: Decoding, format: LineFormat): void {
  const writePart = format === 'editable' ? writeEditableJson : writeJson
  writePosition(out, partition, record)
  out.ascii(',"key":')
  const key = writePart(out, 'key', record.key, record, decoding)
  out.ascii(',"value":')
  const value: WrittenPart | undefined = writePart(out, 'value', record.value, record, decoding)
  out.ascii(',"headers":[')
  let headers: (PartDescription | undefined)[] | undefined
  for (const [index, header] of record.headers.entries()) {
    out.text(`${index === 0 ? '' : ','}[${JSON.stringify(header.name)},`)
    const description = writePart(out, 'header', header.value, record, decoding)
    if (description !== undefined) (headers ??= [])[index] = description
    out.ascii(']')
  }
  const lineDecoding = describeLine(record, key, value, headers)
  if (format === 'editable') {
    const { decodedAs = {}, ...envelopes } = lineDecoding ?? {}
    const spelling = formatSpelling(value?.spelling ?? {})
    out.text(`],${listMembers(envelopes)}"decodedAs":{${listMembers(decodedAs)}"spelling":${spelling}}}\n`)
  } else if (lineDecoding === undefined) out.ascii(']}\n')
  else out.text(`],${JSON.stringify(lineDecoding).slice(1)}\n`)
}

/** Returns the members without braces, and with a comma after each. */
const listMembers = (object: object): string => JSON.stringify(object).slice(1, -1).replace(/.$/s, '$&,')

/** Whether the bytes are in a format such as Avro, as opposed to being text already. */
const needsDecoder = (part: Part, bytes: Uint8Array, decoding: Decoding, record: LogRecord): boolean =>
  decoding.isBinary(part, bytes, record)

/** Compact JSON and plain words, the most common values, are copied without decoding them. */
function writeJson(
  out: LineBuffer,
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
): PartDescription | undefined {
  if (bytes === null) return void out.ascii('null')
  const isText = !needsDecoder(part, bytes, decoding, record)
  if (isText && canCopyAsJson(bytes)) return void out.bytes(bytes)
  if (isText && isPlainText(bytes)) return void writeInQuotes(out, bytes)
  const text = decodeText(part, bytes, decoding, record)
  if (text === undefined) return void writeBase64Object(out, bytes)
  const isDocument = isJsonDocument(text)
  // An import keeps the spaces inside a key or value.
  const keepsSpaces = isText && part !== 'header' && !/[\r\n]|\s$/.test(text)
  const written = isDocument && !keepsSpaces ? minifyJson(text) : text
  out.text(isDocument ? written : JSON.stringify(written))
  return isText && written === text ? undefined : describePart({ part, bytes, text: written, record, decoding })
}

interface WrittenPart extends PartDescription {
  readonly spelling?: Spelling
}

function writeEditableJson(
  out: LineBuffer,
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
): WrittenPart | undefined {
  if (bytes === null) return void out.ascii('null')
  const isText = !needsDecoder(part, bytes, decoding, record)
  if (isText && isPlainText(bytes)) return void writeInQuotes(out, bytes)
  const isCompact = isText && canCopyAsJson(bytes)
  const text = isCompact ? toBuffer(bytes).toString() : decodeText(part, bytes, decoding, record)
  if (text === undefined) return void writeBase64Object(out, bytes)
  const isDocument = isCompact || isJsonDocument(text)
  const written = isDocument && !isCompact ? minifyJson(text) : text
  const description = isText && written === text ? undefined : describePart({ part, bytes, text: written, record, decoding })
  if (!isDocument) {
    // Text with fields is never replaced by its bytes, because deleting a field would then silently do nothing.
    const needsBytes = description?.decodedAs === 'lossy' && description.envelope === undefined && !/^[{[]/.test(text)
    if (needsBytes) return void writeBase64Object(out, bytes)
    out.text(JSON.stringify(text))
    return description ?? (text.includes(numberMarker) ? { decodedAs: 'text' } : undefined)
  }
  if (losesDataWhenParsed(written)) {
    out.text(JSON.stringify(written))
    return description
  }
  const { json, numbers } = protectNumbers(written)
  if (part !== 'value') {
    // A key or header identifies something, so one that a tool would change at all becomes a string.
    const isStable = numbers === undefined && JSON.stringify(JSON.parse(json)) === json
    out.text(isStable ? json : JSON.stringify(written))
    return description
  }
  out.text(json)
  const escapes = isText || description?.envelope?.format === 'JSON' ? detectEscapes(written) : undefined
  return numbers === undefined && escapes === undefined ? description : { ...description, spelling: { numbers, escapes } }
}

function writeBase64Object(out: LineBuffer, bytes: Uint8Array): void {
  out.text(`{"$base64":${formatBase64(bytes)}}`)
}

/** JSON that looks like a `$base64` or `$number` marker is written as a string, so that an import does not decode it. */
const isJsonDocument = (text: string): boolean =>
  /^[{[]/.test(text) && !/^\{\s*"\$base64"/.test(text) && !text.includes(numberMarker) && isJson(text)

const canCopyAsJson = (bytes: Uint8Array): boolean =>
  isCompactJson(bytes) &&
  isUtf8(bytes) &&
  !startsLikeBase64Object(bytes) &&
  !(bytes.includes(dollar) && toBuffer(bytes).includes(numberMarker))

function writeInQuotes(out: LineBuffer, bytes: Uint8Array): void {
  out.ascii('"')
  out.bytes(bytes)
  out.ascii('"')
}

const base64ObjectStart = Buffer.from('{"$base64"')
const dollarIndex = '{"'.length

/** Whether JSON could be mistaken for the `{"$base64": …}` of an export. Checking the dollar sign first avoids most comparisons. */
const startsLikeBase64Object = (bytes: Uint8Array): boolean =>
  bytes[dollarIndex] === base64ObjectStart[dollarIndex] && base64ObjectStart.equals(bytes.subarray(0, base64ObjectStart.length))

/** Whether the text needs no escaping in JSON, and can't be mistaken for JSON itself. */
function isPlainText(bytes: Uint8Array): boolean {
  if (bytes[0] === openBrace || bytes[0] === openBracket) return false
  for (const byte of bytes)
    if (byte < firstPrintable || byte > lastPrintable || byte === quote || byte === backslash) return false
  return true
}

/** Returns undefined if the bytes have to be written in Base64. */
function decodeText(part: Part, bytes: Uint8Array, decoding: Decoding, record: LogRecord): string | undefined {
  try {
    // Invalid UTF-8 would get replacement characters, and unreadable bytes would be shown in hex. An import could restore neither.
    const isInvalidText = !isUtf8(bytes) && !needsDecoder(part, bytes, decoding, record)
    if (isInvalidText || decoding.isUnreadable(part, bytes, record)) return undefined
    return decoding.compact(part, bytes, record)
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

function formatCsvLine(partition: number, record: LogRecord, decoding: Decoding): string {
  const key = toCsvPart('key', record.key, record, decoding)
  const value = toCsvPart('value', record.value, record, decoding)
  const headers = record.headers.map(it => toCsvPart('header', it.value, record, decoding))
  const headerPairs = record.headers.map(({ name }, index) => [name, headers[index]?.text ?? null] as const)
  const headerDescriptions = headers.some(it => it?.description) ? headers.map(it => it?.description) : undefined
  const lineDecoding = describeLine(record, key?.description, value?.description, headerDescriptions)
  const headersCell = headerPairs.length === 0 ? '' : csvText(formatHeaders(headerPairs))
  const decodingCell = lineDecoding === undefined ? '' : csvText(JSON.stringify(lineDecoding))
  const position = `${partition},${record.offset},${formatTime(record.timestampMs)}`
  return `${position},${csvText(key?.text ?? '')},${csvText(value?.text ?? '')},${headersCell},${decodingCell}\n`
}

function toCsvPart(
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
): { readonly text: string; readonly description?: PartDescription | undefined } | undefined {
  if (bytes === null) return undefined
  const text = decodeText(part, bytes, decoding, record)
  // An empty cell means null, so empty text is written in Base64. So is text that would be mistaken for Base64.
  if (text === undefined || text === '' || text.startsWith(base64Mark))
    return { text: `${base64Mark}${toBuffer(bytes).toString('base64')}` }
  return needsDecoder(part, bytes, decoding, record)
    ? { text, description: describePart({ part, bytes, text, record, decoding }) }
    : { text }
}

/** A timestamp that is implausible as milliseconds is written as a plain number. A negative one means that the record has none. */
function formatTime(timestampMs: number): string {
  if (timestampMs < 0) return ''
  return detectOddTime(timestampMs) === undefined ? new Date(timestampMs).toISOString() : String(timestampMs)
}

/** Matches a name that has no `=` or `;`, and does not start with `[`, `{` or white space. */
const plainHeaderName = /^[^=;[{\s][^=;]*$/

/** Formats headers as `name=value;name=value` if an import can parse that unambiguously, and otherwise as JSON. */
function formatHeaders(headerPairs: readonly (readonly [string, string | null])[]): string {
  const isPlain = headerPairs.every(([name, value]) => plainHeaderName.test(name) && value !== null && !value.includes(';'))
  return isPlain ? headerPairs.map(([name, value]) => `${name}=${value}`).join(';') : JSON.stringify(headerPairs)
}
