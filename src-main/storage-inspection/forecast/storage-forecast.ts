// Predicts when retention will delete a replica's segments, when its active segment will roll, and when compaction will run.
// It reads the replica's files on this machine, and applies the brokers' own rules to them.
import type { ParsedOf } from '../../contract/contract.ts'
import type {
  ReplicaForecast,
  StorageForecast,
  RollForecast,
  CompactionOutlook,
  SegmentForecast,
} from '../../contract/views/forecast.ts'
import { readPartitionCheckpoints } from '../segments/partition-storage.ts'
import { listStoredFiles, type StoredSegment } from '../segments/stored-segments.ts'
import {
  fetchCleanerSettings,
  fetchLiveOffsets,
  noGroupOffsets,
  groupOffsetsByPartition,
  findForecastReplica,
  loadTopicSettings,
  type ForecastSources,
} from './forecast-sources.ts'
import {
  type ForecastGroupOffset,
  type ReplicaLog,
  dueAfter,
  type ReplicaSegment,
  preloadTimestamps,
  type SegmentTimes,
  toReplicaLog,
} from './stored-replica.ts'
import { toLogConfig, shownSettings, applyProposedChange, type TopicSettings } from './topic-settings.ts'
import type { LogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import { rollAgeMs } from '../../../broker-core/broker/storage/segments/segment-roll.ts'
import { forecastDeletion, forecastSegmentDeletions } from './deletion.ts'
import {
  judgeCleanable as decideCompaction,
  type CleanableLog,
} from '../../../broker-core/broker/storage/compaction/cleanable.ts'

const laggingGroupsMax = 1_000
const noTimestamp = -1

/** Returns a forecast under the topic's current settings (`now`), and a second one if the request proposes other settings (`tried`). */
export async function forecastStorage(request: ParsedOf<'storage.forecast'>, sources: ForecastSources): Promise<StorageForecast> {
  const { client, signal, nowMs, times: segmentCache } = sources
  const { topic, partition } = request
  // `hasBroker` is false if a log directory was opened without a running broker. Only its files are available then.
  const [replica, { settings, hasBroker }] = await Promise.all([
    findForecastReplica(request, sources),
    loadTopicSettings(topic, sources),
  ])
  const proposedSettings = applyProposedChange(settings, request)
  if ('reason' in replica) return { ...emptyForecast, asOfMs: nowMs(), reason: replica.reason }
  const { brokerId, directory } = replica
  const { segments } = await listStoredFiles(directory)
  // Read the log end before the high watermark. Otherwise, records that arrive meanwhile look as if they were not replicated.
  preloadEndOffset(segments.at(-1), segmentCache)
  const [liveOffsets, committedOffsetsByPartition, { retentionCheckIntervalMs, cleanerBackoffMs }] = await Promise.all([
    hasBroker ? fetchLiveOffsets(client, request, signal) : undefined,
    hasBroker ? groupOffsetsByPartition(sources, topic) : noGroupOffsets,
    fetchCleanerSettings(client, brokerId, signal),
  ])
  const log = toReplicaLog(segments, {
    times: segmentCache,
    live: liveOffsets,
    checkpoints: readPartitionCheckpoints(directory, topic, partition),
  })
  const state = { readers: committedOffsetsByPartition.get(partition) ?? [], nowMs: nowMs(), signal }
  return {
    asOfMs: state.nowMs,
    brokerId,
    reason: null,
    checks: { retentionMs: retentionCheckIntervalMs, cleanerMs: cleanerBackoffMs },
    now: await forecastUnder(settings, log, state),
    tried: proposedSettings === undefined ? null : await forecastUnder(proposedSettings, log, state),
  }
}

const emptyForecast = { brokerId: null, now: null, tried: null, checks: { retentionMs: null, cleanerMs: null } }

/** Reads a segment's end offset from its file into the cache. Accessing the getter is enough for that. */
function preloadEndOffset(segment: StoredSegment | undefined, segmentCache: SegmentTimes): void {
  if (segment !== undefined) void segmentCache.segment(segment).endOffset
}

interface ForecastState {
  /** The committed offset of each group that consumes this partition. */
  readonly readers: readonly ForecastGroupOffset[]
  readonly nowMs: number
  readonly signal: AbortSignal
}

async function forecastUnder(settings: TopicSettings, log: ReplicaLog, state: ForecastState): Promise<ReplicaForecast> {
  const config = toLogConfig(settings)
  // A segment's newest and first timestamps must be read from disk, so each of them is loaded only if the config needs it.
  const needsNewest = (config.delete && config.retentionMs >= 0) || (config.compact && config.minCompactionLagMs > 0)
  const needsFirst = config.compact && isLimited(config.maxCompactionLagMs)
  await preloadTimestamps(log, { needsNewest, needsFirst }, state.signal)
  return { settings: shownSettings(settings), ...forecastReplica(log, { config, ...state }) }
}

interface ForecastInputs {
  readonly config: LogConfig
  /** The committed offset of each group that consumes this partition. */
  readonly readers: readonly ForecastGroupOffset[]
  readonly nowMs: number
}

/** Predicts what happens to a log under the given config if no more records arrive. */
export function forecastReplica(log: ReplicaLog, inputs: ForecastInputs): Omit<ReplicaForecast, 'settings'> {
  const { config, nowMs } = inputs
  const segments = forecastSegmentDeletions(log, config, nowMs)
  const cleanable = config.compact ? toCleanableLog(log, config) : undefined
  const compactions = cleanable === undefined ? undefined : forecastSegmentCompactions(cleanable, nowMs)
  // There is no timestamp if the oldest segment is empty, or if its first batch has none.
  const oldestMs = log.segments[0]?.firstBatchTimestampMs ?? noTimestamp
  return {
    ...(oldestMs < 0 ? {} : { oldestMs }),
    segments: compactions === undefined ? segments : segments.map((segment, index) => ({ ...segment, ...compactions[index] })),
    deletion: forecastDeletion(log, inputs),
    roll: forecastRoll(log.segments.at(-1) as ReplicaSegment, config, nowMs),
    compaction: cleanable === undefined ? null : forecastCompaction(cleanable, nowMs),
    readers: inputs.readers
      .filter(({ offset }) => offset < log.highWatermark)
      .sort((a, b) => a.offset - b.offset)
      .slice(0, laggingGroupsMax),
  }
}

/** Predicts when the active segment rolls: by its age (`dueMs`), or by its size if it keeps growing at its average rate (`fullMs`). */
function forecastRoll(active: ReplicaSegment, config: LogConfig, nowMs: number): RollForecast {
  const freeBytes = Math.max(0, config.segmentBytes - active.sizeBytes)
  const firstMs = active.sizeBytes === 0 ? noTimestamp : active.firstBatchTimestampMs
  const hasNoTimestamp = firstMs < 0
  const ageMs = hasNoTimestamp ? 0 : nowMs - firstMs
  const bytesPerSecond = ageMs <= 0 ? null : (active.sizeBytes * 1_000) / ageMs
  return {
    dueMs: hasNoTimestamp ? null : dueAfter(firstMs + rollAgeMs(config)),
    freeBytes,
    bytesPerSecond,
    fullMs: bytesPerSecond === null ? null : Math.round(nowMs + (freeBytes * 1_000) / bytesPerSecond),
  }
}

const toCleanableLog = (log: ReplicaLog, config: LogConfig): CleanableLog => ({
  ...log,
  minCompactionLagMs: config.minCompactionLagMs,
  maxCompactionLagMs: config.maxCompactionLagMs,
  minCleanableDirtyRatio: config.minCleanableDirtyRatio,
})

/** Determines whether a compaction is due, and if not, when it will be. */
function forecastCompaction(log: CleanableLog, nowMs: number): CompactionOutlook {
  const { firstUncleanableOffset, ...cleanerDecision } = decideCompaction(log, nowMs)
  return {
    ...cleanerDecision,
    dirtyRatioMin: log.minCleanableDirtyRatio,
    endOffset: firstUncleanableOffset,
    dueMs: cleanerDecision.isDue ? nowMs : findNextDueMs(log, nowMs),
  }
}

/**
 * Returns when compaction becomes due without new records, or null if it never does. The cleaner's decision can only change when a segment
 * reaches min.compaction.lag.ms or exceeds max.compaction.lag.ms. Once compaction is due it stays due, which allows a binary search.
 */
function findNextDueMs(log: CleanableLog, nowMs: number): number | null {
  const { segments, minCompactionLagMs, maxCompactionLagMs } = log
  const candidateTimes = [
    ...(minCompactionLagMs > 0 ? segments.map(segment => Math.ceil(segment.newestMs + minCompactionLagMs)) : []),
    ...(isLimited(maxCompactionLagMs) ? segments.map(segment => segment.firstBatchTimestampMs + maxCompactionLagMs + 1) : []),
  ]
    .filter(time => time > nowMs && isLimited(time))
    .sort((a, b) => a - b)
  let low = 0
  let high = candidateTimes.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (decideCompaction(log, candidateTimes[middle] as number).isDue) high = middle
    else low = middle + 1
  }
  return candidateTimes[low] ?? null
}

