// The lag chart on a group's page. It shows either the lag in records (unit `count`), as a total and per partition, or the age of
// the oldest unconsumed record (unit `time`).
// It merges the stored history with the live samples. The lines are interrupted at gaps, in which nothing was sampled.
import { useMemo, useRef, useState, type ReactNode } from 'react'
import { Download } from 'lucide-react'
import { hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { toLagPoint } from '../../charts/lag-points.ts'
import { useCall } from '../../bridge/use-call.ts'
import { ChartLegend, linesMax, noChoice, type SeriesChoice } from '../../charts/chart-legend.tsx'
import { PictureButton, RangeTools } from '../../charts/chart-tools.tsx'
import { newestRange, withDistinctColours, type ChartSeries, type TimeRange, type ChartPoint } from '../../charts/series.ts'
import { useShownRange } from '../../charts/shown-range.ts'
import { formatChartCount } from '../../charts/ticks.ts'
import { TimeChart } from '../../charts/time-chart.tsx'
import { useWindowHeight } from '../../widgets/layout/use-width.ts'
import { openPage } from '../../navigation/tabs.ts'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { Grow } from '../../widgets/layout/layout.tsx'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { Banner, EmptyState, Skeleton } from '../../widgets/display/states.tsx'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { downloadText, fileNameOf } from '../../common/files/file-transfer.ts'
import { LagOverview } from './lag/lag-overview.tsx'
import { LagExplanationPanel } from './lag/lag-explanation-panel.tsx'
import { useRebalanceMarks } from '../../timeline/use-rebalance-marks.ts'
import {
  formatLagAsCsv,
  formatLagAsJson,
  mergeLagHistory,
  rankPartitionsByLag,
  type LagFeed,
  type MergedLag,
} from './lag-feed.ts'
import { formatAge } from './lag-text.ts'
import { texts } from './texts.ts'
import styles from './groups.module.css'
import { partitionName } from '../../common/topics/partition-name.ts'
import { partitionColour } from '../../widgets/display/marks.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'

const lagTexts = texts.lag

/** The height of the rest of the page: the summary, the key figures and six partition rows. */
const otherPartsPx = 540
const chartMinPx = 220
const chartMaxPx = 480

/** A partition's colour follows from its number. If two topics share a number, one line gets another colour from this palette. */
const palette = Array.from({ length: 8 }, (_, partition) => partitionColour(partition))

type Unit = 'count' | 'time'
const isUnit = (value: unknown): value is Unit => value === 'count' || value === 'time'

interface LagCardProps {
  readonly connection: string
  readonly group: string
  /** The live samples of the group's lag. */
  readonly feed: LagFeed
  /** Shown above the chart. */
  readonly figures: ReactNode
  /** The topic to open when the chart is clicked. */
  readonly topic: string | undefined
}

/** While the chart is zoomed, two panels appear below it: a small overview of the whole period, and an explanation of the zoomed range. */
export function LagCard({ connection, group, feed, figures, topic }: LagCardProps) {
  const [unit, setUnit] = useRemembered<Unit>('lag.unit', 'count', isUnit)
  const shownRange = useShownRange()
  // The chart shows the last `spanMs`, or the range `zoom` if the user has zoomed in.
  const { spanMs, zoom, setZoom } = shownRange
  const storedHistory = useStoredLag(connection, group, spanMs, zoom)
  const history = useMemo(() => mergeLagHistory(storedHistory.data ?? null, feed.history), [storedHistory.data, feed.history])
  // A moment is either a sample or the start of a gap. Both times are 0 while the history is empty.
  const lastMs = history.moments.at(-1)?.atMs ?? 0
  const firstMs = history.moments[0]?.atMs ?? 0
  const range = useMemo(() => zoom ?? newestRange(lastMs, spanMs, firstMs), [zoom, lastMs, spanMs, firstMs])
  // The partitions that the user has picked or hidden in the legend.
  const [choice, setChoice] = useState(noChoice)
  const { legendSeries, drawnSeries, listByLag, partitionCount } = useSeries(history, { unit, range, choice })
  const rebalanceMarks = useRebalanceMarks(connection, group, range)
  const heightPx = Math.min(chartMaxPx, Math.max(chartMinPx, useWindowHeight() - otherPartsPx))
  const isCount = unit === 'count'
  const chart = useRef<HTMLDivElement>(null)
  const openMessages = (atMs: number) =>
    topic !== undefined &&
    openPage({ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'time', timestampMs: Math.round(atMs) } })
  return (
    <section className={styles.chart} aria-label={lagTexts.card}>
      <StableHeight>
        <div className={styles.tools}>
          {figures}
          <Grow />
          <RangeTools {...shownRange} />
        </div>
        <div className={styles.tools}>
          <ChartLegend
            listed={legendSeries}
            choice={choice}
            onChoice={setChoice}
            all={listByLag}
            allCount={partitionCount}
            noun={texts.partitions.rowNoun}
          />
          <Grow />
          <Segmented label={lagTexts.unit} options={lagTexts.units} value={unit} onChange={setUnit} />
          <PictureButton box={chart} zoom={zoom} title={lagTexts.pictureTitle(group)} lines={drawnSeries} />
          <ExportMenu group={group} history={history} />
        </div>
        {feed.problem !== null && <Banner tone="warn">{lagTexts.noSample(feed.problem.message)}</Banner>}
        {storedHistory.failure !== undefined && <Banner tone="warn">{lagTexts.noHistory(storedHistory.failure.message)}</Banner>}
      </StableHeight>
      {!hasAnythingToDraw(history) ? (
        <NoLag isWaiting={feed.history === null} />
      ) : (
        <div ref={chart}>
          <TimeChart
            range={range}
            marks={rebalanceMarks}
            series={drawnSeries}
            onZoom={setZoom}
            onOpen={openMessages}
            openHint={lagTexts.openHint}
            label={isCount ? lagTexts.countChart : lagTexts.timeChart}
            formatValue={isCount ? formatChartCount : formatAge}
            unit={isCount ? 'number' : 'milliseconds'}
            {...(isCount ? { unitText: lagTexts.countUnit } : {})}
            heightPx={heightPx}
          />
        </div>
      )}
      {isCount && <OmissionsNote history={history} range={range} />}
      <LagOverview connection={connection} group={group} nowMs={lastMs} shown={shownRange} />
      {zoom !== null && (
        <LagExplanationPanel connection={connection} group={group} range={zoom} records={buildTotalSeries(history).points} />
      )}
    </section>
  )
}

