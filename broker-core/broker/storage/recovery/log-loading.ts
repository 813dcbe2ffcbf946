import {
  cleanedSuffix,
  deletedSuffix,
  parseSegmentFileName,
  segmentFileName,
  swapSuffix,
} from '../../../kafka/model/file-names.ts'
import { batchBaseOffset, batchLastOffset, batchLeaderEpoch } from '../../../kafka/records/batch-header.ts'
import { decodeEpochs } from '../directory/checkpoints.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'
import { EpochCache } from '../epoch-cache.ts'
import { KeptRecords } from './kept-records.ts'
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
import { scanBatchHeaders } from '../segments/segment-scan.ts'
import { offsetRangeMax, type Segment } from '../segments/segment.ts'

interface LogToLoad {
  readonly topic: string
  readonly partition: number
  readonly topicId: string
  readonly directory: string
  readonly config: LogConfigInput
  /** DISK-32: after a clean shutdown, the segments are not scanned. */
  readonly wasClean: boolean
  /** It was just created, and nothing of it is durable yet. */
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
  const leftovers = isTidy(names) ? [] : names
  if (leftovers.length > 0) completeReplacements(context, spec.directory)
  const segments = new SegmentList()
  for (const offset of logFileOffsets(context.files, spec.directory)) {
    segments.add(loadSegment(context, spec.directory, offset, config))
  }
  const loading = new LoadingLog(spec, context, config, segments)
  return loading.finish(leftovers)
}

/** The bytes that recovery of the log in `directory` will read. */
export function bytesToScan(files: DirectoryFiles, directory: string, recoveryPoint: number): number {
  const offsets = logFileOffsets(files, directory)
  const holding = offsets.findLastIndex(offset => offset <= recoveryPoint)
  const paths = offsets.slice(Math.max(0, holding)).map(offset => `${directory}/${segmentFileName(offset, '.log')}`)
  return paths.reduce((sum, path) => sum + files.sizeOf(path), 0)
}

class LoadingLog {
  readonly #spec: LogToLoad
  readonly #context: LogContext
  readonly #config: LogConfig
  readonly #segments: SegmentList
  readonly #epochs: EpochCache
  readonly #producers = new ProducerStates()
  readonly #snapshots: ProducerSnapshots
  readonly #kept: KeptRecords

  constructor(spec: LogToLoad, context: LogContext, config: LogConfig, segments: SegmentList) {
    this.#spec = spec
    this.#context = context
    this.#config = config
    this.#segments = segments
    this.#epochs = loadEpochs(context, spec.directory)
    this.#snapshots = new ProducerSnapshots(context, spec.directory)
    this.#kept = new KeptRecords(context, spec)
  }

