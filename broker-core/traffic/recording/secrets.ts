// Decides which fields of a recorded request or response may be shown. Most APIs carry no secrets, and are shown in full. In all
// others, such as SaslAuthenticate or AlterConfigs, text and bytes are hidden unless the field is known to be safe.
import { brokerConfigEntry } from '../../kafka/model/broker-config-table.ts'
import { topicConfig } from '../../kafka/model/topic-configs.ts'
import type { Api } from '../../kafka/protocol/api.ts'

const toWordSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/))

/** The sets in this file are allowlists, so that a new API or field stays hidden until it has been reviewed. */
const apisWithoutSecrets = toWordSet(`
  Produce Fetch ListOffsets Metadata OffsetForLeaderEpoch ApiVersions SaslHandshake FindCoordinator
  OffsetCommit OffsetFetch OffsetDelete JoinGroup Heartbeat LeaveGroup SyncGroup DescribeGroups ListGroups DeleteGroups
  ConsumerGroupHeartbeat ConsumerGroupDescribe ShareGroupHeartbeat ShareGroupDescribe ShareFetch ShareAcknowledge
  StreamsGroupTopologyDescriptionUpdate
  InitProducerId AddPartitionsToTxn AddOffsetsToTxn EndTxn WriteTxnMarkers TxnOffsetCommit
  InitializeShareGroupState ReadShareGroupState WriteShareGroupState DeleteShareGroupState ReadShareGroupStateSummary
  DescribeProducers DescribeTransactions ListTransactions
  DeleteTopics DeleteRecords CreatePartitions DescribeTopicPartitions ElectLeaders AlterPartitionReassignments
  ListPartitionReassignments DescribeLogDirs AlterReplicaLogDirs DescribeCluster DescribeQuorum UpdateFeatures ListConfigResources
  DescribeAcls CreateAcls DeleteAcls DescribeClientQuotas AlterClientQuotas DescribeUserScramCredentials`)

/** Excludes `errorMessage`, which may quote a rejected value. */
const fieldsWithoutSecrets = toWordSet(`
  name user topicId resourceName configurationKeys documentation
  principalType principalName ownerPrincipalType ownerPrincipalName tokenRequesterPrincipalType tokenRequesterPrincipalName`)

/** These APIs may carry secrets, because a topology can set any topic config, and a status message can quote one. */
const streamsApis = toWordSet('StreamsGroupHeartbeat StreamsGroupDescribe')
/** Their other text fields are safe. */
const safeStreamsFields = toWordSet(`
  groupId groupIds groupState memberId instanceId rackId processId clientId clientHost host
  subtopologyId sourceTopics repartitionSinkTopics topic key`)

export const mayHaveSecrets = (api: Api): boolean => !apisWithoutSecrets.has(api.name)

/** Whether a field of an API with secrets is safe to show. `configName` is the preceding `name` field of the same struct. */
export function mayBeShown(api: Api, field: string, value: unknown, configName: string | undefined): boolean {
  if (value === null || typeof value === 'number' || typeof value === 'boolean') return true
  if (streamsApis.has(api.name) && safeStreamsFields.has(field)) return true
  if (field !== 'value' || configName === undefined) return fieldsWithoutSecrets.has(field)
  // The value of a config is shown if it is a topic config, or a known broker config that is not a password.
  if (topicConfig(configName) !== undefined) return true
  const brokerConfigType = brokerConfigEntry(configName)?.type ?? 'password'
  return brokerConfigType !== 'password'
}
