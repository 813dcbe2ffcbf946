import { isJson, minifyJson, parseString, splitChildren } from '../../../../src-main/shared/json/json-scanner.ts'
import { parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'

/** Picks the fields of a JSON value that get columns automatically, until the user chooses some. */

/** Why a column would add nothing: it is empty, or it repeats the key, the time or another field. */
export type Redundancy = { readonly kind: 'empty' | 'key' | 'time' } | { readonly kind: 'field'; readonly name: string }

/** A payload field that gets a column automatically. */
export interface FirstField {
  readonly name: string
  readonly widthPx: number
  readonly isNumeric: boolean
  /** Null if the field is informative. */
  readonly redundancy: Redundancy | null
}

const fieldsMax = 4
const sampleRows = 40
/** An application takes its own timestamp shortly before the producer takes the record's. */
const sameTimeWithinMs = 1_000
/** Fields with fewer values, such as flags, are often equal by coincidence. */
const distinctValuesMin = 3
const characterPx = 7.25
const paddingPx = 22
const minWidthPx = 64
/** Enough for an ISO date with microseconds. */
export const maxWidthPx = 220

/**
 * Picks the payload's first scalar fields that most rows have. Fields that were picked before stay as long as any row has them. A field that
 * repeats the key does not count towards the limit.
 */
export function firstFields(rows: readonly RecordRow[], before: readonly FirstField[] = []): FirstField[] {
  const sample = rows.slice(-sampleRows).flatMap(row => readFields(row) ?? [])
  const isInAnyRow = (name: string) => rows.findLast(row => readFields(row)?.has(name) === true) !== undefined
  const picked = before.filter(({ name }) => isInAnyRow(name))
  for (const name of sample.at(-1)?.keys() ?? []) {
    if (picked.filter(field => field.redundancy?.kind !== 'key').length >= fieldsMax) break
    const isCommon = sample.filter(fields => fields.has(name)).length * 2 > sample.length
    if (!isCommon || picked.some(field => field.name === name)) continue
    const redundancy = findRedundancy(name, rows, picked)
    picked.push({ name, widthPx: widthFor(name.length), isNumeric: true, redundancy })
  }
  return picked.map(field => fitToValues(field, sample))
}

/** Widens a field's column to fit the sampled values, and notes whether they are all numbers. */
function fitToValues(field: FirstField, sample: readonly Fields[]): FirstField {
  const values = sample.flatMap(fields => fields.get(field.name) ?? [])
  const widthPx = Math.max(field.widthPx, ...values.map(value => widthFor(value.text.length)))
  return { ...field, widthPx, isNumeric: field.isNumeric && values.every(value => value.isNumber) }
}

/** A single row that differs makes a redundant field informative. */
export function reviseField(field: FirstField, added: readonly RecordRow[]): FirstField {
  const { name, redundancy } = field
  if (redundancy === null) return field
  const isStillRedundant = added.every(row => isRedundantIn(row, name, redundancy))
  return isStillRedundant ? field : { ...field, redundancy: null }
}

function findRedundancy(name: string, rows: readonly RecordRow[], earlier: readonly FirstField[]): Redundancy | null {
  const distinct = new Set(rows.slice(-sampleRows).flatMap(row => readFields(row)?.get(name)?.text ?? []))
  const originals = distinct.size < distinctValuesMin ? [] : earlier
  const candidates: Redundancy[] = [
    { kind: 'empty' },
    { kind: 'key' },
    { kind: 'time' },
    ...originals.map(field => ({ kind: 'field' as const, name: field.name })),
  ]
  return candidates.find(candidate => rows.every(row => isRedundantIn(row, name, candidate))) ?? null
}

function isRedundantIn(row: RecordRow, name: string, redundancy: Redundancy): boolean {
  const text = readFields(row)?.get(name)?.text
  if (text === undefined) return true
  switch (redundancy.kind) {
    case 'empty':
      return text === ''
    case 'key':
      return text === row.key?.text
    case 'field':
      return text === readFields(row)?.get(redundancy.name)?.text
    case 'time': {
      const time = parseTime(text, { timeZone: 'UTC', nowMs: null })
      return 'timestampMs' in time && Math.abs(time.timestampMs - row.timestampMs) <= sameTimeWithinMs
    }
  }
}

/** The width of a column whose longest text has this many characters. */
export const widthFor = (characters: number, maxPx = maxWidthPx): number =>
  Math.round(Math.min(maxPx, Math.max(minWidthPx, characters * characterPx + paddingPx)))

/** The first fields that fit into this width together. */
export function fittingFields(fields: readonly FirstField[], roomPx: number): readonly FirstField[] {
  const fitting: FirstField[] = []
  let leftPx = roomPx
  for (const field of fields) {
    leftPx -= field.widthPx
    if (leftPx >= 0) fitting.push(field)
  }
  return fitting
}

/** Returns a field's text as written, or an ellipsis if the field may lie beyond the end of the truncated preview. */
export function firstFieldText(row: RecordRow, name: string): string | null {
  const fields = readFields(row)
  if (fields === null) return null
  const text = fields.get(name)?.text ?? fields.others.get(name)
  if (text !== undefined) return text
  return row.value?.truncated === true ? '…' : null
}

export const hasJsonObject = (row: RecordRow): boolean => readFields(row) !== null

interface Fields extends ReadonlyMap<string, { readonly text: string; readonly isNumber: boolean }> {
  /** The nulls, objects and arrays, as JSON. They never get an automatic column, but an existing column shows them. */
  readonly others: ReadonlyMap<string, string>
}

/** Caches the parsed fields. They are as large as their rows, which the live view keeps long after showing them, so the cache expires. */
let parsed = new WeakMap<RecordRow, Fields | null>()
let expiresAtMs = 0
const cacheLifetimeMs = 30_000

function readFields(row: RecordRow): Fields | null {
  const known = parsed.get(row)
  if (known !== undefined) return known
  const { value } = row
  const isReadable = value !== null && row.damage === undefined && value.poison?.charIndex === undefined
  const fields = isReadable ? parseScalarFields(value.text, value.truncated) : null
  if (performance.now() > expiresAtMs) {
    parsed = new WeakMap()
    expiresAtMs = performance.now() + cacheLifetimeMs
  }
  parsed.set(row, fields)
  return fields
}

/** Returns the top-level strings, numbers and booleans of a JSON object; null for other text. Numbers stay text, to avoid rounding. */
function parseScalarFields(text: string, isCut: boolean): Fields | null {
  const startsLikeObject = /^\s*\{/.test(text)
  if (!startsLikeObject) return null
  // A truncated preview is incomplete JSON, but its first fields can still be read.
  if (!isCut && !isJson(text)) return null
  const fields = new Map<string, { text: string; isNumber: boolean }>()
  const others = new Map<string, string>()
  for (const [name, value] of splitChildren(text)) {
    const isNumberOrBoolean = /^(?:-?\d|true$|false$)/.test(value)
    const shown = isNumberOrBoolean ? value : parseString(value)
    if (shown !== undefined) fields.set(name, { text: shown, isNumber: /^[-\d]/.test(value) })
    else if (isJson(value)) others.set(name, minifyJson(value))
  }
  return Object.assign(fields, { others })
}
