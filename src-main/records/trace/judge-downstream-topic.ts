// Decides whether a record has reached one output topic of an application that consumes it.
// Example: the user follows the order with the key A-1 in `orders`. The group `billing` consumes that topic and produces to `invoices`, so
// `invoices` is searched for a later record with the same key. What the two records share (here the key) is called their link.
// The outcome is one of:
// - `found`: there is such a record. It then becomes the input of the next hop, which is the step to the next topic.
// - `pending`: the application is still working on the order.
// - `missing`: there is no such record, and every harmless explanation has been ruled out.
// - `unknown`: anything else.
import { formatDuration } from '../../shared/text/numbers.ts'
import type { ApplicationMap, RecordClients } from '../../contract/views/applications.ts'
import type { DownstreamHop } from '../../contract/views/downstream.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import type { RecordLink } from './record-link.ts'
import { clockSkewMs, type Scanner, type SearchResult, searchSince } from './downstream-search.ts'
import { findOtherSource, hasNeighboursInTopic } from './link-checks.ts'

export interface DownstreamSources {
  /** Which applications produce to and consume from which topics. */
  readonly map: Pick<ApplicationMap, 'applications' | 'uses' | 'watchedSinceMs' | 'asOfMs'>
  /** Lists the groups that have committed past a record, and those that have not. */
  readonly listCommits: (record: PartitionPosition) => Omit<RecordClients, 'author'>
  readonly scan: Scanner['scan']
  /** Whether retention or compaction may have removed records from the time that these ranges cover. */
  readonly mayHaveRemoved: (topic: string, scanned: readonly OffsetRange[]) => Promise<boolean>
}

/** Whether the record has reached one output topic, with the matching records as evidence. */
export type Judgement = Pick<DownstreamHop, 'outcome' | 'text' | 'rows'>

export interface DownstreamContext extends DownstreamSources {
  readonly connection: string
  /** What connects a record with the records that it caused: its trace ID, its key or a field. */
  readonly link: RecordLink
  /** The link's value in `origin`, such as `A-1`. */
  readonly value: string
  /** The record that the user has chosen, which is the input of the first hop. */
  readonly origin: UpstreamRecord
}

/** The input record of a hop. `row` is the record as a search returns it. `path` lists the topics from the origin's to its own. */
export interface UpstreamRecord {
  readonly topic: string
  readonly row: RecordRow
  readonly path: readonly string[]
}

/** Why a consumer may not have produced its output yet. */
export interface UnfinishedWork {
  /** True if the consumer is known not to have finished the record, and false if that is only possible. */
  readonly isCertain: boolean
  readonly reason: string
}

export const toRecordPosition = ({ topic, row }: Pick<UpstreamRecord, 'topic' | 'row'>): PartitionPosition => ({
  topic,
  partition: row.partition,
  offset: row.offset,
})

export const toUnknown = (text: string, rows: readonly RecordRow[] = []): Judgement => ({ outcome: 'unknown', text, rows })

export const nameLink = ({ field }: RecordLink): string => field ?? 'trace ID'

const abortedShownMax = 2
/** Kafka's timestamp for a record that has none. A search from this time covers the whole topic. */
const noTimestamp = -1

interface TopicSearch extends SearchResult {
  readonly topic: string
  /** The input record's timestamp, or `noTimestamp`. A record with an earlier timestamp does not count as the output. */
  readonly sinceMs: number
  /** The first records with the link that are in aborted transactions. A judgement lists them before its other evidence. */
  readonly abortedRows: readonly RecordRow[]
  /** Undefined unless the topic has a record with the link that is, or may become, the output. */
  readonly match: Judgement | undefined
}

/** A row's `transaction` is 'open', 'aborted', or null for a record that is committed or not transactional. */
const isCommitted = (row: RecordRow): boolean => row.transaction === null

/** Searches a topic for the output that an input record has caused. If the result has no `match`, `judgeAbsence` decides the outcome. */
export async function searchTopic(context: DownstreamContext, input: UpstreamRecord, topic: string): Promise<TopicSearch> {
  const { link, value } = context
  // A timestamp in the future says nothing about when the output was produced.
  const isInFuture = input.row.timestampMs > context.map.asOfMs + clockSkewMs
  const sinceMs = isInFuture ? noTimestamp : input.row.timestampMs
  const isOutput = (row: RecordRow) => row.timestampMs >= sinceMs && isCommitted(row)
  const result = await searchSince(context, topic, link.toQuery(value), sinceMs, isOutput)
  const laterRows = result.rows.filter(row => row.timestampMs >= sinceMs)
  const abortedRows = laterRows.filter(row => row.transaction === 'aborted').slice(0, abortedShownMax)
  const search: TopicSearch = { ...result, topic, sinceMs, abortedRows, match: undefined }

  const outputRow = laterRows.find(isOutput)
  if (outputRow !== undefined) return { ...search, match: await judgeOutput(context, input, search, outputRow) }
  const openRow = laterRows.find(row => row.transaction === 'open')
  if (openRow === undefined) return search
  const text = `${topic} has the same ${nameLink(link)} only in an open transaction, which read_committed consumers cannot see yet.`
  return { ...search, match: { outcome: 'pending', text, rows: [...abortedRows, openRow] } }
}

