// Keeps a KRaft controller's own entry in the voter set up to date: its listeners and the KRaft versions that it supports (KIP-853).
// `Core` is the shared state of one Raft node.
import type { RequestOf } from '../../kafka/protocol/api.ts'
import type { updateRaftVoter } from '../../kafka/protocol/messages/82-update-raft-voter.ts'
import type { Core } from './core.ts'
import { directoryOnWire } from './replies.ts'
import { isSameVoter, supportedKRaftVersions, type Voter } from './voter-set.ts'

/** Returns the entry that this node should have in the voter set. Undefined if it has no controller listener, and so cannot be a voter. */
export function ownVoter(core: Core): Voter | undefined {
  const { listeners } = core.options
  if (listeners === undefined || listeners.length === 0) return undefined
  return { ...core.self, listeners, kraftVersions: supportedKRaftVersions }
}

/**
 * Sends UpdateRaftVoter to the leader if this node is a voter and a follower, and an update is due.
 * - With kraft.version 0, the log has no voter set. The node sends one update per epoch, which the leader keeps for a later upgrade.
 * - With kraft.version 1, it sends one if its entry in the log is outdated, after a change of address or software.
 */
export function updateOwnVoter(core: Core, leaderId: number): void {
  // `following` is what this node remembers about its current leader. It is undefined unless the node is a follower.
  const { following } = core
  const nowMs = core.options.clock.monotonicMs()
  const ownEntry = ownVoter(core)
  if (following === undefined || ownEntry === undefined || !core.isVoter || nowMs < following.nextUpdateMs) return
  const storedEntry = core.members.voters.get(core.nodeId)
  const isUpToDate = core.members.latest.kraftVersion > 0 && storedEntry !== undefined && isSameVoter(storedEntry, ownEntry)
  if (isUpToDate) return
  following.nextUpdateMs = nowMs + core.timeouts.fetchTimeoutMs
  core.spawn(sendUpdate(core, leaderId, ownEntry))
}

async function sendUpdate(core: Core, leaderId: number, own: Voter): Promise<void> {
  const { following } = core
  const response = await core.options.peers.updateRaftVoter(leaderId, buildUpdateRequest(core, own)).catch(() => undefined)
  // A leader that is busy or unreachable gets the update again later. With kraft.version 0 one success is enough.
  const needsNoMoreUpdates = response?.errorCode === 0 && core.members.latest.kraftVersion === 0
  if (following !== undefined && needsNoMoreUpdates) following.nextUpdateMs = Number.POSITIVE_INFINITY
}

const buildUpdateRequest = (core: Core, own: Voter): RequestOf<typeof updateRaftVoter> => ({
  clusterId: core.options.clusterId,
  currentLeaderEpoch: core.role.epoch,
  voterId: own.id,
  voterDirectoryId: directoryOnWire(own.directoryId),
  listeners: own.listeners,
  kRaftVersionFeature: { minSupportedVersion: own.kraftVersions.min, maxSupportedVersion: own.kraftVersions.max },
})
