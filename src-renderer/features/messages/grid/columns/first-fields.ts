import { parseTime } from '../../../../../src-main/shared/time/parse-time.ts'
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import { readTopLevelFields, type TopLevelFields } from './top-level-fields.ts'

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

/** Picks the first fields that most rows have. Fields that were picked before stay as long as any row has them. */
export function chooseFirstFields(rows: readonly RecordRow[], previousFields: readonly FirstField[] = []): FirstField[] {
  const sample = rows.slice(-sampleRows).flatMap(row => readTopLevelFields(row) ?? [])
  const isInAnyRow = (name: string) => rows.findLast(row => readScalar(row, name) !== undefined) !== undefined
  const isInMostRows = (name: string) => sample.filter(({ scalars }) => scalars.has(name)).length > sample.length / 2
  const pickedFields = previousFields.filter(({ name }) => isInAnyRow(name))
  const namesInLastRow = sample.at(-1)?.scalars.keys() ?? []
  for (const name of namesInLastRow) {
    if (hasEnoughFields(pickedFields)) break
    if (!isInMostRows(name) || pickedFields.some(field => field.name === name)) continue
    const redundancy = findRedundancy(name, rows, pickedFields)
    // The width and `isNumeric` are starting values, which `fitToValues` corrects below.
    pickedFields.push({ name, widthPx: computeColumnWidth(name.length), isNumeric: true, redundancy })
  }
  return pickedFields.map(field => fitToValues(field, sample))
}

const readScalar = (row: RecordRow, name: string): string | undefined => readTopLevelFields(row)?.scalars.get(name)?.text

/** A field that repeats the key does not count towards the limit. */
const hasEnoughFields = (fields: readonly FirstField[]): boolean =>
  fields.filter(field => field.redundancy?.kind !== 'key').length >= fieldsMax

/** Widens a field's column to fit the sampled values, and notes whether they are all numbers. */
function fitToValues(field: FirstField, sample: readonly TopLevelFields[]): FirstField {
  const values = sample.flatMap(({ scalars }) => scalars.get(field.name) ?? [])
  const widthPx = Math.max(field.widthPx, ...values.map(value => computeColumnWidth(value.text.length)))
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
  const distinctValues = new Set(rows.slice(-sampleRows).flatMap(row => readScalar(row, name) ?? []))
  const fieldsItMayRepeat = distinctValues.size < distinctValuesMin ? [] : earlierFields
  const candidates: Redundancy[] = [
    { kind: 'empty' },
    { kind: 'key' },
    { kind: 'time' },
    ...fieldsItMayRepeat.map(field => ({ kind: 'field' as const, name: field.name })),
  ]
  return candidates.find(candidate => rows.every(row => isRedundantIn(row, name, candidate))) ?? null
}

function isRedundantIn(row: RecordRow, name: string, redundancy: Redundancy): boolean {
  const text = readScalar(row, name)
  // A row without the field is no evidence against the redundancy.
  if (text === undefined) return true
  switch (redundancy.kind) {
    case 'empty':
      return text === ''
    case 'key':
      return text === row.key?.text
    case 'field':
      return text === readScalar(row, redundancy.name)
    case 'time': {
      const time = parseTime(text, { timeZone: 'UTC', nowMs: null })
      return 'timestampMs' in time && Math.abs(time.timestampMs - row.timestampMs) <= sameTimeWithinMs
    }
  }
}

/** The width of a column whose longest text has this many characters. */
export const computeColumnWidth = (characters: number, maxPx = maxWidthPx): number =>
  Math.round(Math.min(maxPx, Math.max(minWidthPx, characters * characterPx + paddingPx)))

/** Returns as many of the fields, from the first one on, as fit into the available width. */
export function takeFittingFields(fields: readonly FirstField[], availablePx: number): readonly FirstField[] {
  const fitting: FirstField[] = []
  let remainingPx = availablePx
  for (const field of fields) {
    remainingPx -= field.widthPx
    if (remainingPx >= 0) fitting.push(field)
  }
  return fitting
}

/** Shown in a cell whose field may lie beyond the end of the row's truncated preview. */
export const unknownCellText = '…'

/** Returns the text of a field's cell, or null if the row does not have the field. */
export function firstFieldText(row: RecordRow, name: string): string | null {
  const fields = readTopLevelFields(row)
  if (fields === null) return null
  const text = fields.scalars.get(name)?.text ?? fields.nonScalars.get(name)
  if (text !== undefined) return text
  return row.value?.truncated === true ? unknownCellText : null
}
