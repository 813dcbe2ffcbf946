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

interface Axis {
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

/** Shows faults, throughput and lag on one time axis, so that each cause appears above its effect. */
function FaultChart({ range, nowMs, bands, flow, isElapsed }: FaultChartData) {
  const [box, boxPx] = useWidth()
  const widthPx = Math.max(1, boxPx - axisPx)
  const xOf = (atMs: number) => widthPx * Math.min(1, Math.max(0, (atMs - range.fromMs) / (range.toMs - range.fromMs)))
  const axis = { xOf, nowMs, widthPx }
  const [rates, lag] = flowSeries(flow)
  const shown = selectVisibleBands(bands, nowMs)
  const shared = { range, formatValue: formatChartCount }
  return (
    <div ref={box} className={styles.chart}>
      <ul className={styles.lanes} aria-label={words.bands}>
        {shown.map(band => (
          <Lane key={band.id} band={band} {...axis} />
        ))}
        {shown.length < bands.length && <li className="muted">{words.more(bands.length - shown.length)}</li>}
      </ul>
      <div className={styles.plots}>
        {bands.map(band => band.state !== 'planned' && <i key={band.id} className={styles.shade} style={pastOf(band, axis)} />)}
        <i className={styles.now} style={{ left: xOf(nowMs) }} />
        <TimeChart {...shared} label={words.rates} series={rates} unitText={words.perSecond} heightPx={210} hasTimes={false} />
        <TimeChart {...shared} label={words.lag} series={lag} unitText={words.records} heightPx={130} hasTimes={!isElapsed} />
      </div>
      {isElapsed && <ElapsedAxis fromMs={range.fromMs} lengthMs={range.toMs - range.fromMs} {...axis} />}
      <Legend flow={flow} nowMs={nowMs} />
    </div>
  )
}

function pastOf({ fromMs, toMs }: FaultPeriod, { xOf, nowMs }: Axis) {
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
      {band.state !== 'planned' && <i className={styles.past} style={pastOf(band, axis)} />}
      <span className="cut" title={label} style={positionLabel(label.length, leftPx, rightPx, axis.widthPx)}>
        {label}
      </span>
    </li>
  )
}

const tickSpacePx = 95
const tickPx = 40

function ElapsedAxis({ fromMs, lengthMs, xOf, nowMs, widthPx }: Axis & { readonly fromMs: number; readonly lengthMs: number }) {
  const ticks = timeTicks({ fromMs: 0, toMs: lengthMs }, 'UTC', Math.max(2, Math.floor(widthPx / tickSpacePx)))
  const clear = ticks.filter(ms => ms % 1_000 === 0 && Math.abs(xOf(fromMs + ms) - xOf(nowMs)) > tickPx)
  return (
    <div className={styles.elapsed} aria-hidden>
      {[...clear, nowMs - fromMs].map((ms, at) => (
        <span key={ms} className={classes(at < clear.length && 'faint')} style={{ left: xOf(fromMs + ms) }}>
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
          const unit = `${nounAfter(formatCount(value), 'record')}${id === 'behind' ? '' : '/s'}`
          const shown = value === null ? { value: '\u200b', note: words.notKnown } : { value: formatCount(value), note: unit }
          return <Figure key={id} label={name} swatch={{ colour: id, isArea }} {...shown} />
        })}
    </Figures>
  )
}
