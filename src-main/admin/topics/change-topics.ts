import { deleteRecordsBefore } from '../../../broker-core/client/admin/delete-records.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { createPartitions, createTopics, deleteTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ChangeOf } from '../../contract/calls/changes.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { NamedOutcome, TopicCreated, TopicLayout } from '../../contract/views/topics.ts'
import { badInput, toClientError, toFailure } from '../../base/failures.ts'
import type { ClientErrorCode, ErrorContext } from '../../../broker-core/client/client-error.ts'
import { missingPermission } from '../../base/missing-permission.ts'
import { describeCluster } from '../../../broker-core/client/admin/cluster.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { fetchAllTopics } from '../../sampling/topics/all-topics.ts'
import { balanceReplicas, type BrokerForPlan } from './reassignment-plan.ts'

/** Suggests how to place the replicas of a new topic on the running brokers. Kafka reports its own choice only after creation. */
export async function planLayout(
  client: KafkaClient,
  request: ParsedOf<'topics.planLayout'>,
  signal: AbortSignal,
): Promise<TopicLayout> {
  const [{ topics }, { brokers }] = await Promise.all([fetchAllTopics(client, { signal }), describeCluster(client, { signal })])
  const runningBrokers = brokers.filter(broker => !broker.isFenced).map(({ nodeId, rack }) => ({ brokerId: nodeId, rack }))
  if (request.replicationFactor > runningBrokers.length)
    throw badInput(
      `${request.replicationFactor} replicas need ${request.replicationFactor} brokers`,
      `Only ${runningBrokers.length} are running.`,
    )
  return {
    replicas: newTopicLayout(
      request.partitions,
      request.replicationFactor,
      leastLoadedFirst(runningBrokers, [...topics.values()]),
    ),
  }
}

/** Returns the broker ids of each partition's replicas. If the replicas cannot be divided evenly, the first brokers get one more. */
export function newTopicLayout(
  partitions: number,
  replicationFactor: number,
  brokers: readonly BrokerForPlan[],
): readonly (readonly number[])[] {
  const unassignedPartitions = Array.from({ length: partitions }, (_, partition) => ({ topic: '', partition, replicas: [] }))
  return balanceReplicas(unassignedPartitions, brokers, replicationFactor)
}

export function leastLoadedFirst(
  brokers: readonly BrokerForPlan[],
  topics: readonly Pick<TopicMetadata, 'partitions'>[],
): BrokerForPlan[] {
  const replicas = new Map<number, number>()
  for (const topic of topics)
    for (const partition of topic.partitions)
      for (const brokerId of partition.replicas) replicas.set(brokerId, (replicas.get(brokerId) ?? 0) + 1)
  const countReplicas = (broker: BrokerForPlan) => replicas.get(broker.brokerId) ?? 0
  return [...brokers].sort((a, b) => countReplicas(a) - countReplicas(b) || a.brokerId - b.brokerId)
}

interface BrokerOutcome {
  readonly error: ClientErrorCode
  readonly message: string
}

/** The outcome for one of several topics or partitions. Brokers don't say which permission is missing, so this adds it. */
export function namedOutcome(name: string, { error, message }: BrokerOutcome, context: ErrorContext): NamedOutcome {
  if (error === 'NONE') return { name, error: null, message: null }
  const isDenied = missingPermission(error, context) !== undefined
  return { name, error, message: isDenied ? toFailure(toClientError(error, message, context)).message : message }
}

const deleteRecordsTimeoutMs = 15_000

/** Creates a topic, or only checks whether it could be created. */
export async function createTopic(
  client: KafkaClient,
  request: ParsedOf<'topics.create'>,
  signal: AbortSignal,
): Promise<TopicCreated> {
  const { topic, assignment, configs, validateOnly } = request
  const topicToCreate = {
    name: topic,
    configs,
    ...(request.partitions === null ? {} : { partitions: request.partitions }),
    ...(request.replicationFactor === null ? {} : { replicationFactor: request.replicationFactor }),
    ...(assignment === null ? {} : { assignments: assignment }),
  }
  const [created] = await createTopics(client, [topicToCreate], { validateOnly, signal })
  if (created === undefined)
    throw toClientError('UNKNOWN_SERVER_ERROR', 'the cluster did not confirm that the topic was created', { topic })
  if (created.error !== 'NONE') throw toClientError(created.error, created.message, { api: 'CreateTopics', topic })
  const replicas = validateOnly ? null : await fetchReplicas(client, topic, signal)
  return {
    name: topic,
    topicId: validateOnly ? null : created.topicId,
    // Older brokers report both numbers as -1. They are then taken from the replicas, or else from the request.
    partitionCount: created.partitions < 0 ? (replicas?.length ?? request.partitions ?? -1) : created.partitions,
    replicationFactor:
      created.replicationFactor < 0 ? (replicas?.[0]?.length ?? request.replicationFactor ?? -1) : created.replicationFactor,
    replicas: replicas ?? assignment,
  }
}

/** Reads the replicas that the controller chose. Null if the broker does not know the new topic yet. */
async function fetchReplicas(
  client: KafkaClient,
  topic: string,
  signal: AbortSignal,
): Promise<readonly (readonly number[])[] | null> {
  try {
    const { partitions } = await client.topic(topic, { signal, timeoutMs: 3_000 })
    return partitions.map(it => it.replicas)
  } catch {
    return null
  }
}

export async function dropTopics(client: KafkaClient, topics: readonly string[], signal: AbortSignal): Promise<NamedOutcome[]> {
  const outcomes = await deleteTopics(client, topics, { signal })
  return outcomes.map(outcome => namedOutcome(outcome.name, outcome, { api: 'DeleteTopics', topic: outcome.name }))
}

export async function addPartitions(
  client: KafkaClient,
  { topic, total }: Omit<ChangeOf<'topics.addPartitions'>, 'kind'>,
  signal: AbortSignal,
): Promise<void> {
  const outcome = await createPartitions(client, topic, total, { signal })
  if (outcome.error !== 'NONE') throw toClientError(outcome.error, outcome.message, { api: 'CreatePartitions', topic })
}

/**
 * Deletes all records by moving the start of every partition to its current end (DeleteRecords). Throws the first error, even if
 * other partitions have been emptied.
 */
export async function emptyTopic(client: KafkaClient, topic: string, signal: AbortSignal): Promise<void> {
  const { partitions } = await client.topic(topic, { signal })
  const queries = partitions.map(({ partition }) => ({ topic, partition, at: 'latest' as const }))
  const ends = await listOffsets(client, queries, { signal })
  const failedLookup = ends.find(it => it.error !== 'NONE')
  if (failedLookup !== undefined) throw toClientError(failedLookup.error, '', { api: 'ListOffsets', topic })
  const deleted = await deleteRecordsBefore(
    client,
    ends.map(({ partition, offset }) => ({ topic, partition, beforeOffset: offset })),
    { signal, timeoutMs: deleteRecordsTimeoutMs },
  )
  const failed = deleted.find(it => it.error !== 'NONE')
  if (failed !== undefined) throw toClientError(failed.error, failed.message, { api: 'DeleteRecords', topic })
}
