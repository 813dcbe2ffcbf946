import { deletedSuffix } from '../../../kafka/model/file-names.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogContext, SegmentContext } from '../log-context.ts'
import { offsetIndexEntryBytes } from './offset-index.ts'
import { Segment } from './segment.ts'
import { timeIndexEntryBytes } from './time-index.ts'

const jitterOf = (context: SegmentContext, config: LogConfig): number =>
  config.segmentJitterMs <= 0 ? 0 : Math.floor(context.env.random.fraction() * Math.min(config.segmentJitterMs, config.segmentMs))

/** Creates a new, empty segment together with its files, ready for appends. */
export function startSegment(context: LogContext, directory: string, baseOffset: number, config: LogConfig): Segment {
  const segment = new Segment(
    context.files,
    { directory, baseOffset },
    { logBytes: 0, indexBytes: 0, timeIndexBytes: 0, transactionIndexBytes: 0 },
    { nowMs: context.env.clock.nowMs(), rollJitterMs: jitterOf(context, config) },
  )
  context.files.remove(segment.transactionIndex.path)
  // Truncate only a file that has content. For a new one, ext4 would take that for a rewrite, and flush the whole file when it is
  // closed.
  if (context.files.sizeOf(segment.logPath) > 0) context.files.resize(segment.logPath, 0)
  else context.files.create(segment.logPath)
  segment.activate(config.segmentIndexBytes)
  return segment
}

/** Opens an existing segment with its indexes as they are. */
export function loadSegment(context: SegmentContext, directory: string, baseOffset: number, config: LogConfig): Segment {
  const empty = new Segment(
    context.files,
    { directory, baseOffset },
    { logBytes: 0, indexBytes: 0, timeIndexBytes: 0, transactionIndexBytes: 0 },
    { nowMs: 0, rollJitterMs: 0 },
  )
  const modifiedMs = context.files.modifiedMs(empty.logPath)
  const [log, index, timeIndex, transactionIndex] = empty.filePaths.map(path => context.files.sizeOf(path))
  return new Segment(
    context.files,
    { directory, baseOffset },
    { logBytes: log!, indexBytes: index!, timeIndexBytes: timeIndex!, transactionIndexBytes: transactionIndex! },
    { nowMs: context.env.clock.nowMs(), modifiedMs, rollJitterMs: jitterOf(context, config) },
  )
}

/**
 * RET-06: renames to `.deleted` at once and removes after `delayMs`. The `.log` is renamed first, so that a crash never leaves a
 * log without its beginning.
 */
export function deleteSegmentFiles(context: LogContext, segment: Segment, delayMs: number): void {
  for (const path of segment.filePaths) {
    if (!context.files.exists(path)) continue
    context.files.rename(path, path + deletedSuffix)
    context.removeLater(path + deletedSuffix, delayMs)
  }
}

/** DISK-13: the index files exist with a whole number of entries, and their last entries are within the segment. */
export function hasSoundIndexes(segment: Segment, files: DirectoryFiles): boolean {
  if (segment.sizeBytes === 0) return segment.offsetIndex.file.count === 0 && segment.timeIndex.file.count === 0
  const { offsetIndex, timeIndex } = segment
  if (!files.exists(offsetIndex.file.path) || !files.exists(timeIndex.file.path)) return false
  if (files.sizeOf(offsetIndex.file.path) % offsetIndexEntryBytes !== 0) return false
  if (files.sizeOf(timeIndex.file.path) % timeIndexEntryBytes !== 0) return false
  const isWithinLog = offsetIndex.lastPosition() >= 0 && offsetIndex.lastPosition() < segment.sizeBytes
  const isSoundEnd = offsetIndex.file.count === 0 || (offsetIndex.lastOffset() > segment.baseOffset && isWithinLog)
  const isSoundTime = timeIndex.isAscending() && timeIndex.lastOffset() >= segment.baseOffset
  return isSoundEnd && isSoundTime && segment.transactionIndex.isSound(segment.baseOffset)
}
