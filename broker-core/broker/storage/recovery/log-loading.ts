// Loads one partition's log from disk, like Kafka's LogLoader. The steps are:
// 1. Clean up after an interrupted compaction or deletion (`.cleaned`, `.swap` and `.deleted` files).
// 2. Rebuild broken indexes of the flushed segments: those below the recovery point, or all after a clean shutdown.
// 3. Check every batch of the unflushed segments, and truncate the log at the first damage.
// 4. Record the offsets that the log once had and now lacks, and rebuild the producer state.
// Example: the checkpoints prove that the log had reached offset 500, but batch 400 is corrupt. The log is truncated to 400, the
// removed bytes are saved in a `-stray` directory, and the offsets from 400 on are recorded as missing.

import { deletedSuffix, parseSegmentFileName, segmentFileName } from '../../../kafka/model/file-names.ts'
import { batchBaseOffset, batchLeaderEpoch } from '../../../kafka/records/batch-header.ts'
import { decodeEpochs } from '../directory/checkpoints.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'
import { EpochCache } from '../epoch-cache.ts'
import { TruncationBackup } from './truncation-backup.ts'
import { parseLogConfig, type LogConfig } from '../log-config.ts'
import type { LogContext } from '../log-context.ts'
import { Log } from '../log.ts'
import { findMissingRanges, type LogInspection } from './missing-ranges.ts'
import type { LogConfigInput } from '../partition-log.ts'
import { ProducerSnapshots } from '../producers/producer-snapshots.ts'
import { ProducerStates } from '../producers/producer-state.ts'
import { recoverSegment } from './recovery.ts'
import { deleteSegmentFiles, hasSoundIndexes, loadSegment, startSegment } from '../segments/segment-files.ts'
import { SegmentList } from '../segments/segment-list.ts'
import { cleanUpLeftoverFiles, hasLeftoverFiles, logFileOffsets } from './segment-cleanup.ts'
import { offsetRangeMax, type Segment } from '../segments/segment.ts'

interface LogToLoad {
  readonly topic: string
  readonly partition: number
  readonly topicId: string
  readonly directory: string
  readonly config: LogConfigInput
  /** Whether the last shutdown was clean. The segments are then not scanned (DISK-32). */
  readonly wasClean: boolean
  /** The log was just created, and nothing of it is durable yet. */
  readonly isNew: boolean
  /** The offsets from the checkpoints; undefined when they do not contain this partition. */
  readonly recoveryPoint: number | undefined
  readonly logStartOffset: number | undefined
  readonly highWatermark: number | undefined
  /** From the cleaner's checkpoint: below it compaction may have left gaps between segments. */
  readonly firstDirtyOffset: number | undefined
  /** DISK-42: the log is known to have reached this offset. Undefined for a log that is not checked for missing records. */
  readonly expectedEndOffset?: number | undefined
  onProgress?(doneBytes: number, totalBytes: number): void
}

/** Opens the log in an existing directory (docs/rules/files.md). An empty directory becomes an empty log. */
export function loadLog(spec: LogToLoad, context: LogContext): Log {
  const config = parseLogConfig(spec.config)
  const names = context.files.list(spec.directory)
  const needsCleanup = hasLeftoverFiles(names)
  if (needsCleanup) cleanUpLeftoverFiles(context.files, spec.directory)
  // Leftover files tell what has happened to a missing segment. A `.deleted` file shows that a deletion was running, and an index without
  // its `.log` file shows that the segment existed. The cleanup removes both, so the earlier names are kept if there were leftovers.
  const namesBeforeCleanup = needsCleanup ? names : []
  const segments = new SegmentList()
  for (const offset of logFileOffsets(context.files, spec.directory)) {
    segments.add(loadSegment(context, spec.directory, offset, config))
  }
  const loader = new LogLoader(spec, context, config, segments)
  return loader.load(namesBeforeCleanup)
}

/** The bytes that recovery of the log in `directory` will read. */
export function bytesToScan(files: DirectoryFiles, directory: string, recoveryPoint: number): number {
  const offsets = logFileOffsets(files, directory)
  const recoveryPointIndex = offsets.findLastIndex(offset => offset <= recoveryPoint)
  const paths = offsets.slice(Math.max(0, recoveryPointIndex)).map(offset => `${directory}/${segmentFileName(offset, '.log')}`)
  return paths.reduce((sum, path) => sum + files.sizeOf(path), 0)
}

interface LogOffsets {
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
}

class LogLoader {
  readonly #spec: LogToLoad
  readonly #context: LogContext
  readonly #config: LogConfig
  readonly #segments: SegmentList
  readonly #epochs: EpochCache
  readonly #producers = new ProducerStates()
  readonly #snapshots: ProducerSnapshots
  readonly #backup: TruncationBackup

