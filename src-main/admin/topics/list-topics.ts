import { isElsewhere, type PartitionMetadata, type TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { TopicSummary, TopicListPart } from '../../contract/views/topics.ts'
import type { TopicDetailsCache } from '../../sampling/topic-details-cache.ts'
import { isInternal } from '../../base/internal-topics.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'

/** The number of topics per chunk, small enough for the UI to process quickly. */
export const topicsPerPart = 500
const cacheMaxAgeMs = 10_000
/** How long the first chunks wait for sizes and configs. Later values follow as changes. */
const firstLoadTimeoutMs = 300
const refreshTimeoutMs = 10_000

type Round = Pick<TopicListPart, 'asOfMs' | 'missing' | 'failure'>

/** Yields the list of topics, then its changes after each poll of the sampler, until the signal aborts. */
export async function* watchTopics(monitor: ConnectionMonitor, signal: AbortSignal): AsyncGenerator<TopicListPart, void> {
  const sent = new Map<string, TopicSummary>()
  for await (const sample of monitor.sampler.now.read(signal)) {
    const { asOfMs, failure } = sample
    const topics = [...sample.cluster.topics.values()]
    const isLong = topics.length > topicsPerPart
    // Start a long list with cached values, because fetching the numbers of thousands of topics takes seconds.
    if (isLong && sent.size === 0) {
      const first = topics
        .toSorted(byName)
        .slice(0, topicsPerPart)
        .map(topic => summarizeTopic(topic, numbersOf(monitor)))
      for (const part of diffTopicList(sent, first, { asOfMs, failure, missing: [] })) yield { ...part, isWhole: false }
    }
    if (asOfMs === 0 && failure === null) continue
    const changedParts = () => {
      const round = { asOfMs, failure, missing: monitor.facts.missing }
      return diffTopicList(sent, topics.map(topic => summarizeTopic(topic, numbersOf(monitor))).sort(byName), round)
    }
    // Cached values are shown immediately, however old they are. Changes follow.
    const isNew = topics.some(topic => monitor.facts.config(topic.name, 'cleanup.policy') === undefined)
    if (failure === null && isNew && !isLong) await monitor.facts.refresh(topics, cacheMaxAgeMs, firstLoadTimeoutMs)
    yield* changedParts()
    if (failure !== null || signal.aborted) continue
    await monitor.facts.refresh(topics, cacheMaxAgeMs, refreshTimeoutMs)
    yield* changedParts()
  }
}

const numbersOf = (monitor: ConnectionMonitor) => ({
  facts: monitor.facts,
  end: monitor.sampler.end,
  topicRate: monitor.sampler.topicRate,
})
export const byName = (a: Pick<TopicSummary, 'name'>, b: Pick<TopicSummary, 'name'>): number => (a.name < b.name ? -1 : 1)

/**
 * Returns the changes since the last poll and adds them to `sent`. If nothing has changed, returns one empty chunk to confirm that the
 * list is up to date.
 */
export function diffTopicList(sent: Map<string, TopicSummary>, now: readonly TopicSummary[], round: Round): TopicListPart[] {
  const names = new Set(now.map(topic => topic.name))
  const removed = [...sent.keys()].filter(name => !names.has(name))
  const changed = now.filter(topic => !isSame(sent.get(topic.name), topic))
  for (const name of removed) sent.delete(name)
  for (const topic of changed) sent.set(topic.name, topic)
  const parts: TopicListPart[] = []
  for (let at = 0; at < Math.max(1, changed.length); at += topicsPerPart) {
    const isWhole = at + topicsPerPart >= changed.length
    parts.push({ ...round, changed: changed.slice(at, at + topicsPerPart), removed: at === 0 ? removed : [], isWhole })
  }
  return parts
}

function isSame(a: TopicSummary | undefined, b: TopicSummary): boolean {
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
    a.errors.join() === b.errors.join()
  )
}

export interface TopicNumbers {
  readonly facts: Pick<TopicDetailsCache, 'startOffset' | 'sizeBytes' | 'config' | 'hasTransactions'>
  end(topic: string, partition: number): number | undefined
  topicRate(topic: string): number | null
}

/** Summarizes a topic for lists. */
export function summarizeTopic(topic: TopicMetadata, numbers: TopicNumbers): TopicSummary {
  const { facts } = numbers
  const readable = { ...topic, partitions: topic.partitions.filter(it => !isElsewhere(it)) }
  const retention = facts.config(topic.name, 'retention.ms')
  const cleanupPolicy = facts.config(topic.name, 'cleanup.policy') ?? null
  const records = recordsOf(readable, numbers)
  const sizeBytes = sizeOf(readable, numbers)
  return {
    name: topic.name,
    topicId: topic.topicId,
    internal: isInternal(topic),
    partitionCount: topic.partitions.length,
    replicationFactor: topic.partitions[0]?.replicas.length ?? 0,
    records,
    hasGaps: cleanupPolicy?.includes('compact') === true || facts.hasTransactions(topic),
    // Sizes are read less often than offsets. A size of 0 for a topic with records is outdated, so it counts as unknown.
    sizeBytes: sizeBytes === 0 && records !== 0 ? null : sizeBytes,
    recordsInPerSecond: numbers.topicRate(topic.name),
    cleanupPolicy,
    retentionMs: retention === undefined || retention === null ? null : Number(retention),
    health: healthOf(readable.partitions),
    errors: topic.error === 'NONE' ? [] : [topic.error],
  }
}

/** The sum of end offsets minus start offsets. Null if one of them is unknown, because a partial sum would mislead. */
function recordsOf(topic: TopicMetadata, numbers: TopicNumbers): number | null {
  let records = 0
  for (const { partition } of topic.partitions) {
    const startOffset = numbers.facts.startOffset(topic.name, partition)
    const endOffset = numbers.end(topic.name, partition)
    if (startOffset === undefined || endOffset === undefined) return null
    records += Math.max(0, endOffset - startOffset)
  }
  return records
}

function sizeOf(topic: TopicMetadata, numbers: TopicNumbers): number | null {
  let bytes = 0
  for (const { partition, leaderId } of topic.partitions) {
    const size = numbers.facts.sizeBytes(topic.name, partition, leaderId)
    if (size === undefined) return null
    bytes += size
  }
  return bytes
}

function healthOf(partitions: readonly PartitionMetadata[]): TopicSummary['health'] {
  if (partitions.some(it => it.leaderId < 0)) return 'offline'
  return partitions.some(it => it.isr.length < it.replicas.length) ? 'under-replicated' : 'ok'
}
