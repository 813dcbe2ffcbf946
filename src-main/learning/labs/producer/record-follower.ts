// The producer lab, an interactive lesson, shows one record's way through a producer: interceptor, serializers, partitioner, batch,
// request and acknowledgement. Each step fills in one field of `view`, which the UI watches.
import { murmur2 } from '../../../../broker-core/kafka/base/bytes/hashes.ts'
import { type Watched, watched } from '../../../base/scheduling/watch.ts'
import type { KafkaClientError, ProducerEvent, RecordMetadata } from '../../../../broker-core/client/node/index.ts'
import type { BytesStart, FollowedRecord } from '../../../contract/views/lab-producer.ts'
import type { TrackedProducer } from './pipeline-tracker.ts'

export interface FollowedProducer extends TrackedProducer {
  readonly partitions: number
  readonly partitioner: 'byKey' | 'roundRobin'
  readonly compression: string
}

const shownBytes = 12

const shownCharacters = 60

/** A replacer for `JSON.stringify`. */
const truncateLongStrings = (_name: string, value: unknown): unknown =>
  typeof value === 'string' && value.length > shownCharacters ? `${value.slice(0, shownCharacters)}…` : value

const previewBytes = (bytes: Uint8Array): BytesStart => ({
  length: bytes.length,
  hex: Buffer.from(bytes.subarray(0, shownBytes)).toString('hex'),
})

/**
 * Tracks what happens to a single record, from just before it is sent. `send` calls interceptors, serializers and the partitioner
 * before it returns, so what they see until then belongs to this record. After that, the record is identified by its batch.
 */
export class RecordFollower {
  readonly view: Watched<FollowedRecord>
  readonly #producer: FollowedProducer
  readonly #nowMs: () => number
  readonly #startMs: number
  #key: Uint8Array | null = null
  /** The record's batch, once it has been appended. `position` is its rank in the batch, starting at 1. */
  #batch: { readonly partition: number; readonly number: number; readonly position: number } | undefined

  constructor(producer: FollowedProducer, record: { key: string | null; value: unknown }, nowMs: () => number) {
    this.#producer = producer
    this.#nowMs = nowMs
    this.view = watched<FollowedRecord>({
      key: record.key,
      value: JSON.stringify(record.value, truncateLongStrings, 2),
      intercepted: null,
      serialized: null,
      placed: null,
      collected: null,
      sent: null,
      acknowledged: null,
      failure: null,
    })
    this.#startMs = nowMs()
  }

  #updateView(changes: Partial<FollowedRecord>): void {
    this.view.set({ ...this.view.value, ...changes })
  }

  #elapsedMs(): number {
    return this.#nowMs() - this.#startMs
  }

  intercepted(header: string): void {
    this.#updateView({ intercepted: { atMs: this.#elapsedMs(), header } })
  }

  serializedKey(bytes: Uint8Array): void {
    this.#key = bytes
  }

  serializedValue(bytes: Uint8Array): void {
    const key = this.#key === null ? null : previewBytes(this.#key)
    this.#updateView({ serialized: { atMs: this.#elapsedMs(), key, value: previewBytes(bytes) } })
  }

  /** Receives the events of all the lab's producers, and ignores those that don't concern this record. */
  onEvent(producerNumber: number, event: ProducerEvent): void {
    if (producerNumber !== this.#producer.number) return
    if (event.type === 'recordAppended' && this.#batch === undefined) return this.#onRecordAppended(event)
    if (event.type === 'requestSent') return this.#onRequestSent(event)
    if (event.type === 'batchClosed' && this.#isInBatch(event)) this.#onBatchClosed(event)
  }

  #isInBatch = ({ partition, batch }: { readonly partition: number; readonly batch: number }): boolean =>
    this.#batch?.partition === partition && this.#batch.number === batch

  #onRecordAppended({ partition, batch, records: recordsInBatch }: Extract<ProducerEvent, { type: 'recordAppended' }>): void {
    const { partitions, partitioner } = this.#producer
    const key = partitioner === 'byKey' ? this.#key : null
    // The view explains why the partition was chosen: by round robin, by the key's hash, or by sticky partitioning if there is no key.
    const keyOrSticky = key === null ? 'sticky' : 'key'
    const because = partitioner === 'roundRobin' ? partitioner : keyOrSticky
    const hash = key === null ? null : murmur2(key)
    this.#batch = { partition, number: batch, position: recordsInBatch }
    this.#updateView({ placed: { atMs: this.#elapsedMs(), partition, partitions, because, hash } })
  }

  #onBatchClosed({ reason, records, bytes }: Extract<ProducerEvent, { type: 'batchClosed' }>): void {
    const { batchSize } = this.#producer
    const position = this.#batch?.position ?? 1
    this.#updateView({ collected: { atMs: this.#elapsedMs(), because: reason, place: position, records, bytes, batchSize } })
  }

  #onRequestSent({ brokerId, batches }: Extract<ProducerEvent, { type: 'requestSent' }>): void {
    const ownBatch = batches.find(this.#isInBatch)
    if (ownBatch === undefined) return
    const { compression } = this.#producer
    this.#updateView({ sent: { atMs: this.#elapsedMs(), brokerId, batches: batches.length, bytes: ownBatch.bytes, compression } })
  }

  delivered(error: KafkaClientError | undefined, metadata: RecordMetadata | undefined): void {
    const { acks } = this.#producer
    if (metadata === undefined) this.#updateView({ failure: error?.message ?? 'the record could not be delivered' })
    else this.#updateView({ acknowledged: { atMs: this.#elapsedMs(), offset: metadata.offset, acks } })
  }
}

export const isAcknowledgedOrFailed = ({ acknowledged, failure }: FollowedRecord): boolean =>
  acknowledged !== null || failure !== null
