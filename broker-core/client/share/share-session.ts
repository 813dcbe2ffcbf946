import type { TopicPartition } from '../../kafka/model/ids.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../../kafka/protocol/api.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../kafka/protocol/messages/79-share-acknowledge.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import { KafkaClientError, throwOnError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { type Acknowledgement, acknowledgementCodes, joined } from './acquired-records.ts'
import type { SharePartition } from './share-membership.ts'

/** What became of the acknowledgements of one partition. After an error the records may be delivered again. */
export interface AcknowledgementResult extends TopicPartition {
  readonly acknowledgements: readonly Acknowledgement[]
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
  readonly acknowledged: (results: readonly AcknowledgementResult[]) => void
}

type SessionReply = Pick<FetchReply, 'errorCode' | 'errorMessage' | 'acquisitionLockTimeoutMs'>
type FetchReply = ResponseOf<typeof shareFetch>
export type FetchedShare = SharePartition & FetchReply['responses'][number]['partitions'][number]

interface PendingAcknowledgements extends SharePartition {
  /** The unsent acknowledgements of the partition, by first offset, so that a later one replaces a lock renewal for the same records. */
  readonly acknowledgements: Map<number, Acknowledgement>
}

/** A fetch with this epoch opens a new session, so this is the epoch while there is none. */
const initialEpoch = 0
const closeEpoch = -1
const noWaitMs = 0
/** A fetch that renews locks may not ask for records (KIP-1222). */
const fetchingNothing = { waitMs: 0, bytesMin: 0, bytesMax: 0, recordsMax: 0 }
const hasRenewal = (pending: readonly PendingAcknowledgements[]): boolean =>
  pending.some(({ acknowledgements }) => [...acknowledgements.values()].some(it => it.type === 'renew'))
const toKey = (topicId: string, partition: number): string => `${topicId} ${partition}`
const indexByKey = <T extends SharePartition>(all: readonly T[]) => new Map(all.map(it => [toKey(it.topicId, it.partition), it]))

/**
 * A share group member's session with one broker (KIP-932). Each request has the next session epoch, so they are sent one at a time.
 * The session belongs to its connection: when that breaks, the broker releases the records, and their acknowledgements fail.
 */
export class ShareSession {
  readonly #client: KafkaClient
  readonly #brokerId: number
  readonly #settings: SessionSettings
  readonly #pending = new Map<string, PendingAcknowledgements>()
  /** The partitions that are in the broker's session. */
  #partitions: readonly SharePartition[] = []
  #epoch = initialEpoch
  #isAcknowledging = false
  #lockMs: number | undefined
  #lastRequest: Promise<unknown> = Promise.resolve()

  constructor(client: KafkaClient, brokerId: number, settings: SessionSettings) {
    this.#client = client
    this.#brokerId = brokerId
    this.#settings = settings
  }

  /** How long the broker locks records, once it has said so. */
  get lockMs(): number | undefined {
    return this.#lockMs
  }

  /** Keeps an acknowledgement for the next request. */
  add({ topic, topicId, partition }: SharePartition, acknowledgement: Acknowledgement): void {
    const key = toKey(topicId, partition)
    const pending = this.#pending.get(key) ?? { topic, topicId, partition, acknowledgements: new Map() }
    pending.acknowledgements.set(acknowledgement.firstOffset, acknowledgement)
    this.#pending.set(key, pending)
  }

