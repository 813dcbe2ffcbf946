import type { PlotBox, TimeRange, ChartMark } from './series.ts'
import { tickText, ticksThatFit, timeTicks, valueTicks, type ValueUnit } from './ticks.ts'
import { useTimeZone } from '../preferences/use-appearance.ts'
import { useWidth } from '../widgets/layout/use-width.ts'
import styles from './charts.module.css'

const tickSpacePx = 95
const valueSpacePx = 21

interface TimeTicksProps {
  readonly range: TimeRange
  readonly timeZone: string
  readonly plot: PlotBox
  readonly y: number
}

/** Time labels below the axis, at round times. */
export function TimeTicks({ range, timeZone, plot, y }: TimeTicksProps) {
  const formatTick = (atMs: number) => tickText(atMs, range, timeZone)
  const xOf = (atMs: number) => ((atMs - range.fromMs) / (range.toMs - range.fromMs)) * plot.width
  const ticks = timeTicks(range, timeZone, Math.max(2, Math.floor(plot.width / tickSpacePx)))
  return ticksThatFit(ticks, formatTick, { xOf, widthPx: plot.width }).map(atMs => (
    <text key={atMs} className={styles.tick} x={xOf(atMs)} y={y} textAnchor="middle">
      {formatTick(atMs)}
    </text>
  ))
}

interface ValueTicksProps {
  /** The value at the upper edge. */
  readonly top: number
  readonly unit: ValueUnit | undefined
  readonly formatValue: (value: number, top: number) => string
  readonly plot: PlotBox
}

/** A short chart has room only for its lowest and highest label. */
const ticksWithRoom = (ticks: readonly number[], heightPx: number): readonly number[] =>
  heightPx / ticks.length >= valueSpacePx ? ticks : ticks.filter((_, at) => at === 0 || at === ticks.length - 1)

/** A grid line for each round value, labelled at the right end, next to the newest data. */
export const ValueTicks = ({ top, unit, formatValue, plot }: ValueTicksProps) =>
  ticksWithRoom(valueTicks(top, unit), plot.height).map(value => {
    const y = plot.y + plot.height * (1 - value / top)
    return (
      <g key={value}>
        <line className={value === 0 ? styles.base : styles.grid} x1={plot.x} x2={plot.x + plot.width} y1={y} y2={y} />
        <text className={styles.tick} x={plot.x + plot.width + 8} y={y} dy={4}>
          {formatValue(value, top)}
        </text>
      </g>
    )
  })

/** A standalone time axis, for graphics that are not charts. Hidden from screen readers. */
export function TimeAxis({ range }: { readonly range: TimeRange }) {
  const [box, widthPx] = useWidth()
  const timeZone = useTimeZone()
  return (
    <div ref={box} aria-hidden>
      <svg className={styles.small} height={22}>
        <TimeTicks range={range} timeZone={timeZone} plot={{ x: 0, y: 0, width: widthPx, height: 0 }} y={16} />
      </svg>
    </div>
  )
}

const markSizePx = 7
const caption = { text: 'Rebalances, resets', widthPx: 114 }

interface MarkRowProps {
  readonly marks: readonly ChartMark[]
  readonly range: TimeRange
  readonly plot: PlotBox
}

/** Shows rebalances and resets as marks with tooltips below the axis. The row's caption goes wherever it overlaps no mark. */
export function MarkRow({ marks, range, plot }: MarkRowProps) {
  const xOf = (atMs: number) => plot.x + ((atMs - range.fromMs) / (range.toMs - range.fromMs)) * plot.width - markSizePx / 2
  const shown = marks.filter(({ atMs }) => atMs >= range.fromMs && atMs <= range.toMs)
  // The caption can start at the left edge, or just after any mark.
  const captionXCandidates = [plot.x, ...shown.map(({ atMs }) => xOf(atMs) + 2 * markSizePx)]
  const isFree = (x: number) => shown.every(({ atMs }) => xOf(atMs) + markSizePx < x || xOf(atMs) > x + caption.widthPx)
  const captionX = captionXCandidates.find(x => x + caption.widthPx < plot.width && isFree(x))
  const y = plot.y + plot.height + 5
  return (
    <>
      {shown.length > 0 && captionX !== undefined && (
        <text className={styles.tick} x={captionX} y={y + markSizePx}>
          {caption.text}
        </text>
      )}
      {shown.map(({ atMs, text, colour }) => (
        <rect
          key={`${atMs} ${text}`}
          className={styles.mark}
          style={colour === undefined ? undefined : { fill: colour }}
          x={xOf(atMs)}
          y={y}
          width={markSizePx}
          height={markSizePx}
          rx={2}
        >
          <title>{text}</title>
        </rect>
      ))}
    </>
  )
}
