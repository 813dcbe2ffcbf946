// Explains why one condition of a search query probably did not do what the user intended, and suggests a correction.
// Example: `status:PIAD` matches nothing, but sampled records have PAID → "No sampled record has PIAD in status." with `status:PAID`.
// In `total>=100`, the "subject" is `total>=` and the "operand" is `100`, which is a "bound" because it limits a range. The condition's
// `source` has their positions in the query text, and its `test` is the parsed form: the kind `none` is an exclusion such as `!=`.
// `watched` is what the scan has observed: whether any record matched (`hasMatched`) or did not (`hasFailed`), and the field's values.
// Each rule below recognizes one mistake. They are tried in order, and the first diagnosis is returned.
import { parseQuery } from '../../shared/query/parse-query.ts'
import { type BasicTest, type Condition, listBasicTests } from '../../shared/query/query-node.ts'
import { formatOperand, normalizeField } from '../../shared/query/query-text.ts'
import { formatField } from '../../shared/fields/record-field.ts'
import { decimalOf } from '../search/exact-compare.ts'
import { parseBound } from '../search/value-test.ts'
import type { WatchedQuery } from './query-watch.ts'
import { SampledValues } from './sampled-values.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'
import type { WatchedTerm } from './watched-term.ts'

export interface ConditionCase {
  readonly condition: Condition
  readonly watched: WatchedTerm
  readonly query: WatchedQuery
  readonly isNegated: boolean
  /** Whether another term is about the same field, or about a part of it. */
  readonly isFieldRepeated: boolean
  /** The fields of the records, each with the JSON of one value. */
  readonly fields: ReadonlyMap<string, string>
  /** `sampled record` or `scanned record`, depending on what is known. */
  readonly recordNoun: string
}

interface Context extends ConditionCase {
  readonly field: string
  /** The whole condition as the user typed it, such as `total>=100`. */
  readonly typedCondition: string
  readonly operand: string
  /** The values that the field has in the sampled records. */
  readonly values: SampledValues
}

type Rule = (context: Context) => TermDiagnosis | undefined

/** Returns why a condition matches none or all of the records, or why it probably skips some by mistake. */
export function diagnoseCondition(conditionCase: ConditionCase): TermDiagnosis | undefined {
  const { condition, watched, query } = conditionCase
  const operand = query.text.slice(condition.source.operandFrom, condition.source.to)
  const context: Context = {
    ...conditionCase,
    field: formatField(condition.field),
    typedCondition: condition.source.subject + operand,
    operand,
    values: new SampledValues(watched.values, condition.field, query.settings),
  }
  const rules = [
    checkFieldOperand,
    checkOrderedKinds,
    checkAlphabeticalOrder,
    checkUnknownAbsentField,
    checkNullAsText,
    checkSkippedRecords,
    checkValueWithComma,
    checkSplitList,
    checkMisspeltValues,
    checkNoMatch,
    checkAllMatch,
  ]
  for (const rule of rules) {
    const diagnosis = rule(context)
    if (diagnosis !== undefined) return diagnosis
  }
  return undefined
}

/** Whether the condition is one operand of a group, as in `status:(NEW OR PAID)`. */
const isInGroup = ({ source }: Condition): boolean => source.from === source.operandFrom

/** Whether the condition excludes values, as `status!=NEW` does. */
const excludesValues = ({ test }: Condition): boolean => test.kind === 'none'

/**
 * Replaces the condition with `field:operand`, or with its negation if it excludes values. Within a group, only the operand can be
 * replaced, so the group must already have the operator `:`. A correction's `label` is what the user is shown.
 */
function rewriteCondition({ condition, field }: Context, operand: string, to = condition.source.to): Correction | undefined {
  const { source } = condition
  const label = `${excludesValues(condition) ? '-' : ''}${field}:${operand}`
  if (!isInGroup(condition)) return { from: source.from, to, text: label, label }
  return source.subject.trim().endsWith(':') ? { from: source.from, to, text: operand, label } : undefined
}

/** Replaces the whole condition with this text. That is not possible within a group. */
const replaceCondition = ({ condition }: Context, text: string): Correction | undefined =>
  isInGroup(condition) ? undefined : { from: condition.source.from, to: condition.source.to, text, label: text }

