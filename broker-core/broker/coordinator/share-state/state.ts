// The share coordinator's in-memory state, which it builds by applying the records of `__share_group_state` (KIP-932). A share partition
// is one topic partition as one share group sees it. A ShareSnapshot record replaces its state, and a ShareUpdate record amends it.
import type { ShareStateRecord } from '../../../kafka/protocol/persisted/share/share-record.ts'
import { shareKey } from './share-key.ts'
import { combinedBatches, noBatches } from './state-batches.ts'
import type { SharePartitionId, ShareStateChange } from './store.ts'

/** The latest snapshot of a share partition, merged with the updates that followed it. */
export interface SharePartitionState extends ShareStateChange {
  readonly id: SharePartitionId
  readonly snapshotEpoch: number
  readonly createTimestamp: number
  /** The number of updates since the snapshot. */
  readonly updateCount: number
}

/** The share partitions of one partition of `__share_group_state`, by `shareKey`. */
export type ShareStates = Map<string, SharePartitionState>

/** Kafka's value for an absent number. As a start offset, it means that none has been chosen yet or, in an update, that it is unchanged. */
export const notGiven = -1

/** Applies one record to `states`, in place. */
export function evolveShareStates(states: ShareStates, record: ShareStateRecord): void {
  const key = shareKey(record.key)
  const previous = states.get(key)
  if (record.value === null) {
    // A snapshot's tombstone deletes the share partition. An update's tombstone is ignored.
    if (record.type === 'ShareSnapshot') states.delete(key)
    return
  }
  const { deliveryCompleteCount, snapshotEpoch } = record.value
  // `base` provides the fields that an update does not change.
  const base = record.type === 'ShareSnapshot' ? record.value : previous
  // Ignore an update without an earlier snapshot, which happens after the start of the log has been deleted.
  if (base === undefined) return
  const isUpdate = base === previous
  const startOffset = record.value.startOffset === notGiven ? base.startOffset : record.value.startOffset
  states.set(key, {
    id: previous?.id ?? record.key,
    snapshotEpoch,
    createTimestamp: base.createTimestamp,
    updateCount: isUpdate ? previous.updateCount + 1 : 0,
    stateEpoch: base.stateEpoch,
    leaderEpoch: Math.max(record.value.leaderEpoch, previous?.leaderEpoch ?? notGiven),
    startOffset,
    deliveryCompleteCount,
    // State batches are offset ranges with their delivery state and count. An update adds to the stored ones.
    stateBatches: combinedBatches(isUpdate ? previous.stateBatches : noBatches, record.value.stateBatches, startOffset),
  })
}
