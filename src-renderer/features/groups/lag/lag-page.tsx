import { useEffect, useMemo, useRef, useState } from 'react'
import type { GroupSummary } from '../../../../src-main/contract/views/groups.ts'
import { unknownLag } from '../../../../src-main/contract/lag.ts'
import { useStoredTotalLag } from '../../../common/monitoring/use-stored-lag.ts'
import { useRates } from '../../../bridge/use-rates.ts'
import { withStoredLag } from '../../../charts/flow.ts'
import { toLagPoint } from '../../../charts/lag-points.ts'
import { useGroups, useGroupsSelector } from '../../../bridge/use-groups.ts'
import { useMayBeLimited } from '../../../common/cluster/connections.ts'
import { listAffectedGroups, needsAttention } from '../../../../src-main/shared/group-findings.ts'
import { useFinding } from '../../../common/monitoring/diagnosis.ts'
import { levelTones } from '../../../common/monitoring/group-findings.tsx'
import { SamplingNote } from '../../../common/monitoring/sampling-note.tsx'
import { useOnScreen } from '../../../common/monitoring/use-on-screen.ts'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { FindingLink } from '../../../navigation/finding-link.tsx'
import { PictureButton, RangeTools } from '../../../charts/chart-tools.tsx'
import { greatestValue, newestRange, type ChartSeries, type TimeRange } from '../../../charts/series.ts'
import { useShownRange, type ShownRange } from '../../../charts/shown-range.ts'
import { routeId } from '../../../navigation/route.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { isBoolean, useRemembered } from '../../../preferences/use-remembered.ts'
import { Bar, Grow, Page, Scroll, Title } from '../../../widgets/layout/layout.tsx'
import { Segmented } from '../../../widgets/controls/segmented.tsx'
import { EmptyState, Loaded } from '../../../widgets/display/states.tsx'
import { StableHeight } from '../../../widgets/layout/stable-height.tsx'
import { includeGroupId } from '../lag-text.ts'
import { texts } from '../texts.ts'
import { useGroupColours } from './group-colours.ts'
import { FetchLagList } from './fetch-lag-list.tsx'
import { GroupLegend } from './group-legend.tsx'
import { LagCharts } from './lag-charts.tsx'
import { buildGroupSeries, findLaggiestGroups, type LagUnit } from './lag-lines.ts'
import { LagOverview } from './lag-overview.tsx'
import { LagExplanationPanel } from './lag-explanation-panel.tsx'
import { useLagLines, type LagLine } from './use-lag-lines.ts'
import { useRebalanceMarks } from '../../../timeline/use-rebalance-marks.ts'
import styles from './lag.module.css'

const pageTexts = texts.lagPage
const isUnit = (value: unknown): value is LagUnit => value === 'count' || value === 'time'
const isLayout = (value: unknown): value is 'together' | 'apart' => value === 'together' || value === 'apart'

