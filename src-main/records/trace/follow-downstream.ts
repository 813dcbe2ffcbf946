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
/** A large topology must leave searches for its outputs. */
const repartitionSearchesMax = 10
const scannedMax = 200_000
const neighboursPerSide = 8
const abortedShownMax = 2
/** A lagging consumer produces the output of much older records, so this many earlier offsets are searched for the same link. */
const earlierOffsetsMax = 100_000
/** The producers' clocks may differ. An earlier match may also be an older record with the same key, so it proves nothing. */
const clockSkewMs = 60_000

/** Follows a record from topic to topic. Throws BAD_INPUT for an invalid link. */
export async function followDownstream(request: DownstreamRequest, sources: DownstreamSources): Promise<Downstream> {
  const { connection, topic, offset } = request
  const chosen = createFieldLink(request.link ?? 'key')
  const base = { ...sources, connection, link: chosen }
  const [row] = await readAround(base, request, 0)
  if (row === undefined)
    return { link: null, tone: 'muted', summary: 'The record cannot be read, so it cannot be followed.', hops: [] }
  const link = request.link === undefined && traceLink.read(row) !== undefined ? traceLink : chosen
  const value = link.read(row)
  // A row shows a shortened, single-line text, which a search may not find.
  const [self] = value === undefined ? [] : await readAround(base, request, 0, link.toQuery(value))
  if (value === undefined || self?.offset !== offset)
    return { link: null, tone: 'muted', summary: `The record has no ${link.field ?? 'trace ID'} that can be followed.`, hops: [] }
  const hops = await listHops({ ...base, link, value, origin: { topic, row, path: [topic] } })
  return { link: { field: link.field, value }, ...summarize(hops, sources), hops }
}

