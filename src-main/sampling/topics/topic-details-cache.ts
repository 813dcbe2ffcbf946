// The details of topics are their start offsets, sizes and configs. This cache delegates to one of two implementations:
// `CompleteTopicDetails` reads everything at once, and `ScheduledTopicDetails` spreads the requests over time. The latter is
// used while the sampler considers the cluster large (`budget.isLimited`).
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { estimateMetadataBytes } from './all-topics.ts'
import { CompleteTopicDetails } from './complete-topic-details.ts'
import { listOffsetsBytesPerPartition } from '../polling/batch-builder.ts'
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

/** If the metadata and end offsets of all topics fit into this many bytes, the topics alone never make a cluster count as large. */
const smallClusterBytesMax = 250_000

/** Whether there are so many topics and partitions that the sampler's first poll may classify the cluster as large. */
export function mayBeLarge(topics: Topics): boolean {
  const { bytes, partitions } = estimateMetadataBytes(topics)
  return bytes + partitions * listOffsetsBytesPerPartition > smallClusterBytesMax
}

export function createTopicDetailsCache(baseSources: Omit<DetailsSources, 'transactional'>): TopicDetailsCache {
  const { sampler } = baseSources
  const sources = { ...baseSources, transactional: createTransactionalTopics() }
  let details: TopicDetails = new CompleteTopicDetails(sources)
  /** Switches to an empty cache when the cluster becomes large or small, so that no old value is mistaken for a recent one. */
  const getDetails = (): TopicDetails => {
    const isLarge = sampler.budget.isLimited
    const wasLarge = details instanceof ScheduledTopicDetails
    if (isLarge !== wasLarge) details = isLarge ? new ScheduledTopicDetails(sources) : new CompleteTopicDetails(sources)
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
      // Before the first poll, every cluster counts as small. Reading everything at once could then flood a large one.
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
