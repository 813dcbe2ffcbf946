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
import { isCompleteBatch } from '../consuming/delivered-batches.ts'

/** The offsets of consecutive batches in one Fetch response that have the same leader epoch. */
export interface SentRange {
  firstOffset: number
  /** Exclusive. */
  endOffset: number
  /** Like `endOffset`, but without trailing transaction markers, or -1 if there are only markers. */
  recordsEndOffset: number
  leaderEpoch: number
  /** True if every offset has a record. Compaction can leave gaps between batches and inside them. */
  isDense: boolean
  /** True if any of the batches is transactional. */
  isTransactional: boolean
}

/** The range that is being collected. This one object is reused, so that nothing is allocated per batch. */
const range: SentRange = {
  firstOffset: -1,
  endOffset: -1,
  recordsEndOffset: -1,
  leaderEpoch: -1,
  isDense: true,
  isTransactional: false,
}

/**
 * Calls `visit` for each range of offsets that a Fetch response delivers to a consumer. Like clients, it skips the records before
 * `fetchOffset` (-1 if unknown), and a truncated last batch. `visit` must not keep its argument, because that object is reused.
 */
export function visitSentRanges({ chunks }: Records, fetchOffset: number, visit: (range: SentRange) => void): void {
  range.firstOffset = range.endOffset = -1
  for (const chunk of chunks)
    for (let at = 0; isCompleteBatch(chunk, at) && batchMagic(chunk, at) === currentMagic; at += batchSizeBytes(chunk, at)) {
      const baseOffset = batchBaseOffset(chunk, at)
      const leaderEpoch = batchLeaderEpoch(chunk, at)
      const offsetCount = batchLastOffsetDelta(chunk, at) + 1
      const isFirstBatch = range.firstOffset < 0
      if (isFirstBatch || leaderEpoch !== range.leaderEpoch) {
        // Report the previous range unless it is empty, and start a new one.
        if (range.endOffset > range.firstOffset) visit(range)
        range.firstOffset = Math.max(baseOffset, fetchOffset)
        range.recordsEndOffset = -1
        range.leaderEpoch = leaderEpoch
        range.isDense = true
        range.isTransactional = false
      } else if (baseOffset !== range.endOffset) range.isDense = false
      if (batchRecordCount(chunk, at) !== offsetCount) range.isDense = false
      if (batchIsTransactional(chunk, at)) range.isTransactional = true
      range.endOffset = baseOffset + offsetCount
      if (!batchIsControl(chunk, at)) range.recordsEndOffset = range.endOffset
    }
  if (range.endOffset > range.firstOffset) visit(range)
}
