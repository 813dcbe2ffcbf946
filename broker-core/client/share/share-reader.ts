import { errorName } from '../../kafka/model/kafka-errors.ts'
import { type CancelSignal, pause } from '../cancel.ts'
import { Canceller } from '../canceller.ts'
import { KafkaClientError, ofLeader } from '../client-error.ts'
import { WakeablePause } from '../consumer/wakeable-pause.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { retryAfterMs, TopicLeaders } from '../topic-leaders.ts'
import { type AcknowledgementType, acquiredRecords, type ShareRecord } from './acquired-records.ts'
import { ShareMembership, type SharePartition, type ShareSubscription } from './share-membership.ts'
import { type FetchedShare, type SessionSettings, ShareSession } from './share-session.ts'

export type ShareSettings = ShareSubscription & Omit<SessionSettings, 'memberId'>

const lookAgainMs = 1_000

/** Records of one partition, with the way to acknowledge them. */
export interface SharedRecords {
  readonly records: readonly ShareRecord[]
  /** Takes effect with the next `poll`, `commit` or `close`. Only `renew` may be followed by another one. */
  acknowledge(record: ShareRecord, type: Exclude<AcknowledgementType, 'gap'>): void
}

/**
 * Reads topics as a member of a share group (KIP-932): members share single records, not partitions. Records are fetched only
 * during `poll`, because their locks run from then on, so at most one response of each broker waits here.
 * `KafkaShareConsumer` adds Kafka's properties, deserializers and ways to acknowledge.
 */
export class ShareReader {
  readonly #client: KafkaClient
  readonly #settings: SessionSettings
  readonly #membership: ShareMembership
  readonly #leaders: TopicLeaders
  readonly #pause: WakeablePause
  readonly #closing = new Canceller()
  readonly #sessions = new Map<number, ShareSession>()
  /** The brokers with a request under way. */
  readonly #fetching = new Set<number>()
  #assigned: readonly SharePartition[] = []
  readonly #fetched: SharedRecords[] = []
  #failure: unknown
  #isMember = false
  #lockMs: number | undefined

