// Finds and describes the members that still belong to a group, but have stopped sending heartbeats. It relies on `clientActivity`: the
// requests and connections that the brokers have observed. A `Draft` is a finding for the user, before its final formatting.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { MemberContext, GroupDiagnosisContext, MemberActivity } from './group-context.ts'
import { sumWaitingRecords } from './partition-state.ts'
import type { Draft } from '../finding.ts'
import { isStreamsMember } from '../libraries.ts'
import { asSentence, formatSeconds, joinSentences, nameOrCount } from '../wording.ts'
import { groupDraft, formatWaiting } from './group-draft.ts'
import { formatList } from '../../shared/text/lists.ts'
import { describeGroupSuspects } from '../suspects/select-suspects.ts'
import { rowsOfGroup } from '../clients/client-context.ts'
import { findLastRequestMs, findLatest } from '../clients/recovery.ts'
import { findLastMember, getActivityIndex } from './activity-index.ts'

/** A member that is still in its group, but no longer sends requests to the coordinator. */
export interface Absence {
  readonly consumer: MemberContext
  readonly activity: MemberActivity
  /** `gone`: it has disconnected. `silent`: its connection is still open. */
  readonly how: 'gone' | 'silent'
  readonly sinceMs: number
}

/** Client libraries reconnect within a second. */
const reconnectedWithinMs = 2_500
const silentMinMs = 10_000
/** The session timeout to assume if the member's own is unknown. */
const usualSessionMs = 45_000

const blockedConsumerFix = 'Find what blocks the consumer: a long handler, a blocked event loop or a paused process.'

export const findSessionEndMs = ({ member }: MemberActivity): number | null =>
  member.sessionTimeoutMs === null ? null : member.lastMs + member.sessionTimeoutMs

export function findAbsentMembers({ members, clientActivity, progress, nowMs }: GroupDiagnosisContext): Absence[] {
  // `nowMs` is when the group's offsets were sampled. If the client activity is much newer, the computer has been asleep in between, and
  // the members could not send anything.
  if (clientActivity === undefined || clientActivity.asOfMs - nowMs > silentMinMs) return []
  // Silence only counts since the observation began, the computer woke up, or the sampling was last interrupted. A change of the
  // coordinator is such an interruption, because a member needs time to find the new one.
  const wasSamplingInterrupted = progress.watchedSinceMs !== progress.startedMs
  const lastInterruptionMs = wasSamplingInterrupted ? progress.watchedSinceMs : 0
  const observedSinceMs = Math.max(clientActivity.sinceMs, clientActivity.resumedMs, lastInterruptionMs)
  return members.flatMap(consumer => detectAbsence(consumer, observedSinceMs, clientActivity.asOfMs) ?? [])
}

/** Judges one member by its requests in the period from `observedSinceMs` to `asOfMs`. */
function detectAbsence(consumer: MemberContext, observedSinceMs: number, asOfMs: number): Absence | undefined {
  const { activity } = consumer
  // `end` is set if the member has left the group or was expelled.
  if (activity === undefined || activity.member.end !== null) return undefined
  const { disconnectedMs, joiningSinceMs, lastMs: lastRequestMs } = activity.member
  const silenceMs = asOfMs - Math.max(lastRequestMs, observedSinceMs)
  const isSilent = silenceMs >= computeSilenceLimitMs(activity.member)

  const isConnected = disconnectedMs === null
  if (isConnected) {
    // A member that is waiting for the others in a rebalance is expected to be silent.
    const isJoining = joiningSinceMs !== null
    return isSilent && !isJoining ? { consumer, activity, how: 'silent', sinceMs: lastRequestMs } : undefined
  }

  // One closed connection does not prove that the member is gone. It must also be silent, or have closed its other connections.
  const hadTimeToReconnect = asOfMs - disconnectedMs >= reconnectedWithinMs
  const isGone = hadTimeToReconnect && (isSilent || hasClosedConnections(activity))
  return isGone ? { consumer, activity, how: 'gone', sinceMs: disconnectedMs } : undefined
}

