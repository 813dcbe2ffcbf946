// Follows one record through the applications that consume it, and reports for each of their output topics whether it has arrived.
// Example: order A-1 in `orders` is consumed by billing, which produces to `invoices`. If `invoices` has a later record with the key A-1,
// the hop to `invoices` is found, and that record is followed next. If not, and billing has committed past the order, it may be missing.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { searchCalls } from '../../contract/calls/search.ts'
import type { InputOf, ParsedOf } from '../../contract/contract.ts'
import { listGaps } from '../../contract/coverage.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { ApplicationMap, RecordClients } from '../../contract/views/applications.ts'
import type { Downstream, DownstreamHop } from '../../contract/views/downstream.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { OffsetRange, ScanItem } from '../../contract/views/search.ts'
import { createFieldLink, type RecordLink, traceLink } from './record-link.ts'

export interface DownstreamSources {
  readonly map: Pick<ApplicationMap, 'applications' | 'uses' | 'watchedSinceMs' | 'asOfMs'>
  readonly listCommits: (record: PartitionPosition) => Omit<RecordClients, 'author'>
  readonly scan: (request: ParsedOf<'records.scan'>) => AsyncIterable<ScanItem>
  /** Whether retention or compaction may have removed records from the time that these ranges cover. */
  readonly mayHaveRemoved: (topic: string, scanned: readonly OffsetRange[]) => Promise<boolean>
}

type DownstreamRequest = ParsedOf<'trace.downstream'>
/** Whether the record has reached one output topic, with the matching records as evidence. */
type Judgement = Pick<DownstreamHop, 'outcome' | 'text' | 'rows'>

interface Context extends DownstreamSources {
  readonly connection: string
  /** What connects a record with the records that it caused: its trace ID, its key or a field. */
  readonly link: RecordLink
  /** The link's value in the record that the user follows, such as `A-1`. */
  readonly value: string
  /** The record that the user follows. */
  readonly origin: FollowedRecord
}

/** A record that is followed, with the topics that led to it. */
interface FollowedRecord {
  readonly topic: string
  readonly row: RecordRow
  readonly path: readonly string[]
}

/** Why a consumer may not have produced its output yet. */
interface Obstacle {
  /** True if it is known not to have finished the record. */
  readonly isPending: boolean
  readonly reason: string
}

/** Kafka Streams names its internal topics with its group id and one of these. Foreign-key joins repartition through the last two. */
const internalTopicSuffix = /-(?<kind>changelog|repartition|subscription-registration-topic|subscription-response-topic)$/i
const depthMax = 5
const searchesMax = 20
/** A Kafka Streams application with many repartition topics must not use up all searches before its output topics are reached. */
const repartitionSearchesMax = 10
const scannedMax = 200_000
const neighboursPerSide = 8
const abortedShownMax = 2
/** A lagging consumer produces the output of much older records, so this many earlier offsets are searched for the same link. */
const earlierOffsetsMax = 100_000
/**
 * Searches start this much before the record's timestamp, because the producers' clocks may differ. A match in that margin may also be an
 * older record with the same key, so it only makes the outcome unknown.
 */
const clockSkewMs = 60_000

/** Follows a record from topic to topic. Throws BAD_INPUT for an invalid link. */
export async function followDownstream(request: DownstreamRequest, sources: DownstreamSources): Promise<Downstream> {
  const { connection, topic, offset } = request
  const requestedLink = createFieldLink(request.link ?? 'key')
  const scanner = { ...sources, connection, link: requestedLink }
  const [row] = await readAround(scanner, request, { neighbours: 0 })
  if (row === undefined)
    return { link: null, tone: 'muted', summary: 'The record cannot be read, so it cannot be followed.', hops: [] }
  // Unless the user has named a link, a trace ID is preferred to the key.
  const link = request.link === undefined && traceLink.read(row) !== undefined ? traceLink : requestedLink
  const value = link.read(row)
  // The value comes from a row, whose text may be shortened. It can only be followed if a search for it finds the record itself.
  const [refoundRow] =
    value === undefined ? [] : await readAround(scanner, request, { neighbours: 0, query: link.toQuery(value) })
  if (value === undefined || refoundRow?.offset !== offset)
    return { link: null, tone: 'muted', summary: `The record has no ${nameLink(link)} that can be followed.`, hops: [] }
  const hops = await listHops({ ...scanner, link, value, origin: { topic, row, path: [topic] } })
  return { link: { field: link.field, value }, ...summarize(hops, sources), hops }
}

