import type { ClusterMetadata } from '../../broker-core/client/metadata/cluster-metadata.ts'
import type { RateSample } from '../contract/views/cluster.ts'
import type { TopicRates } from '../contract/views/topics.ts'
import { type Ends, createTrend, type Trend } from './group-lag.ts'
import { createOffsetHistory, type OffsetHistory } from './offset-history.ts'
import { keyOf, type SampledGroup } from './probe.ts'

const rateStepMs = 5_000
const stepsMax = 60
/** Further topics are not tracked until one of these has been idle for the whole period. */
const ratedTopicsMax = 500

interface RateHistories {
  /** `appended` has the records of each topic since the first sample. */
  add(atMs: number, appended: ReadonlyMap<string, { readonly appended: number }>): void
  now(): TopicRates
}

/** Tracks each topic's produce rate over the last five minutes, for the sparklines of the topic list. Idle topics cost nothing. */
export function createRateHistories(): RateHistories {
  let times: readonly number[] = []
  let before: { readonly atMs: number; readonly counts: ReadonlyMap<string, number> } | undefined
  let lines = new Map<string, readonly number[]>()
  return {
    add(atMs, appended) {
      if (before !== undefined && atMs - before.atMs < rateStepMs) return
      const counts = new Map([...appended].map(([topic, it]) => [topic, it.appended]))
      const last = before
      before = { atMs, counts }
      if (last === undefined) return
      const rateOf = (topic: string) =>
        Math.max(0, (counts.get(topic) ?? 0) - (last.counts.get(topic) ?? 0)) / ((atMs - last.atMs) / 1_000)
      const written = [...counts.keys()].filter(topic => rateOf(topic) > 0)
      const topics = [...new Set([...lines.keys(), ...written])].filter(topic => counts.has(topic)).slice(0, ratedTopicsMax)
      const next = topics.map(
        topic => [topic, [...(lines.get(topic) ?? times.map(() => 0)), rateOf(topic)].slice(-stepsMax)] as const,
      )
      lines = new Map(next.filter(([, rates]) => rates.some(rate => rate > 0)))
      times = [...times, atMs].slice(-stepsMax)
    },
    now: () => ({ atMs: times, topics: [...lines].map(([topic, perSecond]) => ({ topic, perSecond })) }),
  }
}

/** At most this many partitions get a history of end offsets, from which record ages are computed. */
const historiesMax = 5_000

export interface EndOffsets extends Ends {
  /** Unlike `end`, which only has the results of the last poll, this may be outdated. */
  lastKnownEnd(topic: string, partition: number): number | undefined
  add(atMs: number, cluster: ClusterMetadata, reported: ReadonlyMap<string, number>, groups: readonly SampledGroup[]): void
  byBroker(): RateSample['brokers']
  topicRate(topic: string): number | null
  topicRates(): TopicRates
  total(): number | null
  /** Keeps these topics out of all rates until the returned function is called: an imported slice jumps to the offsets of its source. */
  ignoreGrowth(topics: readonly string[]): () => void
}

/**
 * Counts new records since the first sample. A plain sum of end offsets would jump when a partition is reported late, and fall
 * when a topic is recreated.
 */
interface Growth {
  readonly trend: Trend
  appended: number
}

const newGrowth = (): Growth => ({ trend: createTrend(3_000), appended: 0 })

function createIgnoredTopics() {
  let entries: { readonly topics: readonly string[]; pollsLeft: number }[] = []
  return {
    add(topics: readonly string[]): () => void {
      const entry = { topics, pollsLeft: Number.POSITIVE_INFINITY }
      entries.push(entry)
      // A poll that is already running may not see the last offsets, so the one after it is skipped too.
      return () => void (entry.pollsLeft = 2)
    },
    nextPoll(): ReadonlySet<string> {
      entries = entries.filter(it => it.pollsLeft > 0)
      for (const entry of entries) entry.pollsLeft -= 1
      return new Set(entries.flatMap(it => it.topics))
    },
  }
}