/** False for the largest value, which in Kafka means that there is no limit. */
const isLimited = (ms: number): boolean => ms < Number.MAX_SAFE_INTEGER

type SegmentOutlook = Pick<SegmentForecast, 'compaction' | 'cleanableMs'>

/**
 * Classifies each segment. A `clean` one has been compacted, and a `dirty` one will be compacted next. The others have to wait:
 * - `active` waits until it rolls.
 * - `open` waits for a transaction to end, or for replication.
 * - `young` waits for min.compaction.lag.ms, until `cleanableMs`.
 */
function forecastSegmentCompactions(log: CleanableLog, nowMs: number): SegmentOutlook[] {
  const current = decideCompaction(log, nowMs)
  // A segment that cannot be cleaned even without the minimum lag is `open`, not `young`.
  const withoutLag = decideCompaction({ ...log, minCompactionLagMs: 0 }, nowMs)
  let latestCleanableMs = 0
  return log.segments.map((segment, index): SegmentOutlook => {
    const next = log.segments[index + 1]
    const withState = (compaction: SegmentOutlook['compaction']) => ({ compaction, cleanableMs: null })
    if (next !== undefined && next.baseOffset <= current.firstDirtyOffset) return withState('clean')
    if (segment.baseOffset < current.firstUncleanableOffset) return withState('dirty')
    if (next === undefined) return withState('active')
    if (segment.baseOffset >= withoutLag.firstUncleanableOffset) return withState('open')
    // Compaction stops at the first young segment, so this one also waits for all young segments before it.
    latestCleanableMs = Math.max(latestCleanableMs, Math.ceil(segment.newestMs + log.minCompactionLagMs))
    return { compaction: 'young', cleanableMs: latestCleanableMs }
  })
}
