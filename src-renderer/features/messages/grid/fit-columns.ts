import { formatColumnTitle } from '../../../../src-main/shared/fields/column-path.ts'
import { formatPath } from '../../../../src-main/shared/fields/field-path.ts'
import { formatField } from '../../../../src-main/shared/fields/record-field.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { ColumnLayout } from '../../../widgets/table/column.ts'
import { texts } from '../texts.ts'
import type { ColumnProfile } from './column-profile.ts'
import { type ColumnWidths, defaultWidths, shortTimePx } from './columns.tsx'
import { type FirstField, fittingFields, type Redundancy, widthFor } from './first-fields.ts'
import type { RowFormats } from './row-formats.ts'
import { isNumericField } from './shown-rows.ts'

/**
 * Decides which columns of the message table are shown, and how wide they are. Besides the built-in columns, there are:
 * - stored columns (id `field PATH`), which the user has added;
 * - temporary columns (id `query PATH`), for the fields in the submitted query;
 * - first-field columns (id `first NAME`), for the first fields of the JSON value, as long as the user has stored no columns.
 * A column is redundant, and hidden by default, if it is empty or repeats another one. Example: for key `o-7` and value
 * `{"id":"o-7","total":12}`, `id` is redundant, and `total` gets a first-field column.
 */

interface TableContent {
  /** A summary of the loaded rows: their first fields, the widths that they need, and whether any has a key or headers. */
  readonly profile: ColumnProfile
  readonly formats: RowFormats
  /** The stored columns, followed by the temporary ones. */
  readonly fields: readonly string[]
  readonly storedCount: number
  /** The ids of the columns that the query names, and of the one that is sorted. */
  readonly named: readonly string[]
}

interface TableSpace {
  /** The columns that the user has resized (`widths`), hidden, or switched on (`chosen`). */
  readonly layout: ColumnLayout
  /** The width of the table. */
  readonly roomPx: number
  readonly isShortTime: boolean
}

/** Up to this many first fields take precedence over the headers column. */
const fieldsBeforeHeaders = 3
/** Further first fields must leave this share of the width to the value. */
const valueShare = 0.3
/** The size gets a column only if the value would otherwise be at least this wide. */
const valueBeforeSizePx = 560

/** The width of a query term that needs no column. */
const noColumnPx = 0

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0)

const toColumnId = ({ name }: FirstField): string => `first ${name}`

interface FittedColumns {
  readonly showsSize: boolean
  readonly widths: ColumnWidths
  readonly fieldWidths: number[]
  /** By column id. */
  readonly redundant: Readonly<Record<string, Redundancy>>
  /** The ids of query terms that turned out to be plain text, and so need no column. */
  readonly plainTextIds: string[]
  /** The first fields that fit, and the redundant ones, which the user can still switch on. */
  readonly firstFields: FirstField[]
  /** The paths of those first fields that were given a column automatically, because they fit. */
  readonly automaticFields: string[]
  readonly redundantFields: string[]
  /** The fields that have a visible column. */
  readonly inColumns: string[]
  readonly numericFields: string[]
}

/** Decides which columns are redundant, fits the widths to the rows, and adds as many first fields as still leave room for the value. */
export function fitColumns(content: TableContent, space: TableSpace): FittedColumns {
  const { profile, fields, storedCount } = content
  const { hidden: hiddenIds, widths: resizedWidths } = space.layout
  const titles = fields.map(formatColumnTitle)
  const hasOwnColumn = ({ name }: FirstField) => titles.includes(formatField({ root: 'value', steps: [name] }))
  const candidates = profile.fields.filter(field => !hasOwnColumn(field))
  const redundant = findRedundantColumns(content, candidates, space.layout)
  const isRedundant = (field: FirstField) => redundant[toColumnId(field)] !== undefined

  // Measure the built-in, stored and temporary columns.
  const widths = measureBuiltInColumns(content)
  const fieldWidths = titles.map((title, index) =>
    measureField(profile.rows, { title, index, isFromQuery: index >= storedCount }),
  )
  const isShown = (id: string) => !hiddenIds.includes(id) && !(id in redundant)
  const getShownWidth = (id: string, defaultPx: number) => (isShown(id) ? (resizedWidths[id] ?? defaultPx) : 0)
  const builtInWidths = { ...widths, time: space.isShortTime ? shortTimePx : widths.time }
  const builtInPx = sum(Object.entries(builtInWidths).map(([id, px]) => getShownWidth(id, px)))
  const fieldIds = fields.map((path, index) => (index < storedCount ? `field ${path}` : `query ${path}`))
  const fieldsPx = sum(fieldIds.map((id, index) => (isShown(id) ? (fieldWidths[index] ?? 0) : 0)))
  const remainingPx = space.roomPx - builtInPx - fieldsPx

  // Fill the remaining width with first-field columns. The value column gets what they leave.
  const isSavedView = space.layout.isComplete === true
  const allowsFirstFields = storedCount === 0 && !isSavedView
  const eligibleFields = allowsFirstFields ? candidates.filter(field => !isRedundant(field)) : []
  const mustKeepColumn = (id: string) => space.layout.chosen?.includes(id) === true || content.named.includes(id)
  const pickedFields = pickFields(eligibleFields, space, {
    remainingPx,
    reclaimableHeadersPx: mustKeepColumn('headers') ? 0 : getShownWidth('headers', widths.headers),
    hasOtherFields: fieldsPx > 0,
  })
  const pickedPx = sum(pickedFields.map(field => getShownWidth(toColumnId(field), field.widthPx)))
  const valuePx = widths.value + remainingPx - pickedPx
  return {
    showsSize: mustKeepColumn('size') || valuePx >= valueBeforeSizePx,
    widths,
    fieldWidths,
    redundant,
    plainTextIds: fields.filter((_, index) => fieldWidths[index] === noColumnPx).map(path => `query ${path}`),
    firstFields: candidates.filter(field => pickedFields.includes(field) || isRedundant(field)),
    automaticFields: pickedFields.map(({ name }) => formatPath([name])),
    redundantFields: candidates.filter(isRedundant).map(({ name }) => name),
    inColumns: [
      ...pickedFields.filter(field => !hiddenIds.includes(toColumnId(field))).map(({ name }) => name),
      ...fields.filter(path => !hiddenIds.includes(`field ${path}`)),
    ],
    numericFields: fields.filter((_, index) => isNumericField(profile.rows, index)),
  }
}

