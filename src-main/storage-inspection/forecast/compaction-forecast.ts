// Predicts what log compaction would remove from a partition. It runs the broker's own cleaner on the segment files, through a read-only
// disk, and counts the records that would be kept or removed instead of writing them.
// The long-running functions are generators. Each `yield` ends a *step*, after which `runInTimeSlices` may let the event loop run.
import { setImmediate } from 'node:timers/promises'
import { CompressionError } from '../../../broker-core/kafka/env/codec.ts'
import { CorruptRecords } from '../../../broker-core/kafka/records/record-varint.ts'
import { judgeCleanable } from '../../../broker-core/broker/storage/compaction/cleanable.ts'
import { cleanableOf } from '../../../broker-core/broker/storage/compaction/cleaner.ts'
import {
  CompactionRun,
  type CompactionResult,
  type Pause,
  type CompactedLog,
} from '../../../broker-core/broker/storage/compaction/compaction-run.ts'
import { parseLogConfig, type LogConfig } from '../../../broker-core/broker/storage/log-config.ts'
import type { StorageEnv } from '../../../broker-core/broker/storage/directory/log-directory-port.ts'
import { StorageFailure } from '../../../broker-core/broker/storage/partition-log.ts'
import type { CompactionForecast, CompactionForecastItem } from '../../contract/views/forecast.ts'
import { refused, notFound } from '../../base/failures.ts'
import { CompactionCount } from './compaction-count.ts'
import { EstimatedPass } from './compaction-estimate.ts'
import type { ForecastGroupOffset, LiveOffsets } from './stored-replica.ts'
import { getInt32, getInt64 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { DirectoryFiles } from '../../../broker-core/broker/storage/directory/directory-files.ts'
import type { SegmentContext } from '../../../broker-core/broker/storage/log-context.ts'
import { logFileOffsets } from '../../../broker-core/broker/storage/recovery/segment-cleanup.ts'
import { offsetIndexEntryBytes } from '../../../broker-core/broker/storage/segments/offset-index.ts'
import { loadSegment } from '../../../broker-core/broker/storage/segments/segment-files.ts'
import { SegmentList } from '../../../broker-core/broker/storage/segments/segment-list.ts'
import { Segment } from '../../../broker-core/broker/storage/segments/segment.ts'
import { timeIndexEntryBytes } from '../../../broker-core/broker/storage/segments/time-index.ts'
import { DiskError, type Disk, type DiskFile } from '../../../broker-core/kafka/env/disk.ts'
import { replayProducers } from '../../../broker-core/broker/storage/producers/log-producers.ts'
import { ProducerSnapshots } from '../../../broker-core/broker/storage/producers/producer-snapshots.ts'
import { ProducerStates } from '../../../broker-core/broker/storage/producers/producer-state.ts'

export interface CompactionRequest {
  readonly directory: string
  /** The settings of the topic, by name. */
  readonly settings: Readonly<Record<string, string>>
  /** The live offsets of the replica, as far as they are known. */
  readonly offsets: Partial<LiveOffsets>
  /** From the cleaner's checkpoint; null if the log was never compacted. */
  readonly firstDirtyOffset: number | null
  /** Assumes that the active segment is rolled first, so that its records can be compacted too. */
  readonly rollFirst: boolean
  /** The memory of the cleaner for keys: log.cleaner.dedupe.buffer.size. */
  readonly mapBytesMax: number
  /** The committed offsets of the consumer groups in this partition. */
  readonly readers: readonly ForecastGroupOffset[]
  /** The run stops after reading this much, and its last progress report has an estimate. Null for no limit. */
  readonly readBytesMax: number | null
}

interface ForecastContext {
  readonly env: StorageEnv
  readonly signal: AbortSignal
  readonly emit: (item: CompactionForecastItem) => void
}

/** How long the run may keep its thread busy at a time. */
const timeSliceMs = 50
/** An attempt can fail because a broker compacts the same log, or deletes its segments, at the same time. */
const attemptsMax = 3

/**
 * Runs the brokers' compaction pass on the files of a log without writing anything. Its memory is that of the cleaner: up to
 * `mapBytesMax` for keys, less if the log has fewer offsets, and a few blocks of 1 MiB.
 */
export async function forecastCompaction(request: CompactionRequest, context: ForecastContext): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await forecastOnce(request, context)
    } catch (error) {
      if (error instanceof CorruptRecords || error instanceof CompressionError)
        throw refused(`this log cannot be compacted: ${error.message}`, 'Brokers leave it as it is until the damage is repaired.')
      if (!(error instanceof StorageFailure)) throw error
      if (attempt === attemptsMax) throw refused(`the log changed while it was read: ${error.message}`, 'Try again.')
    }
  }
}

