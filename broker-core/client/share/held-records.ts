// Tracks the records that a share consumer has acquired (KIP-932), from the fetch until their acknowledgement. The usual sequence is:
// 1. `add` queues the fetched records, and `take` delivers them to the application.
// 2. `decide` stores a record's acknowledgement, and `handOver` passes it on for sending. The record is then no longer held.
// A `renew` acknowledgement is the exception. It only extends the record's lock, so the record stays, and `requeueRenewed` has it delivered
// again.
import type { PartitionOffset } from '../admin/admin-types.ts'
import type { Deserializer } from '../serializers.ts'
import type { ShareRecord } from './acquired-records.ts'
import type { SharedRecords } from './share-reader.ts'
import { type AcknowledgeType, RecordDeserializationError, type ShareConsumerRecord } from './share-types.ts'

interface Acquired {
  readonly record: ShareRecord
  /** The fetch result that contained the record. Acknowledgements are sent through it. */
  readonly from: SharedRecords
}

interface Delivered extends Acquired {
  /**
   * - `open`: the record has not been acknowledged yet.
   * - `accept`, `release`, `reject` or `renew`: the record has this acknowledgement, which has not been handed over yet.
   * - `renewed`: its `renew` acknowledgement has been handed over.
   * - `lost`: that renewal has failed.
   */
  state: AcknowledgeType | 'open' | 'renewed' | 'lost'
}

interface Deserializers<K, V> {
  readonly key: Deserializer<K>
  readonly value: Deserializer<V>
}

const toKey = ({ topic, partition, offset }: PartitionOffset): string => `${topic} ${partition} ${offset}`

/**
 * The records that a share consumer has acquired. They wait in a queue, which has at most one response of each broker, until a poll
 * delivers them to the application. Only a delivered record can be acknowledged.
 */
export class HeldRecords<K, V> {
  readonly #deserializers: Deserializers<K, V>
  /** In reverse order, so that the next record can be popped from the end. */
  #waiting: Acquired[] = []
  readonly #delivered = new Map<string, Delivered>()

  constructor(deserializers: Deserializers<K, V>) {
    this.#deserializers = deserializers
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0
  }

  add(fetched: readonly SharedRecords[]): void {
    this.#enqueueAtFront(fetched.flatMap(from => from.records.map(record => ({ record, from }))))
  }

  #enqueueAtFront(records: readonly Acquired[]): void {
    this.#waiting = this.#waiting.concat(records.toReversed())
  }

  /**
   * Delivers up to `max` records, and stops before one that cannot be deserialized, so that the records before it still get through. The
   * next call then starts with that record, marks it for release, and throws RecordDeserializationError with its raw bytes.
   */
  take(max: number): ShareConsumerRecord<K, V>[] {
    const taken: ShareConsumerRecord<K, V>[] = []
    for (let next = this.#waiting.at(-1); next !== undefined && taken.length < max; next = this.#waiting.at(-1)) {
      try {
        taken.push(deserialize(next.record, this.#deserializers))
      } catch (error) {
        if (taken.length > 0) break
        this.#markDelivered(next, 'release')
        const rawRecord = deserialize(next.record, { key: bytes => bytes, value: bytes => bytes })
        throw new RecordDeserializationError(rawRecord, error)
      }
      this.#markDelivered(next, 'open')
    }
    return taken
  }

  /** Moves the next waiting record, which the caller passes, to the delivered ones. */
  #markDelivered({ record, from }: Acquired, state: Delivered['state']): void {
    this.#waiting.pop()
    this.#delivered.set(toKey(record), { record, from, state })
  }

  /** Sets a record's acknowledgement, which can be changed until `handOver`. Returns false if the record is not held. */
  decide(position: PartitionOffset, type: AcknowledgeType): boolean {
    const delivered = this.#delivered.get(toKey(position))
    if (delivered !== undefined) delivered.state = type
    return delivered !== undefined
  }

  /**
   * Sets the acknowledgement that the consumer makes by itself when a `for await` loop is done with a record. Unlike `decide`, it does not
   * override an `accept` or `reject` that the application has already set.
   */
  settle(position: PartitionOffset, type: 'accept' | 'release'): void {
    const delivered = this.#delivered.get(toKey(position))
    if (delivered !== undefined && delivered.state !== 'accept' && delivered.state !== 'reject') delivered.state = type
  }

  inState(state: Delivered['state']): readonly ShareRecord[] {
    return [...this.#delivered.values()].flatMap(it => (it.state === state ? [it.record] : []))
  }

  /** Passes the acknowledgements to the share sessions, which send them with their next requests. */
  handOver(): void {
    for (const [key, delivered] of this.#delivered) {
      const { state } = delivered
      const hasNothingToSend = state === 'open' || state === 'renewed' || state === 'lost'
      if (hasNothingToSend) continue
      delivered.from.acknowledge(delivered.record, state)
      if (state === 'renew') delivered.state = 'renewed'
      else this.#delivered.delete(key)
    }
  }

  /** Only a failed renewal matters here. After any other acknowledgement, the record is no longer held. */
  acknowledgementFailed(position: PartitionOffset): void {
    const delivered = this.#delivered.get(toKey(position))
    if (delivered?.state === 'renewed') delivered.state = 'lost'
  }

  /** Queues renewed records for another delivery, as the Java client does. Lost ones are dropped, since another member may have them. */
  requeueRenewed(): void {
    const deliveredRecords = [...this.#delivered.values()]
    this.#enqueueAtFront(deliveredRecords.filter(it => it.state === 'renewed'))
    for (const { record, state } of deliveredRecords)
      if (state === 'renewed' || state === 'lost') this.#delivered.delete(toKey(record))
  }

  clear(): void {
    this.#waiting = []
    this.#delivered.clear()
  }
}

function deserialize<K, V>(record: ShareRecord, deserializers: Deserializers<K, V>): ShareConsumerRecord<K, V> {
  const { topic, partition, offset, timestampMs: timestamp, headers, deliveryCount } = record
  const key = record.key === null ? null : deserializers.key(record.key, topic)
  const value = record.value === null ? null : deserializers.value(record.value, topic)
  return { topic, partition, offset, timestamp, key, value, headers, deliveryCount }
}
