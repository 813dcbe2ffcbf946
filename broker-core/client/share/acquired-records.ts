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

export interface PendingAcknowledgement extends InclusiveRange {
  readonly type: AcknowledgementType
}

interface AcquiredRange extends InclusiveRange {
  readonly deliveryCount: number
}

/**
 * A ShareFetch response has whole batches (`bytes`), of which this member has acquired only some offsets (`ranges`). Returns the records
 * at those offsets, and the `gaps`: acquired offsets that hold a transaction marker or were removed by compaction. Throws
 * CORRUPT_MESSAGE for a damaged batch.
 */
export function acquiredRecords(
  topicPartition: TopicPartition,
  bytes: Uint8Array,
  ranges: readonly AcquiredRange[],
  codecs: BatchCodecs & Pick<ClientEnv, 'ownBytes'>,
): { readonly records: readonly ShareRecord[]; readonly gaps: readonly InclusiveRange[] } {
  const records: ShareRecord[] = []
  const gaps: InclusiveRange[] = []
  // On Node, `ownBytes` wraps the bytes in a Buffer, so that the keys and values are Buffers too.
  const platformBytes = codecs.ownBytes?.(bytes) ?? bytes
  const fetchedRecords = readDataRecords(topicPartition, platformBytes, ranges[0]?.firstOffset ?? 0, codecs)
  // The records and the ranges are both in offset order, so one pass over the records serves all ranges.
  let current = fetchedRecords.next()
  for (const { firstOffset, lastOffset, deliveryCount } of ranges) {
    let expectedOffset = firstOffset
    for (; current.done !== true && current.value.offset <= lastOffset; current = fetchedRecords.next()) {
      const { offset } = current.value
      if (offset < firstOffset) continue
      if (offset > expectedOffset) gaps.push({ firstOffset: expectedOffset, lastOffset: offset - 1 })
      records.push({ ...current.value, deliveryCount })
      expectedOffset = offset + 1
    }
    if (expectedOffset <= lastOffset) gaps.push({ firstOffset: expectedOffset, lastOffset })
  }
  return { records, gaps }
}

/** Yields the records of the batches, except for control batches and those that end before `fromOffset`. */
function* readDataRecords(
  { topic, partition }: TopicPartition,
  bytes: Uint8Array,
  fromOffset: number,
  codecs: BatchCodecs,
): Generator<Omit<ShareRecord, 'deliveryCount'>> {
  const { batches, unclear: unreadableBytes } = batchesInAnswer(
    bytes,
    { from: fromOffset, highWatermark: Number.POSITIVE_INFINITY },
    codecs,
  )
  const createDamageError = (offset: number) =>
    new KafkaClientError('CORRUPT_MESSAGE', { topic, partition }, `The batch at offset ${offset} is damaged.`)
  if (unreadableBytes !== undefined) throw createDamageError(fromOffset)
  for (const batch of batches) {
    // A damaged batch is reported as an object with its offsets, instead of its bytes.
    if (!(batch instanceof Uint8Array)) throw createDamageError(batch.firstOffset)
    if (batchIsControl(batch, 0) || batchLastOffset(batch, 0) < fromOffset) continue
    const timestampType = batchIsLogAppendTime(batch, 0) ? 'LogAppendTime' : 'CreateTime'
    for (const { offset, timestampMs, key, value, headers } of recordsOf(batch, codecs.compression))
      yield { topic, partition, offset, timestampMs, timestampType, key, value, headers }
  }
}

/** Sorts acknowledgements by offset, as brokers require, and joins neighbours of the same type. */
export function joinAdjacent(acknowledgements: readonly PendingAcknowledgement[]): readonly PendingAcknowledgement[] {
  const merged: PendingAcknowledgement[] = []
  for (const acknowledgement of [...acknowledgements].sort((a, b) => a.firstOffset - b.firstOffset)) {
    const last = merged.at(-1)
    if (last?.type === acknowledgement.type && last.lastOffset + 1 === acknowledgement.firstOffset)
      merged[merged.length - 1] = { ...last, lastOffset: acknowledgement.lastOffset }
    else merged.push(acknowledgement)
  }
  return merged
}
