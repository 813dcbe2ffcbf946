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

const firstPauseMs = 20
const pauseMaxMs = 500
/** Without the leader's process, a new leader will soon be elected. */
const pauseWithoutLeaderMaxMs = 100
/**
 * After so many refused or broken connections in a row, the leader's process is gone and the follower stands for election at
 * once.
 */
const disconnectsMax = 2

/**
 * Fetches from the leader until the role changes. The role timer is the fetch timeout. When an observer cannot reach its leader,
 * every other fetch goes to another node, so that it learns of the next leader as soon as the voters do.
 */
export function enterFollower(core: Core, leaderId: number): void {
  restartFetchTimeout(core)
  const anybody = anybodyInTurn(core, leaderId)
  let isLeadersTurn = true
  const target = (isGone: boolean): number | undefined => {
    isLeadersTurn = !isGone || core.canBeCandidate || !isLeadersTurn
    return isLeadersTurn ? leaderId : (anybody() ?? leaderId)
  }
  core.spawn(fetchLoop(core, target))
}

/** An observer without a leader asks bootstrap servers and voters in turn; any of them knows the leader. */
export function enterObserver(core: Core): void {
  core.spawn(fetchLoop(core, anybodyInTurn(core)))
}

function anybodyInTurn(core: Core, exceptId?: number): () => number | undefined {
  const bootstrapIds = (core.options.bootstrapServers ?? []).map((_, index) => bootstrapId(index))
  const ids = [...bootstrapIds, ...core.otherVoters.map(voter => voter.id).filter(id => id !== exceptId)]
  let next = 0
  return () => ids[next++ % ids.length]
}

/** `target` gets true when the last connection was refused or broken. */
async function fetchLoop(core: Core, target: (isGone: boolean) => number | undefined): Promise<void> {
  const { roleVersion } = core
  // A node that the others keep sending back to a leader that refuses it must not ask too often.
  let failures = core.electionAttempts
  let disconnects = 0
  let isGone = false
  while (core.roleVersion === roleVersion && !core.stopped) {
    const nodeId = target(isGone)
    if (nodeId === undefined) return
    const result = await core.options.peers.fetch(nodeId, fetchRequest(core)).catch(failureKind)
    if (core.roleVersion !== roleVersion || core.stopped) return
    const isBroken = typeof result === 'string'
    disconnects = result === 'disconnected' ? disconnects + 1 : 0
    isGone = disconnects > 0 || (isGone && nodeId !== core.leaderId())
    const outcome = isBroken ? 'again-later' : await applyFetch(core, nodeId, result)
    if (core.roleVersion !== roleVersion || core.stopped) return
    if (outcome === 'progress') {
      failures = 0
      continue
    }
    failures += 1
    if (core.role.kind === 'follower' && core.canBeCandidate && disconnects >= disconnectsMax) return becomeProspective(core)
    // Random, otherwise all followers of a dead leader would stand for election at the same moment.
    const jitter = 0.5 + core.options.random.fraction()
    const longestMs = isGone && core.role.kind === 'follower' && !core.canBeCandidate ? pauseWithoutLeaderMaxMs : pauseMaxMs
    await core.pause(jitter * Math.min(longestMs, firstPauseMs * 2 ** Math.min(failures - 1, 8)))
  }
}

async function applyFetch(core: Core, nodeId: number, response: ResponseOf<typeof fetch>): Promise<'progress' | 'again-later'> {
  const answer = onlyPartition(response.responses)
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
  if (core.observeEpoch(leaderEpoch, leaderId < 0 ? undefined : leaderId)) return 'progress'
  if (
    answer.errorCode !== 0 ||
    core.role.kind !== 'follower' ||
    core.role.leaderId !== nodeId ||
    leaderEpoch !== core.role.epoch
  ) {
    // The supposed leader says that it does not lead. Another node may have answered at its address, and it may name the same
    // leader.
    const saysItLeads = leaderId === nodeId && answer.errorCode !== errorCode('NOT_LEADER_OR_FOLLOWER')
    if (core.role.kind === 'follower' && core.role.leaderId === nodeId && !saysItLeads) core.options.peers.misdirected(nodeId)
    return 'again-later'
  }
  core.hasFetched = true
  core.electionAttempts = 0
  restartFetchTimeout(core)
  if (answer.snapshotId.endOffset >= 0) return receiveSnapshot(core, nodeId, answer.snapshotId)
  if (answer.divergingEpoch.epoch >= 0) {
    truncate(core, answer.divergingEpoch)
    return 'progress'
  }
  const { log } = core.options
  const isWhole = appendFetched(core, answer.records)
  core.advanceHighWatermark(Math.min(answer.highWatermark, log.endOffset))
  if (answer.highWatermark > 0 && log.endOffset >= answer.highWatermark) core.isRestoringLog = false
  updateOwnVoter(core, nodeId)
  joinVoters(core, nodeId)
  return isWhole ? 'progress' : 'again-later'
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

/** REPL-13 for the metadata log. Committed records are never truncated. */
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
 * Sends AddRaftVoter (80) and RemoveRaftVoter (81) for a controller that may join the voters by itself. It sends at most one
 * request per fetch timeout and relies on the log, not on the response: a busy leader, or one that finds this node behind, is
 * asked again.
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
  const requested =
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
          // The leader may need this node to commit the change, and both use the same connection.
          ackWhenCommitted: false,
        })
  core.spawn(
    requested.then(
      () => undefined,
      (failure: unknown) => void failureKind(failure),
    ),
  )
}
