// Two operations on a broker of the local cluster. `emptyBroker` wipes its disk and restarts it. `retireBroker` removes it for good,
// after *draining* it: reassigning all its replicas to other brokers.
import { describeCluster, unregisterBroker } from '../../../broker-core/client/admin/cluster.ts'
import { alterReassignments, listReassignments } from '../../../broker-core/client/admin/reassignments.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { pauseUnlessAborted } from '../../base/scheduling/time.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { RetireProgress } from '../../contract/views/local-cluster.ts'
import { localConnection } from '../../connections/connections.ts'
import { toClientError, refused } from '../../base/failures.ts'
import { fetchReplicaSizes, type ReplicaSizes } from '../topics/reassignments.ts'
import type { ReplicationThrottles } from '../topics/replication-throttles.ts'
import type { MovingPartition } from '../topics/throttled-replicas.ts'
import { planDrain } from './drain-plan.ts'
import type { PartitionMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { formatList } from '../../shared/text/lists.ts'

type PartitionOfTopic = PartitionMetadata & { readonly topic: string }

/** All partitions of the cluster, including those of internal topics. */
async function fetchAllPartitions(client: KafkaClient, signal: AbortSignal): Promise<readonly PartitionOfTopic[]> {
  const { topics } = await client.refresh(null, { signal })
  return [...topics.values()].flatMap(topic => topic.partitions.map(it => ({ ...it, topic: topic.name })))
}

const partitionLabel = ({ topic, partition }: { readonly topic: string; readonly partition: number }): string =>
  `${topic}-${partition}`

/** Lists the names of the first few partitions, followed by the number of the others. */
export function partitionLabels(partitions: readonly { readonly topic: string; readonly partition: number }[]): string {
  return formatList(partitions.map(partitionLabel))
}

/** Partitions whose only in-sync replica is on this broker. Their data would be lost with its disk. */
export const onlyInSyncAt = (partitions: readonly PartitionOfTopic[], brokerId: number): readonly PartitionOfTopic[] =>
  partitions.filter(it => it.replicas.includes(brokerId) && it.isr.every(id => id === brokerId))

const fenceTimeoutMs = 15_000

/** Resolves when the controller has fenced the broker, so that it leads no partition and gets no new replicas. */
async function waitUntilFenced(client: KafkaClient, brokerId: number, signal: AbortSignal): Promise<void> {
  const deadlineMs = performance.now() + fenceTimeoutMs
  for (;;) {
    const { brokers } = await describeCluster(client, { signal })
    if (brokers.every(broker => broker.nodeId !== brokerId || broker.isFenced)) return
    if (performance.now() > deadlineMs) throw refused(`the cluster has not yet noticed that broker ${brokerId} is down`)
    await pauseUnlessAborted(client.env.timers, 100, signal)
  }
}

/**
 * Stops a broker, deletes its replicas and starts it again, so that it copies everything from the other brokers. Refuses to
 * delete the only in-sync replica of a partition. This is checked again after the broker has stopped, because others may have
 * fallen behind in the meantime.
 */
export async function emptyBroker(host: ClusterHost, client: KafkaClient, brokerId: number, signal: AbortSignal): Promise<null> {
  const broker = host.broker(brokerId)
  await assertNoDataLoss(client, brokerId, signal)
  await broker.stop(stopTimeoutMs)
  // From here on, the call can no longer be cancelled.
  const { signal: notCancellable } = new AbortController()
  try {
    await waitUntilFenced(client, brokerId, notCancellable)
    await assertNoDataLoss(client, brokerId, notCancellable)
    await host.members.empty(brokerId)
  } finally {
    await broker.start()
  }
  return null
}

async function assertNoDataLoss(client: KafkaClient, brokerId: number, signal: AbortSignal): Promise<void> {
  const endangeredPartitions = onlyInSyncAt(await fetchAllPartitions(client, signal), brokerId)
  if (endangeredPartitions.length > 0)
    throw refused(
      `the data of ${partitionLabels(endangeredPartitions)} would be lost: no other broker has an in-sync replica`,
      'Add replicas to the topic, or wait until the other replicas have caught up.',
    )
}

const pollIntervalMs = 500
const stopTimeoutMs = 10_000
/** New topics may be placed on the broker while it is drained. Their replicas are moved in another round. */
const roundsMax = 5
const cancelTimeoutMs = 20_000

export interface RetireSources {
  readonly host: ClusterHost
  readonly client: KafkaClient
  readonly throttles: ReplicationThrottles
  readonly report: (progress: RetireProgress) => void
}

type RetireRequest = ParsedOf<'local.retireBroker'>

/**
 * Moves all replicas off a broker, stops it, unregisters it and removes it from the cluster. All preconditions are checked before
 * anything changes. While replicas are moving, aborting the signal cancels the moves. After that, it has no effect.
 */
export async function retireBroker(sources: RetireSources, request: RetireRequest, signal: AbortSignal): Promise<void> {
  const { client, host } = sources
  const { brokerId } = request
  const broker = host.broker(brokerId)
  if (broker.view.isVoter)
    throw refused(
      `broker ${brokerId} is a controller of the cluster and cannot be retired`,
      'Only brokers that were added later can be retired. You can stop this one or wipe its disk.',
    )
  let lastProgress: RetireProgress = { brokerId, phase: 'planning', doneBytes: null, totalBytes: null, partitionsLeft: 0 }
  const report = (progress: RetireProgress) => {
    lastProgress = progress
    sources.report(progress)
  }
  const reportPhase = (phase: RetireProgress['phase']) => report({ ...lastProgress, phase })
  const wasRunning = broker.view.state === 'running'
  const { signal: notCancellable } = new AbortController()
  for (let round = 1; ; round += 1) {
    reportPhase('planning')
    await drain({ ...sources, report }, request, signal)
    if (signal.aborted) throw createCancelledError(brokerId)
    reportPhase('stopping')
    await broker.stop(stopTimeoutMs)
    await waitUntilFenced(client, brokerId, notCancellable)
    const remainingPartitions = (await fetchAllPartitions(client, notCancellable)).filter(it => it.replicas.includes(brokerId))
    if (remainingPartitions.length === 0) break
    if (wasRunning) await broker.start()
    if (round === roundsMax)
      throw refused(`${partitionLabels(remainingPartitions)} was assigned to broker ${brokerId} in the meantime`, 'Try again.')
  }
  reportPhase('unregistering')
  const outcome = await unregisterBroker(client, brokerId)
  if (outcome.error !== 'NONE' && outcome.error !== 'BROKER_ID_NOT_REGISTERED')
    throw toClientError(outcome.error, outcome.message)
  await host.members.remove(brokerId)
  reportPhase('done')
}

const createCancelledError = (brokerId: number) =>
  new FailureError({ code: 'CANCELLED', message: `retiring broker ${brokerId} was cancelled` })

/** Returns when the broker has no replicas left. */
async function drain(sources: RetireSources, request: RetireRequest, signal: AbortSignal): Promise<void> {
  const { client, throttles } = sources
  const plan = await prepareDrain(client, request.brokerId, signal)
  if (plan.length === 0) return
  let isDone = false
  try {
    const sizes = await fetchReplicaSizes(client, listTopics(plan), signal)
    const { throttleBytesPerSecond } = request
    if (throttleBytesPerSecond !== null) await throttles.set(localConnection, plan, throttleBytesPerSecond, signal)
    await startMoves(client, plan, signal)
    await watchMoves(sources, request.brokerId, plan, sizes, signal)
    isDone = true
  } finally {
    if (!isDone) await cancelMoves(client, plan)
    // Removes the throttles, unless a reassignment is still running.
    await throttles.settle(localConnection).catch(() => undefined)
  }
}

const listTopics = (plan: readonly MovingPartition[]): string[] => [...new Set(plan.map(move => move.topic))]

/** Returns the moves that take all replicas off the broker. Throws if it cannot be drained. */
async function prepareDrain(client: KafkaClient, brokerId: number, signal: AbortSignal): Promise<readonly MovingPartition[]> {
  const [partitions, cluster, ongoing] = await Promise.all([
    fetchAllPartitions(client, signal),
    describeCluster(client, { signal }),
    listReassignments(client, { signal }),
  ])
  if (ongoing.length > 0)
    throw refused(`${partitionLabels(ongoing)} is being reassigned`, 'Wait until this is done, or cancel it, then try again.')
  const leaderless = partitions.filter(it => it.replicas.includes(brokerId) && it.leaderId < 0)
  if (leaderless.length > 0)
    throw refused(
      `${partitionLabels(leaderless)} has no leader, so it cannot be copied`,
      'Start a broker that has an in-sync replica first.',
    )
  const otherBrokers = cluster.brokers.filter(it => it.nodeId !== brokerId && !it.isFenced)
  try {
    return planDrain(
      partitions,
      otherBrokers.map(({ nodeId, rack }) => ({ brokerId: nodeId, rack })),
      brokerId,
    )
  } catch (error) {
    if (error instanceof RangeError)
      throw refused(error.message, 'Start or add a broker first, or reduce the replicas of the topic.')
    throw error
  }
}

async function startMoves(client: KafkaClient, plan: readonly MovingPartition[], signal: AbortSignal): Promise<void> {
  const changes = plan.map(({ topic, partition, to }) => ({ topic, partition, replicas: to }))
  const outcomes = await alterReassignments(client, changes, { signal })
  const failed = outcomes.find(it => it.error !== 'NONE')
  if (failed !== undefined) throw toClientError(failed.error, failed.message, { topic: failed.topic })
}

/** Reports the progress until no move of the plan is running. `sizes` looks up the replica sizes from before the moves. */
async function watchMoves(
  { client, report }: RetireSources,
  brokerId: number,
  plan: readonly MovingPartition[],
  sizes: ReplicaSizes,
  signal: AbortSignal,
): Promise<void> {
  const sizedMoves = plan.map(move => ({ move, bytes: findLargestReplicaBytes(move, sizes) }))
  const totalBytes = sum(sizedMoves.map(it => it.bytes))
  for (;;) {
    if (signal.aborted) throw createCancelledError(brokerId)
    const ongoing = new Set((await listReassignments(client, { signal })).map(partitionLabel))
    const runningMoves = sizedMoves.filter(({ move }) => ongoing.has(partitionLabel(move)))
    const currentSizes =
      runningMoves.length === 0 ? sizes : await fetchReplicaSizes(client, listTopics(runningMoves.map(it => it.move)), signal)
    const remainingBytes = sum(runningMoves.map(({ move, bytes }) => countRemainingBytes(move, bytes, currentSizes)))
    const doneBytes = totalBytes === null || remainingBytes === null ? null : totalBytes - remainingBytes
    report({ brokerId, phase: 'moving', doneBytes, totalBytes, partitionsLeft: runningMoves.length })
    if (runningMoves.length === 0) return
    await pauseUnlessAborted(client.env.timers, pollIntervalMs, signal)
  }
}

/** The number of bytes that a new replica has to copy: the size of the largest replica, because followers may be behind. */
function findLargestReplicaBytes({ topic, partition, from }: MovingPartition, sizes: ReplicaSizes): number | null {
  const knownSizes = from.map(id => sizes(topic, partition, id)).filter(bytes => bytes !== null)
  return knownSizes.length === 0 ? null : Math.max(...knownSizes)
}

/** The number of bytes still to copy. A new replica that does not exist yet has copied nothing. */
function countRemainingBytes(
  { topic, partition, from, to }: MovingPartition,
  bytes: number | null,
  currentSizes: ReplicaSizes,
): number | null {
  if (bytes === null) return null
  const newReplicaId = to.find(id => !from.includes(id))
  return Math.max(0, bytes - (currentSizes(topic, partition, newReplicaId) ?? 0))
}

/** Returns null if any of the numbers is unknown. */
const sum = (numbers: readonly (number | null)[]): number | null =>
  numbers.includes(null) ? null : numbers.reduce<number>((total, number) => total + (number ?? 0), 0)

/** Cancels the moves. Replicas that have already been copied stay where they are. */
async function cancelMoves(client: KafkaClient, plan: readonly MovingPartition[]): Promise<void> {
  const changes = plan.map(({ topic, partition }) => ({ topic, partition, replicas: null }))
  const options = { signal: AbortSignal.timeout(cancelTimeoutMs) }
  const outcomes = await alterReassignments(client, changes, options).catch(() => [])
  const failures = outcomes.filter(it => it.error !== 'NONE' && it.error !== 'NO_REASSIGNMENT_IN_PROGRESS')
  if (failures.length > 0) throw refused(`could not cancel the moves of ${partitionLabels(failures)}: ${failures[0]?.message}`)
}
