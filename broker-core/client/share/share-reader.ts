import { errorName } from '../../kafka/model/kafka-errors.ts'
import { type CancelSignal, pause } from '../cancel.ts'
import { Canceller } from '../canceller.ts'
import { KafkaClientError, ofLeader as toLeaderError } from '../client-error.ts'
import { WakeablePause } from '../consumer/wakeable-pause.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { retryAfterMs, TopicLeaders } from '../topic-leaders.ts'
import { type AcknowledgementType, acquiredRecords, type ShareRecord } from './acquired-records.ts'
import { ShareMembership, type SharePartition, type ShareSubscription } from './share-membership.ts'
import { type FetchedShare, type SessionSettings, ShareSession } from './share-session.ts'

export type ShareSettings = ShareSubscription & Omit<SessionSettings, 'memberId'>

const missingTopicRetryMs = 1_000

/** Records of one partition, and the function that acknowledges them. */
export interface SharedRecords {
  readonly records: readonly ShareRecord[]
  /** Takes effect with the next `poll`, `commit` or `close`. A record is acknowledged once, except after `renew`. */
  acknowledge(record: ShareRecord, type: Exclude<AcknowledgementType, 'gap'>): void
}

/**
 * Consumes topics as a member of a share group (KIP-932), whose members are assigned individual records instead of whole partitions.
 * A record's acquisition lock starts to expire when it is fetched. So fetches only start during `poll`, and at most one response per
 * broker is buffered. `KafkaShareConsumer` adds Kafka's properties, deserializers and acknowledgement modes.
 */
export class ShareReader {
  readonly #client: KafkaClient
  readonly #settings: SessionSettings
  readonly #membership: ShareMembership
  readonly #leaders: TopicLeaders
  /** `poll` sleeps on this, and is woken when there are new records, partitions, leaders or errors. */
  readonly #pollWait: WakeablePause
  readonly #closing = new Canceller()
  /** The share session with each broker, by broker id. A session collects acknowledgements and sends them with its next request. */
  readonly #sessions = new Map<number, ShareSession>()
  /** The brokers with a fetch in flight. */
  readonly #fetchingBrokers = new Set<number>()
  #assignment: readonly SharePartition[] = []
  readonly #buffered: SharedRecords[] = []
  /** The error that `poll` throws next. */
  #failure: unknown
  #isMember = false
  #lockMs: number | undefined

