import { minifyJson, splitChildren } from '../../shared/json/json-scanner.ts'
import { isObject } from '../../shared/json/is-object.ts'
import type { ImportParseOptions } from '../../contract/views/transfer.ts'
import { FailureError } from '../../contract/failure.ts'
import { badInput } from '../../base/failures.ts'
import type { TextFile, TextLine } from '../../base/files/text-file.ts'
import {
  type TimesOfFile,
  base64Bytes,
  partitionNumber,
  importedTime,
  utf8,
  type ImportedHeader,
  type ImportedRecord,
} from '../imported-record.ts'
import { readJsonValues } from './json-values.ts'
import {
  findFields,
  findHeaderFields,
  dropUnusedFields,
  type KeepOptions,
  type ImportedFields,
  isBase64Name,
  isMillisecondsName,
} from './known-fields.ts'
import { OffsetOrderCheck } from './offset-order.ts'
import type { RecordFile } from './record-file.ts'
import { formatQuotedList } from '../../shared/text/lists.ts'

/** How many values are sampled to detect the fields. */
const sampleMax = 100

/** Opens a file of JSON values: either exported records, or objects each of which becomes the value of a record. */
export async function openJsonRecords(file: TextFile, reading: ImportParseOptions, keep: KeepOptions): Promise<RecordFile> {
  const sample = await sampleFirstValues(file)
  const names = [...new Set(sample.flatMap(({ names: some }) => some))]
  const found = reading.fields === null ? detectFields(sample, names) : { fields: reading.fields, unclear: null }
  const times: TimesOfFile = { timeZone: reading.timeZone ?? 'UTC', dateOrder: reading.dateOrder, notes: new Set() }
  const isDetected = reading.fields === null && found.unclear === null
  const known = new Set(names)
  const fields = dropUnusedFields(found.fields, keep)
  const offsetOrder = new OffsetOrderCheck()
  const toRecord = ({ text, number }: TextLine) => {
    try {
      return parseRecord(text, fields, times, parts => {
        if (isDetected) rejectUnknownFields(parts.keys(), known)
        offsetOrder.observe(toPlainText(parts.get(found.fields.partition ?? '')), toPlainText(parts.get('offset')), number)
      })
    } catch (error) {
      const { message } = error as Error
      throw badInput(`line ${number}: ${error instanceof SyntaxError ? `not JSON: ${message}` : message}`)
    }
  }
  return {
    file,
    reading: { ...reading, fields: found.fields },
    names,
    offsetOrder,
    async *records() {
      offsetOrder.restart()
      for await (const value of readJsonValues(file)) yield { record: toRecord(value), line: value.number, bytes: value.bytes }
    },
    unclear: () => found.unclear,
    findings: () => ({ warnings: [...times.notes], totalRowLine: null, apostropheLine: null }),
  }
}

interface SampleValue {
  readonly line: number
  readonly names: readonly string[]
}

/** Stops at the first invalid value, which is reported later, when the records are read. */
async function sampleFirstValues(file: TextFile): Promise<SampleValue[]> {
  const sample: SampleValue[] = []
  try {
    for await (const { text, number } of readJsonValues(file)) {
      sample.push({ line: number, names: listFieldNames(text) })
      if (sample.length >= sampleMax) break
    }
  } catch (error) {
    if (!(error instanceof FailureError || error instanceof SyntaxError)) throw error
  }
  return sample
}

function listFieldNames(text: string): string[] {
  const value = JSON.parse(text) as unknown
  return isObject(value) ? Object.keys(value) : []
}

interface DetectedFields {
  readonly fields: ImportedFields
  readonly unclear: string | null
}

const wholeValue: ImportedFields = { key: null, value: 'whole', headers: null, partition: null, timestamp: null }

function detectFields(sample: readonly SampleValue[], names: readonly string[]): DetectedFields {
  const found = findFields(names)
  // This may be the export of an empty topic.
  if (sample.length === 0) return { fields: wholeValue, unclear: null }
  const firstLine = sample[0]?.line ?? 1
  if (found === undefined || (found.isAmbiguous && found.fields.key === null)) {
    const problem = names.length === 0 ? 'is not an object' : `has ${formatQuotedList(names)}, but no “value”`
    return { fields: wholeValue, unclear: `line ${firstLine} ${problem}` }
  }
  // Later lines may have keys and headers, even if the first ones do not.
  const fields = { ...found.fields, key: found.fields.key ?? 'key', headers: found.fields.headers ?? 'headers' }
  if (found.unknown.length === 0) return { fields, unclear: null }
  const line = sample.find(it => it.names.some(name => found.unknown.includes(name)))?.line ?? firstLine
  const unclear = `line ${line} has ${formatQuotedList(found.unknown)}: records have no such fields`
  return { fields: found.fields.key === null ? wholeValue : fields, unclear }
}

