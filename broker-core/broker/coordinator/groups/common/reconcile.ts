// Reconciles a member's partitions with its target assignment (KIP-848). A member is in one of three states:
// - `stable`: it has all the partitions of its target.
// - `unrevoked`: it must confirm that it has revoked some partitions, before it gets new ones.
// - `unreleased`: it is waiting for partitions that other members still have.
// `Owned` maps topic id → partition → the member epoch in which the partition was assigned.
import type { TopicIdPartitions, MemberProgress, Owned, TargetAssignment } from './members.ts'

interface Reconciliation {
  /** The member's current epoch, state and partitions. */
  readonly progress: MemberProgress
  readonly target: TargetAssignment
  readonly targetEpoch: number
  /** The partitions that the member's heartbeat says it owns. Null if the heartbeat omits them. */
  readonly reported: readonly TopicIdPartitions[] | null
  /** The subscription changed, so partitions outside of it must be given up even before there is a new target. */
  readonly hasNewSubscription: boolean
  /** Whether another member owns the partition, or has not revoked it yet. */
  isTaken(topicId: string, partition: number): boolean
}

/**
 * CG-05: the next step of a member towards its target. It first gives partitions up. Then it moves to the target's epoch and gets
 * the free partitions, and waits for those that others have not released. Returns the same object when there is nothing to do.
 */
export function reconcile(reconciliation: Reconciliation): MemberProgress {
  const { progress, targetEpoch } = reconciliation
  switch (progress.state) {
    case 'stable':
      return progress.epoch === targetEpoch && !reconciliation.hasNewSubscription
        ? progress
        : computeNextStep(reconciliation, progress.epoch)
    case 'unrevoked':
      // Nothing changes until a heartbeat confirms the revocation.
      return mayOwnAny(reconciliation.reported, progress.pendingRevocation)
        ? progress
        : computeNextStep(reconciliation, Math.min(progress.epoch + 1, targetEpoch))
    case 'unreleased':
      return computeNextStep(reconciliation, progress.epoch)
  }
}

/** A member that has to revoke partitions gets `epochWhileRevoking`. Any other member moves to the target's epoch. */
function computeNextStep(reconciliation: Reconciliation, epochWhileRevoking: number): MemberProgress {
  const { progress, target, targetEpoch } = reconciliation
  const kept = intersection(progress.assigned, target)
  const toRevoke = difference(progress.assigned, kept)
  if (toRevoke.size > 0 && mayOwnAny(reconciliation.reported, toRevoke)) {
    return updateProgress(progress, {
      epoch: epochWhileRevoking,
      state: 'unrevoked',
      assigned: kept,
      pendingRevocation: toRevoke,
    })
  }
  const { added, isWaiting } = findFreePartitions(reconciliation, kept)
  const assigned = union(kept, added, targetEpoch)
  return updateProgress(progress, {
    epoch: targetEpoch,
    state: isWaiting ? 'unreleased' : 'stable',
    assigned,
    pendingRevocation: new Map(),
  })
}

/** Returns `before` itself if nothing has changed. */
function updateProgress(before: MemberProgress, next: Omit<MemberProgress, 'previousEpoch'>): MemberProgress {
  const isSame =
    before.epoch === next.epoch &&
    before.state === next.state &&
    haveSamePartitions(before.assigned, next.assigned) &&
    haveSamePartitions(before.pendingRevocation, next.pendingRevocation)
  return isSame ? before : { ...next, previousEpoch: before.epoch }
}

/** Returns the partitions of the target that the member can get now (`added`), and whether it has to wait for others. */
function findFreePartitions(
  { isTaken, target }: Reconciliation,
  kept: Owned,
): { readonly added: TargetAssignment; readonly isWaiting: boolean } {
  const added = new Map<string, Set<number>>()
  let isWaiting = false
  for (const [topicId, partitions] of target) {
    for (const partition of partitions) {
      if (kept.get(topicId)?.has(partition) === true) continue
      if (isTaken(topicId, partition)) {
        isWaiting = true
        continue
      }
      const addedOfTopic = added.get(topicId)
      if (addedOfTopic === undefined) added.set(topicId, new Set([partition]))
      else addedOfTopic.add(partition)
    }
  }
  return { added, isWaiting }
}

/** Whether a member may still own one of `partitions`. This has to be assumed if its heartbeat omits what it owns. */
function mayOwnAny(reported: readonly TopicIdPartitions[] | null, partitions: Owned): boolean {
  if (reported === null) return true
  return reported.some(({ topicId, partitions: ids }) => ids.some(id => partitions.get(topicId)?.has(id) === true))
}

/** CG-07: whether the member reports only partitions that it was assigned. */
export function ownsOnly(reported: readonly TopicIdPartitions[] | null, assigned: Owned): boolean {
  if (reported === null) return false
  return reported.every(({ topicId, partitions }) => partitions.every(id => assigned.get(topicId)?.has(id) === true))
}

/** Whether a member reports exactly the partitions that it is assigned. */
export function reportsExactly(reported: readonly TopicIdPartitions[] | null, assigned: Owned): boolean {
  if (reported === null || !ownsOnly(reported, assigned)) return false
  const count = reported.reduce((sum, { partitions }) => sum + partitions.length, 0)
  return count >= [...assigned.values()].reduce((sum, partitions) => sum + partitions.size, 0)
}

export function haveSamePartitions(left: Owned, right: Owned): boolean {
  if (left.size !== right.size) return false
  for (const [topicId, partitions] of left) {
    const others = right.get(topicId)
    if (others?.size !== partitions.size) return false
    for (const partition of partitions.keys()) if (!others.has(partition)) return false
  }
  return true
}

export function sameTarget(left: TargetAssignment | undefined, right: TargetAssignment): boolean {
  if (left === undefined || left.size !== right.size) return false
  for (const [topicId, partitions] of left) {
    const others = right.get(topicId)
    if (others?.size !== partitions.size) return false
    for (const partition of partitions) if (!others.has(partition)) return false
  }
  return true
}

export const listPartitions = (owned: Owned | TargetAssignment): readonly TopicIdPartitions[] =>
  [...owned].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions.keys()].toSorted((a, b) => a - b) }))

function intersection(owned: Owned, target: TargetAssignment): Owned {
  return filterPartitions(owned, (topicId, partition) => target.get(topicId)?.has(partition) === true)
}

function difference(owned: Owned, without: Owned): Owned {
  return filterPartitions(owned, (topicId, partition) => without.get(topicId)?.has(partition) !== true)
}

function filterPartitions(owned: Owned, keeps: (topicId: string, partition: number) => boolean): Owned {
  const result = new Map<string, ReadonlyMap<number, number>>()
  for (const [topicId, partitions] of owned) {
    const kept = new Map([...partitions].filter(([partition]) => keeps(topicId, partition)))
    if (kept.size > 0) result.set(topicId, kept)
  }
  return result
}

/** The added partitions are marked as assigned in `epoch`. */
function union(kept: Owned, added: TargetAssignment, epoch: number): Owned {
  const result = new Map(kept)
  for (const [topicId, partitions] of added) {
    const all = new Map(result.get(topicId))
    for (const partition of partitions) all.set(partition, epoch)
    result.set(topicId, all)
  }
  return result
}
