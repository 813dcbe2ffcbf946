// Builds a Fetch response from the partitions that were read, and stores in the fetch session (KIP-227) what the client is being sent.
// - `reader` is the consumer or follower that sent the request. `reader.limit` is the replication throttle, if one applies.
// - `turn` is the request within its session. `turn.partitions` is the session, if any, which has an `entry` for each partition.
// - An *incremental* response continues a session, and leaves out the partitions that have not changed since the last response.

import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import type { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import type { RequestContext } from '../handler.ts'
import { nodeEndpoints, type PartitionDirectory } from '../partition-access.ts'
import type { FetchSessions, FetchTurn } from './fetch-session.ts'
import { countThrottledBytes, type FetchReadResult, needsImmediateResponse } from './read-all-partitions.ts'
import type { FetchPartitionResponse, FetchReader, PartitionRead } from './read-partition.ts'
import type { FetchTarget } from './session-partitions.ts'

type Response = ResponseOf<typeof fetch>
type TopicResponse = { topic: string; topicId: string; partitions: FetchPartitionResponse[] }

/** From this version on, a response has the endpoints of the new leaders that it names (KIP-951). */
const nodeEndpointsVersionMin = 16
const noSessionId = 0

export function buildFetchResponse(
  broker: PartitionDirectory & { readonly sessions: FetchSessions },
  context: RequestContext,
  reader: FetchReader,
  turn: FetchTurn,
  result: FetchReadResult,
): Response {
  // `throttleFetch` counts the bytes against the client's quota. It is only set if there are quotas.
  const throttleTimeMs = context.throttleFetch?.(result.sizeBytes) ?? 0
  // A client that exceeds its quota gets no records. `abandon` closes a session that this request has opened, and returns the id to send.
  if (throttleTimeMs > 0) return emptyResponse('NONE', broker.sessions.abandon(turn), throttleTimeMs)
  const responses: TopicResponse[] = []
  const newLeaderIds: number[] = []
  for (const read of result.reads) {
    const { entry, response, sizeBytes } = read
    // A waiting fetch reads more than once, so the bytes are counted against the replication throttle only now that they are sent.
    if (reader.limit !== undefined && sizeBytes > 0) reader.limit.took(countThrottledBytes(broker, reader.limit, read))
    const hasChanged = recordInSession(broker, reader, turn, read)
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
    nodeEndpoints: newLeaderIds.length === 0 ? [] : nodeEndpoints(broker.image(), newLeaderIds, context),
  }
}

/** Stores what is being sent in the partition's entry. Returns false if the session has nothing new to send for this partition. */
function recordInSession(
  broker: PartitionDirectory,
  reader: FetchReader,
  { partitions: session }: FetchTurn,
  read: PartitionRead,
): boolean {
  if (session === undefined) return true
  const { entry, response, sizeBytes } = read
  const isSuccess = response.errorCode === 0
  // The session remembers the name that a topic id had when it was first served (FETCH-08).
  if (reader.byId && isSuccess) entry.topicName ??= broker.image().topicsById.get(entry.target.topicId)?.name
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

/**
 * Responds to a request whose session is invalid. As in Kafka, a throttled client is not sent the error. It starts a new session anyway,
 * because the response has no session id.
 */
export function buildSessionErrorResponse(error: KafkaErrorName, context: RequestContext): Response {
  const recordBytes = 0
  const throttleTimeMs = context.throttleFetch?.(recordBytes) ?? 0
  return emptyResponse(throttleTimeMs > 0 ? 'NONE' : error, noSessionId, throttleTimeMs)
}

function emptyResponse(error: KafkaErrorName, sessionId: number, throttleTimeMs: number): Response {
  return { throttleTimeMs, errorCode: errorCode(error), sessionId, responses: [], nodeEndpoints: [] }
}
