// A share group member's session with one broker (KIP-932). Acknowledgements are collected here, and are *pending* until the next
// request takes them along. Each request has the next session epoch, so requests are sent one at a time.
// The session belongs to its connection. If that breaks, the broker releases the member's records, so their acknowledgements fail.
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../../kafka/protocol/api.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../kafka/protocol/messages/79-share-acknowledge.ts'
import { KafkaClientError, throwOnError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type PendingAcknowledgement, joinAdjacent } from './acquired-records.ts'
import type { AssignedSharePartition } from './share-membership.ts'
import {
  buildShareAcknowledge,
  buildShareFetch,
  indexSharePartitions,
  type PendingAcknowledgements,
  toSharePartitionKey,
} from './share-requests.ts'

/** What became of the acknowledgements of one partition. After an error the records may be delivered again. */
export interface AcknowledgementResult extends TopicPartition {
  readonly acknowledgements: readonly PendingAcknowledgement[]
  readonly error: KafkaClientError | undefined
}

export interface SessionSettings {
  readonly groupId: string
  readonly memberId: string
  readonly waitMs: number
  readonly bytesMin: number
  readonly bytesMax: number
  readonly recordsMax: number
  /** True if `recordsMax` is a strict limit. Otherwise brokers complete the last batch. */
  readonly isStrict: boolean
  /** Receives the results of the acknowledgements, after each request that had some. */
  readonly acknowledged: (results: readonly AcknowledgementResult[]) => void
}

type FetchResponse = ResponseOf<typeof shareFetch>
/** The fields that ShareFetch and ShareAcknowledge responses have in common. */
type SessionResponse = Pick<FetchResponse, 'errorCode' | 'errorMessage' | 'acquisitionLockTimeoutMs'>
/** One partition of a ShareFetch response. */
export type FetchedShare = AssignedSharePartition & FetchResponse['responses'][number]['partitions'][number]

/** A fetch with this epoch opens a new session, so this is the epoch while there is none. */
const initialEpoch = 0
/** A request with this epoch closes the session. */
const closeEpoch = -1
/** After this epoch, the largest int32, the next one is 1. */
const epochMax = 2 ** 31 - 1
const noWaitMs = 0

export class ShareSessionHandler {
  readonly #client: KafkaClient
  readonly #brokerId: number
  readonly #settings: SessionSettings
  readonly #pending = new Map<string, PendingAcknowledgements>()
  /** The partitions that are in the broker's session. */
  #partitions: readonly AssignedSharePartition[] = []
  #epoch = initialEpoch
  #hasAcknowledgementsInFlight = false
  #lockMs: number | undefined
  #lastRequest: Promise<unknown> = Promise.resolve()

  constructor(client: KafkaClient, brokerId: number, settings: SessionSettings) {
    this.#client = client
    this.#brokerId = brokerId
    this.#settings = settings
  }

  /** How long the broker locks records. Undefined until a response has reported it. */
  get lockMs(): number | undefined {
    return this.#lockMs
  }

  /** Keeps an acknowledgement for the next request. */
  add({ topic, topicId, partition }: AssignedSharePartition, acknowledgement: PendingAcknowledgement): void {
    const key = toSharePartitionKey(topicId, partition)
    const pending = this.#pending.get(key) ?? { topic, topicId, partition, acknowledgements: new Map() }
    pending.acknowledgements.set(acknowledgement.firstOffset, acknowledgement)
    this.#pending.set(key, pending)
  }

  /** Acquires records of these partitions. Throws if the broker does not respond or has lost the session. */
  fetch(wanted: readonly AssignedSharePartition[]): Promise<readonly FetchedShare[]> {
    return this.#enqueue(pending => this.#sendFetch(wanted, pending))
  }

  /**
   * Sends the pending acknowledgements, and waits for those in flight. `keep` leaves the session open. `close` ends it, and the broker
   * then releases the member's other records.
   */
  async acknowledge(ending: 'close' | 'keep'): Promise<void> {
    const hasAcknowledgements = this.#pending.size > 0 || this.#hasAcknowledgementsInFlight
    if (ending === 'keep' && !hasAcknowledgements) return
    // A failure is ignored here, because it has been reported as the result of the acknowledgements.
    await this.#enqueue(pending => this.#sendAcknowledge(ending, pending)).catch(() => undefined)
  }

