// Builds the list of topics from three sources: the cluster metadata; the *sampler*, which polls end offsets and rates in the background;
// and a cache of *details* (`monitor.facts`), which has configs, sizes and start offsets. A long list is sent in *parts*, and the last part
// of each update has `isWhole` set. In a large cluster (`budget.isLimited`), each poll covers only some of the topics.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isElsewhere, type PartitionMetadata, type TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { TopicList, TopicListPart, TopicSummary } from '../../contract/views/topics.ts'
import { fetchAllTopics, findTopicsAsOfMs } from '../../sampling/topics/all-topics.ts'
import type { ClusterSample } from '../../sampling/cluster-sample.ts'
import type { Topics } from '../../sampling/topics/topic-details.ts'
import { mayBeLarge } from '../../sampling/topics/topic-details-cache.ts'
import { oncePer } from '../../base/once.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import { isInternal } from '../../base/internal-topics.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'

/** The number of topics per part, small enough for the UI to process quickly. */
export const topicsPerPart = 500
const cacheMaxAgeMs = 10_000
/** How long the first parts wait for sizes and configs. Later values follow as changes. */
const firstLoadTimeoutMs = 300
const refreshTimeoutMs = 10_000
/** In a large cluster, only the details of the topics on screen are awaited. Late ones go out with the next poll. */
const onScreenTimeoutMs = 1_000
/** After this time, a single list is returned with the details that have arrived so far. */
const listTimeoutMs = 700

type UpdateFields = Pick<TopicListPart, 'asOfMs' | 'missing' | 'failure' | 'removed'>
type Monitor = Pick<ConnectionMonitor, 'client' | 'sampler' | 'facts'>

/** Yields the list of topics, then its changes after each poll of the sampler, until the signal aborts. */
export async function* watchTopics(monitor: Monitor, signal: AbortSignal): AsyncGenerator<TopicListPart, void> {
  const { sampler, facts: topicDetails } = monitor
  const changes = new TopicListChanges(monitor)
  for await (const sample of sampler.now.read(signal)) {
    const { topics } = sample.cluster
    const isLongList = topics.size > topicsPerPart
    const isBeforeFirstPoll = sample.asOfMs === 0 && sample.failure === null
    if (isBeforeFirstPoll) {
      // A long list starts with its names, because the first poll of thousands of topics takes seconds.
      if (isLongList) for await (const part of changes.take(sample)) yield { ...part, isWhole: false }
      continue
    }
    // Cached details are sent immediately, however old they are. Only a short list waits briefly for details that were never read.
    // Every topic has a cleanup.policy, so a missing one means that the topic's configs are not in the cache.
    const lacksDetails = !isLongList && [...topics.keys()].some(name => topicDetails.config(name, 'cleanup.policy') === undefined)
    if (sample.failure === null && lacksDetails) await topicDetails.refresh(topics, cacheMaxAgeMs, firstLoadTimeoutMs)
    yield* changes.take(sample)
    if (sample.failure !== null || signal.aborted) continue
    // Then the details are brought up to date, and the topics that this has changed are sent.
    await topicDetails.refresh(topics, cacheMaxAgeMs, sampler.budget.isLimited ? onScreenTimeoutMs : refreshTimeoutMs)
    yield* changes.take(sample)
  }
}

/** Lists the topics for a single call, with the details that arrive within a moment. */
export async function listTopicSummaries(
  monitor: ConnectionMonitor,
  { includeInternal, signal }: { readonly includeInternal: boolean; readonly signal: AbortSignal },
): Promise<Omit<TopicList, 'asOfMs'>> {
  const { client, sampler, facts: topicDetails } = monitor
  const { topics } = await fetchAllTopics(client, { signal, timeoutMs: 10_000 })
  const listedTopics = sortTopics(topics).filter(topic => includeInternal || !isInternal(topic))
  const isUnsampled = listedTopics.length > 0 && sampler.now.value.asOfMs === 0
  await Promise.all([
    topicDetails.refresh(topics, cacheMaxAgeMs, listTimeoutMs),
    isUnsampled ? sampler.nextRound(listTimeoutMs) : undefined,
  ])
  const summaries = listedTopics.map(topic => summarizeTopic(topic, monitor))
  const gaps = sampler.budget.isLimited || mayBeLarge(topics) ? describeGaps(summaries, client) : []
  return { topics: summaries, missing: [...topicDetails.missing, ...gaps] }
}

