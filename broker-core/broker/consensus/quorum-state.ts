import { assert } from '../../kafka/base/assert.ts'
import type { ElectionState, OffsetAndEpoch } from './ports.ts'
import type { ReplicaKey } from './voter-set.ts'

/**
 * The Raft role of one node in the metadata quorum (KIP-595, with the pre-vote of KIP-996). This file has only the values and the rules
 * for the transitions between them, which it calls moves. Timers, the log and the network are handled elsewhere.
 *
 * Invariants: the epoch never decreases, a node votes for at most one candidate per epoch, and the leader of an epoch never becomes
 * a follower in that same epoch.
 */
export type Role = Unattached | Prospective | Candidate | Leader | Follower | Resigned

/** The node knows no leader for its epoch. */
interface Unattached {
  readonly kind: 'unattached'
  readonly epoch: number
  /** The candidate that this node has voted for in this epoch, if any. */
  readonly voted: ReplicaKey | undefined
}

/** The node is collecting pre-votes, to find out whether it could win an election before it disturbs the others with a new epoch. */
interface Prospective {
  readonly kind: 'prospective'
  readonly epoch: number
  readonly voted: ReplicaKey | undefined
  /** The leader that it lost contact with. It returns to this leader if the others are still in contact with it. */
  readonly leaderId: number | undefined
}

interface Candidate {
  readonly kind: 'candidate'
  readonly epoch: number
}

export interface Leader {
  readonly kind: 'leader'
  readonly epoch: number
  /** The voters that granted this leader their vote. */
  readonly granting: readonly ReplicaKey[]
}

interface Follower {
  readonly kind: 'follower'
  readonly epoch: number
  readonly leaderId: number
  readonly voted: ReplicaKey | undefined
}

/**
 * The node was the leader of this epoch, and stepped down after a clean stop, a lost majority or a restart. It no longer votes in this
 * epoch.
 */
interface Resigned {
  readonly kind: 'resigned'
  readonly epoch: number
}

type RoleKind = Role['kind']

/** The roles that each role may move to. `checkTransition` checks the further rules about epochs. */
export const moves: { readonly [From in RoleKind]: readonly RoleKind[] } = {
  unattached: ['unattached', 'prospective', 'follower'],
  prospective: ['unattached', 'candidate', 'follower'],
  candidate: ['unattached', 'prospective', 'leader', 'follower'],
  leader: ['unattached', 'resigned', 'follower'],
  follower: ['unattached', 'prospective', 'follower'],
  resigned: ['unattached', 'prospective', 'follower'],
}

/** Checks a move and returns the new role. An illegal move is a bug. */
export function checkTransition(from: Role, to: Role, self: ReplicaKey): Role {
  assert(moves[from.kind].includes(to.kind), `quorum: no move from ${from.kind} to ${to.kind}`)
  assert(to.epoch >= from.epoch, `quorum: epoch goes back from ${from.epoch} to ${to.epoch}`)
  if (to.epoch === from.epoch) checkMoveWithinEpoch(from, to, self)
  if (to.kind === 'candidate') assert(to.epoch === from.epoch + 1, 'quorum: a candidate opens the next epoch')
  if (to.kind === 'follower') assert(to.leaderId !== self.id, 'quorum: a node cannot follow itself')
  return to
}

function checkMoveWithinEpoch(from: Role, to: Role, self: ReplicaKey): void {
  // A leader can only resign, and it follows no other node in its own epoch afterwards.
  if (from.kind === 'leader') assert(to.kind === 'resigned', `quorum: leader of epoch ${to.epoch} became ${to.kind} in it`)
  if (from.kind === 'resigned') {
    const isAllowed = to.kind === 'prospective' || to.kind === 'unattached'
    assert(isAllowed, `quorum: resigned leader of epoch ${to.epoch} became ${to.kind} in it`)
  }

  const voteBefore = votedOf(from, self)
  const voteAfter = votedOf(to, self)
  if (voteBefore !== undefined) {
    const keepsVote = voteAfter !== undefined && isVoteFor(voteBefore, voteAfter)
    assert(keepsVote, `quorum: vote of epoch ${to.epoch} changed or forgotten`)
  }

  const leaderBefore = leaderIdOf(from, self.id)
  const leaderAfter = leaderIdOf(to, self.id)
  if (leaderBefore !== undefined && leaderAfter !== undefined)
    assert(leaderBefore === leaderAfter, `quorum: two leaders in epoch ${to.epoch}: ${leaderBefore}, ${leaderAfter}`)
}

export function leaderIdOf(role: Role, selfId: number): number | undefined {
  if (role.kind === 'leader') return selfId
  return role.kind === 'follower' || role.kind === 'prospective' ? role.leaderId : undefined
}

