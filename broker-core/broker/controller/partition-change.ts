// Decides the next leader, ISR and replicas of one partition, like Kafka's PartitionChangeBuilder.
// The ELR is the set of eligible leader replicas (KIP-966): replicas that left the ISR when it fell below min.insync.replicas, and still
// have all committed records. In a cluster without that feature, the last replica stays in the ISR instead, even while it is offline.
// Example: leader 1, ISR [1, 2], min.insync.replicas 2. Broker 1 is fenced, so the caller requests the ISR [2]. The resulting
// PartitionChangeRecord has leader 2, ISR [2] and ELR [1].
// If no replica is known to have all committed records, "unclean recovery" chooses the leader. It happens elsewhere: the controller waits
// for the last leader, compares the replicas' logs, and passes the best replica to this file as `recoveredLeader`.

import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { PartitionImage } from './image.ts'
import { noLeader, type PartitionChangeRecord } from './metadata-records.ts'
import { buildPartitionChangeRecord } from './partition-diff.ts'

/**
 * `preferred`: the first replica if possible. `online`: keep a working leader, otherwise any in-sync replica. `unclean`: if there
 * is no other way, any live replica.
 */
export type Election = 'preferred' | 'online' | 'unclean'

export interface ChangeContext {
  readonly topicId: string
  /** True if the broker is unfenced, is not shutting down or being removed, and still has the log directory of its replica. */
  isAcceptableLeader(brokerId: number, directoryId: string | undefined): boolean
  /** When the ISR falls below this size, replicas move into the ELR (LEAD-04). */
  readonly minInsyncReplicas: number
  /** Feature `eligible.leader.replicas.version` is 1 or higher. */
  readonly hasElr: boolean
  readonly election?: Election
}

/** The requested changes. Everything else follows from them. */
export interface WantedChange {
  readonly isr?: readonly number[]
  readonly replicas?: readonly number[]
  readonly addingReplicas?: readonly number[]
  readonly removingReplicas?: readonly number[]
  readonly leaderRecoveryState?: 0 | 1
  /** LEAD-06: replicas whose broker shut down uncleanly, so that they may lack the newest records. */
  readonly uncleanShutdownReplicas?: readonly number[]
  /** LEAD-07: the replica that unclean recovery has chosen. */
  readonly recoveredLeader?: number
  /** The log directory ids, in the same order as `replicas`. */
  readonly directories?: readonly string[]
}

/** The leader recovery state RECOVERING (KIP-704). RECOVERED is 0. */
const recovering = 1

/** The state that the partition is to have. The steps of `changeRecordFor` update it in place, one after the other. */
interface TargetState {
  isr: readonly number[]
  replicas: readonly number[]
  addingReplicas: readonly number[]
  removingReplicas: readonly number[]
  eligibleLeaderReplicas: readonly number[]
  /** Holds the last leader once the ISR has become empty, for unclean recovery. */
  lastKnownElr: readonly number[]
  leaderRecoveryState: 0 | 1
  leader: number
}

/**
 * Returns the record that brings one partition into the right state: it finishes a complete reassignment, moves replicas between
 * ISR and ELR, and elects a leader (LEAD-01 to LEAD-09). Undefined when nothing would change.
 */
export function changeRecordFor(
  partition: PartitionImage,
  context: ChangeContext,
  requested: WantedChange = {},
): PartitionChangeRecord | undefined {
  const target: TargetState = {
    isr: requested.isr ?? partition.isr,
    replicas: requested.replicas ?? partition.replicas,
    addingReplicas: requested.addingReplicas ?? partition.addingReplicas,
    removingReplicas: requested.removingReplicas ?? partition.removingReplicas,
    eligibleLeaderReplicas: partition.eligibleLeaderReplicas,
    lastKnownElr: partition.lastKnownElr,
    leaderRecoveryState: requested.leaderRecoveryState ?? partition.leaderRecoveryState,
    leader: partition.leader,
  }

  completeReassignment(target)
  const uncleanShutdownReplicas = requested.uncleanShutdownReplicas ?? []
  if (context.hasElr) updateElr(partition, context, target, uncleanShutdownReplicas)
  else markIfLastReplicaIsUnclean(partition, target, uncleanShutdownReplicas)

  const electionResult = elect(partition, context, target, requested.recoveredLeader)
  applyElection(partition, target, electionResult)

  const hasIsrBecomeEmpty = target.isr.length === 0 && partition.isr.length > 0
  if (hasIsrBecomeEmpty) {
    if (context.hasElr) rememberLastLeader(partition, target)
    else retainLastIsr(partition, target)
  }

  const directories = listDirectories(target.replicas, partition, requested)
  return buildPartitionChangeRecord(context.topicId, partition, { ...target, directories })
}

