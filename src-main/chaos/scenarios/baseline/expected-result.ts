// Learns from the results of two fault-free runs what to expect of a run with faults. Each output topic, or the output of the user's
// --result command, is one part of the result, and its records or lines are the entries.
// Example: both runs give 400 records {orderId, amount, processedAt} that differ only in `processedAt`. That field is ignored, and a run
// with faults must produce the same 400 pairs of `orderId` and `amount`.
// A part is an *aggregate* if later entries replace earlier ones with the same key. For the running totals a=1, a=2, a=3, only a=3 counts.
import { formatList } from '../../../shared/text/lists.ts'
import { formatCount } from '../../../shared/text/numbers.ts'
import type { ScenarioFields } from '../record-fields.ts'
import { type Entries, findUpdates, keepLastPerKey, serializeFields } from './entry-changes.ts'
import { resultCommandPartName } from './run-result.ts'

/** What one output topic, or the result command, is expected to contain. */
export interface ExpectedPart {
  readonly name: string
  /** For an aggregate, only the last entry of each key. */
  readonly entries: Entries
  /** The fields that both fault-free runs agree on. Only these are compared. */
  readonly fields: readonly string[]
  readonly ignoredFields: readonly string[]
  /** Whether a later entry replaces the earlier ones of its key, as with a running total. */
  readonly isAggregate: boolean
  /**
   * Set if the part looks like an aggregate, but both runs also agree on every intermediate entry. The entries may then be separate events
   * instead of updates, and this lists all of them.
   */
  readonly entriesIfEvents?: Entries | undefined
  /**
   * True for an aggregate whose numbers also fall without a fault, such as a balance. Otherwise, a total that is too high shows a
   * duplicate, and one that is too low shows a loss. With this flag, the two cannot be told apart.
   */
  readonly canDecrease: boolean
  /** Ties each entry to the input record that caused it. Example: the input's `value.id` reappears in the output as `value.orderId`. */
  readonly link: { readonly input: string; readonly output: string } | undefined
}

/**
 * Takes the entries of one part from the first and the second fault-free run, and the fields of each input record (`inputs`).
 * Returns what to expect of that part, or a sentence that says why the two runs cannot serve as a baseline.
 */
export function expectPart(
  name: string,
  firstEntries: Entries,
  secondEntries: Entries,
  inputs: readonly ScenarioFields[],
): ExpectedPart | string {
  const link = findLink(firstEntries, secondEntries, inputs)
  const hasOneInputPerEntry = link !== undefined || hasOneInputPerKey(firstEntries, inputs)
  // The command prints a final state, so its lines are never updates of an aggregate.
  const isCommandOutput = name === resultCommandPartName
  const aggregate = isCommandOutput ? undefined : expectAggregate(firstEntries, secondEntries, hasOneInputPerEntry)
  if (aggregate !== undefined) return { name, link: undefined, ...aggregate }

  const { fields, ignoredFields } = splitFields(firstEntries, secondEntries)
  const disagreement = describeDisagreement(firstEntries, secondEntries, { fields, ignoredFields })
  if (disagreement !== undefined) return `Two runs without faults differ in ${name}: ${disagreement}`
  return { name, entries: firstEntries, fields, ignoredFields, isAggregate: false, canDecrease: false, link }
}

type FieldSplit = Pick<ExpectedPart, 'fields' | 'ignoredFields'>

function describeDisagreement(
  firstEntries: Entries,
  secondEntries: Entries,
  { fields, ignoredFields }: FieldSplit,
): string | undefined {
  if (firstEntries.length !== secondEntries.length)
    return `${formatCount(firstEntries.length)} and ${formatCount(secondEntries.length)} entries. If the application keeps state, clear it with --reset.`
  const advice = 'Use --result to print only an id that comes from the input.'
  if (ignoredFields.length > 0 && !canTellApart(firstEntries, fields))
    return `without ${formatList(ignoredFields, Infinity)}, its entries cannot be told apart. ${advice}`
  if (!haveSameContent(firstEntries, secondEntries, fields))
    return `they combine ${formatList(fields, Infinity)} differently, as a row number would. ${advice}`
  return undefined
}

/** Whether these fields alone keep more than half of the entries distinct. */
function canTellApart(entries: Entries, fields: readonly string[]): boolean {
  return fields.length > 0 && countDistinct(entries.map(it => serializeFields(it, fields))) > entries.length / 2
}

const countDistinct = (values: readonly unknown[]): number => new Set(values).size

/** Compares the entries in these fields, in any order. */
function haveSameContent(firstEntries: Entries, secondEntries: Entries, fields: readonly string[]): boolean {
  const serialize = (entries: Entries) => entries.map(it => serializeFields(it, fields)).toSorted()
  return serialize(firstEntries).join() === serialize(secondEntries).join()
}

/** Separates the fields on which both runs agree from those to ignore, such as timestamps and random ids. */
function splitFields(firstEntries: Entries, secondEntries: Entries): FieldSplit {
  const allFields = [...new Set([...firstEntries, ...secondEntries].flatMap(it => [...it.fields.keys()]))]
  const fields = allFields.filter(it => haveSameContent(firstEntries, secondEntries, [it]) && !isCurrentTime(firstEntries, it))
  return { fields, ignoredFields: allFields.filter(it => !fields.includes(it)) }
}

