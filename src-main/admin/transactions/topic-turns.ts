import type { ClusterMetadata, TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'

type Topics = ClusterMetadata['topics']

/** Up to this many partitions, every refresh checks all of them. */
const allAtOnceMax = 5_000
/** Two ListOffsets for this many partitions transfer about 200 kB. */
const partitionsPerTurn = 2_000

/**
 * Chooses the topics whose last stable offsets are read. A hanging transaction can be in any of them, so in a large cluster they take turns.
 * Those with an open transaction, and those that were blocked last time, are always read.
 */
export class TopicTurns {
  /** The topics that have had their turn in the current pass over the cluster. */
  readonly #done = new Set<string>()
  #blocked: readonly string[] = []
  #hasCompletedPass = false

  choose(topics: Topics, open: readonly string[]): Topics {
    const all = [...topics.values()]
    if (countPartitions(all) <= allAtOnceMax) return topics
    if (all.every(it => this.#done.has(it.name))) {
      this.#done.clear()
      this.#hasCompletedPass = true
    }
    const urgent = new Set([...open, ...this.#blocked])
    let left = partitionsPerTurn
    const chosen = new Map<string, TopicMetadata>()
    for (const topic of all) {
      const isDue = left > 0 && !this.#done.has(topic.name)
      if (isDue) left -= topic.partitions.length
      if (isDue || urgent.has(topic.name)) chosen.set(topic.name, topic)
    }
    return chosen
  }

  /** Records a successful check. Returns the number of partitions that no check has covered yet. */
  complete(topics: Topics, checked: Topics, blocked: readonly string[]): number {
    if (checked === topics) return 0
    for (const name of checked.keys()) this.#done.add(name)
    this.#blocked = blocked
    return this.#hasCompletedPass ? 0 : countPartitions([...topics.values()].filter(it => !this.#done.has(it.name)))
  }
}

const countPartitions = (topics: readonly TopicMetadata[]): number => topics.reduce((sum, it) => sum + it.partitions.length, 0)
