// Handles the commands for a share group (KIP-932). Besides its members, a group manages the state of its partitions in the share
// coordinators: that state must be initialized before a partition is assigned, and deleted with the group's offsets. The steps are:
// 1. `share-plan` lists what has to be initialized or deleted, and records that in the group's ledger. The ledger is Kafka's
//    ShareGroupStatePartitionMetadata: it lists the `initializing` and `initialized` partitions, and the `deleting` topics.
// 2. The caller sends the requests to the share coordinators.
// 3. `share-done` records the outcome. If work remains, the timer command `share-retry` starts again.
// Nothing is changed here. Each command yields a decision: the records to write (facts), the replies and the timers. A draft, which is a
// working copy of the group, collects them. A command's `ticket` identifies the caller that is waiting for the reply.

import { replyWithoutChange, noChange } from '../../runtime/machine.ts'
import { type GroupContext, shareTimeMs } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { refusedHeartbeat } from '../common/heartbeat-reply.ts'
import { joinEpoch } from '../common/members.ts'
import { type GroupsState, shareGroupIn } from '../state.ts'
import type { ShareCommand, ShareRefusal, StartOfPartition, StateOutcome, StatePlan, StatePurpose } from './commands.ts'
import { ShareDraft } from './draft.ts'
import { decideShareHeartbeat, removeShareMember } from './heartbeat.ts'
import {
  existingPartitions,
  hasPendingStateWork,
  partitionsOfTopic,
  topicIdsIn,
  uninitializedPartitions,
  withDeleting,
  withInitialized,
  withInitializing,
  withoutTopics,
} from './ledger.ts'
import { emptyShareGroup, type ShareFact, type ShareGroup } from './share-group.ts'

export function decideShare(state: GroupsState, command: ShareCommand, nowMs: number, context: GroupContext): GroupDecision {
  const group = shareGroupIn(state, command.groupId) ?? createGroupIfAllowed(state, command)
  if (group === undefined) return refusedShareCommand(command, noShareGroup(state, command.groupId))
  if (command.kind === 'share-heartbeat') return decideShareHeartbeat(group, command, nowMs, context)
  const draft = new ShareDraft(group)
  switch (command.kind) {
    case 'share-session-expired':
      if (group.members.has(command.memberId)) removeShareMember(draft, command.memberId)
      break
    case 'share-plan':
      draft.reply(command.ticket, planStateWork(draft, command.purpose, context))
      // Schedule a retry now, in case `share-done` never arrives.
      if (hasPendingStateWork(draft.group, context.metadata)) draft.retryLater(nowMs)
      else draft.cancelRetry()
      break
    case 'share-done':
      recordOutcome(draft, command.outcome)
      continueStateWork(draft, { hasFailed: command.outcome.hasFailures }, nowMs, context)
      draft.reply(command.ticket, 'NONE')
      break
    case 'share-retry':
      continueStateWork(draft, { hasFailed: false }, nowMs, context)
  }
  return draft.decision()
}

/** A share group is created when a member joins it, or when an admin sets its offsets. */
export const createsShareGroup = (command: ShareCommand): boolean =>
  (command.kind === 'share-heartbeat' && command.memberEpoch === joinEpoch) ||
  (command.kind === 'share-plan' && command.purpose.kind === 'alter-offsets')

const createGroupIfAllowed = (state: GroupsState, command: ShareCommand): ShareGroup | undefined =>
  createsShareGroup(command) && !state.groups.has(command.groupId) ? emptyShareGroup(command.groupId) : undefined

/** SH-08: the error for an id that is unknown, or belongs to another type of group. */
export const noShareGroup = (state: GroupsState, groupId: string): Required<ShareRefusal> => ({
  error: 'GROUP_ID_NOT_FOUND',
  message: state.groups.has(groupId) ? `Group ${groupId} is not a share group.` : `Group ${groupId} not found.`,
})

/** Replies with the error, in the shape that the command's caller expects. Timer commands have no caller. */
export function refusedShareCommand(command: ShareCommand, refusal: ShareRefusal): GroupDecision {
  switch (command.kind) {
    case 'share-heartbeat':
      return replyWithoutChange(command.ticket, refusedHeartbeat(refusal.error, refusal.message))
    case 'share-plan':
      return replyWithoutChange(command.ticket, refusal)
    case 'share-done':
      return replyWithoutChange(command.ticket, refusal.error)
    default:
      return noChange
  }
}

