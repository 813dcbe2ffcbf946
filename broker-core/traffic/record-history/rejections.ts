import { type Compression, CompressionError } from '../../kafka/env/codec.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { Records, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { batchBaseTimestamp } from '../../kafka/records/batch-header.ts'
import { CorruptRecords, openRecords } from '../../kafka/records/record-reader.ts'
import { type ApiObserver, type Exchange, observe, resolveTopicName } from '../exchange.ts'
import { isCompleteBatch } from '../delivered-batches.ts'
import type { Author } from './authors.ts'
import { findTopicKey, type PartitionKey, type TopicLookup } from './offset-runs.ts'

/** A batch that was not appended. */
export interface RejectedBatch extends PartitionKey {
  readonly client: Author
  readonly error: string
  readonly atMs: number
  /** The timestamp for each of its first keys. A rejected record has no offset, so nothing else identifies it. */
  readonly keys: ReadonlyMap<string, number>
}

/** After these errors, the batch may be in the log. */
const ambiguousErrors = new Set(['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'NOT_LEADER_OR_FOLLOWER'])

const rejectionsMax = 200
/** Reading keys may need decompression, so a storm of errors is only sampled. */
const rejectionsPerSecondMax = 20
const recordsMax = 100
const keyBytesMax = 200
const decompressedBytesMax = 4_194_304
const utf8 = new TextDecoder()

/** Keeps the most recent batches that were rejected. */
export class RejectionTracker {
  all: RejectedBatch[] = []
  readonly observers: readonly ApiObserver[] = [observe(produce, { answered: (...seen) => this.#onResponse(...seen) })]
  readonly #topics: TopicLookup
  readonly #compression: Compression

  constructor(topics: TopicLookup, compression: Compression) {
    this.#topics = topics
    this.#compression = compression
  }

  /** Adds the batches of a request that were rejected: those of one topic or partition, or else all. */
  add(
    request: RequestOf<typeof produce>,
    rejection: Pick<RejectedBatch, 'client' | 'error' | 'atMs'>,
    topic?: string,
    only?: number,
  ) {
    if (ambiguousErrors.has(rejection.error)) return
    for (const { name, topicId, partitionData } of request.topicData) {
      const topicKey = findTopicKey(this.#topics, name, topicId)
      const isHit = topic === undefined || topic === resolveTopicName(name, topicId, this.#topics.topicNames)
      if (topicKey === undefined || !isHit) continue
      for (const { index: partition, records } of partitionData) {
        if (rejection.atMs - (this.all.at(-rejectionsPerSecondMax)?.atMs ?? Number.NEGATIVE_INFINITY) < 1_000) return
        if (partition !== (only ?? partition)) continue
        if (this.all.push({ ...rejection, topicKey, partition, keys: this.#readKeys(records) }) > rejectionsMax) this.all.shift()
      }
    }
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

  /** A batch may have been rejected because it is malformed. The keys before the damage are kept. */
  #readKeys(records: Records | null): Map<string, number> {
    const keys = new Map<string, number>()
    const batch = records?.chunks[0]
    if (batch === undefined || !isCompleteBatch(batch, 0)) return keys
    try {
      const cursor = openRecords(batch, 0, this.#compression, decompressedBytesMax)
      for (let count = 0; count < recordsMax && cursor.next(); count += 1) {
        const key = cursor.keyLength <= keyBytesMax ? cursor.key() : null
        if (key !== null) keys.set(utf8.decode(key), batchBaseTimestamp(batch, 0) + cursor.timestampDelta)
      }
    } catch (error) {
      if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
    }
    return keys
  }
}
