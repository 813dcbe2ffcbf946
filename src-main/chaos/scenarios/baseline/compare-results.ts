// Compares the result of a run with faults with the expected one. A *part* of a result is one output topic, or the output of the user's
// --result command, and its *entries* are the records or lines. In an *aggregate*, only the last entry of each key counts.
// Example: the totals {a: 5, b: 3, c: 1} are expected, and the run gives {a: 6, b: 2, c: 1}. Then a is duplicated, and b is missing.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { type Entries, type ChangeDirection, findChanges, findUpdates, keepLastPerKey, serializeFields } from './entry-changes.ts'
import type { ExpectedPart } from './expected-result.ts'
import { resultCommandPartName, type ResultEntry } from './run-result.ts'

export interface Difference {
  /** Expected entries that are absent, or whose numbers are too low. */
  readonly missing: ResultEntry[]
  /** Repeated entries, and those whose numbers are too high. */
  readonly duplicated: ResultEntry[]
  /** Entries that differ in a way that duplicates explain, but that may also hide a loss. */
  readonly unclear: ResultEntry[]
  readonly unexpected: ResultEntry[]
}

const hasUniqueKeys = (entries: Entries): boolean =>
  entries.every(it => it.key !== undefined) && keepLastPerKey(entries).length === entries.length

/** Compares the entries of one part. Only the expected part's `fields` are compared. */
export function comparePart(expected: ExpectedPart, actualEntries: Entries): Difference {
  const { entries, fields, canDecrease } = expected
  const isAggregate = expected.isAggregate || revealsAggregate(expected, actualEntries)
  const {
    absent: absentEntries,
    duplicated,
    unclear,
    unmatched: unmatchedEntries,
  } = matchByContent(entries, isAggregate ? keepLastPerKey(actualEntries) : actualEntries, fields)

  // An expected entry that is absent may be in the result with other values, such as `a: 6` for `a: 5`. Such a pair counts as one
  // changed entry. It is recognized by its key, which only works if the expected keys are unique.
  const unmatchedByKey = new Map(hasUniqueKeys(entries) ? unmatchedEntries.map(it => [it.key, it]) : [])
  const unexpected = new Set(unmatchedEntries)
  const difference = { missing: [] as ResultEntry[], duplicated, unclear }
  for (const entry of absentEntries) {
    const changedEntry = unmatchedByKey.get(entry.key)
    if (changedEntry === undefined) difference.missing.push(entry)
    else {
      unexpected.delete(changedEntry)
      const kind = classifyChanges(findChanges(entry, changedEntry, fields), isAggregate, canDecrease)
      difference[kind].push(entry)
    }
  }
  return { ...difference, unexpected: [...unexpected] }
}

/**
 * Whether the run shows that a part is an aggregate after all. The expected result comes from runs without faults. In those, an application
 * that caches its updates may have emitted only one entry per key, so the part did not look like an aggregate. If the run with faults has
 * several different entries for one key, it is one.
 */
function revealsAggregate({ name, entries, fields, link }: ExpectedPart, actualEntries: Entries): boolean {
  // `link` is set if each entry repeats the id of one input record. Such a part is not an aggregate, nor is the command's output.
  const canBeAggregate = name !== resultCommandPartName && link === undefined && hasUniqueKeys(entries)
  return canBeAggregate && findUpdates(actualEntries, fields).length > 0
}

interface ContentMatch extends Pick<Difference, 'duplicated' | 'unclear'> {
  /** Expected entries that no entry of the result equals. */
  readonly absent: Entries
  /** Entries of the result that equal no expected entry. */
  readonly unmatched: Entries
}

/** Pairs the entries that are equal in these fields, and returns those that are left over. */
function matchByContent(expected: Entries, actual: Entries, fields: readonly string[]): ContentMatch {
  const expectedByContent = groupedBy(expected, it => serializeFields(it, fields))
  const actualByContent = groupedBy(actual, it => serializeFields(it, fields))
  const duplicated: ResultEntry[] = []
  const unclear: ResultEntry[] = []
  const unmatchedEntries: ResultEntry[] = []
  for (const [content, equalEntries] of actualByContent) {
    const expectedCount = expectedByContent.get(content)?.length ?? 0
    for (const surplusEntry of equalEntries.slice(expectedCount)) {
      if (expectedCount === 0) unmatchedEntries.push(surplusEntry)
      else if (expectedCount === 1) duplicated.push(surplusEntry)
      // If several equal entries are expected, duplicates of one may hide the loss of another.
      else unclear.push(surplusEntry)
    }
  }
  const absentEntries = [...expectedByContent].flatMap(([content, equalEntries]) => {
    const actualCount = actualByContent.get(content)?.length ?? 0
    return equalEntries.slice(actualCount)
  })
  return { absent: absentEntries, duplicated, unclear, unmatched: unmatchedEntries }
}

/**
 * Classifies an entry by how its fields differ from the expected ones. Counting a record twice raises a count or a sum, and losing one
 * lowers it. `canDecrease` means that the numbers also fall without a fault, so the direction proves nothing.
 */
function classifyChanges(
  changes: readonly ChangeDirection[],
  isAggregate: boolean,
  canDecrease: boolean,
): 'missing' | 'duplicated' | 'unclear' {
  if (canDecrease) return 'unclear'
  if (changes.every(it => it === 'higher')) return 'duplicated'
  if (changes.every(it => it === 'lower')) return 'missing'
  // The directions are mixed, or a field is not a number. In an aggregate, duplicates could cause that, for example in an average.
  return isAggregate ? 'unclear' : 'missing'
}

/** Takes some of the part's expected entries, and returns the fields in which their actual counterparts have other values. */
export function findChangedFields(part: ExpectedPart, expectedEntries: Entries, actualEntries: Entries): string[] {
  const { link, fields } = part
  // An entry is identified by the field that repeats its input's id (`link.output`), or else by its key, if the keys are unique.
  if (link === undefined && !hasUniqueKeys(part.entries)) return []
  const identify = (entry: ResultEntry) => (link === undefined ? entry.key : entry.fields.get(link.output))
  const actualById = new Map(actualEntries.map(it => [identify(it), it]))
  const hasChanged = (entry: ResultEntry, field: string): boolean => {
    const actual = actualById.get(identify(entry))
    return actual !== undefined && findChanges(entry, actual, [field]).length > 0
  }
  return fields.filter(field => expectedEntries.some(entry => hasChanged(entry, field)))
}
