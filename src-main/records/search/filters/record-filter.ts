// Compiles a search filter into a predicate over records. A filter is a query, or a single term with options, such as a `key` filter.
// A compiled filter has `matches`, the `parts` (key, value) that it decodes, and a `screen`: a quick check of a record's raw bytes that
// rules out most other records before they are decoded. A screen must pass every record that can match.
import { badInput } from '../../../base/failures.ts'
import { hexOf } from '../../../base/hex.ts'
import type { ParsedOf } from '../../../contract/contract.ts'
import { parseQuery } from '../../../shared/query/parse-query.ts'
import { listTerms } from '../../../shared/query/query-node.ts'
import { parseField, type RecordField } from '../../../contract/fields/record-field.ts'
import { isTimeZone } from '../../../contract/time-zones.ts'
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import type { JsonToken } from '../../../formats/json/json-path.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import { QueryWatch } from '../../query-explanation/query-watch.ts'
import { keyAndValue } from '../../reading/missing-schemas.ts'
import { allOf, type RecordFilter } from './combine-filters.ts'
import { FieldWatch } from '../field-watch.ts'
import { compileExpression } from './javascript-filter.ts'
import { compileKeyMatcher } from './key-matcher.ts'
import { compileQueryFilter, type SearchWatches } from './query-filter.ts'
import { createJsonReader, fromFieldValue, toCanonicalValue, isNotJson, listFieldParts } from '../record-field.ts'
import { RecordFields } from '../record-fields.ts'
import { listWordFilters, regexFilter, textScreen } from './text-filter.ts'

export type Filter = ParsedOf<'records.scan'>['filter']

/** A filter that doesn't combine others. */
export type SingleFilter = Exclude<Filter, { kind: 'all' }>

/** Returns the filter for a key given as hex digits. Throws BAD_INPUT. */
export function parseHexKey(hex: string): SingleFilter {
  const digits = hex.replace(/^0x|\s/g, '')
  if (!/^(?:[\da-f]{2})*$/i.test(digits)) throw badInput('the key must be pairs of hex digits, such as 00 2a')
  return { kind: 'exactKey', key: Buffer.from(digits, 'hex').toString('base64') }
}

/**
 * Whether a query contains `is:poison`, which finds records that don't have the topic's usual format. The caller must then load that
 * format before it applies the filter.
 */
export function hasPoisonTerm(filter: Filter): boolean {
  if (filter.kind === 'all') return filter.filters.some(hasPoisonTerm)
  return filter.kind === 'query' && listTerms(parseQuery(filter.text).root).some(({ term }) => term.kind === 'poison')
}

/** Compiles a filter for a caller that needs no explanation of the result. Throws BAD_INPUT for an invalid filter. */
export function recordFilter(filter: Filter, decoding: Decoding): RecordFilter {
  const fields = new RecordFields(decoding)
  return compileFilter(filter, fields, { fieldWatch: new FieldWatch(fields), queryWatch: new QueryWatch() })
}

/**
 * `fields` extracts the fields of each record once for the whole search. The `watches` observe a query in order to explain its result,
 * for example that no record has a field that it names. Throws BAD_INPUT for an invalid filter.
 */
export function compileFilter(filter: Filter, fields: RecordFields, watches: SearchWatches): RecordFilter {
  const { decoding } = fields
  checkTimeZone(filter)
  switch (filter.kind) {
    case 'query':
      return compileQueryFilter(filter, fields, watches)
    case 'all':
      return allOf(filter.filters.map(it => compileFilter(it, fields, watches)))
    case 'text':
      return allOf(listWordFilters(filter, fields))
    case 'regex':
      return regexFilter(filter.pattern, filter, fields)
    case 'key':
      return keyFilter(filter.text, decoding)
    case 'exactKey':
      return exactKeyFilter(Buffer.from(filter.key, 'base64'))
    case 'field':
      return fieldEqualsFilter(filter, fields)
    case 'javascript': {
      // Only the parts that the expression mentions have to be decoded.
      const parts = keyAndValue.filter(part => filter.expression.includes(part))
      return { screen: undefined, parts, matches: compileExpression(filter.expression, fields) }
    }
  }
}

function checkTimeZone(filter: Filter): void {
  const timeZone = 'timeZone' in filter ? filter.timeZone : undefined
  if (timeZone !== undefined && !isTimeZone(timeZone)) throw badInput(`unknown time zone ${timeZone}`)
}

/** Matches a field that has exactly this value. If `equals` is null, it matches the records that lack the field. */
function fieldEqualsFilter({ field, equals }: Extract<Filter, { kind: 'field' }>, fields: RecordFields): RecordFilter {
  if (equals === null) return strictFieldFilter(parseField(field), fields, values => values.length === 0)
  const wantedValue = fromFieldValue(equals)
  return strictFieldFilter(parseField(field), fields, values => values.some(value => toCanonicalValue(value) === wantedValue))
}

/** Applies `test` to the values that a record has in a field. It is "strict" because it throws for a record that is not JSON. */
function strictFieldFilter(
  field: RecordField,
  fields: RecordFields,
  test: (values: readonly JsonToken[]) => boolean,
): RecordFilter {
  const read = createJsonReader(field, fields)
  return {
    screen: undefined,
    parts: listFieldParts(field),
    matches(partition, record) {
      const values = read(partition, record)
      if (isNotJson(values)) throw new DecodeError(field.root === 'value' ? 'not JSON' : 'the key is not JSON')
      return test(values)
    },
  }
}

/** For the text `42`, matches a key that is this text, that is another encoding of it (the integer 42), or that is displayed as `42`. */
function keyFilter(text: string, decoding: Decoding): RecordFilter {
  const bytes = Buffer.from(text)
  const caseSensitive = true
  const keyMatcher = compileKeyMatcher([text], decoding, caseSensitive)
  const isDisplayedAsText = (key: Uint8Array, record: LogRecord) => {
    if (!decoding.isBinary('key', key, record)) return false
    if (formatPart(record, 'key', decoding) === text) return true
    // A key of Kafka Streams can be written in several forms, for example a windowed key without its window.
    return decoding.listKeyForms(key, record)?.includes(text) === true
  }
  return {
    // The screen looks for the text, and is widened to pass its other encodings too.
    screen: keyMatcher.widen(textScreen(text, { in: 'key', caseSensitive })),
    parts: ['key'],
    matches: (_partition, record) =>
      record.key !== null &&
      (bytes.equals(record.key) || keyMatcher.matches(record.key) || isDisplayedAsText(record.key, record)),
  }
}

/** Matches a key with exactly these bytes. The screen searches for them (a `needle`), so an empty key has no screen. */
const exactKeyFilter = (key: Buffer): RecordFilter => ({
  screen: key.length === 0 ? undefined : { kind: 'needle', bytes: key, caseSensitive: true, decodedParts: [] },
  parts: [],
  matches: (_partition, record) => record.key !== null && key.equals(record.key),
})

/** Decodes a key or value, and falls back to hex if that fails. */
export function formatPart(
  record: LogRecord,
  part: 'key' | 'value',
  decoding: Decoding,
  onFailure?: (problem: string) => void,
): string | null {
  const bytes = record[part]
  if (bytes === null) return null
  try {
    return decoding.compact(part, bytes, record)
  } catch (error) {
    onFailure?.((error as Error).message)
    return `0x${hexOf(bytes)}`
  }
}
