// Follows one record through the applications that consume it, and reports for each of their output topics whether it has arrived.
// - The "link" connects a record with the records that it caused: its trace ID, its key or a field. `value` is its value in this record.
// - A "hop" is one result: from a topic, through a consumer, to an output topic. Its outcome is found, pending, missing or unknown.
// - A "step" is a record that was found and is followed further. A "row" is a record as a search returns it.
// Example: order A-1 in `orders` is consumed by billing, which produces to `invoices`. If `invoices` has a later record with the key A-1,
// the hop is found, and that record is followed next. If not, and billing has committed past the order, the hop may be missing.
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
type Judgement = Pick<DownstreamHop, 'outcome' | 'text' | 'rows'>

interface Context extends DownstreamSources {
  readonly connection: string
  readonly link: RecordLink
  readonly value: string
  /** The record that the user follows. */
  readonly origin: Step
}

/** A record that is followed, with the topics that led to it. */
interface Step {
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
    return { link: null, tone: 'muted', summary: `The record has no ${link.field ?? 'trace ID'} that can be followed.`, hops: [] }
  const hops = await listHops({ ...scanner, link, value, origin: { topic, row, path: [topic] } })
  return { link: { field: link.field, value }, ...summarize(hops, sources), hops }
}

async function listHops(context: Context): Promise<DownstreamHop[]> {
  const walk: Walk = { steps: [context.origin], hops: [], internalHops: new Set(), searches: 0 }
  // Breadth first: `searchOutput` appends further steps while this loop is running.
  for (const step of walk.steps)
    for (const { consumer, outputs, repartitions } of listConsumers(context.map, step.topic)) {
      const obstacle = await searchRepartitionTopics(context, walk, { step, consumer }, repartitions)
      const route = { from: step.topic, consumer }
      if (outputs.length === 0)
        walk.hops.push({ ...route, topic: null, ...toUnknown(`It is not known where ${consumer} produces to.`) })
      for (const topic of outputs) {
        const judgement = await searchOutput(context, walk, { step, consumer }, topic, obstacle)
        walk.hops.push({ ...route, topic, ...judgement })
      }
    }
  const outputHops = walk.hops.filter(hop => !walk.internalHops.has(hop))
  return walk.hops.map(hop => allowForRouting(hop, outputHops))
}

/** The progress of following one record. */
interface Walk {
  readonly steps: Step[]
  readonly hops: DownstreamHop[]
  /** The hops that lead to repartition topics. */
  readonly internalHops: Set<DownstreamHop>
  searches: number
}

/** A followed record, and one of the applications that consume it. */
interface Consumption {
  readonly step: Step
  readonly consumer: string
}

const isBeyondLimit = (walk: Walk, step: Step): boolean => step.path.length > depthMax || walk.searches >= searchesMax

/** Adds a hop for each repartition topic that has the record. Returns the first reason why the output may not exist yet. */
async function searchRepartitionTopics(
  context: Context,
  walk: Walk,
  { step, consumer }: Consumption,
  repartitions: readonly string[],
): Promise<Obstacle | undefined> {
  // The commit is checked before any search. If the consumer had committed by then, the search is certain to see its output.
  let obstacle = checkCommit(context, consumer, toPosition(step))
  for (const topic of repartitions) {
    if (isBeyondLimit(walk, step) || walk.searches >= repartitionSearchesMax) return obstacle ?? toWaitingObstacle(topic)
    walk.searches += 1
    const repartitionResult = await searchRepartition(context, step, consumer, topic)
    obstacle ??= repartitionResult.obstacle
    if (repartitionResult.match === undefined) continue
    const hop = { from: step.topic, consumer, topic, ...repartitionResult.match }
    walk.hops.push(hop)
    walk.internalHops.add(hop)
  }
  return obstacle
}