/** LEAD-07: the partition has no leader, and no replica is known to have all committed records. */
export function needsUncleanRecovery(partition: PartitionImage): boolean {
  if (partition.leader !== noLeader || partition.eligibleLeaderReplicas.length > 0) return false
  // Without ELR, the last replica never leaves the ISR. RECOVERING then shows that its log may be incomplete.
  const hasOnlyIncompleteReplica = partition.isr.length === 1 && partition.leaderRecoveryState === recovering
  return partition.isr.length === 0 || hasOnlyIncompleteReplica
}

/**
 * Returns the last leader of a partition that needs unclean recovery. That is the only member of its ISR or, if the ISR is empty,
 * of its last known ELR. Undefined if there is not exactly one.
 */
export function findLastLeader({ isr, lastKnownElr }: PartitionImage): number | undefined {
  const [lastLeader, ...otherReplicas] = isr.length > 0 ? isr : lastKnownElr
  return otherReplicas.length === 0 ? lastLeader : undefined
}

/** LEAD-09: completes a reassignment once the added replicas are in sync. If the replica set shrinks, all that remain must be in sync. */
function completeReassignment(target: TargetState): void {
  if (target.addingReplicas.length === 0 && target.removingReplicas.length === 0) return
  const replicas = target.replicas.filter(replica => !target.removingReplicas.includes(replica))
  const isr = target.isr.filter(replica => !target.removingReplicas.includes(replica))
  const isShrinking = target.addingReplicas.length < target.removingReplicas.length
  const mustBeInSync = isShrinking ? replicas : target.addingReplicas
  const isComplete = replicas.length > 0 && isr.length > 0 && mustBeInSync.every(replica => isr.includes(replica))
  if (!isComplete) return
  target.replicas = replicas
  target.isr = isr
  target.addingReplicas = []
  target.removingReplicas = []
}

/** LEAD-04: while the ISR is below its minimum, replicas that leave it join the ELR, unless they shut down uncleanly. */
function updateElr(
  partition: PartitionImage,
  context: ChangeContext,
  target: TargetState,
  uncleanShutdownReplicas: readonly number[],
): void {
  const minIsrSize = Math.min(context.minInsyncReplicas, target.replicas.length)
  if (target.isr.length >= minIsrSize) {
    target.eligibleLeaderReplicas = []
    target.lastKnownElr = []
    return
  }
  const candidates = new Set([...partition.eligibleLeaderReplicas, ...partition.isr])
  target.eligibleLeaderReplicas = [...candidates].filter(
    replica => !target.isr.includes(replica) && !uncleanShutdownReplicas.includes(replica) && target.replicas.includes(replica),
  )
}

/**
 * Without ELR, the last replica stays in the ISR even after an unclean shutdown. The partition is then marked as RECOVERING, to show
 * that the replica's log may be incomplete.
 */
function markIfLastReplicaIsUnclean(
  partition: PartitionImage,
  target: TargetState,
  uncleanShutdownReplicas: readonly number[],
): void {
  const hasUncleanIsrMember = partition.isr.some(replica => uncleanShutdownReplicas.includes(replica))
  if (target.isr.length === 0 && hasUncleanIsrMember) target.leaderRecoveryState = recovering
}

interface ElectionResult {
  readonly leader: number
  readonly isUnclean: boolean
}

/** Elects a replica with all committed records if there is one, and otherwise one that may lack some, if that is allowed. */
function elect(
  partition: PartitionImage,
  context: ChangeContext,
  target: TargetState,
  recoveredLeader: number | undefined,
): ElectionResult {
  const cleanLeader = findCleanLeader(partition, context, target)
  if (cleanLeader !== undefined) return { leader: cleanLeader, isUnclean: false }
  const uncleanLeader = findUncleanLeader(partition, context, target, recoveredLeader)
  if (uncleanLeader !== undefined) return { leader: uncleanLeader, isUnclean: true }
  return { leader: noLeader, isUnclean: false }
}