const dateOrTime = /^(?:\d{4}-\d\d-\d\d|\d\d:\d\d)/

/** Whether all entries have the same date or time in this field. Today's date is equal in both runs, but may differ in a later one. */
function isCurrentTime(entries: Entries, field: string): boolean {
  const values = entries.map(it => it.fields.get(field))
  return countDistinct(values) === 1 && dateOrTime.test(values[0] ?? '')
}

/** With fewer entries, small numbers may equal the ids of input records by chance. */
const linkedEntriesMin = 20

/** Finds a field that is unique in the input, and a field of the entries that repeats it. */
function findLink(firstEntries: Entries, secondEntries: Entries, inputs: readonly ScenarioFields[]): ExpectedPart['link'] {
  if (firstEntries.length < linkedEntriesMin || firstEntries.length !== secondEntries.length) return undefined
  const outputIdFields = listIdFields(firstEntries, secondEntries)
  for (const inputField of inputs[0]?.keys() ?? []) {
    const inputIds = new Set(inputs.flatMap(it => it.get(inputField) ?? []))
    const isUniqueInInput = inputIds.size === inputs.length
    if (!isUniqueInInput) continue
    const hasOnlyInputIds = (field: string) => firstEntries.every(it => inputIds.has(it.fields.get(field) ?? ''))
    const outputField = outputIdFields.find(hasOnlyInputIds)
    if (outputField !== undefined) return { input: inputField, output: outputField }
  }
  return undefined
}

/** Lists the fields that could be ids: each entry has a different value in them, and both runs have the same values. */
function listIdFields(firstEntries: Entries, secondEntries: Entries): string[] {
  const isUnique = (field: string) => countDistinct(firstEntries.map(it => it.fields.get(field))) === firstEntries.length
  const allFields = [...(firstEntries[0]?.fields.keys() ?? [])]
  return allFields.filter(field => isUnique(field) && haveSameContent(firstEntries, secondEntries, [field]))
}

/** Whether the key of each entry is the key of exactly one input record. Then there is nothing to aggregate. */
function hasOneInputPerKey(entries: Entries, inputs: readonly ScenarioFields[]): boolean {
  const inputKeys = new Set(inputs.map(it => it.get('key')))
  const areInputKeysUnique = inputKeys.size === inputs.length
  // A few output keys may equal input keys by chance, so there must be more than half as many of them.
  const outputKeyCount = keepLastPerKey(entries).length
  const coversMostInputs = outputKeyCount > inputKeys.size / 2
  return areInputKeysUnique && coversMostInputs && entries.every(it => inputKeys.has(it.key))
}

/** Returns undefined unless the entries look like the updates of an aggregate, with the same final values in both runs. */
function expectAggregate(
  firstEntries: Entries,
  secondEntries: Entries,
  hasOneInputPerEntry: boolean,
): Omit<ExpectedPart, 'name' | 'link'> | undefined {
  const finalOfFirst = keepLastPerKey(firstEntries)
  const finalOfSecond = keepLastPerKey(secondEntries)
  const { fields, ignoredFields } = splitFields(finalOfFirst, finalOfSecond)
  // The fields of a record's key are named `key`, `key.id` and so on.
  const doKeysDifferBetweenRuns = ignoredFields.some(field => field.startsWith('key'))
  if (doKeysDifferBetweenRuns || !haveSameContent(finalOfFirst, finalOfSecond, fields)) return undefined

  const { hasUpdates, hasGrowingField, hasDecrease } = describeUpdates(firstEntries, secondEntries, fields)
  // There are two signs of an aggregate. The first is a number that grows with each update of a key.
  // That does not count if each entry comes from a single input record, because the number may just be that record's id.
  const hasRunningTotal = hasGrowingField && !hasOneInputPerEntry
  // The second is that the runs have different numbers of updates, because an aggregate emits fewer if its input is batched more.
  const dependsOnBatching = hasUpdates && firstEntries.length !== secondEntries.length
  const looksLikeAggregate = hasRunningTotal || dependsOnBatching
  if (!looksLikeAggregate) return undefined
  return {
    entries: finalOfFirst,
    fields,
    ignoredFields,
    isAggregate: true,
    entriesIfEvents: haveSameContent(firstEntries, secondEntries, fields) ? firstEntries : undefined,
    canDecrease: !hasGrowingField && hasDecrease,
  }
}

/** Describes how these fields change from each entry to the next one with the same key, in both runs together. */
function describeUpdates(firstEntries: Entries, secondEntries: Entries, fields: readonly string[]) {
  // For example, a field with the values 1, 2, 5, 4 has the directions higher, higher, lower.
  const directionsByField = fields
    .map(field => [...findUpdates(firstEntries, [field]), ...findUpdates(secondEntries, [field])])
    .filter(directions => directions.length > 0)
  return {
    hasUpdates: directionsByField.length > 0,
    hasGrowingField: directionsByField.some(directions => directions.every(it => it === 'higher')),
    hasDecrease: directionsByField.some(directions => directions.includes('lower')),
  }
}