  /** Acquires records of these partitions. Throws if the broker does not answer or has lost the session. */
  fetch(wanted: readonly SharePartition[]): Promise<readonly FetchedShare[]> {
    return this.#enqueue(async pending => {
      const reply = await this.#send(shareFetch, this.#fetchRequest(wanted, pending), this.#settings.waitMs)
      this.#partitions = wanted
      const requestedByKey = indexByKey([...pending, ...wanted])
      const fetched = reply.responses.flatMap(({ topicId, partitions }) =>
        partitions.flatMap(data => {
          const sharePartition = requestedByKey.get(toKey(topicId, data.partitionIndex))
          return sharePartition === undefined
            ? []
            : [{ topic: sharePartition.topic, topicId, partition: sharePartition.partition, ...data }]
        }),
      )
      for (const it of fetched) this.#client.noteLeader(it, it.currentLeader, reply.nodeEndpoints)
      const fetchedByKey = indexByKey(fetched)
      this.#reportResults(pending, sharePartition => {
        const result = fetchedByKey.get(toKey(sharePartition.topicId, sharePartition.partition))
        return toError(sharePartition, result?.acknowledgeErrorCode, result?.acknowledgeErrorMessage)
      })
      return fetched
    })
  }

  /** Sends the pending acknowledgements, and awaits those in flight. With `close`, the broker also releases the member's other records. */
  async acknowledge(ending: 'close' | 'keep'): Promise<void> {
    if (ending === 'keep' && this.#pending.size === 0 && !this.#isAcknowledging) return
    const sent = this.#enqueue(async pending => {
      if (this.#epoch === initialEpoch || (ending === 'keep' && pending.length === 0)) return
      const { groupId, memberId } = this.#settings
      const shareSessionEpoch = ending === 'close' ? closeEpoch : this.#epoch
      const body = {
        groupId,
        memberId,
        shareSessionEpoch,
        isRenewAck: hasRenewal(pending),
        topics: buildRequestTopics(pending, pending),
      }
      const { responses } = await this.#send(shareAcknowledge, body, noWaitMs)
      this.#reportResults(pending, sharePartition => {
        const result = responses
          .find(it => it.topicId === sharePartition.topicId)
          ?.partitions.find(it => it.partitionIndex === sharePartition.partition)
        return toError(sharePartition, result?.errorCode, result?.errorMessage)
      })
    })
    // A failure has been reported as the result of the acknowledgements.
    await sent.catch(() => undefined)
  }

  /** Runs `request` after all earlier ones, and passes it the pending acknowledgements. If it fails, the session starts again. */
  #enqueue<T>(request: (pending: readonly PendingAcknowledgements[]) => Promise<T>): Promise<T> {
    const result = this.#lastRequest.then(async () => {
      const waiting = [...this.#pending.values()]
      this.#pending.clear()
      // Without a session, the broker has already released the records, so their acknowledgements fail without being sent.
      const pending = this.#epoch === initialEpoch ? [] : waiting
      if (this.#epoch === initialEpoch)
        this.#reportResults(waiting, sharePartition => new KafkaClientError('SHARE_SESSION_NOT_FOUND', sharePartition))
      this.#isAcknowledging = pending.length > 0
      try {
        return await request(pending)
      } catch (error) {
        this.#epoch = initialEpoch
        this.#partitions = []
        if (error instanceof KafkaClientError) this.#reportResults(pending, () => error)
        throw error
      } finally {
        this.#isAcknowledging = false
      }
    })
    this.#lastRequest = result.catch(() => undefined)
    return result
  }

  async #send<Req, Res extends SessionReply>(api: Api<Req, Res>, body: Req, waitMs: number): Promise<Res> {
    const { groupId, memberId } = this.#settings
    const options = { connectionName: memberId, timeoutMs: waitMs + this.#client.settings.requestTimeoutMs }
    const reply = await this.#client.send(api, body, { to: 'broker', nodeId: this.#brokerId }, options)
    throwOnError(reply.errorCode, { api: api.name, group: groupId }, reply.errorMessage)
    // After the largest int32, the epoch wraps around to 1.
    this.#epoch = (this.#epoch % (2 ** 31 - 1)) + 1
    if (reply.acquisitionLockTimeoutMs > 0) this.#lockMs = reply.acquisitionLockTimeoutMs
    return reply
  }

  #fetchRequest(wanted: readonly SharePartition[], pending: readonly PendingAcknowledgements[]): typeof shareFetch.request.zero {
    const { groupId, memberId, isStrict } = this.#settings
    const isRenewAck = hasRenewal(pending)
    const { waitMs, bytesMin, bytesMax, recordsMax } = isRenewAck ? fetchingNothing : this.#settings
    const wantedByKey = indexByKey(wanted)
    // An acknowledgement adds its partition to the session, unless the same request removes it.
    const sessionPartitions = indexByKey([...this.#partitions, ...pending])
    const forgottenPartitions = [...sessionPartitions].filter(([key]) => !wantedByKey.has(key)).map(([, it]) => it)
    return {
      groupId,
      memberId,
      shareSessionEpoch: this.#epoch,
      maxWaitMs: waitMs,
      minBytes: bytesMin,
      maxBytes: bytesMax,
      maxRecords: recordsMax,
      batchSize: recordsMax,
      shareAcquireMode: isStrict ? 1 : 0,
      isRenewAck,
      topics: buildRequestTopics([...indexByKey([...wanted, ...pending]).values()], pending),
      forgottenTopicsData: forgottenPartitions.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })),
    }
  }

  #reportResults(
    pending: readonly PendingAcknowledgements[],
    findError: (sharePartition: SharePartition) => KafkaClientError | undefined,
  ): void {
    if (pending.length === 0) return
    this.#settings.acknowledged(
      pending.map(({ acknowledgements, topic, topicId, partition }) => ({
        topic,
        partition,
        acknowledgements: joined([...acknowledgements.values()]),
        error: findError({ topic, topicId, partition }),
      })),
    )
  }
}

const toError = ({ topic, partition }: TopicPartition, code = 0, message?: string | null): KafkaClientError | undefined =>
  code === 0 ? undefined : new KafkaClientError(errorName(code), { topic, partition }, message)

/** Builds the `topics` of a request: the given partitions, each with its pending acknowledgements, if any. */
function buildRequestTopics(partitions: readonly SharePartition[], pending: readonly PendingAcknowledgements[]) {
  const waiting = indexByKey(pending)
  const listBatches = ({ topicId, partition }: SharePartition) =>
    joined([...(waiting.get(toKey(topicId, partition))?.acknowledgements.values() ?? [])]).map(
      ({ firstOffset, lastOffset, type }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [acknowledgementCodes[type]],
      }),
    )
  // Group by topic id rather than name, because a recreated topic may occur with both its old and its new id.
  return groupByTopic(partitions.map(it => ({ ...it, topic: it.topicId }))).map(([topicId, topicPartitions]) => ({
    topicId,
    partitions: topicPartitions.map(it => ({ partitionIndex: it.partition, acknowledgementBatches: listBatches(it) })),
  }))
}
