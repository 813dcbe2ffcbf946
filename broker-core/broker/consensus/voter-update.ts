import type { RequestOf } from '../../kafka/protocol/api.ts'
import type { updateRaftVoter } from '../../kafka/protocol/messages/82-update-raft-voter.ts'
import type { Core } from './core.ts'
import { directoryOnWire } from './replies.ts'
import { isSameVoter, supportedKRaftVersions, type Voter } from './voter-set.ts'

/** This node as its entry among the voters should be. Undefined without a controller listener: then it can only observe. */
export function ownVoter(core: Core): Voter | undefined {
  const { listeners } = core.options
  if (listeners === undefined || listeners.length === 0) return undefined
  return { ...core.self, listeners, kraftVersions: supportedKRaftVersions }
}

/**
 * Sends UpdateRaftVoter (82) from a voter that follows. With kraft.version 0 it sends one per epoch, which the leader remembers
 * for an upgrade. With 1 it sends one when the voters' record is wrong about this node, after a change of address or software.
 */
export function updateOwnVoter(core: Core, leaderId: number): void {
  const { following } = core
  const nowMs = core.options.clock.monotonicMs()
  const own = ownVoter(core)
  if (following === undefined || own === undefined || !core.isVoter || nowMs < following.nextUpdateMs) return
  const known = core.members.voters.get(core.nodeId)
  const isRight = core.members.latest.kraftVersion > 0 && known !== undefined && isSameVoter(known, own)
  if (isRight) return
  following.nextUpdateMs = nowMs + core.timeouts.fetchTimeoutMs
  core.spawn(sendUpdate(core, leaderId, own))
}

async function sendUpdate(core: Core, leaderId: number, own: Voter): Promise<void> {
  const { following } = core
  const response = await core.options.peers.updateRaftVoter(leaderId, updateRequest(core, own)).catch(() => undefined)
  // A leader that is busy or unreachable gets the update again later. With kraft.version 0 one success is enough.
  const isSettled = response?.errorCode === 0 && core.members.latest.kraftVersion === 0
  if (following !== undefined && isSettled) following.nextUpdateMs = Number.POSITIVE_INFINITY
}

const updateRequest = (core: Core, own: Voter): RequestOf<typeof updateRaftVoter> => ({
  clusterId: core.options.clusterId,
  currentLeaderEpoch: core.role.epoch,
  voterId: own.id,
  voterDirectoryId: directoryOnWire(own.directoryId),
  listeners: own.listeners,
  kRaftVersionFeature: { minSupportedVersion: own.kraftVersions.min, maxSupportedVersion: own.kraftVersions.max },
})
