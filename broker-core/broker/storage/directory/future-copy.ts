// A replica moves to another log directory of its broker by being copied: the *future* log in the new directory follows the *current*
// log, and replaces it once it has caught up (REPL-18).
import type { Log } from '../log.ts'

/** Batches of any leader epoch are accepted, because the current log has already checked them. */
const anyEpoch = Number.MAX_SAFE_INTEGER

/**
 * Brings `future` one step closer to `current`. Returns the number of bytes copied, which is 0 only when both logs have the same end.
 * Throws DiskError `busy` if a file is locked, in which case the next step continues the work.
 */
export function copyStep(current: Log, future: Log, maxBytes: number): number {
  // If the current log has been truncated since the last step, repeat that truncation.
  current.copying.followTruncation(offset => {
    if (offset < future.logEndOffset) future.truncateTo(offset)
  })
  if (future.logEndOffset < current.logStartOffset) future.truncateFullyAndStartAt(findCopyStartOffset(current))
  const copiedBytes = copyRecords(current, future, maxBytes)
  future.advanceLogStartOffset(Math.min(current.logStartOffset, future.logEndOffset))
  future.advanceHighWatermark(current.highWatermark)
  // Deletes only the segments below the log start offset.
  future.applyRetention('below-start')
  return copiedBytes
}

function copyRecords(current: Log, future: Log, maxBytes: number): number {
  const { logEndOffset } = current
  const read = current.read({ fromOffset: future.logEndOffset, maxBytes, belowOffset: logEndOffset, atLeastOneBatch: true })
  for (const chunk of read.chunks) future.appendAsFollower(chunk, { leaderEpochMax: anyEpoch })
  // Compaction may have left no records up to the end.
  if (read.sizeBytes === 0 && future.logEndOffset < logEndOffset) future.skipTo(logEndOffset)
  return read.sizeBytes
}

/** Batches are copied whole, so the copy starts before the log start offset if DeleteRecords has moved that offset into a batch. */
function findCopyStartOffset(log: Log): number {
  const { logStartOffset, logEndOffset } = log
  const firstRead = log.read({ fromOffset: logStartOffset, maxBytes: 1, belowOffset: logEndOffset, atLeastOneBatch: true })
  const isLogEmpty = firstRead.firstBatchBaseOffset < 0
  return isLogEmpty ? logStartOffset : Math.min(firstRead.firstBatchBaseOffset, logStartOffset)
}

/** The part of a log that `agreedEnd` needs. */
export interface EpochHistory {
  readonly latestEpoch: number | undefined
  readonly logEndOffset: number
  /** As in OffsetForLeaderEpoch: returns the log's largest epoch that is not above the given one, and where that epoch ends. */
  endOffsetOfEpoch(epoch: number): { epoch: number; endOffset: number }
}

/**
 * Returns the offset up to which a future log that was found on disk can still be a copy of `current`. The two may diverge after a crash,
 * or if the current log has been truncated and appended to since. Like a follower (REPL-13), the caller truncates `future` to the result
 * and calls again, until the result is the end of `future`.
 */
export function agreedEnd(current: EpochHistory, future: EpochHistory): number {
  const lowerEndOffset = Math.min(current.logEndOffset, future.logEndOffset)
  if (future.latestEpoch === undefined) return lowerEndOffset
  if (current.latestEpoch === undefined) return 0
  const currentEpochEnd = current.endOffsetOfEpoch(Math.min(future.latestEpoch, current.latestEpoch))
  const futureEpochEnd = future.endOffsetOfEpoch(currentEpochEnd.epoch)
  const hasNoCommonEpoch = futureEpochEnd.epoch < 0
  return hasNoCommonEpoch ? 0 : Math.min(currentEpochEnd.endOffset, futureEpochEnd.endOffset, lowerEndOffset)
}
