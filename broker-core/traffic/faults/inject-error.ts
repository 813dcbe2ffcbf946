// Makes a request fail with the error of a fault, which is a rule that the user has set up to disturb requests. The failure must have the
// same side effects as in Kafka, so the API and the error decide how much of the request still reaches the broker (`request.passOn`).
// `request.takeHit` counts one application of the fault. If it returns false, the fault has ended, and the request must not fail.
// A reply is undefined if the protocol has no response, which is the case for Produce with acks=0.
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
import { readFailuresByApi } from './failed-reads.ts'
import type { Fault } from './fault.ts'
import { ClosedByFault, decodeReply, encodeReply, type MatchedRequest, reencodeRequest } from './matched-request.ts'
import { type Body, partsOf, topicFieldsByApi, type TopicPart, withOnly } from './topic-parts.ts'

/** Returns the reply to the failed request, or null if the fault does not apply to it. The caller then handles the request normally. */
export function injectError(request: MatchedRequest, fault: Fault): Promise<ReplyChunks> | null {
  // Fetch, Metadata and OffsetFetch don't always list their topics, so the error is put into the broker's real response.
  if (readFailuresByApi.has(request.api)) {
    const error = findError(request, request.body, fault)
    return error === undefined ? null : failRead(request, fault, error)
  }
  const failure = planFailure(request, fault)
  return failure === undefined ? null : failRequest(request, fault, failure)
}

/** Returns the fault's error as Kafka reports it in this API version. Undefined if a request with this body could never get it. */
const findError = ({ api, header }: MatchedRequest, body: Body, fault: Fault): KafkaErrorName | undefined =>
  resolveError(api.name, header.apiVersion, body, fault.error as KafkaErrorName)

/** The names of the fields in which an API's request and response list their topics. */
type TopicFields = NonNullable<(typeof topicFieldsByApi)[string]>

interface PlannedFailure {
  readonly error: KafkaErrorName
  /** A response in which everything that fails has the error. */
  readonly errorResponse: Body
  /** Set if only the fault's topic fails, and the request has other topics too. */
  readonly split: SplitTopics | undefined
}

/** Works out what fails, and with which error. Returns undefined if the request lacks the fault's topic, or cannot get its error. */
function planFailure(request: MatchedRequest, fault: Fault): PlannedFailure | undefined {
  const { api, body, header, matchesTopic } = request
  const topicFields = topicFieldsByApi[api.name]
  const isLimitedToTopic = fault.topic !== undefined && topicFields !== undefined
  if (isLimitedToTopic && !partsOf(body, topicFields.request).some(matchesTopic)) return undefined
  const selectedBody = isLimitedToTopic ? withOnly(body, topicFields.request, matchesTopic) : body
  const error = findError(request, selectedBody, fault)
  if (error === undefined) return undefined
  // An error of a share session applies to the whole request, even if the fault is limited to a topic.
  const split = isLimitedToTopic && !isShareRequest(request) ? splitTopics(request, topicFields) : undefined
  const failingBody = split === undefined ? body : selectedBody
  return { error, split, errorResponse: buildInjectedError(api, header.apiVersion, failingBody, errorCode(error)) }
}

const isShareRequest = ({ api }: MatchedRequest): boolean => api.name === 'ShareFetch' || api.name === 'ShareAcknowledge'

/** Chooses how much of the request the broker gets: all but its acknowledgements, all of it, only its other topics, or nothing. */
function failRequest(request: MatchedRequest, fault: Fault, failure: PlannedFailure): Promise<ReplyChunks> | null {
  const { error, errorResponse, split } = failure
  const failsOnlyAcknowledgements = isShareRequest(request) && acknowledgementErrors.some(it => it === fault.error)
  if (failsOnlyAcknowledgements) return request.takeHit() ? failAcknowledgements(request, error) : null
  // With some errors, such as a timeout, the request takes effect although it fails. The user can also demand that with `applied`.
  const takesEffect = fault.applied === true || isAlwaysApplied(request.api.name, error)
  if (takesEffect) return failAfterApplying(request, failure)
  if (!request.takeHit()) return null
  return split === undefined ? failWholeRequest(request, failure) : failOneTopic(request, errorResponse, split)
}

/** WIRE-13: a Produce request with acks=0 gets no response, so closing the connection is the only way to report its error. */
function closeConnectionToReportError(): never {
  throw new ClosedByFault()
}

/** Responds with the error. The broker never gets the request. */
function failWholeRequest(request: MatchedRequest, { error, errorResponse }: PlannedFailure): Promise<ReplyChunks> {
  if (request.body['acks'] === 0) return closeConnectionToReportError()
  return alignBrokerWithError(request, error).then(() => encodeReply(request, errorResponse))
}

