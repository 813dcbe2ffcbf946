// Selecting several rows in the message grid, with Ctrl and Shift. A plain click selects only the *active* row, which `useMessages`
// tracks as `selected`; this hook then has no selection (null). A row's key consists of its partition and offset.
import { useMemo, useState } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { isSameRecord, markForCompare, type RecordId, useComparePair } from '../../../common/records/compare-pair.ts'
import { showToast } from '../../../widgets/dialogs/toasts.ts'
import { parseRowKey, rowKey } from '../reading/row-window.ts'
import { texts } from '../texts.ts'
import type { Messages } from '../use-messages.ts'
import { marksAfterClick, toggleInSet } from '../../../widgets/table/row-marks.ts'

export type SelectedRows = ReturnType<typeof useRowSelection>

interface SelectionState {
  /** Identifies the list of rows that the selection belongs to. */
  readonly listId: string
  readonly selection: RowSelection | null
  /**
   * Whether a Ctrl-click also marks the row as one of two records to compare. That stops once two are marked or a Shift range is
   * selected, so that more rows can be selected.
   */
  readonly isPairing: boolean
}

/** The selected rows. A new search or start position clears them, so that rows of an earlier list are never copied. */
export function useRowSelection({ context, rows, selected, select, isPaging, pager, scan, unsubmittedText }: Messages) {
  // The rows come from paging through the topic, from a scan, or from the live view. Text that is being typed narrows them down.
  const rowSourceId = isPaging ? pager.id : (scan?.id ?? 'live')
  const listId = `${context.connection} ${context.topic} ${rowSourceId} ${unsubmittedText}`
  const emptyState: SelectionState = { listId, selection: null, isPairing: true }
  const [state, setState] = useState(emptyState)
  if (state.listId !== listId) setState(emptyState)
  const { selection } = state
  const active = selected === null ? null : rowKey(selected)

  const choose = (row: RecordRow, how: SelectHow) => {
    const key = rowKey(row)
    const nextSelection = applyClick(selection, { key, how, shown: rows.map(rowKey), active })
    const isTooLarge = nextSelection !== null && nextSelection.keys.size > selectedRowsMax
    if (isTooLarge) {
      showToast({ level: 'info', title: texts.foot.tooMany(selectedRowsMax), detail: texts.foot.tooManyHint })
      return
    }
    const isCtrlClick = how === 'toggle'
    const isShiftClick = how === 'run'
    // Every click except a Ctrl-click also makes the row the active one.
    if (!isCtrlClick) select(row)
    if (isCtrlClick && state.isPairing) {
      const record = { connection: context.connection, topic: context.topic, partition: row.partition, offset: row.offset }
      const isRowSelected = nextSelection?.keys.has(key) === true
      setMarkedForCompare(record, isRowSelected)
    }
    const isPairComplete = useComparePair.getState().records.length >= 2
    const isPairing = state.isPairing && !isShiftClick && !isPairComplete
    setState(nextSelection === null ? emptyState : { listId, selection: nextSelection, isPairing })
  }

  const keys = selection?.keys ?? null
  const records = useMemo(() => [...(keys ?? [])].map(parseRowKey), [keys])
  return { keys, records, cursor: selection?.cursor ?? active, choose, clear: () => setState(emptyState) }
}

/** `markForCompare` toggles the mark, so it is only called if the mark has to change. */
function setMarkedForCompare(record: RecordId, isMarked: boolean): void {
  if (useComparePair.getState().records.some(it => isSameRecord(it, record)) !== isMarked) markForCompare(record)
}

/** Copying rows sends up to one offset range per row to the main process, which accepts at most this many. */
const selectedRowsMax = 20_000

/**
 * How the user chose a row:
 * - `only`: a plain click or key press.
 * - `toggle`: with Ctrl, which adds or removes the row.
 * - `run`: with Shift, which selects a range.
 * - `open`: opening the row, as with Enter. This keeps the selection if it contains the row.
 */
export type SelectHow = 'only' | 'toggle' | 'run' | 'open'

/** Rows that were selected with Shift or Ctrl, by their keys. They stay selected when they are no longer loaded. */
interface RowSelection {
  readonly keys: ReadonlySet<string>
  /** The row from which the arrow keys move. */
  readonly cursor: string
  /** The row where a Shift range starts. */
  readonly anchor: string
  /** The selection without the current Shift range, so that the range can shrink again. */
  readonly keysOutsideRange: ReadonlySet<string>
}

interface RowClick {
  readonly key: string
  readonly how: SelectHow
  /** The keys of the rows in the list. */
  readonly shown: readonly string[]
  /** The key of the active row. */
  readonly active: string | null
}

/** Returns the selection after a click, or null if only the active row is selected. */
function applyClick(before: RowSelection | null, { key, how, shown, active }: RowClick): RowSelection | null {
  if (how === 'only') return null
  if (how === 'open') return before?.keys.has(key) === true ? { ...before, cursor: key } : null
  // A new selection starts at the active row, if that is in the list.
  const startKey = active !== null && shown.includes(active) ? active : key
  if (how === 'toggle') {
    const keys = before === null ? new Set([startKey, key]) : toggleInSet(before.keys, key)
    return keys.size === 0 ? null : { keys, cursor: key, anchor: key, keysOutsideRange: keys }
  }
  // What remains is a Shift-click. The range from the anchor to this row replaces the previous range.
  const { anchor, keysOutsideRange } = before ?? { anchor: startKey, keysOutsideRange: new Set<string>() }
  const keys = marksAfterClick(keysOutsideRange, shown, { from: shown.indexOf(anchor), to: shown.indexOf(key), isRange: true })
  return { keys, cursor: key, anchor, keysOutsideRange }
}
