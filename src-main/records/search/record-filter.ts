// Compiles a search filter into a predicate over records. Besides queries, there are older kinds of filter, each a single term with options.
// A compiled filter has `matches`, the `parts` (key, value) that it decodes, and a `screen`: a quick check of a record's raw bytes that
// rules out most other records before they are decoded. A screen must pass every record that can match.
// A condition also matches its own text: `status:PAID` finds records whose status is PAID, and those that contain "status:PAID". The
// spellings of that text are its `literals`. The "readings" of a key are the ways to decode it: `key:42` finds text and integer keys.
import { badInput } from '../../base/failures.ts'
import { hexOf } from '../../base/hex.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { parseQuery } from '../../shared/query/parse-query.ts'
import { type Condition, listBasicTests, listTerms, type QueryNode } from '../../shared/query/query-node.ts'
import { createQueryFailure } from '../../shared/query/query-text.ts'
import { parsePath } from '../../shared/fields/field-path.ts'
import { parseField, type RecordField } from '../../shared/fields/record-field.ts'
import { isJson, minifyJson, parseString } from '../../shared/json/json-scanner.ts'
import { isTimeZone } from '../../shared/time/time-zone.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { JsonToken } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { QueryWatch, WatchedQuery } from '../query-explanation/query-watch.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { allOf, anyOf, negate, type RecordFilter } from './combine-filters.ts'
import { createPathComparison } from './exact-compare.ts'
import { FieldWatch } from './field-watch.ts'
import { compileExpression } from './javascript-filter.ts'
import { compileKeyReadings, type KeyReadings, listNamedValues } from './key-readings.ts'
import { poisonFilter } from './poison-filter.ts'
import { everyScreen, fieldScreen, type Screen } from './raw-screen.ts'
import { createConditionReader, createJsonReader, fromFieldValue, fromJson, listFieldParts, notJson } from './record-field.ts'
import { RecordFields } from './record-fields.ts'
import { headerFilter, listWordFilters, regexFilter, textScreen } from './text-filter.ts'
import { compileValueTest, needsDigits, type QuerySettings } from './value-test.ts'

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
  return compileFilter(filter, fields, { fields: new FieldWatch(fields), queries: new QueryWatch() })
}

/** Every compiled query and condition is registered with these, so that they can explain the result. */
interface Watches {
  readonly fields: FieldWatch
  readonly queries: QueryWatch
}

/** Throws BAD_INPUT for an invalid filter. */
export function compileFilter(filter: Filter, fields: RecordFields, watches: Watches): RecordFilter {
  const { decoding } = fields
  const timeZone = 'timeZone' in filter && filter.kind !== 'path' ? filter.timeZone : undefined
  if (timeZone !== undefined && !isTimeZone(timeZone)) throw badInput(`unknown time zone ${timeZone}`)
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
    case 'field': {
      const wantedValue = filter.equals === null ? undefined : fromFieldValue(filter.equals)
      return strictFieldFilter(parseField(filter.field), fields, values =>
        wantedValue === undefined ? values.length === 0 : values.some(value => fromJson(value) === wantedValue),
      )
    }
    case 'javascript': {
      const parts = keyAndValue.filter(part => filter.expression.includes(part))
      return { screen: undefined, parts, matches: compileExpression(filter.expression, fields) }
    }
  }
}

/** Whether the filter needs `loadUsualFormats`. */
export function hasPoisonTerm(filter: Filter): boolean {
  if (filter.kind === 'all') return filter.filters.some(hasPoisonTerm)
  return filter.kind === 'query' && listTerms(parseQuery(filter.text).root).some(({ term }) => term.kind === 'poison')
}

/** A query may come from a link, so it never contains code. `queryToFilter` turns a typed `js:` into a filter of its own. */
function parseFilterText(text: string): QueryNode {
  const { root, script, error } = parseQuery(text)
  if (error !== null) throw createQueryFailure(text, error)
  if (script !== null) throw badInput('this query cannot contain js:; pass JavaScript as a filter of its own')
  if (root === null) throw badInput('the query is empty')
  return root
}

