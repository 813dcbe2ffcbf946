import { isJson, minifyJson, parseString, splitChildren } from '../../../../src-main/shared/json/json-scanner.ts'
import { parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'

/**
 * Picks the fields of a JSON value that get columns automatically, until the user chooses some. These "first fields" are the
 * first top-level strings, numbers and booleans that most rows have. A field is redundant if its column would add nothing.
 * Example: for records like key `o-7`, value `{"id":"o-7","total":12,"items":[]}`, the first fields are `id`, which is redundant
 * because it repeats the key, and the numeric field `total`.
 */

/** Why a column would add nothing: it is empty, or it repeats the key, the time or another field. */
export type Redundancy = { readonly kind: 'empty' | 'key' | 'time' } | { readonly kind: 'field'; readonly name: string }

/** A value's field that gets a column automatically. */
export interface FirstField {
  readonly name: string
  readonly widthPx: number
  readonly isNumeric: boolean
  /** Null if the field is informative. */
  readonly redundancy: Redundancy | null
}

const fieldsMax = 4
const sampleRows = 40
/** A time field this close to the record's timestamp counts as repeating it. Applications set it just before producing. */
const sameTimeWithinMs = 1_000
/** A field needs this many distinct values to count as repeating another field. Flags are often equal by coincidence. */
const distinctValuesMin = 3
const characterPx = 7.25
const paddingPx = 22
const minWidthPx = 64
/** Enough for an ISO date with microseconds. */
export const maxWidthPx = 220

/**
 * Picks the value's first scalar fields that most rows have. Fields that were picked before stay as long as any row has them. A field that
 * repeats the key does not count towards the limit.
 */
export function firstFields(rows: readonly RecordRow[], previousFields: readonly FirstField[] = []): FirstField[] {
  const sample = rows.slice(-sampleRows).flatMap(row => readFields(row) ?? [])
  const isInAnyRow = (name: string) => rows.findLast(row => readFields(row)?.has(name) === true) !== undefined
  const pickedFields = previousFields.filter(({ name }) => isInAnyRow(name))
  const namesInLastRow = sample.at(-1)?.keys() ?? []
  for (const name of namesInLastRow) {
    const countTowardsLimit = pickedFields.filter(field => field.redundancy?.kind !== 'key').length
    if (countTowardsLimit >= fieldsMax) break
    const isInMostRows = sample.filter(fields => fields.has(name)).length > sample.length / 2
    if (!isInMostRows || pickedFields.some(field => field.name === name)) continue
    const redundancy = findRedundancy(name, rows, pickedFields)
    // The width and `isNumeric` are starting values, which `fitToValues` corrects below.
    pickedFields.push({ name, widthPx: widthFor(name.length), isNumeric: true, redundancy })
  }
  return pickedFields.map(field => fitToValues(field, sample))
}

/** Widens a field's column to fit the sampled values, and notes whether they are all numbers. */
function fitToValues(field: FirstField, sample: readonly Fields[]): FirstField {
  const values = sample.flatMap(fields => fields.get(field.name) ?? [])
  const widthPx = Math.max(field.widthPx, ...values.map(value => widthFor(value.text.length)))
  return { ...field, widthPx, isNumeric: field.isNumeric && values.every(value => value.isNumber) }
}

/** Clears a field's redundancy as soon as one of the added rows contradicts it. */
export function reviseField(field: FirstField, addedRows: readonly RecordRow[]): FirstField {
  const { name, redundancy } = field
  if (redundancy === null) return field
  const isStillRedundant = addedRows.every(row => isRedundantIn(row, name, redundancy))
  return isStillRedundant ? field : { ...field, redundancy: null }
}

function findRedundancy(name: string, rows: readonly RecordRow[], earlierFields: readonly FirstField[]): Redundancy | null {
  const distinctValues = new Set(rows.slice(-sampleRows).flatMap(row => readFields(row)?.get(name)?.text ?? []))
  const possibleOriginals = distinctValues.size < distinctValuesMin ? [] : earlierFields
  const candidates: Redundancy[] = [
    { kind: 'empty' },
    { kind: 'key' },
    { kind: 'time' },
    ...possibleOriginals.map(field => ({ kind: 'field' as const, name: field.name })),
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

/** Returns the fields, in order, until their columns exceed this width. */
export function fittingFields(fields: readonly FirstField[], roomPx: number): readonly FirstField[] {
  const fitting: FirstField[] = []
  let remainingPx = roomPx
  for (const field of fields) {
    remainingPx -= field.widthPx
    if (remainingPx >= 0) fitting.push(field)
  }
  return fitting
}

/** Returns a field's text as written, or an ellipsis if the field may lie beyond the end of the truncated preview. */
export function firstFieldText(row: RecordRow, name: string): string | null {
  const fields = readFields(row)
  if (fields === null) return null
  const text = fields.get(name)?.text ?? fields.nonScalars.get(name)
  if (text !== undefined) return text
  return row.value?.truncated === true ? '…' : null
}

export const hasJsonObject = (row: RecordRow): boolean => readFields(row) !== null

/** The top-level scalar fields of a JSON value, by name. */
interface Fields extends ReadonlyMap<string, { readonly text: string; readonly isNumber: boolean }> {
  /** The nulls, objects and arrays, as JSON. They never become first fields, but an existing column shows them. */
  readonly nonScalars: ReadonlyMap<string, string>
}

/**
 * Caches the parsed fields, which take as much memory as their rows. The live view keeps rows long after it has shown them, so
 * the whole cache is discarded regularly.
 */
let fieldsCache = new WeakMap<RecordRow, Fields | null>()
let cacheExpiresAtMs = 0
const cacheLifetimeMs = 30_000

function readFields(row: RecordRow): Fields | null {
  const cachedFields = fieldsCache.get(row)
  if (cachedFields !== undefined) return cachedFields
  const { value } = row
  const hasSyntaxError = value?.poison?.charIndex !== undefined
  const isReadable = value !== null && row.damage === undefined && !hasSyntaxError
  const fields = isReadable ? parseScalarFields(value.text, value.truncated) : null
  if (performance.now() > cacheExpiresAtMs) {
    fieldsCache = new WeakMap()
    cacheExpiresAtMs = performance.now() + cacheLifetimeMs
  }
  fieldsCache.set(row, fields)
  return fields
}

/** Returns the top-level strings, numbers and booleans of a JSON object; null for other text. Numbers stay text, to avoid rounding. */
function parseScalarFields(text: string, isTruncated: boolean): Fields | null {
  const startsLikeObject = /^\s*\{/.test(text)
  if (!startsLikeObject) return null
  // A truncated preview is incomplete JSON, but its first fields can still be read.
  if (!isTruncated && !isJson(text)) return null
  const fields = new Map<string, { text: string; isNumber: boolean }>()
  const nonScalars = new Map<string, string>()
  for (const [name, value] of splitChildren(text)) {
    const isNumberOrBoolean = /^(?:-?\d|true$|false$)/.test(value)
    const scalarText = isNumberOrBoolean ? value : parseString(value)
    if (scalarText !== undefined) fields.set(name, { text: scalarText, isNumber: /^[-\d]/.test(value) })
    else if (isJson(value)) nonScalars.set(name, minifyJson(value))
  }
  return Object.assign(fields, { nonScalars })
}
