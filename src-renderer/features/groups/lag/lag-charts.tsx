import { useMemo } from 'react'
import type { ChartMark, ChartSeries, TimeRange } from '../../../charts/series.ts'
import { formatChartCount } from '../../../charts/ticks.ts'
import { TimeChart } from '../../../charts/time-chart.tsx'
import { useHeight } from '../../../widgets/layout/use-width.ts'
import { formatAge } from '../lag-text.ts'
import { texts } from '../texts.ts'
import { fillHighestSeries, type LagUnit } from './lag-lines.ts'
import styles from './lag.module.css'

const words = texts.lagPage
const apartMinPx = 72

interface LagChartsProps {
  readonly series: readonly ChartSeries[]
  readonly marks: readonly ChartMark[]
  readonly range: TimeRange
  readonly unit: LagUnit
  /** Whether each group gets its own chart and scale. */
  readonly isApart: boolean
  readonly onZoom: (zoom: TimeRange | null) => void
  readonly onOpen: (atMs: number) => void
}

/** The lag charts, which fill the page's remaining height. */
export function LagCharts({ series, marks, range, unit, isApart, onZoom, onOpen }: LagChartsProps) {
  const [box, heightPx] = useHeight()
  const together = useMemo(() => fillHighestSeries(series, range), [series, range])
  const apart = useMemo(() => series.map(one => ({ one, alone: [{ ...one, isArea: true }] })), [series])
  const shared = {
    range,
    onOpen,
    onZoom,
    formatValue: unit === 'count' ? formatChartCount : formatAge,
    openHint: texts.lag.openHint,
    unit: unit === 'count' ? ('number' as const) : ('milliseconds' as const),
  }
  const eachPx = Math.max(apartMinPx, Math.floor((heightPx - 30) / Math.max(1, series.length)))
  return (
    <div ref={box} className={styles.plot}>
      {isApart
        ? apart.map(({ one, alone }, at) => (
            <div key={one.id} className={styles.apart}>
              <h3 className="cut" style={{ color: one.colour }} title={one.name}>
                {one.name}
              </h3>
              <TimeChart
                {...shared}
                {...(at === apart.length - 1 ? { marks, heightPx: eachPx + 28 } : { hasTimes: false, heightPx: eachPx })}
                label={words.chartOf(one.name)}
                series={alone}
              />
            </div>
          ))
        : heightPx > 0 && (
            <TimeChart
              {...shared}
              marks={marks}
              label={words.chart}
              series={together}
              heightPx={heightPx}
              unitText={words.unitTexts[unit]}
            />
          )}
    </div>
  )
}
