// A fault scenario checks an application by comparing its results with those of a run without faults. This file compares the entries of
// such results field by field, so that the spelling and the rounding errors of numbers make no difference.
// An *entry* is an output record, or a line of the user's --result command.
// From {total: 1.0} to {total: 1}, nothing has changed; from {total: 1} to {total: 2}, the change is `higher`.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { normalizeNumbers } from './normalize-numbers.ts'
import type { ResultEntry } from './run-result.ts'

export type Entries = readonly ResultEntry[]

/** How a field differs between two entries. Only a number can be higher or lower. */
export type ChangeDirection = 'higher' | 'lower' | 'other'

/** Returns a field's text with its numbers in a canonical form. `strings` names the fields that were JSON strings. */
function normalizeField({ fields, strings }: ResultEntry, field: string): string | undefined {
  const text = fields.get(field)
  return text && normalizeNumbers(text, strings?.has(field) === true)
}

/** Returns the same text for entries that are equal in these fields. */
export const serializeFields = (entry: ResultEntry, fields: readonly string[]): string =>
  JSON.stringify(fields.map(it => normalizeField(entry, it)))

export const keepLastPerKey = (entries: Entries): Entries => [...new Map(entries.map(it => [it.key, it])).values()]

/** Returns how each field that differs has changed. */
export function findChanges(from: ResultEntry, to: ResultEntry, fields: readonly string[]): ChangeDirection[] {
  const changedFields = fields.filter(field => normalizeField(from, field) !== normalizeField(to, field))
  return changedFields.map(field => {
    const difference = readNumber(to, field) - readNumber(from, field)
    if (difference > 0) return 'higher'
    return difference < 0 ? 'lower' : 'other'
  })
}

/** A missing or empty field is NaN, not zero. */
const readNumber = ({ fields }: ResultEntry, field: string): number => Number(fields.get(field) || Number.NaN)

/** Returns the changes from each entry to the next one with the same key. */
export function findUpdates(entries: Entries, fields: readonly string[]): ChangeDirection[] {
  return [...groupedBy(entries, it => it.key).values()].flatMap(entriesOfKey => {
    const successors = entriesOfKey.slice(1)
    return successors.flatMap((successor, index) => findChanges(entriesOfKey[index] as ResultEntry, successor, fields))
  })
}
