import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { PartitionImage } from './image.ts'
import { leaderUnchanged, noLeader, partitionChange, type PartitionChangeRecord } from './metadata-records.ts'

/**
 * `preferred`: the first replica if possible. `online`: keep a working leader, otherwise any in-sync replica. `unclean`: if there
 * is no other way, any live replica.
 */
export type Election = 'preferred' | 'online' | 'unclean'

export interface ChangeContext {
  readonly topicId: string
  /**
   * The broker is not fenced, not in controlled shutdown (even by the present decision), and has the directory of its replica.
   */
  isAcceptableLeader(brokerId: number, directoryId: string | undefined): boolean
  /** The topic's minimum. When the ISR falls below it, replicas move into the ELR (LEAD-04). */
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
  /** LEAD-06: replicas that may lack the newest records. */
  readonly uncleanShutdownReplicas?: readonly number[]
  /** LEAD-07: the replica that unclean recovery has chosen. */
  readonly recoveredLeader?: number
  /** One for each of `replicas`. */
  readonly directories?: readonly string[]
}

interface Target {
  isr: readonly number[]
  replicas: readonly number[]
  adding: readonly number[]
  removing: readonly number[]
  elr: readonly number[]
  lastKnownElr: readonly number[]
  recoveryState: 0 | 1
  leader: number
}

/**
 * Returns the record that brings one partition into the right state: it finishes a complete reassignment, moves replicas between
 * ISR and ELR, and elects a leader (LEAD-01 to LEAD-09). Undefined when nothing would change.
 */
export function changeRecordFor(
  partition: PartitionImage,
  context: ChangeContext,
  wanted: WantedChange = {},
): PartitionChangeRecord | undefined {
  const target: Target = {
    isr: wanted.isr ?? partition.isr,
    replicas: wanted.replicas ?? partition.replicas,
    adding: wanted.addingReplicas ?? partition.addingReplicas,
    removing: wanted.removingReplicas ?? partition.removingReplicas,
    elr: partition.eligibleLeaderReplicas,
    lastKnownElr: partition.lastKnownElr,
    recoveryState: wanted.leaderRecoveryState ?? partition.leaderRecoveryState,
    leader: partition.leader,
  }
  completeReassignment(target)
  const unclean = wanted.uncleanShutdownReplicas ?? []
  if (context.hasElr) updateElr(partition, context, target, unclean)
  // Without ELR the last replica stays in the ISR, so this state has to show that its log may be incomplete.
  else if (target.isr.length === 0 && partition.isr.some(replica => unclean.includes(replica))) target.recoveryState = 1
  const leader = elect(partition, context, target, wanted.recoveredLeader)
  applyElection(partition, target, leader)
  return buildRecord(partition, context, target, wanted)
}

/** LEAD-07: the partition has no leader, and no replica is known to have all committed records. */
export function needsUncleanRecovery(partition: PartitionImage): boolean {
  if (partition.leader !== noLeader || partition.eligibleLeaderReplicas.length > 0) return false
  return partition.isr.length === 0 || (partition.isr.length === 1 && partition.leaderRecoveryState === 1)
}

/** For a partition that needs unclean recovery; undefined if the metadata does not say. */
export function findLastLeader({ isr, lastKnownElr }: PartitionImage): number | undefined {
  const [last, ...others] = isr.length > 0 ? isr : lastKnownElr
  return others.length === 0 ? last : undefined
}

/**
 * LEAD-09: a reassignment is complete when every added replica is in sync and, if the number of replicas shrinks, every remaining
 * one is.
 */
function completeReassignment(target: Target): void {
  if (target.adding.length === 0 && target.removing.length === 0) return
  const replicas = target.replicas.filter(replica => !target.removing.includes(replica))
  const isr = target.isr.filter(replica => !target.removing.includes(replica))
  const required = target.adding.length < target.removing.length ? replicas : target.adding
  if (replicas.length === 0 || isr.length === 0 || !required.every(replica => isr.includes(replica))) return
  target.replicas = replicas
  target.isr = isr
  target.adding = []
  target.removing = []
}

/** LEAD-04: a replica that leaves an ISR below its minimum stays eligible, unless it stopped uncleanly. */
function updateElr(partition: PartitionImage, context: ChangeContext, target: Target, unclean: readonly number[]): void {
  if (target.isr.length >= Math.min(context.minInsyncReplicas, target.replicas.length)) {
    target.elr = []
    target.lastKnownElr = []
    return
  }
  const candidates = new Set([...partition.eligibleLeaderReplicas, ...partition.isr])
  target.elr = [...candidates].filter(
    replica => !target.isr.includes(replica) && !unclean.includes(replica) && target.replicas.includes(replica),
  )
}

interface Elected {
  readonly leader: number
  readonly isUnclean: boolean
}

