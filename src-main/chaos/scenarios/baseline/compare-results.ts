// Compares the result of a run with the expected one.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { type Entries, type ChangeDirection, findChanges, findUpdates, keepLastPerKey, serializeFields } from './entry-changes.ts'
import type { ExpectedPart } from './expected-result.ts'
import { commandPart, type ResultEntry } from './run-result.ts'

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

export function comparePart(expected: ExpectedPart, result: Entries): Difference {
  const { entries, fields, canDecrease } = expected
  const isAggregate = expected.isAggregate || revealsAggregate(expected, result)
  const { absent, duplicated, unclear, unmatched } = matchByContent(
    entries,
    isAggregate ? keepLastPerKey(result) : result,
    fields,
  )

  // An absent entry may be there with other values, which only a unique key can show.
  const unmatchedByKey = new Map(hasUniqueKeys(entries) ? unmatched.map(it => [it.key, it]) : [])
  const unexpected = new Set(unmatched)
  const difference = { missing: [] as ResultEntry[], duplicated, unclear }
  for (const entry of absent) {
    const changed = unmatchedByKey.get(entry.key)
    if (changed === undefined) difference.missing.push(entry)
    else {
      unexpected.delete(changed)
      const kind = classifyChanges(findChanges(entry, changed, fields), isAggregate, canDecrease)
      difference[kind].push(entry)
    }
  }
  return { ...difference, unexpected: [...unexpected] }
}

/** An application that caches its updates may have emitted only the final ones in both fault-free runs, but more under a fault. */
function revealsAggregate({ name, entries, fields, link }: ExpectedPart, result: Entries): boolean {
  const canBeAggregate = name !== commandPart && link === undefined && hasUniqueKeys(entries)
  return canBeAggregate && findUpdates(result, fields).length > 0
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
  const unmatched: ResultEntry[] = []
  for (const [content, equalEntries] of actualByContent) {
    const expectedCount = expectedByContent.get(content)?.length ?? 0
    for (const surplus of equalEntries.slice(expectedCount)) {
      if (expectedCount === 0) unmatched.push(surplus)
      else if (expectedCount === 1) duplicated.push(surplus)
      // Among several equal entries, duplicates may make up for a loss.
      else unclear.push(surplus)
    }
  }
  const absent = [...expectedByContent].flatMap(([content, equalEntries]) => {
    const actualCount = actualByContent.get(content)?.length ?? 0
    return equalEntries.slice(actualCount)
  })
  return { absent, duplicated, unclear, unmatched }
}

/** Counting a record twice raises a count or a sum, and losing one lowers it. */
function classifyChanges(
  changes: readonly ChangeDirection[],
  isAggregate: boolean,
  canDecrease: boolean,
): 'missing' | 'duplicated' | 'unclear' {
  if (canDecrease) return 'unclear'
  if (changes.every(it => it === 'higher')) return 'duplicated'
  return isAggregate && changes.some(it => it !== 'lower') ? 'unclear' : 'missing'
}

/** Returns the fields in which the result has other values for these entries. */
export function findChangedFields(part: ExpectedPart, entries: Entries, result: Entries): string[] {
  const { link, fields } = part
  if (link === undefined && !hasUniqueKeys(part.entries)) return []
  const identify = (entry: ResultEntry) => (link === undefined ? entry.key : entry.fields.get(link.output))
  const actualById = new Map(result.map(it => [identify(it), it]))
  const hasChanged = (entry: ResultEntry, field: string): boolean => {
    const actual = actualById.get(identify(entry))
    return actual !== undefined && findChanges(entry, actual, [field]).length > 0
  }
  return fields.filter(field => entries.some(entry => hasChanged(entry, field)))
}
