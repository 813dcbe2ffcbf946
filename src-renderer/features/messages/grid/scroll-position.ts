import type { RecordRow, RecordSession } from '../../../../src-main/contract/views/records.ts'
import { rowKey } from '../reading/row-window.ts'

/** The scroll position of a list whose rows all have the same height, below a header. */
export interface ScrollShape {
  readonly topPx: number
  readonly heightPx: number
  readonly rowHeightPx: number
  readonly rows: number
}

const overscanRows = 8
/** The next page is loaded when the edge is this many rows away. */
const nearRows = 60
/** The height of the header, which covers the first row. */
const headPx = 28

export function rowsInView({ topPx, heightPx, rowHeightPx, rows }: ScrollShape): {
  readonly from: number
  readonly to: number
  readonly firstVisible: number
  readonly rowsVisible: number
} {
  const rowsVisible = Math.max(1, Math.ceil((heightPx - headPx) / rowHeightPx))
  const first = Math.min(Math.floor(topPx / rowHeightPx), Math.max(0, rows - rowsVisible))
  const from = Math.max(0, first - overscanRows)
  const to = Math.min(rows, first + rowsVisible + 1 + overscanRows)
  return { from, to, firstVisible: first, rowsVisible }
}

export const isNearStart = ({ topPx, rowHeightPx }: ScrollShape): boolean => topPx < nearRows * rowHeightPx
export const isNearEnd = ({ topPx, heightPx, rowHeightPx, rows }: ScrollShape): boolean =>
  topPx + heightPx > (rows - nearRows) * rowHeightPx
export const isAtBottom = ({ topPx, heightPx, rowHeightPx, rows }: ScrollShape): boolean =>
  topPx + heightPx >= rows * rowHeightPx + headPx - 4

/** The initial scroll position: at an edge, or with a row near the top. */
export function openingTop(opensAt: 'start' | 'end' | number, rows: number, rowHeightPx: number, heightPx: number): number {
  const lastPx = Math.max(0, rows * rowHeightPx + headPx - heightPx)
  if (opensAt === 'end') return lastPx
  return opensAt === 'start' ? 0 : Math.max(0, Math.min(lastPx, (opensAt - 2) * rowHeightPx))
}

/** The last measured state of the list. */
export interface MeasuredFrame {
  readonly topPx: number
  readonly heightPx: number
  /** The index of the first row at that time. Null before any row was shown. */
  readonly firstIndex: number | null
}

export interface RowsToShow {
  readonly rows: number
  readonly firstIndex: number
  readonly rowHeightPx: number
  readonly opensAt: 'start' | 'end' | number
  readonly follows: boolean
}

/** Predicts the scroll position for the new rows. Rendering for that position right away avoids a second render. */
export function expectedTop(known: MeasuredFrame, next: RowsToShow): number {
  const { rows, rowHeightPx } = next
  if (known.firstIndex === null) return openingTop(next.opensAt, rows, rowHeightPx, known.heightPx)
  const lastPx = openingTop('end', rows, rowHeightPx, known.heightPx)
  if (next.follows) return lastPx
  return Math.max(0, Math.min(lastPx, known.topPx + (known.firstIndex - next.firstIndex) * rowHeightPx))
}

/** The scroll position that makes a row visible, with as little movement as possible. */
export function revealingTop(index: number, rowHeightPx: number, topPx: number, heightPx: number): number {
  const rowTopPx = index * rowHeightPx
  const lowestPx = rowTopPx + rowHeightPx + headPx - heightPx
  return rowTopPx < topPx ? rowTopPx : Math.max(topPx, Math.min(rowTopPx, lowestPx))
}

interface OpeningInput {
  readonly rows: readonly RecordRow[]
  readonly isReading: boolean
  readonly isLive: boolean
  readonly isFiltered: boolean
  /** Whether matches, of a search or of a typed query, open at the newest one. */
  readonly opensAtNewestMatch: boolean
  readonly session: RecordSession | null
  /** The row that was selected last. The list returns there when the order changes, or a filter is switched off. */
  readonly reopenAt: string | null
}

/**
 * Where the list is scrolled to at first. For the newest messages this is the end, otherwise the first row at or after the requested start.
 */
export function openingRow(input: OpeningInput): 'start' | 'end' | number {
  const { rows, session, reopenAt } = input
  if (input.isLive) return 'end'
  const selectedIndex = reopenAt === null ? -1 : rows.findIndex(row => rowKey(row) === reopenAt)
  if (selectedIndex >= 0) return selectedIndex
  if (!input.isReading || input.isFiltered) return input.opensAtNewestMatch ? 'end' : 'start'
  if (session === null) return 'start'
  if (session.firstDirection === 'backward') return 'end'
  const startOffsets = new Map(session.partitions.map(({ partition }, index) => [partition, session.anchor[index] as number]))
  const startIndex = rows.findIndex(row => row.offset >= (startOffsets.get(row.partition) ?? 0))
  return Math.max(0, startIndex)
}
