import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import type { Core } from './core.ts'
import { lateTimerShare } from './fetch-timeout.ts'
import { type LeaderProgress, leaderProgress } from './leader-progress.ts'
import { resign } from './resignation.ts'
import { type ControlRecord, metadataTopicId, type OffsetAndEpoch } from './ports.ts'
import type { Leader } from './quorum-state.ts'
import {
  beginRequest,
  clusterMismatch,
  fetchFailure,
  fetchResponse,
  isForAnother,
  replicaKeyOf,
  learnLeader,
  onlyPartition,
} from './replies.ts'
import { isSameVoter, keyText, type ReplicaKey, type Voter, voterKeys, withUpdatedVoter } from './voter-set.ts'
import { ownVoter } from './voter-update.ts'

/** State that exists only while this node leads an epoch. */
export interface Leading {
  readonly epoch: number
  /** Offset of the LeaderChange record that opens the epoch. */
  readonly epochStartOffset: number
  readonly progress: LeaderProgress
  /** At most one per replica; see delayedMax. */
  readonly delayed: Map<string, DelayedFetch>
  /** With kraft.version 0: what voters reported about themselves in this epoch (UpdateRaftVoter), for an upgrade. */
  readonly reportedVoters: Map<number, Voter>
  /** A change of the voters is in progress. */
  isChanging: boolean
  cancelFlush: CancelTimer | undefined
  sinceMs: number
}

interface DelayedFetch {
  /** Answers with what is available now. Has an effect only once. */
  complete(): void
}

/** Fetches that wait at the same time. Further ones get an empty response at once. */
const delayedMax = 64

export function enterLeader(core: Core, role: Leader): void {
  const { log, clock } = core.options
  const records = firstRecords(core, role)
  const epochStartOffset = log.appendControl(records, role.epoch) - (records.length - 1)
  core.leading = {
    epoch: role.epoch,
    epochStartOffset,
    progress: leaderProgress({ self: core.self, voters: () => core.members.voters, epochStartOffset }),
    delayed: new Map(),
    reportedVoters: new Map(),
    isChanging: false,
    cancelFlush: undefined,
    sinceMs: clock.monotonicMs(),
  }
  core.onAppend()
  for (const voter of core.otherVoters) announceTo(core, voter)
  watchMajority(core)
  appended(core)
}

/**
 * The leader change. With kraft.version 1 also the voters, if the log does not name them yet (first leader after formatting) or
 * is wrong about this node.
 */
function firstRecords(core: Core, role: Leader): ControlRecord[] {
  const { kraftVersion, voters, votersOffset } = core.members.latest
  const first: ControlRecord = {
    kind: 'leader-change',
    leaderId: core.nodeId,
    voters: voterKeys(voters),
    granting: role.granting,
  }
  if (kraftVersion === 0) return [first]
  const own = ownVoter(core)
  const current = (own && withUpdatedVoter(voters, own)) ?? voters
  // A removed voter may lead because its log alone may contain the removal. It does not add itself again.
  const known = own !== undefined && core.isVoter ? voters.get(own.id) : undefined
  const isRight = own === undefined || known === undefined || isSameVoter(known, own)
  if (votersOffset < 0) return [first, { kind: 'kraft-version', level: kraftVersion }, { kind: 'voters', voters: current }]
  return isRight ? [first] : [first, { kind: 'voters', voters: current }]
}

export function leaveLeader(core: Core): void {
  const { leading } = core
  if (leading === undefined) return
  leading.cancelFlush?.()
  core.leading = undefined
  for (const delayed of [...leading.delayed.values()]) delayed.complete()
}

/** Appends one atomic batch in `epoch`. Returns undefined when this node does not lead that epoch. */
export function append(core: Core, values: readonly Uint8Array[], epoch: number): number | undefined {
  if (core.stopped || core.leading === undefined || core.leading.epoch !== epoch) return undefined
  const lastOffset = core.options.log.appendValues(values, epoch)
  appended(core)
  return lastOffset
}

/** Appends records about the quorum itself, which apply at once. Returns the offset of the last one. */
export function appendToQuorum(core: Core, leading: Leading, records: readonly ControlRecord[]): number {
  const lastOffset = core.options.log.appendControl(records, leading.epoch)
  core.onAppend()
  watchMajority(core)
  appended(core)
  return lastOffset
}

