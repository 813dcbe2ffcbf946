import { basename } from 'node:path'
import { readBatchHeader } from '../../../broker-core/kafka/records/batch-header.ts'
import type { RecordHistory, StoredCopy } from '../../contract/views/record-history.ts'
import type { ReplicaFiles } from './record-location.ts'

/**
 * Finds a record in the files of its replicas, including those of stopped brokers. After a leader change, replicas can have different
 * records at one offset, so the leader epoch has to match too. `history` has what is known about the record, such as its position.
 * Each copy has the base offset of its segment, the byte position of its batch and, if it is known, its index in that batch.
 */
export function findStoredCopies(
  history: RecordHistory,
  replicas: readonly number[],
  openReplicaFiles: ReplicaFiles,
): StoredCopy[] {
  const { topic, position, outcome } = history
  // Don't search for a record that is known to be gone: after compaction, its batch would still cover its offset.
  if (position === null || position.leaderEpoch === null || outcome === 'compacted' || outcome === 'deleted') return []
  const { partition, offset, leaderEpoch } = position
  return replicas.flatMap(brokerId => {
    try {
      const log = openReplicaFiles(brokerId, topic, partition)
      const batch = log?.locate(offset)
      if (log === undefined || batch === undefined || batch.baseOffset > offset) return []
      // A size limit of 0 reads only the first batch.
      const header = readBatchHeader(log.read(offset, 0))
      if (header.leaderEpoch !== leaderEpoch) return []
      const copy = { brokerId, segment: Number.parseInt(basename(batch.segmentPath), 10), batch: batch.position }
      // The index follows from the offset only if compaction has removed no records from the batch.
      const hasAllOffsets = header.recordCount === batch.lastOffset - batch.baseOffset + 1
      return hasAllOffsets ? { ...copy, record: offset - batch.baseOffset } : copy
    } catch {
      // The broker has truncated or deleted the file in the meantime.
      return []
    }
  })
}