async function forecastOnce(request: CompactionRequest, { env, signal, emit }: ForecastContext): Promise<void> {
  let readBytes = 0
  const disk = wrapReadOnlyDisk(env.disk, bytes => (readBytes += bytes))
  const readingEnv = { ...env, disk }
  const config = parseLogConfig(request.settings)
  const openingSteps = openLogOnDisk(readingEnv, { ...request, config, isEstimate: request.readBytesMax !== null })
  const opened = await runInTimeSlices(openingSteps, env, () => {
    signal.throwIfAborted()
    return true
  })
  if (opened.isStopped) return
  const log = opened.value
  try {
    const { result, steps, progress } = startRun(log, request, { env: readingEnv, readBytes: () => readBytes })
    // The bytes that were read to open the log don't count as progress.
    readBytes = 0
    const startMs = env.clock.monotonicMs()
    const tookMs = () => env.clock.monotonicMs() - startMs
    const run = await runInTimeSlices(steps, env, () => {
      signal.throwIfAborted()
      emit({ ...progress(), tookMs: tookMs(), result: null })
      return request.readBytesMax === null || readBytes < request.readBytesMax
    })
    if (run.isStopped) return
    const { totalBytes } = progress()
    emit({ readBytes: totalBytes, totalBytes, tookMs: tookMs(), result: result(run.value) })
  } finally {
    log.close()
  }
}

interface StartedRun {
  readonly steps: Generator<Pause, CompactionResult | undefined>
  readonly progress: () => Omit<CompactionForecastItem, 'result'>
  readonly result: (run: CompactionResult | undefined) => CompactionForecast
}

interface ReadContext {
  readonly env: StorageEnv
  readonly readBytes: () => number
}

function startRun(log: LogOnDisk, { mapBytesMax, readers }: CompactionRequest, { env, readBytes }: ReadContext): StartedRun {
  const asOfMs = env.clock.nowMs()
  // The range that the cleaner would compact, with the sizes of its clean and its dirty part.
  const cleanable = judgeCleanable(cleanableOf(log), asOfMs)
  // Extrapolates the result from the part that has been read so far.
  const pass = new EstimatedPass(cleanable, readBytes)
  // Takes the place of the cleaner's output, and only counts the records.
  const count = new CompactionCount({
    readers,
    pass,
    logStartOffset: log.logStartOffset,
    firstDirtyOffset: cleanable.firstDirtyOffset,
    newHorizonMs: asOfMs + log.config.deleteRetentionMs,
  })
  return {
    steps: new CompactionRun(log, env, { cleanable, mapBytesMax }, count).run(),
    progress() {
      // The dirty part is read twice: first to collect its keys, and then to filter it.
      const totalBytes = cleanable.cleanBytes + 2 * cleanable.dirtyBytes
      const estimate = pass.estimate()
      return { readBytes: Math.min(readBytes(), totalBytes), totalBytes, ...(estimate === undefined ? {} : { estimate }) }
    },
    result: run => ({
      asOfMs,
      from: cleanable.firstDirtyOffset,
      end: run?.firstDirtyOffset ?? cleanable.firstDirtyOffset,
      isComplete: run === undefined || run.firstDirtyOffset >= cleanable.firstUncleanableOffset,
      ...count.result({ before: run?.bytesBefore ?? 0, after: run?.bytesAfter ?? 0 }),
    }),
  }
}

type RunOutcome<T> = { readonly isStopped: true } | { readonly isStopped: false; readonly value: T }

/** Runs all steps in time slices. Calls `shouldContinue` between slices, and stops if it returns false. */
async function runInTimeSlices<T>(
  steps: Generator<Pause, T>,
  { clock }: StorageEnv,
  shouldContinue: () => boolean,
): Promise<RunOutcome<T>> {
  for (;;) {
    const untilMs = clock.monotonicMs() + timeSliceMs
    do {
      const step = steps.next()
      if (step.done === true) return { isStopped: false, value: step.value }
    } while (clock.monotonicMs() < untilMs)
    await setImmediate()
    if (!shouldContinue()) return { isStopped: true }
  }
}

const ignoreFailure = () => undefined
const openFilesMax = 64
const producerIdExpirationMs = 86_400_000

