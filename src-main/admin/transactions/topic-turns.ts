import type { ClusterMetadata, TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'

type Topics = ClusterMetadata['topics']

/** Up to this many partitions, every refresh checks all of them. */
const allAtOnceMax = 5_000
/** Two ListOffsets for this many partitions transfer about 200 kB. */
const partitionsPerTurn = 2_000

/**
 * Chooses the topics whose last stable offsets are read. A hanging transaction can be in any of them, so in a large cluster they take turns.
 * With 10,000 partitions, for example, each refresh (a *turn*) reads about 2,000, and five turns make a *pass* over the cluster.
 * Topics with an open transaction, and those in which a transaction held back the last stable offset last time, are read in every turn.
 */
export class TopicTurns {
  /** The topics that have had their turn in the current pass over the cluster. */
  readonly #done = new Set<string>()
  #blocked: readonly string[] = []
  #hasCompletedPass = false

  /** Returns the topics to check in this turn. For a small cluster, that is the `topics` object itself. */
  choose(topics: Topics, openTransactionTopics: readonly string[]): Topics {
    const allTopics = [...topics.values()]
    if (countPartitions(allTopics) <= allAtOnceMax) return topics
    if (allTopics.every(it => this.#done.has(it.name))) {
      this.#done.clear()
      this.#hasCompletedPass = true
    }
    const alwaysCheckedTopics = new Set([...openTransactionTopics, ...this.#blocked])
    let partitionsLeft = partitionsPerTurn
    const chosenTopics = new Map<string, TopicMetadata>()
    for (const topic of allTopics) {
      const isDue = partitionsLeft > 0 && !this.#done.has(topic.name)
      if (isDue) partitionsLeft -= topic.partitions.length
      if (isDue || alwaysCheckedTopics.has(topic.name)) chosenTopics.set(topic.name, topic)
    }
    return chosenTopics
  }

  /** Records a successful check. Returns the number of partitions that no check has covered yet. */
  complete(topics: Topics, checkedTopics: Topics, blockedTopics: readonly string[]): number {
    const wasCheckedAtOnce = checkedTopics === topics
    if (wasCheckedAtOnce) return 0
    for (const name of checkedTopics.keys()) this.#done.add(name)
    this.#blocked = blockedTopics
    return this.#hasCompletedPass ? 0 : countPartitions([...topics.values()].filter(it => !this.#done.has(it.name)))
  }
}

const countPartitions = (topics: readonly TopicMetadata[]): number => topics.reduce((sum, it) => sum + it.partitions.length, 0)