  /** Joins the group at once. */
  constructor(client: KafkaClient, settings: ShareSettings) {
    this.#client = client
    this.#membership = new ShareMembership(client, settings)
    this.#settings = { ...settings, memberId: this.#membership.memberId }
    this.#pollWait = new WakeablePause(client.env.timers)
    this.#leaders = new TopicLeaders(client, {
      changed: () => this.#pollWait.wake(),
      onError: (_, error) => this.#handleError(error),
    })
    this.#join()
  }

  /** The duration of acquisition locks, according to the last response. */
  get lockMs(): number | undefined {
    return this.#lockMs
  }

  #join(): void {
    this.#isMember = true
    const onAssigned = (partitions: readonly SharePartition[]): void => {
      this.#assignment = partitions
      this.#pollWait.wake()
    }
    this.#membership.run(this.#closing.signal, onAssigned).catch((error: unknown) => {
      this.#isMember = false
      this.#fail(error)
    })
  }

  /**
   * Requests the topics' metadata until they exist, which auto-creates them or logs a warning. The group itself would wait for a missing
   * topic without any error.
   */
  async lookForTopics(names: readonly string[]): Promise<void> {
    const { signal } = this.#closing
    try {
      for (let missing = names; missing.length > 0; await pause(this.#client.env.timers, missingTopicRetryMs, signal)) {
        const { topics } = await this.#client.refresh(missing, { timeoutMs: Number.POSITIVE_INFINITY, signal })
        const findErrorCode = (topic: string) => topics.get(topic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION'
        const errors = missing.flatMap(topic =>
          findErrorCode(topic) === 'NONE' ? [] : [new KafkaClientError(findErrorCode(topic), { topic })],
        )
        for (const error of errors) this.#handleError(error)
        missing = missing.filter(topic => errors.some(it => it.context.topic === topic && it.retriable))
      }
    } catch (error) {
      this.#fail(error)
    }
  }

  /** Waits for records. Returns none after `timeoutMs` or if the signal aborts. Throws a fatal error once; the next poll tries again. */
  async poll(timeoutMs: number, signal: CancelSignal): Promise<readonly SharedRecords[]> {
    const { clock } = this.#client.env
    const endMs = clock.monotonicMs() + timeoutMs
    // Acknowledgements usually go with the next fetch. If records are already buffered, this poll does not fetch, so they are sent now.
    if (this.#buffered.length > 0) void this.commit()
    while (this.#buffered.length === 0 && !signal.aborted) {
      this.#throwFailure()
      if (!this.#isMember) this.#join()
      this.#startFetches()
      const leftMs = endMs - clock.monotonicMs()
      if (leftMs <= 0) break
      await this.#pollWait.sleep(Math.min(leftMs, 1_000), signal).catch(() => undefined)
    }
    return signal.aborted ? [] : this.#buffered.splice(0)
  }

  /** Sends the pending acknowledgements but keeps the sessions open. Resolves when the `acknowledged` callback has all results. */
  async commit(): Promise<void> {
    await Promise.all([...this.#sessions.values()].map(session => session.acknowledge('keep')))
  }

  /** Sends the last acknowledgements, releases all other records and leaves the group. */
  async close(): Promise<void> {
    this.#closing.abort()
    await Promise.all([...this.#sessions.values()].map(session => session.acknowledge('close')))
    await this.#membership.leave().catch(() => undefined)
    this.#client.closeConnections(this.#membership.memberId)
  }

  /** Ends like a crashed process: the brokers see its connections close, and the group waits for its session to time out. */
  abandon(): void {
    this.#closing.abort()
    this.#client.closeConnections(this.#membership.memberId)
  }

  #throwFailure(): void {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
  }

  #startFetches(): void {
    const nowMs = this.#client.env.clock.monotonicMs()
    const partitionsByLeader = new Map<number, SharePartition[]>()
    for (const it of this.#assignment) {
      const leaderId = this.#leaders.leaderOf(it.topic, it.partition, nowMs)
      if (leaderId !== undefined) partitionsByLeader.set(leaderId, [...(partitionsByLeader.get(leaderId) ?? []), it])
    }
    // A broker that no longer leads an assigned partition gets no fetch, so its acknowledgements are sent on their own.
    for (const [brokerId, session] of this.#sessions) if (!partitionsByLeader.has(brokerId)) void session.acknowledge('keep')
    for (const [brokerId, partitions] of partitionsByLeader)
      if (!this.#fetchingBrokers.has(brokerId)) void this.#fetchFrom(brokerId, partitions)
  }

  async #fetchFrom(brokerId: number, partitions: readonly SharePartition[]): Promise<void> {
    const session = this.#sessions.get(brokerId) ?? new ShareSession(this.#client, brokerId, this.#settings)
    this.#sessions.set(brokerId, session)
    this.#fetchingBrokers.add(brokerId)
    try {
      const responses = await session.fetch(partitions)
      this.#lockMs = session.lockMs
      for (const response of responses) {
        try {
          this.#bufferRecords(session, response)
        } catch (error) {
          // Go on with the other partitions. Their records are already acquired, and would otherwise be stuck until their locks expire.
          this.#fail(error)
        }
      }
      const failedResponse = responses.find(it => it.errorCode !== 0)
      if (failedResponse !== undefined) {
        const { errorCode, errorMessage, topic, partition } = failedResponse
        throw new KafkaClientError(errorName(errorCode), { topic, partition }, errorMessage)
      }
    } catch (error) {
      this.#handleError(error instanceof KafkaClientError ? toLeaderError(error) : error)
      for (const { topic } of partitions) {
        // A connection error names no topic, so it would not invalidate the cached leader. Reporting this error does.
        this.#client.noteFailure(new KafkaClientError('NOT_LEADER_OR_FOLLOWER', { topic }))
        this.#leaders.markStale(topic)
      }
      await pause(this.#client.env.timers, retryAfterMs)
    }
    this.#fetchingBrokers.delete(brokerId)
    this.#pollWait.wake()
  }

  #bufferRecords(session: ShareSession, response: FetchedShare): void {
    const bytes = response.records?.chunks[0] ?? new Uint8Array(0)
    if (response.acquiredRecords.length === 0) return
    const { records, gaps } = acquiredRecords(response, bytes, response.acquiredRecords, this.#client.env)
    // A gap is an acquired offset without a record, such as a transaction marker. It is acknowledged automatically.
    for (const gap of gaps) session.add(response, { ...gap, type: 'gap' })
    if (records.length === 0) return
    this.#buffered.push({
      records,
      acknowledge: ({ offset }, type) => session.add(response, { firstOffset: offset, lastOffset: offset, type }),
    })
  }

  /** A retriable error only marks the client's metadata as stale. Any other error is thrown by `poll`. */
  #handleError(error: unknown): void {
    // Kafka classifies CORRUPT_MESSAGE as retriable, but a damaged batch stays damaged.
    if (error instanceof KafkaClientError && error.retriable && error.code !== 'CORRUPT_MESSAGE') this.#client.noteFailure(error)
    else this.#fail(error)
  }

  #fail(error: unknown): void {
    this.#failure ??= error
    this.#pollWait.wake()
  }
}
