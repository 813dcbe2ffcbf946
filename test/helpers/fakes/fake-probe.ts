import type { ClusterMetadata, TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { noMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { OffsetProbe, Probe } from '../../../src-main/sampling/polling/probe.ts'

/** A topic whose partitions have these leaders. */
export const describeTopic = (name: string, leaderIds: readonly number[], isInternal = false): TopicMetadata => ({
  name,
  topicId: `id of ${name}`,
  isInternal,
  error: 'NONE',
  partitions: leaderIds.map((leaderId, partition) => ({
    partition,
    leaderId,
    leaderEpoch: 0,
    replicas: [1],
    isr: [1],
    offlineReplicas: [],
    error: 'NONE',
  })),
})

export const describeCluster = (topics: readonly TopicMetadata[], brokerIds: readonly number[] = [1]): ClusterMetadata => ({
  ...noMetadata,
  brokers: new Map(brokerIds.map(nodeId => [nodeId, { nodeId, host: 'h', port: nodeId, rack: null }])),
  topics: new Map(topics.map(topic => [topic.name, topic])),
})

const never = () => new Promise<never>(() => undefined)

/** A probe whose other requests get no response. Its lookups by time fail. */
export function createFakeProbe(responses: Partial<Probe>): Probe {
  const offsets: OffsetProbe = { committed: never, ends: never, starts: never }
  const others = { metadata: never, groups: never, controllerId: never, describeGroup: never, timeOfNext: never }
  return {
    ...offsets,
    ...others,
    inBackground: { ...offsets, ...responses },
    offsetsByTime: async () => [],
    transferredBytes: () => 0,
    ...responses,
  }
}
