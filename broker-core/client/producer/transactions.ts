import { assert } from '../../kafka/base/assert.ts'
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { SendRules } from './send-rules.ts'
import type { ProducerIdentity } from './producer-identity.ts'
import {
  addOffsets,
  addPartitionsToTransaction,
  endsProducer,
  endTransaction,
  transactionContext,
  type TransactionOffsets,
  type TransactionOwner,
} from './transaction-requests.ts'

/** `ready` is between transactions. A `failed` transaction can only be aborted, and a `fenced` producer cannot be used any more. */
type State = 'ready' | 'open' | 'failed' | 'ending' | 'fenced'

const transitions: Readonly<Record<State, readonly State[]>> = {
  ready: ['open', 'fenced'],
  open: ['failed', 'ending', 'fenced'],
  failed: ['ending', 'fenced'],
  ending: ['ready', 'failed', 'fenced'],
  fenced: [],
}

/** The part that sends the records of a transaction. */
export interface TransactionSender {
  /** Resolves when all records are acknowledged or have failed. */
  flush(): Promise<void>
  /** Fails all records that were not sent. */
  dropWaiting(reason: KafkaClientError): void
}

/** Runs one transaction after another: tracks its partitions and offsets, and ends it. */
export class Transactions<Sender extends TransactionSender> {
  readonly sender: Sender
  /** The hooks through which the sender keeps its records within the transaction. */
  readonly rules: SendRules
  readonly #client: KafkaClient
  readonly #transactionalId: string
  readonly #identity: ProducerIdentity
  readonly #partitions = new Set<string>()
  #hasOffsets = false
  #state: State = 'ready'
  #failure: KafkaClientError | undefined
  /** AddPartitionsToTxn requests are sent one after another. */
  #adding: Promise<void> = Promise.resolve()

  constructor(
    client: KafkaClient,
    transactionalId: string,
    identity: ProducerIdentity,
    createSender: (rules: SendRules) => Sender,
  ) {
    this.#client = client
    this.#transactionalId = transactionalId
    this.#identity = identity
    this.rules = {
      // Sending must not continue with new sequence numbers after a failed batch: a transaction with missing records can only be aborted.
      mayRenumber: false,
      findReasonNotToSend: () => (this.#state === 'open' ? undefined : this.#createStateError()),
      prepare: partitions => this.#addPartitions(partitions),
      failed: error => this.#fail(error),
    }
    this.sender = createSender(this.rules)
  }

  begin(): void {
    if (this.#state !== 'ready') throw this.#createStateError()
    this.#transitionTo('open')
    this.#failure = undefined
  }

  async sendOffsets(offsets: TransactionOffsets): Promise<void> {
    if (this.#state !== 'open') throw this.#createStateError()
    this.#hasOffsets = true
    await this.#runOrFail(async () => addOffsets(this.#client, await this.#getOwner(), offsets))
  }

  async commit(): Promise<void> {
    if (this.#state !== 'open') throw this.#createStateError()
    await this.sender.flush()
    const failure = this.#failure
    if (failure !== undefined) throw failure
    this.#transitionTo('ending')
    await this.#runOrFail(() => this.#end('commit'))
    this.#resetForNext()
  }

  async abort(): Promise<void> {
    if (this.#state !== 'open' && this.#state !== 'failed') throw this.#createStateError()
    this.#transitionTo('ending')
    this.sender.dropWaiting(
      new KafkaClientError('CANCELLED', transactionContext(this.#transactionalId), 'the transaction was aborted'),
    )
    await this.sender.flush()
    await this.#runOrFail(() => this.#end('abort'))
    this.#resetForNext()
  }

  /** Aborts an open transaction and ignores errors. */
  async abandon(): Promise<void> {
    if (this.#state === 'open' || this.#state === 'failed') await this.abort().catch(() => undefined)
  }

  async #getOwner(): Promise<TransactionOwner> {
    const { producerId, producerEpoch } = await this.#identity.get()
    const transactionVersion = this.#identity.transactionVersion()
    return { producerId, producerEpoch, transactionalId: this.#transactionalId, transactionVersion }
  }

  async #end(outcome: 'commit' | 'abort'): Promise<void> {
    // With transaction version 1, a failed batch makes the producer discard its id and epoch. `#getOwner` then requests new ones, which
    // aborts the transaction on the broker, so EndTxn is not needed.
    const needsNewIdentity = !this.#identity.isRequested()
    const owner = await this.#getOwner()
    const isEmpty = this.#partitions.size === 0 && !this.#hasOffsets
    if (needsNewIdentity || isEmpty) return
    const nextIdentity = await endTransaction(this.#client, owner, outcome === 'commit')
    // With transaction version 2 (KIP-890), the broker bumps the epoch at the end of every transaction.
    if (owner.transactionVersion > 1) this.#identity.replace(nextIdentity)
  }

  #addPartitions(partitions: readonly TopicPartition[]): Promise<void> {
    const next = this.#adding.then(async () => {
      const added = partitions.filter(it => !this.#partitions.has(partitionName(it.topic, it.partition)))
      if (added.length === 0) return
      const newPartitions = added.map(({ topic, partition }) => ({ topic, partition }))
      const owner = await this.#getOwner()
      // With transaction version 2, the Produce request adds the partition implicitly.
      if (owner.transactionVersion === 1) await addPartitionsToTransaction(this.#client, owner, newPartitions)
      for (const { topic, partition } of newPartitions) this.#partitions.add(partitionName(topic, partition))
    })
    this.#adding = next.catch(() => undefined)
    return next
  }

  #resetForNext(): void {
    this.#partitions.clear()
    this.#hasOffsets = false
    this.#transitionTo('ready')
  }

  /** Marks the transaction as failed if `act` throws a Kafka error, and rethrows. */
  async #runOrFail(act: () => Promise<void>): Promise<void> {
    try {
      await act()
    } catch (error) {
      if (error instanceof KafkaClientError) this.#fail(error)
      throw error
    }
  }

  #fail(error: KafkaClientError): void {
    this.#failure ??= error
    if (endsProducer(error)) this.#transitionTo('fenced')
    else if (this.#state === 'open' || this.#state === 'ending') this.#transitionTo('failed')
  }

  #createStateError(): KafkaClientError {
    const context = transactionContext(this.#transactionalId)
    if (this.#state === 'fenced') return this.#failure ?? new KafkaClientError('PRODUCER_FENCED', context)
    return new KafkaClientError('INVALID_TXN_STATE', context, stateDescriptions[this.#state], this.#failure)
  }

  #transitionTo(to: State): void {
    if (this.#state === to) return
    assert(transitions[this.#state].includes(to), `transaction ${this.#state} to ${to}`)
    this.#state = to
  }
}

const stateDescriptions: Readonly<Record<Exclude<State, 'fenced'>, string>> = {
  ready: 'no transaction is open',
  open: 'a transaction is open',
  failed: 'the transaction failed and can only be aborted',
  ending: 'the transaction is being ended',
}
