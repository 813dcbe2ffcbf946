// Opens the files of a partition with the broker's own storage classes, so that its cleaner can run on them for a forecast of compaction.
// Unlike a broker, it does not recover the log. The long-running functions are generators that yield after each segment, so that the
// caller can let the event loop run.
import type { CompactedLog } from '../../../broker-core/broker/storage/compaction/compaction-run.ts'
import type { StorageEnv } from '../../../broker-core/broker/storage/directory/log-directory-port.ts'
import type { LogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import { getInt32, getInt64 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { DirectoryFiles } from '../../../broker-core/broker/storage/directory/directory-files.ts'
import type { SegmentContext } from '../../../broker-core/broker/storage/log-context.ts'
import { logFileOffsets } from '../../../broker-core/broker/storage/recovery/segment-cleanup.ts'
import { offsetIndexEntryBytes } from '../../../broker-core/broker/storage/segments/offset-index.ts'
import { loadSegment } from '../../../broker-core/broker/storage/segments/segment-files.ts'
import { SegmentList } from '../../../broker-core/broker/storage/segments/segment-list.ts'
import { Segment } from '../../../broker-core/broker/storage/segments/segment.ts'
import { timeIndexEntryBytes } from '../../../broker-core/broker/storage/segments/time-index.ts'
import { replayProducers } from '../../../broker-core/broker/storage/producers/log-producers.ts'
import { ProducerSnapshots } from '../../../broker-core/broker/storage/producers/producer-snapshots.ts'
import { ProducerStates } from '../../../broker-core/broker/storage/producers/producer-state.ts'
import { notFound } from '../../base/failures.ts'
import type { LiveOffsets } from './stored-replica.ts'

const ignoreFailure = () => undefined
const openFilesMax = 64
const producerIdExpirationMs = 86_400_000
const emptySegmentSizes = { logBytes: 0, indexBytes: 0, timeIndexBytes: 0, transactionIndexBytes: 0 }

interface LogToRead {
  readonly directory: string
  readonly config: LogConfig
  /** The offsets that a running broker has reported. Missing offsets are derived from the files. */
  readonly offsets: Partial<LiveOffsets>
  /** From the cleaner's checkpoint; null if the log was never compacted. */
  readonly firstDirtyOffset: number | null
  /** Adds an empty segment at the end, as after a roll. */
  readonly rollFirst: boolean
  /** An estimate may miss some open transactions, which makes a log without producer snapshots faster to open. */
  readonly isEstimate: boolean
}

export interface ForecastLog extends CompactedLog {
  readonly logStartOffset: number
  readonly lastStableOffset: number
  /** Undefined if the log was never compacted. */
  readonly firstDirtyOffset: number | undefined
  close(): void
}

/** Reads the indexes, and the batch headers after the last producer snapshot. A broker may be writing, so `env.disk` must be read-only. */
export function* openForecastLog(env: StorageEnv, request: LogToRead): Generator<undefined, ForecastLog> {
  const { directory, config, offsets } = request
  const files = new DirectoryFiles(env.disk, directory, ignoreFailure, openFilesMax)
  const context: SegmentContext = { files, env, producerIdExpirationMs: () => producerIdExpirationMs }
  const segments = yield* loadSegments(context, directory, config)
  const logEndOffset = segments.active.nextOffset()
  if (request.rollFirst && segments.active.sizeBytes > 0)
    segments.add(new Segment(files, { directory, baseOffset: logEndOffset }, emptySegmentSizes, { nowMs: 0, rollJitterMs: 0 }))
  // The offsets that a broker has reported are kept within the files. Without them, the whole log counts as readable.
  const logStartOffset = Math.max(offsets.logStart ?? 0, segments.first.baseOffset)
  const highWatermark = Math.min(offsets.highWatermark ?? logEndOffset, logEndOffset)
  const log = { directory, segments, logStartOffset, logEndOffset, highWatermark }
  const producerStates = yield* loadProducerStates(context, log, request.isEstimate)
  return {
    segments,
    config,
    logStartOffset,
    logEndOffset,
    highWatermark,
    producerStates,
    firstDirtyOffset: request.firstDirtyOffset ?? undefined,
    lastStableOffset: findLastStableOffset(log, producerStates, offsets),
    close: () => files.closeAll(),
  }
}

/** Returns where the oldest open transaction starts, according to the files or the running broker, or else the high watermark. */
function findLastStableOffset(log: StoredLog, producerStates: ProducerStates, reported: Partial<LiveOffsets>): number {
  const { logStartOffset, highWatermark } = log
  const accordingToFiles = producerStates.firstUnstableOffset() ?? highWatermark
  const accordingToBroker = reported.lastStable ?? highWatermark
  const lowestOffset = Math.min(accordingToFiles, accordingToBroker, highWatermark)
  // Retention may have deleted the first records of an open transaction.
  return Math.max(lowestOffset, logStartOffset)
}

function* loadSegments(context: SegmentContext, directory: string, config: LogConfig): Generator<undefined, SegmentList> {
  const segments = new SegmentList()
  const baseOffsets = logFileOffsets(context.files, directory)
  for (const baseOffset of baseOffsets) {
    const segment = loadSegment(context, directory, baseOffset, config)
    const isActive = baseOffset === baseOffsets.at(-1)
    segments.add(isActive ? trimPreallocatedIndexes(segment, context, directory) : segment)
    yield undefined
  }
  if (segments.count === 0) throw notFound(`${directory} contains no segment`)
  return segments
}

/** The active segment's index files are preallocated with zeros. Returns a segment that ignores the zeros, without changing the files. */
function trimPreallocatedIndexes(segment: Segment, { files }: SegmentContext, directory: string): Segment {
  const { baseOffset, offsetIndex, timeIndex, transactionIndex, sizeBytes, lastModifiedMs } = segment
  // An offset index entry has its file position at byte 4. A time index entry has a timestamp, and then an offset at byte 8.
  const offsetEntries = offsetIndex.file.countWhile((bytes, at) => getInt32(bytes, at + 4) > 0)
  const timeEntries = timeIndex.file.countWhile((bytes, at) => getInt64(bytes, at) > 0 || getInt32(bytes, at + 8) > 0)
  const sizes = {
    logBytes: sizeBytes,
    indexBytes: offsetEntries * offsetIndexEntryBytes,
    timeIndexBytes: timeEntries * timeIndexEntryBytes,
    transactionIndexBytes: files.sizeOf(transactionIndex.path),
  }
  return new Segment(files, { directory, baseOffset }, sizes, { nowMs: 0, modifiedMs: lastModifiedMs, rollJitterMs: 0 })
}

interface StoredLog {
  readonly directory: string
  readonly segments: SegmentList
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
}

/**
 * Loads a log's producers and their open transactions from the producer snapshots. A copied directory may lack snapshots, and then the
 * batch headers are replayed instead: those of all segments, or only those of the active segment if an estimate is enough.
 */
function* loadProducerStates(context: SegmentContext, log: StoredLog, isEstimate: boolean): Generator<undefined, ProducerStates> {
  const { directory, segments, logStartOffset, logEndOffset, highWatermark } = log
  const states = new ProducerStates()
  const snapshots = new ProducerSnapshots(context, directory)
  if (snapshots.offsets().length > 0) {
    snapshots.reload(states, segments, { logStartOffset, logEndOffset, highWatermark })
    return states
  }
  for (const segment of isEstimate ? [segments.active] : [...segments.all]) {
    const range = { from: Math.max(segment.baseOffset, logStartOffset), to: segments.endOf(segment, logEndOffset) }
    if (range.from < range.to) replayProducers(states, [segment], range, context.env.compression)
    yield undefined
  }
  states.highWatermarkMoved(highWatermark)
  return states
}
