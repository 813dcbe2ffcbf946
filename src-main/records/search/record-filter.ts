import { parsePath } from '../../contract/text/field-path.ts'
import { badInput } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { parseTime } from '../../contract/text/parse-time.ts'
import {
  formatHeader,
  hasTwoForms,
  matchesPreview,
  parseSearchTerms,
  type SearchScope,
  type SearchTerm,
  withoutEscapes,
} from '../../contract/text/text-search.ts'
import { isTimeZone } from '../../contract/text/time-zone.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { createPlainTextTest, oneLine } from '../../formats/decoders/text.ts'
import { createFieldPicker } from '../../formats/json/json-bytes.ts'
import { matchesOperand, valuesAt, type PathOperator, findExactValues, buildPathTree } from '../../formats/json/json-path.ts'
import { type LogHeader, type LogRecord, sizeOf } from '../../formats/log-record.ts'
import { comparesExactly, comparesShown, losesDigits, needsText } from './exact-compare.ts'
import { compileExpression } from './javascript-filter.ts'
import { keyAndValue, type PayloadPart } from '../reading/missing-schemas.ts'
import { createFieldReader, fromFieldValue, listFieldParts } from './record-field.ts'
import { hexOf } from '../../base/hex.ts'

export type Filter = ParsedOf<'records.scan'>['filter']

/** A filter that doesn't combine others. */
export type SingleFilter = Exclude<Filter, { kind: 'all' }>

/** Returns the filter for a key given as hex digits. Throws BAD_INPUT. */
export function parseHexKey(hex: string): SingleFilter {
  const digits = hex.replace(/^0x|\s/g, '')
  if (!/^(?:[\da-f]{2})*$/i.test(digits)) throw badInput('the key must be pairs of hex digits, such as 00 2a')
  return { kind: 'exactKey', key: Buffer.from(digits, 'hex').toString('base64') }
}

/** `matches` throws DecodeError, or whatever the user's expression throws. Callers count such records and continue. */
export interface RecordFilter {
  matches(partition: number, record: LogRecord): boolean
  /** Bytes to search for in raw batches, so that records without them can be skipped. Undefined if the filter has none. */
  readonly needle: Needle | undefined
}

export interface Needle {
  /** Every matching record contains these bytes, unless one of its `decodedParts` isn't plain text. */
  readonly bytes: Uint8Array
  readonly caseSensitive: boolean
  /** The parts whose decoded text may match although their bytes do not. */
  readonly decodedParts: readonly Part[]
  /** A record at such a position may match without the bytes. */
  readonly unless?: SearchTerm['matchesPosition']
}

/** Returns the parts that a filter may have to decode. */
export function listDecodedParts(filter: Filter): readonly PayloadPart[] {
  switch (filter.kind) {
    case 'text':
    case 'regex':
      return partsOf[filter.in].filter(part => part !== 'header')
    case 'all':
      return keyAndValue.filter(part => filter.filters.some(it => listDecodedParts(it).includes(part)))
    case 'key':
      return ['key']
    case 'path':
      return ['value']
    case 'field':
      return listFieldParts(filter.field)
    case 'javascript':
      return keyAndValue.filter(part => filter.expression.includes(part))
    case 'exactKey':
    case 'header':
      return []
  }
}

/** Throws BAD_INPUT for an invalid filter. */
export function recordFilter(filter: Filter, decoding: Decoding): RecordFilter {
  switch (filter.kind) {
    case 'text':
      return textFilter(filter, decoding)
    case 'regex':
      return regexFilter(filter, decoding)
    case 'all': {
      const filters = filter.filters.map(it => recordFilter(it, decoding))
      const needle = filters.find(it => it.needle !== undefined)?.needle
      return { needle, matches: (partition, record) => filters.every(it => it.matches(partition, record)) }
    }
    case 'key':
      return keyFilter(filter.text, decoding)
    case 'exactKey':
      return exactKeyFilter(Buffer.from(filter.key, 'base64'))
    case 'header':
      return {
        needle: { bytes: utf8(filter.name), caseSensitive: true, decodedParts: [] },
        matches: (_partition, record) => hasHeader(record, filter, decoding),
      }
    case 'path':
      return pathFilter(filter, decoding)
    case 'field':
      return fieldFilter(filter, decoding)
    case 'javascript':
      return { needle: undefined, matches: compileExpression(filter.expression, decoding) }
  }
}

