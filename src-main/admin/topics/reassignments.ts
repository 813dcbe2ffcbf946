// Plans, starts, watches and cancels partition reassignments, and runs preferred leader elections.
import { describeCluster } from '../../../broker-core/client/admin/cluster.ts'
import { describeLogDirectories, type DescribedLogDir } from '../../../broker-core/client/admin/log-directories.ts'
import {
  alterReassignments,
  electLeaders,
  listReassignments,
  type ReassignmentToMake,
} from '../../../broker-core/client/admin/reassignments.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { pauseUnlessAborted } from '../../base/scheduling/time.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ReassignmentPlan, ReassignmentView, NamedOutcome } from '../../contract/views/topics.ts'
import { badInput } from '../../base/failures.ts'
import { namedOutcome } from './change-topics.ts'
import { balanceReplicas } from './reassignment-plan.ts'
import { listAddedReplicas, type MovingPartition } from './throttled-replicas.ts'

const pollIntervalMs = 2_000

/** Previews which replicas would move. Changes nothing. */
export async function planReassignment(
  client: KafkaClient,
  request: ParsedOf<'topics.planReassignment'>,
  signal: AbortSignal,
): Promise<ReassignmentPlan> {
  const metadata = await client.refresh(null, { signal })
  const [topics, cluster] = await Promise.all([
    Promise.all(request.topics.map(name => client.topic(name, { signal }))),
    describeCluster(client, { signal }),
  ])
  const liveBrokers = cluster.brokers.filter(broker => !broker.isFenced).map(({ nodeId, rack }) => ({ brokerId: nodeId, rack }))
  const brokers = liveBrokers.filter(broker => request.brokers === null || request.brokers.includes(broker.brokerId))
  const running = await fetchRunningMoves(client, signal).catch((error: unknown) => {
    // While all replicas are in sync, none is being added.
    if (topics.some(topic => topic.partitions.some(it => it.isr.length < it.replicas.length))) throw error
    return []
  })
  // The metadata lists both the old and the new replicas of a moving partition, so its target counts instead.
  const targets = new Map(running.map(it => [`${it.topic} ${it.partition}`, it.to]))
  const listPartitions = ({ name, partitions }: TopicMetadata) =>
    partitions.map(({ partition, replicas }) => ({
      topic: name,
      partition,
      replicas: targets.get(`${name} ${partition}`) ?? replicas,
    }))
  const requestedNames = new Set(request.topics)
  const planned = topics.flatMap(listPartitions)
  const others = [...metadata.topics.values()].filter(it => !requestedNames.has(it.name)).flatMap(listPartitions)
  const newReplicaLists = balanceOrReject(planned, brokers, request.replicationFactor, others)
  const allMoves = planned.map(({ topic, partition, replicas }, index) => ({
    topic,
    partition,
    from: replicas,
    to: newReplicaLists[index] as number[],
  }))
  const moves = allMoves.filter(move => move.from.join() !== move.to.join())
  return { moves, unchanged: allMoves.length - moves.length }
}

/** Lists the running reassignments with their original and target replicas, in a stable order. */
export async function fetchRunningMoves(client: KafkaClient, signal: AbortSignal): Promise<MovingPartition[]> {
  const running = await listReassignments(client, { signal })
  return running
    .map(({ topic, partition, replicas, addingReplicas, removingReplicas }) => ({
      topic,
      partition,
      from: replicas.filter(brokerId => !addingReplicas.includes(brokerId)),
      to: replicas.filter(brokerId => !removingReplicas.includes(brokerId)),
    }))
    .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
}

const sumIfAllKnown = (sizes: readonly (number | null)[]): number | null =>
  sizes.includes(null) ? null : sizes.reduce<number>((sum, size) => sum + (size ?? 0), 0)

/** Returns the new replicas of each partition. An impossible request is reported as bad input. */
function balanceOrReject(...input: Parameters<typeof balanceReplicas>): ReturnType<typeof balanceReplicas> {
  try {
    return balanceReplicas(...input)
  } catch (error) {
    if (error instanceof RangeError) throw badInput(error.message)
    throw error
  }
}

/** Looks up the size of a replica in bytes. Returns null if it is unknown. */
export type ReplicaSizes = (topic: string, partition: number, brokerId: number | undefined) => number | null

