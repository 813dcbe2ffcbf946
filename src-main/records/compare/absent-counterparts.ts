// When two topics are compared, a record without a counterpart in the other topic suggests a loss or a duplicate. This file decides
// whether the counterpart may instead be absent for a harmless reason: retention, compaction or a failed read.
// A record in the first topic is a *source*, and one in the second a *target*. They are matched by their *link*, such as the key.
// Example: the second topic keeps records for a day. A source from last week may have had a target, so it is not reported as missing.
// Reading a topic gives a `LinkReading`, which says whether any of its offsets had no record or were unreadable.
import type { LinkEvidence } from './judge-links.ts'
import type { LinkTable } from './link-table.ts'
import { noPosition, PositionEncoder } from './position-encoder.ts'
import { findDeletedUntilMs, type LinkedTopic, type LinkReading } from './linked-topic.ts'

/** What is noted about one topic while it is being read. */
export interface ComparisonSide {
  /** Packs a partition and an offset into one number, the position. */
  readonly positions: PositionEncoder
  /** Records up to this time may have been deleted from the topic. -Infinity if none were. */
  readonly deletedUntilMs: number
  /**
   * A record is unverifiable if it is so old that retention may have removed its counterpart from the other topic. This has the position
   * of the last such record in each partition, and the caller fills it in while it reads the topic. All earlier records of the partition
   * count as unverifiable too, even those with a newer timestamp.
   */
  readonly lastUnverifiablePositions: number[]
}

/** One topic after it has been read. */
interface ReadSide {
  readonly side: ComparisonSide
  readonly reading: LinkReading
}

/** If at least this share of the records have distinct links, the link is a unique id. Otherwise it repeats, like a customer's key. */
const distinctShareOfIds = 0.99

export async function openComparisonSide(topic: LinkedTopic): Promise<ComparisonSide> {
  const deletedUntilMs = await findDeletedUntilMs(topic)
  return { positions: new PositionEncoder(topic.resolved.ranges), deletedUntilMs, lastUnverifiablePositions: [] }
}

/** Returns two tests, which take a record's position and say whether its counterpart may be absent for a harmless reason. */
export function createUncertaintyTests(
  { side: first, reading: firstReading }: ReadSide,
  { side: second, reading: secondReading }: ReadSide,
  table: LinkTable,
): Pick<LinkEvidence, 'mayLackSource' | 'mayLackTarget'> {
  const mayLackAnySource = mayAnySourceBeAbsent(first, firstReading, table)
  const mayLackAnyTarget = !hasEveryRecord(secondReading)
  return {
    mayLackSource: target => mayLackAnySource || mayHaveDeletedCounterpart(second, target),
    mayLackTarget: source => mayLackAnyTarget || mayHaveDeletedCounterpart(first, source),
  }
}

/** `table` has an entry for each source (`count`), and knows how many distinct links they have (`linkCount`). */
function mayAnySourceBeAbsent(first: ComparisonSide, reading: LinkReading, table: LinkTable): boolean {
  if (showsCompaction(reading)) return true
  // If links repeat, what looks like a duplicate may be the copy of another record with that link, which was deleted or not read.
  const areLinksRepeated = table.linkCount < distinctShareOfIds * table.count
  const hasDeletedRecords = first.deletedUntilMs > -Infinity
  return areLinksRepeated && (hasUnreadableRecords(reading) || hasDeletedRecords)
}

const mayHaveDeletedCounterpart = ({ positions, lastUnverifiablePositions }: ComparisonSide, position: number): boolean =>
  position <= (lastUnverifiablePositions[positions.findPartition(position)] ?? noPosition)

/** Whether some records were damaged, undecodable or out of reach. */
export const hasUnreadableRecords = ({ summary }: LinkReading): boolean => summary.coverage.gaps.length > 0

/** If everything could be read, only compaction explains offsets without a record. */
export const showsCompaction = (reading: LinkReading): boolean => reading.hasAbsentOffsets && !hasUnreadableRecords(reading)

export const hasEveryRecord = (reading: LinkReading): boolean => !reading.hasAbsentOffsets && !hasUnreadableRecords(reading)
