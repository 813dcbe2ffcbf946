// Converts between the state changes of a consumer group (KIP-848), which the coordinator calls "facts", and Kafka's records in
// `__consumer_offsets`. A fact without a value, such as a `consumer-member` without a `member`, is a deletion and is stored as a tombstone.
import type { RecordValueOf } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import {
  consumerGroupCurrentMemberAssignmentRecord,
  consumerGroupMemberMetadataRecord,
  consumerGroupMetadataRecord,
  consumerGroupRegularExpressionRecord,
  consumerGroupTargetAssignmentMemberRecord,
  consumerGroupTargetAssignmentMetadataRecord,
} from '../../../../kafka/protocol/persisted/group/consumer-group.ts'
import type { GroupRecord } from '../../../../kafka/protocol/persisted/group/group-record.ts'
import type { PersistedRecord } from '../../runtime/machine.ts'
import { type MemberProgress, type MemberState, memberStates, type Owned, type TargetAssignment } from '../common/members.ts'
import { decodeOwned } from '../common/stored-assignment.ts'
import { groupRecord } from '../group-record.ts'
import type { MemberMetadata, ConsumerFact } from './consumer-group.ts'

type StoredOwned = RecordValueOf<typeof consumerGroupCurrentMemberAssignmentRecord>['assignedPartitions']

/** Returns the record for a fact (INT-03), or undefined for the facts that are kept only in memory. */
export function encodeConsumerFact(fact: ConsumerFact): PersistedRecord | undefined {
  const { groupId } = fact
  switch (fact.kind) {
    case 'consumer-epoch': {
      const { epoch, metadataHash } = fact
      return groupRecord(consumerGroupMetadataRecord, { groupId }, epoch === undefined ? undefined : { epoch, metadataHash })
    }
    case 'consumer-member':
      return groupRecord(
        consumerGroupMemberMetadataRecord,
        { groupId, memberId: fact.memberId },
        fact.member && encodeMember(fact.member),
      )
    case 'consumer-target-epoch': {
      const { epoch, timestampMs } = fact
      const value = epoch === undefined ? undefined : { assignmentEpoch: epoch, assignmentTimestamp: timestampMs }
      return groupRecord(consumerGroupTargetAssignmentMetadataRecord, { groupId }, value)
    }
    case 'consumer-target': {
      const topicPartitions = fact.target && [...fact.target].map(([topicId, ids]) => ({ topicId, partitions: [...ids] }))
      const value = topicPartitions && { topicPartitions }
      return groupRecord(consumerGroupTargetAssignmentMemberRecord, { groupId, memberId: fact.memberId }, value)
    }
    case 'consumer-current':
      return groupRecord(
        consumerGroupCurrentMemberAssignmentRecord,
        { groupId, memberId: fact.memberId },
        fact.progress && encodeProgress(fact.progress),
      )
    case 'consumer-regex': {
      const value = fact.resolved && {
        topics: fact.resolved.topics,
        version: fact.resolved.version,
        timestamp: fact.resolved.timestampMs,
      }
      return groupRecord(consumerGroupRegularExpressionRecord, { groupId, regularExpression: fact.regex }, value)
    }
    case 'consumer-metadata-checked':
    case 'consumer-rejoin-timer':
    case 'consumer-unconfirmed':
      return undefined
  }
}

const encodeMember = (member: MemberMetadata): RecordValueOf<typeof consumerGroupMemberMetadataRecord> => ({
  instanceId: member.instanceId,
  rackId: member.rackId,
  clientId: member.clientId,
  clientHost: member.clientHost,
  subscribedTopicNames: member.subscribedTopics,
  subscribedTopicRegex: member.subscribedRegex,
  rebalanceTimeoutMs: member.rebalanceTimeoutMs,
  serverAssignor: member.serverAssignor,
  classicMemberMetadata: member.classic && {
    sessionTimeoutMs: member.classic.sessionTimeoutMs,
    supportedProtocols: member.classic.protocols,
  },
})

const encodeProgress = (progress: MemberProgress): RecordValueOf<typeof consumerGroupCurrentMemberAssignmentRecord> => ({
  memberEpoch: progress.epoch,
  previousMemberEpoch: progress.previousEpoch,
  state: memberStates.indexOf(progress.state),
  assignedPartitions: encodeOwned(progress.assigned),
  partitionsPendingRevocation: encodeOwned(progress.pendingRevocation),
})

/** `Owned` maps a topic id to its partitions, and each partition to the member epoch in which it was assigned. */
const encodeOwned = (owned: Owned): StoredOwned =>
  [...owned].map(([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.keys()],
    assignmentEpochs: [...partitions.values()],
  }))

/** Returns the fact that a record stores, or undefined for a record of another kind of group. */
export function consumerFactOf(decoded: GroupRecord): ConsumerFact | undefined {
  switch (decoded.type) {
    case 'ConsumerGroupMetadata': {
      const { key, value } = decoded
      return { kind: 'consumer-epoch', groupId: key.groupId, epoch: value?.epoch, metadataHash: value?.metadataHash ?? 0n }
    }
    case 'ConsumerGroupMemberMetadata':
      return { kind: 'consumer-member', ...decoded.key, member: decoded.value === null ? undefined : decodeMember(decoded.value) }
    case 'ConsumerGroupTargetAssignmentMetadata': {
      const { key, value } = decoded
      return {
        kind: 'consumer-target-epoch',
        ...key,
        epoch: value?.assignmentEpoch,
        timestampMs: value?.assignmentTimestamp ?? 0,
      }
    }
    case 'ConsumerGroupTargetAssignmentMember': {
      const { key, value } = decoded
      const target: TargetAssignment | undefined =
        value === null
          ? undefined
          : new Map(value.topicPartitions.map(({ topicId, partitions }) => [topicId, new Set(partitions)]))
      return { kind: 'consumer-target', ...key, target }
    }
    case 'ConsumerGroupCurrentMemberAssignment':
      return {
        kind: 'consumer-current',
        ...decoded.key,
        progress: decoded.value === null ? undefined : decodeProgress(decoded.value),
      }
    case 'ConsumerGroupRegularExpression': {
      const { groupId, regularExpression: regex } = decoded.key
      const { value } = decoded
      const resolved = value === null ? undefined : { topics: value.topics, version: value.version, timestampMs: value.timestamp }
      return { kind: 'consumer-regex', groupId, regex, resolved }
    }
    default:
      return undefined
  }
}

const decodeMember = (value: RecordValueOf<typeof consumerGroupMemberMetadataRecord>): MemberMetadata => ({
  instanceId: value.instanceId,
  rackId: value.rackId,
  clientId: value.clientId,
  clientHost: value.clientHost,
  rebalanceTimeoutMs: value.rebalanceTimeoutMs,
  subscribedTopics: value.subscribedTopicNames,
  subscribedRegex: value.subscribedTopicRegex || null,
  serverAssignor: value.serverAssignor,
  classic: value.classicMemberMetadata && {
    sessionTimeoutMs: value.classicMemberMetadata.sessionTimeoutMs,
    protocols: value.classicMemberMetadata.supportedProtocols,
  },
})

function decodeProgress(value: RecordValueOf<typeof consumerGroupCurrentMemberAssignmentRecord>): MemberProgress {
  // A newer coordinator may have stored an unknown state. As `unrevoked`, the member must report its partitions before it continues.
  const state: MemberState = memberStates[value.state] ?? 'unrevoked'
  return {
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    state,
    assigned: decodeOwned(value.assignedPartitions, value.memberEpoch),
    pendingRevocation: decodeOwned(value.partitionsPendingRevocation, value.memberEpoch),
  }
}
