// The details of topics are their start offsets, sizes and configs. This cache delegates to one of two implementations:
// `CompleteTopicDetails` reads everything at once, and `ScheduledTopicDetails` spreads the requests over time. The latter is
// used while the sampler considers the cluster large (`budget.isLimited`).
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { estimateMetadataBytes } from './all-topics.ts'
import { CompleteTopicDetails } from './complete-topic-details.ts'
import { listedOffsetBytes } from '../polling/schedule.ts'
import { ScheduledTopicDetails } from './scheduled-topic-details.ts'
import type { TopicDetails, Topics } from './topic-details.ts'
import type { DetailsSources } from './topic-details-reader.ts'
import { createTransactionalTopics } from './transactional-topics.ts'

/** Caches the details of topics. They change slowly, so they are rarely refreshed. */
export interface TopicDetailsCache extends TopicDetails {
  /** Records that a transaction marker was seen in this topic. */
  noteMarker(topic: TopicMetadata): void
  /** In a large cluster, reads the configs of these topics before those of others, because a finding depends on them. */
  prioritize(topics: Iterable<string>): void
}

/** Up to this size of a poll, the sampler does not limit its budget, and `fetchAllTopics` does not return cached topics. */
const smallClusterBytesMax = 250_000

/** False if the topics alone cannot make a cluster large. */
export function mayBeLarge(topics: Topics): boolean {
  const { bytes, partitions } = estimateMetadataBytes(topics)
  return bytes + partitions * listedOffsetBytes > smallClusterBytesMax
}

export function createTopicDetailsCache(baseSources: Omit<DetailsSources, 'transactional'>): TopicDetailsCache {
  const { sampler } = baseSources
  const sources = { ...baseSources, transactional: createTransactionalTopics() }
  let details: TopicDetails = new CompleteTopicDetails(sources)
  /** Switches to an empty cache when the cluster becomes large or small, so that no old value is mistaken for a recent one. */
  const getDetails = (): TopicDetails => {
    const { isLimited } = sampler.budget
    const isScheduled = details instanceof ScheduledTopicDetails
    if (isLimited !== isScheduled) details = isLimited ? new ScheduledTopicDetails(sources) : new CompleteTopicDetails(sources)
    return details
  }
  return {
    startOffset: (topic, partition) => getDetails().startOffset(topic, partition),
    sizeBytes: (topic, partition, leaderId) => getDetails().sizeBytes(topic, partition, leaderId),
    config: (topic, name) => getDetails().config(topic, name),
    directories: () => getDetails().directories(),
    mayHaveTransactions: topic => getDetails().mayHaveTransactions(topic),
    asOfMs: topic => getDetails().asOfMs(topic),
    revision: topic => getDetails().revision(topic),
    get missing() {
      return getDetails().missing
    },
    async refresh(topics, maxAgeMs, withinMs) {
      // Only the first poll tells whether everything may be read at once.
      const hasBeenPolled = sampler.now.value.asOfMs !== 0
      if (!hasBeenPolled && mayBeLarge(topics)) return
      await getDetails().refresh(topics, maxAgeMs, withinMs)
    },
    expire: () => getDetails().expire(),
    noteMarker: sources.transactional.add,
    prioritize(topics) {
      const current = getDetails()
      if (current instanceof ScheduledTopicDetails) current.prioritize(topics)
    },
  }
}
