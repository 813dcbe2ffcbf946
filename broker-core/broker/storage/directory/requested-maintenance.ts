// Rolls a segment, applies retention or compacts a log on request, without waiting for the periodic work.
import type { Cleaner } from '../compaction/cleaner.ts'
import { mayBeCompacted } from '../compaction/compaction-pass.ts'
import type { Pause } from '../compaction/compaction-run.ts'
import type { Log } from '../log.ts'
import type { StorageEnv, LogFigures, MaintenanceResult, MaintenanceTask } from './log-directory-port.ts'
import { deleteExpired } from '../retention-run.ts'

/** Longer than a follower waits for a response of its leader (replica.fetch.wait.max.ms). */
const replicatedWithinMs = 1_000

type Removed = { readonly bytes: number; readonly records: number }
type FailureReason = string
const nothingRemoved: Removed = { bytes: 0, records: 0 }

/** Does the task for one log in small steps, like the periodic work. Throws StorageFailure. */
export function* maintainNow(
  log: Log,
  task: MaintenanceTask,
  { cleaner, env }: { readonly cleaner: Cleaner; readonly env: StorageEnv },
): Generator<Pause, MaintenanceResult> {
  if (task !== 'roll') yield* waitForReplication(log, env)
  const before = measureLog(log)
  let outcome: Removed | FailureReason
  if (task === 'roll') outcome = roll(log)
  else if (task === 'retention') outcome = applyRetention(log, env)
  else outcome = yield* compact(log, cleaner)
  if (typeof outcome === 'string') return { ok: false, reason: outcome }
  return { ok: true, before, after: measureLog(log), removedBytes: outcome.bytes, removedRecords: outcome.records }
}

/**
 * Followers learn of the high watermark with the next response of their leader. Until then they would keep records that the leader
 * removes.
 */
function* waitForReplication(log: Log, { clock }: StorageEnv): Generator<Pause, void> {
  const { logEndOffset } = log
  const untilMs = clock.monotonicMs() + replicatedWithinMs
  while (log.highWatermark < logEndOffset && clock.monotonicMs() < untilMs) yield 'wait'
}

const measureLog = ({ segments, sizeBytes, logStartOffset, logEndOffset }: Log): LogFigures => ({
  segments: segments.count,
  sizeBytes,
  logStartOffset,
  logEndOffset,
})

function roll(log: Log): Removed {
  log.roll()
  return nothingRemoved
}

function applyRetention(log: Log, env: StorageEnv): Removed {
  const start = log.logStartOffset
  const bytes = deleteExpired(log, env)
  return { bytes, records: log.logStartOffset - start }
}

/** Returns the reason if it cannot be compacted. */
function* compact(log: Log, cleaner: Cleaner): Generator<Pause, Removed | FailureReason> {
  if (!log.config.compact) return 'its cleanup.policy does not contain compact'
  if (!mayBeCompacted(log)) return 'it is being copied to another log directory'
  // Without a result, the generation tells whether there was nothing to compact, or whether the pass was abandoned.
  const { generation } = log
  const result = yield* cleaner.cleanNow(log)
  const problem = cleaner.whyUncleanable(log)
  if (problem !== undefined) return `its records cannot be compacted: ${problem}`
  if (result !== undefined)
    return { bytes: result.bytesBefore - result.bytesAfter, records: result.recordsBefore - result.recordsAfter }
  return log.generation === generation ? nothingRemoved : 'segments were deleted during the pass: try again'
}
