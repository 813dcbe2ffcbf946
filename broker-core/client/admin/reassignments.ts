import type { TopicPartition } from '../../kafka/model/ids.ts'
import { electLeaders as electLeadersApi } from '../../kafka/protocol/messages/43-elect-leaders.ts'
import { alterPartitionReassignments } from '../../kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { listPartitionReassignments } from '../../kafka/protocol/messages/46-list-partition-reassignments.ts'
import { type Outcome, outcomeOf, throwOnError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { controllerCall, controllerTimeoutMs } from './controller-call.ts'
import { groupByTopic } from './group-by-topic.ts'

export interface Reassignment extends TopicPartition {
  readonly replicas: readonly number[]
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
}

/** Lists the running reassignments of some partitions or of all. */
export async function listReassignments(
  client: KafkaClient,
  options: RetryOptions & { readonly partitions?: readonly TopicPartition[] } = {},
): Promise<readonly Reassignment[]> {
  const topics =
    options.partitions === undefined
      ? null
      : groupByTopic(options.partitions).map(([name, partitionsOfTopic]) => ({
          name,
          partitionIndexes: partitionsOfTopic.map(it => it.partition),
        }))
  const body = { timeoutMs: controllerTimeoutMs, topics }
  const reply = await controllerCall(client, listPartitionReassignments, body, it => [it.errorCode], options)
  throwOnError(reply.errorCode, { api: listPartitionReassignments.name }, reply.errorMessage)
  return reply.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, ...rest }) => ({ topic: name, partition: partitionIndex, ...rest })),
  )
}

export interface ReassignmentToMake extends TopicPartition {
  /** The preferred leader comes first. Null cancels a running reassignment. */
  readonly replicas: readonly number[] | null
}

/** Starts and cancels reassignments (KIP-455). The brokers copy the data in the background. Returns one result per partition. */
export async function alterReassignments(
  client: KafkaClient,
  changes: readonly ReassignmentToMake[],
  options: RetryOptions = {},
): Promise<readonly (TopicPartition & Outcome)[]> {
  const topics = groupByTopic(changes).map(([name, partitionsOfTopic]) => ({
    name,
    partitions: partitionsOfTopic.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
  }))
  // `zero` has the default values of the request's other fields.
  const body = { ...alterPartitionReassignments.request.zero, timeoutMs: controllerTimeoutMs, topics }
  const reply = await controllerCall(client, alterPartitionReassignments, body, it => [it.errorCode], options)
  throwOnError(reply.errorCode, { api: alterPartitionReassignments.name }, reply.errorMessage)
  return reply.responses.flatMap(({ name, partitions }) =>
    partitions.map(it => ({ topic: name, partition: it.partitionIndex, ...outcomeOf(it.errorCode, it.errorMessage) })),
  )
}

const preferredElection = 0
const uncleanElection = 1

/**
 * Elects the preferred leader or, in an unclean election, any replica, which may lose data. `partitions: null` means all.
 * A partition that needs no election returns ELECTION_NOT_NEEDED if it was named, and is otherwise left out of the result.
 */
export async function electLeaders(
  client: KafkaClient,
  partitions: readonly TopicPartition[] | null,
  options: RetryOptions & { readonly unclean?: boolean } = {},
): Promise<readonly (TopicPartition & Outcome)[]> {
  const topicPartitions =
    partitions === null
      ? null
      : groupByTopic(partitions).map(([topic, partitionsOfTopic]) => ({
          topic,
          partitions: partitionsOfTopic.map(it => it.partition),
        }))
  const body = {
    electionType: options.unclean === true ? uncleanElection : preferredElection,
    topicPartitions,
    timeoutMs: controllerTimeoutMs,
  }
  const reply = await controllerCall(client, electLeadersApi, body, it => [it.errorCode], options)
  throwOnError(reply.errorCode, { api: electLeadersApi.name })
  const outcomes = reply.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(it => ({ topic, partition: it.partitionId, ...outcomeOf(it.errorCode, it.errorMessage) })),
  )
  const elected = outcomes.filter(it => it.error === 'NONE')
  if (elected.length > 0) await client.refresh([...new Set(elected.map(it => it.topic))], options)
  return outcomes
}
