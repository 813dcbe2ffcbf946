import { unreachable } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { replyWithoutChange, replyTo } from '../../runtime/machine.ts'
import type { CommitOffsetsCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import { absentGroupRefusal, writeOffsets } from '../offsets/commit.ts'
import type { GroupSettings } from '../settings.ts'
import { type ClassicGroup, emptyClassicGroup, memberRefusal } from './classic-group.ts'
import { ClassicDraft } from './draft.ts'
import { touchSession } from './membership.ts'

/**
 * Handles OffsetCommit and TxnOffsetCommit for a classic group (OFF-01, OFF-02, TXN-08 and TXN-09 in docs/rules). Returns a
 * decision: the state changes to store (`facts`), the response, and the renewed session timer. `command.ticket` identifies the request
 * that is waiting for the response. If the group does not exist, a commit without a generation creates it.
 */
export function decideCommit(
  group: ClassicGroup | undefined,
  command: CommitOffsetsCommand,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  const refusal = group === undefined ? absentGroupRefusal(command) : findCommitError(group, command)
  if (refusal !== undefined) return replyWithoutChange(command.ticket, refusal)
  const isNewGroup = group === undefined
  // A draft collects the changes to the group. Here, those are its creation and the member's renewed session.
  const draft = new ClassicDraft(group ?? emptyClassicGroup(command.groupId, nowMs), nowMs, isNewGroup)
  touchSession(draft, command.memberId)
  const sessionUpdate = draft.decision()
  const offsetUpdate = writeOffsets(command, nowMs, settings)
  return {
    ...sessionUpdate,
    facts: [...sessionUpdate.facts, ...offsetUpdate.facts],
    replies: [replyTo(command.ticket, offsetUpdate.errors)],
  }
}

function findCommitError(group: ClassicGroup, command: CommitOffsetsCommand): KafkaErrorName | undefined {
  const { generationIdOrMemberEpoch: generationId, memberId, groupInstanceId } = command
  const isTransactional = command.producer !== undefined
  // Admin clients and consumers that use assign() send no generation. They may commit while the group has no members.
  if (generationId < 0 && group.state === 'Empty') return undefined
  const isFromMember = generationId >= 0 || memberId !== '' || groupInstanceId !== null
  if (isFromMember) {
    const refusal = memberRefusal(group, command)
    if (refusal !== undefined) return refusal
    if (generationId !== group.generationId) return 'ILLEGAL_GENERATION'
  } else if (!isTransactional) {
    // Only TxnOffsetCommit may omit the member, because its versions before KIP-447 have no such fields.
    return 'UNKNOWN_MEMBER_ID'
  }
  return isTransactional ? undefined : findStateError(group)
}

function findStateError({ state }: ClassicGroup): KafkaErrorName | undefined {
  switch (state) {
    case 'CompletingRebalance':
      return 'REBALANCE_IN_PROGRESS'
    case 'Empty':
    case 'PreparingRebalance':
    case 'Stable':
      return undefined
    case 'Dead':
      return 'COORDINATOR_NOT_AVAILABLE'
    default:
      return unreachable(state)
  }
}
