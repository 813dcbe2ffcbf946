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
  // A schema may have a root with an empty path, which stands for the whole schema and contains its fields.
  const oldRoot = before[0]
  const newRoot = after[0]
  const hasRootWithFields = newRoot?.path === '' && newRoot.fields.length > 0
  // The root gets no row of its own, unless it has changed itself.
  const omitsRoot = hasRootWithFields && (oldRoot === undefined || describeDifference(oldRoot, newRoot) === '')
  const topLevel = { level: 0, isParentInBoth: true }
  return omitsRoot ? pairFields(oldRoot?.fields ?? [], newRoot.fields, topLevel) : pairFields(before, after, topLevel)
}

/** Returns what identifies a field across versions: its number in Protobuf, and otherwise its name. Roots match whatever their names. */
const identifyField = ({ number, path, name }: SchemaField): string | number => number ?? (path === '' ? '' : name)

/** Matches the sibling fields of two versions, and returns a row for each field, followed by the rows of its nested fields. */
function pairFields(
  before: readonly SchemaField[],
  after: readonly SchemaField[],
  { level, isParentInBoth }: { readonly level: number; readonly isParentInBoth: boolean },
): ComparedField[] {
  const oldFieldsById = new Map(before.map(field => [identifyField(field), field]))
  const newFieldIds = new Set(after.map(identifyField))
  const toRows = (field: SchemaField, oldField: SchemaField | undefined, newField: SchemaField | undefined): ComparedField[] => [
    { field, before: oldField, after: newField, level, difference: isParentInBoth ? describeDifference(oldField, newField) : '' },
    ...pairFields(oldField?.fields ?? [], newField?.fields ?? [], {
      level: level + 1,
      isParentInBoth: oldField !== undefined && newField !== undefined,
    }),
  ]
  return [
    ...after.flatMap(field => toRows(field, oldFieldsById.get(identifyField(field)), field)),
    ...before.flatMap(field => (newFieldIds.has(identifyField(field)) ? [] : toRows(field, field, undefined))),
  ]
}

function describeDifference(before: SchemaField | undefined, after: SchemaField | undefined): string {
  if (before === undefined) return words.added
  if (after === undefined) return words.removed
  // `values` are the symbols of an enum.
  const listSymbolsOnlyIn = (one: SchemaField, other: SchemaField) => {
    const others = new Set(other.values)
    return one.values.filter(value => !others.has(value))
  }
  const isSameType = before.type === after.type
  const removedSymbols = isSameType ? listSymbolsOnlyIn(before, after) : []
  const addedSymbols = isSameType ? listSymbolsOnlyIn(after, before) : []
  const differences = [
    before.name !== after.name && words.renamed(before.name),
    before.type !== after.type && words.type,
    removedSymbols.length > 0 && words.valuesGone(removedSymbols),
    addedSymbols.length > 0 && words.valuesAdded(addedSymbols),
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
  if (first.before === undefined) return words.one(first.field.name, 'added')
  return words.one(first.field.name, first.after === undefined ? 'removed' : 'changed')
}
