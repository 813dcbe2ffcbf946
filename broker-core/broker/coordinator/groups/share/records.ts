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

/** INT-03. Undefined for soft state. */
export function encodeShareFact(fact: ShareFact): PersistedRecord | undefined {
  switch (fact.kind) {
    case 'share-epoch': {
      const { epoch, metadataHash } = fact
      return groupRecord(shareGroupMetadataRecord, fact, epoch === undefined ? undefined : { epoch, metadataHash })
    }
    case 'share-member':
      return groupRecord(shareGroupMemberMetadataRecord, fact, fact.subscription && storedSubscription(fact.subscription))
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
      return groupRecord(shareGroupCurrentMemberAssignmentRecord, fact, fact.progress && storedProgress(fact.progress))
    case 'share-ledger':
      return groupRecord(shareGroupStatePartitionMetadataRecord, fact, fact.ledger && storedLedger(fact.ledger))
    case 'share-waiting':
      return undefined
  }
}

/** Undefined for a record of another kind of group. */
export function shareFactOf({ type, key, value }: GroupRecord): ShareFact | undefined {
  switch (type) {
    case 'ShareGroupMetadata':
      return { kind: 'share-epoch', ...key, epoch: value?.epoch, metadataHash: value?.metadataHash ?? 0n }
    case 'ShareGroupMemberMetadata':
      return { kind: 'share-member', ...key, subscription: value ? subscriptionOf(value) : undefined }
    case 'ShareGroupTargetAssignmentMetadata':
      return { kind: 'share-target-epoch', ...key, epoch: value?.assignmentEpoch, timestampMs: value?.assignmentTimestamp ?? 0 }
    case 'ShareGroupTargetAssignmentMember':
      return { kind: 'share-target', ...key, target: value ? assignmentOf(value.topicPartitions) : undefined }
    case 'ShareGroupCurrentMemberAssignment':
      return { kind: 'share-current', ...key, progress: value ? progressOf(value) : undefined }
    case 'ShareGroupStatePartitionMetadata':
      return { kind: 'share-ledger', ...key, ledger: value ? ledgerOf(value) : undefined }
    default:
      return undefined
  }
}

const storedSubscription = ({ subscribedTopics, ...client }: ShareSubscription): StoredSubscription => ({
  ...client,
  subscribedTopicNames: subscribedTopics,
})

const subscriptionOf = ({ subscribedTopicNames, ...client }: StoredSubscription): ShareSubscription => ({
  ...client,
  subscribedTopics: subscribedTopicNames.toSorted(),
})

const storedProgress = (progress: ShareProgress): StoredProgress => ({
  memberEpoch: progress.epoch,
  previousMemberEpoch: progress.previousEpoch,
  state: memberStates.indexOf('stable'),
  assignedPartitions: listPartitions(progress.assigned),
})

const progressOf = (stored: StoredProgress): ShareProgress => ({
  epoch: stored.memberEpoch,
  previousEpoch: stored.previousMemberEpoch,
  assigned: assignmentOf(stored.assignedPartitions),
})

const assignmentOf = (topics: readonly TopicIdPartitions[]): TargetAssignment =>
  new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]))

const storedLedger = (ledger: StateLedger): StoredLedger => ({
  initializingTopics: storedPartitions(ledger.initializing),
  initializedTopics: storedPartitions(ledger.initialized),
  deletingTopics: [...ledger.deleting].map(([topicId, topicName]) => ({ topicId, topicName })),
})

/** While Kafka alters an offset, it lists the partition as both initializing and initialized. It must keep its state. */
function ledgerOf(stored: StoredLedger): StateLedger {
  const initializing = stored.initializingTopics.flatMap(({ topicId, topicName: name, partitions }) =>
    partitions.map(partition => ({ topicId, name, partition })),
  )
  const deleting = new Map(stored.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName]))
  return withInitializing(
    { initializing: new Map(), initialized: partitionsOf(stored.initializedTopics), deleting },
    initializing,
  )
}

const storedPartitions = (topics: NamedPartitions): StoredLedger['initializedTopics'] =>
  [...topics].map(([topicId, { name, partitions }]) => ({ topicId, topicName: name, partitions: [...partitions] }))

const partitionsOf = (stored: StoredLedger['initializedTopics']): NamedPartitions =>
  new Map(stored.map(({ topicId, topicName, partitions }) => [topicId, { name: topicName, partitions: new Set(partitions) }]))