  /** Joins the group at once. */
  constructor(client: KafkaClient, settings: ShareSettings) {
    this.#client = client
    this.#membership = new ShareMembership(client, settings)
    this.#settings = { ...settings, memberId: this.#membership.memberId }
    this.#pause = new WakeablePause(client.env.timers)
    this.#leaders = new TopicLeaders(client, {
      changed: () => this.#pause.wake(),
      onError: (_, error) => this.#troubled(error),
    })
    this.#join()
  }

  /** How long records are locked, as the last response said. */
  get lockMs(): number | undefined {
    return this.#lockMs
  }

  #join(): void {
    this.#isMember = true
    const assigned = (partitions: readonly SharePartition[]): void => {
      this.#assigned = partitions
      this.#pause.wake()
    }
    this.#membership.run(this.#closing.signal, assigned).catch((error: unknown) => {
      this.#isMember = false
      this.#fail(error)
    })
  }

  /** Asks for the topics until they exist, so that the client creates them or warns of them. The group itself waits silently. */
  async lookForTopics(names: readonly string[]): Promise<void> {
    const { signal } = this.#closing
    try {
      for (let missing = names; missing.length > 0; await pause(this.#client.env.timers, lookAgainMs, signal)) {
        const { topics } = await this.#client.refresh(missing, { timeoutMs: Number.POSITIVE_INFINITY, signal })
        const codeOf = (topic: string) => topics.get(topic)?.error ?? 'UNKNOWN_TOPIC_OR_PARTITION'
        const errors = missing.flatMap(topic =>
          codeOf(topic) === 'NONE' ? [] : [new KafkaClientError(codeOf(topic), { topic })],
        )
        for (const error of errors) this.#troubled(error)
        missing = missing.filter(topic => errors.some(it => it.context.topic === topic && it.retriable))
      }
    } catch (error) {
      this.#fail(error)
    }
  }

  /** Waits for records. Empty after `timeoutMs` or when the signal aborts. Throws a permanent error once, and then tries again. */
  async poll(timeoutMs: number, signal: CancelSignal): Promise<readonly SharedRecords[]> {
    const { clock } = this.#client.env
    const endMs = clock.monotonicMs() + timeoutMs
    // No fetch will carry the acknowledgements.
    if (this.#fetched.length > 0) void this.commit()
    while (this.#fetched.length === 0 && !signal.aborted) {
      this.#throwFailure()
      if (!this.#isMember) this.#join()
      this.#fetch()
      const leftMs = endMs - clock.monotonicMs()
      if (leftMs <= 0) break
      await this.#pause.sleep(Math.min(leftMs, 1_000), signal).catch(() => undefined)
    }
    return signal.aborted ? [] : this.#fetched.splice(0)
  }

  /** Sends the acknowledgements that wait, and resolves when `acknowledged` has been told of all of them. */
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

  #fetch(): void {
    const nowMs = this.#client.env.clock.monotonicMs()
    const led = new Map<number, SharePartition[]>()
    for (const it of this.#assigned) {
      const leaderId = this.#leaders.leaderOf(it.topic, it.partition, nowMs)
      if (leaderId !== undefined) led.set(leaderId, [...(led.get(leaderId) ?? []), it])
    }
    for (const [brokerId, session] of this.#sessions) if (!led.has(brokerId)) void session.acknowledge('keep')
    for (const [brokerId, partitions] of led) if (!this.#fetching.has(brokerId)) void this.#fetchFrom(brokerId, partitions)
  }

  async #fetchFrom(brokerId: number, partitions: readonly SharePartition[]): Promise<void> {
    const session = this.#sessions.get(brokerId) ?? new ShareSession(this.#client, brokerId, this.#settings)
    this.#sessions.set(brokerId, session)
    this.#fetching.add(brokerId)
    try {
      const answers = await session.fetch(partitions)
      this.#lockMs = session.lockMs
      for (const answer of answers) {
        try {
          this.#take(session, answer)
        } catch (error) {
          // The records of the other partitions are locked too, and must not wait for that to end.
          this.#fail(error)
        }
      }
      const refused = answers.find(it => it.errorCode !== 0)
      if (refused !== undefined) {
        const { errorCode, errorMessage, topic, partition } = refused
        throw new KafkaClientError(errorName(errorCode), { topic, partition }, errorMessage)
      }
    } catch (error) {
      this.#troubled(error instanceof KafkaClientError ? ofLeader(error) : error)
      for (const { topic } of partitions) {
        // The error of a broker that is gone names no topic, so the client would go on taking it for the leader.
        this.#client.noteFailure(new KafkaClientError('NOT_LEADER_OR_FOLLOWER', { topic }))
        this.#leaders.markStale(topic)
      }
      await pause(this.#client.env.timers, retryAfterMs)
    }
    this.#fetching.delete(brokerId)
    this.#pause.wake()
  }

  #take(session: ShareSession, answer: FetchedShare): void {
    const bytes = answer.records?.chunks[0] ?? new Uint8Array(0)
    if (answer.acquiredRecords.length === 0) return
    const { records, gaps } = acquiredRecords(answer, bytes, answer.acquiredRecords, this.#client.env)
    for (const gap of gaps) session.add(answer, { ...gap, type: 'gap' })
    if (records.length === 0) return
    this.#fetched.push({
      records,
      acknowledge: ({ offset }, type) => session.add(answer, { firstOffset: offset, lastOffset: offset, type }),
    })
  }

  #troubled(error: unknown): void {
    // A damaged batch stays damaged, although Kafka counts its error among those that may go away.
    if (error instanceof KafkaClientError && error.retriable && error.code !== 'CORRUPT_MESSAGE') this.#client.noteFailure(error)
    else this.#fail(error)
  }

  #fail(error: unknown): void {
    this.#failure ??= error
    this.#pause.wake()
  }
}
