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
const addsPartitionsSince = 12
const abortableSince = 11

interface Claimed {
  readonly data: PartitionData
  readonly target: GatePartition
  readonly producerId: number
  readonly producerEpoch: number
}

type AdmissionDeps = PartitionDirectory & { readonly gate: TransactionGate }

/**
 * Returns undefined when the request can be written at once: it is not transactional, or the gate has already confirmed
 * everything.
 */
type AdmitTransaction = (request: Request, context: RequestContext) => Promise<ProduceRefusals> | undefined

/**
 * Writes the requests of a connection in their order. A request that is ready waits for earlier ones that are still being
 * verified; otherwise sequences would arrive out of order.
 */
export function transactionAdmissions(deps: AdmissionDeps): AdmitTransaction {
  const underWay = new Map<number, Promise<void>>()
  return (request, context) => {
    const claimed = transactionalData(deps, request, context)
    if (claimed.length === 0) return undefined
    const { connectionId } = context
    const before = underWay.get(connectionId)
    const claim = claimOf(request, context, claimed)
    if (before === undefined && typeof claim !== 'string' && deps.gate.isVerified(claim)) return undefined
    const go = async () => {
      const refusals = await enter(deps, claim, context, claimed)
      return refuseUnverified(refusals, claimed, transactionalData(deps, request, context))
    }
    const admission = before === undefined ? go() : before.then(go)
    const over = (): void => {
      if (underWay.get(connectionId) === settled) underWay.delete(connectionId)
    }
    const settled: Promise<void> = admission.then(over, over)
    underWay.set(connectionId, settled)
    return admission
  }
}

/**
 * Partitions whose leader or leader epoch changed during the check have not been verified, so refuse them. `present` is the state
 * when the request is written. Otherwise a batch could join a transaction before its own, whose marker is lost or still on its
 * way (TXN-20).
 */
function refuseUnverified(refusals: ProduceRefusals, claimed: readonly Claimed[], present: readonly Claimed[]): ProduceRefusals {
  const epochs = new Map(claimed.map(({ data, target }) => [data, target.leaderEpoch]))
  const unverified = present.filter(({ data, target }) => epochs.get(data) !== target.leaderEpoch)
  if (unverified.length === 0) return refusals
  return new Map([...refusals, ...unverified.map(({ data }) => [data, 'NOT_LEADER_OR_FOLLOWER'] as const)])
}

/** The claim to verify, or an error when the request does not belong to one producer in one transaction. */
function claimOf(
  { transactionalId }: Request,
  { apiVersion }: RequestContext,
  claimed: readonly Claimed[],
): GateRequest | KafkaErrorName {
  const [first] = claimed
  if (first === undefined || transactionalId === null) return 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  const { producerEpoch, producerId } = first
  const isOne = claimed.every(one => one.producerId === producerId && one.producerEpoch === producerEpoch)
  if (!isOne) return 'INVALID_PRODUCER_ID_MAPPING'
  const mode = apiVersion >= addsPartitionsSince ? 'add' : 'verify'
  return { transactionalId, producerId, producerEpoch, mode, targets: claimed.map(({ target }) => target) }
}

async function enter(
  { gate }: AdmissionDeps,
  claim: GateRequest | KafkaErrorName,
  { apiVersion }: RequestContext,
  claimed: readonly Claimed[],
): Promise<ProduceRefusals> {
  if (typeof claim === 'string') return new Map(claimed.map(({ data }) => [data, claim]))
  if (gate.isVerified(claim)) return noRefusals
  const errors = await gate.verify(claim)
  const refusals = new Map<PartitionData, KafkaErrorName>()
  for (const [index, { data }] of claimed.entries()) {
    const error = errors[index] ?? 'UNKNOWN_SERVER_ERROR'
    if (error !== 'NONE') refusals.set(data, refusalFor(error, apiVersion))
  }
  return refusals
}

/** Reads each batch header once. Partitions without a batch or without leadership here get their own error later. */
function transactionalData(deps: PartitionDirectory, request: Request, { apiVersion }: RequestContext): readonly Claimed[] {
  const claimed: Claimed[] = []
  for (const { name, topicId, partitionData } of request.topicData) {
    for (const data of partitionData) {
      const bytes = data.records?.chunks[0]
      if (bytes === undefined || bytes.length < batchHeaderBytes || batchMagic(bytes, 0) !== currentMagic) continue
      if (!batchIsTransactional(bytes, 0) || batchProducerId(bytes, 0) < 0) continue
      const replica = findReplica(deps, { topic: name, topicId, partition: data.index, byId: apiVersion >= 13 })
      if (typeof replica === 'string' || !replica.isLeader) continue
      const { leaderEpoch, partition, topic } = replica
      const producer = { producerId: batchProducerId(bytes, 0), producerEpoch: batchProducerEpoch(bytes, 0) }
      const target = { topic, partition, leaderEpoch, firstSequence: batchBaseSequence(bytes, 0) }
      claimed.push({ data, target, ...producer })
    }
  }
  return claimed
}

const isOfCoordinator = (error: KafkaErrorName): boolean =>
  error === 'COORDINATOR_LOAD_IN_PROGRESS' || error === 'COORDINATOR_NOT_AVAILABLE' || error === 'NOT_COORDINATOR'

/** Producers do not expect coordinator errors in a Produce response, so they get a retriable error that they know (TXN-20). */
function refusalFor(error: KafkaErrorName, apiVersion: number): KafkaErrorName {
  const retriable = 'NOT_ENOUGH_REPLICAS'
  if (isOfCoordinator(error)) return retriable
  const knowsAbortable = apiVersion >= abortableSince
  return claimError(error, { knowsAbortable, knowsConcurrent: apiVersion >= addsPartitionsSince, retriable })
}
