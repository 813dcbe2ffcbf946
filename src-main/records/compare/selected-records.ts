// Remembers which records the user has selected, when only a part of the first topic is compared with the second. A link is what
// identifies a record in both topics, such as its key.
import { refused } from '../../base/failures.ts'
import { countOffsets } from '../search/record-selection.ts'
import { LinkHash } from './link-hash.ts'
import { PositionEncoder } from './link-table.ts'
import type { LinkedTopic, LinkListener, LinkReading } from './linked-topic.ts'

export type ReadLinks = (topic: LinkedTopic, onLink: LinkListener['onLink']) => Promise<LinkReading>

export interface SelectedRecords extends LinkReading {
  /** Takes a position from a `PositionEncoder` of the whole first topic. */
  readonly has: (position: number) => boolean
  /** Whether the comparison needs the records with this link. That is true for every link of a selected record, and for some others. */
  readonly isLinkNeeded: (link: LinkHash) => boolean
}

/**
 * About this many unselected links are compared too. If a later record has reached the second topic, an absent selected record
 * is missing rather than still in flight.
 */
const sampledLinkCount = 100_000
/** The bitmap of links is indexed by the top bits of a 32-bit half of the link's hash. */
const linkIndexBits = 27
const linkIndexShift = 32 - linkIndexBits
const allBitsSet = 0xff

function setBit(bits: Uint8Array, index: number): void {
  bits[index >>> 3]! |= 1 << (index & 7)
}

const hasBit = (bits: Uint8Array, index: number): boolean => (bits[index >>> 3]! & (1 << (index & 7))) !== 0

/**
 * Reads the selected records and marks them in two bitmaps: one of their positions, and one of their links. An unselected link that
 * maps to a marked bit does no harm, except that its records take up memory.
 * `read` updates `currentLink` for each record.
 */
export async function readSelectedRecords(
  selected: LinkedTopic,
  { resolved }: LinkedTopic,
  read: ReadLinks,
  currentLink: LinkHash,
): Promise<SelectedRecords> {
  const readablePartitions = new Set(resolved.ranges.map(({ partition }) => partition))
  if (selected.resolved.ranges.some(({ partition }) => !readablePartitions.has(partition)))
    throw refused(`${selected.selection.topic} ${resolved.unreadable}`)
  const encoder = new PositionEncoder(resolved.ranges)
  const offsetCount = countOffsets(resolved.ranges)
  const positionBits = new Uint8Array(Math.floor(offsetCount / 8) + 1)
  const linkBits = new Uint8Array(2 ** linkIndexBits / 8)
  // Hashes are evenly spread, so setting a share of the bits lets the same share of all links pass.
  linkBits.fill(allBitsSet, 0, (linkBits.length * sampledLinkCount) / Math.max(1, offsetCount))
  const reading = await read(selected, (partition, { offset }) => {
    setBit(positionBits, encoder.toPosition(partition, offset))
    setBit(linkBits, currentLink.high >>> linkIndexShift)
  })
  return {
    ...reading,
    has: position => hasBit(positionBits, position),
    isLinkNeeded: link => hasBit(linkBits, link.high >>> linkIndexShift),
  }
}
