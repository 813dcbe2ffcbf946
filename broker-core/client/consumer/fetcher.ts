import type { CancelTimer } from '../../kafka/env/clock.ts'
import { CorruptRecords } from '../../kafka/records/record-reader.ts'
import type { IsolationLevel } from '../admin/offsets.ts'
import { Canceller } from '../canceller.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ConsumerValues } from '../properties/consumer-properties.ts'
import { fetchPartitions, type FetchedPartition } from '../reading/fetch-partitions.ts'
import { batchesOf } from '../reading/fetched-batch.ts'
import { TopicLeaders } from '../topic-leaders.ts'
import type { ConsumerEvents } from './consumer-events.ts'
import { PartitionRecords } from './partition-records.ts'
import type { Positions, Reading } from './positions.ts'

export interface FetcherSettings {
  readonly isolation: IsolationLevel
  readonly bytesMin: number
  readonly bytesMax: number
  readonly partitionBytesMax: number
  readonly waitMs: number
  readonly connectionName: string
  /** Leaders then name a replica in this rack, if there is one (KIP-392). */
  readonly rack: string
}

export const fetcherSettings = <K, V>(values: ConsumerValues<K, V>, connectionName: string): FetcherSettings => ({
  isolation: values['isolation.level'],
  bytesMin: values['fetch.min.bytes'],
  bytesMax: values['fetch.max.bytes'],
  partitionBytesMax: values['max.partition.fetch.bytes'],
  waitMs: values['fetch.max.wait.ms'],
  connectionName,
  rack: values['client.rack'],
})

export interface FetcherCallbacks {
  /** New records have arrived. */
  readonly fetched: () => void
  /** The position is before the start or after the end of the log. */
  readonly outOfRange: (reading: Reading) => void
  /** A permanent error. */
  readonly onError: (error: KafkaClientError) => void
}

/** How many responses are kept for each partition before `poll` needs them: one is read while the next one arrives. */
const answersAhead = 2
/**
 * The number of parallel requests to a broker. The first one may wait at the broker, while the others fetch partitions that it
 * does not contain.
 */
const requestsPerBroker = 3
const retryAfterMs = 100

/** Fetches records of each partition before the program asks for them. */
export class Fetcher {
  readonly #client: KafkaClient
  readonly #settings: FetcherSettings
  readonly #positions: Positions
  readonly #callbacks: FetcherCallbacks
  readonly #events: ConsumerEvents
  readonly #leaders: TopicLeaders
  readonly #cancel = new Canceller()
  /** The running requests of each broker. Each has its own connection. */
  readonly #running = new Map<number, Set<number>>()
  #cancelTimer: CancelTimer | undefined

