// Helpers that the checks of groups use to word their drafts. A draft is a finding that has not been ranked and merged yet.
import { formatCount, pluralRate } from '../../../shared/text/numbers.ts'
import type { PartitionPosition } from '../../../contract/views/findings.ts'
import { formatLag, knownRecords, type Lag, toPartitionLag, toTotalLag } from '../../../contract/lag.ts'
import type { Basis, Draft, DraftContent } from '../finding.ts'
import { distinct, joinSentences } from '../wording.ts'
import type { GroupContext, MemberContext } from './group-context.ts'
import { type PartitionState, sumWaitingRecords } from './partition-state.ts'

/** The records that are waiting in these partitions, without transaction markers. */
function toWaitingLag(partitions: readonly PartitionState[]): Lag {
  const isExact = partitions.length > 0 && partitions.every(it => it.waitingRecords > 0 || toPartitionLag(it).kind !== 'unknown')
  return toTotalLag(sumWaitingRecords(partitions), isExact)
}

/** For example `3 records are waiting`, or `at least 1 record is waiting`. */
export function formatWaiting(partitions: readonly PartitionState[], state = 'waiting'): string {
  const waiting = toWaitingLag(partitions)
  return `${formatLag(waiting, 'sentence')} ${knownRecords(waiting) === 1 ? 'is' : 'are'} ${state}`
}

/** Like `flat`, which is several times slower. */
export function concatenate<Item>(lists: readonly (readonly Item[])[]): Item[] {
  const items: Item[] = []
  for (const list of lists) for (const item of list) items.push(item)
  return items
}

/** Uses the lag of the summary rather than `waitingRecords`, so that sentences agree with the figure that the page shows below them. */
export const describeLag = ({ detail }: GroupContext): string => formatLag(detail.summary.lag, 'sentence')

export const formatRecordRate = (rate: number): string => pluralRate(rate, 'record')

export const toPartitionPosition = ({ topic, partition, nextOffset }: PartitionState): PartitionPosition => ({
  topic,
  partition,
  offset: nextOffset,
})
export const formatPosition = ({ topic, partition, offset }: PartitionPosition): string =>
  `${topic}-${partition} @ ${formatCount(offset)}`

export type GroupDraft = Omit<DraftContent, 'about' | 'clients' | 'groups'> &
  Basis & {
    readonly members?: readonly MemberContext[]
    /** The records that are worth inspecting. */
    readonly records?: readonly PartitionPosition[]
  }

/** Findings are sent to the UI every second, and a group may consume every topic. */
const listedMax = 100

/**
 * Creates a draft about a group. Topics and records are limited to `listedMax`. The list of clients is never shortened, because
 * ranking matches a cause with its effects by client id.
 */
export function groupDraft({ name: group, partitions }: GroupContext, draft: GroupDraft): Draft {
  const { members = [], records = [] } = draft
  const topics = draft.topics ?? listAffectedTopics(records, members, partitions)
  const describeLimit = ({ length }: readonly unknown[], noun: string) =>
    length > listedMax && `Only ${listedMax} of the ${formatCount(length)} ${noun} are listed.`
  // Drafts are kept between rounds, so they must not keep the members, which hold the state of all their partitions.
  const { members: _members, records: _records, ...content } = draft
  return {
    ...content,
    evidence: joinSentences(draft.evidence, describeLimit(records, 'partitions'), describeLimit(topics, 'topics')),
    topics: topics.slice(0, listedMax),
    about: records.length === 0 ? { kind: 'group', group } : { kind: 'group', group, records: records.slice(0, listedMax) },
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