  /** `leftovers`: the names of all files as they were found, if some of them belonged to no segment. */
  finish(leftovers: readonly string[]): Log {
    const spec = this.#spec
    const firstEpochOffset = this.#epochs.entries[0]?.startOffset
    const unflushed = spec.wasClean ? [] : this.#segments.from(spec.recoveryPoint ?? 0)
    const flushed = this.#segments.all.slice(0, this.#segments.count - unflushed.length)
    this.#rebuildBrokenIndexes(flushed)
    if (firstEpochOffset === undefined) this.#rebuildEpochs(flushed)
    const recovered = this.#recover(unflushed)
    const storedStartOffset = spec.logStartOffset ?? 0
    if (this.#segments.count === 0) this.#addSegment(storedStartOffset)
    let logEndOffset = recovered ?? this.#findEndOfFlushedLog()
    this.#segments.active.findMaxTimestamp()
    if (logEndOffset < storedStartOffset) logEndOffset = this.#restartAt(storedStartOffset)
    const logStartOffset = Math.max(storedStartOffset, this.#segments.first.baseOffset)
    this.#noteMissingRecords({ logStartOffset, logEndOffset }, firstEpochOffset, leftovers)
    this.#epochs.truncateFromEnd(logEndOffset)
    this.#epochs.truncateFromStart(logStartOffset)
    const highWatermark = Math.max(Math.min(spec.highWatermark ?? 0, logEndOffset), logStartOffset)
    const known = spec.highWatermark === undefined ? undefined : highWatermark
    this.#snapshots.reload(this.#producers, this.#segments, { logStartOffset, logEndOffset, highWatermark: known })
    this.#snapshots.removeStray(this.#segments.baseOffsets)
    const log = new Log(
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
        // A clean stop syncs nothing of a log without records.
        isDirectoryDurable: spec.wasClean && logEndOffset > 0,
        isNew: spec.isNew || logEndOffset === 0,
      },
      this.#context,
    )
    return log
  }

  /** A file that was cut short after a clean shutdown may end within a batch, and new records must not follow that. */
  #findEndOfFlushedLog(): number {
    const { active } = this.#segments
    const logEndOffset = active.nextOffset()
    const isShort = logEndOffset < (this.#spec.expectedEndOffset ?? 0) && active.sizeBytes > 0
    if (!isShort) return logEndOffset
    return this.#recover([active]) ?? logEndOffset
  }

  /** DISK-42. `firstEpochOffset` is the log start as `leader-epoch-checkpoint` had it. */
  #noteMissingRecords(
    offsets: Pick<LogInspection, 'logStartOffset' | 'logEndOffset'>,
    firstEpochOffset: number | undefined,
    leftovers: readonly string[],
  ): void {
    const spec = this.#spec
    if (spec.expectedEndOffset === undefined) return
    // The broker was in the middle of deleting segments, and may not have written the epochs yet.
    const wasDeleting = !spec.wasClean && leftovers.some(name => name.endsWith(deletedSuffix))
    const storedStart = firstEpochOffset === undefined || wasDeleting ? offsets.logStartOffset : firstEpochOffset
    const inspection: LogInspection = {
      ...offsets,
      segmentGaps: findSegmentGaps(this.#segments, spec.wasClean ? leftovers : []),
      firstDirtyOffset: spec.firstDirtyOffset ?? 0,
      expected: { from: Math.max(storedStart, spec.logStartOffset ?? 0), to: spec.expectedEndOffset },
      isEndExact: spec.wasClean,
    }
    const { missingRecords } = this.#context
    missingRecords.set(spec, findMissingRanges(inspection, missingRecords.get(spec)))
  }

  /** Without its epochs, a replica could not find where its log diverges from the leader's. Recovery adds those of later segments. */
  #rebuildEpochs(flushed: readonly Segment[]): void {
    for (const segment of flushed) {
      segment.scanHeaders(0, (bytes, at) => {
        const epoch = batchLeaderEpoch(bytes, at)
        if (epoch >= 0) this.#epochs.assign(epoch, batchBaseOffset(bytes, at))
      })
    }
  }

