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

const shortened = (_name: string, value: unknown): unknown =>
  typeof value === 'string' && value.length > shownCharacters ? `${value.slice(0, shownCharacters)}…` : value

const startOf = (bytes: Uint8Array): BytesStart => ({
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
  #batch: { readonly partition: number; readonly number: number; readonly position: number } | undefined

  constructor(producer: FollowedProducer, record: { key: string | null; value: unknown }, nowMs: () => number) {
    this.#producer = producer
    this.#nowMs = nowMs
    this.view = watched<FollowedRecord>({
      key: record.key,
      value: JSON.stringify(record.value, shortened, 2),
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

  #note(news: Partial<FollowedRecord>): void {
    this.view.set({ ...this.view.value, ...news })
  }

  #atMs(): number {
    return this.#nowMs() - this.#startMs
  }

  intercepted(header: string): void {
    this.#note({ intercepted: { atMs: this.#atMs(), header } })
  }

  serializedKey(bytes: Uint8Array): void {
    this.#key = bytes
  }

  serializedValue(bytes: Uint8Array): void {
    const key = this.#key === null ? null : startOf(this.#key)
    this.#note({ serialized: { atMs: this.#atMs(), key, value: startOf(bytes) } })
  }

  onEvent(producer: number, event: ProducerEvent): void {
    if (producer !== this.#producer.number) return
    if (event.type === 'recordAppended' && this.#batch === undefined) return this.#placed(event)
    if (event.type === 'requestSent') return this.#sent(event)
    if (event.type === 'batchClosed' && this.#isInBatch(event)) this.#collected(event)
  }

  #isInBatch = ({ partition, batch }: { readonly partition: number; readonly batch: number }): boolean =>
    this.#batch?.partition === partition && this.#batch.number === batch

  #placed({ partition, batch, records }: Extract<ProducerEvent, { type: 'recordAppended' }>): void {
    const { partitions, partitioner } = this.#producer
    const key = partitioner === 'byKey' ? this.#key : null
    const keyOrSticky = key === null ? 'sticky' : 'key'
    const because = partitioner === 'roundRobin' ? partitioner : keyOrSticky
    const hash = key === null ? null : murmur2(key)
    this.#batch = { partition, number: batch, position: records }
    this.#note({ placed: { atMs: this.#atMs(), partition, partitions, because, hash } })
  }

  #collected({ reason, records, bytes }: Extract<ProducerEvent, { type: 'batchClosed' }>): void {
    const { batchSize } = this.#producer
    const position = this.#batch?.position ?? 1
    this.#note({ collected: { atMs: this.#atMs(), because: reason, place: position, records, bytes, batchSize } })
  }

  #sent({ brokerId, batches }: Extract<ProducerEvent, { type: 'requestSent' }>): void {
    const own = batches.find(this.#isInBatch)
    if (own === undefined) return
    const { compression } = this.#producer
    this.#note({ sent: { atMs: this.#atMs(), brokerId, batches: batches.length, bytes: own.bytes, compression } })
  }

  delivered(error: KafkaClientError | undefined, metadata: RecordMetadata | undefined): void {
    const { acks } = this.#producer
    if (metadata === undefined) this.#note({ failure: error?.message ?? 'the record could not be delivered' })
    else this.#note({ acknowledged: { atMs: this.#atMs(), offset: metadata.offset, acks } })
  }
}

export const isAcknowledgedOrFailed = ({ acknowledged, failure }: FollowedRecord): boolean =>
  acknowledged !== null || failure !== null
