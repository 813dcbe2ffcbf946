import { batchBaseOffset, stampOffsetAndEpoch } from '../../kafka/records/batch-header.ts'
import { batchStarts } from '../../kafka/records/batch-iterator.ts'
import type { PartitionLog } from '../storage/partition-log.ts'

/** Batches of another cluster that keep their offsets. Only the owner of a broker can ask for this, since no API does. */
export interface PlacedBatches {
  readonly topicId: string
  readonly partition: number
  /** Where the log must end. A log that never had a record begins here. */
  readonly endOffset: number
  /** Whole and checked, in order, from `endOffset` on. Their leader epoch is replaced in place. */
  readonly batches: Uint8Array
  /** Makes the log durable afterwards. */
  readonly isLast: boolean
}

/** Appends to a leader's log. Changes nothing if that ends elsewhere. */
export function appendPlaced(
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
  log.appendAsFollower(batches, { leaderEpochMax: leaderEpoch })
  if (isLast) log.flush()
  return 'NONE'
}
