// Draws the curves of a time chart. Each row has the values of all series at one time, and that time's position `x` from 0 to 1.
import { useId } from 'react'
import { Curve } from 'recharts'
import { lowerBoundKey, rebuiltKey, valueKey, type ChartRow } from './chart-rows.ts'
import styles from './charts.module.css'
import { greatestValue, type ChartSeries, type PlotBox, type TimeRange } from './series.ts'

interface LinesProps {
  readonly series: readonly ChartSeries[]
  readonly rows: readonly ChartRow[]
  /** The value at the upper edge. */
  readonly top: number
  readonly plot: PlotBox
}

interface LineStyle {
  readonly isLowerBound: boolean
  readonly isRebuilt: boolean
  /** The value is above the scale. */
  readonly isCut: boolean
}

/** A null `y` leaves a gap in the curve. */
type CurvePoint = LineStyle & { readonly x: number; readonly y: number | null }

/** How far above the plot a cut line runs. */
const cutOffsetPx = 4

const lineStyles = [false, true].flatMap(isRebuilt => [false, true].map(isLowerBound => ({ isRebuilt, isLowerBound })))

export function ChartLines({ series, rows, top, plot }: LinesProps) {
  const base = plot.y + plot.height
  return (
    <svg x={plot.x} y={0} width={plot.width} height={base + 1}>
      {series.map((line, index) => {
        const points = rows.map(row => ({
          x: roundToTenth(row.x * plot.width),
          y: toPlotY(row[valueKey(index)] ?? null, top, plot),
          isLowerBound: row[lowerBoundKey(index)] === true,
          isRebuilt: row[rebuiltKey(index)] === true,
          isCut: (row[valueKey(index)] ?? 0) > top,
        }))
        return <SeriesCurves key={line.id} series={line} points={points} base={base} />
      })}
    </svg>
  )
}

interface CutLinesNoteProps extends Pick<LinesProps, 'series' | 'top'> {
  readonly range: TimeRange
  readonly formatValue: (value: number) => string
  readonly widthPx: number
}

/** The share of the plot's width that the note may take. The rest is for the page's own controls. */
const noteShare = 0.8

/** Names the lines that leave the scale. It is part of the drawing, so that a copied picture has it too. */
export function CutLinesNote({ series, range, top, formatValue, widthPx }: CutLinesNoteProps) {
  const cut = series.map(it => ({ ...it, peak: greatestValue(it.points, range) })).filter(it => it.peak > top)
  if (cut.length === 0) return null
  return (
    <svg width={widthPx * noteShare} height={13}>
      <text className={styles.unit} y={9}>
        Above the scale:
        {cut.map(({ id, name, colour, peak }) => (
          <tspan key={id} dx={4} style={{ fill: colour }}>
            {` ↑ ${name} (${formatValue(peak)})`}
          </tspan>
        ))}
      </text>
    </svg>
  )
}

interface SeriesCurvesProps {
  readonly series: ChartSeries
  readonly points: CurvePoint[]
  readonly base: number
}

/** A lower bound is dashed. A rebuilt stretch has a lighter line, and its area is hatched. Above the scale, a line is dotted. */
function SeriesCurves({ series: { id, colour, isArea = false }, points, base }: SeriesCurvesProps) {
  const hatchId = useId()
  const rebuiltPoints = selectSegments(points, it => it.isRebuilt)
  const cutPoints = selectSegments(points, it => it.isCut)
  return (
    <g data-line={id} style={{ stroke: colour }}>
      {isArea && <Curve type="linear" points={points} baseLine={base} className={styles.area ?? ''} style={{ fill: colour }} />}
      {isArea && rebuiltPoints.length > 0 && (
        <>
          <pattern id={hatchId} width={7} height={7} patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
            <rect width={1.5} height={7} opacity={0.35} stroke="none" style={{ fill: colour }} />
          </pattern>
          <Curve type="linear" points={rebuiltPoints} baseLine={base} stroke="none" fill={`url(#${hatchId})`} />
        </>
      )}
      {lineStyles.map(({ isLowerBound, isRebuilt }) => (
        <Curve
          key={`${isLowerBound} ${isRebuilt}`}
          type="linear"
          points={selectSegments(points, it => !it.isCut && it.isLowerBound === isLowerBound && it.isRebuilt === isRebuilt)}
          className={(isArea ? styles.total : styles.line) ?? ''}
          {...(isLowerBound && { strokeDasharray: '3 4' })}
          {...(isRebuilt && { opacity: 0.55 })}
        />
      ))}
      {cutPoints.length > 0 && (
        <Curve type="linear" points={cutPoints} className={styles.line ?? ''} strokeDasharray="1 5" strokeLinecap="round" />
      )}
    </g>
  )
}

/** Keeps the segments whose style matches, with gaps between them. A segment is a lower bound, or rebuilt, if either of its ends is. It is cut if both are. */
function selectSegments(points: readonly CurvePoint[], matches: (style: LineStyle) => boolean): CurvePoint[] {
  const selected: CurvePoint[] = []
  for (const [index, end] of points.entries()) {
    const start = points[index - 1]
    if (start === undefined || start.y === null || end.y === null) continue
    if (
      !matches({
        isLowerBound: start.isLowerBound || end.isLowerBound,
        isRebuilt: start.isRebuilt || end.isRebuilt,
        isCut: start.isCut && end.isCut,
      })
    )
      continue
    if (selected.at(-1) !== start) selected.push({ ...start, y: null }, start)
    selected.push(end)
  }
  return selected
}

const roundToTenth = (pixels: number): number => Math.round(pixels * 10) / 10

const toPlotY = (value: number | null, top: number, plot: PlotBox): number | null =>
  value === null ? null : roundToTenth(value > top ? plot.y - cutOffsetPx : plot.y + plot.height * (1 - value / top))
