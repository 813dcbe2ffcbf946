import { errorName } from '../../kafka/model/kafka-errors.ts'
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { listOffsets as listOffsetsApi } from '../../kafka/protocol/messages/02-list-offsets.ts'
import { type ClientErrorCode, KafkaClientError, ofLeader } from '../client-error.ts'
import type { KafkaClient, TopicOptions } from '../kafka-client.ts'
import type { PartitionMetadata } from '../metadata/cluster-metadata.ts'
import { groupByTopic } from './group-by-topic.ts'
import { signalOf } from './controller-call.ts'

export type IsolationLevel = 'read_uncommitted' | 'read_committed'
export const isolationCodes: Readonly<Record<IsolationLevel, number>> = { read_uncommitted: 0, read_committed: 1 }

/**
 * `latest` is the high watermark, or the last stable offset with read_committed. A time means the first record at or after it.
 */
export type OffsetSpec = 'earliest' | 'latest' | 'maxTimestamp' | 'earliestLocal' | { readonly timestampMs: number }

export interface OffsetQuery extends TopicPartition {
  readonly at: OffsetSpec
}

export interface OffsetAnswer extends OffsetQuery {
  /** -1 if there is no such record: nothing at or after the time, or an empty partition. */
  readonly offset: number
  /** -1 if the query was not for a time. */
  readonly timestampMs: number
  readonly leaderEpoch: number
  readonly error: ClientErrorCode
}

const specialTimes = { latest: -1, earliest: -2, maxTimestamp: -3, earliestLocal: -4 } as const

/** Older brokers take these for times before 1970, and answer with the first offset. -5 and -6 belong to tiered storage. */
const versionsBySpecialTime: Readonly<Record<number, number>> = { [-3]: 7, [-4]: 8, [-5]: 9, [-6]: 11 }

const timeOf = (at: OffsetSpec): number => (typeof at === 'string' ? specialTimes[at] : at.timestampMs)

/**
 * Looks up offsets at the leaders of the partitions, at all brokers at the same time. The answers are in the order of the
 * queries, and each contains the error of its partition. Throws only errors that affect all of them: CANCELLED, CLOSED, no
 * broker, no access, a broker of another cluster.
 */
export async function listOffsets(
  client: KafkaClient,
  queries: readonly OffsetQuery[],
  options: ListOffsetsOptions = {},
): Promise<readonly OffsetAnswer[]> {
  const answers = new Map<OffsetQuery, OffsetAnswer>()
  const failures = new Map<OffsetQuery, KafkaClientError>()
  const round = async (): Promise<void> => {
    failures.clear()
    const open = queries.filter(it => !answers.has(it))
    await queryLeaders(client, open, { answers, failures }, options)
    const [failure] = failures.values()
    if (failure !== undefined) throw failure
  }
  await client.retry(round, options).catch((error: unknown) => {
    // When the retries are used up, the failures of single partitions become their results.
    if (!(error instanceof KafkaClientError) || error.code === 'INCONSISTENT_CLUSTER_ID' || failures.size === 0) throw error
  })
  return queries.map(it => answers.get(it) ?? unanswered(it, failures.get(it)?.code ?? 'UNKNOWN_SERVER_ERROR'))
}

export type ListOffsetsOptions = TopicOptions & {
  readonly isolation?: IsolationLevel
  /** Makes `latest` the end of the leader's log instead of the high watermark (LO-06). */
  readonly includesUnreplicated?: boolean
}

const debuggingReplicaId = -2

const unanswered = ({ topic, partition, at }: OffsetQuery, error: ClientErrorCode): OffsetAnswer => ({
  topic,
  partition,
  at,
  offset: -1,
  timestampMs: -1,
  leaderEpoch: -1,
  error,
})

/** `failures` are errors that may go away with another request. */
interface Round {
  readonly answers: Map<OffsetQuery, OffsetAnswer>
  readonly failures: Map<OffsetQuery, KafkaClientError>
}

/** Records an error for queries of one topic. They share one Error object, because creating 100,000 of them takes seconds. */
function noteError(client: KafkaClient, round: Round, queries: readonly OffsetQuery[], code: ClientErrorCode): void {
  const [{ topic, partition }] = queries as [OffsetQuery]
  const failure = new KafkaClientError(code, { topic, partition })
  if (failure.retriable) client.noteFailure(failure)
  for (const query of queries)
    if (failure.retriable) round.failures.set(query, failure)
    else round.answers.set(query, unanswered(query, code))
}

/** Contains the leader's epoch, so that a broker that is no longer the leader refuses instead of answering with old offsets. */
interface QueryWithEpoch extends TopicPartition {
  readonly query: OffsetQuery
  readonly currentLeaderEpoch: number
}

