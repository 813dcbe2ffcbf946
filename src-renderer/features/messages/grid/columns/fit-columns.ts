import { formatColumnTitle } from '../../../../../src-main/contract/fields/column-path.ts'
import { formatPath, tryParsePath } from '../../../../../src-main/contract/fields/field-path.ts'
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import type { ColumnLayout } from '../../../../widgets/table/column.ts'
import { texts } from '../../texts.ts'
import { findAutomaticPath, toStoredColumnId, toTemporaryColumnId, typeColumnId } from './column-keys.ts'
import type { ColumnProfile } from './column-profile.ts'
import { type ColumnWidths, defaultWidths, shortTimePx } from './columns.tsx'
import {
  type AutomaticField,
  columnCharsMax,
  computeColumnWidth,
  createAutomaticField,
  fitToValues,
  maxWidthPx,
  type Redundancy,
} from './automatic-fields.ts'
import type { PreviewOptions } from './field-previews.ts'
import { isHeaderPath, isInside } from './row-fields.ts'
import type { RowFormats } from '../row-formats.ts'
import { isNumericField } from '../shown-rows.ts'
import { spendTableWidth } from './width-budget.ts'
import { findSharedNamespace, measureTypeColumn } from './type-column.tsx'

/**
 * Decides which columns of the message table are shown, and how wide they are. The built-in columns are time, partition, offset, key,
 * value, headers and size. Single fields of a record can have columns too:
 * - *Added* columns are either stored, because the user has chosen them, or temporary, because the submitted query names their fields.
 * - *Automatic* columns show the fields that tell the records apart, unless there are stored columns.
 * - The *type* column appears automatically once the rows have had several types.
 * A column is redundant, and hidden by default, if it is empty or repeats another one. Example: for key `o-7` and value
 * `{"id":"o-7","total":12}`, `id` is redundant, and `total` gets an automatic column.
 * The value column takes whatever width the others leave. `widths.value` is only its minimum.
 */

interface TableContent {
  /** A summary of the loaded rows: their automatic fields, the widths that they need, and whether any has a key or headers. */
  readonly profile: ColumnProfile
  readonly formats: RowFormats
  /** The paths of the added columns: first the stored ones, then the temporary ones. */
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
  /** Whether the table has been wider, usually before the inspector opened. That shows the record's partition and offset. */
  readonly isNarrowed: boolean
}

/** The size column is only shown if the value column has at least this much room. */
const valuePxMinForSize = 560
const uuidPx = computeColumnWidth(36, Number.POSITIVE_INFINITY)

/** The share of the table that the value keeps if it has changes or sentences. */
const wideValueShare = 0.36

interface FittedColumns {
  readonly preview: PreviewOptions
  /** By column id, for the added columns whose path is too long for a title. Copies and exports have the whole path. */
  readonly shortTitles: Readonly<Record<string, string>>
  readonly showsSize: boolean
  /** The other columns show all of each value. The value column is then hidden, and the fields share its width. */
  readonly isValueEmpty: boolean
  /** The widths of the built-in columns. */
  readonly widths: ColumnWidths
  /** The widths of the added columns, in the order of `fields`. */
  readonly fieldWidths: number[]
  /** The width of the automatic type column. Null if there is none. */
  readonly typePx: number | null
  readonly sharedNamespace: string
  /** The redundant columns by id, each with the reason. */
  readonly redundant: Readonly<Record<string, Redundancy>>
  /** The ids of query terms that turned out to be plain text, and so need no column. */
  readonly plainTextIds: string[]
  /** The automatic fields that fit, and the redundant ones, which the user can still switch on. */
  readonly automaticFields: AutomaticField[]
  /** The paths of those that fit. */
  readonly automaticPaths: string[]
  /** The ids of the automatic fields that deserve a column, whether or not they fit. */
  readonly candidateIds: string[]
  /** The paths of the added columns that contain numbers. */
  readonly numericFields: string[]
}

const outOfOrderMarkPx = 20