/** The vote of this node in the epoch of `role`. Leaders and candidates voted for themselves. */
export function votedOf(role: Role, self: ReplicaKey): ReplicaKey | undefined {
  switch (role.kind) {
    case 'candidate':
    case 'leader':
    case 'resigned':
      return self
    case 'unattached':
    case 'prospective':
    case 'follower':
      return role.voted
  }
}

/** Whether the vote that was cast is for this candidate. If it has no directory id (kraft.version 0), only the node id is compared. */
const isVoteFor = (voted: ReplicaKey, candidate: ReplicaKey): boolean =>
  voted.id === candidate.id && (voted.directoryId === undefined || voted.directoryId === candidate.directoryId)

interface VoteRequest {
  readonly candidate: ReplicaKey
  readonly preVote: boolean
  /** The end of the candidate's log. */
  readonly lastOffset: OffsetAndEpoch
}

/**
 * Whether a node grants a vote or a pre-vote that is requested for its current epoch. The caller has already handled other epochs.
 * `ownEnd` is the end of the node's log. `hasFetched` is true for a follower that has fetched from its leader, and so needs no
 * election.
 */
export function grantsVote(role: Role, question: VoteRequest, ownEnd: OffsetAndEpoch, hasFetched: boolean): boolean {
  const upToDate = isAtLeast(question.lastOffset, ownEnd)
  // A pre-vote is not binding. It is denied only for a log that is behind, or if this node is the leader or is in contact with it.
  if (question.preVote) return upToDate && role.kind !== 'leader' && !(role.kind === 'follower' && hasFetched)
  // A real vote needs a node that knows no leader and has not voted for another candidate. Repeating its vote is allowed.
  if (role.kind !== 'unattached' && role.kind !== 'prospective') return false
  if (role.voted !== undefined) return isVoteFor(role.voted, question.candidate)
  if (role.kind === 'prospective' && role.leaderId !== undefined) return false
  return upToDate
}

/** A log is at least as complete as another one if its last epoch is newer, or equal and the log is not shorter. */
export function isAtLeast(log: OffsetAndEpoch, other: OffsetAndEpoch): boolean {
  return log.epoch > other.epoch || (log.epoch === other.epoch && log.endOffset >= other.endOffset)
}

/** Returns the state to persist before other nodes learn of this role. The leader id -1 means unknown. */
export function electionStateOf(role: Role, self: ReplicaKey): ElectionState {
  return {
    epoch: role.epoch,
    // A resigned node stores its own id, so that `restoredRole` makes it resigned again after a restart.
    leaderId: leaderIdOf(role, self.id) ?? (role.kind === 'resigned' ? self.id : -1),
    voted: votedOf(role, self),
  }
}

export const isSameElection = (one: ElectionState, other: ElectionState): boolean =>
  one.epoch === other.epoch &&
  one.leaderId === other.leaderId &&
  one.voted?.id === other.voted?.id &&
  one.voted?.directoryId === other.voted?.directoryId

/**
 * Returns the role after a restart, from the persisted state and the last epoch in the log. A former leader comes back as resigned,
 * because the others may still regard it as the leader of that epoch.
 */
export function restoredRole(state: ElectionState | undefined, logEpoch: number, selfId: number): Role {
  if (state === undefined || state.epoch < logEpoch) return { kind: 'unattached', epoch: logEpoch, voted: undefined }
  const { voted } = state
  if (state.leaderId === selfId) return { kind: 'resigned', epoch: state.epoch }
  if (state.leaderId >= 0) return { kind: 'follower', epoch: state.epoch, leaderId: state.leaderId, voted }
  return { kind: 'unattached', epoch: state.epoch, voted }
}

/**
 * Returns the role after a message from another node has named `epoch` and perhaps its leader, or undefined if the role stays the same.
 * A leader that is already known for the epoch is never forgotten.
 */
export function roleAfterHearing(role: Role, epoch: number, leaderId: number | undefined, self: ReplicaKey): Role | undefined {
  if (epoch < role.epoch) return undefined
  // A node cannot follow itself, so a message that names this node is treated like one that names no leader.
  const otherLeaderId = leaderId === self.id ? undefined : leaderId
  if (epoch > role.epoch) {
    return otherLeaderId === undefined
      ? { kind: 'unattached', epoch, voted: undefined }
      : { kind: 'follower', epoch, leaderId: otherLeaderId, voted: undefined }
  }
  // The epoch is the same, so the role changes only if the node learns of a leader that it did not know.
  if (otherLeaderId === undefined || role.kind === 'leader' || role.kind === 'resigned') return undefined
  // A prospective node is collecting pre-votes because this very leader went silent, so hearing its id again changes nothing.
  if (role.kind === 'prospective' && role.leaderId === otherLeaderId) return undefined
  if (role.kind === 'follower') {
    assert(role.leaderId === otherLeaderId, `quorum: two leaders in epoch ${epoch}: ${role.leaderId}, ${otherLeaderId}`)
    return undefined
  }
  return { kind: 'follower', epoch, leaderId: otherLeaderId, voted: votedOf(role, self) }
}
