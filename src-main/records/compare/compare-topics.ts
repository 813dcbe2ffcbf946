// Compares two topics, to find the records of the first that are missing, duplicated or out of order in the second.
// Example: the keys a, b, c in the first topic and a, a, c in the second → a is duplicated, and b is missing.
// A record in the first topic (a source) and its counterpart in the second (a target) are matched by their *link*, which is their key, a
// field such as `value.orderId`, or their whole content. Only a hash of each link is kept, in a table that has one entry per source.
import type { ParsedOf } from '../../contract/contract.ts'
import type { Comparison } from '../../contract/views/comparison.ts'
import { countOffsets } from '../search/record-selection.ts'
import { findHints, suggestLink } from './comparison-hints.ts'
import { concludeComparison } from './conclude-comparison.ts'
import { judgeLinks } from './judge-links.ts'
import { ComparisonTally } from './comparison-tally.ts'
import { LinkHash } from './link-hash.ts'
import { LinkTable, noEntry } from './link-table.ts'
import { type LinkedTopic, type LinkReading, readLinks } from './linked-topic.ts'
import { type Contents, createContents, pairRepeatedLinks } from './repeated-links.ts'
import { type ResolvedTopics, resolveTopics, tooManyRecords } from './resolve-topics.ts'
import { type ReadLinks, readSelectedRecords, type SelectedRecords } from './selected-records.ts'
import {
  type ComparisonSide,
  createUncertaintyTests,
  hasEveryRecord,
  hasUnreadableRecords,
  showsCompaction,
  openComparisonSide,
} from './absent-counterparts.ts'
import { readExampleRecords } from './example-records.ts'

export type TopicSource = Pick<LinkedTopic, 'client' | 'decoding'>

interface CompareContext {
  readonly request: ParsedOf<'records.compare'>
  readonly first: TopicSource
  readonly second: TopicSource
  readonly signal: AbortSignal
  readonly onProgress?: (share: number) => void
  /** Called before a step that blocks the process, with its expected duration. */
  readonly busy?: (forMs: number) => void
  /** The most records of the first topic that the table may hold. */
  readonly recordsMax?: number
}

interface ComparisonRun {
  readonly topics: ResolvedTopics
  /**
   * What is known about each topic. `positions` packs a record's partition and offset into one number, its position. `deletedUntilMs` is
   * the time up to which retention may have deleted the topic's records.
   */
  readonly first: ComparisonSide
  readonly second: ComparisonSide
  /** The hash of the current record's link. One object is reused for all records. */
  readonly hash: LinkHash
  /** Reads a topic. For each record, it sets `hash` and then calls the given function. */
  readonly read: ReadLinks
  /** The records of the first topic that the user wants to compare. Undefined if that is all of them. */
  readonly selected: SelectedRecords | undefined
  readonly table: LinkTable
  /** Undefined if the links are the whole content, or if the user accepts equal counts. */
  readonly contents: Contents | undefined
  /** Counts the differences. */
  readonly tally: ComparisonTally
}

const defaultRecordsMax = 20_000_000
/** A cautious estimate of how fast `judgeLinks` is. */
const judgedEntriesPerMs = 200

const openTransactionHint = 'The second topic has an open transaction, so it is not settled. Compare again after that has ended.'

/**
 * Compares the selected records of the first topic with the second. Both are read in full, because a counterpart can be anywhere, and
 * because unselected records can have the same link as selected ones.
 */