interface LogToRead {
  readonly directory: string
  readonly config: LogConfig
  /** The live offsets of the replica, as far as they are known. */
  readonly offsets: Partial<LiveOffsets>
  /** From the cleaner's checkpoint; null if the log was never compacted. */
  readonly firstDirtyOffset: number | null
  /** Adds an empty segment at the end, as after a roll. */
  readonly rollFirst: boolean
  /** An estimate does not need to know every open transaction. */
  readonly isEstimate: boolean
}

interface LogOnDisk extends CompactedLog {
  readonly logStartOffset: number
  readonly lastStableOffset: number
  readonly firstDirtyOffset: number | undefined
  close(): void
}

/**
 * Opens a log with the brokers' own classes, in small steps. A broker may be writing to it, so `env.disk` must be read-only. Reads the
 * indexes, and the batch headers after the last producer snapshot.
 */
function* openLogOnDisk(env: StorageEnv, { directory, config, offsets, ...request }: LogToRead): Generator<undefined, LogOnDisk> {
  const files = new DirectoryFiles(env.disk, directory, ignoreFailure, openFilesMax)
  const context: SegmentContext = { files, env, producerIdExpirationMs: () => producerIdExpirationMs }
  const segments = new SegmentList()
  const baseOffsets = logFileOffsets(files, directory)
  for (const offset of baseOffsets) {
    const segment = loadSegment(context, directory, offset, config)
    segments.add(offset === baseOffsets.at(-1) ? trimPreallocatedIndexes(segment, context, directory) : segment)
    yield undefined
  }
  if (segments.count === 0) throw notFound(`${directory} contains no segment`)
  const logEndOffset = segments.active.nextOffset()
  if (request.rollFirst && segments.active.sizeBytes > 0)
    segments.add(new Segment(files, { directory, baseOffset: logEndOffset }, emptySegmentSizes, { nowMs: 0, rollJitterMs: 0 }))
  const logStartOffset = Math.max(offsets.logStart ?? 0, segments.first.baseOffset)
  const highWatermark = Math.min(offsets.highWatermark ?? logEndOffset, logEndOffset)
  const log = { directory, segments, logStartOffset, logEndOffset, highWatermark }
  const producerStates = yield* loadProducerStates(context, log, request.isEstimate)
  const firstUnstableOffset = Math.min(producerStates.firstUnstableOffset() ?? highWatermark, offsets.lastStable ?? highWatermark)
  return {
    segments,
    config,
    logStartOffset,
    logEndOffset,
    highWatermark,
    producerStates,
    firstDirtyOffset: request.firstDirtyOffset ?? undefined,
    lastStableOffset: Math.max(Math.min(firstUnstableOffset, highWatermark), logStartOffset),
    close: () => files.closeAll(),
  }
}

interface StoredLog {
  readonly directory: string
  readonly segments: SegmentList
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
}

/**
 * Loads a log's producers and their open transactions. A copied directory may lack producer snapshots. In that case all batch headers are
 * replayed, one segment per step, or only those of the active segment if an estimate is enough.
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

const emptySegmentSizes = { logBytes: 0, indexBytes: 0, timeIndexBytes: 0, transactionIndexBytes: 0 }

/** The index files of the active segment are preallocated with zeros. Returns a segment that ignores those, without changing the files. */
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

/**
 * Wraps a disk so that nothing can change it. Removals are ignored, because opening a log deletes files that it does not need; all other
 * changes throw. `onRead` is called with the number of bytes read.
 */
function wrapReadOnlyDisk(disk: Disk, onRead: (bytes: number) => void): Disk {
  const reject = (path: string): never => {
    throw new DiskError('not-permitted', path, 'a forecast does not change files')
  }
  return {
    open: path => wrapReadOnlyFile(disk.open(path, 'read'), onRead),
    exists: path => disk.exists(path),
    list: path => disk.list(path),
    isDirectory: path => disk.isDirectory(path),
    sizeOf: path => disk.sizeOf(path),
    isShared: path => disk.isShared(path),
    modifiedMs: path => disk.modifiedMs(path),
    space: path => disk.space(path),
    remove: () => undefined,
    setModifiedMs: reject,
    makeDirectory: reject,
    rename: reject,
    removeInBackground: reject,
    syncDirectory: reject,
    lock: reject,
  }
}

function wrapReadOnlyFile(file: DiskFile, onRead: (bytes: number) => void): DiskFile {
  const reject = (): never => {
    throw new DiskError('not-permitted', file.path, 'a forecast does not change files')
  }
  return {
    path: file.path,
    size: () => file.size(),
    readAt(into, position) {
      const read = file.readAt(into, position)
      onRead(read)
      return read
    },
    close: () => file.close(),
    writeAt: reject,
    resize: reject,
    sync: reject,
    syncInBackground: reject,
  }
}
