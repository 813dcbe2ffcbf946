// The "stage" is the chart at the top of the Timeline page. It has one row (a track) for each category of cluster events, then a lag
// chart, then the time labels. A mark is a dot or bar on a track: one event, or several that would overlap at the current zoom level.
import { useCallback, useEffect, useMemo, useRef, useState, type KeyboardEvent } from 'react'
import { useStore } from 'zustand'
import { createStore, type StoreApi } from 'zustand/vanilla'
import type { TimelineEvent, ShownKind } from '../../../src-main/contract/views/timeline.ts'
import { fromLagPoint } from '../../charts/lag-points.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useAxisPointer, type Point } from '../../charts/axis-pointer.ts'
import { axisRangeOf, timesOf } from '../../charts/time-view.ts'
import { useWidth, useWindowHeight } from '../../widgets/layout/use-width.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import type { AxisState, AxisView } from '../../timeline/axis-view.ts'
import { textMeter, type TimelineBrush, paintMarks } from '../../timeline/paint.ts'
import { eventsText, markText } from '../../timeline/mark-text.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import { boxAt, markBoxes, trackMarks, type MarkBox, type TrackMark } from '../../timeline/track-marks.ts'
import { useAxisCanvas, useWithView } from '../../timeline/use-axis-canvas.ts'
import { classes } from '../../widgets/classes.ts'
import { formatTime } from '../../widgets/display/time.ts'
import { Swatch, TrackLabel } from './kind-label.tsx'
import { lagAt, type LagPoints, type LagChart } from './lag-points.ts'
import { endPx, isOnlyTrack, layoutStage, type StageLayout, type Track } from './stage-layout.ts'
import { paintBackground, paintLag, paintPeriod, paintSelected } from './stage-paint.ts'
import { texts } from './texts.ts'
import styles from './timeline.module.css'

export interface StageProps {
  /** The visible time range, which the user can pan and zoom. */
  readonly view: AxisView
  readonly tracks: readonly Track[]
  readonly lag: LagChart
  /** The time of the first recorded event. */
  readonly oldestMs: number | null
  /** The selected events, in time order. */
  readonly selected: readonly TimelineEvent[]
  readonly onSelect: (mark: TrackMark | null) => void
  /** Selects the next or previous event. */
  readonly onStep: (step: 1 | -1) => void
  /** The visible event kinds, or null for all. */
  readonly kinds: readonly ShownKind[] | null
  /** Called when the user clicks the name of a track. */
  readonly onTrack: (track: Track) => void
}

/** The timeline chart: event tracks and lag on one time axis. The list below offers the same events to screen readers. */
export function TimelineStage(props: StageProps) {
  const { view, tracks, selected, onSelect } = props
  const [chartElement, fullPx] = useWidth()
  // The time axis leaves a margin of `endPx` on the right.
  const widthPx = Math.max(1, fullPx - endPx)
  const layout = layoutStage(tracks.length, useWindowHeight())
  const { heightPx } = layout
  const painter = useStagePainter(props, layout, widthPx)
  const canvas = useAxisCanvas(view, { widthPx: fullPx, heightPx }, painter.paint)
  const markAt = ({ x, y }: Point) => {
    const trackIndex = Math.floor(y / layout.trackPx)
    return boxAt(painter.boxes.current[trackIndex] ?? [], x)?.mark
  }
  // Kept outside of React state, so that moving the pointer doesn't re-render this component.
  const [hover] = useState(createHoverStore)
  const handlers = useAxisPointer(chartElement, {
    widthPx,
    range: () => axisRangeOf(view.store.getState().range),
    pan: (from, byMs) => view.drag(timesOf(from), byMs),
    zoom: (factor, atMs) => {
      view.zoom(factor, atMs)
      // The wheel event is handled, so the page must not scroll.
      return true
    },
    // A drag with Shift, or on the time labels at the bottom, selects a period instead of panning.
    markerAt: ({ y }, hasShift) => (hasShift || y > layout.timesY ? period => view.mark(timesOf(period)) : undefined),
    onClick: point => onSelect(markAt(point) ?? null),
    onHover: point => hover.setState({ point }),
  })
  const onKeyDown = (event: KeyboardEvent) => {
    const step = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : undefined
    if (step === undefined) return
    event.preventDefault()
    props.onStep(step)
  }
  return (
    <div className={styles.stage} data-chart>
      <TrackNames trackPx={layout.trackPx} tracks={tracks} kinds={props.kinds} onTrack={props.onTrack} />
      <div
        ref={chartElement}
        className={styles.canvas}
        style={{ height: heightPx }}
        role="group"
        aria-roledescription={texts.stage.role}
        aria-label={texts.stage.name}
        tabIndex={0}
        onKeyDown={onKeyDown}
        {...handlers}
      >
        <canvas ref={canvas} aria-hidden />
        <span className="visually-hidden" role="status">
          {selected.length > 0 && eventsText(selected)}
        </span>
        <StageTip view={view} hover={hover} widthPx={widthPx} markAt={markAt} lag={props.lag.points} />
      </div>
    </div>
  )
}

