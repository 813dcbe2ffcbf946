import type { ReactNode } from 'react'
import { formatCount, nounAfter, plural } from '../../../src-main/shared/text/numbers.ts'
import { flowSeries, type Flow } from '../../charts/flow.ts'
import { formatChartCount, timeTicks } from '../../charts/ticks.ts'
import { axisPx, TimeChart } from '../../charts/time-chart.tsx'
import { classes } from '../../widgets/classes.ts'
import { Figure, Figures } from '../../widgets/layout/layout.tsx'
import { useWidth } from '../../widgets/layout/use-width.ts'
import { type FaultPeriod, selectVisibleBands, elapsedText, type FaultChartData, positionLabel } from './fault-bands.ts'
import styles from './fault-chart.module.css'

const words = {
  rates: 'Records produced and consumed',
  lag: 'Consumer lag',
  bands: 'Faults over time',
  perSecond: 'records/s',
  records: 'records',
  notKnown: 'unknown',
  states: { planned: 'Planned: ', on: '', ended: 'Ended: ' },
  more: (count: number) => `${plural(count, 'more fault')} not shown`,
} as const

/** The time axis that all parts of the chart share. */
interface Axis {
  /** Converts a time to a horizontal position in pixels. */
  readonly xOf: (atMs: number) => number
  readonly nowMs: number
  readonly widthPx: number
}

/** The fault chart, with the children in a column beside it. */
export const FaultPanel = ({ data, children }: { readonly data: FaultChartData; readonly children: ReactNode }) => (
  <div className={styles.picture}>
    <FaultChart {...data} />
    <div className={styles.beside}>{children}</div>
  </div>
)

/** A list in a `FaultPanel`. Each item has an icon, a text and optionally a button. */
export const PanelList = ({ children }: { readonly children: ReactNode }) => <ul className={styles.rows}>{children}</ul>

/**
 * Shows faults, throughput and lag on one time axis, so that each cause appears above its effect. Each fault is a horizontal band over
 * its duration, in a row of its own (a lane). `flow` has the produce rate, the consume rate and the lag.
 */
function FaultChart({ range, nowMs, bands, flow, isElapsed }: FaultChartData) {
  const [box, boxPx] = useWidth()
  const widthPx = Math.max(1, boxPx - axisPx)
  const xOf = (atMs: number) => widthPx * Math.min(1, Math.max(0, (atMs - range.fromMs) / (range.toMs - range.fromMs)))
  const axis = { xOf, nowMs, widthPx }
  const [rates, lag] = flowSeries(flow)
  const visibleBands = selectVisibleBands(bands, nowMs)
  const chartProps = { range, formatValue: formatChartCount }
  return (
    <div ref={box} className={styles.chart}>
      <ul className={styles.lanes} aria-label={words.bands}>
        {visibleBands.map(band => (
          <Lane key={band.id} band={band} {...axis} />
        ))}
        {visibleBands.length < bands.length && <li className="muted">{words.more(bands.length - visibleBands.length)}</li>}
      </ul>
      <div className={styles.plots}>
        {bands.map(
          band =>
            band.state !== 'planned' && <i key={band.id} className={styles.shade} style={positionElapsedPart(band, axis)} />,
        )}
        <i className={styles.now} style={{ left: xOf(nowMs) }} />
        <TimeChart
          {...chartProps}
          label={words.rates}
          series={rates}
          unitText={words.perSecond}
          heightPx={210}
          hasTimes={false}
        />
        <TimeChart {...chartProps} label={words.lag} series={lag} unitText={words.records} heightPx={130} hasTimes={!isElapsed} />
      </div>
      {isElapsed && <ElapsedAxis fromMs={range.fromMs} lengthMs={range.toMs - range.fromMs} {...axis} />}
      <Legend flow={flow} nowMs={nowMs} />
    </div>
  )
}

function positionElapsedPart({ fromMs, toMs }: FaultPeriod, { xOf, nowMs }: Axis) {
  return { left: xOf(fromMs), width: Math.max(3, xOf(Math.min(toMs, nowMs)) - xOf(fromMs)) }
}

/** A fault's lane: the elapsed part is filled, and the remaining part has a dashed outline. */
function Lane({ band, ...axis }: Axis & { readonly band: FaultPeriod }) {
  const leftPx = axis.xOf(band.fromMs)
  const rightPx = axis.xOf(band.toMs)
  const label = `${words.states[band.state]}${band.sentence}`
  return (
    <li className={styles.lane} data-state={band.state}>
      {band.state !== 'ended' && <i className={styles.toCome} style={{ left: leftPx, width: rightPx - leftPx }} />}
      {band.state !== 'planned' && <i className={styles.past} style={positionElapsedPart(band, axis)} />}
      <span className="cut" title={label} style={positionLabel(label.length, leftPx, rightPx, axis.widthPx)}>
        {label}
      </span>
    </li>
  )
}

const tickSpacePx = 95
const nowLabelClearancePx = 40

/** Labels the axis with the time since the start, such as `1:05`. The current time is always labelled, and the other ticks are faint. */
function ElapsedAxis({ fromMs, lengthMs, xOf, nowMs, widthPx }: Axis & { readonly fromMs: number; readonly lengthMs: number }) {
  const ticks = timeTicks({ fromMs: 0, toMs: lengthMs }, 'UTC', Math.max(2, Math.floor(widthPx / tickSpacePx)))
  const ticksClearOfNow = ticks.filter(ms => ms % 1_000 === 0 && Math.abs(xOf(fromMs + ms) - xOf(nowMs)) > nowLabelClearancePx)
  return (
    <div className={styles.elapsed} aria-hidden>
      {[...ticksClearOfNow, nowMs - fromMs].map((ms, index) => (
        <span key={ms} className={classes(index < ticksClearOfNow.length && 'faint')} style={{ left: xOf(fromMs + ms) }}>
          {elapsedText(ms)}
        </span>
      ))}
    </div>
  )
}

/** An older sample is too stale to be shown as the current value. */
const currentForMs = 10_000

/** The latest values, which double as the legend. */
function Legend({ flow, nowMs }: { readonly flow: Flow; readonly nowMs: number }) {
  return (
    <Figures>
      {flowSeries(flow)
        .flat()
        .map(({ id, name, points, isArea = false }) => {
          const last = points.at(-1)
          const value = last !== undefined && nowMs - last.atMs < currentForMs ? last.value : null
          // `behind` is the lag. The other series are rates.
          const unit = `${nounAfter(formatCount(value), 'record')}${id === 'behind' ? '' : '/s'}`
          // The zero-width space keeps the height of a figure that has no value.
          const valueAndNote =
            value === null ? { value: '\u200b', note: words.notKnown } : { value: formatCount(value), note: unit }
          return <Figure key={id} label={name} swatch={{ colour: id, isArea }} {...valueAndNote} />
        })}
    </Figures>
  )
}
