import type { QuorumMembership } from './voter-history.ts'
import { isVoterOf, type ReplicaKey } from './voter-set.ts'

/** What a follower knows when it decides whether to become a voter by itself (`controller.quorum.auto.join.enable`, KIP-853). */
export interface JoinConditions {
  readonly isEnabled: boolean
  /** It has a controller listener where it can be reached as a leader. */
  readonly canVote: boolean
  readonly self: ReplicaKey
  readonly membership: QuorumMembership
  readonly nowMs: number
  /** It sends no request before this time. */
  readonly notBeforeMs: number
}

type JoinStep =
  | { readonly kind: 'wait' }
  | { readonly kind: 'add' }
  /** Another directory has its id among the voters: a disk that was lost. It must be removed first. */
  | { readonly kind: 'remove'; readonly voter: ReplicaKey }

const wait: JoinStep = { kind: 'wait' }

/** One step at a time: the log shows the result, and the next step is decided from there. */
export function nextJoinStep(ground: JoinConditions): JoinStep {
  const { membership, self } = ground
  const mayAsk = ground.isEnabled && ground.canVote && membership.kraftVersion > 0 && ground.nowMs >= ground.notBeforeMs
  if (!mayAsk || isVoterOf(membership.voters, self)) return wait
  const namesake = membership.voters.get(self.id)
  return namesake === undefined
    ? { kind: 'add' }
    : { kind: 'remove', voter: { id: namesake.id, directoryId: namesake.directoryId } }
}
