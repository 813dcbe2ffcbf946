// Converts between the facts of a streams group (KIP-1071) and its records in `__consumer_offsets`. A fact is one change to the group's
// state. If its value is undefined, the record is a tombstone. A member's progress is its current assignment, with its epoch and state.
// Streams groups reuse the assignment types of consumer groups, with a task key such as `activeTasks:0` in place of the topic id.
// `listTasks` converts from that form to Kafka's lists of active, standby and warmup tasks, and `toKeyedTasks` converts back.
import type { RecordValueOf } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import type { GroupRecord } from '../../../../kafka/protocol/persisted/group/group-record.ts'
import {
  streamsGroupCurrentMemberAssignmentRecord,
  streamsGroupMemberMetadataRecord,
  streamsGroupMetadataRecord,
  streamsGroupTargetAssignmentMemberRecord,
  streamsGroupTargetAssignmentMetadataRecord,
  streamsGroupTopologyRecord,
} from '../../../../kafka/protocol/persisted/group/streams-group.ts'
import { findUnknownTag, withUnknownTag } from '../../../../kafka/protocol/schema/struct.ts'
import type { PersistedRecord } from '../../runtime/machine.ts'
import { type MemberProgress, memberStates, type Owned } from '../common/members.ts'
import { decodeOwned } from '../common/stored-assignment.ts'
import { groupRecord } from '../group-record.ts'
import type { StreamsFact } from './streams-group.ts'
import { toKeyedTasks, listTasks, type TaskIds, taskKey } from './tasks.ts'

type StoredProgress = RecordValueOf<typeof streamsGroupCurrentMemberAssignmentRecord>

/** Our own tagged field for the topology's description (STR-11). Kafka numbers its tags from 0, and skips those that it does not know. */
const descriptionTag = 10_000
/** Unlike those of consumer groups, the stored member states start at 1. */
const firstStateCode = 1

/** Returns undefined for the facts that are kept only in memory. */
export function encodeStreamsFact(fact: StreamsFact): PersistedRecord | undefined {
  const { groupId } = fact
  switch (fact.kind) {
    case 'streams-epoch':
      return groupRecord(streamsGroupMetadataRecord, { groupId }, fact.metadata)
    case 'streams-target-epoch': {
      const value = fact.epoch === undefined ? undefined : { assignmentEpoch: fact.epoch, assignmentTimestamp: fact.timestampMs }
      return groupRecord(streamsGroupTargetAssignmentMetadataRecord, { groupId }, value)
    }
    case 'streams-topology': {
      const { topology, description } = fact
      const value = topology && description ? withUnknownTag(topology, descriptionTag, description) : topology
      return groupRecord(streamsGroupTopologyRecord, { groupId }, value)
    }
    case 'streams-member':
      return groupRecord(streamsGroupMemberMetadataRecord, { groupId, memberId: fact.memberId }, fact.member)
    case 'streams-target': {
      const value = fact.target && listTasks(fact.target)
      return groupRecord(streamsGroupTargetAssignmentMemberRecord, { groupId, memberId: fact.memberId }, value)
    }
    case 'streams-current': {
      const value = fact.progress && encodeProgress(fact.progress)
      return groupRecord(streamsGroupCurrentMemberAssignmentRecord, { groupId, memberId: fact.memberId }, value)
    }
    case 'streams-offsets':
    case 'streams-soft':
      return undefined
  }
}

function encodeProgress(progress: MemberProgress): StoredProgress {
  const tasksToRevoke = encodeOwned(progress.pendingRevocation)
  return {
    memberEpoch: progress.epoch,
    previousMemberEpoch: progress.previousEpoch,
    state: memberStates.indexOf(progress.state) + firstStateCode,
    ...encodeOwned(progress.assigned),
    activeTasksPendingRevocation: tasksToRevoke.activeTasks,
    standbyTasksPendingRevocation: tasksToRevoke.standbyTasks,
    warmupTasksPendingRevocation: tasksToRevoke.warmupTasks,
  }
}

/** Only active tasks commit offsets, so only they keep the epoch of their assignment (OFF-08). */
function encodeOwned(owned: Owned): Pick<StoredProgress, 'activeTasks' | 'standbyTasks' | 'warmupTasks'> {
  const { activeTasks, standbyTasks, warmupTasks } = listTasks(owned)
  const withEpochs = (ids: TaskIds) => {
    const epochs = owned.get(taskKey('activeTasks', ids.subtopologyId))
    return { ...ids, assignmentEpochs: ids.partitions.map(partition => epochs?.get(partition) ?? 0) }
  }
  const withoutEpochs = (ids: TaskIds) => ({ ...ids, assignmentEpochs: [] })
  return {
    activeTasks: activeTasks.map(withEpochs),
    standbyTasks: standbyTasks.map(withoutEpochs),
    warmupTasks: warmupTasks.map(withoutEpochs),
  }
}

/** Undefined for the records of other group types. */
export function streamsFactOf(record: GroupRecord, timestampMs: number): StreamsFact | undefined {
  switch (record.type) {
    case 'StreamsGroupMetadata':
      return { kind: 'streams-epoch', ...record.key, metadata: record.value ?? undefined, timestampMs }
    case 'StreamsGroupTargetAssignmentMetadata': {
      const { key, value } = record
      return { kind: 'streams-target-epoch', ...key, epoch: value?.assignmentEpoch, timestampMs: value?.assignmentTimestamp ?? 0 }
    }
    case 'StreamsGroupTopology': {
      const { key, value } = record
      if (value === null) return { kind: 'streams-topology', ...key, topology: undefined }
      const topology = { epoch: value.epoch, subtopologies: value.subtopologies }
      // A copy, because the bytes are a view on a large part of the log.
      const descriptionBytes = findUnknownTag(value, descriptionTag)
      return { kind: 'streams-topology', ...key, topology, description: descriptionBytes && new Uint8Array(descriptionBytes) }
    }
    case 'StreamsGroupMemberMetadata':
      return { kind: 'streams-member', ...record.key, member: record.value ?? undefined }
    case 'StreamsGroupTargetAssignmentMember': {
      const target = record.value && new Map(toKeyedTasks(record.value).map(ids => [ids.topicId, new Set(ids.partitions)]))
      return { kind: 'streams-target', ...record.key, target: target ?? undefined }
    }
    case 'StreamsGroupCurrentMemberAssignment':
      return { kind: 'streams-current', ...record.key, progress: record.value ? decodeProgress(record.value) : undefined }
    default:
      return undefined
  }
}

function decodeProgress(value: StoredProgress): MemberProgress {
  const tasksToRevoke = toKeyedTasks({
    activeTasks: value.activeTasksPendingRevocation,
    standbyTasks: value.standbyTasksPendingRevocation,
    warmupTasks: value.warmupTasksPendingRevocation,
  })
  return {
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    // A newer coordinator may have stored an unknown state. It counts as `unrevoked`, so the member must report its tasks to continue.
    state: memberStates[value.state - firstStateCode] ?? 'unrevoked',
    assigned: decodeOwned(toKeyedTasks(value), value.memberEpoch),
    pendingRevocation: decodeOwned(tasksToRevoke, value.memberEpoch),
  }
}
