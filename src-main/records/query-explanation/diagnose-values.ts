// Finds the value that the user probably meant, when a search condition names one that no sampled record has.
// Examples: `status:PIAD` → `status:PAID`; `name:Ad%` → `name:Ad*`; `city:New York` → `city:"New York"`.
// A condition consists of a field, an operator and an operand. The parser turns the operand into tests, such as one for each list item.
// In a rule's context, `values` are the field's sampled values, and `watched.hasMatched` says whether any record has met the condition.
import { parseQuery } from '../../shared/query/parse-query.ts'
import { type BasicTest, type Condition, listBasicTests } from '../../shared/query/query-node.ts'
import { formatOperand } from '../../shared/query/query-text.ts'
import { parseBound } from '../search/value-test.ts'
import {
  type ConditionContext,
  type ConditionRule,
  excludesValues,
  replaceCondition,
  replaceValue,
  rewriteCondition,
} from './condition-context.ts'
import type { SampledValues } from './sampled-values.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'

/**
 * Finds a value in the condition that no sampled record has, and corrects it. A list such as `status:NEW,PIAD` and an exclusion such
 * as `status!=PIAD` are checked even if they have matches, because a misspelt value in those would go unnoticed.
 */
export const checkMisspeltValues: ConditionRule = context => {
  const { condition, watched } = context
  const tests = listBasicTests(condition.test)
  if (tests.length === 1 && watched.hasMatched && !excludesValues(condition)) return undefined
  for (const test of tests) {
    const value = findWholeValue(test)
    // For the list `A,B`, the parser also adds a test for the single value "A,B", which is not expected to match.
    if (value === undefined || value.includes(',') || context.values.someMatch(test)) continue
    const diagnosis =
      tests.length === 1 ? diagnoseOnlyValue(context, value) : suggestValue(context, value, fixSpelling(context, value))
    if (diagnosis !== undefined) return diagnosis
  }
  return undefined
}

/** Returns the value that a test requires, unless the test is a pattern or a range. `pieces` are the texts between wildcards. */
function findWholeValue(test: BasicTest): string | undefined {
  if (test.kind === 'compare') return test.operator === '=' ? test.operand : undefined
  return test.kind === 'match' && test.pieces.length === 1 ? test.pieces[0] : undefined
}

function diagnoseOnlyValue(context: ConditionContext, value: string): TermDiagnosis | undefined {
  const correction = quoteWithNextWords(context, value) ?? fixSpelling(context, value)
  if (correction !== undefined) return suggestValue(context, value, correction)
  // `checkNoMatch` diagnoses the conditions without matches. An exclusion of an unknown value has matches, so it is diagnosed here.
  return excludesValues(context.condition) ? diagnoseUnmatchedValue(context, value) : undefined
}

function suggestValue(
  { recordNoun, field }: ConditionContext,
  value: string,
  correction: Correction | undefined,
): TermDiagnosis | undefined {
  if (correction === undefined) return undefined
  return { summary: `No ${recordNoun} has ${formatOperand(value)} in ${field}.`, correction, isSuspicious: true }
}

