// Logs rebalances by watching the coordinator's state machine, in which a *command* (a request or a timeout) results in *facts*
// (state changes). `changing` is called before each fact is applied, and the function that it returns is called afterwards.
import type { Logger } from '../../../kafka/env/logger.ts'
import type { MachineWatch } from '../runtime/watched-machine.ts'
import type { GroupCommand } from './commands.ts'
import { joinEpoch, leaveEpoch, staticLeaveEpoch } from './common/members.ts'
import type { GroupFact } from './facts.ts'
import { stateNameOf } from './group-view.ts'
import type { Group, GroupsState } from './state.ts'

/** A rebalance can have many causes, for example when all members of a large group start. */
const causesMax = 3
const clientReasonCharsMax = 200
/** Rebalances that are watched at the same time. Further ones are not reported. */
const watchedMax = 10_000

interface Rebalance {
  readonly sinceMs: number
  readonly membersBefore: number
  readonly causes: Set<string>
  moreCauses: number
}

/** Reports each rebalance when it has ended: how long it took, and why it was necessary. */
export function rebalanceWatch(logger: Logger): MachineWatch<GroupsState, GroupCommand, GroupFact> {
  const ongoing = new Map<string, Rebalance>()
  /** A command can change a group in several facts. This is the group before the first one. */
  let commandStart: { readonly command: GroupCommand; readonly group: Group | undefined } | undefined

  function trackChange(groupId: string, change: Change, nowMs: number): void {
    const { beforeCommand, before, after } = change
    let rebalance = ongoing.get(groupId)
    if (rebalance === undefined) {
      if (!hasBegun(before, after) || ongoing.size >= watchedMax) return
      rebalance = { sinceMs: nowMs, membersBefore: beforeCommand?.members.size ?? 0, causes: new Set(), moreCauses: 0 }
      ongoing.set(groupId, rebalance)
    }
    addCause(rebalance, describeCause(change))
    if (!isSettled(after)) return
    ongoing.delete(groupId)
    const { membersBefore, sinceMs } = rebalance
    const membersAfter = after?.members.size ?? 0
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
      if (!mayRebalance(fact)) return undefined
      const { groupId } = fact
      const before = state.groups.get(groupId)
      if (commandStart?.command !== command) commandStart = { command, group: before }
      const beforeCommand = commandStart.group
      return () => trackChange(groupId, { command, beforeCommand, before, after: state.groups.get(groupId) }, nowMs)
    },
  }
}

interface Change {
  readonly command: GroupCommand
  /** The group before the command. */
  readonly beforeCommand: Group | undefined
  /** The group before and after the present fact. */
  readonly before: Group | undefined
  readonly after: Group | undefined
}

const rebalanceKinds = [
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

const mayRebalance = (fact: GroupFact): fact is Extract<GroupFact, { kind: (typeof rebalanceKinds)[number] }> =>
  (rebalanceKinds as readonly string[]).includes(fact.kind)

const epochOf = (group: Group | undefined): number => (group?.type === 'consumer' || group?.type === 'streams' ? group.epoch : 0)

/** Each rebalance has a number of its own: the generation of a classic group, the epoch of a consumer or streams group. */
function hasBegun(before: Group | undefined, after: Group | undefined): boolean {
  if (after === undefined || after.type === 'share') return false
  if (after.type !== 'classic') return after.epoch > epochOf(before)
  if (before?.type === 'classic' && before.generationId !== after.generationId) return true
  return after.state === 'PreparingRebalance'
}

function isSettled(group: Group | undefined): boolean {
  if (group === undefined || group.type === 'share') return true
  return ['Stable', 'Empty', 'Dead'].includes(stateNameOf(group))
}

function addCause(rebalance: Rebalance, cause: string | undefined): void {
  if (cause === undefined || rebalance.causes.has(cause)) return
  if (rebalance.causes.size < causesMax) rebalance.causes.add(cause)
  else rebalance.moreCauses++
}

const formatCauses = ({ causes, moreCauses }: Rebalance): string | undefined =>
  causes.size === 0 ? undefined : `${[...causes].join(', ')}${moreCauses === 0 ? '' : ` and ${moreCauses} more`}`

/** What a command did to the members, in a few words; undefined if it is only the next step of a rebalance. */
function describeCause({ command, beforeCommand, before, after }: Change): string | undefined {
  const nameOf = (memberId: string): string => {
    const { clientId = '' } = beforeCommand?.members.get(memberId) ?? after?.members.get(memberId) ?? {}
    return clientId === '' ? memberId : clientId
  }
  switch (command.kind) {
    case 'join': {
      const isNew = (after?.members.size ?? 0) > (before?.members.size ?? 0)
      if (isNew) return `${command.caller.clientId} joined`
      // A member that rejoins is a cause only if the group was not rebalancing already.
      const startsRebalance = before?.type === 'classic' && before.state !== 'PreparingRebalance'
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
      return describeHeartbeatCause(command.memberEpoch, nameOf(command.memberId), before, after)
    default:
      return undefined
  }
}

function describeHeartbeatCause(
  memberEpoch: number,
  name: string,
  before: Group | undefined,
  after: Group | undefined,
): string | undefined {
  if (memberEpoch === leaveEpoch || memberEpoch === staticLeaveEpoch) return `${name} left`
  if (memberEpoch === joinEpoch) return `${name} joined`
  const hasNewGroupEpoch = before?.type === after?.type && epochOf(after) > epochOf(before)
  return hasNewGroupEpoch ? 'subscriptions or topics changed' : undefined
}

/** Formats the reason that the client gave for joining or leaving (KIP-800). */
const formatClientReason = (reason: string | null | undefined): string =>
  reason === null || reason === undefined || reason === '' ? '' : ` (${reason.slice(0, clientReasonCharsMax)})`
