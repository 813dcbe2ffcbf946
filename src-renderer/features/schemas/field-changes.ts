import type { SchemaField } from '../../../src-main/contract/views/registry.ts'
import { texts } from './texts.ts'

const words = texts.changes

/** A field compared across two schema versions. It exists in at least one of them. */
export interface ComparedField {
  readonly field: SchemaField
  readonly before: SchemaField | undefined
  readonly after: SchemaField | undefined
  /** The nesting depth, 0 for top-level fields. */
  readonly level: number
  /** Describes the change, such as `another type`. Empty if there is none, or if the parent field was added or removed as a whole. */
  readonly difference: string
}

/** Lists the later version's fields in order. Removed fields follow their siblings. */
export function diffFields(before: readonly SchemaField[], after: readonly SchemaField[]): readonly ComparedField[] {
  const left = before[0]
  const right = after[0]
  // Omit the root row, unless the schema has no fields or the root itself has changed.
  const isPlainRoot =
    right?.path === '' && right.fields.length > 0 && (left === undefined || describeDifference(left, right) === '')
  return isPlainRoot ? pairFields(left?.fields ?? [], right.fields, 0, true) : pairFields(before, after, 0, true)
}

/** Protobuf identifies a field by its number, regardless of its name. */
const identifyField = ({ number, path, name }: SchemaField): string | number => number ?? (path === '' ? '' : name)

function pairFields(
  before: readonly SchemaField[],
  after: readonly SchemaField[],
  level: number,
  isInBoth: boolean,
): ComparedField[] {
  const earlier = new Map(before.map(field => [identifyField(field), field]))
  const kept = new Set(after.map(identifyField))
  const rows = (field: SchemaField, left: SchemaField | undefined, right: SchemaField | undefined): ComparedField[] => [
    { field, before: left, after: right, level, difference: isInBoth ? describeDifference(left, right) : '' },
    ...pairFields(left?.fields ?? [], right?.fields ?? [], level + 1, left !== undefined && right !== undefined),
  ]
  return [
    ...after.flatMap(field => rows(field, earlier.get(identifyField(field)), field)),
    ...before.flatMap(field => (kept.has(identifyField(field)) ? [] : rows(field, field, undefined))),
  ]
}

function describeDifference(before: SchemaField | undefined, after: SchemaField | undefined): string {
  if (before === undefined) return words.added
  if (after === undefined) return words.removed
  const onlyIn = (one: SchemaField, other: SchemaField) => {
    const others = new Set(other.values)
    return one.values.filter(value => !others.has(value))
  }
  const [gone, added] = before.type === after.type ? [onlyIn(before, after), onlyIn(after, before)] : [[], []]
  const differences = [
    before.name !== after.name && words.renamed(before.name),
    before.type !== after.type && words.type,
    gone.length > 0 && words.valuesGone(gone),
    added.length > 0 && words.valuesAdded(added),
    before.fallback !== after.fallback && words.defaultValue(before.fallback, after.fallback),
    before.doc !== after.doc && words.doc,
  ]
  return differences.filter(Boolean).join(', ')
}

/** Summarizes a version's changes, such as `note added` or `3 fields changed`. Empty if no field changed. */
export function summarizeChanges(changes: readonly ComparedField[]): string {
  const [first, ...others] = changes.filter(({ difference }) => difference !== '')
  if (first === undefined) return ''
  if (others.length > 0) return words.several(others.length + 1)
  return words.one(first.field.name, first.before === undefined ? 'added' : first.after === undefined ? 'removed' : 'changed')
}
