// Converts between a share group's *facts* (its state changes) and Kafka's records in `__consumer_offsets`. A fact has the fields of the
// record's key, which are the group id and sometimes a member id, and those of its value. If the value is undefined, it is a tombstone.
// Two of our types have other names than Kafka's records:
// - A member's *progress* is its ShareGroupCurrentMemberAssignment: its epoch and its assigned partitions.
// - The *ledger* is ShareGroupStatePartitionMetadata: the partitions whose state in the share coordinator is being initialized, is
//   initialized, or is being deleted.

import type { RecordValueOf } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import type { GroupRecord } from '../../../../kafka/protocol/persisted/group/group-record.ts'
import {
  shareGroupCurrentMemberAssignmentRecord,
  shareGroupMemberMetadataRecord,
  shareGroupMetadataRecord,
  shareGroupStatePartitionMetadataRecord,
  shareGroupTargetAssignmentMemberRecord,
  shareGroupTargetAssignmentMetadataRecord,
} from '../../../../kafka/protocol/persisted/group/share-group.ts'
import type { PersistedRecord } from '../../runtime/machine.ts'
import { type TopicIdPartitions, memberStates, type TargetAssignment } from '../common/members.ts'
import { listPartitions } from '../common/reconcile.ts'
import { groupRecord } from '../group-record.ts'
import { withInitializing } from './ledger.ts'
import type { NamedPartitions, ShareFact, ShareProgress, ShareSubscription, StateLedger } from './share-group.ts'

type StoredSubscription = RecordValueOf<typeof shareGroupMemberMetadataRecord>
type StoredProgress = RecordValueOf<typeof shareGroupCurrentMemberAssignmentRecord>
type StoredLedger = RecordValueOf<typeof shareGroupStatePartitionMetadataRecord>

/**
 * Returns the record for a fact (INT-03 in docs/rules), or undefined for a fact that is kept only in memory. `groupRecord` takes a schema,
 * a key and a value. The fact itself serves as the key, since the schema picks only the key's fields from it.
 */
export function encodeShareFact(fact: ShareFact): PersistedRecord | undefined {
  switch (fact.kind) {
    case 'share-epoch': {
      const { epoch, metadataHash } = fact
      return groupRecord(shareGroupMetadataRecord, fact, epoch === undefined ? undefined : { epoch, metadataHash })
    }
    case 'share-member':
      return groupRecord(shareGroupMemberMetadataRecord, fact, fact.subscription && encodeSubscription(fact.subscription))
    case 'share-target-epoch': {
      const value = fact.epoch === undefined ? undefined : { assignmentEpoch: fact.epoch, assignmentTimestamp: fact.timestampMs }
      return groupRecord(shareGroupTargetAssignmentMetadataRecord, fact, value)
    }
    case 'share-target':
      return groupRecord(
        shareGroupTargetAssignmentMemberRecord,
        fact,
        fact.target && { topicPartitions: listPartitions(fact.target) },
      )
    case 'share-current':
      return groupRecord(shareGroupCurrentMemberAssignmentRecord, fact, fact.progress && encodeProgress(fact.progress))
    case 'share-ledger':
      return groupRecord(shareGroupStatePartitionMetadataRecord, fact, fact.ledger && encodeLedger(fact.ledger))
    case 'share-waiting':
      // This fact only notes since when the group has been waiting for the share coordinator.
      return undefined
  }
}

/** Returns the fact for a record, or undefined if the record belongs to another kind of group. */
export function shareFactOf({ type, key, value }: GroupRecord): ShareFact | undefined {
  switch (type) {
    case 'ShareGroupMetadata':
      return { kind: 'share-epoch', ...key, epoch: value?.epoch, metadataHash: value?.metadataHash ?? 0n }
    case 'ShareGroupMemberMetadata':
      return { kind: 'share-member', ...key, subscription: value ? decodeSubscription(value) : undefined }
    case 'ShareGroupTargetAssignmentMetadata':
      return { kind: 'share-target-epoch', ...key, epoch: value?.assignmentEpoch, timestampMs: value?.assignmentTimestamp ?? 0 }
    case 'ShareGroupTargetAssignmentMember':
      return { kind: 'share-target', ...key, target: value ? decodeAssignment(value.topicPartitions) : undefined }
    case 'ShareGroupCurrentMemberAssignment':
      return { kind: 'share-current', ...key, progress: value ? decodeProgress(value) : undefined }
    case 'ShareGroupStatePartitionMetadata':
      return { kind: 'share-ledger', ...key, ledger: value ? decodeLedger(value) : undefined }
    default:
      return undefined
  }
}

const encodeSubscription = ({ subscribedTopics, ...client }: ShareSubscription): StoredSubscription => ({
  ...client,
  subscribedTopicNames: subscribedTopics,
})

const decodeSubscription = ({ subscribedTopicNames, ...client }: StoredSubscription): ShareSubscription => ({
  ...client,
  subscribedTopics: subscribedTopicNames.toSorted(),
})

const encodeProgress = (progress: ShareProgress): StoredProgress => ({
  memberEpoch: progress.epoch,
  previousMemberEpoch: progress.previousEpoch,
  // A member of a share group never has to revoke partitions first, so it is always stable. The record stores the state's number.
  state: memberStates.indexOf('stable'),
  assignedPartitions: listPartitions(progress.assigned),
})

const decodeProgress = (stored: StoredProgress): ShareProgress => ({
  epoch: stored.memberEpoch,
  previousEpoch: stored.previousMemberEpoch,
  assigned: decodeAssignment(stored.assignedPartitions),
})

const decodeAssignment = (topics: readonly TopicIdPartitions[]): TargetAssignment =>
  new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]))

const encodeLedger = (ledger: StateLedger): StoredLedger => ({
  initializingTopics: encodePartitions(ledger.initializing),
  initializedTopics: encodePartitions(ledger.initialized),
  deletingTopics: [...ledger.deleting].map(([topicId, topicName]) => ({ topicId, topicName })),
})

/**
 * While Kafka alters an offset, it lists the partition as both initializing and initialized. `withInitializing` treats such a
 * partition as initialized only, so that its state is not reset.
 */
function decodeLedger(stored: StoredLedger): StateLedger {
  const initializing = stored.initializingTopics.flatMap(({ topicId, topicName: name, partitions }) =>
    partitions.map(partition => ({ topicId, name, partition })),
  )
  const deleting = new Map(stored.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName]))
  const initialized = decodePartitions(stored.initializedTopics)
  const ledgerWithoutInitializing: StateLedger = { initializing: new Map(), initialized, deleting }
  return withInitializing(ledgerWithoutInitializing, initializing)
}

const encodePartitions = (topics: NamedPartitions): StoredLedger['initializedTopics'] =>
  [...topics].map(([topicId, { name, partitions }]) => ({ topicId, topicName: name, partitions: [...partitions] }))

const decodePartitions = (stored: StoredLedger['initializedTopics']): NamedPartitions =>
  new Map(stored.map(({ topicId, topicName, partitions }) => [topicId, { name: topicName, partitions: new Set(partitions) }]))
