import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchIsControl,
  batchIsLogAppendTime,
  batchMaxTimestamp,
} from '../../kafka/records/batch-header.ts'
import { openRecords, type RecordCursor } from '../../kafka/records/record-reader.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { ClientEnv } from '../client-options.ts'
import { KafkaClientError } from '../client-error.ts'
import type { FetchedBatch } from '../reading/fetched-batch.ts'
import type { Deserializer } from '../serializers.ts'
import type { ConsumerRecord, PolledBatches } from './consumer-types.ts'

export interface RecordFormat<K, V> {
  readonly key: Deserializer<K>
  readonly value: Deserializer<V>
  readonly isReadCommitted: boolean
}

/** The records of one partition in a fetch response, which the consumer takes over several polls. Batches are decompressed on demand. */
export class PartitionRecords {
  readonly #topicPartition: TopicPartition
  readonly #batches: readonly FetchedBatch[]
  readonly #env: Pick<ClientEnv, 'compression' | 'ownBytes'>
  #batchIndex = 0
  #cursor: RecordCursor | undefined
  /** True if the cursor is at a record that was not returned yet. */
  #hasPendingRecord = false
  /** The offset of the next record to return; after the last one, the offset after the last batch. */
  position: number

  constructor(
    at: TopicPartition,
    batches: readonly FetchedBatch[],
    fromOffset: number,
    env: Pick<ClientEnv, 'compression' | 'ownBytes'>,
  ) {
    this.#topicPartition = { topic: at.topic, partition: at.partition }
    this.#batches = batches
    this.#env = env
    this.position = fromOffset
  }

  isEmpty(): boolean {
    return this.#batchIndex >= this.#batches.length
  }

  /**
   * Adds up to `max` records to `into`. It stops at a record that cannot be deserialized, and throws INVALID_RECORD if `into` is still
   * empty. That record is tried again at the next call, unless the consumer seeks past it.
   */
  take<K, V>(into: ConsumerRecord<K, V>[], max: number, format: RecordFormat<K, V>): void {
    for (let left = max; left > 0 && !this.isEmpty(); ) {
      const batch = this.#batches[this.#batchIndex] as FetchedBatch
      if (this.#cursor === undefined) {
        if (isSkipped(batch, format)) {
          this.#endBatch(batch)
          continue
        }
        // `ownBytes` views the same memory as the platform's own type, such as Node's Buffer.
        const bytes = this.#env.ownBytes?.(batch.bytes) ?? batch.bytes
        this.#cursor = openRecords(bytes, 0, this.#env.compression)
      }
      if (!this.#hasPendingRecord && !this.#cursor.next()) {
        this.#endBatch(batch)
        continue
      }
      this.#hasPendingRecord = true
      const offset = batchBaseOffset(batch.bytes, 0) + this.#cursor.offsetDelta
      // The first batch may begin before the requested offset.
      if (offset >= this.position) {
        const hasEarlierRecords = into.length > 0
        const record = this.#deserialize(batch.bytes, offset, this.#cursor, format, hasEarlierRecords)
        if (record === undefined) return
        into.push(record)
        this.position = offset + 1
        left--
      }
      this.#hasPendingRecord = false
    }
  }

  /** Returns the batches that are left, and counts all their records as returned. */
  takeBatches(): PolledBatches {
    const rest = { ...this.#topicPartition, batches: this.#batches.slice(this.#batchIndex), fromOffset: this.position }
    for (const batch of rest.batches) this.#endBatch(batch)
    this.#hasPendingRecord = false
    return rest
  }

  #endBatch(batch: FetchedBatch): void {
    this.position = Math.max(this.position, batch.lastOffset + 1)
    this.#cursor = undefined
    this.#batchIndex++
  }

  /** On an error, this throws, unless the poll has earlier records. It then returns undefined, so that those are delivered first. */
  #deserialize<K, V>(
    batch: Uint8Array,
    offset: number,
    cursor: RecordCursor,
    { key: readKey, value: readValue }: RecordFormat<K, V>,
    hasEarlierRecords: boolean,
  ): ConsumerRecord<K, V> | undefined {
    const { topic, partition } = this.#topicPartition
    const key = cursor.key()
    const value = cursor.value()
    const isAppendTime = batchIsLogAppendTime(batch, 0)
    try {
      return {
        topic,
        partition,
        offset,
        timestamp: isAppendTime ? batchMaxTimestamp(batch, 0) : batchBaseTimestamp(batch, 0) + cursor.timestampDelta,
        key: key === null ? null : readKey(key, topic),
        value: value === null ? null : readValue(value, topic),
        headers: cursor.headers(),
      }
    } catch (error) {
      if (hasEarlierRecords) return undefined
      const reason = error instanceof Error ? error.message : String(error)
      const detail = `the record at offset ${offset} could not be deserialized: ${reason} To go on behind it, seek to ${offset + 1}.`
      throw new KafkaClientError('INVALID_RECORD', { topic, partition }, detail, error)
    }
  }
}

/** Transaction markers are never returned, and aborted batches only with read_uncommitted. */
const isSkipped = ({ bytes, outcome }: FetchedBatch, { isReadCommitted }: { readonly isReadCommitted: boolean }): boolean =>
  batchIsControl(bytes, 0) || (isReadCommitted && outcome === 'aborted')
