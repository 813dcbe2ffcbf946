// Compares two topics, to find the records of the first that are missing, duplicated or out of order in the second.
// - A "link" identifies a record in both topics: its key, a field such as `value.orderId`, or its whole content.
// - A record of the first topic is a "source". Its counterpart in the second topic, which has the same link, is its "target".
// - A "position" is a partition and an offset, packed into one number.
// - A topic has "holes" if some offsets have no record, as after compaction, and "gaps" if some offsets could not be read.
// The links of the first topic are hashed into a table, those of the second are looked up in it, and then each link is judged.
// Example: the keys a, b, c in the first topic and a, a, c in the second → a is duplicated, and b is missing.
import { badInput, refused } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { formatField, parseField } from '../../shared/fields/record-field.ts'
import type { ComparedRecord, Comparison } from '../../contract/views/comparison.ts'
import { readIntactRecord } from '../reading/one-record.ts'
import { createFieldReader } from '../search/record-field.ts'
import { RecordFields } from '../search/record-fields.ts'
import { countOffsets, type RecordSelection, resolveSelection } from '../search/record-selection.ts'
import { findHints, suggestLink } from './comparison-hints.ts'
import { concludeComparison } from './conclude-comparison.ts'
import { judgeLinks, ComparisonTally, type LinkEvidence } from './judge-links.ts'
import { LinkHash, toLinkText } from './link-hash.ts'
import { LinkTable, PositionEncoder } from './link-table.ts'
import {
  findHorizonMs,
  type LinkedTopic,
  type LinkedTopics,
  type LinkListener,
  type LinkReading,
  readLinks,
} from './linked-topic.ts'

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

type Topics = Awaited<ReturnType<typeof resolveTopics>>
type ReadLinks = (topic: LinkedTopic, onLink: LinkListener['onLink']) => Promise<LinkReading>

/** What is noted about one topic while it is being read. */
interface Side {
  readonly positions: PositionEncoder
  /** Records up to this time may have been deleted from the topic. */
  readonly horizonMs: number
  /**
   * By partition: the last position with a timestamp up to the other topic's `horizonMs`. The counterparts of all records up to that
   * position may have been deleted, whatever their own timestamps are.
   */
  readonly lastOldPositions: number[]
}

/** The records of the first topic that the user has selected. */
interface SelectedRecords extends LinkReading {
  readonly has: (position: number) => boolean
  /** Whether the link of the record that is being read (see `ComparisonRun.hash`) must be added to the table. */
  readonly isLinkNeeded: () => boolean
}

interface ComparisonRun {
  readonly topics: Topics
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
/** Positions have 32 bits. */
const offsetsMax = 4_000_000_000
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
  const selected = topics.selected && (await markSelected(topics.selected, topics.first, read, hash))
  const offsetCount = countOffsets(topics.first.resolved.ranges)
  const table = new LinkTable(Math.min(offsetCount, recordsMax), selected?.summary.records ?? offsetCount)
  const run = { topics, first, second, hash, read, selected, table }
  const tally = new ComparisonTally(request.listMax)

  const firstReading = await indexFirstTopic(run, recordsMax)
  // A record is only known to be extra if every record of the first topic is in the table.
  const countsExtra = selected === undefined && !hasGaps(firstReading) && !firstReading.hasHoles
  const { reading: secondReading, isLinked } = await matchSecondTopic(run, countsExtra ? tally : undefined)

  context.busy?.(table.count / judgedEntriesPerMs)
  const doubts = findDoubts(run, firstReading, secondReading)
  const { isSettled } = request
  const paired = judgeLinks({ table, first: first.positions, second: second.positions, ...doubts, isSettled }, tally)

