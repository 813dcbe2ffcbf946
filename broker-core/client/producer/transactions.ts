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
      // A transaction with missing records can only be aborted.
      mayRenumber: false,
      findReasonNotToSend: () => (this.#state === 'open' ? undefined : this.#refusal()),
      prepare: partitions => this.#addPartitions(partitions),
      failed: error => this.#fail(error),
    }
    this.sender = createSender(this.rules)
  }

  begin(): void {
    if (this.#state !== 'ready') throw this.#refusal()
    this.#move('open')
    this.#failure = undefined
  }

  async sendOffsets(offsets: TransactionOffsets): Promise<void> {
    if (this.#state !== 'open') throw this.#refusal()
    this.#hasOffsets = true
    await this.#orFail(async () => addOffsets(this.#client, await this.#owner(), offsets))
  }

  async commit(): Promise<void> {
    if (this.#state !== 'open') throw this.#refusal()
    await this.sender.flush()
    const failure = this.#failure
    if (failure !== undefined) throw failure
    this.#move('ending')
    await this.#orFail(() => this.#end(true))
    this.#finish()
  }

  async abort(): Promise<void> {
    if (this.#state !== 'open' && this.#state !== 'failed') throw this.#refusal()
    this.#move('ending')
    this.sender.dropWaiting(
      new KafkaClientError('CANCELLED', transactionContext(this.#transactionalId), 'the transaction was aborted'),
    )
    await this.sender.flush()
    await this.#orFail(() => this.#end(false))
    this.#finish()
  }

  /** Aborts an open transaction and ignores errors. */
  async abandon(): Promise<void> {
    if (this.#state === 'open' || this.#state === 'failed') await this.abort().catch(() => undefined)
  }

  async #owner(): Promise<TransactionOwner> {
    const { producerId, producerEpoch } = await this.#identity.get()
    const transactionVersion = this.#identity.transactionVersion()
    return { producerId, producerEpoch, transactionalId: this.#transactionalId, transactionVersion }
  }

  async #end(committed: boolean): Promise<void> {
    // Before version 2, the producer needs a new identity after a batch has failed, and requesting it aborts the transaction.
    const wasRenewed = !this.#identity.isRequested()
    const owner = await this.#owner()
    if (wasRenewed || (this.#partitions.size === 0 && !this.#hasOffsets)) return
    const next = await endTransaction(this.#client, owner, committed)
    if (owner.transactionVersion > 1) this.#identity.replace(next)
  }

  #addPartitions(partitions: readonly TopicPartition[]): Promise<void> {
    const next = this.#adding.then(async () => {
      const added = partitions.filter(it => !this.#partitions.has(partitionName(it.topic, it.partition)))
      if (added.length === 0) return
      const plain = added.map(({ topic, partition }) => ({ topic, partition }))
      const owner = await this.#owner()
      if (owner.transactionVersion === 1) await addPartitionsToTransaction(this.#client, owner, plain)
      for (const { topic, partition } of plain) this.#partitions.add(partitionName(topic, partition))
    })
    this.#adding = next.catch(() => undefined)
    return next
  }

  #finish(): void {
    this.#partitions.clear()
    this.#hasOffsets = false
    this.#move('ready')
  }

  async #orFail(act: () => Promise<void>): Promise<void> {
    try {
      await act()
    } catch (error) {
      if (error instanceof KafkaClientError) this.#fail(error)
      throw error
    }
  }

  #fail(error: KafkaClientError): void {
    this.#failure ??= error
    if (endsProducer(error)) this.#move('fenced')
    else if (this.#state === 'open' || this.#state === 'ending') this.#move('failed')
  }

  #refusal(): KafkaClientError {
    const context = transactionContext(this.#transactionalId)
    if (this.#state === 'fenced') return this.#failure ?? new KafkaClientError('PRODUCER_FENCED', context)
    return new KafkaClientError('INVALID_TXN_STATE', context, refusals[this.#state], this.#failure)
  }

  #move(to: State): void {
    if (this.#state === to) return
    assert(transitions[this.#state].includes(to), `transaction ${this.#state} to ${to}`)
    this.#state = to
  }
}

const refusals: Readonly<Record<Exclude<State, 'fenced'>, string>> = {
  ready: 'no transaction is open',
  open: 'a transaction is open',
  failed: 'the transaction failed and can only be aborted',
  ending: 'the transaction is being ended',
}
