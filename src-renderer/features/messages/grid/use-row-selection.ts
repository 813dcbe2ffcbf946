// Selecting several rows in the message grid, with Ctrl and Shift. A plain click selects only the *active* row, which `useMessages`
// tracks as `selected`; this hook then has no selection (null). A row's key consists of its partition and offset.
import { useMemo, useState } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { isSameRecord, markForCompare, type RecordId, useComparePair } from '../../../common/records/compare-pair.ts'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { parseRowKey, rowKey } from '../reading/row-window.ts'
import { texts } from '../texts.ts'
import type { Messages } from '../use-messages.ts'
import { marksAfterClick, toggleInSet } from '../../../widgets/table/row-marks.ts'

export type SelectedRows = ReturnType<typeof useRowSelection>

interface SelectionState {
  /** Identifies the list of rows that the selection belongs to. */
  readonly list: string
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
  const list = `${context.connection} ${context.topic} ${isPaging ? pager.id : (scan?.id ?? 'live')} ${unsubmittedText}`
  const emptyState: SelectionState = { list, selection: null, isPairing: true }
  const [state, setState] = useState(emptyState)
  if (state.list !== list) setState(emptyState)
  const { selection } = state
  const active = selected === null ? null : rowKey(selected)
  const choose = (row: RecordRow, how: SelectHow) => {
    const nextSelection = applyClick(selection, { key: rowKey(row), how, shown: rows.map(rowKey), active })
    if ((nextSelection?.keys.size ?? 0) > selectedRowsMax)
      return void toast({ level: 'info', title: texts.foot.tooMany(selectedRowsMax), detail: texts.foot.tooManyHint })
    const record = { connection: context.connection, topic: context.topic, partition: row.partition, offset: row.offset }
    // Every click except a Ctrl-click also makes the row the active one.
    if (how !== 'toggle') select(row)
    else if (state.isPairing) setMarkedForCompare(record, nextSelection?.keys.has(rowKey(row)) === true)
    const isPairing = state.isPairing && how !== 'run' && useComparePair.getState().records.length < 2
    setState(nextSelection === null ? emptyState : { list, selection: nextSelection, isPairing })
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
  readonly beforeRun: ReadonlySet<string>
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
    return keys.size === 0 ? null : { keys, cursor: key, anchor: key, beforeRun: keys }
  }
  const { anchor, beforeRun } = before ?? { anchor: startKey, beforeRun: new Set<string>() }
  const keys = marksAfterClick(beforeRun, shown, { from: shown.indexOf(anchor), to: shown.indexOf(key), isRange: true })
  return { keys, cursor: key, anchor, beforeRun }
}
