import { assert } from '../../kafka/base/assert.ts'
import {
  batchBaseOffset,
  batchCrcIsValid,
  batchLastOffset,
  batchLeaderEpoch,
  batchMaxTimestamp,
} from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import { CorruptRecords } from '../../kafka/records/record-varint.ts'
import { noteProducerOf } from './producers/log-producers.ts'
import type { LogState } from './log-state.ts'
import { startSegment } from './segments/segment-files.ts'
import { mustRoll } from './segments/segment-roll.ts'
import { offsetRangeMax } from './segments/segment.ts'

/**
 * Writes stamped batches at once, except for a new segment, and keeps no view on them. A follower has few readers, so it does not
 * fill the tail cache. Throws DiskError `busy` between two batches if a file is locked.
 */
export function appendBatches(log: LogState, bytes: Uint8Array, role: 'leader' | 'follower'): void {
  if (!log.segments.active.isActive) log.segments.active.open()
  log.durability.beforeAppend()
  for (let at = 0; at < bytes.length; ) {
    const end = endOfRun(log, bytes, at)
    appendRun(log, at === 0 && end === bytes.length ? bytes : bytes.subarray(at, end), role)
    at = end
  }
  const unflushed = log.logEndOffset - log.durability.recoveryPoint
  if (unflushed >= log.config.flushMessages) log.durability.flush(log.logEndOffset)
}

/** PROD-12: starts a new segment if the first batch requires it, then returns how many batches fit into the active one. */
function endOfRun(log: LogState, bytes: Uint8Array, at: number): number {
  let end = batchEnd(bytes, at)
  assert(end !== -1, 'whole batches are appended')
  const lastOffset = batchLastOffset(bytes, at)
  const first = { sizeBytes: end - at, timestampMs: batchMaxTimestamp(bytes, at), lastOffset }
  if (isInSnapshot(log) || mustRoll(log.segments.active, first, log.config, log.context.env.clock.nowMs())) {
    // Segments follow each other without gaps, unless a leader's gap is too large for an index entry (DISK-36).
    roll(log, lastOffset - log.logEndOffset <= offsetRangeMax ? log.logEndOffset : batchBaseOffset(bytes, at))
  }
  const active = log.segments.active
  for (let next = batchEnd(bytes, end); next !== -1; next = batchEnd(bytes, end)) {
    if (active.sizeBytes + next - at > log.config.segmentBytes || !active.canHold(batchLastOffset(bytes, end))) break
    end = next
  }
  return end
}

/** An append to a segment that a snapshot shares would have to copy it first. Asked only once after loading or sealing. */
function isInSnapshot({ segments: { active }, context }: LogState): boolean {
  return !active.isActive && active.sizeBytes > 0 && context.files.isShared(active.logPath)
}

function appendRun(log: LogState, bytes: Uint8Array, role: 'leader' | 'follower'): void {
  const active = log.segments.active
  if (!active.isActive) active.activate(log.config.segmentIndexBytes)
  const isFirstInSegment = active.sizeBytes === 0
  active.append(bytes, log.config.indexIntervalBytes, log.context.env.clock.nowMs())
  const baseOffset = batchBaseOffset(bytes, 0)
  let lastOffset = baseOffset
  for (let at = 0, end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) {
    lastOffset = batchLastOffset(bytes, at)
    const aborted = noteProducerOf(log.producers, bytes, at, log.context.env.compression)
    if (aborted !== undefined) active.transactionIndex.append(aborted)
  }
  if (role === 'leader') log.tail.add(bytes, baseOffset, lastOffset)
  else log.tail.clear()
  log.logEndOffset = lastOffset + 1
  if (isFirstInSegment) log.context.journal.noteReached(log.name, log.logEndOffset)
}

/** Seals the active segment and starts one at `baseOffset`, by default the log end. Throws DiskError `busy` first if a file is locked. */
export function roll(log: LogState, baseOffset = log.logEndOffset): void {
  const sealed = log.segments.active
  if (sealed.sizeBytes === 0 && sealed.baseOffset >= baseOffset) return
  sealed.open()
  sealed.seal()
  log.durability.sealed(sealed, log.logEndOffset)
  log.snapshots.take(log.producers, log.logEndOffset)
  log.segments.add(startSegment(log.context, log.directory, baseOffset, log.config))
  log.durability.directoryChanged()
  const generation = log.generation
  log.durability.flushInBackground(baseOffset, () => log.generation === generation && !log.isClosed)
}

/** How much of the leader's data can be appended. Throws CorruptRecords when none of it can. */
export function validFromLeader(
  log: LogState,
  batches: Uint8Array,
  leaderEpochMax: number,
): { sizeBytes: number; batchCount: number } {
  let batchCount = 0
  let at = 0
  let next = log.logEndOffset
  for (let end = batchEnd(batches, 0); end !== -1; at = end, end = batchEnd(batches, at)) {
    if (batchLeaderEpoch(batches, at) > leaderEpochMax) break
    const baseOffset = batchBaseOffset(batches, at)
    if (baseOffset < next) throw new CorruptRecords(`the batch begins at offset ${baseOffset} instead of ${next}`)
    if (!batchCrcIsValid(batches, at, log.context.env.crc32c))
      throw new CorruptRecords(`the batch at offset ${baseOffset} has a wrong CRC`)
    next = batchLastOffset(batches, at) + 1
    batchCount++
  }
  return { sizeBytes: at, batchCount }
}
