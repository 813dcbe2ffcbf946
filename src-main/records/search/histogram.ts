// Counts a topic's records over time without reading them all. ListOffsets finds the offset at each edge between two time buckets, and
// the difference between two such offsets is a bucket's count. That only works if a partition's timestamps ascend. For other partitions,
// the counts are estimated from sampled records. Sampling has a download budget, and throws `BudgetExhausted` when it is used up.
import { listOffsets, type OffsetAnswer, type OffsetSpec } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { once } from '../../base/once.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { Histogram } from '../../contract/views/search.ts'
import { roundDurationsMs } from '../../shared/time/time-units.ts'
import { detectOddTime } from '../../shared/time/record-time.ts'
import { BudgetExhausted } from '../reading/background-reads.ts'
import { BatchCache } from '../reading/batch-cache.ts'
import { TopicReader } from '../reading/topic-reader.ts'
import { backwardCursor, forwardCursor, type PartitionCursor } from '../reading/partition-cursor.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { ReadLimits } from '../reading/partition-source.ts'
import { resolvePartitions } from '../reading/start-offsets.ts'
import {
  sampledCounts,
  sampleTimestamps,
  areTimestampsAscending,
  type SampledTime,
  type Buckets,
} from '../reading/sampled-times.ts'

/** Limits the offset lookups, one per bucket and partition. A topic with many partitions gets fewer buckets. */
const lookupsMax = 4_000
/** The fetch size for reading one record: larger than a typical batch, yet small enough to fetch many partitions at once. */
const readBytes = 20_000
/** Samples per partition: to check whether timestamps ascend, and to draw the histogram if they don't. */
const samples = { toCheck: 12, toDraw: 96 }
/** The number of reads allowed for finding an undamaged record. */
const readsMax = 20

/**
 * Computes the histogram, or returns it from the cache if the topic's offsets have not changed. Calls `onMarker` if it comes across a
 * transaction marker. Markers take up offsets, so the caller then knows that the counts are only upper bounds.
 */
export async function computeHistogram(
  client: KafkaClient,
  request: ParsedOf<'records.histogram'>,
  signal: AbortSignal,
  onMarker: (topic: TopicMetadata) => void,
  cache: HistogramCache = (_key, count) => count(),
): Promise<Histogram> {
  const topic = await client.topic(request.topic, { signal })
  const partitions = resolvePartitions(request.partitions, topic.partitions.length)
  const missing = new Set<string>()
  // Sends ListOffsets for all partitions, and notes those that fail in `missing`.
  const lookUp = async (at: OffsetSpec) => {
    const responses = await listOffsets(
      client,
      partitions.map(partition => ({ topic: request.topic, partition, at })),
      { signal, timeoutMs: 5_000 },
    )
    for (const it of responses) if (it.error !== 'NONE') missing.add(`partition ${it.partition} (${it.error})`)
    return responses
  }
  const [starts, ends] = await Promise.all([lookUp('earliest'), lookUp('latest')])
  const extractOffsets = (responses: readonly OffsetAnswer[]) => responses.map(it => Math.max(0, it.offset))
  const log = {
    partitions,
    starts: extractOffsets(starts),
    endOffsets: extractOffsets(ends),
    signal,
    lookUp,
    onMarker: () => onMarker(topic),
  }
  const key = JSON.stringify([request, topic.topicId, log.starts, log.endOffsets, [...missing]])
  return await cache(key, () => countBuckets(new BatchCache(client).wrap(), request, log, missing))
}

