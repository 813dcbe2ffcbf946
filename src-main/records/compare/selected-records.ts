// A comparison checks whether the records of a first topic have been copied to a second. If the user compares only some records of the
// first topic, this file remembers which, in two sets:
// - their *positions*. A position is a single number for a record's partition and offset in the first topic.
// - their *links*. A link is what identifies a record in both topics, such as its key. It is known here only by its hash.
import { refused } from '../../base/failures.ts'
import { countOffsets } from '../search/record-selection.ts'
import { LinkHash } from './link-hash.ts'
import { PositionEncoder } from './position-encoder.ts'
import type { LinkedTopic, LinkListener, LinkReading } from './linked-topic.ts'

/** Reads a topic's records, and calls `onLink` for each one that has a link. Resolves with a summary of what was read. */
export type ReadLinks = (topic: LinkedTopic, onLink: LinkListener['onLink']) => Promise<LinkReading>

export interface SelectedRecords extends LinkReading {
  /** Whether the record at this position is selected. */
  readonly has: (position: number) => boolean
  /** Whether the comparison needs the records with this link. That is true for every link of a selected record, and for some others. */
  readonly isLinkNeeded: (link: LinkHash) => boolean
}

/**
 * About this many unselected links are compared too. They show how far the copying has got: if a later record has reached the second
 * topic, an absent selected record is missing rather than still in flight.
 */
const sampledLinkCount = 100_000

/** Links are remembered by the first bits of their hash. An unselected link with the same bits is compared too, which is harmless. */
const hashPrefixBits = 27
const getHashPrefix = (link: LinkHash): number => link.high >>> (32 - hashPrefixBits)

/**
 * Reads the selected records, and remembers their positions and links.
 * `currentLink` is one object that `read` reuses for all records. During each of its callbacks, it holds the hash of that record's link.
 */
export async function readSelectedRecords(
  selectedPart: LinkedTopic,
  wholeTopic: LinkedTopic,
  read: ReadLinks,
  currentLink: LinkHash,
): Promise<SelectedRecords> {
  assertReadable(selectedPart, wholeTopic)
  const offsetRanges = wholeTopic.resolved.ranges
  const encoder = new PositionEncoder(offsetRanges)
  const offsetCount = countOffsets(offsetRanges)
  // Positions start at 1.
  const selectedPositions = new BitSet(offsetCount + 1)
  const neededHashPrefixes = new BitSet(2 ** hashPrefixBits)
  // This samples the unselected links. For 10 million offsets, it adds the lowest 1% of all prefixes. Hashes are evenly spread, so 1% of
  // the links have one of these prefixes, which is about 100,000.
  neededHashPrefixes.addShare(sampledLinkCount, Math.max(1, offsetCount))
  const reading = await read(selectedPart, (partition, { offset }) => {
    selectedPositions.add(encoder.toPosition(partition, offset))
    neededHashPrefixes.add(getHashPrefix(currentLink))
  })
  return {
    ...reading,
    has: position => selectedPositions.has(position),
    isLinkNeeded: link => neededHashPrefixes.has(getHashPrefix(link)),
  }
}

/** Throws if the selection includes a partition that could not be read when the offsets of the whole topic were looked up. */
function assertReadable(selectedPart: LinkedTopic, wholeTopic: LinkedTopic): void {
  const { ranges: readableRanges, unreadable: unreadablePartitionsText } = wholeTopic.resolved
  const readablePartitions = new Set(readableRanges.map(({ partition }) => partition))
  if (selectedPart.resolved.ranges.some(({ partition }) => !readablePartitions.has(partition)))
    throw refused(`${selectedPart.selection.topic} ${unreadablePartitionsText}`)
}

/** A set of integers from 0 to `size - 1`, with one bit for each. */
class BitSet {
  readonly #bytes: Uint8Array

  constructor(size: number) {
    this.#bytes = new Uint8Array(Math.ceil(size / 8))
  }

  add(value: number): void {
    this.#bytes[value >>> 3]! |= 1 << (value & 7)
  }

  /** Adds the lowest `numerator / denominator` of all possible values. */
  addShare(numerator: number, denominator: number): void {
    this.#bytes.fill(0xff, 0, (this.#bytes.length * numerator) / denominator)
  }

  has(value: number): boolean {
    return (this.#bytes[value >>> 3]! & (1 << (value & 7))) !== 0
  }
}