export function fitColumns(content: TableContent, { layout, roomPx, isShortTime, isNarrowed }: TableSpace): FittedColumns {
  const { profile, fields: addedPaths, storedCount } = content
  const widths = measureBuiltInColumns(content, roomPx)
  const addedColumns = addedPaths.map((path, index) => measureAddedColumn(content, path, index))
  // An automatic field needs no column if an added column already shows it.
  const isAdded = (name: string) => addedColumns.some(({ title }) => title === name)
  const automaticFields = addChosenFields(profile, layout)
    .filter(({ path }) => !isAdded(formatColumnTitle(path)))
    .map(field => (isAdded(field.title) ? { ...field, title: formatColumnTitle(field.path) } : field))
  const redundant = findRedundantColumns(content, automaticFields, layout)
  const isRedundant = (field: AutomaticField) => redundant[field.id] !== undefined

  // A saved view shows exactly the columns that it was saved with.
  const isSavedView = layout.isComplete === true
  const allowsAutomaticFields = storedCount === 0 && !isSavedView
  const candidates = allowsAutomaticFields ? automaticFields.filter(field => !isRedundant(field)) : []
  const addsType = profile.types.length > 1 && !isSavedView && !addedPaths.includes(typeColumnId)
  const typePx = addsType ? measureTypeColumn(profile.types) : null
  // Picks the candidates that still leave room for the value.
  const { pickedFields, valuePx } = spendTableWidth({
    tablePx: roomPx,
    layout,
    redundantIds: Object.keys(redundant),
    builtInWidths: { ...widths, time: isShortTime ? shortTimePx : widths.time },
    addedColumns: typePx === null ? addedColumns : [{ id: typeColumnId, widthPx: typePx }, ...addedColumns],
    yieldingIds: (['headers', 'offset', 'partition'] as const).filter(
      id => (id === 'headers' || isNarrowed) && !mustKeepColumn(id, content, layout),
    ),
    candidates,
    mandatoryCandidates: candidates.filter(field => isMandatoryCandidate(field, layout)),
  })

  const visibleFields = pickedFields.filter(field => !layout.hidden.includes(field.id))
  const visibleAddedPaths = addedPaths.filter(path => !layout.hidden.includes(toStoredColumnId(path)))
  const inColumns = [...visibleFields.map(({ path }) => path), ...visibleAddedPaths.map(normalizePath)]
  const redundantFields = automaticFields.filter(isRedundant).map(({ path }) => path)
  const isValueEmpty =
    inColumns.length > 0 &&
    // A narrow list of several topics may drop the columns of fields.
    profile.topics.length === 0 &&
    !mustKeepColumn('value', content, layout) &&
    profile.plainPaths?.every(path => inColumns.some(it => isInside(path, it)) || redundantFields.includes(path)) === true

  // Ids often differ only at their end, so columns that cut their text get what the value does not need.
  let sparePx = isValueEmpty ? valuePx : valuePx - widths.value
  const widen = (widthPx: number, fullPx = uuidPx) => {
    if (widthPx < maxWidthPx || fullPx <= widthPx || fullPx - widthPx > sparePx) return widthPx
    sparePx -= fullPx - widthPx
    return fullPx
  }
  return {
    showsSize: mustKeepColumn('size', content, layout) || valuePx >= valuePxMinForSize,
    isValueEmpty,
    widths: { ...widths, key: widen(widths.key, profile.fullKeyPx) },
    fieldWidths: addedColumns.map(column => widen(column.widthPx)),
    typePx,
    sharedNamespace: findSharedNamespace(profile.types),
    redundant,
    plainTextIds: addedColumns.filter(column => column.isPlainText).map(column => column.id),
    automaticFields: automaticFields
      .filter(field => pickedFields.includes(field) || isRedundant(field))
      .map(field => (isRedundant(field) ? field : { ...field, widthPx: widen(field.widthPx) })),
    shortTitles: Object.fromEntries(addedColumns.flatMap(it => (it.shortTitle === it.title ? [] : [[it.id, it.shortTitle]]))),
    automaticPaths: pickedFields.map(({ path }) => path),
    candidateIds: candidates.map(({ id }) => id),
    preview: { inColumns, redundantFields, constants: profile.constants, sharedParts: profile.sharedParts },
    numericFields: addedPaths.filter((_, index) => isNumericField(profile.rows, index)),
  }
}

export function normalizePath(path: string): string {
  const steps = isHeaderPath(path) ? 0 : tryParsePath(path)
  return typeof steps === 'number' ? path : formatPath(steps)
}

/** A column that the user has switched on stays, even if another sample has led to other fields. */
function addChosenFields({ fields, sample }: ColumnProfile, { chosen = [], hidden }: ColumnLayout): AutomaticField[] {
  const missingIds = chosen.filter(id => !hidden.includes(id) && !fields.some(field => field.id === id))
  const paths = missingIds.flatMap(id => findAutomaticPath(id) ?? [])
  return [...fields, ...paths.map(path => fitToValues(createAutomaticField(path, formatColumnTitle(path)), sample))]
}

