// Produces the records of imports, copies and dead-letter replays, in a way that lets an interrupted transfer resume. After any failure,
// each partition contains the first N of the records that were assigned to it: in order, exactly once and without gaps. The writer's
// position says how many were acknowledged, and has the producer id with which the next attempt can look up the exact number.
import { setTimeout } from 'node:timers/promises'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import type { RecordMetadata } from '../../broker-core/client/producer/producer-types.ts'
import type { CompressionName } from '../../broker-core/kafka/env/codec.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'
import { waitUntilDue, createInFlightLimiter } from '../records/produce/run.ts'
import type { ImportedRecord } from './imported-record.ts'
import { newPartitioner, type PartitionerRules } from './partitioner.ts'
import { WrittenRecords } from './written-records.ts'
import type { WriteCheck } from '../records/produce/write-check/write-check.ts'

/** How long to wait for outstanding acknowledgements after a failure or a stop. */
const drainTimeoutMs = 2_000
const batchBytes = 262_144
const bufferBytes = 33_554_432
/** Kafka's default for `max.request.size`. */
const defaultRequestBytes = 1_048_576
/** After a pause, a rate-limited writer catches up by at most this much. */
const catchUpMs = 100

export interface WriterOptions {
  readonly client: KafkaClient
  readonly topic: string
  /** Every record must pass this check before it is sent. */
  readonly check: WriteCheck
  /** How records are assigned to partitions. */
  readonly rules: PartitionerRules
  /** If false, records are timestamped when they are sent. */
  readonly keepTimestamp: boolean
  /** Limits the records per second. Default: unlimited. */
  readonly ratePerSecond?: number | null
  /** Limits the size of keys and values per second. Default: unlimited. */
  readonly bytesPerSecond?: number | null
  /** The topic's `max.message.bytes`. Default: Kafka's default for producers. */
  readonly batchBytesMax?: number
  readonly compression?: CompressionName
  /** When an interrupted transfer is resumed, how many records the earlier attempts wrote to each partition. */
  readonly earlier?: ImportPosition['partitions']
  /** Stops the writer. */
  readonly signal: AbortSignal
}

export interface TransferredRecord {
  readonly record: ImportedRecord
  /** The record's position in its source, such as its line in a file. */
  readonly line: number
}

export interface WriteOptions<Item> {
  /** True if the items include those that earlier attempts have written, as when a file is read again. Those are then skipped. */
  readonly beginsAgain?: boolean
  /** `scanned` counts the records of this call, including skipped ones. */
  readonly onSent?: (item: Item, scanned: number) => void
  readonly onAcknowledged?: (item: Item, where: RecordMetadata) => void
}

export async function openWriter(options: WriterOptions): Promise<RecordWriter> {
  const { client, batchBytesMax = defaultRequestBytes, compression = 'none' } = options
  const properties = {
    'linger.ms': 20,
    'batch.size': Math.min(batchBytes, batchBytesMax),
    'compression.type': compression,
    // The producer checks a record's size before compression, so with compression it must allow more than the topic's limit.
    'max.request.size': Math.max(batchBytesMax, compression === 'none' ? defaultRequestBytes : bufferBytes),
    'buffer.memory': Math.max(batchBytesMax, bufferBytes),
    // With one request in flight, the acknowledged records of a partition are always a prefix of those sent.
    'max.in.flight.requests.per.connection': 1,
  }
  // The client already has the security settings.
  const security = {}
  const producer = new KafkaProducer(properties, client, security, { stopsAtFailure: true })
  // The producer id is needed later to find out which records the brokers received.
  const { producerId } = await producer.ready()
  return new RecordWriter(options, producer, producerId)
}

export class RecordWriter {
  readonly #options: WriterOptions
  readonly #producer: KafkaProducer
  readonly #producerId: number
  /** Tracks which records have been sent, and which of them have been acknowledged. */
  readonly #progress: WrittenRecords
  readonly #choosePartition: (record: ImportedRecord) => number
  readonly #inFlight = createInFlightLimiter()
  /** When the next record may be sent under the rate limit. Undefined before the first record. */
  #nextDueAtMs: number | undefined
  #isClosed = false

  constructor(options: WriterOptions, producer: KafkaProducer, producerId: number) {
    this.#options = options
    this.#producer = producer
    this.#producerId = producerId
    this.#progress = new WrittenRecords(options.client.env.crc32c, options.earlier ?? [], options.rules.partitionCount)
    this.#choosePartition = newPartitioner(options.rules)
  }