function keyFilter(text: string, decoding: Decoding): RecordFilter {
  const bytes = Buffer.from(text)
  const isDisplayed = (key: Uint8Array, record: LogRecord) =>
    decoding.isBinary('key', key, record) && formatPart(record, 'key', decoding) === text
  return {
    needle: textNeedle({ kind: 'text', text, in: 'key', caseSensitive: true }),
    matches: (_partition, record) => record.key !== null && (bytes.equals(record.key) || isDisplayed(record.key, record)),
  }
}

/** Decodes a key or value, and falls back to hex if that fails. */
export function formatPart(record: LogRecord, part: 'key' | 'value', decoding: Decoding, onFailure?: (problem: string) => void) {
  const bytes = record[part]
  if (bytes === null) return null
  try {
    return decoding.compact(part, bytes, record)
  } catch (error) {
    onFailure?.((error as Error).message)
    return `0x${hexOf(bytes)}`
  }
}

/** An empty key has no bytes to search for. */
const exactKeyFilter = (key: Buffer): RecordFilter => ({
  needle: key.length === 0 ? undefined : { bytes: key, caseSensitive: true, decodedParts: [] },
  matches: (_partition, record) => record.key !== null && key.equals(record.key),
})

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)

function fieldFilter({ field, equals }: Extract<Filter, { kind: 'field' }>, decoding: Decoding): RecordFilter {
  const read = createFieldReader(field, decoding)
  const wanted = equals === null ? undefined : fromFieldValue(equals)
  return {
    needle: undefined,
    matches(partition, record) {
      const values = read(partition, record)
      return wanted === undefined ? values.length === 0 : values.includes(wanted)
    },
  }
}

function textFilter(filter: Extract<Filter, { kind: 'text' }>, decoding: Decoding): RecordFilter {
  if (filter.timeZone !== undefined && !isTimeZone(filter.timeZone)) throw badInput(`unknown time zone ${filter.timeZone}`)
  const terms = parseSearchTerms(filter).map(term => termFilter(term, filter, decoding))
  const needles = terms.flatMap(({ needle }) => needle ?? []).sort((a, b) => b.bytes.length - a.bytes.length)
  return { needle: needles[0], matches: (partition, record) => terms.every(term => term.matches(partition, record)) }
}

function termFilter(term: SearchTerm, filter: Extract<Filter, { kind: 'text' }>, decoding: Decoding): RecordFilter {
  const { matchesText, matchesPosition, matchesTraits } = term
  const dependsOnLayout = filter.isWhole === true || layout.test(term.text)
  const inPayload = inShownText(filter.in, decoding, { test: matchesText, dependsOnLayout })
  // A row shows a header as `name=value`, which its bytes don't contain.
  const spansHeader = filter.byWords === true && partsOf[filter.in].includes('header') && /[=∅]/.test(term.text)
  const inHeader = ({ name, value }: LogHeader, record: LogRecord) =>
    matchesText(formatHeader(name, value === null ? undefined : decoding.preview('header', value, record).text))
  const needle = textNeedle({ ...filter, text: spansHeader ? term.text.replaceAll(/[=∅]/g, ' ') : term.text })
  return {
    needle: needle === undefined || matchesTraits !== undefined ? undefined : { ...needle, unless: matchesPosition },
    matches: (partition, record) =>
      matchesPosition?.(record.offset, record.timestampMs) === true ||
      matchesTraits?.({ ...record, sizeBytes: sizeOf(record) }) === true ||
      (spansHeader && record.headers.some(header => inHeader(header, record))) ||
      inPayload(partition, record),
  }
}

