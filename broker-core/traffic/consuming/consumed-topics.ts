// Observes the Fetch, ShareFetch and ListOffsets requests that a broker serves, to learn what each client consumes. It keeps one row for
// each client and topic, with counters (tallies) and a position for each partition: the offset that the client last requested.
// An exchange is one request, together with its client and connection.
import type { CompressionName } from '../../kafka/env/codec.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { Records, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../kafka/protocol/messages/02-list-offsets.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import type { Client } from '../clients.ts'
import {
  hasSavedProgress,
  recordDelivery,
  retractDelivery,
  leaveSession,
  markOutOfRange,
  movePosition,
  newPosition,
  type Position,
  toPosition,
  type PositionRow,
  switchConsumer,
} from './positions.ts'
import { type CodecBits, codecNames } from './delivered-batches.ts'
import { type Connection, type Exchange, type TopicNames, resolveTopicName, observe, type ApiObserver } from '../exchange.ts'
import { OffsetLookups } from './offset-lookups.ts'
import { ActivityTable, truncateText } from '../activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from '../tally.ts'

const countNames = [
  /** How far the positions advanced after deliveries. This equals the record count, unless the topic has gaps or markers. */
  'offsets',
  'bytes',
  /** Responses that contained records of this topic. */
  'deliveries',
  /** Records of aborted transactions that were delivered under read_uncommitted. */
  'aborted',
  /** How often a position moved backwards. */
  'rewinds',
  /** How often the same records were delivered again. */
  'repeats',
  /** How often the consumer skipped ahead after OFFSET_OUT_OF_RANGE. */
  'jumps',
  /** Responses with records, but fewer bytes than `minBytes`, which the broker held until `maxWaitMs` had passed. */
  'heldBack',
  /** Responses with a throttle time. */
  'throttled',
  /** How often a response told a read_committed consumer to skip an aborted transaction. */
  'abortsSkipped',
  /** How often two open connections with this client id took turns fetching the same partition. */
  'concurrentFetches',
] as const

/** What one client has fetched from one topic. The settings come from its most recent request. */
export interface ConsumedTopic {
  readonly client: string
  readonly topic: string
  /** Set for records acquired as a member of this share group. There are then no positions, and `offsets` counts record deliveries. */
  readonly shareGroup?: string
  readonly isReadCommitted: boolean
  readonly maxWaitMs: number
  readonly minBytes: number
  /** The codecs of batches that the consumer has read past. */
  readonly codecsRead: readonly CompressionName[]
  readonly lastMs: number
  readonly counts: Counts<(typeof countNames)[number]>
  /** One per partition. If several consumers have the same client id, it is the position of the one that fetched last. */
  readonly positions: readonly Position[]
}

interface ConsumedRow {
  readonly client: Client
  readonly topic: string
  readonly shareGroup?: string
  isReadCommitted: boolean
  maxWaitMs: number
  minBytes: number
  codecsRead: CodecBits
  lastMs: number
  readonly tallies: Tallies<(typeof countNames)[number]>
  readonly positions: Map<number, PositionRow>
}

type Request = RequestOf<typeof fetch>
type FetchedPartitions = ResponseOf<typeof fetch>['responses'][number]['partitions']

/** The capacity of the table, counted in positions. */
const positionsMax = 50_000
/** A row takes about as much memory as this many positions. */
const rowWeight = 10
const outOfRange = errorCode('OFFSET_OUT_OF_RANGE')
const readCommitted = 1
/** For looking up a topic by its name alone. */
const noTopicId = ''