  /** Runs `request` after all earlier ones, and passes it the acknowledgements that are pending by then. */
  #enqueue<T>(request: (pending: readonly PendingAcknowledgements[]) => Promise<T>): Promise<T> {
    const result = this.#lastRequest.then(() => this.#runRequest(request))
    this.#lastRequest = result.catch(() => undefined)
    return result
  }

  /** If the request fails, so do its acknowledgements, and the next fetch opens a new session. */
  async #runRequest<T>(request: (pending: readonly PendingAcknowledgements[]) => Promise<T>): Promise<T> {
    const pending = this.#takePending()
    this.#hasAcknowledgementsInFlight = pending.length > 0
    try {
      return await request(pending)
    } catch (error) {
      this.#epoch = initialEpoch
      this.#partitions = []
      if (error instanceof KafkaClientError) this.#reportResults(pending, () => error)
      throw error
    } finally {
      this.#hasAcknowledgementsInFlight = false
    }
  }

  /** Removes the pending acknowledgements, and returns those that can be sent. */
  #takePending(): readonly PendingAcknowledgements[] {
    const pending = [...this.#pending.values()]
    this.#pending.clear()
    if (this.#isOpen()) return pending
    // Without a session, the broker has already released the records, so their acknowledgements fail without being sent.
    this.#reportResults(pending, sharePartition => new KafkaClientError('SHARE_SESSION_NOT_FOUND', sharePartition))
    return []
  }

  #isOpen(): boolean {
    return this.#epoch !== initialEpoch
  }

  async #sendFetch(
    wanted: readonly AssignedSharePartition[],
    pending: readonly PendingAcknowledgements[],
  ): Promise<readonly FetchedShare[]> {
    const { groupId, memberId, waitMs } = this.#settings
    const session = { groupId, memberId, shareSessionEpoch: this.#epoch }
    const body = buildShareFetch(session, this.#settings, { wanted, inSession: this.#partitions, pending })
    const response = await this.#send(shareFetch, body, waitMs)
    this.#partitions = wanted
    const fetched = listFetchedPartitions(response, [...pending, ...wanted])
    for (const it of fetched) this.#client.noteLeader(it, it.currentLeader, response.nodeEndpoints)
    const fetchedByKey = indexSharePartitions(fetched)
    this.#reportResults(pending, sharePartition => {
      const result = fetchedByKey.get(toSharePartitionKey(sharePartition.topicId, sharePartition.partition))
      return toError(sharePartition, result?.acknowledgeErrorCode, result?.acknowledgeErrorMessage)
    })
    return fetched
  }

  async #sendAcknowledge(ending: 'close' | 'keep', pending: readonly PendingAcknowledgements[]): Promise<void> {
    if (!this.#isOpen()) return
    // An earlier request in the queue may have taken the acknowledgements along.
    if (ending === 'keep' && pending.length === 0) return
    const { groupId, memberId } = this.#settings
    const session = { groupId, memberId, shareSessionEpoch: ending === 'close' ? closeEpoch : this.#epoch }
    const { responses } = await this.#send(shareAcknowledge, buildShareAcknowledge(session, pending), noWaitMs)
    this.#reportResults(pending, sharePartition => {
      const topicResult = responses.find(it => it.topicId === sharePartition.topicId)
      const result = topicResult?.partitions.find(it => it.partitionIndex === sharePartition.partition)
      return toError(sharePartition, result?.errorCode, result?.errorMessage)
    })
  }

  /** Sends a request of this session, and advances the epoch. `waitMs` is how long the broker may wait for records. */
  async #send<Req, Res extends SessionResponse>(api: Api<Req, Res>, body: Req, waitMs: number): Promise<Res> {
    const { groupId, memberId } = this.#settings
    const options = { connectionName: memberId, timeoutMs: waitMs + this.#client.settings.requestTimeoutMs }
    const response = await this.#client.send(api, body, { to: 'broker', nodeId: this.#brokerId }, options)
    throwOnError(response.errorCode, { api: api.name, group: groupId }, response.errorMessage)
    this.#epoch = (this.#epoch % epochMax) + 1
    if (response.acquisitionLockTimeoutMs > 0) this.#lockMs = response.acquisitionLockTimeoutMs
    return response
  }

  #reportResults(
    pending: readonly PendingAcknowledgements[],
    findError: (sharePartition: AssignedSharePartition) => KafkaClientError | undefined,
  ): void {
    if (pending.length === 0) return
    this.#settings.acknowledged(
      pending.map(({ acknowledgements, topic, topicId, partition }) => ({
        topic,
        partition,
        acknowledgements: joinAdjacent([...acknowledgements.values()]),
        error: findError({ topic, topicId, partition }),
      })),
    )
  }
}

/** Returns undefined for success. A partition that is missing from the response has no code, and counts as a success too. */
const toError = ({ topic, partition }: TopicPartition, code = 0, message?: string | null): KafkaClientError | undefined =>
  code === 0 ? undefined : new KafkaClientError(errorName(code), { topic, partition }, message)

/** Flattens a response. It identifies topics only by id, so their names are taken from the `requested` partitions. */
function listFetchedPartitions(response: FetchResponse, requested: readonly AssignedSharePartition[]): readonly FetchedShare[] {
  const requestedByKey = indexSharePartitions(requested)
  return response.responses.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(data => {
      const sharePartition = requestedByKey.get(toSharePartitionKey(topicId, data.partitionIndex))
      if (sharePartition === undefined) return []
      return [{ topic: sharePartition.topic, topicId, partition: sharePartition.partition, ...data }]
    }),
  )
}
