// What a KRaft node does while it leads the metadata quorum (KIP-595): it appends records, serves the fetches of the other nodes,
// advances the high watermark, and resigns when it loses its majority. `core` is the node's state, with its log, clock and timers.
import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import type { Core } from './core.ts'
import { DelayedFetches } from './delayed-fetches.ts'
import { lateTimerShare } from './fetch-timeout.ts'
import { type LeaderProgress, leaderProgress } from './leader-progress.ts'
import { resign } from './resignation.ts'
import { type ControlRecord, metadataTopicId, type OffsetAndEpoch } from './ports.ts'
import type { Leader } from './quorum-state.ts'
import {
  beginRequest,
  clusterMismatch,
  type FetchedQuorumPartition,
  fetchFailure,
  fetchResponse,
  isWrongRecipientError,
  replicaKeyOf,
  rememberLeaderAddress,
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
  /** The fetches that are waiting for new records or a new high watermark. */
  readonly delayedFetches: DelayedFetches
  /** The directory ids and versions that voters have reported with UpdateRaftVoter. An upgrade from kraft.version 0 needs them. */
  readonly reportedVoters: Map<number, Voter>
  /** Whether a change of the voter set is in progress. */
  isChanging: boolean
  /** Set while a flush of the log is scheduled. */
  cancelFlush: CancelTimer | undefined
  /** When this node began to wait for fetches from a majority: at its election, or after it was paused. */
  majorityWaitStartMs: number
}

export function enterLeader(core: Core, role: Leader): void {
  const { log, clock, timers } = core.options
  const records = createEpochStartRecords(core, role)
  // `appendControl` returns the offset of the last record.
  const epochStartOffset = log.appendControl(records, role.epoch) - (records.length - 1)
  core.leading = {
    epoch: role.epoch,
    epochStartOffset,
    progress: leaderProgress({ self: core.self, voters: () => core.members.voters, epochStartOffset }),
    delayedFetches: new DelayedFetches(timers),
    reportedVoters: new Map(),
    isChanging: false,
    cancelFlush: undefined,
    majorityWaitStartMs: clock.monotonicMs(),
  }
  // This applies the voter set, if the new records contain one.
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
  // This node's current listeners and versions.
  const ownEntry = ownVoter(core)
  const updatedVoters = (ownEntry && withUpdatedVoter(voters, ownEntry)) ?? voters
  // A negative offset means that the voters come from the configuration or from formatting, and not from the log.
  if (votersOffset < 0) return [first, { kind: 'kraft-version', level: kraftVersion }, { kind: 'voters', voters: updatedVoters }]
  return isOwnEntryOutdated(core, ownEntry) ? [first, { kind: 'voters', voters: updatedVoters }] : [first]
}

/** Whether the voter set in the log has other listeners or versions for this node than `ownEntry`. */
function isOwnEntryOutdated(core: Core, ownEntry: Voter | undefined): boolean {
  // A node can be elected after its removal from the voters, if only its log has the removal. It must not add itself again.
  if (ownEntry === undefined || !core.isVoter) return false
  const loggedEntry = core.members.latest.voters.get(ownEntry.id)
  return loggedEntry !== undefined && !isSameVoter(loggedEntry, ownEntry)
}

export function leaveLeader(core: Core): void {
  const { leading } = core
  if (leading === undefined) return
  leading.cancelFlush?.()
  core.leading = undefined
  leading.delayedFetches.completeReady()
}

/** Appends one atomic batch in `epoch`. Returns undefined when this node does not lead that epoch. */
export function append(core: Core, values: readonly Uint8Array[], epoch: number): number | undefined {
  if (core.stopped || core.leading === undefined || core.leading.epoch !== epoch) return undefined
  const lastOffset = core.options.log.appendValues(values, epoch)
  replicateAndFlush(core)
  return lastOffset
}

/** Appends control records, such as a new voter set, which take effect before they are committed. Returns the offset of the last one. */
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
  leading.delayedFetches.completeReady()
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
  leading.delayedFetches.completeReady()
  if (!hasLeft(core)) return
  // A leader that was removed from the voters resigns. That is deferred, so that the RemoveRaftVoter response is sent first.
  core.options.timers.soon(() => {
    if (core.leading === leading && hasLeft(core)) core.spawn(resign(core))
  })
}

/** This leader is no longer a voter, and its removal is committed. */
const hasLeft = (core: Core): boolean => !core.isVoter && core.highWatermark > core.members.latest.votersOffset

/** Sends BeginQuorumEpoch to a voter. `watchMajority` repeats it for as long as the voter is not fetching. */
export const announceTo = (core: Core, voter: Voter): void => core.spawn(announceEpoch(core, voter))

async function announceEpoch(core: Core, voter: Voter): Promise<void> {
  const response = await core.options.peers.beginQuorumEpoch(voter.id, beginRequest(core, voter)).catch(() => undefined)
  if (response === undefined || core.stopped) return
  const partitionResponse = onlyPartition(response.topics)
  // If another node has responded at this address, `misdirected` makes the next request try a different one.
  if (isWrongRecipientError(response.errorCode) || isWrongRecipientError(partitionResponse?.errorCode))
    core.options.peers.misdirected(voter.id)
  if (partitionResponse === undefined) return
  rememberLeaderAddress(core, partitionResponse.leaderId, response.nodeEndpoints)
  core.observeEpoch(partitionResponse.leaderEpoch, partitionResponse.leaderId < 0 ? undefined : partitionResponse.leaderId)
}

