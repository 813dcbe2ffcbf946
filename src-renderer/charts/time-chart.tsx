import {
  memo,
  useCallback,
  useMemo,
  useRef,
  useEffect,
  useState,
  type KeyboardEvent,
  type MouseEvent,
  type PointerEvent,
  type RefObject,
} from 'react'
import { ComposedChart, Line, Tooltip, XAxis, YAxis, Curve } from 'recharts'
import { useTimeZone } from '../preferences/use-appearance.ts'
import { TimeTicks, ValueTicks, MarkRow } from './axes.tsx'
import { chartRows, lowerBoundKey, valueKey, type ChartRow } from './chart-rows.ts'
import { greatestValue, type ChartMark, type ChartSeries, type TimeRange, type PlotBox } from './series.ts'
import { valueTicks, type ValueUnit } from './ticks.ts'
import { useWidth } from '../widgets/layout/use-width.ts'
import styles from './charts.module.css'
import { unknownText } from '../../src-main/shared/text/numbers.ts'
import { formatTime } from '../widgets/display/time.ts'

export interface TimeChartProps {
  /** Accessible name: `Lag by partition`. */
  readonly label: string
  /** The first is drawn first, so that a filled total lies behind the others. */
  readonly series: readonly ChartSeries[]
  readonly range: TimeRange
  /** Formats a value for the tooltip or the axis. For axis labels, `top` is the value of the highest label. */
  readonly formatValue: (value: number, top?: number) => string
  /** The unit shown above the axis labels, such as `records`. */
  readonly unitText?: string
  /** Whether the values on the axis are round numbers or round durations. */
  readonly unit?: ValueUnit
  readonly heightPx?: number
  /** Events such as rebalances, which are shown in a row below the plot. */
  readonly marks?: readonly ChartMark[]
  /** Whether the time axis has labels. Default: true. */
  readonly hasTimes?: boolean
  /** Called with the range that the user dragged over, or with null to reset the zoom. */
  readonly onZoom?: (range: TimeRange | null) => void
  /** Called when the user clicks a point in time. `openHint` describes what that opens. */
  readonly onOpen?: (atMs: number) => void
  readonly openHint?: string
}

/** Synchronizes the tooltips of all charts. */
const syncId = 'time'
/** The width of the value axis, which is on the right of the plot. */
export const axisPx = 58
const marginTopPx = 20
const markRowHeightPx = 14
const timeLabelsHeightPx = 20
const marginBottomPx = 6
/** Recharts takes its data as rows, each with the values of all series at one time. The series are downsampled to this resolution. */
const pixelsPerRow = 4
const noMarks: readonly ChartMark[] = []

/** A line chart over time, without animation. Hovering or the arrow keys show the values at one time, in all charts at once. */
export function TimeChart(props: TimeChartProps) {
  const { label, range, heightPx = 240, onZoom, onOpen } = props
  const [box, widthPx] = useWidth()
  const plotPx = Math.max(1, widthPx - axisPx)
  const tooltipTimeMs = useRef<number | null>(null)
  const onPoint = useCallback((atMs: number | null) => void (tooltipTimeMs.current = atMs), [])
  const { chosen: draggedRange, handlers } = useDrag({ range, plotPx, onZoom, onOpen, pointedMs: () => tooltipTimeMs.current })
  const pointerHandlers = useStationaryPointer(box, props.series, range)
  return (
    <div
      ref={box}
      className={styles.chart}
      style={{ height: heightPx }}
      role="group"
      aria-label={label}
      aria-roledescription="chart"
      data-chart
      {...handlers}
      {...pointerHandlers}
    >
      {widthPx > 0 && <Drawing {...props} widthPx={widthPx} heightPx={heightPx} plotPx={plotPx} onPoint={onPoint} />}
      {draggedRange !== null && (
        <span
          className={styles.chosen}
          style={{ left: draggedRange.fromPx, width: draggedRange.toPx - draggedRange.fromPx }}
          aria-hidden
        />
      )}
    </div>
  )
}

/** Replays the last mouse move when the data changes. Otherwise Recharts keeps showing the same row under a stationary pointer. */
function useStationaryPointer(box: RefObject<HTMLElement | null>, series: readonly ChartSeries[], { fromMs, toMs }: TimeRange) {
  const position = useRef<MouseEventInit | null>(null)
  useEffect(() => {
    if (position.current === null) return
    box.current?.querySelector('svg')?.dispatchEvent(new window.MouseEvent('mousemove', { ...position.current, bubbles: true }))
  }, [box, series, fromMs, toMs])
  const forget = () => void (position.current = null)
  return {
    onMouseMove: ({ clientX, clientY }: MouseEvent) => void (position.current = { clientX, clientY }),
    onMouseLeave: forget,
    // Once the user presses a key, the pointer no longer decides which row is shown.
    onKeyDown: forget,
  }
}

