// Helpers for the checks that diagnose consumer groups. A check reports what it finds as a draft, such as "billing is stuck on 5
// partitions". The drafts of all checks are later ranked and merged into the findings that the user sees.
import { formatCount, pluralRate } from '../../shared/text/numbers.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { formatLag } from '../../shared/wording/lag-text.ts'
import { knownRecords, type Lag, toPartitionLag, toTotalLag, unknownLag } from '../../contract/lag.ts'
import type { Basis as Severity, Draft, DraftContent } from '../finding.ts'
import { distinct, joinSentences } from '../wording.ts'
import type { GroupDiagnosisContext, MemberContext } from './group-context.ts'
import { type PartitionState, sumWaitingRecords } from './partition-state.ts'
import type { Lifetime } from '../lifetime.ts'

/** `waitingRecords` is a partition's lag, or 0 if only transaction markers are left. It is also 0 if the lag is unknown. */
const isWaitingCountKnown = (partition: PartitionState): boolean =>
  partition.waitingRecords > 0 || toPartitionLag(partition).kind !== 'unknown'

/** Adds up the waiting records. The sum is only a lower bound if their number is unknown for some partition. */
function toWaitingLag(partitions: readonly PartitionState[]): Lag {
  const isExact = partitions.length > 0 && partitions.every(isWaitingCountKnown)
  return toTotalLag(sumWaitingRecords(partitions), isExact)
}

/** For example `3 records are waiting`, or `at least 1 record is waiting`. In a compacted topic, most offsets may have no record. */
export function formatWaiting(partitions: readonly PartitionState[], state = 'waiting'): string {
  const waiting = toWaitingLag(partitions)
  if (partitions.some(it => it.isCompacted && it.waitingRecords > 1))
    return `${waiting.kind === 'exact' ? `up to ${formatLag(waiting, 'sentence')}` : formatLag(unknownLag, 'sentence')} are ${state}`
  return `${formatLag(waiting, 'sentence')} ${knownRecords(waiting) === 1 ? 'is' : 'are'} ${state}`
}

/** Does the same as `lists.flat()`, but is several times faster. */
export function concatenate<Item>(lists: readonly (readonly Item[])[]): Item[] {
  const items: Item[] = []
  for (const list of lists) for (const item of list) items.push(item)
  return items
}

/** For example `1,204 records`. This is the total lag that the group's page shows, which may differ from the sum of `waitingRecords`. */
export const describeLag = ({ detail }: GroupDiagnosisContext): string => formatLag(detail.summary.lag, 'sentence')

export const formatRecordRate = (rate: number): string => pluralRate(rate, 'record')

export const toPartitionPosition = ({ topic, partition, nextOffset }: PartitionState): PartitionPosition => ({
  topic,
  partition,
  offset: nextOffset,
})
export type GroupDraft = Omit<DraftContent, 'about' | 'clients' | 'groups'> &
  Severity &
  Lifetime & {
    /** The affected members. */
    readonly members?: readonly MemberContext[]
    /** The records that are worth inspecting, such as the one that a member is stuck at. */
    readonly records?: readonly PartitionPosition[]
    readonly hotPartition?: PartitionPosition
  }

/** Dates a finding. The local brokers' observations reach back before the first sample, but not before the computer last woke up. */
export const dateFrom = (
  { progress, clientActivity }: GroupDiagnosisContext,
  sinceMs: number,
  noticeMs?: number,
): Pick<DraftContent, 'sinceMs' | 'isSinceBound'> => ({
  sinceMs,
  ...((clientActivity === undefined ? progress.isBound(sinceMs, noticeMs) : sinceMs <= clientActivity.resumedMs) && {
    isSinceBound: true,
  }),
})

/** Findings are sent to the UI every second, and a group may consume every topic. */
const listedMax = 100

/**
 * Creates a draft about a group. Topics and records are limited to `listedMax`. The list of clients is never shortened, because
 * ranking matches a cause with its effects by client id.
 */
export function groupDraft({ name: group, partitions }: GroupDiagnosisContext, draft: GroupDraft): Draft {
  const { members = [], records = [] } = draft
  const topics = draft.topics ?? listAffectedTopics(records, members, partitions)
  const noteIfShortened = ({ length }: readonly unknown[], noun: string) =>
    length > listedMax && `Only ${listedMax} of the ${formatCount(length)} ${noun} are listed.`
  // A draft outlives the diagnosis that created it. It omits the members, which would keep the state of their partitions in memory.
  const { members: _members, records: _records, hotPartition, ...content } = draft
  return {
    ...content,
    evidence: joinSentences(draft.evidence, noteIfShortened(records, 'partitions'), noteIfShortened(topics, 'topics')),
    topics: topics.slice(0, listedMax),
    about: {
      kind: 'group',
      group,
      ...(records.length > 0 && { records: records.slice(0, listedMax) }),
      ...(hotPartition && { hotPartition }),
    },
    clients: distinct(members.map(it => it.member.clientId)),
    groups: [group],
  }
}

/** The topics of the records, or else those of the members, or else all topics of the group. */
function listAffectedTopics(
  records: readonly PartitionPosition[],
  members: readonly MemberContext[],
  partitions: readonly PartitionState[],
): string[] {
  const topics = new Set(records.map(it => it.topic))
  if (topics.size === 0) for (const member of members) for (const { topic } of member.partitions) topics.add(topic)
  if (topics.size === 0) for (const { topic } of partitions) topics.add(topic)
  return [...topics].sort()
}
