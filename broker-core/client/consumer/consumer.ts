// The consumer, modeled on Kafka's Java consumer. Records are fetched in the background, and `poll` takes them from a buffer.
// This file has the public methods, and connects the parts that do the work.
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { PartitionOffset } from '../admin/admin-types.ts'
import { KafkaClientError } from '../client-error.ts'
import { clientFrom, type ClientSource, type Shareable, type UsedClient } from '../client-source.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ConsumerGroupMetadata, OffsetToCommit } from '../producer/producer-types.ts'
import { clientOptionsOf, type Security } from '../properties/client-properties.ts'
import { readConsumerProperties, type ConsumerProperties, type ConsumerValues } from '../properties/consumer-properties.ts'
import { takeBufferedBatches, takeBufferedRecords } from './buffered-records.ts'
import { ConsumerEvents } from './consumer-events.ts'
import type { ConsumerEvent, ConsumerRecord, PolledBatches, RebalanceListener } from './consumer-types.ts'
import { Fetcher, fetcherSettings } from './fetcher.ts'
import { GroupReading, reportOutcome } from './group-reading.ts'
import { LoopProgress } from './loop-progress.ts'
import { offsetsAt } from './offsets-at.ts'
import type { RecordFormat } from './partition-records.ts'
import { Polls } from './polls.ts'
import { PositionFinder } from './position-finder.ts'
import { Positions, type PartitionFetchState } from './positions.ts'
import { committedOf } from './start-positions.ts'
import type { TopicPattern } from './subscription.ts'

const pollDefaultMs = 1_000
/** Gives each consumer's connections a unique name. Consumers must not share connections, because their requests wait at the brokers. */
let consumerCount = 0

/** Reads records from a Kafka cluster, alone or as a member of a group. It connects at the first poll. */
export class KafkaConsumer<K = Uint8Array, V = Uint8Array> {
  readonly #client: KafkaClient
  readonly #closeClient: UsedClient['close']
  readonly #config: ConsumerValues<K, V>
  readonly #format: RecordFormat<K, V>
  readonly #events: ConsumerEvents
  /** The state of each assigned partition: its position, and the records that have been fetched but not yet polled. */
  readonly #positions = new Positions()
  readonly #fetcher: Fetcher
  /** Finds a partition's initial position, from its committed offset or by `auto.offset.reset`. */
  readonly #positionFinder: PositionFinder
  /** Handles group membership and commits. Undefined without `group.id`. */
  readonly #group: GroupReading<K, V> | undefined
  /** Runs each poll: waits for records, and throws the errors that occurred in the background. */
  readonly #polls: Polls
  /** Tracks which records of the last poll a `for await` loop has received, so that the others are not committed. */
  readonly #loopProgress = new LoopProgress<ConsumerRecord<K, V>>()

