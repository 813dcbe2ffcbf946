// What a KRaft node does while it leads the metadata quorum (KIP-595): it appends records, serves the fetches of the other nodes,
// advances the high watermark, and resigns when it loses its majority. `core` is the node's state, with its log, clock and timers.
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
  /** Tracks how far each replica has fetched, which determines the committed offset. */
  readonly progress: LeaderProgress
  /** The fetches that are waiting for new records, by replica. */
  readonly delayed: Map<string, DelayedFetch>
  /** With kraft.version 0: what voters reported about themselves in this epoch (UpdateRaftVoter), for an upgrade. */
  readonly reportedVoters: Map<number, Voter>
  /** Whether a change of the voter set is in progress. */
  isChanging: boolean
  /** Set while a flush of the log is scheduled. */
  cancelFlush: CancelTimer | undefined
  /** When this node began to wait for fetches from a majority: at its election, or after it was paused. */
  sinceMs: number
}

interface DelayedFetch {
  /** Ends the wait if there is something new for this fetch, or if this node no longer leads. */
  complete(): void
}

/** At most this many fetches wait at the same time. Further ones get an empty response at once. */
const delayedFetchesMax = 64

export function enterLeader(core: Core, role: Leader): void {
  const { log, clock } = core.options
  const records = createEpochStartRecords(core, role)
  // `appendControl` returns the offset of the last record.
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
  // This applies any change of the voters in those records.
  core.onAppend()
  for (const voter of core.otherVoters) announceTo(core, voter)
  watchMajority(core)
  replicateAndFlush(core)
}

/**
 * Returns the control records that open an epoch. The first is always a LeaderChange. With kraft.version 1, the voter set follows if the
 * log does not contain it yet (this is the first leader after formatting), or if this node's entry in it is outdated.
 */
function createEpochStartRecords(core: Core, role: Leader): ControlRecord[] {
  const { kraftVersion, voters, votersOffset } = core.members.latest
  const first: ControlRecord = {
    kind: 'leader-change',
    leaderId: core.nodeId,
    voters: voterKeys(voters),
    granting: role.granting,
  }
  if (kraftVersion === 0) return [first]
  const ownEntry = ownVoter(core)
  const updatedVoters = (ownEntry && withUpdatedVoter(voters, ownEntry)) ?? voters
  // A removed voter may lead because its log alone may contain the removal. It does not add itself again.
  const loggedEntry = ownEntry !== undefined && core.isVoter ? voters.get(ownEntry.id) : undefined
  const isEntryUpToDate = ownEntry === undefined || loggedEntry === undefined || isSameVoter(loggedEntry, ownEntry)
  // A negative offset means that the voters come from the configuration or from formatting, and not from the log.
  if (votersOffset < 0) return [first, { kind: 'kraft-version', level: kraftVersion }, { kind: 'voters', voters: updatedVoters }]
  return isEntryUpToDate ? [first] : [first, { kind: 'voters', voters: updatedVoters }]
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
  replicateAndFlush(core)
  return lastOffset
}

/** Appends records about the quorum itself, which apply at once. Returns the offset of the last one. */
export function appendToQuorum(core: Core, leading: Leading, records: readonly ControlRecord[]): number {
  const lastOffset = core.options.log.appendControl(records, leading.epoch)
  core.onAppend()
  watchMajority(core)
  replicateAndFlush(core)
  return lastOffset
}

/**
 * Called after every append. Waiting followers get the records at once. All appends of one turn of the event loop share a flush, and
 * only after it does the leader's own log count towards the majority.
 */
function replicateAndFlush(core: Core): void {
  const { leading } = core
  if (leading === undefined) return
  completeDelayedFetches(leading)
  leading.cancelFlush ??= core.options.timers.soon(() => {
    leading.cancelFlush = undefined
    if (core.leading !== leading) return
    core.options.log.flush()
    leading.progress.recordOwn(core.options.log.flushedOffset)
    updateHighWatermark(core, leading)
  })
}

function updateHighWatermark(core: Core, leading: Leading): void {
  const committed = leading.progress.committedOffset()
  if (committed === undefined || committed <= core.highWatermark) return
  core.advanceHighWatermark(committed)
  completeDelayedFetches(leading)
  // A removed leader resigns. That is deferred, so that the request that removed it is answered first.
  if (hasLeft(core)) core.options.timers.soon(() => core.leading === leading && hasLeft(core) && core.spawn(resign(core)))
}

/** This leader is no longer a voter, and its removal is committed. */
const hasLeft = (core: Core): boolean => !core.isVoter && core.highWatermark > core.members.latest.votersOffset

function completeDelayedFetches(leading: Leading): void {
  for (const delayed of [...leading.delayed.values()]) delayed.complete()
}

/** Sends BeginQuorumEpoch to a voter. `watchMajority` repeats it for as long as the voter is not fetching. */
export const announceTo = (core: Core, voter: Voter): void => core.spawn(announceEpoch(core, voter))