async function listHops(context: Context): Promise<DownstreamHop[]> {
  const walk: Walk = { followedRecords: [context.origin], hops: [], repartitionHops: new Set(), searches: 0 }
  // Breadth first: `searchOutput` appends further records while this loop is running.
  for (const followed of walk.followedRecords)
    for (const { consumer, outputs, repartitions } of listConsumers(context.map, followed.topic)) {
      const obstacle = await searchRepartitionTopics(context, walk, { followed, consumer }, repartitions)
      const route = { from: followed.topic, consumer }
      if (outputs.length === 0)
        walk.hops.push({ ...route, topic: null, ...toUnknown(`It is not known where ${consumer} produces to.`) })
      for (const topic of outputs) {
        const judgement = await searchOutput(context, walk, { followed, consumer }, topic, obstacle)
        walk.hops.push({ ...route, topic, ...judgement })
      }
    }
  const outputHops = walk.hops.filter(hop => !walk.repartitionHops.has(hop))
  return walk.hops.map(hop => allowForRouting(hop, outputHops))
}

/** The progress of following one record. */
interface Walk {
  readonly followedRecords: FollowedRecord[]
  /** Each hop leads from a topic, through a consumer, to an output topic. */
  readonly hops: DownstreamHop[]
  /** Those of the hops that lead to repartition topics. */
  readonly repartitionHops: Set<DownstreamHop>
  searches: number
}

/** A followed record, and one of the applications that consume it. */
interface Consumption {
  readonly followed: FollowedRecord
  readonly consumer: string
}

const isBeyondLimit = (walk: Walk, followed: FollowedRecord): boolean =>
  followed.path.length > depthMax || walk.searches >= searchesMax

/** Adds a hop for each repartition topic that has the record. Returns the first reason why the output may not exist yet. */
async function searchRepartitionTopics(
  context: Context,
  walk: Walk,
  { followed, consumer }: Consumption,
  repartitions: readonly string[],
): Promise<Obstacle | undefined> {
  // The commit is checked before any search. If the consumer had committed by then, the search is certain to see its output.
  let obstacle = checkCommit(context, consumer, toPosition(followed))
  for (const topic of repartitions) {
    if (isBeyondLimit(walk, followed) || walk.searches >= repartitionSearchesMax) return obstacle ?? toWaitingObstacle(topic)
    walk.searches += 1
    const repartitionResult = await searchRepartition(context, followed, consumer, topic)
    obstacle ??= repartitionResult.obstacle
    if (repartitionResult.match === undefined) continue
    const hop = { from: followed.topic, consumer, topic, ...repartitionResult.match }
    walk.hops.push(hop)
    walk.repartitionHops.add(hop)
  }
  return obstacle
}

/** Searches one output topic of a consumer. A record that is found there is followed further. */
async function searchOutput(
  context: Context,
  walk: Walk,
  { followed, consumer }: Consumption,
  topic: string,
  obstacle: Obstacle | undefined,
): Promise<Judgement> {
  if (followed.path.includes(topic)) return toUnknown(`${consumer} produces back to ${topic}, which is not searched again.`)
  if (isBeyondLimit(walk, followed))
    return toUnknown(`${topic} was not searched: the limit is ${depthMax} hops and ${searchesMax} topics.`)
  walk.searches += 1
  const result = await searchTopic(context, followed, topic)
  const judgement = result.match ?? (await judgeAbsence(context, followed, consumer, result, obstacle))
  const row = judgement.rows.at(-1)
  const isNewTopic = !walk.followedRecords.some(it => it.topic === topic)
  if (judgement.outcome === 'found' && row !== undefined && isNewTopic)
    walk.followedRecords.push({ topic, row, path: [...followed.path, topic] })
  return judgement
}

/**
 * Turns a missing hop into an unknown one if the same consumer produced the record to another topic, because it may route each record to
 * only one output. A hop with an aborted match stays missing: the consumer did choose that topic.
 */
