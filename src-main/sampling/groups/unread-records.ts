// Fetches the record that a lagging group will consume next, to learn what the end offsets cannot tell: how old it is, and
// whether there is a record at all.
// Example: a group is at offset 41 of a log that ends at 42. If a fetch at 41 returns a record, its timestamp gives the age of
// the lag. If it returns only a transaction marker, the group has in fact caught up.
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import type { PartitionLag } from './partition-lag.ts'
import type { Probe } from '../polling/probe.ts'
import type { TrackedGroup } from './tracked-groups.ts'

const readsPerPoll = 32
/** How often to check whether a topic's exhausted budget has been renewed. */
const retryMs = 60_000
/** A longer lag is assumed to contain records, not just transaction markers. */
const markersMax = 50

/** The result of a fetch at one offset. No field is set if the fetch failed. */
interface NextRecord {
  readonly timestampMs?: number
  /** Set if there are only transaction markers up to this offset. */
  readonly markersUpTo?: number
  /** Set if the topic's read budget was exhausted. */
  readonly retryAtMs?: number
}

export interface TimestampsRequest {
  readonly atMs: number
  /** The most important come first. */
  readonly groups: readonly TrackedGroup[]
  readonly probe: Pick<Probe, 'timeOfNext'>
  readonly signal: AbortSignal
  readonly concurrency: number
  /** Checked before each read. */
  readonly mayRead: (group: TrackedGroup) => boolean
  /** A small lag that is younger than this is not checked for transaction markers. */
  readonly markersAfterMs: number
}

/** Reads these records a few at a time, and caches the results. */
export class UnreadRecords {
  readonly #offsets: ClusterOffsets
  /** Least recently used first. */
  readonly #nextRecords = new Map<string, NextRecord>()
  /** The size of the cache. The owner raises it above the number of committed offsets, so that no needed entry is evicted. */
  entriesMax = 1_000

  constructor(offsets: ClusterOffsets) {
    this.#offsets = offsets
  }

  timestampMs(at: TopicPartition, offset: number): number | undefined {
    return this.#find(at, offset)?.timestampMs
  }

  /** Returns the offset itself, or a later one if only transaction markers are known to lie between them. */
  pastMarkers(at: TopicPartition, offset: number): number {
    return this.#find(at, offset)?.markersUpTo ?? offset
  }

  /** Reads a few records. Groups that still lack some keep `needsTimestamps`, and get them in later polls. */
  async readTimestamps(request: TimestampsRequest): Promise<void> {
    const { atMs, probe, signal, concurrency, mayRead } = request
    await mapConcurrently([...this.#chooseReads(request)], concurrency, async ([key, { group, at: partitionLag }]) => {
      if (!mayRead(group)) return
      const { topic, partition } = partitionLag
      const position = { topic, partition, offset: findNextOffset(partitionLag), endOffset: partitionLag.endOffset ?? 0 }
      const nextRecord = await probe.timeOfNext(position, signal).then(
        time => toNextRecord(time, position.endOffset),
        (error: unknown): NextRecord => (error instanceof BudgetExhausted ? { retryAtMs: atMs + retryMs } : {}),
      )
      setNewest(this.#nextRecords, key, nextRecord, this.entriesMax)
      // The result only counts from the group's next sample on.
      group.needsSampleForLagAge = true
    })
  }

  /** Returns the reads for this poll, by cache key. Also updates `needsTimestamps` of each group that it checks. */
  #chooseReads(request: TimestampsRequest): Map<string, { readonly group: TrackedGroup; readonly at: PartitionLag }> {
    const reads = new Map<string, { readonly group: TrackedGroup; readonly at: PartitionLag }>()
    for (const group of request.groups.filter(request.mayRead)) {
      const unreadPartitions = group.lag.now.lags.list().filter(at => this.#needsRead(at, request))
      group.needsTimestamps = unreadPartitions.length > 0
      for (const at of unreadPartitions) {
        reads.set(this.#toKey(at, findNextOffset(at)), { group, at })
        if (reads.size === readsPerPoll) return reads
      }
    }
    return reads
  }

  #needsRead(partitionLag: PartitionLag, { atMs, markersAfterMs }: TimestampsRequest): boolean {
    if (!partitionLag.isBehind) return false
    const nextOffset = findNextOffset(partitionLag)
    // Only a lag that has lasted is checked for markers. A busy group has a new offset in every poll, and would use up the read budget.
    const isLagSmall = (partitionLag.endOffset ?? 0) - nextOffset <= markersMax
    const mayBeMarkers = isLagSmall && (partitionLag.lagMs ?? 0) >= markersAfterMs
    const isAgeKnown = partitionLag.lagMs !== null
    if (isAgeKnown && !mayBeMarkers) return false
    const nextRecord = this.#find(partitionLag, nextOffset)
    if (nextRecord === undefined) return true
    return nextRecord.retryAtMs !== undefined && nextRecord.retryAtMs <= atMs
  }

  /** Looks up a cached result, and marks it as recently used. */
  #find(at: TopicPartition, offset: number): NextRecord | undefined {
    if (this.#nextRecords.size === 0) return undefined
    const key = this.#toKey(at, offset)
    const nextRecord = this.#nextRecords.get(key)
    if (nextRecord !== undefined) setNewest(this.#nextRecords, key, nextRecord, this.entriesMax)
    return nextRecord
  }

  /** The key changes when the topic is recreated or a log is truncated, because the offset then refers to another record. */
  #toKey({ topic, partition }: TopicPartition, offset: number): string {
    const topicOffsets = this.#offsets.topics.get(topic)
    return `${topic} ${topicOffsets?.metadata.topicId} ${topicOffsets?.truncations} ${partition} ${offset}`
  }
}

function toNextRecord(time: number | 'no record' | null, endOffset: number): NextRecord {
  if (time === null) return {}
  return time === 'no record' ? { markersUpTo: endOffset } : { timestampMs: time }
}

/** The committed offset, or the log start offset if retention has removed the records in between. */
const findNextOffset = ({ offset, removed }: PartitionLag): number => offset + removed