function describeGaps(topics: readonly TopicSummary[], client: KafkaClient): string[] {
  const gaps: string[] = []
  const incompleteCount = topics.filter(it => it.records === null || it.sizeBytes === null || it.cleanupPolicy === null).length
  if (incompleteCount > 0) gaps.push(`figures of ${plural(incompleteCount, 'topic')} (not read yet)`)
  const ageMs = client.env.clock.nowMs() - (findTopicsAsOfMs(client) ?? Number.POSITIVE_INFINITY)
  if (ageMs > cacheMaxAgeMs) gaps.push(`topics created in the last ${formatDuration(ageMs)} (not listed yet)`)
  return gaps
}

const sortTopics = oncePer((topics: Topics) => [...topics.values()].sort((a, b) => (a.name < b.name ? -1 : 1)))

/** Summarizes only the topics whose metadata, offsets or details have changed since the last call. */
class TopicListChanges {
  readonly #monitor: Monitor
  readonly #sent = new Map<string, TopicSummary>()
  /** The revision at which each topic was last summarized. Changed metadata is a new object, so it has no entry and is summarized again. */
  #revisions = new WeakMap<TopicMetadata, number>()
  #topics: Topics | undefined
  #wasLimited = false

  constructor(monitor: Monitor) {
    this.#monitor = monitor
  }