  constructor(
    client: KafkaClient,
    settings: FetcherSettings,
    positions: Positions,
    callbacks: FetcherCallbacks,
    events: ConsumerEvents,
  ) {
    this.#client = client
    this.#settings = settings
    this.#positions = positions
    this.#callbacks = callbacks
    this.#events = events
    this.#leaders = new TopicLeaders(client, {
      changed: () => this.fetch(),
      onError: (_topic, error) => this.#leaderless(error),
    })
  }

  #leaderless(error: KafkaClientError): void {
    this.#events.trouble(error)
    // A missing topic is waited for. A missing permission is for the program to know.
    if (!error.retriable) this.#callbacks.onError(error)
  }

  stop(): void {
    this.#cancel.abort()
    this.#cancelTimer?.()
    for (let number = 0; number < requestsPerBroker; number++) this.#client.closeConnections(this.#connection(number))
  }

  #connection(number: number): string {
    return `${this.#settings.connectionName} ${number}`
  }

  /** Requests records for all partitions that need some and are not being fetched. */
  fetch(): void {
    if (this.#cancel.signal.aborted) return
    const nowMs = this.#client.env.clock.monotonicMs()
    const byBroker = new Map<number, Reading[]>()
    let mustLookAgain = false
    for (const reading of this.#positions.all()) {
      if (!needsRecords(reading)) continue
      const brokerId = reading.notBeforeMs > nowMs ? undefined : this.#brokerFor(reading, nowMs)
      if (brokerId === undefined) mustLookAgain = true
      else if ((this.#running.get(brokerId)?.size ?? 0) < requestsPerBroker) {
        const some = byBroker.get(brokerId)
        if (some === undefined) byBroker.set(brokerId, [reading])
        else some.push(reading)
      }
    }
    for (const [brokerId, readings] of byBroker) void this.#fetchFrom(brokerId, readings)
    if (mustLookAgain) this.#retryLater()
  }

  #brokerFor(reading: Reading, nowMs: number): number | undefined {
    const leaderId = this.#leaders.leaderOf(reading.topic, reading.partition, nowMs)
    const { preferred } = reading
    if (leaderId === undefined || preferred === undefined) return leaderId
    const isUsable = preferred.untilMs > nowMs && this.#client.cluster().brokers.has(preferred.brokerId)
    if (!isUsable) reading.preferred = undefined
    return isUsable ? preferred.brokerId : leaderId
  }

  #retryLater(): void {
    this.#cancelTimer ??= this.#client.env.timers.after(retryAfterMs, () => {
      this.#cancelTimer = undefined
      this.fetch()
    })
  }

  async #fetchFrom(brokerId: number, readings: readonly Reading[]): Promise<void> {
    const underWay = this.#running.get(brokerId) ?? new Set()
    this.#running.set(brokerId, underWay)
    const number = [0, 1, 2].find(it => !underWay.has(it)) ?? 0
    underWay.add(number)
    const requested = readings.map(reading => ({ reading, turn: reading.turn, offset: reading.fetchFrom }))
    for (const reading of readings) reading.requestedInTurn = reading.turn
    try {
      const answers = await this.#request(brokerId, readings, number)
      this.#events.emit?.({ type: 'fetched', brokerId, bytes: answers.reduce((sum, it) => sum + it.records.length, 0) })
      const found = new Map(answers.map(answer => [`${answer.partition} ${answer.topic}`, answer]))
      for (const { reading, turn, offset } of requested) {
        const answer = found.get(`${reading.partition} ${reading.topic}`)
        // If the turn has changed, the program has moved to another offset in the meantime.
        if (answer !== undefined && reading.turn === turn) this.#accept(reading, offset, answer)
      }
    } catch (error) {
      if (!(error instanceof KafkaClientError))
        this.#callbacks.onError(new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error))
      else if (error.code === 'CLOSED') this.#onClientClosed(error)
      else if (error.code !== 'CANCELLED') this.#failed(readings, error)
    }
    for (const { reading, turn } of requested) if (reading.requestedInTurn === turn) reading.requestedInTurn = -1
    underWay.delete(number)
    this.fetch()
  }

  /** The owner of a shared client may close it first. Every further fetch would then fail at once, in an endless loop. */
  #onClientClosed(error: KafkaClientError): void {
    if (!this.#cancel.signal.aborted) this.#callbacks.onError(error)
    this.stop()
  }

  #request(brokerId: number, readings: readonly Reading[], number: number): Promise<readonly FetchedPartition[]> {
    const { isolation, bytesMin, bytesMax, partitionBytesMax, waitMs, rack } = this.#settings
    const { topics } = this.#client.cluster()
    const positions = readings.map(({ topic, partition, fetchFrom }) => ({
      topic,
      partition,
      offset: fetchFrom,
      bytesMax: partitionBytesMax,
      leaderEpoch: topics.get(topic)?.partitions[partition]?.leaderEpoch ?? -1,
    }))
    const options = {
      isolation,
      bytesMin,
      bytesMax,
      waitMs,
      rack,
      connectionName: this.#connection(number),
      signal: this.#cancel.signal,
    }
    return fetchPartitions(this.#client, brokerId, positions, options)
  }

  #failed(readings: readonly Reading[], error: KafkaClientError): void {
    if (!error.retriable) return this.#refused(readings, error)
    this.#events.trouble(error)
    this.#client.noteFailure(error)
    for (const reading of readings) {
      if (reading.preferred === undefined) this.#postpone(reading)
      else reading.preferred = undefined
    }
  }

  /** Tells the program, and asks again after a pause, because a permission may be given in the meantime. */
  #refused(readings: readonly Reading[], error: KafkaClientError): void {
    for (const reading of readings) reading.notBeforeMs = this.#client.env.clock.monotonicMs() + retryAfterMs
    this.#callbacks.onError(error)
  }

  #postpone(reading: Reading): void {
    this.#client.noteFailure(
      new KafkaClientError('NOT_LEADER_OR_FOLLOWER', { topic: reading.topic, partition: reading.partition }),
    )
    this.#leaders.markStale(reading.topic)
    reading.notBeforeMs = this.#client.env.clock.monotonicMs() + retryAfterMs
  }

  #accept(reading: Reading, offset: number, answer: FetchedPartition): void {
    const { preferredReplica, error } = answer
    if (error === 'NONE' && preferredReplica >= 0) {
      // After that time the leader is asked again, since another replica may be better by then.
      const untilMs = this.#client.env.clock.monotonicMs() + this.#client.settings.metadataMaxAgeMs
      reading.preferred = { brokerId: preferredReplica, untilMs }
    } else if (error !== 'NONE' && reading.preferred !== undefined) {
      // The follower may be behind, or may have lost its replica, so the next request goes to the leader.
      reading.preferred = undefined
    } else this.#addRecords(reading, offset, answer)
  }

  #addRecords(reading: Reading, offset: number, answer: FetchedPartition): void {
    const { topic, partition } = reading
    if (answer.error === 'OFFSET_OUT_OF_RANGE') {
      // Records that were fetched earlier are returned first.
      if (reading.fetched.length === 0) this.#callbacks.outOfRange(reading)
      return
    }
    if (answer.error !== 'NONE') {
      const error = new KafkaClientError(answer.error, { topic, partition })
      if (!error.retriable && answer.error !== 'UNKNOWN_TOPIC_ID') return this.#refused([reading], error)
      this.#events.trouble(error)
      return this.#postpone(reading)
    }
    try {
      const batches = batchesOf(answer, offset, this.#client.env)
      const last = batches.at(-1)
      if (last === undefined) return
      reading.fetched.push(new PartitionRecords(reading, batches, offset, this.#client.env))
      reading.fetchFrom = last.lastOffset + 1
      this.#callbacks.fetched()
    } catch (error) {
      if (!(error instanceof CorruptRecords)) throw error
      reading.notBeforeMs = this.#client.env.clock.monotonicMs() + retryAfterMs
      const detail = `${error.message}. To go on behind it, seek to a later offset.`
      if (reading.fetched.length === 0)
        this.#callbacks.onError(new KafkaClientError('CORRUPT_MESSAGE', { topic, partition }, detail, error))
    }
  }
}

const needsRecords = ({ position, isPaused, turn, requestedInTurn, fetched }: Reading): boolean =>
  position !== undefined && !isPaused && turn !== requestedInTurn && fetched.length < answersAhead
