import type { Api, RequestOf } from './api.ts'
import type { fetch } from './messages/01-fetch.ts'
import type { metadata } from './messages/03-metadata.ts'
import type { createTopics } from './messages/19-create-topics.ts'

/** An allowlist, so that a new API counts as a write until it has been reviewed. Joining a group and committing offsets are writes. */
const readApis: ReadonlySet<string> = new Set(
  `ApiVersions SaslHandshake SaslAuthenticate FindCoordinator ListOffsets OffsetForLeaderEpoch OffsetFetch
  ListGroups DescribeGroups ConsumerGroupDescribe ShareGroupDescribe StreamsGroupDescribe DescribeShareGroupOffsets
  DescribeCluster DescribeQuorum DescribeTopicPartitions DescribeConfigs ListConfigResources DescribeLogDirs
  ListPartitionReassignments DescribeAcls DescribeClientQuotas DescribeUserScramCredentials DescribeDelegationToken
  DescribeProducers DescribeTransactions ListTransactions`.split(/\s+/),
)

/** Whether a request leaves the cluster unchanged. Read-only clients and proxies send nothing else. */
export function isReadRequest(api: Pick<Api, 'name'>, request: unknown): boolean {
  switch (api.name) {
    case 'Fetch': {
      // The Fetch of a follower moves the high watermark.
      const { replicaId, replicaState } = request as RequestOf<typeof fetch>
      return replicaId < 0 && replicaState.replicaId < 0
    }
    case 'Metadata': {
      const { topics, allowAutoTopicCreation } = request as RequestOf<typeof metadata>
      return !allowAutoTopicCreation || topics === null || topics.length === 0
    }
    case 'CreateTopics':
      return (request as RequestOf<typeof createTopics>).validateOnly
    default:
      return readApis.has(api.name)
  }
}
