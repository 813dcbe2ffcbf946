// Logs rebalances by watching the coordinator's state machine, in which a *command* (a request or a timeout) results in *facts*
// (state changes). `changing` is called before each fact is applied, and the function that it returns is called afterwards.
import type { Logger } from '../../../kafka/env/logger.ts'
import type { MachineWatch } from '../runtime/watched-machine.ts'
import type { GroupCommand } from './commands.ts'
import { joinEpoch, leaveEpoch, staticLeaveEpoch } from './common/members.ts'
import type { GroupFact } from './facts.ts'
import { stateNameOf } from './group-view.ts'
import type { Group, GroupsState } from './state.ts'

/** Only this many causes are named. A rebalance can have many, for example when all members of a large group start. */
const causesMax = 3
const clientReasonCharsMax = 200
/** Rebalances that are watched at the same time. Further ones are not reported. */
const watchedMax = 10_000

interface Rebalance {
  readonly sinceMs: number
  readonly membersBefore: number
  readonly causes: Set<string>
  /** The number of causes beyond `causesMax`. */
  moreCauses: number
}

/** How one fact has changed a group. A group is undefined while it does not exist. */
interface Change {
  /** The command that resulted in this fact, and possibly in others. */
  readonly command: GroupCommand
  /** The group before the first fact of that command. */
  readonly beforeCommand: Group | undefined
  /** The group before and after the current fact. */
  readonly beforeFact: Group | undefined
  readonly afterFact: Group | undefined
}

/** Reports each rebalance when it has ended: how long it took, and why it was necessary. */
export function rebalanceWatch(logger: Logger): MachineWatch<GroupsState, GroupCommand, GroupFact> {
  const ongoing = new Map<string, Rebalance>()
  /** The current command, and its group as it was before that command. */
  let commandStart: { readonly command: GroupCommand; readonly group: Group | undefined } | undefined

  function trackChange(groupId: string, change: Change, nowMs: number): void {
    const rebalance = ongoing.get(groupId) ?? startWatchingIfBegun(groupId, change, nowMs)
    if (rebalance === undefined) return
    addCause(rebalance, describeCause(change))
    if (!isRebalanceOver(change.afterFact)) return
    ongoing.delete(groupId)
    report(groupId, rebalance, change.afterFact?.members.size ?? 0, nowMs)
  }

  function startWatchingIfBegun(groupId: string, change: Change, nowMs: number): Rebalance | undefined {
    if (!hasRebalanceBegun(change.beforeFact, change.afterFact) || ongoing.size >= watchedMax) return undefined
    const membersBefore = change.beforeCommand?.members.size ?? 0
    const rebalance: Rebalance = { sinceMs: nowMs, membersBefore, causes: new Set(), moreCauses: 0 }
    ongoing.set(groupId, rebalance)
    return rebalance
  }

  function report(groupId: string, rebalance: Rebalance, membersAfter: number, nowMs: number): void {
    const { membersBefore, sinceMs } = rebalance
    if (membersBefore === 0 && membersAfter === 0) return
    const reason = formatCauses(rebalance)
    logger.write('info', 'coordinator.rebalanced', {
      group: groupId,
      reason,
      tookMs: nowMs - sinceMs,
      membersBefore,
      membersAfter,
    })
  }

  return {
    changing(state, fact, { command, nowMs }) {
      if (!affectsRebalance(fact)) return undefined
      const { groupId } = fact
      const beforeFact = state.groups.get(groupId)
      // At the first fact of a new command, the group is still untouched by that command.
      if (commandStart?.command !== command) commandStart = { command, group: beforeFact }
      const beforeCommand = commandStart.group
      return () => trackChange(groupId, { command, beforeCommand, beforeFact, afterFact: state.groups.get(groupId) }, nowMs)
    },
  }
}

const rebalanceFactKinds = [
  'classic-group',
  'consumer-epoch',
  'consumer-target-epoch',
  'consumer-current',
  'consumer-member',
  'streams-epoch',
  'streams-target-epoch',
  'streams-current',
  'streams-member',
] as const