/** Tries these in order: the preferred replica (in a preferred election), the current leader, and any other replica. */
function findCleanLeader(partition: PartitionImage, context: ChangeContext, target: TargetState): number | undefined {
  const mustCompareLogsFirst = needsUncleanRecovery(partition) && target.replicas.length > 1
  if (mustCompareLogsFirst) return undefined
  // LEAD-05: the ELR is used only if the ISR is empty, because an ELR member might lack records that it had not flushed.
  const candidates = context.hasElr && target.isr.length === 0 ? target.eligibleLeaderReplicas : target.isr
  const isAcceptable = (replica: number): boolean => context.isAcceptableLeader(replica, findDirectory(partition, replica))
  const canLead = (replica: number): boolean => candidates.includes(replica) && isAcceptable(replica)
  const [preferredReplica] = target.replicas
  if (context.election === 'preferred' && preferredReplica !== undefined && canLead(preferredReplica)) return preferredReplica
  if (target.replicas.includes(partition.leader) && canLead(partition.leader)) return partition.leader
  return target.replicas.find(canLead)
}

/** Tries the replica that unclean recovery has chosen, and then any live replica (in an unclean election). */
function findUncleanLeader(
  partition: PartitionImage,
  context: ChangeContext,
  target: TargetState,
  recoveredLeader: number | undefined,
): number | undefined {
  const isAcceptable = (replica: number): boolean => context.isAcceptableLeader(replica, findDirectory(partition, replica))
  const recoveryChoice = findSoleReplicaToRecover(partition, target) ?? recoveredLeader
  if (recoveryChoice !== undefined && isAcceptable(recoveryChoice)) return recoveryChoice
  return context.election === 'unclean' ? target.replicas.find(isAcceptable) : undefined
}

/** LEAD-07: if the last leader is the only replica, unclean recovery has no logs to compare, and chooses it at once. */
function findSoleReplicaToRecover(partition: PartitionImage, { replicas }: TargetState): number | undefined {
  if (replicas.length !== 1 || !needsUncleanRecovery(partition)) return undefined
  const [soleReplica] = replicas
  return soleReplica === findLastLeader(partition) ? soleReplica : undefined
}

function applyElection(partition: PartitionImage, target: TargetState, elected: ElectionResult): void {
  target.leader = elected.leader
  if (elected.leader === partition.leader) return
  if (elected.isUnclean) {
    // LEAD-03: records that only other replicas have are lost. The partition is marked until the new leader has recovered.
    target.isr = [elected.leader]
    // The ELR is cleared, because its replicas will lack what the new leader writes.
    target.eligibleLeaderReplicas = []
    target.lastKnownElr = []
    target.leaderRecoveryState = recovering
  } else if (elected.leader !== noLeader && !target.isr.includes(elected.leader)) {
    // LEAD-05: a leader from the ELR moves into the ISR.
    target.isr = [elected.leader]
    target.eligibleLeaderReplicas = target.eligibleLeaderReplicas.filter(replica => replica !== elected.leader)
  }
}

/** Stores the last leader as the last known ELR, where unclean recovery finds it. */
function rememberLastLeader(partition: PartitionImage, target: TargetState): void {
  if (target.replicas.includes(partition.leader)) target.lastKnownElr = [partition.leader]
}

/** Without ELR, the last in-sync replica stays in the ISR although it is offline, so that only it may lead again. */
function retainLastIsr(partition: PartitionImage, target: TargetState): void {
  target.isr = partition.isr.filter(replica => target.replicas.includes(replica))
  if (target.isr.length > 0) return
  // LEAD-03: a cancelled reassignment has removed the last in-sync replica. Another replica takes its place, but may lack records.
  target.isr = target.replicas.slice(0, 1)
  target.leaderRecoveryState = recovering
}

/** Returns the log directory of each of `replicas`: the requested one, or else the one that it already has. */
function listDirectories(replicas: readonly number[], partition: PartitionImage, requested: WantedChange): readonly string[] {
  return replicas.map(replica => findDirectory(requested, replica) ?? findDirectory(partition, replica) ?? zeroUuid)
}

const findDirectory = (
  { replicas = [], directories = [] }: Pick<WantedChange, 'replicas' | 'directories'>,
  replica: number,
): string | undefined => directories[replicas.indexOf(replica)]
