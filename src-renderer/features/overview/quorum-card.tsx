import { useMemo } from 'react'
import type { QuorumView, QuorumMember } from '../../../src-main/contract/views/cluster.ts'
import { formatAgo, formatCount, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { Card } from '../../widgets/layout/layout.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import styles from './overview.module.css'
import { texts } from './texts.ts'

interface QuorumRow extends Omit<QuorumMember, 'lag' | 'logEndOffset'> {
  readonly role: 'leader' | 'voter' | 'observer'
  /** This and `lag` are null if the leader does not know them. */
  readonly logEndOffset: number | null
  readonly lag: number | null
}

/** Lists the leader, then the other voters, then the observers, each ordered by node id. */
export function buildQuorumRows(quorum: QuorumView): QuorumRow[] {
  const order = ['leader', 'voter', 'observer']
  const toRow = (member: QuorumMember, role: QuorumRow['role']): QuorumRow => ({
    ...member,
    role: member.nodeId === quorum.leaderId ? 'leader' : role,
    logEndOffset: nullIfUnknown(member.logEndOffset),
    lag: nullIfUnknown(member.lag),
  })
  return [...quorum.voters.map(it => toRow(it, 'voter')), ...quorum.observers.map(it => toRow(it, 'observer'))].sort(
    (a, b) => order.indexOf(a.role) - order.indexOf(b.role) || a.nodeId - b.nodeId,
  )
}

const nullIfUnknown = (offset: number): number | null => (offset < 0 ? null : offset)

const words = texts.quorum

/** Shows the metadata quorum's leader and the lag of the other nodes. */
export function QuorumCard({ quorum }: { readonly quorum: QuorumView | null }) {
  const nowMs = useNow(1_000)
  const rows = useMemo(() => (quorum === null ? [] : buildQuorumRows(quorum)), [quorum])
  const columns = useMemo(() => buildColumns(nowMs), [nowMs])
  return (
    <Card title={words.title}>
      {quorum !== null && (
        <dl className={styles.quorumFacts}>
          <Fact
            name={words.leader}
            value={quorum.leaderId < 0 ? words.noLeader : String(quorum.leaderId)}
            isBad={quorum.leaderId < 0}
          />
          <Fact name={words.epoch} value={formatCount(quorum.leaderEpoch)} />
          <Fact name={words.highWatermark} value={quorum.highWatermark < 0 ? unknownText : formatCount(quorum.highWatermark)} />
        </dl>
      )}
      <DataTable
        {...words.table}
        rows={rows}
        columns={columns}
        rowKey={row => String(row.nodeId)}
        storageKey="overview.quorum"
        isFitted
        empty={<p className={styles.nothing}>{words.none}</p>}
      />
    </Card>
  )
}

const Fact = (props: { readonly name: string; readonly value: string; readonly isBad?: boolean }) => (
  <div>
    <dt>{props.name}</dt>
    <dd className={props.isBad === true ? 'bad' : undefined}>{props.value}</dd>
  </div>
)

const buildColumns = (nowMs: number): readonly Column<QuorumRow>[] => [
  { id: 'node', title: words.columns.node, widthPx: 52, mono: true, value: row => row.nodeId },
  { id: 'role', title: words.columns.role, widthPx: 76, grows: true, value: row => row.role },
  {
    id: 'end',
    title: words.columns.end,
    widthPx: 84,
    align: 'end',
    value: row => row.logEndOffset,
    render: row => formatCount(row.logEndOffset),
  },
  {
    id: 'lag',
    title: words.columns.lag,
    widthPx: 64,
    align: 'end',
    hint: words.lagHint,
    value: row => row.lag,
    render: row => <span className={row.lag !== null && row.lag > 100 ? 'warn' : undefined}>{formatCount(row.lag)}</span>,
  },
  {
    id: 'caughtUp',
    title: words.columns.caughtUp,
    widthPx: 96,
    align: 'end',
    hint: words.caughtUpHint,
    value: row => row.lastCaughtUpAtMs,
    render: row => (row.lastCaughtUpAtMs === null ? unknownText : formatAgo(Math.min(nowMs, row.lastCaughtUpAtMs), nowMs)),
  },
]
