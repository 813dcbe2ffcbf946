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

interface TableContent {
  readonly profile: ColumnProfile
  readonly formats: RowFormats
  /** The stored columns, followed by the temporary ones. */
  readonly fields: readonly string[]
  readonly storedCount: number
  /** The ids of the columns that the query names, and of the one that is sorted. */
  readonly named: readonly string[]
}

interface TableSpace {
  readonly layout: ColumnLayout
  readonly roomPx: number
  readonly isShortTime: boolean
}

/** Up to this many automatic fields take precedence over the headers column. */
const fieldsBeforeHeaders = 3
/** Further automatic fields must leave this share of the width to the value. */
const valueShare = 0.3
/** The size gets a column only if the value would otherwise be at least this wide. */
const valueBeforeSizePx = 560

const toColumnId = ({ name }: FirstField): string => `first ${name}`

interface FittedColumns {
  readonly showsSize: boolean
  readonly widths: ColumnWidths
  readonly fieldWidths: number[]
  /** By column id. */
  readonly redundant: Readonly<Record<string, Redundancy>>
  /** The ids of query terms that turned out to be plain text, and so need no column. */
  readonly plainTextIds: string[]
  /** The automatic fields that fit, and the redundant ones, which the user can still switch on. */
  readonly firstFields: FirstField[]
  readonly automaticFields: string[]
  readonly redundantFields: string[]
  /** The fields that have a visible column. */
  readonly inColumns: string[]
  readonly numericFields: string[]
}

/** Decides which columns are redundant, fits the widths to the rows, and adds as many automatic fields as still leave room for the value. */
export function fitColumns(content: TableContent, room: TableSpace): FittedColumns {
  const { profile, fields, storedCount } = content
  const { hidden, widths: resizedWidths } = room.layout
  const titles = fields.map(formatColumnTitle)
  const hasOwnColumn = ({ name }: FirstField) => titles.includes(formatField({ root: 'value', steps: [name] }))
  const candidates = profile.fields.filter(field => !hasOwnColumn(field))
  const redundant = findRedundantColumns(content, candidates, room.layout)
  const isRedundant = (field: FirstField) => redundant[toColumnId(field)] !== undefined

  const widths = measureBuiltInColumns(content)
  const fieldWidths = titles.map((title, index) => measureField(profile.rows, title, index, index >= storedCount))
  const isShown = (id: string) => !hidden.includes(id) && !(id in redundant)
  const sumShownWidths = (columns: readonly (readonly [string, number])[]) =>
    columns.filter(([id]) => isShown(id)).reduce((sum, [id, px]) => sum + (resizedWidths[id] ?? px), 0)
  const builtInWidths = { ...widths, time: room.isShortTime ? shortTimePx : widths.time }

  const hasChosenFields = storedCount > 0 || room.layout.isComplete === true
  const automatic = hasChosenFields ? [] : candidates.filter(field => !isRedundant(field))
  const isWanted = (id: string) => room.layout.chosen?.includes(id) === true || content.named.includes(id)
  const fieldsPx = fieldWidths.reduce((sum, px) => sum + px, 0)
  const leftPx = room.roomPx - sumShownWidths(Object.entries(builtInWidths)) - fieldsPx
  const picked = pickFields(automatic, room, {
    leftPx,
    headersPx: isWanted('headers') ? 0 : sumShownWidths([['headers', widths.headers]]),
    hasOtherFields: fieldWidths.some(px => px > 0),
  })
  const valuePx = widths.value + leftPx - sumShownWidths(picked.map(field => [toColumnId(field), field.widthPx]))
  return {
    showsSize: isWanted('size') || valuePx >= valueBeforeSizePx,
    widths,
    fieldWidths,
    redundant,
    plainTextIds: fields.filter((_, index) => fieldWidths[index] === 0).map(path => `query ${path}`),
    firstFields: candidates.filter(field => picked.includes(field) || isRedundant(field)),
    automaticFields: picked.map(({ name }) => formatPath([name])),
    redundantFields: candidates.filter(isRedundant).map(({ name }) => name),
    inColumns: [
      ...picked.filter(field => !hidden.includes(toColumnId(field))).map(({ name }) => name),
      ...fields.filter(path => !hidden.includes(`field ${path}`)),
    ],
    numericFields: fields.filter((_, index) => isNumericField(profile.rows, index)),
  }
}

