// Decides what the value and header columns show of a row: the fields that have no column, those that tell it apart first.
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import { headlines, rankKind } from '../../../../../src-main/shared/fields/value-outline.ts'
import { type Constants, toConstantKey } from './automatic-fields.ts'
import { typeColumnId } from './column-keys.ts'
import { isInside, isLogPart, readKeyText, readRowFields, repeatsKey, type RowField } from './row-fields.ts'
import type { SharedParts } from './text-previews.ts'

export interface PreviewOptions {
  /** The paths of the fields that have visible columns. */
  readonly inColumns: readonly string[]
  /** The paths of the fields that are empty or repeat a column in all rows. */
  readonly redundantFields: readonly string[]
  readonly constants: Constants
  readonly sharedParts?: SharedParts
  /** Whether the key's column has been dropped for lack of room. */
  readonly isKeyDropped?: boolean
}

export const matches = (text: string | undefined, highlight: RegExp | null): boolean =>
  highlight !== null && (text ?? '').search(highlight) >= 0

const isMatch = ({ label, text }: RowField, highlight: RegExp | null): boolean =>
  matches(label, highlight) || matches(text, highlight)

/** A deeper status or type usually describes a part of the record, such as a payment method. */
const headlineLevelMax = 2

/** In one topic, the fields that vary have columns. Among several topics, a few rows of each cannot show what varies, so names decide. */
const isHeadline = (row: RecordRow, { headline, level }: RowField): boolean =>
  isLogPart(headline) || (row.topic !== undefined && headline !== undefined && level <= headlineLevelMax)

/** Between 0 and 1: a log's level and message, an outcome, and then the outer headlines before the nested ones. */
function rankHeadline({ headline, level }: RowField): number {
  const index = headlines.findIndex(it => it === headline)
  const depth = isLogPart(headline) || headline === 'outcome' ? 0 : level
  return (index + depth * headlines.length) / (headlines.length * (headlineLevelMax + 1))
}

/** A headline beside the match describes what the user is looking for, however deeply both are nested. */
function raiseNeighbours(fields: readonly RowField[], highlight: RegExp | null): RowField[] {
  const getParent = ({ steps }: RowField) => steps.slice(0, -1).join('.')
  const parents = new Set(fields.filter(field => matches(field.text, highlight)).map(getParent))
  return fields.map(field =>
    field.headline !== undefined && field.level > headlineLevelMax && parents.has(getParent(field))
      ? { ...field, level: headlineLevelMax }
      : field,
  )
}

/** The search's matches come first. A constant ranks between the times and the opaque ids. */
function sortFields(row: RecordRow, fields: readonly RowField[], constants: Constants, highlight: RegExp | null): RowField[] {
  const rank = (field: RowField) => {
    if (field.role === 'operation') return -3
    if (isMatch(field, highlight)) return -2
    if (field.role === 'change') return -1
    if (isHeadline(row, field)) return rankHeadline(field)
    if (field.role === 'metadata' || repeatsKey(row, field.text)) return rankKind('empty')
    const isConstant = constants[toConstantKey(row, field)] === field.text
    return Math.max(rankKind(field.kind), isConstant ? rankKind('time') + 0.5 : 0)
  }
  return fields
    .map(field => ({ field, rank: rank(field) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ field }) => field)
}

/** Shorter texts, such as `false`, are often equal by coincidence. */
const repeatedCharsMin = 6

/** Returns null if the raw text says more: the value has no fields, or the search matches something that none of them shows. */
export function listValuePreview(row: RecordRow, options: PreviewOptions, highlight: RegExp | null): RowField[] | null {
  const { value } = readRowFields(row)
  if (value === null || value.every(field => field.kind === 'empty')) return null
  const hasMatchingField = value.some(field => isMatch(field, highlight))
  if (matches(row.value?.text, highlight) && !matches(row.key?.text, highlight) && !hasMatchingField) return null
  const isShownElsewhere = (field: RowField) =>
    options.inColumns.some(path => isInside(field.path, path)) ||
    (field.steps.length === 1 && field.text === row.key?.text && options.isKeyDropped !== true) ||
    (options.redundantFields.includes(field.path) && !isMatch(field, highlight))
  const remaining = value.filter(field => field.role === 'change' || !isShownElsewhere(field))
  // A record that consists of its key would otherwise look empty.
  if (remaining.length === 0 && options.inColumns.length === 0) return null
  const seen = new Set(value.flatMap(field => (remaining.includes(field) ? [] : field.text)))
  const isRepeat = (field: RowField) => {
    const isNew =
      field.kind !== 'text' || field.text.length < repeatedCharsMin || field.role === 'change' || !seen.has(field.text)
    seen.add(field.text)
    return !isNew && !isMatch(field, highlight)
  }
  const isInSet = row.topic !== undefined
  const listed = isInSet ? [...raiseNeighbours(remaining, highlight), ...listOuterType(row, value, options)] : remaining
  const sorted = sortFields(row, listed, options.constants, isInSet ? null : highlight)
  const repeats = sorted.filter(isRepeat)
  const ranked = [...sorted.filter(field => !repeats.includes(field)), ...repeats]
  if (!isInSet) return ranked
  const identity = findIdentity(row, ranked, options, highlight)
  // If columns already say what happened, an arbitrary first field would only push the match out of view.
  const isSummedUpInColumns =
    value.some(field => isHeadline(row, field) && options.inColumns.includes(field.path)) &&
    !ranked.some(field => field.role === 'operation' || field.role === 'change' || isHeadline(row, field))
  return identity !== undefined && isSummedUpInColumns
    ? [identity, ...ranked.filter(field => field !== identity)]
    : insertIdentity(row, ranked, identity)
}

