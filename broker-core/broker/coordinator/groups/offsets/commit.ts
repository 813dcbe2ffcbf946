// Validates offset commits (OffsetCommit and TxnOffsetCommit) and turns them into *facts*: state changes that the coordinator writes to
// `__consumer_offsets` before it responds. A command's `ticket` identifies the request to respond to, and its `producer` is only set
// for a transactional commit.
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { replyWithoutChange, replyTo } from '../../runtime/machine.ts'
import type { CommitOffsetsCommand, OffsetInCommit } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { EpochMember } from '../common/member-checks.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import type { GroupFact } from '../facts.ts'
import type { GroupSettings } from '../settings.ts'
import type { StreamsGroup } from '../streams/streams-group.ts'
import { taskKey } from '../streams/tasks.ts'
import { findConsumingSubtopology } from '../streams/topology.ts'

/** From this version of OffsetCommit on, clients know member epochs and GROUP_ID_NOT_FOUND. */
const firstVersionWithMemberEpochs = 9
/** TXN-09: from this version of TxnOffsetCommit on, clients know GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319). */
export const transactionalMemberErrorsSince = 6

/** Returns the facts for the accepted offsets, and an error code for each offset in the request. */
export function writeOffsets(
  command: CommitOffsetsCommand,
  nowMs: number,
  settings: GroupSettings,
  isStale: (commit: OffsetInCommit) => boolean = () => false,
): { readonly facts: readonly GroupFact[]; readonly errors: readonly KafkaErrorName[] } {
  const facts: GroupFact[] = []
  // -1 means that the broker's `offsets.retention.minutes` applies.
  const expireTimestampMs = command.retentionTimeMs < 0 ? -1 : nowMs + command.retentionTimeMs
  const errors = command.offsets.map((commit): KafkaErrorName => {
    if (isStale(commit)) return 'STALE_MEMBER_EPOCH'
    if (commit.metadata.length > settings.offsetMetadataBytesMax) return 'OFFSET_METADATA_TOO_LARGE'
    const { topic, partition, offset, leaderEpoch, metadata, topicId } = commit
    const stored = { offset, leaderEpoch, metadata, commitTimestampMs: nowMs, expireTimestampMs, topicId }
    const fact = { kind: 'offset', groupId: command.groupId, topic, partition, offset: stored } as const
    facts.push(command.producer === undefined ? fact : { ...fact, producer: command.producer })
    return 'NONE'
  })
  return { facts, errors }
}

/**
 * Returns the error for a commit to a group that does not exist. A commit without a generation (-1) is allowed and creates the group:
 * it comes from a consumer that assigns its partitions manually (OFF-01).
 */
export function absentGroupRefusal({
  apiVersion,
  generationIdOrMemberEpoch,
  producer,
}: CommitOffsetsCommand): KafkaErrorName | undefined {
  if (generationIdOrMemberEpoch < 0) return undefined
  const firstVersionWithNotFound = producer === undefined ? firstVersionWithMemberEpochs : transactionalMemberErrorsSince
  return apiVersion >= firstVersionWithNotFound ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
}

/** Handles a commit in a consumer group (KIP-848) or a streams group, whose members commit with their member epoch (OFF-08). */
export function decideMemberCommit(
  group: ConsumerGroup | StreamsGroup,
  command: CommitOffsetsCommand,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  const error = checkCommitter(group, command)
  if (error !== undefined) return replyWithoutChange(command.ticket, error)
  const { errors, facts } = writeOffsets(command, nowMs, settings, createStaleOffsetCheck(group, command))
  // As in Kafka, one stale offset fails the whole request, so that a transaction never contains only some of a member's offsets.
  if (errors.includes('STALE_MEMBER_EPOCH')) return replyWithoutChange(command.ticket, 'STALE_MEMBER_EPOCH')
  return { facts, replies: [replyTo(command.ticket, errors)], timers: [], effects: [] }
}

/** Returns the error for the whole request if its sender may not commit. An epoch below 0 means that the sender claims no membership. */
function checkCommitter(group: ConsumerGroup | StreamsGroup, command: CommitOffsetsCommand): KafkaErrorName | undefined {
  const { generationIdOrMemberEpoch: epoch, groupInstanceId, memberId, producer } = command
  // An admin client or a consumer with manual assignment may commit while the group is empty.
  if (epoch < 0 && group.members.size === 0) return undefined
  // A transactional producer may commit without naming a member, as clients did before KIP-447.
  const isAnonymous = epoch < 0 && memberId === '' && groupInstanceId === null
  if (isAnonymous && producer !== undefined) return undefined
  const member: EpochMember | undefined = group.members.get(memberId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  if (member.classic) return epoch === member.epoch ? undefined : 'ILLEGAL_GENERATION'
  if (producer === undefined && command.apiVersion < firstVersionWithMemberEpochs) return 'UNSUPPORTED_VERSION'
  // An older epoch passes here, and is checked for each partition below.
  return epoch > member.epoch || epoch < 0 ? 'STALE_MEMBER_EPOCH' : undefined
}

/**
 * A member may commit with an older epoch, but only for partitions that it has owned since that epoch. Returns a function that is true
 * for any other partition, or undefined if the commit needs no such check.
 */
function createStaleOffsetCheck(group: ConsumerGroup | StreamsGroup, command: CommitOffsetsCommand) {
  const member: EpochMember | undefined = group.members.get(command.memberId)
  const epoch = command.generationIdOrMemberEpoch
  if (member === undefined || member.classic || epoch === member.epoch) return undefined
  return ({ topic, topicId, partition }: OffsetInCommit): boolean => {
    const key = group.type === 'consumer' ? topicId : findActiveTasksKey(group, topic)
    if (key === undefined) return true
    // The epoch in which the member was given this partition.
    const assignedIn = member.assigned.get(key)?.get(partition) ?? member.pendingRevocation.get(key)?.get(partition)
    return assignedIn === undefined || epoch < assignedIn
  }
}

/** A consumer's assignment is keyed by topic id. For a streams member, the key stands for the active tasks of a subtopology. */
function findActiveTasksKey({ topology }: StreamsGroup, topic: string): string | undefined {
  const subtopologyId = findConsumingSubtopology(topology, topic)
  return subtopologyId === undefined ? undefined : taskKey('activeTasks', subtopologyId)
}
