import type { MaintenanceTask } from '../../../broker-core/broker/storage/directory/log-directory-port.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import type { MaintainedReplica, MaintenanceRun } from '../../contract/views/storage.ts'
import { notFound, refused } from '../../base/failures.ts'

export interface MaintenanceSources {
  readonly host: Pick<ClusterHost, 'broker'>
  readonly client: KafkaClient
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/**
 * Makes the local brokers roll, clean up or compact their replicas of a partition. The leader goes first, because followers adopt its log
 * start offset. Throws FailureError if no broker succeeded.
 */
export async function maintainPartition(
  { topic, partition, broker }: ParsedOf<'storage.roll'>,
  task: MaintenanceTask,
  { host, client, nowMs, signal }: MaintenanceSources,
): Promise<MaintenanceRun> {
  const found = (await client.topic(topic, { signal })).partitions.find(it => it.partition === partition)
  if (found === undefined) throw notFound(`${topic} has no partition ${partition}`)
  if (broker !== null && !found.replicas.includes(broker))
    throw notFound(`broker ${broker} has no replica of ${topic}-${partition}`)
  const brokers = found.replicas
    .filter(id => broker === null || id === broker)
    .sort((a, b) => Number(b === found.leaderId) - Number(a === found.leaderId))
  const replicas: MaintainedReplica[] = []
  for (const brokerId of brokers) {
    const outcome = await outcomeOf(() => host.broker(brokerId).maintain({ topic, partition, task }))
    replicas.push({ brokerId, isLeader: brokerId === found.leaderId, ...outcome })
  }
  if (replicas.every(it => it.done === null)) throw refused(problemsOf(`${topic}-${partition}`, replicas))
  return { asOfMs: nowMs(), replicas }
}

type Maintain = ReturnType<ClusterHost['broker']>['maintain']

async function outcomeOf(maintain: () => ReturnType<Maintain>): Promise<Pick<MaintainedReplica, 'done' | 'problem'>> {
  try {
    const result = await maintain()
    if (!result.ok) return { done: null, problem: result.reason }
    const { before, after, removedBytes, removedRecords } = result
    return { done: { before, after, removedBytes, removedRecords }, problem: null }
  } catch (error) {
    if (error instanceof FailureError) return { done: null, problem: error.failure.message }
    throw error
  }
}

/** Lists each reason once, since the replicas usually share one. */
const problemsOf = (name: string, replicas: readonly MaintainedReplica[]): string =>
  `${name} was not changed: ${[...new Set(replicas.map(it => it.problem))].join('; ')}`