/** A column is never left out for lack of room if the user has switched it on, if the query names it, or if it is sorted. */
const mustKeepColumn = (id: string, { named }: TableContent, { chosen }: ColumnLayout): boolean =>
  chosen?.includes(id) === true || named.includes(id)

function measureBuiltInColumns({ profile, formats }: TableContent, roomPx: number): ColumnWidths {
  // The key column must be wide enough for its title, which is followed by the name of the keys' format.
  const keyTitleLength = texts.grid.key.length + (formats.key?.title ?? '').length
  const keyPx = Math.max(profile.keyPx, computeColumnWidth(keyTitleLength))
  const timePx = defaultWidths.time + (profile.hasLateRows ? outOfOrderMarkPx : 0)
  const valuePx = Math.max(defaultWidths.value, profile.needsWideValue ? Math.round(roomPx * wideValueShare) : 0)
  return { ...defaultWidths, value: valuePx, time: timePx, offset: profile.offsetPx, key: keyPx }
}

interface AddedColumn {
  readonly id: string
  readonly title: string
  readonly shortTitle: string
  /** True for a query term that is not a field after all. It gets no column, and its width is 0. */
  readonly isPlainText: boolean
  readonly widthPx: number
}

/** `index` is the position of the column's path in `fields`, and of its text in each row's `fields`. */
function measureAddedColumn({ profile: { rows, types }, storedCount }: TableContent, path: string, index: number): AddedColumn {
  const isFromQuery = index >= storedCount
  const title = formatColumnTitle(path)
  const shortTitle = title.length > columnCharsMax ? title.replace(/^[\w.[\]*-]*\.(?=\D[\w-]{3,}$)/, '…') : title
  const longestTextLength = rows.reduce((max, row) => Math.max(max, row.fields[index]?.length ?? 0), 0)
  // A query term such as `urn:order:7` looks like a condition on the field `urn`. If no row has that field but some row contains the
  // text `urn:`, the term is plain text.
  const isPlainText = isFromQuery && longestTextLength === 0 && hasRowWithText(rows, `${title.toLowerCase()}:`)
  const widthPx =
    path === typeColumnId ? measureTypeColumn(types) : computeColumnWidth(Math.max(shortTitle.length, longestTextLength))
  return {
    id: isFromQuery ? toTemporaryColumnId(path) : toStoredColumnId(path),
    title,
    shortTitle,
    isPlainText,
    widthPx: isPlainText ? 0 : widthPx,
  }
}

const hasRowWithText = (rows: readonly RecordRow[], lowercaseText: string): boolean =>
  rows.some(({ key, value, headers }) =>
    [key, value, ...headers.map(header => header.value)].some(part => part?.text.toLowerCase().includes(lowercaseText) === true),
  )

/** Returns the columns that add nothing. Those that the user has switched on or that the query names are exempt. */
function findRedundantColumns(
  { profile, storedCount, named: namedIds }: TableContent,
  automaticFields: readonly AutomaticField[],
  { chosen: chosenIds = [], hidden: hiddenIds }: ColumnLayout,
): Readonly<Record<string, Redundancy>> {
  const redundant: Record<string, Redundancy> = {}
  const isSwitchedOn = (id: string) => chosenIds.includes(id) && !hiddenIds.includes(id)
  const isExempt = (id: string) => isSwitchedOn(id) || namedIds.includes(id)
  if (!profile.hasKeys && profile.rows.length > 0 && !isExempt('key')) redundant.key = { kind: 'empty' }
  if (!profile.hasHeaders && !isExempt('headers')) redundant.headers = { kind: 'empty' }
  for (const field of automaticFields) {
    const { id } = field
    // Stored columns replace the automatic columns, even those that the user had switched on.
    const isFieldExempt = storedCount === 0 ? isExempt(id) : namedIds.includes(id)
    // A field's `redundancy` says why its column would add nothing. It is null for an informative field.
    if (field.redundancy !== null && !isFieldExempt) redundant[id] = field.redundancy
  }
  return redundant
}

/** A candidate gets a column regardless of its width if the user or the query has asked for it. */
function isMandatoryCandidate(field: AutomaticField, { chosen: chosenIds = [] }: ColumnLayout): boolean {
  // A field that adds nothing can only be a candidate because `findRedundantColumns` has exempted it.
  const wasExempted = field.redundancy !== null
  return wasExempted || chosenIds.includes(field.id)
}
