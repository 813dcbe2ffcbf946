// Fetches the record that a lagging group will consume next, to learn what the end offsets cannot tell: how old it is, and
// whether there is a record at all.
// Example: a group is at offset 41 of a log that ends at 42. If a fetch at 41 returns a record, its timestamp gives the age of
// the lag. If it returns only a transaction marker, the group has in fact caught up.
// This is part of the sampler, which polls the cluster in the background. Each poll may take a new sample of a group's offsets and lags.
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import type { PartitionLag } from './partition-lag.ts'
import type { Probe } from '../polling/probe.ts'
import type { TrackedGroup } from './tracked-groups.ts'

const readsPerPoll = 32
/** Background fetches have a traffic budget for each topic. A fetch that finds it exhausted is retried after this long. */
const retryMs = 60_000
/** A longer lag is assumed to contain records, not just transaction markers. */
const markersMax = 50

/** The result of a fetch at one offset. */
type FetchResult =
  | { readonly kind: 'record'; readonly timestampMs: number }
  | { readonly kind: 'only-markers'; readonly untilOffset: number }
  | { readonly kind: 'budget-exhausted'; readonly retryAtMs: number }
  /** The fetch failed, or the record has no timestamp. It is not tried again. */
  | { readonly kind: 'unknown' }

interface PlannedRead {
  readonly group: TrackedGroup
  readonly partitionLag: PartitionLag
}

export interface TimestampsRequest {
  readonly atMs: number
  /** The groups that may need timestamps, with the most important ones first. */
  readonly groups: readonly TrackedGroup[]
  /** `timeOfNext` fetches at an offset. It returns the record's timestamp, null if unknown, or 'no record' if there are only markers. */
  readonly probe: Pick<Probe, 'timeOfNext'>
  readonly signal: AbortSignal
  readonly concurrency: number
  /** Whether the traffic budget allows a read for this group. Checked before each read. */
  readonly mayRead: (group: TrackedGroup) => boolean
  /** A small lag that is younger than this is not checked for transaction markers. */
  readonly markersAfterMs: number
}

/** Fetches the next records of lagging groups, a few per poll, and caches the results. */
export class UnreadRecords {
  readonly #offsets: ClusterOffsets
  /** Least recently used first. */
  readonly #results = new Map<string, FetchResult>()
  /** The size of the cache. Each committed offset may need an entry, so the caller raises this above their number. */
  entriesMax = 1_000

  constructor(offsets: ClusterOffsets) {
    this.#offsets = offsets
  }

  /** Returns the timestamp of the next record at this offset, if it has been fetched. */
  timestampMs(topicPartition: TopicPartition, offset: number): number | undefined {
    const result = this.#find(topicPartition, offset)
    return result?.kind === 'record' ? result.timestampMs : undefined
  }

  /** Returns the offset itself, or a later one if only transaction markers are known to lie between them. */
  pastMarkers(topicPartition: TopicPartition, offset: number): number {
    const result = this.#find(topicPartition, offset)
    return result?.kind === 'only-markers' ? result.untilOffset : offset
  }

  /** Fetches up to `readsPerPoll` records, and caches the results. The remaining ones are fetched in later polls. */
  async readTimestamps(request: TimestampsRequest): Promise<void> {
    const { atMs, probe, signal, concurrency, mayRead } = request
    await mapConcurrently([...this.#chooseReads(request)], concurrency, async ([key, { group, partitionLag }]) => {
      if (!mayRead(group)) return
      const { topic, partition } = partitionLag
      const position = { topic, partition, offset: findNextOffset(partitionLag), endOffset: partitionLag.endOffset ?? 0 }
      const result = await probe.timeOfNext(position, signal).then(
        time => toFetchResult(time, position.endOffset),
        (error: unknown) => toFailedResult(error, atMs),
      )
      setNewest(this.#results, key, result, this.entriesMax)
      // A lag is only computed when its group is sampled, so the group needs another sample to make use of the result.
      group.needsSampleForLagAge = true
    })
  }

  /**
   * Returns the reads for this poll, by cache key. It also clears `needsTimestamps` of a group that has nothing left to read, so that
   * later polls skip that group.
   */
  #chooseReads(request: TimestampsRequest): Map<string, PlannedRead> {
    const reads = new Map<string, PlannedRead>()
    for (const group of request.groups.filter(request.mayRead)) {
      const lastSample = group.lag.now
      const lagsToRead = lastSample.lags.list().filter(it => this.#needsRead(it, request))
      group.needsTimestamps = lagsToRead.length > 0
      for (const partitionLag of lagsToRead) {
        reads.set(this.#toKey(partitionLag, findNextOffset(partitionLag)), { group, partitionLag })
        if (reads.size === readsPerPoll) return reads
      }
    }
    return reads
  }

  /** A partition with lag is read if the lag's age is unknown or it may consist only of markers, unless the result is already cached. */
  #needsRead(partitionLag: PartitionLag, { atMs, markersAfterMs }: TimestampsRequest): boolean {
    if (!partitionLag.isBehind) return false
    const isAgeKnown = partitionLag.lagMs !== null
    const isReadUseful = !isAgeKnown || mayBeOnlyMarkers(partitionLag, markersAfterMs)
    if (!isReadUseful) return false
    const cachedResult = this.#find(partitionLag, findNextOffset(partitionLag))
    if (cachedResult === undefined) return true
    return cachedResult.kind === 'budget-exhausted' && cachedResult.retryAtMs <= atMs
  }

  /** Looks up a cached result, and marks it as recently used. */
  #find(topicPartition: TopicPartition, offset: number): FetchResult | undefined {
    if (this.#results.size === 0) return undefined
    const key = this.#toKey(topicPartition, offset)
    const result = this.#results.get(key)
    if (result !== undefined) setNewest(this.#results, key, result, this.entriesMax)
    return result
  }

  /** The key changes when the topic is recreated or a log is truncated, because the offset then refers to another record. */
  #toKey({ topic, partition }: TopicPartition, offset: number): string {
    const topicOffsets = this.#offsets.topics.get(topic)
    return `${topic} ${topicOffsets?.metadata.topicId} ${topicOffsets?.truncations} ${partition} ${offset}`
  }
}

/** Only a lag that is small and old is checked for markers. A busy group has a new offset in every poll, and would use up the budget. */
function mayBeOnlyMarkers(partitionLag: PartitionLag, markersAfterMs: number): boolean {
  const isLagSmall = (partitionLag.endOffset ?? 0) - findNextOffset(partitionLag) <= markersMax
  return isLagSmall && (partitionLag.lagMs ?? 0) >= markersAfterMs
}

function toFetchResult(time: number | 'no record' | null, endOffset: number): FetchResult {
  if (time === null) return { kind: 'unknown' }
  return time === 'no record' ? { kind: 'only-markers', untilOffset: endOffset } : { kind: 'record', timestampMs: time }
}

const toFailedResult = (error: unknown, atMs: number): FetchResult =>
  error instanceof BudgetExhausted ? { kind: 'budget-exhausted', retryAtMs: atMs + retryMs } : { kind: 'unknown' }

/** The committed offset, or the log start offset if retention has removed the records in between. */
const findNextOffset = ({ offset, removed }: PartitionLag): number => offset + removed
