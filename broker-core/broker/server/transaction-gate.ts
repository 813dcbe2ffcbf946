// Verifies with the transaction coordinator that a partition belongs to a producer's transaction, before the leader appends a batch
// (KIP-890). Older clients add the partition themselves, and the coordinator only checks it (mode `verify`). For newer clients, the
// coordinator adds it now (mode `add`). The result is remembered until the transaction's marker is written to the partition.
// This check is called the gate, because a transactional batch must pass it before it is appended.

import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { AskCoordinator, TransactionClaim } from './transaction-claims.ts'
import { AwaitedBatches, type IncomingBatch } from './awaited-batches.ts'

/** A partition that this broker leads, in one leader epoch. */
export interface GatePartition {
  readonly topic: string
  readonly partition: number
  readonly leaderEpoch: number
  /** The first sequence number of the batch. Absent for a write without sequence numbers, such as a transactional offset commit. */
  readonly firstSequence?: number
}

/** A producer's claim that the partitions in `targets` belong to its transaction. */
export interface GateRequest extends Omit<TransactionClaim, 'partitions'> {
  readonly targets: readonly GatePartition[]
}

/**
 * No batch may open a transaction in a partition that the coordinator does not know of, because no marker would ever end that
 * transaction (TXN-20, TXN-22).
 */
export interface TransactionGate {
  /** True if the producer may write to all partitions without waiting: they are already verified, or verification is disabled. */
  isVerified(request: Pick<GateRequest, 'producerId' | 'producerEpoch' | 'targets' | 'mode'>): boolean
  /** Verifies the partitions with the coordinator. Returns one error for each, in order; NONE means that the producer may write. */
  verify(request: GateRequest): Promise<readonly KafkaErrorName[]>
  /** Called before a marker of the producer is written to the partition. Also invalidates a verification that is still pending. */
  invalidate(topic: string, partition: number, producerId: number): void
}

/**
 * `isVerificationEnabled` returns the current value of `transaction.partition.verification.enable`. If that is false, clients from before
 * KIP-890 are not checked, and one that has not added its partition leaves a hanging transaction.
 */
export function transactionGate(
  askCoordinator: AskCoordinator,
  isVerificationEnabled: () => boolean = () => true,
): TransactionGate {
  const verifications = new Verifications()
  // A batch that fails with a retriable error is "awaited". Until its retry arrives, the producer's later batches are rejected, so that
  // they cannot overtake it.
  const awaitedBatches = new AwaitedBatches()
  const skipsVerification = (mode: GateRequest['mode']): boolean => mode === 'verify' && !isVerificationEnabled()

  function isPartitionVerified(target: GatePartition, producer: Producer): boolean {
    const verification = verifications.find(target, producer.producerId)
    if (verification === undefined || !verification.isConfirmed) return false
    const hasSameEpochs = verification.producerEpoch === producer.producerEpoch && verification.leaderEpoch === target.leaderEpoch
    // While the retry of an earlier batch is awaited, each batch must go through `verify`, which checks their order.
    return hasSameEpochs && !awaitedBatches.isAwaitingProducer(toIncomingBatch(target, producer))
  }

  /** Sends one request to the coordinator for all of these partitions, and sets the `result` of their verifications. */
  function sendVerifications(claim: Omit<GateRequest, 'targets'>, unsent: readonly PartitionVerification[]): void {
    const response = askCoordinator({ ...claim, partitions: unsent.map(({ target }) => target) })
    for (const [index, { verification, target }] of unsent.entries()) {
      verification.result = response.then(errors => {
        const error = errors[index] ?? 'UNKNOWN_SERVER_ERROR'
        // If the verification has been removed or replaced in the meantime, the response must not change the stored state.
        if (!verifications.isCurrent(target, claim.producerId, verification)) return error
        if (error === 'NONE') verification.isConfirmed = true
        else verifications.remove(target, claim.producerId)
        return error
      })
    }
  }

  return {
    isVerified: request =>
      request.targets.every(target => isPartitionVerified(target, request)) || skipsVerification(request.mode),
    async verify({ targets, ...claim }) {
      if (skipsVerification(claim.mode)) return targets.map(() => 'NONE')
      const partitions = targets.map(target => verifications.findOrAdd(target, claim))
      const unsent = partitions.filter(({ isNew }) => isNew)
      if (unsent.length > 0) sendVerifications(claim, unsent)
      const errors = await Promise.all(partitions.map(({ verification }) => verification.result))
      return partitions.map(({ verification, target }, index) => {
        const error = errors[index] ?? 'UNKNOWN_SERVER_ERROR'
        // A marker may have been written while the responses were pending. The transaction has then ended, and the client must retry.
        const isOutdated = error === 'NONE' && !verifications.isCurrent(target, claim.producerId, verification)
        const verificationError = isOutdated ? 'CONCURRENT_TRANSACTIONS' : error
        // This starts or stops awaiting the batch. It turns NONE into OUT_OF_ORDER_SEQUENCE_NUMBER if an earlier batch is still awaited.
        return awaitedBatches.resolveError(toIncomingBatch(target, claim), verificationError)
      })
    },
    invalidate(topic, partition, producerId) {
      verifications.remove({ topic, partition }, producerId)
      awaitedBatches.forget(topic, partition, producerId)
    },
  }
}

