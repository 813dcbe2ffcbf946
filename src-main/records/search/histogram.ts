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
/** Larger than a typical batch, yet small enough to fetch many partitions at once. */
const readBytes = 20_000
/** Samples per partition: to check whether timestamps ascend, and to draw the histogram if they don't. */
const samples = { toCheck: 12, toDraw: 96 }
/** The number of reads allowed for finding an undamaged record. */
const readsMax = 20

/**
 * Counts records over time with offset lookups by timestamp. Where timestamps ascend, the counts are exact numbers of offsets; elsewhere
 * they are estimated from samples. Calls `onMarker` if a partition ends with a transaction marker.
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
  const offsetsOf = (responses: readonly OffsetAnswer[]) => responses.map(it => Math.max(0, it.offset))
  const log = {
    partitions,
    starts: offsetsOf(starts),
    endOffsets: offsetsOf(ends),
    signal,
    lookUp,
    onMarker: () => onMarker(topic),
  }
  const key = JSON.stringify([request, topic.topicId, log.starts, log.endOffsets, [...missing]])
  return await cache(key, () => countBuckets(new BatchCache(client).wrap(), request, log, missing))
}

/** `missing` has what could not be read until now, and `lookUp` adds to it. */
async function countBuckets(
  client: KafkaClient,
  request: ParsedOf<'records.histogram'>,
  log: Omit<EdgeOffsets, 'nowMs' | 'sampled'>,
  missing: Set<string>,
): Promise<Histogram> {
  const { partitions, starts, endOffsets, signal, lookUp } = log
  const parts = partitions
    .map((partition, at) => ({ partition, start: starts[at] ?? 0, end: endOffsets[at] ?? 0 }))
    .filter(({ start, end }) => start < end)
  let isOverBudget = false
  const sampling = { signal, onError: (error: unknown) => void (isOverBudget ||= error instanceof BudgetExhausted) }
  const checked = await sampleTimestamps(client, request.topic, parts, { ...sampling, samples: samples.toCheck })
  const range = await timeRange(client, request, { ...log, sampled: [...checked.values()].flat(), nowMs: Date.now() })
  if (range === undefined || 'reason' in range)
    return { fromMs: 0, toMs: 0, bucketMs: 0, counts: [], total: 0, missing: [...missing], ...range }
  const countMax = Math.max(1, Math.min(request.buckets, Math.floor(lookupsMax / partitions.length)))
  const buckets = request.roundBuckets ? roundBuckets(range, countMax) : equalBuckets(range, countMax)
  const { fromMs, bucketMs, count: bucketCount } = buckets
  const unordered = parts.filter(({ partition }) => !areTimestampsAscending(checked.get(partition) ?? [], 2 * bucketMs))
  const isLookedUp = partitions.map(partition => unordered.every(it => it.partition !== partition))
  const drawn = await sampleTimestamps(client, request.topic, unordered, { ...sampling, samples: samples.toDraw })
  const edges = await Promise.all(
    Array.from({ length: bucketCount + 1 }, async (_, index) => {
      const responses = await lookUp({ timestampMs: fromMs + index * bucketMs })
      return responses.map((it, at) => (it.offset < 0 ? (endOffsets[at] as number) : it.offset)).filter((_, at) => isLookedUp[at])
    }),
  )
  const estimates = [...drawn.values()].map(times => sampledCounts(times, buckets))
  const counts = bucketCounts(risingSums(edges)).map((count, at) => estimates.reduce((sum, it) => sum + (it[at] ?? 0), count))
  const offsets = partitions
    .filter((_, at) => isLookedUp[at])
    .map((partition, at) => ({ partition, edges: edges.map(edge => edge[at] as number) }))
  const total = counts.reduce((sum, count) => sum + count, 0)
  const others = range.hasOtherTimes ? sumOf(endOffsets) - sumOf(starts) - total : 0
  if (others > 0) missing.add(`${others} ${others === 1 ? 'record has an invalid timestamp' : 'records have invalid timestamps'}`)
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
  const lowest = [...(edges.at(-1) ?? [])]
  return edges
    .toReversed()
    .map(offsets => {
      for (const [at, offset] of offsets.entries()) lowest[at] = Math.min(lowest[at] ?? offset, offset)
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

interface EdgeOffsets {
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
async function timeRange(
  client: KafkaClient,
  request: ParsedOf<'records.histogram'>,
  edges: EdgeOffsets,
): Promise<Range | { readonly reason: string } | undefined> {
  const { fromMs, toMs } = request
  if (fromMs !== null && toMs !== null) return fromMs < toMs ? { fromMs, toMs, hasOtherTimes: false } : undefined
  const filled = edges.partitions.flatMap((partition, index) => {
    const start = edges.starts[index] as number
    const end = edges.endOffsets[index] as number
    return start < end ? [{ partition, start, end }] : []
  })
  if (filled.length === 0) return undefined
  const source = new TopicReader(client, { topic: request.topic, isolation: 'read-uncommitted' })
  const cursors = filled.map(({ partition, start, end }) => {
    const bounds = { startOffset: start, endOffset: end }
    const options = { partition, source, bounds, include: ({ damage }: LogRecord) => damage === undefined }
    return { first: forwardCursor(options, start, 1), last: backwardCursor(options, end, 1) }
  })
  const readTimes = (some: readonly PartitionCursor[], fallback: OffsetSpec) => {
    const lookUpTimes = once(() => findTimestamps(client, request.topic, edges, fallback))
    return Promise.all(
      some.map(async cursor => {
        try {
          const record = await firstOf(cursor, { bytesMax: readBytes, signal: edges.signal })
          if (record !== undefined && record.control !== null) edges.onMarker()
          return record?.timestampMs
        } catch (error) {
          if (!(error instanceof BudgetExhausted)) throw error
          // Brokers before Kafka 3.0 cannot look up the maximum timestamp.
          return (await lookUpTimes()).get(cursor.partition) ?? (fallback === 'maxTimestamp' ? edges.nowMs : undefined)
        }
      }),
    )
  }
  const [firsts, lasts] = await Promise.all([
    readTimes(
      cursors.map(it => it.first),
      { timestampMs: 0 },
    ),
    readTimes(
      cursors.map(it => it.last),
      'maxTimestamp',
    ),
  ])
  // If a partition starts with invalid timestamps, a lookup by timestamp finds the first valid one.
  const found = firsts.every(isDate) ? [] : await edges.lookUp({ timestampMs: earliestDateMs })
  const range = datesOf({
    firsts,
    lasts,
    nowMs: edges.nowMs,
    found: [...found, ...edges.sampled].map(it => it.timestampMs),
  })
  if (range === undefined || 'reason' in range) return range
  const from = fromMs ?? range.fromMs
  return {
    fromMs: from,
    toMs: toMs ?? Math.max(from + 1, range.toMs),
    hasOtherTimes: fromMs === null && toMs === null && range.hasOtherTimes,
  }
}

/** Finds a timestamp in each partition without fetching records. */
async function findTimestamps(client: KafkaClient, topic: string, { partitions, signal }: EdgeOffsets, at: OffsetSpec) {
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

/** The range from the first to the last date, or the reason why there is none. */
export function datesOf({ firsts, lasts, found, nowMs }: EdgeTimes): Range | { readonly reason: string } | undefined {
  const known = [...firsts, ...lasts].filter(time => time !== undefined)
  const dates = [...known, ...found].filter(isDate)
  if (known.length === 0) return undefined
  if (dates.length === 0) return { reason: noDatesReason(known) }
  const isOdd = (time: number | undefined) => time !== undefined && detectOddTime(time) !== undefined
  // If the last record has no valid timestamp, the newest date is not known.
  const toMs = Math.max(...dates, ...(lasts.some(isOdd) ? [nowMs] : []))
  return { fromMs: Math.min(...dates), toMs, hasOtherTimes: known.some(isOdd) }
}

/** Earlier dates come from clocks that were never set, or from timestamps that aren't in milliseconds. */
const earliestDateMs = Date.UTC(1990, 0)

const isDate = (timestampMs: number | undefined): timestampMs is number =>
  timestampMs !== undefined && timestampMs > 0 && detectOddTime(timestampMs) === undefined

function noDatesReason(timestamps: readonly number[]): string {
  const units = new Set(timestamps.flatMap(timestampMs => detectOddTime(timestampMs)?.likely?.unit ?? []))
  if (units.size === 0) return 'the records have no valid timestamps'
  return `the timestamps are in ${[...units].join(' or ')} instead of milliseconds`
}

async function firstOf(cursor: PartitionCursor, limits: ReadLimits): Promise<LogRecord | undefined> {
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