export async function compareTopics(context: CompareContext): Promise<Comparison> {
  const { request, recordsMax = defaultRecordsMax } = context
  const run = await prepareRun(context, recordsMax)
  const { topics, first, second, selected, table, contents, tally } = run
  // The user sets `isSettled` to state that no records are still on their way to the second topic. An open transaction disproves that.
  const isSettled = request.isSettled && !topics.second.resolved.hasOpenTransaction

  // Step 1: put the links of the first topic into the table.
  // The result of reading a topic, a `LinkReading`, has the number of records and says whether any were absent or unreadable.
  const firstReading = await indexFirstTopic(run, recordsMax)

  // Step 2: look up the links of the second topic. A target without a source is "extra", provided the table has the whole first topic.
  const countsExtra = selected === undefined && hasEveryRecord(firstReading)
  const { reading: secondReading, hasAnyMatch } = await matchSecondTopic(run, { countsExtra })

  // Step 3: compare the sources and targets of each link. `judgeLinks` adds the differences that it finds to `tally`.
  context.busy?.(table.count / judgedEntriesPerMs)
  // `uncertainty` tells it where retention, compaction or a failed read may explain an absent record.
  const uncertainty = createUncertaintyTests(
    { side: first, reading: firstReading },
    { side: second, reading: secondReading },
    table,
  )
  const matched = { table, first: first.positions, second: second.positions, ...uncertainty }
  const onlyCountedRecords = contents === undefined ? 0 : pairRepeatedLinks(matched, contents, tally)
  const pairedCount = judgeLinks({ ...matched, isSettled }, tally)

  // Step 4: build the result, and add hints if it is surprising.
  // The totals cover only the selected records. If there is a selection, it was read separately, and is itself a `LinkReading`.
  const selectionReading: LinkReading = selected ?? firstReading
  const result = await buildResult(run, request, {
    selectionReading,
    secondReading,
    pairedCount,
    countsExtra,
    onlyCountedRecords,
  })
  // For a compacted second topic, `findHints` compares the latest value of each key. That requires all of the first topic to be readable.
  const canCompareLatestValues = showsCompaction(secondReading) && !hasUnreadableRecords(firstReading)
  const hints = await findHints(topics, result, {
    hasAnyMatch,
    onlyCountedRecords,
    isSecondCompacted: canCompareLatestValues,
    isSelected: (partition, offset) => selected === undefined || selected.has(first.positions.toPosition(partition, offset)),
    isSettled,
  })
  const isByCount = request.acceptsCounts && !request.comparesContent
  return { ...result, ...(isByCount && { isByCount }), ...(hints.length > 0 && { hints }) }
}

/** Looks up the offsets of both topics, finds the records that the user has selected, and allocates the table. */
async function prepareRun(context: CompareContext, recordsMax: number): Promise<ComparisonRun> {
  const topics = await resolveTopics(context, recordsMax)
  const [first, second] = await Promise.all([openComparisonSide(topics.first), openComparisonSide(topics.second)])
  const hash = new LinkHash()
  const read = createReader(context, topics, hash)
  const selected = topics.selected && (await readSelectedRecords(topics.selected, topics.first, read, hash))
  const offsetCount = countOffsets(topics.first.resolved.ranges)
  const capacity = Math.min(offsetCount, recordsMax)
  const expectedRecords = selected?.summary.records ?? offsetCount
  const table = new LinkTable(capacity, expectedRecords)
  const { comparesContent, acceptsCounts, listMax } = context.request
  const contents = comparesContent || acceptsCounts ? undefined : createContents(capacity)
  return { topics, first, second, hash, read, selected, table, contents, tally: new ComparisonTally(listMax) }
}

/** Adds the records of the first topic to the table. */
function indexFirstTopic(run: ComparisonRun, recordsMax: number): Promise<LinkReading> {
  const { topics, first, second, hash, read, selected, table, contents } = run
  return read(topics.first, (partition, record) => {
    const { offset, timestampMs } = record
    const position = first.positions.toPosition(partition, offset)
    // Retention may have deleted the counterpart of a record this old. Step 3 needs the last such record of each partition.
    if (timestampMs <= second.deletedUntilMs) first.lastUnverifiablePositions[partition] = position
    // An unselected record is still needed if, for example, it has the same link as a selected one.
    const isNeeded = selected === undefined || selected.isLinkNeeded(hash)
    if (!isNeeded) return
    const isSelected = selected === undefined || selected.has(position)
    // `read` has set `hash` to this record's link.
    const isAdded = table.add(hash, position, timestampMs, isSelected)
    if (!isAdded) throw tooManyRecords(recordsMax)
    contents?.sources.set(table.count, record)
  })
}