type Producer = Pick<GateRequest, 'producerId' | 'producerEpoch'>

/** The verification of one producer in one partition, either pending or confirmed by the coordinator. */
interface Verification {
  readonly producerEpoch: number
  readonly leaderEpoch: number
  isConfirmed: boolean
  /** The coordinator's result. All requests that arrive while it is pending share it. */
  result: Promise<KafkaErrorName>
}

interface PartitionVerification {
  readonly target: GatePartition
  readonly verification: Verification
  /** True if the verification was just added, and has yet to be sent to the coordinator. */
  readonly isNew: boolean
}

/** The `result` of a new verification until `sendVerifications` replaces it. */
const placeholderResult: Promise<KafkaErrorName> = Promise.resolve('UNKNOWN_SERVER_ERROR')

/** Has one verification for each open transaction in each partition that this broker leads. */
class Verifications {
  /** By partition name, and then by producer id. */
  readonly #byPartition = new Map<string, Map<number, Verification>>()

  find({ topic, partition }: TopicPartition, producerId: number): Verification | undefined {
    return this.#byPartition.get(partitionName(topic, partition))?.get(producerId)
  }

  /** False if the verification was removed or replaced since it was added. */
  isCurrent(target: TopicPartition, producerId: number, verification: Verification): boolean {
    return this.find(target, producerId) === verification
  }

  /** Returns the producer's verification for the current epochs, or adds one. Drops the partition's entries from other leader epochs. */
  findOrAdd(target: GatePartition, { producerId, producerEpoch }: Producer): PartitionVerification {
    const { leaderEpoch } = target
    const name = partitionName(target.topic, target.partition)
    const byProducer = this.#byPartition.get(name) ?? new Map<number, Verification>()
    this.#byPartition.set(name, byProducer)
    for (const [id, entry] of byProducer) if (entry.leaderEpoch !== leaderEpoch) byProducer.delete(id)
    const existing = byProducer.get(producerId)
    if (existing?.producerEpoch === producerEpoch) return { target, verification: existing, isNew: false }
    const verification: Verification = { producerEpoch, leaderEpoch, isConfirmed: false, result: placeholderResult }
    byProducer.set(producerId, verification)
    return { target, verification, isNew: true }
  }

  remove({ topic, partition }: TopicPartition, producerId: number): void {
    const name = partitionName(topic, partition)
    const byProducer = this.#byPartition.get(name)
    byProducer?.delete(producerId)
    if (byProducer?.size === 0) this.#byPartition.delete(name)
  }
}

const toIncomingBatch = (target: GatePartition, { producerEpoch, producerId }: Producer): IncomingBatch => ({
  ...target,
  firstSequence: target.firstSequence,
  producerId,
  producerEpoch,
})
