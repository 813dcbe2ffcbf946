// Splits the keys that Kafka Streams writes into the inner key, which the application serialized, and the bytes that Streams
// added. A layout says which bytes those are.
// Example: "alice" + the 8-byte time 1700000000000, split as `windowed`, gives { inner: "alice", startMs: 1700000000000 }.
import type { StreamsLayout } from '../../../contract/decoders.ts'
import type { StreamsKeyView } from '../../../contract/views/records.ts'
import { ByteReader } from '../byte-reader.ts'
import { DecodeError } from '../decoder.ts'

/**
 * How many bytes each layout adds to the inner key. Times take 8 bytes, sequence numbers 4, and the side of a join 1.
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

const timeBytes = 8
const sequenceBytes = 4
/** The values of the byte that names the side of an outer join. */
const rightSide = 0
const leftSide = 1

export interface StreamsKey extends Omit<StreamsKeyView, 'inner'> {
  /** What the application's own serializer wrote. Streams partitions by these bytes. */
  readonly inner: Uint8Array
}

/** Returns undefined if the key cannot have this layout. */
export function splitKey(key: Uint8Array, layout: StreamsLayout): StreamsKey | undefined {
  const innerLength = key.length - addedBytes[layout]
  if (innerLength < 0) return undefined
  switch (layout) {
    case 'windowed':
      return splitWindowedKey(key, innerLength)
    case 'session':
      return splitSessionKey(key, innerLength)
    case 'outer-join':
      return splitOuterJoinKey(key)
    default:
      return splitStoreKey(key, innerLength, layout)
  }
}

function splitWindowedKey(key: Uint8Array, innerLength: number): StreamsKey | undefined {
  const startMs = readTime(key, innerLength)
  return startMs === undefined ? undefined : { layout: 'windowed', inner: key.subarray(0, innerLength), startMs }
}

function splitSessionKey(key: Uint8Array, innerLength: number): StreamsKey | undefined {
  const endMs = readTime(key, innerLength)
  const startMs = readTime(key, innerLength + timeBytes)
  if (endMs === undefined || startMs === undefined) return undefined
  return { layout: 'session', inner: key.subarray(0, innerLength), startMs, endMs }
}

function splitOuterJoinKey(key: Uint8Array): StreamsKey | undefined {
  const startMs = readTime(key, 0)
  const side = key[timeBytes]
  if (startMs === undefined || (side !== leftSide && side !== rightSide)) return undefined
  const inner = key.subarray(addedBytes['outer-join'])
  return { layout: 'outer-join', inner, startMs, side: side === leftSide ? 'left' : 'right' }
}

function splitStoreKey(key: Uint8Array, innerLength: number, layout: 'window-store' | 'join-store'): StreamsKey | undefined {
  const startMs = readTime(key, innerLength)
  if (startMs === undefined) return undefined
  const inner = key.subarray(0, innerLength)
  const sequence = new ByteReader(key, innerLength + timeBytes).uint(sequenceBytes)
  // A window store always writes the sequence number 0 unless it retains duplicates. That 0 says nothing, so it is left out.
  return layout === 'window-store' && sequence === 0 ? { layout, inner, startMs } : { layout, inner, startMs, sequence }
}

/** Reads a big-endian time. Returns undefined unless its first two bytes are zero, which means a time between 1970 and the year 10889. */
function readTime(key: Uint8Array, at: number): number | undefined {
  if (key[at] !== 0 || key[at + 1] !== 0) return undefined
  let timeMs = 0
  for (let index = at + 2; index < at + timeBytes; index += 1) timeMs = timeMs * 256 + (key[index] as number)
  return timeMs
}

/** The years 2001 to 2100. */
const isRecent = (timeMs: number): boolean => timeMs > 1e12 && timeMs < 4.1e12

/** A stricter `splitKey`, for guessing the layout: the times must be recent, and the inner key must not be empty. */
export function splitRecentKey(key: Uint8Array, layout: StreamsLayout): StreamsKey | undefined {
  const split = splitKey(key, layout)
  if (split === undefined || !isRecent(split.startMs) || !isRecent(split.endMs ?? split.startMs)) return undefined
  // A key with a schema id starts with a zero byte and the 4-byte id, as in 00 00 00 01 8c. That could be misread as the 1-byte inner key
  // 00, followed by a recent time (00 00 01 8c …). So if the inner key starts with a zero, it must have at least 4 bytes.
  // The outer join is an exception: its time comes first, so the first byte does not belong to the inner key.
  const mayStartWithSchemaId = key[0] === 0 && layout !== 'outer-join'
  const innerBytesMin = mayStartWithSchemaId ? 4 : 1
  return split.inner.length >= innerBytesMin ? split : undefined
}

const layouts = Object.keys(addedBytes) as StreamsLayout[]

/**
 * For a search by key: whether `key`, in any layout, contains the searched key as its inner key. The searched key has `innerLength` bytes,
 * and `matchesAt` says whether they occur in `key` at the index `from`.
 */
export function hasInnerKey(
  key: Uint8Array,
  innerLength: number,
  matchesAt: (key: Uint8Array, from: number) => boolean,
): boolean {
  for (const layout of layouts) {
    if (key.length !== innerLength + addedBytes[layout]) continue
    const innerFrom = layout === 'outer-join' ? addedBytes[layout] : 0
    if (matchesAt(key, innerFrom) && splitRecentKey(key, layout) !== undefined) return true
  }
  return false
}

/** Strips what looks like a window from a single key, without knowing the topic. Returns the key itself if no layout fits. */
export function withoutWindow(key: Uint8Array): Uint8Array {
  // Sequence numbers are small, so their first byte is zero. Both kinds of store have the same layout, so one attempt covers them.
  const endsWithSmallSequence = key[key.length - sequenceBytes] === 0
  const storeKey = endsWithSmallSequence ? splitRecentKey(key, 'join-store') : undefined
  // A session key also ends like a windowed key, so it is tried first.
  const split = splitRecentKey(key, 'session') ?? splitRecentKey(key, 'windowed') ?? storeKey
  return split === undefined ? key : split.inner
}

/** The first byte that Kafka's `ListSerializer` writes if the entries vary in size. */
const variableSizeFlag = 1

/**
 * Splits the value of an outer join's store, which lists the unmatched values of one key, time and side. Kafka's `ListSerializer`
 * writes a flag, the count, and each entry with its size. An entry starts with its side. Returns undefined for other bytes.
 */
export function splitJoinValues(value: Uint8Array): Uint8Array[] | undefined {
  const reader = new ByteReader(value)
  const values: Uint8Array[] = []
  try {
    if (reader.uint(1) !== variableSizeFlag) return undefined
    for (let entriesLeft = reader.uint(4); entriesLeft > 0; entriesLeft -= 1) {
      const entry = reader.part(reader.uint(4))
      if (entry[0] !== rightSide && entry[0] !== leftSide) return undefined
      values.push(entry.subarray(1))
    }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
  return reader.isAtEnd() ? values : undefined
}
