// Makes a request fail with the error of a fault. Depending on the API and the error, the broker gets none of the request, only the topics
// that the fault does not select, or all of it. In the last case, the error is put into the broker's response.
// `request.passOn` sends a frame to the broker. `request.takeHit` counts a hit of the fault, and returns false if the fault doesn't apply
// after all, for example because its count is used up. A "part" is the entry of one topic in a request or response.
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import { errorCode, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { encodeRequest } from '../../kafka/protocol/frames.ts'
import { leaveGroup } from '../../kafka/protocol/messages/13-leave-group.ts'
import { initProducerId } from '../../kafka/protocol/messages/22-init-producer-id.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import { acknowledgementErrors } from './api-errors.ts'
import { buildInjectedError } from './error-responses.ts'
import { isAlwaysApplied, resolveError } from './error-rules.ts'
import { failedReads } from './failed-reads.ts'
import type { Fault } from './fault.ts'
import { ClosedByFault, decodeReply, encodeReply, type MatchedRequest, reencodeRequest } from './matched-request.ts'
import { type Body, partsOf, topicFieldsByApi, type TopicPart, withOnly } from './topic-parts.ts'

/** Fails a request with the fault's error, with the side effects that it has in Kafka. Returns null if the request is not hit. */
export function injectError(request: MatchedRequest, fault: Fault): Promise<ReplyChunks> | null {
  const { api, body, header, matchesTopic } = request
  // Returns undefined if Kafka could never return the fault's error for such a request.
  const findError = (requestBody: Body) => resolveError(api.name, header.apiVersion, requestBody, fault.error as KafkaErrorName)
  // Fetch, Metadata and OffsetFetch don't always list their topics, so the error is put into the broker's real response.
  if (failedReads.has(api)) {
    const readError = findError(body)
    return readError === undefined ? null : failRead(request, fault, readError)
  }

  // If the fault is limited to a topic, these are the names of the fields that list the topics in this API.
  const topicFields = fault.topic === undefined ? undefined : topicFieldsByApi[api.name]
  const lacksFaultTopic = topicFields !== undefined && !partsOf(body, topicFields.request).some(matchesTopic)
  if (lacksFaultTopic) return null
  const selectedBody = topicFields === undefined ? body : withOnly(body, topicFields.request, matchesTopic)
  const error = findError(selectedBody)
  if (error === undefined) return null

  // `split` is set if only some of the request's topics fail. Share session errors apply to the whole request.
  const split = topicFields === undefined || api.name.startsWith('Share') ? undefined : splitTopics(request, topicFields)
  const failingBody = split === undefined ? body : selectedBody
  const errorResponse = buildInjectedError(api, header.apiVersion, failingBody, errorCode(error))

  const isAcknowledgement = 'shareSessionEpoch' in body && acknowledgementErrors.some(it => it === fault.error)
  if (isAcknowledgement) return request.takeHit() ? failAcknowledgements(request, error) : null
  // With some errors, such as a timeout, the request takes effect although it fails.
  if (fault.applied === true || isAlwaysApplied(api.name, error)) return failAfterwards(request, errorResponse, split)
  if (!request.takeHit()) return null
  if (split !== undefined) return passOthers(request, errorResponse, split)
  // WIRE-13: with acks=0 there is no response, so closing the connection is the only way to signal the error.
  if (body['acks'] === 0) throw new ClosedByFault()
  return applyCause(request, error).then(() => encodeReply(request, errorResponse))
}

interface SplitTopics {
  /** The request without the topic of the fault. */
  readonly others: Body
  /** Returns the response with only the topic of the fault. */
  select(response: Body): Body
  /** Replaces the topic of the fault in the broker's response with that from the error response. */
  merge(response: Body, errorResponse: Body): Body
}

/** Returns undefined if the request has no other topics than that of the fault. */
function splitTopics(
  { body, matchesTopic }: MatchedRequest,
  topicFields: NonNullable<(typeof topicFieldsByApi)[string]>,
): SplitTopics | undefined {
  const isOther = (part: TopicPart) => !matchesTopic(part)
  const others = withOnly(body, topicFields.request, isOther)
  if (partsOf(others, topicFields.request).length === 0) return undefined
  return {
    others,
    select: response => withOnly(response, [topicFields.response], matchesTopic),
    merge: (response, errorResponse) => ({
      ...response,
      [topicFields.response]: [
        ...partsOf(response, [topicFields.response]).filter(isOther),
        ...partsOf(errorResponse, [topicFields.response]),
      ],
    }),
  }
}

/** Sends only the other topics to the broker, and adds the error for the topic of the fault to its response. */
async function passOthers(request: MatchedRequest, errorResponse: Body, split: SplitTopics): Promise<ReplyChunks> {
  const reply = await request.passOn(reencodeRequest(request, split.others))
  if (reply === undefined) throw new ClosedByFault()
  return encodeReply(request, split.merge(decodeReply(request, reply), errorResponse))
}

/**
 * Lets the broker apply the request, and then responds with the error. If the request really fails, it keeps its own error, because the
 * injected one would imply that it has been applied.
 */
async function failAfterwards(
  request: MatchedRequest,
  errorResponse: Body,
  split: SplitTopics | undefined,
): Promise<ReplyChunks> {
  const reply = await request.passOn(request.frame)
  const response = reply && decodeReply(request, reply)
  if (response !== undefined && hasError(split?.select(response) ?? response)) return reply
  if (!request.takeHit()) return reply
  if (response === undefined) throw new ClosedByFault()
  return encodeReply(request, split?.merge(response, errorResponse) ?? errorResponse)
}

/** Whether the message has an error code other than 0, at any depth. */
const hasError = (part: Body): boolean =>
  Object.entries(part).some(([name, value]) =>
    Array.isArray(value)
      ? value.some(it => typeof it === 'object' && hasError(it as Body))
      : /errorCode$/i.test(name) && value !== 0,
  )

/** Lets the broker handle the request, and puts the error into its response. */
async function failRead(request: MatchedRequest, fault: Fault, error: KafkaErrorName): Promise<ReplyChunks> {
  const { api, body, header, matchesTopic } = request
  // Kafka auto-creates a topic while it reports one of these two errors, and with no other.
  const mayCreate = error === 'UNKNOWN_TOPIC_OR_PARTITION' || error === 'LEADER_NOT_AVAILABLE'
  // A Metadata request can turn auto-creation off only from version 4 on.
  const canPreventCreation = header.apiVersion >= 4
  const wouldCreate = body['allowAutoTopicCreation'] === true && partsOf(body, ['topics']).some(matchesTopic)
  const preventsCreation = wouldCreate && !mayCreate && canPreventCreation
  const frame = preventsCreation ? reencodeRequest(request, { ...body, allowAutoTopicCreation: false }) : request.frame
  const reply = await request.passOn(frame)
  if (reply === undefined) return reply
  const response = decodeReply(request, reply)
  const topicFields = topicFieldsByApi[api.name]
  const parts = [...partsOf(body, topicFields?.request ?? []), ...partsOf(response, [topicFields?.response ?? ''])]
  if (fault.topic !== undefined && !parts.some(matchesTopic)) return reply
  const failedResponse: unknown = failedReads.get(api)?.(response, { error, version: header.apiVersion, matchesTopic })
  return failedResponse !== undefined && request.takeHit() ? encodeReply(request, failedResponse) : reply
}

interface ShareTopic {
  readonly topicId: string
  readonly partitions: readonly { readonly partitionIndex: number; readonly acknowledgementBatches?: readonly unknown[] }[]
}

/**
 * Fails the acknowledgements in a ShareFetch or ShareAcknowledge. The broker still gets the request without them, so that the epoch of the
 * share session advances. The error is then set on each partition that had acknowledgements.
 */
async function failAcknowledgements(request: MatchedRequest, error: KafkaErrorName): Promise<ReplyChunks> {
  const { api, body, matchesTopic } = request
  const topics = body['topics'] as readonly ShareTopic[]
  const topicsWithoutAcks = topics.map(topic =>
    matchesTopic(topic) ? { ...topic, partitions: topic.partitions.map(it => ({ ...it, acknowledgementBatches: [] })) } : topic,
  )
  const reply = await request.passOn(reencodeRequest(request, { ...body, topics: topicsWithoutAcks }))
  if (reply === undefined) return reply
  const response = decodeReply(request, reply)
  if (response['errorCode'] !== 0) return reply
  const servedTopics = response['responses'] as readonly ShareTopic[]
  const failure = { [api.name === 'ShareFetch' ? 'acknowledgeErrorCode' : 'errorCode']: errorCode(error) }
  const failedTopics = topics.filter(matchesTopic).map(({ topicId, partitions }) => {
    const results = new Map(servedTopics.find(it => it.topicId === topicId)?.partitions.map(it => [it.partitionIndex, it]))
    for (const { partitionIndex, acknowledgementBatches = [] } of partitions)
      if (acknowledgementBatches.length > 0)
        results.set(partitionIndex, { ...emptySharePartition, partitionIndex, ...results.get(partitionIndex), ...failure })
    return { topicId, partitions: [...results.values()] }
  })
  const others = servedTopics.filter(({ topicId }) => !failedTopics.some(it => it.topicId === topicId))
  return encodeReply(request, { ...response, responses: [...others, ...failedTopics] })
}

const emptySharePartition = {
  errorCode: 0,
  errorMessage: null,
  acknowledgeErrorCode: 0,
  acknowledgeErrorMessage: null,
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
  records: { chunks: [], sizeBytes: 0 },
  acquiredRecords: [],
}

const classicMemberApis = ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'OffsetCommit', 'TxnOffsetCommit']
const transactionCoordinatorApis = ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'EndTxn']

/**
 * Makes the broker's state match the error: removes a member that is told it is unknown, and fences a producer that is told it is fenced.
 * Otherwise a member that rejoins under a new id would wait for its old one to time out, and the producer's transaction would stay open.
 */
async function applyCause({ api, body, header, passOn }: MatchedRequest, error: KafkaErrorName): Promise<void> {
  const version = 1
  const sizeFieldBytes = 4
  const send = async (cause: Api, fields: Body) =>
    await passOn(joinBytes(encodeRequest(cause, version, header, { ...cause.request.zero, ...fields })).subarray(sizeFieldBytes))
  if (error === 'UNKNOWN_MEMBER_ID' && classicMemberApis.includes(api.name))
    for (const { memberId } of [body, ...((body['members'] ?? []) as Body[])])
      if (memberId !== '') await send(leaveGroup as Api, { groupId: body['groupId'], memberId })
  if ((error === 'PRODUCER_FENCED' || error === 'INVALID_PRODUCER_EPOCH') && transactionCoordinatorApis.includes(api.name)) {
    const transactionalId = body['transactionalId'] ?? body['v3AndBelowTransactionalId']
    await send(initProducerId as Api, { transactionalId, transactionTimeoutMs: 60_000 })
  }
}
