import { errorCode, errorName } from '../../kafka/model/kafka-errors.ts'
import { initProducerId } from '../../kafka/protocol/messages/22-init-producer-id.ts'
import { describeFeatures } from '../admin/cluster.ts'
import { type ErrorContext, throwOnError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'

export interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

const noIdentity: Identity = { producerId: -1, producerEpoch: -1 }

/**
 * The version of the transaction protocol (KIP-890). 2: partitions and offsets join a transaction with the first request that
 * writes them, and the epoch is raised after each transaction, so that a late request never affects a later one. 1: neither, for
 * clusters with `transaction.version` below 2 (TXN-26).
 */
export type UsedTransactionVersion = 1 | 2

export interface IdentitySettings {
  readonly idempotent: boolean
  readonly transactionalId: string | null
  readonly transactionTimeoutMs: number
}

/** The producer id and epoch (KIP-98). */
export class ProducerIdentity {
  readonly #client: KafkaClient
  readonly #settings: IdentitySettings
  #isReady = false
  #current: Promise<Identity> | undefined
  #known = noIdentity
  #transactionVersion: UsedTransactionVersion = 1

  constructor(client: KafkaClient, settings: IdentitySettings) {
    this.#client = client
    this.#settings = settings
  }

  known(): Identity {
    return this.#known
  }

  /** The version that the cluster had when the identity was requested. */
  transactionVersion(): UsedTransactionVersion {
    return this.#transactionVersion
  }

  /** TXN-23: the end of a transaction returned a new identity. */
  replace(next: Identity): void {
    this.#known = next
    this.#isReady = true
    this.#current = Promise.resolve(next)
  }

  /**
   * Returns the identity and requests it if necessary. With a transactional id, this fences earlier producers and aborts their
   * open transactions.
   */
  get(): Promise<Identity> {
    if (!this.#settings.idempotent) return Promise.resolve(noIdentity)
    this.#current ??= this.#request().catch((error: unknown) => {
      this.#current = undefined
      throw error
    })
    return this.#current
  }

  /** The identity, or undefined if it has to be requested first. */
  ifKnown(): Identity | undefined {
    if (!this.#settings.idempotent) return noIdentity
    return this.#isReady ? this.#known : undefined
  }

  /** False before the first request and after `renew`. */
  isRequested(): boolean {
    return this.#current !== undefined
  }

  /** The next `get` requests a new identity; with a transactional id, a higher epoch (KIP-360). */
  renew(): void {
    this.#current = undefined
    this.#isReady = false
  }

  /**
   * Called when records of a transaction have failed, so that their sequence numbers may be missing. Since version 2, the end of
   * the transaction brings a new epoch. Before, the producer has to request it.
   */
  noteSequenceGap(): void {
    if (this.#settings.transactionalId !== null && this.#transactionVersion === 1) this.renew()
  }

  async #request(): Promise<Identity> {
    const { transactionalId, transactionTimeoutMs } = this.#settings
    const destination =
      transactionalId === null
        ? ({ to: 'any' } as const)
        : ({ to: 'coordinator', of: 'transaction', key: transactionalId } as const)
    const body = (version: number) => ({
      ...initProducerId.request.zero,
      transactionalId,
      transactionTimeoutMs,
      ...(version >= 3 && transactionalId !== null ? this.#known : {}),
    })
    const context = { api: initProducerId.name, ...(transactionalId === null ? {} : { transactionalId }) }
    if (transactionalId !== null) this.#transactionVersion = await transactionVersionOf(this.#client)
    this.#known = await this.#client.retry(async () => {
      const { errorCode: code, producerId, producerEpoch } = await this.#client.send(initProducerId, body, destination)
      throwOnRefusal(code, context)
      return { producerId, producerEpoch }
    })
    this.#isReady = true
    return this.#known
  }
}

/**
 * For responses of a transaction coordinator. Old ones say INVALID_PRODUCER_EPOCH when a newer producer has taken over. A leader
 * says the same after the coordinator has aborted a transaction that took too long, and then the producer can go on.
 */
export function throwOnRefusal(code: number, context: ErrorContext): void {
  throwOnError(errorName(code) === 'INVALID_PRODUCER_EPOCH' ? errorCode('PRODUCER_FENCED') : code, context)
}

async function transactionVersionOf(client: KafkaClient): Promise<UsedTransactionVersion> {
  const { finalized } = await describeFeatures(client)
  return (finalized.get('transaction.version') ?? 0) >= 2 ? 2 : 1
}
