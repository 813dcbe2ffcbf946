import { badInput } from '../../base/failures.ts'
import { everyMember } from '../../shared/fields/field-path.ts'
import { parseField, type RecordField } from '../../shared/fields/record-field.ts'
import { buildPathTree, findExactValues } from '../../formats/json/json-path.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { type CanonicalValue, createFieldReader, createJsonReader, fromJson } from '../search/record-field.ts'
import type { RecordFields } from '../search/record-fields.ts'

type Values = readonly CanonicalValue[]

/** Assigns the `values` of a record's field to groups, and calls `visit` at least once. Throws DecodeError before the first call. */
export type GroupReader = (
  partition: number,
  record: LogRecord,
  values: Values,
  visit: (groups: Values, values: Values) => void,
) => void

/**
 * Paths that share a wildcard, such as `lines[*].qty` and `lines[*].sku`, are paired within each element. Throws BAD_INPUT if both have
 * a wildcard of their own, because nothing says which value belongs to which group.
 */
export function createGroupReader(fieldText: string, byText: string, fields: RecordFields): GroupReader {
  const field = parseField(fieldText)
  const by = parseField(byText)
  const shared = field.root === by.root && 'steps' in field ? countSharedSteps(field.steps, listSteps(by)) : 0
  const ownPaths = [field, by].map(it => listSteps(it).slice(shared))
  if (ownPaths.every(steps => steps.some(isWildcard)))
    throw badInput(
      `cannot group ${fieldText} by ${byText}, because they repeat independently`,
      'Use two fields of the same array, such as lines[*].qty and lines[*].sku, or replace one wildcard with an index.',
    )
  if (shared === 0 || !('steps' in field)) {
    const readGroups = createFieldReader(byText, fields)
    return (partition, record, values, visit) => visit(readGroups(partition, record), values)
  }
  const readElements = createJsonReader({ root: field.root, steps: field.steps.slice(0, shared) }, fields)
  const tree = buildPathTree(ownPaths)
  return (partition, record, _values, visit) => {
    const elements = readElements(partition, record)
    if (elements.length === 0) visit([], [])
    for (const element of elements) {
      const [values = [], groups = []] = findExactValues(String(element), tree, 2)
      visit(groups.map(fromJson), values.map(fromJson))
    }
  }
}

const isWildcard = (step: unknown): boolean => typeof step === 'symbol'

function listSteps(field: RecordField) {
  if ('steps' in field) return field.steps
  return field.root === 'headerNames' || (field.root === 'header' && field.name === everyMember) ? ([everyMember] as const) : []
}

/** Counts the common steps up to the last common wildcard. */
function countSharedSteps(a: readonly unknown[], b: readonly unknown[]): number {
  const difference = a.findIndex((step, index) => step !== b[index])
  return (difference === -1 ? a : a.slice(0, difference)).findLastIndex(isWildcard) + 1
}