/** `missing` describes what the histogram leaves out. This function adds to it, and so does `log.lookUp` when a partition fails. */
async function countBuckets(
  client: KafkaClient,
  request: ParsedOf<'records.histogram'>,
  log: Omit<TopicOffsets, 'nowMs' | 'sampled'>,
  missing: Set<string>,
): Promise<Histogram> {
  const { partitions, starts, endOffsets, signal, lookUp } = log
  const nonEmptyPartitions = partitions
    .map((partition, index) => ({ partition, start: starts[index] ?? 0, end: endOffsets[index] ?? 0 }))
    .filter(({ start, end }) => start < end)
  let isOverBudget = false
  const sampling = { signal, onError: (error: unknown) => void (isOverBudget ||= error instanceof BudgetExhausted) }

  // 1. Choose the time range and the buckets.
  const checkSamples = await sampleTimestamps(client, request.topic, nonEmptyPartitions, {
    ...sampling,
    samples: samples.toCheck,
  })
  const range = await findTimeRange(client, request, { ...log, sampled: [...checkSamples.values()].flat(), nowMs: Date.now() })
  if (range === undefined || 'reason' in range)
    return { fromMs: 0, toMs: 0, bucketMs: 0, counts: [], total: 0, missing: [...missing], ...range }
  const countMax = Math.max(1, Math.min(request.buckets, Math.floor(lookupsMax / partitions.length)))
  const buckets = request.roundBuckets ? roundBuckets(range, countMax) : equalBuckets(range, countMax)
  const { fromMs, bucketMs, count: bucketCount } = buckets

  // 2. Take more samples from the partitions whose timestamps go back by more than two buckets.
  const unordered = nonEmptyPartitions.filter(
    ({ partition }) => !areTimestampsAscending(checkSamples.get(partition) ?? [], 2 * bucketMs),
  )
  const isOrdered = partitions.map(partition => unordered.every(it => it.partition !== partition))
  const unorderedSamples = await sampleTimestamps(client, request.topic, unordered, { ...sampling, samples: samples.toDraw })

  // 3. For each bucket edge, look up the offsets of the other partitions. Without a record after the edge, the end offset applies.
  const offsetsByEdge = await Promise.all(
    Array.from({ length: bucketCount + 1 }, async (_, edgeIndex) => {
      const responses = await lookUp({ timestampMs: fromMs + edgeIndex * bucketMs })
      const edgeOffsets = responses.map((it, index) => (it.offset < 0 ? (endOffsets[index] as number) : it.offset))
      return edgeOffsets.filter((_, index) => isOrdered[index])
    }),
  )

  // 4. Add the estimates to the exact counts.
  const estimatesByPartition = [...unorderedSamples.values()].map(times => sampledCounts(times, buckets))
  const exactCounts = bucketCounts(risingSums(offsetsByEdge))
  const counts = exactCounts.map((count, bucket) => estimatesByPartition.reduce((sum, it) => sum + (it[bucket] ?? 0), count))
  const offsets = partitions
    .filter((_, index) => isOrdered[index])
    .map((partition, index) => ({ partition, edges: offsetsByEdge.map(edgeOffsets => edgeOffsets[index] as number) }))
  const total = counts.reduce((sum, count) => sum + count, 0)
  const undatedCount = range.hasOtherTimes ? sumOf(endOffsets) - sumOf(starts) - total : 0
  if (undatedCount > 0)
    missing.add(`${undatedCount} ${undatedCount === 1 ? 'record has an invalid timestamp' : 'records have invalid timestamps'}`)
  return {
    fromMs,
    toMs: fromMs + bucketCount * bucketMs,
    bucketMs,
    counts,
    total,
    missing: [...missing],
    ...(unordered.length === 0 ? {} : { isEstimate: true }),
    ...(isOverBudget ? { isOverBudget } : {}),
    ...(request.withOffsets ? { offsets } : {}),
  }
}

type TimeSpan = Pick<Range, 'fromMs' | 'toMs'>

const equalBuckets = ({ fromMs, toMs }: TimeSpan, count: number): Buckets => ({
  fromMs,
  bucketMs: Math.max(1, Math.ceil((toMs - fromMs + 1) / count)),
  count,
})

/** At most `countMax` buckets that begin and end at round times, so that they stay the same while records are added. */
export function roundBuckets(span: TimeSpan, countMax: number): Buckets {
  const candidates = roundDurationsMs.map(bucketMs => {
    const first = Math.floor(span.fromMs / bucketMs)
    return { fromMs: first * bucketMs, bucketMs, count: Math.floor(span.toMs / bucketMs) - first + 1 }
  })
  return candidates.find(({ count }) => count <= countMax) ?? equalBuckets(span, countMax)
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0)

/**
 * Sums the offsets of all partitions at each bucket edge. Offsets must not decrease from one edge to the next: where a broker found none
 * because of an unreadable batch, the offset of the next edge is used.
 */
