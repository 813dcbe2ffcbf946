import type { StreamsLayout } from '../../../contract/decoders.ts'
import type { StreamsKeyView } from '../../../contract/views/records.ts'
import { ByteReader } from '../byte-reader.ts'
import { DecodeError } from '../decoder.ts'

/**
 * The binary formats of Kafka Streams. Times take 8 bytes, and sequence numbers 4.
 *
 *     windowed                   key, start
 *     session                    key, end, start
 *     window-store, join-store   key, start, sequence
 *     outer-join                 time, side, key
 */
const addedBytes: Readonly<Record<StreamsLayout, number>> = {
  windowed: 8,
  session: 16,
  'window-store': 12,
  'join-store': 12,
  'outer-join': 9,
}

export interface StreamsKey extends Omit<StreamsKeyView, 'inner'> {
  /** What the application's own serializer wrote. Streams partitions by these bytes. */
  readonly inner: Uint8Array
}

/** Returns NaN unless the time is between 1970 and the year 10889. */
function readTime(key: Uint8Array, at: number): number {
  if (key[at] !== 0 || key[at + 1] !== 0) return Number.NaN
  let timeMs = 0
  for (let index = at + 2; index < at + 8; index += 1) timeMs = timeMs * 256 + (key[index] as number)
  return timeMs
}

/** Returns undefined if the key cannot have this layout. */
export function splitKey(key: Uint8Array, layout: StreamsLayout): StreamsKey | undefined {
  const innerBytes = key.length - addedBytes[layout]
  if (innerBytes < 0) return undefined
  const isOuter = layout === 'outer-join'
  const endTimeBytes = layout === 'session' ? 8 : 0
  const startMs = readTime(key, isOuter ? 0 : innerBytes + endTimeBytes)
  if (Number.isNaN(startMs)) return undefined
  const inner = isOuter ? key.subarray(9) : key.subarray(0, innerBytes)
  switch (layout) {
    case 'windowed':
      return { layout, inner, startMs }
    case 'session': {
      const endMs = readTime(key, innerBytes)
      return Number.isNaN(endMs) ? undefined : { layout, inner, startMs, endMs }
    }
    case 'outer-join':
      return (key[8] as number) > 1 ? undefined : { layout, inner, startMs, side: key[8] === 1 ? 'left' : 'right' }
    default: {
      const sequence = new ByteReader(key, innerBytes + 8).uint(4)
      return layout === 'window-store' && sequence === 0 ? { layout, inner, startMs } : { layout, inner, startMs, sequence }
    }
  }
}

/** The years 2001 to 2100. */
const isRecent = (timeMs: number): boolean => timeMs > 1e12 && timeMs < 4.1e12

/** Like `splitKey`, but only if the times are recent and the inner key is not empty. */
export function splitRecentKey(key: Uint8Array, layout: StreamsLayout): StreamsKey | undefined {
  const split = splitKey(key, layout)
  if (split === undefined || !isRecent(split.startMs) || !isRecent(split.endMs ?? split.startMs)) return undefined
  // The zeros of a schema id at the start of a key must not be taken for the start of a time.
  const innerBytesMin = key[0] === 0 && layout !== 'outer-join' ? 4 : 1
  return split.inner.length >= innerBytesMin ? split : undefined
}

const layouts = Object.keys(addedBytes) as StreamsLayout[]

/** Whether the key has one of the layouts, around an inner key of this length that passes the test. */
export function hasInnerKey(key: Uint8Array, length: number, isAt: (key: Uint8Array, from: number) => boolean): boolean {
  for (const layout of layouts) {
    if (key.length !== length + addedBytes[layout]) continue
    if (isAt(key, layout === 'outer-join' ? addedBytes[layout] : 0) && splitRecentKey(key, layout) !== undefined) return true
  }
  return false
}

/** Strips what looks like a window from a single key, without knowing the topic. */
export function withoutWindow(key: Uint8Array): Uint8Array {
  const inStore = key[key.length - 4] === 0 ? splitRecentKey(key, 'join-store') : undefined
  return (splitRecentKey(key, 'session') ?? splitRecentKey(key, 'windowed') ?? inStore)?.inner ?? key
}

/**
 * Splits the value of an outer join's store, which lists the unmatched values of one key, time and side. It is written by Kafka's
 * `ListSerializer`: a 1, the count, and each entry with its size. An entry starts with its side. Returns undefined for other bytes.
 */
export function splitJoinValues(value: Uint8Array): Uint8Array[] | undefined {
  const reader = new ByteReader(value)
  const values: Uint8Array[] = []
  try {
    if (reader.uint(1) !== 1) return undefined
    for (let left = reader.uint(4); left > 0; left -= 1) {
      const entry = reader.part(reader.uint(4))
      if (entry[0] !== 0 && entry[0] !== 1) return undefined
      values.push(entry.subarray(1))
    }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
  return reader.isAtEnd() ? values : undefined
}