function measureBuiltInColumns({ profile, formats }: TableContent): ColumnWidths {
  const keyTitle = `${texts.grid.key} ${formats.key?.title ?? ''}`
  const keyPx = Math.max(profile.keyPx, widthFor(keyTitle.length - 1))
  return { ...defaultWidths, offset: profile.offsetPx, key: keyPx }
}

/** Returns the columns that add nothing, except those that the user switched on or the query names. */
function findRedundantColumns(
  { profile, storedCount, named }: TableContent,
  candidates: readonly FirstField[],
  { chosen = [], hidden }: ColumnLayout,
): Readonly<Record<string, Redundancy>> {
  const redundant: Record<string, Redundancy> = {}
  const isSwitchedOn = (id: string) => chosen.includes(id) && !hidden.includes(id)
  const add = (id: string, redundancy: Redundancy | null, isWanted: boolean) => {
    if (redundancy !== null && !isWanted && !named.includes(id)) redundant[id] = redundancy
  }
  if (!profile.hasKeys && profile.rows.length > 0) add('key', { kind: 'empty' }, isSwitchedOn('key'))
  if (!profile.hasHeaders) add('headers', { kind: 'empty' }, isSwitchedOn('headers'))
  for (const field of candidates) add(toColumnId(field), field.redundancy, storedCount === 0 && isSwitchedOn(toColumnId(field)))
  return redundant
}

/** Returns the width of a field's column, or 0 if a query term such as `urn:order:7` matches plain text instead of naming a field. */
function measureField(rows: readonly RecordRow[], title: string, index: number, isFromQuery: boolean): number {
  const longest = rows.reduce((max, row) => Math.max(max, row.fields[index]?.length ?? 0), 0)
  const term = `${title.toLowerCase()}:`
  const containsTerm = ({ key, value, headers }: RecordRow) =>
    [key, value, ...headers.map(header => header.value)].some(part => part?.text.toLowerCase().includes(term) === true)
  const isPlainText = isFromQuery && longest === 0 && rows.some(containsTerm)
  return isPlainText ? 0 : widthFor(Math.max(title.length, longest))
}

interface FieldSpace {
  /** What the other columns leave, with the value at its minimum. */
  readonly leftPx: number
  readonly headersPx: number
  readonly hasOtherFields: boolean
}

/** Returns the fields that the user or the query has asked for, and as many others as fit. */
function pickFields(fields: readonly FirstField[], { layout, roomPx }: TableSpace, room: FieldSpace): FirstField[] {
  // A redundant field only gets here if the user or the query has asked for it.
  const wanted = fields.filter(field => field.redundancy !== null || layout.chosen?.includes(toColumnId(field)) === true)
  const others = fields.filter(field => !wanted.includes(field))
  const visibleWanted = wanted.filter(field => !layout.hidden.includes(toColumnId(field)))
  const wantedPx = visibleWanted.reduce((sum, field) => sum + field.widthPx, 0)
  const leftPx = room.leftPx - wantedPx
  const valueReservePx = Math.max(0, roomPx * valueShare - defaultWidths.value)
  const countBesideValue = fittingFields(others, leftPx - valueReservePx).length
  const countWithoutHeaders = Math.min(fieldsBeforeHeaders, fittingFields(others, leftPx + room.headersPx).length)
  // Without any field, the value would be shown as the first few characters of its JSON.
  const minCount = room.hasOtherFields || wantedPx > 0 ? 0 : 1
  const picked = others.slice(0, Math.max(countBesideValue, countWithoutHeaders, minCount))
  return fields.filter(field => wanted.includes(field) || picked.includes(field))
}
