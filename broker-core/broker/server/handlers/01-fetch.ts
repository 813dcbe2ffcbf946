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

interface Round {
  readonly reads: readonly PartitionRead[]
  readonly sizeBytes: number
  /** FETCH-04: the wait ends with an error, a diverging epoch, the end of an older segment, or enough bytes. */
  readonly isOver: boolean
}

/** KIP-951. */
const endpointsSince = 16

/** Fetch v4-18 on the broker's listener: FETCH-01..11, sessions FS-01..08, followers as sources FF-01..04. */
export function fetchHandler(deps: FetchDeps): Handler<typeof fetch> {
  return handler(fetch, (request, context) => {
    const reader = readerOf(deps, request, context)
    const turn = deps.sessions.turn(askOf(request, reader))
    if (typeof turn === 'string') return rejectSession(turn, context)
    const maxBytes = Math.min(request.maxBytes, deps.maxBytes)
    // FETCH-05: do not wait for more than the response may contain.
    const minBytes = Math.min(request.minBytes, maxBytes)
    const first = readAll(deps, reader, turn, minBytes, maxBytes)
    const mustAnswerNow = first.isOver || request.maxWaitMs <= 0 || turn.entryCount === 0
    if (mustAnswerNow) return answer(deps, context, reader, turn, first)
    reader.isFirstRead = false
    const hasEnough = () =>
      hasAnything(deps, reader, turn) && (minBytes <= 1 || readAll(deps, reader, turn, minBytes, maxBytes).isOver)
    return waitForPartitions(hasEnough, listsToWatch(deps, reader, turn), request.maxWaitMs, deps.timers).then(() =>
      answer(deps, context, reader, turn, readAll(deps, reader, turn, minBytes, maxBytes)),
    )
  })
}

function readerOf(deps: FetchDeps, request: Request, context: RequestContext): FetchReader {
  const isOld = context.apiVersion < 15
  const replicaId = isOld ? request.replicaId : request.replicaState.replicaId
  return {
    byId: context.apiVersion >= 13,
    version: context.apiVersion,
    replicaId,
    replicaEpoch: isOld ? -1 : request.replicaState.replicaEpoch,
    readCommitted: request.isolationLevel === 1,
    isFirstRead: true,
    nowMs: deps.clock.monotonicMs(),
    rack: deps.selectsByRack && replicaId < 0 ? request.rackId : '',
    wakesOnHighWatermark: deps.selectsByRack && replicaId >= 0,
    limit: replicaId >= 0 && deps.catchUpLimit.isOn ? deps.catchUpLimit : undefined,
    access: context.access,
  }
}