export class FetchTracker {
  readonly table = new ActivityTable<ConsumedRow>(positionsMax, row => rowWeight + row.positions.size)
  readonly observers: readonly ApiObserver[] = [
    observe(fetch, {
      requested: exchange => this.#onFetchRequest(exchange),
      answered: (...args) => this.#onFetchResponse(...args),
    }),
    observe(shareFetch, { answered: (...args) => this.#onShareFetchResponse(...args) }),
    observe(listOffsets, { answered: (exchange, response) => this.#offsetLookups.record(exchange, response) }),
  ]
  readonly #findTopicName: TopicNames
  /** Remembers ListOffsets results, to recognize a consumer that starts at the end of a partition, or resets to it. */
  readonly #offsetLookups: OffsetLookups = new OffsetLookups(
    (client, topic) => this.#findRow(client, topic, noTopicId)?.positions,
  )

  constructor(names: TopicNames) {
    this.#findTopicName = names
  }

  /** Lists the rows. With the scope `recent`, a row that has not been used lately is included only if its consumer is still connected. */
  activity(scope: Scope, nowMs: number): ConsumedTopic[] {
    const isConnected = (row: ConsumedRow) => [...row.positions.values()].some(it => it.connection.closedMs === null)
    return this.table.rows(scope, nowMs, isConnected).map(({ client, tallies, positions, ...row }) => ({
      ...row,
      client: client.identity.key,
      codecsRead: codecNames(row.codecsRead),
      counts: readCounts(tallies, scope, nowMs),
      positions: [...positions].map(([partition, position]) => toPosition(partition, position)),
    }))
  }

  /** Returns the offset after the last record that was delivered to the client, or -1 if it is unknown. */
  deliveredEnd(client: Client, topic: string, partition: number): number {
    return this.#findRow(client, topic, noTopicId)?.positions.get(partition)?.batches.endOffset ?? -1
  }

  /**
   * Takes back the deliveries of a connection's last Fetch, because its response did not reach the client. With a `topic`, only that
   * topic's records were missing from the response.
   */
  retract(connection: Connection, topic: string | undefined): void {
    for (const row of this.table.allRows()) {
      const isAffected = row.client === connection.client && (topic === undefined || row.topic === topic)
      if (!isAffected) continue
      for (const position of row.positions.values()) {
        const wasInLastResponse = position.connection === connection && position.deliveredMs === connection.lastFetchMs
        if (wasInLastResponse) retractDelivery(position)
      }
    }
  }

  #onFetchRequest(exchange: Exchange<typeof fetch>): void {
    const { client, connection, request, startedMs } = exchange
    // Forgotten partitions are those that the client removes from its fetch session.
    for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
      const positions = this.#findRow(client, topic, topicId)?.positions
      for (const partition of partitions) leaveSession(positions?.get(partition), connection)
    }
    connection.lastFetchMs = startedMs
    for (const { topic: name, topicId, partitions } of request.topics) {
      const topic = resolveTopicName(name, topicId, this.#findTopicName)
      if (topic === undefined) continue
      const row = this.#upsertRow(client, topic, request, startedMs)
      for (const { partition, fetchOffset } of partitions) this.#updatePosition(row, partition, fetchOffset, exchange)
    }
  }

  /**
   * Records that a connection has requested this offset. Consumers with the same client id share a position, and are told apart by
   * their connections. The position holds the progress of the consumer that fetched last, and saves the progress of the others.
   */
  #updatePosition(row: ConsumedRow, partition: number, offset: number, exchange: Exchange<typeof fetch>): void {
    const { connection, request, startedMs } = exchange
    const position = row.positions.get(partition)
    if (position === undefined) return this.#addPosition(row, partition, offset, exchange)
    const isNewConsumer = position.connection !== connection && !hasSavedProgress(position, connection)
    if (isNewConsumer && this.#offsetLookups.isKnownEnd(row.client, row.topic, partition, offset))
      position.startAtEnd = { offset, atMs: startedMs }
    const previousEnd = Math.max(position.offset, position.batches.endOffset)
    if (isNewConsumer && offset > previousEnd) position.startAhead = { offset, previousEnd, atMs: startedMs }
    const isTakingTurns = !isNewConsumer && position.connection !== connection && position.connection.closedMs === null
    if (isTakingTurns) row.tallies.concurrentFetches.add(startedMs)
    // A new connection that replaces a closed one is taken for the same consumer after a restart.
    const isRestart = isNewConsumer && position.connection.closedMs !== null
    if (position.connection !== connection && !isRestart) switchConsumer(position, connection)
    if (offset !== position.offset) movePosition(row, position, offset, connection, startedMs)
    position.requestedMs = startedMs
    position.isInSession = usesFetchSession(request)
    position.connection = connection
  }

  /** Records the client's first request for a partition. */
  #addPosition(row: ConsumedRow, partition: number, offset: number, exchange: Exchange<typeof fetch>): void {
    const { connection, request, startedMs } = exchange
    const position = newPosition(offset, usesFetchSession(request), connection, startedMs)
    if (this.#offsetLookups.isKnownEnd(row.client, row.topic, partition, offset))
      position.startAtEnd = { offset, atMs: startedMs }
    row.positions.set(partition, position)
    // The new position counts towards the table's capacity.
    this.table.grew(1)
  }

  #onFetchResponse(
    { client, connection, request }: Exchange<typeof fetch>,
    response: ResponseOf<typeof fetch> | undefined,
    nowMs: number,
  ): void {
    if (connection.closedMs !== null) return
    // A throttled response names no topics.
    if (response !== undefined && response.throttleTimeMs > 0)
      for (const { topic, topicId } of request.topics) this.#findRow(client, topic, topicId)?.tallies.throttled.add(nowMs)
    let responseBytes = 0
    for (const { topic, topicId, partitions } of response?.responses ?? []) {
      const topicBytes = sumRecordBytes(partitions)
      responseBytes += topicBytes
      const row = this.#findRow(client, topic, topicId)
      if (row === undefined) continue
      recordPartitionResults(row, partitions, connection, nowMs)
      if (topicBytes > 0) countDelivery(row, topicBytes, nowMs)
    }
    if (responseBytes === 0) client.countEmptyFetch(connection, nowMs)
    else if (responseBytes < request.minBytes)
      for (const { topic, topicId, partitions } of response?.responses ?? [])
        if (sumRecordBytes(partitions) > 0) this.#findRow(client, topic, topicId)?.tallies.heldBack.add(nowMs)
    connection.lastFetchMs = nowMs
  }

  #onShareFetchResponse(
    { client, request }: Exchange<typeof shareFetch>,
    response: ResponseOf<typeof shareFetch> | undefined,
    nowMs: number,
  ): void {
    for (const { topicId, partitions } of response?.responses ?? []) {
      const topic = this.#findTopicName(topicId)
      const ranges = partitions.flatMap(it => it.acquiredRecords)
      if (topic === undefined || ranges.length === 0) continue
      const shareGroup = truncateText(request.groupId ?? '')
      const key = `${client.id} ${topic} ${shareGroup}`
      const row = this.table.get(key) ?? this.table.add(key, { ...newRow(client, topic, nowMs), shareGroup })
      const acquiredCount = ranges.reduce((sum, it) => sum + it.lastOffset - it.firstOffset + 1, 0)
      row.tallies.offsets.add(nowMs, acquiredCount)
      countDelivery(row, sumRecordBytes(partitions), nowMs)
    }
  }