/** A member is silent after 2.5 heartbeat intervals. Until that interval has been measured, half of the session timeout is used. */
function computeSilenceLimitMs({ heartbeatIntervalMs, sessionTimeoutMs }: MemberActivity['member']): number {
  const limitMs = heartbeatIntervalMs === null ? (sessionTimeoutMs ?? usualSessionMs) / 2 : 2.5 * heartbeatIntervalMs
  return Math.max(silentMinMs, limitMs)
}

/**
 * Whether the member's application has closed its connections. Several applications may share a client id, so it is enough if the
 * connections that fetched the member's partitions are closed.
 */
function hasClosedConnections({ client, member, position: findFetchPosition }: MemberActivity): boolean {
  const fetchPositions = (member.assigned ?? []).flatMap(it => findFetchPosition(it) ?? [])
  const areFetchConnectionsClosed = fetchPositions.length > 0 && fetchPositions.every(it => !it.isConnected)
  const areAllConnectionsClosed = (client?.connections ?? 0) === 0
  return areAllConnectionsClosed || areFetchConnectionsClosed
}

/** Returns one draft for the members that are gone, and one for those that are silent. */
export function describeAbsences(context: GroupDiagnosisContext, absences: readonly Absence[]): Draft[] {
  const hasOtherMembers = absences.length < context.members.length
  const absencesByKind = groupedBy(absences, it => it.how)
  return [...absencesByKind.values()].map(absencesOfKind => describeAbsence(context, absencesOfKind, hasOtherMembers))
}

/** Describes members that are all absent in the same way. The times in the text are those of the first. */
function describeAbsence(context: GroupDiagnosisContext, absences: readonly Absence[], hasOtherMembers: boolean): Draft {
  const { activity, how, sinceMs } = absences[0] as Absence
  const members = absences.map(it => it.consumer)
  const subject = nameOrCount(
    members.map(it => it.name),
    'member',
  )
  const nowMs = context.clientActivity?.asOfMs ?? context.nowMs
  const silence = formatSeconds(nowMs - activity.member.lastMs)
  const common = { members, sinceMs }
  const handover = describeHandover(context, absences, hasOtherMembers, nowMs)
  if (how === 'silent')
    return groupDraft(context, {
      ...common,
      id: 'member-silent',
      harmless: 'This is harmless if the process is paused in a debugger.',
      sentence: `${subject} of ${context.name} stopped sending heartbeats.`,
      evidence: `The last one came ${silence} ago, and the connection is still open. ${handover}`,
      cure: 'Check whether the process is blocked or has lost its network.',
    })
  // Kafka Streams and static members normally disconnect without leaving, so for them this is only a hint.
  const isStreams = absences.every(it => isStreamsMember(it.activity.member))
  const isStatic = members.every(it => it.member.instanceId !== null)
  return groupDraft(context, {
    ...common,
    id: 'member-gone',
    isHint: isStreams || isStatic,
    harmless: isStreams
      ? 'Kafka Streams does this on purpose when it is closed.'
      : 'This is harmless if it was stopped on purpose.',
    sentence: `${subject} disconnected without leaving ${context.name}.`,
    evidence: `The last heartbeat came ${silence} ago. ${handover}`,
    cure: suggestFixForGoneMember({ isStreams, isStatic }),
  })
}

/**
 * Keeps reporting a silent member after its session has expired, as long as it stays connected and the group is empty. The brokers
 * count the eviction only at its next request, which may be minutes away.
 */
