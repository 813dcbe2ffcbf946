// Handles Fetch: it reads the requested partitions, waits if there are fewer than `min_bytes`, and then reads them again.
// - The `reader` is the consumer or follower that sent the request. Its `limit` is the replication throttle, if one applies.
// - A `turn` is this request within its fetch session (KIP-227). `turn.partitions` is the session's state, or undefined without a session.
// - An `entry` is one partition of the fetch: its `target` is what the client requests, and the other fields are what it was last sent.
// - In a session, an idle partition sleeps: fetches skip it until a `WatchList` (a list of listeners) of its replica reports a change.
// `findReplica` and `sessions.turn` return a string, the name of an error, if they fail.
import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { waitForPartitions } from '../../replication/delayed/wait-for.ts'
import type { WatchList } from '../../replication/delayed/watch-list.ts'
import type { Partition } from '../../replication/partition.ts'
import type { CatchUpLimit } from '../../replication/ports.ts'
import type { FetchAsk, FetchSessions, FetchTurn } from '../fetch/fetch-session.ts'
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

/** From this version on, a response has the endpoints of the new leaders that it names (KIP-951). */
const nodeEndpointsVersionMin = 16

/** Fetch v4-18 on the broker's listener: FETCH-01..11, sessions FS-01..08, followers as sources FF-01..04. */
export function fetchHandler(deps: FetchDeps): Handler<typeof fetch> {
  return handler(fetch, (request, context) => {
    const reader = createReader(deps, request, context)
    const turn = deps.sessions.turn(toSessionRequest(request, reader))
    if (typeof turn === 'string') return rejectSession(turn, context)
    const maxBytes = Math.min(request.maxBytes, deps.maxBytes)
    // FETCH-05: do not wait for more than the response may contain.
    const minBytes = Math.min(request.minBytes, maxBytes)
    const firstResult = readAll(deps, reader, turn, minBytes, maxBytes)
    const mustAnswerNow = firstResult.isOver || request.maxWaitMs <= 0 || turn.entryCount === 0
    if (mustAnswerNow) return buildResponse(deps, context, reader, turn, firstResult)
    reader.isFirstRead = false
    // Reading is expensive, so it is only done to check a `min_bytes` above 1.
    const hasEnough = () =>
      hasAnyNews(deps, reader, turn) && (minBytes <= 1 || readAll(deps, reader, turn, minBytes, maxBytes).isOver)
    return waitForPartitions(hasEnough, watchPartitions(deps, reader, turn), request.maxWaitMs, deps.timers).then(() =>
      buildResponse(deps, context, reader, turn, readAll(deps, reader, turn, minBytes, maxBytes)),
    )
  })
}

function createReader(deps: FetchDeps, request: Request, context: RequestContext): FetchReader {
  const lacksReplicaState = context.apiVersion < 15
  const replicaId = lacksReplicaState ? request.replicaId : request.replicaState.replicaId
  return {
    byId: context.apiVersion >= 13,
    version: context.apiVersion,
    replicaId,
    replicaEpoch: lacksReplicaState ? -1 : request.replicaState.replicaEpoch,
    readCommitted: request.isolationLevel === 1,
    isFirstRead: true,
    nowMs: deps.clock.monotonicMs(),
    rack: deps.selectsByRack && replicaId < 0 ? request.rackId : '',
    // A follower that may serve consumers must learn of a new high watermark at once.
    wakesOnHighWatermark: deps.selectsByRack && replicaId >= 0,
    limit: replicaId >= 0 && deps.catchUpLimit.isOn ? deps.catchUpLimit : undefined,
    access: context.access,
  }
}

function toSessionRequest(request: Request, reader: FetchReader): FetchAsk {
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
  const forgotten: FetchAsk['forgotten'][number][] = []
  for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
    for (const partition of partitions) forgotten.push({ topic, topicId, partition })
  }
  const { sessionId, sessionEpoch } = request
  return { sessionId, sessionEpoch, byId: reader.byId, isFollower: reader.replicaId >= 0, targets, forgotten }
}

