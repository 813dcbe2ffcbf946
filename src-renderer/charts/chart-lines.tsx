// Draws the curves of a time chart. Each row has the values of all series at one time, and that time's position `x` from 0 to 1.
// `valueKey` and `lowerBoundKey` return the names of a series' fields in a row. A null value leaves a gap in the curve.
import { Curve } from 'recharts'
import { lowerBoundKey, valueKey, type ChartRow } from './chart-rows.ts'
import styles from './charts.module.css'
import type { ChartSeries, PlotBox } from './series.ts'

interface LinesProps {
  readonly series: readonly ChartSeries[]
  readonly rows: readonly ChartRow[]
  /** The value at the upper edge. */
  readonly top: number
  readonly plot: PlotBox
}

/**
 * A total (`isArea`) also has its area filled. If some values are only lower bounds, the whole curve is drawn dashed, and the solid curve
 * on top of it has gaps at those values.
 */
export function ChartLines({ series, rows, top, plot }: LinesProps) {
  const base = plot.y + plot.height
  return (
    <svg x={plot.x} y={0} width={plot.width} height={base + 1}>
      {series.map(({ id, colour, isArea = false }, index) => {
        const key = valueKey(index)
        const points = rows.map(row => ({ x: roundToTenth(row.x * plot.width), y: toPlotY(row[key] ?? null, top, plot) }))
        const isLowerBound = (at: number) => rows[at]?.[lowerBoundKey(index)] === true
        const exactPoints = points.map((point, at) => (isLowerBound(at) ? { ...point, y: null } : point))
        const className = (isArea ? styles.total : styles.line) ?? ''
        return (
          <g key={id} data-line={id} style={{ stroke: colour }}>
            {isArea && (
              <Curve type="linear" points={points} baseLine={base} className={styles.area ?? ''} style={{ fill: colour }} />
            )}
            {points.some((_, at) => isLowerBound(at)) && (
              <Curve type="linear" points={points} className={className} strokeDasharray="3 4" />
            )}
            <Curve type="linear" points={exactPoints} className={className} />
          </g>
        )
      })}
    </svg>
  )
}

const roundToTenth = (pixels: number): number => Math.round(pixels * 10) / 10

const toPlotY = (value: number | null, top: number, plot: PlotBox): number | null =>
  value === null ? null : roundToTenth(plot.y + plot.height * (1 - value / top))
