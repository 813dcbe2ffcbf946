import type { PartitionOffset } from '../admin/admin-types.ts'
import type { Deserializer } from '../serializers.ts'
import type { ShareRecord } from './acquired-records.ts'
import type { SharedRecords } from './share-reader.ts'
import { type AcknowledgeType, RecordDeserializationError, type ShareConsumerRecord } from './share-types.ts'

interface Acquired {
  readonly record: ShareRecord
  readonly from: SharedRecords
}

interface Given extends Acquired {
  /** `renewed`: the renewal is sent. `lost`: it has failed. */
  state: AcknowledgeType | 'open' | 'renewed' | 'lost'
}

interface Format<K, V> {
  readonly key: Deserializer<K>
  readonly value: Deserializer<V>
}

const keyOf = ({ topic, partition, offset }: PartitionOffset): string => `${topic} ${partition} ${offset}`

/**
 * The records that a share consumer holds: those that wait for the program, at most one response of each broker, and those that
 * it was given. Only a record that was given can be acknowledged.
 */
export class HeldRecords<K, V> {
  readonly #format: Format<K, V>
  /** The next one is the last. */
  #waiting: Acquired[] = []
  readonly #given = new Map<string, Given>()

  constructor(format: Format<K, V>) {
    this.#format = format
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0
  }

  add(fetched: readonly SharedRecords[]): void {
    this.#queue(fetched.flatMap(from => from.records.map(record => ({ record, from }))))
  }

  /** Puts records before those that wait. */
  #queue(first: readonly Acquired[]): void {
    this.#waiting = this.#waiting.concat(first.toReversed())
  }

  /** Gives out up to `max` records. One that cannot be deserialized is thrown when it is the first. */
  take(max: number): ShareConsumerRecord<K, V>[] {
    const taken: ShareConsumerRecord<K, V>[] = []
    for (let next = this.#waiting.at(-1); next !== undefined && taken.length < max; next = this.#waiting.at(-1)) {
      try {
        taken.push(deserialized(next.record, this.#format))
      } catch (error) {
        if (taken.length > 0) break
        this.#give(next, 'release')
        throw new RecordDeserializationError(deserialized(next.record, { key: bytes => bytes, value: bytes => bytes }), error)
      }
      this.#give(next, 'open')
    }
    return taken
  }

  #give({ record, from }: Acquired, state: Given['state']): void {
    this.#waiting.pop()
    this.#given.set(keyOf(record), { record, from, state })
  }

  /** False if the record is not held. A decision can be changed until it is handed over. */
  decide(at: PartitionOffset, type: AcknowledgeType): boolean {
    const given = this.#given.get(keyOf(at))
    if (given !== undefined) given.state = type
    return given !== undefined
  }

  /** Decides about a record, unless the program has given its last word on it. */
  settle(at: PartitionOffset, type: 'accept' | 'release'): void {
    const given = this.#given.get(keyOf(at))
    if (given !== undefined && given.state !== 'accept' && given.state !== 'reject') given.state = type
  }

  inState(state: Given['state']): readonly ShareRecord[] {
    return [...this.#given.values()].flatMap(it => (it.state === state ? [it.record] : []))
  }

  /** Passes the decisions to the sessions, which send them with their next requests. */
  handOver(): void {
    for (const [key, given] of this.#given) {
      const { state } = given
      if (state === 'open' || state === 'renewed' || state === 'lost') continue
      given.from.acknowledge(given.record, state)
      if (state === 'renew') given.state = 'renewed'
      else this.#given.delete(key)
    }
  }

  acknowledgementFailed(at: PartitionOffset): void {
    const given = this.#given.get(keyOf(at))
    if (given?.state === 'renewed') given.state = 'lost'
  }

  /** Renewed records are given out again, as by Java's client. Lost ones may be with another member. */
  requeueRenewed(): void {
    const all = [...this.#given.values()]
    this.#queue(all.filter(it => it.state === 'renewed'))
    for (const { record, state } of all) if (state === 'renewed' || state === 'lost') this.#given.delete(keyOf(record))
  }

  clear(): void {
    this.#waiting = []
    this.#given.clear()
  }
}

function deserialized<K, V>(record: ShareRecord, format: Format<K, V>): ShareConsumerRecord<K, V> {
  const { topic, partition, offset, timestampMs: timestamp, headers, deliveryCount } = record
  const key = record.key === null ? null : format.key(record.key, topic)
  const value = record.value === null ? null : format.value(record.value, topic)
  return { topic, partition, offset, timestamp, key, value, headers, deliveryCount }
}
