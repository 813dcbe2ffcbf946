// The leader's side of changes to the KRaft voters (KIP-853): adding, removing and updating a voter, and upgrading kraft.version.
// `core` is this node's Raft state. `core.leading` exists only while the node is the leader, and is a new object in each epoch.
// `core.members.latest` is the quorum's newest membership, committed or not: its voters and its kraft.version.
// The `try…` functions change nothing: they return the voters that would result, or a rejection.
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { errorCode, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { addRaftVoter } from '../../kafka/protocol/messages/80-add-raft-voter.ts'
import type { removeRaftVoter } from '../../kafka/protocol/messages/81-remove-raft-voter.ts'
import { updateRaftVoter } from '../../kafka/protocol/messages/82-update-raft-voter.ts'
import type { Core } from './core.ts'
import { announceTo, appendToQuorum, type Leading } from './leading.ts'
import type { ControlRecord } from './ports.ts'
import { clusterMismatch, replicaKeyOf, leaderEndpoints } from './replies.ts'
import {
  type ChangeOutcome,
  acceptedChange,
  isRejectedChange,
  tryAddVoter,
  tryRemoveVoter,
  tryUpdateVoter,
  tryUpgradeVoters,
  rejectChange,
  checkDynamicQuorum,
  checkChangeCanStart,
} from './voter-change-rules.ts'
import {
  isSameVoter,
  isVoterOf,
  keyText,
  listenerNamed,
  doMajoritiesOverlap,
  type ReplicaKey,
  type Voter,
  type VoterListener,
  type VoterSet,
} from './voter-set.ts'
import { assert } from '../../kafka/base/assert.ts'
import { ownVoter } from './voter-update.ts'

/** How often to check whether a new voter has caught up. */
const catchUpPollMs = 50
const timeoutMsDefault = 30_000
/** A placeholder for the kraft.version range of a new voter, until the voter has reported its range. It passes every version check. */
const anyKRaftVersion = { min: 0, max: 99 }

/** A voter is identified by its node id together with its directory id, so a request must have both. */
const isCompleteKey = ({ id, directoryId }: ReplicaKey): boolean => id >= 0 && directoryId !== undefined

/** Handles AddRaftVoter (80). The new voter must be reachable, support the quorum's kraft.version, and have caught up with the log. */
export function addVoter(core: Core, request: RequestOf<typeof addRaftVoter>): Promise<ChangeOutcome> {
  return runAsLeader(core, request.clusterId, async leading => {
    const key = replicaKeyOf(request.voterId, request.voterDirectoryId)
    const { listenerName } = core.members
    const listener = listenerNamed(request.listeners, listenerName)
    if (!isCompleteKey(key) || listener === undefined)
      return rejectChange('INVALID_REQUEST', `A voter needs an id, a directory id and a listener ${listenerName}.`)
    const staticQuorumError = checkDynamicQuorum(core.members.latest, 'add')
    if (staticQuorumError !== undefined) return staticQuorumError
    const addition: Addition = {
      voter: { ...key, listeners: request.listeners, kraftVersions: anyKRaftVersion },
      listener,
      timeoutMs: request.timeoutMs > 0 ? request.timeoutMs : timeoutMsDefault,
      ackWhenCommitted: request.ackWhenCommitted,
    }
    return await runExclusively(core, leading, () => addWhenCaughtUp(core, leading, addition))
  })
}

interface Addition {
  readonly voter: Voter
  /** The voter's listener for the quorum's requests. */
  readonly listener: VoterListener
  readonly timeoutMs: number
  readonly ackWhenCommitted: boolean
}

/** This node can lose its leadership during each `await`, so it checks that afterwards. */
async function addWhenCaughtUp(core: Core, leading: Leading, addition: Addition): Promise<ChangeOutcome> {
  const { voter, listener, timeoutMs } = addition
  // Reject a duplicate before contacting the voter.
  const precheck = tryAddVoter(core.members.latest, voter)
  if (isRejectedChange(precheck)) return precheck

  const kraftVersions = await core.options.peers.kraftVersionsAt(listener).catch(() => undefined)
  if (core.leading !== leading) return rejectChange('NOT_CONTROLLER', 'The leader has lost its role.')
  if (kraftVersions === undefined)
    return rejectChange(
      'REQUEST_TIMED_OUT',
      `Nobody answers at ${listener.host}:${listener.port}, the listener of ${keyText(voter)}.`,
    )

  const isCaughtUp = await waitUntilCaughtUp(core, leading, voter, timeoutMs)
  if (core.leading !== leading) return rejectChange('NOT_CONTROLLER', 'The leader has lost its role.')
  if (!isCaughtUp)
    return rejectChange('REQUEST_TIMED_OUT', `${keyText(voter)} lags behind the leader, or does not fetch from it.`)

  // Check again, now with the versions that the voter really supports.
  const proposal = tryAddVoter(core.members.latest, { ...voter, kraftVersions })
  if (isRejectedChange(proposal)) return proposal
  if (addition.ackWhenCommitted) return await commitVoters(core, leading, proposal.voters, timeoutMs)
  appendVoters(core, leading, proposal.voters)
  return acceptedChange
}

/** Waits until the voter has caught up, because it would otherwise delay commits. Returns false on a timeout or a loss of leadership. */
async function waitUntilCaughtUp(core: Core, leading: Leading, voter: Voter, timeoutMs: number): Promise<boolean> {
  const { clock } = core.options
  // The voter counts as caught up if it has reached the end of the leader's log within this time.
  const recentMs = core.timeouts.fetchTimeoutMs * 1.5
  // The wait is limited to the same time, even if the request allows more.
  const deadlineMs = clock.monotonicMs() + Math.min(timeoutMs, recentMs)
  while (core.leading === leading && !core.stopped) {
    const nowMs = clock.monotonicMs()
    if (leading.progress.isCaughtUpSince(voter, nowMs - recentMs)) return true
    if (nowMs >= deadlineMs) return false
    await core.pause(catchUpPollMs)
  }
  return false
}

/** Handles RemoveRaftVoter (81). A leader that removes itself continues until that is committed, and then resigns (`leading.ts`). */
export function removeVoter(core: Core, request: RequestOf<typeof removeRaftVoter>): Promise<ChangeOutcome> {
  return runAsLeader(core, request.clusterId, async leading => {
    const key = replicaKeyOf(request.voterId, request.voterDirectoryId)
    if (!isCompleteKey(key)) return rejectChange('INVALID_REQUEST', 'A voter is named by its id and its directory id.')
    const staticQuorumError = checkDynamicQuorum(core.members.latest, 'remove')
    if (staticQuorumError !== undefined) return staticQuorumError
    return await runExclusively(core, leading, async () => {
      const proposal = tryRemoveVoter(core.members.latest, key)
      return isRejectedChange(proposal) ? proposal : await commitVoters(core, leading, proposal.voters, timeoutMsDefault)
    })
  })
}

/** Handles UpdateRaftVoter (82), with which a voter reports its listeners and versions. The response does not wait for a commit. */
export async function updateVoter(
  core: Core,
  request: RequestOf<typeof updateRaftVoter>,
): Promise<ResponseOf<typeof updateRaftVoter>> {
  const outcome = await runAsLeader(core, request.clusterId, leading => validateAndUpdate(core, leading, request))
  // This request comes from a voter, and not through a broker. Like Fetch, it reports a wrong leader as NOT_LEADER_OR_FOLLOWER.
  const error: KafkaErrorName = outcome.error === 'NOT_CONTROLLER' ? 'NOT_LEADER_OR_FOLLOWER' : outcome.error
  const [leader] = leaderEndpoints(core)
  const { host, port } = leader ?? { host: '', port: 0 }
  return {
    ...updateRaftVoter.response.zero,
    errorCode: errorCode(error),
    currentLeader: { leaderId: core.leaderId() ?? -1, leaderEpoch: core.role.epoch, host, port },
  }
}

async function validateAndUpdate(
  core: Core,
  leading: Leading,
  request: RequestOf<typeof updateRaftVoter>,
): Promise<ChangeOutcome> {
  if (request.currentLeaderEpoch !== leading.epoch) {
    const isOld = request.currentLeaderEpoch < leading.epoch
    return rejectChange(isOld ? 'FENCED_LEADER_EPOCH' : 'UNKNOWN_LEADER_EPOCH', `The leader is in epoch ${leading.epoch}.`)
  }
  const { minSupportedVersion: min, maxSupportedVersion: max } = request.kRaftVersionFeature
  const key = replicaKeyOf(request.voterId, request.voterDirectoryId)
  const voter: Voter = { ...key, listeners: request.listeners, kraftVersions: { min, max } }
  const { listenerName } = core.members
  const hasListener = listenerNamed(voter.listeners, listenerName) !== undefined
  if (!isCompleteKey(key) || !hasListener || min < 0 || min > max)
    return rejectChange(
      'INVALID_REQUEST',
      `A voter needs an id, a directory id, a listener ${listenerName} and a range of versions.`,
    )
  return await applyVoterUpdate(core, leading, voter)
}

async function applyVoterUpdate(core: Core, leading: Leading, voter: Voter): Promise<ChangeOutcome> {
  const proposal = tryUpdateVoter(core.members.latest, voter)
  if (isRejectedChange(proposal)) return proposal
  // With kraft.version 0, the log has no voter records. The report is kept in memory, for a later upgrade.
  if (core.members.latest.kraftVersion === 0) {
    leading.reportedVoters.set(voter.id, voter)
    return acceptedChange
  }
  const currentVoter = core.members.voters.get(voter.id)
  if (currentVoter !== undefined && isSameVoter(currentVoter, voter)) return acceptedChange
  return await runExclusively(core, leading, async () => {
    appendVoters(core, leading, proposal.voters)
    return acceptedChange
  })
}

/**
 * Handles UpdateFeatures for kraft.version, by appending one atomic batch with the new level and the voters with their directory ids.
 * Returns why the upgrade is not possible, or undefined on success. With `isTrial`, the upgrade is only validated.
 */
export function upgradeKRaftVersion(core: Core, level: number, options: { readonly isTrial: boolean }): string | undefined {
  const { leading } = core
  if (leading === undefined) return 'This node does not lead the quorum.'
  const { latest } = core.members
  if (level === latest.kraftVersion) return undefined
  // The upgrade needs each voter's directory id and versions. The others have reported theirs with UpdateRaftVoter.
  const reportedVoters = new Map(leading.reportedVoters)
  const thisNode = ownVoter(core)
  if (thisNode !== undefined) reportedVoters.set(thisNode.id, thisNode)
  const proposal = tryUpgradeVoters(latest, level, reportedVoters)
  if ('why' in proposal) return proposal.why
  const rejection = checkNoChangePending(core, leading)
  if (rejection !== undefined) return rejection.message ?? undefined
  if (options.isTrial) return undefined
  const records: ControlRecord[] = [
    { kind: 'kraft-version', level },
    { kind: 'voters', voters: proposal.voters },
  ]
  appendToQuorum(core, leading, records)
  return undefined
}

/** Runs `change` if this node is the leader of the named cluster, and otherwise rejects the request. */
async function runAsLeader(
  core: Core,
  clusterId: string | null,
  change: (leading: Leading) => Promise<ChangeOutcome>,
): Promise<ChangeOutcome> {
  if (clusterMismatch(core, clusterId)) return rejectChange('INCONSISTENT_CLUSTER_ID', 'The request is for another cluster.')
  const { leading } = core
  // NOT_CONTROLLER makes the broker that forwarded the request retry with the new leader, as for the controller's other APIs.
  if (leading === undefined) return rejectChange('NOT_CONTROLLER', 'This node does not lead the quorum.')
  return await change(leading)
}

/** Runs `change` if no earlier change is still running or uncommitted. Other changes are rejected until it has ended. */
async function runExclusively(core: Core, leading: Leading, change: () => Promise<ChangeOutcome>): Promise<ChangeOutcome> {
  const rejection = checkNoChangePending(core, leading)
  if (rejection !== undefined) return rejection
  leading.isChanging = true
  try {
    return await change()
  } finally {
    leading.isChanging = false
  }
}

/** Returns a retriable error until earlier changes have ended and are committed, and this leader has committed a record of its epoch. */
function checkNoChangePending(core: Core, leading: Leading): ChangeOutcome | undefined {
  return checkChangeCanStart({
    membership: core.members.latest,
    highWatermark: core.highWatermark,
    epochStartOffset: leading.epochStartOffset,
    isBusy: leading.isChanging,
  })
}

/** Appends the new voters, which apply at once, and waits until a majority of them has the record. */
async function commitVoters(core: Core, leading: Leading, voters: VoterSet, timeoutMs: number): Promise<ChangeOutcome> {
  const offset = appendVoters(core, leading, voters)
  // The result is true after the commit, false if the leadership has ended first, and undefined after the timeout.
  const isCommitted = await Promise.race([core.whenCommitted(offset, leading.epoch), core.pause(timeoutMs).then(() => undefined)])
  if (isCommitted === true) return acceptedChange
  if (isCommitted === undefined) return rejectChange('REQUEST_TIMED_OUT', `The voters at offset ${offset} are not committed yet.`)
  return rejectChange('NOT_CONTROLLER', 'The leader has lost its role; whether the voters were changed is not known.')
}

/** Appends the new set of voters, and sends BeginQuorumEpoch to a voter that was added. Returns the record's offset. */
function appendVoters(core: Core, leading: Leading, voters: VoterSet): number {
  const before = core.members.voters
  assert(doMajoritiesOverlap(before, voters), 'quorum: a change of more than one voter')
  const offset = appendToQuorum(core, leading, [{ kind: 'voters', voters }])
  for (const voter of voters.values()) if (!isVoterOf(before, voter)) announceTo(core, voter)
  return offset
}
