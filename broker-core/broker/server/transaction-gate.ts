// Checks with the transaction coordinator that a partition belongs to a producer's transaction, before its leader appends a batch.
// A *pass* is the confirmation for one producer in one partition, pending or granted. In the `mode` `verify`, the coordinator only checks
// the partition; otherwise it adds the partition to the transaction (KIP-890). Ids such as TXN-20 refer to docs/rules.

import { partitionName } from '../../kafka/model/ids.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { AskCoordinator, TransactionClaim } from './transaction-claims.ts'
import { setNewest } from '../../kafka/base/newest-entries.ts'

/** A partition that this broker leads, in one leader epoch. */
export interface GatePartition {
  readonly topic: string
  readonly partition: number
  readonly leaderEpoch: number
  /** First sequence of the batch; absent when there are no sequences. */
  readonly firstSequence?: number
}

export interface GateRequest extends Omit<TransactionClaim, 'partitions'> {
  readonly targets: readonly GatePartition[]
}

/**
 * TXN-20, TXN-22: no batch may open a transaction in a partition that the coordinator does not know of. A producer may write
 * after the coordinator has confirmed the partition, until the transaction's marker is written here. A confirmation that arrives
 * after the marker is void, so that a late batch cannot open a transaction that never ends.
 */
export interface TransactionGate {
  /** True when all partitions are already confirmed for this producer, or need no confirmation. */
  isOpen(request: Pick<GateRequest, 'producerId' | 'producerEpoch' | 'targets' | 'mode'>): boolean
  /** One error for each partition, in order. NONE: it may be written to now. */
  enter(request: GateRequest): Promise<readonly KafkaErrorName[]>
  /** Called before a marker of the producer is written to the partition. */
  shut(topic: string, partition: number, producerId: number): void
}

interface Pass {
  readonly producerEpoch: number
  readonly leaderEpoch: number
  isConfirmed: boolean
  /** The response for all requests that arrive while the coordinator is being asked. */
  response: Promise<KafkaErrorName>
}

interface PassLookup {
  readonly pass: Pass
  readonly isNew: boolean
}

/** A new pass has this until `enter` has sent its request. */
const placeholderResponse: Promise<KafkaErrorName> = Promise.resolve('UNKNOWN_SERVER_ERROR')

/**
 * There are as many passes as open transactions in partitions led here. Passes of earlier leader epochs are removed when the next
 * one is requested. `verifies` is the present value of `transaction.partition.verification.enable`. Without verification, clients
 * from before KIP-890 pass unchecked, and a client that did not add its partition leaves a hanging transaction.
 */
export function transactionGate(ask: AskCoordinator, verifies: () => boolean = () => true): TransactionGate {
  /** By partition name and producer id. */
  const passes = new Map<string, Map<number, Pass>>()
  const awaited = new AwaitedBatches()

  /** Returns a partition's passes by producer id, after dropping those of other leader epochs. */
  function getCurrentPasses({ topic, partition, leaderEpoch }: GatePartition): Map<number, Pass> {
    const name = partitionName(topic, partition)
    let passesByProducer = passes.get(name)
    if (passesByProducer === undefined) passes.set(name, (passesByProducer = new Map()))
    for (const [producerId, pass] of passesByProducer) if (pass.leaderEpoch !== leaderEpoch) passesByProducer.delete(producerId)
    return passesByProducer
  }
  function remove(topic: string, partition: number, producerId: number): void {
    const name = partitionName(topic, partition)
    const passesByProducer = passes.get(name)
    passesByProducer?.delete(producerId)
    if (passesByProducer?.size === 0) passes.delete(name)
  }
  /** The existing pass, or a new one that the coordinator has yet to confirm. */
  function getOrCreatePass(target: GatePartition, { producerEpoch, producerId }: GateRequest): PassLookup {
    const passesByProducer = getCurrentPasses(target)
    const found = passesByProducer.get(producerId)
    if (found?.producerEpoch === producerEpoch) return { pass: found, isNew: false }
    const pass: Pass = { producerEpoch, leaderEpoch: target.leaderEpoch, isConfirmed: false, response: placeholderResponse }
    passesByProducer.set(producerId, pass)
    return { pass, isNew: true }
  }
  /** A pass is void if it was removed or replaced meanwhile, for example by a marker. The client must then try again. */
  function rejectIfVoid(target: GatePartition, producerId: number, pass: Pass, error: KafkaErrorName): KafkaErrorName {
    const isVoid = passes.get(partitionName(target.topic, target.partition))?.get(producerId) !== pass
    return isVoid && error === 'NONE' ? 'CONCURRENT_TRANSACTIONS' : error
  }
  /** Confirms the pass, or removes it after an error, unless it is void. Returns `error` unchanged. */
  function applyResponse(target: GatePartition, producerId: number, pass: Pass, error: KafkaErrorName): KafkaErrorName {
    if (passes.get(partitionName(target.topic, target.partition))?.get(producerId) === pass) {
      if (error === 'NONE') pass.isConfirmed = true
      else remove(target.topic, target.partition, producerId)
    }
    return error
  }

  const skipsVerification = (mode: GateRequest['mode']): boolean => mode === 'verify' && !verifies()
  return {
    isOpen: ({ producerId, producerEpoch, targets, mode }) =>
      targets.every(target => {
        const pass = passes.get(partitionName(target.topic, target.partition))?.get(producerId)
        if (pass?.isConfirmed !== true || pass.producerEpoch !== producerEpoch) return false
        if (pass.leaderEpoch !== target.leaderEpoch) return false
        return !awaited.isAwaitingProducer(toIncomingBatch(target, { producerId, producerEpoch }))
      }) || skipsVerification(mode),
    async enter(request) {
      const { targets, ...claim } = request
      if (skipsVerification(claim.mode)) return targets.map(() => 'NONE')
      const targetPasses = targets.map(target => ({ target, ...getOrCreatePass(target, request) }))
      const newPasses = targetPasses.filter(({ isNew }) => isNew)
      if (newPasses.length > 0) {
        const coordinatorResponse = ask({ ...claim, partitions: newPasses.map(({ target }) => target) })
        for (const [index, { pass, target }] of newPasses.entries()) {
          pass.response = coordinatorResponse.then(errors =>
            applyResponse(target, claim.producerId, pass, errors[index] ?? 'UNKNOWN_SERVER_ERROR'),
          )
        }
      }
      const errors = await Promise.all(targetPasses.map(({ pass }) => pass.response))
      // Check every pass again: the last response may arrive long after the first, and markers may have been written in between.
      return targetPasses.map(({ pass, target }, index) => {
        const error = rejectIfVoid(target, claim.producerId, pass, errors[index] ?? 'UNKNOWN_SERVER_ERROR')
        return awaited.resolveError(toIncomingBatch(target, claim), error)
      })
    },
    shut(topic, partition, producerId) {
      remove(topic, partition, producerId)
      awaited.forget(topic, partition, producerId)
    },
  }
}

