import type { Core } from './core.ts'
import { endRequest } from './replies.ts'

/** How long a leader waits for the others to learn that it resigns. */
const resignationMaxMs = 300

/**
 * Gives up leadership and informs the other voters, so that the one with the most complete log stands for election at once.
 * Resolves when they know, or after a moment.
 */
export async function resign(core: Core): Promise<void> {
  const { leading, role } = core
  if (role.kind !== 'leader' || leading === undefined) return
  const end = (voter: { readonly id: number; readonly directoryId: string | undefined }) => leading.progress.endOffsetOf(voter)
  const successors = [...core.otherVoters].sort((a, b) => end(b) - end(a))
  const request = endRequest(core, successors)
  core.become({ kind: 'resigned', epoch: role.epoch })
  const informed = Promise.allSettled(successors.map(voter => core.options.peers.endQuorumEpoch(voter.id, request)))
  await Promise.race([informed, core.pause(resignationMaxMs)])
}
