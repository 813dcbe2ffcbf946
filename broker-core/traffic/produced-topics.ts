// Observes Produce requests and their responses, and keeps statistics for each pair of client and topic: a *row* of the activity table.
// An `Exchange` is one observed request, with its client and connection.
import { dropOldest } from '../kafka/base/newest-entries.ts'
import type { Compression, CompressionName } from '../kafka/env/codec.ts'
import { errorCode } from '../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../kafka/protocol/api.ts'
import { produce } from '../kafka/protocol/messages/00-produce.ts'
import { createPartitions } from '../kafka/protocol/messages/37-create-partitions.ts'
import {
  batchCompression,
  batchHeaderBytes,
  batchProducerId,
  batchRecordCount,
  batchBaseTimestamp,
  batchCrc,
  batchMaxTimestamp,
} from '../kafka/records/batch-header.ts'
import type { Client } from './clients.ts'
import { type Exchange, type TopicNames, resolveTopicName, observe, type ApiObserver, type Connection } from './exchange.ts'
import { ActivityTable, truncateText } from './activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from './tally.ts'
import { SampleBudget, type SampledRecords, RecordSampler } from './record-sampler.ts'
import { crc32 } from '../kafka/base/bytes/hashes.ts'

const countNames = [
  'batches',
  'records',
  'bytes',
  /** Records that were appended again because their batch was retried. */
  'duplicates',
] as const

/** What one client has produced to one topic. Rejected batches do not count. The settings come from its most recent batch. */
export interface ProducedTopic {
  readonly client: string
  readonly topic: string
  readonly acks: number
  readonly codec: CompressionName
  readonly isIdempotent: boolean
  readonly transactionalId: string | null
  readonly lastMs: number
  readonly counts: Counts<(typeof countNames)[number]>
  readonly sample: SampledRecords
  /** The batch whose timestamps were furthest in the past when it was produced. Null if all were recent. */
  readonly oldestBatch: OldBatch | null
}

interface OldBatch {
  readonly partition: number
  /** -1 with acks=0. */
  readonly offset: number
  readonly ageMs: number
  readonly atMs: number
}

type Settings = Pick<ProducedTopic, 'acks' | 'codec' | 'isIdempotent' | 'transactionalId' | 'lastMs' | 'oldestBatch'>
type ProduceRow = { -readonly [Name in keyof Settings]: Settings[Name] } & {
  readonly client: Client
  readonly topic: string
  readonly tallies: Tallies<(typeof countNames)[number]>
  readonly sample: RecordSampler
  readonly repeats: RetryDetector
}

/** The table limits its memory by weight: each row weighs `rowWeight` plus its sampled records. That allows at most 5,000 rows. */
const weightMax = 50_000
const rowWeight = 10
const grownTopicsMax = 1_000

/** A batch only counts as old beyond this age. Hardly any topic has a shorter retention time, and clocks can differ by this much. */
const oldTimestampMs = 10_000
/** Errors after which the batch is in the leader's log, because only the wait for replication failed. */
const errorsAfterAppend = [errorCode('REQUEST_TIMED_OUT'), errorCode('NOT_ENOUGH_REPLICAS_AFTER_APPEND')]

