// Decides where a list's stored rows end and its open end starts. See the README of Messages.
import { useEffect, useState } from 'react'
import type { LogEnds } from '../../../../src-main/contract/views/search.ts'
import { hasEndOffsets } from '../../../../src-main/shared/text/offset-text.ts'
import { useStream } from '../../../bridge/use-stream.ts'
import { isLiveList, type ListProps } from '../reading/list-state.ts'
import { type ListContext, toSetRequest } from '../reading/read-context.ts'
import type { Pager } from '../reading/use-session.ts'
import type { ScanResult } from '../scan/use-search.ts'
import { toLogEnds } from './live-positions.ts'

interface StoredRowsEnd {
  /** Changes whenever the stored rows are read again. */
  readonly source: object
  /** Null if they say nothing about the log's end, which then has to be looked up. */
  readonly ends: LogEnds | null
}

export const hasRangeEnd = ({ start, untilMs }: ListContext): boolean => untilMs !== null || hasEndOffsets(start)

/** Null while the first rows are being loaded. */
function findStoredRowsEnd(context: ListContext, scan: ScanResult | null, pager: Pager): StoredRowsEnd | null {
  if (scan !== null) {
    const { logEnds, phase } = scan.state
    return logEnds === null && scan.isRunning ? null : { source: logEnds ?? phase, ends: logEnds }
  }
  const { session, window, endOffsets, failure, asOfMs } = pager
  if (session === null || asOfMs === 0) return failure && { source: failure, ends: null }
  const boundary = window.atEnd ? window.end : endOffsets
  const offsets = session.partitions.map(({ partition, endOffset }, index) => ({
    partition,
    offset: boundary[index] ?? endOffset,
  }))
  return { source: session, ends: hasRangeEnd(context) ? null : { topicId: null, offsets } }
}

/** Returns null if the list has no open end, or until its start is known. */
export function useLiveStart({ list, changeList }: ListProps, context: ListContext, scan: ScanResult | null, pager: Pager) {
  const isLive = isLiveList(list)
  const isCleared = list.choice.kind === 'live'
  const usesKeptStart = isCleared || context.start.kind !== 'newest'
  const stored = isCleared ? null : findStoredRowsEnd(context, scan, pager)
  // The pager's end moves, so it is fixed when Live is switched on.
  const [fixed, setFixed] = useState<StoredRowsEnd | null>(null)
  const current = fixed !== null && fixed.source === stored?.source ? fixed : null
  if (isLive && stored !== null && current === null) setFixed(stored)
  const ownStart = current?.ends ?? null
  const keptStart = list.liveStart ?? null
  useEffect(() => {
    if (keptStart === null && ownStart !== null) changeList({ liveStart: ownStart })
  }, [keptStart, ownStart, changeList])
  const start = usesKeptStart ? (keptStart ?? ownStart) : ownStart

  // A tail without a position begins by reporting the end offsets.
  const needsLookup = isLive && start === null && (isCleared || current !== null)
  const lookup = { ...toSetRequest(context), partitions: null, chosenAtMs: list.chosenAtMs }
  const { failure } = useStream(
    'topicSet.tail',
    needsLookup ? lookup : null,
    item => {
      if (item.kind !== 'ready') return
      const ends = toLogEnds(item.from, 'topic' in context ? context.topic : undefined)
      if (current === null) changeList({ liveStart: ends })
      else setFixed({ ...current, ends })
    },
    undefined,
    { whileHidden: true },
  )
  return { start, failure: needsLookup ? failure : undefined }
}
