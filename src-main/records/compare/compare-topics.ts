// Compares two topics, to find the records of the first that are missing, duplicated or out of order in the second.
// Records are matched by their link: their key, a field such as `value.orderId`, or their whole content. The links of the first topic
// are hashed into a table, those of the second are looked up in it, and then each link is judged.
// Example: the keys a, b, c in the first topic and a, a, c in the second → a is duplicated, and b is missing.
import type { ParsedOf } from '../../contract/contract.ts'
import type { ComparedRecord, Comparison } from '../../contract/views/comparison.ts'
import { readIntactRecord } from '../reading/one-record.ts'
import { createFieldReader } from '../search/record-field.ts'
import { RecordFields } from '../search/record-fields.ts'
import { countOffsets } from '../search/record-selection.ts'
import { findHints, suggestLink } from './comparison-hints.ts'
import { concludeComparison } from './conclude-comparison.ts'
import { judgeLinks, ComparisonTally, type LinkEvidence } from './judge-links.ts'
import { LinkHash, toLinkText } from './link-hash.ts'
import { LinkTable, PositionEncoder } from './link-table.ts'
import { findDeletedUntilMs, type LinkedTopic, type LinkReading, readLinks } from './linked-topic.ts'
import { type ResolvedTopics, resolveTopics, tooManyRecords } from './resolve-topics.ts'
import { type ReadLinks, readSelectedRecords, type SelectedRecords } from './selected-records.ts'

export type TopicSource = Pick<LinkedTopic, 'client' | 'decoding'>

interface CompareContext {
  readonly request: ParsedOf<'records.compare'>
  readonly first: TopicSource
  readonly second: TopicSource
  readonly signal: AbortSignal
  readonly onProgress?: (share: number) => void
  /** Called before a step that blocks the process. */
  readonly busy?: (forMs: number) => void
  readonly recordsMax?: number
}

/** What is noted about one topic while it is being read. */
interface Side {
  /** Packs a partition and an offset into one number, the position. */
  readonly positions: PositionEncoder
  /** Records up to this time may have been deleted from the topic. -Infinity if none were. */
  readonly deletedUntilMs: number
  /**
   * By partition: the last position with a timestamp up to the other topic's `deletedUntilMs`. The counterparts of all records up to that
   * position may have been deleted, whatever their own timestamps are.
   */
  readonly lastUnverifiablePositions: number[]
}

interface ComparisonRun {
  readonly topics: ResolvedTopics
  readonly first: Side
  readonly second: Side
  /** Holds the link of the record that is being read. */
  readonly hash: LinkHash
  readonly read: ReadLinks
  /** Undefined if the whole first topic is compared. */
  readonly selected: SelectedRecords | undefined
  readonly table: LinkTable
}

const defaultRecordsMax = 20_000_000
/** If at least this share of the records have distinct links, the link is a unique id. Otherwise it repeats, like a customer's key. */
const distinctShareOfIds = 0.99
/** A cautious estimate of how fast `judgeLinks` is. */
const judgedEntriesPerMs = 200

/**
 * Compares the selected records of the first topic with the second. Both are read in full, because a counterpart can be anywhere, and
 * because unselected records can have the same link as selected ones.
 */
export async function compareTopics(context: CompareContext): Promise<Comparison> {
  const { request, recordsMax = defaultRecordsMax } = context
  const topics = await resolveTopics(context, recordsMax)
  const [first, second] = await Promise.all([openSide(topics.first), openSide(topics.second)])
  const hash = new LinkHash()
  const read = createReader(context, topics, hash)
  const selected = topics.selected && (await readSelectedRecords(topics.selected, topics.first, read, hash))
  const offsetCount = countOffsets(topics.first.resolved.ranges)
  const table = new LinkTable(Math.min(offsetCount, recordsMax), selected?.summary.records ?? offsetCount)
  const run = { topics, first, second, hash, read, selected, table }
  const tally = new ComparisonTally(request.listMax)

  const firstReading = await indexFirstTopic(run, recordsMax)
  // A record is only known to be extra if every record of the first topic is in the table.
  const countsExtra = selected === undefined && hasEveryRecord(firstReading)
  const { reading: secondReading, hasAnyMatch } = await matchSecondTopic(run, countsExtra ? tally : undefined)

  context.busy?.(table.count / judgedEntriesPerMs)
  const doubts = findDoubts(run, firstReading, secondReading)
  const { isSettled } = request
  const paired = judgeLinks({ table, first: first.positions, second: second.positions, ...doubts, isSettled }, tally)

  const comparedReading = selected ?? firstReading
  const { records, oldestInFlightMs } = await readListedRecords(tally.listed, topics)
  const figures = {
    first: comparedReading.summary,
    second: secondReading.summary,
    counts: { ...tally.counts, extra: countsExtra ? tally.counts.extra : null },
    paired,
    records,
  }
  const result = concludeComparison(figures, {
    delays: table.takeDelays(),
    hints: comparedReading.hints,
    comparesContent: request.comparesContent,
    ranges: { first: topics.first.resolved.ranges, second: topics.second.resolved.ranges },
    inFlightAgeMs: Date.now() - oldestInFlightMs,
  })
  const hints = await findHints(topics, result, {
    hasAnyMatch,
    isSecondCompacted: isCompacted(secondReading) && !hasUnreadRecords(firstReading),
    isSelected: (partition, offset) => selected?.has(first.positions.toPosition(partition, offset)) ?? true,
    isSettled,
  })
  return hints.length === 0 ? result : { ...result, hints }
}

