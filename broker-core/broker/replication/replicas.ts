import { ContinuedOffsets } from './continued-offsets.ts'
import type { Partition } from './partition.ts'

/** All partitions with a replica on this broker, by topic id, and by name for old protocol versions. */
export class Replicas {
  /** After a test cluster has been reset: the offset at which each partition continues. Empty in all other clusters. */
  readonly continued = new ContinuedOffsets()
  // Each array holds the replicas of one topic, indexed by partition number. The two maps share these arrays.
  readonly #byId = new Map<string, (Partition | undefined)[]>()
  readonly #byName = new Map<string, (Partition | undefined)[]>()

  /**
   * The partition numbers, by topic id, whose replica on this broker cannot be opened: its log directory has been offline since the
   * broker started, or something else already has the name of its directory.
   */
  readonly #unopenable = new Map<string, Set<number>>()

  get(topic: string, partition: number): Partition | undefined {
    return this.#byName.get(topic)?.[partition]
  }

  getById(topicId: string, partition: number): Partition | undefined {
    return this.#byId.get(topicId)?.[partition]
  }

  /** If the topic was recreated under the same name, that name refers to the new topic from now on. */
  add(replica: Partition): void {
    const topicPartitions = this.#byId.get(replica.topicId) ?? []
    topicPartitions[replica.partition] = replica
    this.#byId.set(replica.topicId, topicPartitions)
    this.#byName.set(replica.topic, topicPartitions)
  }

  remove(replica: Partition): void {
    const topicPartitions = this.#byId.get(replica.topicId)
    if (topicPartitions === undefined) return
    topicPartitions[replica.partition] = undefined
    if (topicPartitions.some(other => other !== undefined)) return
    this.#byId.delete(replica.topicId)
    if (this.#byName.get(replica.topic) === topicPartitions) this.#byName.delete(replica.topic)
  }

  markUnopenable(topicId: string, partition: number): void {
    const topicPartitions = this.#unopenable.get(topicId) ?? new Set()
    this.#unopenable.set(topicId, topicPartitions.add(partition))
  }

  clearUnopenable(topicId: string, partition: number): void {
    const topicPartitions = this.#unopenable.get(topicId)
    if (topicPartitions?.delete(partition) === true && topicPartitions.size === 0) this.#unopenable.delete(topicId)
  }

  isUnopenable(topicId: string, partition: number): boolean {
    return this.#unopenable.get(topicId)?.has(partition) === true
  }

  *all(): Iterable<Partition> {
    for (const topicPartitions of this.#byId.values()) {
      for (const replica of topicPartitions) if (replica !== undefined) yield replica
    }
  }
}
