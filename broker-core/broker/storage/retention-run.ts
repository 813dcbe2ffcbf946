import type { Log } from './log.ts'
import type { StorageEnv } from './directory/log-directory-port.ts'

/** Applies retention to one log, and reports what that deleted. Returns the deleted bytes. */
export function deleteExpired(log: Log, { clock, logger }: Pick<StorageEnv, 'clock' | 'logger'>): number {
  const { all: segmentsBefore, first: oldestSegment } = log.segments
  const endOfOldest = log.segments.endOf(oldestSegment, log.logEndOffset)
  const wasBelowLogStart = endOfOldest <= log.logStartOffset
  const bytes = log.applyRetention()
  if (log.segments.first === oldestSegment) return bytes
  const { retentionMs, retentionBytes } = log.config
  const isOld = retentionMs >= 0 && clock.nowMs() - oldestSegment.newestMs > retentionMs
  const exceededLimit = isOld ? 'time' : 'size'
  // The reason why the oldest segment was deleted is reported for all of them.
  const why = wasBelowLogStart ? 'deleted-records' : exceededLimit
  logger.write('info', 'log.segments-deleted', {
    partition: `${log.topic}-${log.partition}`,
    segments: segmentsBefore.filter(it => it.baseOffset < log.segments.first.baseOffset).length,
    bytes,
    upToOffset: log.segments.first.baseOffset,
    why,
    limit: why === 'time' ? retentionMs : retentionBytes,
  })
  return bytes
}