interface SplitTopics {
  /** The request without the fault's topic. */
  readonly others: Body
  /** Returns the response with only the fault's topic. */
  select(response: Body): Body
  /** Replaces the fault's topic in the broker's response with that from the error response. */
  merge(response: Body, errorResponse: Body): Body
}

/** Returns undefined if the request has no other topics than the fault's. A `TopicPart` is the entry of one topic in a message. */
function splitTopics({ body, matchesTopic }: MatchedRequest, topicFields: TopicFields): SplitTopics | undefined {
  const isOther = (part: TopicPart) => !matchesTopic(part)
  const others = withOnly(body, topicFields.request, isOther)
  if (partsOf(others, topicFields.request).length === 0) return undefined
  return {
    others,
    select: response => withOnly(response, [topicFields.response], matchesTopic),
    merge(response, errorResponse) {
      const otherTopics = partsOf(response, [topicFields.response]).filter(isOther)
      const failedTopics = partsOf(errorResponse, [topicFields.response])
      return { ...response, [topicFields.response]: [...otherTopics, ...failedTopics] }
    },
  }
}

/** Sends only the other topics to the broker, and adds the error for the fault's topic to its response. */
async function failOneTopic(request: MatchedRequest, errorResponse: Body, split: SplitTopics): Promise<ReplyChunks> {
  const reply = await request.passOn(reencodeRequest(request, split.others))
  if (reply === undefined) return closeConnectionToReportError()
  return encodeReply(request, split.merge(decodeReply(request, reply), errorResponse))
}

/**
 * Lets the broker apply the request, and then responds with the error. If the request really fails, it keeps its own error, because the
 * injected one would imply that it has been applied. So the hit is only counted once the broker has handled the request.
 */
async function failAfterApplying(request: MatchedRequest, { errorResponse, split }: PlannedFailure): Promise<ReplyChunks> {
  const reply = await request.passOn(request.frame)
  if (reply === undefined) return request.takeHit() ? closeConnectionToReportError() : undefined
  const response = decodeReply(request, reply)
  const hasReallyFailed = hasError(split === undefined ? response : split.select(response))
  if (hasReallyFailed || !request.takeHit()) return reply
  return encodeReply(request, split === undefined ? errorResponse : split.merge(response, errorResponse))
}

/** Whether the message has an error code other than 0, at any depth. */
const hasError = (part: Body): boolean =>
  Object.entries(part).some(([name, value]) =>
    Array.isArray(value)
      ? value.some(it => typeof it === 'object' && hasError(it as Body))
      : /errorCode$/i.test(name) && value !== 0,
  )

/** Lets the broker handle a Fetch, Metadata or OffsetFetch request, and puts the error into its response. */
async function failRead(request: MatchedRequest, fault: Fault, error: KafkaErrorName): Promise<ReplyChunks> {
  const { api, body, header, matchesTopic } = request
  const frame = mustPreventTopicCreation(request, error)
    ? reencodeRequest(request, { ...body, allowAutoTopicCreation: false })
    : request.frame
  const reply = await request.passOn(frame)
  // These APIs always have a response, so this only narrows the type.
  if (reply === undefined) return reply
  const response = decodeReply(request, reply)
  if (fault.topic !== undefined && !mentionsFaultTopic(request, response)) return reply
  const addError = readFailuresByApi.get(api)
  // Undefined if the response has nothing that the error applies to.
  const failedResponse: unknown = addError?.(response, { error, version: header.apiVersion, matchesTopic })
  return failedResponse !== undefined && request.takeHit() ? encodeReply(request, failedResponse) : reply
}

/** Whether a Metadata request would auto-create the fault's topic, although Kafka creates no topic when it reports this error. */
function mustPreventTopicCreation({ body, header, matchesTopic }: MatchedRequest, error: KafkaErrorName): boolean {
  const wouldCreate = body['allowAutoTopicCreation'] === true && partsOf(body, ['topics']).some(matchesTopic)
  const errorAllowsCreation = error === 'UNKNOWN_TOPIC_OR_PARTITION' || error === 'LEADER_NOT_AVAILABLE'
  // A request can turn auto-creation off only from version 4 on.
  const canPreventCreation = header.apiVersion >= 4
  return wouldCreate && !errorAllowsCreation && canPreventCreation
}

/** Whether the request or its response lists the fault's topic. */
function mentionsFaultTopic({ api, body, matchesTopic }: MatchedRequest, response: Body): boolean {
  const topicFields = topicFieldsByApi[api.name]
  if (topicFields === undefined) return false
  return [...partsOf(body, topicFields.request), ...partsOf(response, [topicFields.response])].some(matchesTopic)
}

