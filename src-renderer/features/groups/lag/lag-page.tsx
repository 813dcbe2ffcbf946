import { useRef } from 'react'
import * as z from 'zod/mini'
import { useMayBeLimited } from '../../../common/cluster/connections.ts'
import { levelTones } from '../../../common/monitoring/group-findings.tsx'
import { SamplingNote } from '../../../common/monitoring/sampling-note.tsx'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { FindingLink } from '../../../navigation/finding-link.tsx'
import { PictureButton } from '../../../charts/chart-tools.tsx'
import { RangeTools } from '../../../common/time/range-tools.tsx'
import { Name } from '../../../widgets/display/name.tsx'
import { useShownRange } from '../../../common/time/shown-range.ts'
import { appendLineStyles, ChartKey } from '../../../charts/chart-legend.tsx'
import { PastLagNote, RebuildOffer } from '../../../common/monitoring/past-lag-note.tsx'
import { usePastLag } from '../../../common/monitoring/use-past-lag.ts'
import { Bar, Grow, Page, Scroll, Title } from '../../../widgets/layout/layout.tsx'
import { Segmented } from '../../../widgets/controls/segmented.tsx'
import { EmptyState, Loaded } from '../../../widgets/display/states.tsx'
import { StableHeight } from '../../../widgets/layout/stable-height.tsx'
import { includeGroupId } from '../lag-text.ts'
import groupStyles from '../groups.module.css'
import { CommitStrip, SkipBanners } from '../commit-strip.tsx'
import { useWaitingRecords } from '../waiting-records.tsx'
import { texts } from '../texts.ts'
import { savedField } from '../../../tab-state/tab-state.ts'
import { useTabPreference } from '../../../preferences/use-tab-preference.ts'
import { FetchLagList } from './fetch-lag-list.tsx'
import { GroupLink, WaitingNote } from './group-label.tsx'
import { findHeadlineWait, listHeadlineGroups, useLagCauses, type LagCauses } from './lag-causes.ts'
import { GroupLegend } from './group-legend.tsx'
import { LagCharts } from './lag-charts.tsx'
import { findClickedGroup, findExplainedLine, type ChartClick } from './lag-lines.ts'
import { LagOverview } from './lag-overview.tsx'
import { LagExplanationPanel } from './lag-explanation-panel.tsx'
import type { LagLine } from './use-lag-lines.ts'
import { useRebalanceMarks } from '../../../timeline/use-rebalance-marks.ts'
import styles from './lag.module.css'
import { lagUnitField, totalLagSeriesId, useLagChart } from './use-lag-chart.ts'
import { FindingNotes } from '../../../common/monitoring/finding-notes.tsx'
import { FindingEvidence } from '../../../common/monitoring/finding-evidence.tsx'

const pageTexts = texts.lagPage

/** Whether all groups share one chart, or each group has its own. */
const layoutField = savedField('lag.layout', z.enum(['together', 'apart']), 'together')

/** The rebalance marks and the overview chart are shared with a group's page. Without a group, they cover several groups. */
const noSingleGroup = null

