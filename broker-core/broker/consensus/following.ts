// The fetch loop with which a KRaft node replicates the metadata log from the leader. It is run by followers, and by observers (nodes that
// don't vote, such as brokers). `Core` is the state of this node, including its current role.
import { assert } from '../../kafka/base/assert.ts'
import { errorCode, errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import type { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import type { Core } from './core.ts'
import { becomeProspective } from './election.ts'
import { restartFetchTimeout } from './fetch-timeout.ts'
import { bootstrapId, failureKind } from './ports.ts'
import {
  type FetchedQuorumPartition,
  fetchRequest,
  isForAnother,
  learnLeader,
  onlyPartition,
  directoryOnWire,
} from './replies.ts'
import { receiveSnapshot } from './snapshots.ts'
import { updateOwnVoter, ownVoter } from './voter-update.ts'
import { addRaftVoter } from '../../kafka/protocol/messages/80-add-raft-voter.ts'
import { removeRaftVoter } from '../../kafka/protocol/messages/81-remove-raft-voter.ts'
import { nextJoinStep } from './auto-join.ts'

/** The backoff after a failed fetch starts here, and doubles with each further failure. */
const initialBackoffMs = 20
const backoffMaxMs = 500
/** An observer that cannot connect to its leader retries sooner, because a new leader is about to be elected. */
const backoffWithoutLeaderMaxMs = 100
/**
 * After so many refused or broken connections in a row, the leader's process is gone and the follower stands for election at
 * once.
 */
const disconnectsMax = 2

/**
 * Fetches from the leader until the role changes. An observer that knows the leader also has the follower role. If it cannot connect to
 * the leader, every second fetch goes to another node, so that it learns of the next leader as soon as the voters do.
 */
export function enterFollower(core: Core, leaderId: number): void {
  restartFetchTimeout(core)
  const nextOtherNode = createRoundRobin(core, leaderId)
  let isLeadersTurn = true
  const chooseNode = (isDisconnected: boolean): number | undefined => {
    const shouldAlternate = isDisconnected && !core.canBeCandidate
    isLeadersTurn = shouldAlternate ? !isLeadersTurn : true
    return isLeadersTurn ? leaderId : (nextOtherNode() ?? leaderId)
  }
  core.spawn(fetchLoop(core, chooseNode))
}

/** An observer without a leader asks bootstrap servers and voters in turn; any of them knows the leader. */
export function enterObserver(core: Core): void {
  core.spawn(fetchLoop(core, createRoundRobin(core)))
}

/** Returns a function that cycles through the ids of the bootstrap servers and the other voters. */
function createRoundRobin(core: Core, exceptId?: number): () => number | undefined {
  const bootstrapIds = (core.options.bootstrapServers ?? []).map((_, index) => bootstrapId(index))
  const ids = [...bootstrapIds, ...core.otherVoters.map(voter => voter.id).filter(id => id !== exceptId)]
  let next = 0
  return () => ids[next++ % ids.length]
}

/** Fetches until the role changes. `chooseNode` picks the node for each fetch, and is told whether a connection was refused or broken. */
async function fetchLoop(core: Core, chooseNode: (isDisconnected: boolean) => number | undefined): Promise<void> {
  const { roleVersion } = core
  // The backoff starts higher after failed elections. Otherwise, a node would retry too often if the voters keep referring it to a leader
  // that rejects its fetches.
  let failures = core.electionAttempts
  let disconnects = 0
  let isDisconnected = false
  while (core.roleVersion === roleVersion && !core.stopped) {
    const nodeId = chooseNode(isDisconnected)
    if (nodeId === undefined) return
    const result = await core.options.peers.fetch(nodeId, fetchRequest(core)).catch(failureKind)
    if (core.roleVersion !== roleVersion || core.stopped) return
    // A request that got no response yields the kind of its failure, such as 'timeout'.
    const hasFailed = typeof result === 'string'
    disconnects = result === 'disconnected' ? disconnects + 1 : 0
    // A response from another node does not show that the leader is back.
    isDisconnected = disconnects > 0 || (isDisconnected && nodeId !== core.leaderId())
    const outcome = hasFailed ? 'again-later' : await applyFetch(core, nodeId, result)
    if (core.roleVersion !== roleVersion || core.stopped) return
    if (outcome === 'progress') {
      failures = 0
      continue
    }
    failures += 1
    if (core.role.kind === 'follower' && core.canBeCandidate && disconnects >= disconnectsMax) return becomeProspective(core)
    // Without jitter, all followers of a dead leader would stand for election at the same moment.
    const jitter = 0.5 + core.options.random.fraction()
    const isAwaitingElection = isDisconnected && core.role.kind === 'follower' && !core.canBeCandidate
    const maxMs = isAwaitingElection ? backoffWithoutLeaderMaxMs : backoffMaxMs
    await core.pause(jitter * Math.min(maxMs, initialBackoffMs * 2 ** Math.min(failures - 1, 8)))
  }
}

/** Applies a Fetch response. Returns 'progress' if the next fetch can follow at once, and 'again-later' if it needs a backoff. */
async function applyFetch(core: Core, nodeId: number, response: ResponseOf<typeof fetch>): Promise<'progress' | 'again-later'> {
  const answer = onlyPartition(response.responses)
  // If another node or cluster has responded at this address, `misdirected` makes the next request try a different one.
  if (isForAnother(response.errorCode)) core.options.peers.misdirected(nodeId)
  if (response.errorCode !== 0 || answer === undefined) {
    core.options.logger.write('warn', 'raft.fetch-refused', {
      node: core.nodeId,
      from: nodeId,
      error: errorName(response.errorCode),
    })
    return 'again-later'
  }
  const { leaderId, leaderEpoch } = answer.currentLeader
  learnLeader(core, leaderId, response.nodeEndpoints)
  const hasRoleChanged = core.observeEpoch(leaderEpoch, leaderId < 0 ? undefined : leaderId)
  if (hasRoleChanged) return 'progress'
  const wasSentToLeader = core.role.kind === 'follower' && core.role.leaderId === nodeId
  if (answer.errorCode !== 0 || !wasSentToLeader || leaderEpoch !== core.role.epoch) {
    // If the responder denies being the leader, another node may be listening at the leader's address. Such a node may still name
    // `nodeId` as the leader, so the error code is checked as well.
    const claimsToBeLeader = leaderId === nodeId && answer.errorCode !== errorCode('NOT_LEADER_OR_FOLLOWER')
    if (wasSentToLeader && !claimsToBeLeader) core.options.peers.misdirected(nodeId)
    return 'again-later'
  }
  core.hasFetched = true
  core.electionAttempts = 0
  restartFetchTimeout(core)
  // The fields of `snapshotId` and `divergingEpoch` are -1 unless this node must load a snapshot or truncate its log.
  if (answer.snapshotId.endOffset >= 0) return receiveSnapshot(core, nodeId, answer.snapshotId)
  if (answer.divergingEpoch.epoch >= 0) {
    truncate(core, answer.divergingEpoch)
    return 'progress'
  }
  const { log } = core.options
  const areRecordsValid = appendFetched(core, answer.records)
  core.advanceHighWatermark(Math.min(answer.highWatermark, log.endOffset))
  // A node that had lost its log takes part in elections again once it has caught up.
  if (answer.highWatermark > 0 && log.endOffset >= answer.highWatermark) core.isRestoringLog = false
  // These two tell the leader, if necessary, that this node's address has changed or that it wants to become a voter.
  updateOwnVoter(core, nodeId)
  joinVoters(core, nodeId)
  return areRecordsValid ? 'progress' : 'again-later'
}

/**
 * Returns false when there were records but none could be appended, because they were damaged on the way or at the leader. They
 * are fetched again.
 */
function appendFetched(core: Core, records: FetchedQuorumPartition['records']): boolean {
  const { log, logger } = core.options
  if (records === null || records.sizeBytes === 0) return true
  const from = log.endOffset
  log.appendRecords(records)
  log.flush()
  core.onAppend()
  if (log.endOffset > from) return true
  logger.write('error', 'raft.records-damaged', { node: core.nodeId, leader: core.leaderId(), offset: from })
  return false
}

/** Truncates the log to where it diverges from the leader's (REPL-13). Committed records are never truncated. */
function truncate(core: Core, diverging: { readonly epoch: number; readonly endOffset: number }): void {
  const { log } = core.options
  const own = log.endOffsetOfEpoch(diverging.epoch)
  const to = own.epoch === diverging.epoch ? Math.min(own.endOffset, diverging.endOffset) : Math.max(own.endOffset, 0)
  assert(to >= core.highWatermark, `raft: divergence at ${to} below the high watermark ${core.highWatermark}`)
  core.options.logger.write('info', 'raft.log-truncated', { node: core.nodeId, epoch: core.role.epoch, from: log.endOffset, to })
  log.truncateTo(to)
  core.members.onTruncate(log.endOffset)
}

/**
 * Implements `controller.quorum.auto.join.enable`. Sends AddRaftVoter (80), or first RemoveRaftVoter (81) if this node's id is still a
 * voter with an old directory. The response is ignored: the request is repeated, at most once per fetch timeout, until the log shows
 * the change.
 */
function joinVoters(core: Core, leaderId: number): void {
  const { following } = core
  const own = ownVoter(core)
  if (following === undefined) return
  const nowMs = core.options.clock.monotonicMs()
  const step = nextJoinStep({
    isEnabled: core.options.autoJoins === true,
    canVote: own !== undefined,
    self: core.self,
    membership: core.members.latest,
    nowMs,
    notBeforeMs: following.nextJoinMs,
  })
  if (step.kind === 'wait' || own === undefined) return
  following.nextJoinMs = nowMs + core.timeouts.fetchTimeoutMs
  const { clusterId, peers, logger } = core.options
  logger.write('info', 'raft.joining', { node: core.nodeId, leader: leaderId, step: step.kind })
  const pendingRequest =
    step.kind === 'remove'
      ? peers.removeRaftVoter(leaderId, {
          ...removeRaftVoter.request.zero,
          clusterId,
          voterId: step.voter.id,
          voterDirectoryId: directoryOnWire(step.voter.directoryId),
        })
      : peers.addRaftVoter(leaderId, {
          ...addRaftVoter.request.zero,
          clusterId,
          timeoutMs: core.timeouts.fetchTimeoutMs,
          voterId: own.id,
          voterDirectoryId: directoryOnWire(own.directoryId),
          listeners: own.listeners,
          // Waiting for the commit would block this node's fetches on the same connection, and the commit may need those.
          ackWhenCommitted: false,
        })
  // A network failure is ignored too. `failureKind` rethrows any other error.
  core.spawn(
    pendingRequest.then(
      () => undefined,
      (failure: unknown) => void failureKind(failure),
    ),
  )
}
