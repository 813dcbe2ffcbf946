import type { ProducerIdAndEpoch } from '../../../../kafka/model/ids.ts'

/** A committed offset as it is stored. */
export interface StoredOffset {
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
  readonly commitTimestampMs: number
  /** The expiry time that old versions of OffsetCommit could set. With -1, `offsets.retention.minutes` applies (OFF-05). */
  readonly expireTimestampMs: number
  /** The zero UUID if the client did not know the topic id. */
  readonly topicId: string
}

type ByPartition<T> = Map<number, T>
type ByTopic<T> = Map<string, ByPartition<T>>

/**
 * An open transaction of one producer in this partition of the offsets topic, with the offsets that it would commit in each
 * group.
 */
interface PendingTransaction {
  readonly producerEpoch: number
  readonly groups: Map<string, ByTopic<PendingOffset>>
}

interface PendingOffset {
  readonly stored: StoredOffset
  /**
   * All commits in the store are numbered in the order of their arrival, pending or not. When a transaction commits, its offset replaces
   * the committed one only if it has the higher number, so it never overwrites a more recent commit.
   */
  readonly sequence: number
}

/**
 * Committed and pending offsets of all groups in one partition of the offsets topic. Pending offsets belong to open transactions:
 * the marker commits or removes them (TXN-08).
 */
export class OffsetStore {
  /** By group id. `sequence` is as in `PendingOffset`. */
  readonly #committed = new Map<string, ByTopic<StoredOffset & { readonly sequence: number }>>()
  /** By producer id. */
  readonly #pending = new Map<number, PendingTransaction>()
  #lastSequence = 0

  get(groupId: string, topic: string, partition: number): StoredOffset | undefined {
    return this.#committed.get(groupId)?.get(topic)?.get(partition)
  }

  hasOffsets(groupId: string): boolean {
    return this.#committed.has(groupId)
  }

  *topicsOf(groupId: string): Generator<string> {
    yield* this.#committed.get(groupId)?.keys() ?? []
  }

  *partitionsOf(groupId: string, topic: string): Generator<[partition: number, offset: StoredOffset]> {
    yield* this.#committed.get(groupId)?.get(topic) ?? []
  }

  /** Groups with committed or pending offsets. */
  groupIds(): ReadonlySet<string> {
    const groupIds = new Set(this.#committed.keys())
    for (const { groups } of this.#pending.values()) for (const groupId of groups.keys()) groupIds.add(groupId)
    return groupIds
  }

  /** OFF-04: whether an open transaction would commit an offset of this partition. */
  isPending(groupId: string, topic: string, partition: number): boolean {
    for (const transaction of this.#pending.values()) {
      if (transaction.groups.get(groupId)?.get(topic)?.has(partition) === true) return true
    }
    return false
  }

  hasPending(groupId: string): boolean {
    for (const transaction of this.#pending.values()) if (transaction.groups.has(groupId)) return true
    return false
  }

  /** Partitions for which open transactions would commit offsets in this group. */
  *pendingPartitions(groupId: string): Generator<[topic: string, partition: number, offset: StoredOffset]> {
    for (const transaction of this.#pending.values()) {
      for (const [topic, partitions] of transaction.groups.get(groupId) ?? []) {
        for (const [partition, { stored }] of partitions) yield [topic, partition, stored]
      }
    }
  }

  /** Epoch of the producer with an open transaction here; undefined when there is none. */
  pendingEpoch(producerId: number): number | undefined {
    return this.#pending.get(producerId)?.producerEpoch
  }

  commit(groupId: string, topic: string, partition: number, stored: StoredOffset): void {
    getOrCreateMap(getOrCreateMap(this.#committed, groupId), topic).set(partition, { ...stored, sequence: ++this.#lastSequence })
  }

  remove(groupId: string, topic: string, partition: number): void {
    removeFrom(this.#committed, groupId, topic, partition)
    for (const transaction of this.#pending.values()) removeFrom(transaction.groups, groupId, topic, partition)
  }

  addPending(producer: ProducerIdAndEpoch, groupId: string, topic: string, partition: number, stored: StoredOffset): void {
    const { producerId, producerEpoch } = producer
    let transaction = this.#pending.get(producerId)
    if (transaction === undefined || transaction.producerEpoch !== producerEpoch) {
      // A new epoch keeps the offsets that are already pending.
      transaction = { producerEpoch, groups: transaction?.groups ?? new Map<string, ByTopic<PendingOffset>>() }
      this.#pending.set(producerId, transaction)
    }
    getOrCreateMap(getOrCreateMap(transaction.groups, groupId), topic).set(partition, { stored, sequence: ++this.#lastSequence })
  }

  /** Applies the marker of a transaction. An offset that was committed after the pending one stays. */
  endTransaction(producerId: number, committed: boolean): void {
    const transaction = this.#pending.get(producerId)
    this.#pending.delete(producerId)
    if (transaction === undefined || !committed) return
    for (const [groupId, topics] of transaction.groups) {
      for (const [topic, partitions] of topics) {
        const committedOffsets = getOrCreateMap(getOrCreateMap(this.#committed, groupId), topic)
        for (const [partition, { stored, sequence }] of partitions) {
          const current = committedOffsets.get(partition)
          if (current === undefined || current.sequence < sequence) committedOffsets.set(partition, { ...stored, sequence })
        }
      }
    }
  }
}

function getOrCreateMap<K, V extends Map<unknown, unknown>>(outerMap: Map<K, V>, key: K): V {
  let innerMap = outerMap.get(key)
  if (innerMap === undefined) {
    innerMap = new Map() as unknown as V
    outerMap.set(key, innerMap)
  }
  return innerMap
}

function removeFrom<T>(groups: Map<string, ByTopic<T>>, groupId: string, topic: string, partition: number): void {
  const topics = groups.get(groupId)
  const partitions = topics?.get(topic)
  if (topics === undefined || partitions === undefined) return
  partitions.delete(partition)
  if (partitions.size === 0) topics.delete(topic)
  if (topics.size === 0) groups.delete(groupId)
}
