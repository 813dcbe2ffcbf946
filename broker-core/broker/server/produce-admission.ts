// Decides whether the transactional batches of a Produce request may be written (KIP-890). Such a batch claims that its partition belongs
// to the producer's open transaction. The transaction gate verifies that claim with the coordinator, and remembers verified partitions.
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../kafka/protocol/api.ts'
import type { produce } from '../../kafka/protocol/messages/00-produce.ts'
import {
  batchBaseSequence,
  batchHeaderBytes,
  batchIsTransactional,
  batchMagic,
  batchProducerEpoch,
  batchProducerId,
  currentMagic,
} from '../../kafka/records/batch-header.ts'
import { claimError } from './claim-error.ts'
import type { RequestContext } from './handler.ts'
import { findReplica, type PartitionDirectory } from './partition-access.ts'
import type { GatePartition, GateRequest, TransactionGate } from './transaction-gate.ts'

type Request = RequestOf<typeof produce>
type PartitionData = Request['topicData'][number]['partitionData'][number]

/** Partitions of a request that must not be written to, with the errors. */
export type ProduceRefusals = ReadonlyMap<PartitionData, KafkaErrorName>

export const noRefusals: ProduceRefusals = new Map()

/** TXN-22: from this version on the broker adds partitions to the transaction. Before, it only verifies them (TXN-20). */
const addsPartitionsSinceVersion = 12
/** From this version on, producers know the error TRANSACTION_ABORTABLE. */
const abortableErrorSinceVersion = 11
const topicIdsSinceVersion = 13

/** A transactional batch for a partition that this broker leads. */
interface TransactionalBatch {
  readonly data: PartitionData
  readonly target: GatePartition
  readonly producerId: number
  readonly producerEpoch: number
}

type AdmissionDeps = PartitionDirectory & { readonly gate: TransactionGate }

/**
 * Resolves with the partitions that must be rejected. Returns undefined if the request can be written at once, because it is not
 * transactional or has nothing to wait for.
 */
type AdmitTransaction = (request: Request, context: RequestContext) => Promise<ProduceRefusals> | undefined

/**
 * Admits the transactional requests of each connection in their order. A request that is ready still waits for earlier ones that are
 * being verified; otherwise sequence numbers would arrive out of order.
 */
export function transactionAdmissions(deps: AdmissionDeps): AdmitTransaction {
  const pendingAdmissions: PendingAdmissions = new Map()
  return (request, context) => {
    const batches = listTransactionalBatches(deps, request, context)
    if (batches.length === 0) return undefined
    const previousAdmission = pendingAdmissions.get(context.connectionId)
    const claim = buildClaim(request, context, batches)
    const canWriteNow = previousAdmission === undefined && !isError(claim) && deps.gate.isVerified(claim)
    if (canWriteNow) return undefined

    const admit = async () => {
      const refusals = await verifyClaim(deps, claim, context, batches)
      // List the batches again, because leadership may have changed in the meantime.
      return refuseUnverified(refusals, batches, listTransactionalBatches(deps, request, context))
    }
    const admission = previousAdmission === undefined ? admit() : previousAdmission.then(admit)
    trackUntilSettled(pendingAdmissions, context.connectionId, admission)
    return admission
  }
}

/** By connection id, a promise that resolves when the connection's latest admission has ended, even if that has failed. */
type PendingAdmissions = Map<number, Promise<void>>

/** Makes the connection's next request wait for this admission. The entry is then removed, unless a later admission has replaced it. */
function trackUntilSettled(pendingAdmissions: PendingAdmissions, connectionId: number, admission: Promise<unknown>): void {
  const settled: Promise<void> = admission.then(removeUnlessReplaced, removeUnlessReplaced)
  pendingAdmissions.set(connectionId, settled)

  function removeUnlessReplaced(): void {
    if (pendingAdmissions.get(connectionId) === settled) pendingAdmissions.delete(connectionId)
  }
}

/**
 * Also rejects the partitions whose leader epoch changed during the verification, or that this broker has only just begun to lead. They
 * are not verified for the current epoch, so a batch could join an earlier transaction whose marker has not arrived (TXN-20).
 */
