import type { ReactNode } from 'react'

/** A table column. `value` is used for sorting, filtering and copying; `render` overrides how it is displayed. */
export interface Column<Row> {
  readonly id: string
  readonly title: string
  readonly widthPx: number
  /** Takes the rest of the width, but at least `widthPx`. */
  readonly grows?: boolean
  /** Optional columns are dropped until this column has so much room. */
  readonly preferredPx?: number
  /** Marks the column with the names of topics, groups or the like. It is the first to get free width, and its cells are `Name`s. */
  readonly isName?: boolean
  readonly align?: 'start' | 'end'
  readonly mono?: boolean
  readonly value: (row: Row) => string | number | null
  readonly render?: (row: Row) => ReactNode
  /** Hidden until the user enables it. */
  readonly hiddenAtFirst?: boolean
  /** Marks the column as optional: a narrow table drops such columns, lowest number first, unless the user has enabled them. */
  readonly spare?: number
  /** The table's filter ignores this column, because its values are known only for rows that have been on screen. */
  readonly isUnfiltered?: boolean
  /** Lets the filter compare the column with a number, as in `lag>100`. A row matches if its whole range does. */
  readonly comparison?: { readonly name: string; readonly range: (row: Row) => readonly [min: number, max: number] }
  /** The tooltip of the title. */
  readonly hint?: string
  /** Shown in grey after the title, such as the format of the column. */
  readonly note?: string
}

/** The user's changes to a table's columns, which are identified by their ids. */
export interface ColumnLayout {
  readonly widths: Readonly<Record<string, number>>
  readonly hidden: readonly string[]
  /** Columns that the user switched on. They are never left out for lack of room. */
  readonly chosen?: readonly string[]
  /** True for the layout of a saved view: the table does not add any columns to it automatically. */
  readonly isComplete?: boolean
  /** The ids of a saved view's columns, from left to right. */
  readonly order?: readonly string[]
  /** A column that a saved view sorts by but does not list. It is shown, but not copied or exported. */
  readonly sortOnly?: string | undefined
}

export const isColumnLayout = (value: unknown): value is ColumnLayout =>
  typeof value === 'object' && value !== null && 'widths' in value && 'hidden' in value && Array.isArray(value.hidden)

export const firstLayout = <Row>(columns: readonly Column<Row>[]): ColumnLayout => ({
  widths: {},
  hidden: columns.filter(column => column.hiddenAtFirst === true).map(column => column.id),
})

/** Returns the visible columns, dropping optional ones that do not fit. A width of 0 means not measured yet. */
export function fittingColumns<Row>(
  columns: readonly Column<Row>[],
  layout: ColumnLayout,
  widthPx: number,
): readonly Column<Row>[] {
  let shown = columns.filter(column => !layout.hidden.includes(column.id))
  const droppableColumns = shown.filter(column => column.spare !== undefined && layout.chosen?.includes(column.id) !== true)
  for (const candidate of droppableColumns.sort((a, b) => (a.spare ?? 0) - (b.spare ?? 0))) {
    if (widthPx > 0 && sumWidths(shown, layout) > widthPx) shown = shown.filter(column => column !== candidate)
  }
  return shown
}

/** Optional columns give way to long names, until those have this share of the table. */
const nameShareMax = 0.4
const nameCharPx = 7.2
/** The cell's padding, and an icon. */
const nameExtraPx = 52

export function listRowNames<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): string[] {
  const column = columns.find(it => it.isName)
  return column === undefined ? [] : rows.map(row => String(column.value(row) ?? ''))
}

/** Estimates the width at which no name is cut. */
export function estimateNameWidth(names: readonly string[]): number {
  const charsMax = names.reduce((max, name) => Math.max(max, name.length), 0)
  return Math.ceil(charsMax * nameCharPx) + nameExtraPx
}

/** Chooses the visible columns and their widths. Unless the user has resized it, the name column gets as much of `namePx` as is free. */
export function arrangeColumns<Row>(columns: readonly Column<Row>[], layout: ColumnLayout, availablePx: number, namePx: number) {
  const name = columns.find(it => it.isName === true && layout.widths[it.id] === undefined && it.widthPx < namePx)
  const claimed = name && { [name.id]: Math.max(name.widthPx, Math.min(namePx, availablePx * nameShareMax)) }
  const preferred = Object.fromEntries(columns.map(it => [it.id, it.preferredPx ?? it.widthPx]))
  const shown = fittingColumns(columns, { ...layout, widths: { ...preferred, ...layout.widths, ...claimed } }, availablePx)
  const freePx = Math.max(0, availablePx - sumWidths(shown, layout))
  const widened = shown.map(it => (it === name ? { ...it, widthPx: Math.min(namePx, it.widthPx + freePx) } : it))
  return { shown, template: columnTemplate(widened, layout) }
}

const sumWidths = <Row>(columns: readonly Column<Row>[], layout: ColumnLayout): number =>
  columns.reduce((sum, column) => sum + (layout.widths[column.id] ?? column.widthPx), 0)

/** For CSS `grid-template-columns`. */
export const columnTemplate = <Row>(columns: readonly Column<Row>[], layout: ColumnLayout): string =>
  columns
    .map(column => {
      const width = layout.widths[column.id]
      return column.grows === true && width === undefined ? `minmax(${column.widthPx}px, 1fr)` : `${width ?? column.widthPx}px`
    })
    .join(' ')