  /** The number of acknowledged records, including those of earlier attempts. */
  get records(): number {
    return this.#progress.records
  }

  /** The first line that may not have been written. */
  get line(): number {
    return this.#progress.line
  }

  /** Returns what a later attempt needs to resume. `keyless` lists the partitions that records without a key are spread over. */
  position(): ImportPosition {
    const { keyless, partitionCount } = this.#options.rules
    const partitions = this.#progress.partitions(this.#isClosed)
    return {
      clusterId: this.#options.client.cluster().clusterId,
      keyless,
      partitionCount,
      producerId: this.#producerId,
      partitions,
    }
  }

  /**
   * Resolves once all records are acknowledged, and can then be called again. After a failure or a stop, it waits briefly for in-flight
   * records, closes the writer, and rejects with the error or the signal's reason.
   */
  async write<Item extends TransferredRecord>(
    items: AsyncIterable<Item> | Iterable<Item>,
    options: WriteOptions<Item> = {},
  ): Promise<void> {
    const { signal } = this.#options
    const stop = () => this.#inFlight.fail(signal.reason)
    signal.addEventListener('abort', stop, { once: true })
    try {
      signal.throwIfAborted()
      await this.#sendAll(items, options)
      // Send the last batches without lingering. Failures are reported by `drain`.
      void this.#producer.flush()
      await this.#inFlight.drain()
    } catch (error) {
      await Promise.race([this.close(), setTimeout(drainTimeoutMs, undefined, { ref: false })])
      throw error
    } finally {
      signal.removeEventListener('abort', stop)
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#producer.close()
  }

  async #sendAll<Item extends TransferredRecord>(
    items: AsyncIterable<Item> | Iterable<Item>,
    options: WriteOptions<Item>,
  ): Promise<void> {
    const { check, earlier = [], ratePerSecond = null, bytesPerSecond = null } = this.#options
    const skipCountByPartition = new Map(
      options.beginsAgain === true ? earlier.map(({ partition, records }) => [partition, records]) : [],
    )
    let scanned = 0
    for await (const item of items) {
      const partition = this.#choosePartition(item.record)
      scanned += 1
      const leftToSkip = skipCountByPartition.get(partition) ?? 0
      if (leftToSkip > 0) {
        skipCountByPartition.set(partition, leftToSkip - 1)
        this.#progress.skip(item.line)
        continue
      }
      if (check.mayReject) await check.admit(item.record)
      if (ratePerSecond !== null) await this.#throttle(ratePerSecond)
      if (bytesPerSecond !== null) await this.#throttle(toRecordsPerSecond(bytesPerSecond, item.record))
      await this.#inFlight.waitForRoom()
      this.#send(partition, item, options)
      options.onSent?.(item, scanned)
    }
  }

  /** Waits until the current record is due, and schedules the next one. */
  async #throttle(recordsPerSecond: number): Promise<void> {
    const nowMs = performance.now()
    const dueAtMs = Math.max(this.#nextDueAtMs ?? nowMs, nowMs - catchUpMs)
    this.#nextDueAtMs = dueAtMs + 1_000 / recordsPerSecond
    // `waitUntilDue` takes the index of a record in a series and the start of that series. Here, each record starts its own.
    const recordIndex = 0
    await waitUntilDue(recordsPerSecond, recordIndex, dueAtMs, this.#options.signal)
  }

  #send<Item extends TransferredRecord>(partition: number, item: Item, { onAcknowledged }: WriteOptions<Item>): void {
    const { topic, keepTimestamp } = this.#options
    const { key, value, headers, timestampMs } = item.record
    const timestampField = keepTimestamp && timestampMs !== undefined ? { timestamp: timestampMs } : {}
    const markAcknowledged = this.#progress.send(partition, item.record, item.line)
    const sending = this.#producer.send({ topic, partition, key, value, headers, ...timestampField }).then(metadata => {
      markAcknowledged({ offset: metadata.offset, producerId: this.#producerId })
      onAcknowledged?.(item, metadata)
    })
    this.#inFlight.add(sending, payloadBytes(item.record))
  }
}

const payloadBytes = ({ key, value }: ImportedRecord): number => (key?.length ?? 0) + (value?.length ?? 0)

/** The rate at which records of this size can be sent within a limit in bytes. */
const toRecordsPerSecond = (bytesPerSecond: number, record: ImportedRecord): number =>
  bytesPerSecond / Math.max(1, payloadBytes(record))
