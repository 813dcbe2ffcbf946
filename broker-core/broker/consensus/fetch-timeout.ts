import type { Core } from './core.ts'
import { becomeProspective } from './election.ts'
import { votedOf } from './quorum-state.ts'

/** If a timer fires late by more than this fraction of its timeout, this node was busy or paused, and the other nodes are not to blame. */
export const lateTimerShare = 0.25

/**
 * Restarts the KRaft fetch timeout of this node (`core`). Called for every sign of life from the leader. When the timeout expires, a
 * voter becomes prospective and starts a pre-vote. An observer becomes unattached and looks for the leader again.
 */
export function restartFetchTimeout(core: Core, delayMs = core.timeouts.fetchTimeoutMs): void {
  const graceMs = core.timeouts.fetchTimeoutMs * lateTimerShare
  core.armRoleTimer(delayMs, lateMs => {
    // After a pause, the leader's messages may have arrived but not been read yet. Allow a grace period to read them.
    if (lateMs > graceMs) return restartFetchTimeout(core, graceMs)
    if (core.canBeCandidate) becomeProspective(core)
    else core.become({ kind: 'unattached', epoch: core.role.epoch, voted: votedOf(core.role, core.self) })
  })
}
