// Follows one record through the applications that consume it, and reports for each of their output topics whether it has arrived.
// Example: order A-1 in `orders` is consumed by billing, which produces to `invoices`. If `invoices` has a later record with the key A-1,
// the hop to `invoices` is found, and that record is followed next. If not, and billing has committed past the order, it may be missing.
// The "link" is the field by which a record is recognized in other topics: its key, a trace ID, or a field that the user names.
// A "row" is a record as the UI lists it. The "map" says which topics each application consumes and produces to.
import type { ParsedOf } from '../../contract/contract.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { Downstream, DownstreamHop } from '../../contract/views/downstream.ts'
import { type ConsumingApplication, listConsumingApplications } from './consuming-applications.ts'
import { readAround } from './downstream-search.ts'
import {
  checkCommit,
  type DownstreamContext,
  type DownstreamSources,
  type UpstreamRecord,
  judgeAbsence,
  type Judgement,
  mayBeWaitingIn,
  nameLink,
  searchRepartition,
  searchTopic,
  toRecordPosition,
  toUnknown,
  type UnfinishedWork,
} from './judge-downstream-topic.ts'
import { createFieldLink, type RecordLink, traceLink } from './record-link.ts'

type DownstreamRequest = ParsedOf<'trace.downstream'>

/** The longest chain of topics that is followed, and the number of topics that are searched in total. */
const depthMax = 5
const searchesMax = 20
/** A Kafka Streams application with many repartition topics must not use up all searches before its output topics are reached. */
const repartitionSearchesMax = 10

/** Follows a record from topic to topic. Throws BAD_INPUT for an invalid link. */
export async function followDownstream(request: DownstreamRequest, sources: DownstreamSources): Promise<Downstream> {
  const { connection, topic, offset } = request
  const requestedLink = createFieldLink(request.link ?? 'key')
  const scanner = { ...sources, connection, link: requestedLink }
  // With no neighbours, `readAround` reads just the requested record.
  const [row] = await readAround(scanner, request, { neighbours: 0 })
  if (row === undefined)
    return { link: null, tone: 'muted', summary: 'The record cannot be read, so it cannot be followed.', hops: [] }
  // Unless the user has named a link, a trace ID is preferred to the key.
  const link = request.link === undefined && traceLink.read(row) !== undefined ? traceLink : requestedLink
  const value = link.read(row)
  if (value === undefined) return describeUnusableLink(link)
  // A row's text may be truncated, and a search for a truncated value would find nothing. To rule that out, the record is read again with
  // the search as a filter. The value is followed only if that finds the record itself.
  const [refoundRow] = await readAround(scanner, request, { neighbours: 0, query: link.toQuery(value) })
  if (refoundRow?.offset !== offset) return describeUnusableLink(link)
  const hops = await listHops({ ...scanner, link, value, origin: { topic, row, path: [topic] } })
  return { link: { field: link.field, value }, ...summarize(hops, sources), hops }
}

const describeUnusableLink = (link: RecordLink): Downstream => ({
  link: null,
  tone: 'muted',
  summary: `The record has no ${nameLink(link)} that can be followed.`,
  hops: [],
})

/** The progress of following one record. */
interface Walk {
  /** The user's record (the origin), and each record found downstream. A record's `path` lists the topics from the origin's to its own. */
  readonly followedRecords: UpstreamRecord[]
  /** Each hop leads from a topic, through a consumer, to another topic. */
  readonly hops: DownstreamHop[]
  /** Those of the hops that lead to repartition topics of Kafka Streams, and not to output topics. */
  readonly repartitionHops: Set<DownstreamHop>
  /** How many topics have been searched. */
  searches: number
}

/** A followed record, and one of the applications that consume it. */
interface Consumption extends ConsumingApplication {
  readonly followed: UpstreamRecord
}

async function listHops(context: DownstreamContext): Promise<DownstreamHop[]> {
  const walk: Walk = { followedRecords: [context.origin], hops: [], repartitionHops: new Set(), searches: 0 }
  // This is a breadth-first search: each record that is found is appended to `followedRecords`, so this loop visits it later.
  for (const followed of walk.followedRecords)
    for (const application of listConsumingApplications(context.map, followed.topic))
      await addHops(context, walk, { ...application, followed })
  const outputHops = walk.hops.filter(hop => !walk.repartitionHops.has(hop))
  return walk.hops.map(hop => allowForRouting(hop, outputHops))
}

/** Adds the hops through one application. */
async function addHops(context: DownstreamContext, walk: Walk, consumption: Consumption): Promise<void> {
  const { followed, consumer, outputs } = consumption
  // The committed offset must be checked first. If the consumer has already committed past the record, it has also produced its output,
  // so a search that starts afterwards cannot miss it.
  const missingCommit = checkCommit(context, consumer, toRecordPosition(followed))
  const repartitionResult = await searchRepartitionTopics(context, walk, consumption)
  for (const hop of repartitionResult.hops) {
    walk.hops.push(hop)
    walk.repartitionHops.add(hop)
  }
  // The first reason why the consumer may not have produced its output yet. Undefined if it has finished with the record.
  const unfinishedWork = missingCommit ?? repartitionResult.unfinishedWork
  const route = { from: followed.topic, consumer }
  if (outputs.length === 0)
    walk.hops.push({ ...route, topic: null, ...toUnknown(`It is not known where ${consumer} produces to.`) })
  for (const topic of outputs) {
    const judgement = await searchOutput(context, walk, consumption, topic, unfinishedWork)
    walk.hops.push({ ...route, topic, ...judgement })
    if (judgement.outcome === 'found') followLater(walk, followed, topic, judgement)
  }
}

