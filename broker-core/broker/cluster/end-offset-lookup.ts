// Finds the high watermarks of a topic's partitions, with one ListOffsets request per leader, as a consumer would. The group
// coordinator computes the lag of share groups from them.
import type { CoordinatorMetadata, CoordinatorPorts } from '../coordinator/ports.ts'
import { brokerPeers } from '../peers/broker-peers.ts'
import { listOffsets } from '../../kafka/protocol/messages/02-list-offsets.ts'

type Peers = Pick<ReturnType<typeof brokerPeers>, 'ask'>
type EndOffsetEntry = readonly [partition: number, offset: number]

const latestTimestamp = -1
const readUncommitted = 0
const noLeader = -1

/** Returns a function that maps partitions to their high watermarks. Partitions whose request fails are left out. */
export function createEndOffsetLookup(
  metadata: Pick<CoordinatorMetadata, 'partitionLeader'>,
  peers: Peers,
): CoordinatorPorts['partitionEnds'] {
  return async (topic, partitions) => {
    const findLeader = (partition: number): number => metadata.partitionLeader(topic, partition) ?? noLeader
    const leaderIds = [...new Set(partitions.map(findLeader))]
    const pendingLookups = leaderIds.map(leaderId => {
      const ledPartitions = partitions.filter(partition => findLeader(partition) === leaderId)
      return listEndOffsets(peers, leaderId, topic, ledPartitions)
    })
    return new Map((await Promise.all(pendingLookups)).flat())
  }
}

async function listEndOffsets(
  peers: Peers,
  leaderId: number,
  topic: string,
  indexes: readonly number[],
): Promise<EndOffsetEntry[]> {
  const partitions = indexes.map(partitionIndex => ({ partitionIndex, currentLeaderEpoch: -1, timestamp: latestTimestamp }))
  const request = { replicaId: -1, isolationLevel: readUncommitted, topics: [{ name: topic, partitions }], timeoutMs: 0 }
  const response = await peers.ask(leaderId, listOffsets, request).catch(() => undefined)
  if (response === undefined) return []
  return response.topics
    .flatMap(topicResponse => topicResponse.partitions)
    .filter(({ errorCode }) => errorCode === 0)
    .map(({ partitionIndex, offset }) => [partitionIndex, offset] as const)
}