/** Charts the lag of all groups on one time axis. Dragging over a peak explains what happened during it. */
export function LagPage({ connection }: { readonly connection: string }) {
  // An external cluster silently omits the groups that the user may not describe.
  const mayHaveHiddenGroups = useMayBeLimited(connection)
  const [unit, setUnit] = useTabPreference(lagUnitField)
  const [layout, setLayout] = useTabPreference(layoutField)
  const shownRange = useShownRange()
  // `zoom` is the range that the user has dragged over, or null.
  const { zoom } = shownRange
  const causes = useLagCauses(connection)
  const headlineGroups = listHeadlineGroups(causes)
  const { state, nowMs, series, legend, pasts, wholeRange, rebuild } = useLagChart(connection, shownRange, unit, causes)
  // `lines` has the lag history of each group, and `colours` an entry for each group that is drawn.
  const { lines, range, groups, colours } = legend
  const drawnLines = lines.filter(it => colours.has(it.group))
  const peakLine = zoom === null ? undefined : findExplainedLine(drawnLines, zoom, headlineGroups)
  const peakPast = pasts.find(it => it.group === peakLine?.group)
  // Its losses are shown even if the user has not chosen to rebuild the history.
  const peakAccount = usePastLag(connection, peakPast === undefined ? (peakLine?.group ?? null) : null, shownRange)
  const marks = useRebalanceMarks(connection, noSingleGroup, range, colours)
  const waiting = useWaitingRecords(connection)
  const onOpen = (click: ChartClick) => {
    const drawn = click.series.filter(it => it.id !== totalLagSeriesId)
    // A chart of only the total stands for the highest of all groups.
    const anyGroup = { value: Number.POSITIVE_INFINITY, series: lines.map(it => ({ id: it.group, points: it.records })) }
    const clicked = findClickedGroup({ ...click, ...(drawn.length > 0 ? { series: drawn } : anyGroup) }, range)
    if (clicked !== undefined)
      waiting.open(clicked.group, groups.find(it => it.group === clicked.group)?.topics ?? [], clicked.atMs)
  }
  const isTotalDrawn = series.some(it => it.id === totalLagSeriesId)
  const isTotalShorter = isTotalDrawn && drawnLines.some(line => line.records.some(it => it.isRebuilt))
  const focusedGroups = peakLine === undefined ? headlineGroups : [peakLine.group]
  const renderLabel = (group: string) => {
    if (group === totalLagSeriesId) return pageTexts.total
    const name = <Name name={group} siblings={drawnLines.map(it => it.group)} />
    const wait = causes.waiting.get(group)
    return (
      <span className={styles.label}>
        {legend.deleted.has(group) ? (
          name
        ) : (
          <GroupLink connection={connection} group={group}>
            {name}
          </GroupLink>
        )}
        {/* A zoomed chart shows the past, when the group may not have been waiting. */}
        {wait !== undefined && zoom === null && <WaitingNote wait={wait} />}
      </span>
    )
  }
  const chartsElement = useRef<HTMLDivElement>(null)
  return (
    <div className={styles.frame}>
      <Page label={pageTexts.page}>
        {/* An open bar has no bottom border, so that it merges with the headline. */}
        <Bar isOpen>
          <Title>{pageTexts.title}</Title>
          <Grow />
          <Segmented label={pageTexts.layout} options={pageTexts.layouts} value={layout} onChange={setLayout} />
          <Segmented label={texts.lag.unit} options={pageTexts.units} value={unit} onChange={setUnit} />
          <RangeTools {...shownRange} />
          <PictureButton
            box={chartsElement}
            zoom={zoom}
            title={appendLineStyles(pageTexts.title, series, range)}
            lines={series}
          />
        </Bar>
        {zoom === null && (
          <StableHeight>
            <LagHeadline connection={connection} lines={lines} causes={causes} />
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
                  <div ref={chartsElement} className={styles.charts}>
                    <LagCharts
                      series={series}
                      marks={marks}
                      range={range}
                      unit={unit}
                      isApart={layout === 'apart'}
                      // Whoever selects the total wants to see it, and it is the highest line.
                      scaledFor={isTotalDrawn ? [] : focusedGroups}
                      renderLabel={renderLabel}
                      onZoom={shownRange.setZoom}
                      onOpen={onOpen}
                      openHint={waiting.hint}
                    />
                  </div>
                  <div className={styles.details}>
                    <SkipBanners pasts={[...pasts, peakAccount]} range={range} />
                    <CommitStrip pasts={pasts} range={range} renderLabel={renderLabel} />
                    <div className={groupStyles.chartFoot}>
                      {rebuild === undefined ? (
                        <PastLagNote connection={connection} pasts={pasts} range={wholeRange} />
                      ) : (
                        <RebuildOffer connection={connection} onRebuild={rebuild} />
                      )}
                      {isTotalShorter && <span className="muted">{pageTexts.totalNotRebuilt}</span>}
                      <ChartKey series={series} range={range} />
                    </div>
                    <LagOverview connection={connection} group={noSingleGroup} nowMs={nowMs} shown={shownRange} pasts={pasts} />
                    {zoom === null && (
                      <p className="muted">
                        {pageTexts.dragHint} <SamplingNote connection={connection} />
                      </p>
                    )}
                  </div>
                  <GroupLegend connection={connection} waiting={causes.waiting} {...legend} />
                  {zoom !== null && peakLine !== undefined && (
                    <LagExplanationPanel
                      connection={connection}
                      range={zoom}
                      group={peakLine.group}
                      records={peakLine.records}
                      past={peakPast}
                    />
                  )}
                </div>
              </Scroll>
            )
          }
        </Loaded>
        <FetchLagList connection={connection} />
        {waiting.dialog}
      </Page>
    </div>
  )
}

interface LagHeadlineProps {
  readonly connection: string
  readonly lines: readonly LagLine[]
  readonly causes: LagCauses
}

/** Shows the most severe finding, or else the verdict of a waiting group. It is about the present, so it is hidden during a zoom. */
function LagHeadline({ connection, lines, causes }: LagHeadlineProps) {
  const wait = findHeadlineWait(causes)
  if (wait !== undefined) {
    const { verdict, upstream } = wait
    return (
      <PageHead tone={verdict.tone} main={verdict.main} rest="" note={verdict.rest} wraps>
        <FindingLink
          connection={connection}
          about={{ kind: 'group', group: upstream?.isLinked ? upstream.group : wait.group }}
          isButton
        />
      </PageHead>
    )
  }
  const { finding: worstFinding, troubled } = causes
  if (worstFinding === undefined) return null
  const group = worstFinding.groups[0] ?? ''
  const otherAffectedCount = troubled.size - Number(troubled.has(group))
  const { level, sentence, about } = worstFinding
  const chartedGroups = lines.map(line => line.group)
  // The headline has a `main` sentence that names the group, and a second one (`rest`) that counts the other groups with findings.
  return (
    <PageHead
      tone={levelTones[level]}
      main={includeGroupId(sentence, group, chartedGroups)}
      rest={otherAffectedCount === 0 ? '' : pageTexts.others(otherAffectedCount)}
      note={
        <>
          <FindingEvidence connection={connection} finding={worstFinding} /> <FindingNotes finding={worstFinding} />
        </>
      }
      wraps
    >
      <FindingLink connection={connection} about={about} isButton />
    </PageHead>
  )
}
