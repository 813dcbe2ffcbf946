// Shows where a list with an open end leaves records out, and opens them.
import { type ReactNode, useMemo } from 'react'
import { toPartitionId } from '../../../../src-main/contract/topic-set.ts'
import type { LogEnds, OffsetRange } from '../../../../src-main/contract/views/search.ts'
import { findTab } from '../../../navigation/tab-layout.ts'
import { openInNewTab, toScope, useTabs } from '../../../navigation/tabs.ts'
import { bindField, useFieldHandle } from '../../../tab-state/tab-state.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import type { Divider } from '../grid/list-lines.ts'
import type { RowOrder } from '../grid/use-row-order.ts'
import { listField, type ListState } from '../reading/list-state.ts'
import { type ReadContext, type ListContext, toRowContext } from '../reading/read-context.ts'
import { viewToUrlState } from '../reading/url-state.ts'
import { texts } from '../texts.ts'
import type { Messages } from '../use-messages.ts'
import type { Pager } from '../reading/use-session.ts'
import { resumeScan } from '../scan/scan-runs.ts'
import { canContinueScan, hasSearchedPlan } from '../scan/scan-state.ts'
import type { ScanResult } from '../scan/use-search.ts'
import { createIsBefore } from './live-positions.ts'
import { locateSkips, type Skip } from './open-end.ts'
import { hasRangeEnd } from './use-live-start.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import { Menu } from '../../../widgets/controls/menu.tsx'

const words = texts.live

/** Rows that are sorted by a column have no position for a divider. The banner above them still counts the skipped records. */
export function useLiveDividers(messages: Messages, { isByColumn }: RowOrder): Divider[] {
  const { openEnd, context, rows, storedCount, liveStart, scan, pager } = messages
  const gap = useMemo(() => liveStart && findGapBeforeLive(context, scan, pager, liveStart), [context, scan, pager, liveStart])
  return useMemo(() => {
    if (isByColumn) return []
    const describe = (text: string, ranges: readonly OffsetRange[]) => (
      <>
        {text}
        <OpenRangesButton context={context} ranges={ranges} label={words.open} title={words.openHint} />
      </>
    )
    const { droppedRanges, skips } = openEnd
    const located = skips.length === 0 ? [] : locateSkips(openEnd, rows.slice(storedCount))
    return [
      ...(gap === null ? [] : [{ key: 'gap', index: storedCount, content: gap }]),
      ...(droppedRanges.length === 0
        ? []
        : [{ key: 'dropped', index: storedCount, content: describe(words.dropped, droppedRanges) }]),
      ...located.map(({ skip, index }) => ({
        key: `skipped ${skip.beforeRow} ${skip.ranges
          .slice(0, 1)
          .map(it => `${toPartitionId(it)} ${it.fromOffset}`)
          .join()}`,
        index: storedCount + index,
        content: describe(describeSkip(skip), skip.ranges),
      })),
    ]
  }, [openEnd, gap, rows, storedCount, context, isByColumn])
}

const describeSkip = ({ count, ranges }: Skip): string =>
  count === null ? words.notSearched(ranges.reduce((sum, it) => sum + it.toOffset - it.fromOffset, 0)) : words.skipped(count)

/** Says why the stored rows don't reach the start of Live. Null if they do. */
function findGapBeforeLive(context: ListContext, scan: ScanResult | null, pager: Pager, liveStart: LogEnds): ReactNode {
  const isBeforeLive = createIsBefore(liveStart)
  const offer = (text: string, load: (() => void) | null) => (
    <>
      {text}
      {load !== null && <Button onClick={load}>{words.loadMore}</Button>}
    </>
  )
  if (scan !== null) {
    const isUnfinished = scan.state.remaining?.some(it => isBeforeLive({ ...it, offset: it.fromOffset })) === true
    // What a plan has left out has a notice of its own.
    if (isUnfinished && !scan.isNewestFirst && !hasSearchedPlan(scan.state))
      return offer(words.gapNotSearched, canContinueScan(scan.state) ? () => resumeScan(scan.handle) : null)
  } else if (pager.session !== null && !pager.window.atEnd) {
    const isUnfinished = pager.session.partitions.some((it, index) =>
      isBeforeLive({ ...it, offset: pager.window.end[index] ?? 0 }),
    )
    if (isUnfinished) return offer(words.gapNotLoaded, () => void pager.more('forward'))
  }
  return hasRangeEnd(context) ? words.gapOutsideRange : null
}

interface OpenRangesButtonProps {
  readonly context: ListContext
  readonly ranges: readonly OffsetRange[]
  readonly label: string
  readonly title: string
}

export function OpenRangesButton({ context, ranges, label, title }: OpenRangesButtonProps) {
  const listHandle = useFieldHandle(listField)
  const entries = [...groupedBy(ranges, range => range.topic ?? '')].map(([topic, topicRanges]) => ({
    label: topic,
    run: () => {
      const list = listHandle.get()
      if (list !== null) openList(toRowContext(context, { topic }), limitToRanges(list, topicRanges))
    },
  }))
  if (entries.length > 1)
    return (
      <Menu entries={entries}>
        <Button title={title}>{label}</Button>
      </Menu>
    )
  return (
    <Button title={title} onClick={entries[0]?.run}>
      {label}
    </Button>
  )
}

function limitToRanges(list: ListState, ranges: readonly OffsetRange[]): ListState {
  const offsets = ranges
    .map(({ partition, fromOffset, toOffset }) => ({ partition, offset: fromOffset, untilOffset: toOffset }))
    .sort((a, b) => a.partition - b.partition)
  return {
    ...list,
    choice: { ...list.choice, kind: 'offset', offset: { kind: 'offsets', offsets } },
    isLive: false,
    liveStart: undefined,
    muted: undefined,
    // Live neither shows nor counts transaction markers.
    showControl: false,
    selected: null,
    isInspecting: false,
  }
}

/** The new tab is handed its state, because a URL would drop the query's code, and move its relative times. */
function openList({ connection, topic }: ReadContext, list: ListState): void {
  const tabCount = useTabs.getState().tabs.length
  openInNewTab({ kind: 'topic', connection, topic, view: 'messages', shown: viewToUrlState(list, undefined) ?? {} })
  const layout = useTabs.getState()
  // At the limit of tabs, none is opened.
  const tab = layout.tabs.length > tabCount ? findTab(layout, layout.activeId) : undefined
  if (tab !== undefined) bindField(listField, toScope(tab.id, tab.history)).set(list)
}