  /** Rebuilds indexes that are missing or invalid (DISK-13, DISK-30 (g)). */
  #rebuildBrokenIndexes(flushed: readonly Segment[]): void {
    for (const segment of flushed) {
      if (hasSoundIndexes(segment, this.#context.files)) continue
      const { isWhole, nextOffset } = this.#recoverOne(segment, segment.baseOffset, undefined)
      if (!isWhole) this.#logTruncation(nextOffset, 0)
    }
  }

  /** DISK-31: checks these segments, and truncates the log at the first damage. Returns the log end, or undefined without segments. */
  #recover(unflushed: readonly Segment[]): number | undefined {
    const first = unflushed[0]
    if (first === undefined) return undefined
    this.#epochs.truncateFromEnd(first.baseOffset)
    this.#snapshots.reload(this.#producers, this.#segments, this.#rangeBefore(first))
    const totalBytes = unflushed.reduce((sum, segment) => sum + segment.sizeBytes, 0)
    let doneBytes = 0
    let nextOffset = first.baseOffset
    for (const [index, segment] of unflushed.entries()) {
      if (this.#isHole(nextOffset, segment)) {
        this.#dropLost(unflushed.slice(index), nextOffset)
        break
      }
      const result = this.#recoverOne(segment, nextOffset, bytes => {
        doneBytes += bytes
        this.#spec.onProgress?.(doneBytes, totalBytes)
      })
      nextOffset = result.nextOffset
      if (result.isWhole) continue
      // After another loss of power, removed records must not come back behind new ones.
      this.#context.files.sync(segment.logPath)
      this.#dropLost(unflushed.slice(index + 1), nextOffset)
      break
    }
    return nextOffset
  }

  /**
   * Segments follow each other without gaps. A gap before a segment that is not durable means that the previous one lost its end,
   * unless compaction made the gap. Records after a lost part must not be served as part of the log.
   */
  #isHole(nextOffset: number, segment: Segment): boolean {
    return segment.baseOffset > nextOffset && nextOffset >= (this.#spec.firstDirtyOffset ?? 0)
  }

  /** Without `onProgress`, it only rebuilds the indexes of a flushed segment, and leaves the log's producers and epochs alone. */
  #recoverOne(segment: Segment, nextOffset: number, onProgress: ((bytes: number) => void) | undefined) {
    const isRebuild = onProgress === undefined
    const result = recoverSegment(segment, nextOffset, {
      files: this.#context.files,
      crc32c: this.#context.env.crc32c,
      compression: this.#context.env.compression,
      producers: isRebuild ? this.#producersBefore(segment) : this.#producers,
      epochs: isRebuild ? undefined : this.#epochs,
      indexIntervalBytes: this.#config.indexIntervalBytes,
      beforeCut: (position, cutOffset) => {
        if (this.#wasStored(cutOffset)) this.#kept.copyTail(segment, position, cutOffset)
      },
      ...(onProgress === undefined ? {} : { onProgress }),
    })
    segment.seal()
    return result
  }

  /** DISK-44: whether the log is known to have passed this offset. If not, its bytes are from an append that a crash interrupted. */
  #wasStored(offset: number): boolean {
    return offset < (this.#spec.expectedEndOffset ?? 0)
  }

  #producersBefore(segment: Segment): ProducerStates {
    const states = new ProducerStates()
    this.#snapshots.reload(states, this.#segments, this.#rangeBefore(segment))
    return states
  }

  #rangeBefore({ baseOffset }: Segment) {
    return { logStartOffset: this.#spec.logStartOffset ?? 0, logEndOffset: baseOffset, highWatermark: undefined }
  }

  /** DISK-33: empties a log that ends below its start offset. Returns the new log end. */
  #restartAt(offset: number): number {
    this.#drop([...this.#segments.all].reverse())
    this.#epochs.clear()
    this.#addSegment(offset)
    return offset
  }

  #addSegment(baseOffset: number): void {
    this.#segments.add(startSegment(this.#context, this.#spec.directory, baseOffset, this.#config))
  }

  #logTruncation(offset: number, segmentsDropped: number): void {
    const partition = `${this.#spec.topic}-${this.#spec.partition}`
    this.#context.env.logger.write('warn', 'log.truncated', {
      partition,
      offset,
      segmentsDropped,
      directory: this.#kept.directory,
    })
  }

  #dropLost(segments: readonly Segment[], nextOffset: number): void {
    const newestFirst = segments.toReversed()
    if (this.#wasStored(nextOffset)) this.#kept.moveSegments(newestFirst)
    this.#logTruncation(nextOffset, segments.length)
    this.#drop(newestFirst)
    this.#context.files.syncDirectory(this.#spec.directory)
  }

  #drop(segments: readonly Segment[]): void {
    this.#segments.remove(segments)
    for (const segment of segments) deleteSegmentFiles(this.#context, segment, 0)
  }
}

/** Segments follow each other without gaps, except after compaction, and where a gap is too large for an index entry (DISK-36). */
function findSegmentGaps({ all }: SegmentList, leftovers: readonly string[]): LogInspection['segmentGaps'] {
  const files = leftovers.flatMap(name => parseSegmentFileName(name) ?? [])
  const indexOffsets = files.filter(({ kind, suffix }) => kind === '.index' && suffix === '').map(file => file.offset)
  return all.slice(0, -1).flatMap((segment, index) => {
    const gap = { from: segment.nextOffset(), to: all[index + 1]!.baseOffset }
    segment.close()
    if (gap.from >= gap.to || gap.to - gap.from > offsetRangeMax) return []
    return [{ ...gap, hasOrphans: indexOffsets.some(offset => offset >= gap.from && offset < gap.to) }]
  })
}

