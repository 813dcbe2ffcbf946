import { decodeCoordinatorRecord, type DecodedRecord } from '../coordinator-record.ts'
import { groupMetadataRecord } from './classic-group.ts'
import * as consumer from './consumer-group.ts'
import { legacyOffsetCommitRecord, offsetCommitRecord } from './offsets.ts'
import * as share from './share-group.ts'
import * as streams from './streams-group.ts'

/** The definitions of all record types in `__consumer_offsets`, in the order of their type numbers. */
const groupRecords = [
  legacyOffsetCommitRecord,
  offsetCommitRecord,
  groupMetadataRecord,
  consumer.consumerGroupMetadataRecord,
  consumer.consumerGroupPartitionMetadataRecord,
  consumer.consumerGroupMemberMetadataRecord,
  consumer.consumerGroupTargetAssignmentMetadataRecord,
  consumer.consumerGroupTargetAssignmentMemberRecord,
  consumer.consumerGroupCurrentMemberAssignmentRecord,
  share.shareGroupMemberMetadataRecord,
  share.shareGroupMetadataRecord,
  share.shareGroupTargetAssignmentMetadataRecord,
  share.shareGroupTargetAssignmentMemberRecord,
  share.shareGroupCurrentMemberAssignmentRecord,
  share.shareGroupStatePartitionMetadataRecord,
  consumer.consumerGroupRegularExpressionRecord,
  streams.streamsGroupMetadataRecord,
  streams.streamsGroupMemberMetadataRecord,
  streams.streamsGroupTargetAssignmentMetadataRecord,
  streams.streamsGroupTargetAssignmentMemberRecord,
  streams.streamsGroupCurrentMemberAssignmentRecord,
  streams.streamsGroupTopologyRecord,
] as const

/** A definition's `key` is its type number, with which the keys of its records begin. */
export const groupRecordsByKey: ReadonlyMap<number, (typeof groupRecords)[number]> = new Map(
  groupRecords.map(record => [record.key, record]),
)

/**
 * A union distinguished by `type` (`OffsetCommit`, `GroupMetadata`, `ConsumerGroupMetadata`, …). `value` is null for a tombstone.
 */
export type GroupRecord = DecodedRecord<(typeof groupRecords)[number]>

/** Undefined for an unknown type. Throws WireFormatError for bytes that are not such a record. */
export function decodeGroupRecord(key: Uint8Array, value: Uint8Array | null): GroupRecord | undefined {
  return decodeCoordinatorRecord(groupRecordsByKey, key, value)
}