/** A topic in the request or the response of ShareFetch or ShareAcknowledge. Only a request has acknowledgements. */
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
  const requestedTopics = body['topics'] as readonly ShareTopic[]
  const topicsToSend = requestedTopics.map(topic => (matchesTopic(topic) ? withoutAcknowledgements(topic) : topic))
  const reply = await request.passOn(reencodeRequest(request, { ...body, topics: topicsToSend }))
  // These APIs always have a response, so this only narrows the type.
  if (reply === undefined) return reply
  const response = decodeReply(request, reply)
  const hasReallyFailed = response['errorCode'] !== 0
  if (hasReallyFailed) return reply
  const servedTopics = response['responses'] as readonly ShareTopic[]
  // In ShareFetch, a partition's `errorCode` is about fetching, and the acknowledgements have a field of their own.
  const errorField = api.name === 'ShareFetch' ? { acknowledgeErrorCode: errorCode(error) } : { errorCode: errorCode(error) }
  const failedTopics = requestedTopics.filter(matchesTopic).map(topic => buildFailedTopic(topic, servedTopics, errorField))
  const otherTopics = servedTopics.filter(({ topicId }) => !failedTopics.some(it => it.topicId === topicId))
  return encodeReply(request, { ...response, responses: [...otherTopics, ...failedTopics] })
}

const withoutAcknowledgements = (topic: ShareTopic): ShareTopic => ({
  ...topic,
  partitions: topic.partitions.map(it => ({ ...it, acknowledgementBatches: [] })),
})

/** Returns the broker's response for one requested topic, with `errorField` set in each partition that had acknowledgements. */
function buildFailedTopic(
  { topicId, partitions: requestedPartitions }: ShareTopic,
  servedTopics: readonly ShareTopic[],
  errorField: object,
): ShareTopic {
  const servedPartitions = servedTopics.find(it => it.topicId === topicId)?.partitions ?? []
  const resultsByPartition = new Map(servedPartitions.map(it => [it.partitionIndex, it]))
  for (const { partitionIndex, acknowledgementBatches = [] } of requestedPartitions) {
    if (acknowledgementBatches.length === 0) continue
    // The broker has not seen the acknowledgements, so its response may lack this partition.
    const result = resultsByPartition.get(partitionIndex) ?? { partitionIndex }
    resultsByPartition.set(partitionIndex, { ...sharePartitionDefaults, ...result, ...errorField })
  }
  return { topicId, partitions: [...resultsByPartition.values()] }
}

const sharePartitionDefaults = {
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
async function alignBrokerWithError(request: MatchedRequest, error: KafkaErrorName): Promise<void> {
  const { api, body } = request
  if (error === 'UNKNOWN_MEMBER_ID' && classicMemberApis.includes(api.name)) {
    for (const memberId of listMemberIds(body))
      await sendExtraRequest(request, leaveGroup as Api, { groupId: body['groupId'], memberId })
  }
  const isFencingError = error === 'PRODUCER_FENCED' || error === 'INVALID_PRODUCER_EPOCH'
  if (isFencingError && transactionCoordinatorApis.includes(api.name)) {
    // InitProducerId fences the current producer of a transactional id. AddPartitionsToTxn has that id in a field with another name.
    const transactionalId = body['transactionalId'] ?? body['v3AndBelowTransactionalId']
    await sendExtraRequest(request, initProducerId as Api, { transactionalId, transactionTimeoutMs: 60_000 })
  }
}

/** A request has one `memberId`, except that LeaveGroup lists `members` from version 3 on. An empty id names no member. */
function listMemberIds(body: Body): unknown[] {
  const listedMembers = (body['members'] ?? []) as Body[]
  return [body['memberId'], ...listedMembers.map(it => it['memberId'])].filter(memberId => memberId !== '')
}

/** In this version, LeaveGroup still takes a single `memberId`, and InitProducerId takes only a transactional id and a timeout. */
const extraRequestVersion = 1
/** `passOn` takes a frame without the int32 that has its size. */
const sizePrefixBytes = 4

/** Sends the broker a request in the client's name. Fields that are not given have their defaults, and the response is dropped. */
async function sendExtraRequest({ header, passOn }: MatchedRequest, api: Api, fields: Body): Promise<void> {
  const frame = joinBytes(encodeRequest(api, extraRequestVersion, header, { ...api.request.zero, ...fields }))
  await passOn(frame.subarray(sizePrefixBytes))
}