/** Judges a record that has the link. The outcome is `found` unless another record may have caused it. */
async function judgeOutput(
  context: DownstreamContext,
  input: UpstreamRecord,
  result: TopicSearch,
  outputRow: RecordRow,
): Promise<Judgement> {
  const { topic, sinceMs, abortedRows } = result
  // Equal timestamps say nothing about the delay, because Kafka Streams gives its output the timestamp of the input.
  const hasDelay = sinceMs >= 0 && outputRow.timestampMs !== sinceMs
  const delay = hasDelay ? `, ${formatDuration(outputRow.timestampMs - sinceMs)} later` : ''
  const text = `${topic} has the same ${nameLink(context.link)}${delay}`
  const rows = [...abortedRows, outputRow]
  // Another record in the origin's topic may have the same link value. Later hops are only reached after the first has ruled that out.
  const isFirstHop = input.path.length === 1
  const origin = toRecordPosition(context.origin)
  const otherSourceReason = isFirstHop ? await findOtherSource(context, origin, sinceMs, outputRow) : undefined
  if (otherSourceReason !== undefined) return toUnknown(`${text}, but ${otherSourceReason}.`, rows)
  return { outcome: 'found', text: `${text}.`, rows }
}

/**
 * Judges a topic in which the record was not found. The outcome is `missing` only if every harmless explanation has been ruled out.
 * `unfinishedWork` is undefined if the consumer is known to have finished the record.
 */
export async function judgeAbsence(
  context: DownstreamContext,
  input: UpstreamRecord,
  consumer: string,
  result: TopicSearch,
  unfinishedWork: UnfinishedWork | undefined,
): Promise<Judgement> {
  const { topic, sinceMs, abortedRows } = result
  const linkName = nameLink(context.link)
  if (unfinishedWork?.isCertain)
    return { outcome: 'pending', text: `${unfinishedWork.reason}, so it may still reach ${topic}.`, rows: abortedRows }
  // Each of these reasons may explain the absence without any record being lost, so the outcome is `unknown`.
  const toUncertainAbsence = (reason: string) => toUnknown(`Not found in ${topic}, but ${reason}.`, abortedRows)
  if (unfinishedWork !== undefined) return toUncertainAbsence(unfinishedWork.reason)
  if (result.incompleteReason !== undefined) return toUncertainAbsence(result.incompleteReason)
  // The search starts a little before `sinceMs`. A match from that time may be the output, if the producers' clocks differ.
  const olderRow = result.rows.findLast(row => row.timestampMs < sinceMs)
  if (olderRow !== undefined)
    return toUncertainAbsence(
      `an older record there has the same ${linkName}, ${formatDuration(sinceMs - olderRow.timestampMs)} earlier`,
    )
  if (await context.mayHaveRemoved(topic, result.ranges)) return toUncertainAbsence('retention or compaction may have removed it')
  if (abortedRows.length > 0)
    return { outcome: 'missing', text: `${topic} has it only in an aborted transaction.`, rows: abortedRows }
  // If the records next to the input have no output either, the application probably changes the key or drops the field.
  if (!(await hasNeighboursInTopic(context, toRecordPosition(input), topic)))
    return toUncertainAbsence(`neither are its neighbours, so ${topic} may not keep the ${linkName}`)
  return { outcome: 'missing', text: `${topic} lacks it, although ${consumer} has committed past it.`, rows: abortedRows }
}

/**
 * Returns why the consumer may still be working on the record at `position`, or undefined if it has committed past the record.
 * `locationSuffix` is inserted into the reason, as in "billing has not committed the record in orders yet".
 */
export function checkCommit(
  { listCommits }: DownstreamContext,
  consumer: string,
  position: PartitionPosition,
  locationSuffix = '',
): UnfinishedWork | undefined {
  const { committedBy, notCommittedBy } = listCommits(position)
  if (notCommittedBy.includes(consumer))
    return { isCertain: true, reason: `${consumer} has not committed the record${locationSuffix} yet` }
  return committedBy.includes(consumer)
    ? undefined
    : { isCertain: false, reason: `it is not known whether ${consumer} has reached the record${locationSuffix}` }
}

export const mayBeWaitingIn = (topic: string): UnfinishedWork => ({
  isCertain: false,
  reason: `it may still be waiting in ${topic}`,
})

interface RepartitionSearch {
  /** Undefined if the record was not found. */
  readonly match: Judgement | undefined
  /** Undefined if the record is known not to be waiting in the topic any more. */
  readonly unfinishedWork: UnfinishedWork | undefined
}

/** Checks whether the record is still waiting in a repartition topic, which a Kafka Streams application both produces to and consumes. */
export async function searchRepartition(
  context: DownstreamContext,
  input: UpstreamRecord,
  consumer: string,
  topic: string,
): Promise<RepartitionSearch> {
  const result = await searchTopic(context, input, topic)
  const { match } = result
  const mayBeAnotherRecord = match?.outcome === 'unknown'
  if (mayBeAnotherRecord) return { match, unfinishedWork: mayBeWaitingIn(topic) }
  // The matching record is the last row. Any rows before it are from aborted transactions.
  const foundRow = match?.rows.at(-1)
  if (foundRow !== undefined)
    return { match, unfinishedWork: checkCommit(context, consumer, toRecordPosition({ topic, row: foundRow }), ` in ${topic}`) }
  // The record was not found, but it may be there under another key. So it may be waiting unless everything there has been consumed.
  return { match, unfinishedWork: isFullyConsumed(context, consumer, result) ? undefined : mayBeWaitingIn(topic) }
}

/** Whether the search was complete, and the consumer has committed past all offsets that it covered. */
function isFullyConsumed(
  context: DownstreamContext,
  consumer: string,
  { topic, ranges, incompleteReason }: TopicSearch,
): boolean {
  if (incompleteReason !== undefined) return false
  return ranges.every(({ partition, fromOffset, toOffset }) => {
    const isEmpty = toOffset <= fromOffset
    return isEmpty || checkCommit(context, consumer, { topic, partition, offset: toOffset - 1 }) === undefined
  })
}
