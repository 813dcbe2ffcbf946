// Handles Fetch: it reads the requested partitions, waits if there are fewer than `min_bytes`, and then reads them again.
// - The `reader` is the consumer or follower that sent the request. Its `limit` is the replication throttle, if one applies.
// - A fetch session (KIP-227) remembers a client's partitions, so that later, "incremental" requests and responses list only changes.
// - A `turn` is the handling of one request. `turn.entries()` lists the partitions to read. `turn.partitions` is the session, if any.
// - An `entry` is one of those partitions. Its `target` is what the client requests. Its other fields are what the client was last sent.
// - A session puts an idle partition to "sleep": `turn.entries()` leaves it out until the partition's replica reports a change.
//   Replicas report changes through `WatchList`s, which are lists of listeners.
import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { waitForPartitions } from '../../replication/delayed/wait-for.ts'
import type { WatchList } from '../../replication/delayed/watch-list.ts'
import type { Partition } from '../../replication/partition.ts'
import type { CatchUpLimit } from '../../replication/ports.ts'
import type { FetchSessionRequest, FetchSessions, FetchTurn } from '../fetch/fetch-session.ts'
import {
  isThrottled,
  hasNothingNew,
  readableEnd,
  readForFetch,
  type FetchPartitionResponse,
  type FetchReader,
  type PartitionRead,
} from '../fetch/read-partition.ts'
import type { FetchEntry, FetchTarget } from '../fetch/session-partitions.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'
import { findReplica, nodeEndpoints, type PartitionDirectory } from '../partition-access.ts'

type Request = RequestOf<typeof fetch>
type Response = ResponseOf<typeof fetch>

interface FetchDeps extends PartitionDirectory {
  readonly clock: Clock
  readonly timers: Timers
  readonly sessions: FetchSessions
  /** `fetch.max.bytes`. */
  readonly maxBytes: number
  /** FF-01: `replica.selector.class` names the rack-aware selector. */
  readonly selectsByRack: boolean
  /** LEAD-12: the limit for followers outside of the ISR. */
  readonly catchUpLimit: CatchUpLimit
}

interface ReadResult {
  readonly reads: readonly PartitionRead[]
  readonly sizeBytes: number
  /** Whether the wait is over, because of an error, a diverging epoch, the end of an older segment, or enough bytes (FETCH-04). */
  readonly isOver: boolean
}

type TopicResponse = { topic: string; topicId: string; partitions: FetchPartitionResponse[] }

/** From this version on, a request identifies topics by id instead of by name. */
const topicIdsVersionMin = 13
/** From this version on, a follower sends its id in `replicaState`, together with its broker epoch (KIP-903). */
const replicaStateVersionMin = 15
/** From this version on, a response has the endpoints of the new leaders that it names (KIP-951). */
const nodeEndpointsVersionMin = 16
const readCommittedLevel = 1
const noSessionId = 0

const isError = (result: object | KafkaErrorName): result is KafkaErrorName => typeof result === 'string'
/** A consumer sends a negative replica id. */
const isFollower = (replicaId: number): boolean => replicaId >= 0

/** Fetch v4-18 on the broker's listener: FETCH-01..11, sessions FS-01..08, followers as sources FF-01..04. */
export function fetchHandler(deps: FetchDeps): Handler<typeof fetch> {
  return handler(fetch, (request, context) => {
    const reader = createReader(deps, request, context)
    const turn = deps.sessions.turn(toSessionRequest(request, reader))
    if (isError(turn)) return rejectSession(turn, context)
    const maxBytes = Math.min(request.maxBytes, deps.maxBytes)
    // FETCH-05: do not wait for more than the response may contain.
    const minBytes = Math.min(request.minBytes, maxBytes)
    const firstResult = readAll(deps, reader, turn, minBytes, maxBytes)
    const mustRespondNow = firstResult.isOver || request.maxWaitMs <= 0 || turn.entryCount === 0
    if (mustRespondNow) return buildResponse(deps, context, reader, turn, firstResult)
    // Only the first read records a follower's position (REPL-01), and puts idle partitions to sleep.
    reader.isFirstRead = false
    // If `min_bytes` is at most 1, any news ends the wait. Otherwise the partitions must be read to count their bytes, which is slower.
    const hasEnough = () =>
      hasAnyNews(deps, reader, turn) && (minBytes <= 1 || readAll(deps, reader, turn, minBytes, maxBytes).isOver)
    return waitForPartitions(hasEnough, watchPartitions(deps, reader, turn), request.maxWaitMs, deps.timers).then(() =>
      buildResponse(deps, context, reader, turn, readAll(deps, reader, turn, minBytes, maxBytes)),
    )
  })
}