const toIncomingBatch = (
  target: GatePartition,
  { producerEpoch, producerId }: Pick<GateRequest, 'producerId' | 'producerEpoch'>,
) => ({
  ...target,
  firstSequence: target.firstSequence,
  producerId,
  producerEpoch,
})

/** A producer's batch for a partition, with the present epochs. */
interface IncomingBatch {
  readonly topic: string
  readonly partition: number
  readonly leaderEpoch: number
  readonly producerId: number
  readonly producerEpoch: number
  /** Undefined: not numbered. */
  readonly firstSequence: number | undefined
}

interface AwaitedBatch {
  readonly leaderEpoch: number
  readonly producerEpoch: number
  readonly firstSequence: number
}

/** Beyond this number the oldest entry is dropped. A later batch may then arrive first, and the producer has to abort. */
const awaitedMax = 10_000

const retriableErrors: ReadonlySet<KafkaErrorName> = new Set([
  'CONCURRENT_TRANSACTIONS',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
])

/**
 * First batches of producers that got a retriable error and will come again. Later batches are already on their way, and a
 * partition that does not know the producer would accept any of them as its first (IDEM-07).
 */
class AwaitedBatches {
  readonly #awaited = new Map<string, AwaitedBatch>()

  /** Returns the error for the producer, given the coordinator's `error`. Starts or stops awaiting the batch accordingly. */
  resolveError(batch: IncomingBatch, error: KafkaErrorName): KafkaErrorName {
    const { firstSequence } = batch
    if (firstSequence === undefined) return error
    const awaitedBatch = this.#find(batch)
    if (error !== 'NONE') {
      if (retriableErrors.has(error) && firstSequence < (awaitedBatch?.firstSequence ?? Infinity))
        this.#remember(batch, firstSequence)
      return error
    }
    if (awaitedBatch === undefined) return error
    if (firstSequence > awaitedBatch.firstSequence) return 'OUT_OF_ORDER_SEQUENCE_NUMBER'
    this.#awaited.delete(toBatchKey(batch))
    return error
  }

  /** Whether this batch is awaited, or must wait for another one. */
  isAwaitingProducer(batch: IncomingBatch): boolean {
    return batch.firstSequence !== undefined && this.#find(batch) !== undefined
  }

  /** Called when the transaction has ended. */
  forget(topic: string, partition: number, producerId: number): void {
    this.#awaited.delete(toBatchKey({ topic, partition, producerId }))
  }

  #remember(batch: IncomingBatch, firstSequence: number): void {
    const { leaderEpoch, producerEpoch } = batch
    setNewest(this.#awaited, toBatchKey(batch), { firstSequence, leaderEpoch, producerEpoch }, awaitedMax)
  }

  /** Entries of an earlier epoch no longer count. */
  #find(batch: IncomingBatch): AwaitedBatch | undefined {
    if (this.#awaited.size === 0) return undefined
    const found = this.#awaited.get(toBatchKey(batch))
    const hasSameEpochs = found?.leaderEpoch === batch.leaderEpoch && found.producerEpoch === batch.producerEpoch
    return hasSameEpochs ? found : undefined
  }
}

const toBatchKey = ({ partition, producerId, topic }: Pick<IncomingBatch, 'topic' | 'partition' | 'producerId'>): string =>
  `${topic}-${partition}:${producerId}`