/** White space, and the characters around which JSON may have white space. */
const layout = /[\s{}[\],:"]/

const partsOf: Readonly<Record<SearchScope, readonly Part[]>> = {
  key: ['key'],
  value: ['value'],
  headers: ['header'],
  any: ['key', 'value', 'header'],
}

/** Uses the longest part of the text whose bytes don't depend on JSON formatting. Non-ASCII letters vary with case and Unicode form. */
function textNeedle({ text, caseSensitive, in: where }: Extract<Filter, { kind: 'text' }>): Needle | undefined {
  const isExact = caseSensitive && !hasTwoForms(text)
  const pieces = isExact ? text.split(/[\s{}[\],:"\\]+/) : text.normalize('NFC').split(/[\s{}[\],:"\\\u0080-\uffff]+/)
  const longest = pieces.reduce((a, b) => (b.length > a.length ? b : a), '')
  return longest === '' ? undefined : { bytes: utf8(longest), caseSensitive, decodedParts: partsOf[where] }
}

function regexFilter(filter: Extract<Filter, { kind: 'regex' }>, decoding: Decoding): RecordFilter {
  const matches = inShownText(filter.in, decoding, regexTest(filter))
  return { needle: textNeedle({ ...filter, kind: 'text', text: requiredText(filter.pattern) }), matches }
}

function regexTest(filter: Extract<Filter, { kind: 'regex' }>): TextTest {
  try {
    const pattern = new RegExp(filter.pattern, filter.caseSensitive ? 'u' : 'iu')
    return { test: text => pattern.test(text), dependsOnLayout: !withoutLayout.test(filter.pattern) }
  } catch (error) {
    throw badInput(`pattern: ${(error as Error).message}`)
  }
}

/** Matches patterns that whitespace can't affect: they consist only of words, digits, escaped punctuation, groups and quantifiers. */
const withoutLayout = /^(?:[\w|()*+?/@#%&=;<>~'-]|\\[dw./+*?()|-])+$/

function hasHeader(record: LogRecord, filter: Extract<Filter, { kind: 'header' }>, decoding: Decoding): boolean {
  const { name: requested, value: text } = filter
  const shown = { test: (given: string) => text !== null && given.includes(text), dependsOnLayout: true }
  return record.headers.some(
    ({ name, value }) => name === requested && (text === null || isShown('header', value, record, decoding, shown)),
  )
}

function pathFilter(filter: Extract<Filter, { kind: 'path' }>, decoding: Decoding): RecordFilter {
  const steps = parsePath(filter.path)
  const tree = buildPathTree([steps])
  const { operator, operand } = filter
  const isLongOperand = losesDigits(operand)
  const asTime = timeComparison(filter)
  const [first] = steps
  const picked = typeof first === 'string' ? createFieldPicker([first]) : undefined
  const textOf = (value: Uint8Array, record: LogRecord) => withoutMark(decoding.compact('value', value, record))
  const valuesOf = (value: Uint8Array, record: LogRecord): unknown[] => {
    const fields = picked === undefined || decoding.isBinary('value', value, record) ? undefined : picked(value)
    if (fields === undefined) return valuesAt(jsonOf(textOf(value, record)), steps)
    const [field] = fields
    return field === undefined ? [] : valuesAt(typeof field === 'number' ? field : jsonOf(field), steps, 1)
  }
  return {
    needle: undefined,
    matches(_partition, record) {
      const { value } = record
      if (value === null) return false
      const values = valuesOf(value, record)
      if (asTime !== undefined) return values.some(found => asTime(found) ?? comparesShown(found, operator, operand))
      // Exact comparison is slow, and few values need it.
      if (isLongOperand || values.some(found => needsText(found, operator)))
        return (findExactValues(textOf(value, record), tree, 1)[0] ?? []).some(token => comparesExactly(token, operator, operand))
      return values.some(found => comparesShown(found, operator, operand))
    },
  }
}

/** Strips a byte order mark, which JSON.parse would reject. */
const withoutMark = (text: string): string => (text.charCodeAt(0) === 0xfeff ? text.slice(1) : text)

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new DecodeError('not JSON')
  }
}

interface TimeOperand {
  readonly operator: PathOperator
  readonly operand: string
  /** Applies to times without a time zone, on both sides. */
  readonly timeZone?: string | undefined
}

/**
 * Compares values with a time that the user typed. Both may have any form: ISO 8601, a date from a spreadsheet, a number since
 * 1970. Undefined if the operand is not a time; the comparison returns undefined for values that are not times. Throws BAD_INPUT
 * for an ambiguous date.
 */
function timeComparison({
  operator,
  operand,
  timeZone = 'UTC',
}: TimeOperand): ((value: unknown) => boolean | undefined) | undefined {
  if (operator === 'contains' || operator === 'exists' || operand.trim() === '' || !Number.isNaN(Number(operand)))
    return undefined
  const reading = { timeZone, nowMs: null }
  const requested = parseTime(operand, reading)
  if ('problem' in requested) {
    if (requested.isUnclear === true && operator !== '=' && operator !== '!=') throw badInput(`operand: ${requested.problem}`)
    return undefined
  }
  return value => {
    if (typeof value !== 'string' && typeof value !== 'number') return undefined
    const found = parseTime(String(value), reading)
    return 'problem' in found ? undefined : matchesOperand(found.timestampMs - requested.timestampMs, operator, '0')
  }
}

/** A text predicate, which is tried on every form in which a row, a column or the inspector may display a record. */
interface TextTest {
  readonly test: (text: string) => boolean
  /** Whether the result may depend on whitespace, which differs between those forms. */
  readonly dependsOnLayout: boolean
}

const utf8Decoder = new TextDecoder('utf-8')

/** The returned predicate throws DecodeError if nothing matched and some part couldn't be decoded. */
function inShownText(where: SearchScope, decoding: Decoding, requested: TextTest): RecordFilter['matches'] {
  return (_partition, record) => {
    let problem: unknown
    const found = (part: Part, bytes: Uint8Array | null): boolean => {
      try {
        return isShown(part, bytes, record, decoding, requested)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        problem ??= error
        return false
      }
    }
    if ((where === 'value' || where === 'any') && found('value', record.value)) return true
    if ((where === 'key' || where === 'any') && found('key', record.key)) return true
    if (
      (where === 'headers' || where === 'any') &&
      record.headers.some(({ name, value }) => requested.test(name) || found('header', value))
    )
      return true
    if (problem !== undefined) throw problem
    return false
  }
}

/** Whether any displayed form of a key, value or header matches. */
function isShown(
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
  { test, dependsOnLayout }: TextTest,
): boolean {
  if (bytes === null || bytes.length === 0) return false
  if (test(utf8Decoder.decode(bytes))) return true
  if (!dependsOnLayout && !decoding.isBinary(part, bytes, record) && createPlainTextTest(bytes)(0, bytes.length)) return false
  if (matchesPreview(test, decoding.preview(part, bytes, record).text)) return true
  const text = decoding.text(part, bytes, record)
  if (test(text)) return true
  // A column shows a JSON string on one line, without quotes and escapes.
  const unescaped = text.includes('\\') ? withoutEscapes(text) : text
  return (unescaped !== text && test(unescaped)) || (dependsOnLayout && test(oneLine(unescaped)))
}

/** Tokenizes a regular expression with the `u` flag into escapes, character classes, quantifiers and single characters. */
const tokens = /\\[pPu]\{[^}]*\}|\\u....|\\x..|\\c.|\\k<[^>]*>|\\\d+|\\.|\[(?:\\.|[^\]\\])*\]|\{[^}]*\}|./gsu

/** Returns the longest run of ASCII letters, digits, `_` and `-` that every match of a valid pattern contains, or an empty string. */
export function requiredText(pattern: string): string {
  const parts = pattern.match(tokens) ?? []
  let longest = ''
  let run = ''
  let depth = 0
  for (const [at, part] of parts.entries()) {
    if (part === '|' && depth === 0) return ''
    if (part === '(' || part === ')') depth += part === '(' ? 1 : -1
    const isOptional = /^[?*{]/.test(parts[at + 1] ?? '')
    run = depth === 0 && !isOptional && /^[\w-]$/.test(part) ? run + part : ''
    if (run.length > longest.length) longest = run
  }
  return longest
}
