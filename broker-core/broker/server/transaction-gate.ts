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
  answer: Promise<KafkaErrorName>
}

const unanswered: Promise<KafkaErrorName> = Promise.resolve('UNKNOWN_SERVER_ERROR')

/**
 * There are as many passes as open transactions in partitions led here. Passes of earlier leader epochs are removed when the next
 * one is requested. `verifies` is the present value of `transaction.partition.verification.enable`. Without verification, clients
 * from before KIP-890 pass unchecked, and a client that did not add its partition leaves a hanging transaction.
 */
export function transactionGate(ask: AskCoordinator, verifies: () => boolean = () => true): TransactionGate {
  const passes = new Map<string, Map<number, Pass>>()
  const awaited = new AwaitedBatches()

  function passesAt({ topic, partition, leaderEpoch }: GatePartition): Map<number, Pass> {
    const name = partitionName(topic, partition)
    let present = passes.get(name)
    if (present === undefined) passes.set(name, (present = new Map()))
    for (const [producerId, pass] of present) if (pass.leaderEpoch !== leaderEpoch) present.delete(producerId)
    return present
  }
  function remove(topic: string, partition: number, producerId: number): void {
    const name = partitionName(topic, partition)
    const present = passes.get(name)
    present?.delete(producerId)
    if (present?.size === 0) passes.delete(name)
  }
  /** The existing pass, or a new one that the coordinator has yet to confirm. */
  function passFor(
    target: GatePartition,
    { producerEpoch, producerId }: GateRequest,
  ): { readonly pass: Pass; readonly isNew: boolean } {
    const present = passesAt(target)
    const found = present.get(producerId)
    if (found?.producerEpoch === producerEpoch) return { pass: found, isNew: false }
    const pass: Pass = { producerEpoch, leaderEpoch: target.leaderEpoch, isConfirmed: false, answer: unanswered }
    present.set(producerId, pass)
    return { pass, isNew: true }
  }
  /** A marker was written meanwhile, so the client must try again. */
  function unlessVoid(target: GatePartition, producerId: number, pass: Pass, error: KafkaErrorName): KafkaErrorName {
    const isVoid = passes.get(partitionName(target.topic, target.partition))?.get(producerId) !== pass
    return isVoid && error === 'NONE' ? 'CONCURRENT_TRANSACTIONS' : error
  }
  function settled(target: GatePartition, producerId: number, pass: Pass, error: KafkaErrorName): KafkaErrorName {
    if (passes.get(partitionName(target.topic, target.partition))?.get(producerId) === pass) {
      if (error === 'NONE') pass.isConfirmed = true
      else remove(target.topic, target.partition, producerId)
    }
    return error
  }

  const passesUnverified = (mode: GateRequest['mode']): boolean => mode === 'verify' && !verifies()
  return {
    isOpen: ({ producerId, producerEpoch, targets, mode }) =>
      targets.every(target => {
        const pass = passes.get(partitionName(target.topic, target.partition))?.get(producerId)
        if (pass?.isConfirmed !== true || pass.producerEpoch !== producerEpoch) return false
        return pass.leaderEpoch === target.leaderEpoch && !awaited.concerns(comingTo(target, { producerId, producerEpoch }))
      }) || passesUnverified(mode),
    async enter(request) {
      const { targets, ...claim } = request
      if (passesUnverified(claim.mode)) return targets.map(() => 'NONE')
      const tried = targets.map(target => ({ target, ...passFor(target, request) }))
      const fresh = tried.filter(({ isNew }) => isNew)
      if (fresh.length > 0) {
        const confirmed = ask({ ...claim, partitions: fresh.map(({ target }) => target) })
        for (const [index, { pass, target }] of fresh.entries()) {
          pass.answer = confirmed.then(errors => settled(target, claim.producerId, pass, errors[index] ?? 'UNKNOWN_SERVER_ERROR'))
        }
      }
      const answers = await Promise.all(tried.map(({ pass }) => pass.answer))
      // Check every pass again: the last response may arrive long after the first, and markers may have been written in between.
      return tried.map(({ pass, target }, index) => {
        const answer = unlessVoid(target, claim.producerId, pass, answers[index] ?? 'UNKNOWN_SERVER_ERROR')
        return awaited.answerFor(comingTo(target, claim), answer)
      })
    },
    shut(topic, partition, producerId) {
      remove(topic, partition, producerId)
      awaited.ended(topic, partition, producerId)
    },
  }
}

const comingTo = (target: GatePartition, { producerEpoch, producerId }: Pick<GateRequest, 'producerId' | 'producerEpoch'>) => ({
  ...target,
  firstSequence: target.firstSequence,
  producerId,
  producerEpoch,
})

/** A producer's batch for a partition, with the present epochs. */
interface ComingBatch {
  readonly topic: string
  readonly partition: number
  readonly leaderEpoch: number
  readonly producerId: number
  readonly producerEpoch: number
  /** Undefined: not numbered. */
  readonly firstSequence: number | undefined
}

interface Awaited {
  readonly leaderEpoch: number
  readonly producerEpoch: number
  readonly firstSequence: number
}

/** Beyond this number the oldest entry is dropped. A later batch may then arrive first, and the producer has to abort. */
const awaitedMax = 10_000

const retriable: ReadonlySet<KafkaErrorName> = new Set([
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
  readonly #awaited = new Map<string, Awaited>()

  /** The error for the producer when the coordinator answered `error`. */
  answerFor(batch: ComingBatch, error: KafkaErrorName): KafkaErrorName {
    const { firstSequence } = batch
    if (firstSequence === undefined) return error
    const present = this.#of(batch)
    if (error !== 'NONE') {
      if (retriable.has(error) && firstSequence < (present?.firstSequence ?? Infinity)) this.#note(batch, firstSequence)
      return error
    }
    if (present === undefined) return error
    if (firstSequence > present.firstSequence) return 'OUT_OF_ORDER_SEQUENCE_NUMBER'
    this.#awaited.delete(keyOf(batch))
    return error
  }

  /** Whether this batch is awaited, or must wait for another one. */
  concerns(batch: ComingBatch): boolean {
    return batch.firstSequence !== undefined && this.#of(batch) !== undefined
  }

  /** The transaction ended. */
  ended(topic: string, partition: number, producerId: number): void {
    this.#awaited.delete(keyOf({ topic, partition, producerId }))
  }

  #note(batch: ComingBatch, firstSequence: number): void {
    const { leaderEpoch, producerEpoch } = batch
    setNewest(this.#awaited, keyOf(batch), { firstSequence, leaderEpoch, producerEpoch }, awaitedMax)
  }

  /** Entries of an earlier epoch no longer count. */
  #of(batch: ComingBatch): Awaited | undefined {
    if (this.#awaited.size === 0) return undefined
    const found = this.#awaited.get(keyOf(batch))
    const isSame = found?.leaderEpoch === batch.leaderEpoch && found.producerEpoch === batch.producerEpoch
    return isSame ? found : undefined
  }
}

const keyOf = ({ partition, producerId, topic }: Pick<ComingBatch, 'topic' | 'partition' | 'producerId'>): string =>
  `${topic}-${partition}:${producerId}`
