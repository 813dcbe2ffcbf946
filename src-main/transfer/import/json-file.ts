// Reads the records to import from a JSON file. Each JSON value is either an exported record, such as
// `{"key":"A-1","value":{"total":5}}`, or is itself the whole value of a record, such as `{"total":5}`. Exports of kcat and
// Redpanda Console are understood too.
// Unless the user has said which member holds the key, the value and so on, that is detected from the first values. If the
// result is ambiguous, the import waits for the user's choice.
// Members are kept as their JSON text, so that no digit of a number is lost.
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
export async function openJsonRecords(file: TextFile, options: ImportParseOptions, keep: KeepOptions): Promise<RecordFile> {
  const sample = await sampleFirstValues(file)
  const names = [...new Set(sample.flatMap(it => it.names))]
  const detected = options.fields === null ? detectFields(sample, names) : { fields: options.fields, ambiguity: null }
  const times: TimesOfFile = { timeZone: options.timeZone ?? 'UTC', dateOrder: options.dateOrder, notes: new Set() }
  const areFieldsDetected = options.fields === null && detected.ambiguity === null
  const acceptedNames = new Set(names)
  const fields = dropUnusedFields(detected.fields, keep)
  const offsetOrder = new OffsetOrderCheck()
  const checkOffsetOrder = (members: Members, line: number) => {
    const partition = toPlainText(members.get(detected.fields.partition ?? ''))
    offsetOrder.observe(partition, toPlainText(members.get('offset')), line)
  }
  const toRecord = ({ text, number }: TextLine) => {
    try {
      if (fields.value === 'whole') return parseWholeValue(text, fields, times)
      const members = splitObject(text)
      if (areFieldsDetected) rejectUnknownFields(members.keys(), acceptedNames)
      checkOffsetOrder(members, number)
      return parseExportedRecord(members, fields, times)
    } catch (error) {
      const { message } = error as Error
      throw badInput(`line ${number}: ${error instanceof SyntaxError ? `not JSON: ${message}` : message}`)
    }
  }
  return {
    file,
    reading: { ...options, fields: detected.fields },
    names,
    offsetOrder,
    async *records() {
      offsetOrder.restart()
      for await (const value of readJsonValues(file)) yield { record: toRecord(value), line: value.number, bytes: value.bytes }
    },
    unclear: () => detected.ambiguity,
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
  /** Why the fields are only a guess. Null if they are certain. */
  readonly ambiguity: string | null
}

const wholeValue: ImportedFields = { key: null, value: 'whole', headers: null, partition: null, timestamp: null }

function detectFields(sample: readonly SampleValue[], names: readonly string[]): DetectedFields {
  const matched = findFields(names)
  // This may be the export of an empty topic.
  if (sample.length === 0) return { fields: wholeValue, ambiguity: null }
  const firstLine = sample[0]?.line ?? 1
  // A member with a name such as "message" may just be a field of the value. It only counts as the value if there is a key too.
  const isValueDoubtful = matched?.isAmbiguous === true && matched.fields.key === null
  if (matched === undefined || isValueDoubtful) {
    const problem = names.length === 0 ? 'is not an object' : `has ${formatQuotedList(names)}, but no “value”`
    return { fields: wholeValue, ambiguity: `line ${firstLine} ${problem}` }
  }
  // Later lines may have keys and headers, even if the first ones do not.
  const fields = { ...matched.fields, key: matched.fields.key ?? 'key', headers: matched.fields.headers ?? 'headers' }
  if (matched.unknown.length === 0) return { fields, ambiguity: null }
  const line = sample.find(it => it.names.some(name => matched.unknown.includes(name)))?.line ?? firstLine
  const ambiguity = `line ${line} has ${formatQuotedList(matched.unknown)}: records have no such fields`
  // With unknown fields and no key, the line is more likely a plain object than an exported record.
  return { fields: matched.fields.key === null ? wholeValue : fields, ambiguity }
}

/** Rejects an unknown field that the sampled lines did not have, because the lines may not be exported records after all. */
function rejectUnknownFields(names: Iterable<string>, acceptedNames: Set<string>): void {
  for (const name of names) {
    if (acceptedNames.has(name)) continue
    // `findFields` only gives a result if one of the names is that of a value.
    const isRecordField = findFields(['value', name])?.unknown.length === 0
    if (!isRecordField) throw new Error(`“${name}” is not a field of a record`)
    acceptedNames.add(name)
  }
}

function parseExportedRecord(members: Members, fields: ImportedFields, times: TimesOfFile): ImportedRecord {
  rejectKcatErrors(members)
  return { ...readAllButValue(members, fields, times), value: readValue(members, fields), ...readEnvelopes(members, fields) }
}

/**
 * An export may have a `keyEnvelope` and a `valueEnvelope`, which say how the key and the value were encoded. They only apply if
 * the import takes the key from "key", and the value from "value".
 */
function readEnvelopes(members: Members, fields: ImportedFields): Pick<ImportedRecord, 'envelopes'> | undefined {
  const key = fields.key === 'key' ? members.get('keyEnvelope') : undefined
  const value = typeof fields.value === 'object' && fields.value.field === 'value' ? members.get('valueEnvelope') : undefined
  return key === undefined && value === undefined ? undefined : { envelopes: { key, value } }
}

function parseWholeValue(text: string, fields: ImportedFields, times: TimesOfFile): ImportedRecord {
  const isObjectText = text.startsWith('{')
  // Throws for invalid JSON. An object is validated when it is split.
  if (!isObjectText) JSON.parse(text)
  const members = isObjectText ? splitObject(text) : new Map<string, string>()
  return { ...readAllButValue(members, fields, times), value: utf8(/[\r\n]/.test(text) ? minifyJson(text) : text) }
}

/** The JSON text of each member of an object, by name. */
type Members = ReadonlyMap<string, string>

/** Returns the JSON text of each field. Throws if the text is not a JSON object. */
function splitObject(text: string): Members {
  if (!isObject(JSON.parse(text))) throw new Error('not a JSON object')
  return splitChildren(text)
}

const splitArray = (text: string): string[] => [...splitChildren(text).values()]

function readAllButValue(members: Members, fields: ImportedFields, times: TimesOfFile): Omit<ImportedRecord, 'value'> {
  const readPlainText = (name: string | null) => toPlainText(name === null ? undefined : members.get(name))
  const headers = fields.headers === null ? undefined : members.get(fields.headers)
  const isTimeInMilliseconds = fields.timestamp !== null && isMillisecondsName(fields.timestamp)
  return {
    partition: partitionNumber(readPlainText(fields.partition)),
    timestampMs: importedTime(readPlainText(fields.timestamp), isTimeInMilliseconds, times),
    key: fields.key === null ? null : readMemberBytes(members, fields.key),
    headers: headers === undefined ? [] : parseHeaders(headers, detectHeaderStyle(members, fields)),
  }
}

function readValue(members: Members, { value }: ImportedFields): Uint8Array | null {
  const hasNoValueField = typeof value === 'string'
  if (hasNoValueField) return null
  if (!members.has(value.field)) throw new Error(`“${value.field}” is missing. For a tombstone, write "${value.field}":null`)
  return readMemberBytes(members, value.field)
}

/** If kcat could not decode a key or value, it writes null and the reason. */
function rejectKcatErrors(members: Members): void {
  for (const name of ['key_error', 'payload_error'])
    if (members.has(name)) throw new Error(`kcat could not read this record: ${toPlainText(members.get(name))}`)
}

/** Returns the content of a string, the JSON of any other value, and an empty string for null. */
function toPlainText(text: string | undefined): string {
  if (text === undefined || text === 'null') return ''
  return text.startsWith('"') ? String(JSON.parse(text)) : text
}

function readMemberBytes(members: Members, name: string): Uint8Array | null {
  const text = members.get(name)
  if (text === undefined || text === 'null') return null
  if (isBase64Name(name)) return base64Bytes(toPlainText(text))
  if (isRedpandaExport(members) && text.startsWith('{')) return readRedpandaPayload(splitChildren(text))
  return toBytes(text)
}

/** Only Redpanda Console spells this field like that. */
const isRedpandaExport = (members: Members): boolean => members.has('partitionID')

/** Redpanda Console wraps a key or value in an object, which has its decoded `payload`, and may have its bytes in Base64. */
function readRedpandaPayload(payload: Members): Uint8Array | null {
  const rawPayload = payload.get('rawPayload')
  if (rawPayload !== undefined && rawPayload !== 'null') return base64Bytes(toPlainText(rawPayload))
  if (payload.get('isPayloadNull') === 'true') return null
  return toBytes(payload.get('payload'))
}

/** A JSON string becomes its content, `{"$base64": …}` becomes the decoded bytes, and any other JSON stays JSON. */
function toBytes(text: string | undefined): Uint8Array | null {
  if (text === undefined || text === 'null') return null
  if (text.startsWith('"')) return utf8(String(JSON.parse(text)))
  if (!text.startsWith('{"$base64"')) return utf8(/[\r\n]/.test(text) ? minifyJson(text) : text)
  const { $base64 } = JSON.parse(text) as { $base64: unknown }
  return base64Bytes(String($base64))
}

/** How the values of headers are written. */
type HeaderStyle = 'plain' | 'base64' | 'redpanda'

function detectHeaderStyle(members: Members, { value }: ImportedFields): HeaderStyle {
  if (isRedpandaExport(members)) return 'redpanda'
  return typeof value === 'object' && isBase64Name(value.field) ? 'base64' : 'plain'
}

/** Parses `[[name, value], …]`, `{name: value}`, `[{key, value}, …]`, or kcat's `[name, value, name, value]`. */
function parseHeaders(text: string, style: HeaderStyle): ImportedHeader[] {
  if (text === 'null') return []
  if (text.startsWith('{')) return [...splitChildren(text)].map(([key, value]) => ({ key, value: toHeaderBytes(value, style) }))
  if (!text.startsWith('[')) throw new Error('the headers are not pairs of a name and a value')
  const items = splitArray(text)
  const isFlatList = items.length % 2 === 0 && items.every(item => item === 'null' || item.startsWith('"'))
  if (isFlatList)
    return Array.from({ length: items.length / 2 }, (_, at) => parseHeaderPair(items.slice(at * 2, at * 2 + 2), style))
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
function parseHeaderObject(members: Members, style: HeaderStyle): ImportedHeader {
  const nonNullFields = [...members].filter(([, text]) => text !== 'null').map(([field]) => field)
  const { name: nameField, value: valueField, unknown: unknownFields } = findHeaderFields(nonNullFields)
  const isBase64 = valueField !== undefined && isBase64Name(valueField)
  const nameJson = members.get(nameField ?? '') ?? ''
  const valueJson = members.get(valueField ?? '') ?? 'null'
  const header = parseHeaderPair([nameJson, valueJson], isBase64 ? 'base64' : style)
  const isExplicitlyNull = members.get('value') === 'null' && !unknownFields.some(field => /value/i.test(field))
  const mayHaveValueInUnknownField = valueField === undefined && unknownFields.length > 0 && !isExplicitlyNull
  if (mayHaveValueInUnknownField)
    throw new Error(
      `the header “${header.key}” has ${formatQuotedList(unknownFields)}, but no “value”. Rename the field that holds its value`,
    )
  return header
}

/** Takes the JSON text of the value, so that no digit of a number is lost. */
function toHeaderBytes(text: string, style: HeaderStyle): Uint8Array | null {
  if (style === 'base64' && text.startsWith('"')) return base64Bytes(toPlainText(text))
  const compactText = /^[{[]/.test(text) ? minifyJson(text) : text
  return style === 'redpanda' && text.startsWith('{') ? readRedpandaPayload(splitChildren(compactText)) : toBytes(compactText)
}