  /** Yields the parts with the changes since the last call, and remembers them as sent. */
  async *take({ cluster: { topics }, asOfMs, failure }: ClusterSample): AsyncGenerator<TopicListPart, void> {
    const { client, sampler, facts: topicDetails } = this.#monitor
    const pauseIfDue = createTimeSlicer(client.env)
    const removed = topics === this.#topics ? [] : [...this.#sent.keys()].filter(name => !topics.has(name))
    // The revisions of the details start again when a cluster becomes large or small.
    if (sampler.budget.isLimited !== this.#wasLimited) this.#revisions = new WeakMap()
    this.#topics = topics
    this.#wasLimited = sampler.budget.isLimited
    const updatedTopics: TopicSummary[] = []
    for (const topic of sortTopics(topics)) {
      // Both revisions are counters that only grow, so their sum changes whenever the offsets or the details do.
      const revision = (sampler.topic(topic.name)?.revision ?? 0) + topicDetails.revision(topic)
      if (this.#revisions.get(topic) === revision) continue
      this.#revisions.set(topic, revision)
      updatedTopics.push(summarizeTopic(topic, this.#monitor))
      if (updatedTopics.length % topicsPerPart === 0) await pauseIfDue()
    }
    for (const part of diffTopicList(this.#sent, updatedTopics, { asOfMs, failure, missing: topicDetails.missing, removed })) {
      yield part
      await pauseIfDue()
    }
  }
}

/**
 * Returns the changes since the last poll and applies them to `sentSummaries`. If nothing has changed, returns one empty part to confirm
 * that the list is up to date.
 */
export function diffTopicList(
  sentSummaries: Map<string, TopicSummary>,
  updatedTopics: readonly TopicSummary[],
  update: UpdateFields,
): TopicListPart[] {
  const { removed } = update
  const changedTopics = updatedTopics.filter(topic => !isSameSummary(sentSummaries.get(topic.name), topic))
  for (const name of removed) sentSummaries.delete(name)
  for (const topic of changedTopics) sentSummaries.set(topic.name, topic)
  const parts: TopicListPart[] = []
  for (let start = 0; start < Math.max(1, changedTopics.length); start += topicsPerPart) {
    const isWhole = start + topicsPerPart >= changedTopics.length
    parts.push({
      ...update,
      changed: changedTopics.slice(start, start + topicsPerPart),
      removed: start === 0 ? removed : [],
      isWhole,
    })
  }
  return parts
}

function isSameSummary(a: TopicSummary | undefined, b: TopicSummary): boolean {
  return (
    a !== undefined &&
    a.topicId === b.topicId &&
    a.internal === b.internal &&
    a.partitionCount === b.partitionCount &&
    a.replicationFactor === b.replicationFactor &&
    a.records === b.records &&
    a.hasGaps === b.hasGaps &&
    a.sizeBytes === b.sizeBytes &&
    a.recordsInPerSecond === b.recordsInPerSecond &&
    a.cleanupPolicy === b.cleanupPolicy &&
    a.retentionMs === b.retentionMs &&
    a.health === b.health &&
    a.asOfMs === b.asOfMs &&
    a.errors.join() === b.errors.join()
  )
}

function summarizeTopic(topic: TopicMetadata, monitor: Monitor): TopicSummary {
  const { sampler, facts: topicDetails } = monitor
  // An opened log directory has only one broker's partitions. Those on other brokers are left out of the figures.
  const readableTopic = { ...topic, partitions: topic.partitions.filter(it => !isElsewhere(it)) }
  const retention = topicDetails.config(topic.name, 'retention.ms')
  const cleanupPolicy = topicDetails.config(topic.name, 'cleanup.policy') ?? null
  const records = countRecords(readableTopic, monitor)
  const sizeBytes = sumSizeBytes(readableTopic, monitor)
  const asOfMs = Math.min(topicDetails.asOfMs(topic) ?? Infinity, sampler.topic(topic.name)?.asOfMs ?? Infinity)
  return {
    name: topic.name,
    topicId: topic.topicId,
    internal: isInternal(topic),
    partitionCount: topic.partitions.length,
    replicationFactor: topic.partitions[0]?.replicas.length ?? 0,
    records,
    hasGaps: cleanupPolicy?.includes('compact') === true || topicDetails.mayHaveTransactions(topic),
    // Sizes are read less often than offsets. A size of 0 for a topic with records is outdated, so it counts as unknown.
    sizeBytes: sizeBytes === 0 && records !== 0 ? null : sizeBytes,
    recordsInPerSecond: sampler.topicRate(topic.name),
    cleanupPolicy,
    retentionMs: retention === undefined || retention === null ? null : Number(retention),
    health: judgeHealth(readableTopic.partitions),
    errors: topic.error === 'NONE' ? [] : [topic.error],
    ...(sampler.budget.isLimited && Number.isFinite(asOfMs) && { asOfMs }),
  }
}

/** The sum of end offsets minus start offsets. Null if one of them is unknown, because a partial sum would mislead. */
function countRecords(topic: TopicMetadata, { sampler, facts: topicDetails }: Monitor): number | null {
  let records = 0
  for (const { partition } of topic.partitions) {
    const startOffset = topicDetails.startOffset(topic.name, partition)
    const endOffset = sampler.end(topic.name, partition)
    if (startOffset === undefined || endOffset === undefined) return null
    // In a large cluster, retention may have passed an end offset that was read minutes ago.
    if (startOffset > endOffset && sampler.budget.isLimited) return null
    records += Math.max(0, endOffset - startOffset)
  }
  return records
}

function sumSizeBytes(topic: TopicMetadata, { facts: topicDetails }: Monitor): number | null {
  let bytes = 0
  for (const { partition, leaderId } of topic.partitions) {
    const size = topicDetails.sizeBytes(topic.name, partition, leaderId)
    if (size === undefined) return null
    bytes += size
  }
  return bytes
}

function judgeHealth(partitions: readonly PartitionMetadata[]): TopicSummary['health'] {
  if (partitions.some(it => it.leaderId < 0)) return 'offline'
  return partitions.some(it => it.isr.length < it.replicas.length) ? 'under-replicated' : 'ok'
}