async function announceEpoch(core: Core, voter: Voter): Promise<void> {
  const response = await core.options.peers.beginQuorumEpoch(voter.id, beginRequest(core, voter)).catch(() => undefined)
  if (response === undefined || core.stopped) return
  const partitionResponse = onlyPartition(response.topics)
  // If another node has responded at this address, `misdirected` makes the next request try a different one.
  if (isForAnother(response.errorCode) || isForAnother(partitionResponse?.errorCode)) core.options.peers.misdirected(voter.id)
  if (partitionResponse === undefined) return
  learnLeader(core, partitionResponse.leaderId, response.nodeEndpoints)
  core.observeEpoch(partitionResponse.leaderEpoch, partitionResponse.leaderId < 0 ? undefined : partitionResponse.leaderId)
}

/** A leader that a majority has not fetched from for 1.5 fetch timeouts resigns: the others may have elected another (KIP-595). */
function watchMajority(core: Core): void {
  if (core.otherVoters.length === 0) return
  const periodMs = core.timeouts.fetchTimeoutMs / 2
  core.armRoleTimer(periodMs, lateMs => {
    const { leading } = core
    if (leading === undefined) return
    const nowMs = core.options.clock.monotonicMs()
    // A very late timer means that this node was paused and has not yet read what the others sent, so its wait starts again.
    if (lateMs > core.timeouts.fetchTimeoutMs * lateTimerShare) leading.sinceMs = nowMs
    const cutoffMs = nowMs - core.timeouts.fetchTimeoutMs * 1.5
    if (leading.sinceMs < cutoffMs && !leading.progress.hasMajoritySince(cutoffMs)) {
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
  const isValid =
    request.maxWaitMs >= 0 &&
    requested.fetchOffset >= 0 &&
    requested.lastFetchedEpoch >= 0 &&
    requested.lastFetchedEpoch <= requested.currentLeaderEpoch
  if (!isValid) return fetchResponse(core, 'INVALID_REQUEST', {})
  // The replica id is in one of two fields, depending on the version. The other one is -1.
  const replica = replicaKeyOf(Math.max(request.replicaId, request.replicaState.replicaId), requested.replicaDirectoryId)
  if (requested.currentLeaderEpoch < core.role.epoch) return fetchResponse(core, 'FENCED_LEADER_EPOCH', {})
  if (requested.currentLeaderEpoch > core.role.epoch) return fetchResponse(core, 'UNKNOWN_LEADER_EPOCH', {})
  const { leading } = core
  if (leading === undefined) return fetchResponse(core, 'NOT_LEADER_OR_FOLLOWER', {})
  // Another node has the same id, perhaps because a disk was copied. Its position must not count for this node.
  if (replica.id === core.nodeId) return fetchResponse(core, 'UNKNOWN_SERVER_ERROR', {})

  const mismatch = findLogMismatch(core, requested.fetchOffset, requested.lastFetchedEpoch)
  if (mismatch !== undefined) return fetchResponse(core, 'NONE', mismatch)
  recordReplicaFetch(core, leading, replica, requested.fetchOffset)
  const hasNews = () =>
    core.leading !== leading || core.options.log.endOffset > requested.fetchOffset || core.highWatermark > requested.highWatermark
  if (!hasNews() && request.maxWaitMs > 0 && leading.delayed.size < delayedFetchesMax)
    await delayFetch(core, leading, keyText(replica), request.maxWaitMs, hasNews)
  if (core.leading !== leading) return fetchResponse(core, 'NOT_LEADER_OR_FOLLOWER', {})
  const { log } = core.options
  const isBeforeLogStart = requested.fetchOffset < log.startOffset
  if (isBeforeLogStart) return fetchResponse(core, 'NONE', { snapshotId: log.latestSnapshot() ?? { endOffset: 0, epoch: 0 } })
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
function findLogMismatch(
  core: Core,
  fetchOffset: number,
  lastFetchedEpoch: number,
): { snapshotId: OffsetAndEpoch } | { divergingEpoch: { epoch: number; endOffset: number } } | undefined {
  const { log } = core.options
  const snapshot = log.latestSnapshot()
  if (snapshot !== undefined && fetchOffset < log.startOffset) return { snapshotId: snapshot }
  if (fetchOffset === 0 && lastFetchedEpoch === 0) return undefined
  // Where the follower's last epoch, or the closest earlier one, ends in our own log. Its epoch is negative if there is none.
  const own = log.endOffsetOfEpoch(lastFetchedEpoch)
  if (own.epoch < 0) return snapshot === undefined ? { divergingEpoch: { epoch: 0, endOffset: 0 } } : { snapshotId: snapshot }
  if (own.epoch !== lastFetchedEpoch || own.endOffset < fetchOffset) return { divergingEpoch: own }
  return undefined
}

function recordReplicaFetch(core: Core, leading: Leading, replica: ReplicaKey, fetchOffset: number): void {
  // A negative id is a client that only reads the log, whose progress is not tracked.
  if (replica.id < 0) return
  const { clock, log } = core.options
  leading.progress.recordFetch(replica, fetchOffset, {
    monotonicMs: clock.monotonicMs(),
    wallMs: clock.nowMs(),
    leaderEndOffset: log.endOffset,
  })
  updateHighWatermark(core, leading)
}

/** Resolves when there is something new, or at the deadline. A later fetch of the same replica replaces this one in `delayed`. */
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
