// Shows a group's members, each with its partitions and its health: as a table on the Members tab (`MembersView`), and as a few
// cards on the Lag tab (`MemberCards`).
import { groupedBy } from '../../common/grouped-by.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import type { GroupDetail, GroupMember } from '../../../src-main/contract/views/groups.ts'
import { isShareGroup, memberName } from '../../../src-main/shared/wording/member-name.ts'
import { Status } from '../../widgets/display/marks.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { texts } from './texts.ts'
import styles from './groups.module.css'
import { knownRecords, type Lag, sumLags, toLag, toPartitionLag } from '../../../src-main/contract/lag.ts'
import { AssignedPartitions, countMemberPartitions } from './assigned-partitions.tsx'
import { buildMemberRows, type DiagnosedMember } from './member-rows.ts'

const memberTexts = texts.members

interface MembersProps {
  readonly detail: GroupDetail
  readonly diagnosis: GroupDiagnosis | undefined
}

/** A row's `problem` and `lastHeartbeat` are sentences. Each is empty if there is nothing to say. */
const MemberHealth = ({ tone, problem, lastHeartbeat }: DiagnosedMember) => (
  <>
    {problem !== '' && <span className={tone}>{problem} </span>}
    {lastHeartbeat}
  </>
)

const listPartitionNames = ({ assigned }: GroupMember): string[] =>
  assigned.flatMap(({ topic, partitions }) => partitions.map(partition => partitionName({ topic, partition })))

/** Columns with a `spare` number are hidden in a narrow table, lowest number first. */
const memberColumns: readonly Column<DiagnosedMember>[] = [
  { id: 'clientId', title: memberTexts.clientId, widthPx: 160, mono: true, value: ({ clientId }) => clientId },
  {
    id: 'seen',
    title: memberTexts.seen,
    hint: memberTexts.seenHint,
    widthPx: 200,
    grows: true,
    value: ({ problem, lastHeartbeat }) => `${problem} ${lastHeartbeat}`.trim() || null,
    render: row => (row.problem === '' && row.lastHeartbeat === '' ? '—' : <MemberHealth {...row} />),
  },
  { id: 'host', title: memberTexts.host, widthPx: 120, mono: true, value: ({ host }) => host },
  { id: 'rack', title: memberTexts.rack, widthPx: 60, spare: 1, value: ({ rack }) => rack },
  {
    id: 'instanceId',
    title: memberTexts.instanceId,
    widthPx: 100,
    mono: true,
    value: ({ instanceId }) => instanceId,
    hint: memberTexts.instanceIdHint,
  },
  { id: 'count', title: memberTexts.partitions, widthPx: 84, align: 'end', value: countMemberPartitions },
  {
    id: 'assigned',
    title: memberTexts.assigned,
    widthPx: 250,
    grows: true,
    value: member => listPartitionNames(member).join(', ') || null,
    render: row => <AssignedPartitions member={row} isShareMember={row.isShareMember} />,
  },
  { id: 'memberId', title: memberTexts.memberId, widthPx: 220, mono: true, spare: 2, value: ({ memberId }) => memberId },
]

export const MembersView = (props: MembersProps) => (
  <DataTable
    name={memberTexts.name}
    rowNoun={memberTexts.rowNoun}
    rows={buildMemberRows(props.detail, props.diagnosis)}
    columns={memberColumns}
    rowKey={({ memberId }) => memberId}
    storageKey="group-members"
    empty={
      <EmptyState title={memberTexts.none}>
        {isShareGroup(props.detail.summary) ? memberTexts.noneSharedHint : memberTexts.noneHint}
      </EmptyState>
    }
  />
)

interface MemberCard extends DiagnosedMember {
  readonly lag: Lag
}

const cardsMax = 4

/** Shows cards for the members that have problems or the highest lag, with their state as the broker sees it. */
export function MemberCards(props: MembersProps) {
  const { members, summary } = props.detail
  if (members.length === 0) return null
  // The cards are selected by lag, but shown by name, so that they don't swap positions as the lag changes.
  const shownCards = selectWorstCards(buildCards(props))
    .map(card => ({ ...card, name: memberName(members, card.memberId) }))
    .sort((a, b) => compareProblemsFirst(a, b) || a.name.localeCompare(b.name))
  return (
    <ul className={styles.members} aria-label={memberTexts.name}>
      {/* The style sheet highlights a card for which `data-stands` is true. */}
      {shownCards.map(card => (
        <li key={card.memberId} data-stands={hasProblem(card)}>
          <Status tone={card.tone}>
            <b>{card.name}</b>
          </Status>
          <AssignedPartitions member={card} isShareMember={card.isShareMember} />
          <p className="muted">
            <MemberHealth {...card} /> {!isShareGroup(summary) && memberTexts.lag(card.lag)}
          </p>
        </li>
      ))}
      {members.length > cardsMax && <li className="muted">{memberTexts.more(members.length - cardsMax)}</li>}
    </ul>
  )
}

/** Adds each member's lag. In a very large group, not all partitions are listed, so a member has its lag in `totals` instead. */
function buildCards({ detail, diagnosis }: MembersProps): readonly MemberCard[] {
  const partitionsByMember = groupedBy(detail.partitions, it => it.memberId)
  // The sum starts at zero, so that a member without partitions has a lag of 0 rather than an unknown lag.
  const sumMemberLag = (memberId: string) => sumLags([toLag(0), ...(partitionsByMember.get(memberId) ?? []).map(toPartitionLag)])
  return buildMemberRows(detail, diagnosis).map(row => ({ ...row, lag: row.totals?.lag ?? sumMemberLag(row.memberId) }))
}

const hasProblem = ({ problem }: DiagnosedMember): boolean => problem !== ''
const compareProblemsFirst = (a: DiagnosedMember, b: DiagnosedMember): number => Number(hasProblem(b)) - Number(hasProblem(a))
const compareHighestLagFirst = (a: MemberCard, b: MemberCard): number => (knownRecords(b.lag) ?? 0) - (knownRecords(a.lag) ?? 0)

const selectWorstCards = (cards: readonly MemberCard[]): readonly MemberCard[] =>
  cards.toSorted((a, b) => compareProblemsFirst(a, b) || compareHighestLagFirst(a, b)).slice(0, cardsMax)
