import { formatColumnTitle } from '../../../../src-main/shared/fields/column-path.ts'
import { formatPath } from '../../../../src-main/shared/fields/field-path.ts'
import { formatField } from '../../../../src-main/shared/fields/record-field.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { ColumnLayout } from '../../../widgets/table/column.ts'
import { texts } from '../texts.ts'
import type { ColumnProfile } from './column-profile.ts'
import { type ColumnWidths, defaultWidths, shortTimePx } from './columns.tsx'
import { type FirstField, takeFittingFields, type Redundancy, computeColumnWidth } from './first-fields.ts'
import type { RowFormats } from './row-formats.ts'
import { isNumericField } from './shown-rows.ts'

/**
 * Decides which columns of the message table are shown, and how wide they are. The built-in columns are time, partition, offset, key,
 * value, headers and size. Single fields of a record can have columns too, of three kinds:
 * - stored columns (id `field PATH`), which the user has added;
 * - temporary columns (id `query PATH`), for the fields in the submitted query;
 * - first-field columns (id `first NAME`), which are added automatically for the first few fields of the JSON value, as long as the user
 *   has stored no columns.
 * A column is redundant, and hidden by default, if it is empty or repeats another one. Example: for key `o-7` and value
 * `{"id":"o-7","total":12}`, `id` is redundant, and `total` gets a first-field column.
 * The value column takes whatever width the others leave. `widths.value` is only its minimum.
 */

interface TableContent {
  /** A summary of the loaded rows: their first fields, the widths that they need, and whether any has a key or headers. */
  readonly profile: ColumnProfile
  readonly formats: RowFormats
  /** The paths of the stored columns, followed by those of the temporary ones. */
  readonly fields: readonly string[]
  /** How many of `fields` are stored columns. */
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

/** The size column is only shown if the value column has at least this much room. */
const valuePxMinForSize = 560

/** Marks a temporary column that is not needed, because its query term turned out to be plain text. See `measureField`. */
const noColumnPx = 0

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0)

const toColumnId = ({ name }: FirstField): string => `first ${name}`

interface FittedColumns {
  readonly showsSize: boolean
  /** The widths of the built-in columns. */
  readonly widths: ColumnWidths
  /** The widths of the stored and temporary columns, in the order of `fields`. */
  readonly fieldWidths: number[]
  /** The redundant columns by id, each with the reason. */
  readonly redundant: Readonly<Record<string, Redundancy>>
  /** The ids of query terms that turned out to be plain text, and so need no column. */
  readonly plainTextIds: string[]
  /** The first fields that fit, and the redundant ones, which the user can still switch on. */
  readonly firstFields: FirstField[]
  /** The paths of those first fields that were given a column automatically, because they fit. */
  readonly automaticFields: string[]
  /** The names of the redundant first fields. The value column leaves them out. */
  readonly redundantFields: string[]
  /** The fields that have a visible column. The value column leaves them out too. */
  readonly inColumns: string[]
  /** The paths of the stored and temporary columns that contain numbers. */
  readonly numericFields: string[]
}

/** Decides which columns are redundant, fits the widths to the rows, and adds as many first fields as still leave room for the value. */
export function fitColumns(content: TableContent, space: TableSpace): FittedColumns {
  const { profile, fields: fieldPaths, storedCount } = content
  const { layout } = space
  const titles = fieldPaths.map(formatColumnTitle)
  // A first field needs no column if a stored or temporary column already shows it.
  const isAlreadyShown = ({ name }: FirstField) => titles.includes(formatField({ root: 'value', steps: [name] }))
  const firstFields = profile.fields.filter(field => !isAlreadyShown(field))
  const redundant = findRedundantColumns(content, firstFields, layout)
  const isRedundant = (field: FirstField) => redundant[toColumnId(field)] !== undefined

  const widths = measureBuiltInColumns(content)
  const fieldWidths = titles.map((title, index) =>
    measureField(profile.rows, { title, index, isFromQuery: index >= storedCount }),
  )
  // A saved view shows exactly the columns that it was saved with.
  const isSavedView = layout.isComplete === true
  const allowsFirstFields = storedCount === 0 && !isSavedView
  const eligibleFields = allowsFirstFields ? firstFields.filter(field => !isRedundant(field)) : []
  const { pickedFields, valuePx } = distributeWidth(content, space, { widths, fieldWidths, redundant }, eligibleFields)

  const visibleFirstFields = pickedFields.filter(field => !layout.hidden.includes(toColumnId(field)))
  const visibleFieldPaths = fieldPaths.filter(path => !layout.hidden.includes(`field ${path}`))
  return {
    showsSize: mustKeepColumn('size', content, layout) || valuePx >= valuePxMinForSize,
    widths,
    fieldWidths,
    redundant,
    plainTextIds: fieldPaths.filter((_, index) => fieldWidths[index] === noColumnPx).map(path => `query ${path}`),
    firstFields: firstFields.filter(field => pickedFields.includes(field) || isRedundant(field)),
    automaticFields: pickedFields.map(({ name }) => formatPath([name])),
    redundantFields: firstFields.filter(isRedundant).map(({ name }) => name),
    inColumns: [...visibleFirstFields.map(({ name }) => name), ...visibleFieldPaths],
    numericFields: fieldPaths.filter((_, index) => isNumericField(profile.rows, index)),
  }
}

/** A column is never left out for lack of room if the user has switched it on, if the query names it, or if it is sorted. */
const mustKeepColumn = (id: string, { named }: TableContent, { chosen }: ColumnLayout): boolean =>
  chosen?.includes(id) === true || named.includes(id)

