import type { ClusterMetadata, TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'

type Topics = ClusterMetadata['topics']

/** In a cluster with up to this many partitions, every check covers all of them. */
const smallClusterPartitionsMax = 5_000
/** The two ListOffsets requests for this many partitions transfer about 200 kB. */
const partitionsPerCheck = 2_000

/**
 * Chooses the topics to check for hanging transactions, which can be in any topic. Reading all last stable offsets of a large cluster on
 * every refresh would be too expensive, so the checks rotate: with 10,000 partitions, five checks of about 2,000 cover the cluster.
 * Two kinds of topics are always included: those with an open transaction, and those that were *held back* in the previous check, which
 * means that their last stable offset was below the high watermark.
 */
export class TopicRotation {
  /** The topics that have been checked since the rotation last started over. */
  readonly #checkedTopics = new Set<string>()
  #heldBackTopics: readonly string[] = []
  #hasCoveredAllTopics = false

  chooseTopics(allTopics: Topics, openTransactionTopics: readonly string[]): Topics {
    if (isSmallCluster(allTopics)) return allTopics
    const topics = [...allTopics.values()]
    if (topics.every(it => this.#checkedTopics.has(it.name))) {
      this.#checkedTopics.clear()
      this.#hasCoveredAllTopics = true
    }
    const alwaysCheckedTopics = new Set([...openTransactionTopics, ...this.#heldBackTopics])
    let partitionsLeft = partitionsPerCheck
    const chosenTopics = new Map<string, TopicMetadata>()
    for (const topic of topics) {
      const isDue = partitionsLeft > 0 && !this.#checkedTopics.has(topic.name)
      if (isDue) partitionsLeft -= topic.partitions.length
      if (isDue || alwaysCheckedTopics.has(topic.name)) chosenTopics.set(topic.name, topic)
    }
    return chosenTopics
  }

  /** Records a successful check of the chosen topics. Returns the number of partitions that no check has covered yet. */
  recordCheck(allTopics: Topics, chosenTopics: Topics, heldBackTopics: readonly string[]): number {
    if (isSmallCluster(allTopics)) return 0
    for (const name of chosenTopics.keys()) this.#checkedTopics.add(name)
    this.#heldBackTopics = heldBackTopics
    if (this.#hasCoveredAllTopics) return 0
    return countPartitions([...allTopics.values()].filter(it => !this.#checkedTopics.has(it.name)))
  }
}

const isSmallCluster = (topics: Topics): boolean => countPartitions([...topics.values()]) <= smallClusterPartitionsMax

const countPartitions = (topics: readonly TopicMetadata[]): number => topics.reduce((sum, it) => sum + it.partitions.length, 0)