/** Replaces a value with a similar one from the sample, unless the query already has that one. */
function fixSpelling(context: ConditionContext, value: string): Correction | undefined {
  const similarValue = context.values.findSimilar(value)
  if (similarValue === undefined) return undefined
  const queryWords = context.query.text.split(/[\s:=,()[\]"']+/)
  return queryWords.includes(similarValue) ? undefined : replaceValue(context, value, similarValue)
}

/** Quotes a value that contains spaces, as in `city:New York`. */
function quoteWithNextWords(context: ConditionContext, value: string): Correction | undefined {
  const { condition, query, values, operand } = context
  const { operandFrom } = condition.source
  const remainingQuery = query.text.slice(operandFrom).toLowerCase()
  const hasSpaceAfterValue = (text: string) => text[value.length] === ' '
  const fullValue = values.texts.find(text => hasSpaceAfterValue(text) && remainingQuery.startsWith(text.toLowerCase()))
  if (fullValue === undefined || operand !== value) return undefined
  return rewriteCondition(context, formatOperand(fullValue), operandFrom + fullValue.length)
}

/** Tries the other things that an operand may stand for: a comparison, a pattern, a list, or a part of the value. */
function diagnoseUnmatchedValue(context: ConditionContext, value: string): TermDiagnosis | undefined {
  const { field, operand, recordNoun } = context
  const summary = `No ${recordNoun} has ${formatOperand(value)} as the whole value of ${field}.`
  const suggest = (correction: Correction | undefined): TermDiagnosis => ({ summary, correction, isSuspicious: true })
  if (isOperatorReversed(context)) {
    const operator = `${operand.charAt(0)}=`
    return suggest(replaceCondition(context, field + operator + operand.slice(1)))
  }
  const matchingOperand = listOtherOperands(context, value).find(other => wouldMatch(context, other))
  if (matchingOperand !== undefined) return suggest(rewriteCondition(context, matchingOperand))
  if (isWordInProse(context, value)) return suggest(rewriteCondition(context, `*${formatOperand(value)}*`))
  return undefined
}

/** Whether `field:operand` would match a sampled value. */
function wouldMatch({ values }: ConditionContext, operand: string): boolean {
  const { root } = parseQuery(`field:${operand}`)
  // A regular expression could backtrack for a long time, so it is never tried.
  const isSafe = root?.kind === 'condition' && listBasicTests(root.test).every(test => test.kind !== 'regex')
  return isSafe && values.someMatch(root.test)
}

/** `total=>5` was meant as `total>=5`, but is parsed as the subject `total=` (the field and the operator) with the operand `>5`. */
const isOperatorReversed = ({ condition, operand }: ConditionContext): boolean =>
  /^[<>]/.test(operand) && /[^=!]=$/.test(condition.source.subject)

/** If the field holds sentences, a word is almost certainly meant as a part of one, even if the sample lacks it. */
function isWordInProse({ condition, values }: ConditionContext, value: string): boolean {
  const isWord = value !== 'null' && /[\p{L}\p{N}]/u.test(value)
  return isWord && isProse(values) && !excludesValues(condition)
}

/** The wildcards of SQL and Lucene. */
const foreignWildcards = /[*%?]+/
/** Brackets and punctuation around a value, and Lucene's modifiers such as `~2` and `^1.5`. */
const valueDecoration = /^[+([]|[;,~)\]]$|[~^][\d.]+$/g

/** Returns the operands that the user may have meant, the most likely first: `Ad%` → `Ad*`, `NEW|PAID` → `NEW,PAID`, `time` → `*time*`. */
function listOtherOperands(context: ConditionContext, value: string): string[] {
  const pieces = value.split(foreignWildcards).map(piece => (piece === '' ? '' : formatOperand(piece)))
  const listItems = value.replaceAll(valueDecoration, '').split(/\|+/).map(formatOperand)
  const operands = [pieces.join('*'), listItems.join(',')]
  // The operand itself may match once the operator is `:`, which allows wildcards, lists and days.
  if (!/["'\s]/.test(context.operand)) operands.push(context.operand)
  if (isPartOfSampledValue(context, value)) operands.push(`*${formatOperand(value)}*`)
  return operands.filter(operand => operand !== '' && operand !== '*')
}

/** Whether a sampled value contains `value`. The occurrence must not end within a number: ORD-1 is not a part of ORD-12. */
function isPartOfSampledValue({ values, query }: ConditionContext, value: string): boolean {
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
export const checkNoMatch: ConditionRule = context => {
  const { condition, watched, typedCondition, values, recordNoun, query } = context
  if (watched.hasMatched) return undefined
  const value = findRequiredValue(condition)
  const looserDiagnosis = value === undefined ? widenPattern(context) : diagnoseUnmatchedValue(context, value)
  if (looserDiagnosis !== undefined) return looserDiagnosis
  const caseNote = query.settings.caseSensitive ? ' Match case is on.' : ''
  const summary = `${typedCondition} matches no ${recordNoun}.${caseNote}`
  return { summary, detail: values.describe(), correction: widenTime(context), isSuspicious: false }
}

/** Returns `PAID` for `status:PAID`. Undefined for a list, a pattern, a range or an exclusion. */
function findRequiredValue(condition: Condition): string | undefined {
  const [test, ...otherTests] = listBasicTests(condition.test)
  if (test === undefined || otherTests.length > 0 || excludesValues(condition)) return undefined
  return findWholeValue(test)
}

/** Tries two corrections of a pattern: it removes Lucene's escapes (`\/api*` → `/api*`), or matches anywhere (`timeout*` → `*timeout*`). */
function widenPattern(context: ConditionContext): TermDiagnosis | undefined {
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
function widenTime(context: ConditionContext): Correction | undefined {
  const { condition, field, values, query, isNegated } = context
  const { test } = condition
  if (isNegated || test.kind !== 'compare' || !test.operator.startsWith('>')) return undefined
  const isTimeBound = parseBound(test.operator, test.operand, query.settings) !== undefined
  if (!isTimeBound) return undefined
  const operand = recentRanges.find(range => values.someMatch({ ...test, operand: range }))
  return operand === undefined ? undefined : replaceCondition(context, `${field}${test.operator}${operand}`)
}