export function risingSums(edges: readonly (readonly number[])[]): number[] {
  // Going backwards from the last edge, this holds each partition's lowest offset so far.
  const lowest = [...(edges.at(-1) ?? [])]
  return edges
    .toReversed()
    .map(offsets => {
      for (const [index, offset] of offsets.entries()) lowest[index] = Math.min(lowest[index] ?? offset, offset)
      return lowest.reduce((sum, offset) => sum + offset, 0)
    })
    .toReversed()
}

/** Turns offsets at bucket edges into counts. A bucket whose end lies before its start, because timestamps decrease, counts as empty. */
export function bucketCounts(edges: readonly number[]): number[] {
  const counts: number[] = []
  let reached = edges[0] ?? 0
  for (const edge of edges.slice(1)) {
    counts.push(Math.max(0, edge - reached))
    reached = Math.max(reached, edge)
  }
  return counts
}

/** What is known about the topic's partitions. `starts`, `endOffsets` and the results of `lookUp` are in the order of `partitions`. */
interface TopicOffsets {
  readonly partitions: readonly number[]
  readonly starts: readonly number[]
  readonly endOffsets: readonly number[]
  readonly signal: AbortSignal
  readonly nowMs: number
  readonly onMarker: () => void
  /** Samples from the middle, which may be older or newer than the first and last records. */
  readonly sampled: readonly SampledTime[]
  readonly lookUp: (at: OffsetSpec) => Promise<readonly OffsetAnswer[]>
}

interface Range {
  readonly fromMs: number
  readonly toMs: number
  /** True when some records have timestamps that are not dates. */
  readonly hasOtherTimes: boolean
}

/**
 * Returns the requested time range, or else that of all records. Returns undefined for an empty topic, or a reason if no range can be
 * determined.
 */
async function findTimeRange(
  client: KafkaClient,
  request: ParsedOf<'records.histogram'>,
  log: TopicOffsets,
): Promise<Range | { readonly reason: string } | undefined> {
  const { fromMs, toMs } = request
  if (fromMs !== null && toMs !== null) return fromMs < toMs ? { fromMs, toMs, hasOtherTimes: false } : undefined
  const nonEmptyPartitions = log.partitions.flatMap((partition, index) => {
    const start = log.starts[index] as number
    const end = log.endOffsets[index] as number
    return start < end ? [{ partition, start, end }] : []
  })
  if (nonEmptyPartitions.length === 0) return undefined
  const source = new TopicReader(client, { topic: request.topic, isolation: 'read-uncommitted' })
  const expectedRecordCount = 1
  const cursors = nonEmptyPartitions.map(({ partition, start, end }) => {
    const bounds = { startOffset: start, endOffset: end }
    const options = { partition, source, bounds, include: ({ damage }: LogRecord) => damage === undefined }
    return { first: forwardCursor(options, start, expectedRecordCount), last: backwardCursor(options, end, expectedRecordCount) }
  })
  const firstCursors = cursors.map(it => it.first)
  const lastCursors = cursors.map(it => it.last)
  const [firsts, lasts] = await Promise.all([
    readTimestamps(client, request.topic, log, firstCursors, { timestampMs: 0 }),
    readTimestamps(client, request.topic, log, lastCursors, 'maxTimestamp'),
  ])
  // If a partition starts with invalid timestamps, a lookup by timestamp finds the first valid one.
  const firstValidRecords = firsts.every(isDate) ? [] : await log.lookUp({ timestampMs: earliestDateMs })
  const range = datesOf({
    firsts,
    lasts,
    nowMs: log.nowMs,
    found: [...firstValidRecords, ...log.sampled].map(it => it.timestampMs),
  })
  if (range === undefined || 'reason' in range) return range
  const from = fromMs ?? range.fromMs
  return {
    fromMs: from,
    toMs: toMs ?? Math.max(from + 1, range.toMs),
    hasOtherTimes: fromMs === null && toMs === null && range.hasOtherTimes,
  }
}

/** Reads the timestamp of each cursor's first record. If the download budget is used up, ListOffsets with `fallback` provides it. */
function readTimestamps(
  client: KafkaClient,
  topic: string,
  log: TopicOffsets,
  cursors: readonly PartitionCursor[],
  fallback: OffsetSpec,
): Promise<(number | undefined)[]> {
  const lookUpTimes = once(() => findTimestamps(client, topic, log, fallback))
  return Promise.all(
    cursors.map(async cursor => {
      try {
        const record = await readFirstRecord(cursor, { bytesMax: readBytes, signal: log.signal })
        if (record !== undefined && record.control !== null) log.onMarker()
        return record?.timestampMs
      } catch (error) {
        if (!(error instanceof BudgetExhausted)) throw error
        // Brokers before Kafka 3.0 cannot look up the maximum timestamp, so the current time is used instead.
        return (await lookUpTimes()).get(cursor.partition) ?? (fallback === 'maxTimestamp' ? log.nowMs : undefined)
      }
    }),
  )
}

