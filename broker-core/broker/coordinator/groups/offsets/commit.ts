import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { answer, replyTo } from '../../runtime/machine.ts'
import type { CommitOffsetsCommand, OffsetInCommit } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { EpochMember } from '../common/member-checks.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import type { GroupFact } from '../facts.ts'
import type { GroupSettings } from '../settings.ts'
import type { StreamsGroup } from '../streams/streams-group.ts'
import { taskKey } from '../streams/tasks.ts'
import { findConsumingSubtopology } from '../streams/topology.ts'

/** Returns the facts for the accepted offsets, and an error code for each offset in the request. */
export function writeOffsets(
  command: CommitOffsetsCommand,
  nowMs: number,
  settings: GroupSettings,
  isStale: (commit: OffsetInCommit) => boolean = () => false,
): { readonly facts: readonly GroupFact[]; readonly errors: readonly KafkaErrorName[] } {
  const facts: GroupFact[] = []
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
 * A group that does not exist has no generation. A consumer that manages its partitions itself creates the group with its commit
 * (OFF-01).
 */
export function absentGroupRefusal({
  apiVersion,
  generationIdOrMemberEpoch,
  producer,
}: CommitOffsetsCommand): KafkaErrorName | undefined {
  if (generationIdOrMemberEpoch < 0) return undefined
  const since = producer === undefined ? memberEpochsSince : transactionalMemberErrorsSince
  return apiVersion >= since ? 'GROUP_ID_NOT_FOUND' : 'ILLEGAL_GENERATION'
}

/** OffsetCommit and TxnOffsetCommit in a consumer group or streams group: OFF-08. */
export function decideMemberCommit(
  group: ConsumerGroup | StreamsGroup,
  command: CommitOffsetsCommand,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  const refusal = memberCommitRefusal(group, command)
  if (refusal !== undefined) return answer(command.ticket, refusal)
  const { errors, facts } = writeOffsets(command, nowMs, settings, isZombieCommit(group, command))
  // All or nothing, as in Kafka: a transaction must not contain half of the offsets of a member that is behind.
  if (errors.includes('STALE_MEMBER_EPOCH')) return answer(command.ticket, 'STALE_MEMBER_EPOCH')
  return { facts, replies: [replyTo(command.ticket, errors)], timers: [], effects: [] }
}

/** From this version of OffsetCommit on, clients know member epochs. */
const memberEpochsSince = 9
/** TXN-09: from this version of TxnOffsetCommit on, clients know GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319). */
export const transactionalMemberErrorsSince = 6

function memberCommitRefusal(group: ConsumerGroup | StreamsGroup, command: CommitOffsetsCommand): KafkaErrorName | undefined {
  const { generationIdOrMemberEpoch: epoch, groupInstanceId, memberId, producer } = command
  if (epoch < 0 && group.members.size === 0) return undefined
  const isAnonymous = epoch < 0 && memberId === '' && groupInstanceId === null
  if (isAnonymous && producer !== undefined) return undefined
  const member: EpochMember | undefined = group.members.get(memberId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  if (member.classic) return epoch === member.epoch ? undefined : 'ILLEGAL_GENERATION'
  if (producer === undefined && command.apiVersion < memberEpochsSince) return 'UNSUPPORTED_VERSION'
  return epoch > member.epoch || epoch < 0 ? 'STALE_MEMBER_EPOCH' : undefined
}

/** A commit with an older epoch is accepted for partitions that the member has had since then. */
function isZombieCommit(group: ConsumerGroup | StreamsGroup, command: CommitOffsetsCommand) {
  const member: EpochMember | undefined = group.members.get(command.memberId)
  const epoch = command.generationIdOrMemberEpoch
  if (member === undefined || member.classic || epoch === member.epoch) return undefined
  return ({ topic, topicId, partition }: OffsetInCommit): boolean => {
    const key = group.type === 'consumer' ? topicId : findActiveKey(group, topic)
    if (key === undefined) return true
    const assignedIn = member.assigned.get(key)?.get(partition) ?? member.pendingRevocation.get(key)?.get(partition)
    return assignedIn === undefined || epoch < assignedIn
  }
}

function findActiveKey({ topology }: StreamsGroup, topic: string): string | undefined {
  const subtopologyId = findConsumingSubtopology(topology, topic)
  return subtopologyId === undefined ? undefined : taskKey('activeTasks', subtopologyId)
}
