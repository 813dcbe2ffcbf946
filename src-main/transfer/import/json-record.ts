// Converts one JSON value of an imported file into a record. The JSON is either an exported record, such as
// `{"key":"A-1","value":{"total":5}}`, or the whole value of a record. Exports of kcat and Redpanda Console are understood too.
// A *member* is a name and a value in a JSON object. Members are kept as JSON text, so that no digit of a number is lost.
// `fields` says which member holds each part of the record, and has null for a part that the file lacks. For the example above, that is
// `{ key: 'key', value: { field: 'value' }, headers: null, … }`. If no member holds the value, `fields.value` is 'whole' or 'none'.
import { decodeUtf8 } from '../../base/files/utf8-text.ts'
import { toBuffer } from '../../formats/decoders/value-text.ts'
import { backslash, quote } from '../../formats/json/json-bytes.ts'
import { JsonMembers } from '../../formats/json/json-members.ts'
import { numberMarker, restoreSpelling, unquoteNumbers } from '../../records/browse/editable-json.ts'
import { deriveEnvelope, hasChecksums } from '../../records/browse/line-decoding.ts'
import { OriginalLiterals } from '../../records/browse/original-literals.ts'
import { isObject } from '../../shared/json/is-object.ts'
import { forEachChild, minifyJson, parseString, splitChildren, valueEnd } from '../../shared/json/json-scanner.ts'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import { formatQuotedList } from '../../shared/text/lists.ts'
import {
  type TimesOfFile,
  base64Bytes,
  partitionNumber,
  importedTime,
  utf8,
  type ImportedHeader,
  type ImportedRecord,
} from '../imported-record.ts'
import { exactExportHint, restoreRecord } from './decoded-export.ts'
import type { JsonValue } from './json-values.ts'
import { findHeaderFields, type ImportedFields, isBase64Name, isBrowsedLine, isMillisecondsName } from './known-fields.ts'

/** The JSON text of each member of an object, by name. */
export type JsonMemberTexts = Pick<JsonMembers, 'has' | 'get' | 'keys'>

const copyMembers = (members: JsonMemberTexts): Map<string, string> =>
  new Map([...members.keys()].map(name => [name, members.get(name) as string]))

export function parseExportedRecord(line: JsonMemberTexts, fields: ImportedFields, timeOptions: TimesOfFile): ImportedRecord {
  rejectKcatErrors(line)
  rejectIncompleteLine(line)
  const members = restoreLiterals(line)
  const record = readRecord(members, fields, timeOptions)
  return restoreRecord(record, withImpliedEnvelopes(members), fields)
}

function rejectIncompleteLine(members: JsonMemberTexts): void {
  if (members.has('damage') && members.has('offset'))
    throw new Error('the record is damaged, so the line lacks its key and value')
  // Exports of 0.7.0 list the parts whose bytes they lack.
  const reformatted = members.get('reformatted')
  if (reformatted !== undefined && members.has('offset'))
    throw new Error(`the line lacks the original bytes of ${reformatted}. Export the records again, or remove “reformatted”`)
}

/** `spelling` marks a line of `browse --editable`, and `originals` one of 0.8.0. */
export function findLiterals(members: JsonMemberTexts, name: 'spelling' | 'originals'): string | undefined {
  const decodedAs = members.get('decodedAs')
  return decodedAs?.includes(`"${name}"`) ? splitChildren(decodedAs).get(name) : undefined
}

const partNames = ['key', 'value', 'headers']

/** Undoes what a tool such as jq has done to the literals that were not edited, and unwraps each `$number`. */
function restoreLiterals(members: JsonMemberTexts): JsonMemberTexts {
  const originals = findLiterals(members, 'originals')
  if (originals !== undefined) return restoreOriginals(members, originals)
  const spelling = findLiterals(members, 'spelling')
  // An edit such as `{key, value}` drops `decodedAs`, but keeps the protected numbers.
  if (spelling === undefined && !partNames.some(name => hasNumberMarker(members, name))) return members
  const restored = copyMembers(members)
  for (const name of partNames) {
    const json = members.get(name)
    if (json === undefined) continue
    if (spelling !== undefined) rejectNumberInText(members, name, json)
    restored.set(name, unquoteNumbers(spelling === undefined ? json : restoreSpelling(name, json, spelling)))
  }
  return restored
}

function hasNumberMarker(members: JsonMemberTexts, name: string): boolean {
  const bytes = members instanceof JsonMembers ? members.getBytes(name) : undefined
  return bytes === undefined ? members.get(name)?.includes(numberMarker) === true : includesNumberMarker(bytes)
}

const numberMarkerBytes = Buffer.from(numberMarker)
const includesNumberMarker = (bytes: Uint8Array): boolean => toBuffer(bytes).includes(numberMarkerBytes)

/** jq's `tostring` and string interpolation print the whole marker. */
function rejectNumberInText(members: JsonMemberTexts, name: string, json: string): void {
  if (!json.includes(String.raw`{\"$number\":`) || splitChildren(members.get('decodedAs') ?? '').get(name) === '"text"') return
  throw new Error(`.${name} has {"$number": …} inside a string. Take only its digits, as in .value.id["$number"]`)
}

