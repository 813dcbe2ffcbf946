// A group whose committed offset doesn't move although it has a lag is *stalled*. That need not be its own fault, so this file finds out
// what lies ahead of it: records, only transaction markers, or an open transaction that holds back read_committed consumers.
// Example: a group at offset 10 of a log that ends at 11 has a lag of 1, but nothing to consume if offset 10 is a commit marker.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { fetchFirstRecordOffset, findHeldPartitions, type HeldPartitions } from '../../admin/transactions/open-transactions.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type { HeldPartition } from '../../contract/views/transactions.ts'
import type { DenialCache } from '../../sampling/polling/denial-cache.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'

type Offset = TopicPartition & { readonly offset: number }

interface ObstacleSources {
  readonly client: KafkaClient
  /** Its `guard` runs a request, unless one with the same name has recently failed with an authorization error. */
  readonly denials: DenialCache
  readonly endOffset: (topic: string, partition: number) => number | undefined
  readonly nowMs: () => number
  /** The number of partitions that one call of `checkRecords` may fetch from. */
  readonly fetchesMax: number
}

/** The result of fetching from a committed offset. */
interface RecordCheck {
  /** Where the fetched range ended: at the partition's end offset, unless the lag was high. */
  readonly end: number
  /** Null if there are only markers. Undefined if the fetch failed. */
  readonly firstRecordOffset: number | null | undefined
}

/** A lag of up to this many offsets may consist only of transaction markers. A higher one is assumed to include records. */
export const markersMax = 50
const fetchConcurrency = 8
/** How long the result of `checkTransactions` is reused. */
const transactionsMaxAgeMs = 3_000

const toOffsetKey = ({ topic, partition, offset }: Offset): string => `${topic}/${partition} ${offset}`

/** The two `check…` methods send the requests. Their results can then be read from `hasRecordsFrom` and `held`. */
export class GroupObstacles {
  readonly #sources: ObstacleSources
  /** The results for the offsets at which groups are currently stalled. */
  #checks = new Map<string, RecordCheck>()
  #transactionsCheckedMs = Number.NEGATIVE_INFINITY
  /** The partitions in which an open transaction holds back read_committed consumers. */
  held: readonly HeldPartition[] = []

  constructor(sources: ObstacleSources) {
    this.#sources = sources
  }

  /** False if only transaction markers follow the offset. Undefined if that has not been checked up to the current end. */
  readonly hasRecordsFrom = (committed: Offset): boolean | undefined => {
    const end = this.#findEnd(committed)
    if (end - committed.offset > markersMax) return true
    if (this.findFirstRecord(committed) !== undefined) return true
    const check = this.#checks.get(toOffsetKey(committed))
    // A check that has found no records is outdated once the partition has grown.
    return check?.end === end && check.firstRecordOffset === null ? false : undefined
  }

  /** The offset of the first record from the committed offset on, if it has been fetched. */
  readonly findFirstRecord = (committed: Offset): number | undefined =>
    this.#checks.get(toOffsetKey(committed))?.firstRecordOffset ?? undefined

  /** Fetches from the committed offsets of stalled groups. A high lag surely has records, so it is fetched only if it is also in `toName`. */
  async checkRecords(stalled: readonly Offset[], signal: AbortSignal, toName: readonly Offset[] = []): Promise<void> {
    const { client, denials, fetchesMax } = this.#sources
    const stalledByKey = new Map([...stalled, ...toName].map(it => [toOffsetKey(it), it]))
    this.#checks = new Map([...this.#checks].filter(([key]) => stalledByKey.has(key)))
    const keysToName = new Set(toName.map(toOffsetKey))
    const uncheckedOffsets = [...stalledByKey.values()].filter(it => this.#needsFetch(it, keysToName.has(toOffsetKey(it))))
    await mapConcurrently(uncheckedOffsets.slice(0, fetchesMax), fetchConcurrency, async committed => {
      const end = this.#findFetchEnd(committed)
      const read = () => fetchFirstRecordOffset(client, committed, end, signal)
      const firstRecordOffset = await denials.guard(`Fetch ${committed.topic}`, read).catch(() => undefined)
      if (!signal.aborted) this.#checks.set(toOffsetKey(committed), { end, firstRecordOffset })
    })
  }

  /** Once a record has been found, that result stays valid. Any other is valid until the partition grows within the range that is fetched. */
  #needsFetch(committed: Offset, mustName: boolean): boolean {
    const isKnown = mustName ? this.findFirstRecord(committed) !== undefined : this.hasRecordsFrom(committed) === true
    const lastCheck = this.#checks.get(toOffsetKey(committed))
    return !isKnown && lastCheck?.end !== this.#findFetchEnd(committed)
  }

  #findFetchEnd(committed: Offset): number {
    return Math.min(this.#findEnd(committed), committed.offset + markersMax + 1)
  }

  /** Looks for open transactions in the topics on which groups are stalled, and stores the affected partitions in `held`. */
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
    if (Math.abs(nowMs() - this.#transactionsCheckedMs) < transactionsMaxAgeMs) return
    this.#transactionsCheckedMs = nowMs()
    const topicNames = new Set(stalled.map(it => it.topic))
    const topics = new Map([...cluster.topics].filter(([name]) => topicNames.has(name)))
    const groups = allGroups.filter(group => group.topics.some(topic => topicNames.has(topic)))
    // No transactions are known in advance, so `findHeldPartitions` fetches those that it needs.
    const sources = { transactions: [], groups, cluster: { ...cluster, topics }, nowMs, signal }
    const result = await findHeldPartitions(client, sources).catch(() => undefined)
    // After a timeout, the previous result is kept, because those transactions may still be open. Any other failure clears it.
    const hasTimedOut = result === undefined && signal.aborted
    if (hasTimedOut) return
    const { held: withKnownProducer = [], unnamed: withUnknownProducer = [] } = result ?? {}
    this.held = [...withKnownProducer, ...withUnknownProducer.map(it => toHeldByUnknownProducer(it, groups, nowMs()))]
  }

  /** Makes the next `checkTransactions` send its requests, however recent the last ones are. */
  expire(): void {
    this.#transactionsCheckedMs = Number.NEGATIVE_INFINITY
  }

  #findEnd({ topic, partition }: TopicPartition): number {
    return this.#sources.endOffset(topic, partition) ?? 0
  }
}

/**
 * A last stable offset below the end offset proves that a transaction is open. Its producer may still be unknown, for example if the user
 * is not authorized to read the topic. This describes such a partition, with placeholders for all that is unknown.
 */
function toHeldByUnknownProducer(
  partitionEnds: HeldPartitions['unnamed'][number],
  groups: readonly SampledGroup[],
  nowMs: number,
): HeldPartition {
  // The offset just before the transaction may be a marker, which a consumer does not commit. A group at that offset is waiting too.
  const hasReachedTransaction = ({ topic, partition, offset }: Offset) =>
    topic === partitionEnds.topic && partition === partitionEnds.partition && offset >= partitionEnds.lastStableOffset - 1
  const waitingGroups = groups.filter(it => it.committed.some(hasReachedTransaction)).map(it => it.group)
  const unknownProducer = { producerId: -1, producerEpoch: -1, transactionalId: null, isHanging: false }
  // The transaction's age is unknown too. It is treated as just active, and so not as blocking the group for too long.
  const unknownAge = { lastWrittenAtMs: nowMs, lastActiveAtMs: nowMs, isBlocking: false }
  return { ...partitionEnds, ...unknownProducer, ...unknownAge, waitingGroups }
}
