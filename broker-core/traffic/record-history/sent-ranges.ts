import type { Records } from '../../kafka/protocol/api.ts'
import {
  batchBaseOffset,
  batchIsControl,
  batchIsTransactional,
  batchLastOffsetDelta,
  batchLeaderEpoch,
  batchMagic,
  batchRecordCount,
  batchSizeBytes,
  currentMagic,
} from '../../kafka/records/batch-header.ts'
import { isCompleteBatch } from '../delivered-batches.ts'

/** Consecutive batches of one response that have the same leader epoch. */
export interface SentRange {
  firstOffset: number
  endOffset: number
  /** The same without trailing transaction markers, or -1 if there are only markers. */
  recordsEndOffset: number
  leaderEpoch: number
  isDense: boolean
  isTransactional: boolean
}

/** Reused, so that a batch allocates nothing. */
const range: SentRange = {
  firstOffset: -1,
  endOffset: -1,
  recordsEndOffset: -1,
  leaderEpoch: -1,
  isDense: true,
  isTransactional: false,
}

/**
 * Decides which offsets a Fetch response delivers, for a record's history and for scenarios. Clients skip the records before their fetch
 * offset (-1 if it is unknown), and a last batch that is cut off. `visit` must not keep its argument.
 */
export function visitSentRanges({ chunks }: Records, fetchOffset: number, visit: (range: SentRange) => void): void {
  range.firstOffset = range.endOffset = -1
  for (const chunk of chunks)
    for (let at = 0; isCompleteBatch(chunk, at) && batchMagic(chunk, at) === currentMagic; at += batchSizeBytes(chunk, at)) {
      const baseOffset = batchBaseOffset(chunk, at)
      const leaderEpoch = batchLeaderEpoch(chunk, at)
      const offsets = batchLastOffsetDelta(chunk, at) + 1
      if (range.firstOffset < 0 || leaderEpoch !== range.leaderEpoch) {
        if (range.endOffset > range.firstOffset) visit(range)
        range.firstOffset = Math.max(baseOffset, fetchOffset)
        range.recordsEndOffset = -1
        range.leaderEpoch = leaderEpoch
        range.isDense = true
        range.isTransactional = false
      } else if (baseOffset !== range.endOffset) range.isDense = false
      if (batchRecordCount(chunk, at) !== offsets) range.isDense = false
      if (batchIsTransactional(chunk, at)) range.isTransactional = true
      range.endOffset = baseOffset + offsets
      if (!batchIsControl(chunk, at)) range.recordsEndOffset = range.endOffset
    }
  if (range.endOffset > range.firstOffset) visit(range)
}
