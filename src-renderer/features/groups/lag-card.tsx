// The lag chart on a group's page. It shows either the lag in records (unit `count`), as a total and per partition, or the age of
// the oldest unconsumed record (unit `time`).
// A smaller chart below it has the produce and consume rates.
import { useMemo, useRef, useState, type ReactNode } from 'react'
import { Download } from 'lucide-react'
import { formatRate } from '../../../src-main/shared/text/numbers.ts'
import { hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { useCall } from '../../bridge/use-call.ts'
import { appendLineStyles, ChartKey, ChartLegend, useSeriesChoice } from '../../charts/chart-legend.tsx'
import { PictureButton } from '../../charts/chart-tools.tsx'
import { RangeTools } from '../../common/time/range-tools.tsx'
import { findClickedPoint, newestRange, type TimeRange } from '../../charts/series.ts'
import { useShownRange } from '../../common/time/shown-range.ts'
import { formatChartCount } from '../../charts/ticks.ts'
import { TimeChart } from '../../charts/time-chart.tsx'
import { useWindowHeight } from '../../widgets/layout/use-width.ts'
import { useLastDefined } from '../../widgets/use-debounced.ts'
import { PastLagNote } from '../../common/monitoring/past-lag-note.tsx'
import type { RebuiltLag } from '../../common/monitoring/use-past-lag.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { Grow } from '../../widgets/layout/layout.tsx'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { Banner, EmptyState, Skeleton } from '../../widgets/display/states.tsx'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { downloadText, fileNameOf } from '../../common/files/file-transfer.ts'
import { useTabPreference } from '../../preferences/use-tab-preference.ts'
import { lagUnitField } from './lag/use-lag-chart.ts'
import { LagOverview } from './lag/lag-overview.tsx'
import { LagExplanationPanel } from './lag/lag-explanation-panel.tsx'
import { useRebalanceMarks } from '../../timeline/use-rebalance-marks.ts'
import { formatLagAsCsv, formatLagAsJson, mergeLagHistory, type LagFeed, type MergedLag } from './lag-feed.ts'
import { formatAge } from './lag-text.ts'
import { texts } from './texts.ts'
import styles from './groups.module.css'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { CommitStrip, SkipBanners } from './commit-strip.tsx'
import { findChartStartMs } from './past-lag.ts'
import { useWaitingRecords } from './waiting-records.tsx'
import { buildGroupLagSeries, buildRateSeries, buildTotalLagSeries, isTotalOnlySample } from './lag-card-series.ts'
import type { GroupDiagnosis } from '../../../src-main/contract/views/findings.ts'
import { EarlierFindings } from '../../common/monitoring/folded-findings.tsx'
import { alarmTone } from '../../common/monitoring/group-findings.tsx'
import { buildFindingSpans } from './finding-lifetimes.ts'

const lagTexts = texts.lag

/** The height of the rest of the page: the summary, the key figures, the rates and four partition rows. */
const otherPartsPx = 600
const rateChartPx = 88
const chartMinPx = 220
const chartMaxPx = 480

/** The chart's labels and number format for each unit. */
const chartFormats = {
  count: { label: lagTexts.countChart, formatValue: formatChartCount, unit: 'number', unitText: lagTexts.countUnit },
  time: { label: lagTexts.timeChart, formatValue: formatAge, unit: 'milliseconds' },
} as const

/** The tooltip must not round a slow rate to 0. */
const formatChartRate = (value: number, top?: number) => (top === undefined ? formatRate(value) : formatChartCount(value, top))

interface LagCardProps {
  readonly connection: string
  readonly group: string
  /** The live samples of the group's lag. */
  readonly feed: LagFeed
  /** Shown above the chart. */
  readonly figures: ReactNode
  readonly past: RebuiltLag
  readonly topics: readonly string[]
  readonly diagnosis: GroupDiagnosis | undefined
}

/** While the chart is zoomed, two panels appear below it: a small overview of the whole period, and an explanation of the zoomed range. */
export function LagCard({ connection, group, feed, figures, past, topics, diagnosis }: LagCardProps) {
  const [unit, setUnit] = useTabPreference(lagUnitField)
  const shownRange = useShownRange()
  // The chart shows the last `spanMs`, or the range `zoom` if the user has zoomed in.
  const { spanMs, zoom, setZoom } = shownRange
  const storedHistory = useStoredLag(connection, group, spanMs, zoom)
  // The previous range's samples stay while the next ones are loading.
  const stored = useLastDefined(storedHistory.data) ?? null
  const history = useMemo(() => mergeLagHistory(stored, feed.history, past.history, past.skips), [stored, feed.history, past])
  const lastMs = history.moments.at(-1)?.atMs ?? 0
  const pasts = useMemo(() => [past], [past])
  const firstMs = findChartStartMs(history.moments.find(it => !('isGap' in it) && it.isRebuilt !== true)?.atMs ?? 0, pasts)
  const range = useMemo(() => zoom ?? newestRange(lastMs, spanMs, firstMs), [zoom, lastMs, spanMs, firstMs])
  const [choice, setChoice] = useSeriesChoice()
  const { legendSeries, drawnSeries, listByLag, partitionCount } = useMemo(
    () => buildGroupLagSeries(history, { unit, range, choice }),
    [history, unit, range, choice],
  )
  const rateSeries = useMemo(() => buildRateSeries(history), [history])
  const totalPoints = useMemo(() => buildTotalLagSeries(history).points, [history])
  const allSeries = [...drawnSeries, ...rateSeries]
  const marks = useRebalanceMarks(connection, group, range)
  const heightPx = Math.min(chartMaxPx, Math.max(chartMinPx, useWindowHeight() - otherPartsPx))
  const chart = useRef<HTMLDivElement>(null)
  const waiting = useWaitingRecords(connection)
  const onOpen = (atMs: number) => waiting.open(group, topics, findClickedPoint(totalPoints, atMs, range)?.atMs ?? atMs)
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
          <PictureButton
            box={chart}
            zoom={zoom}
            title={appendLineStyles(lagTexts.pictureTitle(group), allSeries, range)}
            lines={allSeries}
          />
          <ExportMenu group={group} history={history} />
        </div>
        <SkipBanners pasts={pasts} range={range} />
        {feed.problem !== null && <Banner tone="warn">{lagTexts.noSample(feed.problem.message)}</Banner>}
        {storedHistory.failure !== undefined && <Banner tone="warn">{lagTexts.noHistory(storedHistory.failure.message)}</Banner>}
      </StableHeight>
      {!hasAnythingToDraw(history) ? (
        <NoLag isWaiting={feed.history === null} />
      ) : (
        <div ref={chart}>
          <TimeChart
            range={range}
            marks={marks}
            spans={buildFindingSpans(diagnosis, range)}
            series={drawnSeries}
            onZoom={setZoom}
            onOpen={onOpen}
            openHint={waiting.hint}
            {...chartFormats[unit]}
            heightPx={heightPx}
          />
          <TimeChart
            label={lagTexts.rateChart}
            range={range}
            series={rateSeries}
            onZoom={setZoom}
            onOpen={onOpen}
            formatValue={formatChartRate}
            unitText={lagTexts.ratesNote}
            hasTimes={false}
            heightPx={rateChartPx}
          />
        </div>
      )}
      <CommitStrip pasts={pasts} range={range} />
      <div className={styles.chartFoot}>
        {hasAnythingToDraw(history) && <ChartKey named={rateSeries} series={allSeries} range={range} />}
        <PastLagNote connection={connection} pasts={pasts} range={zoom ?? { fromMs: lastMs - spanMs, toMs: lastMs }} />
      </div>
      {unit === 'count' && <OmissionsNote history={history} range={range} />}
      <LagOverview connection={connection} group={group} nowMs={lastMs} shown={shownRange} pasts={pasts} />
      {zoom !== null && (
        <LagExplanationPanel connection={connection} group={group} range={zoom} records={totalPoints} past={past} />
      )}
      <EarlierFindings findings={diagnosis?.earlier?.filter(it => alarmTone(it) !== undefined) ?? []} />
      {waiting.dialog}
    </section>
  )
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

/** A history without partitions can still be drawn if some sample knows the total lag. */
function hasAnythingToDraw({ partitions, moments }: MergedLag): boolean {
  if (partitions.length > 0) return moments.length > 0
  return moments.some(moment => !('isGap' in moment) && moment.lag.kind !== 'unknown')
}

/** Says what the chart leaves out: samples that were thinned out, samples that have only the total lag, and omitted partitions. */
function OmissionsNote({ history, range }: { readonly history: MergedLag; readonly range: TimeRange }) {
  const { partitions, moments, omittedPartitions = 0, isDownsampled } = history
  const hasTotalOnlySamples = moments.some(it => isTotalOnlySample(it) && it.atMs >= range.fromMs && it.atMs <= range.toMs)
  // A single partition is drawn from the total, so its line lacks nothing.
  const hasIncompletePartitionLines = hasTotalOnlySamples && partitions.length !== 1
  const notes = [
    ...(isDownsampled === true ? [lagTexts.downsampled] : []),
    ...(hasIncompletePartitionLines ? [lagTexts.sparsePartitions] : []),
    ...(omittedPartitions > 0 ? [lagTexts.omitted(partitions.length, partitions.length + omittedPartitions)] : []),
  ]
  return notes.length === 0 ? null : <p className="muted">{notes.join(' ')}</p>
}

/** `isWaiting` is true until the first live samples have arrived. */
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
