import type { OffsetRange } from '../../contract/views/search.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { readMatches } from '../search/read-matches.ts'
import { createSearch } from '../search/record-selection.ts'
import type { LinkedTopic } from './linked-topic.ts'

/** Reads parts of a topic again, with the schemas of keys and values. Returns false if a record was unreadable. */
export async function rereadRecords(
  topic: LinkedTopic,
  ranges: readonly OffsetRange[],
  onRecord: (partition: number, record: LogRecord) => void,
): Promise<boolean> {
  const { resolved } = topic
  const search = createSearch(topic.selection, topic, keyAndValue)
  await readMatches({ ranges, read: resolved.read }, search, { onMatch: onRecord, onProgress: () => undefined })
  return resolved.coverage(search.damaged.gaps()).gaps.length === 0
}

/** Takes an equal share of `offsetsMax` from one end of each range. */
export function takeOffsets(ranges: readonly OffsetRange[], end: 'oldest' | 'newest', offsetsMax: number): OffsetRange[] {
  const filled = ranges.filter(range => range.fromOffset < range.toOffset).slice(0, offsetsMax)
  const share = Math.floor(offsetsMax / filled.length)
  return filled.map(range =>
    end === 'oldest'
      ? { ...range, toOffset: Math.min(range.toOffset, range.fromOffset + share) }
      : { ...range, fromOffset: Math.max(range.fromOffset, range.toOffset - share) },
  )
}

const offsetsPerEnd = 1_000
const sampleBytesMax = 8_000_000

/** Takes both ends of the topic: retention may have removed the oldest counterparts, and the newest may be in flight. */
export async function sampleRecords(topic: LinkedTopic): Promise<LogRecord[]> {
  const oldest = takeOffsets(topic.resolved.ranges, 'oldest', offsetsPerEnd)
  const newest = takeOffsets(topic.resolved.ranges, 'newest', offsetsPerEnd).map((range, index) => ({
    ...range,
    fromOffset: Math.max(range.fromOffset, oldest[index]!.toOffset),
  }))
  const records: LogRecord[] = []
  let bytesLeft = sampleBytesMax
  function copy(bytes: Uint8Array | null): Uint8Array | null {
    bytesLeft -= bytes?.length ?? 0
    return bytes && new Uint8Array(bytes)
  }
  await rereadRecords(topic, [...oldest, ...newest], (_, record) => {
    if (bytesLeft <= 0) return
    const { offset, timestampMs, timestampType, transaction, control } = record
    const headers = record.headers.map(({ name, value }) => ({ name, value: copy(value) }))
    const payload = { key: copy(record.key), value: copy(record.value), headers }
    records.push({ offset, timestampMs, timestampType, transaction, control, ...payload })
  })
  return records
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