function allowForRouting(hop: DownstreamHop, hops: readonly DownstreamHop[]): DownstreamHop {
  if (hop.outcome !== 'missing' || hop.rows.length > 0) return hop
  const siblings = hops.filter(({ from, consumer }) => from === hop.from && consumer === hop.consumer)
  const hopWithRecord = siblings.find(({ rows }) => rows.some(row => row.transaction !== 'aborted'))
  if (hopWithRecord === undefined) return hop
  return {
    ...hop,
    ...toUnknown(`Not found in ${hop.topic}, but ${hop.consumer} may have routed it to ${hopWithRecord.topic} instead.`),
  }
}

/**
 * Lists the applications that consume a topic, each with its output topics. For Kafka Streams, the internal topics are no outputs:
 * records only pass through its repartition topics, and its changelogs are ignored.
 */
function listConsumers({ applications, uses }: DownstreamSources['map'], source: string) {
  const byApplication = groupedBy(uses, use => use.application)
  return applications.flatMap(({ id, name: consumer }) => {
    const applicationUses = byApplication.get(id) ?? []
    if (!applicationUses.some(use => use.does === 'reads' && use.topic === source)) return []
    const producedTopics = applicationUses.filter(use => use.does === 'writes').map(use => use.topic)
    const findInternalKind = (topic: string) =>
      topic.startsWith(`${consumer}-`) ? internalTopicSuffix.exec(topic)?.groups?.kind : undefined
    // The application may have written to a repartition topic before the brokers began to observe it.
    const internalTopics = [...new Set(applicationUses.map(use => use.topic))].filter(
      topic => topic !== source && findInternalKind(topic) !== undefined,
    )
    return {
      consumer,
      outputs: producedTopics.filter(topic => findInternalKind(topic) === undefined),
      repartitions: internalTopics.filter(topic => findInternalKind(topic) !== 'changelog'),
    }
  })
}

const toPosition = ({ topic, row }: Pick<FollowedRecord, 'topic' | 'row'>): PartitionPosition => ({
  topic,
  partition: row.partition,
  offset: row.offset,
})

/** Returns undefined if the consumer has committed past the position. `locationSuffix` continues the reason, as in ` in orders`. */
function checkCommit(
  { listCommits }: Context,
  consumer: string,
  position: PartitionPosition,
  locationSuffix = '',
): Obstacle | undefined {
  const { committedBy, notCommittedBy } = listCommits(position)
  if (notCommittedBy.includes(consumer))
    return { isPending: true, reason: `${consumer} has not committed the record${locationSuffix} yet` }
  return committedBy.includes(consumer)
    ? undefined
    : { isPending: false, reason: `it is not known whether ${consumer} has reached the record${locationSuffix}` }
}

const toWaitingObstacle = (topic: string): Obstacle => ({ isPending: false, reason: `it may still be waiting in ${topic}` })

/**
 * Searches a repartition topic. Kafka Streams changes the keys there and purges what it has consumed, so an absent record is never
 * missing. It may still be waiting there under another key, unless the application has committed the whole searched range.
 */
async function searchRepartition(context: Context, followed: FollowedRecord, consumer: string, topic: string) {
  const { match, incompleteReason, ranges } = await searchTopic(context, followed, topic)
  const row = match?.rows.at(-1)
  if (match?.outcome === 'unknown') return { match, obstacle: toWaitingObstacle(topic) }
  if (row !== undefined) return { match, obstacle: checkCommit(context, consumer, toPosition({ topic, row }), ` in ${topic}`) }
  const isConsumed = ({ partition, fromOffset, toOffset }: OffsetRange) =>
    toOffset <= fromOffset || checkCommit(context, consumer, { topic, partition, offset: toOffset - 1 }) === undefined
  const isDrained = incompleteReason === undefined && ranges.every(isConsumed)
  return { match, obstacle: isDrained ? undefined : toWaitingObstacle(topic) }
}

const toUnknown = (text: string, rows: readonly RecordRow[] = []): Judgement => ({ outcome: 'unknown', text, rows })

