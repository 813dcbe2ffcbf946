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
  /** The fields of the records. */
  readonly fields: ReadonlyMap<string, string>
  /** `sampled record` or `scanned record`, depending on what is known. */
  readonly recordNoun: string
}

interface Context extends ConditionCase {
  readonly field: string
  /** The term and its operand, as typed. */
  readonly typed: string
  readonly operand: string
  readonly values: SampledValues
}

type Rule = (context: Context) => TermDiagnosis | undefined

/** Returns why a condition matches none or all of the records, or why it probably skips some by mistake. */
export function diagnoseCondition(given: ConditionCase): TermDiagnosis | undefined {
  const { condition, watched, query } = given
  const operand = query.text.slice(condition.source.operandFrom, condition.source.to)
  const context: Context = {
    ...given,
    field: formatField(condition.field),
    typed: condition.source.subject + operand,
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

/** Replaces the condition with `field:operand`, or with its negation if it excludes values. */
function rewrite({ condition, field }: Context, operand: string, to = condition.source.to): Correction | undefined {
  const { source, test } = condition
  const label = `${test.kind === 'none' ? '-' : ''}${field}:${operand}`
  if (!isInGroup(condition)) return { from: source.from, to, text: label, label }
  return source.subject.trim().endsWith(':') ? { from: source.from, to, text: operand, label } : undefined
}

const replaceWhole = ({ condition }: Context, text: string): Correction | undefined =>
  isInGroup(condition) ? undefined : { from: condition.source.from, to: condition.source.to, text, label: text }

function replaceValue({ condition: { source }, operand }: Context, value: string, replacement: string): Correction | undefined {
  const at = operand.lastIndexOf(value)
  const isQuoted = /["']/.test(operand.charAt(at - 1))
  if (at === -1 || (isQuoted && /["'\\]/.test(replacement))) return undefined
  const text = operand.slice(0, at) + (isQuoted ? replacement : formatOperand(replacement)) + operand.slice(at + value.length)
  return { from: source.operandFrom, to: source.to, text, label: source.subject + text }
}

/** Whether `field:operand` would match a sampled value. */
function wouldMatch({ values }: Context, operand: string): boolean {
  const { root } = parseQuery(`field:${operand}`)
  const isSafe = root?.kind === 'condition' && listBasicTests(root.test).every(test => test.kind !== 'regex')
  return isSafe && values.someMatch(root.test)
}

/** Returns the value that a test requires, unless the test is a pattern or a range. */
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
  const hasMatchedAsValue = watched.hasMatched && listBounds(condition).length === 0 && condition.test.kind !== 'none'
  const isValue = values.texts.includes(operand) || hasMatchedAsValue
  if (test?.kind !== 'compare' || !isField || isValue) return undefined
  return { summary: `${operand} was read as text, not as a field. To compare two fields, use js:.`, isSuspicious: true }
}

const yearAndMonth = /^\d{4}-\d\d$/
/** A number with a currency sign before it or punctuation after it, such as `$100` or `100;`. */
const decoratedNumber = /^\D?(?<number>-?\d+(?:\.\d+)?)[;,)]?$/

/** A bound never matches if it is of another kind than the field's values: number, time or text. */
const checkOrderedKinds: Rule = context => {
  const { condition, watched, query, field, values } = context
  if (watched.hasMatched && condition.test.kind !== 'none') return undefined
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
    if (values.kind === 'text' && (isNumber || isTime) && !values.texts.some(text => /^-?\d/.test(text)))
      return { summary: `${field} holds neither numbers nor times.`, detail: values.describe(), isSuspicious: true }
  }
  return undefined
}

const severities = ['trace', 'debug', 'info', 'notice', 'warn', 'warning', 'error', 'severe', 'critical', 'fatal']
const naturalOrder = new Intl.Collator('en', { numeric: true })

/** Text is compared alphabetically, which is the wrong order for log levels, versions and addresses. */
const checkAlphabeticalOrder: Rule = context => {
  const { condition, query, typed, values } = context
  const bounds = listBounds(condition).filter(
    ({ operator, operand }) => decimalOf(operand) === undefined && parseBound(operator, operand, query.settings) === undefined,
  )
  if (values.kind !== 'text' || bounds.length === 0) return undefined
  const isEnumValue = (operand: string) =>
    values.isEnum && values.texts.some(text => text.toLowerCase() === operand.toLowerCase())
  const isMisleading = (operand: string) =>
    isEnumValue(operand) || values.texts.some(text => differsFromNaturalOrder(text, operand))
  if (!bounds.some(({ operand }) => isMisleading(operand))) return undefined
  const levels = listLevelsInBounds(values.texts, bounds)
  const correction = levels.length === 0 ? undefined : rewrite(context, levels.join(','))
  return { summary: `${typed} compares text alphabetically.`, correction, isSuspicious: true }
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

function replaceOperand({ condition: { source } }: Context, text: string, to = source.to): Correction {
  return { from: source.operandFrom, to, text, label: source.subject + text }
}

/** After `!=`, a value that contains a comma is taken for a list. */
const checkValueWithComma: Rule = context => {
  const { condition, typed, operand, values } = context
  if (condition.test.kind !== 'none' || !operand.includes(',') || !values.texts.includes(operand)) return undefined
  const correction = replaceOperand(context, JSON.stringify(operand))
  return { summary: `${typed} was read as a list.`, correction, isSuspicious: true }
}

/** A space, followed by words with commas between them. */
const restOfList = /^ [\p{L}\p{N}_.-]+(?:, ?[\p{L}\p{N}_.-]+)*(?=$|[\s)])/u
/** The operators that accept a list: `:`, `!=`, `!==` and `<>`. */
const listOperator = /(?::|!==?|<>)\s*$/

/** A space ends a list, as in `level!=INFO, DEBUG`. */
const checkSplitList: Rule = context => {
  const { condition, query, typed, operand } = context
  const { source } = condition
  if (!operand.endsWith(',') || isInGroup(condition) || !listOperator.test(source.subject)) return undefined
  const rest = restOfList.exec(query.text.slice(source.to))?.[0]
  if (rest === undefined) return undefined
  const correction = replaceOperand(context, operand + rest.replaceAll(' ', ''), source.to + rest.length)
  return { summary: `The space after ${typed} ends the list.`, correction, isSuspicious: true }
}

/** A test for the absence of a field that no record has was probably meant as text. */
const checkUnknownAbsentField: Rule = context => {
  const { condition, watched, field, typed } = context
  const isPath = 'steps' in condition.field && condition.field.steps.length > 0
  if (condition.test.kind !== 'absent' || !isPath) return undefined
  if (watched.values.size > 0 || !watched.hasMatched) return undefined
  const correction = replaceWhole(context, JSON.stringify(typed))
  return { summary: `No record has ${field}, so ${typed} matches all of them.`, correction, isSuspicious: true }
}

/** `field=NULL` compares with the text NULL. */
const checkNullAsText: Rule = context => {
  const { condition, watched, field, typed, operand } = context
  if (operand !== 'NULL' || condition.test.kind !== 'compare' || watched.hasMatched) return undefined
  const correction = replaceWhole(context, `${field} IS NULL`)
  return { summary: `${typed} looks for the text NULL.`, correction, isSuspicious: true }
}

/** `.field !=` as in jq, or `!==` as in JavaScript. */
const scriptInequality = /^\..*!=|!==/

/** In jq and JavaScript, a missing field is null, and differs from every other value. Here, a condition skips such records. */
const checkSkippedRecords: Rule = context => {
  const { condition, watched, field, typed, operand, isFieldRepeated } = context
  const { test, source } = condition
  if (test.kind === 'absent' || test.kind === 'exists') return undefined
  const isFieldOptional = watched.lacksField && watched.values.size > 0
  if (!isFieldOptional || isFieldRepeated) return undefined
  const summary = `${typed} skips the records that lack ${field}.`
  const isExclusion = test.kind === 'none'
  if (/^(?:null|undefined)$/i.test(operand)) {
    const meansAbsence = !isExclusion && (source.subject.includes('==') || !watched.hasMatched)
    return meansAbsence ? { summary, correction: replaceWhole(context, `${field} IS NULL`), isSuspicious: true } : undefined
  }
  if (!isExclusion || !scriptInequality.test(source.subject)) return undefined
  return { summary, correction: replaceWhole(context, `-${field}:${operand}`), isSuspicious: true }
}

/** One misspelt value of a list or an exclusion goes unnoticed, because the term still matches. */
const checkMisspeltValues: Rule = context => {
  const { condition, watched, field, values, recordNoun } = context
  const tests = listBasicTests(condition.test)
  const isExclusion = condition.test.kind === 'none'
  if (tests.length === 1 && watched.hasMatched && !isExclusion) return undefined
  for (const test of tests) {
    const value = findWholeValue(test)
    if (value === undefined || value.includes(',') || values.someMatch(test)) continue
    const summary = `No ${recordNoun} has ${formatOperand(value)} in ${field}.`
    const joined = tests.length === 1 ? joinNextWords(context, value) : undefined
    const correction = joined ?? fixSpelling(context, value)
    if (correction !== undefined) return { summary, correction, isSuspicious: true }
    if (isExclusion && tests.length === 1) return checkPartialValue(context, value)
  }
  return undefined
}

/** Replaces a value with a similar one from the sample, unless the query already has that one. */
function fixSpelling(context: Context, value: string): Correction | undefined {
  const similar = context.values.findSimilar(value)
  if (similar === undefined) return undefined
  const queryWords = context.query.text.split(/[\s:=,()[\]"']+/)
  return queryWords.includes(similar) ? undefined : replaceValue(context, value, similar)
}

/** Quotes a value that contains spaces, as in `city:New York`. */
function joinNextWords(context: Context, value: string): Correction | undefined {
  const { condition, query, values, operand } = context
  const { operandFrom } = condition.source
  const rest = query.text.slice(operandFrom).toLowerCase()
  const whole = values.texts.find(text => text.startsWith(' ', value.length) && rest.startsWith(text.toLowerCase()))
  return whole === undefined || operand !== value ? undefined : rewrite(context, formatOperand(whole), operandFrom + whole.length)
}

/** Tries the other things that an operand may stand for: a pattern, a list, a day, or a part of the value. */
function checkPartialValue(context: Context, value: string): TermDiagnosis | undefined {
  const { condition, field, values, operand, recordNoun } = context
  const summary = `No ${recordNoun} has ${formatOperand(value)} as the whole value of ${field}.`
  // `=>` and `=<` were meant as `>=` and `<=`.
  const isOperatorReversed = /^[<>]/.test(operand) && /[^=!]=$/.test(condition.source.subject)
  if (isOperatorReversed)
    return { summary, correction: replaceWhole(context, `${field}${operand.charAt(0)}=${operand.slice(1)}`), isSuspicious: true }
  const matching = listOtherOperands(context, value).find(other => wouldMatch(context, other))
  if (matching !== undefined) return { summary, correction: rewrite(context, matching), isSuspicious: true }
  // In sentences, a word is almost certainly meant as a part, even if the sample lacks it.
  const isWord = value !== 'null' && /[\p{L}\p{N}]/u.test(value)
  if (!isWord || !isProse(values) || condition.test.kind === 'none') return undefined
  return { summary, correction: rewrite(context, `*${formatOperand(value)}*`), isSuspicious: true }
}

/** The wildcards of SQL and Lucene. */
const foreignWildcards = /[*%?]+/
/** Brackets and punctuation around a value, and Lucene's modifiers such as `~2` and `^1.5`. */
const valueDecoration = /^[+([]|[;,~)\]]$|[~^][\d.]+$/g

/** Returns the operands that the user may have meant, the most likely first. */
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
  const fold = (text: string) => (query.settings.caseSensitive ? text : text.toLowerCase())
  const endsWithDigit = /\d$/.test(value)
  return values.texts.some(text => {
    const textsAfterMatches = fold(text).split(fold(value)).slice(1)
    return textsAfterMatches.some(after => !endsWithDigit || !/^\d/.test(after))
  })
}

/** Whether most values have three words or more. */
function isProse({ isEnum, texts }: SampledValues): boolean {
  const sentences = texts.filter(text => text.split(' ').length > 2)
  return !isEnum && sentences.length > texts.length / 2
}

const recentRanges = ['-1h', '-1d', '-7d', '-30d', '-365d']

const checkNoMatch: Rule = context => {
  const { condition, watched, typed, values, recordNoun, query } = context
  if (watched.hasMatched) return undefined
  const [test, ...otherTests] = listBasicTests(condition.test)
  const isSingleTest = test !== undefined && otherTests.length === 0 && condition.test.kind !== 'none'
  const value = isSingleTest ? findWholeValue(test) : undefined
  const partial = value === undefined ? widenPattern(context) : checkPartialValue(context, value)
  if (partial !== undefined) return partial
  const caseNote = query.settings.caseSensitive ? ' Match case is on.' : ''
  const summary = `${typed} matches no ${recordNoun}.${caseNote}`
  return { summary, detail: values.describe(), correction: widenTime(context), isSuspicious: false }
}

/** Corrects `message:timeout*` if the word is not at the start, and slashes that are escaped as in Lucene. */
function widenPattern(context: Context): TermDiagnosis | undefined {
  const { test } = context.condition
  const pieces = test.kind === 'match' ? test.pieces.filter(piece => piece !== '') : []
  if (pieces.length === 0 || context.values.kind !== 'text') return undefined
  const unescaped = context.operand.replaceAll('\\/', '/')
  const anywhere = `*${pieces.map(formatOperand).join('*')}*`
  const widened = [unescaped, anywhere].find(operand => wouldMatch(context, operand))
  if (widened === undefined) return undefined
  return {
    summary: `${context.typed} matches the whole value of no ${context.recordNoun}.`,
    correction: rewrite(context, widened),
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
  return operand === undefined ? undefined : replaceWhole(context, `${field}${test.operator}${operand}`)
}

const checkAllMatch: Rule = ({ watched, typed, values, recordNoun }) =>
  watched.hasFailed
    ? undefined
    : { summary: `${typed} matches every ${recordNoun}.`, detail: values.describe(), isSuspicious: false }
