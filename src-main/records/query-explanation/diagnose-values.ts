// Finds the value that the user probably meant, when a search condition names one that no sampled record has.
// Examples: `status:PIAD` → `status:PAID`; `city:New York` → `city:"New York"`.
// A condition such as `status:NEW,PAID` consists of a field, an operator and an operand. The parser turns the operand into tests, here one
// for `NEW` and one for `PAID`. A `match` test is a pattern, whose `pieces` are the texts between its wildcards: `a*b` has `a` and `b`.
// There are two rules, `checkMisspeltValues` and `checkNoMatch`, and each gets a context. Its `values` are the field's sampled values, and
// `watched.hasMatched` says whether any record has met the condition.
// A diagnosis that `isSuspicious` is a probable mistake. Any other is only shown to explain an empty result.
import { type BasicTest, type Condition, listBasicTests } from '../../shared/query/query-node.ts'
import { formatOperand } from '../../shared/query/query-text.ts'
import { parseBound } from '../search/filters/value-test.ts'
import {
  type ConditionContext,
  type ConditionRule,
  excludesValues,
  replaceCondition,
  replaceValue,
  rewriteWithOperand,
} from './condition-context.ts'
import { diagnoseUnmatchedValue, widenPattern } from './reinterpret-operand.ts'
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
  // The value may be a pattern, a list or a part of a value instead. `checkNoMatch` tries that, but only for a condition without matches.
  // An exclusion of an unknown value matches every record, so it has to be tried here.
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
  const isBareValue = operand === value
  if (!isBareValue) return undefined
  const { operandFrom } = condition.source
  const remainingQuery = query.text.slice(operandFrom).toLowerCase()
  const hasSpaceAfterValue = (text: string) => text[value.length] === ' '
  const fullValue = values.texts.find(text => hasSpaceAfterValue(text) && remainingQuery.startsWith(text.toLowerCase()))
  if (fullValue === undefined) return undefined
  const replaceUpTo = operandFrom + fullValue.length
  return rewriteWithOperand(context, formatOperand(fullValue), replaceUpTo)
}

/** For a condition that has matched nothing, suggests a looser form, or else describes the values that the field does have. */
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

const recentRanges = ['-1h', '-1d', '-7d', '-30d', '-365d']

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
