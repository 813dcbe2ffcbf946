import { useMemo, useState } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { isSameRecord, markForCompare, type RecordId, useComparePair } from '../../../common/records/compare-pair.ts'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { parseRowKey, rowKey } from '../reading/row-window.ts'
import { texts } from '../texts.ts'
import type { Messages } from '../use-messages.ts'
import { marksAfterClick, toggledMark } from '../../../widgets/table/row-marks.ts'

export type SelectedRows = ReturnType<typeof useRowSelection>

interface Selecting {
  readonly list: string
  readonly selection: RowSelection | null
  /**
   * Whether a Ctrl-click also marks the row for comparison. This stops after the first pair or range, so that more rows can be selected.
   */
  readonly isPairing: boolean
}

/** The selected rows. A new search or start position clears them, so that rows of an earlier list are never copied. */
export function useRowSelection({ context, rows, selected, select, isPaging, pager, scan, unsubmittedText }: Messages) {
  const list = `${context.connection} ${context.topic} ${isPaging ? pager.id : (scan?.id ?? 'live')} ${unsubmittedText}`
  const nothing: Selecting = { list, selection: null, isPairing: true }
  const [state, setState] = useState(nothing)
  if (state.list !== list) setState(nothing)
  const { selection } = state
  const active = selected === null ? null : rowKey(selected)
  const choose = (row: RecordRow, how: SelectHow) => {
    const next = selectionAfter(selection, { key: rowKey(row), how, shown: rows.map(rowKey), active })
    if ((next?.keys.size ?? 0) > selectedRowsMax)
      return void toast({ level: 'info', title: texts.foot.tooMany(selectedRowsMax), detail: texts.foot.tooManyHint })
    const record = { connection: context.connection, topic: context.topic, partition: row.partition, offset: row.offset }
    if (how !== 'toggle') select(row)
    else if (state.isPairing) setMarked(record, next?.keys.has(rowKey(row)) === true)
    const isPairing = state.isPairing && how !== 'run' && useComparePair.getState().records.length < 2
    setState(next === null ? nothing : { list, selection: next, isPairing })
  }
  const keys = selection?.keys ?? null
  const records = useMemo(() => [...(keys ?? [])].map(parseRowKey), [keys])
  return { keys, records, cursor: selection?.cursor ?? active, choose, clear: () => setState(nothing) }
}

function setMarked(record: RecordId, isMarked: boolean): void {
  if (useComparePair.getState().records.some(it => isSameRecord(it, record)) !== isMarked) markForCompare(record)
}

/** The contract's limit for the number of ranges in a copy. */
const selectedRowsMax = 20_000

/**
 * `only` is a plain click or key press, `toggle` is with Ctrl, and `run` is with Shift. `open` keeps the selection if it contains the
 * row.
 */
export type SelectHow = 'only' | 'toggle' | 'run' | 'open'

/** Rows that were selected with Shift or Ctrl, by their keys. They stay selected when they are no longer loaded. */
interface RowSelection {
  readonly keys: ReadonlySet<string>
  /** The row from which the arrow keys move. */
  readonly cursor: string
  /** The row where a Shift range starts. `beforeRun` is the selection before that range, so that the range can shrink again. */
  readonly anchor: string
  readonly beforeRun: ReadonlySet<string>
}

interface RowClick {
  readonly key: string
  readonly how: SelectHow
  /** The keys of the rows in the list. */
  readonly shown: readonly string[]
  /** The row that is selected on its own. */
  readonly active: string | null
}

/** Returns the selection after a click, or null if only the active row is selected. */
function selectionAfter(before: RowSelection | null, { key, how, shown, active }: RowClick): RowSelection | null {
  if (how === 'only') return null
  if (how === 'open') return before?.keys.has(key) === true ? { ...before, cursor: key } : null
  const first = active !== null && shown.includes(active) ? active : key
  if (how === 'toggle') {
    const keys = before === null ? new Set([first, key]) : toggledMark(before.keys, key)
    return keys.size === 0 ? null : { keys, cursor: key, anchor: key, beforeRun: keys }
  }
  const { anchor, beforeRun } = before ?? { anchor: first, beforeRun: new Set<string>() }
  const keys = marksAfterClick(beforeRun, shown, { from: shown.indexOf(anchor), to: shown.indexOf(key), isRange: true })
  return { keys, cursor: key, anchor, beforeRun }
}
