import type { TopicPartition } from '../../kafka/model/ids.ts'
import { batchIsControl, batchIsLogAppendTime, batchLastOffset } from '../../kafka/records/batch-header.ts'
import type { BatchCodecs } from '../../kafka/records/batch-writer.ts'
import { type RecordHeader, recordsOf } from '../../kafka/records/record-reader.ts'
import { KafkaClientError } from '../client-error.ts'
import type { ClientEnv } from '../client-options.ts'
import { batchesInAnswer } from '../reading/answer-batches.ts'

/** A record that one member of a share group holds until it acknowledges it, or its lock expires. */
export interface ShareRecord extends TopicPartition {
  readonly offset: number
  readonly timestampMs: number
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
  /** 1 for the first delivery. */
  readonly deliveryCount: number
}

/** `gap` is for offsets that have no record. */
export const acknowledgementCodes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const
export type AcknowledgementType = keyof typeof acknowledgementCodes

export interface InclusiveRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

export interface Acknowledgement extends InclusiveRange {
  readonly type: AcknowledgementType
}

interface AcquiredRange extends InclusiveRange {
  readonly deliveryCount: number
}

/**
 * Picks the acquired records from whole batches, whose other records may belong to other members. `gaps` are the acquired offsets
 * without a record: transaction markers, and what compaction has removed. Throws CORRUPT_MESSAGE for a damaged batch.
 */
export function acquiredRecords(
  at: TopicPartition,
  bytes: Uint8Array,
  ranges: readonly AcquiredRange[],
  codecs: BatchCodecs & Pick<ClientEnv, 'ownBytes'>,
): { readonly records: readonly ShareRecord[]; readonly gaps: readonly InclusiveRange[] } {
  const records: ShareRecord[] = []
  const gaps: InclusiveRange[] = []
  const stored = storedRecords(at, codecs.ownBytes?.(bytes) ?? bytes, ranges[0]?.firstOffset ?? 0, codecs)
  let current = stored.next()
  for (const { firstOffset, lastOffset, deliveryCount } of ranges) {
    let next = firstOffset
    for (; current.done !== true && current.value.offset <= lastOffset; current = stored.next()) {
      const { offset } = current.value
      if (offset < firstOffset) continue
      if (offset > next) gaps.push({ firstOffset: next, lastOffset: offset - 1 })
      records.push({ ...current.value, deliveryCount })
      next = offset + 1
    }
    if (next <= lastOffset) gaps.push({ firstOffset: next, lastOffset })
  }
  return { records, gaps }
}

function* storedRecords(
  { topic, partition }: TopicPartition,
  bytes: Uint8Array,
  from: number,
  codecs: BatchCodecs,
): Generator<Omit<ShareRecord, 'deliveryCount'>> {
  const { batches, unclear } = batchesInAnswer(bytes, { from, highWatermark: Number.POSITIVE_INFINITY }, codecs)
  const damaged = (offset: number) =>
    new KafkaClientError('CORRUPT_MESSAGE', { topic, partition }, `The batch at offset ${offset} is damaged.`)
  if (unclear !== undefined) throw damaged(from)
  for (const batch of batches) {
    if (!(batch instanceof Uint8Array)) throw damaged(batch.firstOffset)
    if (batchIsControl(batch, 0) || batchLastOffset(batch, 0) < from) continue
    const timestampType = batchIsLogAppendTime(batch, 0) ? 'LogAppendTime' : 'CreateTime'
    for (const { offset, timestampMs, key, value, headers } of recordsOf(batch, codecs.compression))
      yield { topic, partition, offset, timestampMs, timestampType, key, value, headers }
  }
}

/** Sorts acknowledgements by offset, as brokers require, and joins neighbours of the same type. */
export function joined(acknowledgements: readonly Acknowledgement[]): readonly Acknowledgement[] {
  const runs: Acknowledgement[] = []
  for (const one of [...acknowledgements].sort((a, b) => a.firstOffset - b.firstOffset)) {
    const last = runs.at(-1)
    if (last?.type === one.type && last.lastOffset + 1 === one.firstOffset)
      runs[runs.length - 1] = { ...last, lastOffset: one.lastOffset }
    else runs.push(one)
  }
  return runs
}