function restoreOriginals(members: JsonMemberTexts, originalsJson: string): JsonMemberTexts {
  const originals = new OriginalLiterals(originalsJson)
  const restored = copyMembers(members)
  for (const name of partNames) {
    const json = members.get(name)
    // A pretty-printed part is minified first, because that would remove the spaces of a restored one.
    if (json !== undefined) restored.set(name, originals.restore(name, toSingleLine(json)))
  }
  originals.assertNoneRounded()
  return restored
}

const schemaMembers = [
  ['key', 'keySchema'],
  ['value', 'schema'],
] as const

/** Adds the envelopes that the `schema` and `keySchema` of `browse --json` stand for. */
function withImpliedEnvelopes(members: JsonMemberTexts): JsonMemberTexts {
  if (!schemaMembers.some(([, name]) => members.has(name)) || !isBrowsedLine([...members.keys()])) return members
  const completed = copyMembers(members)
  const decodedAs = tryParseJson(members.get('decodedAs') ?? '{}')
  for (const [part, name] of schemaMembers) {
    const schema: unknown = JSON.parse(members.get(name) ?? 'null')
    const description = isObject(decodedAs) ? decodedAs[part] : undefined
    const hasOtherDecoder = description !== undefined && !hasChecksums(description)
    if (!isObject(schema) || members.has(`${part}Envelope`) || hasOtherDecoder) continue
    const envelope = deriveEnvelope(schema)
    if (envelope === undefined)
      throw new Error(`“${name}” has no subject and id, so the ${part} cannot be encoded. ${exactExportHint}`)
    completed.set(`${part}Envelope`, JSON.stringify(envelope))
  }
  return completed
}

/** Makes valid JSON the value of a record. Its members, if it is an object, may still provide the key, the timestamp and so on. */
export function parseWholeValue(
  json: JsonValue,
  members: JsonMemberTexts | undefined,
  fields: ImportedFields,
  timeOptions: TimesOfFile,
): ImportedRecord {
  const compact = json.spansLines === true ? utf8(minifyJson(decodeUtf8(json.utf8))) : json.utf8
  // `jq .value` keeps the protected numbers of an editable line.
  const value = includesNumberMarker(compact) ? utf8(unquoteNumbers(decodeUtf8(compact))) : compact
  return readRecord(members ?? noMembers, fields, timeOptions, value)
}

const noMembers: JsonMemberTexts = new Map<string, string>()

const toSingleLine = (json: string): string => (/[\r\n]/.test(json) ? minifyJson(json) : json)

function splitArray(text: string): string[] {
  const items: string[] = []
  forEachChild(text, 0, (_index, from) => {
    const to = valueEnd(text, from)
    items.push(text.slice(from, to))
    return to
  })
  return items
}

function readRecord(
  members: JsonMemberTexts,
  fields: ImportedFields,
  timeOptions: TimesOfFile,
  wholeValue?: Uint8Array,
): ImportedRecord {
  const headers = fields.headers === null ? undefined : members.get(fields.headers)
  const isTimeInMilliseconds = fields.timestamp !== null && isMillisecondsName(fields.timestamp)
  return {
    partition: partitionNumber(readMemberText(members, fields.partition)),
    timestampMs: importedTime(readMemberText(members, fields.timestamp), isTimeInMilliseconds, timeOptions),
    key: fields.key === null ? null : readMemberBytes(members, fields.key),
    headers: headers === undefined ? [] : parseHeaders(headers, detectHeaderStyle(members, fields)),
    value: wholeValue ?? readValue(members, fields),
  }
}

function readValue(members: JsonMemberTexts, { value }: ImportedFields): Uint8Array | null {
  const hasNoValueField = typeof value === 'string'
  if (hasNoValueField) return null
  if (!members.has(value.field)) throw new Error(`“${value.field}” is missing. For a tombstone, write "${value.field}":null`)
  return readMemberBytes(members, value.field)
}

/** If kcat could not decode a key or value, it writes null and the reason. */
function rejectKcatErrors(members: JsonMemberTexts): void {
  for (const name of ['key_error', 'payload_error'])
    if (members.has(name)) throw new Error(`kcat could not read this record: ${toPlainText(members.get(name))}`)
}

/** Returns an empty string if the member is missing or null, or if the file has no such field. */
export const readMemberText = (members: JsonMemberTexts, name: string | null): string =>
  toPlainText(name === null ? undefined : members.get(name))

/** Returns the content of a string, the JSON of any other value, and an empty string for null. */
function toPlainText(text: string | undefined): string {
  if (text === undefined || text === 'null') return ''
  return parseString(text) ?? text
}

