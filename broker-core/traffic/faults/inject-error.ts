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
import { type Body, partsOf, topicLists, type TopicPart, withOnly } from './topic-parts.ts'

/** Fails a request with the fault's error, with the side effects that it has in Kafka. Returns null if the request is not hit. */
export function injectError(request: MatchedRequest, fault: Fault): Promise<ReplyChunks> | null {
  const { api, body, header, matchesTopic } = request
  const isRead = failedReads.has(api)
  const isAcknowledgement = 'shareSessionEpoch' in body && acknowledgementErrors.some(it => it === fault.error)
  const lists = fault.topic === undefined ? undefined : topicLists[api.name]
  if (!isRead && lists !== undefined && !partsOf(body, lists.request).some(matchesTopic)) return null
  const selected = isRead || lists === undefined ? body : withOnly(body, lists.request, matchesTopic)
  const error = resolveError(api.name, header.apiVersion, selected, fault.error as KafkaErrorName)
  if (error === undefined) return null
  if (isRead) return failRead(request, fault, error)
  // Share session errors apply to the whole request.
  const topics = lists === undefined || api.name.startsWith('Share') ? undefined : splitTopics(request, lists)
  const refusal = buildInjectedError(api, header.apiVersion, topics === undefined ? body : selected, errorCode(error))
  if (isAcknowledgement) return request.takeHit() ? failAcknowledgements(request, error) : null
  if (fault.applied === true || isAlwaysApplied(api.name, error)) return failAfterwards(request, refusal, topics)
  if (!request.takeHit()) return null
  if (topics !== undefined) return passOthers(request, refusal, topics)
  // WIRE-13: with acks=0 there is no response, so closing the connection is the only way to signal the error.
  if (body['acks'] === 0) throw new ClosedByFault()
  return applyCause(request, error).then(() => encodeReply(request, refusal))
}

interface SplitTopics {
  /** The request without the topic of the fault. */
  readonly others: Body
  /** Returns the response with only the topic of the fault. */
  select(response: Body): Body
  merge(response: Body, refusal: Body): Body
}

/** Returns undefined if the request has no other topics than that of the fault. */
function splitTopics(
  { body, matchesTopic }: MatchedRequest,
  lists: NonNullable<(typeof topicLists)[string]>,
): SplitTopics | undefined {
  const isOther = (part: TopicPart) => !matchesTopic(part)
  const others = withOnly(body, lists.request, isOther)
  if (partsOf(others, lists.request).length === 0) return undefined
  return {
    others,
    select: response => withOnly(response, [lists.response], matchesTopic),
    merge: (response, refusal) => ({
      ...response,
      [lists.response]: [...partsOf(response, [lists.response]).filter(isOther), ...partsOf(refusal, [lists.response])],
    }),
  }
}

async function passOthers(request: MatchedRequest, refusal: Body, topics: SplitTopics): Promise<ReplyChunks> {
  const reply = await request.passOn(reencodeRequest(request, topics.others))
  if (reply === undefined) throw new ClosedByFault()
  return encodeReply(request, topics.merge(decodeReply(request, reply), refusal))
}

/** A request that really fails keeps its own error: the injected one would claim an effect that it did not have. */
async function failAfterwards(request: MatchedRequest, refusal: Body, topics: SplitTopics | undefined): Promise<ReplyChunks> {
  const reply = await request.passOn(request.frame)
  const response = reply && decodeReply(request, reply)
  if (response !== undefined && hasError(topics?.select(response) ?? response)) return reply
  if (!request.takeHit()) return reply
  if (response === undefined) throw new ClosedByFault()
  return encodeReply(request, topics?.merge(response, refusal) ?? refusal)
}

const hasError = (part: Body): boolean =>
  Object.entries(part).some(([name, value]) =>
    Array.isArray(value)
      ? value.some(it => typeof it === 'object' && hasError(it as Body))
      : /errorCode$/i.test(name) && value !== 0,
  )