  constructor(spec: LogToLoad, context: LogContext, config: LogConfig, segments: SegmentList) {
    this.#spec = spec
    this.#context = context
    this.#config = config
    this.#segments = segments
    this.#epochs = loadEpochs(context, spec.directory)
    this.#snapshots = new ProducerSnapshots(context, spec.directory)
    this.#backup = new TruncationBackup(context, spec)
  }

  load(namesBeforeCleanup: readonly string[]): Log {
    const spec = this.#spec
    // The first offset in `leader-epoch-checkpoint` shows where the log used to start. Recovery may change the epochs, so it is read now.
    const firstEpochOffset = this.#epochs.entries[0]?.startOffset
    const unflushedSegments = spec.wasClean ? [] : this.#segments.from(spec.recoveryPoint ?? 0)
    const flushedSegments = this.#segments.all.slice(0, this.#segments.count - unflushedSegments.length)

    this.#rebuildBrokenIndexes(flushedSegments)
    const hasEpochCheckpoint = firstEpochOffset !== undefined
    if (!hasEpochCheckpoint) this.#rebuildEpochs(flushedSegments)
    const recoveredEndOffset = this.#recover(unflushedSegments)

    const { logStartOffset, logEndOffset } = this.#resolveStartAndEnd(recoveredEndOffset)
    this.#noteMissingRecords({ logStartOffset, logEndOffset }, firstEpochOffset, namesBeforeCleanup)

    this.#epochs.truncateFromEnd(logEndOffset)
    this.#epochs.truncateFromStart(logStartOffset)
    // The checkpointed high watermark may be outside the recovered log.
    const highWatermark = Math.max(Math.min(spec.highWatermark ?? 0, logEndOffset), logStartOffset)
    const offsets = { logStartOffset, logEndOffset, highWatermark }
    this.#rebuildProducerState(offsets)
    return this.#createLog(offsets)
  }

  /** Determines the log's start and end offsets, and makes sure that it has an active segment. */
  #resolveStartAndEnd(recoveredEndOffset: number | undefined): Omit<LogOffsets, 'highWatermark'> {
    const checkpointedStart = this.#spec.logStartOffset ?? 0
    if (this.#segments.count === 0) this.#addSegment(checkpointedStart)
    let logEndOffset = recoveredEndOffset ?? this.#findEndOfFlushedLog()
    this.#segments.active.reloadMaxTimestamp()
    if (logEndOffset < checkpointedStart) logEndOffset = this.#restartAt(checkpointedStart)
    return { logStartOffset: Math.max(checkpointedStart, this.#segments.first.baseOffset), logEndOffset }
  }

  /** Fills `#producers` from the newest snapshot and the batches after it. A high watermark is only used if it was checkpointed. */
  #rebuildProducerState(offsets: LogOffsets): void {
    const isHighWatermarkKnown = this.#spec.highWatermark !== undefined
    const highWatermark = isHighWatermarkKnown ? offsets.highWatermark : undefined
    this.#snapshots.reload(this.#producers, this.#segments, { ...offsets, highWatermark })
    this.#snapshots.removeObsolete(this.#segments.baseOffsets)
  }

  #createLog({ logStartOffset, logEndOffset, highWatermark }: LogOffsets): Log {
    const spec = this.#spec
    return new Log(
      {
        topic: spec.topic,
        partition: spec.partition,
        topicId: spec.topicId,
        directory: spec.directory,
        config: spec.config,
        segments: this.#segments,
        epochs: this.#epochs,
        producers: this.#producers,
        snapshots: this.#snapshots,
        logStartOffset,
        logEndOffset,
        highWatermark,
        recoveryPoint: spec.wasClean ? logEndOffset : Math.min(spec.recoveryPoint ?? 0, logEndOffset),
        firstDirtyOffset: spec.firstDirtyOffset,
        // Even a clean shutdown does not sync the directory of a log that has never had a record.
        isDirectoryDurable: spec.wasClean && logEndOffset > 0,
        isNew: spec.isNew || logEndOffset === 0,
      },
      this.#context,
    )
  }

  /**
   * Returns the log end when no segment needed recovery. If the log is shorter than expected, the last file may have been cut in
   * the middle of a batch. It is then recovered after all, so that new records are not appended after a partial batch.
   */
  #findEndOfFlushedLog(): number {
    const { active } = this.#segments
    const logEndOffset = active.nextOffset()
    const isShorterThanExpected = logEndOffset < (this.#spec.expectedEndOffset ?? 0) && active.sizeBytes > 0
    if (!isShorterThanExpected) return logEndOffset
    return this.#recover([active]) ?? logEndOffset
  }

