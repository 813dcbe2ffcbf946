// Finds the value that the user probably meant, when a search condition names one that no sampled record has.
// Examples: `status:PIAD` → `status:PAID`; `name:Ad%` → `name:Ad*`; `city:New York` → `city:"New York"`.
// A condition such as `status:NEW,PAID` consists of a field, an operator and an operand. The parser turns the operand into tests, here one
// for `NEW` and one for `PAID`. A `match` test is a pattern, whose `pieces` are the texts between its wildcards: `a*b` has `a` and `b`.
// Each exported rule gets a context. Its `values` are the field's sampled values, and `watched.hasMatched` says whether any record has met
// the condition. A diagnosis that `isSuspicious` is a probable mistake. Any other is only shown to explain an empty result.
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
  rewriteCondition as rewriteWithOperand,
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
  const hasSingleValue = tests.length === 1
  const isKnownToExist = hasSingleValue && watched.hasMatched && !excludesValues(condition)
  if (isKnownToExist) return undefined
  for (const test of tests) {
    const value = findUnsampledValue(context, test)
    if (value === undefined) continue
    const diagnosis = hasSingleValue
      ? diagnoseSingleValue(context, value)
      : suggestValue(context, value, fixSpelling(context, value))
    if (diagnosis !== undefined) return diagnosis
  }
  return undefined
}

/** Returns the value that a test requires, if no sampled record has it. */
function findUnsampledValue({ values }: ConditionContext, test: BasicTest): string | undefined {
  const value = findWholeValue(test)
  if (value === undefined) return undefined
  // For the list `A,B`, the parser also adds a test for the literal text "A,B", which is not expected to match.
  const isWholeList = value.includes(',')
  return isWholeList || values.someMatch(test) ? undefined : value
}

/** Returns the value that a test requires. Undefined if the test has wildcards, or is a range. */
function findWholeValue(test: BasicTest): string | undefined {
  if (test.kind === 'compare') return test.operator === '=' ? test.operand : undefined
  return test.kind === 'match' && test.pieces.length === 1 ? test.pieces[0] : undefined
}

function diagnoseSingleValue(context: ConditionContext, value: string): TermDiagnosis | undefined {
  const correction = quoteWithNextWords(context, value) ?? fixSpelling(context, value)
  if (correction !== undefined) return suggestValue(context, value, correction)
  // Other corrections are left to the rule `checkNoMatch` below. But that rule skips an exclusion of an unknown value, which has matches.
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

/** In `city:New York`, the value is only `New`. If a sampled value continues as the query does, this suggests `city:"New York"`. */
function quoteWithNextWords(context: ConditionContext, value: string): Correction | undefined {
  const { condition, query, values, operand } = context
  const { operandFrom } = condition.source
  const remainingQuery = query.text.slice(operandFrom).toLowerCase()
  const hasSpaceAfterValue = (text: string) => text[value.length] === ' '
  const fullValue = values.texts.find(text => hasSpaceAfterValue(text) && remainingQuery.startsWith(text.toLowerCase()))
  if (fullValue === undefined || operand !== value) return undefined
  const replaceUpTo = operandFrom + fullValue.length
  return rewriteWithOperand(context, formatOperand(fullValue), replaceUpTo)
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
  if (matchingOperand !== undefined) return suggest(rewriteWithOperand(context, matchingOperand))
  if (isWordInProse(context, value)) return suggest(rewriteWithOperand(context, `*${formatOperand(value)}*`))
  return undefined
}

/** Whether this operand would match a sampled value. Only the operand is evaluated, so it is parsed with a dummy field name. */
function wouldMatch({ values }: ConditionContext, operand: string): boolean {
  const { root: parsed } = parseQuery(`field:${operand}`)
  // A regular expression could backtrack for a long time, so it is never tried.
  const isSafe = parsed?.kind === 'condition' && listBasicTests(parsed.test).every(test => test.kind !== 'regex')
  return isSafe && values.someMatch(parsed.test)
}

/** `total=>5` was meant as `total>=5`, but is parsed as the operator `=` with the operand `>5`. */
function isOperatorReversed({ condition, operand }: ConditionContext): boolean {
  const { subject: textBeforeOperand } = condition.source
  const isSingleEqualsSign = /[^=!]=$/.test(textBeforeOperand)
  return isSingleEqualsSign && /^[<>]/.test(operand)
}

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
  // These operands are tried with the operator `:`, which allows wildcards, lists and days. So even the unchanged operand may match.
  const hasQuotesOrSpaces = /["'\s]/.test(context.operand)
  if (!hasQuotesOrSpaces) operands.push(context.operand)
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
    const continuesNumber = (textAfter: string) => endsWithDigit && /^\d/.test(textAfter)
    return textsAfterMatches.some(textAfter => !continuesNumber(textAfter))
  })
}

/** Whether most values have three words or more, and they are not a small, fixed set. */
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
    correction: rewriteWithOperand(context, widenedOperand),
    isSuspicious: true,
  }
}

/** For a lower time bound such as `createdAt>-5m`, suggests the shortest of `recentRanges` that has a sampled value: `createdAt>-1d`. */
function widenTime(context: ConditionContext): Correction | undefined {
  const { condition, field, values, query, isNegated } = context
  const { test } = condition
  const isLowerBound = test.kind === 'compare' && test.operator.startsWith('>')
  if (isNegated || !isLowerBound) return undefined
  const isTime = parseBound(test.operator, test.operand, query.settings) !== undefined
  if (!isTime) return undefined
  const operand = recentRanges.find(range => values.someMatch({ ...test, operand: range }))
  return operand === undefined ? undefined : replaceCondition(context, `${field}${test.operator}${operand}`)
}
