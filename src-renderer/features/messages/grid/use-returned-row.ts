// Keeps the inspected row where it is on screen while a list with an open end is read again, and its rows return in several batches.
import { useMemo, useState } from 'react'
import { rowKey } from '../reading/row-window.ts'
import type { Messages } from '../use-messages.ts'
import { type Line, lineKey, type ListLines } from './list-lines.ts'
import { findRestoredRow } from './scroll-position.ts'

/** Remembers the first visible row outside React's state, because it changes with every scroll event. */
function createViewTracker() {
  let view: { readonly lines: readonly Line[]; readonly top: Line; readonly hiddenShare: number } | undefined
  return {
    track(next: typeof view) {
      view = next
    },
    /** How many rows the scroll position is past this row. Undefined if it was not listed. */
    measureFrom(key: string | null): number | undefined {
      const index = view?.lines.findIndex(line => lineKey(line) === key) ?? -1
      return view === undefined || index < 0 ? undefined : view.lines.indexOf(view.top) + view.hiddenShare - index
    },
  }
}

/** `key` and `index` are null until the row is back. `layoutId` identifies the typed query and the order. */
export function useReturnedRow(
  { inspected, liveStart, lines, context, fields }: Messages & ListLines,
  sourceId: string,
  layoutId: string,
) {
  const decoders = 'topic' in context ? [context.keyDecoder, context.valueDecoder] : context.decoders
  const readingId = JSON.stringify([sourceId, fields, decoders])
  const key = inspected === null || liveStart === null ? null : rowKey(inspected)
  const [tracker] = useState(createViewTracker)
  const [wait, setWait] = useState({
    readingId,
    layoutId,
    key: null as string | null,
    distance: undefined as number | undefined,
    hasReturned: false,
  })
  const index = useMemo(() => (wait.key === null ? -1 : lines.findIndex(line => lineKey(line) === wait.key)), [lines, wait.key])
  if (wait.readingId !== readingId) {
    // One change can restart the reading twice, and the row may be missing in between.
    const distance = wait.key === key && !wait.hasReturned ? wait.distance : tracker.measureFrom(key)
    setWait({ readingId, layoutId, key, distance, hasReturned: false })
  } else if (!wait.hasReturned && wait.key === key && index >= 0) setWait({ ...wait, hasReturned: true })
  const { hasReturned, distance } = wait
  const isRestorable = key !== null && wait.key === key && wait.layoutId === layoutId && distance !== undefined
  return {
    key: hasReturned ? wait.key : null,
    index: hasReturned && index >= 0 ? index : null,
    opensAt: isRestorable ? findRestoredRow(lines, { row: key, hiddenShare: distance }) : undefined,
    onTopRow: (top: Line, hiddenShare: number) => tracker.track({ lines, top, hiddenShare }),
  }
}

/** A backlog is searched from its end, so its batches are inserted in mid-list. Numbering the rows from the anchor keeps that one in place. */
export function useAnchoredFirstIndex(firstIndex: number, anchorIndex: number | null): number {
  const [lastShift, setLastShift] = useState(0)
  const shift = anchorIndex === null ? lastShift : -anchorIndex - firstIndex
  if (shift !== lastShift) setLastShift(shift)
  return firstIndex + shift
}