/** Gives the built-in, stored and temporary columns their widths, and fills the rest with first fields. The value gets what is left. */
function distributeWidth(
  content: TableContent,
  space: TableSpace,
  { widths, fieldWidths, redundant }: Pick<FittedColumns, 'widths' | 'fieldWidths' | 'redundant'>,
  eligibleFields: readonly FirstField[],
): { readonly pickedFields: FirstField[]; readonly valuePx: number } {
  const { hidden: hiddenIds, widths: resizedWidths } = space.layout
  const isShown = (id: string) => !hiddenIds.includes(id) && !(id in redundant)
  const getShownWidth = (id: string, defaultPx: number) => (isShown(id) ? (resizedWidths[id] ?? defaultPx) : 0)

  const builtInWidths = { ...widths, time: space.isShortTime ? shortTimePx : widths.time }
  const builtInPx = sum(Object.entries(builtInWidths).map(([id, px]) => getShownWidth(id, px)))
  const fieldIds = content.fields.map((path, index) => (index < content.storedCount ? `field ${path}` : `query ${path}`))
  const fieldsPx = sum(fieldIds.map((id, index) => (isShown(id) ? (fieldWidths[index] ?? 0) : 0)))
  const remainingPx = space.roomPx - builtInPx - fieldsPx

  const pickedFields = pickFirstFields(eligibleFields, space, {
    remainingPx,
    reclaimableHeadersPx: mustKeepColumn('headers', content, space.layout) ? 0 : getShownWidth('headers', widths.headers),
    hasOtherFields: fieldsPx > 0,
  })
  const pickedPx = sum(pickedFields.map(field => getShownWidth(toColumnId(field), field.widthPx)))
  return { pickedFields, valuePx: widths.value + remainingPx - pickedPx }
}

function measureBuiltInColumns({ profile, formats }: TableContent): ColumnWidths {
  // The key column must be wide enough for its title, which is followed by the name of the keys' format.
  const keyTitleLength = texts.grid.key.length + (formats.key?.title ?? '').length
  const keyPx = Math.max(profile.keyPx, computeColumnWidth(keyTitleLength))
  return { ...defaultWidths, offset: profile.offsetPx, key: keyPx }
}

/** Returns the columns that add nothing, except those that the user switched on or the query names. */
function findRedundantColumns(
  { profile, storedCount, named: namedIds }: TableContent,
  firstFields: readonly FirstField[],
  { chosen: chosenIds = [], hidden: hiddenIds }: ColumnLayout,
): Readonly<Record<string, Redundancy>> {
  const redundant: Record<string, Redundancy> = {}
  const isSwitchedOn = (id: string) => chosenIds.includes(id) && !hiddenIds.includes(id)
  const isExempt = (id: string) => isSwitchedOn(id) || namedIds.includes(id)
  if (!profile.hasKeys && profile.rows.length > 0 && !isExempt('key')) redundant.key = { kind: 'empty' }
  if (!profile.hasHeaders && !isExempt('headers')) redundant.headers = { kind: 'empty' }
  for (const field of firstFields) {
    const id = toColumnId(field)
    // Stored columns replace the first-field columns, even those that the user had switched on.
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
  return isPlainText ? noColumnPx : computeColumnWidth(Math.max(title.length, longestTextLength))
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
function pickFirstFields(fields: readonly FirstField[], { layout, roomPx }: TableSpace, fieldSpace: FieldSpace): FirstField[] {
  // The caller has removed the fields with a `redundancy`, except those that were asked for. So any that remain are mandatory.
  const mandatoryFields = fields.filter(field => field.redundancy !== null || layout.chosen?.includes(toColumnId(field)) === true)
  const optionalFields = fields.filter(field => !mandatoryFields.includes(field))
  const visibleMandatoryFields = mandatoryFields.filter(field => !layout.hidden.includes(toColumnId(field)))
  const mandatoryPx = sum(visibleMandatoryFields.map(field => field.widthPx))
  const fittingCount = countFittingFields(optionalFields, {
    availablePx: fieldSpace.remainingPx - mandatoryPx,
    reclaimableHeadersPx: fieldSpace.reclaimableHeadersPx,
    tablePx: roomPx,
  })
  // Show at least one field. Otherwise, all that is visible of a value would be the first few characters of its JSON.
  const showsAnyField = fieldSpace.hasOtherFields || mandatoryPx > 0
  const pickedOptionalFields = optionalFields.slice(0, showsAnyField ? fittingCount : Math.max(1, fittingCount))
  return fields.filter(field => mandatoryFields.includes(field) || pickedOptionalFields.includes(field))
}

/** Up to this many first fields may push out the headers column, and shrink the value column to its minimum. */
const priorityFieldsMax = 3
/** Further first fields must leave the headers column in place, and leave this share of the table's width to the value. */
const valueShare = 0.3

function countFittingFields(
  fields: readonly FirstField[],
  { availablePx, reclaimableHeadersPx, tablePx }: Readonly<Record<'availablePx' | 'reclaimableHeadersPx' | 'tablePx', number>>,
): number {
  const countWithPriority = Math.min(priorityFieldsMax, takeFittingFields(fields, availablePx + reclaimableHeadersPx).length)
  // `availablePx` already allows for the value's minimum width, so only the rest of its share is subtracted.
  const valueReservePx = Math.max(0, tablePx * valueShare - defaultWidths.value)
  const countWithoutPriority = takeFittingFields(fields, availablePx - valueReservePx).length
  return Math.max(countWithPriority, countWithoutPriority)
}
