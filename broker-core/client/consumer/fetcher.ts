// Prefetches the records of a consumer's partitions. Each partition's responses are buffered in `PartitionState.fetched`, where `poll`
// takes them from. After every request, the fetcher sends the next one for the partitions that have room in their buffers.
// The application may seek while a request is in flight, which makes the response useless. To detect that, every seek increases the
// partition's `turn`, and a response is only used if the turn is still the one in which its request was sent.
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
import { FetchSlots } from './fetch-slots.ts'
import { PartitionRecords } from './partition-records.ts'
import type { Positions, PartitionFetchState } from './positions.ts'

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
  readonly outOfRange: (state: PartitionFetchState) => void
  /** A permanent error. */
  readonly onError: (error: KafkaClientError) => void
}

/** How many responses are buffered for each partition: `poll` reads one while the next one arrives. */
const bufferedResponsesMax = 2
const retryBackoffMs = 100
/** The value of a partition's `requestedInTurn` while it has no request in flight. */
const notRequested = -1

export class Fetcher {
  readonly #client: KafkaClient
  readonly #settings: FetcherSettings
  readonly #positions: Positions
  readonly #callbacks: FetcherCallbacks
  /** Its `trouble` method reports an error as a warning, without failing a poll. */
  readonly #events: ConsumerEvents
  readonly #leaders: TopicLeaders
  readonly #cancel = new Canceller()
  /** Each request in flight occupies one of its broker's few slots. Each slot has its own connection. */
  readonly #slots: FetchSlots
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
    this.#slots = new FetchSlots(settings.connectionName)
    this.#leaders = new TopicLeaders(client, {
      changed: () => this.fetch(),
      onError: (_topic, error) => this.#onLeaderError(error),
    })
  }

  stop(): void {
    this.#cancel.abort()
    this.#cancelTimer?.()
    for (const connectionName of this.#slots.listConnectionNames()) this.#client.closeConnections(connectionName)
  }

  /** Requests records for all partitions that need some and are not being fetched. */
  fetch(): void {
    if (this.#cancel.signal.aborted) return
    const nowMs = this.#client.env.clock.monotonicMs()
    const statesByBroker = new Map<number, PartitionFetchState[]>()
    let needsRetry = false
    for (const state of this.#positions.all()) {
      if (!needsRecords(state)) continue
      const isBackingOff = state.notBeforeMs > nowMs
      const brokerId = isBackingOff ? undefined : this.#chooseBroker(state, nowMs)
      if (brokerId === undefined) needsRetry = true
      // A broker without a free slot needs no retry timer, because `fetch` is called again when one of its requests ends.
      else if (this.#slots.hasFreeSlot(brokerId)) addToBroker(statesByBroker, brokerId, state)
    }
    for (const [brokerId, states] of statesByBroker) void this.#fetchFrom(brokerId, states)
    if (needsRetry) this.#retryLater()
  }

  /** Returns the preferred read replica if there is a usable one, and otherwise the leader. Undefined if the leader is unknown. */
  #chooseBroker(state: PartitionFetchState, nowMs: number): number | undefined {
    const leaderId = this.#leaders.leaderOf(state.topic, state.partition, nowMs)
    if (leaderId === undefined) return undefined
    this.#forgetUnusableReplica(state, nowMs)
    return state.preferred?.brokerId ?? leaderId
  }

  #forgetUnusableReplica(state: PartitionFetchState, nowMs: number): void {
    const { preferred } = state
    if (preferred === undefined) return
    const isUsable = preferred.untilMs > nowMs && this.#client.cluster().brokers.has(preferred.brokerId)
    if (!isUsable) state.preferred = undefined
  }

  #retryLater(): void {
    this.#cancelTimer ??= this.#client.env.timers.after(retryBackoffMs, () => {
      this.#cancelTimer = undefined
      this.fetch()
    })
  }

  async #fetchFrom(brokerId: number, states: readonly PartitionFetchState[]): Promise<void> {
    const slot = this.#slots.acquire(brokerId)
    const requested = states.map(state => ({ state, turn: state.turn, offset: state.fetchFrom }))
    for (const state of states) state.requestedInTurn = state.turn
    try {
      const responses = await this.#request(brokerId, states, slot)
      this.#events.emit?.({ type: 'fetched', brokerId, bytes: responses.reduce((sum, it) => sum + it.records.length, 0) })
      const responsesByPartition = new Map(responses.map(response => [`${response.partition} ${response.topic}`, response]))
      for (const { state, turn, offset } of requested) {
        const response = responsesByPartition.get(`${state.partition} ${state.topic}`)
        const hasSeeked = state.turn !== turn
        if (response !== undefined && !hasSeeked) this.#handleResponse(state, offset, response)
      }
    } catch (error) {
      this.#handleRequestError(states, error)
    }
    for (const { state, turn } of requested) {
      // After a seek, a newer request for the partition may already be in flight.
      const isLatestRequest = state.requestedInTurn === turn
      if (isLatestRequest) state.requestedInTurn = notRequested
    }
    this.#slots.release(brokerId, slot)
    this.fetch()
  }

  #request(brokerId: number, states: readonly PartitionFetchState[], slot: number): Promise<readonly FetchedPartition[]> {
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
      connectionName: this.#slots.formatConnectionName(slot),
      signal: this.#cancel.signal,
    }
    return fetchPartitions(this.#client, brokerId, positions, options)
  }

  #handleResponse(state: PartitionFetchState, offset: number, response: FetchedPartition): void {
    if (response.error !== 'NONE') return this.#handlePartitionError(state, response.error)
    const isRedirected = response.preferredReplica >= 0
    if (isRedirected) this.#preferReplica(state, response.preferredReplica)
    else this.#bufferRecords(state, offset, response)
  }

  /** The preference expires after `metadata.max.age.ms`, because the leader may recommend another replica by then. */
  #preferReplica(state: PartitionFetchState, brokerId: number): void {
    const untilMs = this.#client.env.clock.monotonicMs() + this.#client.settings.metadataMaxAgeMs
    state.preferred = { brokerId, untilMs }
  }

  #bufferRecords(state: PartitionFetchState, offset: number, response: FetchedPartition): void {
    try {
      const batches = batchesOf(response, offset, this.#client.env)
      const lastBatch = batches.at(-1)
      if (lastBatch === undefined) return
      state.fetched.push(new PartitionRecords(state, batches, offset, this.#client.env))
      state.fetchFrom = lastBatch.lastOffset + 1
      this.#callbacks.fetched()
    } catch (error) {
      if (!(error instanceof CorruptRecords)) throw error
      this.#onCorruptRecords(state, error)
    }
  }

  /** Reports the error only once `poll` has returned the intact records before it. Until then, the fetch is repeated. */
  #onCorruptRecords(state: PartitionFetchState, error: CorruptRecords): void {
    this.#backOff(state)
    if (state.fetched.length > 0) return
    const { topic, partition } = state
    const detail = `${error.message}. To go on behind it, seek to a later offset.`
    this.#callbacks.onError(new KafkaClientError('CORRUPT_MESSAGE', { topic, partition }, detail, error))
  }

  /** Handles the error code that a response has for one partition. */
  #handlePartitionError(state: PartitionFetchState, code: FetchedPartition['error']): void {
    if (state.preferred !== undefined) {
      // The follower may be lagging, or may have lost its replica, so the next request goes to the leader.
      state.preferred = undefined
      return
    }
    if (code === 'OFFSET_OUT_OF_RANGE') {
      // The error is only reported once `poll` has returned the records that were fetched earlier.
      if (state.fetched.length === 0) this.#callbacks.outOfRange(state)
      return
    }
    const error = new KafkaClientError(code, { topic: state.topic, partition: state.partition })
    const isTemporary = error.retriable || code === 'UNKNOWN_TOPIC_ID'
    if (!isTemporary) return this.#onPermanentError([state], error)
    this.#events.trouble(error)
    this.#refreshLeaderAndBackOff(state)
  }

  /** Handles the failure of a whole request. */
  #handleRequestError(states: readonly PartitionFetchState[], error: unknown): void {
    if (!(error instanceof KafkaClientError))
      return this.#callbacks.onError(new KafkaClientError('UNKNOWN_SERVER_ERROR', {}, String(error), error))
    if (error.code === 'CANCELLED') return
    if (error.code === 'CLOSED') return this.#onClientClosed(error)
    if (!error.retriable) return this.#onPermanentError(states, error)
    this.#events.trouble(error)
    this.#client.noteFailure(error)
    for (const state of states) {
      if (state.preferred === undefined) this.#refreshLeaderAndBackOff(state)
      // If a preferred read replica has failed, the next request goes to the leader at once.
      else state.preferred = undefined
    }
  }

  /** The owner of a shared client may close it before the consumer. Unless the fetcher stops, its requests then fail in an endless loop. */
  #onClientClosed(error: KafkaClientError): void {
    if (!this.#cancel.signal.aborted) this.#callbacks.onError(error)
    this.stop()
  }

  /** Reports the error to the application, but still retries after a pause, because a missing permission may be granted later. */
  #onPermanentError(states: readonly PartitionFetchState[], error: KafkaClientError): void {
    for (const state of states) this.#backOff(state)
    this.#callbacks.onError(error)
  }

  #onLeaderError(error: KafkaClientError): void {
    this.#events.trouble(error)
    // The consumer waits for a missing topic to appear, but a permanent error such as a missing permission goes to the application.
    if (!error.retriable) this.#callbacks.onError(error)
  }

  #refreshLeaderAndBackOff(state: PartitionFetchState): void {
    // Reporting this error makes the client refresh its metadata.
    this.#client.noteFailure(new KafkaClientError('NOT_LEADER_OR_FOLLOWER', { topic: state.topic, partition: state.partition }))
    this.#leaders.markStale(state.topic)
    this.#backOff(state)
  }

  #backOff(state: PartitionFetchState): void {
    state.notBeforeMs = this.#client.env.clock.monotonicMs() + retryBackoffMs
  }
}

function needsRecords({ position, isPaused, turn, requestedInTurn, fetched }: PartitionFetchState): boolean {
  // A request from before the last seek does not count, because its response will be ignored.
  const isBeingFetched = requestedInTurn === turn
  return position !== undefined && !isPaused && !isBeingFetched && fetched.length < bufferedResponsesMax
}

function addToBroker(statesByBroker: Map<number, PartitionFetchState[]>, brokerId: number, state: PartitionFetchState): void {
  const states = statesByBroker.get(brokerId)
  if (states === undefined) statesByBroker.set(brokerId, [state])
  else states.push(state)
}
