import type { QuorumMembership } from './voter-history.ts'
import { isVoterOf, type ReplicaKey } from './voter-set.ts'

/** What a follower knows when it decides whether to become a voter by itself (`controller.quorum.auto.join.enable`, KIP-853). */
export interface JoinConditions {
  readonly isEnabled: boolean
  /** Whether this node has a controller listener, at which the others could reach it if it became the leader. */
  readonly canVote: boolean
  readonly self: ReplicaKey
  readonly membership: QuorumMembership
  readonly nowMs: number
  /** The earliest time for the next AddRaftVoter or RemoveRaftVoter request. */
  readonly notBeforeMs: number
}

type JoinStep =
  | { readonly kind: 'wait' }
  | { readonly kind: 'add' }
  /** A voter has this node's id but another directory id, because the node has lost its disk. That voter must be removed first. */
  | { readonly kind: 'remove'; readonly voter: ReplicaKey }

const wait: JoinStep = { kind: 'wait' }

/** Returns only the next step. Its result arrives through the metadata log, and the step after it is decided from the new voter set. */
export function nextJoinStep(conditions: JoinConditions): JoinStep {
  const { membership, self } = conditions
  // With `kraft.version` 0, the voters are static.
  const mayJoin =
    conditions.isEnabled && conditions.canVote && membership.kraftVersion > 0 && conditions.nowMs >= conditions.notBeforeMs
  if (!mayJoin || isVoterOf(membership.voters, self)) return wait
  // The voter with the same node id, if any.
  const namesake = membership.voters.get(self.id)
  return namesake === undefined
    ? { kind: 'add' }
    : { kind: 'remove', voter: { id: namesake.id, directoryId: namesake.directoryId } }
}