interface SeriesOptions {
  readonly unit: Unit
  readonly range: TimeRange
  readonly choice: SeriesChoice
}

/**
 * Builds the lines of the chart:
 * - `legendSeries`: the total lag, and the partitions that the user has picked, or else those with the highest lag. For the unit `time`,
 *   it is a single line.
 * - `drawnSeries`: the same, without the lines that the user has hidden.
 * - `listByLag`: returns all partitions, highest lag first, for the user to pick from.
 */
function useSeries(history: MergedLag, { unit, range, choice }: SeriesOptions) {
  return useMemo(() => {
    const partitionSeries = unit === 'count' ? buildPartitionSeries(history) : []
    const listByLag = () => rankPartitionsByLag(history, range).flatMap(index => partitionSeries[index] ?? [])
    const { chosen: chosenIds, hidden: hiddenIds } = choice
    const partitionIds = new Set(chosenIds ?? listTopIds(listByLag()))
    const legendSeries = unit === 'count' ? withTotalSeries(history, partitionSeries, partitionIds) : buildAgeSeries(history)
    return {
      listByLag,
      partitionCount: partitionSeries.length,
      legendSeries,
      drawnSeries: legendSeries.filter(({ id }) => !hiddenIds.has(id)),
    }
  }, [history, unit, range, choice])
}

/** Takes as many series as the chart can draw. */
const listTopIds = (series: readonly ChartSeries[]): string[] => series.slice(0, linesMax).map(({ id }) => id)

/** Returns the total and the given partitions. A single partition equals the total, so one line with its name represents both. */
function withTotalSeries(
  history: MergedLag,
  partitions: readonly ChartSeries[],
  ids: ReadonlySet<string>,
): readonly ChartSeries[] {
  const total = buildTotalSeries(history)
  if (partitions.length === 1) return partitions.map(({ id, name }) => ({ ...total, id, name }))
  const selectedSeries = partitions.filter(({ id }) => ids.has(id))
  return [total, ...withDistinctColours(selectedSeries, palette)]
}

/** A zoomed range is loaded with this margin, so that the line of a rarely polled group reaches its edges. */
const zoomMarginMs = 15 * minuteMs

/** Loads the stored history. The range is rounded to minutes, so that it doesn't trigger a new call on every render. */
function useStoredLag(connection: string, group: string, spanMs: number, zoom: TimeRange | null) {
  const [openedAtMs] = useState(() => Date.now())
  const exactFromMs = zoom === null ? openedAtMs - spanMs : zoom.fromMs - zoomMarginMs
  const fromMs = Math.max(0, Math.floor(exactFromMs / minuteMs) * minuteMs)
  const toMs = zoom === null ? null : Math.ceil((zoom.toMs + zoomMarginMs) / minuteMs) * minuteMs
  const refreshMs = spanMs <= hourMs ? 30_000 : 120_000
  return useCall('groups.lagHistory', { connection, group, fromMs, toMs }, { refreshMs })
}