/** The member's name may say that its content is in Base64. */
function readMemberBytes(members: JsonMemberTexts, name: string): Uint8Array | null {
  const isBase64 = isBase64Name(name)
  const json = !isBase64 && members instanceof JsonMembers ? members.getBytes(name) : undefined
  // The content of a string without escapes needs no decoding.
  if (json?.[0] === quote && !json.includes(backslash)) return json.subarray(1, -1)
  const text = members.get(name)
  if (text === undefined || text === 'null') return null
  if (isBase64) return base64Bytes(toPlainText(text))
  if (isRedpandaExport(members) && text.startsWith('{')) return readRedpandaPayload(splitChildren(text))
  return toBytes(text)
}

/** Only Redpanda Console calls the partition `partitionID`. */
const isRedpandaExport = (members: JsonMemberTexts): boolean => members.has('partitionID')

/** Redpanda Console wraps a key or value in an object, which has its decoded `payload`, and may have its bytes in Base64. */
function readRedpandaPayload(payload: JsonMemberTexts): Uint8Array | null {
  const rawPayload = payload.get('rawPayload')
  if (rawPayload !== undefined && rawPayload !== 'null') return base64Bytes(toPlainText(rawPayload))
  if (payload.get('isPayloadNull') === 'true') return null
  return toBytes(payload.get('payload'))
}

/** A JSON string becomes its content, `{"$base64": …}` becomes the decoded bytes, and any other JSON stays JSON. */
function toBytes(text: string | undefined): Uint8Array | null {
  if (text === undefined || text === 'null') return null
  if (text.startsWith('"')) return utf8(toPlainText(text))
  if (!/^\{\s*"\$base64"/.test(text)) return utf8(toSingleLine(text))
  const { $base64, ...added } = JSON.parse(text) as { $base64: unknown }
  const addedNames = Object.keys(added)
  if (addedNames.length > 0)
    throw new Error(
      `${formatQuotedList(addedNames)} cannot be set in bytes that were not decoded. Print the record again with its registry or decoder`,
    )
  return base64Bytes(String($base64))
}

/** How the values of headers are written. */
type HeaderStyle = 'plain' | 'base64' | 'redpanda'

/** If a file has its record values in Base64, its header values are in Base64 too. */
function detectHeaderStyle(members: JsonMemberTexts, { value }: ImportedFields): HeaderStyle {
  if (isRedpandaExport(members)) return 'redpanda'
  return typeof value === 'object' && isBase64Name(value.field) ? 'base64' : 'plain'
}

/** Parses `{name: value}`, kcat's flat list `[name, value, name, value]`, `[{key, value}, …]` or `[[name, value], …]`. */
function parseHeaders(text: string, style: HeaderStyle): ImportedHeader[] {
  if (text === 'null') return []
  if (text.startsWith('{')) return [...splitChildren(text)].map(([key, value]) => ({ key, value: toHeaderBytes(value, style) }))
  if (!text.startsWith('[')) throw new Error('the headers are not pairs of a name and a value')
  const items = splitArray(text)
  const isFlatList = items.length % 2 === 0 && items.every(item => item === 'null' || item.startsWith('"'))
  if (isFlatList) return splitIntoPairs(items).map(pair => parseHeaderPair(pair, style))
  return items.map(item => {
    if (item.startsWith('{')) return parseHeaderObject(splitChildren(item), style)
    if (item.startsWith('[')) return parseHeaderPair(splitArray(item), style)
    throw new Error(notAPairMessage)
  })
}

const notAPairMessage = 'a header is not a pair of a name and a value'

function splitIntoPairs(items: readonly string[]): string[][] {
  const pairs: string[][] = []
  for (let start = 0; start < items.length; start += 2) pairs.push(items.slice(start, start + 2))
  return pairs
}

function parseHeaderPair(pair: readonly string[], style: HeaderStyle): ImportedHeader {
  const [name, value = 'null'] = pair
  if (name === undefined || !name.startsWith('"') || pair.length > 2) throw new Error(notAPairMessage)
  return { key: toPlainText(name), value: toHeaderBytes(value, style) }
}

/**
 * Parses a header such as `{"key":"id","value":"7"}`. Without a value field, the header's value is null. But `{"key":"id","foo":"7"}`
 * is an error: the unknown field may hold the value, which must not be dropped silently.
 */
function parseHeaderObject(members: JsonMemberTexts, style: HeaderStyle): ImportedHeader {
  const nonNullFields = [...members.keys()].filter(field => members.get(field) !== 'null')
  const { name: nameField, value: valueField, unknown: unknownFields } = findHeaderFields(nonNullFields)
  const isBase64 = valueField !== undefined && isBase64Name(valueField)
  // If the name is missing, `parseHeaderPair` rejects the empty text.
  const nameJson = members.get(nameField ?? '') ?? ''
  const valueJson = members.get(valueField ?? '') ?? 'null'
  const header = parseHeaderPair([nameJson, valueJson], isBase64 ? 'base64' : style)
  // An explicit `"value":null` counts as null, unless the name of an unknown field also contains "value".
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
  const isObjectOrArray = /^[{[]/.test(text)
  const compactText = isObjectOrArray ? minifyJson(text) : text
  return style === 'redpanda' && text.startsWith('{') ? readRedpandaPayload(splitChildren(compactText)) : toBytes(compactText)
}
