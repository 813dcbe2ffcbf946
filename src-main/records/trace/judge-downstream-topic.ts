// Decides whether a record has reached one output topic of an application that consumes it. The topic is searched for a later record with
// the same trace ID, key or field. The outcome is `found`, `pending` while the application is still working on the record, `missing` if
// every harmless explanation has been ruled out, and otherwise `unknown`.
// The shared trace ID, key or field is the *link*. The user's record (`origin`) is followed from topic to topic, and each step is a *hop*:
// a record that is found becomes the `followed` record of the next hop.
import { formatDuration } from '../../shared/text/numbers.ts'
import type { ApplicationMap, RecordClients } from '../../contract/views/applications.ts'
import type { DownstreamHop } from '../../contract/views/downstream.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import type { RecordLink } from './record-link.ts'
import { clockSkewMs, readAround, type Scanner, search, type SearchResult, searchSince } from './downstream-search.ts'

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
  /** The link's value in the record that the user follows, such as `A-1`. */
  readonly value: string
  /** The record that the user follows. */
  readonly origin: UpstreamRecord
}

/** A record that is followed. `path` lists the topics from the origin's to this record's own. */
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

const neighboursPerSide = 8
const abortedShownMax = 2
/** An output may stem from a much older record if its consumer lags. So this many offsets before the origin are checked for the link. */
const earlierOffsetsMax = 100_000

export const toRecordPosition = ({ topic, row }: Pick<UpstreamRecord, 'topic' | 'row'>): PartitionPosition => ({
  topic,
  partition: row.partition,
  offset: row.offset,
})

/** Returns undefined if the consumer has committed past the position. `locationSuffix` continues the reason, as in ` in orders`. */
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

/**
 * Checks whether the record is still waiting in a repartition topic of Kafka Streams. Not finding it there does not mean that it is
 * missing: it may have another key there, or may have been consumed and purged. In that case, the application is only known to have
 * finished the record if it has committed the whole searched range.
 */
export async function searchRepartition(context: DownstreamContext, followed: UpstreamRecord, consumer: string, topic: string) {
  const { match, incompleteReason, ranges } = await searchTopic(context, followed, topic)
  const mayBeAnotherRecord = match?.outcome === 'unknown'
  if (mayBeAnotherRecord) return { match, unfinishedWork: mayBeWaitingIn(topic) }
  // Any rows before the last one are from aborted transactions.
  const foundRow = match?.rows.at(-1)
  if (foundRow !== undefined)
    return { match, unfinishedWork: checkCommit(context, consumer, toRecordPosition({ topic, row: foundRow }), ` in ${topic}`) }
  const isConsumed = ({ partition, fromOffset, toOffset }: OffsetRange) => {
    const isEmpty = toOffset <= fromOffset
    return isEmpty || checkCommit(context, consumer, { topic, partition, offset: toOffset - 1 }) === undefined
  }
  const isDrained = incompleteReason === undefined && ranges.every(isConsumed)
  return { match, unfinishedWork: isDrained ? undefined : mayBeWaitingIn(topic) }
}

export const toUnknown = (text: string, rows: readonly RecordRow[] = []): Judgement => ({ outcome: 'unknown', text, rows })

/** Kafka's timestamp for a record that has none. A search from this time covers the whole topic. */
const noTimestamp = -1

interface TopicSearch extends SearchResult {
  readonly topic: string
  /** A record with an earlier timestamp cannot be the output. */
  readonly sinceMs: number
  readonly abortedRows: readonly RecordRow[]
  /** Undefined unless the topic has a record with the link that is, or may become, the output. */
  readonly match: Judgement | undefined
}

/** Searches a topic for the output that a followed record has caused. */
export async function searchTopic(context: DownstreamContext, followed: UpstreamRecord, topic: string): Promise<TopicSearch> {
  const { link, value } = context
  // A timestamp in the future says nothing about when the output was produced.
  const isInFuture = followed.row.timestampMs > context.map.asOfMs + clockSkewMs
  const sinceMs = isInFuture ? noTimestamp : followed.row.timestampMs
  // `transaction` is null unless the record's transaction is open or aborted.
  const isOutput = (row: RecordRow) => row.timestampMs >= sinceMs && row.transaction === null
  const result = await searchSince(context, topic, link.toQuery(value), sinceMs, isOutput)
  const laterRows = result.rows.filter(row => row.timestampMs >= sinceMs)
  const abortedRows = laterRows.filter(row => row.transaction === 'aborted').slice(0, abortedShownMax)
  const withoutMatch = { ...result, topic, sinceMs, abortedRows, match: undefined }

  const outputRow = laterRows.find(isOutput)
  if (outputRow !== undefined) return { ...withoutMatch, match: await judgeOutput(context, followed, withoutMatch, outputRow) }
  const openRow = laterRows.find(row => row.transaction === 'open')
  if (openRow === undefined) return withoutMatch
  const text = `${topic} has the same ${nameLink(link)} only in an open transaction, which read_committed consumers cannot see yet.`
  return { ...withoutMatch, match: { outcome: 'pending', text, rows: [...abortedRows, openRow] } }
}

