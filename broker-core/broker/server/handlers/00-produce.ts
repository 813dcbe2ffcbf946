import type { Timers } from '../../../kafka/env/clock.ts'
import { isInternalTopic } from '../../../kafka/model/internal-topics.ts'
import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Records, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { produce } from '../../../kafka/protocol/messages/00-produce.ts'
import { waitForPartitions } from '../../replication/delayed/wait-for.ts'
import type { Partition } from '../../replication/partition.ts'
import { noRefusals, type ProduceRefusals, transactionAdmissions } from '../produce-admission.ts'
import type { TransactionGate } from '../transaction-gate.ts'
import { UnacknowledgedFailure } from '../connection-must-close.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'
import {
  findReplica,
  leaderHint,
  nodeEndpoints,
  noLeaderHint,
  type PartitionAddress,
  type PartitionDirectory,
} from '../partition-access.ts'

type Request = RequestOf<typeof produce>
type Response = ResponseOf<typeof produce>
type PartitionResponse = Response['responses'][number]['partitionResponses'][number]

interface ProduceDeps extends PartitionDirectory {
  readonly timers: Timers
  /** Checks with the transaction coordinator that a partition belongs to the producer's transaction (KIP-890). */
  readonly gate: TransactionGate
}

/** A batch that was appended and, with acks=-1, waits for the high watermark. */
interface AppendedBatch {
  readonly replica: Partition
  readonly address: PartitionAddress
  readonly leaderEpoch: number
  readonly lastOffset: number
  response: PartitionResponse
}

/** From this version on, a NOT_LEADER_OR_FOLLOWER error comes with a hint that names the current leader (KIP-951). */
const leaderHintSince = 10
const topicIdsSince = 13

const noRecordErrors: PartitionResponse['recordErrors'] = []

/** Handles Produce v3-13 (PROD-01..13). The log checks sequence numbers (IDEM-01..07), and `gate` transactions (TXN-20 to TXN-22). */
export function produceHandler(deps: ProduceDeps): Handler<typeof produce> {
  const verifyTransaction = transactionAdmissions(deps)
  return handler(produce, (request, context) => {
    // Undefined if there is nothing to verify. Otherwise it resolves with the errors of the partitions that must not be written to.
    const verification = verifyTransaction(request, context)
    if (verification === undefined) return writeAndRespond(deps, request, context, noRefusals)
    return verification.then(refusals => writeAndRespond(deps, request, context, refusals))
  })
}

/** Appends the batches. With acks=0 there is no response, and with acks=-1 the response waits for their replication. */
function writeAndRespond(
  deps: ProduceDeps,
  request: Request,
  context: RequestContext,
  refusals: ProduceRefusals,
): Promise<Response> | Response | undefined {
  const appendedBatches: AppendedBatch[] = []
  const responses = request.topicData.map(topic => ({
    name: topic.name,
    topicId: topic.topicId,
    partitionResponses: topic.partitionData.map(data => {
      const address = {
        topic: topic.name,
        topicId: topic.topicId,
        partition: data.index,
        byId: context.apiVersion >= topicIdsSince,
      }
      const refusal = refusals.get(data)
      if (refusal !== undefined) return errorResponse(data.index, refusal)
      return writePartition(deps, request, context, address, data.records, appendedBatches)
    }),
  }))
  if (request.acks === 0) return finishUnacknowledged(responses)
  if (request.acks !== -1 || appendedBatches.length === 0) return buildResponse(deps, context, responses)
  return waitForReplication(deps, request.timeoutMs, appendedBatches).then(() =>
    buildResponse(deps, context, applyReplicationErrors(responses, appendedBatches, findHintSource(deps, context))),
  )
}

/** Appends one partition's batch, and returns its response. On success, also adds the batch to `appendedBatches`. */
function writePartition(
  deps: ProduceDeps,
  request: Request,
  context: RequestContext,
  address: PartitionAddress,
  records: Records | null,
  appendedBatches: AppendedBatch[],
): PartitionResponse {
  const { acks } = request
  if (acks !== -1 && acks !== 0 && acks !== 1) return errorResponse(address.partition, 'INVALID_REQUIRED_ACKS')
  const replica = findReplica(deps, address)
  const hintSource = findHintSource(deps, context)
  // Without a replica, `findReplica` returns the name of an error.
  if (typeof replica === 'string') return errorResponse(address.partition, replica, hintSource, address)
  // As in Kafka, only this special client id may produce to internal topics.
  if (isInternalTopic(replica.topic) && context.clientId !== '__admin_client') {
    return errorResponse(address.partition, 'INVALID_TOPIC_EXCEPTION')
  }
  const bytes = records?.chunks[0]
  if (bytes === undefined || bytes.length === 0) return errorResponse(address.partition, 'INVALID_RECORD')
  const outcome = replica.append(bytes, { origin: 'client', requiresIsr: acks === -1, produceVersion: context.apiVersion })
  if (!outcome.ok) {
    const response = errorResponse(address.partition, outcome.error, hintSource, address)
    return {
      ...response,
      errorMessage: outcome.message === '' ? response.errorMessage : outcome.message,
      recordErrors: (outcome.recordErrors ?? []).map(at => ({ batchIndex: at.batchIndex, batchIndexErrorMessage: at.message })),
    }
  }
  const response = {
    index: address.partition,
    errorCode: 0,
    baseOffset: outcome.firstOffset,
    logAppendTimeMs: outcome.logAppendTimeMs,
    logStartOffset: outcome.logStartOffset,
    recordErrors: noRecordErrors,
    errorMessage: null,
    currentLeader: noLeaderHint,
  }
  appendedBatches.push({ replica, address, leaderEpoch: replica.leaderEpoch, lastOffset: outcome.lastOffset, response })
  return response
}

