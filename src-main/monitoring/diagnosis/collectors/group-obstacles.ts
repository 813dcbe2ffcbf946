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
  readonly denials: DenialCache
  readonly endOffset: (topic: string, partition: number) => number | undefined
  readonly nowMs: () => number
  /** The number of partitions that one call of `checkRecords` may fetch from. */
  readonly fetchesMax: number
}

/** A higher lag is assumed to include real records, without fetching them. */
export const markersMax = 50
const fetchConcurrency = 8
const heldMaxAgeMs = 3_000

const toOffsetKey = ({ topic, partition, offset }: Offset): string => `${topic}/${partition} ${offset}`

/**
 * Finds out what lies ahead of stalled groups: an open transaction, only transaction markers, or records. If a request fails, that
 * stays unknown.
 */
export class GroupObstacles {
  readonly #sources: ObstacleSources
  /** Results for the offsets at which groups are currently stalled. `end` is the end offset at the time of the fetch. */
  #checks = new Map<string, { readonly end: number; readonly hasRecords: boolean | undefined }>()
  #heldAtMs = Number.NEGATIVE_INFINITY
  held: readonly HeldPartition[] = []

  constructor(sources: ObstacleSources) {
    this.#sources = sources
  }

  /** False if only transaction markers follow the offset. Undefined if that has not been checked up to the current end. */
  readonly hasRecordsFrom = (at: Offset): boolean | undefined => {
    const end = this.#findEnd(at)
    if (end - at.offset > markersMax) return true
    const check = this.#checks.get(toOffsetKey(at))
    if (check?.hasRecords === true) return true
    return check?.end === end ? check.hasRecords : undefined
  }

  /** Updates `hasRecordsFrom` for these offsets. */
  async checkRecords(stalled: readonly Offset[], signal: AbortSignal): Promise<void> {
    const { client, denials, fetchesMax } = this.#sources
    const offsets = new Map(stalled.map(it => [toOffsetKey(it), it]))
    this.#checks = new Map([...this.#checks].filter(([key]) => offsets.has(key)))
    const due = [...offsets].filter(([key, at]) => {
      const check = this.#checks.get(key)
      const end = this.#findEnd(at)
      return end - at.offset <= markersMax && check?.hasRecords !== true && check?.end !== end
    })
    await mapConcurrently(due.slice(0, fetchesMax), fetchConcurrency, async ([key, at]) => {
      const end = this.#findEnd(at)
      const read = () => hasRecordsFrom(client, at, end, signal)
      const hasRecords = await denials.guard(`Fetch ${at.topic}`, read).catch(() => undefined)
      if (!signal.aborted) this.#checks.set(key, { end, hasRecords })
    })
  }

  /** Updates `held` for the topics of these offsets. */
  async checkTransactions(
    { cluster, groups: all }: { readonly cluster: ClusterMetadata; readonly groups: readonly SampledGroup[] },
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
    const names = new Set(stalled.map(it => it.topic))
    const topics = new Map([...cluster.topics].filter(([name]) => names.has(name)))
    const groups = all.filter(group => group.topics.some(topic => names.has(topic)))
    const sources = { transactions: [], groups, cluster: { ...cluster, topics }, nowMs, signal }
    const found = await findHeldPartitions(client, sources).catch(() => undefined)
    // Keep the previous result after a timeout: a slow cluster has not ended its transactions.
    if (found === undefined && signal.aborted) return
    this.held = [...(found?.held ?? []), ...(found?.unnamed ?? []).map(it => heldByUnknown(it, groups, nowMs()))]
  }

  /** Makes the next `checkTransactions` send its requests, however recent the last ones are. */
  expire(): void {
    this.#heldAtMs = Number.NEGATIVE_INFINITY
  }

  #findEnd({ topic, partition }: TopicPartition): number {
    return this.#sources.endOffset(topic, partition) ?? 0
  }
}

/** The fallback for a user who may not read the topic. It allows for one marker between a group and the transaction. */
function heldByUnknown(ends: HeldPartitions['unnamed'][number], groups: readonly SampledGroup[], nowMs: number): HeldPartition {
  const hasReachedTransaction = ({ topic, partition, offset }: Offset) =>
    topic === ends.topic && partition === ends.partition && offset >= ends.lastStableOffset - 1
  const waitingGroups = groups.filter(it => it.committed.some(hasReachedTransaction)).map(it => it.group)
  const producer = { producerId: -1, producerEpoch: -1, transactionalId: null, isHanging: false }
  return { ...ends, ...producer, lastWrittenAtMs: nowMs, lastActiveAtMs: nowMs, isBlocking: false, waitingGroups }
}
