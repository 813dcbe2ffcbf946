// Marks where the result of a seek starts and ends, and puts the earlier records behind the first of those dividers.
import { type MouseEvent, useMemo } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { isFailedRead, listGaps } from '../../../../src-main/contract/coverage.ts'
import { hasEndOffsets } from '../../../../src-main/shared/text/offset-text.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { canRetry } from '../../../widgets/display/retry-rule.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import { isSeek } from '../reading/read-context.ts'
import { hasEndTimePassed } from '../reading/session-loader.ts'
import type { EarlierRecords } from '../reading/use-earlier-records.ts'
import { rangeText } from '../scan/scan-range.ts'
import { texts } from '../texts.ts'
import type { Messages } from '../use-messages.ts'
import { arrangeLines, type Divider, type ListLines } from './list-lines.ts'
import type { RowOrder } from './use-row-order.ts'

const words = texts.ends
const noRows: readonly RecordRow[] = []
const noDividers: readonly Divider[] = []

export function useListLines(messages: Messages, { isByColumn }: RowOrder, innerDividers = noDividers): ListLines {
  const { context, rows, pager, isPaging, earlier, unsubmittedText, liveStart } = messages
  const zone = useTimeZone()
  const earlierPager = earlier?.pager ?? null
  // The first and last of filtered or sorted rows are not the ends of the range. An empty list has its own explanation.
  const hasEnds =
    isPaging && isSeek(context.start) && unsubmittedText === '' && !isByColumn && (rows.length > 0 || earlierPager !== null)
  const showsStart = hasEnds && pager.window.atStart && earlier !== null
  const startText = showsStart ? [describeStart(messages, zone), describeEarlier(earlier)].filter(Boolean).join(' · ') : null
  const endText = hasEnds && pager.window.atEnd && liveStart === null ? describeEnd(messages, zone) : null
  const contextRows = showsStart && earlierPager !== null ? earlierPager.window.rows : noRows
  const { label: action = null, run } = findStartAction(messages) ?? {}
  const runAction = useLatestValue(run)
  return useMemo(() => {
    const onClick = (event: MouseEvent) => {
      // The button is about to disappear.
      event.currentTarget.closest<HTMLElement>('[role=grid]')?.focus()
      runAction.current?.()
    }
    const start = (
      <>
        {startText}
        {action !== null && <Button onClick={onClick}>{action}</Button>}
      </>
    )
    return arrangeLines(contextRows, rows, [
      ...(startText === null ? [] : [{ key: 'start', index: 0, content: start }]),
      ...innerDividers,
      ...(endText === null ? [] : [{ key: 'end', index: rows.length, content: endText }]),
    ])
  }, [contextRows, rows, innerDividers, startText, endText, action, runAction])
}

/** The button on the divider at the start of the result. */
function findStartAction(messages: Messages): { readonly label: string; readonly run: () => void } | undefined {
  const { earlier, reading, rows, context } = messages
  if (earlier === null) return undefined
  if (earlier.pager === null) return { label: words.showEarlier, run: earlier.show }
  if (earlier.pager.failure !== null)
    return canRetry(earlier.pager.failure) ? { label: words.retry, run: earlier.pager.retry } : undefined
  // An offset at the end of the log has only earlier neighbours.
  const timestampMs = (rows[0] ?? earlier.pager.window.rows.at(-1))?.timestampMs ?? -1
  if (reading.choice.kind !== 'record' || context.partitions === null || timestampMs <= 0) return undefined
  const choice = { ...reading.choice, kind: 'time', timestampMs, fromNewest: false } as const
  return { label: words.showAllPartitions, run: () => earlier.showIn(reading.change({ choice, partitions: null })) }
}

const describeStart = ({ context: { start } }: Messages, zone: string): string =>
  hasEndOffsets(start) ? words.start : words.startAt(rangeText({ start, partitions: null, untilMs: null }, zone))

function describeEarlier({ pager }: EarlierRecords): string | null {
  if (pager === null) return null
  const problem = pager.failure?.message ?? listGaps({ gaps: pager.coverage.gaps.filter(isFailedRead) })[0]
  if (problem !== undefined) return words.earlierFailed(problem)
  if (pager.window.rows.length > 0) return words.earlierExcluded
  return pager.isLoading ? words.earlierLoading : words.noEarlier
}

function describeEnd({ context, pager, rows }: Messages, zone: string): string {
  if (pager.coverage.gaps.some(gap => isFailedRead(gap) || gap.reason === 'open-transaction')) return words.incompleteEnd
  if (rows.length === 0) return texts.empty.range
  if (context.untilMs !== null && hasEndTimePassed(context, pager)) return words.endAt(formatTime(context.untilMs, zone))
  return hasEndOffsets(context.start) ? words.end : words.openEnd
}
