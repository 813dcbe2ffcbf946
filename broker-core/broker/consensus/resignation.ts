import type { Core } from './core.ts'
import { createEndQuorumEpochRequest } from './replies.ts'

/** How long a resigning leader waits for the responses to its EndQuorumEpoch requests. */
const resignationMaxMs = 300

/**
 * Gives up leadership of the KRaft quorum, and sends EndQuorumEpoch to the other voters, so that the one with the most complete log stands
 * for election at once. Resolves when all have responded, or after `resignationMaxMs`. `core` is this node's Raft state.
 */
export async function resign(core: Core): Promise<void> {
  const { leading: leaderState, role } = core
  if (role.kind !== 'leader' || leaderState === undefined) return
  const getLogEndOffset = (voter: { readonly id: number; readonly directoryId: string | undefined }) =>
    leaderState.progress.endOffsetOf(voter)
  const successors = [...core.otherVoters].sort((a, b) => getLogEndOffset(b) - getLogEndOffset(a))
  const request = createEndQuorumEpochRequest(core, successors)
  core.become({ kind: 'resigned', epoch: role.epoch })
  const responses = Promise.allSettled(successors.map(voter => core.options.peers.endQuorumEpoch(voter.id, request)))
  await Promise.race([responses, core.pause(resignationMaxMs)])
}
