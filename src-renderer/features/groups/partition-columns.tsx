import type { GroupDetail, GroupPartition, LagHistory } from '../../../src-main/contract/views/groups.ts'
import type { ChartPoint } from '../../charts/series.ts'
import { SmallLine } from '../../charts/small-line.tsx'
import { formatCount, formatDuration } from '../../widgets/format.ts'
import { PartitionBadge, partitionColour } from '../../widgets/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { LagCount } from './lag-count.tsx'
import { catchUpText, hasReaders, lagTone } from './lag-text.ts'
import { memberName } from '../../diagnosis/member-name.ts'
import { texts } from './texts.ts'

const words = texts.partitions

export interface PartitionRow extends GroupPartition {
  readonly member: string | null
  readonly growthPerSecond: number | null
  readonly secondsToCatchUp: number | null
  readonly hasReader: boolean
  readonly committedPerSecond: number | null
  /** The lag of the last five minutes. */
  readonly recent: readonly ChartPoint[]
  /** The highest lag of all partitions in that time. */
  readonly recentMost: number
}

const recentMs = 300_000

/** A lag that shrinks more slowly than this is not catching up. */
const catchingUpPerSecond = 0.01

export const partitionRows = (
  { partitions, members, summary }: GroupDetail,
  growth: ReadonlyMap<string, number | null>,
  history: LagHistory | null,
): readonly PartitionRow[] => {
  const recent = recentLags(history)
  const recentMost = [...recent.values()].flat().reduce((most, { value }) => Math.max(most, value ?? 0), 10)
  return partitions.map(it => {
    const growthPerSecond = growth.get(`${it.topic}/${it.partition}`) ?? null
    const isCatchingUp = it.lag !== null && growthPerSecond !== null && growthPerSecond < -catchingUpPerSecond
    return {
      ...it,
      member: it.memberId === null ? null : memberName(members, it.memberId),
      growthPerSecond,
      // If the whole group reads nothing, neither does it here.
      committedPerSecond: summary.committedPerSecond === 0 ? 0 : null,
      // A group without members may still have programs that read and commit.
      hasReader: it.memberId !== null || (members.length === 0 && hasReaders(summary)),
      secondsToCatchUp: isCatchingUp ? (it.lag ?? 0) / -growthPerSecond : null,
      recent: recent.get(`${it.topic}/${it.partition}`) ?? [],
      recentMost,
    }
  })
}

function recentLags(history: LagHistory | null): ReadonlyMap<string, readonly ChartPoint[]> {
  const samples = history?.samples.slice(-recentMs / 1_000) ?? []
  return new Map(
    (history?.partitions ?? []).map(({ topic, partition }, at) => [
      `${topic}/${partition}`,
      samples.map(({ atMs, lags }) => ({ atMs, value: lags[at] ?? null })),
    ]),
  )
}

const offsetColumn = (id: 'committed' | 'endOffset' | 'startOffset', title: string): Column<PartitionRow> => ({
  id,
  title,
  widthPx: 92,
  align: 'end',
  mono: true,
  value: row => row[id],
  render: row => formatCount(row[id]),
})

export const partitionColumns: readonly Column<PartitionRow>[] = [
  {
    id: 'partition',
    title: words.partition,
    widthPx: 76,
    value: ({ partition }) => partition,
    render: ({ partition }) => <PartitionBadge partition={partition} />,
  },
  { id: 'topic', title: words.topic, widthPx: 100, grows: true, mono: true, value: ({ topic }) => topic },
  {
    id: 'recent',
    title: words.recent,
    widthPx: 110,
    grows: true,
    value: () => null,
    render: row => <RecentLag {...row} />,
  },
  { id: 'member', title: words.member, widthPx: 110, grows: true, mono: true, value: ({ member }) => member },
  offsetColumn('committed', words.committed),
  { ...offsetColumn('startOffset', words.start), hiddenAtFirst: true },
  offsetColumn('endOffset', words.end),
  {
    id: 'lag',
    title: words.lag,
    widthPx: 76,
    align: 'end',
    mono: true,
    value: ({ lag }) => lag,
    render: ({ lag, lagMs }) => <LagCount lag={lag} lagMs={lagMs} />,
  },
  {
    id: 'lagMs',
    title: words.age,
    widthPx: 110,
    align: 'end',
    mono: true,
    value: ({ lag, lagMs }) => (lag === 0 ? null : lagMs),
    render: ({ lag, lagMs }) =>
      lag === 0 || lagMs === null ? '—' : <span className={lagTone(lag, lagMs)}>{formatDuration(lagMs)}</span>,
    hint: words.ageHint,
  },
  {
    id: 'catchUp',
    title: words.catchUp,
    widthPx: 110,
    align: 'end',
    value: ({ lag, secondsToCatchUp, growthPerSecond }) =>
      lag === 0 ? 0 : (secondsToCatchUp ?? (growthPerSecond === null ? null : Number.MAX_SAFE_INTEGER)),
    render: row => (row.lag === 0 ? '—' : catchUpText(row)),
    hint: words.catchUpHint,
  },
]

function RecentLag({ partition, recent, recentMost }: PartitionRow) {
  const toMs = recent.at(-1)?.atMs
  if (toMs === undefined) return null
  const range = { fromMs: toMs - recentMs, toMs }
  return (
    <SmallLine points={recent} range={range} colour={partitionColour(partition)} widthPx={140} heightPx={18} top={recentMost} />
  )
}