interface QueryContext extends QuerySettings {
  readonly decoding: Decoding
  readonly fields: RecordFields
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
  watches.queries.queries.push(watchedQuery)
  watches.fields.collectNames()
  return compileNode(root, { ...settings, decoding: fields.decoding, fields, fieldWatch: watches.fields, watchedQuery })
}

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
      // Selects records that don't fit the topic's format. No record needs to have the condition's field, so it is not watched.
      return watchedQuery.track(poisonFilter(context.decoding, compileTerm(node.condition, context).filter))
    case 'condition': {
      const { filter, literalFilter } = compileTerm(node, context)
      fieldWatch.add(node.field, literalFilter)
      if (node.ambiguity !== undefined) fieldWatch.addAmbiguity(node.field, node.ambiguity)
      return watchedQuery.track(filter, createConditionReader(node.field, fields))
    }
  }
}

/** `filter` also matches the records that contain the condition as text, and `literalFilter` only those. */
function compileTerm(condition: Condition, context: QueryContext): Record<'filter' | 'literalFilter', RecordFilter> {
  const { field, test, literals } = condition
  const literalFilter = anyOf(literals.map(words => allOf(compileWords(words, context))))
  const namedKeys = isWholeKey(field) ? listNamedValues(test) : []
  // A comparison with `=` is always case sensitive.
  const isExact = listBasicTests(test).every(it => it.kind === 'compare')
  const readings = compileKeyReadings(namedKeys, context.decoding, context.caseSensitive || isExact)
  const filter = anyOf([compileCondition(condition, context, readings), literalFilter])
  // Widening makes the screen also pass the binary encodings of the named keys.
  const operandScreen = readings.widen(createOperandScreen(condition, context))
  const screen = everyScreen([operandScreen, filter.screen])
  return { filter: { ...filter, screen }, literalFilter }
}

/** A piece between wildcards that is spelled the same in the bytes of a record. */
const verbatimPiece = /^[\w-]{2,}$/
/** A whole operand that is spelled the same in the bytes of a record: a word, but no number or date. */
const verbatimWord = /^(?!today|yesterday)[a-z][\w-]+$/i

/**
 * Returns a screen for a word that every match must contain. For `city:Lyon`, that is `Lyon`, whether a record matches by its field or by
 * the literal text. Numbers and dates get no screen, because they have other spellings.
 */
function createOperandScreen({ field, test, literals }: Condition, { caseSensitive }: QueryContext): Screen | undefined {
  const pieces = listRequiredTexts(test)
  const verbatimPattern = pieces.length > 1 ? verbatimPiece : verbatimWord
  const isInLiterals = (piece: string) => literals.every(words => words.length === 1 && words[0]?.includes(piece))
  const word = pieces.find(piece => verbatimPattern.test(piece) && isInLiterals(piece))
  if (word === undefined) return undefined
  const isInBytes = field.root === 'key' || field.root === 'value' || field.root === 'header'
  // The length of an array, and the value of a header that has none, are not spelled out.
  const isComputed = /^null$/i.test(word) || ('steps' in field && field.steps.at(-1) === 'length')
  return isInBytes && !isComputed ? textScreen(word, { in: 'any', caseSensitive }) : undefined
}

function listRequiredTexts(test: Condition['test']): readonly string[] {
  if (test.kind === 'match') return test.pieces
  return test.kind === 'compare' && test.operator === '=' ? [test.operand] : []
}

function compileWords(
  words: readonly string[],
  context: Pick<QueryContext, 'fields' | 'caseSensitive' | 'timeZone'>,
): RecordFilter[] {
  const { fields, caseSensitive, timeZone } = context
  return listWordFilters({ text: words.join(' '), words, byWords: true, in: 'any', caseSensitive, timeZone }, fields)
}

const isWholeKey = (field: RecordField): boolean => field.root === 'key' && field.steps.length === 0