/**
 * Followers get the records at once. All appends of one turn of the event loop share a flush, and only then does the leader count
 * itself.
 */
function appended(core: Core): void {
  const { leading } = core
  if (leading === undefined) return
  completeDelayed(leading)
  leading.cancelFlush ??= core.options.timers.soon(() => {
    leading.cancelFlush = undefined
    if (core.leading !== leading) return
    core.options.log.flush()
    leading.progress.recordOwn(core.options.log.flushedOffset)
    advance(core, leading)
  })
}

function advance(core: Core, leading: Leading): void {
  const committed = leading.progress.committedOffset()
  if (committed === undefined || committed <= core.highWatermark) return
  core.advanceHighWatermark(committed)
  completeDelayed(leading)
  // Later, so that the request that removed this leader is answered first.
  if (hasLeft(core)) core.options.timers.soon(() => core.leading === leading && hasLeft(core) && core.spawn(resign(core)))
}

/** This leader is no longer a voter, and its removal is committed. */
const hasLeft = (core: Core): boolean => !core.isVoter && core.highWatermark > core.members.latest.votersOffset

function completeDelayed(leading: Leading): void {
  for (const delayed of [...leading.delayed.values()]) delayed.complete()
}

/** Sends BeginQuorumEpoch until the voter fetches. watchMajority repeats it for a voter that is down. */
export const announceTo = (core: Core, voter: Voter): void => core.spawn(announceEpoch(core, voter))

async function announceEpoch(core: Core, voter: Voter): Promise<void> {
  const response = await core.options.peers.beginQuorumEpoch(voter.id, beginRequest(core, voter)).catch(() => undefined)
  if (response === undefined || core.stopped) return
  const answer = onlyPartition(response.topics)
  if (isForAnother(response.errorCode) || isForAnother(answer?.errorCode)) core.options.peers.misdirected(voter.id)
  if (answer === undefined) return
  learnLeader(core, answer.leaderId, response.nodeEndpoints)
  core.observeEpoch(answer.leaderEpoch, answer.leaderId < 0 ? undefined : answer.leaderId)
}

/** A leader that a majority has not fetched from for 1.5 fetch timeouts resigns: the others may have elected another (KIP-595). */
function watchMajority(core: Core): void {
  if (core.otherVoters.length === 0) return
  const periodMs = core.timeouts.fetchTimeoutMs / 2
  core.armRoleTimer(periodMs, lateMs => {
    const { leading } = core
    if (leading === undefined) return
    const nowMs = core.options.clock.monotonicMs()
    // This node was paused and has not read yet what the others sent, so it starts its wait again.
    if (lateMs > core.timeouts.fetchTimeoutMs * lateTimerShare) leading.sinceMs = nowMs
    const sinceMs = nowMs - core.timeouts.fetchTimeoutMs * 1.5
    if (leading.sinceMs < sinceMs && !leading.progress.hasMajoritySince(sinceMs)) {
      core.options.logger.write('warn', 'raft.majority-lost', { node: core.nodeId, epoch: leading.epoch })
      core.become({ kind: 'resigned', epoch: leading.epoch })
      return
    }
    for (const voter of core.otherVoters) {
      if ((leading.progress.lastFetchMs(voter) ?? -Infinity) < nowMs - periodMs) announceTo(core, voter)
    }
    watchMajority(core)
  })
}

/**
 * Fetch (1) on the metadata partition, from voters and observers. Waits while there are no new records and no new high watermark.
 */
