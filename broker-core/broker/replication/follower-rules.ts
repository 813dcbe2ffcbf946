import { batchBaseOffset, batchLastOffset } from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import type { PartitionLog } from '../storage/partition-log.ts'

/** What a follower does with responses that are not simply records: REPL-13, 14 and 16 as functions. */

/** REPL-13: the offset to truncate to when the leader reports where the histories diverge. Never above the follower's own end. */
export function truncationPoint(
  leader: { readonly epoch: number; readonly endOffset: number },
  own: { readonly epoch: number; readonly endOffset: number },
  logEndOffset: number,
): number {
  const knowsEpoch = own.epoch === leader.epoch
  const ownEnd = own.epoch < 0 ? 0 : own.endOffset
  return Math.min(knowsEpoch ? Math.min(leader.endOffset, ownEnd) : ownEnd, logEndOffset)
}

type OutOfRangeAction =
  | { readonly kind: 'truncate'; readonly to: number }
  | { readonly kind: 'restart'; readonly at: number }
  | { readonly kind: 'continue' }

/** REPL-14: the follower's log end lies outside of the leader's log. */
export function afterOutOfRange(
  leader: { readonly logStartOffset: number; readonly logEndOffset: number },
  ownLogEndOffset: number,
): OutOfRangeAction {
  if (leader.logEndOffset < ownLogEndOffset) return { kind: 'truncate', to: leader.logEndOffset }
  if (leader.logStartOffset > ownLogEndOffset) return { kind: 'restart', at: leader.logStartOffset }
  return { kind: 'continue' }
}

/** REPL-16: how to react to the error of one partition. `wait`: do nothing until the metadata has a newer epoch. */
export function afterError(error: string): 'out-of-range' | 'wait' | 'back-off' {
  switch (error) {
    case 'OFFSET_OUT_OF_RANGE':
      return 'out-of-range'
    case 'FENCED_LEADER_EPOCH':
      return 'wait'
    default:
      return 'back-off'
  }
}

/** After DeleteRecords the leader's log may begin within a batch: a log that is still empty takes that batch whole. */
export function startWithWhole(log: PartitionLog, records: Uint8Array): void {
  const { logStartOffset, logEndOffset } = log
  if (logStartOffset !== logEndOffset || batchEnd(records, 0) < 0) return
  const baseOffset = batchBaseOffset(records, 0)
  if (baseOffset < logEndOffset && batchLastOffset(records, 0) >= logEndOffset) log.truncateFullyAndStartAt(baseOffset)
}
