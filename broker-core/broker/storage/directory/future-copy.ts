import type { Log } from '../log.ts'

/** No epoch is refused here, because the current log has already checked the records. */
const anyEpoch = Number.MAX_SAFE_INTEGER

/**
 * REPL-18: one step towards making `future` equal to `current`: truncations, log start, records, high watermark. Returns the
 * bytes copied; 0 only when both have the same end. Throws DiskError `busy` if a file is locked; the next step continues then.
 */
export function copyStep(current: Log, future: Log, maxBytes: number): number {
  current.copying.followTruncation(offset => {
    if (offset < future.logEndOffset) future.truncateTo(offset)
  })
  if (future.logEndOffset < current.logStartOffset) future.truncateFullyAndStartAt(firstOffsetOf(current))
  const copied = copyRecords(current, future, maxBytes)
  future.advanceLogStartOffset(Math.min(current.logStartOffset, future.logEndOffset))
  future.advanceHighWatermark(current.highWatermark)
  future.applyRetention('below-start')
  return copied
}

function copyRecords(current: Log, future: Log, maxBytes: number): number {
  const { logEndOffset } = current
  const read = current.read({ fromOffset: future.logEndOffset, maxBytes, belowOffset: logEndOffset, atLeastOneBatch: true })
  for (const chunk of read.chunks) future.appendAsFollower(chunk, { leaderEpochMax: anyEpoch })
  // Compaction may have left no records up to the end.
  if (read.sizeBytes === 0 && future.logEndOffset < logEndOffset) future.skipTo(logEndOffset)
  return read.sizeBytes
}

/** The log may start within a batch (DeleteRecords), but batches are copied whole. */
function firstOffsetOf(log: Log): number {
  const { logStartOffset, logEndOffset } = log
  const first = log.read({ fromOffset: logStartOffset, maxBytes: 1, belowOffset: logEndOffset, atLeastOneBatch: true })
  return first.firstBatchBaseOffset < 0 ? logStartOffset : Math.min(first.firstBatchBaseOffset, logStartOffset)
}

/** The part of a log that the comparison needs. */
export interface EpochHistory {
  readonly latestEpoch: number | undefined
  readonly logEndOffset: number
  endOffsetOfEpoch(epoch: number): { epoch: number; endOffset: number }
}

/**
 * The offset up to which `future`, found on disk, can still be a copy of `current`. They may differ after a crash, or when the
 * current log was truncated and continued since. After truncating `future`, call it again until it returns the end of `future`
 * (as in REPL-13).
 */
export function agreedEnd(current: EpochHistory, future: EpochHistory): number {
  const shorter = Math.min(current.logEndOffset, future.logEndOffset)
  if (future.latestEpoch === undefined) return shorter
  if (current.latestEpoch === undefined) return 0
  const theirs = current.endOffsetOfEpoch(Math.min(future.latestEpoch, current.latestEpoch))
  const own = future.endOffsetOfEpoch(theirs.epoch)
  return own.epoch < 0 ? 0 : Math.min(theirs.endOffset, own.endOffset, shorter)
}
