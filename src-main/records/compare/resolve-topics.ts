// Validates a request to compare two topics, and looks up the offset ranges to read. The request names the first topic, and its `to`
// names the second. Records of the two are paired by a "link", such as their key. The result describes each side as a `LinkedTopic`.
import { badInput } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { formatField, parseField } from '../../shared/fields/record-field.ts'
import { countOffsets, type RecordSelection, resolveSelection } from '../search/record-selection.ts'
import type { TopicSource } from './compare-topics.ts'
import type { LinkedTopic, LinkedTopics } from './linked-topic.ts'

type CompareRequest = ParsedOf<'records.compare'>

interface ResolveContext {
  readonly request: CompareRequest
  readonly first: TopicSource
  readonly second: TopicSource
  readonly signal: AbortSignal
}

/** `first` and `second` cover the whole topics. */
export type ResolvedTopics = LinkedTopics & {
  /** The part of the first topic that the request selects. Undefined if that is all of it. */
  readonly selected: LinkedTopic | undefined
}

/** A comparison packs a record's partition and offset into 32 bits. */
const offsetsMax = 4_000_000_000
const wholeTopic = { partitions: null, isolation: 'read-committed', start: { kind: 'oldest' }, untilMs: null } as const

/** Throws BAD_INPUT if both sides are the same topic, or if there are too many records. */
export async function resolveTopics(
  { request, first, second, signal }: ResolveContext,
  recordsMax: number,
): Promise<ResolvedTopics> {
  const { link, to } = request
  if (request.connection === to.connection && request.topic === to.topic)
    throw badInput(`cannot compare ${to.topic} with itself: name another topic or another cluster`)
  // Records are matched by the field `link` in the first topic, and by `toLink` in the second.
  const toLink = to.link ?? link
  const linksBy = chooseLinkKind([link, toLink], request)
  async function resolve(source: TopicSource, field: string, selection: RecordSelection): Promise<LinkedTopic> {
    // Timestamps need not ascend, so the end time does not limit the offsets that are read. The search still filters by it.
    // The exception is a request for the newest N records, which are counted back from the end time.
    const selectsNewest = typeof selection.newest === 'number'
    const bounds = selectsNewest ? selection : { ...selection, untilMs: null }
    const resolved = await resolveSelection(bounds, { ...source, signal })
    if (countOffsets(resolved.ranges) > offsetsMax)
      throw badInput(`cannot compare ${selection.topic}: it has more than ${formatCount(offsetsMax)} offsets`)
    return { ...source, signal, selection, resolved, field, linksBy }
  }
  // The second topic's end offsets are read first. If it is being copied from the first, each copy in its range then has its original
  // in the first topic's range.
  const topics = {
    second: await resolve(second, toLink, { ...wholeTopic, topic: to.topic }),
    selected: selectsPart(request) ? await resolve(first, link, { ...request, isolation: wholeTopic.isolation }) : undefined,
    first: await resolve(first, link, { ...wholeTopic, topic: request.topic }),
  }
  if (isSameTopic(topics))
    throw badInput(
      `cannot compare ${to.topic} with itself: both sides have the same cluster id and topic id; check the addresses`,
    )
  // With a filter or an end time, the offsets don't tell how many records are selected.
  const isCountKnown = request.filter === null && request.untilMs === null
  const estimatedCount = (topics.selected ?? topics.first).resolved.recordsAbout
  if (isCountKnown && estimatedCount > recordsMax) throw tooManyRecords(recordsMax)
  return topics
}

/** A link is what identifies a record in both topics: its whole content, its key, or another field. */
function chooseLinkKind(linkFields: readonly string[], { comparesContent }: CompareRequest): LinkedTopic['linksBy'] {
  const areKeys = linkFields.every(field => formatField(parseField(field)) === 'key')
  if (comparesContent) return 'content'
  return areKeys ? 'key' : 'field'
}

function selectsPart({ partitions, start, untilMs, untilOffset, newest, filter }: CompareRequest): boolean {
  const hasLimit = [partitions, untilMs, untilOffset, newest, filter].some(limit => limit !== null && limit !== undefined)
  return start.kind !== 'oldest' || hasLimit
}

export const tooManyRecords = (recordsMax: number) =>
  badInput(`cannot compare more than ${formatCount(recordsMax)} records at once: select fewer partitions or a shorter time range`)

/** Two addresses can lead to one cluster. Its id alone proves too little, because container setups often use a fixed one. */
function isSameTopic({ first, second }: LinkedTopics): boolean {
  const { topic } = first.selection
  const firstCluster = first.client.cluster()
  const secondCluster = second.client.cluster()
  const hasSameClusterId = firstCluster.clusterId !== null && firstCluster.clusterId === secondCluster.clusterId
  if (!hasSameClusterId || topic !== second.selection.topic) return false
  return firstCluster.topics.get(topic)?.topicId === secondCluster.topics.get(topic)?.topicId
}
