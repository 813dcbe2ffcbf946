// Compiles one condition of a search query. A condition also matches its own text: `status:PAID` finds the records whose status is PAID,
// and those that contain "status:PAID". The filter's `screen` is a quick check of the raw bytes, which every possible match must pass.
import { type Condition, listBasicTests } from '../../shared/query/query-node.ts'
import type { RecordField } from '../../shared/fields/record-field.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { JsonToken } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { allOf, anyOf, type RecordFilter } from './combine-filters.ts'
import { compileKeyMatcher, type KeyMatcher, listNamedValues } from './key-matcher.ts'
import { everyScreen, fieldScreen, type Screen } from './raw-screen.ts'
import { createConditionReader, isNotJson, listFieldParts } from './record-field.ts'
import type { RecordFields } from './record-fields.ts'
import { createShownFormsReader } from './shown-forms.ts'
import { listWordFilters, textScreen } from './text-filter.ts'
import { compileValueTest, needsDigits, type QuerySettings } from './value-test.ts'

export interface ConditionSettings extends QuerySettings {
  readonly decoding: Decoding
  readonly fields: RecordFields
}

interface CompiledCondition {
  /** Matches by the field, or by the condition's own text. */
  readonly filter: RecordFilter
  /** Matches only by the condition's own text. */
  readonly literalFilter: RecordFilter
}

export function compileCondition(condition: Condition, context: ConditionSettings): CompiledCondition {
  // `literals` has the ways to spell the condition as text.
  const literalFilter = anyOf(condition.literals.map(words => allOf(compileWords(words, context))))
  const keyMatcher = compileNamedKeys(condition, context)
  const filter = anyOf([compileFieldTest(condition, context, keyMatcher), literalFilter])
  // `widen` makes the screen also pass the keys that the condition names, when they are in a binary encoding.
  const operandScreen = keyMatcher.widen(createOperandScreen(condition, context))
  const screen = everyScreen([operandScreen, filter.screen])
  return { filter: { ...filter, screen }, literalFilter }
}

/** Matches the keys that a condition names, however they are encoded: `key:42` finds text and integer keys. */
function compileNamedKeys({ field, test }: Condition, { decoding, caseSensitive }: ConditionSettings): KeyMatcher {
  const namedKeys = isWholeKey(field) ? listNamedValues(test) : []
  // A comparison with `=` is always case sensitive.
  const isExact = listBasicTests(test).every(it => it.kind === 'compare')
  return compileKeyMatcher(namedKeys, decoding, caseSensitive || isExact)
}

/** A piece between wildcards that is spelled the same in the bytes of a record. */
const verbatimPiece = /^[\w-]{2,}$/
/** A whole operand that is spelled the same in the bytes of a record: a word, but no number or date. */
const verbatimWord = /^(?!today|yesterday)[a-z][\w-]+$/i

/**
 * Returns a screen for a word that every match must contain. For `city:Lyon`, that is `Lyon`, whether a record matches by its field or by
 * the literal text. Numbers and dates get no screen, because they have other spellings.
 */
function createOperandScreen({ field, test, literals }: Condition, { caseSensitive }: ConditionSettings): Screen | undefined {
  const pieces = listRequiredTexts(test)
  const hasWildcards = pieces.length > 1
  const verbatimPattern = hasWildcards ? verbatimPiece : verbatimWord
  const isInEverySpelling = (piece: string) => literals.every(words => words.length === 1 && words[0]?.includes(piece))
  const word = pieces.find(piece => verbatimPattern.test(piece) && isInEverySpelling(piece))
  if (word === undefined) return undefined
  const isInRecordBytes = field.root === 'key' || field.root === 'value' || field.root === 'header'
  // An array's length, and the `null` of a header without a value, do not appear in the record's bytes.
  const isComputed = /^null$/i.test(word) || ('steps' in field && field.steps.at(-1) === 'length')
  return isInRecordBytes && !isComputed ? textScreen(word, { in: 'any', caseSensitive }) : undefined
}

/** Returns the texts that a matching value must contain: `a` and `b` for `a*b`. */
function listRequiredTexts(test: Condition['test']): readonly string[] {
  if (test.kind === 'match') return test.pieces
  return test.kind === 'compare' && test.operator === '=' ? [test.operand] : []
}

export function compileWords(
  words: readonly string[],
  context: Pick<ConditionSettings, 'fields' | 'caseSensitive' | 'timeZone'>,
): RecordFilter[] {
  const { fields, caseSensitive, timeZone } = context
  return listWordFilters({ text: words.join(' '), words, byWords: true, in: 'any', caseSensitive, timeZone }, fields)
}

const isWholeKey = (field: RecordField): boolean => field.root === 'key' && field.steps.length === 0

function compileFieldTest(condition: Condition, context: ConditionSettings, keyMatcher: KeyMatcher): RecordFilter {
  const { field, test } = condition
  const read = createConditionReader(field, context.fields)
  const passes = compileValueTest(test, field, context)
  const doValuesPass = combineValueTests(test, passes)
  // A whole key, value or header is compared in every form in which the user may have seen it. Undefined for other fields.
  const listShownForms = createShownFormsReader(condition, context.decoding)
  const isExclusion = test.kind === 'none'
  return {
    screen: createFieldScreen(condition, passes),
    parts: listFieldParts(field),
    matches(partition, record) {
      // `key:42` accepts the key 42 in any encoding, and `key!=42` rejects it.
      const hasNamedKey = keyMatcher.matches(record.key)
      if (hasNamedKey) return !isExclusion
      const values = read(partition, record)
      // Plain text has no fields, but broken JSON may hide a match.
      if (isNotJson(values) && mayHaveFieldInBrokenJson(record, field))
        throw new DecodeError(`the ${field.root} is not valid JSON`)
      return doValuesPass(listShownForms === undefined ? values : listShownForms(values, record))
    },
  }
}

type Passes = (value: JsonToken) => boolean

/** A path can select several values. One passing value is enough, except that an absence or an exclusion must hold for all values. */
function combineValueTests(test: Condition['test'], passes: Passes): (values: readonly JsonToken[]) => boolean {
  if (test.kind === 'absent') return values => values.every(passes)
  if (test.kind === 'none') return values => values.length > 0 && values.every(passes)
  return values => values.some(passes)
}

function createFieldScreen({ field, test }: Condition, passes: Passes): Screen | undefined {
  // The screen requires the field, so it would rule out exactly the records that lack it.
  if (test.kind === 'absent') return undefined
  // A screen runs without a timeout, so it must not run a regular expression. It then only checks that the field exists.
  const passesScreen = test.kind === 'regex' ? () => true : passes
  return fieldScreen(field, passesScreen, { needsDigits: needsDigits(test) })
}

/** Whether the key or value starts like a JSON object, and contains the last name of the field's path. */
function mayHaveFieldInBrokenJson(record: LogRecord, field: RecordField): boolean {
  const bytes = field.root === 'key' ? record.key : record.value
  if (bytes === null) return false
  const startsLikeObject = /^\s*\{\s*"/.test(String.fromCharCode(...bytes.subarray(0, 16)))
  if (!startsLikeObject) return false
  const lastName = 'steps' in field ? field.steps.findLast(isName) : undefined
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(`${lastName ?? ''}"`)
}

const isName = (step: unknown): step is string => typeof step === 'string'