/** Schedules the next check of the voters' fetches, which repeats for as long as this node leads. */
function watchMajority(core: Core): void {
  if (core.otherVoters.length === 0) return
  const periodMs = core.timeouts.fetchTimeoutMs / 2
  core.armRoleTimer(periodMs, lateMs => {
    const { leading } = core
    if (leading === undefined) return
    const nowMs = core.options.clock.monotonicMs()
    // A very late timer means that this node was paused and has not yet read what the others sent, so its wait starts again.
    if (lateMs > core.timeouts.fetchTimeoutMs * lateTimerShare) leading.majorityWaitStartMs = nowMs
    if (hasLostMajority(core, leading, nowMs)) {
      core.options.logger.write('warn', 'raft.majority-lost', { node: core.nodeId, epoch: leading.epoch })
      core.become({ kind: 'resigned', epoch: leading.epoch })
      return
    }
    for (const voter of core.otherVoters) {
      const lastFetchMs = leading.progress.lastFetchMs(voter) ?? -Infinity
      if (lastFetchMs < nowMs - periodMs) announceTo(core, voter)
    }
    watchMajority(core)
  })
}

/** True if no majority has fetched for 1.5 fetch timeouts. The other voters may have elected a new leader by then (KIP-595). */
function hasLostMajority(core: Core, leading: Leading, nowMs: number): boolean {
  const cutoffMs = nowMs - core.timeouts.fetchTimeoutMs * 1.5
  return leading.majorityWaitStartMs < cutoffMs && !leading.progress.hasMajoritySince(cutoffMs)
}

type RequestedPartition = RequestOf<typeof fetch>['topics'][number]['partitions'][number]

/** Handles Fetch (1) on the metadata partition. Waits while there are no new records and no new high watermark. */
export async function answerFetch(core: Core, request: RequestOf<typeof fetch>): Promise<ResponseOf<typeof fetch>> {
  if (clusterMismatch(core, request.clusterId)) return fetchFailure('INCONSISTENT_CLUSTER_ID')
  const requested = onlyPartition(request.topics)
  const isMetadata = request.topics[0]?.topicId === metadataTopicId
  if (requested === undefined || requested.partition !== 0 || !isMetadata) return fetchFailure('INVALID_REQUEST')
  const error = findFetchError(core, requested, request.maxWaitMs)
  if (error !== undefined) return fetchResponse(core, error, {})
  const { leading } = core
  if (leading === undefined) return fetchResponse(core, 'NOT_LEADER_OR_FOLLOWER', {})
  // The replica id is in one of two fields, depending on the version. The other one is -1.
  const replica = replicaKeyOf(Math.max(request.replicaId, request.replicaState.replicaId), requested.replicaDirectoryId)
  // Another node has the same id, perhaps because a disk was copied. Its position must not count for this node.
  if (replica.id === core.nodeId) return fetchResponse(core, 'UNKNOWN_SERVER_ERROR', {})
  const mismatch = findLogMismatch(core, requested.fetchOffset, requested.lastFetchedEpoch)
  if (mismatch !== undefined) return fetchResponse(core, 'NONE', mismatch)

  recordReplicaFetch(core, leading, replica, requested.fetchOffset)
  const hasLostLeadership = (): boolean => core.leading !== leading
  const canRespond = (): boolean =>
    hasLostLeadership() || core.options.log.endOffset > requested.fetchOffset || core.highWatermark > requested.highWatermark
  if (!canRespond() && request.maxWaitMs > 0 && !leading.delayedFetches.isFull)
    await leading.delayedFetches.wait(keyText(replica), request.maxWaitMs, canRespond)
  if (hasLostLeadership()) return fetchResponse(core, 'NOT_LEADER_OR_FOLLOWER', {})
  return fetchResponse(core, 'NONE', readForFetch(core, requested))
}

function findFetchError(core: Core, requested: RequestedPartition, maxWaitMs: number): KafkaErrorName | undefined {
  const { currentLeaderEpoch, fetchOffset, lastFetchedEpoch } = requested
  // Without the epoch of the follower's last record, the leader cannot tell whether the follower's log is a prefix of its own.
  const hasValidEpoch = lastFetchedEpoch >= 0 && lastFetchedEpoch <= currentLeaderEpoch
  const isValid = maxWaitMs >= 0 && fetchOffset >= 0 && hasValidEpoch
  if (!isValid) return 'INVALID_REQUEST'
  if (currentLeaderEpoch < core.role.epoch) return 'FENCED_LEADER_EPOCH'
  if (currentLeaderEpoch > core.role.epoch) return 'UNKNOWN_LEADER_EPOCH'
  return undefined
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
  const isFollowerLogEmpty = fetchOffset === 0 && lastFetchedEpoch === 0
  if (isFollowerLogEmpty) return undefined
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

/** Returns the records at the fetch offset, or the id of a snapshot if the log no longer has that offset. */
function readForFetch(core: Core, { fetchOffset, partitionMaxBytes }: RequestedPartition): Partial<FetchedQuorumPartition> {
  const { log } = core.options
  if (fetchOffset < log.startOffset) return { snapshotId: log.latestSnapshot() ?? { endOffset: 0, epoch: 0 } }
  if (fetchOffset >= log.endOffset) return { records: { chunks: [], sizeBytes: 0 } }
  return { records: log.readRecords(fetchOffset, Math.max(1, partitionMaxBytes)) }
}