/** Charts the lag of all groups on one time axis. Dragging over a peak explains what happened during it. */
export function LagPage({ connection }: { readonly connection: string }) {
  // An external cluster silently omits the groups that the user may not describe.
  const mayHaveHiddenGroups = useMayBeLimited(connection)
  const [unit, setUnit] = useRemembered<LagUnit>('lag.unit', 'count', isUnit)
  const [layout, setLayout] = useRemembered<'together' | 'apart'>('lag.layout', 'together', isLayout)
  const shownRange = useShownRange(routeId({ kind: 'lag', connection }))
  // `zoom` is the range that the user has dragged over, or null.
  const { zoom } = shownRange
  const { state, nowMs, series, legend } = useChart(connection, shownRange, unit)
  // `lines` has the lag history of each group, and `colours` an entry for each group that is drawn.
  const { lines, range, groups, colours } = legend
  // Null selects the rebalances of all drawn groups, and not of a single one.
  const rebalanceMarks = useRebalanceMarks(connection, null, range, colours)
  const chartsElement = useRef<HTMLDivElement>(null)
  return (
    <Page label={pageTexts.page}>
      <Bar isOpen>
        <Title>{pageTexts.title}</Title>
        <Grow />
        <Segmented label={pageTexts.layout} options={pageTexts.layouts} value={layout} onChange={setLayout} />
        <Segmented label={texts.lag.unit} options={pageTexts.units} value={unit} onChange={setUnit} />
        <RangeTools {...shownRange} />
        <PictureButton box={chartsElement} zoom={zoom} title={pageTexts.title} lines={series} />
      </Bar>
      {zoom === null && (
        <StableHeight>
          <WorstFinding connection={connection} lines={lines} />
        </StableHeight>
      )}
      <Loaded state={state} lines={10} hasChart>
        {() =>
          lines.length === 0 ? (
            <EmptyState title={mayHaveHiddenGroups ? texts.groups.noneVisible : texts.groups.none}>
              {mayHaveHiddenGroups ? texts.groups.noneVisibleHint : texts.groups.noneHint}
            </EmptyState>
          ) : (
            <Scroll>
              <div className={styles.whole}>
                <div className={styles.page}>
                  <div ref={chartsElement} className={styles.charts}>
                    <LagCharts
                      series={series}
                      marks={rebalanceMarks}
                      range={range}
                      unit={unit}
                      isApart={layout === 'apart'}
                      onZoom={shownRange.setZoom}
                      onOpen={atMs => openMessages(connection, { series, groups, atMs })}
                    />
                    <LagOverview connection={connection} group={null} nowMs={nowMs} shown={shownRange} />
                    {zoom === null && (
                      <p className="muted">
                        {pageTexts.dragHint} <SamplingNote connection={connection} />
                      </p>
                    )}
                  </div>
                  <GroupLegend connection={connection} {...legend} />
                </div>
                {zoom !== null && (
                  <PeakExplanation connection={connection} lines={lines} drawnGroups={new Set(colours.keys())} range={zoom} />
                )}
              </div>
            </Scroll>
          )
        }
      </Loaded>
      <FetchLagList connection={connection} />
    </Page>
  )
}

/** Shows the most severe finding (diagnosed issue) of all groups. It is about the present, so it is hidden during a zoom into the past. */
function WorstFinding({ connection, lines }: { readonly connection: string; readonly lines: readonly LagLine[] }) {
  const worstFinding = useFinding(connection, it => needsAttention(it) && listAffectedGroups(it).length > 0)
  const group = worstFinding?.groups[0] ?? ''
  const otherAffectedCount = useGroupsSelector(
    connection,
    list => list?.groups.filter(it => it.finding !== null && needsAttention(it.finding) && it.group !== group).length ?? 0,
  )
  if (worstFinding === undefined) return null
  const { level, sentence, evidence, about } = worstFinding
  const chartedGroups = lines.map(line => line.group)
  return (
    <PageHead
      tone={levelTones[level]}
      main={includeGroupId(sentence, group, chartedGroups)}
      rest={otherAffectedCount === 0 ? '' : pageTexts.others(otherAffectedCount)}
      note={evidence}
      wraps
    >
      <FindingLink connection={connection} about={about} isButton />
    </PageHead>
  )
}

/** A series id that cannot collide with a group id. */
const totalId = '\u0000total'

