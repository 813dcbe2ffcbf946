// Picks the fields that get columns until the user chooses some: those that tell the sampled records apart, outer ones first.
import { parsePath } from '../../../../../src-main/contract/fields/field-path.ts'
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import { formatJsonCell, rankKind, weighLevel } from '../../../../../src-main/shared/fields/value-outline.ts'
import { parseTime } from '../../../../../src-main/shared/time/parse-time.ts'
import { groupedBy } from '../../../../common/grouped-by.ts'
import { toAutomaticColumnId } from './column-keys.ts'
import {
  hasChanges,
  isAttribute,
  isHeaderPath,
  isLogPart,
  readMembers,
  readRowFields,
  repeatsKey,
  type RowField,
} from './row-fields.ts'

/** Why a column would add nothing: it is empty, or it repeats the key, the time or another field. */
export type Redundancy =
  | { readonly kind: 'empty' | 'key' | 'time' }
  | { readonly kind: 'field'; readonly name: string; readonly path: string }

export interface AutomaticField {
  readonly id: string
  readonly path: string
  readonly title: string
  readonly widthPx: number
  readonly isNumeric: boolean
  /** What all sampled texts begin with, if they are too long for the column otherwise. Its cells leave that out. */
  readonly sharedPrefix: string
  /** Null if the field is informative. */
  readonly redundancy: Redundancy | null
}

/** The text of each field that is the same in all sampled rows of its topic, by `toConstantKey`. */
export type Constants = Readonly<Record<string, string>>

export const toConstantKey = ({ topic = '' }: RecordRow, field: RowField): string =>
  `${topic} ${isAttribute(field) ? field.label : field.path}`

const listFields = (row: RecordRow): readonly RowField[] => {
  const { headers, value } = readRowFields(row)
  return [...headers, ...(value ?? [])]
}

export function findConstants(sample: readonly RecordRow[]): Constants {
  const occurrences = sample.flatMap(row =>
    listFields(row).map(field => ({ row, key: toConstantKey(row, field), text: field.text, kind: field.kind })),
  )
  const rowsByTopic = groupedBy(sample, row => row.topic)
  const constants = [...groupedBy(occurrences, it => it.key)].flatMap(([key, [first, ...others]]) => {
    // A text that few records have tells them apart by its presence. A number doesn't.
    const isUsual =
      (first?.kind === 'number' && others.length > 1) ||
      others.length + 1 > Math.max(1, (rowsByTopic.get(first?.row.topic)?.length ?? 0) / 2)
    return first !== undefined && isUsual && others.every(it => it.text === first.text) ? [[key, first.text] as const] : []
  })
  return Object.fromEntries(constants)
}

export type RowOrigin = 'stored' | 'live'

const fieldsMax = 4
/** A time field this close to the record's timestamp counts as repeating it. Applications set it just before producing. */
const sameTimeWithinMs = 1_000
const characterPx = 7.25
const paddingPx = 22
const minWidthPx = 64
/** Enough for an ISO date with microseconds. */
export const maxWidthPx = 220
export const columnCharsMax = Math.floor((maxWidthPx - paddingPx) / characterPx)

/** One field in all sampled rows that have it. */
interface Candidate {
  readonly field: RowField
  readonly all: readonly RowField[]
  readonly distinctCount: number
  /** Candidates are picked in this order. Undefined if the field is not worth a column. */
  readonly rank: number | undefined
}

const isMostly = <T>(items: readonly T[], test: (item: T) => boolean): boolean => items.filter(test).length > items.length / 2

/** Such text needs the width of the value column. */
export const isProse = ({ text }: RowField): boolean => text.length > columnCharsMax && text.includes(' ')

const ranks = { operation: 0, level: 0, message: 0.5, summary: 1, varying: 2, filler: 2 }

/** What holds for the values of the whole sample. */
interface SampleShape {
  readonly isFlat: boolean
  readonly isLog: boolean
  readonly allowsFillers: boolean
}