/** Rejects an unknown field that the sampled lines did not have, because the lines may not be exported records after all. */
function rejectUnknownFields(names: Iterable<string>, known: Set<string>): void {
  for (const name of names) {
    if (known.has(name)) continue
    if (findFields(['value', name])?.unknown.length !== 0) throw new Error(`“${name}” is not a field of a record`)
    known.add(name)
  }
}

/**
 * Turns a JSON value of a file into a record. Values keep their exact text, so that no digit of a number is lost. Throws for JSON that does not
 * fit the fields; `checkParts` may throw as well.
 */
function parseRecord(
  text: string,
  fields: ImportedFields,
  times: TimesOfFile,
  checkParts: (parts: Parts) => void,
): ImportedRecord {
  if (fields.value === 'whole') return parseWholeValue(text, fields, times)
  const parts = splitObject(text)
  checkParts(parts)
  rejectKcatErrors(parts)
  return { ...readAllButValue(parts, fields, times), value: readValue(parts, fields), ...readEnvelopes(parts, fields) }
}

/** An envelope applies only if its part is taken from the field that it was exported to. */
function readEnvelopes(parts: Parts, fields: ImportedFields): Pick<ImportedRecord, 'envelopes'> | undefined {
  const key = fields.key === 'key' ? parts.get('keyEnvelope') : undefined
  const value = typeof fields.value === 'object' && fields.value.field === 'value' ? parts.get('valueEnvelope') : undefined
  return key === undefined && value === undefined ? undefined : { envelopes: { key, value } }
}

function parseWholeValue(text: string, fields: ImportedFields, times: TimesOfFile): ImportedRecord {
  const isObjectText = text.startsWith('{')
  // Throws for invalid JSON. An object is validated when it is split.
  if (!isObjectText) JSON.parse(text)
  const parts = isObjectText ? splitObject(text) : new Map<string, string>()
  return { ...readAllButValue(parts, fields, times), value: utf8(/[\r\n]/.test(text) ? minifyJson(text) : text) }
}

type Parts = ReadonlyMap<string, string>

/** Returns the JSON text of each field. Throws if the text is not a JSON object. */
function splitObject(text: string): Parts {
  if (!isObject(JSON.parse(text))) throw new Error('not a JSON object')
  return splitChildren(text)
}

const splitArray = (text: string): string[] => [...splitChildren(text).values()]

function readAllButValue(parts: Parts, fields: ImportedFields, times: TimesOfFile): Omit<ImportedRecord, 'value'> {
  const plain = (name: string | null) => toPlainText(name === null ? undefined : parts.get(name))
  const headers = fields.headers === null ? undefined : parts.get(fields.headers)
  return {
    partition: partitionNumber(plain(fields.partition)),
    timestampMs: importedTime(plain(fields.timestamp), fields.timestamp !== null && isMillisecondsName(fields.timestamp), times),
    key: fields.key === null ? null : readPartBytes(parts, fields.key),
    headers: headers === undefined ? [] : parseHeaders(headers, detectHeaderStyle(parts, fields)),
  }
}

function readValue(parts: Parts, { value }: ImportedFields): Uint8Array | null {
  if (typeof value === 'string') return null
  if (!parts.has(value.field)) throw new Error(`“${value.field}” is missing. For a tombstone, write "${value.field}":null`)
  return readPartBytes(parts, value.field)
}

/** If kcat could not decode a key or value, it writes null and the reason. */
function rejectKcatErrors(parts: Parts): void {
  for (const name of ['key_error', 'payload_error'])
    if (parts.has(name)) throw new Error(`kcat could not read this record: ${toPlainText(parts.get(name))}`)
}

/** Returns the content of a string, the JSON of any other value, and an empty string for null. */
function toPlainText(text: string | undefined): string {
  if (text === undefined || text === 'null') return ''
  return text.startsWith('"') ? String(JSON.parse(text)) : text
}

