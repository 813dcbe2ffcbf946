// Tells the user that an offset at which they want to start reading does not exist in some partitions.
// Example: "offset 500 is past the end: partition 0 ends at 120, partition 1 is empty".
import type { SessionPartition } from '../../contract/views/records.ts'

/** A partition with its start and end offset (exclusive), and the offset that the user has entered for it. */
interface RequestedOffset extends SessionPartition {
  readonly offset: number
}

/** The number of partitions that a note lists. The others are only counted. */
const namedMax = 3

/** Returns null if every offset is in range. */
export function describeOffsetsOutOfRange(requested: readonly RequestedOffset[]): string | null {
  const beforeStart = requested.filter(it => it.offset < it.startOffset)
  const texts = [
    describeGroup(requested.filter(isPastEnd), 'past the end', describeEnd),
    describeGroup(beforeStart, 'before the start', describeStart),
  ].filter(text => text !== undefined)
  return texts.length === 0 ? null : texts.join('; ')
}

const isEmpty = ({ startOffset, endOffset }: SessionPartition): boolean => startOffset === endOffset

/** The end offset of an empty partition is in range, because its first record will be there. */
const isPastEnd = (it: RequestedOffset): boolean => (isEmpty(it) ? it.offset > it.endOffset : it.offset >= it.endOffset)

const describeEnd = (it: SessionPartition): string => (isEmpty(it) ? 'is empty' : `ends at ${formatCount(it.endOffset - 1)}`)

const describeStart = (it: SessionPartition): string => `starts at ${formatCount(it.startOffset)}`

/** Describes the offsets that are out of range on the same side. Returns undefined if there are none. */
function describeGroup(
  group: readonly RequestedOffset[],
  side: 'past the end' | 'before the start',
  describePartition: (partition: SessionPartition) => string,
): string | undefined {
  const [first] = group
  if (first === undefined) return undefined
  const isSameOffset = group.every(it => it.offset === first.offset)
  const subject = isSameOffset ? `offset ${formatCount(first.offset)} is` : 'the requested offsets are'
  const named = group.slice(0, namedMax).map(it => `partition ${it.partition} ${describePartition(it)}`)
  const more = group.length > namedMax ? [`and ${formatCount(group.length - namedMax)} more`] : []
  return `${subject} ${side}: ${[...named, ...more].join(', ')}`
}

const formatCount = (value: number): string => value.toLocaleString('en-US')
