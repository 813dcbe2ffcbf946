// The rows and columns of the table that shows a group's lag per partition.
import { useMemo } from 'react'
import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import type { GroupDetail, GroupPartition, LagHistory } from '../../../src-main/contract/views/groups.ts'
import { fillGaps } from '../../../src-main/shared/past-lag.ts'
import { useCall } from '../../bridge/use-call.ts'
import { toSamplePoint, toStoredLagPoints } from '../../charts/lag-points.ts'
import type { ChartPoint } from '../../charts/series.ts'
import { Sparkline } from '../../charts/sparkline.tsx'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { PartitionBadge, partitionColour, type Tone } from '../../widgets/display/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { formatCatchUp, hasConsumers } from './lag-text.ts'
import { alarmTone } from '../../common/monitoring/group-findings.tsx'
import { partitionName } from '../../common/topics/partition-name.ts'
import { consumerNames } from '../../../src-main/shared/wording/member-name.ts'
import { formatLag, formatTimeLag } from '../../../src-main/shared/wording/lag-text.ts'
import { knownLagMs, secondsToCatchUp, toLag } from '../../../src-main/contract/lag.ts'
import { type OffsetField, renderOffset } from './offset-links.tsx'
import { texts } from './texts.ts'

const words = texts.partitions

export interface PartitionRow extends GroupPartition {
  readonly member: string | null
  /** How fast the lag is growing, in records; negative if it is shrinking. */
  readonly growthPerSecond: number | null
  readonly secondsToCatchUp: number | null
  readonly isKeepingUp: boolean
  readonly hasConsumer: boolean
  /** The partition is stalled or blocked, or the group has a problem or risk but no such partition. */
  readonly hasProblem: boolean
  /** Set if the diagnosis found the partition stalled or blocked. */
  readonly tone: Tone | undefined
  /** 0 if the partition is stalled or blocked, and otherwise unknown. */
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
  rebuilt: LagHistory | null = null,
): readonly PartitionRow[] => {
  const { partitions, members, summary } = detail
  const { recentOf, recentPeak } = readRecentLags(history && mergeRecent(history, rebuilt))
  const tone = alarmTone(diagnosis?.findings[0])
  // `standing` lists the stalled partitions, and `held` those that are blocked by an open transaction.
  const stopped = new Set([...(diagnosis?.standing ?? []), ...(diagnosis?.held ?? [])].map(partitionName))
  const keepingUp = new Set(diagnosis?.keepingUp)
  // A time to catch up is shown only if the whole group's lag is shrinking. One partition's lag falls with every commit anyway.
  const isShrinking = diagnosis?.trend === 'shrinking'
  // A committed offset past the end gives a negative lag, which is sorted by its size.
  const sortLagOf = (it: GroupPartition) => (keepingUp.has(partitionName(it)) ? 0 : Math.abs(it.lag ?? 0))
  return partitions
    .toSorted((a, b) => sortLagOf(b) - sortLagOf(a))
    .map(it => {
      const consumers = consumerNames(detail, it)
      const growthPerSecond = growth.get(`${it.topic}/${it.partition}`) ?? null
      const isStopped = stopped.has(partitionName(it))
      return {
        ...it,
        member: consumers.length === 0 ? null : consumers.join(', '),
        growthPerSecond,
        committedPerSecond: isStopped ? 0 : null,
        hasProblem: isStopped || (tone !== undefined && stopped.size === 0),
        tone: isStopped ? tone : undefined,
        // A group without members may still have consumers that commit.
        hasConsumer: consumers.length > 0 || (members.length === 0 && hasConsumers(summary)),
        secondsToCatchUp: isShrinking ? secondsToCatchUp(toLag(it.lag), growthPerSecond) : null,
        isKeepingUp: keepingUp.has(partitionName(it)),
        recent: () => recentOf(it),
        recentPeak,
      }
    })
}

/** The lowest value for the top of the sparklines, so that a tiny lag does not look like a spike. */
const recentPeakMin = 10

