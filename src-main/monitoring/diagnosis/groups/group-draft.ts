import { formatCount, formatRate } from '../../../contract/text/numbers.ts'
import type { PartitionPosition } from '../../../contract/views/findings.ts'
import type { Basis, Draft, DraftContent } from '../finding.ts'
import { countWithVerb, distinct } from '../wording.ts'
import type { GroupContext, MemberContext, PartitionState } from './group-context.ts'

export const formatWaiting = (records: number): string => `${countWithVerb(records, 'record', 'is', 'are')} waiting`
export const formatRecordRate = (rate: number): string => formatRate(rate).replace('/s', rate === 1 ? ' record/s' : ' records/s')

export const positionOf = ({ topic, partition, nextOffset }: PartitionState): PartitionPosition => ({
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

export function groupDraft({ name: group, partitions }: GroupContext, draft: GroupDraft): Draft {
  const { members = [], records = [] } = draft
  const owned = members.flatMap(it => it.partitions)
  const affected: readonly { readonly topic: string }[] = [records, owned].find(it => it.length > 0) ?? partitions
  return {
    topics: distinct(affected.map(it => it.topic)),
    ...draft,
    about: records.length === 0 ? { kind: 'group', group } : { kind: 'group', group, records },
    clients: distinct(members.map(it => it.member.clientId)),
    groups: [group],
  }
}