function loadEpochs(context: LogContext, directory: string): EpochCache {
  const text = context.files.readText(`${directory}/leader-epoch-checkpoint`)
  return new EpochCache(text === undefined ? [] : decodeEpochs(text))
}

/** The base offsets of the segments in a directory, in ascending order. */
export function logFileOffsets(files: DirectoryFiles, directory: string): number[] {
  return files
    .list(directory)
    .map(name => parseSegmentFileName(name))
    .filter(file => file !== undefined && file.kind === '.log' && file.suffix === '')
    .map(file => file!.offset)
}

/** True if there is nothing to complete or remove, which is nearly always so. */
function isTidy(names: readonly string[]): boolean {
  if (names.some(name => [deletedSuffix, cleanedSuffix, swapSuffix, '.tmp'].some(suffix => name.endsWith(suffix)))) return false
  const files = names.flatMap(name => parseSegmentFileName(name) ?? [])
  const logs = new Set(files.filter(file => file.kind === '.log').map(file => file.offset))
  return files.every(file => file.kind === '.snapshot' || logs.has(file.offset))
}

/** DISK-30 (a) to (f): finishes or undoes an interrupted replacement of segments, and removes files that belong to none. */
function completeReplacements(context: LogContext, directory: string): void {
  const { files } = context
  const path = (name: string) => `${directory}/${name}`
  const named = (suffix: string) => files.list(directory).filter(name => name.endsWith(suffix))
  for (const name of named(deletedSuffix)) files.remove(path(name))
  for (const name of named('.tmp')) files.remove(path(name))
  const cleaned = named(cleanedSuffix).map(name => parseSegmentFileName(name)?.offset ?? Number.POSITIVE_INFINITY)
  const smallestCleaned = Math.min(Number.POSITIVE_INFINITY, ...cleaned)
  for (const name of named(swapSuffix)) {
    if ((parseSegmentFileName(name)?.offset ?? 0) >= smallestCleaned) files.remove(path(name))
  }
  for (const name of named(cleanedSuffix)) files.remove(path(name))
  replaceBySwap(context, directory, named(swapSuffix))
  removeOrphans(context, directory)
}

function replaceBySwap(context: LogContext, directory: string, swaps: readonly string[]): void {
  const { files } = context
  const swapLogs = swaps.map(name => parseSegmentFileName(name)).filter(file => file?.kind === '.log')
  const from = Math.min(Number.POSITIVE_INFINITY, ...swapLogs.map(file => file!.offset))
  const to = Math.max(-1, ...swapLogs.map(file => endOfSwap(context, directory, file!.offset)))
  for (const name of files.list(directory)) {
    const file = parseSegmentFileName(name)
    if (file === undefined || file.suffix !== '' || file.kind === '.snapshot') continue
    if (file.offset >= from && file.offset < to) files.remove(`${directory}/${name}`)
  }
  for (const name of swaps) files.rename(`${directory}/${name}`, `${directory}/${name.slice(0, -swapSuffix.length)}`)
}

/** The offset after the last batch of a `.swap` file. The file gets its final name while it is read. */
function endOfSwap(context: LogContext, directory: string, offset: number): number {
  const path = `${directory}/${segmentFileName(offset, '.log')}${swapSuffix}`
  let end = offset + 1
  scanBatchHeaders(context.files, path, 0, context.files.sizeOf(path), (bytes, at) => {
    end = batchLastOffset(bytes, at) + 1
  })
  return end
}

/** DISK-30 (f): removes index files without a log. */
function removeOrphans(context: LogContext, directory: string): void {
  const logs = new Set(logFileOffsets(context.files, directory))
  for (const name of context.files.list(directory)) {
    const file = parseSegmentFileName(name)
    if (file === undefined || file.kind === '.log' || file.kind === '.snapshot' || logs.has(file.offset)) continue
    context.files.remove(`${directory}/${name}`)
  }
}