/** Tracks the end offsets of all partitions and the rates at which they grow. */
export function createEndOffsets(): EndOffsets {
  const now = new Map<string, number>()
  let lastReported: ReadonlyMap<string, number> = new Map()
  let topics: ClusterMetadata['topics'] = new Map()
  const histories = new Map<string, OffsetHistory>()
  const topicTrends = new Map<string, Growth>()
  const brokerTrends = new Map<number, Growth>()
  const total = newGrowth()
  /** Brokers and topics for which the last poll returned no partition. Their rates are unknown. */
  let unreported: ReadonlySet<number | string> = new Set()
  const topicRates = createRateHistories()
  const ignored = createIgnoredTopics()
  /** The topic ids of the previous poll; undefined during the first. */
  let topicIds: ReadonlySet<string> | undefined
  const removeDeleted = (cluster: ClusterMetadata) => {
    for (const topic of topicTrends.keys()) if (!cluster.topics.has(topic)) topicTrends.delete(topic)
    for (const key of now.keys()) {
      if (cluster.topics.has(key.slice(0, key.lastIndexOf('/')))) continue
      now.delete(key)
      histories.delete(key)
    }
  }
  return {
    add(atMs, cluster, reported, groups) {
      removeDeleted(cluster)
      const skipped = ignored.nextPoll()
      lastReported = reported
      topics = cluster.topics
      unreported = findUnreported(cluster, reported)
      const consumed = new Set(groups.flatMap(group => group.committed.map(it => keyOf(it.topic, it.partition))))
      for (const nodeId of cluster.brokers.keys()) if (!brokerTrends.has(nodeId)) brokerTrends.set(nodeId, newGrowth())
      for (const topic of cluster.topics.values()) {
        const isNew = topicIds !== undefined && !topicIds.has(topic.topicId)
        const ofTopic = topicTrends.get(topic.name) ?? newGrowth()
        topicTrends.set(topic.name, ofTopic)
        for (const { partition, leaderId } of topic.partitions) {
          const key = keyOf(topic.name, partition)
          const endOffset = reported.get(key)
          const before = now.get(key)
          if (endOffset === undefined) continue
          // All records of a new topic are growth. In other topics, the first offset of a partition does not show any growth yet.
          const grown = (before === undefined && !isNew) || skipped.has(topic.name) ? 0 : Math.max(0, endOffset - (before ?? 0))
          const broker = brokerTrends.get(leaderId)
          // Offset commits and transaction states are records too, but not application traffic.
          const produced = topic.isInternal ? 0 : grown
          if (broker !== undefined) broker.appended += produced
          ofTopic.appended += grown
          total.appended += produced
          now.set(key, endOffset)
          remember(histories, key, { atMs, endOffset }, consumed.has(key))
        }
        ofTopic.trend.add(atMs, ofTopic.appended)
      }
      topicIds = new Set([...cluster.topics.values()].map(topic => topic.topicId))
      for (const broker of brokerTrends.values()) broker.trend.add(atMs, broker.appended)
      total.trend.add(atMs, total.appended)
      topicRates.add(atMs, topicTrends)
    },
    partitionCount: topic => topics.get(topic)?.partitions.length ?? 0,
    end: at => lastReported.get(keyOf(at.topic, at.partition)),
    lastKnownEnd: (topic, partition) => now.get(keyOf(topic, partition)),
    history: at => histories.get(keyOf(at.topic, at.partition)),
    topicRate: topic => (unreported.has(topic) ? null : (topicTrends.get(topic)?.trend.perSecond() ?? null)),
    topicRates: topicRates.now,
    total: () => total.trend.perSecond(),
    ignoreGrowth: ignored.add,
    byBroker: () => ratesByBroker(brokerTrends, unreported),
  }
}

const ratesByBroker = (trends: ReadonlyMap<number, Growth>, unreported: ReadonlySet<number | string>): RateSample['brokers'] =>
  [...trends].flatMap(([brokerId, broker]) => {
    const recordsInPerSecond = unreported.has(brokerId) ? null : broker.trend.perSecond()
    return recordsInPerSecond === null ? [] : [{ brokerId, recordsInPerSecond, bytesInPerSecond: null }]
  })

function findUnreported(cluster: ClusterMetadata, reported: ReadonlyMap<string, number>): ReadonlySet<number | string> {
  const missing = new Set<number | string>()
  const present = new Set<number | string>()
  for (const { name, partitions } of cluster.topics.values())
    for (const { partition, leaderId } of partitions)
      if (leaderId >= 0) (reported.has(keyOf(name, partition)) ? present : missing).add(name).add(leaderId)
  return new Set([...missing].filter(it => !present.has(it)))
}

function remember(
  histories: Map<string, OffsetHistory>,
  key: string,
  at: { readonly atMs: number; readonly endOffset: number },
  isRead: boolean,
): void {
  let history = histories.get(key)
  if (history === undefined) {
    // If there are too many partitions, those that a group consumes take precedence.
    if (histories.size >= (isRead ? historiesMax : historiesMax / 2)) return
    history = createOffsetHistory()
    histories.set(key, history)
  }
  history.add(at.atMs, at.endOffset)
}