function measureBuiltInColumns({ profile, formats }: TableContent): ColumnWidths {
  const keyTitle = `${texts.grid.key} ${formats.key?.title ?? ''}`
  const lengthWithoutSeparator = keyTitle.length - ' '.length
  const keyPx = Math.max(profile.keyPx, widthFor(lengthWithoutSeparator))
  return { ...defaultWidths, offset: profile.offsetPx, key: keyPx }
}

/** Returns the columns that add nothing, except those that the user switched on or the query names. */
function findRedundantColumns(
  { profile, storedCount, named: namedIds }: TableContent,
  candidates: readonly FirstField[],
  { chosen: chosenIds = [], hidden: hiddenIds }: ColumnLayout,
): Readonly<Record<string, Redundancy>> {
  const redundant: Record<string, Redundancy> = {}
  const isSwitchedOn = (id: string) => chosenIds.includes(id) && !hiddenIds.includes(id)
  const isExempt = (id: string) => isSwitchedOn(id) || namedIds.includes(id)
  if (!profile.hasKeys && profile.rows.length > 0 && !isExempt('key')) redundant.key = { kind: 'empty' }
  if (!profile.hasHeaders && !isExempt('headers')) redundant.headers = { kind: 'empty' }
  for (const field of candidates) {
    const id = toColumnId(field)
    // Once there are stored columns, having switched on a first-field column no longer counts.
    const isFieldExempt = storedCount === 0 ? isExempt(id) : namedIds.includes(id)
    if (field.redundancy !== null && !isFieldExempt) redundant[id] = field.redundancy
  }
  return redundant
}

interface FieldColumn {
  readonly title: string
  /** The position of the column's text in each row's `fields`. */
  readonly index: number
  readonly isFromQuery: boolean
}

/**
 * Returns the width of a field's column. A query term such as `urn:order:7` looks like a condition on the field `urn`. If no row
 * has that field but some row contains the text `urn:`, the term is plain text and gets no column.
 */
function measureField(rows: readonly RecordRow[], { title, index, isFromQuery }: FieldColumn): number {
  const longestTextLength = rows.reduce((max, row) => Math.max(max, row.fields[index]?.length ?? 0), 0)
  const term = `${title.toLowerCase()}:`
  const containsTerm = ({ key, value, headers }: RecordRow) =>
    [key, value, ...headers.map(header => header.value)].some(part => part?.text.toLowerCase().includes(term) === true)
  const isPlainText = isFromQuery && longestTextLength === 0 && rows.some(containsTerm)
  return isPlainText ? noColumnPx : widthFor(Math.max(title.length, longestTextLength))
}

interface FieldSpace {
  /** The width that the other columns leave, with the value column at its minimum. */
  readonly remainingPx: number
  /** The width that is gained if the headers column is dropped. */
  readonly reclaimableHeadersPx: number
  /** Whether any stored or temporary column is visible. */
  readonly hasOtherFields: boolean
}

/** Returns the mandatory fields, which the user or the query has asked for, and as many optional ones as fit. */
function pickFields(fields: readonly FirstField[], { layout, roomPx }: TableSpace, fieldSpace: FieldSpace): FirstField[] {
  // A redundant field only gets here if the user or the query has asked for it.
  const mandatoryFields = fields.filter(field => field.redundancy !== null || layout.chosen?.includes(toColumnId(field)) === true)
  const optionalFields = fields.filter(field => !mandatoryFields.includes(field))
  const visibleMandatoryFields = mandatoryFields.filter(field => !layout.hidden.includes(toColumnId(field)))
  const mandatoryPx = sum(visibleMandatoryFields.map(field => field.widthPx))
  const availablePx = fieldSpace.remainingPx - mandatoryPx
  // Take the larger of two counts: the fields that fit while the value keeps its share of the width, and the few that fit if the value
  // gets only its minimum and the headers column is dropped.
  const valueReservePx = Math.max(0, roomPx * valueShare - defaultWidths.value)
  const countThatSparesValue = fittingFields(optionalFields, availablePx - valueReservePx).length
  const countThatReplacesHeaders = Math.min(
    fieldsBeforeHeaders,
    fittingFields(optionalFields, availablePx + fieldSpace.reclaimableHeadersPx).length,
  )
  // Show at least one field. Otherwise, all that is visible of a value would be the first few characters of its JSON.
  const minCount = fieldSpace.hasOtherFields || mandatoryPx > 0 ? 0 : 1
  const pickedOptionalFields = optionalFields.slice(0, Math.max(countThatSparesValue, countThatReplacesHeaders, minCount))
  return fields.filter(field => mandatoryFields.includes(field) || pickedOptionalFields.includes(field))
}