interface DrawingProps extends TimeChartProps {
  readonly widthPx: number
  readonly heightPx: number
  /** The width without the value axis. */
  readonly plotPx: number
  /** Called with the time that the tooltip shows, or with null when it is hidden. */
  readonly onPoint: (atMs: number | null) => void
}

/** Memoized, so that dragging does not re-render the chart. */
const Drawing = memo(function Drawing(props: DrawingProps) {
  const { series, range, plotPx, widthPx, heightPx, formatValue, unit, unitText, marks = noMarks, hasTimes = true } = props
  const timeZone = useTimeZone()
  const rows = useMemo(() => chartRows(series, range, plotPx / pixelsPerRow), [series, range, plotPx])
  const greatest = Math.max(0, ...series.map(one => greatestValue(one.points, range)))
  const top = valueTicks(greatest, unit).at(-1) ?? 1
  const belowPx = (marks === noMarks ? 0 : markRowHeightPx) + (hasTimes ? timeLabelsHeightPx : marginBottomPx)
  const margin = useMemo(() => ({ top: marginTopPx, right: axisPx, bottom: belowPx, left: 0 }), [belowPx])
  const plot = { x: 0, y: marginTopPx, width: plotPx, height: heightPx - marginTopPx - belowPx }
  return (
    <ComposedChart
      data={rows as unknown as ChartData}
      width={widthPx}
      height={heightPx}
      syncId={syncId}
      syncMethod={findNearestTick}
      margin={margin}
      aria-label={props.label}
    >
      {timeAxis}
      {valueAxis}
      <ValueTicks top={top} unit={unit} formatValue={formatValue} plot={plot} />
      {unitText !== undefined && (
        <text className={styles.unit} x={plotPx + 8} y={9}>
          {unitText}
        </text>
      )}
      <Tooltip
        includeHidden
        isAnimationActive={false}
        offset={14}
        cursor={cursorLine}
        content={<ChartTip series={series} formatValue={formatValue} onPoint={props.onPoint} hint={props.openHint} />}
      />
      {hiddenLine}
      <Lines series={series} rows={rows} top={top} plot={plot} />
      {marks.length > 0 && <MarkRow marks={marks} range={range} plot={plot} />}
      {hasTimes && <TimeTicks range={range} timeZone={timeZone} plot={plot} y={heightPx - 5} />}
    </ComposedChart>
  )
})

// The axes are hidden and always run from 0 to 1, because Recharts recomputes everything when an axis changes. `ValueTicks` and
// `TimeTicks` draw the real labels.
const timeAxis = <XAxis hide allowDataOverflow dataKey="x" type="number" domain={[0, 1]} />
const valueAxis = <YAxis hide allowDataOverflow type="number" domain={[0, 1]} />
/** A hidden line, which recharts needs to pass rows to the tooltip. The visible lines are plain curves, which are cheaper to draw. */
const hiddenLine = <Line hide dataKey={valueKey(0)} isAnimationActive={false} />

type ChartData = Record<string, unknown>[]
const cursorLine = { stroke: 'var(--faint)' }

/** Returns the index of this chart's row that is nearest to the pointer, which may be over another chart with other times. */
const findNearestTick = (
  ticks: readonly { readonly value?: unknown }[],
  { activeLabel }: { readonly activeLabel?: unknown },
): number => {
  const distance = (tick: { readonly value?: unknown } | undefined) => Math.abs(Number(tick?.value) - Number(activeLabel))
  return ticks.reduce((best, tick, at) => (distance(tick) < distance(ticks[best]) ? at : best), 0)
}

interface LinesProps {
  readonly series: readonly ChartSeries[]
  readonly rows: readonly ChartRow[]
  /** The value at the upper edge. */
  readonly top: number
  readonly plot: PlotBox
}