export const nameLink = ({ field }: RecordLink): string => field ?? 'trace ID'

/** Judges a record that has the link. The outcome is `found` unless another record may have caused it. */
async function judgeOutput(
  context: DownstreamContext,
  followed: UpstreamRecord,
  result: TopicSearch,
  outputRow: RecordRow,
): Promise<Judgement> {
  const { topic, sinceMs, abortedRows } = result
  // Equal timestamps say nothing about the delay, because Kafka Streams gives its output the timestamp of the input.
  const hasDelay = sinceMs >= 0 && outputRow.timestampMs !== sinceMs
  const delay = hasDelay ? `, ${formatDuration(outputRow.timestampMs - sinceMs)} later` : ''
  const text = `${topic} has the same ${nameLink(context.link)}${delay}`
  const rows = [...abortedRows, outputRow]
  // Only the first hop needs this check: a later hop is reached only if no other record in the original topic has the same value.
  const isFirstHop = followed.path.length === 1
  const otherSourceReason = isFirstHop ? await findOtherSource(context, sinceMs, outputRow) : undefined
  if (otherSourceReason !== undefined) return toUnknown(`${text}, but ${otherSourceReason}.`, rows)
  return { outcome: 'found', text: `${text}.`, rows }
}

/**
 * Judges a topic in which the record was not found. The outcome is `missing` only if every harmless explanation has been ruled out.
 * `unfinishedWork` is undefined if the consumer is known to have finished the record.
 */
export async function judgeAbsence(
  context: DownstreamContext,
  followed: UpstreamRecord,
  consumer: string,
  result: TopicSearch,
  unfinishedWork: UnfinishedWork | undefined,
): Promise<Judgement> {
  const { topic, sinceMs, abortedRows } = result
  const linkName = nameLink(context.link)
  if (unfinishedWork?.isCertain)
    return { outcome: 'pending', text: `${unfinishedWork.reason}, so it may still reach ${topic}.`, rows: abortedRows }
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
  if (!(await hasNeighboursInTopic(context, toRecordPosition(followed), topic)))
    return toUncertainAbsence(`neither are its neighbours, so ${topic} may not keep the ${linkName}`)
  return { outcome: 'missing', text: `${topic} lacks it, although ${consumer} has committed past it.`, rows: abortedRows }
}

/** Looks for another record in the origin's topic with the same link value. If there is one, returns a sentence about that doubt. */
async function findOtherSource(context: DownstreamContext, sinceMs: number, output: RecordRow): Promise<string | undefined> {
  const { topic } = context.origin
  const { partition, offset } = context.origin.row
  const isOtherRecord = (row: RecordRow) =>
    (row.partition !== partition || row.offset !== offset) && row.transaction !== 'aborted'
  const ranges = [{ partition, fromOffset: Math.max(0, offset - earlierOffsetsMax), toOffset: offset + 1 }]
  const start = { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMs) } as const
  // Search the earlier records of the same partition, and then all partitions for the time between the record and its output.
  const selections = [
    { topic, ranges, partitions: [partition] },
    { topic, start, untilMs: output.timestampMs + clockSkewMs },
  ]
  for (const selection of selections) {
    const { rows } = await search(context, context.link.toQuery(context.value), selection, isOtherRecord)
    const otherRow = rows.find(isOtherRecord)
    if (otherRow !== undefined)
      return `it may stem from ${topic}-${otherRow.partition} @ ${otherRow.offset}, which has that value too. Follow a unique field instead`
  }
  return undefined
}

/**
 * Whether any of the records next to `source` has an output in the topic. If none has, the application probably changes the key or drops
 * the field for all records, so not finding this one proves nothing.
 */
async function hasNeighboursInTopic(context: DownstreamContext, source: PartitionPosition, topic: string): Promise<boolean> {
  const { link } = context
  const neighbours = await readAround(context, source, { neighbours: neighboursPerSide })
  const values = new Set(neighbours.flatMap(row => link.read(row) ?? []))
  values.delete(context.value)
  if (values.size === 0) return false
  const query = [...values].map(value => link.toQuery(value)).join(' OR ')
  const sinceMs = Math.min(...neighbours.map(row => row.timestampMs))
  const stopAtFirstMatch = () => true
  return (await searchSince(context, topic, query, sinceMs, stopAtFirstMatch)).rows.length > 0
}
