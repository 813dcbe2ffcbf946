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
import type { Positions, Reading as PartitionState } from './positions.ts'

export interface FetcherSettings {
  readonly isolation: IsolationLevel
  readonly bytesMin: number
  readonly bytesMax: number
  readonly partitionBytesMax: number
  readonly waitMs: number
  readonly connectionName: string
  /** The consumer's rack. A leader redirects the consumer to a replica in the same rack, if there is one (KIP-392). */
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
  readonly outOfRange: (state: PartitionState) => void
  /** A permanent error. */
  readonly onError: (error: KafkaClientError) => void
}

/** How many responses are buffered for each partition: `poll` reads one while the next one arrives. */
const bufferedResponsesMax = 2
/**
 * The number of parallel requests to a broker. While one request is waiting there for records, the others can fetch further partitions.
 */
const requestsPerBroker = 3
const retryBackoffMs = 100

/**
 * Prefetches the records of a consumer's partitions into `PartitionState.fetched`, where `poll` takes them from.
 * Every seek increases a partition's `turn`. A request remembers the turn in which it was sent, so that its response can be ignored after a
 * seek. `requestedInTurn` is the turn of the partition's request in flight, or -1 if there is none.
 */
export class Fetcher {
  readonly #client: KafkaClient
  readonly #settings: FetcherSettings
  readonly #positions: Positions
  readonly #callbacks: FetcherCallbacks
  readonly #events: ConsumerEvents
  readonly #leaders: TopicLeaders
  readonly #cancel = new Canceller()
  /** Each request in flight occupies one of its broker's slots, numbered from 0. Each slot has its own connection. */
  readonly #busySlotsByBroker = new Map<number, Set<number>>()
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
      onError: (_topic, error) => this.#onLeaderError(error),
    })
  }

  #onLeaderError(error: KafkaClientError): void {
    this.#events.trouble(error)
    // The consumer waits for a missing topic to appear, but a permanent error such as a missing permission goes to the application.
    if (!error.retriable) this.#callbacks.onError(error)
  }

  stop(): void {
    this.#cancel.abort()
    this.#cancelTimer?.()
    for (let slot = 0; slot < requestsPerBroker; slot++) this.#client.closeConnections(this.#formatConnectionName(slot))
  }

  #formatConnectionName(slot: number): string {
    return `${this.#settings.connectionName} ${slot}`
  }

  /** Requests records for all partitions that need some and are not being fetched. */
  fetch(): void {
    if (this.#cancel.signal.aborted) return
    const nowMs = this.#client.env.clock.monotonicMs()
    const byBroker = new Map<number, PartitionState[]>()
    let needsRetry = false
    for (const state of this.#positions.all()) {
      if (!needsRecords(state)) continue
      const brokerId = state.notBeforeMs > nowMs ? undefined : this.#chooseBroker(state, nowMs)
      if (brokerId === undefined) needsRetry = true
      else if ((this.#busySlotsByBroker.get(brokerId)?.size ?? 0) < requestsPerBroker) {
        const statesOfBroker = byBroker.get(brokerId)
        if (statesOfBroker === undefined) byBroker.set(brokerId, [state])
        else statesOfBroker.push(state)
      }
    }
    for (const [brokerId, states] of byBroker) void this.#fetchFrom(brokerId, states)
    if (needsRetry) this.#retryLater()
  }

  /** Returns the preferred read replica while it is valid, and otherwise the leader. Undefined if the leader is unknown. */
  #chooseBroker(state: PartitionState, nowMs: number): number | undefined {
    const leaderId = this.#leaders.leaderOf(state.topic, state.partition, nowMs)
    const { preferred } = state
    if (leaderId === undefined || preferred === undefined) return leaderId
    const isUsable = preferred.untilMs > nowMs && this.#client.cluster().brokers.has(preferred.brokerId)
    if (!isUsable) state.preferred = undefined
    return isUsable ? preferred.brokerId : leaderId
  }

  #retryLater(): void {
    this.#cancelTimer ??= this.#client.env.timers.after(retryBackoffMs, () => {
      this.#cancelTimer = undefined
      this.fetch()
    })
  }

  async #fetchFrom(brokerId: number, states: readonly PartitionState[]): Promise<void> {
    const busySlots = this.#busySlotsByBroker.get(brokerId) ?? new Set()
    this.#busySlotsByBroker.set(brokerId, busySlots)
    const slot = [0, 1, 2].find(it => !busySlots.has(it)) ?? 0
    busySlots.add(slot)
    const requested = states.map(state => ({ state, turn: state.turn, offset: state.fetchFrom }))
    for (const state of states) state.requestedInTurn = state.turn
    try {
      const responses = await this.#request(brokerId, states, slot)
      this.#events.emit?.({ type: 'fetched', brokerId, bytes: responses.reduce((sum, it) => sum + it.records.length, 0) })
      const responsesByPartition = new Map(responses.map(response => [`${response.partition} ${response.topic}`, response]))
      for (const { state, turn, offset } of requested) {
        const response = responsesByPartition.get(`${state.partition} ${state.topic}`)
        // If the turn has changed, the application has moved to another offset in the meantime.
        if (response !== undefined && state.turn === turn) this.#handleResponse(state, offset, response)
      }
    } catch (error) {
      if (!(error instanceof KafkaClientError))
        this.#callbacks.onError(new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error))
      else if (error.code === 'CLOSED') this.#onClientClosed(error)
      else if (error.code !== 'CANCELLED') this.#onRequestFailed(states, error)
    }
    for (const { state, turn } of requested) if (state.requestedInTurn === turn) state.requestedInTurn = -1
    busySlots.delete(slot)
    this.fetch()
  }

  /** The owner of a shared client may close it first. Every further fetch would then fail at once, in an endless loop. */
  #onClientClosed(error: KafkaClientError): void {
    if (!this.#cancel.signal.aborted) this.#callbacks.onError(error)
    this.stop()
  }

  #request(brokerId: number, states: readonly PartitionState[], slot: number): Promise<readonly FetchedPartition[]> {
    const { isolation, bytesMin, bytesMax, partitionBytesMax, waitMs, rack } = this.#settings
    const { topics } = this.#client.cluster()
    const positions = states.map(({ topic, partition, fetchFrom }) => ({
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
      connectionName: this.#formatConnectionName(slot),
      signal: this.#cancel.signal,
    }
    return fetchPartitions(this.#client, brokerId, positions, options)
  }

  #onRequestFailed(states: readonly PartitionState[], error: KafkaClientError): void {
    if (!error.retriable) return this.#onPermanentError(states, error)
    this.#events.trouble(error)
    this.#client.noteFailure(error)
    for (const state of states) {
      // If a preferred read replica has failed, the next request goes to the leader at once.
      if (state.preferred === undefined) this.#refreshLeaderAndBackOff(state)
      else state.preferred = undefined
    }
  }

  /** Reports the error to the application, but still retries after a pause, because a missing permission may be granted later. */
  #onPermanentError(states: readonly PartitionState[], error: KafkaClientError): void {
    for (const state of states) state.notBeforeMs = this.#client.env.clock.monotonicMs() + retryBackoffMs
    this.#callbacks.onError(error)
  }

  #refreshLeaderAndBackOff(state: PartitionState): void {
    // Reporting this error makes the client refresh its metadata.
    this.#client.noteFailure(new KafkaClientError('NOT_LEADER_OR_FOLLOWER', { topic: state.topic, partition: state.partition }))
    this.#leaders.markStale(state.topic)
    state.notBeforeMs = this.#client.env.clock.monotonicMs() + retryBackoffMs
  }

  #handleResponse(state: PartitionState, offset: number, response: FetchedPartition): void {
    const { preferredReplica, error } = response
    if (error === 'NONE' && preferredReplica >= 0) {
      // After that time the leader is asked again, since another replica may be better by then.
      const untilMs = this.#client.env.clock.monotonicMs() + this.#client.settings.metadataMaxAgeMs
      state.preferred = { brokerId: preferredReplica, untilMs }
    } else if (error !== 'NONE' && state.preferred !== undefined) {
      // The follower may be behind, or may have lost its replica, so the next request goes to the leader.
      state.preferred = undefined
    } else this.#addRecords(state, offset, response)
  }

  #addRecords(state: PartitionState, offset: number, response: FetchedPartition): void {
    const { topic, partition } = state
    if (response.error === 'OFFSET_OUT_OF_RANGE') {
      // The error is only reported once `poll` has returned the records that were fetched earlier.
      if (state.fetched.length === 0) this.#callbacks.outOfRange(state)
      return
    }
    if (response.error !== 'NONE') {
      const error = new KafkaClientError(response.error, { topic, partition })
      if (!error.retriable && response.error !== 'UNKNOWN_TOPIC_ID') return this.#onPermanentError([state], error)
      this.#events.trouble(error)
      return this.#refreshLeaderAndBackOff(state)
    }
    try {
      const batches = batchesOf(response, offset, this.#client.env)
      const lastBatch = batches.at(-1)
      if (lastBatch === undefined) return
      state.fetched.push(new PartitionRecords(state, batches, offset, this.#client.env))
      state.fetchFrom = lastBatch.lastOffset + 1
      this.#callbacks.fetched()
    } catch (error) {
      if (!(error instanceof CorruptRecords)) throw error
      state.notBeforeMs = this.#client.env.clock.monotonicMs() + retryBackoffMs
      const detail = `${error.message}. To go on behind it, seek to a later offset.`
      if (state.fetched.length === 0)
        this.#callbacks.onError(new KafkaClientError('CORRUPT_MESSAGE', { topic, partition }, detail, error))
    }
  }
}

const needsRecords = ({ position, isPaused, turn, requestedInTurn, fetched }: PartitionState): boolean =>
  position !== undefined && !isPaused && turn !== requestedInTurn && fetched.length < bufferedResponsesMax
