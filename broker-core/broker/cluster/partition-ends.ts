import { listOffsets } from '../../kafka/protocol/messages/02-list-offsets.ts'
import type { CoordinatorMetadata, CoordinatorPorts } from '../coordinator/ports.ts'
import type { brokerPeers } from '../peers/broker-peers.ts'

const latestTimestamp = -1

/** Asks each leader once, as a consumer would. */
export function partitionEnds(
  metadata: Pick<CoordinatorMetadata, 'partitionLeader'>,
  peers: Pick<ReturnType<typeof brokerPeers>, 'ask'>,
): CoordinatorPorts['partitionEnds'] {
  async function endsAt(leaderId: number, name: string, indexes: readonly number[]) {
    const partitions = indexes.map(partitionIndex => ({ partitionIndex, currentLeaderEpoch: -1, timestamp: latestTimestamp }))
    const request = { replicaId: -1, isolationLevel: 0, topics: [{ name, partitions }], timeoutMs: 0 }
    const response = await peers.ask(leaderId, listOffsets, request).catch(() => undefined)
    const answered = response?.topics.flatMap(topic => topic.partitions).filter(({ errorCode }) => errorCode === 0) ?? []
    return answered.map(({ partitionIndex, offset }) => [partitionIndex, offset] as const)
  }
  return async (topic, partitions) => {
    const leaderOf = (partition: number) => metadata.partitionLeader(topic, partition) ?? -1
    const asked = [...new Set(partitions.map(leaderOf))].map(leaderId =>
      endsAt(
        leaderId,
        topic,
        partitions.filter(partition => leaderOf(partition) === leaderId),
      ),
    )
    return new Map((await Promise.all(asked)).flat())
  }
}