async function openSide(topic: LinkedTopic): Promise<Side> {
  const deletedUntilMs = await findDeletedUntilMs(topic)
  return { positions: new PositionEncoder(topic.resolved.ranges), deletedUntilMs, lastUnverifiablePositions: [] }
}

/** Whether some records were damaged, undecodable or out of reach. */
const hasUnreadRecords = ({ summary }: LinkReading): boolean => summary.coverage.gaps.length > 0

/** If everything could be read, only compaction explains offsets without a record. */
const isCompacted = (reading: LinkReading): boolean => reading.hasAbsentOffsets && !hasUnreadRecords(reading)

const hasEveryRecord = (reading: LinkReading): boolean => !reading.hasAbsentOffsets && !hasUnreadRecords(reading)

/** Adds the records of the first topic to the table. */
function indexFirstTopic(run: ComparisonRun, recordsMax: number): Promise<LinkReading> {
  const { topics, first, second, hash, read, selected, table } = run
  return read(topics.first, (partition, { offset, timestampMs }) => {
    const position = first.positions.toPosition(partition, offset)
    if (timestampMs <= second.deletedUntilMs) first.lastUnverifiablePositions[partition] = position
    if (selected?.isLinkNeeded(hash) === false) return
    const isAdded = table.add(hash, position, timestampMs, selected?.has(position) ?? true)
    if (!isAdded) throw tooManyRecords(recordsMax)
  })
}

/** Assigns the records of the second topic to those in the table, and counts the others in `extras`. */
async function matchSecondTopic(
  { topics, first, second, hash, read, table }: ComparisonRun,
  extras: ComparisonTally | undefined,
): Promise<{ readonly reading: LinkReading; readonly hasAnyMatch: boolean }> {
  let hasAnyMatch = false
  const reading = await read(topics.second, (partition, { offset, timestampMs }, lacksSchema) => {
    const position = second.positions.toPosition(partition, offset)
    if (timestampMs <= first.deletedUntilMs) second.lastUnverifiablePositions[partition] = position
    const hasSource = table.assign(hash, position, timestampMs)
    hasAnyMatch ||= hasSource
    const isExtra = !hasSource && !lacksSchema && timestampMs > first.deletedUntilMs
    if (isExtra) extras?.add('extra', second.positions, position)
  })
  return { reading, hasAnyMatch }
}

/** Decides for which records an absent counterpart proves nothing. Sources are in the first topic, and targets in the second. */
function findDoubts(
  { first, second, table }: ComparisonRun,
  firstReading: LinkReading,
  secondReading: LinkReading,
): Pick<LinkEvidence, 'mayLackSource' | 'mayLackTarget'> {
  const mayLackAnySource = mayAnySourceBeAbsent(first, firstReading, table)
  const mayLackAnyTarget = !hasEveryRecord(secondReading)
  return {
    mayLackSource: target => mayLackAnySource || mayHaveDeletedCounterpart(second, target),
    mayLackTarget: source => mayLackAnyTarget || mayHaveDeletedCounterpart(first, source),
  }
}

function mayAnySourceBeAbsent(first: Side, reading: LinkReading, table: LinkTable): boolean {
  if (isCompacted(reading)) return true
  // If links repeat, what looks like a duplicate may be the copy of another record with that link, which was deleted or not read.
  const areLinksRepeated = table.linkCount < distinctShareOfIds * table.count
  const hasDeletedRecords = first.deletedUntilMs > -Infinity
  return areLinksRepeated && (hasUnreadRecords(reading) || hasDeletedRecords)
}

const mayHaveDeletedCounterpart = ({ positions, lastUnverifiablePositions }: Side, position: number): boolean =>
  position <= (lastUnverifiablePositions[positions.findPartition(position)] ?? 0)

/** Returns the function that reads a topic's links. It reports the progress of all reads together, from 0 to 1. */
function createReader({ onProgress }: CompareContext, topics: ResolvedTopics, hash: LinkHash): ReadLinks {
  const total = countOffsets(Object.values(topics).flatMap(topic => topic?.resolved.ranges ?? []))
  let offsetsDone = 0
  return async (topic, onLink) => {
    const offsetCount = countOffsets(topic.resolved.ranges)
    const result = await readLinks(topic, {
      hash,
      onLink,
      onProgress: share => onProgress?.((offsetsDone + share * offsetCount) / total),
      suggestLink: async () => (await suggestLink(topics)).flatMap(hint => (hint.kind === 'note' ? [] : hint.message)),
    })
    offsetsDone += offsetCount
    return result
  }
}

/** The table has only hashes, so the listed records are fetched again. */
async function readListedRecords(listed: ComparisonTally['listed'], topics: ResolvedTopics) {
  const records: ComparedRecord[] = []
  let oldestInFlightMs = Infinity
  for (const item of listed.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)) {
    const { client, decoding, field, selection, signal } = item.kind === 'extra' ? topics.second : topics.first
    const { partition, offset } = item
    const link = await readIntactRecord(client, { topic: selection.topic, partition, offset }, signal)
      .then(async ({ record }) => {
        if (item.kind === 'inFlight' && record.timestampMs > 0) oldestInFlightMs = Math.min(oldestInFlightMs, record.timestampMs)
        await decoding.prepare([record])
        if (field === 'key') return record.key && decoding.preview('key', record.key, record).text
        return toLinkText(createFieldReader(field, new RecordFields(decoding))(partition, record))
      })
      .catch(() => null)
    signal.throwIfAborted()
    records.push({ ...item, link })
  }
  return { records, oldestInFlightMs }
}
