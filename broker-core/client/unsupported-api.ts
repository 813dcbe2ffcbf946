import { type ErrorContext, KafkaClientError } from './client-error.ts'

/** The APIs that each release of Apache Kafka added. `Produce:7` means version 7 of that API, which some feature of this client needs. */
const additions: Readonly<Record<string, string>> = {
  '0.11': `Produce:3 Fetch:4 Metadata:4 DeleteRecords InitProducerId AddPartitionsToTxn AddOffsetsToTxn EndTxn TxnOffsetCommit
    DescribeAcls CreateAcls DeleteAcls DescribeConfigs AlterConfigs`,
  '1.0': 'DescribeLogDirs AlterReplicaLogDirs CreatePartitions',
  '1.1': `DescribeConfigs:1 DeleteGroups CreateDelegationToken RenewDelegationToken ExpireDelegationToken
    DescribeDelegationToken`,
  '2.0': 'DescribeAcls:1 CreateAcls:1 DeleteAcls:1',
  '2.1': 'Produce:7',
  '2.2': 'ElectLeaders',
  '2.3': 'IncrementalAlterConfigs JoinGroup:5 SyncGroup:3 Heartbeat:3 OffsetCommit:7 Fetch:11',
  '2.4': 'AlterPartitionReassignments ListPartitionReassignments OffsetDelete LeaveGroup:3 ElectLeaders:1',
  '2.6': 'DescribeClientQuotas AlterClientQuotas',
  '2.7': 'DescribeUserScramCredentials AlterUserScramCredentials UpdateFeatures',
  '2.8': 'DescribeCluster DescribeProducers WriteTxnMarkers:1',
  '3.0': 'ListTransactions DescribeTransactions ListOffsets:7',
  '3.3': 'UpdateFeatures:1 CreateDelegationToken:3',
  '3.3 with KRaft': 'DescribeQuorum UnregisterBroker',
  '3.5': 'ListOffsets:8',
  '3.7 with KRaft': 'ListConfigResources',
  '3.8': 'ListTransactions:1',
  '3.9': 'ListOffsets:9',
  '3.9 with KRaft': 'AddRaftVoter RemoveRaftVoter DescribeQuorum:2',
  '4.0': 'ConsumerGroupHeartbeat ConsumerGroupDescribe',
  '4.1': `ShareGroupHeartbeat ShareGroupDescribe ShareFetch ShareAcknowledge DescribeShareGroupOffsets AlterShareGroupOffsets
    DeleteShareGroupOffsets ListConfigResources:1 ListTransactions:2`,
  '4.2': 'StreamsGroupDescribe ListOffsets:11',
  '4.4': 'UnregisterController',
}

const findRelease = (entry: string): string | undefined =>
  Object.keys(additions).find(release => additions[release]?.split(/\s+/).includes(entry))

/** Says which API the cluster lacks, and which release added it. The cluster need not be older: managed services leave out some APIs. */
function describeUnsupported(api: string, versionMin: number): string {
  const release = findRelease(versionMin === 0 ? api : `${api}:${versionMin}`)
  const what = versionMin === 0 ? `the ${api} API` : `version ${versionMin} of the ${api} API`
  return `the cluster does not support ${what}${release === undefined ? '' : `, which was added in Kafka ${release}`}`
}

/** Creates the error for a request that is not sent because the broker lacks the API, or lacks `versionMin` of it. */
export function unsupportedApi(api: string, versionMin = 0, context: ErrorContext = {}): KafkaClientError {
  return new KafkaClientError('UNSUPPORTED_VERSION', context, describeUnsupported(api, versionMin))
}

export const isUnsupported = (error: unknown): error is KafkaClientError =>
  error instanceof KafkaClientError && error.code === 'UNSUPPORTED_VERSION'