/** Returns a function that gives the marks of each track at a scale. It recomputes them only when the scale changes. */
function createMarkCache(tracks: readonly Track[]): (msPerPx: number) => readonly (readonly TrackMark[])[] {
  let cached = { msPerPx: 0, marks: [] as readonly (readonly TrackMark[])[] }
  return msPerPx => {
    // Panning changes the scale only by rounding errors, which are ignored.
    const hasScaleChanged = Math.abs(cached.msPerPx / msPerPx - 1) > 1e-9
    if (hasScaleChanged) cached = { msPerPx, marks: tracks.map(({ items }) => trackMarks(items, msPerPx)) }
    return cached.marks
  }
}

/** Returns the paint function, and for each track, the pixel positions (boxes) of the marks that were painted last. */
function useStagePainter({ tracks, lag, oldestMs, selected }: StageProps, layout: StageLayout, widthPx: number) {
  const timeZone = useTimeZone()
  const boxes = useRef<readonly (readonly MarkBox[])[]>([])
  const marksAt = useMemo(() => createMarkCache(tracks), [tracks])
  const widthOf = useMemo(() => textMeter(), [])
  const selectedIds = useMemo(() => new Set(selected.map(({ id }) => id)), [selected])
  const selectedMs = selected[0]?.atMs
  const paint = (brush: TimelineBrush, { range, marked: selectedPeriod }: AxisState) => {
    const scale = { range, widthPx, nowMs: Date.now() }
    const frame = { scale, ...layout }
    paintBackground(brush, frame, { oldestMs, timeZone })
    paintLag(brush, frame, lag.parts)
    const labels = { textOf: markText, widthOf: (text: string) => widthOf(brush.context, text) }
    boxes.current = marksAt((range.toMs - range.fromMs) / widthPx).map(marks => markBoxes(marks, scale, labels))
    for (const [trackIndex, trackBoxes] of boxes.current.entries())
      paintMarks(brush, trackBoxes, { y: trackIndex * layout.trackPx, heightPx: layout.trackPx }, selectedIds)
    // Paint these last, because the labels have an opaque background.
    if (selectedPeriod !== null) paintPeriod(brush, frame, selectedPeriod)
    if (selectedMs !== undefined) paintSelected(brush, frame, selectedMs)
  }
  return { paint, boxes }
}

interface TrackNamesProps {
  readonly trackPx: number
  readonly tracks: readonly Track[]
  readonly kinds: readonly ShownKind[] | null
  readonly onTrack: (track: Track) => void
}

/** The track names. Clicking one shows only that track, and clicking it again shows all of them. */
const TrackNames = ({ trackPx, tracks, kinds, onTrack }: TrackNamesProps) => (
  <div>
    {tracks.map(track => {
      const isOnly = isOnlyTrack(track, kinds)
      return (
        <button
          key={track.name}
          type="button"
          className={styles.name}
          style={{ height: trackPx }}
          aria-pressed={isOnly}
          title={isOnly ? texts.stage.allKinds : texts.stage.onlyKind(axisTexts.tracks[track.name])}
          onClick={() => onTrack(track)}
        >
          <TrackLabel name={track.name} />
        </button>
      )
    })}
    <div className={styles.lagName}>{axisTexts.lag}</div>
  </div>
)

/** The pointer position. */
type Hover = StoreApi<{ readonly point: Point | null }>
const createHoverStore = (): Hover => createStore<{ readonly point: Point | null }>(() => ({ point: null }))

