import { marksAfterClick, toggledMark } from '../../../widgets/table/row-marks.ts'

/** The limit of the contract for the ranges of a copy. */
export const selectedRowsMax = 20_000

/** `only` is a plain click or key, `toggle` one with Ctrl, and `run` one with Shift. `open` leaves the selection if the row is in it. */
export type SelectHow = 'only' | 'toggle' | 'run' | 'open'

/** Rows that were selected with Shift or Ctrl, by their keys. They stay selected when they are no longer loaded. */
export interface RowSelection {
  readonly keys: ReadonlySet<string>
  /** The row from which the arrow keys move. */
  readonly cursor: string
  /** Where a run begins, and what was selected before it, so that the run can shrink again. */
  readonly anchor: string
  readonly beforeRun: ReadonlySet<string>
}

export interface RowClick {
  readonly key: string
  readonly how: SelectHow
  /** The keys of the rows in the list. */
  readonly shown: readonly string[]
  /** The row that is selected on its own. */
  readonly active: string | null
}

/** Null if only the active row is selected. */
export function selectionAfter(before: RowSelection | null, { key, how, shown, active }: RowClick): RowSelection | null {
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