export class ProduceTracker {
  readonly table = new ActivityTable<ProduceRow>(weightMax, row => rowWeight + row.sample.weight)
  /** Topics whose partition count was increased. Producers may keep using the old count for minutes. */
  readonly grownTopics = new Set<string>()
  readonly observers: readonly ApiObserver[] = [
    observe(produce, { answered: (...args) => this.#onProduceResponse(...args) }),
    observe(createPartitions, { answered: (_, response) => this.#onPartitionsCreated(response) }),
  ]
  readonly #topicNames: TopicNames
  readonly #compression: Compression
  readonly #sampleBudget = new SampleBudget()
  #lastRow: ProduceRow | undefined

  constructor(names: TopicNames, compression: Compression) {
    this.#topicNames = names
    this.#compression = compression
  }

  activity(scope: Scope, nowMs: number): ProducedTopic[] {
    return this.table
      .rows(scope, nowMs)
      .map(({ acks, client, codec, isIdempotent, lastMs, oldestBatch, sample, tallies, topic, transactionalId }) => ({
        client: client.identity.key,
        topic,
        acks,
        codec,
        isIdempotent,
        transactionalId,
        lastMs,
        oldestBatch,
        counts: readCounts(tallies, scope, nowMs),
        sample: sample.activity(scope, nowMs),
      }))
  }

  #onProduceResponse(exchange: Exchange<typeof produce>, response: ResponseOf<typeof produce> | undefined, nowMs: number): void {
    const { client, request } = exchange
    let topicIndex = 0
    for (const { name, topicId, partitionData } of request.topicData) {
      const topic = resolveTopicName(name, topicId, this.#topicNames)
      const results = findPartitionResults(response, topicIndex++, name, topicId)
      let row: ProduceRow | undefined
      let position = 0
      for (const { index: partition, records } of partitionData) {
        const resultAtPosition = results?.[position++]
        const result = resultAtPosition?.index === partition ? resultAtPosition : results?.find(it => it.index === partition)
        const code = result?.errorCode ?? 0
        // A request has one batch for each partition (PROD-03).
        const batch = records?.chunks[0]
        if (topic === undefined || batch === undefined || batch.length < batchHeaderBytes) continue
        if (code !== 0 && !errorsAfterAppend.includes(code)) continue
        row ??= this.#getOrCreateRow(client, topic, nowMs)
        this.#countBatch(row, request, partition, batch, nowMs)
        const keepsProducerTimestamps = (result?.logAppendTimeMs ?? -1) < 0
        if (keepsProducerTimestamps) noteOldBatch(row, partition, result?.baseOffset ?? -1, batch, nowMs)
        if (!row.isIdempotent && request.acks !== 0) detectRetry(row, exchange, partition, batch, code, nowMs)
      }
    }
  }

  /** A producer mostly sends to the same topic again, so its last row is checked before a key is built. */
  #getOrCreateRow(client: Client, topic: string, nowMs: number): ProduceRow {
    const last = this.#lastRow
    if (last?.client === client && last.topic === topic && last.lastMs === nowMs) return last
    const key = `${client.id} ${topic}`
    this.#lastRow =
      this.table.get(key) ??
      this.table.add(key, newRow(client, topic, nowMs, new RecordSampler(this.#compression, this.#sampleBudget)))
    return this.#lastRow
  }

  #countBatch(row: ProduceRow, request: RequestOf<typeof produce>, partition: number, batch: Uint8Array, nowMs: number): void {
    row.acks = request.acks
    row.codec = batchCompression(batch, 0) ?? 'none'
    row.isIdempotent = batchProducerId(batch, 0) >= 0
    row.transactionalId = request.transactionalId && truncateText(request.transactionalId)
    row.lastMs = nowMs
    row.tallies.batches.add(nowMs)
    row.tallies.records.add(nowMs, batchRecordCount(batch, 0))
    row.tallies.bytes.add(nowMs, batch.length)
    const { weight: previousWeight } = row.sample
    row.sample.wrote(partition, batch, nowMs)
    if (row.sample.weight > previousWeight) this.table.grew(row.sample.weight - previousWeight)
  }

  #onPartitionsCreated(response: ResponseOf<typeof createPartitions> | undefined): void {
    for (const result of response?.results ?? []) if (result.errorCode === 0) this.grownTopics.add(result.name)
    dropOldest(this.grownTopics, grownTopicsMax)
  }
}

function noteOldBatch(row: ProduceRow, partition: number, offset: number, batch: Uint8Array, atMs: number): void {
  const timestampMs = batchMaxTimestamp(batch, 0)
  const ageMs = atMs - timestampMs
  // A batch must be 10% older to replace the noted one. If a producer always sends the same timestamp, every batch is a little older, but
  // keeping the first one shows sooner that retention has deleted it.
  if (timestampMs >= 0 && ageMs > Math.max(oldTimestampMs, 1.1 * (row.oldestBatch?.ageMs ?? 0)))
    row.oldestBatch = { partition, offset, ageMs, atMs }
}

/** Counts the records that a retry has appended again, in the row's `duplicates`. */
function detectRetry(
  row: ProduceRow,
  exchange: Exchange,
  partition: number,
  batch: Uint8Array,
  code: number,
  nowMs: number,
): void {
  // The producer misses the acknowledgement if it gets an error, if an injected fault withholds the response, or if it has disconnected.
  const isUnconfirmed = code !== 0 || exchange.isFaulted || exchange.connection.closedMs !== null
  if (isUnconfirmed) return row.repeats.unconfirmed(partition, batch, nowMs)
  const duplicates = row.repeats.confirmed(exchange, partition, batch)
  if (duplicates > 0) row.tallies.duplicates.add(nowMs, duplicates)
}

/** Returns a topic's partition results. A response usually keeps the order of its request, so the same position is tried first. */
function findPartitionResults(response: ResponseOf<typeof produce> | undefined, position: number, name: string, topicId: string) {
  const matches = (it: { name: string; topicId: string } | undefined) =>
    name === '' ? it?.topicId === topicId : it?.name === name
  const topicAtPosition = response?.responses[position]
  return (matches(topicAtPosition) ? topicAtPosition : response?.responses.find(matches))?.partitionResponses
}

const newRow = (client: Client, topic: string, lastMs: number, sample: RecordSampler): ProduceRow => ({
  client,
  topic,
  acks: -1,
  codec: 'none',
  isIdempotent: false,
  transactionalId: null,
  oldestBatch: null,
  lastMs,
  tallies: newTallies(countNames),
  sample,
  repeats: new RetryDetector(),
})

interface AcknowledgedBatch {
  partition: number
  crc: number
  startedMs: number
  connection: Connection
}

interface UnconfirmedBatch {
  readonly partition: number
  readonly sizeBytes: number
  readonly contentHash: number
  readonly atMs: number
}

/** How many acknowledged and how many unconfirmed batches a `RetryDetector` remembers. The oldest batch is dropped first. */
const batchesMax = 8
const hashedBytesMax = 4_096
/** Clients either retry a batch within this time, or give up. */
const retriedWithinMs = 60_000
/** A timestamp that is further off than this was set by the application, so an identical batch is not necessarily a retry. */
const timestampSkewMaxMs = 300_000

/**
 * Detects the retries of one non-idempotent producer on one topic. Identical records alone prove nothing, because applications send those
 * too.
 */
class RetryDetector {
  /** A ring buffer of the latest acknowledged batches. */
  readonly #acknowledged: AcknowledgedBatch[] = []
  #nextSlot = 0
  #unconfirmed: UnconfirmedBatch[] = []

  /** Call this when the batch was appended, but the producer received a timeout or had already disconnected. */
  unconfirmed(partition: number, batch: Uint8Array, nowMs: number): void {
    const entry = { partition, sizeBytes: batch.length, contentHash: hashContent(batch), atMs: nowMs }
    this.#unconfirmed = [...this.#unconfirmed, entry].slice(-batchesMax)
  }

  /** Call this when the batch was appended and acknowledged. Returns how many records are now known to be duplicates. */
  confirmed(exchange: Exchange, partition: number, batch: Uint8Array): number {
    const copies =
      this.#takeUnconfirmed(partition, batch, exchange.startedMs) +
      (this.#checkForLostResponse(exchange, partition, batch) ? 1 : 0)
    return copies * batchRecordCount(batch, 0)
  }

  /**
   * Removes the unconfirmed batches that this one repeats, and returns their number. The comparison ignores the batch header, because
   * kafkajs gives the records new timestamps when it retries.
   */
  #takeUnconfirmed(partition: number, batch: Uint8Array, nowMs: number): number {
    if (this.#unconfirmed.length === 0) return 0
    const recentBatches = this.#unconfirmed.filter(it => nowMs - it.atMs < retriedWithinMs)
    const isCandidate = (it: UnconfirmedBatch): boolean => it.partition === partition && it.sizeBytes === batch.length
    const contentHash = recentBatches.some(isCandidate) ? hashContent(batch) : -1
    this.#unconfirmed = recentBatches.filter(it => !isCandidate(it) || it.contentHash !== contentHash)
    return recentBatches.length - this.#unconfirmed.length
  }

  /**
   * Remembers the batch, and returns whether it repeats one whose response was lost. In that case the same batch arrives again, with the
   * same timestamps, on a connection that replaces the first.
   */
  #checkForLostResponse({ connection, startedMs }: Exchange, partition: number, batch: Uint8Array): boolean {
    const crc = batchCrc(batch, 0) | 0
    for (const earlier of this.#acknowledged) {
      if (earlier.crc !== crc || earlier.partition !== partition) continue
      const isConnectionReplaced = earlier.connection.closedMs !== null && connection.openedMs > earlier.startedMs
      const isRetry = isConnectionReplaced && Math.abs(earlier.startedMs - batchBaseTimestamp(batch, 0)) < timestampSkewMaxMs
      earlier.connection = connection
      earlier.startedMs = startedMs
      return isRetry
    }
    this.#acknowledged[this.#nextSlot] = { partition, crc, startedMs, connection }
    this.#nextSlot = (this.#nextSlot + 1) % batchesMax
    return false
  }
}

const hashContent = (batch: Uint8Array): number => crc32(batch, batchHeaderBytes, Math.min(batch.length, hashedBytesMax))