/** Queues the record that was found in `topic`, unless a record of that topic is already being followed. */
function followLater({ followedRecords }: Walk, previous: UpstreamRecord, topic: string, { rows }: Judgement): void {
  // Any rows before the last one are from aborted transactions.
  const row = rows.at(-1)
  const isNewTopic = !followedRecords.some(it => it.topic === topic)
  if (row !== undefined && isNewTopic) followedRecords.push({ topic, row, path: [...previous.path, topic] })
}

const isBeyondLimit = (walk: Walk, followed: UpstreamRecord): boolean =>
  followed.path.length > depthMax || walk.searches >= searchesMax

interface RepartitionResult {
  /** One for each repartition topic that has the record. */
  readonly hops: readonly DownstreamHop[]
  /** The first reason why the record may still be waiting in one of these topics, if there is any. */
  readonly unfinishedWork: UnfinishedWork | undefined
}

/** Searches the repartition topics of a Kafka Streams application, as far as the limits allow. */
async function searchRepartitionTopics(
  context: DownstreamContext,
  walk: Walk,
  { followed, consumer, repartitions }: Consumption,
): Promise<RepartitionResult> {
  const hops: DownstreamHop[] = []
  let unfinishedWork: UnfinishedWork | undefined
  for (const topic of repartitions) {
    const mustStop = isBeyondLimit(walk, followed) || walk.searches >= repartitionSearchesMax
    if (mustStop) return { hops, unfinishedWork: unfinishedWork ?? mayBeWaitingIn(topic) }
    walk.searches += 1
    const result = await searchRepartition(context, followed, consumer, topic)
    unfinishedWork ??= result.unfinishedWork
    if (result.match !== undefined) hops.push({ from: followed.topic, consumer, topic, ...result.match })
  }
  return { hops, unfinishedWork }
}

/** Searches one output topic, and judges whether the record is found, pending, missing or unknown there. */
async function searchOutput(
  context: DownstreamContext,
  walk: Walk,
  { followed, consumer }: Consumption,
  topic: string,
  unfinishedWork: UnfinishedWork | undefined,
): Promise<Judgement> {
  if (followed.path.includes(topic)) return toUnknown(`${consumer} produces back to ${topic}, which is not searched again.`)
  if (isBeyondLimit(walk, followed))
    return toUnknown(`${topic} was not searched: the limit is ${depthMax} hops and ${searchesMax} topics.`)
  walk.searches += 1
  const result = await searchTopic(context, followed, topic)
  return result.match ?? (await judgeAbsence(context, followed, consumer, result, unfinishedWork))
}

/**
 * An application may route each record to only one of its outputs. So a missing hop becomes an unknown one if the same application has
 * produced the record to another topic.
 */
function allowForRouting(hop: DownstreamHop, outputHops: readonly DownstreamHop[]): DownstreamHop {
  if (hop.outcome !== 'missing') return hop
  // A missing hop has rows only if the record was found in an aborted transaction. The application did choose this topic, then.
  const hasAbortedMatch = hop.rows.length > 0
  if (hasAbortedMatch) return hop
  const siblings = outputHops.filter(({ from, consumer }) => from === hop.from && consumer === hop.consumer)
  const hopWithRecord = siblings.find(({ rows }) => rows.some(row => row.transaction !== 'aborted'))
  if (hopWithRecord === undefined) return hop
  return {
    ...hop,
    ...toUnknown(`Not found in ${hop.topic}, but ${hop.consumer} may have routed it to ${hopWithRecord.topic} instead.`),
  }
}

function summarize(hops: readonly DownstreamHop[], { map }: DownstreamSources): Pick<Downstream, 'summary' | 'tone'> {
  const missingHop = hops.find(hop => hop.outcome === 'missing')
  if (missingHop !== undefined) return { tone: 'warn', summary: `${missingHop.topic} is the first topic that lacks it.` }
  const areProducersObserved = map.watchedSinceMs !== null
  if (!areProducersObserved)
    return { tone: 'muted', summary: 'On this cluster, it is not known which topics its consumers produce to.' }
  // A hop has no topic if the application's outputs are unknown.
  const searchedHops = hops.filter(hop => hop.topic !== null)
  if (searchedHops.length === 0) return { tone: 'muted', summary: 'None of its consumers is known to produce to a topic.' }
  const countTopics = (selectedHops: readonly DownstreamHop[]) => new Set(selectedHops.map(hop => hop.topic)).size
  const foundCount = countTopics(searchedHops.filter(hop => hop.outcome === 'found'))
  if (foundCount === 0 && searchedHops.some(hop => hop.outcome === 'unknown'))
    return { tone: 'muted', summary: 'It is not known whether the record has reached a downstream topic.' }
  const summary = `Found in ${foundCount} of ${plural(countTopics(searchedHops), 'known downstream topic')}.`
  return { tone: foundCount === countTopics(searchedHops) ? 'good' : 'info', summary }
}
