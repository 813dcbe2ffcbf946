// To explain the result of a search, rules look for a mistake in each condition of its query. Example: no record matches `status:PIAD`, but
// many have the status `PAID`, so a rule suggests that correction. This file has the rules' input, and the helpers that write corrections.
import type { Condition } from '../../shared/query/query-node.ts'
import { formatOperand } from '../../shared/query/query-text.ts'
import type { WatchedQuery } from './query-watch.ts'
import { SampledValues } from './sampled-values.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'
import type { WatchedTerm } from './watched-term.ts'

/** What the caller knows about a condition. */
export interface ConditionCase {
  /**
   * Its `source` locates it in the query text: it starts at `from`, its operand starts at `operandFrom`, and it ends at `to`.
   * `source.subject` is the field with the operator, such as `total>=` for `total>=100`.
   */
  readonly condition: Condition
  /** What the scan has observed about the condition. */
  readonly watched: WatchedTerm
  /** The same for the whole query. */
  readonly query: WatchedQuery
  readonly isNegated: boolean
  /** Whether another condition of the query is about the same field, or about a part of it. */
  readonly isFieldRepeated: boolean
  /** The fields of the records, each with the JSON of one value. */
  readonly fields: ReadonlyMap<string, string>
  /** For messages: `scanned record` if the observations hold for all records, and otherwise `sampled record`. */
  readonly recordNoun: string
}

/** Adds the derived values that most rules need. */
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

/** Whether the condition is one operand of a group, as in `status:(NEW OR PAID)`. Its text then starts with its operand. */
export const isInGroup = ({ source }: Condition): boolean => source.from === source.operandFrom

/** Whether the condition excludes values, as `status!=NEW` does. */
export const excludesValues = ({ test }: Condition): boolean => test.kind === 'none'

// A correction replaces the characters `from` to `to` of the query with `text`. Its `label` is what the user is shown.

/**
 * Replaces the condition with `field:operand`, or with `-field:operand` if it excludes values. Within a group, only the operand can be
 * replaced, so the group must already have the operator `:`. A higher `to` also replaces the text that follows the condition.
 */
export function rewriteWithOperand(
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
  if (valueIndex === -1) return undefined
  const textBefore = operand.slice(0, valueIndex)
  const textAfter = operand.slice(valueIndex + value.length)
  const isQuoted = /["']$/.test(textBefore)
  const needsEscaping = /["'\\]/.test(replacement)
  if (isQuoted && needsEscaping) return undefined
  const text = textBefore + (isQuoted ? replacement : formatOperand(replacement)) + textAfter
  return { from: source.operandFrom, to: source.to, text, label: source.subject + text }
}

/** Replaces the operand, and the text after it up to `to`. */
export function replaceOperand({ condition: { source } }: ConditionContext, text: string, to = source.to): Correction {
  return { from: source.operandFrom, to, text, label: source.subject + text }
}