/** Returns the series to draw, and the props of the legend that selects them. */
function useChart(connection: string, { spanMs, zoom }: ShownRange, unit: LagUnit) {
  const { lines, nowMs, state } = useLagLines(connection, spanMs, zoom)
  const groupList = useGroups(connection)
  const deletedGroups = useMemo(() => findDeletedGroups(lines, groupList), [groupList, lines])
  // A line's `records` are the points of its lag, measured in records.
  const oldestPointMs = Math.min(nowMs, ...lines.map(line => line.records[0]?.atMs ?? nowMs))
  const range = useMemo(() => zoom ?? newestRange(nowMs, spanMs, oldestPointMs), [zoom, nowMs, spanMs, oldestPointMs])
  // Until the user toggles a group, those with the highest lag are drawn.
  const [userSelection, setUserSelection] = useState<readonly string[] | null>(null)
  const [isTotalShown, setTotalShown] = useRemembered('lag.total', false, isBoolean)
  const selectedGroups = useMemo(
    () => userSelection ?? findLaggiestGroups(lines, range, deletedGroups),
    [userSelection, lines, range, deletedGroups],
  )
  const colours = useGroupColours(connection, selectedGroups)
  // A large cluster has too many groups to sample them all in each poll, so the sampler is told which ones are on screen.
  const reportVisible = useOnScreen(connection)
  useEffect(() => reportVisible({ groups: selectedGroups }), [reportVisible, selectedGroups])
  // Time lags cannot be added up, and the total of one group would only repeat its line.
  const hasTotal = unit === 'count' && lines.length > 1
  const total = useTotalSeries(connection, hasTotal ? range : null)
  const series = useMemo(
    () => [...(isTotalShown && total !== undefined ? [total] : []), ...buildGroupSeries(lines, colours, unit)],
    [isTotalShown, total, lines, colours, unit],
  )
  const onToggle = (group: string) =>
    setUserSelection(selectedGroups.includes(group) ? selectedGroups.filter(it => it !== group) : [...selectedGroups, group])
  const onToggleTotal = () => setTotalShown(!isTotalShown)
  const legend = {
    lines,
    range,
    groups: groupList?.groups ?? [],
    deleted: deletedGroups,
    colours,
    onToggle,
    total,
    totalNow: groupList?.lag ?? unknownLag,
    isTotalShown,
    onToggleTotal,
  }
  return { state, nowMs, series, legend }
}

/** Returns the groups that still have a line, but no longer exist. A group that is missing from an incomplete list may still exist. */
function findDeletedGroups(lines: readonly LagLine[], groupList: ReturnType<typeof useGroups>): Set<string> {
  const isListComplete = groupList !== undefined && groupList.isWhole && groupList.missing.length === 0
  if (!isListComplete) return new Set()
  return new Set(lines.map(it => it.group).filter(group => groupList.find(group) === undefined))
}

/**
 * Returns the total lag of all groups, as on the Overview page, or undefined without a range. It is loaded separately, because
 * this page only has the lines of the groups with the highest lag.
 */
function useTotalSeries(connection: string, range: TimeRange | null): ChartSeries | undefined {
  const live = useRates(connection)
  const stored = useStoredTotalLag(connection, range)
  const series = useMemo(
    () => ({ id: totalId, name: pageTexts.total, colour: 'var(--muted)', points: withStoredLag(live.map(toLagPoint), stored) }),
    [live, stored],
  )
  return range === null ? undefined : series
}

interface PeakExplanationProps {
  readonly connection: string
  readonly lines: readonly LagLine[]
  readonly drawnGroups: ReadonlySet<string>
  readonly range: TimeRange
}

/** Explains the selected range for the group with the highest lag in it. */
function PeakExplanation({ connection, lines, drawnGroups, range }: PeakExplanationProps) {
  const drawnLines = lines.filter(line => drawnGroups.has(line.group))
  const worstLine = findLineWithHighestPeak(drawnLines, range)
  return worstLine === undefined ? null : (
    <LagExplanationPanel connection={connection} range={range} group={worstLine.group} records={worstLine.records} />
  )
}

/** Returns undefined if no group had any lag in the range. */
function findLineWithHighestPeak(lines: readonly LagLine[], range: TimeRange): LagLine | undefined {
  let worstLine: LagLine | undefined
  let highestPeak = 0
  for (const line of lines) {
    const peak = greatestValue(line.records, range)
    if (peak <= highestPeak) continue
    worstLine = line
    highestPeak = peak
  }
  return worstLine
}

interface ChartClick {
  readonly series: readonly ChartSeries[]
  readonly groups: readonly GroupSummary[]
  readonly atMs: number
}

const clickToleranceMs = 15_000

/** Opens the records produced at that time, in the topic of the group with the highest lag. */
function openMessages(connection: string, { series, groups, atMs }: ChartClick): void {
  const clickedRange = { fromMs: atMs - clickToleranceMs, toMs: atMs + clickToleranceMs }
  const worstSeries = [...series]
    .sort((a, b) => greatestValue(b.points, clickedRange) - greatestValue(a.points, clickedRange))
    .find(it => it.id !== totalId)
  const group = groups.find(it => it.group === worstSeries?.id)
  const topic = group?.worstLag?.topic ?? group?.topics[0]
  if (topic !== undefined)
    openPage({ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'time', timestampMs: Math.round(atMs) } })
}