/** If sampling began within the last five minutes, as after a restart, this prepends the stored samples from before. */
export function useRecentHistory(connection: string, group: string, live: LagHistory | null): LagHistory | null {
  const firstMs = live?.samples[0]?.atMs ?? 0
  const isShort = firstMs > recentMs && (live?.samples.at(-1)?.atMs ?? 0) - firstMs < recentMs
  const range = { fromMs: Math.floor(firstMs - recentMs), toMs: Math.floor(firstMs) - 1 }
  const stored = useCall('groups.lagHistory', isShort ? { connection, group, ...range } : null).data
  return useMemo(() => {
    if (live === null || stored === undefined) return live
    const earlier = stored.samples.filter(it => it.isTotalOnly !== true)
    const gapSinceMs = earlier.at(-1)?.atMs
    if (gapSinceMs === undefined) return live
    const samples = live.samples.map((it, index) => (index === 0 ? { ...it, gapSinceMs } : it))
    return fillGaps({ ...live, samples }, { ...stored, samples: earlier })
  }, [live, stored])
}

function mergeRecent(live: LagHistory, rebuilt: LagHistory | null): LagHistory {
  const fromMs = (live.samples.at(-1)?.atMs ?? Number.POSITIVE_INFINITY) - recentMs
  const keepRecent = (history: LagHistory) => ({ ...history, samples: history.samples.filter(it => it.atMs >= fromMs) })
  return rebuilt === null ? keepRecent(live) : fillGaps(keepRecent(live), keepRecent(rebuilt))
}

function readRecentLags(history: LagHistory | null) {
  const samples = history?.samples ?? []
  const indexes = new Map(history?.partitions.map((it, index) => [partitionName(it), index]))
  return {
    recentPeak: samples.reduce(
      (peak, { lags }) => lags.reduce<number>((max, lag) => Math.max(max, lag ?? 0), peak),
      recentPeakMin,
    ),
    recentOf(partition: GroupPartition): readonly ChartPoint[] {
      const index = indexes.get(partitionName(partition))
      return index === undefined ? [] : toStoredLagPoints(samples, it => toSamplePoint(it, it.lags[index] ?? null))
    },
  }
}

const offsetColumn = (connection: string, id: OffsetField, title: string): Column<PartitionRow> => ({
  id,
  title,
  widthPx: 92,
  align: 'end',
  mono: true,
  value: row => row[id],
  render: row => renderOffset(connection, row, id),
})

/** A narrow table drops the columns that have `spare`, lowest number first. `value` is used for sorting, and `render` for display. */
export const buildLagColumns = (connection: string): readonly Column<PartitionRow>[] => [
  {
    id: 'partition',
    title: words.partition,
    widthPx: 76,
    value: ({ partition }) => partition,
    render: ({ partition }) => <PartitionBadge partition={partition} />,
  },
  {
    id: 'topic',
    title: words.topic,
    widthPx: 100,
    grows: true,
    isName: true,
    mono: true,
    value: ({ topic }) => topic,
  },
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
  offsetColumn(connection, 'committed', words.committed),
  { ...offsetColumn(connection, 'startOffset', words.start), hiddenAtFirst: true },
  { ...offsetColumn(connection, 'endOffset', words.end), spare: 1 },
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
    value: row => (row.lag === 0 ? null : knownLagMs(row)),
    render: row => (row.lag === 0 ? '—' : formatTimeLag({ ...row, lag: toLag(row.lag) })),
    hint: words.ageHint,
  },
  {
    id: 'catchUp',
    title: words.catchUp,
    spare: 2,
    widthPx: 110,
    align: 'end',
    value: ({ lag, secondsToCatchUp, growthPerSecond }) => {
      if (lag === 0) return 0
      // A partition that has a known trend but is not catching up sorts as the slowest.
      return secondsToCatchUp ?? (growthPerSecond === null ? null : Number.MAX_SAFE_INTEGER)
    },
    render: row => (row.lag === 0 ? '—' : formatCatchUp({ ...row, lag: toLag(row.lag), isPastEnd: (row.lag ?? 0) < 0 })),
    hint: words.catchUpHint,
  },
]

/** A share group has no committed offsets, and several members may consume one partition. */
export const buildShareLagColumns = (connection: string): readonly Column<PartitionRow>[] =>
  buildLagColumns(connection).map(column => {
    if (column.id === 'committed') return { ...column, title: words.startOffset, hint: words.startOffsetHint }
    return column.id === 'member' ? { ...column, title: words.members } : column
  })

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
