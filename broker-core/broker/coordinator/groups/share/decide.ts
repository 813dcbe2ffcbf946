// Handles the commands for a share group. Before a partition can be assigned, the share coordinator must initialize its state
// (KIP-932). The group's *ledger* records which partitions are being initialized, are initialized, or are being deleted.
// Example: a member subscribes to a new topic, so the ledger is *behind*, and the group starts a *catch-up*. The command
// `share-plan` lists the partitions to initialize, the caller sends them to the share coordinators, and `share-done` records the
// outcome. After a failure, the timer command `share-retry` starts another catch-up.
// Changes are recorded in a *draft*, a working copy of the group. Ids such as SH-08 refer to docs/rules.

import { answer, nothing } from '../../runtime/machine.ts'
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
  isBehind,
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
      if (isBehind(draft.group, context.metadata)) draft.retryLater(nowMs)
      else draft.stopWaiting()
      break
    case 'share-done':
      recordOutcome(draft, command.outcome)
      continueCatchUp(draft, { hasFailed: command.outcome.hasFailures }, nowMs, context)
      draft.reply(command.ticket, 'NONE')
      break
    case 'share-retry':
      continueCatchUp(draft, { hasFailed: false }, nowMs, context)
  }
  return draft.decision()
}

/** A group begins with its first member, or with offsets that are set for it. */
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

export function refusedShareCommand(command: ShareCommand, refusal: ShareRefusal): GroupDecision {
  switch (command.kind) {
    case 'share-heartbeat':
      return answer(command.ticket, refusedHeartbeat(refusal.error, refusal.message))
    case 'share-plan':
      return answer(command.ticket, refusal)
    case 'share-done':
      return answer(command.ticket, refusal.error)
    default:
      return nothing
  }
}

/** SH-10, SH-11: decides which state the share coordinators must initialize or delete, and notes that in the group's ledger. */
function planStateWork(draft: ShareDraft, purpose: StatePurpose, { metadata }: GroupContext): StatePlan | ShareRefusal {
  const { group } = draft
  if (purpose.kind !== 'catch-up' && group.members.size > 0) return { error: 'NON_EMPTY_GROUP' }
  const work = listStateWork(group, purpose, metadata)
  // Skip topics whose state is being deleted: the pending deletion would also remove the new state.
  const toInitialize = work.partitions.filter(({ topicId }) => !group.ledger.deleting.has(topicId))
  // A new state epoch fences the leaders of these partitions, and an earlier attempt that is still on its way.
  if (toInitialize.length > 0) draft.bumpEpoch()
  const ledger = withDeleting(withInitializing(group.ledger, toInitialize), work.topicIds)
  // The share coordinators forget the state of deleted topics by themselves.
  draft.putLedger(withoutTopics(ledger, topicId => ledger.deleting.has(topicId) && metadata.topicById(topicId) === undefined))
  const topicsToDelete = work.topicIds.filter(topicId => ledger.deleting.has(topicId)).flatMap(id => metadata.topicById(id) ?? [])
  return { error: 'NONE', stateEpoch: draft.group.epoch, toInitialize, toDelete: topicsToDelete.flatMap(partitionsOfTopic) }
}

/** The partitions to initialize, and the topics whose state is to be deleted. */
function listStateWork(
  group: ShareGroup,
  purpose: StatePurpose,
  metadata: GroupContext['metadata'],
): { readonly partitions: readonly StartOfPartition[]; readonly topicIds: readonly string[] } {
  switch (purpose.kind) {
    case 'catch-up': {
      const { initializing } = withInitializing(group.ledger, uninitializedPartitions(group, metadata))
      // SH-06: a partition that was added to an initialized topic starts at offset 0. With `latest`, the group would skip the
      // records that are produced before its first fetch (KAFKA-20742).
      const partitions = existingPartitions(initializing, metadata).map(partition =>
        group.ledger.initialized.has(partition.topicId) ? { ...partition, startOffset: 0 } : partition,
      )
      return { partitions, topicIds: [...group.ledger.deleting.keys()] }
    }
    case 'alter-offsets':
      return { partitions: purpose.partitions, topicIds: [] }
    case 'delete-offsets':
      return { partitions: [], topicIds: purpose.topicIds }
    case 'delete-group':
      return { partitions: [], topicIds: topicIdsIn(group.ledger) }
  }
}

function recordOutcome(draft: ShareDraft, { initialized, deletedTopicIds }: StateOutcome): void {
  const { ledger } = draft.group
  const isDeleted = (topicId: string) => ledger.deleting.has(topicId) && deletedTopicIds.includes(topicId)
  draft.putLedger(withoutTopics(withInitialized(ledger, initialized), isDeleted))
}

/** Starts another catch-up if the ledger is still behind: immediately, or after a delay if the last attempt has failed. */
function continueCatchUp(
  draft: ShareDraft,
  { hasFailed }: { readonly hasFailed: boolean },
  nowMs: number,
  { metadata }: GroupContext,
): void {
  if (!isBehind(draft.group, metadata)) draft.stopWaiting()
  else if (hasFailed) draft.retryLater(nowMs)
  else draft.catchUp(nowMs)
}

/** Restarts the sessions after this broker has become the coordinator, and repeats a catch-up that was left unfinished. */
export function shareGroupResumed(group: ShareGroup, nowMs: number, context: GroupContext): GroupDecision {
  const draft = new ShareDraft(group)
  const timeoutMs = shareTimeMs(context, group.groupId, 'session.timeout.ms')
  for (const memberId of group.members.keys()) draft.sessionTimer(memberId, timeoutMs)
  continueCatchUp(draft, { hasFailed: false }, nowMs, context)
  return draft.decision()
}

/** Takes deleted topics out of the group's ledger. */
export function forgottenTopics({ groupId, ledger }: ShareGroup, isDeleted: (topicId: string) => boolean): ShareFact[] {
  const nextLedger = withoutTopics(ledger, isDeleted)
  return nextLedger === ledger ? [] : [{ kind: 'share-ledger', groupId, ledger: nextLedger }]
}