function askOf(request: Request, reader: FetchReader): FetchAsk {
  const targets: FetchTarget[] = []
  for (const { topic, topicId, partitions } of request.topics) {
    for (const wanted of partitions) {
      targets.push({
        topic,
        topicId,
        byId: reader.byId,
        partition: wanted.partition,
        currentLeaderEpoch: wanted.currentLeaderEpoch,
        fetchOffset: wanted.fetchOffset,
        lastFetchedEpoch: wanted.lastFetchedEpoch,
        logStartOffset: wanted.logStartOffset,
        maxBytes: wanted.partitionMaxBytes,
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

/** FETCH-05: the limits do not apply to the first partition that has data. */
function readAll(deps: FetchDeps, reader: FetchReader, turn: FetchTurn, minBytes: number, maxBytes: number): Round {
  const reads: PartitionRead[] = []
  let sizeBytes = 0
  let availableBytes = 0
  let throttleBudgetBytes = reader.limit?.roomBytes() ?? Number.POSITIVE_INFINITY
  let isUrgent = false
  for (const entry of turn.entries()) {
    if (turn.isIncremental && isSkipped(deps, reader, turn, entry)) continue
    const budget = { maxBytes: maxBytes - sizeBytes, atLeastOneBatch: sizeBytes === 0, throttleBudgetBytes }
    const read = readForFetch(deps, reader, entry, budget)
    sizeBytes += read.sizeBytes
    availableBytes += read.availableBytes
    if (reader.limit !== undefined && read.sizeBytes > 0) throttleBudgetBytes -= coveredBytes(deps, reader.limit, read)
    isUrgent ||= isAnsweredAtOnce(read.response) || read.endsAtSegment
    reads.push(read)
  }
  return { reads, sizeBytes, isOver: isUrgent || availableBytes >= minBytes }
}

/** Whether the partition is quiet. It then goes to sleep, unless its high watermark has yet to move. */
function isSkipped(deps: FetchDeps, reader: FetchReader, { partitions }: FetchTurn, entry: FetchEntry): boolean {
  const replica = findReplica(deps, entry.target)
  if (typeof replica === 'string' || !hasNothingNew(deps, replica, reader, entry)) return false
  if (reader.isFirstRead && replica.log.lastStableOffset === replica.log.logEndOffset) {
    partitions?.watch(entry, listsOf(replica, reader))
    partitions?.sleep(entry)
  }
  return true
}

function coveredBytes(deps: FetchDeps, limit: CatchUpLimit, { entry, sizeBytes }: PartitionRead): number {
  const replica = findReplica(deps, entry.target)
  return typeof replica !== 'string' && limit.covers(replica.topic, replica.partition) ? sizeBytes : 0
}

const isAnsweredAtOnce = (response: FetchPartitionResponse): boolean =>
  response.errorCode !== 0 || response.divergingEpoch.epoch >= 0 || response.preferredReadReplica >= 0

/** FETCH-04: the lists that say when another read may be worthwhile. */
function listsToWatch(deps: FetchDeps, reader: FetchReader, turn: FetchTurn): readonly WatchList[] {
  const { partitions } = turn
  const lists = partitions === undefined ? [] : [partitions.changed]
  for (const entry of turn.entries()) {
    const replica = findReplica(deps, entry.target)
    if (typeof replica === 'string') continue
    if (partitions === undefined) lists.push(...listsOf(replica, reader))
    else partitions.watch(entry, listsOf(replica, reader))
  }
  return lists
}

function listsOf({ logEndMoved, watermarkMoved }: Partition, reader: FetchReader): readonly WatchList[] {
  if (reader.replicaId < 0) return [watermarkMoved]
  return reader.wakesOnHighWatermark ? [logEndMoved, watermarkMoved] : [logEndMoved]
}

/** After a notification only the partition that changed is checked, because thousands may change one after the other. */
function hasAnything(deps: FetchDeps, reader: FetchReader, turn: FetchTurn): boolean {
  const changed = turn.partitions?.changedEntry
  return changed === undefined ? turn.entries().some(entry => hasNews(deps, reader, entry)) : hasNews(deps, reader, changed)
}

/** Checks without reading whether the partition has bytes or other news for this reader. */
function hasNews(deps: FetchDeps, reader: FetchReader, { target, highWatermark }: FetchEntry): boolean {
  const replica = findReplica(deps, target)
  if (typeof replica === 'string') return true
  if (replica.accessRefusal(target.currentLeaderEpoch, reader.replicaId < 0) !== undefined) return true
  const hasData = target.fetchOffset < readableEnd(replica, reader) || target.fetchOffset < replica.log.logStartOffset
  const isHeldBack = reader.limit !== undefined && reader.limit.roomBytes() <= 0 && isThrottled(replica, reader)
  if (hasData && !isHeldBack) return true
  if (reader.wakesOnHighWatermark && highWatermark >= 0 && highWatermark < replica.log.highWatermark) return true
  // REPL-08, REPL-09: deletions wait until the followers have taken over the start of the log.
  return reader.replicaId >= 0 && target.logStartOffset < replica.log.logStartOffset
}

function answer(deps: FetchDeps, context: RequestContext, reader: FetchReader, turn: FetchTurn, round: Round): Response {
  const throttleTimeMs = context.throttleFetch?.(round.sizeBytes) ?? 0
  if (throttleTimeMs > 0) return emptyResponse('NONE', deps.sessions.abandon(turn), throttleTimeMs)
  const responses: { topic: string; topicId: string; partitions: FetchPartitionResponse[] }[] = []
  const leaders: number[] = []
  for (const read of round.reads) {
    const { entry, response, sizeBytes } = read
    if (reader.limit !== undefined && sizeBytes > 0) reader.limit.took(coveredBytes(deps, reader.limit, read))
    if (turn.partitions !== undefined && reader.byId && response.errorCode === 0)
      entry.topicName ??= deps.image().topicsById.get(entry.target.topicId)?.name
    const mustBeSent = sizeBytes > 0 || (response.errorCode === 0 && isAnsweredAtOnce(response))
    if (turn.partitions?.noteSent(entry, response, mustBeSent) === false && turn.isIncremental) continue
    const { target } = entry
    const last = responses.at(-1)
    const isSame = last !== undefined && (reader.byId ? last.topicId === target.topicId : last.topic === target.topic)
    if (isSame) last.partitions.push(response)
    else responses.push({ topic: target.topic, topicId: target.topicId, partitions: [response] })
    if (reader.version >= endpointsSince && response.currentLeader.leaderId >= 0) leaders.push(response.currentLeader.leaderId)
  }
  return {
    throttleTimeMs: 0,
    errorCode: 0,
    sessionId: turn.sessionId,
    responses,
    nodeEndpoints: leaders.length === 0 ? [] : nodeEndpoints(deps.image(), leaders, context),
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