/** Assigns each record of the second topic to its source in the table. With `countsExtra`, those without a source are added to `tally`. */
async function matchSecondTopic(
  { topics, first, second, hash, read, table, contents, tally }: ComparisonRun,
  { countsExtra }: { readonly countsExtra: boolean },
): Promise<{ readonly reading: LinkReading; readonly hasAnyMatch: boolean }> {
  let hasAnyMatch = false
  const reading = await read(topics.second, (partition, record, lacksSchema) => {
    const { offset, timestampMs } = record
    const position = second.positions.toPosition(partition, offset)
    // Retention may have deleted the source of a record this old.
    if (timestampMs <= first.deletedUntilMs) second.lastUnverifiablePositions[partition] = position
    const entry = table.assign(hash, position, timestampMs)
    const hasSource = entry !== undefined
    if (hasSource && entry !== noEntry && table.isRepeated(entry)) contents?.targets.set(entry, record)
    hasAnyMatch ||= hasSource
    // A record is not extra if its link could not be decoded, or if its source may have been deleted.
    const isExtra = !hasSource && !lacksSchema && timestampMs > first.deletedUntilMs
    if (isExtra && countsExtra) tally.add('extra', second.positions, position)
  })
  return { reading, hasAnyMatch }
}

/** Returns the function that reads a topic's links. It reports the progress of all reads together, from 0 to 1. */
function createReader({ onProgress }: CompareContext, topics: ResolvedTopics, hash: LinkHash): ReadLinks {
  // There are up to three reads: of the selected part of the first topic, of the whole first topic, and of the second.
  const selectedRanges = topics.selected?.resolved.ranges ?? []
  const totalOffsets = countOffsets([...selectedRanges, ...topics.first.resolved.ranges, ...topics.second.resolved.ranges])
  // If no record has the chosen link, the error message suggests another. A hint of the kind `note` has no suggestion.
  const listLinkSuggestions = async () => (await suggestLink(topics)).flatMap(hint => (hint.kind === 'note' ? [] : hint.message))
  let offsetsDone = 0
  return async (topic, onLink) => {
    const offsetCount = countOffsets(topic.resolved.ranges)
    const result = await readLinks(topic, {
      hash,
      onLink,
      onProgress: share => onProgress?.((offsetsDone + share * offsetCount) / totalOffsets),
      suggestLink: listLinkSuggestions,
    })
    offsetsDone += offsetCount
    return result
  }
}

interface StepResults {
  /** The reading of the first topic, limited to the selected records. */
  readonly selectionReading: LinkReading
  readonly secondReading: LinkReading
  /** The number of records whose counterpart is certain. */
  readonly pairedCount: number
  readonly countsExtra: boolean
  /** The unverified records whose link is repeated, and whose content has changed. */
  readonly onlyCountedRecords: number
}

async function buildResult(
  { topics, table, tally }: ComparisonRun,
  { comparesContent }: CompareContext['request'],
  { selectionReading, secondReading, pairedCount, countsExtra, onlyCountedRecords }: StepResults,
): Promise<Comparison> {
  const { records, oldestInFlightMs } = await readExampleRecords(tally.examples, topics)
  const totals = {
    first: selectionReading.summary,
    second: secondReading.summary,
    counts: { ...tally.counts, extra: countsExtra ? tally.counts.extra : null },
    paired: pairedCount,
    records,
  }
  return concludeComparison(totals, {
    // A sample of how long records took from the first topic to the second.
    delays: table.takeDelays(),
    hints: [
      ...selectionReading.hints,
      ...(topics.second.resolved.hasOpenTransaction && totals.counts.inFlight > 0 ? [openTransactionHint] : []),
    ],
    comparesContent,
    onlyCountedRecords,
    ranges: { first: topics.first.resolved.ranges, second: topics.second.resolved.ranges },
    inFlightAgeMs: Date.now() - oldestInFlightMs,
  })
}
