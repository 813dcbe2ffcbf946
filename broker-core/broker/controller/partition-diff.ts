// Builds a PartitionChangeRecord from the state of a partition before and after a change. As in Kafka, the record has only the fields
// that differ. An unchanged list is null, and the leader and the leader recovery state each have a special value for "unchanged".

import type { PartitionImage } from './image.ts'
import { leaderUnchanged, partitionChange, type PartitionChangeRecord } from './metadata-records.ts'

/** The epochs are left out, because they are increased when the record is applied. */
type PartitionState = Omit<PartitionImage, 'partition' | 'leaderEpoch' | 'partitionEpoch'>

const recoveryStateUnchanged = -1

/** Returns undefined if nothing differs. */
export function buildPartitionChangeRecord(
  topicId: string,
  before: PartitionImage,
  after: PartitionState,
): PartitionChangeRecord | undefined {
  const removesReplica = before.replicas.some(replica => !after.replicas.includes(replica))
  // REPL-10: a record that names the leader increases the leader epoch, even if it is the same leader. That fences a removed replica.
  const needsNewLeaderEpoch = after.leader !== before.leader || removesReplica
  const hasNewRecoveryState = after.leaderRecoveryState !== before.leaderRecoveryState
  const record: PartitionChangeRecord = {
    ...partitionChange(topicId, before.partition),
    isr: listIfChanged(before.isr, after.isr),
    leader: needsNewLeaderEpoch ? after.leader : leaderUnchanged,
    replicas: listIfChanged(before.replicas, after.replicas),
    addingReplicas: listIfChanged(before.addingReplicas, after.addingReplicas),
    removingReplicas: listIfChanged(before.removingReplicas, after.removingReplicas),
    eligibleLeaderReplicas: listIfChanged(before.eligibleLeaderReplicas, after.eligibleLeaderReplicas),
    lastKnownElr: listIfChanged(before.lastKnownElr, after.lastKnownElr),
    leaderRecoveryState: hasNewRecoveryState ? after.leaderRecoveryState : recoveryStateUnchanged,
    directories: listIfChanged(before.directories, after.directories),
  }
  return changesAnything(record) ? record : undefined
}

function listIfChanged<T>(before: readonly T[], after: readonly T[]): readonly T[] | null {
  const isUnchanged = before.length === after.length && before.every((item, index) => item === after[index])
  return isUnchanged ? null : after
}

function changesAnything(record: PartitionChangeRecord): boolean {
  if (record.leader !== leaderUnchanged || record.leaderRecoveryState !== recoveryStateUnchanged) return true
  const lists = [
    record.isr,
    record.replicas,
    record.addingReplicas,
    record.removingReplicas,
    record.directories,
    record.eligibleLeaderReplicas,
    record.lastKnownElr,
  ]
  return lists.some(list => list !== null)
}