function compileCondition({ field, test }: Condition, context: QueryContext, readings: KeyReadings): RecordFilter {
  const read = createConditionReader(field, context.fields)
  const memberName = 'steps' in field ? field.steps.findLast(step => typeof step === 'string') : undefined
  const passes = compileValueTest(test, field, context)
  const isExclusion = test.kind === 'none'
  const isWholePart = (field.root === 'key' || field.root === 'value') && field.steps.length === 0
  const isKey = isWholeKey(field)
  const isOrderComparison = test.kind === 'compare' && /[<>]/.test(test.operator)
  const isAbsence = test.kind === 'absent'
  // One passing value is enough, except that an absence or an exclusion must hold for all values.
  function decideByValues(values: readonly JsonToken[]): boolean {
    if (isAbsence) return values.every(passes)
    return isExclusion ? values.length > 0 && values.every(passes) : values.some(passes)
  }
  // A key of Kafka Streams, such as a windowed one, matches by its inner key and by its row's text. It is ordered by the inner key alone.
  function listStreamsKeyTexts(forms: readonly [inner: string, row: string], shownTexts: readonly string[]): readonly string[] {
    const [innerKey] = forms
    return isOrderComparison ? [JSON.stringify(innerKey)] : [...forms.map(it => JSON.stringify(it)), ...shownTexts]
  }
  // A screen runs without a timeout, so it must not run a regular expression. It then only checks that the field exists.
  const passesScreen = test.kind === 'regex' ? () => true : passes
  return {
    screen: isAbsence ? undefined : fieldScreen(field, passesScreen, { needsDigits: needsDigits(test) }),
    parts: listFieldParts(field),
    matches(partition, record) {
      // One reading of the key equals a value that the condition names. That is a match, unless the condition excludes the value.
      if (readings.matches(record.key)) return !isExclusion
      const values = read(partition, record)
      // Plain text has no fields, but broken JSON may hide a match.
      if (values === notJson && isJsonWithName(field.root === 'key' ? record.key : record.value, memberName))
        throw new DecodeError(`the ${field.root} is not valid JSON`)
      if (!isWholePart && field.root !== 'header') return decideByValues(values)
      // A whole key, value or header is compared in the forms in which it is shown.
      const shownTexts = values.map(value => removeByteOrderMark(String(value)))
      const streamsForms = isKey && record.key !== null ? context.decoding.listKeyForms(record.key, record) : undefined
      const texts = streamsForms === undefined ? shownTexts : listStreamsKeyTexts(streamsForms, shownTexts)
      return decideByValues(isWholePart ? texts.flatMap(withOtherForms) : texts)
    },
  }
}

/** Whether the bytes start like a JSON object, and contain the name of a member. */
function isJsonWithName(bytes: Uint8Array | null, name = ''): boolean {
  if (bytes === null || !/^\s*\{\s*"/.test(String.fromCharCode(...bytes.subarray(0, 16)))) return false
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(`${name}"`)
}

/** Rows and the inspector don't show a byte order mark, so nobody would type it. */
const removeByteOrderMark = (value: string): string => (value.startsWith('"\uFEFF') ? `"${value.slice(2)}` : value)

/**
 * Takes a key or value as a JSON string, and adds the forms that a user would type instead. Kafka Connect and Avro keys are shown in
 * quotes, so `"A-1"` also matches as `A-1`. Rows show JSON without its spaces, so `{ "a": 1 }` also matches as `{"a":1}`.
 */
function withOtherForms(value: string): readonly string[] {
  const text = /^"(?:\\"|[{[])/.test(value) ? parseString(value) : undefined
  if (text === undefined) return [value]
  if (text.startsWith('"')) return parseString(text) === undefined ? [value] : [value, text]
  return /\s/.test(text) && isJson(text) ? [value, JSON.stringify(minifyJson(text))] : [value]
}

/** Unlike a condition of a query, this fails on a record that is not JSON. */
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
      if (values === notJson) throw new DecodeError(field.root === 'value' ? 'not JSON' : 'the key is not JSON')
      return test(values)
    },
  }
}

/** Matches a key that equals the text as bytes, in one of its readings, or as it is displayed. */
function keyFilter(text: string, decoding: Decoding): RecordFilter {
  const bytes = Buffer.from(text)
  const caseSensitive = true
  const readings = compileKeyReadings([text], decoding, caseSensitive)
  const isDisplayed = (key: Uint8Array, record: LogRecord) =>
    decoding.isBinary('key', key, record) &&
    (formatPart(record, 'key', decoding) === text || decoding.listKeyForms(key, record)?.includes(text) === true)
  return {
    screen: readings.widen(textScreen(text, { in: 'key', caseSensitive })),
    parts: ['key'],
    matches: (_partition, record) =>
      record.key !== null && (bytes.equals(record.key) || readings.matches(record.key) || isDisplayed(record.key, record)),
  }
}

/** An empty key has no bytes to search for. */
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
