// A search by key cannot find a record that the broker rejected. This file checks whether the newest record with that key was rejected.
// Example: the newest `order-7` in the log is from 10:00, and a broker has rejected a batch with an `order-7` from 10:05.
import type { RejectedBatch } from '../../../broker-core/traffic/record-history/rejections.ts'
import type { LogStart, RecordEvidence } from './record-evidence.ts'

/**
 * Returns the rejected batch that had the newest record with the given key. Returns undefined if the log has that record or a newer
 * one, or if such a record may have been deleted from it.
 */
export function findRejection(
  evidence: Pick<RecordEvidence, 'key' | 'row' | 'matches' | 'observed' | 'logStarts'>,
): RejectedBatch | undefined {
  const { key, row: newestMatch, matches: searchResult, observed: observedRequests, logStarts = [] } = evidence
  if (key === null || searchResult === null) return undefined
  // A gap is a part of the topic that was not searched. Stopping at the limit of matches only leaves out older records.
  const maySearchHaveMissedNewer = searchResult.coverage.gaps.some(it => it.reason !== 'limit')
  if (maySearchHaveMissedNewer) return undefined
  const newestInLogMs = newestMatch?.timestampMs ?? null
  const rejection = listRejections(observedRequests).findLast(batch => hasNewerRecord(batch, key, newestInLogMs))
  if (rejection === undefined) return undefined

  // The producer may have retried successfully, and retention may have deleted that record since. Retention deletes the oldest records
  // first, so this is ruled out if the partition still has a record from before the rejection.
  const hasOlderMatchInPartition = rejection.partition === newestMatch?.partition
  const rejectedRecordMs = rejection.keys.get(key)!
  const isDeletionRuledOut = hasOlderMatchInPartition || hasAllRecordsSince(rejectedRecordMs, rejection.partition, logStarts)
  return isDeletionRuledOut ? rejection : undefined
}

/** Whether the batch has a record with this key that is newer than the one in the log. `newestInLogMs` is null if the log has none. */
function hasNewerRecord({ keys: timestampsByKey }: RejectedBatch, key: string, newestInLogMs: number | null): boolean {
  const rejectedRecordMs = timestampsByKey.get(key)
  if (rejectedRecordMs === undefined) return false
  return newestInLogMs === null || rejectedRecordMs > newestInLogMs
}

/**
 * Whether a partition is known to have lost no record since this time. `logStarts` has the oldest remaining record of each partition from
 * which records were deleted. It is null if that could not be read.
 */
function hasAllRecordsSince(timestampMs: number, partition: number, logStarts: readonly LogStart[] | null): boolean {
  if (logStarts === null) return false
  const oldestRemaining = logStarts.find(it => it.partition === partition)
  const hasNoDeletions = oldestRemaining === undefined
  if (hasNoDeletions) return true
  // Without a timestamp, the partition is empty or the age of its first record is unknown.
  return oldestRemaining.timestampMs !== undefined && oldestRemaining.timestampMs < timestampMs
}

/** Lists the batches that any broker has rejected, oldest first. */
export const listRejections = ({ brokers }: RecordEvidence['observed']): RejectedBatch[] =>
  brokers.flatMap(it => it.rejections).sort((one, other) => one.atMs - other.atMs)