function createReader(deps: FetchDeps, request: Request, context: RequestContext): FetchReader {
  const hasReplicaState = context.apiVersion >= replicaStateVersionMin
  const replicaId = hasReplicaState ? request.replicaState.replicaId : request.replicaId
  return {
    byId: context.apiVersion >= topicIdsVersionMin,
    version: context.apiVersion,
    replicaId,
    replicaEpoch: hasReplicaState ? request.replicaState.replicaEpoch : -1,
    readCommitted: request.isolationLevel === readCommittedLevel,
    isFirstRead: true,
    nowMs: deps.clock.monotonicMs(),
    rack: deps.selectsByRack && !isFollower(replicaId) ? request.rackId : '',
    // A follower that may serve consumers must learn of a new high watermark at once.
    wakesOnHighWatermark: deps.selectsByRack && isFollower(replicaId),
    limit: isFollower(replicaId) && deps.catchUpLimit.isOn ? deps.catchUpLimit : undefined,
    access: context.access,
  }
}

function toSessionRequest(request: Request, reader: FetchReader): FetchSessionRequest {
  const targets: FetchTarget[] = []
  for (const { topic, topicId, partitions } of request.topics) {
    for (const requested of partitions) {
      targets.push({
        topic,
        topicId,
        byId: reader.byId,
        partition: requested.partition,
        currentLeaderEpoch: requested.currentLeaderEpoch,
        fetchOffset: requested.fetchOffset,
        lastFetchedEpoch: requested.lastFetchedEpoch,
        logStartOffset: requested.logStartOffset,
        maxBytes: requested.partitionMaxBytes,
      })
    }
  }
  const forgotten: FetchSessionRequest['forgotten'][number][] = []
  for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
    for (const partition of partitions) forgotten.push({ topic, topicId, partition })
  }
  const { sessionId, sessionEpoch } = request
  return { sessionId, sessionEpoch, byId: reader.byId, isFollower: isFollower(reader.replicaId), targets, forgotten }
}

/** Reads each partition once. The first one that has data returns at least one batch, whatever the limits are (FETCH-05). */
function readAll(deps: FetchDeps, reader: FetchReader, turn: FetchTurn, minBytes: number, maxBytes: number): ReadResult {
  const reads: PartitionRead[] = []
  let sizeBytes = 0
  // The bytes that count for `min_bytes`. They include batches that exist, but do not fit into the response.
  let availableBytes = 0
  let throttleBudgetBytes = reader.limit?.roomBytes() ?? Number.POSITIVE_INFINITY
  let isUrgent = false
  for (const entry of turn.entries()) {
    if (turn.isIncremental && skipIfIdle(deps, reader, turn, entry)) continue
    const budget = { maxBytes: maxBytes - sizeBytes, atLeastOneBatch: sizeBytes === 0, throttleBudgetBytes }
    const read = readForFetch(deps, reader, entry, budget)
    sizeBytes += read.sizeBytes
    availableBytes += read.availableBytes
    if (reader.limit !== undefined && read.sizeBytes > 0) throttleBudgetBytes -= countThrottledBytes(deps, reader.limit, read)
    isUrgent ||= needsImmediateResponse(read.response) || read.endsAtSegment
    reads.push(read)
  }
  return { reads, sizeBytes, isOver: isUrgent || availableBytes >= minBytes }
}

