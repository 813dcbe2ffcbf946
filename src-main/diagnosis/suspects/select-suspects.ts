import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { Observation, ObservationId, Suspect } from '../../contract/views/explanations.ts'
import { formatSuspects } from '../../shared/wording/suspects-text.ts'
import { isStreamsThreadClient } from '../client-ids.ts'
import { rowsOfClient, rowsOfGroup } from '../clients/client-context.ts'
import { findLatest } from '../clients/recovery.ts'
import { findLastMember, getActivityIndex, type MemberActivity } from '../groups/activity-index.ts'
import { identifyLibrary } from '../libraries.ts'
import {
  type ClientFact,
  suspectLibraries,
  type SuspectLibrary,
  type SuspectRow,
  suspectRows,
  suspectsByObservation,
} from './suspect-table.ts'

export interface ClientEvidence {
  readonly library: SuspectLibrary
  readonly facts: readonly ClientFact[]
}

const noEvidence: ClientEvidence = { library: 'unknown', facts: [] }
const suspectsMax = 3

/** The only reader of the table, so that nothing offers a suspect that the evidence rules out. */
export function selectSuspects(observation: ObservationId, evidence: ClientEvidence): Pick<Observation, 'library' | 'suspects'> {
  const { library } = evidence
  const possible = suspectsByObservation[observation]?.filter(id => isPossible(suspectRows[id], evidence)) ?? []
  return {
    library: library === 'unknown' ? null : library,
    suspects: possible.slice(0, suspectsMax).map(id => ({ id, ...describeRow(suspectRows[id], library) })),
  }
}

function isPossible({ libraries, requires, ruledOutBy = {} }: SuspectRow, { library, facts }: ClientEvidence): boolean {
  if (requires !== undefined && !facts.includes(requires)) return false
  const isRuledOut = facts.map(fact => ruledOutBy[fact]).some(scope => scope === true || scope?.includes(library))
  return !isRuledOut && (libraries?.includes(library) ?? library !== 'Kafka Streams')
}

function describeRow(row: SuspectRow, library: SuspectLibrary): Omit<Suspect, 'id'> {
  const { cause, logLines = {} } = row
  const check = row.checks?.[library] ?? row.check
  const logLine = logLines[library]
  if (logLine !== undefined) return { cause, logLine, check }
  if (library !== 'unknown') return { cause, check: `Not logged by default. ${check}` }
  const [example] = Object.entries(logLines)
  return { cause, check: example === undefined ? check : `${example[0]} reports “${example[1]}”. ${check}` }
}

export function findSuspectLibrary(client: ObservedClient | undefined): SuspectLibrary {
  if (client === undefined) return 'unknown'
  if (isStreamsThreadClient(client.clientId)) return 'Kafka Streams'
  const library = identifyLibrary(client)?.library
  return suspectLibraries.find(it => it === library) ?? 'unknown'
}

/** A member that has not fetched for `idleMs`, beyond the time that a fetch may wait, counts as not fetching. */
export function examineStall(
  activity: ClientActivity,
  owner: MemberActivity,
  partitions: readonly TopicPartition[],
  idleMs: number,
): ClientEvidence {
  const { member, client } = owner
  const consumed = rowsOfClient(activity.consumed, member.client)
  const idleSinceMs = activity.asOfMs - idleMs - Math.max(0, ...consumed.map(it => it.maxWaitMs))
  const fetched = partitions.filter(it => (owner.position(it)?.requestedMs ?? 0) > idleSinceMs)
  const isShared = [...new Set(partitions.map(it => it.topic))].some(topic => owner.sharesFetches(topic, idleSinceMs))
  const isComplete = activity.forgotten === 0
  const facts: ClientFact[] = []
  if (fetched.length === partitions.length && !isShared) facts.push('fetching')
  if (isComplete && fetched.length === 0 && member.firstMs <= idleSinceMs) facts.push('not-fetching')
  // A member that joined before the last reset may still be busy with an earlier record.
  if (isComplete && member.firstMs >= activity.sinceMs && consumed.every(it => it.counts.deliveries.lastMs === 0))
    facts.push('received-nothing')
  const offsets = rowsOfGroup(activity.offsets, member.groupId).filter(it => it.client === member.client)
  const advancedMs = findLatest(offsets.map(it => it.counts.steps.lastMs))
  if (Math.min(advancedMs, owner.commits?.lastMs ?? 0) > idleSinceMs) facts.push('committing')
  const library = findSuspectLibrary(client)
  // Java leaves its group a poll interval after its last poll. So it has polled again since its last fetch or commit.
  const lastWorkMs = findLatest([member.firstMs, advancedMs, ...consumed.flatMap(it => it.positions.map(at => at.requestedMs))])
  if (library === 'Java' && member.lastMs - lastWorkMs > (member.rebalanceTimeoutMs ?? Infinity) + idleMs) facts.push('polling')
  return { library, facts }
}

export function examineDeparture(activity: ClientActivity | undefined, member: ObservedMember): ClientEvidence {
  const { end, disconnectedMs, groupId, memberId } = member
  const owner = activity && getActivityIndex(activity).member(groupId, memberId)
  const client = owner?.client
  const facts: ClientFact[] = []
  const offsets = rowsOfGroup(activity?.offsets ?? [], groupId).filter(it => it.client === member.client)
  const committed = offsets.flatMap(({ topic, partitions }) =>
    partitions.filter(it => it.offset >= 0).map(it => ({ ...it, topic })),
  )
  if (end !== null && committed.some(it => it.offset < (owner?.position(it)?.deliveredEnd ?? 0))) facts.push('left-records')
  if (disconnectedMs === null && client?.connections) facts.push('connected')
  if (end?.how === 'left') facts.push('sent-leave')
  if (end === null && disconnectedMs === null) facts.push('silent')
  return { library: findSuspectLibrary(client), facts }
}

interface GroupStall {
  /** The suspects are those of the member that owns the first. */
  readonly partitions: readonly (TopicPartition & { readonly memberId: string | null })[]
  readonly idleMs: number
}

/** Returns lines for the fix of a finding about a group that has stalled or, without `stall`, has lost its members. */
export function describeGroupSuspects(activity: ClientActivity | undefined, group: string, stall?: GroupStall): string {
  const format = (id: ObservationId, evidence = noEvidence) => formatSuspects(selectSuspects(id, evidence)).join('\n')
  const findMember = (memberId?: string | null) => activity && getActivityIndex(activity).member(group, memberId ?? '')
  if (stall === undefined) {
    const last = activity && findLastMember(activity, group)
    return format('stayed-away', last && examineDeparture(activity, last))
  }
  const owner = findMember(stall.partitions[0]?.memberId)
  const owned = stall.partitions.filter(it => it.memberId === owner?.member.memberId)
  const evidence = activity && owner && examineStall(activity, owner, owned, stall.idleMs)
  return format(evidence?.facts.includes('not-fetching') ? 'not-fetching' : 'not-committing', evidence)
}
