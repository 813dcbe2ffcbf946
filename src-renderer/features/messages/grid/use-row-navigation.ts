// Moves the selection in the table of messages. It responds to the keyboard, and to the previous and next buttons of the inspector, which
// is the pane that shows the selected record.
// An index always refers to `rows`. With `isNewestFirst`, the rows are drawn in reverse, so ArrowDown then selects a lower index.
import { useContext, useImperativeHandle, type KeyboardEvent } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { keyTarget } from '../../../widgets/table/table-rows.tsx'
import { RowStepper } from './list-frame.ts'
import type { SelectHow } from './use-row-selection.ts'
import type { ScrollView } from './use-scroll-window.ts'

interface NavigableGrid {
  readonly rows: readonly RecordRow[]
  readonly isNewestFirst: boolean
  /** The row from which the keys move. Null if no loaded row is selected. */
  readonly selectedIndex: number | null
  /** Whether the user has selected rows with Shift or Ctrl. */
  readonly hasMultiSelection: boolean
  /** `rowsVisible` is the number of rows that fit on screen, and `reveal` scrolls to a row. */
  readonly view: Pick<ScrollView, 'rowsVisible' | 'reveal'>
  readonly onSelect: (row: RecordRow, how: SelectHow) => void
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
  const { rows, isNewestFirst, selectedIndex } = grid
  const topIndex = isNewestFirst ? rows.length - 1 : 0
  const indexStep = isNewestFirst ? -step : step
  selectRow(grid, selectedIndex === null ? topIndex : selectedIndex + indexStep, 'only')
}

function selectRow({ rows, view, onSelect }: NavigableGrid, index: number, how: SelectHow): void {
  const row = rows[index]
  if (row === undefined) return
  onSelect(row, how)
  view.reveal(index)
}

function handleKey(grid: NavigableGrid, event: KeyboardEvent): void {
  // The table's header and its menus handle their own keys.
  if ((event.target as Element).closest('[aria-haspopup=menu], [role=menu]') !== null) return
  if (event.key === 'Escape' && grid.hasMultiSelection) {
    // This Escape only clears the selection. The inspector stays open until the next one.
    event.preventDefault()
    return grid.onClearSelection()
  }
  if (event.ctrlKey || event.metaKey) {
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

/** Ctrl+Home jumps to the edge of the topic that is at the top of the table, and Ctrl+End to the one at the bottom. */
function findJumpTarget(key: string, isNewestFirst: boolean): 'start' | 'end' | undefined {
  if (key === 'Home') return isNewestFirst ? 'end' : 'start'
  if (key === 'End') return isNewestFirst ? 'start' : 'end'
  return undefined
}

/** Page Up and Page Down keep this many rows of the previous page in view. */
const pageOverlapRows = 2

/** Returns the index of the row that a key selects, or undefined if the key selects none. */
function findRowTarget(key: string, { rows, selectedIndex, view, isNewestFirst }: NavigableGrid): number | undefined {
  if (key === 'Enter') return selectedIndex ?? undefined
  const lastIndex = rows.length - 1
  // Converts an index into a position on screen, counted from the top row, and also back again.
  const mirrorIfReversed = (index: number) => (isNewestFirst ? lastIndex - index : index)
  // Without a selection, the keys move from just above the top row.
  const position = selectedIndex === null ? -1 : mirrorIfReversed(selectedIndex)
  const rowsPerPage = Math.max(1, view.rowsVisible - pageOverlapRows)
  const nextPosition = keyTarget(key, position, rowsPerPage, rows.length)
  return nextPosition === undefined ? undefined : mirrorIfReversed(Math.max(0, Math.min(lastIndex, nextPosition)))
}

/** Enter opens the row, Shift selects a range of rows (`run`), and any other key selects only the row. */
function chooseSelectHow({ key, shiftKey }: KeyboardEvent): SelectHow {
  if (key === 'Enter') return 'open'
  return shiftKey ? 'run' : 'only'
}