/**
 * Returns true if the partition has nothing new for this reader. The first read also puts such a partition to sleep, unless it has
 * records beyond its last stable offset, which are waiting to be replicated or for their transaction to end.
 */
function skipIfIdle(deps: FetchDeps, reader: FetchReader, { partitions: session }: FetchTurn, entry: FetchEntry): boolean {
  const replica = findReplica(deps, entry.target)
  if (isError(replica)) return false
  const isIdle = hasNothingNew(deps, replica, reader, entry)
  if (isIdle && reader.isFirstRead && replica.log.lastStableOffset === replica.log.logEndOffset) {
    session?.watch(entry, getWatchLists(replica, reader))
    session?.sleep(entry)
  }
  return isIdle
}

/** Returns the bytes that were read if the replication throttle applies to their partition, and otherwise 0. */
function countThrottledBytes(deps: FetchDeps, limit: CatchUpLimit, { entry, sizeBytes }: PartitionRead): number {
  const replica = findReplica(deps, entry.target)
  return !isError(replica) && limit.covers(replica.topic, replica.partition) ? sizeBytes : 0
}

/** An error, a diverging epoch or a preferred read replica ends the wait, whatever `min_bytes` is. */
const needsImmediateResponse = (response: FetchPartitionResponse): boolean =>
  response.errorCode !== 0 || response.divergingEpoch.epoch >= 0 || response.preferredReadReplica >= 0

/**
 * FETCH-04: returns the lists on which a waiting fetch listens for changes. Without a session, those are the lists of all its replicas.
 * A session listens to the replicas itself, and passes each change on to a single list, `session.changed`.
 */
function watchPartitions(deps: FetchDeps, reader: FetchReader, turn: FetchTurn): readonly WatchList[] {
  const session = turn.partitions
  const lists = session === undefined ? [] : [session.changed]
  for (const entry of turn.entries()) {
    const replica = findReplica(deps, entry.target)
    if (isError(replica)) continue
    if (session === undefined) lists.push(...getWatchLists(replica, reader))
    else session.watch(entry, getWatchLists(replica, reader))
  }
  return lists
}

/** A consumer can read more when the high watermark moves, and a follower when the log end offset does. */
function getWatchLists({ logEndMoved, watermarkMoved }: Partition, reader: FetchReader): readonly WatchList[] {
  if (!isFollower(reader.replicaId)) return [watermarkMoved]
  return reader.wakesOnHighWatermark ? [logEndMoved, watermarkMoved] : [logEndMoved]
}

/** If the session is reporting a change, only that partition is checked, because thousands may change one after the other. */
function hasAnyNews(deps: FetchDeps, reader: FetchReader, turn: FetchTurn): boolean {
  const changedEntry = turn.partitions?.changedEntry
  if (changedEntry !== undefined) return hasNews(deps, reader, changedEntry)
  return turn.entries().some(entry => hasNews(deps, reader, entry))
}

/** Checks, without reading the log, whether the partition has news for this reader: an error, records, or an offset that has moved. */
function hasNews(deps: FetchDeps, reader: FetchReader, entry: FetchEntry): boolean {
  const { target } = entry
  const replica = findReplica(deps, target)
  if (isError(replica)) return true
  // Only a consumer may fetch from a replica that is not the leader.
  const mayFetchFromFollower = !isFollower(reader.replicaId)
  const hasError = replica.accessRefusal(target.currentLeaderEpoch, mayFetchFromFollower) !== undefined
  return hasError || hasRecordsToSend(replica, reader, target) || hasUrgentOffsetChange(replica, reader, entry)
}

/** Also true if the fetch offset is before the start of the log, because the reader must then be sent an error. */
function hasRecordsToSend(replica: Partition, reader: FetchReader, { fetchOffset }: FetchTarget): boolean {
  const hasRecords = fetchOffset < readableEnd(replica, reader) || fetchOffset < replica.log.logStartOffset
  const isHeldBackByThrottle = reader.limit !== undefined && reader.limit.roomBytes() <= 0 && isThrottled(replica, reader)
  return hasRecords && !isHeldBackByThrottle
}

