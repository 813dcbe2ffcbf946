// Shows a group's members, each with its partitions and its health: as a table on the Members tab (`MembersView`), and as a few
// cards on the Lag tab (`MemberCards`).
import { groupedBy } from '../../common/grouped-by.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import type { GroupDiagnosis, MemberDiagnosis } from '../../../src-main/contract/views/findings.ts'
import type { GroupDetail, GroupMember } from '../../../src-main/contract/views/groups.ts'
import { isShareGroup, memberName } from '../../../src-main/shared/wording/member-name.ts'
import { PartitionBadge, Status, type Tone } from '../../widgets/display/marks.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { texts } from './texts.ts'
import styles from './groups.module.css'
import { formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'
import { knownRecords, sumLags, toLag, toPartitionLag } from '../../../src-main/contract/lag.ts'

const memberTexts = texts.members

/** The most partition badges to show per topic. */
const badgesMax = 24
/** The most topics to show per member. The table of partitions lists them all. */
const topicsMax = 6

const countListedPartitions = (assigned: GroupMember['assigned']): number =>
  assigned.reduce((sum, { partitions }) => sum + partitions.length, 0)

/** In a very large group, `assigned` lists only some of a member's partitions, and `totals` covers all of them. */
const countPartitions = ({ assigned, totals }: GroupMember): number => totals?.partitions ?? countListedPartitions(assigned)

const listPartitionNames = ({ assigned }: GroupMember): string[] =>
  assigned.flatMap(({ topic, partitions }) => partitions.map(partition => partitionName({ topic, partition })))

interface MembersProps {
  readonly detail: GroupDetail
  readonly diagnosis: GroupDiagnosis | undefined
}

interface MemberRow extends GroupMember {
  readonly tone: Tone
  readonly problem: string
  readonly lastHeartbeat: string
  readonly isShareMember: boolean
}

/** A member is `gone` if it has disconnected without leaving, `silent` if it sends no heartbeats, and `stuck` if it does not commit. */
const tones: Readonly<Record<MemberDiagnosis['state'], Tone>> = {
  alive: 'good',
  gone: 'bad',
  silent: 'warn',
  stuck: 'bad',
  unknown: 'muted',
}

function buildMemberRows({ detail, diagnosis }: MembersProps): readonly MemberRow[] {
  const diagnosesById = new Map(diagnosis?.members.map(it => [it.memberId, it]))
  const nowMs = diagnosis?.asOfMs ?? detail.asOfMs
  const isShareMember = isShareGroup(detail.summary)
  return detail.members.map(member => {
    const memberDiagnosis = diagnosesById.get(member.memberId)
    if (memberDiagnosis === undefined) return { ...member, isShareMember, tone: tones.unknown, problem: '', lastHeartbeat: '' }
    return {
      ...member,
      isShareMember,
      tone: tones[memberDiagnosis.state],
      problem: describeMemberProblem(memberDiagnosis, nowMs),
      lastHeartbeat: describeLastHeartbeat(memberDiagnosis, nowMs),
    }
  })
}

const formatWholeSeconds = (ms: number): string => formatDuration(Math.max(1, Math.round(ms / 1_000)) * 1_000)

/** Describes a member's problem, or returns an empty string if it is healthy. */
function describeMemberProblem({ state, standing: stalled, stalledPartitions }: MemberDiagnosis, nowMs: number): string {
  if (state === 'gone') return 'Gone.'
  if (state === 'silent') return 'Silent.'
  if (state !== 'stuck') return ''
  // For a very large group, `stalled` lists only one partition, and `stalledPartitions` is the full count.
  const sinceMs = stalled.reduce((latest, partition) => Math.max(latest, partition.sinceMs), 0)
  const stalledCount = stalledPartitions ?? stalled.length
  return `No commits on ${plural(stalledCount, 'partition')} for ${formatWholeSeconds(nowMs - sinceMs)}.`
}

/** Describes when the coordinator last heard from a member. Only local brokers report this. */
function describeLastHeartbeat({ state, heardMs: lastHeartbeatMs, sessionEndsMs }: MemberDiagnosis, nowMs: number): string {
  if (lastHeartbeatMs === null) return ''
  const isAbsent = state === 'gone' || state === 'silent'
  const isExpiring = isAbsent && sessionEndsMs !== null && sessionEndsMs > nowMs
  const expiryText = isExpiring ? `; its session expires in ${formatWholeSeconds(sessionEndsMs - nowMs)}` : ''
  return `Last heartbeat ${formatWholeSeconds(nowMs - lastHeartbeatMs)} ago${expiryText}.`
}

const MemberHealth = ({ tone, problem, lastHeartbeat }: MemberRow) => (
  <>
    {problem !== '' && <span className={tone}>{problem} </span>}
    {lastHeartbeat}
  </>
)

/** Columns with a `spare` number are hidden in a narrow table, lowest number first. */
const memberColumns: readonly Column<MemberRow>[] = [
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
  { id: 'count', title: memberTexts.partitions, widthPx: 84, align: 'end', value: countPartitions },
  {
    id: 'assigned',
    title: memberTexts.assigned,
    widthPx: 250,
    grows: true,
    value: member => listPartitionNames(member).join(', ') || null,
    render: row => <AssignedPartitions {...row} />,
  },
  { id: 'memberId', title: memberTexts.memberId, widthPx: 220, mono: true, spare: 2, value: ({ memberId }) => memberId },
]

/** Describes what the badges leave out, such as "and 3 more topics". Empty if they show everything. */
function describeUnlisted({ assigned, totals }: GroupMember): string {
  if (totals === undefined) return assigned.length > topicsMax ? memberTexts.moreTopics(assigned.length - topicsMax) : ''
  // In a very large group, the number of topics is unknown, so partitions are counted instead.
  const unlistedCount = totals.partitions - countListedPartitions(assigned.slice(0, topicsMax))
  const hasBadges = assigned.length > 0
  return unlistedCount === 0 ? '' : memberTexts.unlisted(unlistedCount, hasBadges)
}

function AssignedPartitions(member: MemberRow) {
  const { assigned, isShareMember } = member
  const unlistedText = describeUnlisted(member)
  return countPartitions(member) === 0 ? (
    <span className="muted">{isShareMember ? memberTexts.noneShared : memberTexts.noneAssigned}</span>
  ) : (
    <span className={styles.assigned}>
      {assigned.slice(0, topicsMax).map(({ topic, partitions }) => (
        <span key={topic} className={styles.badges}>
          <span className="mono">{topic}</span>
          {partitions.slice(0, badgesMax).map(partition => (
            <PartitionBadge key={partition} partition={partition} />
          ))}
          {partitions.length > badgesMax && <span className="muted">{memberTexts.more(partitions.length - badgesMax)}</span>}
        </span>
      ))}
      {unlistedText !== '' && <span className="muted">{unlistedText}</span>}
    </span>
  )
}

export const MembersView = (props: MembersProps) => (
  <DataTable
    name={memberTexts.name}
    rowNoun={memberTexts.rowNoun}
    rows={buildMemberRows(props)}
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

const cardsMax = 4

/** Shows cards for the members that have problems or the highest lag, with their state as the broker sees it. */
export function MemberCards(props: MembersProps) {
  const { members, partitions, summary } = props.detail
  if (members.length === 0) return null
  const partitionsByMember = groupedBy(partitions, it => it.memberId)
  // The sum starts at zero, so that a member without partitions has a lag of 0 rather than an unknown lag.
  const sumMemberLag = (memberId: string) => sumLags([toLag(0), ...(partitionsByMember.get(memberId) ?? []).map(toPartitionLag)])
  const cards = buildMemberRows(props).map(row => ({ ...row, lag: row.totals?.lag ?? sumMemberLag(row.memberId) }))
  const problemsFirst = (a: MemberRow, b: MemberRow) => Number(b.problem !== '') - Number(a.problem !== '')
  // The cards are selected by lag, but shown by name, so that they don't swap positions as the lag changes.
  const worstCards = cards
    .toSorted((a, b) => problemsFirst(a, b) || (knownRecords(b.lag) ?? 0) - (knownRecords(a.lag) ?? 0))
    .slice(0, cardsMax)
    .map(card => ({ ...card, name: memberName(members, card.memberId) }))
  return (
    <ul className={styles.members} aria-label={memberTexts.name}>
      {worstCards
        .sort((a, b) => problemsFirst(a, b) || a.name.localeCompare(b.name))
        .map(card => (
          <li key={card.memberId} data-stands={card.problem !== ''}>
            <Status tone={card.tone}>
              <b>{card.name}</b>
            </Status>
            <AssignedPartitions {...card} />
            <p className="muted">
              <MemberHealth {...card} /> {!isShareGroup(summary) && memberTexts.lag(card.lag)}
            </p>
          </li>
        ))}
      {members.length > cardsMax && <li className="muted">{memberTexts.more(members.length - cardsMax)}</li>}
    </ul>
  )
}