  /**
   * `source` is either an existing client to share, or the environment in which the consumer creates its own.
   * @internal
   */
  constructor(properties: Shareable<ConsumerProperties<K, V>>, source: ClientSource, security: Security = {}) {
    const values = readConsumerProperties(properties)
    this.#config = values
    const clientHandle = clientFrom(source, () => ({
      ...clientOptionsOf(values, security, `consumer-${values['group.id'] ?? 'alone'}`),
      createsTopics: values['allow.auto.create.topics'],
    }))
    this.#client = clientHandle.client
    this.#closeClient = clientHandle.close
    this.#events = new ConsumerEvents(this.#client)
    const connectionName = `consumer ${++consumerCount}`
    const isolation = values['isolation.level']
    this.#format = {
      key: values['key.deserializer'],
      value: values['value.deserializer'],
      isReadCommitted: isolation === 'read_committed',
    }
    const wake = (): void => this.#polls.wake()
    const onError = (error: KafkaClientError): void => this.#polls.fail(error)
    const groupId = values['group.id']
    this.#positionFinder = new PositionFinder(
      this.#client,
      { groupId, isolation, offsetReset: values['auto.offset.reset'] },
      this.#positions,
      { found: () => this.#fetcher.fetch(), onError },
    )
    this.#fetcher = new Fetcher(
      this.#client,
      fetcherSettings(values, `${connectionName} fetch`),
      this.#positions,
      { fetched: wake, outOfRange: partitionState => this.#positionFinder.reset(partitionState), onError },
      this.#events,
    )
    const groupCallbacks = {
      processed: () => this.#listProcessedOffsets(),
      assigned: () => this.#startFetching(),
      wake,
      onError,
    }
    if (groupId !== null)
      this.#group = new GroupReading(
        this.#client,
        values,
        this.#positions,
        this.#events,
        groupCallbacks,
        `${connectionName} group`,
      )
    this.#polls = new Polls(this.#client.env, this.#fetcher, this.#group, this.#events)
  }

  #startFetching(): void {
    this.#positionFinder.findCommitted()
    this.#fetcher.fetch()
  }

  /** Returns the offsets after the records that the application has received. */
  #listProcessedOffsets(): readonly OffsetToCommit[] {
    return this.#loopProgress.rewindToUnreceived(this.#positions.toCommit())
  }

  #isSubscribed(): boolean {
    return this.#group?.isSubscribed() ?? false
  }

  /** Joins the group at the next poll and reads its share of these topics, or of all topics whose names match the pattern. */
  subscribe(topics: readonly string[] | string | TopicPattern, listener: RebalanceListener = {}): void {
    const group = this.#requireGroup()
    const hasManualAssignment = !this.#isSubscribed() && this.#positions.all().length > 0
    if (hasManualAssignment) throw createMixedModeError()
    group.subscribe(typeof topics === 'string' ? [topics] : topics, listener)
  }

  /** Reads exactly these partitions, without a group. */
  assign(partitions: readonly TopicPartition[]): void {
    if (this.#isSubscribed()) throw createMixedModeError()
    this.#positions.assign(partitions)
    this.#startFetching()
  }

  /** Leaves the group, or drops the assigned partitions. */
  async unsubscribe(): Promise<void> {
    await this.#group?.leave()
    this.#positions.assign([])
  }

  /**
   * Returns up to `max.poll.records` records, or none if nothing arrives within `timeoutMs`. At the next call, these records
   * count as processed and are committed, unless `enable.auto.commit` is off. A group member must poll again within
   * `max.poll.interval.ms`.
   */
  async poll(timeoutMs: number = pollDefaultMs): Promise<ConsumerRecord<K, V>[]> {
    return this.#polls.run(timeoutMs, () => {
      const records = takeBufferedRecords(this.#positions, this.#config['max.poll.records'], this.#format)
      return { given: records, records: records.length }
    })
  }

  /**
   * Like `poll`, but returns the next batches of one partition without decoding their records; undefined if nothing arrives in time.
   *
   * @internal
   */
  pollBatches(timeoutMs: number = pollDefaultMs): Promise<PolledBatches | undefined> {
    return this.#polls.run(timeoutMs, () => {
      const polled = takeBufferedBatches(this.#positions)
      const recordCount = polled?.batches.reduce((sum, { header }) => sum + header.recordCount, 0) ?? 0
      return { given: polled, records: recordCount }
    })
  }

  /** Ends the current poll, or the next one, early. */
  wakeup(): void {
    this.#polls.endEarly()
  }

  /** Commits offsets and resolves when the group has them. Default: those after all records that `poll` has returned. */
  async commitSync(offsets?: readonly OffsetToCommit[]): Promise<void> {
    const group = this.#requireGroup()
    const offsetsToCommit = offsets ?? this.#listProcessedOffsets()
    if (offsetsToCommit.length > 0) await group.commit(offsetsToCommit)
  }

  /** Commits without waiting. The callback receives the result. */
  commitAsync(offsets?: readonly OffsetToCommit[], callback: (error: KafkaClientError | undefined) => void = () => {}): void {
    void reportOutcome(this.commitSync(offsets), callback)
  }

  #requireGroup(): GroupReading<K, V> {
    if (this.#group !== undefined) return this.#group
    throw new KafkaClientError('INVALID_GROUP_ID', {}, 'This needs a group: set the property group.id.')
  }

  /**
   * Yields all records one by one, for `for await`. A record counts as processed when the loop asks for the next one or ends.
   * Records that the loop did not receive are returned by the next poll.
   */
  async *[Symbol.asyncIterator](): AsyncGenerator<ConsumerRecord<K, V>, void, undefined> {
    while (!this.#polls.isClosed) {
      const records = await this.poll().catch((error: unknown) => {
        if (this.#polls.isClosed) return []
        throw error
      })
      try {
        yield* this.#loopProgress.yieldEach(records)
      } finally {
        this.#seekToUnreceivedRecords()
      }
    }
  }

  /** If a `for await` loop has ended in the middle of a poll's records, this seeks back so that the next poll returns the rest. */
  #seekToUnreceivedRecords(): void {
    for (const { topic, partition, offset } of this.#loopProgress.findFirstUnreceived()) {
      const isStillAssigned = this.#positions.find({ topic, partition }) !== undefined
      if (isStillAssigned) this.seek({ topic, partition }, offset)
    }
    this.#loopProgress.clear()
  }

  /** Undefined for partitions without a committed offset. */
  async committed(partitions: readonly TopicPartition[]): Promise<readonly (number | undefined)[]> {
    const { groupId } = this.#requireGroup().metadata()
    const found = await this.#client.retry(() => committedOf(this.#client, groupId, partitions))
    return partitions.map(({ topic, partition }) => {
      const offset = found.find(it => it.topic === topic && it.partition === partition)?.offset ?? -1
      return offset < 0 ? undefined : offset
    })
  }

  /** The next poll continues at this offset. */
  seek(topicPartition: TopicPartition, offset: number): void {
    this.#positions.seek(this.#requireAssigned(topicPartition), offset)
    // A pending error, such as an offset that is out of range, may no longer apply at the new position.
    this.#polls.forgetFailure()
    this.#fetcher.fetch()
  }

  async seekToBeginning(partitions: readonly TopicPartition[] = this.assignment()): Promise<void> {
    for (const { topic, partition, offset } of await this.beginningOffsets(partitions)) this.seek({ topic, partition }, offset)
  }

  async seekToEnd(partitions: readonly TopicPartition[] = this.assignment()): Promise<void> {
    for (const { topic, partition, offset } of await this.endOffsets(partitions)) this.seek({ topic, partition }, offset)
  }

  beginningOffsets(partitions: readonly TopicPartition[]): Promise<readonly PartitionOffset[]> {
    return offsetsAt(this.#client, partitions, 'earliest', this.#config['isolation.level'])
  }

  /** The offsets of the next records to be written. */
  endOffsets(partitions: readonly TopicPartition[]): Promise<readonly PartitionOffset[]> {
    return offsetsAt(this.#client, partitions, 'latest', this.#config['isolation.level'])
  }

  /** The offsets of the first records at this time or later, or the end if there is none. */
  offsetsForTimes(partitions: readonly TopicPartition[], timestamp: number): Promise<readonly PartitionOffset[]> {
    return offsetsAt(this.#client, partitions, { timestampMs: timestamp }, this.#config['isolation.level'])
  }

  /** The offset of the next record that `poll` returns. Undefined until it is known. */
  position(topicPartition: TopicPartition): number | undefined {
    return this.#requireAssigned(topicPartition).position
  }

  #requireAssigned(topicPartition: TopicPartition): PartitionFetchState {
    const partitionState = this.#positions.find(topicPartition)
    if (partitionState !== undefined) return partitionState
    throw new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION', topicPartition, 'The partition is not assigned to this consumer.')
  }

  /** `poll` returns no records of these partitions until `resume`. The consumer stays in its group. */
  pause(partitions: readonly TopicPartition[]): void {
    for (const topicPartition of partitions) this.#requireAssigned(topicPartition).isPaused = true
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const topicPartition of partitions) this.#requireAssigned(topicPartition).isPaused = false
    this.#fetcher.fetch()
    this.#polls.wake()
  }

  paused(): readonly TopicPartition[] {
    return this.#positions.all().flatMap(({ topic, partition, isPaused }) => (isPaused ? [{ topic, partition }] : []))
  }

  assignment(): readonly TopicPartition[] {
    return this.#positions.partitions()
  }

  subscription(): readonly string[] {
    return this.#group?.topics() ?? []
  }

  /** For a producer's `sendOffsetsToTransaction`. */
  groupMetadata(): ConsumerGroupMetadata {
    return this.#requireGroup().metadata()
  }

  /** Passes events to the listener from now on. Returns a function that stops this. */
  observe(listener: (event: ConsumerEvent) => void): () => void {
    return this.#events.observe(listener)
  }

  /** Commits processed records (unless `enable.auto.commit` is off), leaves the group and disconnects. */
  async close(): Promise<void> {
    if (this.#polls.isClosed) return
    this.#stop()
    await this.#group?.leave()
    await this.#closeClient()
  }

  #stop(): void {
    this.#polls.close()
    this.#fetcher.stop()
    this.#positionFinder.stop()
  }

  /**
   * Ends like a crashed process: commits nothing, and stays in its group until its session times out.
   *
   * @internal
   */
  async abandon(): Promise<void> {
    if (!this.#polls.isClosed) this.#stop()
    this.#group?.abandon()
    await this.#closeClient()
  }
}

const createMixedModeError = (): KafkaClientError =>
  new KafkaClientError(
    'INVALID_REQUEST',
    {},
    'A consumer either subscribes to topics or is assigned partitions: use two, or unsubscribe first.',
  )