function hasUrgentOffsetChange({ log }: Partition, reader: FetchReader, entry: FetchEntry): boolean {
  // This is -1 until the reader has been sent a high watermark.
  const sentWatermark = entry.highWatermark
  const isSentWatermarkOutdated = sentWatermark >= 0 && sentWatermark < log.highWatermark
  if (reader.wakesOnHighWatermark && isSentWatermarkOutdated) return true
  // REPL-08, REPL-09: a follower must learn of a new log start offset at once, because DeleteRecords waits for that.
  return isFollower(reader.replicaId) && entry.target.logStartOffset < log.logStartOffset
}

function buildResponse(
  deps: FetchDeps,
  context: RequestContext,
  reader: FetchReader,
  turn: FetchTurn,
  result: ReadResult,
): Response {
  const throttleTimeMs = context.throttleFetch?.(result.sizeBytes) ?? 0
  // A client that exceeds its quota gets no records. `abandon` closes a session that this request has opened, and returns the id to send.
  if (throttleTimeMs > 0) return emptyResponse('NONE', deps.sessions.abandon(turn), throttleTimeMs)
  const responses: TopicResponse[] = []
  const newLeaderIds: number[] = []
  for (const read of result.reads) {
    const { entry, response, sizeBytes } = read
    if (reader.limit !== undefined && sizeBytes > 0) reader.limit.took(countThrottledBytes(deps, reader.limit, read))
    const hasChanged = recordInSession(deps, reader, turn, read)
    if (turn.isIncremental && !hasChanged) continue
    appendPartitionResponse(responses, reader, entry.target, response)
    if (reader.version >= nodeEndpointsVersionMin && response.currentLeader.leaderId >= 0)
      newLeaderIds.push(response.currentLeader.leaderId)
  }
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    sessionId: turn.sessionId,
    responses,
    nodeEndpoints: newLeaderIds.length === 0 ? [] : nodeEndpoints(deps.image(), newLeaderIds, context),
  }
}

/** Stores what is being sent in the partition's entry. Returns false if the session has nothing new to send for this partition. */
function recordInSession(deps: FetchDeps, reader: FetchReader, { partitions: session }: FetchTurn, read: PartitionRead): boolean {
  if (session === undefined) return true
  const { entry, response, sizeBytes } = read
  const isSuccess = response.errorCode === 0
  // The session remembers the name that a topic id had when it was first served (FETCH-08).
  if (reader.byId && isSuccess) entry.topicName ??= deps.image().topicsById.get(entry.target.topicId)?.name
  // Records, a diverging epoch and a preferred read replica are always sent. `noteSent` itself checks for errors and changed offsets.
  const mustBeSent = sizeBytes > 0 || (isSuccess && needsImmediateResponse(response))
  return session.noteSent(entry, response, mustBeSent)
}

/** Consecutive partitions of the same topic share one topic response. */
function appendPartitionResponse(
  responses: TopicResponse[],
  { byId }: FetchReader,
  { topic, topicId }: FetchTarget,
  response: FetchPartitionResponse,
): void {
  const lastTopic = responses.at(-1)
  const isSameTopic = lastTopic !== undefined && (byId ? lastTopic.topicId === topicId : lastTopic.topic === topic)
  if (isSameTopic) lastTopic.partitions.push(response)
  else responses.push({ topic, topicId, partitions: [response] })
}

/** As in Kafka, a throttled client is not sent the error. It starts a new session anyway, because the response has no session id. */
function rejectSession(error: KafkaErrorName, context: RequestContext): Response {
  const recordBytes = 0
  const throttleTimeMs = context.throttleFetch?.(recordBytes) ?? 0
  return emptyResponse(throttleTimeMs > 0 ? 'NONE' : error, noSessionId, throttleTimeMs)
}

function emptyResponse(error: KafkaErrorName, sessionId: number, throttleTimeMs: number): Response {
  return { throttleTimeMs, errorCode: errorCode(error), sessionId, responses: [], nodeEndpoints: [] }
}
