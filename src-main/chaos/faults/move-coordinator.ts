// A group's coordinator is the leader of its partition of `__consumer_offsets`, so it is moved by electing another leader there.
import { partitionFor } from '../../../broker-core/broker/coordinator/runtime/partitioner.ts'
import { alterReassignments, electLeaders } from '../../../broker-core/client/admin/reassignments.ts'
import { listTopics } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { FaultRefused } from '../../../broker-core/traffic/faults/fault.ts'
import { pollUntil } from '../../local-cluster/metadata-sync.ts'
import { bootstrapOf, type ClusterShape } from '../../local-cluster/cluster-shape.ts'
import { localSaslCredentials } from '../../local-cluster/security/secured-properties.ts'

const topic = '__consumer_offsets'

/** Moves a group's coordinator to the given broker, or else to any other. Returns the previous coordinator. Rejects with FaultRefused. */
export async function moveCoordinator(
  shape: ClusterShape,
  group: string,
  signal: AbortSignal,
  targetBrokerId?: number,
): Promise<number> {
  const sasl = localSaslCredentials(shape.security)
  const client = createClient({ bootstrap: bootstrapOf(shape), clientId: 'brokerbench', ...(sasl && { sasl }) }, nodeEnv())
  const close = () => void client.close()
  signal.addEventListener('abort', close)
  try {
    return await moveLeadership(client, group, targetBrokerId)
  } catch (error) {
    throw new FaultRefused(`the coordinator of ${group} cannot move: ${(error as Error).message}`, { cause: error })
  } finally {
    signal.removeEventListener('abort', close)
    await client.close()
  }
}

/** A preferred leader election can elect only the first replica, so the replicas are reordered temporarily. */
async function moveLeadership(client: KafkaClient, group: string, targetBrokerId: number | undefined): Promise<number> {
  const { isr, leaderId, partition, replicas } = await describeGroupPartition(client, group)
  const newLeaderId = isr.find(id => (targetBrokerId === undefined ? id !== leaderId : id === targetBrokerId))
  if (newLeaderId === undefined) throw new Error('no other broker has its offsets in sync')
  const reorder = async (order: readonly number[]) => {
    const [outcome] = await alterReassignments(client, [{ topic, partition, replicas: order }])
    if (outcome?.error !== 'NONE') throw new Error(outcome?.error)
  }
  await reorder([newLeaderId, ...replicas.filter(id => id !== newLeaderId)])
  try {
    await electLeaders(client, [{ topic, partition }])
    await pollUntil(
      async () => (await describeGroupPartition(client, group)).leaderId === newLeaderId,
      `broker ${newLeaderId} did not take over`,
    )
  } finally {
    await reorder(replicas)
  }
  return leaderId
}

async function describeGroupPartition(client: KafkaClient, group: string) {
  const partitions = (await listTopics(client)).find(({ name }) => name === topic)?.partitions ?? []
  const partition = partitionFor(group, partitions.length)
  const found = partitions[partition]
  if (found === undefined) throw new Error('no group has a coordinator yet; start a consumer first')
  return { ...found, partition }
}
