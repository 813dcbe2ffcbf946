import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { findHeldPartitions, hasRecordsFrom, type HeldPartitions } from '../../../admin/transactions/open-transactions.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import type { HeldPartition } from '../../../contract/views/transactions.ts'
import type { DenialCache } from '../../../sampling/polling/denial-cache.ts'
import type { SampledGroup } from '../../../sampling/polling/probe.ts'

type Offset = TopicPartition & { readonly offset: number }

interface ObstacleSources {
  readonly client: KafkaClient
  /** Keeps requests from being repeated after an authorization error. */
  readonly denials: DenialCache
  readonly endOffset: (topic: string, partition: number) => number | undefined
  readonly nowMs: () => number
  /** The number of partitions that one call of `checkRecords` may fetch from. */
  readonly fetchesMax: number
}

/** A lag of up to this many offsets may consist only of transaction markers. A higher one is assumed to include records. */
export const markersMax = 50
const fetchConcurrency = 8
/** How long the result of `checkTransactions` is reused. */
const heldMaxAgeMs = 3_000

const toOffsetKey = ({ topic, partition, offset }: Offset): string => `${topic}/${partition} ${offset}`

/**
 * Finds out what lies ahead of stalled groups: an open transaction, only transaction markers, or records. If a request fails,
 * that stays unknown. Example: a group at offset 10 of a log that ends at 11 has a lag of 1, but nothing to consume if offset 10
 * is a commit marker.
 */
export class GroupObstacles {
  readonly #sources: ObstacleSources
  /** Results for the offsets at which groups are currently stalled. `end` is the end offset at the time of the fetch. */
  #checks = new Map<string, { readonly end: number; readonly hasRecords: boolean | undefined }>()
  #heldAtMs = Number.NEGATIVE_INFINITY
  /** The partitions in which an open transaction holds back read_committed consumers. */
  held: readonly HeldPartition[] = []

  constructor(sources: ObstacleSources) {
    this.#sources = sources
  }

  /** False if only transaction markers follow the offset. Undefined if that has not been checked up to the current end. */
  readonly hasRecordsFrom = (committed: Offset): boolean | undefined => {
    const end = this.#findEnd(committed)
    if (end - committed.offset > markersMax) return true
    const check = this.#checks.get(toOffsetKey(committed))
    if (check?.hasRecords === true) return true
    return check?.end === end ? check.hasRecords : undefined
  }

  /** Updates `hasRecordsFrom` for these offsets. */
  async checkRecords(stalled: readonly Offset[], signal: AbortSignal): Promise<void> {
    const { client, denials, fetchesMax } = this.#sources
    const offsets = new Map(stalled.map(it => [toOffsetKey(it), it]))
    this.#checks = new Map([...this.#checks].filter(([key]) => offsets.has(key)))
    const uncheckedOffsets = [...offsets].filter(([key, committed]) => {
      const check = this.#checks.get(key)
      const end = this.#findEnd(committed)
      return end - committed.offset <= markersMax && check?.hasRecords !== true && check?.end !== end
    })
    await mapConcurrently(uncheckedOffsets.slice(0, fetchesMax), fetchConcurrency, async ([key, committed]) => {
      const end = this.#findEnd(committed)
      const read = () => hasRecordsFrom(client, committed, end, signal)
      const hasRecords = await denials.guard(`Fetch ${committed.topic}`, read).catch(() => undefined)
      if (!signal.aborted) this.#checks.set(key, { end, hasRecords })
    })
  }

  /** Updates `held` for the topics of these offsets. */
  async checkTransactions(
    { cluster, groups: allGroups }: { readonly cluster: ClusterMetadata; readonly groups: readonly SampledGroup[] },
    stalled: readonly Offset[],
    signal: AbortSignal,
  ): Promise<void> {
    const { client, nowMs } = this.#sources
    if (stalled.length === 0) {
      this.held = []
      return
    }
    if (Math.abs(nowMs() - this.#heldAtMs) < heldMaxAgeMs) return
    this.#heldAtMs = nowMs()
    const topicNames = new Set(stalled.map(it => it.topic))
    const topics = new Map([...cluster.topics].filter(([name]) => topicNames.has(name)))
    const groups = allGroups.filter(group => group.topics.some(topic => topicNames.has(topic)))
    const sources = { transactions: [], groups, cluster: { ...cluster, topics }, nowMs, signal }
    const result = await findHeldPartitions(client, sources).catch(() => undefined)
    // Keep the previous result after a timeout: a slow cluster has not ended its transactions.
    if (result === undefined && signal.aborted) return
    // In the `unnamed` partitions, the last stable offset shows an open transaction, but its producer is unknown.
    this.held = [...(result?.held ?? []), ...(result?.unnamed ?? []).map(it => toHeldByUnknownProducer(it, groups, nowMs()))]
  }

  /** Makes the next `checkTransactions` send its requests, however recent the last ones are. */
  expire(): void {
    this.#heldAtMs = Number.NEGATIVE_INFINITY
  }

  #findEnd({ topic, partition }: TopicPartition): number {
    return this.#sources.endOffset(topic, partition) ?? 0
  }
}

/**
 * Describes a transaction whose producer is unknown, as for a user who may not read the topic. A group counts as waiting for it
 * if it is at most one offset before the last stable offset, because that one may be a marker.
 */
function toHeldByUnknownProducer(
  partitionEnds: HeldPartitions['unnamed'][number],
  groups: readonly SampledGroup[],
  nowMs: number,
): HeldPartition {
  const hasReachedTransaction = ({ topic, partition, offset }: Offset) =>
    topic === partitionEnds.topic && partition === partitionEnds.partition && offset >= partitionEnds.lastStableOffset - 1
  const waitingGroups = groups.filter(it => it.committed.some(hasReachedTransaction)).map(it => it.group)
  const producer = { producerId: -1, producerEpoch: -1, transactionalId: null, isHanging: false }
  return { ...partitionEnds, ...producer, lastWrittenAtMs: nowMs, lastActiveAtMs: nowMs, isBlocking: false, waitingGroups }
}