function rankCandidate(all: readonly RowField[], distinctCount: number, shape: SampleShape): number | undefined {
  const [{ role, level, path, steps, headline }] = all as [RowField]
  if (role === 'operation') return ranks.operation
  const isInList =
    all.some(it => isAttribute(it) || it.kind === 'list') || steps.some(step => typeof step === 'number' && step > 0)
  if (role === 'metadata' || isInList || (isHeaderPath(path) && role !== 'summary')) return undefined
  if (shape.isLog && headline === 'level') return ranks.level
  // The message of a nested log record leads the value column, so any further column would come before it.
  if (shape.isLog && !shape.isFlat) return undefined
  if (shape.isLog && headline === 'message') return ranks.message
  if (isMostly(all, isProse) && !shape.isFlat) return undefined
  const usualKindRank = all.map(it => rankKind(it.kind)).sort((a, b) => a - b)[Math.floor(all.length / 2)] ?? 0
  if (distinctCount > 1 && usualKindRank === rankKind('text')) return role === 'summary' ? ranks.summary : ranks.varying
  // The rest fills free columns only at the top of a payload, where it is not likely to be boilerplate.
  return role !== 'summary' && level === 0 && shape.allowsFillers ? ranks.filler + usualKindRank : undefined
}

function listCandidates(sample: readonly RecordRow[], origin: RowOrigin): Candidate[] {
  const rowCount = sample.filter(row => readRowFields(row).value !== null).length || sample.length
  // An outline starts with its changes, so rows without any have the fields in their own order.
  const rows = sample.toReversed().sort((a, b) => Number(hasChanges(a)) - Number(hasChanges(b)))
  const byPath = groupedBy(
    rows.flatMap(row => [...readRowFields(row).byPath.values()]),
    field => field.path,
  )
  const shape = {
    isFlat: sample.every(row => readRowFields(row).value?.every(it => it.steps.length === 1) !== false),
    isLog: isMostly(sample, row => readRowFields(row).value?.some(it => isLogPart(it.headline)) === true),
    // In Live, a field that has been constant so far would take the column of one that turns out to vary.
    allowsFillers:
      origin === 'stored' && (rowCount === 1 || sample.filter(row => readRowFields(row).hasKnownPayload).length > rowCount / 2),
  }
  const candidates = [...byPath.values()].flatMap(fields => {
    const all = fields.filter(it => it.kind !== 'empty' || it.text === '')
    const [field] = all
    if (field === undefined || all.length <= rowCount / 2) return []
    const distinctCount = new Set(fields.map(it => it.text)).size
    return [{ field, all, distinctCount, rank: rankCandidate(all, distinctCount, shape) }]
  })
  const toLevel = ({ all }: Candidate) => Math.max(...all.map(weighLevel))
  return candidates.filter(it => it.rank !== undefined).sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0) || toLevel(a) - toLevel(b))
}

/** Adds fields to those that were picked before, which keep their positions, and fits all of them to the sample. */
export function chooseAutomaticFields(
  sample: readonly RecordRow[],
  earlier: readonly AutomaticField[],
  origin: RowOrigin,
): AutomaticField[] {
  const picked = [...earlier]
  // The operation is narrow, and comes on top.
  const countColumns = () => picked.filter(it => it.redundancy === null && !isOperation(it.path, sample)).length
  for (const { field, distinctCount } of listCandidates(sample, origin)) {
    if (picked.some(it => it.path === field.path)) continue
    // Constants and flags are often equal by coincidence.
    const isFlag = field.kind === 'number' || field.text === 'true' || field.text === 'false'
    const repeatable = distinctCount > (isFlag ? 2 : 1) ? picked : []
    const redundancy = findRedundancy(field.path, sample, repeatable)
    // The user can switch a redundant top-level field on.
    const hasRoom = redundancy === null ? countColumns() < fieldsMax : field.steps.length === 1 && picked.length < fieldsMax * 2
    if (hasRoom) picked.push({ ...createAutomaticField(field.path, field.label), redundancy })
  }
  return picked.map(field => fitToValues(field, sample))
}

const isOperation = (path: string, sample: readonly RecordRow[]): boolean =>
  sample.some(row => readRowFields(row).byPath.get(path)?.role === 'operation')

export const createAutomaticField = (path: string, title: string): AutomaticField => ({
  id: toAutomaticColumnId(path),
  path,
  title,
  // Titles have a proportional font, whose capitals are wide.
  widthPx: computeColumnWidth(title.length + title.replaceAll(/[^A-Z]/g, '').length / 4),
  isNumeric: true,
  sharedPrefix: '',
  redundancy: null,
})

