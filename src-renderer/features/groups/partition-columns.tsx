import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import type { GroupDetail, GroupPartition, LagHistory } from '../../../src-main/contract/views/groups.ts'
import type { ChartPoint } from '../../charts/series.ts'
import { Sparkline } from '../../charts/sparkline.tsx'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { PartitionBadge, partitionColour, type Tone } from '../../widgets/display/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { formatCatchUp, hasConsumers, formatTimeLag } from './lag-text.ts'
import { alarmTone } from '../../common/monitoring/group-findings.tsx'
import { partitionName } from '../../common/topics/partition-name.ts'
import { consumerNames } from '../../../src-main/shared/wording/member-name.ts'
import { formatLag, secondsToCatchUp, toLag } from '../../../src-main/contract/lag.ts'
import { texts } from './texts.ts'

const words = texts.partitions

export interface PartitionRow extends GroupPartition {
  readonly member: string | null
  readonly growthPerSecond: number | null
  readonly secondsToCatchUp: number | null
  readonly isKeepingUp: boolean
  readonly hasConsumer: boolean
  readonly hasProblem: boolean
  /** Set if the diagnosis found the partition stalled or blocked. */
  readonly tone: Tone | undefined
  readonly committedPerSecond: number | null
  /** The lag over the last five minutes. Computed lazily, because only visible rows need it. */
  readonly recent: () => readonly ChartPoint[]
  /** The highest lag of any partition over the last five minutes. */
  readonly recentPeak: number
}

const recentMs = 300_000

/** Sorts lagging partitions first, highest lag on top. The others keep their order, so that a healthy group's rows don't move. */
export const buildPartitionRows = (
  detail: GroupDetail,
  growth: ReadonlyMap<string, number | null>,
  history: LagHistory | null,
  diagnosis?: GroupDiagnosis,
): readonly PartitionRow[] => {
  const { partitions, members, summary } = detail
  const { recentOf, recentPeak } = recentLags(history)
  const tone = alarmTone(diagnosis?.findings[0])
  const stopped = new Set([...(diagnosis?.standing ?? []), ...(diagnosis?.held ?? [])].map(partitionName))
  const keepingUp = new Set(diagnosis?.keepingUp)
  // A partition's lag also falls with each commit of a group that will never catch up.
  const isShrinking = diagnosis?.trend === 'shrinking'
  // An offset past the end counts as lag.
  const sortLagOf = (it: GroupPartition) => (keepingUp.has(partitionName(it)) ? 0 : Math.abs(it.lag ?? 0))
  return partitions
    .toSorted((a, b) => sortLagOf(b) - sortLagOf(a))
    .map(it => {
      const readers = consumerNames(detail, it)
      const growthPerSecond = growth.get(`${it.topic}/${it.partition}`) ?? null
      const isStopped = stopped.has(partitionName(it))
      return {
        ...it,
        member: readers.length === 0 ? null : readers.join(', '),
        growthPerSecond,
        committedPerSecond: isStopped ? 0 : null,
        hasProblem: isStopped || (tone !== undefined && stopped.size === 0),
        tone: isStopped ? tone : undefined,
        // A group without members may still have consumers that commit.
        hasConsumer: readers.length > 0 || (members.length === 0 && hasConsumers(summary)),
        secondsToCatchUp: isShrinking ? secondsToCatchUp(toLag(it.lag), growthPerSecond) : null,
        isKeepingUp: keepingUp.has(partitionName(it)),
        recent: () => recentOf(it),
        recentPeak,
      }
    })
}

function recentLags(history: LagHistory | null) {
  const samples = history?.samples.slice(-recentMs / 1_000) ?? []
  const indexes = new Map(history?.partitions.map((it, at) => [partitionName(it), at]))
  return {
    recentPeak: samples.reduce((most, { lags }) => lags.reduce<number>((high, lag) => Math.max(high, lag ?? 0), most), 10),
    recentOf(partition: GroupPartition): readonly ChartPoint[] {
      const at = indexes.get(partitionName(partition))
      return at === undefined ? [] : samples.map(({ atMs, lags }) => ({ atMs, value: lags[at] ?? null }))
    },
  }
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

export const partitionLagColumns: readonly Column<PartitionRow>[] = [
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
    spare: 3,
    value: () => null,
    render: row => <RecentLag {...row} />,
  },
  { id: 'member', title: words.member, widthPx: 110, grows: true, mono: true, value: ({ member }) => member },
  offsetColumn('committed', words.committed),
  { ...offsetColumn('startOffset', words.start), hiddenAtFirst: true },
  { ...offsetColumn('endOffset', words.end), spare: 1 },
  {
    id: 'lag',
    title: words.lag,
    widthPx: 76,
    align: 'end',
    mono: true,
    value: ({ lag }) => lag,
    render: row => <LagCount {...row} />,
  },
  {
    id: 'lagMs',
    title: words.age,
    widthPx: 110,
    align: 'end',
    mono: true,
    value: ({ lag, lagMs }) => (lag === 0 ? null : lagMs),
    render: ({ lag, lagMs }) => (lag === 0 || lagMs === null ? '—' : formatTimeLag(toLag(lag), lagMs)),
    hint: words.ageHint,
  },
  {
    id: 'catchUp',
    title: words.catchUp,
    spare: 2,
    widthPx: 110,
    align: 'end',
    value: ({ lag, secondsToCatchUp, growthPerSecond }) =>
      lag === 0 ? 0 : (secondsToCatchUp ?? (growthPerSecond === null ? null : Number.MAX_SAFE_INTEGER)),
    render: row => (row.lag === 0 ? '—' : formatCatchUp({ ...row, lag: toLag(row.lag), isPastEnd: (row.lag ?? 0) < 0 })),
    hint: words.catchUpHint,
  },
]

/** A share group has no committed offsets, and several members may consume one partition. */
export const sharePartitionColumns = partitionLagColumns.map(column =>
  column.id === 'committed'
    ? { ...column, title: words.startOffset, hint: words.startOffsetHint }
    : column.id === 'member'
      ? { ...column, title: words.members }
      : column,
)

/** Shows the number of records between the committed offset and the end of the partition. */
export const LagCount = ({ lag, tone }: { readonly lag: number | null; readonly tone?: Tone | undefined }) =>
  lag !== null && lag < 0 ? (
    <span className="bad" title={texts.pastEnd.hint}>
      {formatLag(toLag(lag))}
    </span>
  ) : (
    <span className={tone}>{formatCount(lag)}</span>
  )

function RecentLag({ partition, recent, recentPeak }: PartitionRow) {
  const points = recent()
  const toMs = points.at(-1)?.atMs
  if (toMs === undefined) return null
  const range = { fromMs: toMs - recentMs, toMs }
  return (
    <Sparkline points={points} range={range} colour={partitionColour(partition)} widthPx={140} heightPx={18} top={recentPeak} />
  )
}
