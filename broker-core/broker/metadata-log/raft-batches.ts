import type { DiskFile } from '../../kafka/env/disk.ts'
import { batchIsControl, batchMaxTimestamp } from '../../kafka/records/batch-header.ts'
import type { BatchCodecs } from '../../kafka/records/batch-writer.ts'
import { recordsOf } from '../../kafka/records/record-reader.ts'
import type { MembershipRecord, RaftBatch } from '../consensus/ports.ts'
import { decodeMembership } from './raft-control-records.ts'

/** A batch of the metadata log in memory, with its place on the disk. */
export interface StoredRaftBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly epoch: number
  readonly bytes: Uint8Array
  readonly segment: RaftSegment
  readonly position: number
}

export interface RaftSegment {
  readonly baseOffset: number
  readonly path: string
  readonly file: DiskFile
  sizeBytes: number
}

/** Batches from the one that contains `fromOffset`: about `maxBytes`, and at least one batch. */
export function batchesFrom(
  batches: readonly StoredRaftBatch[],
  fromOffset: number,
  belowOffset: number,
  maxBytes: number,
): StoredRaftBatch[] {
  const found: StoredRaftBatch[] = []
  let sizeBytes = 0
  for (let at = firstWhere(batches, batch => batch.lastOffset >= fromOffset); at < batches.length; at++) {
    const batch = batches[at] as StoredRaftBatch
    if (batch.baseOffset >= belowOffset || (found.length > 0 && sizeBytes + batch.bytes.length > maxBytes)) break
    found.push(batch)
    sizeBytes += batch.bytes.length
  }
  return found
}

export function membershipFrom(batches: readonly StoredRaftBatch[], fromOffset: number, codecs: BatchCodecs): MembershipRecord[] {
  const found: MembershipRecord[] = []
  for (let at = firstWhere(batches, batch => batch.lastOffset >= fromOffset); at < batches.length; at++) {
    const { bytes } = batches[at] as StoredRaftBatch
    if (!batchIsControl(bytes, 0)) continue
    for (const record of recordsOf(bytes, codecs.compression)) {
      const change = decodeMembership(record)
      if (change !== undefined && record.offset >= fromOffset) found.push({ offset: record.offset, change })
    }
  }
  return found
}

/**
 * Index of the first item for which `isBeyond` holds; the length if there is none. `isBeyond` must hold for all items after it,
 * too.
 */
export function firstWhere<T>(items: readonly T[], isBeyond: (item: T) => boolean): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBeyond(items[middle] as T)) high = middle
    else low = middle + 1
  }
  return low
}

export function openBatch(batch: StoredRaftBatch, codecs: BatchCodecs): RaftBatch {
  const { bytes, baseOffset, lastOffset, epoch } = batch
  const values: Uint8Array[] = []
  if (!batchIsControl(bytes, 0)) {
    for (const record of recordsOf(bytes, codecs.compression)) if (record.value !== null) values.push(record.value)
  }
  return { baseOffset, lastOffset, epoch, appendTimeMs: batchMaxTimestamp(bytes, 0), values }
}