export async function answerFetch(core: Core, request: RequestOf<typeof fetch>): Promise<ResponseOf<typeof fetch>> {
  if (clusterMismatch(core, request.clusterId)) return fetchFailure('INCONSISTENT_CLUSTER_ID')
  const requested = onlyPartition(request.topics)
  const isMetadata = request.topics[0]?.topicId === metadataTopicId
  if (requested === undefined || requested.partition !== 0 || !isMetadata) return fetchFailure('INVALID_REQUEST')
  // Without an epoch the leader cannot tell whether the follower's log is a prefix of its own, so the offset must not count.
  const isPossible =
    request.maxWaitMs >= 0 &&
    requested.fetchOffset >= 0 &&
    requested.lastFetchedEpoch >= 0 &&
    requested.lastFetchedEpoch <= requested.currentLeaderEpoch
  if (!isPossible) return fetchResponse(core, 'INVALID_REQUEST', {})
  const replica = replicaKeyOf(Math.max(request.replicaId, request.replicaState.replicaId), requested.replicaDirectoryId)
  if (requested.currentLeaderEpoch < core.role.epoch) return fetchResponse(core, 'FENCED_LEADER_EPOCH', {})
  if (requested.currentLeaderEpoch > core.role.epoch) return fetchResponse(core, 'UNKNOWN_LEADER_EPOCH', {})
  const { leading } = core
  if (leading === undefined) return fetchResponse(core, 'NOT_LEADER_OR_FOLLOWER', {})
  // Another node has the same id, perhaps because a disk was copied. Its position must not count for this node.
  if (replica.id === core.nodeId) return fetchResponse(core, 'UNKNOWN_SERVER_ERROR', {})

  const position = positionOf(core, requested.fetchOffset, requested.lastFetchedEpoch)
  if (position !== undefined) return fetchResponse(core, 'NONE', position)
  noteFetch(core, leading, replica, requested.fetchOffset)
  const hasNews = () =>
    core.leading !== leading || core.options.log.endOffset > requested.fetchOffset || core.highWatermark > requested.highWatermark
  if (!hasNews() && request.maxWaitMs > 0 && leading.delayed.size < delayedMax)
    await delayFetch(core, leading, keyText(replica), request.maxWaitMs, hasNews)
  if (core.leading !== leading) return fetchResponse(core, 'NOT_LEADER_OR_FOLLOWER', {})
  const { log } = core.options
  const isBehind = requested.fetchOffset < log.startOffset
  if (isBehind) return fetchResponse(core, 'NONE', { snapshotId: log.latestSnapshot() ?? { endOffset: 0, epoch: 0 } })
  const records =
    requested.fetchOffset < log.endOffset
      ? log.readRecords(requested.fetchOffset, Math.max(1, requested.partitionMaxBytes))
      : { chunks: [], sizeBytes: 0 }
  return fetchResponse(core, 'NONE', { records })
}

/**
 * Returns undefined when the follower's log is a prefix of ours. Otherwise it must first load a snapshot (KIP-630) or truncate
 * (KIP-595).
 */
function positionOf(
  core: Core,
  fetchOffset: number,
  lastFetchedEpoch: number,
): { snapshotId: OffsetAndEpoch } | { divergingEpoch: { epoch: number; endOffset: number } } | undefined {
  const { log } = core.options
  const snapshot = log.latestSnapshot()
  if (snapshot !== undefined && fetchOffset < log.startOffset) return { snapshotId: snapshot }
  if (fetchOffset === 0 && lastFetchedEpoch === 0) return undefined
  const own = log.endOffsetOfEpoch(lastFetchedEpoch)
  if (own.epoch < 0) return snapshot === undefined ? { divergingEpoch: { epoch: 0, endOffset: 0 } } : { snapshotId: snapshot }
  if (own.epoch !== lastFetchedEpoch || own.endOffset < fetchOffset) return { divergingEpoch: own }
  return undefined
}

function noteFetch(core: Core, leading: Leading, replica: ReplicaKey, fetchOffset: number): void {
  if (replica.id < 0) return
  const { clock, log } = core.options
  leading.progress.recordFetch(replica, fetchOffset, {
    monotonicMs: clock.monotonicMs(),
    wallMs: clock.nowMs(),
    leaderEndOffset: log.endOffset,
  })
  advance(core, leading)
}

/** Resolves when there is something new, at the deadline, or when the same replica sends another fetch. */
function delayFetch(core: Core, leading: Leading, replica: string, maxWaitMs: number, hasNews: () => boolean): Promise<void> {
  return new Promise(resolve => {
    const finish = () => {
      if (leading.delayed.get(replica) === entry) leading.delayed.delete(replica)
      cancel()
      resolve()
    }
    const entry: DelayedFetch = {
      complete() {
        if (hasNews()) finish()
      },
    }
    const cancel = core.options.timers.after(maxWaitMs, finish)
    const earlier = leading.delayed.get(replica)
    leading.delayed.set(replica, entry)
    earlier?.complete()
  })
}
