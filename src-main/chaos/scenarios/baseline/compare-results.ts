import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount } from '../../../shared/text/numbers.ts'
import type { ScenarioFields } from '../record-fields.ts'
import { inWords } from '../scenario.ts'
import { normalizeNumbers } from './normalize-numbers.ts'
import { commandPart, type ResultEntry } from './run-result.ts'

// Pure functions that learn from two fault-free results what to expect, and compare a third result with that.

type Entries = readonly ResultEntry[]

/** What one output topic, or the result command, is expected to contain. */
export interface ExpectedPart {
  readonly name: string
  /** For an aggregate, the last one of each key. */
  readonly entries: Entries
  /** The fields that both fault-free runs agree on. Only these are compared. */
  readonly fields: readonly string[]
  readonly ignored: readonly string[]
  readonly isAggregate: boolean
  /** All entries of an aggregate, if both runs agree on them. They may then be events, none of which replaces another. */
  readonly events?: Entries | undefined
  /** Whether a number was seen to decrease within a key. Then a duplicate cannot be told from a loss. */
  readonly canDecrease: boolean
  /** A field that identifies an input record, and the field of an entry that repeats it. */
  readonly link: { readonly input: string; readonly output: string } | undefined
}

/** A few small numbers may equal the ids of input records by chance. */
const linkedEntriesMin = 20

function normalizeField({ fields, strings }: ResultEntry, field: string): string | undefined {
  const text = fields.get(field)
  return text && normalizeNumbers(text, strings?.has(field) === true)
}

const serializeFields = (entry: ResultEntry, fields: readonly string[]) =>
  JSON.stringify(fields.map(it => normalizeField(entry, it)))
const countDistinct = (values: readonly unknown[]): number => new Set(values).size
const keepLast = (entries: Entries): Entries => [...new Map(entries.map(it => [it.key, it])).values()]
const hasUniqueKeys = (entries: Entries) =>
  entries.every(it => it.key !== undefined) && keepLast(entries).length === entries.length

function haveSameContent(first: Entries, second: Entries, fields: readonly string[]): boolean {
  const describe = (entries: Entries) => entries.map(it => serializeFields(it, fields)).toSorted()
  return describe(first).join() === describe(second).join()
}

/** Today's date is the same in both fault-free runs, but may not be in a later one. */
function isCurrentTime(entries: Entries, field: string): boolean {
  const values = entries.map(it => it.fields.get(field))
  return countDistinct(values) === 1 && /^(\d{4}-\d\d-\d\d|\d\d:\d\d)/.test(values[0] ?? '')
}

function splitFields(first: Entries, second: Entries): Pick<ExpectedPart, 'fields' | 'ignored'> {
  const all = [...new Set([...first, ...second].flatMap(it => [...it.fields.keys()]))]
  const fields = all.filter(it => haveSameContent(first, second, [it]) && !isCurrentTime(first, it))
  return { fields, ignored: all.filter(it => !fields.includes(it)) }
}

function findLink(first: Entries, second: Entries, inputs: readonly ScenarioFields[]): ExpectedPart['link'] {
  if (first.length < linkedEntriesMin || first.length !== second.length) return undefined
  const outputs = [...(first[0]?.fields.keys() ?? [])].filter(
    field => countDistinct(first.map(it => it.fields.get(field))) === first.length && haveSameContent(first, second, [field]),
  )
  for (const input of inputs[0]?.keys() ?? []) {
    const ids = new Set(inputs.flatMap(it => it.get(input) ?? []))
    const output =
      ids.size === inputs.length ? outputs.find(field => first.every(it => ids.has(it.fields.get(field) ?? ''))) : undefined
    if (output !== undefined) return { input, output }
  }
  return undefined
}

type Change = 'higher' | 'lower' | 'other'

/** Returns how each field that differs has changed. */
function findChanges(from: ResultEntry, to: ResultEntry, fields: readonly string[]): Change[] {
  return fields
    .filter(it => serializeFields(from, [it]) !== serializeFields(to, [it]))
    .map(it => Number(to.fields.get(it) || Number.NaN) - Number(from.fields.get(it) || Number.NaN))
    .map(difference => (difference > 0 ? 'higher' : difference < 0 ? 'lower' : 'other'))
}

/** Returns the changes from each entry to the next one with the same key. */
const findTrend = (entries: Entries, fields: readonly string[]): Change[] =>
  [...groupedBy(entries, it => it.key).values()].flatMap(own =>
    own.slice(1).flatMap((entry, index) => findChanges(own[index] as ResultEntry, entry, fields)),
  )

/** An aggregate has a growing number that is no id, or else emits more or fewer updates depending on how its input is batched. */
function expectAggregate(first: Entries, second: Entries, isLinked: boolean): Omit<ExpectedPart, 'name' | 'link'> | undefined {
  const entries = keepLast(first)
  const { fields, ignored } = splitFields(entries, keepLast(second))
  if (ignored.some(it => it.startsWith('key')) || !haveSameContent(entries, keepLast(second), fields)) return undefined
  const trends = fields.map(field => [...findTrend(first, [field]), ...findTrend(second, [field])]).filter(it => it.length > 0)
  const grows = trends.some(trend => trend.every(it => it === 'higher'))
  const isAggregate = (grows && !isLinked) || (trends.length > 0 && first.length !== second.length)
  if (!isAggregate) return undefined
  const events = haveSameContent(first, second, fields) ? first : undefined
  return { entries, fields, ignored, isAggregate, events, canDecrease: !grows && trends.flat().includes('lower') }
}

