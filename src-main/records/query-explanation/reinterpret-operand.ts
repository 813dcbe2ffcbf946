// Finds out whether the operand of a search condition that finds nothing was meant in another way, often as in another query language.
// Examples: `name:Ad%` → `name:Ad*`; `status:NEW|PAID` → `status:NEW,PAID`; `total=>5` → `total>=5`; `message:time` → `message:*time*`.
// The context has the condition's `field` and `operand` as typed, and in `values`, the values that the field has in a sample of records.
import { parseQuery } from '../../shared/query/parse-query.ts'
import { listBasicTests } from '../../shared/query/query-node.ts'
import { formatOperand } from '../../shared/query/query-text.ts'
import { type ConditionContext, excludesValues, replaceCondition, rewriteWithOperand } from './condition-context.ts'
import type { SampledValues } from './sampled-values.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'

/** For a condition with a single value, tries whether that value is meant as a comparison, a pattern, a list, or a part of a value. */
export function diagnoseUnmatchedValue(context: ConditionContext, value: string): TermDiagnosis | undefined {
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

/** Tries two corrections of a pattern: it removes Lucene's escapes (`\/api*` → `/api*`), or matches anywhere (`timeout*` → `*timeout*`). */
export function widenPattern(context: ConditionContext): TermDiagnosis | undefined {
  const { test } = context.condition
  // The pieces of a pattern are the texts between its wildcards.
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
  const asPattern = value
    .split(foreignWildcards)
    .map(piece => (piece === '' ? '' : formatOperand(piece)))
    .join('*')
  const asList = value.replaceAll(valueDecoration, '').split(/\|+/).map(formatOperand).join(',')
  const operands = [asPattern, asList]
  // All operands are tried with the operator `:`, which allows wildcards and lists. If the user typed `=`, the same operand may match now.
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
