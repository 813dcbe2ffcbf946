// After two topics have been compared, parts of them are read again for the hints that explain the result, such as a better field by
// which to pair their records. A `LinkedTopic` is one of the two topics. Its `selection` says which records the user chose to compare,
// and `resolved` has their offset ranges, one for each partition.
import type { OffsetRange } from '../../contract/views/search.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { readMatches } from '../search/read-matches.ts'
import { createSearch } from '../search/record-selection.ts'
import type { LinkedTopic } from './linked-topic.ts'

const offsetsPerEnd = 1_000
const sampleBytesMax = 8_000_000

/**
 * Samples both ends of a topic, to find records that the other compared topic has too. One end is not enough: retention may have removed
 * the oldest records from the other topic, and the newest may not have arrived there yet.
 */
export async function sampleRecords(topic: LinkedTopic): Promise<LogRecord[]> {
  const oldestRanges = takeOffsets(topic.resolved.ranges, 'oldest', offsetsPerEnd)
  // In a short partition, both ends would overlap, so the newest range starts no earlier than where the oldest ends.
  const newestRanges = takeOffsets(topic.resolved.ranges, 'newest', offsetsPerEnd).map((range, index) => ({
    ...range,
    fromOffset: Math.max(range.fromOffset, oldestRanges[index]!.toOffset),
  }))
  const records: LogRecord[] = []
  let bytesLeft = sampleBytesMax
  // The bytes are copied, so that the sample does not keep whole fetch responses in memory.
  function copyAndCount(bytes: Uint8Array | null): Uint8Array | null {
    bytesLeft -= bytes?.length ?? 0
    return bytes && new Uint8Array(bytes)
  }
  await rereadRecords(topic, [...oldestRanges, ...newestRanges], (_, record) => {
    if (bytesLeft <= 0) return
    const { offset, timestampMs, timestampType, transaction, control } = record
    const headers = record.headers.map(({ name, value }) => ({ name, value: copyAndCount(value) }))
    const payload = { key: copyAndCount(record.key), value: copyAndCount(record.value), headers }
    records.push({ offset, timestampMs, timestampType, transaction, control, ...payload })
  })
  return records
}

/** Reads these ranges again, and calls `onRecord` for each record that the selection includes. Returns false if any was unreadable. */
export async function rereadRecords(
  topic: LinkedTopic,
  ranges: readonly OffsetRange[],
  onRecord: (partition: number, record: LogRecord) => void,
): Promise<boolean> {
  const { resolved } = topic
  // The search applies the selection's filter, and loads the schemas of keys and values, so that `onRecord` can decode them.
  const search = createSearch(topic.selection, topic, keyAndValue)
  await readMatches({ ranges, read: resolved.read }, search, { onMatch: onRecord, onProgress: () => undefined })
  // A gap stands for records that were missed, because they could not be fetched or were damaged.
  const { gaps } = resolved.coverage(search.damaged.gaps())
  return gaps.length === 0
}

/** Takes an equal share of `offsetsMax` from one end of each range. Each share is at least one offset, so surplus ranges are dropped. */
export function takeOffsets(ranges: readonly OffsetRange[], end: 'oldest' | 'newest', offsetsMax: number): OffsetRange[] {
  const nonEmptyRanges = ranges.filter(range => range.fromOffset < range.toOffset).slice(0, offsetsMax)
  const offsetsPerRange = Math.floor(offsetsMax / nonEmptyRanges.length)
  return nonEmptyRanges.map(range =>
    end === 'oldest'
      ? { ...range, toOffset: Math.min(range.toOffset, range.fromOffset + offsetsPerRange) }
      : { ...range, fromOffset: Math.max(range.fromOffset, range.toOffset - offsetsPerRange) },
  )
}

/** Returns undefined if the bytes cannot be decoded. */
export function tryDecoding<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
