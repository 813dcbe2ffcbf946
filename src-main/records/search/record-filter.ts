// Compiles a search filter into a predicate over records. A filter is a query, or a single term with options, such as a `key` filter.
// A compiled filter has `matches`, the `parts` (key, value) that it decodes, and a `screen`: a quick check of a record's raw bytes that
// rules out most other records before they are decoded. A screen must pass every record that can match.
import { badInput } from '../../base/failures.ts'
import { hexOf } from '../../base/hex.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { parseQuery } from '../../shared/query/parse-query.ts'
import { listTerms, type QueryNode } from '../../shared/query/query-node.ts'
import { createQueryFailure } from '../../shared/query/query-text.ts'
import { parsePath } from '../../shared/fields/field-path.ts'
import { parseField, type RecordField } from '../../shared/fields/record-field.ts'
import { isTimeZone } from '../../shared/time/time-zone.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { JsonToken } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { QueryWatch, WatchedQuery } from '../query-explanation/query-watch.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { allOf, anyOf, negate, type RecordFilter } from './combine-filters.ts'
import { compileCondition, compileWords, type ConditionSettings } from './condition-filter.ts'
import { createPathComparison } from './exact-compare.ts'
import { FieldWatch } from './field-watch.ts'
import { compileExpression } from './javascript-filter.ts'
import { compileKeyMatcher } from './key-matcher.ts'
import { poisonFilter } from './poison-filter.ts'
import {
  createConditionReader,
  createJsonReader,
  fromFieldValue,
  toCanonicalValue,
  isNotJson,
  listFieldParts,
} from './record-field.ts'
import { RecordFields } from './record-fields.ts'
import { headerFilter, listWordFilters, regexFilter, textScreen } from './text-filter.ts'

export type Filter = ParsedOf<'records.scan'>['filter']

/** A filter that doesn't combine others. */
export type SingleFilter = Exclude<Filter, { kind: 'all' }>

/** Returns the filter for a key given as hex digits. Throws BAD_INPUT. */
export function parseHexKey(hex: string): SingleFilter {
  const digits = hex.replace(/^0x|\s/g, '')
  if (!/^(?:[\da-f]{2})*$/i.test(digits)) throw badInput('the key must be pairs of hex digits, such as 00 2a')
  return { kind: 'exactKey', key: Buffer.from(digits, 'hex').toString('base64') }
}

/** Throws BAD_INPUT for an invalid filter. */
export function recordFilter(filter: Filter, decoding: Decoding): RecordFilter {
  const fields = new RecordFields(decoding)
  return compileFilter(filter, fields, { fieldWatch: new FieldWatch(fields), queryWatch: new QueryWatch() })
}

/**
 * These observe a search in order to explain its result, for example that no record has a field that the query names. Every compiled
 * query and condition is registered with them.
 */
interface Watches {
  readonly fieldWatch: FieldWatch
  readonly queryWatch: QueryWatch
}

/** Throws BAD_INPUT for an invalid filter. */
export function compileFilter(filter: Filter, fields: RecordFields, watches: Watches): RecordFilter {
  const { decoding } = fields
  // A `path` filter, which compares one JSON field with an operand, uses its time zone only if that operand is a time.
  if (filter.kind !== 'path') checkTimeZone(filter)
  switch (filter.kind) {
    case 'query':
      return compileQuery(filter, fields, watches)
    case 'all':
      return allOf(filter.filters.map(it => compileFilter(it, fields, watches)))
    case 'text':
      return allOf(listWordFilters(filter, fields))
    case 'regex':
      return regexFilter(filter.pattern, filter, fields)
    case 'header':
      return headerFilter(filter.name, filter.value, decoding)
    case 'key':
      return keyFilter(filter.text, decoding)
    case 'exactKey':
      return exactKeyFilter(Buffer.from(filter.key, 'base64'))
    case 'path': {
      const passesComparison = createPathComparison(filter)
      return strictFieldFilter({ root: 'value', steps: parsePath(filter.path) }, fields, values =>
        values.some(it => passesComparison(String(it))),
      )
    }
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

/**
 * Whether a query contains `is:poison`, which finds records that don't have the topic's usual format. The caller must then load that
 * format before it applies the filter.
 */
export function hasPoisonTerm(filter: Filter): boolean {
  if (filter.kind === 'all') return filter.filters.some(hasPoisonTerm)
  return filter.kind === 'query' && listTerms(parseQuery(filter.text).root).some(({ term }) => term.kind === 'poison')
}

/** A query may come from a URL, so it must not contain code. What the user types after `js:` arrives as a `javascript` filter instead. */
function parseFilterText(text: string): QueryNode {
  const { root, script, error } = parseQuery(text)
  if (error !== null) throw createQueryFailure(text, error)
  if (script !== null) throw badInput('this query cannot contain js:; pass JavaScript as a filter of its own')
  if (root === null) throw badInput('the query is empty')
  return root
}

interface QueryContext extends ConditionSettings {
  readonly fieldWatch: FieldWatch
  readonly watchedQuery: WatchedQuery
}

function compileQuery(filter: Extract<Filter, { kind: 'query' }>, fields: RecordFields, watches: Watches): RecordFilter {
  const { caseSensitive = false, timeZone = 'UTC', nowMs = Date.now() } = filter
  const settings = { caseSensitive, timeZone, nowMs }
  const root = parseFilterText(filter.text)
  const compilePhrase = (phrase: string) => allOf(compileWords([phrase], { ...settings, fields }))
  const watchedQuery = new WatchedQuery(filter.text, root, settings, compilePhrase)
  // Register the query, and collect the records' field names for its explanation.
  watches.queryWatch.queries.push(watchedQuery)
  watches.fieldWatch.collectNames()
  return compileNode(root, { ...settings, decoding: fields.decoding, fields, fieldWatch: watches.fieldWatch, watchedQuery })
}

/** Compiles a node of the query's syntax tree. `watchedQuery.track` wraps each term, so that the explanation can report on it. */
function compileNode(node: QueryNode, context: QueryContext): RecordFilter {
  const { watchedQuery, fields, fieldWatch } = context
  switch (node.kind) {
    case 'and':
      return allOf(node.children.map(child => compileNode(child, context)))
    case 'or':
      return anyOf(node.children.map(child => compileNode(child, context)))
    case 'not':
      return negate(compileNode(node.child, context))
    case 'words':
      return allOf(compileWords(node.words, context).map(word => watchedQuery.track(word)))
    case 'regex':
      return watchedQuery.track(regexFilter(node.pattern, { in: 'any', caseSensitive: context.caseSensitive }, fields))
    case 'poison':
      // The user may also mean `is:poison` as an ordinary condition on a field named `is`, so the filter accepts both meanings.
      // That field is not added to `fieldWatch`, because a hint that no record has it would be misleading.
      return watchedQuery.track(poisonFilter(context.decoding, compileCondition(node.condition, context).filter))
    case 'condition': {
      // `urn:order:7` looks like a condition on the field `urn`, but may be meant as text. `filter` accepts both meanings.
      const { filter, literalFilter: plainTextFilter } = compileCondition(node, context)
      // If no record has either the field or the text, the watch reports the field as missing.
      fieldWatch.add(node.field, plainTextFilter)
      // An ambiguity is an operand with two readings, such as `1,500` as a list or as one number.
      if (node.ambiguity !== undefined) fieldWatch.addAmbiguity(node.field, node.ambiguity)
      return watchedQuery.track(filter, createConditionReader(node.field, fields))
    }
  }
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
