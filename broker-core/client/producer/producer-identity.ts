import type { ProducerIdAndEpoch } from '../../kafka/model/ids.ts'
import { errorCode, errorName } from '../../kafka/model/kafka-errors.ts'
import { initProducerId } from '../../kafka/protocol/messages/22-init-producer-id.ts'
import { describeFeatures } from '../admin/cluster.ts'
import { type ErrorContext, throwOnError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'

const noIdentity: ProducerIdAndEpoch = { producerId: -1, producerEpoch: -1 }

/**
 * The version of the transaction protocol (KIP-890). With 2, partitions and offsets join a transaction with the first request that
 * writes them, and the epoch is raised after each transaction, so that a late request never affects a later one. Version 1 does
 * neither, and is used if the cluster's `transaction.version` is below 2 (TXN-26).
 */
export type UsedTransactionVersion = 1 | 2

export interface IdentitySettings {
  readonly idempotent: boolean
  readonly transactionalId: string | null
  readonly transactionTimeoutMs: number
}

/** Obtains a producer's identity, which is its producer id and epoch, with InitProducerId, and keeps it (KIP-98). */
export class ProducerIdentity {
  readonly #client: KafkaClient
  readonly #settings: IdentitySettings
  /** Whether `#lastKnown` may be used for producing. */
  #isValid = false
  /** The running or completed request, which all callers of `get` share. */
  #identityPromise: Promise<ProducerIdAndEpoch> | undefined
  /** It stays after `renew`, because a transactional producer sends it along to get the next epoch. */
  #lastKnown = noIdentity
  #transactionVersion: UsedTransactionVersion = 1

  constructor(client: KafkaClient, settings: IdentitySettings) {
    this.#client = client
    this.#settings = settings
  }

  /** The last identity that was received, even if it has to be renewed. Both numbers are -1 before the first one. */
  known(): ProducerIdAndEpoch {
    return this.#lastKnown
  }

  /** The version that the cluster had when the identity was requested. */
  transactionVersion(): UsedTransactionVersion {
    return this.#transactionVersion
  }

  /** Adopts the new identity that an EndTxn response has returned (TXN-23). */
  replace(next: ProducerIdAndEpoch): void {
    this.#lastKnown = next
    this.#isValid = true
    this.#identityPromise = Promise.resolve(next)
  }

  /**
   * Returns the identity and requests it if necessary. With a transactional id, this fences earlier producers and aborts their
   * open transactions.
   */
  get(): Promise<ProducerIdAndEpoch> {
    if (!this.#settings.idempotent) return Promise.resolve(noIdentity)
    this.#identityPromise ??= this.#request().catch((error: unknown) => {
      this.#identityPromise = undefined
      throw error
    })
    return this.#identityPromise
  }

  /** The identity, or undefined if it has to be requested first. */
  ifKnown(): ProducerIdAndEpoch | undefined {
    if (!this.#settings.idempotent) return noIdentity
    return this.#isValid ? this.#lastKnown : undefined
  }

  /** False before the first request and after `renew`. */
  isRequested(): boolean {
    return this.#identityPromise !== undefined
  }

  /** Makes the next `get` request a new identity. With a transactional id, that is the same id with a higher epoch (KIP-360). */
  renew(): void {
    this.#identityPromise = undefined
    this.#isValid = false
  }

  /**
   * Called when records of a transaction have failed, so that their sequence numbers may be missing. A new epoch resets
   * them. With version 2, the end of the transaction brings one, but with version 1, the producer has to request it.
   */
  noteSequenceGap(): void {
    if (this.#settings.transactionalId !== null && this.#transactionVersion === 1) this.renew()
  }

  async #request(): Promise<ProducerIdAndEpoch> {
    const { transactionalId, transactionTimeoutMs } = this.#settings
    const destination =
      transactionalId === null
        ? ({ to: 'any' } as const)
        : ({ to: 'coordinator', of: 'transaction', key: transactionalId } as const)
    const createBody = (version: number) => ({
      ...initProducerId.request.zero,
      transactionalId,
      transactionTimeoutMs,
      ...(version >= 3 && transactionalId !== null ? this.#lastKnown : {}),
    })
    const context = { api: initProducerId.name, ...(transactionalId === null ? {} : { transactionalId }) }
    if (transactionalId !== null) this.#transactionVersion = await fetchTransactionVersion(this.#client)
    this.#lastKnown = await this.#client.retry(async () => {
      const { errorCode: code, producerId, producerEpoch } = await this.#client.send(initProducerId, createBody, destination)
      throwOnRefusal(code, context)
      return { producerId, producerEpoch }
    })
    this.#isValid = true
    return this.#lastKnown
  }
}

/**
 * Throws the error in a transaction coordinator's response. Old coordinators return INVALID_PRODUCER_EPOCH when a newer producer has
 * taken over, so that becomes PRODUCER_FENCED. Don't use this for a partition leader's response: there, the same code can mean that the
 * transaction has timed out, from which the producer can recover.
 */
export function throwOnRefusal(code: number, context: ErrorContext): void {
  throwOnError(errorName(code) === 'INVALID_PRODUCER_EPOCH' ? errorCode('PRODUCER_FENCED') : code, context)
}

async function fetchTransactionVersion(client: KafkaClient): Promise<UsedTransactionVersion> {
  const { finalized } = await describeFeatures(client)
  return (finalized.get('transaction.version') ?? 0) >= 2 ? 2 : 1
}
