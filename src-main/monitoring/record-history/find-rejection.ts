// A search by key cannot find a record that the broker rejected. This file checks whether the newest record with that key was rejected.
// In the evidence, `matches` is the result of the search, `row` is the newest record that it found, and `observed` has the requests that
// the brokers have seen.
import type { RejectedBatch } from '../../../broker-core/traffic/record-history/rejections.ts'
import type { RecordEvidence } from './record-evidence.ts'

/**
 * Returns the rejected batch that had the newest record with the given key. Returns undefined if the log has that record or a newer
 * one, or if such a record may have been deleted from it.
 */
export function findRejection(
  evidence: Pick<RecordEvidence, 'key' | 'row' | 'matches' | 'observed' | 'logStarts'>,
): RejectedBatch | undefined {
  const { key, row, matches, observed, logStarts = [] } = evidence
  if (key === null || matches === null) return undefined
  // A gap is a part of the topic that was not searched. Stopping at the limit of matches only leaves out older records.
  const maySearchHaveMissedNewer = matches.coverage.gaps.some(it => it.reason !== 'limit')
  if (maySearchHaveMissedNewer) return undefined
  const newestInLogMs = row?.timestampMs ?? -Infinity
  // `batch.keys` maps each key to the timestamp of its record.
  const isNewer = (batch: RejectedBatch) => (batch.keys.get(key) ?? -Infinity) > newestInLogMs
  const rejection = listRejections(observed).findLast(isNewer)
  if (rejection === undefined) return undefined
  // The producer may have retried successfully, and retention may have deleted that record since. Retention deletes the oldest records
  // first, so this is ruled out if the partition still has a record from before the rejection.
  const hasOlderMatchInPartition = rejection.partition === row?.partition
  if (hasOlderMatchInPartition) return rejection
  // `logStarts` lists the partitions from which records were deleted, and is null if that is unknown.
  if (logStarts === null) return undefined
  const start = logStarts.find(it => it.partition === rejection.partition)
  if (start === undefined) return rejection
  const beginsWithOlderRecord = (start.timestampMs ?? Infinity) < (rejection.keys.get(key) ?? 0)
  return beginsWithOlderRecord ? rejection : undefined
}

/** Lists the batches that any broker has rejected, oldest first. */
export const listRejections = ({ brokers }: RecordEvidence['observed']): RejectedBatch[] =>
  brokers.flatMap(it => it.rejections).sort((one, other) => one.atMs - other.atMs)