/** Searches one output topic of a consumer. A record that is found there becomes a further step. */
async function searchOutput(
  context: Context,
  walk: Walk,
  { step, consumer }: Consumption,
  topic: string,
  obstacle: Obstacle | undefined,
): Promise<Judgement> {
  if (step.path.includes(topic)) return toUnknown(`${consumer} produces back to ${topic}, which is not searched again.`)
  if (isBeyondLimit(walk, step))
    return toUnknown(`${topic} was not searched: the limit is ${depthMax} hops and ${searchesMax} topics.`)
  walk.searches += 1
  const result = await searchTopic(context, step, topic)
  const judgement = result.match ?? (await judgeAbsence(context, step, consumer, result, obstacle))
  const row = judgement.rows.at(-1)
  const isNewTopic = !walk.steps.some(it => it.topic === topic)
  if (judgement.outcome === 'found' && row !== undefined && isNewTopic)
    walk.steps.push({ topic, row, path: [...step.path, topic] })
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

const toPosition = ({ topic, row }: Pick<Step, 'topic' | 'row'>): PartitionPosition => ({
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
async function searchRepartition(context: Context, step: Step, consumer: string, topic: string) {
  const { match, gap: incompleteReason, ranges } = await searchTopic(context, step, topic)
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

/**
 * Searches a topic for the output of a step. `match` is undefined unless the topic has a record with the link that is, or may become,
 * the output. `gap` says why the search was incomplete, if it was.
 */
async function searchTopic(context: Context, step: Step, topic: string) {
  const { link, value } = context
  // A timestamp in the future says nothing about when the output was produced.
  const isInFuture = step.row.timestampMs > context.map.asOfMs + clockSkewMs
  const sinceMs = isInFuture ? noTimestamp : step.row.timestampMs
  // `transaction` is null unless the record's transaction is open or aborted.
  const isOutput = (row: RecordRow) => row.timestampMs >= sinceMs && row.transaction === null
  const result = await searchSince(context, topic, link.toQuery(value), sinceMs, isOutput)
  const laterRows = result.rows.filter(row => row.timestampMs >= sinceMs)
  const abortedRows = laterRows.filter(row => row.transaction === 'aborted').slice(0, abortedShownMax)
  const conclude = (match: Judgement | undefined) => ({ ...result, topic, sinceMs, aborted: abortedRows, match })
  const outputRow = result.rows.find(isOutput)
  const linkName = link.field ?? 'trace ID'
  if (outputRow !== undefined) {
    // Kafka Streams gives its output the timestamp of the input.
    const delay =
      sinceMs < 0 || outputRow.timestampMs === sinceMs ? '' : `, ${formatDuration(outputRow.timestampMs - sinceMs)} later`
    const text = `${topic} has the same ${linkName}${delay}`
    // Check that no other record of the original topic has the same link. Later hops are only reached if that check has passed.
    const otherSourceReason = step === context.origin ? await findOtherSource(context, sinceMs, outputRow) : undefined
    const rows = [...abortedRows, outputRow]
    return conclude(
      otherSourceReason === undefined
        ? { outcome: 'found', text: `${text}.`, rows }
        : toUnknown(`${text}, but ${otherSourceReason}.`, rows),
    )
  }
  const openRow = laterRows.find(row => row.transaction === 'open')
  const text = `${topic} has the same ${linkName} only in an open transaction, which read_committed consumers cannot see yet.`
  return conclude(openRow && { outcome: 'pending', text, rows: [...abortedRows, openRow] })
}

/** Judges a topic in which the record was not found. The outcome is `missing` only if every harmless explanation has been ruled out. */
async function judgeAbsence(
  context: Context,
  step: Step,
  consumer: string,
  result: Awaited<ReturnType<typeof searchTopic>>,
  obstacle: Obstacle | undefined,
): Promise<Judgement> {
  const { topic, sinceMs, aborted: rows } = result
  const linkName = context.link.field ?? 'trace ID'
  if (obstacle?.isPending) return { outcome: 'pending', text: `${obstacle.reason}, so it may still reach ${topic}.`, rows }
  const toUncertainAbsence = (reason: string) => toUnknown(`Not found in ${topic}, but ${reason}.`, rows)
  if (obstacle !== undefined) return toUncertainAbsence(obstacle.reason)
  if (result.gap !== undefined) return toUncertainAbsence(result.gap)
  const olderRow = result.rows.findLast(row => row.timestampMs < sinceMs)
  if (olderRow !== undefined)
    return toUncertainAbsence(
      `an older record there has the same ${linkName}, ${formatDuration(sinceMs - olderRow.timestampMs)} earlier`,
    )
  if (await context.mayHaveRemoved(topic, result.ranges)) return toUncertainAbsence('retention or compaction may have removed it')
  const hasAbortedMatch = rows.length > 0
  if (hasAbortedMatch) return { outcome: 'missing', text: `${topic} has it only in an aborted transaction.`, rows }
  if (!(await carriesLink(context, toPosition(step), topic)))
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
async function carriesLink(context: Context, source: PartitionPosition, topic: string): Promise<boolean> {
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

/** Scans until the range ends or `isEnough` accepts a match. If the search was incomplete, `gap` says why. */
async function search(
  { scan, connection, link }: Scanner,
  query: string,
  selection: Omit<InputOf<'records.scan'>, 'connection' | 'filter'>,
  isEnough: (row: RecordRow) => boolean,
): Promise<{ rows: RecordRow[]; ranges: readonly OffsetRange[]; gap: string | undefined }> {
  const filter = { kind: 'query', text: query, caseSensitive: true }
  const input = { ...selection, connection, filter, fields: link.columns, isolation: 'read-uncommitted' }
  const rows: RecordRow[] = []
  for await (const item of scan(searchCalls['records.scan'].input.parse(input))) {
    if (item.kind === 'done') {
      const gap = listGaps(item.coverage)[0] ?? (item.reason === 'range-done' ? undefined : 'the search ended early')
      return { rows, ranges: item.partitions, gap }
    }
    if (item.kind === 'hits') rows.push(...item.rows.filter(row => row.damage === undefined))
    const shouldStop = item.kind === 'hits' ? rows.some(isEnough) : item.scanned > scannedMax
    if (shouldStop) break
  }
  return { rows, ranges: [], gap: `the search stopped after ${plural(scannedMax, 'record')}` }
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
