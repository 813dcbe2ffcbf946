import type { Log } from './log.ts'
import type { StorageEnv } from './directory/log-directory-port.ts'

/** Applies retention to one log, and reports what that deleted. Returns the deleted bytes. */
export function deleteExpired(log: Log, { clock, logger }: Pick<StorageEnv, 'clock' | 'logger'>): number {
  const { all: before, first } = log.segments
  const endOfFirst = log.segments.endOf(first, log.logEndOffset)
  const wasBelowStart = endOfFirst <= log.logStartOffset
  const bytes = log.applyRetention()
  if (log.segments.first === first) return bytes
  const { retentionMs, retentionBytes } = log.config
  const isOld = retentionMs >= 0 && clock.nowMs() - first.newestMs > retentionMs
  const why = wasBelowStart ? 'deleted-records' : isOld ? 'time' : 'size'
  logger.write('info', 'log.segments-deleted', {
    partition: `${log.topic}-${log.partition}`,
    segments: before.filter(it => it.baseOffset < log.segments.first.baseOffset).length,
    bytes,
    upToOffset: log.segments.first.baseOffset,
    why,
    limit: why === 'time' ? retentionMs : retentionBytes,
  })
  return bytes
}