  const { records, oldestInFlightMs } = await readListedRecords(tally.listed, topics)
  const figures = {
    first: (selected ?? firstReading).summary,
    second: secondReading.summary,
    counts: { ...tally.counts, extra: countsExtra ? tally.counts.extra : null },
    paired,
    records,
  }
  const result = concludeComparison(figures, {
    delays: table.takeDelays(),
    hints: (selected ?? firstReading).hints,
    comparesContent: request.comparesContent,
    ranges: { first: topics.first.resolved.ranges, second: topics.second.resolved.ranges },
    inFlightAgeMs: Date.now() - oldestInFlightMs,
  })
  const hints = await findHints(topics, result, {
    isLinked,
    isSecondCompacted: secondReading.hasHoles && !hasGaps(firstReading) && !hasGaps(secondReading),
    isSelected: (partition, offset) => selected?.has(first.positions.toPosition(partition, offset)) ?? true,
    isSettled,
  })
  return hints.length === 0 ? result : { ...result, hints }
}

async function openSide(topic: LinkedTopic): Promise<Side> {
  const horizonMs = await findHorizonMs(topic)
  return { positions: new PositionEncoder(topic.resolved.ranges), horizonMs, lastOldPositions: [] }
}

const hasGaps = ({ summary }: LinkReading): boolean => summary.coverage.gaps.length > 0

/** Adds the records of the first topic to the table. */
function indexFirstTopic(run: ComparisonRun, recordsMax: number): Promise<LinkReading> {
  const { topics, first, second, hash, read, selected, table } = run
  return read(topics.first, (partition, { offset, timestampMs }) => {
    const position = first.positions.toPosition(partition, offset)
    if (timestampMs <= second.horizonMs) first.lastOldPositions[partition] = position
    if (selected?.isLinkNeeded() === false) return
    const isAdded = table.add(hash, position, timestampMs, selected?.has(position) ?? true)
    if (!isAdded) throw tooManyRecords(recordsMax)
  })
}

/** Assigns the records of the second topic to those in the table, and counts the others in `extras`. `isLinked` is true if any matched. */
async function matchSecondTopic(
  { topics, first, second, hash, read, table }: ComparisonRun,
  extras: ComparisonTally | undefined,
): Promise<{ readonly reading: LinkReading; readonly isLinked: boolean }> {
  let isLinked = false
  const reading = await read(topics.second, (partition, { offset, timestampMs }, lacksSchema) => {
    const position = second.positions.toPosition(partition, offset)
    if (timestampMs <= first.horizonMs) second.lastOldPositions[partition] = position
    const hasSource = table.assign(hash, position, timestampMs)
    isLinked ||= hasSource
    const isExtra = !hasSource && !lacksSchema && timestampMs > first.horizonMs
    if (isExtra) extras?.add('extra', second.positions, position)
  })
  return { reading, isLinked }
}

/** Decides for which records an absent counterpart proves nothing, because it may have been deleted or be unreadable. */
function findDoubts(
  { first, second, table }: ComparisonRun,
  firstReading: LinkReading,
  secondReading: LinkReading,
): Pick<LinkEvidence, 'mayLackSource' | 'mayLackTarget'> {
  const areLinksRepeated = table.linkCount < distinctShareOfIds * table.count
  const isFirstCompacted = firstReading.hasHoles && !hasGaps(firstReading)
  const isFirstTruncated = first.horizonMs > -Infinity
  const isFirstIncomplete = hasGaps(firstReading) || isFirstTruncated
  const mayLackAnySource = isFirstCompacted || (areLinksRepeated && isFirstIncomplete)
  const mayLackAnyTarget = secondReading.hasHoles || hasGaps(secondReading)
  return {
    mayLackSource: target => mayLackAnySource || mayHaveDeletedCounterpart(second, target),
    mayLackTarget: source => mayLackAnyTarget || mayHaveDeletedCounterpart(first, source),
  }
}

const mayHaveDeletedCounterpart = ({ positions, lastOldPositions }: Side, position: number): boolean =>
  position <= (lastOldPositions[positions.findPartition(position)] ?? 0)

const tooManyRecords = (recordsMax: number) =>
  badInput(`cannot compare more than ${formatCount(recordsMax)} records at once: select fewer partitions or a shorter time range`)