  /** DISK-42: compares the log with its checkpoints, and records the offsets that it has lost. */
  #noteMissingRecords(
    offsets: Pick<LogInspection, 'logStartOffset' | 'logEndOffset'>,
    firstEpochOffset: number | undefined,
    namesBeforeCleanup: readonly string[],
  ): void {
    const spec = this.#spec
    if (spec.expectedEndOffset === undefined) return
    // If the broker crashed while deleting segments, the epoch checkpoint may be outdated, and says nothing about the log start.
    const wasDeleting = !spec.wasClean && namesBeforeCleanup.some(name => name.endsWith(deletedSuffix))
    const isEpochStartReliable = firstEpochOffset !== undefined && !wasDeleting
    const formerStartOffset = isEpochStartReliable ? firstEpochOffset : offsets.logStartOffset
    // After a clean shutdown, a leftover index file proves that its segment was lost. After a crash it proves nothing, because the broker
    // may have been deleting that segment.
    const indexFileOffsets = spec.wasClean ? listIndexFileOffsets(namesBeforeCleanup) : []
    const segmentGaps = findSegmentGaps(this.#segments, indexFileOffsets)
    const inspection: LogInspection = {
      ...offsets,
      segmentGaps,
      firstDirtyOffset: spec.firstDirtyOffset ?? 0,
      expected: { from: Math.max(formerStartOffset, spec.logStartOffset ?? 0), to: spec.expectedEndOffset },
      isEndExact: spec.wasClean,
    }
    const { missingRecords } = this.#context
    const earlierLosses = missingRecords.get(spec)
    missingRecords.set(spec, findMissingRanges(inspection, earlierLosses))
  }

  /**
   * Rebuilds a lost epoch cache from the batch headers, because a replica needs it to find where its log diverges from the leader's.
   * `#recover` adds the epochs of the unflushed segments.
   */
  #rebuildEpochs(flushedSegments: readonly Segment[]): void {
    const startPosition = 0
    for (const segment of flushedSegments) {
      segment.scanHeaders(startPosition, (bytes, batchStart) => {
        const epoch = batchLeaderEpoch(bytes, batchStart)
        if (epoch >= 0) this.#epochs.assign(epoch, batchBaseOffset(bytes, batchStart))
      })
    }
  }

  /** Rebuilds indexes that are missing or invalid (DISK-13, DISK-30 (g)). */
  #rebuildBrokenIndexes(flushedSegments: readonly Segment[]): void {
    for (const segment of flushedSegments) {
      if (hasSoundIndexes(segment, this.#context.files)) continue
      const { isIntact, nextOffset } = this.#recoverSegment(segment, segment.baseOffset, 'indexes-only')
      if (!isIntact) this.#logTruncation(nextOffset, { segmentsDropped: 0 })
    }
  }

  /** DISK-31: checks these segments, and truncates the log at the first damage. Returns the log end, or undefined without segments. */
  #recover(unflushedSegments: readonly Segment[]): number | undefined {
    const first = unflushedSegments[0]
    if (first === undefined) return undefined
    // The epochs and the producer state are reset to the start of the first segment. Checking the batches then builds them up again.
    this.#epochs.truncateFromEnd(first.baseOffset)
    this.#snapshots.reload(this.#producers, this.#segments, this.#describeLogBefore(first))
    const totalBytes = unflushedSegments.reduce((sum, segment) => sum + segment.sizeBytes, 0)
    let doneBytes = 0
    let nextOffset = first.baseOffset
    for (const [index, segment] of unflushedSegments.entries()) {
      if (this.#followsLostRecords(nextOffset, segment)) {
        this.#dropSegmentsAfterDamage(unflushedSegments.slice(index), nextOffset)
        break
      }
      const result = this.#recoverSegment(segment, nextOffset, 'full', bytes => {
        doneBytes += bytes
        this.#spec.onProgress?.(doneBytes, totalBytes)
      })
      nextOffset = result.nextOffset
      if (result.isIntact) continue
      // Make the truncation durable, so that the removed records cannot reappear after another power failure.
      this.#context.files.sync(segment.logPath)
      this.#dropSegmentsAfterDamage(unflushedSegments.slice(index + 1), nextOffset)
      break
    }
    return nextOffset
  }

  /**
   * Whether there is a gap before this unflushed segment, which means that the previous segment has lost its end. Records after a
   * lost part must not be served. Gaps below the first dirty offset do not count, because compaction creates those.
   */
  #followsLostRecords(nextOffset: number, segment: Segment): boolean {
    return segment.baseOffset > nextOffset && nextOffset >= (this.#spec.firstDirtyOffset ?? 0)
  }

  /**
   * Checks one segment, rebuilds its indexes, and truncates it at the first damage. `nextOffset` is where the log before it ends.
   * The mode `full` also adds its batches to the log's producer state and epochs. `indexes-only`, for flushed segments, does not.
   */
  #recoverSegment(segment: Segment, nextOffset: number, mode: 'full' | 'indexes-only', onProgress?: (bytes: number) => void) {
    const isIndexesOnly = mode === 'indexes-only'
    const result = recoverSegment(segment, nextOffset, {
      files: this.#context.files,
      crc32c: this.#context.env.crc32c,
      compression: this.#context.env.compression,
      producers: isIndexesOnly ? this.#producersBefore(segment) : this.#producers,
      epochs: isIndexesOnly ? undefined : this.#epochs,
      indexIntervalBytes: this.#config.indexIntervalBytes,
      beforeTruncation: (position, cutOffset) => {
        if (this.#needsBackupFrom(cutOffset)) this.#backup.copyTail(segment, position, cutOffset)
      },
      ...(onProgress === undefined ? {} : { onProgress }),
    })
    segment.seal()
    return result
  }

  /** DISK-44: records are backed up if the log is known to have had them. Later bytes are from an append that a crash interrupted. */
  #needsBackupFrom(offset: number): boolean {
    return offset < (this.#spec.expectedEndOffset ?? 0)
  }

  /** Returns a separate copy of the producer state at the start of a segment. Rebuilding its transaction index needs that. */
  #producersBefore(segment: Segment): ProducerStates {
    const states = new ProducerStates()
    this.#snapshots.reload(states, this.#segments, this.#describeLogBefore(segment))
    return states
  }

  /** Returns the offsets of the log as if it ended where this segment starts. */
  #describeLogBefore({ baseOffset }: Segment) {
    return { logStartOffset: this.#spec.logStartOffset ?? 0, logEndOffset: baseOffset, highWatermark: undefined }
  }

  /** DISK-33: empties a log that ends below its start offset. Returns the new log end. */
  #restartAt(offset: number): number {
    this.#deleteSegments([...this.#segments.all].reverse())
    this.#epochs.clear()
    this.#addSegment(offset)
    return offset
  }

  #addSegment(baseOffset: number): void {
    this.#segments.add(startSegment(this.#context, this.#spec.directory, baseOffset, this.#config))
  }

  #logTruncation(offset: number, { segmentsDropped }: { readonly segmentsDropped: number }): void {
    const partition = `${this.#spec.topic}-${this.#spec.partition}`
    this.#context.env.logger.write('warn', 'log.truncated', {
      partition,
      offset,
      segmentsDropped,
      directory: this.#backup.directory,
    })
  }

  #dropSegmentsAfterDamage(segments: readonly Segment[], nextOffset: number): void {
    const newestFirst = segments.toReversed()
    if (this.#needsBackupFrom(nextOffset)) this.#backup.moveSegments(newestFirst)
    this.#logTruncation(nextOffset, { segmentsDropped: segments.length })
    this.#deleteSegments(newestFirst)
    this.#context.files.syncDirectory(this.#spec.directory)
  }

  #deleteSegments(segments: readonly Segment[]): void {
    this.#segments.remove(segments)
    const delayMs = 0
    for (const segment of segments) deleteSegmentFiles(this.#context, segment, delayMs)
  }
}