/** A history without partitions may still have samples of the total lag. */
function hasAnythingToDraw({ partitions, moments }: MergedLag): boolean {
  if (partitions.length > 0) return moments.length > 0
  return moments.some(moment => !('isGap' in moment) && moment.lag.kind !== 'unknown')
}

/** Says what the chart leaves out: samples that were thinned out, samples that have only the total lag, and omitted partitions. */
function OmissionsNote({ history, range }: { readonly history: MergedLag; readonly range: TimeRange }) {
  const { partitions, moments, omittedPartitions = 0, isDownsampled } = history
  const hasTotalOnlySamples = moments.some(it => isTotalOnly(it) && it.atMs >= range.fromMs && it.atMs <= range.toMs)
  // A single partition is drawn from the total, so its line lacks nothing.
  const hasIncompletePartitionLines = hasTotalOnlySamples && partitions.length !== 1
  const notes = [
    ...(isDownsampled === true ? [lagTexts.downsampled] : []),
    ...(hasIncompletePartitionLines ? [lagTexts.sparsePartitions] : []),
    ...(omittedPartitions > 0 ? [lagTexts.omitted(partitions.length, partitions.length + omittedPartitions)] : []),
  ]
  return notes.length === 0 ? null : <p className="muted">{notes.join(' ')}</p>
}

function NoLag({ isWaiting }: { readonly isWaiting: boolean }) {
  if (isWaiting) return <Skeleton lines={5} />
  return <EmptyState title={lagTexts.none}>{lagTexts.noneHint}</EmptyState>
}

function ExportMenu({ group, history }: { readonly group: string; readonly history: MergedLag }) {
  const csvName = fileNameOf(group, 'lag', 'csv')
  const jsonName = fileNameOf(group, 'lag', 'json')
  const entries: MenuEntry[] = [
    { label: lagTexts.downloadCsv, run: () => downloadText(csvName, formatLagAsCsv(history), 'text/csv') },
    { label: lagTexts.downloadJson, run: () => downloadText(jsonName, formatLagAsJson(group, history), 'application/json') },
    { kind: 'separator' },
    { label: lagTexts.copyCsv, run: () => void copyText(formatLagAsCsv(history), lagTexts.copiedCsv) },
    { label: lagTexts.copyJson, run: () => void copyText(formatLagAsJson(group, history), lagTexts.copiedJson) },
  ]
  return (
    <Menu entries={entries} align="end">
      <IconButton label={lagTexts.export}>
        <Download aria-hidden />
      </IconButton>
    </Menu>
  )
}

/** A sample, or the start of a gap. */
type Moment = MergedLag['moments'][number]

/** Whether a sample was stored with only its total lag, and without the lags of the partitions. */
const isTotalOnly = (moment: Moment): boolean => !('isGap' in moment) && moment.isTotalOnly === true

const toPartitionPoints = (moments: readonly Moment[], index: number): ChartPoint[] =>
  moments.map(moment => ({ atMs: moment.atMs, value: 'isGap' in moment ? null : (moment.lags[index] ?? null) }))

/** Builds one series per partition, in records. Points are computed lazily, because there can be a thousand series of a thousand points. */
function buildPartitionSeries({ partitions, moments }: MergedLag): readonly ChartSeries[] {
  const hasOneTopic = new Set(partitions.map(it => it.topic)).size === 1
  const momentsWithPartitions = moments.filter(moment => !isTotalOnly(moment))
  return partitions.map((topicPartition, index) => {
    let points: readonly ChartPoint[] | undefined
    return {
      id: partitionName(topicPartition),
      name: hasOneTopic ? lagTexts.partition(topicPartition.partition) : partitionName(topicPartition),
      colour: partitionColour(topicPartition.partition),
      get points() {
        points ??= toPartitionPoints(momentsWithPartitions, index)
        return points
      },
    }
  })
}

/** Builds the area series for the total lag. */
const buildTotalSeries = ({ moments }: MergedLag): ChartSeries => ({
  id: 'total',
  name: lagTexts.total,
  colour: 'var(--behind)',
  isArea: true,
  points: moments.map(moment => ('isGap' in moment ? { atMs: moment.atMs, value: null } : toLagPoint(moment))),
})

/** Builds one series with the age of the oldest unconsumed record. The sampler does not record ages per partition. */
const buildAgeSeries = ({ moments }: MergedLag): readonly ChartSeries[] => [
  {
    id: 'age',
    name: lagTexts.oldestLine,
    colour: 'var(--behind)',
    isArea: true,
    points: moments.map(moment =>
      'isGap' in moment ? { atMs: moment.atMs, value: null } : { ...toLagPoint(moment), value: moment.lagMs },
    ),
  },
]
