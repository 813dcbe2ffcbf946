// What the rules that diagnose one condition of a search query know about it, and how they write a correction.
import type { Condition } from '../../shared/query/query-node.ts'
import { formatOperand } from '../../shared/query/query-text.ts'
import type { WatchedQuery } from './query-watch.ts'
import { SampledValues } from './sampled-values.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'
import type { WatchedTerm } from './watched-term.ts'

export interface ConditionCase {
  /** Its `source` locates it in the query text. For `total>=100`, `source.subject` is `total>=`. */
  readonly condition: Condition
  /** What the scan has observed about the condition. */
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

export interface ConditionContext extends ConditionCase {
  readonly field: string
  /** The whole condition as the user typed it, such as `total>=100`. */
  readonly typedCondition: string
  /** What follows the operator, such as `100`. */
  readonly operand: string
  /** The values that the field has in the sampled records. */
  readonly values: SampledValues
}

/** Recognizes one mistake. Returns undefined if the condition does not have it. */
export type ConditionRule = (context: ConditionContext) => TermDiagnosis | undefined

/** Whether the condition is one operand of a group, as in `status:(NEW OR PAID)`. */
export const isInGroup = ({ source }: Condition): boolean => source.from === source.operandFrom

/** Whether the condition excludes values, as `status!=NEW` does. */
export const excludesValues = ({ test }: Condition): boolean => test.kind === 'none'

/**
 * Replaces the condition with `field:operand`, or with its negation if it excludes values. Within a group, only the operand can be
 * replaced, so the group must already have the operator `:`. A correction's `label` is what the user is shown.
 */
export function rewriteCondition(
  { condition, field }: ConditionContext,
  operand: string,
  to = condition.source.to,
): Correction | undefined {
  const { source } = condition
  const label = `${excludesValues(condition) ? '-' : ''}${field}:${operand}`
  if (!isInGroup(condition)) return { from: source.from, to, text: label, label }
  return source.subject.trim().endsWith(':') ? { from: source.from, to, text: operand, label } : undefined
}

/** Replaces the whole condition with this text. That is not possible within a group. */
export const replaceCondition = ({ condition }: ConditionContext, text: string): Correction | undefined =>
  isInGroup(condition) ? undefined : { from: condition.source.from, to: condition.source.to, text, label: text }

/** Replaces one value within the operand: `PIAD` in `status:NEW,PIAD`. Undefined if the replacement cannot be written there. */
export function replaceValue(
  { condition: { source }, operand }: ConditionContext,
  value: string,
  replacement: string,
): Correction | undefined {
  const valueIndex = operand.lastIndexOf(value)
  const isQuoted = /["']/.test(operand.charAt(valueIndex - 1))
  if (valueIndex === -1 || (isQuoted && /["'\\]/.test(replacement))) return undefined
  const text =
    operand.slice(0, valueIndex) +
    (isQuoted ? replacement : formatOperand(replacement)) +
    operand.slice(valueIndex + value.length)
  return { from: source.operandFrom, to: source.to, text, label: source.subject + text }
}

/** Replaces the operand, and the text after it up to `to`. */
export function replaceOperand({ condition: { source } }: ConditionContext, text: string, to = source.to): Correction {
  return { from: source.operandFrom, to, text, label: source.subject + text }
}