interface StageTipProps {
  readonly view: AxisView
  readonly hover: Hover
  readonly widthPx: number
  readonly lag: LagPoints
  /** Finds the mark that was painted at a point. */
  readonly markAt: (point: Point) => TrackMark | undefined
}

const tooltipEventsMax = 6
/** The axis counts as stopped when it has not moved for this long. */
const settleMs = 80
/** The tooltip shows milliseconds if a pixel covers fewer of them than this. */
const preciseMs = 100

/** A tooltip with the time and lag under the pointer, and the events of the mark there. */
function StageTip(props: StageTipProps) {
  const point = useStore(props.hover, state => state.point)
  return point === null ? null : <Tip {...props} point={point} />
}

type TipProps = StageTipProps & { readonly point: Point }

function Tip({ view, point, widthPx, lag, markAt }: TipProps) {
  const timeZone = useTimeZone()
  const timeLabel = useRef<HTMLSpanElement>(null)
  const mark = useMarkUnder(view, point, markAt)
  const opensToLeft = point.x > widthPx * 0.6
  // The label is updated directly whenever the axis moves, because re-rendering it in each frame would be too slow.
  useWithView(view, ({ range: { fromMs, toMs } }) => {
    if (timeLabel.current === null) return
    const atMs = fromMs + (point.x / widthPx) * (toMs - fromMs)
    const lagAtPointer = lagAt(lag, atMs)
    const showsMilliseconds = (toMs - fromMs) / widthPx < preciseMs
    const timeText = formatTime(atMs, timeZone, 'time').slice(0, showsMilliseconds ? undefined : 'HH:mm:ss'.length)
    timeLabel.current.textContent =
      lagAtPointer === undefined ? timeText : `${timeText} · ${axisTexts.lagOf(fromLagPoint(lagAtPointer))}`
  })
  return (
    <>
      <span className={styles.hair} style={{ left: point.x }} aria-hidden />
      <span
        ref={timeLabel}
        className={classes(styles.hairTime, opensToLeft && styles.toLeft)}
        style={{ left: point.x }}
        aria-hidden
      />
      {mark !== undefined && (
        <div className={classes(styles.tip, opensToLeft && styles.toLeft)} style={{ left: point.x, top: point.y + 18 }}>
          <MarkLines mark={mark} timeZone={timeZone} />
        </div>
      )}
    </>
  )
}

/** Returns the mark under the pointer. If the moving axis carries it away, returns undefined until the axis stops. */
function useMarkUnder(view: AxisView, point: Point, markAt: StageTipProps['markAt']): TrackMark | undefined {
  const [mark, setMark] = useState(() => markAt(point))
  const latest = useLatestValue({ point, markAt })
  const findMark = useCallback(() => latest.current.markAt(latest.current.point), [latest])
  useEffect(() => setMark(findMark()), [point, findMark])
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const stop = view.store.subscribe(() => {
      setMark(before => (before === findMark() ? before : undefined))
      clearTimeout(timer)
      timer = setTimeout(() => setMark(findMark()), settleMs)
    })
    return () => {
      stop()
      clearTimeout(timer)
    }
  }, [view, findMark])
  return mark
}

/** Lists the events of a mark in the tooltip. A single event is shown with its reason, and any other mark with a heading. */
function MarkLines({ mark, timeZone }: { readonly mark: TrackMark; readonly timeZone: string }) {
  const events = mark.items.flatMap(({ event }) => event ?? [])
  const shown = events.slice(0, tooltipEventsMax)
  return (
    <>
      {events.length !== 1 && <div className={styles.tipHead}>{markText(mark)}</div>}
      {shown.map(event => (
        <div key={event.id} className={styles.tipLine}>
          <Swatch event={event} />
          <span className="mono faint">{formatTime(event.atMs, timeZone, 'time')}</span>
          <span>{event.text}</span>
        </div>
      ))}
      {events.length === 1 && shown[0]?.reason !== null && <div className="muted">{shown[0]?.reason}</div>}
      {events.length > tooltipEventsMax && <div className="faint">{texts.stage.more(events.length - tooltipEventsMax)}</div>}
    </>
  )
}
