import { isDiskFull } from '../../../kafka/env/disk.ts'
import { cleanedSuffix, deletedSuffix, swapSuffix } from '../../../kafka/model/file-names.ts'
import { KeptRecords } from '../recovery/kept-records.ts'
import type { LogContext } from '../log-context.ts'
import { advanceLogStartOffset, assertOpen, type LogState } from '../log-state.ts'
import { roll } from '../log-writing.ts'
import { describeRanges } from '../recovery/missing-ranges.ts'
import { countToDelete } from '../retention.ts'
import { deleteSegmentFiles, loadSegment, startSegment } from '../segments/segment-files.ts'
import type { Segment } from '../segments/segment.ts'

/**
 * DISK-44: records below the high watermark are kept aside and reported, unless the user has accepted their loss by enabling unclean
 * elections. Throws DiskError `busy`, and changes nothing, if a file that it needs is locked.
 */
export function truncateTo(log: LogState, offset: number): void {
  const committed = { from: Math.max(offset, log.logStartOffset), to: log.highWatermark }
  // A future log is a copy, and the log that it copies has kept the records.
  const mustKeepAside = committed.from < committed.to && !log.config.allowsUncleanElection && !log.directory.endsWith('-future')
  if (!mustKeepAside) return removeFrom(log, offset)
  const directory = truncateAndKeep(log, offset)
  if (directory === undefined) return
  const { topic, partition } = log
  const offsets = describeRanges([{ kind: 'end', ...committed }])
  log.context.env.logger.write('error', 'log.committed-records-removed', { topic, partition, offsets, directory })
}

/** Like `truncateTo`, but always keeps the removed records aside. Returns their directory, or undefined if there were none. */
export function truncateAndKeep(log: LogState, offset: number): string | undefined {
  assertOpen(log)
  log.snapshots.openForReload(log.segments, Math.min(offset, log.highWatermark))
  const kept = new KeptRecords(log.context, log)
  const { first } = log.segments
  const holding = log.segments.from(offset)[0] ?? first
  const isWholeLog = offset <= first.baseOffset
  const cut = isWholeLog ? undefined : holding.locate(offset)
  if (cut !== undefined) kept.copyTail(holding, cut.position, cut.baseOffset)
  kept.moveSegments(log.segments.all.filter(segment => isWholeLog || segment.baseOffset > offset).reverse())
  removeFrom(log, offset)
  return kept.directory
}

function removeFrom(log: LogState, offset: number): void {
  assertOpen(log)
  if (offset >= log.logEndOffset) {
    // Remove an epoch without records at the log end. The leader may have another one there, and would ask for this truncation
    // again and again.
    log.epochs.truncateFromEnd(offset)
    return
  }
  if (offset <= log.segments.first.baseOffset) {
    truncateFullyAndStartAt(log, offset)
    return
  }
  log.snapshots.openForReload(log.segments, Math.min(offset, log.highWatermark))
  log.generation++
  // The newest first, so that a crash leaves no gap in the middle.
  drop(log, log.segments.all.filter(segment => segment.baseOffset > offset).reverse())
  log.segments.active.truncateTo(offset)
  syncTruncation(log)
  log.segments.active.activate(log.config.segmentIndexBytes)
  log.tail.truncateTo(offset)
  // Not `offset`, which may be within a gap: a restart also derives the end from the last batch.
  log.logEndOffset = log.segments.active.nextOffset()
  if (log.logEndOffset < log.logStartOffset && offset >= log.logStartOffset) {
    truncateFullyAndStartAt(log, log.logStartOffset)
    return
  }
  lowerTo(log, log.logEndOffset)
  const range = { logStartOffset: log.logStartOffset, logEndOffset: log.logEndOffset, highWatermark: log.highWatermark }
  log.snapshots.reload(log.producers, log.segments, range)
}

export function truncateFullyAndStartAt(log: LogState, offset: number): void {
  assertOpen(log)
  log.generation++
  drop(log, [...log.segments.all].reverse())
  log.tail.clear()
  log.segments.add(startSegment(log.context, log.directory, offset, log.config))
  syncTruncation(log)
  log.epochs.clear()
  lowerTo(log, offset)
  log.logStartOffset = offset
  log.logEndOffset = offset
  log.highWatermark = offset
  log.copying.truncated(0)
  log.snapshots.removeAll()
  log.producers.clear()
  storeLogStartInEpochs(log)
}