/** Reads each partition once. The first one that has data returns at least one batch, whatever the limits are (FETCH-05). */
function readAll(deps: FetchDeps, reader: FetchReader, turn: FetchTurn, minBytes: number, maxBytes: number): ReadResult {
  const reads: PartitionRead[] = []
  let sizeBytes = 0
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

/** Returns true if the partition has nothing new. It is then also put to sleep, unless some records are not yet committed or stable. */
function skipIfIdle(deps: FetchDeps, reader: FetchReader, { partitions }: FetchTurn, entry: FetchEntry): boolean {
  const replica = findReplica(deps, entry.target)
  if (typeof replica === 'string' || !hasNothingNew(deps, replica, reader, entry)) return false
  if (reader.isFirstRead && replica.log.lastStableOffset === replica.log.logEndOffset) {
    partitions?.watch(entry, getWatchLists(replica, reader))
    partitions?.sleep(entry)
  }
  return true
}

function countThrottledBytes(deps: FetchDeps, limit: CatchUpLimit, { entry, sizeBytes }: PartitionRead): number {
  const replica = findReplica(deps, entry.target)
  return typeof replica !== 'string' && limit.covers(replica.topic, replica.partition) ? sizeBytes : 0
}

/** An error, a diverging epoch or a preferred read replica ends the wait, whatever `min_bytes` is. */
const needsImmediateResponse = (response: FetchPartitionResponse): boolean =>
  response.errorCode !== 0 || response.divergingEpoch.epoch >= 0 || response.preferredReadReplica >= 0

/** FETCH-04: returns the lists that are notified when another read may be worthwhile. A session merges them into its `changed` list. */
function watchPartitions(deps: FetchDeps, reader: FetchReader, turn: FetchTurn): readonly WatchList[] {
  const { partitions } = turn
  const lists = partitions === undefined ? [] : [partitions.changed]
  for (const entry of turn.entries()) {
    const replica = findReplica(deps, entry.target)
    if (typeof replica === 'string') continue
    if (partitions === undefined) lists.push(...getWatchLists(replica, reader))
    else partitions.watch(entry, getWatchLists(replica, reader))
  }
  return lists
}

function getWatchLists({ logEndMoved, watermarkMoved }: Partition, reader: FetchReader): readonly WatchList[] {
  if (reader.replicaId < 0) return [watermarkMoved]
  return reader.wakesOnHighWatermark ? [logEndMoved, watermarkMoved] : [logEndMoved]
}

/** After a notification only the partition that changed is checked, because thousands may change one after the other. */
function hasAnyNews(deps: FetchDeps, reader: FetchReader, turn: FetchTurn): boolean {
  const changed = turn.partitions?.changedEntry
  return changed === undefined ? turn.entries().some(entry => hasNews(deps, reader, entry)) : hasNews(deps, reader, changed)
}

/** Checks without reading whether the partition has bytes or other news for this reader. */
function hasNews(deps: FetchDeps, reader: FetchReader, { target, highWatermark }: FetchEntry): boolean {
  const replica = findReplica(deps, target)
  if (typeof replica === 'string') return true
  // An error is news too. Only a consumer may fetch from a replica that is not the leader.
  const isConsumer = reader.replicaId < 0
  if (replica.accessRefusal(target.currentLeaderEpoch, isConsumer) !== undefined) return true
  const hasData = target.fetchOffset < readableEnd(replica, reader) || target.fetchOffset < replica.log.logStartOffset
  const isHeldBack = reader.limit !== undefined && reader.limit.roomBytes() <= 0 && isThrottled(replica, reader)
  if (hasData && !isHeldBack) return true
  const isSentWatermarkOutdated = highWatermark >= 0 && highWatermark < replica.log.highWatermark
  if (reader.wakesOnHighWatermark && isSentWatermarkOutdated) return true
  // REPL-08, REPL-09: a follower must learn of a new log start offset at once, because DeleteRecords waits for that.
  return reader.replicaId >= 0 && target.logStartOffset < replica.log.logStartOffset
}

function buildResponse(
  deps: FetchDeps,
  context: RequestContext,
  reader: FetchReader,
  turn: FetchTurn,
  result: ReadResult,
): Response {
  const throttleTimeMs = context.throttleFetch?.(result.sizeBytes) ?? 0
  // A client that exceeds its quota gets no records. `abandon` returns the session id for such a response.
  if (throttleTimeMs > 0) return emptyResponse('NONE', deps.sessions.abandon(turn), throttleTimeMs)
  const responses: { topic: string; topicId: string; partitions: FetchPartitionResponse[] }[] = []
  const leaderIds: number[] = []
  for (const read of result.reads) {
    const { entry, response, sizeBytes } = read
    if (reader.limit !== undefined && sizeBytes > 0) reader.limit.took(countThrottledBytes(deps, reader.limit, read))
    // The session remembers the name that a topic id had when it was first served (FETCH-08).
    if (turn.partitions !== undefined && reader.byId && response.errorCode === 0)
      entry.topicName ??= deps.image().topicsById.get(entry.target.topicId)?.name
    const mustBeSent = sizeBytes > 0 || (response.errorCode === 0 && needsImmediateResponse(response))
    // `noteSent` stores what is sent in the entry. An incremental response leaves out the partitions that have not changed.
    const isUnchanged = turn.partitions?.noteSent(entry, response, mustBeSent) === false
    if (isUnchanged && turn.isIncremental) continue
    const { target } = entry
    const lastTopic = responses.at(-1)
    const isSameTopic =
      lastTopic !== undefined && (reader.byId ? lastTopic.topicId === target.topicId : lastTopic.topic === target.topic)
    if (isSameTopic) lastTopic.partitions.push(response)
    else responses.push({ topic: target.topic, topicId: target.topicId, partitions: [response] })
    if (reader.version >= nodeEndpointsVersionMin && response.currentLeader.leaderId >= 0)
      leaderIds.push(response.currentLeader.leaderId)
  }
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    sessionId: turn.sessionId,
    responses,
    nodeEndpoints: leaderIds.length === 0 ? [] : nodeEndpoints(deps.image(), leaderIds, context),
  }
}

/** As in Kafka, a throttled client gets no error. The session id 0 makes it start a new session anyway. */
function rejectSession(error: KafkaErrorName, context: RequestContext): Response {
  const throttleTimeMs = context.throttleFetch?.(0) ?? 0
  return emptyResponse(throttleTimeMs > 0 ? 'NONE' : error, 0, throttleTimeMs)
}

function emptyResponse(error: KafkaErrorName, sessionId: number, throttleTimeMs: number): Response {
  return { throttleTimeMs, errorCode: errorCode(error), sessionId, responses: [], nodeEndpoints: [] }
}
