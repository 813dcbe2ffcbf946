// Tells exports, copies and slices what the list is showing, which with Live or muted topics is more than its range and query say.
import { useMemo } from 'react'
import type { TopicSet } from '../../../../src-main/contract/topic-set.ts'
import { useTopicSummaries } from '../../../bridge/use-topics.ts'
import { tryCompilePattern } from '../../../navigation/topic-set.ts'
import type { ListContext } from '../reading/read-context.ts'
import { hasSearchedPlan } from '../scan/scan-state.ts'
import type { Messages } from '../use-messages.ts'
import { isSearchComplete, type ListedRow } from './chosen-rows.ts'
import type { OpenEndFacts } from './list-slice.ts'

function selectNames(set: TopicSet, clusterTopics: readonly string[]): readonly string[] {
  if (set.kind === 'names') return set.names
  const pattern = set.kind === 'pattern' ? tryCompilePattern(set.pattern) : /^/
  return clusterTopics.filter(topic => pattern?.test(topic))
}

/** Until the cluster's topics are known, and if all are muted, a set is left as it is. */
function useUnmutedContext({ context, reading: { muted } }: Messages): ListContext {
  const summaries = useTopicSummaries('topics' in context && muted.length > 0 ? context.connection : null)
  return useMemo(() => {
    if (!('topics' in context) || muted.length === 0) return context
    const clusterTopics = summaries?.filter(it => !it.internal).map(it => it.name) ?? []
    const names = selectNames(context.topics, clusterTopics).filter(topic => !muted.includes(topic))
    return names.length === 0 ? context : { ...context, topics: { kind: 'names', names } }
  }, [context, muted, summaries])
}

export function useListedResult(messages: Messages, shown: readonly ListedRow[]) {
  const { scan, pager, liveStart, openEnd, isCleared, live, typedFilter, reading } = messages
  const context = useUnmutedContext(messages)
  const arePagesComplete = scan === null ? pager.window.atStart && pager.window.atEnd : scan.state.remaining?.length === 0
  const areStoredRowsComplete = scan?.request.filter ? isSearchComplete(scan) : isCleared || arePagesComplete
  const isPartial = !areStoredRowsComplete || openEnd.skips.length > 0 || openEnd.droppedRanges.length > 0
  const openEndFacts: OpenEndFacts | undefined =
    liveStart === null ? undefined : { start: liveStart, isCleared, rows: openEnd.rows }
  const isCutByPlan =
    scan !== null && scan.request.filter !== null && !scan.isRunning && !isSearchComplete(scan) && hasSearchedPlan(scan.state)
  const isOffered = liveStart !== null || isCutByPlan || (scan !== null && isSearchComplete(scan))
  const isPaused = live?.isPaused === true
  // A typed query has not been applied to the rows that wait behind the pause.
  const hasWaitingRows = isCleared && isPaused && typedFilter === null && live.received.seenTotal > openEnd.seenTotal
  const captured = hasWaitingRows ? live.received.rows.filter(row => !reading.muted.includes(row.topic ?? '')) : []
  const held = isCleared || isPaused ? { captured } : undefined
  return {
    context,
    source: messages.context,
    listed: isOffered ? shown : null,
    isPartial,
    isCutByPlan,
    openEnd: openEndFacts,
    held,
  }
}