/** Two addresses can lead to one cluster. Its id alone proves too little, because container setups often use a fixed one. */
function isSameTopic({ first, second }: LinkedTopics): boolean {
  const { topic } = first.selection
  const firstCluster = first.client.cluster()
  const secondCluster = second.client.cluster()
  if (topic !== second.selection.topic || firstCluster.clusterId === null || firstCluster.clusterId !== secondCluster.clusterId)
    return false
  return firstCluster.topics.get(topic)?.topicId === secondCluster.topics.get(topic)?.topicId
}

/** Validates the request, and resolves the offset ranges of both whole topics and, if the request narrows the first, of its selection. */
async function resolveTopics({ request, first, second, signal }: CompareContext, recordsMax: number) {
  const { link, to, partitions, start, untilMs, untilOffset, newest, filter } = request
  if (request.connection === to.connection && request.topic === to.topic)
    throw badInput(`cannot compare ${to.topic} with itself: name another topic or another cluster`)
  const toLink = to.link ?? link
  const areKeys = [link, toLink].every(field => formatField(parseField(field)) === 'key')
  const linkKind = areKeys ? 'key' : 'field'
  const linksBy = request.comparesContent ? 'content' : linkKind
  async function resolve(source: TopicSource, field: string, selection: RecordSelection): Promise<LinkedTopic> {
    // Timestamps need not ascend, so the end time does not limit the offsets that are read. The search still filters by it.
    const bounds = typeof selection.newest === 'number' ? selection : { ...selection, untilMs: null }
    const resolved = await resolveSelection(bounds, { ...source, signal })
    if (countOffsets(resolved.ranges) > offsetsMax)
      throw badInput(`cannot compare ${selection.topic}: it has more than ${formatCount(offsetsMax)} offsets`)
    return { ...source, signal, selection, resolved, field, linksBy }
  }
  const wholeTopic = { partitions: null, isolation: 'read-committed', start: { kind: 'oldest' }, untilMs: null } as const
  const hasLimit = [partitions, untilMs, untilOffset, newest, filter].some(limit => limit !== null && limit !== undefined)
  const isNarrowed = start.kind !== 'oldest' || hasLimit
  // The second topic's end is fixed first, so that the source of each of its records is within the first topic's range.
  const topics = {
    second: await resolve(second, toLink, { ...wholeTopic, topic: to.topic }),
    selected: isNarrowed ? await resolve(first, link, { ...request, isolation: wholeTopic.isolation }) : undefined,
    first: await resolve(first, link, { ...wholeTopic, topic: request.topic }),
  }
  if (isSameTopic(topics))
    throw badInput(
      `cannot compare ${to.topic} with itself: both sides have the same cluster id and topic id; check the addresses`,
    )
  // With a filter or an end time, the offsets don't tell how many records are selected.
  const isCountKnown = filter === null && untilMs === null
  if (isCountKnown && (topics.selected ?? topics.first).resolved.recordsAbout > recordsMax) throw tooManyRecords(recordsMax)
  return topics
}

/** Returns the function that reads a topic's links. It reports the progress of all reads together, from 0 to 1. */
function createReader({ onProgress }: CompareContext, topics: Topics, hash: LinkHash): ReadLinks {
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

/**
 * About this many unselected links are added to the table too. If a later record has reached the second topic, an absent selected record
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
 * maps to a marked bit does no harm, except that it takes up entries of the table.
 */
async function markSelected(
  selected: LinkedTopic,
  { resolved }: LinkedTopic,
  read: ReadLinks,
  hash: LinkHash,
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
    setBit(linkBits, hash.high >>> linkIndexShift)
  })
  return {
    ...reading,
    has: position => hasBit(positionBits, position),
    isLinkNeeded: () => hasBit(linkBits, hash.high >>> linkIndexShift),
  }
}

/** The table has only hashes, so the listed records are fetched again. */
async function readListedRecords(listed: ComparisonTally['listed'], topics: Topics) {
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