/** Returns the base offsets of the `.index` files that have no further suffix, such as `.deleted`. */
function listIndexFileOffsets(fileNames: readonly string[]): number[] {
  const files = fileNames.flatMap(name => parseSegmentFileName(name) ?? [])
  return files.filter(({ kind, suffix }) => kind === '.index' && suffix === '').map(file => file.offset)
}

/** Returns the gaps between segments. `hasOrphanedIndex` means that an index file of a segment in the gap was still there. */
function findSegmentGaps({ all: segments }: SegmentList, indexFileOffsets: readonly number[]): LogInspection['segmentGaps'] {
  return segments.slice(0, -1).flatMap((segment, index) => {
    const gap = { from: segment.nextOffset(), to: segments[index + 1]!.baseOffset }
    // Reading the segment's end has opened its files, which are not needed any more.
    segment.close()
    // DISK-36: if the offsets jump further than an index can represent, the broker starts a new segment. Such a gap is no loss.
    const isOffsetJump = gap.to - gap.from > offsetRangeMax
    if (gap.from >= gap.to || isOffsetJump) return []
    return [{ ...gap, hasOrphanedIndex: indexFileOffsets.some(offset => offset >= gap.from && offset < gap.to) }]
  })
}

function loadEpochs(context: LogContext, directory: string): EpochCache {
  const text = context.files.readText(`${directory}/leader-epoch-checkpoint`)
  return new EpochCache(text === undefined ? [] : decodeEpochs(text))
}