function refuseUnverified(
  refusals: ProduceRefusals,
  batches: readonly TransactionalBatch[],
  currentBatches: readonly TransactionalBatch[],
): ProduceRefusals {
  const verifiedEpochs = new Map(batches.map(({ data, target }) => [data, target.leaderEpoch]))
  const unverified = currentBatches.filter(({ data, target }) => verifiedEpochs.get(data) !== target.leaderEpoch)
  if (unverified.length === 0) return refusals
  return new Map([...refusals, ...unverified.map(({ data }) => [data, 'NOT_LEADER_OR_FOLLOWER'] as const)])
}

const isError = (claim: GateRequest | KafkaErrorName): claim is KafkaErrorName => typeof claim === 'string'

/** Returns the claim to verify, or an error if the request does not belong to one producer in one transaction. */
function buildClaim(
  { transactionalId }: Request,
  { apiVersion }: RequestContext,
  batches: readonly TransactionalBatch[],
): GateRequest | KafkaErrorName {
  const [first] = batches
  if (first === undefined || transactionalId === null) return 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  const { producerEpoch, producerId } = first
  const hasSingleProducer = batches.every(batch => batch.producerId === producerId && batch.producerEpoch === producerEpoch)
  if (!hasSingleProducer) return 'INVALID_PRODUCER_ID_MAPPING'
  const mode = apiVersion >= addsPartitionsSinceVersion ? 'add' : 'verify'
  return { transactionalId, producerId, producerEpoch, mode, targets: batches.map(({ target }) => target) }
}

async function verifyClaim(
  { gate }: AdmissionDeps,
  claim: GateRequest | KafkaErrorName,
  { apiVersion }: RequestContext,
  batches: readonly TransactionalBatch[],
): Promise<ProduceRefusals> {
  // If no claim could be built, its error applies to all batches.
  if (isError(claim)) return new Map(batches.map(({ data }) => [data, claim]))
  // A request whose partitions are already verified gets here if it has had to wait for an earlier one.
  if (gate.isVerified(claim)) return noRefusals
  const errors = await gate.verify(claim)
  const refusals = new Map<PartitionData, KafkaErrorName>()
  for (const [index, { data }] of batches.entries()) {
    const error = errors[index] ?? 'UNKNOWN_SERVER_ERROR'
    if (error !== 'NONE') refusals.set(data, toProduceError(error, apiVersion))
  }
  return refusals
}

/** Skips partitions that have no valid batch header or that this broker does not lead. They get their own errors later. */
function listTransactionalBatches(
  deps: PartitionDirectory,
  request: Request,
  { apiVersion }: RequestContext,
): readonly TransactionalBatch[] {
  const batches: TransactionalBatch[] = []
  for (const { name, topicId, partitionData } of request.topicData) {
    for (const data of partitionData) {
      const bytes = data.records?.chunks[0]
      if (bytes === undefined || bytes.length < batchHeaderBytes || batchMagic(bytes, 0) !== currentMagic) continue
      if (!batchIsTransactional(bytes, 0) || batchProducerId(bytes, 0) < 0) continue
      const replica = findReplica(deps, { topic: name, topicId, partition: data.index, byId: apiVersion >= topicIdsSinceVersion })
      // A string is the error for a partition that was not found.
      if (typeof replica === 'string' || !replica.isLeader) continue
      const { leaderEpoch, partition, topic } = replica
      const producer = { producerId: batchProducerId(bytes, 0), producerEpoch: batchProducerEpoch(bytes, 0) }
      const target = { topic, partition, leaderEpoch, firstSequence: batchBaseSequence(bytes, 0) }
      batches.push({ data, target, ...producer })
    }
  }
  return batches
}

const isCoordinatorError = (error: KafkaErrorName): boolean =>
  error === 'COORDINATOR_LOAD_IN_PROGRESS' || error === 'COORDINATOR_NOT_AVAILABLE' || error === 'NOT_COORDINATOR'

/** Producers do not expect coordinator errors in a Produce response, so they get a retriable error that they know (TXN-20). */
function toProduceError(error: KafkaErrorName, apiVersion: number): KafkaErrorName {
  const retriable = 'NOT_ENOUGH_REPLICAS'
  if (isCoordinatorError(error)) return retriable
  const knowsAbortable = apiVersion >= abortableErrorSinceVersion
  // Replaces errors that this version of Produce does not know.
  return claimError(error, { knowsAbortable, knowsConcurrent: apiVersion >= addsPartitionsSinceVersion, retriable })
}
