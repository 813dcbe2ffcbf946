import { ContinuedOffsets } from './continued-offsets.ts'
import type { Partition } from './partition.ts'

/** All partitions with a replica on this broker, by topic id, and by name for old protocol versions. */
export class Replicas {
  readonly continued = new ContinuedOffsets()
  readonly #byId = new Map<string, (Partition | undefined)[]>()
  readonly #byName = new Map<string, (Partition | undefined)[]>()

  /** Partitions whose replica on this broker cannot be opened, because its directory has been offline since the start, or is another's. */
  readonly #unopenable = new Map<string, Set<number>>()

  get(topic: string, partition: number): Partition | undefined {
    return this.#byName.get(topic)?.[partition]
  }

  getById(topicId: string, partition: number): Partition | undefined {
    return this.#byId.get(topicId)?.[partition]
  }

  /** A newer topic of the same name takes over the name at once. */
  add(replica: Partition): void {
    const ofId = this.#byId.get(replica.topicId) ?? []
    ofId[replica.partition] = replica
    this.#byId.set(replica.topicId, ofId)
    this.#byName.set(replica.topic, ofId)
  }

  remove(replica: Partition): void {
    const ofId = this.#byId.get(replica.topicId)
    if (ofId === undefined) return
    ofId[replica.partition] = undefined
    if (ofId.some(other => other !== undefined)) return
    this.#byId.delete(replica.topicId)
    if (this.#byName.get(replica.topic) === ofId) this.#byName.delete(replica.topic)
  }

  markUnopenable(topicId: string, partition: number): void {
    const ofId = this.#unopenable.get(topicId) ?? new Set()
    this.#unopenable.set(topicId, ofId.add(partition))
  }

  clearUnopenable(topicId: string, partition: number): void {
    const ofId = this.#unopenable.get(topicId)
    if (ofId?.delete(partition) === true && ofId.size === 0) this.#unopenable.delete(topicId)
  }

  isUnopenable(topicId: string, partition: number): boolean {
    return this.#unopenable.get(topicId)?.has(partition) === true
  }

  *all(): Iterable<Partition> {
    for (const ofId of this.#byId.values()) {
      for (const replica of ofId) if (replica !== undefined) yield replica
    }
  }
}