/** SH-10, SH-11: decides which state the share coordinators must initialize or delete, and notes that in the group's ledger. */
function planStateWork(draft: ShareDraft, purpose: StatePurpose, { metadata }: GroupContext): StatePlan | ShareRefusal {
  const { group } = draft
  // With `catch-up`, the coordinator itself initializes newly subscribed partitions, and finishes interrupted work.
  const isAdminRequest = purpose.kind !== 'catch-up'
  if (isAdminRequest && group.members.size > 0) return { error: 'NON_EMPTY_GROUP' }
  const work = listStateWork(group, purpose, metadata)
  // Skip topics whose state is being deleted: the pending deletion would also remove the new state.
  const toInitialize = work.partitionsToInitialize.filter(({ topicId }) => !group.ledger.deleting.has(topicId))
  // The group epoch serves as the state epoch. Increasing it fences the partition leaders, and any earlier request still in flight.
  if (toInitialize.length > 0) draft.bumpEpoch()
  const ledger = withDeleting(withInitializing(group.ledger, toInitialize), work.topicIdsToDelete)
  // A topic that no longer exists needs no request, because the share coordinators drop its state by themselves.
  const isAlreadyGone = (topicId: string) => ledger.deleting.has(topicId) && metadata.topicById(topicId) === undefined
  draft.putLedger(withoutTopics(ledger, isAlreadyGone))
  // `withDeleting` has marked only the topics for which the group has any state. The others need no request either.
  const toDelete = work.topicIdsToDelete
    .filter(topicId => ledger.deleting.has(topicId))
    .flatMap(topicId => metadata.topicById(topicId) ?? [])
    .flatMap(partitionsOfTopic)
  return { error: 'NONE', stateEpoch: draft.group.epoch, toInitialize, toDelete }
}

interface StateWork {
  readonly partitionsToInitialize: readonly StartOfPartition[]
  readonly topicIdsToDelete: readonly string[]
}

function listStateWork(group: ShareGroup, purpose: StatePurpose, metadata: GroupContext['metadata']): StateWork {
  switch (purpose.kind) {
    case 'catch-up':
      return {
        partitionsToInitialize: listPartitionsWithoutState(group, metadata),
        topicIdsToDelete: [...group.ledger.deleting.keys()],
      }
    case 'alter-offsets':
      return { partitionsToInitialize: purpose.partitions, topicIdsToDelete: [] }
    case 'delete-offsets':
      return { partitionsToInitialize: [], topicIdsToDelete: purpose.topicIds }
    case 'delete-group':
      return { partitionsToInitialize: [], topicIdsToDelete: topicIdsIn(group.ledger) }
  }
}

/** Returns the partitions whose initialization is unfinished, and the subscribed ones whose initialization has not begun. */
function listPartitionsWithoutState(group: ShareGroup, metadata: GroupContext['metadata']): StartOfPartition[] {
  // This copy of the ledger is not stored. It only serves to merge the two sets of partitions.
  const { initializing } = withInitializing(group.ledger, uninitializedPartitions(group, metadata))
  // SH-06: a partition that was added to an initialized topic starts at offset 0. With `latest`, the group would skip the
  // records that are produced before its first fetch (KAFKA-20742).
  return existingPartitions(initializing, metadata).map(partition =>
    group.ledger.initialized.has(partition.topicId) ? { ...partition, startOffset: 0 } : partition,
  )
}

function recordOutcome(draft: ShareDraft, { initialized, deletedTopicIds }: StateOutcome): void {
  const { ledger } = draft.group
  const isDeleted = (topicId: string) => ledger.deleting.has(topicId) && deletedTopicIds.includes(topicId)
  draft.putLedger(withoutTopics(withInitialized(ledger, initialized), isDeleted))
}

/** If work remains, starts the next attempt: immediately, or after a delay if the last one has failed. */
function continueStateWork(
  draft: ShareDraft,
  { hasFailed }: { readonly hasFailed: boolean },
  nowMs: number,
  { metadata }: GroupContext,
): void {
  if (!hasPendingStateWork(draft.group, metadata)) draft.cancelRetry()
  else if (hasFailed) draft.retryLater(nowMs)
  else draft.startStateWork(nowMs)
}

/** Restarts the sessions after this broker has become the coordinator, and continues unfinished work on the share state. */
export function resumeShareGroup(group: ShareGroup, nowMs: number, context: GroupContext): GroupDecision {
  const draft = new ShareDraft(group)
  const timeoutMs = shareTimeMs(context, group.groupId, 'session.timeout.ms')
  for (const memberId of group.members.keys()) draft.sessionTimer(memberId, timeoutMs)
  continueStateWork(draft, { hasFailed: false }, nowMs, context)
  return draft.decision()
}

/** Takes deleted topics out of the group's ledger. */
export function removeDeletedTopicsFromLedger(
  { groupId, ledger }: ShareGroup,
  isDeleted: (topicId: string) => boolean,
): ShareFact[] {
  const nextLedger = withoutTopics(ledger, isDeleted)
  return nextLedger === ledger ? [] : [{ kind: 'share-ledger', groupId, ledger: nextLedger }]
}