async function listHops(context: Context): Promise<DownstreamHop[]> {
  const walk: Walk = { steps: [context.origin], hops: [], internalHops: new Set(), searches: 0 }
  // Breadth first: `searchOutput` appends further steps while this loop is running.
  for (const step of walk.steps)
    for (const { consumer, outputs, repartitions } of listConsumers(context.map, step.topic)) {
      const obstacle = await passRepartitions(context, walk, { step, consumer }, repartitions)
      const route = { from: step.topic, consumer }
      if (outputs.length === 0)
        walk.hops.push({ ...route, topic: null, ...toUnknown(`It is not known where ${consumer} produces to.`) })
      for (const topic of outputs) {
        const judgement = await searchOutput(context, walk, { step, consumer }, topic, obstacle)
        walk.hops.push({ ...route, topic, ...judgement })
      }
    }
  const routes = walk.hops.filter(hop => !walk.internalHops.has(hop))
  return walk.hops.map(hop => allowForRouting(hop, routes))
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
async function passRepartitions(
  context: Context,
  walk: Walk,
  { step, consumer }: Consumption,
  repartitions: readonly string[],
): Promise<Obstacle | undefined> {
  // A commit only counts if it came before the search, which can then see the output.
  let obstacle = checkCommit(context, consumer, toPosition(step))
  for (const topic of repartitions) {
    if (isBeyondLimit(walk, step) || walk.searches >= repartitionSearchesMax) return obstacle ?? mayBeWaiting(topic)
    walk.searches += 1
    const passage = await searchRepartition(context, step, consumer, topic)
    obstacle ??= passage.obstacle
    if (passage.match === undefined) continue
    const hop = { from: step.topic, consumer, topic, ...passage.match }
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

/** A consumer with several outputs may send each record to only one of them. An aborted match shows that it did choose this one. */
function allowForRouting(hop: DownstreamHop, hops: readonly DownstreamHop[]): DownstreamHop {
  if (hop.outcome !== 'missing' || hop.rows.length > 0) return hop
  const siblings = hops.filter(({ from, consumer }) => from === hop.from && consumer === hop.consumer)
  const chosen = siblings.find(({ rows }) => rows.some(row => row.transaction !== 'aborted'))
  if (chosen === undefined) return hop
  return { ...hop, ...toUnknown(`Not found in ${hop.topic}, but ${hop.consumer} may have routed it to ${chosen.topic} instead.`) }
}

/** A Streams application counts as one consumer. Records pass through its repartition topics, and its changelogs lead nowhere. */
function listConsumers({ applications, uses }: DownstreamSources['map'], source: string) {
  const byApplication = groupedBy(uses, use => use.application)
  return applications.flatMap(({ id, name: consumer }) => {
    const own = byApplication.get(id) ?? []
    if (!own.some(use => use.does === 'reads' && use.topic === source)) return []
    const written = own.filter(use => use.does === 'writes').map(use => use.topic)
    const findKind = (topic: string) =>
      topic.startsWith(`${consumer}-`) ? internalTopicSuffix.exec(topic)?.groups?.kind : undefined
    // The application may have written to a repartition topic before the brokers began to observe it.
    const internal = [...new Set(own.map(use => use.topic))].filter(topic => topic !== source && findKind(topic) !== undefined)
    return {
      consumer,
      outputs: written.filter(topic => findKind(topic) === undefined),
      repartitions: internal.filter(topic => findKind(topic) !== 'changelog'),
    }
  })
}

const toPosition = ({ topic, row }: Pick<Step, 'topic' | 'row'>): PartitionPosition => ({
  topic,
  partition: row.partition,
  offset: row.offset,
})

function checkCommit({ listCommits }: Context, consumer: string, position: PartitionPosition, where = ''): Obstacle | undefined {
  const { committedBy, notCommittedBy } = listCommits(position)
  if (notCommittedBy.includes(consumer))
    return { isPending: true, reason: `${consumer} has not committed the record${where} yet` }
  return committedBy.includes(consumer)
    ? undefined
    : { isPending: false, reason: `it is not known whether ${consumer} has reached the record${where}` }
}

const mayBeWaiting = (topic: string): Obstacle => ({ isPending: false, reason: `it may still be waiting in ${topic}` })

/** Streams changes keys here and purges what it has consumed, so a record that is absent from a repartition topic is never missing. */
async function searchRepartition(context: Context, step: Step, consumer: string, topic: string) {
  const { match, gap, ranges } = await searchTopic(context, step, topic)
  const row = match?.rows.at(-1)
  if (match?.outcome === 'unknown') return { match, obstacle: mayBeWaiting(topic) }
  if (row !== undefined) return { match, obstacle: checkCommit(context, consumer, toPosition({ topic, row }), ` in ${topic}`) }
  const isConsumed = ({ partition, fromOffset, toOffset }: OffsetRange) =>
    toOffset <= fromOffset || checkCommit(context, consumer, { topic, partition, offset: toOffset - 1 }) === undefined
  const isDrained = gap === undefined && ranges.every(isConsumed)
  return { match, obstacle: isDrained ? undefined : mayBeWaiting(topic) }
}

const toUnknown = (text: string, rows: readonly RecordRow[] = []): Judgement => ({ outcome: 'unknown', text, rows })

/** `match` is undefined unless the topic has a record with the link that is, or may become, the output. */
async function searchTopic(context: Context, step: Step, topic: string) {
  const { link, value } = context
  // A timestamp in the future says nothing about when the output was produced.
  const sinceMs = step.row.timestampMs > context.map.asOfMs + clockSkewMs ? -1 : step.row.timestampMs
  const isOutput = (row: RecordRow) => row.timestampMs >= sinceMs && row.transaction === null
  const search = await searchSince(context, topic, link.toQuery(value), sinceMs, isOutput)
  const later = search.rows.filter(row => row.timestampMs >= sinceMs)
  const aborted = later.filter(row => row.transaction === 'aborted').slice(0, abortedShownMax)
  const conclude = (match: Judgement | undefined) => ({ ...search, topic, sinceMs, aborted, match })
  const found = search.rows.find(isOutput)
  const name = link.field ?? 'trace ID'
  if (found !== undefined) {
    // Kafka Streams gives its output the timestamp of the input.
    const delay = sinceMs < 0 || found.timestampMs === sinceMs ? '' : `, ${formatDuration(found.timestampMs - sinceMs)} later`
    const text = `${topic} has the same ${name}${delay}`
    // Only a record that was found is followed, so the link need not be checked again after the first hop.
    const doubt = step === context.origin ? await findOtherSource(context, sinceMs, found) : undefined
    const rows = [...aborted, found]
    return conclude(
      doubt === undefined ? { outcome: 'found', text: `${text}.`, rows } : toUnknown(`${text}, but ${doubt}.`, rows),
    )
  }
  const open = later.find(row => row.transaction === 'open')
  const text = `${topic} has the same ${name} only in an open transaction, which read_committed consumers cannot see yet.`
  return conclude(open && { outcome: 'pending', text, rows: [...aborted, open] })
}

/** The only place that may conclude `missing`. */
async function judgeAbsence(
  context: Context,
  step: Step,
  consumer: string,
  search: Awaited<ReturnType<typeof searchTopic>>,
  obstacle: Obstacle | undefined,
): Promise<Judgement> {
  const { topic, sinceMs, aborted: rows } = search
  const name = context.link.field ?? 'trace ID'
  if (obstacle?.isPending) return { outcome: 'pending', text: `${obstacle.reason}, so it may still reach ${topic}.`, rows }
  const unsure = (reason: string) => toUnknown(`Not found in ${topic}, but ${reason}.`, rows)
  if (obstacle !== undefined) return unsure(obstacle.reason)
  if (search.gap !== undefined) return unsure(search.gap)
  const older = search.rows.findLast(row => row.timestampMs < sinceMs)
  if (older !== undefined)
    return unsure(`an older record there has the same ${name}, ${formatDuration(sinceMs - older.timestampMs)} earlier`)
  if (await context.mayHaveRemoved(topic, search.ranges)) return unsure('retention or compaction may have removed it')
  if (rows.length > 0) return { outcome: 'missing', text: `${topic} has it only in an aborted transaction.`, rows }
  if (!(await carriesLink(context, toPosition(step), topic)))
    return unsure(`neither are its neighbours, so ${topic} may not keep the ${name}`)
  return { outcome: 'missing', text: `${topic} lacks it, although ${consumer} has committed past it.`, rows }
}

/** Returns why the output may stem from another record than the followed one, if it may. */
async function findOtherSource(context: Context, sinceMs: number, output: RecordRow): Promise<string | undefined> {
  const { topic } = context.origin
  const { partition, offset } = context.origin.row
  const isOther = (row: RecordRow) => (row.partition !== partition || row.offset !== offset) && row.transaction !== 'aborted'
  const ranges = [{ partition, fromOffset: Math.max(0, offset - earlierOffsetsMax), toOffset: offset + 1 }]
  const start = { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMs) } as const
  const selections = [
    { topic, ranges, partitions: [partition] },
    { topic, start, untilMs: output.timestampMs + clockSkewMs },
  ]
  for (const selection of selections) {
    const other = (await search(context, context.link.toQuery(context.value), selection, isOther)).rows.find(isOther)
    if (other !== undefined)
      return `it may stem from ${topic}-${other.partition} @ ${other.offset}, which has that value too. Follow a unique field instead`
  }
  return undefined
}

/** Whether the records around the source appear in the topic. If not, its consumer may change the key, or drop the field. */
async function carriesLink(context: Context, source: PartitionPosition, topic: string): Promise<boolean> {
  const { link } = context
  const neighbours = await readAround(context, source, neighboursPerSide)
  const values = new Set(neighbours.flatMap(row => link.read(row) ?? []))
  values.delete(context.value)
  if (values.size === 0) return false
  const query = [...values].map(value => link.toQuery(value)).join(' OR ')
  const sinceMs = Math.min(...neighbours.map(row => row.timestampMs))
  return (await searchSince(context, topic, query, sinceMs, () => true)).rows.length > 0
}

type Scanner = Pick<Context, 'scan' | 'connection' | 'link'>

async function readAround(context: Scanner, { topic, partition, offset }: PartitionPosition, count: number, query = 'offset>=0') {
  const ranges = [{ partition, fromOffset: Math.max(0, offset - count), toOffset: offset + count + 1 }]
  return (await search(context, query, { topic, ranges, partitions: [partition] }, () => false)).rows
}

const searchSince = (context: Scanner, topic: string, query: string, sinceMs: number, isEnough: (row: RecordRow) => boolean) =>
  search(context, query, { topic, start: { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMs) } }, isEnough)

/** `gap` says why the search was incomplete. */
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
  const missing = hops.find(hop => hop.outcome === 'missing')
  if (missing !== undefined) return { tone: 'warn', summary: `${missing.topic} is the first topic that lacks it.` }
  if (map.watchedSinceMs === null)
    return { tone: 'muted', summary: 'On this cluster, it is not known which topics its consumers produce to.' }
  const searched = hops.filter(hop => hop.topic !== null)
  if (searched.length === 0) return { tone: 'muted', summary: 'None of its consumers is known to produce to a topic.' }
  const count = (some: readonly DownstreamHop[]) => new Set(some.map(hop => hop.topic)).size
  const found = count(searched.filter(hop => hop.outcome === 'found'))
  if (found === 0 && searched.some(hop => hop.outcome === 'unknown'))
    return { tone: 'muted', summary: 'It is not known whether the record has reached a downstream topic.' }
  const summary = `Found in ${found} of ${plural(count(searched), 'known downstream topic')}.`
  return { tone: found === count(searched) ? 'good' : 'info', summary }
}