/** RET-01 to RET-06. A copy only removes records below its start (REPL-18). Returns the bytes deleted. */
export function applyRetention(log: LogState, what: 'due' | 'below-start'): number {
  const count = countToDelete(log.segments.summaries(log.logEndOffset), {
    deletesByPolicy: what === 'due' && log.config.delete,
    retentionMs: log.config.retentionMs,
    retentionBytes: log.config.retentionBytes,
    logStartOffset: log.logStartOffset,
    highWatermark: log.highWatermark,
    nowMs: log.context.env.clock.nowMs(),
  })
  if (count === 0) return 0
  if (count === log.segments.count) roll(log)
  const old = log.segments.all.slice(0, count)
  const bytes = old.reduce((sum, segment) => sum + segment.sizeBytes, 0)
  advanceLogStartOffset(log, Math.max(log.logStartOffset, log.segments.all[count]!.baseOffset))
  drop(log, old)
  log.snapshots.removeStray(log.segments.baseOffsets)
  storeLogStartInEpochs(log)
  return bytes
}

/**
 * Rewrites the epoch checkpoint, because epochs below the first segment would look like a lost segment (DISK-42). A full disk is
 * tolerated, so that retention can free it.
 */
function storeLogStartInEpochs({ context, durability, logEndOffset }: LogState): void {
  try {
    context.files.toleratingFullDisk(() => durability.writeEpochs(logEndOffset))
  } catch (error) {
    if (!isDiskFull(error)) throw error
  }
}

/** DISK-37. `fresh` is complete under its `.cleaned` names, and gets the time of the last source (CLEAN-07). */
export function replaceSegments(log: LogState, old: readonly Segment[], fresh: Segment): void {
  // Recovery takes a gap between segments for a loss, so it must not check where compaction makes gaps.
  const endOffset = log.segments.endOf(old[old.length - 1]!, log.logEndOffset)
  if (log.durability.recoveryPoint < endOffset) log.durability.flush(log.logEndOffset)
  log.context.writeRecoveryPoints()
  for (const segment of [...old, fresh]) segment.close()
  log.context.files.setModifiedMs(fresh.logPath, old[old.length - 1]!.lastModifiedMs)
  replaceSegmentFiles(log.context, log.directory, old, fresh, log.config.fileDeleteDelayMs)
  const replacement = loadSegment(log.context, log.directory, fresh.baseOffset, log.config)
  log.segments.replace(old, [replacement])
  log.tail.dropBelow(endOffset)
  log.snapshots.removeStray(log.segments.baseOffsets)
}

/** Otherwise removed records could come back after a loss of power, behind or between newer ones. */
function syncTruncation(log: LogState): void {
  log.context.files.sync(log.segments.active.logPath)
  log.context.files.syncDirectory(log.directory)
}

/** Lowers every offset and checkpoint of the log that lies above `offset`. */
function lowerTo(log: LogState, offset: number): void {
  log.copying.truncated(offset)
  log.epochs.truncateFromEnd(offset)
  log.context.journal.noteTruncated(log.name, offset)
  if (log.highWatermark > offset) {
    log.highWatermark = offset
    log.context.writeHighWatermarks()
  }
  if (log.logStartOffset > offset) {
    log.logStartOffset = offset
    log.context.writeLogStartOffsets()
  }
  if (log.firstDirtyOffset !== undefined && log.firstDirtyOffset > offset) {
    log.firstDirtyOffset = offset
    log.context.writeCleanerOffsets()
  }
  if (log.durability.lowerTo(offset)) log.context.writeRecoveryPoints()
}

function drop(log: LogState, segments: readonly Segment[]): void {
  log.generation++
  log.segments.remove(segments)
  for (const segment of segments) deleteSegmentFiles(log.context, segment, log.config.fileDeleteDelayMs)
}

/**
 * DISK-37: replaces the files of `old` by those of `fresh`, which are written and synced as `.cleaned`. After a crash, loading
 * the log finishes or undoes the renames, so that the old or the new state is complete (DISK-30).
 */
function replaceSegmentFiles(
  context: LogContext,
  directory: string,
  old: readonly Segment[],
  fresh: Segment,
  deleteDelayMs: number,
): void {
  const { files } = context
  const finalPath = (path: string, suffix: string) => path.slice(0, -suffix.length)
  const written = fresh.filePaths.filter(path => files.exists(path))
  const swaps = written.map(path => finalPath(path, cleanedSuffix) + swapSuffix)
  for (const [index, path] of written.entries()) files.rename(path, swaps[index]!)
  files.syncDirectory(directory)
  for (const path of old.flatMap(segment => segment.filePaths)) {
    if (!files.exists(path)) continue
    files.rename(path, path + deletedSuffix)
    context.removeLater(path + deletedSuffix, deleteDelayMs)
  }
  for (const path of swaps) files.rename(path, finalPath(path, swapSuffix))
  files.syncDirectory(directory)
}