function readPartBytes(parts: Parts, name: string): Uint8Array | null {
  const text = parts.get(name)
  if (text === undefined || text === 'null') return null
  if (isBase64Name(name)) return base64Bytes(toPlainText(text))
  // Only Redpanda Console writes this field, which says how it decoded the part.
  if (parts.has('partitionID') && text.startsWith('{')) return readRedpandaPayload(splitChildren(text))
  return toBytes(text)
}

function readRedpandaPayload(payload: Parts): Uint8Array | null {
  const raw = payload.get('rawPayload')
  if (raw !== undefined && raw !== 'null') return base64Bytes(toPlainText(raw))
  if (payload.get('isPayloadNull') === 'true') return null
  return toBytes(payload.get('payload'))
}

function toBytes(text: string | undefined): Uint8Array | null {
  if (text === undefined || text === 'null') return null
  if (text.startsWith('"')) return utf8(String(JSON.parse(text)))
  if (!text.startsWith('{"$base64"')) return utf8(/[\r\n]/.test(text) ? minifyJson(text) : text)
  const { $base64 } = JSON.parse(text) as { $base64: unknown }
  return base64Bytes(String($base64))
}

/** How the values of headers are written. */
type HeaderStyle = 'plain' | 'base64' | 'redpanda'

function detectHeaderStyle(parts: Parts, { value }: ImportedFields): HeaderStyle {
  if (parts.has('partitionID')) return 'redpanda'
  return typeof value === 'object' && isBase64Name(value.field) ? 'base64' : 'plain'
}

/** Parses `[[name, value], …]`, `{name: value}`, `[{key, value}, …]`, or kcat's `[name, value, name, value]`. */
function parseHeaders(text: string, style: HeaderStyle): ImportedHeader[] {
  if (text === 'null') return []
  if (text.startsWith('{')) return [...splitChildren(text)].map(([key, value]) => ({ key, value: toHeaderBytes(value, style) }))
  if (!text.startsWith('[')) throw new Error('the headers are not pairs of a name and a value')
  const items = splitArray(text)
  const isFlat = items.length % 2 === 0 && items.every(item => item === 'null' || item.startsWith('"'))
  if (isFlat) return Array.from({ length: items.length / 2 }, (_, at) => parseHeaderPair(items.slice(at * 2, at * 2 + 2), style))
  return items.map(item => {
    if (item.startsWith('{')) return parseHeaderObject(splitChildren(item), style)
    return parseHeaderPair(item.startsWith('[') ? splitArray(item) : [], style)
  })
}

function parseHeaderPair(pair: readonly string[], style: HeaderStyle): ImportedHeader {
  const name = pair[0] ?? ''
  const value = pair[1] ?? 'null'
  if (!name.startsWith('"') || pair.length > 2) throw new Error('a header is not a pair of a name and a value')
  return { key: toPlainText(name), value: toHeaderBytes(value, style) }
}

/** A header without a value is null, unless it has an unknown field: that may be the value, and must not be dropped silently. */
function parseHeaderObject(parts: Parts, style: HeaderStyle): ImportedHeader {
  const filled = [...parts].filter(([, text]) => text !== 'null').map(([field]) => field)
  const { name, value, unknown } = findHeaderFields(filled)
  const isBase64 = value !== undefined && isBase64Name(value)
  const header = parseHeaderPair([parts.get(name ?? '') ?? '', parts.get(value ?? '') ?? 'null'], isBase64 ? 'base64' : style)
  const isNull = parts.get('value') === 'null' && !unknown.some(field => /value/i.test(field))
  if (value === undefined && unknown.length > 0 && !isNull)
    throw new Error(
      `the header “${header.key}” has ${formatQuotedList(unknown)}, but no “value”. Rename the field that holds its value`,
    )
  return header
}

/** Takes the JSON text of the value, so that no digit of a number is lost. */
function toHeaderBytes(text: string, style: HeaderStyle): Uint8Array | null {
  if (style === 'base64' && text.startsWith('"')) return base64Bytes(toPlainText(text))
  const compact = /^[{[]/.test(text) ? minifyJson(text) : text
  return style === 'redpanda' && text.startsWith('{') ? readRedpandaPayload(splitChildren(compact)) : toBytes(compact)
}