  #findRow(client: Client, name: string, topicId: string): ConsumedRow | undefined {
    return this.table.get(`${client.id} ${resolveTopicName(name, topicId, this.#findTopicName) ?? ''}`)
  }

  /** Finds or adds the row, and updates it with the settings of the request. */
  #upsertRow(client: Client, topic: string, { isolationLevel, maxWaitMs, minBytes }: Request, nowMs: number): ConsumedRow {
    const key = `${client.id} ${topic}`
    const row = this.table.get(key) ?? this.table.add(key, newRow(client, topic, nowMs))
    row.isReadCommitted = isolationLevel === readCommitted
    row.maxWaitMs = maxWaitMs
    row.minBytes = minBytes
    row.lastMs = nowMs
    return row
  }
}

/** Updates the position of each partition that has records or OFFSET_OUT_OF_RANGE in a Fetch response. */
function recordPartitionResults(row: ConsumedRow, partitions: FetchedPartitions, connection: Connection, nowMs: number): void {
  for (const { partitionIndex, errorCode: code, records, abortedTransactions } of partitions) {
    if (abortedTransactions?.length) row.tallies.abortsSkipped.add(nowMs)
    if (code === outOfRange) markOutOfRange(row.positions.get(partitionIndex))
    if (records !== null && records.sizeBytes > 0) recordDelivery(row, partitionIndex, records, connection, nowMs)
  }
}

/** Counts a response that contains records of the row's topic. */
function countDelivery(row: ConsumedRow, sizeBytes: number, nowMs: number): void {
  row.lastMs = nowMs
  row.tallies.deliveries.add(nowMs)
  row.tallies.bytes.add(nowMs, sizeBytes)
}

function sumRecordBytes(partitions: readonly { readonly records: Records | null }[]): number {
  let sizeBytes = 0
  for (const { records } of partitions) sizeBytes += records?.sizeBytes ?? 0
  return sizeBytes
}

const usesFetchSession = (request: Request): boolean => request.sessionEpoch >= 0

const newRow = (client: Client, topic: string, lastMs: number): ConsumedRow => ({
  client,
  topic,
  isReadCommitted: false,
  maxWaitMs: 0,
  minBytes: 0,
  codecsRead: 0,
  lastMs,
  tallies: newTallies(countNames),
  positions: new Map(),
})
