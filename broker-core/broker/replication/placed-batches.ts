import { batchBaseOffset, stampOffsetAndEpoch } from '../../kafka/records/batch-header.ts'
import { batchStarts } from '../../kafka/records/batch-iterator.ts'
import type { PartitionLog } from '../storage/partition-log.ts'

/**
 * Batches that are imported ("placed") from another cluster, and keep their original offsets. Kafka's protocol has no API for this, so only
 * the program that runs the broker can do it.
 */
export interface PlacedBatches {
  readonly topicId: string
  readonly partition: number
  /** The expected log end offset before the append. A log that has never had a record is moved forward to start here. */
  readonly endOffset: number
  /** Complete, validated batches in offset order, from `endOffset` on. The append overwrites their leader epoch in these bytes. */
  readonly batches: Uint8Array
  /** Set for the last append of a partition's import, after which the log is flushed. */
  readonly isLast: boolean
}

/** Appends the batches to the leader's log. Returns OFFSET_OUT_OF_RANGE, and changes nothing, if the log does not end at `endOffset`. */
export function appendAtOwnOffsets(
  log: PartitionLog,
  { batches, endOffset, isLast }: PlacedBatches,
  leaderEpoch: number,
): 'NONE' | 'OFFSET_OUT_OF_RANGE' {
  if (log.logEndOffset === 0 && endOffset > 0) {
    log.truncateFullyAndStartAt(endOffset)
    log.beginLeaderEpoch(leaderEpoch)
  }
  if (log.logEndOffset !== endOffset) return 'OFFSET_OUT_OF_RANGE'
  for (const at of batchStarts(batches)) stampOffsetAndEpoch(batches, at, batchBaseOffset(batches, at), leaderEpoch)
  // Unlike a leader's append, a follower's does not assign new offsets.
  log.appendAsFollower(batches, { leaderEpochMax: leaderEpoch })
  if (isLast) log.flush()
  return 'NONE'
}