/** Returns `deps`, in which the current leader is looked up, or undefined if this version of the API has no leader hints. */
const findHintSource = (deps: ProduceDeps, { apiVersion }: RequestContext): ProduceDeps | undefined =>
  apiVersion >= leaderHintSince ? deps : undefined

function errorResponse(
  index: number,
  error: KafkaErrorName,
  hintSource?: ProduceDeps,
  address?: PartitionAddress,
): PartitionResponse {
  const hasHint = error === 'NOT_LEADER_OR_FOLLOWER' && hintSource !== undefined && address !== undefined
  return {
    index,
    errorCode: errorCode(error),
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: noRecordErrors,
    errorMessage: errorMessage(error),
    currentLeader: hasHint ? leaderHint(hintSource, address) : noLeaderHint,
  }
}

/** PROD-09: waits until every batch is replicated or has failed, or until the timeout. It checks whenever a high watermark moves. */
function waitForReplication(deps: ProduceDeps, timeoutMs: number, appendedBatches: readonly AppendedBatch[]): Promise<void> {
  let firstWaitingIndex = 0
  const isAllDecided = () => {
    while (firstWaitingIndex < appendedBatches.length && checkReplication(appendedBatches[firstWaitingIndex]) !== 'waiting')
      firstWaitingIndex += 1
    return firstWaitingIndex === appendedBatches.length
  }
  const waitLists = appendedBatches.map(batch => batch.replica.watermarkMoved)
  return waitForPartitions(isAllDecided, waitLists, timeoutMs, deps.timers)
}

/** Returns NONE once the high watermark has passed the batch, 'waiting' until then, or the error with which it has failed. */
function checkReplication(batch: AppendedBatch | undefined): 'waiting' | KafkaErrorName {
  return batch === undefined ? 'NONE' : batch.replica.acknowledgement(batch.lastOffset, batch.leaderEpoch)
}

/** Replaces the response of each batch that was not replicated with an error. */
function applyReplicationErrors(
  responses: Response['responses'],
  appendedBatches: readonly AppendedBatch[],
  hintSource: ProduceDeps | undefined,
): Response['responses'] {
  if (appendedBatches.every(batch => checkReplication(batch) === 'NONE')) return responses
  const replacements = new Map<PartitionResponse, PartitionResponse>()
  for (const batch of appendedBatches) {
    const state = checkReplication(batch)
    if (state === 'NONE') continue
    const error = state === 'waiting' ? 'REQUEST_TIMED_OUT' : state
    replacements.set(batch.response, errorResponse(batch.response.index, error, hintSource, batch.address))
  }
  return responses.map(topic => ({
    ...topic,
    partitionResponses: topic.partitionResponses.map(response => replacements.get(response) ?? response),
  }))
}

/** Adds the addresses of the leaders that the hints name. */
function buildResponse(deps: ProduceDeps, context: RequestContext, responses: Response['responses']): Response {
  const leaders: number[] = []
  for (const topic of responses) {
    for (const { currentLeader } of topic.partitionResponses)
      if (currentLeader.leaderId >= 0) leaders.push(currentLeader.leaderId)
  }
  const endpoints = leaders.length === 0 ? [] : nodeEndpoints(deps.image(), leaders, context)
  return { responses, throttleTimeMs: 0, nodeEndpoints: endpoints }
}

/** WIRE-13: with acks=0 there is no response, so a failure closes the connection, which lets the client notice it. */
function finishUnacknowledged(responses: Response['responses']): undefined {
  const failed = responses.flatMap(topic => topic.partitionResponses).find(response => response.errorCode !== 0)
  if (failed !== undefined)
    throw new UnacknowledgedFailure(`produce with acks=0 failed: ${failed.errorMessage ?? ''}`, { responses })
  return undefined
}