/** Widens a field's column to fit the sampled values, and notes whether they are all numbers. */
export function fitToValues(field: AutomaticField, sample: readonly RecordRow[]): AutomaticField {
  const values = sample.flatMap(row => readRowFields(row).byPath.get(field.path) ?? []).filter(it => it.kind !== 'empty')
  const texts = values.map(it => (it.role === 'operation' ? (it.note ?? '') : it.text))
  const sharedPrefix = findSharedPrefix(texts)
  const chars = Math.max(0, ...texts.map(text => text.length - Math.max(0, sharedPrefix.length - 1)))
  const isNumeric =
    field.isNumeric && values.every(({ kind, text }) => kind === 'number' || (kind !== 'text' && /^[\d.]+$/.test(text)))
  return { ...field, widthPx: Math.max(field.widthPx, computeColumnWidth(chars)), isNumeric, sharedPrefix }
}

/** Types and paths differ at their ends. Returns only as much of what they share as must go for them to fit. */
function findSharedPrefix(texts: readonly string[]): string {
  const [first = ''] = texts
  const excessChars = Math.max(0, ...texts.map(text => text.length)) - columnCharsMax
  if (new Set(texts).size < 2 || excessChars <= 0) return ''
  const prefixes = [...first.matchAll(/[./:](?=.)/g)]
    .map(({ index }) => first.slice(0, index + 1))
    .filter(prefix => /^\D./.test(prefix) && texts.every(text => text.startsWith(prefix)))
  return prefixes.find(prefix => prefix.length > excessChars) ?? prefixes.at(-1) ?? ''
}

/** Clears a field's redundancy as soon as one of the added rows contradicts it. */
export function reviseField(field: AutomaticField, addedRows: readonly RecordRow[]): AutomaticField {
  const { path, redundancy } = field
  if (redundancy === null) return field
  return isRedundantIn(addedRows, path, redundancy) ? field : { ...field, redundancy: null }
}

function findRedundancy(path: string, rows: readonly RecordRow[], others: readonly AutomaticField[]): Redundancy | null {
  const candidates: Redundancy[] = [
    { kind: 'empty' },
    { kind: 'key' },
    { kind: 'time' },
    ...others.map(other => ({ kind: 'field' as const, name: other.title, path: other.path })),
  ]
  return candidates.find(candidate => isRedundantIn(rows, path, candidate)) ?? null
}

/** Reads a top-level field without outlining the value, because every row of a busy Live is checked. */
function createTextReader(path: string): (row: RecordRow) => string | undefined {
  const [name, ...nested] = isHeaderPath(path) ? [] : parsePath(path)
  return row => {
    const token = typeof name === 'string' && nested.length === 0 ? readMembers(row)?.get(name) : undefined
    return token === undefined ? readRowFields(row).byPath.get(path)?.text : formatJsonCell(token)
  }
}

function isRedundantIn(rows: readonly RecordRow[], path: string, redundancy: Redundancy): boolean {
  const read = createTextReader(path)
  const readOther = redundancy.kind === 'field' ? createTextReader(redundancy.path) : undefined
  return rows.every(row => {
    const text = read(row)
    // A row without the field is no evidence against the redundancy.
    if (text === undefined || text === 'null') return true
    switch (redundancy.kind) {
      case 'empty':
        return text === ''
      case 'key':
        return repeatsKey(row, text)
      case 'field':
        return text === readOther?.(row)
      case 'time': {
        const time = parseTime(text, { timeZone: 'UTC', nowMs: null })
        return 'timestampMs' in time && Math.abs(time.timestampMs - row.timestampMs) <= sameTimeWithinMs
      }
    }
  })
}

/** The width of a column whose longest text has this many characters. */
export const computeColumnWidth = (characters: number, maxPx = maxWidthPx): number =>
  Math.round(Math.min(maxPx, Math.max(minWidthPx, characters * characterPx + paddingPx)))

/** Returns as many of the fields, from the first one on, as fit into the available width. */
export function takeFittingFields(fields: readonly AutomaticField[], availablePx: number): readonly AutomaticField[] {
  const fitting: AutomaticField[] = []
  let remainingPx = availablePx
  for (const field of fields) {
    remainingPx -= field.widthPx
    if (remainingPx >= 0) fitting.push(field)
  }
  return fitting
}