function elect(partition: PartitionImage, context: ChangeContext, target: Target, recoveredLeader: number | undefined): Elected {
  const isAcceptable = (replica: number): boolean =>
    context.isAcceptableLeader(replica, partition.directories[partition.replicas.indexOf(replica)])
  // LEAD-05: while there is an in-sync replica, no other one may lead. An eligible leader might lack records that it had not
  // flushed, and under it the in-sync replicas would be neither in the ISR nor in the ELR.
  const candidates = target.isr.length > 0 || !context.hasElr ? target.isr : target.elr
  const awaitsRecovery = needsUncleanRecovery(partition) && target.replicas.length > 1
  const isClean = (replica: number): boolean => !awaitsRecovery && candidates.includes(replica) && isAcceptable(replica)
  const preferred = target.replicas[0]
  if (context.election === 'preferred' && preferred !== undefined && isClean(preferred))
    return { leader: preferred, isUnclean: false }
  const isLeaderStillReplica = target.replicas.includes(partition.leader)
  if (isLeaderStillReplica && isClean(partition.leader)) return { leader: partition.leader, isUnclean: false }
  const clean = target.replicas.find(isClean)
  if (clean !== undefined) return { leader: clean, isUnclean: false }
  // LEAD-07: a sole replica has no other log to be compared with.
  const isSoleReplica = target.replicas.length === 1 && needsUncleanRecovery(partition) && findLastLeader(partition) === preferred
  const recovered = isSoleReplica ? preferred : recoveredLeader
  if (recovered !== undefined && isAcceptable(recovered)) return { leader: recovered, isUnclean: true }
  if (context.election === 'unclean') {
    const alive = target.replicas.find(isAcceptable)
    if (alive !== undefined) return { leader: alive, isUnclean: true }
  }
  return { leader: noLeader, isUnclean: false }
}

function applyElection(partition: PartitionImage, target: Target, elected: Elected): void {
  target.leader = elected.leader
  if (elected.leader === partition.leader) return
  if (elected.isUnclean) {
    // LEAD-03: records that only other replicas have are lost. The partition is marked until the new leader has recovered.
    target.isr = [elected.leader]
    // Replicas that were eligible are not any more, because they lack what the new leader writes.
    target.elr = []
    target.lastKnownElr = []
    target.recoveryState = 1
  } else if (elected.leader !== noLeader && !target.isr.includes(elected.leader)) {
    // LEAD-05
    target.isr = [elected.leader]
    target.elr = target.elr.filter(replica => replica !== elected.leader)
  }
}

function buildRecord(
  partition: PartitionImage,
  context: ChangeContext,
  target: Target,
  wanted: WantedChange,
): PartitionChangeRecord | undefined {
  const isr = target.isr.length === 0 && !context.hasElr ? keptIsr(partition, target) : target.isr
  const isIsrEmptied = context.hasElr && isr.length === 0 && partition.isr.length > 0
  if (isIsrEmptied && target.replicas.includes(partition.leader)) target.lastKnownElr = [partition.leader]
  const isRemoval = partition.replicas.some(replica => !target.replicas.includes(replica))
  const leaderMoves = target.leader !== partition.leader
  const record: PartitionChangeRecord = {
    ...partitionChange(context.topicId, partition.partition),
    isr: changed(partition.isr, isr),
    // REPL-10: removing a replica increases the leader epoch, so that the removed one is fenced.
    leader: leaderMoves || isRemoval ? target.leader : leaderUnchanged,
    replicas: changed(partition.replicas, target.replicas),
    addingReplicas: changed(partition.addingReplicas, target.adding),
    removingReplicas: changed(partition.removingReplicas, target.removing),
    eligibleLeaderReplicas: changed(partition.eligibleLeaderReplicas, target.elr),
    lastKnownElr: changed(partition.lastKnownElr, target.lastKnownElr),
    leaderRecoveryState: target.recoveryState === partition.leaderRecoveryState ? -1 : target.recoveryState,
    directories: changedDirectories(partition, target.replicas, wanted),
  }
  return isNoChange(record) ? undefined : record
}

/**
 * Without ELR the last in-sync replica stays in the ISR although it is gone, and only it may lead again. If it is no longer a
 * replica (after a reassignment was cancelled, with unclean elections allowed), the first remaining one may lead, and has to
 * recover (LEAD-03).
 */
function keptIsr(partition: PartitionImage, target: Target): readonly number[] {
  const isr = partition.isr.filter(replica => target.replicas.includes(replica))
  // An ISR that became empty while there were eligible replicas does not say who has the data, so no replica may lead because of
  // it.
  if (isr.length > 0 || partition.isr.length === 0) return isr
  target.recoveryState = 1
  return target.replicas.slice(0, 1)
}

/** Each replica keeps its directory; a new one gets the directory from `wanted`. */
function changedDirectories(
  partition: PartitionImage,
  replicas: readonly number[],
  wanted: WantedChange,
): readonly string[] | null {
  const given = (replica: number) => wanted.directories?.[wanted.replicas?.indexOf(replica) ?? -1]
  const kept = (replica: number) => partition.directories[partition.replicas.indexOf(replica)]
  return changed(
    partition.directories,
    replicas.map(replica => given(replica) ?? kept(replica) ?? zeroUuid),
  )
}

const isNoChange = (record: PartitionChangeRecord): boolean =>
  record.leader === leaderUnchanged &&
  record.leaderRecoveryState < 0 &&
  [
    record.isr,
    record.replicas,
    record.addingReplicas,
    record.removingReplicas,
    record.directories,
    record.eligibleLeaderReplicas,
    record.lastKnownElr,
  ].every(list => list === null)

/** Returns null for an unchanged list, as a PartitionChangeRecord has it. */
function changed<T>(before: readonly T[], after: readonly T[]): readonly T[] | null {
  return sameList(before, after) ? null : after
}

const sameList = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((item, index) => item === b[index])