const affectsRebalance = (fact: GroupFact): fact is Extract<GroupFact, { kind: (typeof rebalanceFactKinds)[number] }> =>
  (rebalanceFactKinds as readonly string[]).includes(fact.kind)

const getGroupEpoch = (group: Group | undefined): number =>
  group?.type === 'consumer' || group?.type === 'streams' ? group.epoch : 0

/**
 * A consumer or streams group begins a rebalance by increasing its epoch. A classic group begins one by entering PreparingRebalance.
 * It may also enter and leave that state within a single fact, so a new generation id counts too. Share groups are not watched.
 */
function hasRebalanceBegun(beforeFact: Group | undefined, afterFact: Group | undefined): boolean {
  if (afterFact === undefined || afterFact.type === 'share') return false
  if (afterFact.type !== 'classic') return afterFact.epoch > getGroupEpoch(beforeFact)
  if (beforeFact?.type === 'classic' && beforeFact.generationId !== afterFact.generationId) return true
  return afterFact.state === 'PreparingRebalance'
}

function isRebalanceOver(group: Group | undefined): boolean {
  if (group === undefined || group.type === 'share') return true
  return ['Stable', 'Empty', 'Dead'].includes(stateNameOf(group))
}

function addCause(rebalance: Rebalance, cause: string | undefined): void {
  if (cause === undefined || rebalance.causes.has(cause)) return
  if (rebalance.causes.size < causesMax) rebalance.causes.add(cause)
  else rebalance.moreCauses++
}

function formatCauses({ causes, moreCauses }: Rebalance): string | undefined {
  if (causes.size === 0) return undefined
  const namedCauses = [...causes].join(', ')
  return moreCauses === 0 ? namedCauses : `${namedCauses} and ${moreCauses} more`
}

/** What a command did to the members, in a few words; undefined if it is only the next step of a rebalance. */
function describeCause({ command, beforeCommand, beforeFact, afterFact }: Change): string | undefined {
  const nameOf = (memberId: string): string => {
    const member = beforeCommand?.members.get(memberId) ?? afterFact?.members.get(memberId)
    return member?.clientId || memberId
  }
  switch (command.kind) {
    case 'join': {
      const isNew = (afterFact?.members.size ?? 0) > (beforeFact?.members.size ?? 0)
      if (isNew) return `${command.caller.clientId} joined`
      // A member that rejoins is a cause only if the group was not rebalancing already.
      const startsRebalance = beforeFact?.type === 'classic' && beforeFact.state !== 'PreparingRebalance'
      return startsRebalance ? `${nameOf(command.memberId)} joined again${formatClientReason(command.reason)}` : undefined
    }
    case 'leave': {
      const [first] = command.members
      return first === undefined ? undefined : `${nameOf(first.memberId)} left${formatClientReason(first.reason)}`
    }
    case 'session-expired':
    case 'member-session-expired':
      return `${nameOf(command.memberId)} sent no heartbeat in time`
    case 'join-timeout':
      return 'some members did not join again in time'
    case 'sync-timeout':
      return 'some members did not ask for their partitions in time'
    case 'member-revocation-expired':
      return `${nameOf(command.memberId)} did not give up its partitions in time`
    case 'consumer-heartbeat':
    case 'streams-heartbeat':
      return describeHeartbeatCause(command.memberEpoch, nameOf(command.memberId), beforeFact, afterFact)
    default:
      return undefined
  }
}

function describeHeartbeatCause(
  memberEpoch: number,
  name: string,
  beforeFact: Group | undefined,
  afterFact: Group | undefined,
): string | undefined {
  if (memberEpoch === leaveEpoch || memberEpoch === staticLeaveEpoch) return `${name} left`
  if (memberEpoch === joinEpoch) return `${name} joined`
  const hasNewGroupEpoch = beforeFact?.type === afterFact?.type && getGroupEpoch(afterFact) > getGroupEpoch(beforeFact)
  return hasNewGroupEpoch ? 'subscriptions or topics changed' : undefined
}

/** Formats the reason that the client gave for joining or leaving (KIP-800). */
const formatClientReason = (reason: string | null | undefined): string =>
  reason === null || reason === undefined || reason === '' ? '' : ` (${reason.slice(0, clientReasonCharsMax)})`
