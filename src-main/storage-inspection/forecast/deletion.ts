import type { LogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import {
  countToDelete,
  judgeSegments,
  type RetentionLimits,
  type RetentionVerdict,
} from '../../../broker-core/broker/storage/retention.ts'
import type { DeletionForecast, GroupLoss, SegmentForecast } from '../../contract/views/forecast.ts'
import { dueAfter, type ForecastGroupOffset, type ReplicaLog } from './stored-replica.ts'

const groupsMax = 1_000

/** Predicts when and why each segment is deleted, using the brokers' own rules. Ignores compaction. */
export function forecastSegmentDeletions(log: ReplicaLog, config: LogConfig, nowMs: number): SegmentForecast[] {
  const limits = toRetentionLimits(log, config, nowMs)
  const deleted = countToDelete(log.segments, limits)
  const verdicts = [...judgeSegments(log.segments, limits)]
  /** The earlier segment that becomes deletable last. No later segment can be deleted before it. */
  let slowest = { baseOffset: -1, afterMs: -Infinity }
  return log.segments.map(({ baseOffset, endOffset, sizeBytes, newestMs }, index): SegmentForecast => {
    const verdict = verdicts[index] as RetentionVerdict
    const isDelayed = slowest.afterMs > verdict.afterMs && slowest.afterMs >= nowMs
    // A delayed segment does not replace `slowest`, because the segment that delays it is still the one to wait for.
    if (verdict.afterMs >= slowest.afterMs) slowest = { baseOffset, afterMs: verdict.afterMs }
    return {
      baseOffset,
      endOffset,
      sizeBytes,
      newestMs,
      reason: verdict.reason,
      isDeleted: index < deleted,
      waitsFor: isDelayed ? slowest.baseOffset : null,
      dueMs: slowest.afterMs === -Infinity ? nowMs : dueAfter(slowest.afterMs),
      dueBytes: verdict.missingBytes === Infinity ? null : Math.max(0, verdict.missingBytes),
      compaction: null,
      cleanableMs: null,
    }
  })
}

const toRetentionLimits = ({ logStartOffset, highWatermark }: ReplicaLog, config: LogConfig, nowMs: number): RetentionLimits => ({
  deletesByPolicy: config.delete,
  retentionMs: config.retentionMs,
  retentionBytes: config.retentionBytes,
  logStartOffset,
  highWatermark,
  nowMs,
})

/** Predicts what the next retention check deletes, and which groups have not consumed it. Inspects only as many segments as necessary. */
export function forecastDeletion(
  log: ReplicaLog,
  {
    config,
    readers,
    nowMs,
  }: { readonly config: LogConfig; readonly readers: readonly ForecastGroupOffset[]; readonly nowMs: number },
): DeletionForecast {
  const { segments, logStartOffset } = log
  const deleted = segments.slice(0, countToDelete(segments, toRetentionLimits(log, config, nowMs)))
  const logStart = Math.max(logStartOffset, deleted.at(-1)?.endOffset ?? 0)
  return {
    segments: deleted.length,
    logStart,
    records: logStart - logStartOffset,
    bytes: deleted.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    groups: countGroupLosses(logStart, logStartOffset, readers),
  }
}

/** The records that each group would miss if the log start offset advanced to `logStart`. */
export const countGroupLosses = (logStart: number, logStartNow: number, readers: readonly ForecastGroupOffset[]): GroupLoss[] =>
  groupLosses(readers.map(({ group, offset }) => ({ group, unreadRecords: logStart - Math.max(offset, logStartNow) })))

/** Adds up the losses of each group, highest first. */
export function groupLosses(losses: readonly GroupLoss[]): GroupLoss[] {
  const byGroup = new Map<string, number>()
  for (const { group, unreadRecords } of losses)
    if (unreadRecords > 0) byGroup.set(group, (byGroup.get(group) ?? 0) + unreadRecords)
  return [...byGroup]
    .map(([group, unreadRecords]) => ({ group, unreadRecords }))
    .sort((a, b) => b.unreadRecords - a.unreadRecords || (a.group < b.group ? -1 : 1))
    .slice(0, groupsMax)
}