/** Draws the curves, and fills the area below totals. Where values are only lower bounds, a dashed curve replaces the solid one. */
function Lines({ series, rows, top, plot }: LinesProps) {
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

interface TipProps {
  readonly series: readonly ChartSeries[]
  readonly formatValue: (value: number) => string
  /** What a click does here. */
  readonly hint?: string | undefined
  readonly onPoint: (atMs: number | null) => void
  /** Injected by Recharts, like `payload`. */
  readonly active?: boolean
  readonly payload?: readonly { readonly payload?: ChartRow }[]
}

/** The tooltip with the values at one time: the total first, then the others in descending order. */
function ChartTip({ series, formatValue, hint, onPoint, active = false, payload }: TipProps) {
  const timeZone = useTimeZone()
  const row = active ? payload?.[0]?.payload : undefined
  useEffect(() => onPoint(row?.atMs ?? null), [row?.atMs, onPoint])
  if (row === undefined) return null
  const lines = series
    .map((one, index) => ({ ...one, value: row[valueKey(index)] ?? null, prefix: row[lowerBoundKey(index)] ? '≥ ' : '' }))
    .sort((a, b) => Number(b.isArea ?? false) - Number(a.isArea ?? false) || (b.value ?? -1) - (a.value ?? -1))
  return (
    <div className={styles.tip} role="status">
      <div className="muted">{formatTime(row.atMs, timeZone).slice(0, 'YYYY-MM-DD hh:mm:ss'.length)}</div>
      {lines.map(line => (
        <div key={line.id} className={styles.tipLine}>
          <span className={styles.swatch} style={{ background: line.colour }} aria-hidden />
          <span className="grow cut">{line.name}</span>
          <span className="mono">{line.value === null ? unknownText : line.prefix + formatValue(line.value)}</span>
        </div>
      ))}
      {hint !== undefined && <div className="faint">{hint}</div>}
    </div>
  )
}

/** A press that moves less than this is a click. */
const dragMinPx = 6
/** A second click within this time belongs to a double click. */
const doubleClickMs = 280
/** The + key halves the range, and − doubles it. */
const keyZoomFactor = 0.5

interface DragOptions {
  readonly range: TimeRange
  readonly plotPx: number
  readonly onZoom: ((range: TimeRange | null) => void) | undefined
  readonly onOpen: ((atMs: number) => void) | undefined
  /** The time that the tooltip shows. Keyboard actions apply to it. */
  readonly pointedMs: () => number | null
}

/**
 * Dragging zooms into a range, a click opens a point in time, and a double click resets the zoom. On the keyboard, + and − zoom around
 * the tooltip's time, Enter opens it, and Escape resets the zoom.
 */
function useDrag({ range, plotPx, onZoom, onOpen, pointedMs }: DragOptions) {
  const [drag, setDrag] = useState<{ readonly startPx: number; readonly nowPx: number } | null>(null)
  const clickTimer = useRef<ReturnType<typeof setTimeout>>(undefined)
  useEffect(() => () => clearTimeout(clickTimer.current), [])
  const timeAt = (px: number) => range.fromMs + (px / Math.max(1, plotPx)) * (range.toMs - range.fromMs)
  const toPlotX = (event: MouseEvent<HTMLElement>) =>
    Math.min(plotPx, Math.max(0, event.clientX - event.currentTarget.getBoundingClientRect().left))
  const isDrag = drag !== null && Math.abs(drag.nowPx - drag.startPx) >= dragMinPx
  const draggedRange = isDrag ? { fromPx: Math.min(drag.startPx, drag.nowPx), toPx: Math.max(drag.startPx, drag.nowPx) } : null
  const endDrag = (event: PointerEvent<HTMLElement>) => {
    setDrag(null)
    if (drag === null) return
    // After a quick drag, the last move is not in the state yet.
    const fromPx = Math.min(drag.startPx, toPlotX(event))
    const toPx = Math.max(drag.startPx, toPlotX(event))
    if (toPx - fromPx >= dragMinPx) return onZoom?.({ fromMs: timeAt(fromPx), toMs: timeAt(toPx) })
    clearTimeout(clickTimer.current)
    clickTimer.current = setTimeout(() => onOpen?.(timeAt(drag.startPx)), doubleClickMs)
  }
  return {
    /** The range being dragged over, in pixels within the plot. */
    chosen: onZoom === undefined ? null : draggedRange,
    handlers: {
      onPointerDown: (event: PointerEvent<HTMLElement>) => {
        const isInPlot = event.clientX - event.currentTarget.getBoundingClientRect().left <= plotPx
        if (event.button !== 0 || !isInPlot) return
        event.currentTarget.setPointerCapture(event.pointerId)
        setDrag({ startPx: toPlotX(event), nowPx: toPlotX(event) })
      },
      // A click would move the focus to the chart, which then shows the values at its start.
      onMouseDown: (event: MouseEvent<HTMLElement>) => event.preventDefault(),
      onPointerMove: (event: PointerEvent<HTMLElement>) => {
        if (drag !== null) setDrag({ ...drag, nowPx: toPlotX(event) })
      },
      onPointerUp: endDrag,
      onPointerCancel: () => setDrag(null),
      onDoubleClick: () => {
        clearTimeout(clickTimer.current)
        onZoom?.(null)
      },
      onKeyDownCapture: (event: KeyboardEvent) => {
        const action = findKeyAction(event.key, pointedMs() ?? range.toMs, { range, onZoom, onOpen })
        if (action === undefined) return
        event.preventDefault()
        event.stopPropagation()
        action()
      },
    },
  }
}

function findKeyAction(
  key: string,
  atMs: number,
  { range, onZoom, onOpen }: Pick<DragOptions, 'range' | 'onZoom' | 'onOpen'>,
): (() => void) | undefined {
  const zoomBy = (factor: number) => () =>
    onZoom?.({ fromMs: atMs - (atMs - range.fromMs) * factor, toMs: atMs + (range.toMs - atMs) * factor })
  if (key === '+') return zoomBy(keyZoomFactor)
  if (key === '-') return zoomBy(1 / keyZoomFactor)
  if (key === 'Escape') return () => onZoom?.(null)
  return key === 'Enter' && onOpen !== undefined ? () => onOpen(atMs) : undefined
}