async function queryLeaders(
  client: KafkaClient,
  queries: readonly OffsetQuery[],
  round: Round,
  options: ListOffsetsOptions,
): Promise<void> {
  const lookups = groupByTopic(queries).map(async ([topic, ofTopic]) => ({
    ofTopic,
    leaders: await findLeaders(client, topic, options),
  }))
  const byLeader = new Map<number, QueryWithEpoch[]>()
  for (const { ofTopic, leaders } of await Promise.all(lookups)) {
    for (const query of ofTopic) {
      if (typeof leaders === 'string') {
        round.answers.set(query, unanswered(query, leaders))
        continue
      }
      const leader = leaders[query.partition]
      if (leader === undefined) {
        noteError(client, round, [query], 'UNKNOWN_TOPIC_OR_PARTITION')
      } else if (leader.leaderId < 0) {
        noteError(client, round, [query], leader.error === 'NONE' ? 'LEADER_NOT_AVAILABLE' : leader.error)
      } else {
        const led = byLeader.get(leader.leaderId) ?? []
        led.push({ topic: query.topic, partition: query.partition, query, currentLeaderEpoch: leader.leaderEpoch })
        byLeader.set(leader.leaderId, led)
      }
    }
  }
  const requests = [...byLeader].flatMap(([nodeId, led]) => splitRepeatedPartitions(led).map(part => ({ nodeId, part })))
  await Promise.all(requests.map(({ nodeId, part }) => queryLeader(client, nodeId, part, round, options)))
}

/**
 * A request may contain each partition only once. Several queries for a partition, as for a histogram, are spread over several
 * requests.
 */
function splitRepeatedPartitions(queries: readonly QueryWithEpoch[]): readonly (readonly QueryWithEpoch[])[] {
  const parts: QueryWithEpoch[][] = []
  const timesSeen = new Map<string, number>()
  for (const query of queries) {
    const name = partitionName(query.topic, query.partition)
    const index = timesSeen.get(name) ?? 0
    timesSeen.set(name, index + 1)
    parts[index] ??= []
    parts[index].push(query)
  }
  return parts
}

/** Returns the partitions with their leaders, or the error of the topic if it does not go away. */
async function findLeaders(
  client: KafkaClient,
  topic: string,
  options: TopicOptions,
): Promise<readonly PartitionMetadata[] | ClientErrorCode> {
  try {
    const known = await client.topic(topic, options)
    return known.partitions
  } catch (error) {
    if (error instanceof KafkaClientError && error.context.topic === topic) return error.code
    throw error
  }
}

async function queryLeader(
  client: KafkaClient,
  nodeId: number,
  some: readonly QueryWithEpoch[],
  round: Round,
  options: ListOffsetsOptions,
): Promise<void> {
  const queries = some.map(it => it.query)
  const body = {
    ...listOffsetsApi.request.zero,
    replicaId: options.includesUnreplicated === true ? debuggingReplicaId : -1,
    isolationLevel: isolationCodes[options.isolation ?? 'read_uncommitted'],
    timeoutMs: client.settings.requestTimeoutMs,
    topics: groupByTopic(some).map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition, currentLeaderEpoch, query }) => ({
        partitionIndex: partition,
        currentLeaderEpoch,
        timestamp: timeOf(query.at),
      })),
    })),
  }
  try {
    const bounds = { versionMin: versionNeeded(queries), ...signalOf(options) }
    const reply = await client.send(listOffsetsApi, body, { to: 'broker', nodeId }, bounds)
    const found = new Map(reply.topics.flatMap(topic => topic.partitions.map(it => [`${it.partitionIndex} ${topic.name}`, it])))
    for (const query of queries) {
      const partition = found.get(`${query.partition} ${query.topic}`)
      if (partition === undefined || partition.errorCode !== 0)
        noteError(client, round, [query], errorName(partition?.errorCode ?? -1))
      else {
        const { offset, timestamp, leaderEpoch } = partition
        // Spreading the query would take most of the time of a request for thousands of partitions.
        round.answers.set(query, {
          topic: query.topic,
          partition: query.partition,
          at: query.at,
          offset,
          timestampMs: timestamp,
          leaderEpoch,
          error: 'NONE',
        })
      }
    }
  } catch (error) {
    if (!(error instanceof KafkaClientError) || ['CANCELLED', 'CLOSED', 'INCONSISTENT_CLUSTER_ID'].includes(error.code))
      throw error
    for (const [, ofTopic] of groupByTopic(queries)) noteError(client, round, ofTopic, ofLeader(error).code)
  }
}

/** The version of ListOffsets that introduced this kind of query. */
export const versionForOffsetSpec = (at: OffsetSpec): number => versionsBySpecialTime[timeOf(at)] ?? 1

const versionNeeded = (queries: readonly OffsetQuery[]): number =>
  queries.reduce((version, { at }) => Math.max(version, versionForOffsetSpec(at)), 1)

export interface PartitionRange extends TopicPartition {
  readonly startOffset: number
  /** The high watermark, or the last stable offset. */
  readonly endOffset: number
}

/** Returns the start and end offsets of partitions. Throws the error of the first partition without an answer. */
export async function offsetRanges(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options: ListOffsetsOptions = {},
): Promise<readonly PartitionRange[]> {
  const offsetsAt = (at: OffsetSpec) =>
    listOffsets(
      client,
      partitions.map(({ topic, partition }) => ({ topic, partition, at })),
      options,
    )
  const [starts, ends] = await Promise.all([offsetsAt('earliest'), offsetsAt('latest')])
  return starts.map((start, index) => {
    const end = ends[index] as OffsetAnswer
    for (const result of [start, end]) if (result.error !== 'NONE') throw new KafkaClientError(result.error, result)
    return { topic: start.topic, partition: start.partition, startOffset: start.offset, endOffset: end.offset }
  })
}