export function checkExpiredMember(context: GroupDiagnosisContext): Draft[] {
  const { clientActivity, members, name } = context
  if (clientActivity === undefined || members.length > 0) return []
  const member = findLastMember(clientActivity, name)
  if (member === undefined || member.end !== null) return []
  if (member.disconnectedMs !== null) return describePastAbsence(context, member, member.disconnectedMs)
  const client = getActivityIndex(clientActivity).member(name, member.memberId)?.client
  if (client === undefined) return []
  const silentMs = clientActivity.asOfMs - member.lastMs
  // A member is not to blame if the brokers were not running, or if it is looking for its coordinator.
  const wasInterrupted = Math.max(clientActivity.sinceMs, clientActivity.resumedMs) > member.lastMs
  // An earlier lookup may be that of another member with the same client id.
  const lastActiveMs = findLatest(rowsOfGroup(clientActivity.members, name).map(it => it.end?.atMs ?? it.lastMs))
  const isReconnecting = findLastRequestMs(client, 'FindCoordinator') > lastActiveMs
  if (wasInterrupted || isReconnecting || silentMs < (member.sessionTimeoutMs ?? usualSessionMs)) return []
  const draft = groupDraft(context, {
    id: 'member-silent',
    harmless: 'This is harmless if the process is paused in a debugger.',
    sentence: `${client.clientId || 'A member'} stopped sending heartbeats and was removed from ${name}.`,
    evidence: `The last one came ${formatSeconds(silentMs)} ago, and the connection is still open. The group has no other member.`,
    cure: `Find out why it has stopped.\n${describeGroupSuspects(clientActivity, name)}`,
    sinceMs: member.lastMs,
  })
  return [{ ...draft, clients: [client.clientId] }]
}

/** The absence is over, but it is the cause of the group's episode, also for someone who was not watching. */
function describePastAbsence(context: GroupDiagnosisContext, member: MemberActivity['member'], disconnectedMs: number): Draft[] {
  const isIntended = isStreamsMember(member) || member.instanceId !== null
  const wasBrokerDown = (context.clientActivity?.sinceMs ?? 0) > disconnectedMs
  if (isIntended || wasBrokerDown || context.waitingRecords === 0) return []
  const expiredMs = member.lastMs + (member.sessionTimeoutMs ?? usualSessionMs)
  const wasSilent = expiredMs < disconnectedMs
  const draft = groupDraft(context, {
    id: wasSilent ? 'member-silent' : 'member-gone',
    harmless: 'This is harmless if it was stopped on purpose.',
    sentence: `The last member ${wasSilent ? 'stopped sending heartbeats and was removed from' : 'disconnected without leaving'} ${context.name}.`,
    evidence: 'Its session has expired, and the group has no consumers.',
    cure: wasSilent ? blockedConsumerFix : suggestFixForGoneMember({ isStreams: false, isStatic: false }),
    sinceMs: wasSilent ? member.lastMs : disconnectedMs,
    lastMs: disconnectedMs,
    closed: { atMs: disconnectedMs, by: 'departure' },
  })
  return [draft]
}

function suggestFixForGoneMember({ isStreams, isStatic }: { readonly isStreams: boolean; readonly isStatic: boolean }): string {
  if (isStreams) return 'To hand over its partitions at once, close it with CloseOptions that leave the group.'
  if (isStatic) return 'Start it again. As a static member, it gets its partitions back without a rebalance.'
  return 'Find out why it exited. A consumer that is closed before its process exits hands over its partitions at once.'
}

/** Prefers the assignment that was observed in the member's requests, because the coordinator reports none during a rebalance. */
const listPartitionNames = ({ consumer, activity }: Absence): string[] =>
  activity.member.assigned?.map(it => partitionName(it.topic, it.partition)) ?? consumer.partitions.map(it => it.name)

/** Says when the session will expire, and which partitions another member can then take over. */
function describeHandover(
  { partitions }: GroupDiagnosisContext,
  absences: readonly Absence[],
  hasOtherMembers: boolean,
  nowMs: number,
): string {
  const names = new Set(absences.flatMap(listPartitionNames))
  const endMs = findSessionEndMs((absences[0] as Absence).activity)
  const when = endMs === null ? 'When the session expires,' : `In ${formatSeconds(endMs - nowMs)},`
  if (names.size === 0) return `${when} the coordinator will update the group.`
  const owned = partitions.filter(it => names.has(it.name))
  return joinSentences(
    `${when} another member ${hasOtherMembers ? 'will' : 'can'} take over ${formatList([...names])}.`,
    sumWaitingRecords(owned) > 0 && asSentence(`${formatWaiting(owned)} there`),
  )
}
