import { setNewest } from '../kafka/base/newest-entries.ts'
import type { CompressionName } from '../kafka/env/codec.ts'
import { errorCode } from '../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../kafka/protocol/api.ts'
import { fetch } from '../kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../kafka/protocol/messages/02-list-offsets.ts'
import { shareFetch } from '../kafka/protocol/messages/78-share-fetch.ts'
import type { Client } from './clients.ts'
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
import { type Connection, type Exchange, type TopicNames, resolveTopicName, observe, type ApiObserver } from './exchange.ts'
import { ActivityTable, truncateText } from './activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from './tally.ts'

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
  /** For each partition, the position on the connection that fetched it last. A Fetch request identifies neither group nor member. */
  readonly positions: readonly Position[]
}

interface ReadRow {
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

const positionsMax = 50_000
/** A row takes about as much memory as this many positions. */
const rowWeight = 10
const outOfRange = errorCode('OFFSET_OUT_OF_RANGE')
const latestTimestamp = -1
const listedEndsMax = 5_000

export class FetchTracker {
  readonly table = new ActivityTable<ReadRow>(positionsMax, row => rowWeight + row.positions.size)
  readonly observers: readonly ApiObserver[] = [
    observe(fetch, {
      requested: exchange => this.#onFetchRequest(exchange),
      answered: (...seen) => this.#onFetchResponse(...seen),
    }),
    observe(shareFetch, { answered: (...seen) => this.#acquired(...seen) }),
    observe(listOffsets, { answered: (exchange, response) => this.#listed(exchange, response) }),
  ]
  readonly #names: TopicNames
  /** The latest offsets that clients have looked up, by client, topic and partition. */
  readonly #listedEnds = new Map<string, number>()

  constructor(names: TopicNames) {
    this.#names = names
  }

  activity(scope: Scope, nowMs: number): ConsumedTopic[] {
    const isConnected = (row: ReadRow) => [...row.positions.values()].some(it => it.connection.closedMs === null)
    return this.table.rows(scope, nowMs, isConnected).map(({ client, tallies, positions, ...row }) => ({
      ...row,
      client: client.identity.key,
      codecsRead: codecNames(row.codecsRead),
      counts: readCounts(tallies, scope, nowMs),
      positions: [...positions].map(([partition, position]) => toPosition(partition, position)),
    }))
  }

  /** See `Position.deliveredEnd`. */
  deliveredEnd(client: Client, topic: string, partition: number): number {
    return this.#findRow(client, topic, '')?.positions.get(partition)?.batches.endOffset ?? -1
  }

  /** Call this if the response to a connection's last Fetch did not reach the client, or did so without the records of one topic. */
  retract(connection: Connection, topic: string | undefined): void {
    for (const row of this.table.rows('all', 0)) {
      if (row.client !== connection.client || row.topic !== (topic ?? row.topic)) continue
      for (const position of row.positions.values())
        if (position.connection === connection && position.deliveredMs === connection.lastFetchMs) retractDelivery(position)
    }
  }

  #onFetchRequest(exchange: Exchange<typeof fetch>): void {
    const { client, connection, request, startedMs } = exchange
    for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
      const positions = this.#findRow(client, topic, topicId)?.positions
      for (const partition of partitions) leaveSession(positions?.get(partition), connection)
    }
    connection.lastFetchMs = startedMs
    for (const { topic: name, topicId, partitions } of request.topics) {
      const topic = resolveTopicName(name, topicId, this.#names)
      if (topic === undefined) continue
      const row = this.#row(client, topic, request, startedMs)
      for (const { partition, fetchOffset } of partitions) this.#moved(row, partition, fetchOffset, exchange)
    }
  }

  #moved(row: ReadRow, partition: number, offset: number, { connection, request, startedMs }: Exchange<typeof fetch>): void {
    const isInSession = request.sessionEpoch >= 0
    const known = row.positions.get(partition)
    const position = known ?? newPosition(offset, isInSession, connection, startedMs)
    const isStart = known?.connection !== connection && !hasSavedProgress(position, connection)
    if (isStart && this.#listedEnds.get(`${row.client.id} ${row.topic} ${partition}`) === offset)
      position.startAtEnd = { offset, atMs: startedMs }
    if (known === undefined) {
      row.positions.set(partition, position)
      return this.table.grew(1)
    }
    // A new connection that replaces a closed one is taken for the same consumer after a restart.
    const isRestart = isStart && position.connection.closedMs !== null
    if (position.connection !== connection && !isRestart) switchConsumer(position, connection)
    if (offset !== position.offset) movePosition(row, position, offset, connection, startedMs)
    position.requestedMs = startedMs
    position.isInSession = isInSession
    position.connection = connection
  }

  #onFetchResponse(
    { client, connection }: Exchange<typeof fetch>,
    response: ResponseOf<typeof fetch> | undefined,
    nowMs: number,
  ): void {
    if (connection.closedMs !== null) return
    let isEmpty = true
    for (const { topic, topicId, partitions } of response?.responses ?? []) {
      const row = this.#findRow(client, topic, topicId)
      let sizeBytes = 0
      for (const { partitionIndex, errorCode: code, records } of partitions) {
        if (code === outOfRange) markOutOfRange(row?.positions.get(partitionIndex))
        if (records === null || records.sizeBytes === 0) continue
        sizeBytes += records.sizeBytes
        isEmpty = false
        if (row !== undefined) recordDelivery(row, partitionIndex, records, connection, nowMs)
      }
      if (row === undefined || sizeBytes === 0) continue
      row.lastMs = nowMs
      row.tallies.deliveries.add(nowMs)
      row.tallies.bytes.add(nowMs, sizeBytes)
    }
    if (isEmpty) client.countEmptyFetch(connection, nowMs)
    connection.lastFetchMs = nowMs
  }

  #acquired(
    { client, request }: Exchange<typeof shareFetch>,
    response: ResponseOf<typeof shareFetch> | undefined,
    nowMs: number,
  ): void {
    for (const { topicId, partitions } of response?.responses ?? []) {
      const topic = this.#names(topicId)
      const ranges = partitions.flatMap(it => it.acquiredRecords)
      if (topic === undefined || ranges.length === 0) continue
      const shareGroup = truncateText(request.groupId ?? '')
      const key = `${client.id} ${topic} ${shareGroup}`
      const row = this.table.get(key) ?? this.table.add(key, { ...newRow(client, topic, nowMs), shareGroup })
      row.lastMs = nowMs
      row.tallies.deliveries.add(nowMs)
      row.tallies.offsets.add(
        nowMs,
        ranges.reduce((sum, it) => sum + it.lastOffset - it.firstOffset + 1, 0),
      )
      row.tallies.bytes.add(
        nowMs,
        partitions.reduce((sum, it) => sum + (it.records?.sizeBytes ?? 0), 0),
      )
    }
  }

  #listed({ client, request }: Exchange<typeof listOffsets>, response: ResponseOf<typeof listOffsets> | undefined): void {
    for (const { name, partitions } of request.topics) {
      const positions = this.#findRow(client, name, '')?.positions
      const listed = new Map(response?.topics.find(it => it.name === name)?.partitions.map(it => [it.partitionIndex, it.offset]))
      for (const { partitionIndex, timestamp } of partitions) {
        const end = timestamp === latestTimestamp ? (listed.get(partitionIndex) ?? 0) : 0
        if (end > 0) setNewest(this.#listedEnds, `${client.id} ${name} ${partitionIndex}`, end, listedEndsMax)
        const reset = positions?.get(partitionIndex)?.pendingReset
        if (reset) reset.isToEnd = timestamp === latestTimestamp
      }
    }
  }

  #findRow(client: Client, name: string, topicId: string): ReadRow | undefined {
    return this.table.get(`${client.id} ${resolveTopicName(name, topicId, this.#names) ?? ''}`)
  }

  #row(client: Client, topic: string, { isolationLevel, maxWaitMs, minBytes }: Request, nowMs: number): ReadRow {
    const key = `${client.id} ${topic}`
    const row = this.table.get(key) ?? this.table.add(key, newRow(client, topic, nowMs))
    row.isReadCommitted = isolationLevel === 1
    row.maxWaitMs = maxWaitMs
    row.minBytes = minBytes
    row.lastMs = nowMs
    return row
  }
}

const newRow = (client: Client, topic: string, lastMs: number): ReadRow => ({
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