/** As in Kafka's records. A search from this time covers the whole topic. */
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
async function searchTopic(context: Context, followed: FollowedRecord, topic: string): Promise<TopicSearch> {
  const { link, value } = context
  // A timestamp in the future says nothing about when the output was produced.
  const isInFuture = followed.row.timestampMs > context.map.asOfMs + clockSkewMs
  const sinceMs = isInFuture ? noTimestamp : followed.row.timestampMs
  // `transaction` is null unless the record's transaction is open or aborted.
  const isOutput = (row: RecordRow) => row.timestampMs >= sinceMs && row.transaction === null
  const result = await searchSince(context, topic, link.toQuery(value), sinceMs, isOutput)
  const laterRows = result.rows.filter(row => row.timestampMs >= sinceMs)
  const abortedRows = laterRows.filter(row => row.transaction === 'aborted').slice(0, abortedShownMax)
  const unjudged = { ...result, topic, sinceMs, abortedRows, match: undefined }

  const outputRow = laterRows.find(isOutput)
  if (outputRow !== undefined) return { ...unjudged, match: await judgeOutput(context, followed, unjudged, outputRow) }
  const openRow = laterRows.find(row => row.transaction === 'open')
  if (openRow === undefined) return unjudged
  const text = `${topic} has the same ${nameLink(link)} only in an open transaction, which read_committed consumers cannot see yet.`
  return { ...unjudged, match: { outcome: 'pending', text, rows: [...abortedRows, openRow] } }
}

const nameLink = ({ field }: RecordLink): string => field ?? 'trace ID'

/** Judges a record that has the link. The outcome is `found` unless another record may have caused it. */
async function judgeOutput(
  context: Context,
  followed: FollowedRecord,
  result: TopicSearch,
  outputRow: RecordRow,
): Promise<Judgement> {
  const { topic, sinceMs, abortedRows } = result
  // Kafka Streams gives its output the timestamp of the input.
  const hasDelay = sinceMs >= 0 && outputRow.timestampMs !== sinceMs
  const delay = hasDelay ? `, ${formatDuration(outputRow.timestampMs - sinceMs)} later` : ''
  const text = `${topic} has the same ${nameLink(context.link)}${delay}`
  const rows = [...abortedRows, outputRow]
  // Later hops are only reached if the first one has passed this check.
  const isFirstHop = followed.path.length === 1
  const otherSourceReason = isFirstHop ? await findOtherSource(context, sinceMs, outputRow) : undefined
  if (otherSourceReason !== undefined) return toUnknown(`${text}, but ${otherSourceReason}.`, rows)
  return { outcome: 'found', text: `${text}.`, rows }
}

/** Judges a topic in which the record was not found. The outcome is `missing` only if every harmless explanation has been ruled out. */
async function judgeAbsence(
  context: Context,
  followed: FollowedRecord,
  consumer: string,
  result: TopicSearch,
  obstacle: Obstacle | undefined,
): Promise<Judgement> {
  const { topic, sinceMs, abortedRows: rows } = result
  const linkName = nameLink(context.link)
  if (obstacle?.isPending) return { outcome: 'pending', text: `${obstacle.reason}, so it may still reach ${topic}.`, rows }
  const toUncertainAbsence = (reason: string) => toUnknown(`Not found in ${topic}, but ${reason}.`, rows)
  if (obstacle !== undefined) return toUncertainAbsence(obstacle.reason)
  if (result.incompleteReason !== undefined) return toUncertainAbsence(result.incompleteReason)
  const olderRow = result.rows.findLast(row => row.timestampMs < sinceMs)
  if (olderRow !== undefined)
    return toUncertainAbsence(
      `an older record there has the same ${linkName}, ${formatDuration(sinceMs - olderRow.timestampMs)} earlier`,
    )
  if (await context.mayHaveRemoved(topic, result.ranges)) return toUncertainAbsence('retention or compaction may have removed it')
  const hasAbortedMatch = rows.length > 0
  if (hasAbortedMatch) return { outcome: 'missing', text: `${topic} has it only in an aborted transaction.`, rows }
  if (!(await hasNeighboursInTopic(context, toPosition(followed), topic)))
    return toUncertainAbsence(`neither are its neighbours, so ${topic} may not keep the ${linkName}`)
  return { outcome: 'missing', text: `${topic} lacks it, although ${consumer} has committed past it.`, rows }
}