/** Replaces one value within the operand: `PIAD` in `status:NEW,PIAD`. Undefined if the replacement cannot be written there. */
function replaceValue({ condition: { source }, operand }: Context, value: string, replacement: string): Correction | undefined {
  const valueIndex = operand.lastIndexOf(value)
  const isQuoted = /["']/.test(operand.charAt(valueIndex - 1))
  if (valueIndex === -1 || (isQuoted && /["'\\]/.test(replacement))) return undefined
  const text =
    operand.slice(0, valueIndex) +
    (isQuoted ? replacement : formatOperand(replacement)) +
    operand.slice(valueIndex + value.length)
  return { from: source.operandFrom, to: source.to, text, label: source.subject + text }
}

/** Whether `field:operand` would match a sampled value. */
function wouldMatch({ values }: Context, operand: string): boolean {
  const { root } = parseQuery(`field:${operand}`)
  // A regular expression could backtrack for a long time, so it is never tried.
  const isSafe = root?.kind === 'condition' && listBasicTests(root.test).every(test => test.kind !== 'regex')
  return isSafe && values.someMatch(root.test)
}

/** Returns the value that a test requires, unless the test is a pattern or a range. `pieces` are the texts between wildcards. */
function findWholeValue(test: BasicTest): string | undefined {
  if (test.kind === 'compare') return test.operator === '=' ? test.operand : undefined
  return test.kind === 'match' && test.pieces.length === 1 ? test.pieces[0] : undefined
}

/** Returns the tests with <, <=, > or >=. */
const listBounds = ({ test }: Condition) =>
  listBasicTests(test).flatMap(it => (it.kind === 'compare' && it.operator !== '=' ? [it] : []))

/** In `total>limit`, the operand names another field, but is compared as text. */
const checkFieldOperand: Rule = ({ condition, watched, fields, operand, values }) => {
  const [test] = listBasicTests(condition.test)
  const isField = /^[\p{L}_.]/u.test(operand) && fields.has(normalizeField(operand))
  const hasMatchedAsValue = watched.hasMatched && listBounds(condition).length === 0 && !excludesValues(condition)
  const isValue = values.texts.includes(operand) || hasMatchedAsValue
  if (test?.kind !== 'compare' || !isField || isValue) return undefined
  return { summary: `${operand} was read as text, not as a field. To compare two fields, use js:.`, isSuspicious: true }
}

const yearAndMonth = /^\d{4}-\d\d$/
/** A number with a currency sign before it or punctuation after it, such as `$100` or `100;`. */
const decoratedNumber = /^\D?(?<number>-?\d+(?:\.\d+)?)[;,)]?$/

const startsWithNumber = (text: string): boolean => /^-?\d/.test(text)

/** A bound never matches if it is of another kind than the field's values: number, time or text. */
const checkOrderedKinds: Rule = context => {
  const { condition, watched, query, field, values } = context
  if (watched.hasMatched && !excludesValues(condition)) return undefined
  for (const { operator, operand } of listBounds(condition)) {
    const isTime = parseBound(operator, operand, query.settings) !== undefined
    const isNumber = decimalOf(operand) !== undefined
    if (values.kind === 'time' && !isTime && !yearAndMonth.test(operand)) {
      const summary = `${field} holds times, but “${operand}” cannot be read as a time. Write 2026-01-31 14:03, -15m or "1 hour ago".`
      return { summary, isSuspicious: true }
    }
    if (values.kind === 'number' && !isNumber && !isTime) {
      const number = decoratedNumber.exec(operand)?.groups?.number
      const correction = number === undefined ? undefined : replaceValue(context, operand, number)
      return { summary: `${field} holds numbers, but “${operand}” is not a number.`, correction, isSuspicious: true }
    }
    if (values.kind === 'text' && (isNumber || isTime) && !values.texts.some(startsWithNumber))
      return { summary: `${field} holds neither numbers nor times.`, detail: values.describe(), isSuspicious: true }
  }
  return undefined
}

const severities = ['trace', 'debug', 'info', 'notice', 'warn', 'warning', 'error', 'severe', 'critical', 'fatal']
const naturalOrder = new Intl.Collator('en', { numeric: true })

/** Text is compared alphabetically, which is the wrong order for versions, addresses and log levels: `level>=WARN` misses ERROR. */
const checkAlphabeticalOrder: Rule = context => {
  const { condition, query, typedCondition, values } = context
  const textBounds = listBounds(condition).filter(
    ({ operator, operand }) => decimalOf(operand) === undefined && parseBound(operator, operand, query.settings) === undefined,
  )
  if (values.kind !== 'text' || textBounds.length === 0) return undefined
  const isEnumValue = (operand: string) =>
    values.isEnum && values.texts.some(text => text.toLowerCase() === operand.toLowerCase())
  const isMisleading = (operand: string) =>
    isEnumValue(operand) || values.texts.some(text => differsFromNaturalOrder(text, operand))
  if (!textBounds.some(({ operand }) => isMisleading(operand))) return undefined
  const levels = listLevelsInBounds(values.texts, textBounds)
  const correction = levels.length === 0 ? undefined : rewriteCondition(context, levels.join(','))
  return { summary: `${typedCondition} compares text alphabetically.`, correction, isSuspicious: true }
}

/** For example, `v10` comes before `v9` alphabetically. */
function differsFromNaturalOrder(text: string, operand: string): boolean {
  if (!/\d/.test(operand)) return false
  const isNaturallyBefore = naturalOrder.compare(text, operand) < 0
  const isAlphabeticallyBefore = text.toLowerCase() < operand.toLowerCase()
  return isNaturallyBefore !== isAlphabeticallyBefore
}

/** Returns the log levels whose severity is within the bounds. Empty unless all texts and bounds are log levels. */
function listLevelsInBounds(texts: readonly string[], bounds: ReturnType<typeof listBounds>): string[] {
  const rank = (text: string) => severities.indexOf(text.toLowerCase())
  const areLevels = [...texts, ...bounds.map(it => it.operand)].every(text => rank(text) >= 0)
  if (!areLevels) return []
  const isInBounds = (text: string) => bounds.every(({ operator, operand }) => satisfies(operator, rank(text) - rank(operand)))
  return texts.filter(isInBounds).sort((a, b) => rank(a) - rank(b))
}

/** `difference` is the value minus the bound. */
function satisfies(operator: string, difference: number): boolean {
  if (difference === 0) return operator.endsWith('=')
  return operator.startsWith('<') ? difference < 0 : difference > 0
}

/** Replaces the operand, and the text after it up to `to`. */
function replaceOperand({ condition: { source } }: Context, text: string, to = source.to): Correction {
  return { from: source.operandFrom, to, text, label: source.subject + text }
}

/** After `!=`, a value that contains a comma is read as a list: `name!=Doe,John` should be `name!="Doe,John"`. */
const checkValueWithComma: Rule = context => {
  const { condition, typedCondition, operand, values } = context
  if (!excludesValues(condition) || !operand.includes(',') || !values.texts.includes(operand)) return undefined
  const correction = replaceOperand(context, JSON.stringify(operand))
  return { summary: `${typedCondition} was read as a list.`, correction, isSuspicious: true }
}

/** A space, followed by words with commas between them. */
const restOfList = /^ [\p{L}\p{N}_.-]+(?:, ?[\p{L}\p{N}_.-]+)*(?=$|[\s)])/u
/** The operators that accept a list: `:`, `!=`, `!==` and `<>`. */
const listOperator = /(?::|!==?|<>)\s*$/

/** A space ends a list, as in `level!=INFO, DEBUG`. */
const checkSplitList: Rule = context => {
  const { condition, query, typedCondition, operand } = context
  const { source } = condition
  if (!operand.endsWith(',') || isInGroup(condition) || !listOperator.test(source.subject)) return undefined
  const restOfListText = restOfList.exec(query.text.slice(source.to))?.[0]
  if (restOfListText === undefined) return undefined
  const correction = replaceOperand(context, operand + restOfListText.replaceAll(' ', ''), source.to + restOfListText.length)
  return { summary: `The space after ${typedCondition} ends the list.`, correction, isSuspicious: true }
}

/** A test for the absence of a field that no record has was probably meant as text. */
const checkUnknownAbsentField: Rule = context => {
  const { condition, watched, field, typedCondition } = context
  const isPath = 'steps' in condition.field && condition.field.steps.length > 0
  if (condition.test.kind !== 'absent' || !isPath) return undefined
  const doesFieldOccur = watched.values.size > 0
  if (doesFieldOccur || !watched.hasMatched) return undefined
  const correction = replaceCondition(context, JSON.stringify(typedCondition))
  return { summary: `No record has ${field}, so ${typedCondition} matches all of them.`, correction, isSuspicious: true }
}

/** `field=NULL` compares with the text NULL. */
const checkNullAsText: Rule = context => {
  const { condition, watched, field, typedCondition, operand } = context
  if (operand !== 'NULL' || condition.test.kind !== 'compare' || watched.hasMatched) return undefined
  const correction = replaceCondition(context, `${field} IS NULL`)
  return { summary: `${typedCondition} looks for the text NULL.`, correction, isSuspicious: true }
}

/** `.field !=` as in jq, or `!==` as in JavaScript. */
const scriptInequality = /^\..*!=|!==/

/** In jq and JavaScript, a missing field is null, and differs from every other value. Here, a condition skips such records. */
const checkSkippedRecords: Rule = context => {
  const { condition, watched, field, typedCondition, operand, isFieldRepeated } = context
  const { test, source } = condition
  if (test.kind === 'absent' || test.kind === 'exists') return undefined
  const isFieldOptional = watched.lacksField && watched.values.size > 0
  if (!isFieldOptional || isFieldRepeated) return undefined
  const summary = `${typedCondition} skips the records that lack ${field}.`
  const isExclusion = excludesValues(condition)
  if (/^(?:null|undefined)$/i.test(operand)) {
    // `field == null` finds only an explicit null here, but was probably meant to find a missing field too.
    const meansAbsence = !isExclusion && (source.subject.includes('==') || !watched.hasMatched)
    return meansAbsence ? { summary, correction: replaceCondition(context, `${field} IS NULL`), isSuspicious: true } : undefined
  }
  if (!isExclusion || !scriptInequality.test(source.subject)) return undefined
  return { summary, correction: replaceCondition(context, `-${field}:${operand}`), isSuspicious: true }
}

/** One misspelt value of a list or an exclusion goes unnoticed, because the term still matches. */
const checkMisspeltValues: Rule = context => {
  const { condition, watched, field, values, recordNoun } = context
  const tests = listBasicTests(condition.test)
  const isExclusion = excludesValues(condition)
  const isSingleValue = tests.length === 1
  if (isSingleValue && watched.hasMatched && !isExclusion) return undefined
  for (const test of tests) {
    const value = findWholeValue(test)
    if (value === undefined || value.includes(',') || values.someMatch(test)) continue
    const summary = `No ${recordNoun} has ${formatOperand(value)} in ${field}.`
    const quotingCorrection = isSingleValue ? joinNextWords(context, value) : undefined
    const correction = quotingCorrection ?? fixSpelling(context, value)
    if (correction !== undefined) return { summary, correction, isSuspicious: true }
    if (isExclusion && isSingleValue) return checkPartialValue(context, value)
  }
  return undefined
}

/** Replaces a value with a similar one from the sample, unless the query already has that one. */
function fixSpelling(context: Context, value: string): Correction | undefined {
  const similarValue = context.values.findSimilar(value)
  if (similarValue === undefined) return undefined
  const queryWords = context.query.text.split(/[\s:=,()[\]"']+/)
  return queryWords.includes(similarValue) ? undefined : replaceValue(context, value, similarValue)
}

/** Quotes a value that contains spaces, as in `city:New York`. */
function joinNextWords(context: Context, value: string): Correction | undefined {
  const { condition, query, values, operand } = context
  const { operandFrom } = condition.source
  const remainingQuery = query.text.slice(operandFrom).toLowerCase()
  // Look for a sampled value that has a space where the typed value ends, and with which the query continues.
  const fullValue = values.texts.find(text => text.startsWith(' ', value.length) && remainingQuery.startsWith(text.toLowerCase()))
  if (fullValue === undefined || operand !== value) return undefined
  return rewriteCondition(context, formatOperand(fullValue), operandFrom + fullValue.length)
}

/** Tries the other things that an operand may stand for: a pattern, a list, a day, or a part of the value. */
function checkPartialValue(context: Context, value: string): TermDiagnosis | undefined {
  const { condition, field, values, operand, recordNoun } = context
  const summary = `No ${recordNoun} has ${formatOperand(value)} as the whole value of ${field}.`
  // `=>` and `=<` were meant as `>=` and `<=`.
  const isOperatorReversed = /^[<>]/.test(operand) && /[^=!]=$/.test(condition.source.subject)
  if (isOperatorReversed)
    return {
      summary,
      correction: replaceCondition(context, `${field}${operand.charAt(0)}=${operand.slice(1)}`),
      isSuspicious: true,
    }
  const matchingOperand = listOtherOperands(context, value).find(other => wouldMatch(context, other))
  if (matchingOperand !== undefined)
    return { summary, correction: rewriteCondition(context, matchingOperand), isSuspicious: true }
  // In sentences, a word is almost certainly meant as a part, even if the sample lacks it.
  const isWord = value !== 'null' && /[\p{L}\p{N}]/u.test(value)
  if (!isWord || !isProse(values) || excludesValues(condition)) return undefined
  return { summary, correction: rewriteCondition(context, `*${formatOperand(value)}*`), isSuspicious: true }
}

/** The wildcards of SQL and Lucene. */
const foreignWildcards = /[*%?]+/
/** Brackets and punctuation around a value, and Lucene's modifiers such as `~2` and `^1.5`. */
const valueDecoration = /^[+([]|[;,~)\]]$|[~^][\d.]+$/g

/** Returns the operands that the user may have meant, the most likely first: `Ad%` → `Ad*`, `NEW|PAID` → `NEW,PAID`, `time` → `*time*`. */
function listOtherOperands(context: Context, value: string): string[] {
  const pieces = value.split(foreignWildcards).map(piece => (piece === '' ? '' : formatOperand(piece)))
  const listItems = value.replaceAll(valueDecoration, '').split(/\|+/).map(formatOperand)
  const operands = [pieces.join('*'), listItems.join(',')]
  if (!/["'\s]/.test(context.operand)) operands.push(context.operand)
  if (isPartOfSampledValue(context, value)) operands.push(`*${formatOperand(value)}*`)
  return operands.filter(operand => operand !== '' && operand !== '*')
}

/** A match must not end within a number: ORD-1 is not a part of ORD-12. */
function isPartOfSampledValue({ values, query }: Context, value: string): boolean {
  if (values.kind !== 'text' || value === '' || value === 'null') return false
  const normalizeCase = (text: string) => (query.settings.caseSensitive ? text : text.toLowerCase())
  const endsWithDigit = /\d$/.test(value)
  return values.texts.some(text => {
    const textsAfterMatches = normalizeCase(text).split(normalizeCase(value)).slice(1)
    return textsAfterMatches.some(after => !endsWithDigit || !/^\d/.test(after))
  })
}

/** Whether most values have three words or more. */
function isProse({ isEnum, texts }: SampledValues): boolean {
  const sentences = texts.filter(text => text.split(' ').length > 2)
  return !isEnum && sentences.length > texts.length / 2
}

const recentRanges = ['-1h', '-1d', '-7d', '-30d', '-365d']

/** The condition has matched nothing. Tries a looser form of it, and otherwise describes the values that the field does have. */
const checkNoMatch: Rule = context => {
  const { condition, watched, typedCondition, values, recordNoun, query } = context
  if (watched.hasMatched) return undefined
  const [test, ...otherTests] = listBasicTests(condition.test)
  const isSingleTest = test !== undefined && otherTests.length === 0 && !excludesValues(condition)
  const value = isSingleTest ? findWholeValue(test) : undefined
  const looserDiagnosis = value === undefined ? widenPattern(context) : checkPartialValue(context, value)
  if (looserDiagnosis !== undefined) return looserDiagnosis
  const caseNote = query.settings.caseSensitive ? ' Match case is on.' : ''
  const summary = `${typedCondition} matches no ${recordNoun}.${caseNote}`
  return { summary, detail: values.describe(), correction: widenTime(context), isSuspicious: false }
}

/** Corrects `message:timeout*` if the word is not at the start, and slashes that are escaped as in Lucene. */
function widenPattern(context: Context): TermDiagnosis | undefined {
  const { test } = context.condition
  const pieces = test.kind === 'match' ? test.pieces.filter(piece => piece !== '') : []
  if (pieces.length === 0 || context.values.kind !== 'text') return undefined
  const unescapedOperand = context.operand.replaceAll('\\/', '/')
  const containsPattern = `*${pieces.map(formatOperand).join('*')}*`
  const widenedOperand = [unescapedOperand, containsPattern].find(operand => wouldMatch(context, operand))
  if (widenedOperand === undefined) return undefined
  return {
    summary: `${context.typedCondition} matches the whole value of no ${context.recordNoun}.`,
    correction: rewriteCondition(context, widenedOperand),
    isSuspicious: true,
  }
}

/** Suggests the shortest recent time range that has a sampled value. */
function widenTime(context: Context): Correction | undefined {
  const { condition, field, values, query, isNegated } = context
  const { test } = condition
  if (isNegated || test.kind !== 'compare' || !test.operator.startsWith('>')) return undefined
  if (parseBound(test.operator, test.operand, query.settings) === undefined) return undefined
  const operand = recentRanges.find(range => values.someMatch({ ...test, operand: range }))
  return operand === undefined ? undefined : replaceCondition(context, `${field}${test.operator}${operand}`)
}

/** No record has failed the condition, so it filters nothing. */
const checkAllMatch: Rule = ({ watched, typedCondition, values, recordNoun }) =>
  watched.hasFailed
    ? undefined
    : { summary: `${typedCondition} matches every ${recordNoun}.`, detail: values.describe(), isSuspicious: false }
