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

interface Pending extends SharePartition {
  /** By their first offset: a later one replaces a renewal that has not been sent. */
  readonly acknowledgements: Map<number, Acknowledgement>
}

const closeEpoch = -1
/** A fetch that renews locks may not ask for records (KIP-1222). */
const fetchingNothing = { waitMs: 0, bytesMin: 0, bytesMax: 0, recordsMax: 0 }
const renews = (pending: readonly Pending[]): boolean =>
  pending.some(({ acknowledgements }) => [...acknowledgements.values()].some(it => it.type === 'renew'))
const keyOf = (topicId: string, partition: number): string => `${topicId} ${partition}`
const byKey = <T extends SharePartition>(all: readonly T[]) => new Map(all.map(it => [keyOf(it.topicId, it.partition), it]))

/**
 * A member's session with one broker. Its requests are numbered, so they go one after another. The session belongs to its
 * connection: when that breaks, the broker releases the records, and their acknowledgements fail.
 */
export class ShareSession {
  readonly #client: KafkaClient
  readonly #brokerId: number
  readonly #settings: SessionSettings
  readonly #pending = new Map<string, Pending>()
  #partitions: readonly SharePartition[] = []
  #epoch = 0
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
    const key = keyOf(topicId, partition)
    const pending = this.#pending.get(key) ?? { topic, topicId, partition, acknowledgements: new Map() }
    pending.acknowledgements.set(acknowledgement.firstOffset, acknowledgement)
    this.#pending.set(key, pending)
  }

  /** Acquires records of these partitions. Throws if the broker does not answer or has lost the session. */
  fetch(wanted: readonly SharePartition[]): Promise<readonly FetchedShare[]> {
    return this.#inTurn(async pending => {
      const reply = await this.#send(shareFetch, this.#fetchRequest(wanted, pending), this.#settings.waitMs)
      this.#partitions = wanted
      const asked = byKey([...pending, ...wanted])
      const fetched = reply.responses.flatMap(({ topicId, partitions }) =>
        partitions.flatMap(data => {
          const at = asked.get(keyOf(topicId, data.partitionIndex))
          return at === undefined ? [] : [{ topic: at.topic, topicId, partition: at.partition, ...data }]
        }),
      )
      for (const it of fetched) this.#client.noteLeader(it, it.currentLeader, reply.nodeEndpoints)
      const answers = byKey(fetched)
      this.#report(pending, at => {
        const answer = answers.get(keyOf(at.topicId, at.partition))
        return errorOf(at, answer?.acknowledgeErrorCode, answer?.acknowledgeErrorMessage)
      })
      return fetched
    })
  }

  /** Sends the acknowledgements that wait, and awaits those under way. With `close`, the broker also releases all other records of this member. */
  async acknowledge(ending: 'close' | 'keep'): Promise<void> {
    if (ending === 'keep' && this.#pending.size === 0 && !this.#isAcknowledging) return
    const sent = this.#inTurn(async pending => {
      if (this.#epoch === 0 || (ending === 'keep' && pending.length === 0)) return
      const { groupId, memberId } = this.#settings
      const shareSessionEpoch = ending === 'close' ? closeEpoch : this.#epoch
      const body = { groupId, memberId, shareSessionEpoch, isRenewAck: renews(pending), topics: topicsOf(pending, pending) }
      const { responses } = await this.#send(shareAcknowledge, body, 0)
      this.#report(pending, at => {
        const answer = responses.find(it => it.topicId === at.topicId)?.partitions.find(it => it.partitionIndex === at.partition)
        return errorOf(at, answer?.errorCode, answer?.errorMessage)
      })
    })
    // A failure has been reported as the result of the acknowledgements.
    await sent.catch(() => undefined)
  }

  #inTurn<T>(request: (pending: readonly Pending[]) => Promise<T>): Promise<T> {
    const result = this.#lastRequest.then(async () => {
      const waiting = [...this.#pending.values()]
      this.#pending.clear()
      const pending = this.#epoch === 0 ? [] : waiting
      if (this.#epoch === 0) this.#report(waiting, at => new KafkaClientError('SHARE_SESSION_NOT_FOUND', at))
      this.#isAcknowledging = pending.length > 0
      try {
        return await request(pending)
      } catch (error) {
        this.#epoch = 0
        this.#partitions = []
        if (error instanceof KafkaClientError) this.#report(pending, () => error)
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
    this.#epoch = (this.#epoch % (2 ** 31 - 1)) + 1
    if (reply.acquisitionLockTimeoutMs > 0) this.#lockMs = reply.acquisitionLockTimeoutMs
    return reply
  }

  #fetchRequest(wanted: readonly SharePartition[], pending: readonly Pending[]): typeof shareFetch.request.zero {
    const { groupId, memberId, isStrict } = this.#settings
    const isRenewAck = renews(pending)
    const { waitMs, bytesMin, bytesMax, recordsMax } = isRenewAck ? fetchingNothing : this.#settings
    const stays = byKey(wanted)
    // An acknowledgement adds its partition to the session, unless the same request removes it.
    const gone = [...byKey([...this.#partitions, ...pending])].filter(([key]) => !stays.has(key)).map(([, it]) => it)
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
      topics: topicsOf([...byKey([...wanted, ...pending]).values()], pending),
      forgottenTopicsData: gone.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })),
    }
  }

  #report(pending: readonly Pending[], errorAt: (at: SharePartition) => KafkaClientError | undefined): void {
    if (pending.length === 0) return
    this.#settings.acknowledged(
      pending.map(({ acknowledgements, topic, topicId, partition }) => ({
        topic,
        partition,
        acknowledgements: joined([...acknowledgements.values()]),
        error: errorAt({ topic, topicId, partition }),
      })),
    )
  }
}

const errorOf = ({ topic, partition }: TopicPartition, code = 0, message?: string | null): KafkaClientError | undefined =>
  code === 0 ? undefined : new KafkaClientError(errorName(code), { topic, partition }, message)

function topicsOf(partitions: readonly SharePartition[], pending: readonly Pending[]) {
  const waiting = byKey(pending)
  const batchesOf = ({ topicId, partition }: SharePartition) =>
    joined([...(waiting.get(keyOf(topicId, partition))?.acknowledgements.values() ?? [])]).map(
      ({ firstOffset, lastOffset, type }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [acknowledgementCodes[type]],
      }),
    )
  // Grouped by id, since a topic that was created again has two.
  return groupByTopic(partitions.map(it => ({ ...it, topic: it.topicId }))).map(([topicId, some]) => ({
    topicId,
    partitions: some.map(it => ({ partitionIndex: it.partition, acknowledgementBatches: batchesOf(it) })),
  }))
}
