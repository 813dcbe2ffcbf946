// Decides where the tail of a topic set starts in each topic.
import { listOffsets, type OffsetQuery } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { ByPartition } from '../../../broker-core/kafka/model/by-partition.ts'
import { badInput } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { TopicPosition } from '../../contract/views/search.ts'
import { toIsolationLevel } from '../reading/partition-source.ts'
import { TopicReader } from '../reading/topic-reader.ts'
import { listTopicsInSet } from './list-topics.ts'

interface StartContext {
  readonly client: KafkaClient
  readonly request: Pick<ParsedOf<'topicSet.tail'>, 'topics' | 'isolation' | 'muted' | 'from' | 'partitions' | 'isInSet'>
  readonly signal: AbortSignal
}

const lookupRetriesMs = 1_000
/** The longest that a silent broker delays the start. */
const lookupTimeoutMs = 5_000

/** Returns the set's current topics, after refreshing their metadata. */
export async function discoverTopics({ client, request, signal }: StartContext): Promise<string[]> {
  const names = await listTopicsInSet(client, request.topics, signal)
  if (request.topics.kind === 'names') await client.refresh(names, { signal })
  return names
}

export const isFollowed = ({ partitions }: Pick<StartContext['request'], 'partitions'>, partition: number): boolean =>
  partitions?.includes(partition) ?? true

export async function resolveTailStarts(context: StartContext): Promise<TopicPosition[]> {
  const { request } = context
  const starts = request.isInSet ? await resolveSetStarts(context) : [await resolveSingleStart(context)]
  return starts.map(start => ({
    ...start,
    offsets: start.offsets?.map((offset, partition) => (isFollowed(request, partition) ? offset : null)) ?? null,
  }))
}

/** Unlike a topic of a set, this one throws if it is missing, denied or entirely unreadable, or lacks a selected partition. */
async function resolveSingleStart({ client, request, signal }: StartContext): Promise<TopicPosition> {
  const [topic, ...others] = request.topics.kind === 'names' ? request.topics.names : []
  if (topic === undefined || others.length > 0) throw badInput('a tail that is not in a set needs exactly one topic name')
  const reader = new TopicReader(client, { topic, isolation: request.isolation })
  const { wholeLogs, unreadable } = await reader.resolveStart({
    partitions: request.partitions,
    start: { kind: 'newest' },
    signal,
  })
  const ends = new Map(wholeLogs.filter(it => !unreadable.has(it.partition)).map(it => [it.partition, it.endOffset]))
  const earlier =
    request.from === null ? undefined : (request.from.find(it => it.topic === topic) ?? { topicId: null, offsets: [] })
  const { topicId, partitions } = await client.topic(topic, { signal })
  const offsets = partitions.map(({ partition }) => {
    const offset = earlier?.offsets ? earlier.offsets[partition] : null
    // A partition that was added since the earlier tail is read from its beginning.
    return offset === undefined ? 0 : (offset ?? ends.get(partition) ?? null)
  })
  return { topic, topicId: earlier?.topicId ?? topicId, offsets }
}

/** Includes the muted topics, so that a later tail doesn't mistake them for new ones. */
async function resolveSetStarts(context: StartContext): Promise<TopicPosition[]> {
  const { client, request } = context
  const offsets = request.from === null ? null : []
  const starts = new Map<string, TopicPosition>()
  for (const topic of await discoverTopics(context)) starts.set(topic, { topic, topicId: null, offsets })
  for (const start of request.from ?? []) starts.set(start.topic, start)
  const muted = new Set(request.muted)
  const startingAtEnd: TopicMetadata[] = []
  for (const [topic, start] of starts) {
    const metadata = client.cluster().topics.get(topic)
    if (muted.has(topic)) starts.set(topic, { topic, topicId: null, offsets: null })
    else if (start.offsets !== null) continue
    else if (metadata === undefined || metadata.error === 'UNKNOWN_TOPIC_OR_PARTITION')
      starts.set(topic, { ...start, offsets: [] })
    else if (metadata.error === 'NONE') startingAtEnd.push(metadata)
  }
  const ends = await findEndOffsets(startingAtEnd, context)
  for (const { name: topic, topicId, partitions } of startingAtEnd)
    starts.set(topic, { topic, topicId, offsets: partitions.map(it => ends.get(topic, it.partition) ?? null) })
  return [...starts.values()]
}

/** Leaves out the partitions that fail. Fetching them reports why. */
async function findEndOffsets(
  topics: readonly TopicMetadata[],
  { client, request, signal }: StartContext,
): Promise<ByPartition<number>> {
  const queries = topics
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partition, leaderId }) => ({ topic: name, partition, leaderId, at: 'latest' as const })),
    )
    .filter(it => it.leaderId >= 0)
  const timeout = new AbortController()
  const isolation = toIsolationLevel(request.isolation)
  const options = { isolation, timeoutMs: lookupRetriesMs, signal: AbortSignal.any([signal, timeout.signal]) }
  const ends = new ByPartition<number>()
  async function queryLeader(leaderQueries: readonly OffsetQuery[]): Promise<void> {
    for (const { topic, partition, offset, error } of await listOffsets(client, leaderQueries, options))
      if (error === 'NONE') ends.set(topic, partition, offset)
  }
  const lookups = [...groupedBy(queries, it => it.leaderId).values()].map(queryLeader)
  const cancelTimeout = client.env.timers.after(lookupTimeoutMs, () => timeout.abort())
  await Promise.allSettled(lookups)
  cancelTimeout()
  signal.throwIfAborted()
  return ends
}
