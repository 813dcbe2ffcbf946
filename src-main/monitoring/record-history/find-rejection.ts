// A search by key does not find a record that the broker rejected. This file checks whether the newest record with that key was such a one.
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
  const maySearchHaveMissedNewer = matches.coverage.gaps.some(it => it.reason !== 'limit')
  if (maySearchHaveMissedNewer) return undefined
  const newestInLogMs = row?.timestampMs ?? -Infinity
  // `batch.keys` maps each key to the timestamp of its record.
  const isNewer = (batch: RejectedBatch) => (batch.keys.get(key) ?? -Infinity) > newestInLogMs
  const rejection = listRejections(observed).findLast(isNewer)
  if (rejection === undefined) return undefined
  // A retry may have succeeded and been deleted since. Records are deleted oldest first, so an older one in the partition rules that out.
  const hasOlderMatchInPartition = rejection.partition === row?.partition
  if (hasOlderMatchInPartition) return rejection
  // `logStarts` lists the partitions from which records were deleted, and is null if that is unknown.
  if (logStarts === null) return undefined
  const start = logStarts.find(it => it.partition === rejection.partition)
  if (start === undefined) return rejection
  const beginsWithOlderRecord = (start.timestampMs ?? Infinity) < (rejection.keys.get(key) ?? 0)
  return beginsWithOlderRecord ? rejection : undefined
}

/** Oldest first. */
export const listRejections = ({ brokers }: RecordEvidence['observed']): RejectedBatch[] =>
  brokers.flatMap(it => it.rejections).sort((one, other) => one.atMs - other.atMs)
