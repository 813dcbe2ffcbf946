import type { MetadataRecordData, MetadataRecordType } from '../../kafka/protocol/persisted/metadata/metadata-record.ts'

/**
 * A decoded record of the KRaft metadata log: the union of Kafka's record types (KIP-631 and later), distinguished by `type`.
 * Fields that an older version of a record lacks have their default values. `metadata-record-codec.ts` encodes and decodes them.
 */
export type MetadataRecord = {
  [N in MetadataRecordType]: { readonly type: N } & MetadataRecordData<N>
}[MetadataRecordType]

export type RecordOfType<N extends MetadataRecordType> = Extract<MetadataRecord, { readonly type: N }>

export type RegisterBrokerRecord = RecordOfType<'RegisterBrokerRecord'>
export type BrokerRegistrationChangeRecord = RecordOfType<'BrokerRegistrationChangeRecord'>
export type PartitionRecord = RecordOfType<'PartitionRecord'>
export type PartitionChangeRecord = RecordOfType<'PartitionChangeRecord'>
export type ConfigRecord = RecordOfType<'ConfigRecord'>
export type ClientQuotaRecord = RecordOfType<'ClientQuotaRecord'>
export type RecordEndpoint = RegisterBrokerRecord['endPoints'][number]
export type RecordFeature = RegisterBrokerRecord['features'][number]

/** As the `leader` of a PartitionChangeRecord, this means that the leader stays the same. */
export const leaderUnchanged = -2
export const noLeader = -1

/** A partition change without any changes yet: null, and -1 for the recovery state, mean "unchanged". */
export function partitionChange(topicId: string, partitionId: number): PartitionChangeRecord {
  return {
    type: 'PartitionChangeRecord',
    partitionId,
    topicId,
    isr: null,
    leader: leaderUnchanged,
    replicas: null,
    removingReplicas: null,
    addingReplicas: null,
    leaderRecoveryState: -1,
    directories: null,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  }
}
