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
    checkAbsentField,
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

function findWholeValue(test: BasicTest): string | undefined {
  if (test.kind === 'compare') return test.operator === '=' ? test.operand : undefined
  return test.kind === 'match' && test.pieces.length === 1 ? test.pieces[0] : undefined
}

const listBounds = ({ test }: Condition) =>
  listBasicTests(test).flatMap(it => (it.kind === 'compare' && it.operator !== '=' ? [it] : []))

const checkFieldOperand: Rule = ({ condition, watched, fields, operand, values }) => {
  const [test] = listBasicTests(condition.test)
  const isField = /^[\p{L}_.]/u.test(operand) && fields.has(normalizeField(operand))
  const isValue =
    values.texts.includes(operand) || (watched.hasMatched && listBounds(condition).length === 0 && condition.test.kind !== 'none')
  if (test?.kind !== 'compare' || !isField || isValue) return undefined
  return { summary: `${operand} was read as text, not as a field. To compare two fields, use js:.`, isSuspicious: true }
}

/** A value of another kind never passes, whatever the bound. */
const checkOrderedKinds: Rule = context => {
  const { condition, watched, query, field, values } = context
  for (const { operator, operand } of watched.hasMatched && condition.test.kind !== 'none' ? [] : listBounds(condition)) {
    const isTime = parseBound(operator, operand, query.settings) !== undefined
    const isNumber = decimalOf(operand) !== undefined
    if (values.kind === 'time' && !isTime && !/^\d{4}-\d\d$/.test(operand)) {
      const summary = `${field} holds times, but “${operand}” cannot be read as a time. Write 2026-01-31 14:03, -15m or "1 hour ago".`
      return { summary, isSuspicious: true }
    }
    if (values.kind === 'number' && !isNumber && !isTime) {
      const number = /^\D?(-?\d+(?:\.\d+)?)[;,)]?$/.exec(operand)?.[1]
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

/** Levels, versions and addresses have an order of their own. */
const checkAlphabeticalOrder: Rule = context => {
  const { condition, query, typed, values } = context
  const bounds = listBounds(condition).filter(
    ({ operator, operand }) => decimalOf(operand) === undefined && parseBound(operator, operand, query.settings) === undefined,
  )
  if (values.kind !== 'text' || bounds.length === 0) return undefined
  const isEnumValue = (operand: string) =>
    values.isEnum && values.texts.some(text => text.toLowerCase() === operand.toLowerCase())
  const isMisplaced = (text: string, operand: string) =>
    /\d/.test(operand) && naturalOrder.compare(text, operand) < 0 !== text.toLowerCase() < operand.toLowerCase()
  if (!bounds.some(({ operand }) => isEnumValue(operand) || values.texts.some(text => isMisplaced(text, operand))))
    return undefined
  const rank = (text: string) => severities.indexOf(text.toLowerCase())
  const isInBounds = (text: string) => bounds.every(({ operator, operand }) => holds(operator, rank(text) - rank(operand)))
  const areLevels = [...values.texts, ...bounds.map(it => it.operand)].every(text => rank(text) >= 0)
  const levels = areLevels ? values.texts.filter(isInBounds).sort((a, b) => rank(a) - rank(b)) : []
  const correction = levels.length === 0 ? undefined : rewrite(context, levels.join(','))
  return { summary: `${typed} compares text alphabetically.`, correction, isSuspicious: true }
}

const holds = (operator: string, order: number): boolean =>
  order === 0 ? operator.endsWith('=') : order < 0 === operator.startsWith('<')

/** A space ends a list, as in `level!=INFO, DEBUG`. And after `!=`, a value with a comma is taken for a list. */
const checkSplitList: Rule = context => {
  const { condition, query, typed, operand, values } = context
  const { source, test } = condition
  const replaceOperand = (text: string, to: number) => ({ from: source.operandFrom, to, text, label: source.subject + text })
  if (test.kind === 'none' && operand.includes(',') && values.texts.includes(operand))
    return {
      summary: `${typed} was read as a list.`,
      correction: replaceOperand(JSON.stringify(operand), source.to),
      isSuspicious: true,
    }
  const rest = /^ [\p{L}\p{N}_.-]+(?:, ?[\p{L}\p{N}_.-]+)*(?=$|[\s)])/u.exec(query.text.slice(source.to))?.[0]
  if (rest === undefined || !operand.endsWith(',') || isInGroup(condition) || !/(?::|!==?|<>)\s*$/.test(source.subject))
    return undefined
  const correction = replaceOperand(operand + rest.replaceAll(' ', ''), source.to + rest.length)
  return { summary: `The space after ${typed} ends the list.`, correction, isSuspicious: true }
}

/** In jq and JavaScript, a missing field is null, and differs from every other value. */
const checkAbsentField: Rule = context => {
  const { condition, watched, field, typed, operand, isFieldRepeated } = context
  const { subject } = condition.source
  if (
    condition.test.kind === 'absent' &&
    watched.values.size === 0 &&
    watched.hasMatched &&
    'steps' in condition.field &&
    condition.field.steps.length > 0
  )
    return {
      summary: `No record has ${field}, so ${typed} matches all of them.`,
      correction: replaceWhole(context, JSON.stringify(typed)),
      isSuspicious: true,
    }
  if (condition.test.kind === 'absent' || condition.test.kind === 'exists') return undefined
  if (operand === 'NULL' && condition.test.kind === 'compare' && !watched.hasMatched)
    return {
      summary: `${typed} looks for the text NULL.`,
      correction: replaceWhole(context, `${field} IS NULL`),
      isSuspicious: true,
    }
  if (!watched.lacksField || watched.values.size === 0 || isFieldRepeated) return undefined
  const summary = `${typed} skips the records that lack ${field}.`
  const isNull = /^(?:null|undefined)$/i.test(operand)
  if (isNull && condition.test.kind !== 'none' && (subject.includes('==') || !watched.hasMatched))
    return { summary, correction: replaceWhole(context, `${field} IS NULL`), isSuspicious: true }
  if (isNull || condition.test.kind !== 'none' || !/^\..*!=|!==/.test(subject)) return undefined
  return { summary, correction: replaceWhole(context, `-${field}:${operand}`), isSuspicious: true }
}

/** One misspelt value of a list or an exclusion goes unnoticed, because the term still matches. */
const checkMisspeltValues: Rule = context => {
  const { condition, watched, field, values, recordNoun, query } = context
  const tests = listBasicTests(condition.test)
  const isExclusion = condition.test.kind === 'none'
  if (tests.length === 1 && watched.hasMatched && !isExclusion) return undefined
  for (const test of tests) {
    const value = findWholeValue(test)
    if (value === undefined || value.includes(',') || values.someMatch(test)) continue
    const summary = `No ${recordNoun} has ${formatOperand(value)} in ${field}.`
    const similar = values.findSimilar(value)
    const isListed = similar !== undefined && query.text.split(/[\s:=,()[\]"']+/).includes(similar)
    const correction =
      (tests.length === 1 ? joinNextWords(context, value) : undefined) ??
      (similar === undefined || isListed ? undefined : replaceValue(context, value, similar))
    if (correction !== undefined) return { summary, correction, isSuspicious: true }
    if (isExclusion && tests.length === 1) return checkPartialValue(context, value)
  }
  return undefined
}

/** For `city:New York`. */
function joinNextWords(context: Context, value: string): Correction | undefined {
  const { condition, query, values, operand } = context
  const { operandFrom } = condition.source
  const rest = query.text.slice(operandFrom).toLowerCase()
  const whole = values.texts.find(text => text.startsWith(' ', value.length) && rest.startsWith(text.toLowerCase()))
  return whole === undefined || operand !== value ? undefined : rewrite(context, formatOperand(whole), operandFrom + whole.length)
}

/** Tries the other things that an operand may stand for: a pattern, a list, a day, or a part of the value. */
function checkPartialValue(context: Context, value: string): TermDiagnosis | undefined {
  const { condition, field, values, operand, recordNoun, query } = context
  const summary = `No ${recordNoun} has ${formatOperand(value)} as the whole value of ${field}.`
  if (/^[<>]/.test(operand) && /[^=!]=$/.test(condition.source.subject))
    return { summary, correction: replaceWhole(context, `${field}${operand.charAt(0)}=${operand.slice(1)}`), isSuspicious: true }
  const pattern = value.split(/[*%?]+/).map(piece => (piece === '' ? '' : formatOperand(piece)))
  const bare = value.replaceAll(/^[+([]|[;,~)\]]$|[~^][\d.]+$/g, '')
  const readings = [
    pattern.join('*'),
    bare.split(/\|+/).map(formatOperand).join(','),
    ...(/["'\s]/.test(operand) ? [] : [operand]),
  ]
  const fold = (text: string) => (query.settings.caseSensitive ? text : text.toLowerCase())
  // ORD-1 is not a part of ORD-12.
  const isPart = (text: string) =>
    fold(text)
      .split(fold(value))
      .slice(1)
      .some(after => !/^\d/.test(after) || !/\d$/.test(value))
  if (values.kind === 'text' && value !== '' && value !== 'null' && values.texts.some(isPart))
    readings.push(`*${formatOperand(value)}*`)
  const reading = readings.find(it => it !== '' && it !== '*' && wouldMatch(context, it))
  if (reading !== undefined) return { summary, correction: rewrite(context, reading), isSuspicious: true }
  const isProse = !values.isEnum && values.texts.filter(text => text.split(' ').length > 2).length > values.texts.length / 2
  if (!isProse || value === 'null' || !/[\p{L}\p{N}]/u.test(value) || condition.test.kind === 'none') return undefined
  return { summary, correction: rewrite(context, `*${formatOperand(value)}*`), isSuspicious: true }
}

const recentRanges = ['-1h', '-1d', '-7d', '-30d', '-365d']

const checkNoMatch: Rule = context => {
  const { condition, watched, typed, values, recordNoun, query } = context
  if (watched.hasMatched) return undefined
  const tests = listBasicTests(condition.test)
  const value =
    condition.test.kind === 'none' || tests.length > 1 || tests[0] === undefined ? undefined : findWholeValue(tests[0])
  const partial = value === undefined ? widenPattern(context) : checkPartialValue(context, value)
  if (partial !== undefined) return partial
  const caseNote = query.settings.caseSensitive ? ' Match case is on.' : ''
  const summary = `${typed} matches no ${recordNoun}.${caseNote}`
  return { summary, detail: values.describe(), correction: widenTime(context), isSuspicious: false }
}

/** For `message:timeout*`, where the word is not at the start, and for slashes that are escaped as in Lucene. */
function widenPattern(context: Context): TermDiagnosis | undefined {
  const { test } = context.condition
  const pieces = test.kind === 'match' ? test.pieces.filter(piece => piece !== '') : []
  const readings = [context.operand.replaceAll('\\/', '/'), `*${pieces.map(formatOperand).join('*')}*`]
  const widened = pieces.length > 0 && context.values.kind === 'text' ? readings.find(it => wouldMatch(context, it)) : undefined
  if (widened === undefined) return undefined
  return {
    summary: `${context.typed} matches the whole value of no ${context.recordNoun}.`,
    correction: rewrite(context, widened),
    isSuspicious: true,
  }
}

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