/** A part of the record that is not among the value's fields, and so has no path. */
const createExtraField = (label: string, text: string): RowField => ({
  path: '',
  label,
  text,
  steps: [],
  role: 'payload',
  kind: 'text',
  level: 0,
})

/** Returns the event type that a header or the schema names. In the list of one topic, it has a column. */
function listOuterType(row: RecordRow, value: readonly RowField[], { inColumns }: PreviewOptions): RowField[] {
  if (value.some(field => field.headline === 'type' && field.level === 0)) return []
  const header = readRowFields(row).headers.find(field => field.role === 'summary' && !field.label.endsWith('subject'))
  if (header !== undefined) return inColumns.includes(header.path) ? [] : [{ ...header, headline: 'type' }]
  // Most topics have only one schema, whose name then says less than any headline.
  const isSummedUp = value.some(field => field.role === 'operation' || isHeadline(row, field))
  const name = isSummedUp || inColumns.includes(typeColumnId) ? undefined : row.schema?.type?.split('.').at(-1)
  return name === undefined ? [] : [{ ...createExtraField('type', name), headline: 'type' }]
}

/** Returns what says why a row of several topics is listed, or which one it is: its match, or else a key that has lost its column. */
function findIdentity(
  row: RecordRow,
  fields: readonly RowField[],
  { isKeyDropped = false, inColumns }: PreviewOptions,
  highlight: RegExp | null,
): RowField | undefined {
  const [matched] = row.matchedFields ?? []
  const field = fields.find(it => isMatch(it, highlight)) ?? fields.find(it => it.path === matched?.field)
  if (field !== undefined) return field
  const key = readKeyText(row)
  if (matched !== undefined && matched.text !== key && !inColumns.includes(matched.field))
    return createExtraField(matched.field, matched.text)
  if (!isKeyDropped || key === undefined) return undefined
  return fields.find(it => repeatsKey(row, it.text)) ?? createExtraField('key', key)
}

/** The matches of a followed id are all alike, so what happened comes first: one field, after an operation or a log's level. */
function insertIdentity(row: RecordRow, ranked: RowField[], identity: RowField | undefined): RowField[] {
  if (identity === undefined) return ranked
  const leadIndex = ranked.findIndex(
    field =>
      field.role !== 'operation' &&
      field.headline !== 'level' &&
      (field !== identity || isHeadline(row, field) || field.role === 'change'),
  )
  const lead = ranked.slice(0, leadIndex + 1)
  if (lead.at(-1) === identity) return ranked
  const isOther = (field: RowField) => field !== identity
  return [...lead.filter(isOther), identity, ...ranked.slice(leadIndex + 1).filter(isOther)]
}

/** Returns the key for a cell that shows plain text, if nothing else identifies the row. */
export const findMissingKey = (row: RecordRow, options: PreviewOptions, highlight: RegExp | null): string | undefined =>
  options.isKeyDropped === true && !matches(row.value?.text, highlight) ? readKeyText(row) : undefined

/** A shorter prefix, such as `ce_`, is not worth an ellipsis. */
const omittedCharsMin = 8

/** Returns the headers in the order of their preview, without the start that a name shares with another. One with a column goes last. */
export function listHeaderPreview(
  row: RecordRow,
  { inColumns, constants }: PreviewOptions,
  highlight: RegExp | null,
): RecordRow['headers'] {
  const { headers } = readRowFields(row)
  const shorten = (name: string) => {
    const prefixes = [...name.matchAll(/[-_.](?=.)/g)].map(({ index }) => name.slice(0, index + 1))
    const shared = prefixes.findLast(prefix => headers.some(({ label }) => label !== name && label.startsWith(prefix))) ?? ''
    return shared.length < omittedCharsMin || matches(name, highlight) ? name : `…${name.slice(shared.length)}`
  }
  return sortFields(row, headers, constants, highlight)
    .sort((a, b) => Number(inColumns.includes(a.path)) - Number(inColumns.includes(b.path)))
    .map(field => ({ name: shorten(field.label), value: row.headers[headers.indexOf(field)]?.value ?? null }))
}
