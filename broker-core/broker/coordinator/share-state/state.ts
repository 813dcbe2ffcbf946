import type { ShareStateRecord } from '../../../kafka/protocol/persisted/share/share-record.ts'
import { shareKey } from './share-key.ts'
import { combinedBatches, noBatches } from './state-batches.ts'
import type { SharePartitionId, ShareStateChange } from './store.ts'

/** A snapshot with the updates that followed it. */
export interface SharePartitionState extends ShareStateChange {
  readonly id: SharePartitionId
  readonly snapshotEpoch: number
  readonly createTimestamp: number
  readonly updateCount: number
}

/** The share partitions of one partition of `__share_group_state`, by `shareKey`. */
export type ShareStates = Map<string, SharePartitionState>

/** As a start offset: none has been chosen yet, or in an update, the stored one stays. */
export const notGiven = -1

export function evolveShareStates(states: ShareStates, fact: ShareStateRecord): void {
  const key = shareKey(fact.key)
  const before = states.get(key)
  if (fact.value === null) {
    if (fact.type === 'ShareSnapshot') states.delete(key)
    return
  }
  const { deliveryCompleteCount, snapshotEpoch } = fact.value
  // In a pruned log, updates may come before the first snapshot of their share partition.
  const base = fact.type === 'ShareSnapshot' ? fact.value : before
  if (base === undefined) return
  const isUpdate = base === before
  const startOffset = fact.value.startOffset === notGiven ? base.startOffset : fact.value.startOffset
  states.set(key, {
    id: before?.id ?? fact.key,
    snapshotEpoch,
    createTimestamp: base.createTimestamp,
    updateCount: isUpdate ? before.updateCount + 1 : 0,
    stateEpoch: base.stateEpoch,
    leaderEpoch: Math.max(fact.value.leaderEpoch, before?.leaderEpoch ?? notGiven),
    startOffset,
    deliveryCompleteCount,
    stateBatches: combinedBatches(isUpdate ? before.stateBatches : noBatches, fact.value.stateBatches, startOffset),
  })
}