/** Returns why the output may stem from another record than the followed one, if it may. */
async function findOtherSource(context: Context, sinceMs: number, output: RecordRow): Promise<string | undefined> {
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

/** Whether the records around the source appear in the topic. If not, its consumer may change the key, or drop the field. */
async function hasNeighboursInTopic(context: Context, source: PartitionPosition, topic: string): Promise<boolean> {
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

type Scanner = Pick<Context, 'scan' | 'connection' | 'link'>

const matchAllQuery = 'offset>=0'

/** Reads the record at a position and this many neighbours on each side, as far as they match the query. */
async function readAround(
  context: Scanner,
  { topic, partition, offset }: PartitionPosition,
  { neighbours, query = matchAllQuery }: { readonly neighbours: number; readonly query?: string },
) {
  const ranges = [{ partition, fromOffset: Math.max(0, offset - neighbours), toOffset: offset + neighbours + 1 }]
  const neverStopEarly = () => false
  return (await search(context, query, { topic, ranges, partitions: [partition] }, neverStopEarly)).rows
}

const searchSince = (context: Scanner, topic: string, query: string, sinceMs: number, isEnough: (row: RecordRow) => boolean) =>
  search(context, query, { topic, start: { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMs) } }, isEnough)

interface SearchResult {
  readonly rows: readonly RecordRow[]
  /** The offsets that were scanned. Empty if the search was stopped early. */
  readonly ranges: readonly OffsetRange[]
  readonly incompleteReason: string | undefined
}

/** Scans until the range ends or `isEnough` accepts a match. */
async function search(
  { scan, connection, link }: Scanner,
  query: string,
  selection: Omit<InputOf<'records.scan'>, 'connection' | 'filter'>,
  isEnough: (row: RecordRow) => boolean,
): Promise<SearchResult> {
  const filter = { kind: 'query', text: query, caseSensitive: true }
  const input = { ...selection, connection, filter, fields: link.columns, isolation: 'read-uncommitted' }
  const rows: RecordRow[] = []
  for await (const item of scan(searchCalls['records.scan'].input.parse(input))) {
    if (item.kind === 'done') {
      const incompleteReason = listGaps(item.coverage)[0] ?? (item.reason === 'range-done' ? undefined : 'the search ended early')
      return { rows, ranges: item.partitions, incompleteReason }
    }
    if (item.kind === 'hits') rows.push(...item.rows.filter(row => row.damage === undefined))
    const shouldStop = item.kind === 'hits' ? rows.some(isEnough) : item.scanned > scannedMax
    if (shouldStop) break
  }
  return { rows, ranges: [], incompleteReason: `the search stopped after ${plural(scannedMax, 'record')}` }
}

function summarize(hops: readonly DownstreamHop[], { map }: DownstreamSources): Pick<Downstream, 'summary' | 'tone'> {
  const missingHop = hops.find(hop => hop.outcome === 'missing')
  if (missingHop !== undefined) return { tone: 'warn', summary: `${missingHop.topic} is the first topic that lacks it.` }
  const areProducersObserved = map.watchedSinceMs !== null
  if (!areProducersObserved)
    return { tone: 'muted', summary: 'On this cluster, it is not known which topics its consumers produce to.' }
  const searchedHops = hops.filter(hop => hop.topic !== null)
  if (searchedHops.length === 0) return { tone: 'muted', summary: 'None of its consumers is known to produce to a topic.' }
  const countTopics = (selectedHops: readonly DownstreamHop[]) => new Set(selectedHops.map(hop => hop.topic)).size
  const foundCount = countTopics(searchedHops.filter(hop => hop.outcome === 'found'))
  if (foundCount === 0 && searchedHops.some(hop => hop.outcome === 'unknown'))
    return { tone: 'muted', summary: 'It is not known whether the record has reached a downstream topic.' }
  const summary = `Found in ${foundCount} of ${plural(countTopics(searchedHops), 'known downstream topic')}.`
  return { tone: foundCount === countTopics(searchedHops) ? 'good' : 'info', summary }
}