export async function fetchReplicaSizes(
  client: KafkaClient,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<ReplicaSizes> {
  const directories = await describeLogDirectories(client, { topics, signal, timeoutMs: 5_000 }).catch(
    (): DescribedLogDir[] => [],
  )
  const sizes = new Map<string, number>()
  for (const { brokerId, replicas } of directories)
    for (const it of replicas) sizes.set(`${it.topic} ${it.partition} ${brokerId}`, it.sizeBytes)
  return (topic, partition, brokerId) => sizes.get(`${topic} ${partition} ${brokerId}`) ?? null
}

/**
 * A new target that only drops replicas that are being added never completes (LEAD-10), so such a move is cancelled first. Submitting the
 * target afterwards also restores the order of the replicas, which a cancellation does not.
 */
export async function startReassignments(
  client: KafkaClient,
  changes: readonly ReassignmentToMake[],
  signal: AbortSignal,
): ReturnType<typeof alterReassignments> {
  const abandoned = await fetchAbandonedMoves(client, changes, signal)
  const cancellations = abandoned.map(({ topic, partition }) => ({ topic, partition, replicas: null }))
  const cancelled = cancellations.length === 0 ? [] : await alterReassignments(client, cancellations, { signal })
  const refusals = cancelled.filter(it => it.error !== 'NONE' && it.error !== 'NO_REASSIGNMENT_IN_PROGRESS')
  const refusedNames = new Set(refusals.map(toName))
  const remaining = changes.filter(it => !refusedNames.has(toName(it)))
  return [...refusals, ...(await alterReassignments(client, remaining, { signal }))]
}

const toName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

async function fetchAbandonedMoves(
  client: KafkaClient,
  changes: readonly ReassignmentToMake[],
  signal: AbortSignal,
): Promise<MovingPartition[]> {
  const targets = new Map(changes.map(it => [toName(it), it.replicas]))
  return (await fetchRunningMoves(client, signal)).filter(move => {
    const target = targets.get(toName(move))
    return (
      target?.every(id => move.from.includes(id) || move.to.includes(id)) &&
      listAddedReplicas(move).some(id => !target.includes(id))
    )
  })
}

/** Yields the progress, measured by the size of the replicas, until the signal aborts. */
export async function* watchReassignments(
  client: KafkaClient,
  signal: AbortSignal,
): AsyncGenerator<readonly ReassignmentView[], void> {
  while (!signal.aborted) {
    const ongoing = await listReassignments(client, { signal })
    const findSize =
      ongoing.length === 0 ? () => null : await fetchReplicaSizes(client, [...new Set(ongoing.map(it => it.topic))], signal)
    yield ongoing.map(it => toReassignmentView(it, findSize))
    await pauseUnlessAborted(client.env.timers, pollIntervalMs, signal)
  }
}

function toReassignmentView(
  reassignment: Awaited<ReturnType<typeof listReassignments>>[number],
  findSize: ReplicaSizes,
): ReassignmentView {
  const copiedSizes = reassignment.addingReplicas.map(brokerId => findSize(reassignment.topic, reassignment.partition, brokerId))
  const existingBrokerId = reassignment.replicas.find(brokerId => !reassignment.addingReplicas.includes(brokerId))
  const size = findSize(reassignment.topic, reassignment.partition, existingBrokerId)
  return {
    topic: reassignment.topic,
    partition: reassignment.partition,
    replicas: reassignment.replicas,
    adding: reassignment.addingReplicas,
    removing: reassignment.removingReplicas,
    doneBytes: sumIfAllKnown(copiedSizes),
    totalBytes: size === null ? null : size * reassignment.addingReplicas.length,
  }
}

/** Makes the preferred replicas leaders again. Returns one result for each partition that had to change. */
export async function electPreferred(
  client: KafkaClient,
  request: Pick<ParsedOf<'topics.electLeaders'>, 'topics'>,
  signal: AbortSignal,
): Promise<NamedOutcome[]> {
  const { topics } = await client.refresh(request.topics, { signal })
  const requested = request.topics && new Set(request.topics)
  const partitions = [...topics.values()]
    .filter(topic => requested?.has(topic.name) ?? true)
    .flatMap(topic =>
      topic.partitions.filter(it => it.leaderId !== it.replicas[0]).map(({ partition }) => ({ topic: topic.name, partition })),
    )
  if (partitions.length === 0) return []
  const outcomes = await electLeaders(client, partitions, { signal })
  return outcomes.map(({ topic, partition, error, message }) => {
    const result = { error: error === 'ELECTION_NOT_NEEDED' ? 'NONE' : error, message } as const
    return namedOutcome(`${topic}-${partition}`, result, { api: 'ElectLeaders' })
  })
}
