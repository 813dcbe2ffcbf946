// Moves the selection in the table of messages. It responds to the keyboard, and to the previous and next buttons of the inspector, which
// is the pane that shows the selected record.
// An index always refers to `lines`. With `isNewestFirst`, the rows are drawn in reverse, so ArrowDown then selects a lower index.
import { useContext, useImperativeHandle, type KeyboardEvent } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { keyTarget } from '../../../widgets/table/table-rows.tsx'
import { RowStepper } from './list-frame.ts'
import { isRecordLine, type ListLines } from './list-lines.ts'
import type { SelectHow } from './use-row-selection.ts'
import type { ScrollView } from './use-scroll-window.ts'

interface NavigableGrid extends ListLines {
  readonly isNewestFirst: boolean
  /** The row from which the keys move. Null if no loaded row is selected. */
  readonly selectedIndex: number | null
  /** Whether the user has selected rows with Shift or Ctrl. */
  readonly hasMultiSelection: boolean
  /** `rowsVisible` is the number of rows that fit on screen, and `reveal` scrolls to a row. */
  readonly view: Pick<ScrollView, 'rowsVisible' | 'reveal'>
  readonly onSelect: (row: RecordRow, how: SelectHow) => void
  readonly onSelectAll: () => void
  readonly onClearSelection: () => void
  /** Jumps to the start or the end of the topic, whose rows may not be loaded. */
  readonly onJump: (to: 'start' | 'end') => void
}

/** Connects the inspector's buttons to the grid, and returns the grid's key handler. */
export function useMessageRowNavigation(grid: NavigableGrid): (event: KeyboardEvent) => void {
  // The inspector's buttons call the function that this ref holds.
  const stepRowRef = useContext(RowStepper)
  useImperativeHandle(stepRowRef, () => (step: number) => selectNeighbour(grid, step))
  return event => handleKey(grid, event)
}

/** Selects the row above (-1) or below (1) the selected one. Without a selection, it selects the top row. */
function selectNeighbour(grid: NavigableGrid, step: number): void {
  const { lines, contextCount, isNewestFirst, selectedIndex } = grid
  const topIndex = isNewestFirst ? lines.length - 1 : contextCount
  const indexStep = isNewestFirst ? -step : step
  selectRow(grid, selectedIndex === null ? topIndex : selectedIndex + indexStep, 'only')
}

/** A divider is skipped in the direction of the move. At an end of the list, the row next to it is selected. */
function selectRow({ lines, selectedIndex, view, onSelect }: NavigableGrid, target: number, how: SelectHow): void {
  const next = lines.findIndex((line, index) => index >= target && isRecordLine(line))
  const previous = lines.findLastIndex((line, index) => index <= target && isRecordLine(line))
  const movesBack = selectedIndex !== null && target < selectedIndex
  const index = next < 0 || (movesBack && previous >= 0) ? previous : next
  const row = lines[index]
  if (row === undefined || !isRecordLine(row)) return
  onSelect(row, how)
  view.reveal(target)
  view.reveal(index)
}

function handleKey(grid: NavigableGrid, event: KeyboardEvent): void {
  // The table's header, its menus and the dividers' buttons handle their own keys.
  if ((event.target as Element).closest('[aria-haspopup=menu], [role=menu], [data-divider]') !== null) return
  if (event.key === 'Escape' && grid.hasMultiSelection) {
    // This Escape only clears the selection. The inspector stays open until the next one.
    event.preventDefault()
    return grid.onClearSelection()
  }
  const hasCommandKey = event.ctrlKey || event.metaKey
  if (hasCommandKey && event.key === 'a') grid.onSelectAll()
  else if (hasCommandKey) {
    const edge = findJumpTarget(event.key, grid.isNewestFirst)
    if (edge === undefined) return
    grid.onJump(edge)
  } else {
    const index = findRowTarget(event.key, grid)
    if (index === undefined) return
    selectRow(grid, index, chooseSelectHow(event))
  }
  event.preventDefault()
}

/** Ctrl+Home jumps to the edge of the range that is at the top of the table, and Ctrl+End to the one at the bottom. */
function findJumpTarget(key: string, isNewestFirst: boolean): 'start' | 'end' | undefined {
  if (key === 'Home') return isNewestFirst ? 'end' : 'start'
  if (key === 'End') return isNewestFirst ? 'start' : 'end'
  return undefined
}

/** Page Up and Page Down keep this many rows of the previous page in view. */
const pageOverlapRows = 2

/** Returns the index of the row that a key selects, or undefined if the key selects none. */
function findRowTarget(
  key: string,
  { lines, contextCount, selectedIndex, view, isNewestFirst }: NavigableGrid,
): number | undefined {
  if (key === 'Enter') return selectedIndex ?? undefined
  const lastIndex = lines.length - 1
  // Converts an index into a position on screen, counted from the top row, and also back again.
  const mirrorIfReversed = (index: number) => (isNewestFirst ? lastIndex - index : index)
  // Without a selection, the keys move from just above the top row of the result.
  const position = selectedIndex === null ? (isNewestFirst ? 0 : contextCount) - 1 : mirrorIfReversed(selectedIndex)
  const rowsPerPage = Math.max(1, view.rowsVisible - pageOverlapRows)
  const nextPosition = keyTarget(key, position, rowsPerPage, lines.length)
  return nextPosition === undefined ? undefined : mirrorIfReversed(Math.max(0, Math.min(lastIndex, nextPosition)))
}

/** Enter opens the row, Shift selects a range of rows (`run`), and any other key selects only the row. */
function chooseSelectHow({ key, shiftKey }: KeyboardEvent): SelectHow {
  if (key === 'Enter') return 'open'
  return shiftKey ? 'run' : 'only'
}