/** Finds a timestamp in each partition without fetching records. */
async function findTimestamps(client: KafkaClient, topic: string, { partitions, signal }: TopicOffsets, at: OffsetSpec) {
  const positions = partitions.map(partition => ({ topic, partition, at }))
  const found = await listOffsets(client, positions, { signal, timeoutMs: 5_000 }).catch(() => [])
  signal.throwIfAborted()
  return new Map(found.filter(it => it.timestampMs >= 0).map(it => [it.partition, it.timestampMs]))
}

/** Timestamps of the first and last record of each partition (undefined if not read), and of records that were found by time. */
export interface EdgeTimes {
  readonly firsts: readonly (number | undefined)[]
  readonly lasts: readonly (number | undefined)[]
  readonly found: readonly number[]
  readonly nowMs: number
}

/** Returns the range of the plausible timestamps (dates), or the reason why there are none. Undefined if no record was read. */
export function datesOf({ firsts, lasts, found, nowMs }: EdgeTimes): Range | { readonly reason: string } | undefined {
  const known = [...firsts, ...lasts].filter(time => time !== undefined)
  const dates = [...known, ...found].filter(isDate)
  if (known.length === 0) return undefined
  if (dates.length === 0) return { reason: explainNoDates(known) }
  const isOdd = (time: number | undefined) => time !== undefined && detectOddTime(time) !== undefined
  // If the last record has no valid timestamp, the newest date is not known.
  const toMs = Math.max(...dates, ...(lasts.some(isOdd) ? [nowMs] : []))
  return { fromMs: Math.min(...dates), toMs, hasOtherTimes: known.some(isOdd) }
}

/** Earlier dates come from clocks that were never set, or from timestamps that aren't in milliseconds. */
const earliestDateMs = Date.UTC(1990, 0)

/** Whether the timestamp is plausible. `detectOddTime` recognizes those that are not, for example because they are in seconds. */
const isDate = (timestampMs: number | undefined): timestampMs is number =>
  timestampMs !== undefined && timestampMs > 0 && detectOddTime(timestampMs) === undefined

function explainNoDates(timestamps: readonly number[]): string {
  const units = new Set(timestamps.flatMap(timestampMs => detectOddTime(timestampMs)?.likely?.unit ?? []))
  if (units.size === 0) return 'the records have no valid timestamps'
  return `the timestamps are in ${[...units].join(' or ')} instead of milliseconds`
}

async function readFirstRecord(cursor: PartitionCursor, limits: ReadLimits): Promise<LogRecord | undefined> {
  for (let reads = 0; reads < readsMax && cursor.head() === undefined && !cursor.isExhausted(); reads += 1)
    await cursor.fill(limits)
  return cursor.head()
}

/** The cache size. The oldest entry is evicted first. */
const cachedMax = 50
/** Entries expire, because compaction changes a log without moving its start or end offset. */
const cacheTtlMs = 300_000

/** Returns the cached histogram for a key, or computes it. */
type HistogramCache = (key: string, count: () => Promise<Histogram>) => Promise<Histogram>

/** A histogram needs hundreds of offset lookups, and every open UI polls for it. */
export function createHistogramCache(nowMs: () => number): HistogramCache {
  const cached = new Map<string, { readonly histogram: Histogram; readonly atMs: number }>()
  return async (key, count) => {
    const known = cached.get(key)
    if (known !== undefined && nowMs() - known.atMs < cacheTtlMs) return known.histogram
    const histogram = await count()
    cached.delete(key)
    // Do not cache an incomplete histogram, so that the missing parts are tried again.
    if (histogram.missing.length === 0) cached.set(key, { histogram, atMs: nowMs() })
    for (const oldest of [...cached.keys()].slice(0, -cachedMax)) cached.delete(oldest)
    return histogram
  }
}