/** A key that comes from a single input record has nothing to aggregate. A few keys may equal those of the input by chance. */
function hasOneInputPerKey(entries: Entries, inputs: readonly ScenarioFields[]): boolean {
  const keys = new Set(inputs.map(it => it.get('key')))
  return keys.size === inputs.length && keepLast(entries).length > keys.size / 2 && entries.every(it => keys.has(it.key))
}

/** Returns what to expect after these two fault-free results, or why they cannot serve as a baseline. */
export function expectPart(
  name: string,
  first: Entries,
  second: Entries,
  inputs: readonly ScenarioFields[],
): ExpectedPart | string {
  const link = findLink(first, second, inputs)
  const isLinked = link !== undefined || hasOneInputPerKey(first, inputs)
  const aggregate = name === commandPart ? undefined : expectAggregate(first, second, isLinked)
  if (aggregate !== undefined) return { name, link: undefined, ...aggregate }
  const unstable = `Two runs without faults differ in ${name}`
  if (first.length !== second.length)
    return `${unstable}: ${formatCount(first.length)} and ${formatCount(second.length)} entries. If the application keeps state, clear it with --reset.`
  const { fields, ignored } = splitFields(first, second)
  const advice = 'Use --result to print only an id that comes from the input.'
  const isVague =
    ignored.length > 0 && (fields.length === 0 || countDistinct(first.map(it => serializeFields(it, fields))) <= first.length / 2)
  if (isVague) return `${unstable}: without ${inWords(ignored)}, its entries cannot be told apart. ${advice}`
  if (!haveSameContent(first, second, fields))
    return `${unstable}: they combine ${inWords(fields)} differently, as a row number would. ${advice}`
  return { name, entries: first, fields, ignored, isAggregate: false, canDecrease: false, link }
}

export interface Difference {
  /** Expected entries that are absent, or whose numbers are too low. */
  readonly missing: ResultEntry[]
  /** Repeated entries, and those whose numbers are too high. */
  readonly duplicated: ResultEntry[]
  /** Entries that differ in a way that duplicates explain, but that may also hide a loss. */
  readonly unclear: ResultEntry[]
  readonly unexpected: ResultEntry[]
}

export function comparePart(expected: ExpectedPart, result: Entries): Difference {
  const { name, entries, fields, link } = expected
  const isKeyed = hasUniqueKeys(entries)
  // An application that caches its updates may have emitted only the final ones in both fault-free runs.
  const hasUpdates = name !== commandPart && isKeyed && link === undefined && findTrend(result, fields).length > 0
  const isAggregate = expected.isAggregate || hasUpdates
  const wanted = groupedBy(entries, it => serializeFields(it, fields))
  const found = groupedBy(isAggregate ? keepLast(result) : result, it => serializeFields(it, fields))
  const difference: Difference = { missing: [], duplicated: [], unclear: [], unexpected: [] }
  const strangers = new Set<ResultEntry>()
  for (const [content, same] of found) {
    const count = wanted.get(content)?.length ?? 0
    for (const entry of same.slice(count)) {
      if (count === 0) strangers.add(entry)
      else difference[count === 1 ? 'duplicated' : 'unclear'].push(entry)
    }
  }
  const strangersByKey = new Map([...strangers].map(it => [it.key, it]))
  for (const entry of [...wanted].flatMap(([content, same]) => same.slice(found.get(content)?.length ?? 0))) {
    const changed = isKeyed ? strangersByKey.get(entry.key) : undefined
    if (changed !== undefined) strangers.delete(changed)
    const changes = changed === undefined ? [] : findChanges(entry, changed, fields)
    difference[classifyChanges(changes, isAggregate, expected.canDecrease)].push(entry)
  }
  return { ...difference, unexpected: [...strangers] }
}

/** Returns the fields in which the result has other values for these entries. */
export function findChangedFields(part: ExpectedPart, entries: Entries, result: Entries): string[] {
  const { link, fields } = part
  if (link === undefined && !hasUniqueKeys(part.entries)) return []
  const identify = (entry: ResultEntry) => (link === undefined ? entry.key : entry.fields.get(link.output))
  const found = new Map(result.map(it => [identify(it), it]))
  return fields.filter(field => entries.some(it => findChanges(it, found.get(identify(it)) ?? it, [field]).length > 0))
}

/** Counting a record twice raises a count or a sum, and losing one lowers it. Without changes, the key itself is absent. */
function classifyChanges(changes: readonly Change[], isAggregate: boolean, canDecrease: boolean): keyof Difference {
  if (changes.length === 0) return 'missing'
  if (canDecrease) return 'unclear'
  if (changes.every(it => it === 'higher')) return 'duplicated'
  return isAggregate && changes.some(it => it !== 'lower') ? 'unclear' : 'missing'
}
