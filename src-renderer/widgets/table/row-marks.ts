// Multiple selection in a table. The selected rows are called marked, to tell them from the single active row.

/** The marked rows, by their keys. */
export interface RowMarks {
  readonly keys: ReadonlySet<string>
  readonly onChange: (keys: ReadonlySet<string>) => void
}

/** Returns the marks with this row added, or removed if it was marked. */
export function toggleInSet(marked: ReadonlySet<string>, key: string): ReadonlySet<string> {
  const next = new Set(marked)
  if (!next.delete(key)) next.add(key)
  return next
}

/** Returns the marks with all of `shownKeys` added. */
export const marksOfAll = (marked: ReadonlySet<string>, shownKeys: readonly string[]): ReadonlySet<string> =>
  new Set([...marked, ...shownKeys])

/**
 * A click with Ctrl marks or unmarks one row. A click with Shift (`isRange`) marks all rows from the active row (`from`) to the clicked one
 * (`to`). Both are indexes in `shownKeys`, and `from` is -1 if no row is active.
 */
export function marksAfterClick(
  marked: ReadonlySet<string>,
  shownKeys: readonly string[],
  click: { readonly from: number; readonly to: number; readonly isRange: boolean },
): ReadonlySet<string> {
  const clickedKey = shownKeys[click.to]
  if (clickedKey === undefined) return marked
  if (!click.isRange) return toggleInSet(marked, clickedKey)
  const from = click.from === -1 ? click.to : click.from
  return marksOfAll(marked, shownKeys.slice(Math.min(from, click.to), Math.max(from, click.to) + 1))
}
