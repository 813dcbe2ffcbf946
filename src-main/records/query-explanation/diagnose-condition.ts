// Explains why one condition of a search query probably did not do what the user intended, and suggests a correction.
// Example: `status:PIAD` matches nothing, but sampled records have PAID → "No sampled record has PIAD in status." with `status:PAID`.
// Each rule recognizes one mistake, from the query text, the scan's observations (`watched`) and the field's sampled `values`.
import { formatField } from '../../shared/fields/record-field.ts'
import {
  type ConditionCase,
  type ConditionContext,
  type ConditionRule,
  excludesValues,
  isInGroup,
  replaceCondition,
  replaceOperand,
} from './condition-context.ts'
import { checkAlphabeticalOrder, checkBoundType, checkFieldOperand } from './diagnose-bounds.ts'
import { checkMisspeltValues, checkNoMatch } from './diagnose-values.ts'
import { SampledValues } from './sampled-values.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'

/** Returns why a condition matches none or all of the records, or why it probably skips some by mistake. */
export function diagnoseCondition(conditionCase: ConditionCase): TermDiagnosis | undefined {
  const { condition, watched, query } = conditionCase
  // `source` locates the condition in the query text. In `total>=100`, its `subject` is `total>=` and the operand is `100`.
  const operand = query.text.slice(condition.source.operandFrom, condition.source.to)
  const context: ConditionContext = {
    ...conditionCase,
    field: formatField(condition.field),
    typedCondition: condition.source.subject + operand,
    operand,
    values: new SampledValues(watched.values, condition.field, query.settings),
  }
  // The first diagnosis wins, so the rules for specific mistakes come before the general ones.
  const rules = [
    checkFieldOperand,
    checkBoundType,
    checkAlphabeticalOrder,
    checkUnknownAbsentField,
    checkNullAsText,
    checkNullAsAbsence,
    checkScriptInequality,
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

/** After `!=`, a value that contains a comma is read as a list: `name!=Doe,John` should be `name!="Doe,John"`. */
const checkValueWithComma: ConditionRule = context => {
  const { condition, typedCondition, operand, values } = context
  if (!excludesValues(condition) || !operand.includes(',') || !values.texts.includes(operand)) return undefined
  const correction = replaceOperand(context, JSON.stringify(operand))
  return { summary: `${typedCondition} was read as a list.`, correction, isSuspicious: true }
}

/** A space, followed by words with commas between them. */
const restOfList = /^ [\p{L}\p{N}_.-]+(?:, ?[\p{L}\p{N}_.-]+)*(?=$|[\s)])/u
/** The operators that accept a list: `:`, `!=`, `!==` and `<>`. */
const listOperator = /(?::|!==?|<>)\s*$/

/** A space ends a list, so `level!=INFO, DEBUG` should be `level!=INFO,DEBUG`. */
const checkSplitList: ConditionRule = context => {
  const { condition, query, typedCondition, operand } = context
  const { source } = condition
  // A condition is "in a group" if it is one operand in parentheses, as in `status:(NEW OR PAID)`.
  if (!operand.endsWith(',') || isInGroup(condition) || !listOperator.test(source.subject)) return undefined
  const restOfListText = restOfList.exec(query.text.slice(source.to))?.[0]
  if (restOfListText === undefined) return undefined
  const correction = replaceOperand(context, operand + restOfListText.replaceAll(' ', ''), source.to + restOfListText.length)
  return { summary: `The space after ${typedCondition} ends the list.`, correction, isSuspicious: true }
}

/** Text such as `result is null` is parsed as a test for an absent field. If no record has that field, it was probably meant as text. */
const checkUnknownAbsentField: ConditionRule = context => {
  const { condition, watched, field, typedCondition } = context
  // `steps` is the path within a key or value, such as `customer.id`.
  const isJsonField = 'steps' in condition.field && condition.field.steps.length > 0
  if (condition.test.kind !== 'absent' || !isJsonField) return undefined
  const doesFieldOccur = watched.values.size > 0
  if (doesFieldOccur || !watched.hasMatched) return undefined
  const correction = replaceCondition(context, JSON.stringify(typedCondition))
  return { summary: `No record has ${field}, so ${typedCondition} matches all of them.`, correction, isSuspicious: true }
}

/** `field=NULL` compares with the text NULL. */
const checkNullAsText: ConditionRule = context => {
  const { condition, watched, field, typedCondition, operand } = context
  if (operand !== 'NULL' || condition.test.kind !== 'compare' || watched.hasMatched) return undefined
  const correction = replaceCondition(context, `${field} IS NULL`)
  return { summary: `${typedCondition} looks for the text NULL.`, correction, isSuspicious: true }
}

/** `.field !=` as in jq, or `!==` as in JavaScript. */
const scriptInequality = /^\..*!=|!==/

/** Whether the condition skips records that lack its field, and no other term takes care of them. */
function skipsRecordsWithoutField({ condition: { test }, watched, isFieldRepeated }: ConditionContext): boolean {
  if (test.kind === 'absent' || test.kind === 'exists') return false
  const isFieldOptional = watched.lacksField && watched.values.size > 0
  return isFieldOptional && !isFieldRepeated
}

const describeSkippedRecords = (
  { typedCondition, field }: ConditionContext,
  correction: Correction | undefined,
): TermDiagnosis => ({
  summary: `${typedCondition} skips the records that lack ${field}.`,
  correction,
  isSuspicious: true,
})

const nullOperand = /^(?:null|undefined)$/i

/** `field == null` finds only an explicit null here, but was probably meant to find a missing field too. */
const checkNullAsAbsence: ConditionRule = context => {
  const { condition, watched, field, operand } = context
  if (!nullOperand.test(operand) || excludesValues(condition) || !skipsRecordsWithoutField(context)) return undefined
  // In jq and JavaScript, `== null` is also true for a missing field. With another operator, only an empty result suggests that.
  const meansAbsence = condition.source.subject.includes('==') || !watched.hasMatched
  return meansAbsence ? describeSkippedRecords(context, replaceCondition(context, `${field} IS NULL`)) : undefined
}

/** In jq and JavaScript, a missing field differs from every value but null. Here, `!=` skips such records. */
const checkScriptInequality: ConditionRule = context => {
  const { condition, field, operand } = context
  const isScriptInequality = excludesValues(condition) && scriptInequality.test(condition.source.subject)
  if (!isScriptInequality || nullOperand.test(operand) || !skipsRecordsWithoutField(context)) return undefined
  return describeSkippedRecords(context, replaceCondition(context, `-${field}:${operand}`))
}

/** Notes a condition that every record has matched, so that it filters nothing. */
const checkAllMatch: ConditionRule = ({ watched, typedCondition, values, recordNoun }) =>
  watched.hasMismatched
    ? undefined
    : { summary: `${typedCondition} matches every ${recordNoun}.`, detail: values.describe(), isSuspicious: false }