async function failRead(request: MatchedRequest, fault: Fault, error: KafkaErrorName): Promise<ReplyChunks> {
  const { api, body, header, matchesTopic } = request
  // Kafka auto-creates a topic while it reports one of these two errors, and with no other.
  const mayCreate = error === 'UNKNOWN_TOPIC_OR_PARTITION' || error === 'LEADER_NOT_AVAILABLE'
  const wouldCreate =
    body['allowAutoTopicCreation'] === true && header.apiVersion >= 4 && partsOf(body, ['topics']).some(matchesTopic)
  const frame = wouldCreate && !mayCreate ? reencodeRequest(request, { ...body, allowAutoTopicCreation: false }) : request.frame
  const reply = await request.passOn(frame)
  if (reply === undefined) return reply
  const response = decodeReply(request, reply)
  const lists = topicLists[api.name]
  const parts = [...partsOf(body, lists?.request ?? []), ...partsOf(response, [lists?.response ?? ''])]
  if (fault.topic !== undefined && !parts.some(matchesTopic)) return reply
  const failed: unknown = failedReads.get(api)?.(response, { error, version: header.apiVersion, matchesTopic })
  return failed !== undefined && request.takeHit() ? encodeReply(request, failed) : reply
}

interface ShareTopic {
  readonly topicId: string
  readonly partitions: readonly { readonly partitionIndex: number; readonly acknowledgementBatches?: readonly unknown[] }[]
}

/** The request is served without its acknowledgements, so that the epoch of the share session advances. */
async function failAcknowledgements(request: MatchedRequest, error: KafkaErrorName): Promise<ReplyChunks> {
  const { api, body, matchesTopic } = request
  const topics = body['topics'] as readonly ShareTopic[]
  const stripped = topics.map(topic =>
    matchesTopic(topic) ? { ...topic, partitions: topic.partitions.map(it => ({ ...it, acknowledgementBatches: [] })) } : topic,
  )
  const reply = await request.passOn(reencodeRequest(request, { ...body, topics: stripped }))
  if (reply === undefined) return reply
  const response = decodeReply(request, reply)
  if (response['errorCode'] !== 0) return reply
  const served = response['responses'] as readonly ShareTopic[]
  const failure = { [api.name === 'ShareFetch' ? 'acknowledgeErrorCode' : 'errorCode']: errorCode(error) }
  const failed = topics.filter(matchesTopic).map(({ topicId, partitions }) => {
    const results = new Map(served.find(it => it.topicId === topicId)?.partitions.map(it => [it.partitionIndex, it]))
    for (const { partitionIndex, acknowledgementBatches = [] } of partitions)
      if (acknowledgementBatches.length > 0)
        results.set(partitionIndex, { ...emptySharePartition, partitionIndex, ...results.get(partitionIndex), ...failure })
    return { topicId, partitions: [...results.values()] }
  })
  const others = served.filter(({ topicId }) => !failed.some(it => it.topicId === topicId))
  return encodeReply(request, { ...response, responses: [...others, ...failed] })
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
 * Makes true what the error tells the client. Otherwise a member that rejoins under a new id would wait for its old one to time out,
 * and the transaction of a fenced producer would stay open.
 */
async function applyCause({ api, body, header, passOn }: MatchedRequest, error: KafkaErrorName): Promise<void> {
  const send = async (cause: Api, version: number, fields: Body) =>
    await passOn(joinBytes(encodeRequest(cause, version, header, { ...cause.request.zero, ...fields })).subarray(4))
  if (error === 'UNKNOWN_MEMBER_ID' && classicMemberApis.includes(api.name))
    for (const { memberId } of [body, ...((body['members'] ?? []) as Body[])])
      if (memberId !== '') await send(leaveGroup as Api, 1, { groupId: body['groupId'], memberId })
  if ((error === 'PRODUCER_FENCED' || error === 'INVALID_PRODUCER_EPOCH') && transactionCoordinatorApis.includes(api.name)) {
    const transactionalId = body['transactionalId'] ?? body['v3AndBelowTransactionalId']
    await send(initProducerId as Api, 1, { transactionalId, transactionTimeoutMs: 60_000 })
  }
}
