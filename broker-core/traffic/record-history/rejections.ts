// Remembers the batches that a broker has recently rejected, so that the record history can explain why a record is not in its topic.
// A batch names its topic by a *topic key*, which is the same whether a request gives the topic's name or its id.
import { type Compression, CompressionError } from '../../kafka/env/codec.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { Records, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { batchBaseTimestamp } from '../../kafka/records/batch-header.ts'
import { CorruptRecords, openRecords } from '../../kafka/records/record-reader.ts'
import { type ApiObserver, type Exchange, observe, resolveTopicName } from '../exchange.ts'
import { isCompleteBatch } from '../consuming/delivered-batches.ts'
import type { ClientIdentity } from './authors.ts'
import { findTopicKey, type PartitionKey, type TopicLookup } from './offset-runs.ts'

/** A batch that was not appended, with the producer that sent it. */
export interface RejectedBatch extends PartitionKey {
  readonly client: ClientIdentity
  readonly error: string
  readonly atMs: number
  /** Maps the keys of the batch's first records to their timestamps. A rejected record has no offset that could identify it. */
  readonly keys: ReadonlyMap<string, number>
}

/** These errors do not count as rejections, because the batch may be in the log anyway. */
const ambiguousErrors = new Set(['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'NOT_LEADER_OR_FOLLOWER'])

const rejectionsMax = 200
/** Reading keys may need decompression, so a storm of errors is only sampled. */
const rejectionsPerSecondMax = 20
/** Only this many records of a batch are read. */
const recordsMax = 100
/** Longer keys are skipped. */
const keyBytesMax = 200
const decompressedBytesMax = 4_194_304
const utf8 = new TextDecoder()

/** Keeps the most recent batches that were rejected. */
export class RejectionTracker {
  /** Oldest first. */
  all: RejectedBatch[] = []
  /** Calls `#onResponse` for each Produce response, with the exchange that has its request and its client. */
  readonly observers: readonly ApiObserver[] = [observe(produce, { answered: (...args) => this.#onResponse(...args) })]
  readonly #topics: TopicLookup
  readonly #compression: Compression

  constructor(topics: TopicLookup, compression: Compression) {
    this.#topics = topics
    this.#compression = compression
  }

  /**
   * Records the batches of a Produce request as rejected. There are two callers:
   * - `#onResponse` calls it for each partition that has an error in the response, with `onlyTopic` and `onlyPartition`.
   * - An injected fault rejects the whole request, or with `onlyTopic` all batches of one topic.
   */
  add(
    request: RequestOf<typeof produce>,
    rejection: Pick<RejectedBatch, 'client' | 'error' | 'atMs'>,
    onlyTopic?: string,
    onlyPartition?: number,
  ) {
    if (ambiguousErrors.has(rejection.error)) return
    for (const { name, topicId, partitionData } of request.topicData) {
      const topicKey = findTopicKey(this.#topics, name, topicId)
      const isTopicRejected = onlyTopic === undefined || onlyTopic === resolveTopicName(name, topicId, this.#topics.topicNames)
      if (topicKey === undefined || !isTopicRejected) continue
      for (const { index: partition, records } of partitionData) {
        if (this.#isRateLimited(rejection.atMs)) return
        if (onlyPartition !== undefined && partition !== onlyPartition) continue
        this.all.push({ ...rejection, topicKey, partition, keys: this.#readKeys(records) })
        if (this.all.length > rejectionsMax) this.all.shift()
      }
    }
  }

  /** Whether `rejectionsPerSecondMax` batches have already been recorded in the last second. */
  #isRateLimited(nowMs: number): boolean {
    // If the oldest of that many recent batches is less than a second old, all of them are.
    const oldestOfRecent = this.all.at(-rejectionsPerSecondMax)
    return oldestOfRecent !== undefined && nowMs - oldestOfRecent.atMs < 1_000
  }

  #onResponse({ client, request }: Exchange<typeof produce>, response: ResponseOf<typeof produce> | undefined, atMs: number) {
    if (response === undefined) return
    for (const { name, topicId, partitionResponses } of response.responses)
      for (const { index, errorCode } of partitionResponses) {
        if (errorCode === 0) continue
        const topic = resolveTopicName(name, topicId, this.#topics.topicNames) ?? ''
        this.add(request, { client: client.identity, error: errorName(errorCode), atMs }, topic, index)
      }
  }

  /** Returns the timestamps by key. If the batch is malformed, which may be why it was rejected, returns those before the damage. */
  #readKeys(records: Records | null): Map<string, number> {
    const keys = new Map<string, number>()
    const batch = records?.chunks[0]
    const batchStart = 0
    if (batch === undefined || !isCompleteBatch(batch, batchStart)) return keys
    try {
      const cursor = openRecords(batch, batchStart, this.#compression, decompressedBytesMax)
      for (let count = 0; count < recordsMax && cursor.next(); count += 1) {
        const key = cursor.keyLength <= keyBytesMax ? cursor.key() : null
        if (key !== null) keys.set(utf8.decode(key), batchBaseTimestamp(batch, batchStart) + cursor.timestampDelta)
      }
    } catch (error) {
      if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
    }
    return keys
  }
}
