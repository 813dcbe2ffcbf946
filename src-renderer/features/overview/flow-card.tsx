import { memo, useMemo, useRef } from 'react'
import { liveHistoryMs } from '../../../src-main/contract/limits.ts'
import type { RateSample } from '../../../src-main/contract/views/cluster.ts'
import { useGroupsSelector } from '../../bridge/use-groups.ts'
import type { WatchedGroups } from '../../bridge/group-list.ts'
import { PictureButton, RangeTools } from '../../charts/chart-tools.tsx'
import { buildFlow, flowSeries, isIdle, withStoredLag, type Flow } from '../../charts/flow.ts'
import { newestRange } from '../../charts/series.ts'
import { presetZoom, useShownRange } from '../../charts/shown-range.ts'
import { formatChartCount } from '../../charts/ticks.ts'
import { TimeChart } from '../../charts/time-chart.tsx'
import { ZoomOverview } from '../../charts/zoom-overview.tsx'
import { routeId } from '../../navigation/route.ts'
import { openPage } from '../../navigation/tabs.ts'
import { useRebalanceMarks } from '../../timeline/use-rebalance-marks.ts'
import { formatCount, nounAfter } from '../../../src-main/shared/text/numbers.ts'
import { formatLag, knownRecords } from '../../../src-main/contract/lag.ts'
import { useStoredTotalLag } from '../../common/monitoring/use-stored-lag.ts'
import { fromLagPoint } from '../../charts/lag-points.ts'
import { Figure, Figures } from '../../widgets/layout/layout.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import findingStyles from './findings.module.css'
import styles from './overview.module.css'
import { PeakLabel } from './peak-label.tsx'
import { texts } from './texts.ts'

const words = texts.flow

/** How much lag history to show on either side of a click. */
const aroundMs = 45_000

interface FlowCardProps {
  readonly connection: string
  readonly samples: readonly RateSample[]
  /** False if the newest sample is stale. */
  readonly isCurrent: boolean
}

/** Shows the current produce rate, consume rate and consumer lag, and their history. Memoized, since the page renders more often than samples arrive. */
export const FlowCard = memo(function FlowCard({ connection, samples, isCurrent }: FlowCardProps) {
  const shown = useShownRange()
  const { spanMs, zoom, setZoom } = shown
  const newestMs = samples.at(-1)?.atMs
  const firstMs = samples[0]?.atMs ?? 0
  const whole = useMemo(() => newestRange(newestMs ?? 0, spanMs, firstMs), [newestMs, spanMs, firstMs])
  const isLong = spanMs > liveHistoryMs
  const stored = useStoredTotalLag(connection, isLong && newestMs !== undefined ? whole : null)
  const flow = useMemo(() => buildFlow(samples), [samples])
  const [rates, lag] = useMemo(
    () => flowSeries(isLong ? { ...flow, behind: withStoredLag(flow.behind, stored) } : flow),
    [flow, isLong, stored],
  )
  const range = zoom ?? whole
  const marks = useRebalanceMarks(connection, null, range)
  const charts = useRef<HTMLDivElement>(null)
  const explain = (atMs: number) => {
    const route = { kind: 'lag', connection } as const
    const halfMs = Math.max(aroundMs, (range.toMs - range.fromMs) / 40)
    presetZoom(routeId(route), { fromMs: atMs - halfMs, toMs: Math.min(whole.toMs, atMs + halfMs) })
    openPage(route)
  }
  const shared = { range, formatValue: formatChartCount, onZoom: setZoom, onOpen: explain, openHint: words.openHint }
  const [outline] = isLong ? lag : rates
  const isEmpty = !isLong && isIdle(flow)
  return (
    <section className={styles.flow} aria-label={words.label}>
      <StableHeight>
        <div className={styles.sectionHead}>
          <FlowFigures connection={connection} flow={flow} isCurrent={isCurrent} />
          <div className={styles.chartTools}>
            <RangeTools {...shown} />
            {!isEmpty && <PictureButton box={charts} zoom={zoom} title={words.label} lines={isLong ? lag : [...rates, ...lag]} />}
          </div>
        </div>
      </StableHeight>
      {newestMs !== undefined && isEmpty && <p className={styles.idle}>{words.idle}</p>}
      {newestMs !== undefined && !isEmpty && (
        <div ref={charts} className={styles.flow} data-chart>
          {isLong ? (
            <p className="muted">{words.onlyLag}</p>
          ) : (
            <TimeChart
              {...shared}
              label={words.label}
              series={rates}
              unitText={words.perSecond}
              heightPx={214}
              hasTimes={false}
            />
          )}
          <div className={findingStyles.withPeak}>
            <TimeChart
              {...shared}
              label={words.lagLabel}
              series={lag}
              marks={marks}
              unitText={words.records}
              heightPx={isLong ? 338 : 142}
            />
            <PeakLabel connection={connection} points={lag[0]?.points ?? []} range={range} onOpen={explain} />
          </div>
        </div>
      )}
      {zoom !== null && outline !== undefined && (
        <ZoomOverview series={outline} limits={whole} zoom={zoom} onZoom={setZoom} label={words.overview} />
      )}
    </section>
  )
})

const laggingTexts = new WeakMap<WatchedGroups['groups'], string>()

/** Cached, because a selector also runs at every render. */
function describeLaggingGroups(list: WatchedGroups | undefined): string {
  if (list === undefined) return ''
  const { groups } = list
  const cached = laggingTexts.get(groups)
  if (cached !== undefined) return cached
  const laggingCount = groups.filter(group => (knownRecords(group.lag) ?? 0) > 0).length
  const hasUnreadGroups = groups.some(group => group.asOfMs === null)
  const text = words.inGroups(laggingCount, hasUnreadGroups)
  laggingTexts.set(groups, text)
  return text
}

/** Keeps the height of a figure that has no value. */
const zeroWidthSpace = '\u200b'

/** The latest values, which double as the legend. Unknown values are spelled out, because a dash would look like a legend line. */
function FlowFigures({ connection, flow, isCurrent }: { readonly flow: Flow } & Pick<FlowCardProps, 'connection' | 'isCurrent'>) {
  const hasNoGroups = useGroupsSelector(connection, list => list?.groups.length === 0)
  const inGroups = useGroupsSelector(connection, describeLaggingGroups)
  const figure = (name: keyof Flow, suffix: string) => {
    const point = flow[name].at(-1)
    const value = isCurrent ? (point?.value ?? null) : null
    const legend = { label: words[name], swatch: { colour: name, isArea: name !== 'read' } }
    if (value === null) {
      const note = name !== 'written' && hasNoGroups ? words.noGroups : words.notKnown
      return { ...legend, value: zeroWidthSpace, note }
    }
    const text = name === 'behind' ? formatLag(fromLagPoint({ ...point, value })) : formatCount(value)
    return { ...legend, value: text, note: `${nounAfter(formatCount(value), 'record')}${suffix}` }
  }
  return (
    <Figures>
      <Figure {...figure('written', '/s')} />
      <Figure {...figure('read', '/s')} hint={words.readHint} />
      <Figure {...figure('behind', inGroups)} />
    </Figures>
  )
}
